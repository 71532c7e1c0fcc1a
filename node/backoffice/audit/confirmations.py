"""Letters that ask members whether their balances are right, and the auditor's list of them."""

from collections.abc import Mapping, Sequence
from html import escape
from typing import Final, Literal, TypeAlias

import msgspec

from node.backoffice.audit.reply_codes import ReplyCode
from node.common.i18n.message import Translator, _

SECOND_LETTER_SECONDS: Final = 14 * 86_400
"""Who is silent for so long gets a second letter."""

Answer: TypeAlias = Literal["agrees", "differs", "silent"]

_LABELS: Final = {
    "shares": _("Shares", "balance confirmation"),
    "balances": _("Current account", "balance confirmation"),
    "savings": _("Savings", "balance confirmation"),
    "loans": _("Loans, excluding interest", "balance confirmation"),
}
_STYLE: Final = (
    "body{font:12pt/1.5 sans-serif}section{break-after:page;max-width:40em;margin:3em auto}"
    "td{padding:.2em 2em .2em 0}td+td{text-align:right}code{font-size:120%}"
)


class ConfirmationRequest(msgspec.Struct, rename="camel"):
    """A balance confirmation request, and its outcome.

    Args:
        amounts: as they are printed, by population.
        written: times of the first letter and of the second.
    """

    member: int
    number: int
    amounts: dict[str, str]
    written: list[int]
    answer: Answer = "silent"

    def needs_second(self, now: int) -> bool:
        """Return whether the time for a second letter has come."""
        is_silent = self.answer == "silent" and len(self.written) == 1
        return is_silent and now - self.written[0] >= SECOND_LETTER_SECONDS


class ConfirmationList(msgspec.Struct, rename="camel"):
    """The letters of one sample and day."""

    engagement: int
    commitment: str
    day: str
    letters: list[ConfirmationRequest]

    def format_code(self, letter: ConfirmationRequest) -> str:
        """Write the code of one of them."""
        return ReplyCode(self.engagement, letter.member, letter.number).write()


def render_letters(
    book: ConfirmationList,
    letters: Sequence[ConfirmationRequest],
    names: Mapping[int, str],
    sender: tuple[str, str],
    language: str,
) -> str:
    """Write letters as one page to print, a sheet each.

    Args:
        sender: name of the co-op, and where answers by post go.
    """
    tr, (coop, contact) = Translator(language), sender
    sheets = []
    for letter in letters:
        code = book.format_code(letter)
        heading = _("Balance confirmation request", "balance confirmation")
        if len(letter.written) > 1:
            heading = _("Balance confirmation request (reminder)", "balance confirmation")
        lines = [
            tr("To member {n} {name}", n=letter.member, name=names.get(letter.member, "")),
            tr(
                "I am auditing the accounts of {coop}. According to its records, your balances at the end of "
                "{day} were:",
                coop=coop,
                day=book.day,
            ),
        ]
        rows = [
            f"<tr><td>{escape(tr(label))}<td>{escape(letter.amounts[name])}"
            for name, label in _LABELS.items()
            if name in letter.amounts
        ]
        by_post = tr(
            "Alternatively, tick one box, sign this sheet and send it directly to me, not to the co-op: "
            "{contact}",
            contact=contact,
        )
        sheets.append(
            f"<section><h1>{tr(heading)}</h1>{''.join(f'<p>{escape(line)}' for line in lines)}"
            f"<table>{''.join(rows)}</table>"
            f"<p>☐ {tr('These balances are correct:')} <code>coop audit confirm {code}</code>"
            f"<p>☐ {tr('These balances are not correct:')} <code>coop audit dispute "
            f"{code}</code>"
            f"<p>{escape(by_post)}</section>"
        )
    head = f'<!doctype html><html lang="{escape(language)}"><meta charset="utf-8"><style>{_STYLE}</style>'
    return "\n".join([f"{head}<title>{escape(coop)}</title>", *sheets, ""])
