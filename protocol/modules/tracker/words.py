"""What people read of tracker notes, in English and Chinese."""

from typing import Final

from protocol.plugin.v2 import ContractError, Movement, Retry, Words


class Error(ContractError):
    """Why a call of tracker fails."""

    # fmt: off
    NO_TRACKER = (104_601, Retry.CHANGE,
        ("There are no such notes.", "List the trackers and choose one of them."),
        ("没有这种保值凭证。", "请列出保值凭证后再指定。"))
    OTHER_ASSET = (104_602, Retry.CHANGE,
        ("The fund and the notes are in different currencies.", "Specify a fund in the same currency."),
        ("这项专项资金与凭证的币种不同。", "请指定同一币种的专项资金。"))
    TRACKERS = (104_603, Retry.LATER,
        ("The co-op already has {limit} kinds of notes, which is the maximum.", "Close one of them first."),
        ("本社已有 {limit} 种保值凭证，不能再增加。", "请先结清其中一种。"))
    NO_VALUE = (104_604, Retry.LATER,
        ("The feed does not exist, or its value is unconfirmed or too old.", "Wait for its next value."),
        ("没有这个观测项目，或其数值待确认、已过时。", "请等下一个数值。"))
    SETTLED = (104_605, Retry.NEVER,
        ("These notes have been settled.", "No action is needed: their holders are paid automatically."),
        ("这种凭证已经结清。", "无需操作：款项会自动付给持有人。"))
    REPORTER = (104_606, Retry.NEVER,
        ("A reporter of a price cannot buy notes that track it.", "Choose notes with another feed."),
        ("观测员不能买入按自己的读数计价的凭证。", "请选择按别的观测项目计价的凭证。"))
    WAITING = (104_607, Retry.LATER,
        ("You already have an order waiting for the next value.",
         "Order again once it has been executed, after {limit:time}."),
        ("您已有一笔申请在等待新的数值。", "请在 {limit:time} 之后、办完那一笔再申请。"))
    SOLD_OUT = (104_608, Retry.CHANGE,
        ("The co-op's reserves can back only {limit} more notes, not {actual}.",
         "Buy fewer notes, or try again later."),
        ("按本社的准备金，只能再售 {limit} 份，本次为 {actual} 份。", "请减少份数，或以后再买。"))
    NOTES = (104_609, Retry.CHANGE,
        ("You have {limit} notes, not {actual}.", "Redeem no more notes than you hold."),
        ("您有 {limit} 份，本次为 {actual} 份。", "兑回的份数请不要超过持有的份数。"))
    NOT_PAID = (104_610, Retry.LATER,
        ("No payment is due to the member, or the member's account still cannot receive money.",
         "Check the order and the account."),
        ("这位社员没有待付的款项，或账户仍不能收款。", "请查看其凭证和账户。"))
    # fmt: on


class Why(Movement):
    """Why money of a tracker moves."""

    RESERVE = (1, "notes {number}: reserve", "保值凭证 {number}：准备金")
    ORDER = (2, "notes {number}: order", "保值凭证 {number}：申请买入")
    PAID = (3, "notes {number}: paid out", "保值凭证 {number}：兑付")
    REST = (4, "notes {number}: bought, rest given back", "保值凭证 {number}：已买入，退还余款")
    DROPPED = (5, "notes {number}: not bought, given back", "保值凭证 {number}：没有买成，退还")


WORDS: Final = Words(
    title=("Tracker notes", "保值凭证"),
    purpose=(
        "Members hold notes that track a price, such as fuel; the co-op bears the price risk up to a "
        "reserve.",
        "社员按燃油等实物的价格保值；涨价由本社在准备金的范围内承担。",
    ),
    calls={
        "open": (
            "Offer the notes {title}, priced by {feed} in minor units, with a reserve of {reserve} from fund "
            "{fund}.",
            "推出保值凭证 {title}，每份按 {feed} 以最小货币单位计价，从专项资金 {fund} 拨准备金 {reserve}。",
        ),
        "mint": (
            "Buy {notes} notes of {tracker} at the next value, for at most {most} in total.",
            "按下一个数值买入 {tracker} {notes} 份，合计最多付 {most}。",
        ),
        "burn": (
            "Redeem {notes} notes of {tracker} at the next value.",
            "按下一个数值兑回 {tracker} {notes} 份。",
        ),
        "follow": ("Apply the next value to {tracker}.", "按新的数值办理 {tracker}。"),
        "close": ("Settle {tracker} at the last value.", "按最近的数值结清 {tracker}。"),
        "pay": ("Pay the holders of {tracker}.", "向 {tracker} 的持有人付款。"),
        "claim": ("Pay {member} what is due from {tracker}.", "从 {tracker} 向 {member} 支付应得的款项。"),
    },
    events={
        "minted": (
            "{member} bought {notes} notes of {tracker} for {amount}.",
            "{member} 用 {amount} 买入 {tracker} {notes} 份。",
        ),
        "burned": (
            "{member} redeemed {notes} notes of {tracker} for {amount}.",
            "{member} 兑回 {tracker} {notes} 份，得 {amount}。",
        ),
        "dropped": (
            "The order from {member} for {tracker} was not executed: {reason}. Any money paid in is "
            "refunded.",
            "{member} 对 {tracker} 的申请没有办成：{reason}。已付的款项退还。",
        ),
        "ordered": (
            "The order from {member} for {tracker} will be executed at the next value, {next} at the "
            "earliest.",
            "{member} 对 {tracker} 的申请等待下一个数值，最早在 {next} 办理。",
        ),
        "settled": (
            "{tracker} is settled: each note pays {each}, and {left} returns to the fund.",
            "{tracker} 已结清：每份得 {each}，{left} 退回专项资金。",
        ),
    },
    next={
        "open": (
            "A note is worth {price}. Orders are executed at the next value, {next} at the earliest.",
            "每份现值 {price}。申请按下一个数值办理，最早在 {next}。",
        ),
        "burn only": (
            "A note is worth {price}. The reserve is low: if cover falls below 105 %, all notes are settled.",
            "每份现值 {price}。准备金不足：低于 105% 时全部结清。",
        ),
    },
    queries={
        "tracker": "查看一种保值凭证。",
        "trackers": "列出保值凭证，最新的在前。",
        "holding": "查看一位社员持有的凭证和等待中的申请。",
    },
    names={
        "buying": "申请买入份数",
        "due": "待付款项",
        "each": "每份实得",
        "feed": "观测项目",
        "for_sale": "还可买入份数",
        "giving_back": "申请兑回份数",
        "heard": "最近数值的时间",
        "left": "结余",
        "most": "最多付款",
        "notes": "份数",
        "orders": "等待的申请笔数",
        "places": "累计申请笔数",
        "price": "每份现值",
        "reason": "原因",
        "reserve": "准备金",
        "seen": "首个读数的时间",
        "sold": "已售份数",
        "spread": "买卖价差",
        "tracker": "保值凭证",
    },
    states={
        "open": "可买可兑",
        "burn only": "只可兑回",
        "settled": "已结清",
        "too dear": "超过最多付款",
        "sold out": "准备金不足",
        "stale": "数值已过时",
    },
)
