"""Errors of assets, with their messages in English and Chinese."""

from protocol.vm.errors import ContractError, Retry


class AssetsError(ContractError):
    """Why a call of assets fails."""

    # fmt: off
    SYMBOL_TAKEN = (1601, Retry.CHANGE,
        ("Another asset has this symbol.", "Choose another symbol."),
        ("这个代号已被其他币种使用。", "请换一个代号。"))
    SYMBOL_FORM = (1602, Retry.CHANGE,
        ("This is not a valid symbol.", "Use 1 to 12 characters of A-Z and 0-9."),
        ("代号格式不正确。", "请用 1 到 12 个 A-Z 或 0-9 字符。"))
    SUPPLY_CAP = (1603, Retry.CHANGE,
        ("The amount issued would exceed the asset's cap.",
         "Issue no more than the amount left under the cap."),
        ("入账后总额会超过本社上限。", "请不要超过剩余额度。"))
    REF_USED = (1604, Retry.NEVER,
        ("The teller has already used this reference, and it is counted only once.",
         "If this is a different payment, give it a new reference."),
        ("这个单据号已经入账，不会重复记。", "如为另一笔款项，请使用新的单据号。"))
    FLOAT_LIMIT = (1605, Retry.LATER,
        ("The teller would hold more cash than allowed.",
         "the till has room for {limit} more, and this is {actual}.",
         "Take cash to the custodian first, or use a smaller amount. Your limits: coop cash till"),
        ("出纳持有的现金将超过限额。", "现金箱还能再放 {limit}，本次为 {actual}。",
         "请先把现金送存银行，或减少金额。查看限额：coop cash till"))
    DAILY_LIMIT = (1606, Retry.LATER,
        ("The teller would exceed the daily cash limit.",
         "you can take {limit} more today, and this is {actual}.",
         "Use a smaller amount, or continue tomorrow or with another teller. Your limits: coop cash till"),
        ("出纳今日收付将超过限额。", "今天还能再收 {limit}，本次为 {actual}。",
         "请减少金额、明日继续或换一名出纳。查看限额：coop cash till"))
    ASSET_PAUSED = (1607, Retry.LATER,
        ("The asset is paused.", "Wait until the co-operative resumes it."),
        ("这个币种已暂停。", "请等待合作社恢复。"))
    SECOND_CASHIER = (1608, Retry.CHANGE,
        ("A second teller must confirm this, not the one who started it.",
         "Ask another teller of this asset to confirm it."),
        ("须由另一名出纳复核，经办人不能自己复核。", "请由这个币种的另一名出纳确认。"))
    MINTING_PAUSED = (1609, Retry.LATER,
        ("A custodian holds too little of the asset, so no more can be issued.",
         "Wait for an attestation that covers what was issued."),
        ("银行存款少于账面数，暂停现金入账。", "请等银行余额证明补足。"))
    NO_CUSTODIAN = (1610, Retry.CHANGE,
        ("This account is not a custodian of the asset.", "Specify a custodian of this asset."),
        ("这个账户不是这个币种的存款银行。", "请指定这个币种的存款银行。"))
    NO_ATTESTATION = (1611, Retry.CHANGE,
        ("No such statement from the custodian is awaiting an auditor.",
         "Compare the statement with the custodian's latest one."),
        ("这份余额证明不在待审之列。", "请与存款银行的最新证明核对。"))
    NOT_NEWER = (1612, Retry.CHANGE,
        ("The statement is not newer than the last one, or is dated in the future.",
         "Give a time that is after the last statement and not in the future."),
        ("证明的时间不晚于上一份，或在将来。", "时间须晚于上一份且不晚于现在。"))
    NO_ESCROW = (1613, Retry.CHANGE,
        ("There is no such escrow.", "Check its number; it may be settled already."),
        ("没有这笔代管款。", "请检查编号；可能已结清。"))
    NOT_PARTY = (1614, Retry.CHANGE,
        ("This account is not authorised to do this.",
         "Ask the party who is authorised to do it: the payer, the payee, the arbiter or an auditor."),
        ("这件事不归这个账户办理。", "请由付款人、收款人、仲裁人或审计员中有权者操作。"))
    NOT_FROZEN = (1615, Retry.NEVER,
        ("No order has frozen this balance.", "No action is needed: the balance is available."),
        ("这笔余额没有被命令冻结。", "无需操作：余额可用。"))
    TERMS = (1616, Retry.CHANGE,
        ("The terms are outside the permitted range.", "Stay within the limit shown in the rule."),
        ("条款超出允许范围。", "请在规则限值之内设定。"))
    # fmt: on


class DepositError(ContractError):
    """Why the cash of a receipt cannot be confirmed or taken out of its till again (version 3)."""

    # fmt: off
    NOT_PENDING = (1640, Retry.NEVER,
        ("No cash deposit is pending under this number.",
         "Check the number; it may be confirmed or refunded already. See: coop cash pending"),
        ("这个编号下没有待复点的现金。", "请检查编号；可能已确认或已退还。查看：coop cash pending"))
    SPLIT = (1641, Retry.CHANGE,
        ("This deposit is meant for loans, savings or shares, which this call would not credit.",
         "Confirm it with coop cash confirm, or with the method teller.confirm."),
        ("这笔现金要用于还款、存款或入股，本调用不会入这些账。",
         "请用 coop cash confirm 或 teller.confirm 方法确认。"))
    TILL_SHORT = (1642, Retry.LATER,
        ("The till holds too little for this.",
         "its balance is {limit}, and this would take out {actual}.",
         "Post the correct deposit first, or draw cash from the bank. Then try again."),
        ("现金箱余额不足。", "现金箱余额为 {limit}，本次要减去 {actual}。",
         "请先把正确的存入入账，或从银行取回现金，然后重试。"))
    # fmt: on


class TillError(ContractError):
    """Why a count, a hand-over or the cancellation of a withdrawal fails (version 3)."""

    # fmt: off
    NO_TILL = (1660, Retry.CHANGE,
        ("This account has no till in this currency.", "Name a teller. See: coop officers"),
        ("这个账户没有这个币种的现金箱。", "请指定一名出纳。查看：coop officers"))
    TILL_MOVED = (1661, Retry.CHANGE,
        ("The balance of the till has changed since it was counted.",
         "it is {limit} now, and the count was compared with {actual}.",
         "Count again, and have the count confirmed before more cash moves."),
        ("盘点之后，现金箱的账面余额已经变了。", "现在是 {limit}，盘点时核对的是 {actual}。",
         "请重新盘点，并在再次收付现金之前完成复核。"))
    RESERVED = (1662, Retry.LATER,
        ("The till holds less than members have requested from it.",
         "{limit} is reserved for withdrawals, and the count is {actual}.",
         "Cancel those requests with coop cash cancel, then record the count."),
        ("现金箱里的钱少于社员已申请支取的金额。", "已为取现预留 {limit}，盘点实存 {actual}。",
         "请先用 coop cash cancel 取消这些申请，再登记盘点。"))
    TOO_LITTLE = (1663, Retry.CHANGE,
        ("The till holds too little for this hand-over.",
         "{limit} is available, and this is {actual}.",
         "Use a smaller amount. Cash that is reserved for withdrawals stays in the till."),
        ("现金箱余额不足，不能调拨。", "可以调出 {limit}，本次为 {actual}。",
         "请减少金额。已为取现预留的现金不能调出。"))
    SAME_TILL = (1664, Retry.CHANGE,
        ("Cash cannot be handed over to the till that it is in.", "Name another teller."),
        ("不能把现金调拨给同一个现金箱。", "请指定另一名出纳。"))
    RECEIVER_SIGNS = (1665, Retry.CHANGE,
        ("The teller who receives the cash must sign for it.",
         "This co-op has no approvals queue, so ask them to run: coop cash take-over"),
        ("须由收款的出纳签名。", "本社没有审批队列，请对方运行：coop cash take-over"))
    NO_WITHDRAWAL = (1666, Retry.NEVER,
        ("No withdrawal of yours is pending under this number.",
         "Check the number; the request may be paid, cancelled or expired."),
        ("这个编号下没有您待办的取现申请。", "请检查编号；申请可能已付款、已取消或已过期。"))
    UNCONFIRMED = (1667, Retry.LATER,
        ("A deposit from before the contract upgrade is in this till, and not yet in its balance.",
         "Have a second teller confirm that deposit, then count again."),
        ("现金箱里有一笔合约升级前收的现金，还没有计入账面余额。",
         "请先由另一名出纳确认这笔存入，再重新盘点。"))
    SECOND_COUNT = (1668, Retry.CHANGE,
        ("A count that differs from the books needs a second officer.",
         "This co-op has no approvals queue, so ask a treasurer to run: coop cash count AMOUNT --teller"),
        ("盘点与账面不符时，须由另一名任职人员登记。",
         "本社没有审批队列，请财务运行：coop cash count 金额 --teller"))
    # fmt: on


class CustodyError(ContractError):
    """Why an attestation is refused (version 3)."""

    # fmt: off
    LINKED = (1690, Retry.NEVER,
        ("This bank account is linked, so its reconciliation is its attestation.",
         "Ask the bookkeeper to import the statement."),
        ("这个银行账户已经关联，以对账结果作为余额证明。", "请记账员导入对账单。"))
    # fmt: on


class ListError(ContractError):
    """Why a list of payments is refused as a whole (version 3)."""

    # fmt: off
    LIST_PAID = (1680, Retry.CHANGE,
        ("This list does not continue what has been paid under its reference, so it might pay twice.",
         "payments under this reference: {limit}; the list expected {actual}.",
         "Check the list again to see what is left to pay. Give a new list a new reference."),
        ("这份名单同这个单据号下已付的款项接不上，可能重复付款。",
         "这个单据号下已付 {limit} 笔，名单按已付 {actual} 笔计算。",
         "请重新检查名单，看还有哪些没有付。新的名单请用新的单据号。"))
    # fmt: on
