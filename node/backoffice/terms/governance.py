"""The forms of a co-op's own rules: admission, offices, votes, money and its limits."""

from typing import Final

from node.backoffice.terms.form import Form, Key
from node.backoffice.terms.notation import (
    DAYS,
    MONTHS,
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
from node.common.i18n.message import _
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
        Key("entry_fee", ("entry_fee",), Money(), _("one-off fee on joining")),
        Key(
            "shares",
            ("shares",),
            Money(),
            _("share capital to be paid in before admission"),
        ),
        Key(
            "papers",
            ("kyc_level",),
            Count(),
            _("the KYC level verified by the registrar; 0: not required"),
        ),
        Key(
            "probation",
            ("probation_days",),
            Span(DAYS),
            _("waiting time from application to admission"),
        ),
        Key(
            "by_itself",
            ("by_itself",),
            YesNo(),
            _("admit eligible applicants automatically; otherwise the board admits"),
        ),
    ),
    title=_("admission rules"),
    known_by="",
)
DORMANCY: Final = Form(
    "dormancy",
    "members.set_dormancy",
    (
        Key(
            "dormant_after",
            ("months",),
            Span(MONTHS),
            _("time without activity, at least 3 months; 0 months: never"),
        ),
        Key(
            "out_of_quorum",
            ("is_out_of_quorum",),
            YesNo(),
            _("a dormant member counts in a quorum only by voting"),
        ),
    ),
    title=_("dormancy rule"),
    known_by="",
)
OFFICE: Final = Form(
    "office",
    "members.define_role",
    (
        Key("name", ("role",), Words(True), _("name used by the contracts")),
        Key(
            "given_by",
            ("admin",),
            Words(),
            _("role that grants and revokes it; empty: members, by a vote"),
        ),
        Key(
            "guardian",
            ("guardian",),
            Words(),
            _("role that can veto an appointment before it starts; empty: members"),
        ),
        Key(
            "begins_after",
            ("delay_seconds",),
            Span(SECONDS),
            _("delay before an appointment takes effect"),
        ),
        Key(
            "longest_term",
            ("term_seconds_max",),
            Span(SECONDS),
            _("maximum term; 0 days: unlimited"),
        ),
        Key("holders", ("holders_max",), Count(), _("maximum number")),
        Key(
            "members_only",
            ("members_only",),
            YesNo(),
            _("only members may hold it; it ends with membership"),
        ),
    ),
    title=_("role"),
    known_by="name",
)
VOTE: Final = Form(
    "vote",
    "voting.set_policy",
    (
        Key("number", ("type",), Count(), _("number of this proposal type")),
        Key("name", ("name",), Words(True), _("name shown to members")),
        Key(
            "counted_by",
            ("weight",),
            Choice({"members": Weight.A_MEMBER_ONE_VOTE, "shares": Weight.SHARES}),
            _("members: one vote per member; shares: one vote per share"),
        ),
        Key(
            "share_class",
            ("share_class",),
            Named("share_classes", ""),
            _("share class that counts when voting by shares"),
        ),
        Key(
            "cap",
            ("cap_bp",),
            _PART,
            _("maximum part of all shares that one member can vote"),
        ),
        Key(
            "quorum",
            ("quorum_bp",),
            _PART,
            _("part of all eligible votes that must be cast"),
        ),
        Key(
            "approval",
            ("approval_bp",),
            _MAJORITY,
            _("majority required among the yes and no votes"),
        ),
        Key(
            "least_yes",
            ("least_yes_bp",),
            _PART,
            _("minimum part of all eligible votes that must be yes"),
        ),
        Key(
            "member_for",
            ("member_days",),
            Span(DAYS),
            _("length of membership required to vote"),
        ),
        Key(
            "sponsors",
            ("sponsors",),
            Count(),
            _("members who must sponsor it before discussion"),
        ),
        Key(
            "discussion",
            ("discussion",),
            Span(SECONDS),
            _("discussion period before the vote"),
        ),
        Key("voting", ("voting",), Span(SECONDS), _("voting period")),
        Key(
            "extension",
            ("quiet",),
            Span(SECONDS),
            _("a change of result this close to the end extends voting by as much"),
        ),
        Key(
            "wait",
            ("timelock",),
            Span(SECONDS),
            _("delay between passing and taking effect"),
        ),
        Key(
            "window",
            ("window",),
            Span(SECONDS),
            _("period within which it can be executed"),
        ),
        Key(
            "cooldown",
            ("cooldown",),
            Span(SECONDS),
            _("wait before the same proposal may be made again"),
        ),
        Key(
            "currency",
            ("deposit_asset",),
            Named("symbols", ""),
            _("currency of the deposit; empty: no deposit"),
        ),
        Key(
            "deposit",
            ("deposit",),
            Money(),
            _("proposer's deposit; refunded if the quorum is reached"),
        ),
        Key(
            "early",
            ("early",),
            YesNo(),
            _("voting ends early once the result cannot change"),
        ),
        Key("replace", ("replace",), YesNo(), _("a vote may be changed")),
        Key(
            "sealed",
            ("sealed",),
            YesNo(),
            _("ballots are sealed, and revealed after voting ends"),
        ),
        Key(
            "two_readings",
            ("two_readings",),
            YesNo(),
            _("the proposal must pass twice"),
        ),
        Key(
            "veto_by",
            ("veto_role",),
            Words(),
            _("role that can veto a passed proposal; empty: none"),
        ),
        Key(
            "veto",
            ("veto_bp",),
            _PART,
            _("part of the members who can veto a passed proposal; 0 %: no veto"),
        ),
        Key(
            "notice",
            ("notice",),
            Span(SECONDS),
            _("notice to the member concerned before a hearing; 0 days: no hearing"),
        ),
        Key(
            "decides",
            ("methods",),
            Each(MethodName()),
            _("what such a proposal can do; none: it is advisory"),
        ),
    ),
    title=_("proposal type"),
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
            _("proposal type after which those who voted no may leave with all their shares"),
        ),
        Key(
            "most",
            ("retention_bp",),
            Percent(BP),
            _("if more than this part of the members leave, the proposal fails"),
        ),
    ),
    title=_("right to leave over a decision"),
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
            _("proposal type, such as election or recall"),
        ),
        Key(
            "ballot",
            ("ballot",),
            Choice({"named": BallotKind.NAMED, "secret": BallotKind.SECRET}),
            _("secret: ballots do not identify the voter"),
        ),
        Key(
            "clerks",
            ("clerks",),
            Words(),
            _("role whose holders sign ballot tokens"),
        ),
    ),
    title=_("ballot type"),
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
            _("person who receives and pays out cash"),
        ),
        CURRENCY,
        Key(
            "most_cash",
            ("float_limit",),
            Money(),
            _("maximum cash in the till; 0: no longer a cashier"),
        ),
        Key(
            "most_in_a_day",
            ("daily_limit",),
            Money(),
            _("maximum cash received per day"),
        ),
        Key(
            "second_person_above",
            ("four_eyes_limit",),
            Money(),
            _("larger amounts need a second cashier's confirmation"),
        ),
    ),
    title=_("cashier limits"),
    known_by="cashier",
)
FUND: Final = Form(
    "fund",
    "treasury.create_fund",
    (
        Key("name", ("name",), Words(True), _("name shown to members")),
        Key("purpose", ("purpose",), Words(), _("what the fund is for")),
        CURRENCY,
        Key("restricted", ("restricted",), YesNo(), _("may be spent only on its purpose")),
    ),
    title=_("fund"),
)
APPROPRIATION: Final = Form(
    "appropriation",
    "treasury.appropriate",
    (
        Key("fund", ("fund",), Named("funds"), _("fund that receives the money")),
        Key("amount", ("amount",), Money(), _("amount taken from the surplus")),
        Key(
            "deficit",
            ("deficit",),
            YesNo(),
            _("may exceed the available surplus; only by a vote"),
        ),
    ),
    title=_("appropriation to a fund"),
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
            _("largest payment that one treasurer can approve"),
        ),
        Key(
            "two_up_to",
            ("second",),
            Money(),
            _("largest payment that two can approve; above it, three and a delay"),
        ),
        Key(
            "wait",
            ("delay_seconds",),
            Span(SECONDS),
            _("delay for a payment that needs three approvals"),
        ),
    ),
    title=_("payment approvals"),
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
            _("maximum number of guarantees per member"),
        ),
        Key(
            "savings_part",
            ("factor_bp",),
            Percent(BP),
            _("part of a member's savings that can back guarantees"),
        ),
        Key(
            "ring",
            ("ring_length",),
            Count(),
            _("longest ring of mutual guarantees that is refused; 0: no check"),
        ),
        Key(
            "first_price",
            ("start_bp",),
            Percent(BP),
            _("starting sale price of collateral, as part of its value"),
        ),
        Key(
            "last_price",
            ("floor_bp",),
            Percent(BP),
            _("lowest sale price, as part of its value"),
        ),
        Key(
            "price_falls_every",
            ("step_seconds",),
            Span(SECONDS),
            _("interval between price reductions"),
        ),
        Key("steps", ("steps",), Count(), _("number of price reductions")),
    ),
    title=_("guarantee and collateral limits"),
    known_by="",
)
