"""`coopd audit`: samples and letters on a reader's machine; pack, log and secrets on a node's.

What they do is loaded when they run.
"""

from pathlib import Path
from typing import Annotated, Literal

from cyclopts import App, Parameter

from node.cli.operator.audit_options import ReaderOptions

audit_app = App(name="audit", help="Samples, letters to members, and reports for regulators.")


@audit_app.command
def seed(
    of: Literal["loans", "savings", "shares", "balances"],
    size: int,
    /,
    *,
    by: Literal["number", "amount"] = "number",
    day: str = "",
    reader: ReaderOptions | None = None,
) -> None:
    """Draw a secret, and put its digest on record with what you will sample.

    Args:
        of: What to sample.
        size: How many to draw.
        by: Each row as likely as any other, or each unit of money.
        day: As this day ended; today, or the last day of your engagement, without it.
    """
    from node.cli.operator.audit_samples import put_seed

    put_seed(reader or ReaderOptions(), of, size, by_amount=by == "amount", day=day)


@audit_app.command
def sample(*, out: Path, secret: str = "", currency: str = "", reader: ReaderOptions | None = None) -> None:
    """Draw the sample of your newest secret, or draw somebody's again.

    Args:
        out: File for the sample.
        secret: That an auditor has told you, as 0x-hex.
        currency: Its symbol, when there are several.
    """
    from node.cli.operator.audit_samples import draw_sample

    draw_sample(reader or ReaderOptions(), out, secret, currency)


@audit_app.command
def letters(
    sample: Path,
    /,
    *,
    contact: str = "",
    day: str = "",
    agrees: Annotated[list[int] | None, Parameter(negative=())] = None,
    differs: Annotated[list[int] | None, Parameter(negative=())] = None,
    reader: ReaderOptions | None = None,
) -> None:
    """Write a letter to each member of a sample. Again: show the answers, and write second letters.

    Args:
        sample: File of the sample; letters and their list are written beside it.
        contact: Where answers by post go.
        day: Of the balances; that of the sample without it.
        agrees: Number of a member who has agreed by post.
        differs: Number of a member who has objected by post; it becomes a finding.
    """
    from node.cli.operator.audit_letters import write_letters

    write_letters(reader or ReaderOptions(), sample, contact, day, agrees or [], differs or [])


@audit_app.command
def pack(engagement: int, /, *, until: str, out: Path, currency: str = "") -> None:
    """Seal the reports of a quarter in one file for a regulator, from a stopped or running node.

    Args:
        engagement: Number: see coop audit engagements.
        until: Last day; the reports begin with its calendar quarter.
        out: File to write.
        currency: Its symbol, when there are several.
    """
    from node.cli.operator.audit_pack import write_pack

    write_pack(engagement, until, out, currency)


@audit_app.command
def log() -> None:
    """List the days on which readers read at this node, and check each day's log against its record."""
    from node.cli.operator.audit_files import check_log

    check_log()


@audit_app.command
def forget(year: int, /) -> None:
    """Destroy the secret by which members had their numbers in a year's lists, once these need not be kept.

    Args:
        year: Such as 2026.
    """
    from node.cli.operator.audit_files import forget_year

    forget_year(year)
