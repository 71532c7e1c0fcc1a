"""The keys of founding.toml: how each value is written, and what it means, which is the comment beside it.

Most sections are tables of `node/backoffice/terms`, which a co-op can decide about later in the same words;
those that only a founding has are declared here.
"""

from typing import Final

from node.backoffice.founding.value_formats import (
    Days,
    DomainName,
    Gateways,
    IncompatiblePairs,
    Moment,
    Names,
    Number,
    OneOf,
    Shaped,
)
from node.backoffice.terms.charges import CHARGE
from node.backoffice.terms.context import KINDS
from node.backoffice.terms.employers import EMPLOYER
from node.backoffice.terms.form import Form, Key
from node.backoffice.terms.governance import ADMISSION, CASHIER, DORMANCY, FUND, SECURITY, TIERS
from node.backoffice.terms.notation import Money, Notation, Words, YesNo
from node.backoffice.terms.products import LOAN, SAVINGS, SHARES
from node.common.i18n import limits
from node.common.i18n.message import _
from protocol.builtins import LATEST
from protocol.chain.validators import EngineKind
from protocol.contracts.directory.records import RETENTION_DAYS_MAX
from protocol.contracts.parameters import BY_NAME
from protocol.contracts.restrictions import CONTROLS_ID
from protocol.params import (
    ASSET_DECIMALS_MAX,
    CHAIN_NAME_BYTES_MAX,
    POLICY_LEAVES_MAX,
    SYMBOL_CHARS_MAX,
)
from protocol.vm.contract import Versions

FORM: Final = 3
"""The form that new founding files get: the version of their keys, and of the programs that they give."""
_FORM_1: Final = {
    "auth": 2,
    "registry": 2,
    "assets": 2,
    "members": 2,
    "treasury": 2,
    "voting": 2,
    "shares": 2,
    "savings": 2,
    "lending": 2,
    "security": 2,
    "opening": 1,
    "surplus": 1,
    "audit": 1,
}
_FORM_2: Final = {
    **_FORM_1,
    "controls": 1,
    "privacy": 1,
    "charges": 1,
    "auth": 3,
    "multisig": 2,
    "opening": 2,
    "voting": 3,
    "lending": 3,
    "security": 3,
    "members": 3,
    "surplus": 2,
    "sched": 2,
    "treasury": 3,
    "savings": 3,
    "settlement": 1,
    "shares": 3,
    "assets": 3,
    "teller": 1,
    "directory": 1,
    "bank": 1,
}
_FORM_3: Final = {
    **_FORM_2,
    "controls": 2,
    "recovery": 2,
    "bank": 2,
    "registry": 3,
    "treasury": 4,
    "savings": 4,
    "shares": 4,
    "lending": 4,
    "teller": 2,
    "surplus": 3,
}
VERSIONS_BY_FORM: Final[dict[int, Versions]] = {
    form: tuple(sorted([(LATEST.by_name[name].id, version) for name, version in versions.items()]))
    for form, versions in ((1, _FORM_1), (2, _FORM_2), (3, _FORM_3))
}
"""The contract versions with which a chain of each form begins. A released form always gives the same bytes.
"""
MEMBERS_MAX: Final = 1_000_000
"""Members that a chain can be founded for."""
WEEKDAYS: Final = ("monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday")
ANYBODY: Final = "anybody"
ENGINES: Final = {"raft": EngineKind.RAFT, "bft": EngineKind.BFT}
_CHAIN: Final = rf"[a-z0-9][a-z0-9-]{{1,{CHAIN_NAME_BYTES_MAX - 2}}}[a-z0-9]"


def _section(name: str, *keys: tuple[str, Notation, str]) -> Form:
    return Form(name, "", tuple([Key(key, (), notation, doc) for key, notation, doc in keys]))


TOP: Final = _section(
    "",
    ("form", Number(1, FORM), "version of this file"),
    ("kind", OneOf(KINDS), ", ".join(KINDS)),
    (
        "name",
        Shaped(r"[^\x00-\x1f]{1,64}", _("a name of 1 to 64 characters")),
        "of the co-operative",
    ),
    (
        "chain",
        Shaped(
            _CHAIN,
            _("3 to {most} characters from a-z, 0-9 and -", most=CHAIN_NAME_BYTES_MAX),
        ),
        "short name; wallets show it",
    ),
    ("begins", Moment(), "its offset is that of the calendar for ever"),
    ("members", Number(1, MEMBERS_MAX), "expected in ten years; the state tree is made for so many"),
    ("bylaws", Words(), "file in this folder, whose digest is put on record; empty: none yet"),
    ("voting", OneOf(("standard",)), "types of votes with their days and quorums"),
    ("officers", OneOf(("members", ANYBODY)), "who can be treasurer or decide on loans"),
    ("trial", YesNo(), "true: to try things out, with a clock that can be moved; never for real money"),
)
CURRENCY: Final = _section(
    "currency",
    (
        "symbol",
        Shaped(rf"[A-Z0-9]{{1,{SYMBOL_CHARS_MAX}}}", _("a code such as KES")),
        "code",
    ),
    ("decimals", Number(0, ASSET_DECIMALS_MAX), "digits after the point"),
    ("bank", Words(), "what lies there; the rest is cash"),
)
CALENDAR: Final = _section(
    "calendar",
    ("zone", Words(), "where the co-op is"),
    ("no_vote_ends_on", Names(WEEKDAYS), "weekdays"),
    ("holidays", Days(), "on which no vote ends, either"),
    ("year_month", Number(1, 12), "with which the business year begins"),
)
BOARD: Final = _section(
    "board",
    ("threshold", Number(1, POLICY_LEAVES_MAX), "so many of them decide together"),
    ("members", Names(), "names on cards"),
)
OPERATORS: Final = _section(
    "operators",
    ("engine", OneOf(tuple(ENGINES)), "raft: 1 to 100; bft: at least 4"),
    ("validators", Names(), "names on cards"),
)
PARAMETERS: Final = _section(
    "parameters", *[(p.name, Number(p.low, p.high), p.doc[0].lower() + p.doc[1:-1]) for p in BY_NAME.values()]
)
LIMITS: Final = _section(
    "limits", *[(name, Money(), str(asked)) for name, (__, asked) in limits.LIMITS.items()]
)
CONTROLS: Final = _section(
    "controls",
    ("cash_ceiling", Money(), "neither the board nor an ordinary vote lets a cashier hold more"),
    ("daily_cash_ceiling", Money(), "or take in more in a day"),
    (
        "admits_alone",
        Number(0, MEMBERS_MAX),
        "members that a registrar admits before somebody countersigns; 0: 10, or 5 % if that is more",
    ),
    ("accepted_pairs", IncompatiblePairs(), "incompatible roles that one person may hold nevertheless"),
)
DIRECTORY: Final = _section(
    "directory",
    (
        "nodes",
        Names(),
        "operators who keep members' names and phone numbers, best two; none: screens show numbers",
    ),
    (
        "retention_days",
        Number(0, RETENTION_DAYS_MAX),
        "for which a file is kept after the membership has ended; later only a bylaw changes it",
    ),
)
WEB: Final = _section(
    "web",
    ("domain", DomainName(), "that the co-op owns; passkeys belong to it, and a change ends them all"),
    ("gateways", Gateways(), 'between which the web apps move, as in { north = "north.lakeside.example" }'),
)
OWN: Final = (CURRENCY, CALENDAR, BOARD, OPERATORS, DIRECTORY, WEB, PARAMETERS, LIMITS, CONTROLS)
"""Sections that only a founding has."""


def has_controls(form: int) -> bool:
    """Return whether a chain of a form begins with internal control."""
    return CONTROLS_ID in dict(VERSIONS_BY_FORM[form])


def list_own(form: int) -> tuple[Form, ...]:
    """List those of `OWN` that a file of a form has."""
    first_forms = {CONTROLS.name: 2, DIRECTORY.name: 2, LIMITS.name: 3, WEB.name: 3}
    return tuple([section for section in OWN if form >= first_forms.get(section.name, 1)])


OFFICES: Final = "offices"
TABLES: Final = {
    "shares": SHARES,
    "admission": ADMISSION,
    "dormancy": DORMANCY,
    "cashiers": CASHIER,
    "payments": TIERS,
    "security": SECURITY,
}
"""Sections that are one table of `node/backoffice/terms`; that of cashiers counts for each of them."""
LISTS: Final = {"funds": FUND, "savings": SAVINGS, "loans": LOAN, "charges": CHARGE, "employers": EMPLOYER}
"""Lists of such tables, in the order in which they need each other."""


def list_tables(form: int) -> dict[str, Form]:
    """Return those of `TABLES` that a file of a form has."""
    return {name: table for name, table in TABLES.items() if table is not DORMANCY or form > 1}


def list_lists(form: int) -> dict[str, Form]:
    """Return those of `LISTS` that a file of a form has."""
    return {name: table for name, table in LISTS.items() if table not in (CHARGE, EMPLOYER) or form > 1}
