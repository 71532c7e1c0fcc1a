"""What people read of feeds, in English and Chinese."""

from typing import Final

from protocol.plugin.v2 import ContractError, Retry, Words


class Error(ContractError):
    """Why a call of feeds fails."""

    # fmt: off
    NO_FEED = (104_001, Retry.CHANGE,
        ("There is no such feed.", "List the feeds and choose one of them."),
        ("没有这个观测项目。", "请列出观测项目后再指定。"))
    REPORTERS = (104_002, Retry.CHANGE,
        ("The feed needs at least {limit} reporters, each listed only once.", "Specify different reporters."),
        ("这个观测项目至少要 {limit} 名观测员，不能重复。", "请重新指定观测员。"))
    NOT_REPORTER = (104_003, Retry.NEVER,
        ("You are not a reporter for this feed in this round.", "Reporters are appointed by a vote."),
        ("您不是这个观测项目本轮的观测员。", "观测员由社员表决任命。"))
    # fmt: on


WORDS: Final = Words(
    title=("Feeds", "观测数据"),
    purpose=(
        "Appointed reporters submit a measurement or a price; the median of their readings is used.",
        "由指定的观测员报告雨量、价格等数据，以中位数为准。",
    ),
    calls={
        "open": (
            "Open the feed {title}, in {unit}, reported by {reporters}.",
            "设立观测项目 {title}，单位 {unit}，观测员：{reporters}。",
        ),
        "appoint": (
            "Appoint {reporters} to report for {feed} from the next round.",
            "从下一轮起，由 {reporters} 观测 {feed}。",
        ),
        "report": ("Report {value} for {feed}.", "报告 {feed} 的读数 {value}。"),
        "end": ("End the round of {feed}.", "结束 {feed} 的本轮观测。"),
    },
    events={
        "reported": ("{reporter} reported {value} for {feed}.", "{reporter} 报告 {feed} 的读数 {value}。"),
        "round_ended": (
            "Round {round} of {feed} has the median {median}: {outcome}.",
            "{feed} 第 {round} 轮的中位数为 {median}：{outcome}。",
        ),
    },
    next={
        "none": ("It has no value yet. This round ends at {ends}.", "还没有数值。本轮 {ends} 截止。"),
        "good": (
            "It is {value} {unit}. This round ends at {ends}.",
            "现为 {value} {unit}。本轮 {ends} 截止。",
        ),
        "doubtful": (
            "It is {value} {unit}. The jump to {doubtful} is accepted only if the next value is close to it.",
            "现为 {value} {unit}。读数突变为 {doubtful}，下一轮与之接近才生效。",
        ),
        "stale": (
            "Its last value is too old. This round ends at {ends}.",
            "上次的数值已过时。本轮 {ends} 截止。",
        ),
    },
    queries={
        "feed": "查看一个观测项目及其数值和最新读数。",
        "feeds": "列出观测项目，最新的在前。",
        "values": "列出某个时间之后观测到的数值，最早的在前。",
        "reports": "列出一轮中各位观测员的读数。",
    },
    names={
        "age": "有效时长",
        "coming": "下一轮的观测员",
        "doubtful": "待确认的读数",
        "ends": "本轮截止时间",
        "every": "每轮时长",
        "feed": "观测项目",
        "least": "最少读数个数",
        "median": "中位数",
        "move_bp": "允许的变动幅度",
        "outcome": "结果",
        "readings": "各人的读数",
        "reporter": "观测员",
        "reporters": "观测员",
        "round": "轮次",
        "since": "首个读数的时间",
        "time": "生效时间",
    },
    states={
        "none": "尚无数值",
        "good": "有效",
        "doubtful": "待确认",
        "stale": "已过时",
        "value": "生效",
        "few": "读数太少",
        "jump": "突变",
    },
)
