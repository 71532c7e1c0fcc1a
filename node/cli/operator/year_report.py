"""`coopd year report`: the annual report as a page to print, and its proofs beside it."""

from pathlib import Path
from typing import Final

from node.backoffice.annual_report.publish import write_annual_report
from node.cli.operator.target_node import find_place
from node.cli.session import session, tr
from node.common.i18n.message import _
from node.common.parsing import read_number

_HAND_OUT: Final = _(
    "{title} was written to {out}, and its proofs to {beside}. Distribute both; members can check them with: "
    "coop verify report {name}"
)
_KEEP_PROOFS: Final = _(
    "{title} was written to {out}, and anyone may read it. {beside} reveals the savings of a group of fewer "
    "than 5 members: distribute it only if they agree."
)


def report(
    year: str, /, *, out: Path, currency: str = "", budget: Path | None = None, private: bool = False
) -> None:
    """Write the annual report as a printable page in the language set by --lang, with its proofs next to it.

    Args:
        year: A business year that has ended, such as 2026.
        out: File to write, such as report.html; the proofs go into report.proofs.
        currency: Currency symbol. Default: the co-op's first currency.
        budget: File with the budgeted income. Default: budget-YEAR.toml in the data directory, if it exists.
        private: Write the proofs even if they disclose the savings of fewer than 5 members.
    """
    number = read_number(year, 1970, 9_999)
    sheet, beside, height, has_few_savers = write_annual_report(
        find_place().configs[0],
        number,
        out,
        currency,
        budget,
        language=session.terminal.language,
        is_private=private,
    )
    done = tr(
        _KEEP_PROOFS if has_few_savers else _HAND_OUT,
        title=sheet.title,
        out=out,
        name=out.name,
        beside=beside,
    )
    session.terminal.show(
        {"file": str(out), "proofs": str(beside), "height": height, "closed": not sheet.draft},
        f"{done}\n{sheet.draft}",
    )
