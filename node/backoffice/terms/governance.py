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
        Key("entry_fee", ("entry_fee",), Money(), Bilingual("paid once", "一次性入社费")),
        Key(
            "shares",
            ("shares",),
            Money(),
            Bilingual("share capital that is paid in for admission", "入社前须缴的股金"),
        ),
        Key(
            "papers",
            ("kyc_level",),
            Count(),
            Bilingual(
                "level to which the registrar has seen them; 0: not asked",
                "登记员核对证件的级别；0 表示不核对",
            ),
        ),
        Key(
            "probation",
            ("probation_days",),
            Span(DAYS),
            Bilingual("from application to admission", "从申请到入社的等待时间"),
        ),
        Key(
            "by_itself",
            ("by_itself",),
            YesNo(),
            Bilingual(
                "whoever meets the rule is in; else the board admits", "符合规定就自动入社；否则由理事会批准"
            ),
        ),
    ),
    title=Bilingual("rules of admission", "入社规定"),
    known_by="",
)
OFFICE: Final = Form(
    "office",
    "members.define_role",
    (
        Key("name", ("role",), Words(True), Bilingual("as the contracts call it", "规则中用的名称")),
        Key(
            "given_by",
            ("admin",),
            Words(),
            Bilingual(
                "office that gives and takes it; empty: members, by a vote",
                "由哪个职务任免；空着表示由社员表决",
            ),
        ),
        Key(
            "guardian",
            ("guardian",),
            Words(),
            Bilingual(
                "office that can stop it until it begins; empty: members",
                "上任前可以叫停的职务；空着表示由社员表决",
            ),
        ),
        Key(
            "begins_after",
            ("delay_seconds",),
            Span(SECONDS),
            Bilingual("from the day it is given", "任命多久后上任"),
        ),
        Key(
            "longest_term",
            ("term_seconds_max",),
            Span(SECONDS),
            Bilingual("0 days: no end", "最长任期；0 days 表示不限"),
        ),
        Key("holders", ("holders_max",), Count(), Bilingual("at most", "最多人数")),
        Key(
            "members_only",
            ("members_only",),
            YesNo(),
            Bilingual("and lost with membership", "只限社员担任，退社即卸任"),
        ),
    ),
    title=Bilingual("office", "职务"),
    known_by="name",
)
VOTE: Final = Form(
    "vote",
    "voting.set_policy",
    (
        Key("number", ("type",), Count(), Bilingual("of this type of votes", "这种表决的编号")),
        Key("name", ("name",), Words(True), Bilingual("as members read it", "社员看到的名称")),
        Key(
            "counted_by",
            ("weight",),
            Choice({"members": Weight.A_MEMBER_ONE_VOTE, "shares": Weight.SHARES}),
            Bilingual(
                "members: each has one vote; shares: each share has one", "members 一人一票；shares 一股一票"
            ),
        ),
        Key(
            "share_class",
            ("share_class",),
            Named("share_classes", ""),
            Bilingual("whose shares count, if they do", "按股表决时用哪种股金"),
        ),
        Key(
            "cap",
            ("cap_bp",),
            _PART,
            Bilingual(
                "of all shares that one member votes with, at most", "一位社员最多用全部股数的多少表决"
            ),
        ),
        Key(
            "quorum",
            ("quorum_bp",),
            _PART,
            Bilingual("of all votes have to be cast", "投票人数至少占多少才有效"),
        ),
        Key(
            "approval",
            ("approval_bp",),
            _MAJORITY,
            Bilingual("of yes and no: more than this has to be yes", "赞成票须超过赞成与反对之和的多少"),
        ),
        Key(
            "least_yes",
            ("least_yes_bp",),
            _PART,
            Bilingual("of all votes have to be yes", "赞成票至少占全体的多少"),
        ),
        Key(
            "member_for", ("member_days",), Span(DAYS), Bilingual("until one may vote", "入社多久后可以投票")
        ),
        Key(
            "sponsors",
            ("sponsors",),
            Count(),
            Bilingual("members who sign for it to be discussed", "讨论前需要几位社员联名"),
        ),
        Key("discussion", ("discussion",), Span(SECONDS), Bilingual("ahead of the vote", "投票前的讨论时间")),
        Key("voting", ("voting",), Span(SECONDS), Bilingual("votes are taken", "投票时间")),
        Key(
            "extension",
            ("quiet",),
            Span(SECONDS),
            Bilingual(
                "near the end: a change of the result adds as much",
                "截止前这段时间内结果有变，就延长同样时间",
            ),
        ),
        Key(
            "wait", ("timelock",), Span(SECONDS), Bilingual("from passing to taking effect", "通过后多久生效")
        ),
        Key("window", ("window",), Span(SECONDS), Bilingual("in which it can take effect", "须在多久内执行")),
        Key(
            "cooldown",
            ("cooldown",),
            Span(SECONDS),
            Bilingual("until the same may be proposed again", "未通过的事项多久后可以再提"),
        ),
        Key(
            "currency",
            ("deposit_asset",),
            Named("symbols", ""),
            Bilingual("of the deposit; empty: none", "押金的币种；空着表示不收"),
        ),
        Key(
            "deposit",
            ("deposit",),
            Money(),
            Bilingual("of who proposes; comes back with the quorum", "提案人的押金；投票人数够了就退还"),
        ),
        Key(
            "early",
            ("early",),
            YesNo(),
            Bilingual("ends when nothing can change the result", "结果已定时提前结束"),
        ),
        Key("replace", ("replace",), YesNo(), Bilingual("a vote may be changed", "投票后可以改票")),
        Key(
            "sealed", ("sealed",), YesNo(), Bilingual("votes are opened after the end", "先密封、截止后公开")
        ),
        Key("two_readings", ("two_readings",), YesNo(), Bilingual("it has to pass twice", "须通过两次")),
        Key(
            "veto_by",
            ("veto_role",),
            Words(),
            Bilingual(
                "office that can stop what has passed; empty: none", "可以叫停已通过事项的职务；空着表示没有"
            ),
        ),
        Key(
            "veto",
            ("veto_bp",),
            _PART,
            Bilingual(
                "of members can stop what has passed; 0 %: they cannot",
                "多少社员可以叫停已通过的事项；0 % 表示不能",
            ),
        ),
        Key(
            "notice",
            ("notice",),
            Span(SECONDS),
            Bilingual(
                "to the one concerned, ahead of a hearing; 0 days: none",
                "提前多久通知当事人申辩；0 days 表示没有申辩",
            ),
        ),
        Key(
            "decides",
            ("methods",),
            Each(MethodName()),
            Bilingual(
                "what such a vote can do; none: it is an opinion", "这种表决能决定的事；不写表示只表达意见"
            ),
        ),
    ),
    title=Bilingual("type of votes", "表决种类"),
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
                "over which who voted no may leave with all shares", "投反对票的社员可因这种决议全部退股"
            ),
        ),
        Key(
            "most",
            ("retention_bp",),
            Percent(BP),
            Bilingual("of members; when more leave, it has failed", "退社人数超过这个比例，决议作废"),
        ),
    ),
    title=Bilingual("right to leave over a decision", "因决议退社的权利"),
    known_by="vote",
)
BALLOT: Final = Form(
    "ballot",
    "voting.set_ballot",
    (
        Key("vote", ("type",), Named("votes"), Bilingual("such as election or recall", "例如选举或罢免")),
        Key(
            "ballot",
            ("ballot",),
            Choice({"named": BallotKind.NAMED, "secret": BallotKind.SECRET}),
            Bilingual("secret: no ballot names its voter", "named 记名；secret 无记名"),
        ),
        Key("clerks", ("clerks",), Words(), Bilingual("office whose holders sign tokens", "由哪个职务监票")),
    ),
    title=Bilingual("kind of ballots", "投票方式"),
    known_by="vote",
)
CASHIER: Final = Form(
    "cashier",
    "assets.set_cashier",
    (
        Key("cashier", ("cashier",), Person(), Bilingual("who takes and gives cash", "收付现金的人")),
        CURRENCY,
        Key(
            "most_cash",
            ("float_limit",),
            Money(),
            Bilingual("in the till; 0: no cashier any more", "最多持有的现金；0 表示不再担任出纳"),
        ),
        Key("most_in_a_day", ("daily_limit",), Money(), Bilingual("taken in", "每天最多收取的现金")),
        Key(
            "second_person_above",
            ("four_eyes_limit",),
            Money(),
            Bilingual("another cashier confirms", "超过这个金额须另一名出纳确认"),
        ),
    ),
    title=Bilingual("limits of a cashier", "出纳限额"),
    known_by="cashier",
)
FUND: Final = Form(
    "fund",
    "treasury.create_fund",
    (
        Key("name", ("name",), Words(True), Bilingual("as members read it", "社员看到的名称")),
        Key("purpose", ("purpose",), Words(), Bilingual("what it is for", "用途")),
        CURRENCY,
        Key("restricted", ("restricted",), YesNo(), Bilingual("pays nothing else", "专款专用")),
    ),
    title=Bilingual("fund", "专项资金"),
)
APPROPRIATION: Final = Form(
    "appropriation",
    "treasury.appropriate",
    (
        Key("fund", ("fund",), Named("funds"), Bilingual("that gets it", "拨给哪项资金")),
        Key("amount", ("amount",), Money(), Bilingual("out of the surplus", "从盈余中拨出的金额")),
        Key(
            "deficit",
            ("deficit",),
            YesNo(),
            Bilingual("more than there is; only by a vote", "超出现有盈余；只能由表决决定"),
        ),
    ),
    title=Bilingual("money for a fund", "专项资金拨款"),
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
            Bilingual("one treasurer approves a payment", "一名财务审批人可以批准的付款"),
        ),
        Key(
            "two_up_to",
            ("second",),
            Money(),
            Bilingual(
                "two approve; above it three, and the payment waits", "两人批准；再多须三人批准，并要等候"
            ),
        ),
        Key(
            "wait",
            ("delay_seconds",),
            Span(SECONDS),
            Bilingual("of a payment that three approve", "三人批准的付款要等多久"),
        ),
    ),
    title=Bilingual("approvals of payments", "付款审批"),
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
            Bilingual("that one member gives, at most", "每位社员最多为几笔贷款担保"),
        ),
        Key(
            "savings_part",
            ("factor_bp",),
            Percent(BP),
            Bilingual("of own savings that can be promised", "本人存款中可用于担保的比例"),
        ),
        Key(
            "ring",
            ("ring_length",),
            Count(),
            Bilingual(
                "longest ring of mutual guarantees that is refused; 0: none",
                "不接受几个人以内的互保圈；0 表示不限",
            ),
        ),
        Key(
            "first_price",
            ("start_bp",),
            Percent(BP),
            Bilingual("of its value, when collateral is sold", "变卖担保物的起价，占估值的比例"),
        ),
        Key("last_price", ("floor_bp",), Percent(BP), Bilingual("of its value", "最低价，占估值的比例")),
        Key(
            "price_falls_every",
            ("step_seconds",),
            Span(SECONDS),
            Bilingual("from the first to the last", "多久降价一次"),
        ),
        Key("steps", ("steps",), Count(), Bilingual("in which it falls", "分几次降到最低价")),
    ),
    title=Bilingual("limits of guarantees and collateral", "担保限额"),
    known_by="",
)
