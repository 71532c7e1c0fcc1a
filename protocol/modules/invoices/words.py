"""What people read of invoices, in English and Chinese."""

from typing import Final

from protocol.plugin.v2 import ContractError, Movement, Retry, Words


class Error(ContractError):
    """Why a call of invoices fails."""

    # fmt: off
    NO_INVOICE = (104_301, Retry.CHANGE,
        ("There is no such invoice.", "List your invoices and choose one of them."),
        ("没有这张发票。", "请列出您的发票后再指定。"))
    BUYER = (104_302, Retry.CHANGE,
        ("The buyer must be an active member, and not the seller.",
         "Specify the member who owes the invoice."),
        ("买方须是正式社员，且不能是卖方本人。", "请填写欠这笔货款的社员。"))
    DUE = (104_303, Retry.CHANGE,
        ("An invoice cannot be due on {actual:day}.", "Choose a date between today and {limit:day}."),
        ("发票不能在 {actual:day} 到期。", "请填写从今天到 {limit:day} 之间的日期。"))
    NUMBER = (104_304, Retry.CHANGE,
        ("The invoice number contains no digits or Latin letters.",
         "Enter the number printed on the invoice."),
        ("发票号码里没有数字或字母。", "请填写发票上的号码。"))
    TWICE = (104_305, Retry.NEVER,
        ("This invoice is already registered, as invoice {actual}.",
         "Use that one. Numbers that differ only in dashes, spaces or case count as the same invoice."),
        ("这张发票已经登记过，编号是 {actual}。", "请使用那条记录。横线、空格和大小写不同，仍算同一张发票。"))
    NOT_YOURS = (104_306, Retry.NEVER,
        ("Another party to the invoice must do this.", "Ask its seller, buyer or funder."),
        ("这项业务须由发票的另一方办理。", "请联系卖方、买方或垫资人。"))
    NOT_ACCEPTED = (104_307, Retry.LATER,
        ("The buyer has not accepted the invoice.", "Ask the buyer to accept it first."),
        ("买方还没有确认这张发票。", "请先让买方确认。"))
    STATE = (104_308, Retry.CHANGE,
        ("That cannot be done with the invoice now.", "Check its status and the actions that are available."),
        ("这张发票现在不能办理这项业务。", "请查看它的状态和现在可以办理的业务。"))
    OVERDUE = (104_309, Retry.NEVER,
        ("An invoice can only be financed before its due date, {limit:day}.", "Ask the buyer to pay it."),
        ("只能在到期日 {limit:day} 之前垫资。", "请催买方付款。"))
    SELLER_DEBT = (104_310, Retry.LATER,
        ("The seller still owes the funder of another invoice.", "The seller must repay that first."),
        ("卖方还欠着另一张发票的垫资款。", "卖方须先还清。"))
    BUYER_MOST = (104_311, Retry.CHANGE,
        ("Only {limit:money} more may be advanced on invoices to this buyer, not {actual:money}.",
         "Ask for a smaller advance, or wait until the buyer has paid."),
        ("对这位买方的发票只能再垫资 {limit:money}，不够 {actual:money}。", "请降低垫资比例，或等买方付款。"))
    FUNDER = (104_312, Retry.NEVER,
        ("Neither the seller nor the buyer can fund the invoice.", "Another member must fund it."),
        ("卖方和买方都不能为这张发票垫资。", "请由其他社员垫资。"))
    TERMS = (104_313, Retry.CHANGE,
        ("The invoice is offered on different terms.", "Check the offer, and specify its advance and rate."),
        ("这张发票的融资条件不是这样的。", "请查看报价，按其垫资比例和利率填写。"))
    ABOVE_DEBT = (104_314, Retry.CHANGE,
        ("The debt is {limit:money}, less than {actual:money}.", "Pay no more than the debt."),
        ("欠款是 {limit:money}，不到 {actual:money}。", "最多按欠款金额归还。"))
    NOTHING_PASSED = (104_315, Retry.LATER,
        ("Nothing was paid: no payment is pending, or the recipient's account still cannot receive money.",
         "Check the amount held for the invoice; a frozen account must be unfrozen first."),
        ("没有待付的款项，或者收款账户仍不能入账。", "请查看发票保管的金额；被冻结的账户须先解冻。"))
    # fmt: on


class Why(Movement):
    """Why money of an invoice moves."""

    ADVANCE = (1, "invoice {number}: advance", "发票 {number}：垫资")
    PAYMENT = (2, "invoice {number}: payment", "发票 {number}：付款")
    TO_FUNDER = (3, "invoice {number}: advance paid back", "发票 {number}：收回垫资")
    TO_SELLER = (4, "invoice {number}: paid to the seller", "发票 {number}：卖方收款")
    RECOURSE = (5, "invoice {number}: recourse", "发票 {number}：向卖方追索")


WORDS: Final = Words(
    title=("Invoices", "发票融资"),
    purpose=(
        "Another member or the co-op advances most of an invoice to the seller before the buyer pays.",
        "买方付款之前，由其他社员或合作社先把大部分货款垫付给卖方。",
    ),
    calls={
        "register": (
            "Register invoice {number} to {buyer}: {amount}, due on {due}.",
            "登记开给 {buyer} 的发票 {number}：{amount}，{due} 到期。",
        ),
        "withdraw": ("Withdraw {invoice}, or its offer.", "撤回 {invoice} 或它的融资报价。"),
        "accept": (
            "Accept {invoice}: you confirm that you owe it and will pay it here.",
            "确认 {invoice}：承认欠款，并在这里付款。",
        ),
        "offer": (
            "Offer {invoice}: {advance_bp} in advance at {rate} a year. If the buyer does not pay, you must.",
            "为 {invoice} 申请融资：垫资 {advance_bp}，年利率 {rate}。买方不付款时由您偿还。",
        ),
        "buy": (
            "Advance {advance_bp} of {invoice} at {rate} a year.",
            "按年利率 {rate} 为 {invoice} 垫资 {advance_bp}。",
        ),
        "buy_for_coop": (
            "Advance {advance_bp} of {invoice} at {rate} a year out of fund {fund}.",
            "用专项资金 {fund} 按年利率 {rate} 为 {invoice} 垫资 {advance_bp}。",
        ),
        "pay": ("Pay {invoice}.", "支付 {invoice}。"),
        "collect": ("Collect {invoice}.", "扣收 {invoice} 的款项。"),
        "repay": ("Repay {amount} of the debt on {invoice}.", "归还 {invoice} 的欠款 {amount}。"),
        "forgive": ("Waive the seller's debt on {invoice}.", "免除卖方在 {invoice} 上的欠款。"),
        "pass_on": ("Pay out the money held for {invoice}.", "付出 {invoice} 保管的款项。"),
    },
    events={
        "changed": ("{invoice} is now: {state}.", "{invoice} 现在的状态：{state}。"),
        "offered": (
            "For {invoice} a funder pays the seller {price} today.",
            "今天为 {invoice} 垫资，卖方可得 {price}。",
        ),
        "accepted": (
            "The buyer owes {seller} {amount} for {invoice}, due on {due}.",
            "买方就 {invoice} 欠 {seller} {amount}，{due} 到期。",
        ),
    },
    next={
        "registered": ("It is waiting for the buyer to accept it.", "等待买方确认。"),
        "accepted": (
            "The buyer pays it here; the seller may offer it for financing.",
            "买方在这里付款；卖方可以申请融资。",
        ),
        "offered": ("It is on offer to funders until {next}.", "等待垫资人，{next} 截止。"),
        "financed": (
            "If the buyer has not paid 45 days after the due date, the seller pays the funder.",
            "到期 45 天后买方仍未付款的，由卖方偿还垫资人。",
        ),
        "debt": (
            "The seller owes the funder, and cannot offer any invoice until the debt is repaid.",
            "卖方欠垫资人的款，还清前不能再融资。",
        ),
        "taken back": ("Any further payment by the buyer goes to the seller.", "买方以后付的款归卖方。"),
    },
    queries={
        "invoice": "查看一张发票的状态和融资报价。",
        "invoices": "列出一位社员的发票和正在融资的发票，最新的在前。",
        "offers": "列出等待垫资的发票，以及卖方和买方的逾期次数。",
        "own": "向卖方、买方或垫资人显示发票的全部内容。",
        "known": "查询一张发票是否已在本社登记，以免在别处重复融资。",
    },
    names={
        "advance_bp": "垫资比例",
        "advanced": "其应付发票的垫资余额",
        "amount_late": "逾期付款金额",
        "buyer": "买方",
        "buyer_late": "买方逾期次数",
        "buyer_mandate": "买方的扣款授权",
        "buyer_most": "单个买方的垫资上限",
        "debt": "欠款",
        "document": "发票文件",
        "due": "到期日",
        "for_funder": "待付垫资人",
        "funder": "垫资人",
        "identity": "发票标识",
        "invoice": "发票",
        "number": "发票号码",
        "of_buyer": "买方记录",
        "of_seller": "卖方记录",
        "offer": "融资报价",
        "paid": "已付张数",
        "paid_late": "逾期付款张数",
        "price": "今天的垫付金额",
        "rate": "年利率",
        "recourses": "追索次数",
        "seller": "卖方",
        "seller_late": "卖方逾期次数",
        "seller_mandate": "卖方的扣款授权",
        "terms": "融资条件",
    },
    states={
        "registered": "待确认",
        "accepted": "已确认",
        "offered": "融资中",
        "financed": "已垫资",
        "debt": "卖方欠款",
        "taken back": "已追索",
        "paid": "已付清",
    },
)
