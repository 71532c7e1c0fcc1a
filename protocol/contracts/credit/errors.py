"""Errors of credit, with their messages in English and Chinese."""

from protocol.vm.errors import ContractError, Retry


class CreditError(ContractError):
    """Why a call of credit fails."""

    # fmt: off
    NO_DISPUTE = (3201, Retry.CHANGE,
        ("There is no such dispute.", "Specify an existing dispute."),
        ("没有这项异议。", "请指定已提出的异议。"))
    ANSWERED = (3202, Retry.NEVER,
        ("The dispute has already been answered.", "No action is needed: read the answer."),
        ("这项异议已答复。", "无需操作：请查看答复。"))
    TOO_MANY = (3203, Retry.LATER,
        ("The maximum number has already been reached.", "Wait until one of them has ended."),
        ("数量已达上限。", "请等其中一项结束。"))
    OWN_CASE = (3204, Retry.CHANGE,
        ("Assessors cannot attest or answer in their own case.", "Ask another assessor to do it."),
        ("不得为本人作证或答复。", "请由另一位评估员办理。"))
    TERMS = (3205, Retry.CHANGE,
        ("The terms are inconsistent or exceed a limit.", "Correct the value shown in the rule."),
        ("填写的内容前后不符，或超出限额。", "请更正规则所指之处。"))
    # fmt: on
