"""What people read of the market, in English and Chinese."""

from typing import Final

from protocol.plugin.v2 import ContractError, Movement, Retry, Words


class Error(ContractError):
    """Why a call of the market fails."""

    # fmt: off
    NO_PAIR = (104_401, Retry.CHANGE,
        ("There is no such currency pair.", "List the currency pairs and choose one of them."),
        ("没有这个兑换市场。", "请列出兑换市场后再指定。"))
    SAME_ASSET = (104_402, Retry.CHANGE,
        ("A pair must have two different currencies.", "Specify another currency."),
        ("兑换市场须有两个不同的币种。", "请换一个币种。"))
    UNTIL = (104_403, Retry.CHANGE,
        ("An order must last at least until the next auction, and at most 90 days.",
         "Choose a time between {limit:time} and {actual:time}."),
        ("挂单至少要保留到下次撮合，最多 90 天。", "请选择 {limit:time} 到 {actual:time} 之间的时间。"))
    MEMBER_ORDERS = (104_404, Retry.LATER,
        ("You already have {limit} orders, which is the maximum.", "Cancel one, or wait for an auction."),
        ("您已有 {limit} 笔挂单，不能再增加。", "请撤销一笔，或等撮合之后。"))
    PAIR_ORDERS = (104_405, Retry.LATER,
        ("The pair already has {limit} orders, which is the maximum.", "Wait for the next auction."),
        ("这个市场已有 {limit} 笔挂单，不能再增加。", "请等下次撮合之后。"))
    BOTH_SIDES = (104_406, Retry.CHANGE,
        ("This order could trade with one of your own.",
         "Set your buy limit below the limits of your sell orders."),
        ("这笔挂单可能与您自己的挂单成交。", "买入限价请低于您的卖出限价。"))
    NO_ORDER = (104_407, Retry.CHANGE,
        ("No such order is open.", "List your orders and choose one of them."),
        ("没有这笔未成交的挂单。", "请列出您的挂单后再指定。"))
    CLOSED = (104_408, Retry.LATER,
        ("Orders cannot be cancelled in the last five minutes before the auction at {limit:time}.",
         "Cancel any unfilled part after the auction."),
        ("{limit:time} 撮合，前 5 分钟内不能撤单。", "请在撮合之后撤销未成交的部分。"))
    NOT_PAID = (104_409, Retry.LATER,
        ("No payment is due on the order, or the member's account still cannot receive money.",
         "Check the order and the account."),
        ("这笔挂单没有待付的款项，或这位社员的账户仍不能收款。", "请查看挂单和账户。"))
    # fmt: on


class Why(Movement):
    """Why money of the market moves."""

    ORDER = (1, "market {number}: order", "兑换市场 {number}：挂单")
    PAID = (2, "market {number}: traded or given back", "兑换市场 {number}：成交或退还")


WORDS: Final = Words(
    title=("Market", "兑换市场"),
    purpose=(
        "Members exchange two currencies: at fixed times, all orders are matched at a single price.",
        "社员之间兑换两种币种：定时集中撮合，人人按同一个价格成交。",
    ),
    calls={
        "open": (
            "Open the market {title}: {base} for {quote} in lots of {lot}, with an auction every {every}.",
            "开设兑换市场 {title}：用 {quote} 买卖 {base}，每手 {lot}，每 {every} 撮合一次。",
        ),
        "place": (
            "In {pair}, {side} {lots} lots at {limit} each or better.",
            "在 {pair} {side}，共 {lots} 手，每手限价 {limit}。",
        ),
        "cancel": ("Cancel order {order}.", "撤销挂单 {order}。"),
        "auction": ("Match the orders in {pair}.", "撮合 {pair} 的挂单。"),
        "pay": ("Pay what is due on the orders in {pair}.", "向 {pair} 的挂单付款。"),
        "claim": ("Pay what is due on order {order}.", "支付挂单 {order} 应得的款项。"),
    },
    events={
        "placed": (
            "Order {order} in {pair} is waiting for the auction at {next}.",
            "{pair} 的挂单 {order} 等待 {next} 撮合。",
        ),
        "cancelled": (
            "Order {order} in {pair} is cancelled; open lots: {lots}.",
            "{pair} 的挂单 {order} 已撤销，{lots} 手没有成交。",
        ),
        "cleared": ("{pair} traded {lots} lots at {price}.", "{pair} 按每手 {price} 成交 {lots} 手。"),
        "filled": ("Order {order} in {pair} traded {lots} lots.", "{pair} 的挂单 {order} 成交 {lots} 手。"),
    },
    next={
        "empty": ("There are no open orders. A lot is {lot}.", "没有挂单。每手 {lot}。"),
        "open": ("The next auction is at {next}. A lot is {lot}.", "{next} 撮合。每手 {lot}。"),
    },
    queries={
        "pair": "查看一个兑换市场及其上次成交价。",
        "pairs": "列出兑换市场，最新的在前。",
        "orders": "查看一位社员在一个市场的挂单。",
    },
    names={
        "base": "买卖的币种",
        "base_due": "待付的买卖币种",
        "base_held": "保管的买卖币种",
        "every": "撮合间隔",
        "last": "上次成交价",
        "limit": "限价",
        "lot": "每手金额",
        "lots": "手数",
        "opened": "开设时间",
        "order": "挂单",
        "orders": "挂单笔数",
        "pair": "兑换市场",
        "price": "成交价",
        "quote": "计价的币种",
        "quote_due": "待付的计价币种",
        "quote_held": "保管的计价币种",
        "side": "方向",
        "until": "有效期至",
    },
    states={"empty": "没有挂单", "open": "等待撮合", "buy": "买入", "sell": "卖出"},
)
