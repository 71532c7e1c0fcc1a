"""What people read of campaigns, in English and Chinese."""

from typing import Final

from protocol.plugin.v2 import ContractError, Movement, Retry, Words


class Error(ContractError):
    """Why a call of campaigns fails."""

    # fmt: off
    NO_CAMPAIGN = (104_701, Retry.CHANGE,
        ("There is no such campaign.", "List the campaigns and choose one of them."),
        ("没有这个众筹项目。", "请列出众筹项目后再指定。"))
    GOAL = (104_702, Retry.CHANGE,
        ("The goal, {actual:money}, is above the maximum, {limit:money}.",
         "Lower the goal or raise the maximum."),
        ("目标 {actual:money} 高于上限 {limit:money}。", "请降低目标或提高上限。"))
    END = (104_703, Retry.CHANGE,
        ("A campaign cannot end at {actual:time}.",
         "Choose a time in the future, no later than {limit:time}."),
        ("众筹不能在 {actual:time} 截止。", "请选择现在之后的时间，最迟为 {limit:time}。"))
    PARTS = (104_704, Retry.CHANGE,
        ("The instalments do not add up to the whole amount.",
         "Give each instalment a share, 100 % in total, and list them in date order."),
        ("各期拨款合起来不是全部款项。", "每期都要有比例，合计 100%，并按天数先后排列。"))
    OTHER_ASSET = (104_705, Retry.CHANGE,
        ("The fund and the campaign are in different currencies.", "Specify a fund in the same currency."),
        ("这项专项资金与众筹项目的币种不同。", "请指定同一币种的专项资金。"))
    ENDED = (104_706, Retry.NEVER,
        ("The campaign ended at {limit:time}.", "Check the campaign to see its outcome."),
        ("众筹已于 {limit:time} 截止。", "请查看这个项目的结果。"))
    OWN_CAMPAIGN = (104_707, Retry.NEVER,
        ("You cannot pledge to your own campaign.", "Ask other members to pledge."),
        ("不能给自己发起的众筹出资。", "请邀请其他社员出资。"))
    FULL = (104_708, Retry.CHANGE,
        ("The campaign can accept only {limit:money} more, not {actual:money}.", "Pledge less."),
        ("这个项目只能再收 {limit:money}，收不了 {actual:money}。", "请减少金额。"))
    BACKERS = (104_709, Retry.LATER,
        ("The campaign already has {limit} backers, which is the maximum.",
         "Ask one of them to pledge more."),
        ("这个项目已有 {limit} 位出资人，不能再增加。", "可以请已出资的社员追加。"))
    NO_PLEDGE = (104_710, Retry.CHANGE,
        ("This member has no pledge in the campaign.", "List the member's pledges and choose one of them."),
        ("这位社员没有给这个项目出资。", "请列出其出资后再指定。"))
    BOUND = (104_711, Retry.NEVER,
        ("The goal of {limit:money} has been reached, so pledges are binding.",
         "After the campaign ends, you can object to instalments that have not been paid yet."),
        ("已达到目标 {limit:money}，出资不能撤回。", "截止后，可以对尚未拨付的款项提出异议。"))
    MATCHED = (104_712, Retry.NEVER,
        ("The co-op is already matching this campaign.",
         "No action is needed: a campaign can be matched only once."),
        ("合作社已经为这个项目配资。", "无需操作：每个项目只配资一次。"))
    NOT_PAYING = (104_713, Retry.CHANGE,
        ("This campaign has no instalment awaiting payment.", "Check the status of the campaign."),
        ("这个项目没有等待拨付的款项。", "请查看项目的状态。"))
    TOO_EARLY = (104_714, Retry.LATER,
        ("The next instalment is due at {limit:time}.",
         "No action is needed: it will be paid automatically then."),
        ("下一期在 {limit:time} 拨付。", "无需操作：到时会自动拨付。"))
    OBJECTED = (104_715, Retry.NEVER,
        ("You have already objected.",
         "No action is needed: the campaign stops when more than half of its backers object."),
        ("您已经提出过异议。", "无需操作：过半数出资人提出异议后，项目即停止。"))
    NOTHING_BACK = (104_716, Retry.CHANGE,
        ("No refund is due to this backer.", "Check the pledge and the status of the campaign."),
        ("没有等待退还给这位出资人的款项。", "请查看项目的状态和这笔出资。"))
    # fmt: on


class Why(Movement):
    """Why money of a campaign moves."""

    PLEDGE = (1, "campaign {number}: pledge", "众筹项目 {number}：出资")
    BACK = (2, "campaign {number}: given back", "众筹项目 {number}：退还")
    PART = (3, "campaign {number}: paid out", "众筹项目 {number}：拨款")
    MATCH = (4, "campaign {number}: match", "众筹项目 {number}：配资")
    MATCH_BACK = (5, "campaign {number}: match given back", "众筹项目 {number}：退还配资")


WORDS: Final = Words(
    title=("Campaigns", "众筹"),
    purpose=(
        "Members raise money for a purpose: it is paid out if the goal is reached in time, or else refunded.",
        "社员为一件事筹款：按期达到目标就拨付，否则全部退还。",
    ),
    calls={
        "open": ("Open the campaign {title}: {goal} by {ends}.", "发起众筹 {title}：{ends} 前筹到 {goal}。"),
        "open_for_coop": (
            "Open the campaign {title} for fund {fund}: {goal} by {ends}.",
            "为专项资金 {fund} 发起众筹 {title}：{ends} 前筹到 {goal}。",
        ),
        "pledge": ("Pledge {amount} to {campaign}.", "向 {campaign} 出资 {amount}。"),
        "withdraw": ("Withdraw the pledge to {campaign}.", "撤回对 {campaign} 的出资。"),
        "match": (
            "Match the first {each} of each pledge to {campaign}, with up to {amount} from fund {fund}.",
            "从专项资金 {fund} 拿出最多 {amount}，为 {campaign} 每笔出资的前 {each} 等额配资。",
        ),
        "close": ("End {campaign}.", "截止 {campaign}。"),
        "part": ("Pay the instalments of {campaign} that are due.", "拨付 {campaign} 已到期的款项。"),
        "object": ("Object to further instalments of {campaign}.", "对 {campaign} 继续拨款提出异议。"),
        "repay": ("Refund the backers of {campaign}.", "向 {campaign} 的出资人退款。"),
        "refund": ("Refund {member} from {campaign}.", "从 {campaign} 向 {member} 退款。"),
    },
    events={
        "changed": ("{campaign} is now: {state}.", "{campaign} 现在的状态：{state}。"),
        "pledged": ("{member} pledged {amount} to {campaign}.", "{member} 向 {campaign} 出资 {amount}。"),
        "given_back": (
            "{campaign} refunded {amount} to {member}.",
            "{campaign} 向 {member} 退还 {amount}。",
        ),
        "part_paid": (
            "{campaign} paid instalment {part}: {amount}.",
            "{campaign} 拨付第 {part} 期：{amount}。",
        ),
    },
    next={
        "open": (
            "It ends at {next}. If less than {goal} is raised, everyone is refunded.",
            "{next} 截止。不足 {goal} 则全部退还。",
        ),
        "paying": (
            "The next instalment is paid at {next}, unless more than half of the backers object.",
            "下一期在 {next} 拨付，除非过半数出资人提出异议。",
        ),
    },
    queries={
        "campaign": "查看一个众筹项目。",
        "campaigns": "列出众筹项目，最新的在前。",
        "pledge": "查看一位社员对一个项目的出资。",
        "pledges": "列出一位社员的出资，最新的项目在前。",
        "backers": "列出一个项目收到的出资。",
    },
    names={
        "back": "应退金额",
        "backers": "出资人数",
        "campaign": "众筹项目",
        "days": "截止后天数",
        "each": "每笔配资上限",
        "ends": "截止时间",
        "goal": "目标",
        "is_repaid": "已退还",
        "longest_days": "最长筹款天数",
        "match": "配资总额",
        "match_each": "每笔配资上限",
        "match_fund": "配资的专项资金",
        "matchable": "可配资的出资",
        "most": "上限",
        "objections": "异议人数",
        "objects": "已提出异议",
        "owner": "发起人",
        "part": "期次",
        "parts": "分期拨款",
        "parts_paid": "已拨付期数",
        "place": "出资顺序",
        "places": "累计出资人次",
        "pledged": "社员出资",
        "raised": "已筹金额",
        "share": "比例",
    },
    states={
        "open": "筹款中",
        "paying": "拨款中",
        "paid": "已拨完",
        "failed": "未达目标",
        "stopped": "已停止",
    },
)
