"""Errors of security, with their messages in English and Chinese."""

from protocol.vm.errors import ContractError, Retry


class SecurityError(ContractError):
    """Why a call of security fails."""

    # fmt: off
    NO_LOAN = (3301, Retry.CHANGE,
        ("There is no loan with this number that can be secured.",
         "List the member's loans and choose one of them."),
        ("没有这个编号的贷款可供担保。", "请列出这位社员的贷款后再指定。"))
    NO_GUARANTEE = (3302, Retry.CHANGE,
        ("The member is not a guarantor of this loan.", "List the loan's guarantors."),
        ("这位社员未为这笔贷款担保。", "请列出这笔贷款的担保人。"))
    NO_COLLATERAL = (3303, Retry.CHANGE,
        ("This owner has no such collateral.", "List the loan's collateral."),
        ("这位所有者没有这件担保物。", "请列出这笔贷款的担保物。"))
    STANDING = (3304, Retry.CHANGE,
        ("The member's status does not allow this.", "Check the member's status."),
        ("按这位社员目前的资格，不能办理。", "请查看社员资格。"))
    TOO_MANY = (3305, Retry.CHANGE,
        ("The maximum number has already been reached.", "End another one first, or use another loan."),
        ("数量已达上限。", "请先结束其中一项，或换一笔贷款。"))
    TOO_MUCH = (3306, Retry.CHANGE,
        ("The guarantee is more than the savings allow, or less than is required.",
         "Use the amount shown in the rule."),
        ("担保额超出存款允许的范围，或低于所需。", "请改用规则所示的金额。"))
    LATE = (3307, Retry.LATER,
        ("The guarantor has a loan that is more than 30 days overdue.", "Repay what is overdue first."),
        ("担保人自己的贷款逾期超过 30 天。", "请先偿还逾期款项。"))
    RING = (3308, Retry.CHANGE,
        ("The guarantee would create a circle of members who guarantee one another's loans.",
         "Ask a member outside that circle to guarantee the loan."),
        ("这样会形成互保圈。", "请由圈外社员担保。"))
    STATE = (3309, Retry.CHANGE,
        ("This cannot be done at the current stage.", "Check the loan's guarantees and collateral."),
        ("当前步骤不允许这样办理。", "请查看这笔贷款的担保人和担保物。"))
    TERMS = (3310, Retry.CHANGE,
        ("The terms do not match the loan, or are inconsistent.", "Correct the value shown in the rule."),
        ("条款与贷款不符或自相矛盾。", "请更正规则所指之处。"))
    COVER = (3311, Retry.CHANGE,
        ("The loan's guarantees and collateral would fall below what is required.",
         "Release a smaller amount."),
        ("贷款的担保将低于所需。", "请减少取回的数额。"))
    PRICE = (3312, Retry.LATER,
        ("The price is above the maximum that was given.",
         "Wait until the price has fallen, or raise the maximum."),
        ("价格高于所报上限。", "请等价格下降，或提高上限。"))
    # fmt: on


class PrivacyError(ContractError):
    """Why a call fails that could reveal the balance of somebody else's loan (version 3)."""

    # fmt: off
    AFTER_PAYMENT = (3320, Retry.CHANGE,
        ("This cannot follow a payment on another member's loan in the same transaction.",
         "Send it in a transaction of its own."),
        ("在同一笔交易中，替别的社员还款之后不能办理此项业务。", "请另发一笔交易。"))
    # fmt: on


class RequestError(ContractError):
    """Why a request for a guarantee fails (version 3)."""

    # fmt: off
    NO_REQUEST = (3321, Retry.CHANGE,
        ("There is no such request for a guarantee. It may have been cancelled.",
         "List your guarantees and requests."),
        ("没有这项担保请求，可能已经撤回。", "请查看您的担保和担保请求。"))
    NO_GUARANTORS = (3322, Retry.CHANGE,
        ("This loan has been disbursed, or its product takes no guarantors.",
         "Ask for guarantees while you apply for a product that takes them."),
        ("这笔贷款已经发放，或这种贷款不设担保人。", "请在申请设有担保人的贷款时邀请担保人。"))
    ASKED_TOO_OFTEN = (3323, Retry.CHANGE,
        ("You have asked too often for a guarantee of this loan.",
         "Ask another member, or speak to this one, who can still offer a guarantee without a request."),
        ("为这笔贷款请人担保的次数已达上限。", "请改请别的社员，或当面商量；没有请求，对方也可以主动担保。"))
    # fmt: on
