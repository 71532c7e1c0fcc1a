"""`coop bank import --assign`: from the line numbers of a preview to the assignments of its entries."""

from collections.abc import Sequence
from typing import Any, Final

from node.backoffice.bank.assigned_lines import REVERSE_ENTRY
from node.common.failure import Exit, Failure
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import NOTHING_SIGNED
from node.common.parsing import normalise

_REVERSE_LINE: Final = "reverse-line:"


def parse_assignments(batch: dict[str, Any], texts: Sequence[str]) -> list[dict[str, str]]:
    """Return the `assignments` of `bank_previewStatement` for texts such as 6=M11."""
    entries = {str(line["place"] + 1): line["entry"] for line in batch["lines"]}
    targets: dict[str, str] = {}
    for text in texts:
        number, __, to = (part.strip() for part in normalise(text).partition("="))
        original = to.removeprefix(_REVERSE_LINE) if to.startswith(_REVERSE_LINE) else None
        if not to or number not in entries or original not in (None, *entries):
            raise _refuse(_("{text} does not name a line of this statement and its target.", text=text))
        if entries[number] in targets:
            raise _refuse(_("line {n} is assigned twice.", n=number))
        targets[entries[number]] = to if original is None else REVERSE_ENTRY + entries[original]
    return [{"entry": entry, "to": to} for entry, to in targets.items()]


def format_suggestion(batch: dict[str, Any], line: dict[str, Any], target: str) -> str:
    """Return the option that would assign a line to a suggested target."""
    if target.startswith(REVERSE_ENTRY):
        places = [one["place"] for one in batch["lines"] if REVERSE_ENTRY + one["entry"] == target]
        target = f"{_REVERSE_LINE}{min(places) + 1}"
    return f"--assign {line['place'] + 1}={target}"


def _refuse(why: Message) -> Failure:
    do = _("list the numbered lines with --dry-run, and name each once, as in: --assign 6=M11")
    return Failure(NOTHING_SIGNED, why, do, "cli.usage", Exit.USAGE)
