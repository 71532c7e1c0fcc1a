"""What people read of bonds, in English and Chinese."""

from typing import Final

from protocol.plugin.v2 import ContractError, Movement, Retry, Words


class Error(ContractError):
    """Why a call of bonds fails."""

    # fmt: off
    NO_BOND = (104_201, Retry.CHANGE,
        ("There is no such bond.", "List the bonds and choose one of them."),
        ("没有这只债券。", "请列出债券后再指定。"))
    ISSUER = (104_202, Retry.NEVER,
        ("Only a member that is an organisation can issue bonds.", "Apply for a loan, or open a campaign."),
        ("只有单位社员可以发行债券。", "可以申请贷款，或者发起众筹。"))
    ISSUER_LATE = (104_203, Retry.LATER,
        ("The issuer is in arrears on another bond.", "Pay the arrears on that bond first."),
        ("发行人的另一只债券已经逾期。", "请先付清那只债券的欠款。"))
    BONDS = (104_204, Retry.LATER,
        ("The issuer already has {limit} open bonds, which is the maximum.", "Wait until one is repaid."),
        ("发行人已有 {limit} 只未了结的债券，不能再发行。", "请等其中一只还清。"))
    DOCUMENT = (104_205, Retry.CHANGE,
        ("The bond issue lacks the document required by law.", "Provide the hash of that document."),
        ("缺少法律要求的发行文件。", "请提供发行文件的校验码。"))
    SIZE = (104_206, Retry.CHANGE,
        ("The minimum number of units is above the maximum, or the total value exceeds {limit:money}.",
         "Reduce the number of units."),
        ("最少份数高于最多份数，或者总额超过 {limit:money}。", "请调低。"))
    DATES = (104_207, Retry.CHANGE,
        ("The dates of the bond are not valid.",
         "Subscriptions must close within a year, and the bond must mature at least two days later and "
         "within 30 years."),
        ("债券的日期不合要求。", "认购须在一年内截止；到期日须至少再晚两天，且在 30 年以内。"))
    OWN_BOND = (104_208, Retry.NEVER,
        ("Issuers cannot approve or subscribe to their own bonds.", "Another person must do this."),
        ("发行人不能批准或认购自己的债券。", "请由其他人办理。"))
    STATE = (104_209, Retry.CHANGE,
        ("That cannot be done with the bond now.", "Check its status and the actions that are available."),
        ("这只债券现在不能办理这项业务。", "请查看它的状态和现在可以办理的业务。"))
    UNITS = (104_210, Retry.CHANGE,
        ("Only {limit} units are available for this, not {actual}.", "Specify fewer units."),
        ("最多只有 {limit} 份，不够 {actual} 份。", "请减少份数。"))
    HOLDERS = (104_211, Retry.LATER,
        ("The bond already has {limit} holders, which is the maximum.",
         "Take over all the units of an existing holder."),
        ("这只债券已有 {limit} 位持有人，不能再增加。", "可以整笔受让某位持有人的全部份额。"))
    TAKER = (104_212, Retry.CHANGE,
        ("Units can only be transferred to another active member.", "Specify another active member."),
        ("份额只能转给另一位正式社员。", "请另行指定。"))
    RECORD_DAY = (104_213, Retry.LATER,
        ("The holders entitled to today's payment are being recorded.", "Try again in a minute."),
        ("正在登记今天兑付的持有人。", "请一分钟后再试。"))
    NO_OFFER = (104_214, Retry.CHANGE,
        ("This member is not offering any units of the bond.", "See the bond's page for the current offers."),
        ("这位社员没有出让这只债券。", "请在债券详情里查看转让报价。"))
    PRICE = (104_215, Retry.CHANGE,
        ("A unit is offered at {limit:money}, not at {actual:money}.",
         "Buy at the offered price, or do not buy."),
        ("每份报价是 {limit:money}，不是 {actual:money}。", "请按报价购买，或者放弃。"))
    NOTHING_DUE = (104_216, Retry.CHANGE,
        ("This member has no payment to collect from the bond.",
         "If the bond is in arrears, its holders are paid as soon as the issuer pays."),
        ("这只债券没有等待这位社员领取的款项。", "债券逾期的，发行人付款后会立即付给持有人。"))
    NOT_OWED = (104_217, Retry.LATER,
        ("Nothing is owed on the bond, and there is nothing for you to pay in advance.",
         "No action is needed: only the issuer can pay in advance, and only the next payment."),
        ("这只债券没有欠款，也没有需要您预付的款项。", "无需操作：只有发行人可以预付，且只预付下一期。"))
    # fmt: on


class Why(Movement):
    """Why money of a bond moves."""

    BACK = (1, "bond {number}: given back", "债券 {number}：退还认购款")
    PROCEEDS = (2, "bond {number}: proceeds", "债券 {number}：发行所得")
    COUPON = (3, "bond {number}: coupon", "债券 {number}：利息")
    PRINCIPAL = (4, "bond {number}: repaid", "债券 {number}：还本")
    ASKED = (5, "bond {number}: units asked for", "债券 {number}：认购")
    FUNDED = (6, "bond {number}: paid by the issuer", "债券 {number}：发行人付款")
    TRADE = (7, "bond {number}: sale of units", "债券 {number}：份额转让")


WORDS: Final = Words(
    title=("Bonds", "债券"),
    purpose=(
        "An organisation or the co-op borrows from many members, pays interest and repays on a fixed day.",
        "单位社员或合作社向多位社员借款，定期付息，到期还本。",
    ),
    calls={
        "open": (
            "Propose the bond {title}: {least} to {most} units of {nominal} at {rate} a year "
            "until {matures}, paid every {months} months.",
            "申请发行债券 {title}：{least} 至 {most} 份，每份 {nominal}，年利率 {rate}，"
            "每 {months} 个月付息，{matures} 到期。",
        ),
        "open_for_coop": (
            "Issue the co-op's bond {title}: {least} to {most} units of {nominal} at {rate} a year until "
            "{matures}, paid every {months} months.",
            "由合作社发行债券 {title}：{least} 至 {most} 份，每份 {nominal}，年利率 {rate}，"
            "每 {months} 个月付息，{matures} 到期。",
        ),
        "approve": ("Approve the issue of {bond}.", "批准发行 {bond}。"),
        "ask": ("Subscribe and pay for {units} units of {bond}.", "认购 {bond} {units} 份并付款。"),
        "issue": ("Allot the units of {bond}.", "分配 {bond} 的份额。"),
        "coupon": ("Record the coupon due on {bond}.", "登记 {bond} 的本期利息。"),
        "redeem": ("Repay {bond}.", "偿还 {bond} 的本金。"),
        "fund": (
            "Pay all that is owed on {bond} or, if nothing is owed, its next payment in advance.",
            "付清 {bond} 的欠款；没有欠款则预付下一期。",
        ),
        "pay": ("Pay the holders of {bond}.", "向 {bond} 的持有人付款。"),
        "claim": (
            "Pay {member} the uncollected payments from {bond}.",
            "把 {bond} 中待领的款项付给 {member}。",
        ),
        "send": ("Transfer {units} units of {bond} to {to}.", "把 {bond} {units} 份转给 {to}。"),
        "offer": (
            "Offer {units} units of {bond} at {price} each.",
            "以每份 {price} 出让 {bond} {units} 份。",
        ),
        "buy": (
            "Buy {units} units of {bond} from {seller} at {price} each.",
            "以每份 {price} 向 {seller} 买入 {bond} {units} 份。",
        ),
    },
    events={
        "changed": ("{bond} is now: {state}.", "{bond} 现在的状态：{state}。"),
        "paid": ("{bond} paid {member} {amount}: {reason}.", "{bond} 向 {member} 支付 {amount}：{reason}。"),
        "moved": (
            "{units} units of {bond} were transferred from {member} to {to}.",
            "{bond} {units} 份由 {member} 转给 {to}。",
        ),
    },
    next={
        "proposed": ("It lapses at {next} unless the board approves it.", "理事会不批准的，{next} 失效。"),
        "open": (
            "Units are allotted at {next}. If fewer than {least} are subscribed, everyone is refunded.",
            "{next} 分配份额。认购不足 {least} 份则全部退款。",
        ),
        "issued": (
            "The next payment is due at {next}, to those who hold units then.",
            "下一期 {next} 到期，付给那时的持有人。",
        ),
        "late": (
            "Overdue since {late_since}: {owed} is still owed to those who held units then.",
            "自 {late_since} 起逾期：{owed} 仍欠当时的持有人。",
        ),
    },
    queries={
        "bond": "查看一只债券，以及发行人在所有债券上的欠款和最低的转让报价。",
        "bonds": "列出债券，最新的在前。",
        "holding": "查看一位社员持有的份额和应收未收的款项。",
    },
    names={
        "ahead": "发行人已预付",
        "allowed": "表决批准的剩余利息",
        "bond": "债券",
        "by_coop": "合作社发行",
        "closes": "认购截止时间",
        "document": "发行文件",
        "due": "应收未收",
        "free_reserves": "本社可动用的专项资金",
        "funded": "已付期数",
        "holders": "持有人数",
        "issued": "发行日",
        "issuer": "发行人",
        "issuer_owes": "发行人债券欠款合计",
        "late_since": "逾期起始日",
        "least": "最少份数",
        "matures": "到期日",
        "months": "付息间隔月数",
        "most": "最多份数",
        "next_payment": "下一期应付",
        "nominal": "每份面值",
        "offer": "我的报价",
        "offers": "转让报价",
        "owed": "逾期欠款",
        "paid_until": "利息已计至",
        "payer": "付款人",
        "places": "累计持有人次",
        "price": "每份价格",
        "rate": "年利率",
        "reason": "事由",
        "round": "期次",
        "rounds": "已登记期数",
        "seller": "卖方",
        "to": "受让人",
        "units": "份数",
    },
    states={
        "proposed": "待批准",
        "open": "认购中",
        "issued": "已发行",
        "late": "已逾期",
        "repaid": "已还清",
        "failed": "未发行",
        "back": "退还认购款",
        "proceeds": "发行所得",
        "coupon": "利息",
        "principal": "本金",
    },
)
