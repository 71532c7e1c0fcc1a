"""Read a key card that a command names, after the founding."""

from pathlib import Path
from typing import TYPE_CHECKING

from node.common.failure import Exit, Failure
from node.common.i18n.message import _, join_messages
from node.common.i18n.shared_messages import ABOUT

if TYPE_CHECKING:
    from node.backoffice.founding.cards import Card


def is_card_file(text: str) -> bool:
    """Return whether an argument names a key card. Neither the name on a card nor an address has a dot."""
    return text.endswith(".toml")


def load_card(file: Path, *purposes: str) -> "Card":
    """Read a key card for one of some purposes, or for any, and verify its signatures.

    Raises:
        Failure: found.card, found.card_signature.
    """
    from node.backoffice.founding.cards import read_card
    from node.backoffice.founding.problems import FoundingRefused
    from node.common.toml_file import read_toml_file

    what = _("This key card cannot be used.")
    do = _("ask its holder for the right key card")
    try:
        card = read_card(read_toml_file(file))
    except FoundingRefused as refused:
        fault = refused.faults[0]
        raise Failure(what, ABOUT(subject=fault.place, text=fault.why), do, fault.slug, Exit.USAGE) from None
    if purposes and card.purpose not in purposes:
        why = _(
            "{file} is for the purpose {purpose}, but {wanted} is needed.",
            file=file.name,
            purpose=card.purpose,
            wanted=join_messages(purposes),
        )
        raise Failure(what, why, do, "found.card", Exit.USAGE)
    return card
