"""The forms of a co-op's own rules: admission, offices, votes, money and its limits."""

from typing import Final

from node.terms.form import Form, Key
from node.terms.notation import (
    BP,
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
from node.terms.products import CURRENCY
from protocol.contracts.voting.records import BY_MEMBER, BY_SHARES
from protocol.elections.decision import AT_LEAST, MORE_THAN, PARTS

_PART: Final = Proportion({"": PARTS})
_MAJORITY: Final = Proportion({"at least": AT_LEAST, "more than": MORE_THAN})

ADMISSION: Final = Form(
    "admission",
    "members.set_rules",
    (
        CURRENCY,
        Key("entry_fee", ("entry_fee",), Money(), "paid once"),
        Key("shares", ("shares",), Money(), "share capital that is paid in before admission"),
        Key("papers", ("kyc_level",), Count(), "level to which the registrar has seen them; 0: not asked"),
        Key("probation", ("probation_days",), Span(DAYS), "from application to admission"),
        Key("by_itself", ("by_itself",), YesNo(), "whoever meets the rule is in; else the board admits"),
    ),
    title="rules of admission",
    known_by="",
)
OFFICE: Final = Form(
    "office",
    "members.define_role",
    (
        Key("name", ("role",), Words(True), "as the contracts call it"),
        Key("given_by", ("admin",), Words(), "office that gives and takes it; empty: members, by a vote"),
        Key("guardian", ("guardian",), Words(), "office that can stop it before it begins; empty: members"),
        Key("begins_after", ("delay_seconds",), Span(SECONDS), "from the day it is given"),
        Key("longest_term", ("term_seconds_max",), Span(SECONDS), "0 days: no end"),
        Key("holders", ("holders_max",), Count(), "at most"),
        Key("members_only", ("members_only",), YesNo(), "and lost with membership"),
    ),
    title="office",
    known_by="name",
)
VOTE: Final = Form(
    "vote",
    "voting.set_policy",
    (
        Key("number", ("type",), Count(), "of this type of votes"),
        Key("name", ("name",), Words(True), "as members read it"),
        Key(
            "counted_by",
            ("weight",),
            Choice({"members": BY_MEMBER, "shares": BY_SHARES}),
            "members: each has one vote; shares: each share has one",
        ),
        Key("share_class", ("share_class",), Named("share_classes", ""), "whose shares count, if they do"),
        Key("cap", ("cap_bp",), _PART, "of all shares that one member votes with, at most"),
        Key("quorum", ("quorum_bp",), _PART, "of all votes have to be cast"),
        Key("approval", ("approval_bp",), _MAJORITY, "of yes and no: more than this has to be yes"),
        Key("least_yes", ("least_yes_bp",), _PART, "of all votes have to be yes"),
        Key("member_for", ("member_days",), Span(DAYS), "before one may vote"),
        Key("sponsors", ("sponsors",), Count(), "members who sign before it is discussed"),
        Key("discussion", ("discussion",), Span(SECONDS), "before the vote"),
        Key("voting", ("voting",), Span(SECONDS), "votes are taken"),
        Key("extension", ("quiet",), Span(SECONDS), "before the end: a change of the result adds as much"),
        Key("wait", ("timelock",), Span(SECONDS), "from passing to taking effect"),
        Key("window", ("window",), Span(SECONDS), "in which it can take effect"),
        Key("cooldown", ("cooldown",), Span(SECONDS), "before the same is proposed again"),
        Key("currency", ("deposit_asset",), Named("symbols", ""), "of the deposit; empty: none"),
        Key("deposit", ("deposit",), Money(), "of who proposes; comes back with the quorum"),
        Key("early", ("early",), YesNo(), "ends when nothing can change the result"),
        Key("replace", ("replace",), YesNo(), "a vote may be changed"),
        Key("sealed", ("sealed",), YesNo(), "votes are opened after the end"),
        Key("two_readings", ("two_readings",), YesNo(), "it has to pass twice"),
        Key("veto_by", ("veto_role",), Words(), "office that can stop what has passed; empty: none"),
        Key("veto", ("veto_bp",), _PART, "of members can stop what has passed; 0 %: they cannot"),
        Key("notice", ("notice",), Span(SECONDS), "to the one concerned, before a hearing; 0 days: none"),
        Key("decides", ("methods",), Each(MethodName()), "what such a vote can do; none: it is an opinion"),
    ),
    title="type of votes",
    known_by="number",
)
LEAVING: Final = Form(
    "leaving",
    "voting.set_retention",
    (
        Key("vote", ("type",), Named("votes"), "over which who voted no may leave with all shares"),
        Key("most", ("retention_bp",), Percent(BP), "of members; when more leave, it has failed"),
    ),
    title="right to leave over a decision",
    known_by="vote",
)
CASHIER: Final = Form(
    "cashier",
    "assets.set_cashier",
    (
        Key("cashier", ("cashier",), Person(), "who takes and gives cash"),
        CURRENCY,
        Key("most_cash", ("float_limit",), Money(), "in the till; 0: no cashier any more"),
        Key("most_in_a_day", ("daily_limit",), Money(), "taken in"),
        Key("second_person_above", ("four_eyes_limit",), Money(), "another cashier confirms"),
    ),
    title="limits of a cashier",
    known_by="cashier",
)
FUND: Final = Form(
    "fund",
    "treasury.create_fund",
    (
        Key("name", ("name",), Words(True), "as members read it"),
        Key("purpose", ("purpose",), Words(), "what it is for"),
        CURRENCY,
        Key("restricted", ("restricted",), YesNo(), "pays nothing else"),
    ),
    title="fund",
)
APPROPRIATION: Final = Form(
    "appropriation",
    "treasury.appropriate",
    (
        Key("fund", ("fund",), Named("funds"), "that gets it"),
        Key("amount", ("amount",), Money(), "out of the surplus"),
        Key("deficit", ("deficit",), YesNo(), "more than there is; only by a vote"),
    ),
    title="money for a fund",
)
TIERS: Final = Form(
    "payments",
    "treasury.set_tiers",
    (
        CURRENCY,
        Key("one_up_to", ("first",), Money(), "one treasurer approves a payment"),
        Key("two_up_to", ("second",), Money(), "two approve; above it three, and the payment waits"),
        Key("wait", ("delay_seconds",), Span(SECONDS), "of a payment that three approve"),
    ),
    title="approvals of payments",
    known_by="",
)
SECURITY: Final = Form(
    "security",
    "security.set_limits",
    (
        Key("guarantees", ("guarantees_max",), Count(), "that one member gives, at most"),
        Key("savings_part", ("factor_bp",), Percent(BP), "of own savings that can be promised"),
        Key("ring", ("ring_length",), Count(), "longest ring of mutual guarantees that is refused; 0: none"),
        Key("first_price", ("start_bp",), Percent(BP), "of its value, when collateral is sold"),
        Key("last_price", ("floor_bp",), Percent(BP), "of its value"),
        Key("price_falls_every", ("step_seconds",), Span(SECONDS), "from the first to the last"),
        Key("steps", ("steps",), Count(), "in which it falls"),
    ),
    title="limits of guarantees and collateral",
    known_by="",
)
