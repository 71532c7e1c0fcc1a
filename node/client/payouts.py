"""A member's destinations and pay-outs: reading them, and the calls that change them.

Each digest is computed here from the details that the member is shown, so a gateway cannot have another
account signed.
"""

from typing import Any, Final, NamedTuple

import msgspec

from node.client.account_numbers import compact_number
from node.client.approvals import Officer
from node.client.charges import quote_charges
from node.client.destinations import Destination
from node.client.directory import call_if_there, read_upload
from node.client.json_values import from_hex, to_hex
from node.common.failure import Exit, Failure
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NOTHING_SIGNED
from protocol.codec import Value
from protocol.contracts.bank import payout_requests
from protocol.contracts.bank.records import AccountKind
from protocol.contracts.bank.references import parse_reference
from protocol.contracts.charging.records import Occasion
from protocol.types import Address

_KINDS: Final = {name: kind for kind, name in AccountKind.words().items()}
_TAIL_CHARS: Final = 4
"""A destination can be named by at least so many of its last characters."""


class Signed(NamedTuple):
    """A destination that a member has signed. It has no details if those of the gateway do not match."""

    digest: bytes
    kind: str
    usable_from: int
    details: Destination | None


def list_destinations(reader: Officer, owner: Address) -> list[Signed]:
    """List the destinations of a member, oldest first."""
    found = []
    for row in reader.call("payout_list", address=owner)["destinations"]:
        digest, details = from_hex(row["digest"]), msgspec.convert(row["details"], Destination | None)
        is_signed = details is not None and details.compute_digest(owner) == digest
        found.append(Signed(digest, row["kind"], row["usableFrom"], details if is_signed else None))
    return found


def find_destination(reader: Officer, owner: Address, text: str) -> Signed:
    """Return the one destination that a text names by its kind, its last digits or its digest.

    Raises:
        Failure: payout.destination.
    """
    tail = compact_number(text).removeprefix("+")
    tail = tail.lstrip("0") if len(tail.lstrip("0")) >= _TAIL_CHARS else tail

    def is_named(one: Signed) -> bool:
        number = "" if one.details is None else compact_number(one.details.number)
        is_digest = text.startswith("0x") and to_hex(one.digest).startswith(text)
        return one.kind == text.lower() or is_digest or (len(tail) >= _TAIL_CHARS and number.endswith(tail))

    found = list(filter(is_named, list_destinations(reader, owner)))
    if len(found) != 1:
        why = _("several destinations fit; give more digits.") if found else _("no destination fits.")
        do = _("list them with: coop bank destination")
        raise Failure(NOTHING_SIGNED, why, do, "payout.destination", Exit.USAGE)
    return found[0]


def make_addition(signer: Officer, owner: Address, wanted: Destination) -> tuple[Destination, list[Value]]:
    """Store a destination in the directory; returns it with its salt, and the calls that add it."""
    number = "+" * wanted.is_mobile + wanted.number
    typed = {"kind": wanted.kind, "number": number, "holder": wanted.holder, "bank": wanted.bank}
    answer = signer.call("payout_putDestination", address=owner, add=typed)
    added = msgspec.structs.replace(wanted, salt=answer["added"]["salt"])
    call = payout_requests.add_destination.instruction(owner, _KINDS[added.kind], added.compute_digest(owner))
    return added, [*read_upload(signer, answer["upload"]), call]


def make_removal(signer: Officer, owner: Address, digest: bytes) -> list[Value]:
    """Return the calls that remove a destination. They work at a gateway without the directory, too."""
    absent = ("directory.no_file", "directory.loading")
    answer = call_if_there(signer, "payout_putDestination", *absent, address=owner, remove=digest)
    erasing = [] if answer is None else read_upload(signer, answer["upload"])
    return [*erasing, payout_requests.remove_destination.instruction(owner, digest)]


def quote_payout(reader: Officer, asset: int, amount: int) -> dict[str, Any]:
    """Return the charges on a pay-out, as `charges_quote` writes them."""
    return quote_charges(reader.context.rpc, Occasion.PAY_OUT, asset, amount)


def fit_amount(reader: Officer, asset: int, available: int, unit: int) -> int:
    """Return a multiple of a unit that an available sum covers with its charges, and no unit more does."""
    low, high = 0, available // unit + 1
    while high - low > 1:
        middle = (low + high) // 2
        fits = middle * unit + int(quote_payout(reader, asset, middle * unit)["total"]) <= available
        low, high = (middle, high) if fits else (low, middle)
    return low * unit


def read_number(text: str, letter: str) -> int:
    """Return the number of a pay-out (P) or a batch (B), given as such or by its reference.

    Raises:
        Failure: payout.reference.
    """
    reference, digits = parse_reference(text), compact_number(text).removeprefix(letter)
    if reference is not None and reference.letter == letter:
        return reference.number
    if digits.isascii() and digits.isdigit() and len(digits) < 8 and int(digits):
        return int(digits)
    why = _(
        "{text} is neither a number nor a reference with the letter {letter}.", text=text[:40], letter=letter
    )
    raise Failure(NOTHING_SIGNED, why, _("check it"), "payout.reference", Exit.USAGE)
