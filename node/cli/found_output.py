"""Steps and output shared by `coopd found` and `coop found`: make, check and accept a founding folder."""

import time
from collections.abc import Callable, Mapping
from datetime import UTC, datetime
from pathlib import Path
from typing import TYPE_CHECKING, Any, Final

from node.backoffice.founding import texts
from node.backoffice.founding.problems import FoundingRefused
from node.cli.prompts import Unclear, prompt_for
from node.cli.terminal import Terminal
from node.common.error_catalog import label_of
from node.common.failure import Failure
from node.common.i18n.message import _, join_messages
from node.common.i18n.shared_messages import ABOUT

if TYPE_CHECKING:
    from node.backoffice.founding.ceremony import Checked
    from node.backoffice.founding.genesis import Founding
    from protocol.crypto import SecretKey
    from protocol.types import PublicKey

NOT_TO_START: Final = ("found.other_bytes", "found.not_yours", "found.number")
"""Faults that one person cannot correct alone."""


def check(terminal: Terminal, folder: Path, own_keys: "Mapping[str, PublicKey]") -> "Checked":
    """Check a founding folder, and say who one is in it.

    Raises:
        Failure: it is not what it says, or none of the own keys is in it.
    """
    from node.backoffice.founding.ceremony import check_folder

    try:
        return check_folder(folder, own_keys, time.time_ns() // 1_000_000)
    except FoundingRefused as refused:
        raise failure_of_founding(refused) from None


def show_checked(terminal: Terminal, folder: Path, checked: "Checked") -> None:
    """Show summary, number, and who one is."""

    who = [terminal.translate(texts.YOU_ARE[card.purpose](name=card.name)) for card in checked.own]
    value = {"you": [{"name": card.name, "purpose": card.purpose} for card in checked.own]}
    show_founding(
        terminal, checked.founding, value, [*who, terminal.translate(texts.READ_OUT(folder=folder))]
    )


def accept(
    terminal: Terminal,
    folder: Path,
    checked: "Checked",
    number: str | None,
    load: "Callable[[PublicKey], SecretKey]",
) -> Path:
    """Compare the number that was read out on the phone, and write the slip; returns its path.

    Raises:
        Failure: it is not the number of this folder.
    """
    from node.backoffice.founding.ceremony import accept_number

    def read(text: str) -> str:
        if not text:
            raise Unclear(_("a 40-digit number"))
        return text

    typed = prompt_for(terminal, "--number", terminal.translate(texts.ASK_FINGERPRINT), read, number)
    try:
        secret = load(checked.own[0].key)
        return accept_number(folder, checked, typed, secret, datetime.now(UTC).date().isoformat())
    except FoundingRefused as refused:
        raise failure_of_founding(refused) from None


def show_founding(
    terminal: Terminal, founding: "Founding", more: Mapping[str, Any], following: list[str]
) -> None:
    """Show what is founded in words, with its number."""
    from node.backoffice.founding.summary import describe_founding

    lines = describe_founding(founding, terminal.language)
    value = {
        "chain": founding.genesis.name,
        "genesisHash": founding.genesis.compute_hash().hex(),
        "number": founding.number,
        "summary": lines,
        **more,
    }
    number = f"{terminal.translate(texts.FINGERPRINT_LABEL)}   {founding.number}"
    terminal.show(value, "\n".join(["\n  ".join(lines), "", number, *following]))


def failure_of_founding(refused: FoundingRefused) -> Failure:
    """Return the three lines for all faults of a founding, each on a line of its own."""
    lines = [ABOUT(subject=one.place, text=one.why) if one.place else one.why for one in refused.faults]
    what = _("This genesis file cannot be used: one problem must be corrected.")
    if len(lines) > 1:
        what = _("This genesis file cannot be used: {count} problems must be corrected.", count=len(lines))
    slug = refused.faults[0].slug
    do = _("correct it, then run the command again", "found output")
    if slug in NOT_TO_START:
        what, do = (
            _("Do not start: this does not match what the others have."),
            _("call them and compare the directories"),
        )
    return Failure(what, join_messages(lines, "\n"), do, label_of(slug))
