"""How the arguments of the builtins are shown and entered, where their kinds do not say it.

The names of kinds are part of a contract's fingerprint, so a released `u32` cannot become a `day`. This table
stands outside the signatures, and changing it changes no fingerprint.
"""

from typing import Any, Final

from protocol.finance.allocation import Bucket
from protocol.vm.kinds import HASH, Anything, Data, Field, Integer, Kind, Many, Maybe, Named, Text

DAY_FIELDS: Final = (
    "day",
    "until",
    "until_day",
    "anchor_day",
    "holidays",
    "joined",
    "since",
    "opened",
    "matures",
    "start",
    "due_day",
    "first_day",
    "last_day",
)
"""A `u32` of one of these names counts days since 1970."""

_TIME_FIELDS: Final = (
    "as_of",
    "deadline",
    "due",
    "ends",
    "expires",
    "from_time",
    "hearing",
    "keep_until",
    "not_before",
    "until",
)
"""Seconds of one of these names are a point in time; all others are a duration."""

_SPAN_KINDS: Final = ("seconds", "seconds of a step", "delay")
_TEXT_KINDS: Final = ("memo", "ref", "cash ref")
"""Bytes that hold text."""

_BUCKETS: Final = [
    f"{timing}_{what}"
    for timing in ("late", "due", "early")
    for what in ("penalty", "fee", "interest", "principal")
]
_WEEKDAYS: Final = ("monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday")
_WORDS: Final[dict[str, dict[int, str]]] = {
    "bucket": dict(zip(map(int, Bucket), _BUCKETS, strict=True)),
    "weekday": dict(enumerate(_WEEKDAYS)),
}
"""Plain numbers that stand for one of a few things, by their kind."""

_SCOPES: Final = [
    [1 << at, word, word]
    for at, word in enumerate(("the_books", "member_accounts", "loans", "votes", "names"))
]
"""The flags of `audit.Scope`."""

_MONEY: Final = {"form": "money", "of": "asset", "asset": ""}
_BY_ARGUMENT: Final[dict[str, dict[str, Any]]] = {
    "assets.create.cap": {"form": "number", "kind": "count"},
    "auth.set_fee.price": _MONEY,
    "audit.engage.scope": {"form": "number", "kind": "flags", "options": _SCOPES},
    "members.define_role.role": {"kind": "name"},
    "registry.take_over.method": {"kind": "method", "contract": "registry"},
    "registry.adopt.type": {"kind": "proposal type"},
    "lending.create_product.collateral": {"isPaper": True},
    "lending.create_product_with_options.collateral": {"isPaper": True},
    "lending.create_product_with_set_off.collateral": {"isPaper": True},
    "security.set_kind.asset": {"isPaper": True},
    "treasury.open_stream.rate_numerator": _MONEY,
    "treasury.open_stream.rate_denominator": {"kind": "span"},
    "voting.set_policy.type": {"kind": "count"},
    "voting.set_policy.share_class": {"kind": "share class"},
    "voting.set_policy.deposit": {"of": "depositAsset"},
}
_MAY_BE_NONE: Final = ("0:", "empty:", "of weight")
"""The text of an argument has one of these where zero, or no text, means nothing at all."""

_USUALLY_OFF: Final = ("carry", "deficit")
"""Flags that a description mentions only when they are set."""

EXCEPTIONS: Final[dict[str, tuple[str, ...]]] = {
    "devices": (
        "auth.set_policy",
        "auth.rotate",
        "controls.change_keys",
        "controls.confirm_keys",
        "recovery.attest",
    ),
    "onboarding": (
        "directory.add_record",
        "directory.attach",
        "directory.detach",
        "directory.propose_contacts",
        "directory.set_contacts",
        "directory.set_identity",
        "directory.set_pepper",
        "directory.set_record",
        "members.apply",
        "members.attest_kyc",
    ),
    "approvals": ("controls.approve", "multisig.approve"),
    "outcome": ("controls.request", "voting.propose", "voting.call_hearing"),
    "app": (
        "bank.join_payroll",
        "directory.set_own_entry",
        "lending.accept",
        "settlement.nominate",
        "voting.ask_token",
        "voting.commit",
        "voting.reveal",
    ),
    "command": (
        "bank.accept_schedule",
        "bank.add_sender",
        "bank.assign",
        "bank.change_account",
        "bank.enter_schedule",
        "bank.import_statement",
        "bank.link_account",
        "bank.make_bulk_payout_batch",
        "bank.remove_sender",
        "docs.set_view_key",
        "members.update_kyc",
        "multisig.propose",
        "multisig.reveal",
        "multisig.set_rule",
        "recovery.start",
        "sched.create",
        "settlement.pay_nominee",
        "settlement.settle_estate",
        "voting.be_clerk",
        "voting.sign_tokens",
    ),
    "administrator": (
        "registry.adopt",
        "registry.propose",
        "registry.return_to_raft",
        "registry.upgrade",
    ),
    "importer": ("opening.begin", "opening.begin_with_offices", "opening.put"),
    "node": (
        "bank.confirm_balance",
        "bank.post",
        "bank.post_confirmed",
        "bank.release_entry",
        "bank.report_payout",
        "privacy.contribute",
        "registry.installed",
        "registry.ready",
        "surplus.confirm",
        "surplus.pay",
        "voting.cast_secret",
    ),
}
"""The methods without a generated form, by where they are called instead.

They take key policies, programs, keys, proofs, or digests that a program computes.
"""


def find_display(method: str, field: Field) -> dict[str, Any]:
    """Return what to add to the description of an argument, or of each item if it is a list."""
    kind = find_item_kind(field.kind)
    display = _find_by_kind(field.name, kind) | _BY_ARGUMENT.get(f"{method}.{field.name}", {})
    if any(mark in field.doc for mark in _MAY_BE_NONE) or field.name == "deposit_asset":
        display["mayBeNone"] = True
    if field.name in _USUALLY_OFF:
        display["isUsuallyOff"] = True
    return display


def find_item_kind(kind: Kind) -> Kind:
    """Return the kind of a value that is there, or of each item of a list."""
    return find_item_kind(kind.kind) if isinstance(kind, Maybe | Many) else kind


def _find_by_kind(name: str, kind: Kind) -> dict[str, Any]:
    match kind:
        case Named():
            return {}
        case Integer() if kind.name in _WORDS:
            return {"form": "choice", "options": [[n, word, word] for n, word in _WORDS[kind.name].items()]}
        case Integer():
            return {"kind": _name_number(name, kind.name)}
        case Data() if kind.name in _TEXT_KINDS:
            return {"form": "words"}
        case Data() if kind.name == HASH.name:
            return {"form": "file"}
        case Data() | Text() | Anything():
            return {"kind": kind.name}
    return {}


def _name_number(name: str, kind: str) -> str:
    if name.endswith("_ppm") or "ppm" in kind:
        return "ppm"
    if name.endswith("_bp") or kind.startswith("basis points"):
        return "basis points"
    if kind in _SPAN_KINDS:
        return "time" if name in _TIME_FIELDS else "span"
    if kind == "u32" and name in DAY_FIELDS:
        return "day"
    return name if kind == "u16" and name in ("contract", "method") else kind
