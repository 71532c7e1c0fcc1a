"""Errors of treasury, with their messages in English and Chinese."""

from protocol.vm.errors import ContractError, Retry


class TreasuryError(ContractError):
    """Why a call of treasury fails."""

    # fmt: off
    UNKNOWN_FUND = (2001, Retry.CHANGE,
        ("There is no such fund.", "List the funds and choose one of them."),
        ("没有这项专项资金。", "请列出专项资金后再指定。"))
    UNKNOWN_LINE = (2002, Retry.CHANGE,
        ("There is no such budget line.", "List the fund's budget lines and choose one of them."),
        ("没有这个预算项目。", "请列出专项资金的预算项目后再指定。"))
    UNKNOWN_PAYMENT = (2003, Retry.CHANGE,
        ("There is no such payment.", "Check its number."),
        ("没有这笔付款。", "请检查编号。"))
    UNKNOWN_STREAM = (2004, Retry.CHANGE,
        ("There is no such payment stream.", "Check its number."),
        ("没有这项持续付款。", "请检查编号。"))
    ALLOTMENT = (2005, Retry.CHANGE,
        ("The budget lines would be allotted more than the fund holds.",
         "Top up the fund first, allot less, or allow a deficit by a vote."),
        ("预算项目总额将超过专项资金所有。", "请先充实专项资金、减少额度，或由表决允许赤字。"))
    BUDGET = (2006, Retry.CHANGE,
        ("The budget line does not have that much left.",
         "Request a smaller amount, or ask the board to change the budget line."),
        ("这个预算项目余额不足。", "请减少金额，或由理事会调整预算。"))
    SECOND_PERSON = (2007, Retry.CHANGE,
        ("Another person must approve this: not the requester, the payee or anyone who has already approved "
         "it.",
         "Ask another treasurer to approve it."),
        ("须由他人批准：申请人、收款人和已批准者除外。", "请由另一位财务审批人批准。"))
    STATE = (2008, Retry.CHANGE,
        ("The status of the payment or payment stream does not allow this.",
         "Check its status, then choose an action that it allows."),
        ("付款或持续付款的状态不允许这样办理。", "请查看状态后选择合适的步骤。"))
    TOO_EARLY = (2009, Retry.LATER,
        ("It is too early to do this.", "Wait until the time shown in the rule."),
        ("时间未到。", "请等到规则所定的时间。"))
    NO_SURPLUS = (2010, Retry.CHANGE,
        ("There is not enough surplus.", "Use a smaller amount, or allow a deficit by a vote."),
        ("盈余不足。", "请减少金额，或由表决允许赤字。"))
    RESTRICTED = (2011, Retry.CHANGE,
        ("A restricted fund can only pay for its own budget lines.", "Use another fund."),
        ("限定用途的专项资金只能支付自己的预算项目。", "请使用其他专项资金。"))
    LINE_YEAR = (2012, Retry.CHANGE,
        ("The budget line belongs to another year.",
         "Use a budget line for this year, or one that carries over."),
        ("这个预算项目属于其他年度。", "请使用本年度或可结转的预算项目。"))
    YEAR_CLOSED = (2013, Retry.NEVER,
        ("The year is already closed.", "Its result is final. Post a late entry in the current year."),
        ("这个年度已结账。", "结果已定。迟到的分录请记入本年度。"))
    NOTHING = (2014, Retry.LATER,
        ("There is nothing to pay.", "Wait until something has been earned."),
        ("没有可支付的金额。", "请等待产生应付款项。"))
    TERMS = (2015, Retry.CHANGE,
        ("These terms contradict each other.", "Compare them with the limit shown in the rule."),
        ("条款自相矛盾。", "请对照规则所定的限值。"))
    UNKNOWN_BOOKING = (2016, Retry.CHANGE,
        ("There is no such journal entry.", "Check its number."),
        ("没有这笔记账申请。", "请检查编号。"))
    CLASS = (2017, Retry.CHANGE,
        ("Manual journal entries cannot be posted to this account.",
         "Specify two general ledger accounts, or one and a current account; other accounts have their own "
         "commands."),
        ("这个科目不能手工记账。",
         "请指定两个一般科目，或一个一般科目和一个可用余额；其他科目各有专门的命令。"))
    NOT_OWED = (2018, Retry.CHANGE,
        ("Less than that is owed on this account.", "Post no more than its balance."),
        ("这个科目没有这么多欠款。", "记账金额不得超过它的余额。"))
    YEAR_ORDER = (2019, Retry.CHANGE,
        ("An earlier year is still open.", "Close the years in order, oldest first."),
        ("还有更早的年度没有结账。", "请按顺序结账，从最早的年度开始。"))
    RESERVE = (2020, Retry.CHANGE,
        ("The indivisible reserve can only be used to cover a loss.",
         "Post from it to general ledger account 3050, and no more than the losses of closed years."),
        ("不可分配公积金只能用于弥补亏损。", "请转入 3050 科目，金额不得超过已结账年度的亏损。"))
    # fmt: on


class CutOffError(ContractError):
    """Why a year cannot be finished yet (version 4)."""

    # fmt: off
    NOT_RECONCILED = (2060, Retry.LATER,
        ("A linked bank account is not reconciled up to the last day of this year.",
         "For each open account, import a statement that was downloaded after the year's end. "
         "See: coop bank status"),
        ("有关联的银行账户尚未对账至本年度最后一天。",
         "请为每个在用的账户导入年度结束后下载的对账单。查看：coop bank status"))
    # fmt: on


class CashEntryError(ContractError):
    """Why a journal entry against a bank account, a till or a shortage is refused (version 3)."""

    # fmt: off
    NOT_HELD = (2030, Retry.CHANGE,
        ("This person has no such account.",
         "Name the custodian for 1010, the teller for 1020, or a teller who had a shortage for 1610."),
        ("此人名下没有这个账户。", "1010 请指定存款银行的经管人，1020 请指定出纳，1610 请指定有短款的出纳。"))
    OWN_COMMAND = (2031, Retry.CHANGE,
        ("A journal entry cannot stand in for a deposit, a withdrawal, a movement of cash or a count.",
         "Use the command for it, which its receiver signs. See: coop cash --help"),
        ("记账申请不能代替存取现金、调拨现金或盘点。",
         "请使用相应的命令，由收款人签名。查看：coop cash --help"))
    TOO_LITTLE = (2032, Retry.LATER,
        ("The bank account or till holds too little for this journal entry.",
         "the books show {limit}, and this would take out {actual}.",
         "Check the amount, or first post the money that has come in."),
        ("银行存款或现金箱余额不足。", "账面余额为 {limit}，本次要减去 {actual}。",
         "请核对金额，或先把已收到的款项入账。"))
    # fmt: on


class BookkeepingError(ContractError):
    """Why the name of an account or the date of a voucher is refused (version 4)."""

    # fmt: off
    ACCOUNT_NAME = (2050, Retry.CHANGE,
        ("Only income and expense accounts can be named, and the name must not be empty.",
         "Enter a name, and choose a general ledger account such as 4090 or 5020."),
        ("只有收入和费用科目可以命名，且名称不能为空。", "请填写名称，并选择 4090 或 5020 等科目。"))
    NAME_TAKEN = (2051, Retry.CHANGE,
        ("Another account already has this name.", "Use that account, or choose another name."),
        ("已有其他科目使用这个名称。", "请使用该科目，或另选名称。"))
    VOUCHER_DAY = (2052, Retry.CHANGE,
        ("A voucher cannot be dated in the future or before the previous financial year.",
         "Correct the date of the voucher."),
        ("凭证日期不能晚于今天，也不能早于上一会计年度。", "请更正凭证日期。"))
    # fmt: on
