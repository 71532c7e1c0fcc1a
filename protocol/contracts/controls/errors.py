"""Errors of controls."""

from protocol.vm.errors import ContractError, Retry


class ControlsError(ContractError):
    """Why an officer's call is held back."""

    # fmt: off
    SIGNATURES = (5201, Retry.CHANGE,
        ("This needs the approval of more officers who have no interest in it.",
         "File it as a request for approval."),
        ("此事须由更多无利害关系的任职人员批准。", "请提交审批。"))
    WAIT = (5202, Retry.CHANGE,
        ("This must first wait in the approvals queue, where the supervisors can see it.",
         "File it as a request for approval."),
        ("此事须先在审批队列中公示，供监事查看。", "请提交审批。"))
    FOR_MEMBERS = (5203, Retry.NEVER,
        ("This is beyond what the officers who have no interest in it may decide.",
         "Propose it to the members."),
        ("此事超出了无利害关系的任职人员的权限。", "请提交社员表决。"))
    STOPPED = (5204, Retry.LATER,
        ("This officer is suspended from duty.", "Wait until the stop ends, or ask the board to lift it."),
        ("此人已被暂停职务。", "请等待期满，或请理事会解除。"))
    NO_REQUEST = (5205, Retry.NEVER,
        ("No such request is open: it has run, was rejected or has expired.",
         "List the open requests with `coop approvals`."),
        ("没有这项待审批事项：它已办理、被否决或已过期。", "请用 `coop approvals` 查看待审批事项。"))
    NOT_APPROVER = (5206, Retry.CHANGE,
        ("This account's approval does not count for this request.",
         "Ask one of the officers whom `coop approvals` names."),
        ("本账户的批准对这项审批无效。", "请找 `coop approvals` 列出的任职人员。"))
    OTHER_PROGRAM = (5207, Retry.CHANGE,
        ("The request is not the one that was read.", "Read the request again before you approve it."),
        ("这项审批与所查看的内容不符。", "请重新查看后再批准。"))
    NOT_REQUESTABLE = (5208, Retry.CHANGE,
        ("These calls cannot be filed as a request.",
         "File calls of one account with fixed amounts, and without grants."),
        ("这些调用不能提交审批。", "请只提交同一账户、金额固定且不使用授权的调用。"))
    TOO_MANY = (5209, Retry.LATER,
        ("This officer has too many open requests.", "Have some of them approved, or withdraw them."),
        ("此人待审批的事项太多。", "请先办结或撤回一部分。"))
    INCOMPATIBLE = (5210, Retry.CHANGE,
        ("One person may not hold both of these roles.",
         "Appoint somebody else, or ask the members to accept the pair with a bylaw."),
        ("同一人不得兼任这两项职务。", "请任命他人，或提请社员修改章程以允许兼任。"))
    CASH_CEILING = (5211, Retry.CHANGE,
        ("A teller's limits may not exceed the cash ceiling of the bylaws.",
         "Choose lower limits, or ask the members to raise the ceiling with a bylaw."),
        ("出纳的限额不得超过章程规定的现金上限。", "请降低限额，或提请社员修改章程以提高上限。"))
    NO_STOP = (5212, Retry.NEVER,
        ("This account is not suspended from duty.", "No action is needed."),
        ("这个账户没有被暂停职务。", "无需操作。"))
    TERMS = (5213, Retry.CHANGE,
        ("Internal control does not accept these values.", "Correct the value that the rule names."),
        ("内部控制不接受这些数值。", "请更正规则指出的数值。"))
    # fmt: on


class ApprovalError(ContractError):
    """Why a review cannot be signed, or a request cannot be declined."""

    # fmt: off
    REVIEW_PERIOD = (5214, Retry.CHANGE,
        ("This review ends before the last one was signed, or in a block that does not exist yet.",
         "Open the review again, and sign the list as it is now."),
        ("这次复核的截止点早于上次复核的签署时间，或者所指的区块尚不存在。",
         "请重新打开复核，签署当前的清单。"))
    NO_REASON = (5215, Retry.CHANGE,
        ("A request can be declined only with a reason.", "Tell its maker why you decline it."),
        ("拒绝审批事项时必须说明理由。", "请向经办人说明拒绝的理由。"))
    # fmt: on
