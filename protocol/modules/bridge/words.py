"""What people read of the bridge, in English and Chinese."""

from typing import Final

from protocol.plugin.v2 import ContractError, Movement, Retry, Words


class Error(ContractError):
    """Why a call of the bridge fails."""

    # fmt: off
    NO_PEER = (105_201, Retry.CHANGE,
        ("No such co-op is connected.", "List the connected co-ops and choose one of them."),
        ("没有这家往来合作社。", "请列出往来合作社后再指定。"))
    CONNECTED = (105_202, Retry.NEVER,
        ("That is this co-op's own chain, or it is already connected in this currency.",
         "To change the terms, vote to renew trust in it."),
        ("这是本社的账本，或已经按这个币种连通。", "要更改条件，请表决重新信任它。"))
    OTHER_ASSET = (105_203, Retry.CHANGE,
        ("The currency does not match this peer's currency.",
         "Use a currency with the same symbol and the same number of decimal places."),
        ("币种与这家往来合作社的不同。", "请使用代码和小数位数都相同的币种。"))
    FROZEN = (105_204, Retry.LATER,
        ("The peer is frozen: it was not heard from for 30 days, signed conflicting headers, or was "
         "restarted.",
         "A vote can renew trust in it and decide the payments in transit."),
        ("与这家合作社的往来已停止：它 30 天没有消息、账目前后矛盾，或由人工重新启动。",
         "可由社员表决重新信任它，并处理在途的付款。"))
    NOT_FROZEN = (105_205, Retry.CHANGE,
        ("The peer is not frozen, so its proofs determine the outcome.", "Run the relay: coopd relay"),
        ("往来没有停止，结果以对方的证明为准。", "请运行中继：coopd relay"))
    HEADER = (105_206, Retry.CHANGE,
        ("The trusted validators have not signed this header.",
         "First submit the end of each of the peer's epochs, in order."),
        ("这一页账没有得到所信任的运营方签名确认。", "请先按顺序提交对方各届的交接证明。"))
    NO_HEADER = (105_207, Retry.CHANGE,
        ("The peer's header at height {actual} has not been submitted here.",
         "Submit it first, using the update method."),
        ("这里还没有对方的第 {actual} 页账。", "请先用 update 提交。"))
    UNTIL = (105_208, Retry.CHANGE,
        ("A payment's deadline must be between one hour and seven days away.",
         "Choose a time between {limit:time} and {actual:time}."),
        ("到账期限须是 1 小时到 7 天。", "请选择 {limit:time} 到 {actual:time} 之间的时间。"))
    LIMIT = (105_209, Retry.LATER,
        ("Only {limit:money} more can be sent to this co-op today, not {actual:money}.",
         "Send less, or send it tomorrow."),
        ("今天还能向这家合作社汇 {limit:money}，本次为 {actual:money}。", "请减少金额，或明天再汇。"))
    PROOF = (105_210, Retry.CHANGE,
        ("The proof is not valid for that header.", "Fetch the proof and its header again."),
        ("这份证明与那一页账不符。", "请重新获取证明和对应的账页。"))
    TWICE = (105_211, Retry.NEVER,
        ("This payment has already arrived.",
         "Do not deliver it again: submit proof of its arrival to the co-op that sent it."),
        ("这笔汇款已经到账。", "无需再办：请向汇出的合作社提交到账证明。"))
    LATE = (105_212, Retry.NEVER,
        ("The deadline for this payment passed at {limit:time}.",
         "No action is needed: it will be refunded to the sender."),
        ("这笔汇款须在 {limit:time} 之前到账。", "无需操作：款项将退回汇款人。"))
    SHORT = (105_213, Retry.LATER,
        ("The settlement account for this peer holds {limit:money}, but {actual:money} is needed.",
         "A vote can top it up; until then a payment waits, and is refunded after its deadline."),
        ("这家合作社的备付金有 {limit:money}，本次需要 {actual:money}。",
         "可由表决补足备付金；汇款会等待，到期退回。"))
    NO_RECEIVER = (105_214, Retry.LATER,
        ("The recipient has no account here that can receive money.",
         "No action is needed: the payment will be refunded after its deadline."),
        ("收款人在这里没有能收款的账户。", "无需操作：汇款到期退回。"))
    EARLY = (105_215, Retry.LATER,
        ("The other co-op can still pay until {limit:time}.", "Try again after that time."),
        ("对方在 {limit:time} 之前仍可能付款。", "请过了这个时间再办。"))
    OVER = (105_216, Retry.NEVER,
        ("No such payment is in transit.", "List the member's payments to see what became of it."),
        ("没有这笔在途的汇款。", "请列出这位社员的汇款，查看结果。"))
    NOT_OWED = (105_217, Retry.CHANGE,
        ("The peer is owed {limit:money}, not {actual:money}.", "Settle no more than is owed."),
        ("应付这家合作社 {limit:money}，本次为 {actual:money}。", "结算金额请不要超过应付款。"))
    SETTLED = (105_218, Retry.NEVER,
        ("This transfer has already been settled.", "Specify the document for a different transfer."),
        ("这笔银行转账已经结算过。", "请指定另一笔转账的单据。"))
    # fmt: on


class Why(Movement):
    """Why money of the bridge moves."""

    PURSE = (1, "co-op {number}: purse", "往来合作社 {number}：备付金")
    SENT = (2, "co-op {number}: sent", "往来合作社 {number}：汇出")
    ARRIVED = (3, "co-op {number}: arrived", "往来合作社 {number}：汇入")
    BACK = (4, "co-op {number}: given back", "往来合作社 {number}：退回")
    SETTLED = (5, "co-op {number}: settled", "往来合作社 {number}：结算")


WORDS: Final = Words(
    title=("Payments between co-ops", "社际汇款"),
    purpose=(
        "Members pay people in another co-op: the money arrives by a deadline, or is refunded.",
        "社员向别的合作社的人汇款：按期到账，否则退回。",
    ),
    calls={
        "connect": (
            "Connect to {title}, for at most {most} a day.",
            "与 {title} 连通，每天最多汇出 {most}。",
        ),
        "fill": (
            "Transfer {amount} from fund {fund} to the settlement account for {peer}.",
            "从专项资金 {fund} 拨 {amount}，作为 {peer} 的备付金。",
        ),
        "release": (
            "Transfer {amount} from the settlement account for {peer} to fund {fund}.",
            "把 {peer} 的备付金 {amount} 转入专项资金 {fund}。",
        ),
        "trust": (
            "Renew trust in {peer}, for at most {most} a day.",
            "重新信任 {peer}，每天最多汇出 {most}。",
        ),
        "decide": (
            "Decide whether payment {packet} has arrived: {is_paid}.",
            "认定汇款 {packet} 是否到账：{is_paid}。",
        ),
        "update": ("Submit header {height} of {peer}.", "提交 {peer} 的第 {height} 页账。"),
        "show_restart": (
            "Submit proof that {peer} was restarted manually.",
            "证明 {peer} 的账本由人工重新启动。",
        ),
        "send": (
            "Send {amount} to {to} at {peer}; if it has not arrived by {until}, it is refunded.",
            "向 {peer} 的 {to} 汇款 {amount}；{until} 前不到账则退回。",
        ),
        "deliver": ("Deliver payment {packet} from {peer}.", "解付 {peer} 的汇款 {packet}。"),
        "prove": ("Prove the outcome of payment {packet}.", "证明汇款 {packet} 的结果。"),
        "settle": (
            "Confirm that {payee} has sent {amount} to {peer}, and reimburse them.",
            "确认 {payee} 已向 {peer} 转账 {amount}，并把这笔钱付给经办人。",
        ),
    },
    events={
        "changed": ("{peer} is now: {state}.", "{peer} 现在的状态：{state}。"),
        "sent": (
            "Payment {packet} from {member} to {peer}, {amount}: {outcome}.",
            "{member} 汇往 {peer} 的汇款 {packet}，{amount}：{outcome}。",
        ),
        "delivered": ("{to} received {amount} from {peer}.", "{to} 收到 {peer} 汇来的 {amount}。"),
        "confirmed": (
            "The transfer of {amount} to {peer} is awaiting confirmation by a second treasurer.",
            "向 {peer} 转账 {amount} 一事，还须另一位财务审批人照样确认。",
        ),
        "settled": (
            "{payee} was reimbursed {amount} for the transfer to {peer}.",
            "向 {peer} 的转账已结算，{amount} 已付给经办人 {payee}。",
        ),
    },
    next={
        "open": ("Another {room} can be sent there today.", "今天还能汇出 {room}。"),
        "frozen": (
            "Nothing can be sent or paid until a vote renews trust in it.",
            "表决重新信任之前，不再汇出或解付。",
        ),
    },
    queries={
        "peer": "查看一家往来合作社。",
        "peers": "列出往来合作社，最新的在前。",
        "links": "按币种列出本社对另一本账核对到了哪里。",
        "payments": "列出一位社员的汇款，最新的在前。",
        "latest": "列出一位社员汇往一家合作社的最近五笔汇款。",
        "packets": "列出汇往另一本账的在途汇款，最早的在前。",
    },
    names={
        "certificate": "签名确认",
        "chain": "账本的校验码",
        "content": "汇款内容",
        "day": "连通后的天数",
        "decimals": "小数位数",
        "document": "单据的校验码",
        "epoch": "本届运营方的校验码",
        "era": "重新信任的次数",
        "header": "账页",
        "heard": "最近消息的时间",
        "height": "页码",
        "is_paid": "已到账",
        "last": "重新启动前的账页",
        "later": "重新启动后的账页",
        "most": "每日限额",
        "on_the_way": "在途金额",
        "opened": "连通时间",
        "outcome": "结果",
        "owed": "应付对方",
        "packet": "汇款编号",
        "paid": "到账时间",
        "payee": "经办出纳",
        "peer": "往来合作社",
        "proof": "证明",
        "purse": "备付金",
        "room": "今日剩余额度",
        "sent_today": "当日已汇",
        "symbol": "币种代码",
        "to": "收款人",
        "until": "到账期限",
        "validators": "本届运营方",
    },
    states={"open": "正常", "frozen": "已停止", "on the way": "在途", "done": "已到账", "back": "已退回"},
)
