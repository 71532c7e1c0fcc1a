"""The founding ceremony: check a founding folder and accept its number.

Each participant rebuilds the genesis document from founding.toml and the cards and looks for their own keys
in it. So its author need not be trusted, and the owner of a replaced card notices.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from node.backoffice.founding.cards import FORM, OPERATOR, Card
from node.backoffice.founding.genesis import (
    CARDS_FOLDER,
    FOUNDING_FILE,
    GENESIS_FILE,
    Founding,
    make_founding,
)
from node.backoffice.founding.problems import Fault, FoundingRefused
from node.common.errors import disk_errors
from node.common.files import write_whole
from node.common.fingerprint import is_same_number
from node.common.i18n.message import Message, _
from protocol import codec, crypto
from protocol.crypto import Domain, SecretKey
from protocol.types import PublicKey

SUMMARY_FILE: Final = "summary.txt"


@dataclass(frozen=True, slots=True)
class Checked:
    """A founding folder that is what it says.

    Args:
        own: cards of who has checked it, one or more.
    """

    founding: Founding
    own: tuple[Card, ...]


def check_folder(folder: Path, own_keys: Mapping[str, PublicKey], now_ms: int) -> Checked:
    """Make the document of a folder anew, compare it, and find the own keys in it.

    Args:
        own_keys: of this machine, by name.

    Raises:
        FoundingRefused: found.other_bytes, found.not_yours, and all that `make_founding` finds.
    """
    founding = make_founding(folder, now_ms)
    with disk_errors("found.disk", _("read {genesis_file}", genesis_file=GENESIS_FILE)):
        path = folder / GENESIS_FILE
        found = path.read_bytes() if path.exists() else b""
    if found != founding.genesis.encode():
        why = _(
            "it does not match founding.toml and the key cards: one of these files was changed after it was "
            "built"
        )
        raise FoundingRefused([Fault("found.other_bytes", GENESIS_FILE, why)])
    named = _list_named(founding)
    own = tuple([card for card in named if set(card.keys) <= set(own_keys.values())])
    if not own:
        raise FoundingRefused([Fault("found.not_yours", GENESIS_FILE, _describe_stranger(named, own_keys))])
    return Checked(founding, own)


def accept_number(folder: Path, checked: Checked, typed: str, secret: SecretKey, made: str) -> Path:
    """Compare the number that was read out, and write a signed slip for the minutes.

    Raises:
        FoundingRefused: found.number: it is another one.
    """
    number, card = checked.founding.number, checked.own[0]
    if not is_same_number(typed, number):
        why = _(
            "the genesis fingerprint you entered does not match this folder: do not start, and call the "
            "other founders"
        )
        raise FoundingRefused([Fault("found.number", "", why)])
    genesis_hash = checked.founding.genesis.compute_hash()
    content = (FORM, card.name, card.purpose, genesis_hash, made)
    signature = crypto.sign(secret, crypto.digest(Domain.FOUNDING_SLIP, codec.encode(content)))
    lines = [
        f"form = {FORM}",
        f'name = "{card.name}"',
        f'purpose = "{card.purpose}"',
        f'number = "{number}"',
        f'genesis = "{genesis_hash.hex()}"',
        f'made = "{made}"',
        f'key = "{secret.public_key.hex()}"',
        f'signature = "{signature.hex()}"',
    ]
    path = folder / f"{card.name}.accepted.toml"
    with disk_errors("found.disk", _("write {name}", name=path.name)):
        write_whole(path, ("\n".join(lines) + "\n").encode())
    return path


def save_folder(folder: Path, founding: Founding, target: Path) -> None:
    """Copy what a founding was made from, so that a node knows its people when old books come."""
    names = [FOUNDING_FILE, *filter(None, [founding.plan.bylaws])]
    with disk_errors("found.disk", _("write {name}", name=target)):
        names += [f"{CARDS_FOLDER}/{path.name}" for path in (folder / CARDS_FOLDER).glob("*.toml")]
        (target / CARDS_FOLDER).mkdir(mode=0o700, parents=True, exist_ok=True)
        for name in names:
            write_whole(target / name, (folder / name).read_bytes())


def _list_named(founding: Founding) -> list[Card]:
    """List the cards of everybody who is named in the plan."""
    plan, cards = founding.plan, founding.people.cards
    named = [cards[OPERATOR, name] for name in plan.operators.validators]
    named += [cards["board", name] for name in plan.board.members]
    officers = [founding.people.find_officer(name) for names in plan.offices.values() for name in names]
    return named + [card for card in officers if card is not None and card not in named]


def _describe_stranger(named: list[Card], own_keys: Mapping[str, PublicKey]) -> Message:
    for card in named:
        if card.name in own_keys or set(card.keys) & set(own_keys.values()):
            return _(
                "it lists {name} with a key that is not yours: the key card was replaced; call the other "
                "founders",
                name=card.name,
            )
    return _("it contains none of your keys; is your key card in the cards folder?")
