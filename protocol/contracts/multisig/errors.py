"""Errors of multisig."""

from protocol.vm.errors import ContractError, Retry


class MultisigError(ContractError):
    """Why a call of multisig fails."""

    # fmt: off
    NO_PENDING = (2101, Retry.CHANGE,
        ("There is no such pending program.", "Check its number."),
        ("没有这个待签事项。", "请检查编号。"))
    POLICY_UNKNOWN = (2102, Retry.CHANGE,
        ("The account has not revealed its policy yet.", "Reveal its policy first: multisig.reveal."),
        ("这个账户尚未公开其签名规则。", "请先公开：multisig.reveal。"))
    NOT_OPEN = (2103, Retry.NEVER,
        ("The program has been executed or cancelled, has expired, or is void.",
         "Propose it again if it is still wanted."),
        ("这个待签事项已执行、取消、过期或作废。", "如仍需要，请重新提出。"))
    OTHER_PROGRAM = (2104, Retry.CHANGE,
        ("The hash belongs to a different program.",
         "Review the program, then approve the one you have read."),
        ("校验码属于另一个待签事项。", "请查看待签事项后批准所读内容。"))
    NOT_SIGNER = (2105, Retry.CHANGE,
        ("The policy does not give this account that right.", "Ask a signer of the account to do it."),
        ("签名规则没有给这个账户这项权利。", "请由这个账户的签名人操作。"))
    APPROVED_ALREADY = (2106, Retry.NEVER,
        ("This signer has already approved.", "No action is needed: wait for the other signers."),
        ("这位签名人已批准。", "无需操作：等待其他人。"))
    NOT_APPROVED = (2107, Retry.NEVER,
        ("This signer has not approved.", "No action is needed: there is no approval to withdraw."),
        ("这位签名人尚未批准。", "无需操作：没有可撤回的批准。"))
    TERMS = (2108, Retry.CHANGE,
        ("A pending program cannot have parameters and must expire within thirty days.",
         "Write the values into the program, and set an earlier expiry."),
        ("待签事项不能有参数，且须在三十天内到期。", "请把数值写入程序，并缩短期限。"))
    NOT_READY = (2109, Retry.LATER,
        ("The policy is not met, or the delay is not over.",
         "Wait for more approvals, or for the end of the delay."),
        ("尚未满足签名规则，或延迟未过。", "请等待更多批准或延迟结束。"))
    # fmt: on


class LimitError(ContractError):
    """Why a program cannot run under its rule (version 2)."""

    # fmt: off
    RULE_LIMIT = (2110, Retry.CHANGE,
        ("The rule under which this was approved has reached its limit for the period of 30 days.",
         "Propose it again, so that a higher tier or the account's own policy approves it."),
        ("批准这件事所依据的签名规则，已用完 30 天内的额度。",
         "请重新提出，由更高一档或账户本身的签名规则批准。"))
    # fmt: on
