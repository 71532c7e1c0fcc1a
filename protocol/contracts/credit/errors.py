"""Errors of credit, with their messages in English and Chinese."""

from protocol.vm.errors import ContractError, Retry


class CreditError(ContractError):
    """Why a call of credit fails."""

    # fmt: off
    NO_DISPUTE = (3201, Retry.CHANGE,
        ("There is no such dispute.", "Name a dispute that was made."),
        ("没有这项异议。", "请指定已提出的异议。"))
    ANSWERED = (3202, Retry.NEVER,
        ("The dispute was answered already.", "Nothing: read the answer."),
        ("这项异议已答复。", "无需操作：请查看答复。"))
    TOO_MANY = (3203, Retry.LATER,
        ("There are as many already as a limit allows.", "Wait until one of them has ended."),
        ("数量已达上限。", "请等其中一项结束。"))
    OWN_CASE = (3204, Retry.CHANGE,
        ("Nobody attests or answers in a case of his own.", "Let another assessor do it."),
        ("不得为本人作证或答复。", "请由另一位评估员办理。"))
    TERMS = (3205, Retry.CHANGE,
        ("The terms contradict themselves or go beyond a limit.", "Correct what the rule names."),
        ("填写的内容前后不符，或超出限额。", "请更正规则所指之处。"))
    # fmt: on
