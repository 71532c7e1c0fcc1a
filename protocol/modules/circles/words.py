"""What people read of saving circles, in English and Chinese."""

from typing import Final

from protocol.plugin.v2 import ContractError, Movement, Retry, Words


class Error(ContractError):
    """Why a call of circles fails."""

    # fmt: off
    NO_CIRCLE = (104_901, Retry.CHANGE,
        ("There is no such circle.", "List the circles and choose one of them."),
        ("没有这个互助会。", "请列出互助会后再指定。"))
    TERMS = (104_902, Retry.CHANGE,
        ("The terms are not valid for a circle of {limit} seats.",
         "Invite at least that many members, or everyone, and require at most that many payments as a "
         "deposit."),
        ("填写的内容与 {limit} 个会份不符。", "邀请的人数不能少于会份数，押金期数不能多于会份数。"))
    NOT_NOW = (104_903, Retry.CHANGE,
        ("The circle's status does not allow this.", "Check the circle to see which actions are available."),
        ("按这个互助会目前的状态，不能这样办理。", "请查看互助会现在可以办理什么。"))
    SEAL = (104_904, Retry.CHANGE,
        ("A sealed secret is required if the circle draws lots, and is not allowed otherwise.",
         "If the circle draws lots, enter a secret phrase as the seal and remember it; otherwise leave it "
         "out."),
        ("只有抽签的互助会需要密封暗语，而且必须填写。", "抽签时请填写暗语（seal）并记住；否则请留空。"))
    SEATED = (104_905, Retry.NEVER,
        ("You already have a seat in this circle.", "No action is needed: a member can have only one seat."),
        ("您已经在这个互助会里。", "无需操作：每位社员只有一个会份。"))
    NOT_ASKED = (104_906, Retry.NEVER,
        ("This circle is for invited members only.", "Join another circle, or open one."),
        ("这个互助会只限受邀的社员参加。", "请参加别的互助会，或自己发起一个。"))
    OWES = (104_907, Retry.LATER,
        ("You are in arrears in another circle.", "Pay those arrears first, then join."),
        ("您在别的互助会还欠着会款。", "请先补缴，再参加。"))
    NO_SEAT = (104_908, Retry.NEVER,
        ("This member has no seat in the circle.", "Check the circle and the member."),
        ("这位社员不在这个互助会里。", "请核对互助会和社员。"))
    SECRET = (104_909, Retry.CHANGE,
        ("This is not the secret that you sealed when you joined.",
         "Enter it exactly; if you do not reveal it, your turn comes last."),
        ("这不是您参加时密封的暗语。", "请一字不差地输入；不拆封的排在最后。"))
    PAID = (104_910, Retry.LATER,
        ("You have already paid for this round.", "Pay again after {limit:time}."),
        ("您已经缴过本期会款。", "请在 {limit:time} 之后缴下一期。"))
    NO_BIDDING = (104_911, Retry.NEVER,
        ("The circle does not accept bids, or you have already received the pot.",
         "No action is needed: each seat receives the pot once."),
        ("这个互助会不竞标，或您已经得过会。", "无需操作：每个会份得会一次。"))
    BID = (104_912, Retry.CHANGE,
        ("The maximum bid is {limit:money}, not {actual:money}.", "Bid less."),
        ("标金最多 {limit:money}，本次为 {actual:money}。", "请降低标金。"))
    NOT_OWED = (104_913, Retry.CHANGE,
        ("You owe {limit:money} here, not {actual:money}.", "Pay no more than you owe."),
        ("您在这里欠 {limit:money}，本次为 {actual:money}。", "补缴的金额请不要超过欠款。"))
    NOTHING_DUE = (104_914, Retry.NEVER,
        ("No payment is due to this member.", "No action is needed: pots are paid out automatically."),
        ("没有等待付给这位社员的款项。", "无需操作：会款会自动付出。"))
    BOUND = (104_915, Retry.CHANGE,
        ("A seat that has received the pot, or is in arrears, cannot be transferred.",
         "Pay any arrears first; if you have received the pot, keep paying until the circle ends."),
        ("已经得会或还有欠款的会份不能转让。", "有欠款请先补缴；已经得会的请缴到最后一期。"))
    NOT_OFFERED = (104_916, Retry.CHANGE,
        ("The seat is not offered to you at this price.",
         "Check the offer and its price with the member who holds the seat."),
        ("这个会份没有按这个价格转让给您。", "请向转让人核对转让对象和价格。"))
    NO_DEBT = (104_917, Retry.NEVER,
        ("There is no such debt in the circle.", "Check the seats to see who is in arrears."),
        ("这个互助会里没有这笔欠款。", "请查看各个会份的欠款。"))
    # fmt: on


class Why(Movement):
    """Why money of a circle moves."""

    DEPOSIT = (1, "circle {number}: deposit", "互助会 {number}：押金")
    PAYMENT = (2, "circle {number}: payment", "互助会 {number}：缴款")
    PAID_OUT = (3, "circle {number}: paid out", "互助会 {number}：付出")
    MADE_GOOD = (4, "circle {number}: made good", "互助会 {number}：补缴")
    SEAT = (5, "circle {number}: seat handed over", "互助会 {number}：转让会份")


WORDS: Final = Words(
    title=("Saving circles", "互助会"),
    purpose=(
        "Members save together: everybody pays each round, and everybody gets the pot once.",
        "社员一起攒钱：每期人人缴款，每人轮流得会一次。",
    ),
    calls={
        "open": (
            "Open the circle {title}: {seats} seats pay {payment} every {days} days.",
            "发起互助会 {title}：{seats} 个会份，每 {days} 天各缴 {payment}。",
        ),
        "join": ("Take a seat in {circle} and pay the deposit.", "参加 {circle}，并交押金。"),
        "leave": ("Give up the seat in {circle}.", "退出 {circle}。"),
        "lapse": ("Refund the deposits of {circle}.", "退还 {circle} 的押金。"),
        "reveal": ("Reveal the secret for the draw in {circle}.", "为 {circle} 抽签拆封暗语。"),
        "draw": ("Draw lots for {circle}.", "为 {circle} 抽签。"),
        "pay": ("Pay for this round of {circle}.", "缴纳 {circle} 的本期会款。"),
        "bid": (
            "Bid {amount} to receive this round's pot of {circle}.",
            "出标金 {amount}，竞得 {circle} 的本期会款。",
        ),
        "end": ("End the round of {circle}.", "结束 {circle} 的本期。"),
        "make_good": ("Pay {amount} of what is owed in {circle}.", "向 {circle} 补缴 {amount}。"),
        "forgive": ("Waive what {debtor} owes you in {circle}.", "免除 {debtor} 在 {circle} 欠您的会款。"),
        "claim": ("Pay {member} what is due from {circle}.", "从 {circle} 向 {member} 支付应得的款项。"),
        "hand_over": (
            "Offer the seat in {circle} to {taker} for {price}.",
            "把 {circle} 的会份按 {price} 转让给 {taker}。",
        ),
        "take_over": (
            "Take over the seat of {giver} in {circle} for {price}.",
            "按 {price} 接手 {giver} 在 {circle} 的会份。",
        ),
    },
    events={
        "changed": ("{circle} is now: {state}.", "{circle} 现在的状态：{state}。"),
        "joined": (
            "{member} has seat {seat} in {circle}. If the others stop paying, this seat could lose "
            "{at_risk}.",
            "{member} 得到 {circle} 的第 {seat} 个会份。别人停缴时，最多损失 {at_risk}。",
        ),
        "missed": ("{member} missed round {round} of {circle}.", "{member} 欠缴 {circle} 第 {round} 期。"),
        "pot_given": (
            "Round {round} of {circle}: {member} receives {pot}, and each of the others receives {share}.",
            "{circle} 第 {round} 期：{member} 得会 {pot}，其他人各分 {share}。",
        ),
    },
    next={
        "forming": (
            "It begins when all {seats} seats are taken, or lapses at {next}. "
            "If the others stop paying, the next seat can lose {at_risk}.",
            "{seats} 个会份满员后开始，到 {next} 未满则取消。别人停缴时，下一个会份最多损失 {at_risk}。",
        ),
        "drawing": (
            "Lots are drawn at {next}. Members who have not revealed their secret by then come last.",
            "{next} 抽签。到时没有拆封暗语的排在最后。",
        ),
        "running": (
            "Round {round} ends at {next}: pay {payment} by then.",
            "第 {round} 期 {next} 截止，请缴 {payment}。",
        ),
    },
    queries={
        "circle": "查看一个互助会。",
        "circles": "列出互助会，最新的在前。",
        "seat": "查看一位社员在互助会中的会份。",
        "seats": "列出互助会的全部会份，只限参加者查看。",
    },
    names={
        "at_risk": "最大损失",
        "bid": "标金",
        "circle": "互助会",
        "days": "每期天数",
        "debtor": "欠款人",
        "deposit": "押金",
        "deposits": "押金期数",
        "due": "待付款项",
        "giver": "转让人",
        "members": "受邀社员",
        "order": "得会顺序",
        "owes": "欠款",
        "paid": "已缴到第几期",
        "payment": "每期会款",
        "pot": "得会金额",
        "pot_round": "得会期次",
        "price": "转让价",
        "round": "期次",
        "seal": "密封的暗语",
        "seat": "会份",
        "seats": "会份数",
        "secret": "暗语",
        "share": "分得的标金",
        "taken": "已参加人数",
        "taker": "接手人",
        "turn": "轮次",
    },
    states={
        "forming": "招募中",
        "drawing": "抽签中",
        "running": "进行中",
        "ended": "已结束",
        "lapsed": "已取消",
        "seat": "按参加先后",
        "lot": "抽签",
        "bid": "竞标",
    },
)
