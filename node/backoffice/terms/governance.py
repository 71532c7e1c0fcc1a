"""The forms of a co-op's own rules: admission, offices, votes, money and its limits."""

from typing import Final

from node.backoffice.terms.form import Form, Key
from node.backoffice.terms.notation import (
    DAYS,
    SECONDS,
    Choice,
    Count,
    Each,
    MethodName,
    Money,
    Named,
    Percent,
    Person,
    Proportion,
    Span,
    Words,
    YesNo,
)
from node.backoffice.terms.products import CURRENCY
from node.common.i18n.message import Bilingual
from node.common.i18n.percent import BP
from protocol.contracts.voting.records import Weight
from protocol.contracts.voting.secret_records import BallotKind
from protocol.elections.decision import AT_LEAST, MORE_THAN, PARTS

_PART: Final = Proportion({"": PARTS})
_MAJORITY: Final = Proportion({"at least": AT_LEAST, "more than": MORE_THAN})

ADMISSION: Final = Form(
    "admission",
    "members.set_rules",
    (
        CURRENCY,
        Key("entry_fee", ("entry_fee",), Money(), Bilingual("one-off fee on joining", "一次性入社费")),
        Key(
            "shares",
            ("shares",),
            Money(),
            Bilingual("share capital to be paid in before admission", "入社前须缴的股金"),
        ),
        Key(
            "papers",
            ("kyc_level",),
            Count(),
            Bilingual(
                "the KYC level verified by the registrar; 0: not required",
                "登记员核对证件的级别；0 表示不核对",
            ),
        ),
        Key(
            "probation",
            ("probation_days",),
            Span(DAYS),
            Bilingual("waiting time from application to admission", "从申请到入社的等待时间"),
        ),
        Key(
            "by_itself",
            ("by_itself",),
            YesNo(),
            Bilingual(
                "admit eligible applicants automatically; otherwise the board admits",
                "符合规定就自动入社；否则由理事会批准",
            ),
        ),
    ),
    title=Bilingual("admission rules", "入社规定"),
    known_by="",
)
OFFICE: Final = Form(
    "office",
    "members.define_role",
    (
        Key("name", ("role",), Words(True), Bilingual("name used by the contracts", "规则中用的名称")),
        Key(
            "given_by",
            ("admin",),
            Words(),
            Bilingual(
                "role that grants and revokes it; empty: members, by a vote",
                "由哪个职务任免；空着表示由社员表决",
            ),
        ),
        Key(
            "guardian",
            ("guardian",),
            Words(),
            Bilingual(
                "role that can veto an appointment before it starts; empty: members",
                "上任前可以叫停的职务；空着表示由社员表决",
            ),
        ),
        Key(
            "begins_after",
            ("delay_seconds",),
            Span(SECONDS),
            Bilingual("delay before an appointment takes effect", "任命多久后上任"),
        ),
        Key(
            "longest_term",
            ("term_seconds_max",),
            Span(SECONDS),
            Bilingual("maximum term; 0 days: unlimited", "最长任期；0 days 表示不限"),
        ),
        Key("holders", ("holders_max",), Count(), Bilingual("maximum number", "最多人数")),
        Key(
            "members_only",
            ("members_only",),
            YesNo(),
            Bilingual("only members may hold it; it ends with membership", "只限社员担任，退社即卸任"),
        ),
    ),
    title=Bilingual("role", "职务"),
    known_by="name",
)
VOTE: Final = Form(
    "vote",
    "voting.set_policy",
    (
        Key("number", ("type",), Count(), Bilingual("number of this proposal type", "这种表决的编号")),
        Key("name", ("name",), Words(True), Bilingual("name shown to members", "社员看到的名称")),
        Key(
            "counted_by",
            ("weight",),
            Choice({"members": Weight.A_MEMBER_ONE_VOTE, "shares": Weight.SHARES}),
            Bilingual(
                "members: one vote per member; shares: one vote per share",
                "members 一人一票；shares 一股一票",
            ),
        ),
        Key(
            "share_class",
            ("share_class",),
            Named("share_classes", ""),
            Bilingual("share class that counts when voting by shares", "按股表决时用哪种股金"),
        ),
        Key(
            "cap",
            ("cap_bp",),
            _PART,
            Bilingual(
                "maximum part of all shares that one member can vote", "一位社员最多用全部股数的多少表决"
            ),
        ),
        Key(
            "quorum",
            ("quorum_bp",),
            _PART,
            Bilingual("part of all eligible votes that must be cast", "投票人数至少占多少才有效"),
        ),
        Key(
            "approval",
            ("approval_bp",),
            _MAJORITY,
            Bilingual("majority required among the yes and no votes", "赞成票须超过赞成与反对之和的多少"),
        ),
        Key(
            "least_yes",
            ("least_yes_bp",),
            _PART,
            Bilingual("minimum part of all eligible votes that must be yes", "赞成票至少占全体的多少"),
        ),
        Key(
            "member_for",
            ("member_days",),
            Span(DAYS),
            Bilingual("length of membership required to vote", "入社多久后可以投票"),
        ),
        Key(
            "sponsors",
            ("sponsors",),
            Count(),
            Bilingual("members who must sponsor it before discussion", "讨论前需要几位社员联名"),
        ),
        Key(
            "discussion",
            ("discussion",),
            Span(SECONDS),
            Bilingual("discussion period before the vote", "投票前的讨论时间"),
        ),
        Key("voting", ("voting",), Span(SECONDS), Bilingual("voting period", "投票时间")),
        Key(
            "extension",
            ("quiet",),
            Span(SECONDS),
            Bilingual(
                "a change of result this close to the end extends voting by as much",
                "截止前这段时间内结果有变，就延长同样时间",
            ),
        ),
        Key(
            "wait",
            ("timelock",),
            Span(SECONDS),
            Bilingual("delay between passing and taking effect", "通过后多久生效"),
        ),
        Key(
            "window",
            ("window",),
            Span(SECONDS),
            Bilingual("period within which it can be executed", "须在多久内执行"),
        ),
        Key(
            "cooldown",
            ("cooldown",),
            Span(SECONDS),
            Bilingual("wait before the same proposal may be made again", "未通过的事项多久后可以再提"),
        ),
        Key(
            "currency",
            ("deposit_asset",),
            Named("symbols", ""),
            Bilingual("currency of the deposit; empty: no deposit", "押金的币种；空着表示不收"),
        ),
        Key(
            "deposit",
            ("deposit",),
            Money(),
            Bilingual(
                "proposer's deposit; refunded if the quorum is reached", "提案人的押金；投票人数够了就退还"
            ),
        ),
        Key(
            "early",
            ("early",),
            YesNo(),
            Bilingual("voting ends early once the result cannot change", "结果已定时提前结束"),
        ),
        Key("replace", ("replace",), YesNo(), Bilingual("a vote may be changed", "投票后可以改票")),
        Key(
            "sealed",
            ("sealed",),
            YesNo(),
            Bilingual("ballots are sealed, and revealed after voting ends", "先密封、截止后公开"),
        ),
        Key(
            "two_readings",
            ("two_readings",),
            YesNo(),
            Bilingual("the proposal must pass twice", "须通过两次"),
        ),
        Key(
            "veto_by",
            ("veto_role",),
            Words(),
            Bilingual(
                "role that can veto a passed proposal; empty: none", "可以叫停已通过事项的职务；空着表示没有"
            ),
        ),
        Key(
            "veto",
            ("veto_bp",),
            _PART,
            Bilingual(
                "part of the members who can veto a passed proposal; 0 %: no veto",
                "多少社员可以叫停已通过的事项；0 % 表示不能",
            ),
        ),
        Key(
            "notice",
            ("notice",),
            Span(SECONDS),
            Bilingual(
                "notice to the member concerned before a hearing; 0 days: no hearing",
                "提前多久通知当事人申辩；0 days 表示没有申辩",
            ),
        ),
        Key(
            "decides",
            ("methods",),
            Each(MethodName()),
            Bilingual(
                "what such a proposal can do; none: it is advisory", "这种表决能决定的事；不写表示只表达意见"
            ),
        ),
    ),
    title=Bilingual("proposal type", "表决种类"),
    known_by="number",
)
LEAVING: Final = Form(
    "leaving",
    "voting.set_retention",
    (
        Key(
            "vote",
            ("type",),
            Named("votes"),
            Bilingual(
                "proposal type after which those who voted no may leave with all their shares",
                "投反对票的社员可因这种决议全部退股",
            ),
        ),
        Key(
            "most",
            ("retention_bp",),
            Percent(BP),
            Bilingual(
                "if more than this part of the members leave, the proposal fails",
                "退社人数超过这个比例，决议作废",
            ),
        ),
    ),
    title=Bilingual("right to leave over a decision", "因决议退社的权利"),
    known_by="vote",
)
BALLOT: Final = Form(
    "ballot",
    "voting.set_ballot",
    (
        Key(
            "vote",
            ("type",),
            Named("votes"),
            Bilingual("proposal type, such as election or recall", "例如选举或罢免"),
        ),
        Key(
            "ballot",
            ("ballot",),
            Choice({"named": BallotKind.NAMED, "secret": BallotKind.SECRET}),
            Bilingual("secret: ballots do not identify the voter", "named 记名；secret 无记名"),
        ),
        Key(
            "clerks",
            ("clerks",),
            Words(),
            Bilingual("role whose holders sign ballot tokens", "由哪个职务监票"),
        ),
    ),
    title=Bilingual("ballot type", "投票方式"),
    known_by="vote",
)
CASHIER: Final = Form(
    "cashier",
    "assets.set_cashier",
    (
        Key(
            "cashier",
            ("cashier",),
            Person(),
            Bilingual("person who receives and pays out cash", "收付现金的人"),
        ),
        CURRENCY,
        Key(
            "most_cash",
            ("float_limit",),
            Money(),
            Bilingual(
                "maximum cash in the till; 0: no longer a cashier", "最多持有的现金；0 表示不再担任出纳"
            ),
        ),
        Key(
            "most_in_a_day",
            ("daily_limit",),
            Money(),
            Bilingual("maximum cash received per day", "每天最多收取的现金"),
        ),
        Key(
            "second_person_above",
            ("four_eyes_limit",),
            Money(),
            Bilingual("larger amounts need a second cashier's confirmation", "超过这个金额须另一名出纳确认"),
        ),
    ),
    title=Bilingual("cashier limits", "出纳限额"),
    known_by="cashier",
)
FUND: Final = Form(
    "fund",
    "treasury.create_fund",
    (
        Key("name", ("name",), Words(True), Bilingual("name shown to members", "社员看到的名称")),
        Key("purpose", ("purpose",), Words(), Bilingual("what the fund is for", "用途")),
        CURRENCY,
        Key(
            "restricted", ("restricted",), YesNo(), Bilingual("may be spent only on its purpose", "专款专用")
        ),
    ),
    title=Bilingual("fund", "专项资金"),
)
APPROPRIATION: Final = Form(
    "appropriation",
    "treasury.appropriate",
    (
        Key("fund", ("fund",), Named("funds"), Bilingual("fund that receives the money", "拨给哪项资金")),
        Key("amount", ("amount",), Money(), Bilingual("amount taken from the surplus", "从盈余中拨出的金额")),
        Key(
            "deficit",
            ("deficit",),
            YesNo(),
            Bilingual("may exceed the available surplus; only by a vote", "超出现有盈余；只能由表决决定"),
        ),
    ),
    title=Bilingual("appropriation to a fund", "专项资金拨款"),
)
TIERS: Final = Form(
    "payments",
    "treasury.set_tiers",
    (
        CURRENCY,
        Key(
            "one_up_to",
            ("first",),
            Money(),
            Bilingual("largest payment that one treasurer can approve", "一名财务审批人可以批准的付款"),
        ),
        Key(
            "two_up_to",
            ("second",),
            Money(),
            Bilingual(
                "largest payment that two can approve; above it, three and a delay",
                "两人批准；再多须三人批准，并要等候",
            ),
        ),
        Key(
            "wait",
            ("delay_seconds",),
            Span(SECONDS),
            Bilingual("delay for a payment that needs three approvals", "三人批准的付款要等多久"),
        ),
    ),
    title=Bilingual("payment approvals", "付款审批"),
    known_by="",
)
SECURITY: Final = Form(
    "security",
    "security.set_limits",
    (
        Key(
            "guarantees",
            ("guarantees_max",),
            Count(),
            Bilingual("maximum number of guarantees per member", "每位社员最多为几笔贷款担保"),
        ),
        Key(
            "savings_part",
            ("factor_bp",),
            Percent(BP),
            Bilingual("part of a member's savings that can back guarantees", "本人存款中可用于担保的比例"),
        ),
        Key(
            "ring",
            ("ring_length",),
            Count(),
            Bilingual(
                "longest ring of mutual guarantees that is refused; 0: no check",
                "不接受几个人以内的互保圈；0 表示不限",
            ),
        ),
        Key(
            "first_price",
            ("start_bp",),
            Percent(BP),
            Bilingual(
                "starting sale price of collateral, as part of its value", "变卖担保物的起价，占估值的比例"
            ),
        ),
        Key(
            "last_price",
            ("floor_bp",),
            Percent(BP),
            Bilingual("lowest sale price, as part of its value", "最低价，占估值的比例"),
        ),
        Key(
            "price_falls_every",
            ("step_seconds",),
            Span(SECONDS),
            Bilingual("interval between price reductions", "多久降价一次"),
        ),
        Key("steps", ("steps",), Count(), Bilingual("number of price reductions", "分几次降到最低价")),
    ),
    title=Bilingual("guarantee and collateral limits", "担保限额"),
    known_by="",
)
