"""Errors of lending, with their messages in English and Chinese."""

from protocol.vm.errors import ContractError, Retry


class LendingError(ContractError):
    """Why a call of lending fails."""

    # fmt: off
    NO_PRODUCT = (3101, Retry.CHANGE,
        ("There is no such loan product, or it is closed to applications.",
         "List the products and choose one that is open."),
        ("没有这种贷款，或已停止受理。", "请列出产品，选择仍受理的产品。"))
    NO_LOAN = (3102, Retry.CHANGE,
        ("The member has no such loan.", "List the loans and choose one of them."),
        ("这位社员没有这笔贷款。", "请列出贷款后再指定。"))
    TERMS = (3103, Retry.CHANGE,
        ("The terms are inconsistent or exceed a limit.", "Correct the value shown in the rule."),
        ("填写的内容前后不符，或超出限额。", "请更正规则所指之处。"))
    NOT_ELIGIBLE = (3104, Retry.CHANGE,
        ("The application does not meet a rule of the product; the reason shows which one.",
         "Apply for a smaller amount, or meet the rule first."),
        ("按这种贷款的规则，暂时不能批准；原因见下。", "请减少金额，或先满足规则。"))
    STATUS = (3105, Retry.CHANGE,
        ("The loan's status does not allow this.", "Check the status of the loan."),
        ("贷款状态不符。", "请查看贷款状态。"))
    TERMS_CHANGED = (3106, Retry.CHANGE,
        ("Today's terms differ from those that were accepted.",
         "Read today's offer and accept that instead."),
        ("今日条款与所接受的不同。", "请阅读今日条款后再接受。"))
    NO_FUNDS = (3107, Retry.LATER,
        ("There is not enough liquidity for another loan.",
         "Wait until there is more liquidity, or apply for a smaller amount."),
        ("流动资金不足以放款。", "请等待流动资金，或减少金额。"))
    COMMITTEE = (3108, Retry.CHANGE,
        ("This loan cannot be decided by the policy: it needs the committee, excluding the borrower, or a "
         "members' vote.",
         "Ask the committee to approve it, or propose a vote."),
        ("这笔贷款须由贷款审批小组或社员表决决定，借款人回避。", "请由贷款审批小组批准，或提请投票。"))
    NO_EVENT = (3109, Retry.CHANGE,
        ("There is no such payment to reverse.",
         "List the payments and choose one that has not been reversed."),
        ("没有这笔可以撤销的还款。", "请列出还款后再指定。"))
    NOT_REVERSIBLE = (3110, Retry.NEVER,
        ("This payment cannot be reversed, because the loan has changed too much since.",
         "Pay the difference instead."),
        ("这笔还款之后的变动过多，不能撤销。", "请改为支付差额。"))
    NOTHING = (3111, Retry.NEVER,
        ("There is nothing to refund.", "No action is needed: no money is being held for this loan."),
        ("没有可退还的款项。", "无需操作：这笔贷款没有提前多还的钱。"))
    TOO_MUCH = (3112, Retry.CHANGE,
        ("The amount is more than is owed, or exceeds the limit for a single decision.",
         "Use the amount shown in the rule."),
        ("超过所欠金额或单次权限。", "请采用规则所示金额。"))
    VALUE_DAY = (3113, Retry.CHANGE,
        ("The payment cannot be given that value date.",
         "Choose a date in the last 31 days, not before the schedule began and not after the payment."),
        ("这笔还款不能从那一天起算。", "请选最近 31 天内的日期，不早于还款计划开始，不晚于这笔还款。"))
    NO_CERTIFICATE = (3130, Retry.CHANGE,
        ("This loan is for members who have finished a course.",
         "the member has no valid certificate for course {limit}.",
         "Finish the course, and ask the registrar for the certificate."),
        ("这种贷款只借给学完课程的社员。", "这位社员没有课程 {limit} 的有效结业记录。",
         "请先学完课程，再请登记员登记。"))
    # fmt: on


class PrivacyError(ContractError):
    """Why a call on somebody else's loan fails (version 3)."""

    # fmt: off
    NOT_CONCERNED = (3131, Retry.CHANGE,
        ("Only the borrower, a loan officer or the loan's committee can do this.",
         "Check the loan's number. To pay on another member's loan, repay a fixed amount."),
        ("只有借款人、信贷员或贷款审批小组才能办理。", "请检查贷款编号。替别的社员还款，请按固定金额归还。"))
    # fmt: on


class RepaymentError(ContractError):
    """Why a loan cannot be repaid ahead of its schedule (version 3)."""

    # fmt: off
    NO_PREPAYMENT = (3160, Retry.CHANGE,
        ("This loan's product has no prepayment of a part of the principal.",
         "Make an ordinary repayment, which waits for the next instalments, or pay the loan off in full."),
        ("这种贷款不能提前归还部分本金。", "请按普通方式还款（多还的钱留作以后各期），或一次结清。"))
    # fmt: on


class DecisionError(ContractError):
    """Why a decision of the committee fails (version 3)."""

    # fmt: off
    NO_REASON = (3151, Retry.CHANGE,
        ("This approval would override a rule of the product, so it needs a reason.",
         "the application does not meet the rule {actual}.",
         "See the rules with coop loan appraise, then use coop loan approve with --reason."),
        ("批准这笔贷款属于破例，须说明理由。", "这份申请不符合规则 {actual}。",
         "请用 coop loan appraise 查看各项规则，再用 coop loan approve 加上 --reason 批准。"))
    TOO_EARLY = (3152, Retry.LATER,
        ("This loan cannot be written off yet.",
         "it is less than 30 days overdue, or collection waits for the bank or an estate, or after an "
         "outage.",
         "Wait until the borrower has had the notices and the chance to pay. Reconcile the bank accounts, "
         "and open an estate first."),
        ("这笔贷款还不能核销。", "逾期不满 30 天，或者因银行未对账、遗产未开始处理、停机而暂缓催收。",
         "请等借款人收到通知并有机会还款之后再办，并先完成银行对账。借款人已故的，请先指定遗产管理人。"))
    OTHER_PLAN = (3153, Retry.CHANGE,
        ("The borrower does not ask for this number of instalments now.",
         "Look at the borrower's present request, and approve that one if you agree with it."),
        ("借款人现在申请的不是这个期数。", "请查看借款人现在的申请，同意的话再按该期数批准。"))
    # fmt: on


class CancellationError(ContractError):
    """Why a loan cannot be cancelled, or a claim cannot be released (version 4)."""

    # fmt: off
    NOT_CANCELLABLE = (3190, Retry.NEVER,
        ("A loan can be cancelled only within 31 days, while it has no payments or waivers and its terms and "
         "charges are unchanged. A top-up or an imported loan cannot be cancelled.",
         "Reverse its payments first, or have the loan paid off and refund the fee by a journal entry."),
        ("贷款只能在放款后 31 天内撤销，且须没有还款或减免、条款和收费未变。续贷和导入的贷款不能撤销。",
         "请先冲正还款；或由借款人结清，再用手工分录退还手续费。"))
    MONEY_GONE = (3191, Retry.LATER,
        ("The money of this loan is no longer available in the borrower's current account.",
         "Ask the borrower to put it back there, and try again."),
        ("这笔贷款的款项已不在借款人的可用余额里。", "请借款人存回后再试。"))
    ABOVE_CLAIM = (3192, Retry.CHANGE,
        ("The co-op does not claim so much on this loan.",
         "Release no more than is owed to the co-op. What guarantors have paid stays owed to them."),
        ("本社对这笔贷款没有这么多债权。", "免除金额不能超过欠本社的款项。担保人代偿的部分仍须归还担保人。"))
    # fmt: on


class TopUpError(ContractError):
    """Why a loan cannot replace others (version 3)."""

    # fmt: off
    NO_TOP_UPS = (3161, Retry.CHANGE,
        ("This loan product does not offer top-ups.",
         "Choose another product, or apply for a separate loan."),
        ("这种贷款不办理续贷。", "请选择其他产品，或另外申请一笔贷款。"))
    OVERDUE = (3162, Retry.CHANGE,
        ("An overdue loan cannot be topped up.", "loan {actual} is overdue.",
         "Pay the arrears first, or ask for the loan to be rescheduled."),
        ("逾期的贷款不能续贷。", "贷款 {actual} 已逾期。", "请先还清逾期款，或申请调整还款计划。"))
    TOO_LITTLE_REPAID = (3163, Retry.LATER,
        ("Too little of the old loan has been repaid for a top-up.",
         "Repay more of it first, or apply for a separate loan."),
        ("原贷款已还的本金太少，还不能续贷。", "请先多还一些，或另外申请一笔贷款。"))
    TOO_SMALL = (3164, Retry.CHANGE,
        ("The new loan does not cover the payoff of the old loans and its own fees.",
         "Apply for a larger amount."),
        ("新贷款不够结清原贷款并支付手续费。", "请申请更高的金额。"))
    BEING_REPLACED = (3165, Retry.CHANGE,
        ("Another application already replaces this loan.", "application {limit} replaces loan {actual}.",
         "Accept or withdraw that application first."),
        ("已有另一份申请要结清这笔贷款。", "申请 {limit} 要结清贷款 {actual}。", "请先接受或撤回那份申请。"))
    # fmt: on


class ClearingError(ContractError):
    """Why a loan's security cannot be freed yet (version 4)."""

    # fmt: off
    NOT_CLEARED = (3180, Retry.LATER,
        ("A recent loan payment has not cleared yet.", "loan {actual} must wait {limit} more days.",
         "Try again seven days after the money reached the co-op."),
        ("最近的一笔还款还在清算期内。", "贷款 {actual} 还须等待 {limit} 天。", "请在款项到账七天后再试。"))
    # fmt: on


class OutageError(ContractError):
    """Why the penalties of an outage cannot be waived (version 3)."""

    # fmt: off
    NO_OUTAGE = (3140, Retry.CHANGE,
        ("There is no outage whose penalties can still be waived.",
         "none lies within these days, it has been waived already, or its waiting days have ended.",
         "See coop loan outage. A loan officer can still waive penalties loan by loan."),
        ("没有还能免除罚息的停机期间。", "这些日期之内没有停机期间，或者已经免除，或者暂缓期已经结束。",
         "请查看 coop loan outage。信贷员仍可逐笔减免罚息。"))
    # fmt: on
