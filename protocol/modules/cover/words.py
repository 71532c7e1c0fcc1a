"""What people read of cover, in English and Chinese."""

from typing import Final

from protocol.plugin.v2 import ContractError, Movement, Retry, Words


class Error(ContractError):
    """Why a call of cover fails."""

    # fmt: off
    NO_COVER = (104_101, Retry.CHANGE,
        ("There is no such cover.", "List the covers and choose one of them."),
        ("没有这个互助保障。", "请列出互助保障后再指定。"))
    BENEFIT = (104_102, Retry.CHANGE,
        ("The premium or the minimum payout is above the benefit of {limit:money}.",
         "Lower it or raise the benefit."),
        ("每份缴费或保底金额高于赔付金额 {limit:money}。", "请调低，或提高赔付金额。"))
    SEASON = (104_103, Retry.CHANGE,
        ("The dates of the season are not valid.",
         "The season must begin in the future, and end after it begins and no later than {limit:time}."),
        ("保障期的起止时间不对。", "请在现在之后开始，最迟 {limit:time} 结束。"))
    NO_FEED = (104_104, Retry.CHANGE,
        ("There is no such feed.", "First open the feed that provides the measurements for the season."),
        ("没有这个观测项目。", "请先设立用来判定赔付的观测项目。"))
    OTHER_ASSET = (104_105, Retry.CHANGE,
        ("The currencies differ.", "Specify a fund or a cover in the same currency as this cover."),
        ("币种不同。", "请指定同一币种的专项资金或互助保障。"))
    BEGUN = (104_106, Retry.NEVER,
        ("The season began at {limit:time}, so units are no longer on sale.",
         "Buy units for the next season."),
        ("保障期已于 {limit:time} 开始，不能再认购。", "请认购下一期。"))
    REPORTER = (104_107, Retry.NEVER,
        ("A reporter of a cover's feed cannot hold units of that cover.",
         "Choose a cover with another feed."),
        ("观测员不能认购按自己的读数赔付的保障。", "请选择按别的观测项目赔付的保障。"))
    SHORT = (104_108, Retry.CHANGE,
        ("The pool would hold {limit:money}, but would have guaranteed payouts of {actual:money}.",
         "Buy fewer units, or wait until more is contributed to the pool."),
        ("资金池将只有 {limit:money}，不够保底赔付 {actual:money}。", "请减少份数，或等资金池增加。"))
    SETTLED = (104_109, Retry.NEVER,
        ("The cover has been settled and no longer accepts money.", "Specify the cover for a later season."),
        ("这项保障已经结算，不再收款。", "请指定以后一期的保障。"))
    NOT_SETTLED = (104_110, Retry.LATER,
        ("The cover is not settled yet.", "Wait until the payout per unit is known."),
        ("这项保障还没有结算。", "请等每份的赔付金额确定。"))
    NOTHING_DUE = (104_111, Retry.CHANGE,
        ("No payment is due to this member.", "Check the cover and the member's units."),
        ("没有等待付给这位社员的赔款。", "请查看这项保障和其份数。"))
    # fmt: on


class Why(Movement):
    """Why money of a cover moves."""

    GIFT = (1, "cover {number}: given to the pool", "互助保障 {number}：注入资金池")
    PREMIUM = (2, "cover {number}: premium", "互助保障 {number}：缴费")
    PAID = (3, "cover {number}: paid out", "互助保障 {number}：赔付或退费")
    LEFT = (4, "cover {number}: what was left", "互助保障 {number}：结余")


WORDS: Final = Words(
    title=("Cover", "互助保障"),
    purpose=(
        "Pays on a measured index, not on your actual loss: unit holders are paid when a feed stays below a "
        "trigger.",
        "按观测数据赔付，不看自家田里的损失：数值低于约定值时，认购的社员自动得到赔款。",
    ),
    warning=("Pays on a measured index, not on your actual loss.", "按观测数据赔付，不看自家田里的损失。"),
    calls={
        "open": (
            "Offer {title}: a unit costs {premium} and pays {benefit} if {feed} is below {trigger}.",
            "推出互助保障 {title}：每份缴 {premium}，{feed} 低于 {trigger} 时赔 {benefit}。",
        ),
        "give": (
            "Donate {amount} to the pool of {cover}; it will not be refunded.",
            "向 {cover} 的资金池捐 {amount}，不再退还。",
        ),
        "fill": (
            "Transfer {amount} from fund {fund} to the pool of {cover}.",
            "从专项资金 {fund} 向 {cover} 的资金池拨 {amount}。",
        ),
        "join": (
            "Buy {units} units of {cover}, which pays on a measured index, not on your actual loss.",
            "认购 {cover} {units} 份；按观测数据赔付，不看自家田里的损失。",
        ),
        "settle": ("Determine the payout per unit of {cover}.", "确定 {cover} 每份的赔付金额。"),
        "pay": ("Pay the members of {cover}.", "向 {cover} 的认购人付款。"),
        "claim": ("Pay {member} from {cover}.", "从 {cover} 向 {member} 付款。"),
        "carry": ("Transfer the remaining balance of {cover} to {to}.", "把 {cover} 的结余转入 {to}。"),
        "release": (
            "Transfer the remaining balance of {cover} to fund {fund}.",
            "把 {cover} 的结余转入专项资金 {fund}。",
        ),
    },
    events={
        "bought": (
            "{member} bought {units} units of {cover} for {amount}.",
            "{member} 认购 {cover} {units} 份，缴 {amount}。",
        ),
        "filled": (
            "The pool of {cover} received {amount} and now holds {held}.",
            "{cover} 的资金池增加 {amount}，现有 {held}。",
        ),
        "settled": ("{cover} is settled: each unit pays {each}.", "{cover} 已结算：每份得 {each}。"),
        "paid": ("{cover} paid {amount} to {member}.", "{cover} 向 {member} 付款 {amount}。"),
    },
    next={
        "selling": (
            "Until {begins} a unit costs {premium}; below {trigger} {unit} it pays {least} to {benefit}.",
            "{begins} 前每份 {premium}；低于 {trigger} {unit} 时赔 {least} 至 {benefit}。",
        ),
        "season": (
            "It is settled three days after {feed} has a value later than {ends}. If there is no value "
            "within 30 days, premiums are refunded.",
            "{ends} 之后 {feed} 有了数值，再过 3 天结算。30 天内没有数值则退费。",
        ),
    },
    queries={
        "cover": "查看一项互助保障。",
        "covers": "列出互助保障，最新的在前。",
        "holding": "查看一位社员认购的份数。",
    },
    names={
        "begins": "保障期开始",
        "benefit": "每份赔付",
        "cover": "互助保障",
        "each": "每份实得",
        "ends": "保障期结束",
        "feed": "观测项目",
        "is_paid": "已付款",
        "least": "每份保底",
        "premium": "每份缴费",
        "reading": "观测值",
        "to": "转入的保障",
        "trigger": "起赔值",
        "units": "份数",
    },
    states={"selling": "认购中", "season": "保障中", "settled": "已结算"},
)
