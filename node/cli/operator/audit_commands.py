"""`coopd audit`: samples and confirmations on an auditor's machine; reports, logs and secrets on a node."""

from pathlib import Path
from typing import Annotated, Literal

from cyclopts import App, Parameter

from node.cli.operator.audit_confirmations import write_letters
from node.cli.operator.audit_files import check_log, forget_year
from node.cli.operator.audit_options import ReaderOptions
from node.cli.operator.audit_pack import write_pack
from node.cli.operator.audit_samples import generate_sample, put_seed

audit_app = App(
    name="audit", help="Draw audit samples, request balance confirmations and prepare reports for regulators."
)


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
    """Generate a secret seed, and record its hash and the sampling parameters on the ledger.

    Args:
        of: What to sample.
        size: Sample size.
        by: Sampling method: give an equal chance to each record, or to each monetary unit.
        day: Sample as at the end of this day. Default: today, or the last day of your engagement.
    """
    put_seed(reader or ReaderOptions(), of, size, by_amount=by == "amount", day=day)


@audit_app.command
def sample(*, out: Path, secret: str = "", currency: str = "", reader: ReaderOptions | None = None) -> None:
    """Draw the sample for your latest secret, or reproduce another auditor's sample.

    Args:
        out: File to write the sample to.
        secret: Secret that an auditor has disclosed to you, as 0x-hex.
        currency: Currency symbol, if there are several currencies.
    """
    generate_sample(reader or ReaderOptions(), out, secret, currency)


@audit_app.command(name="confirmations")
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
    """Write balance confirmation requests for a sample; run it again for replies and second requests.

    Args:
        sample: Sample file; the requests and a list of them are written next to it.
        contact: Address for replies by post.
        day: Date of the balances. Default: the date of the sample.
        agrees: Number of a member who has confirmed the balances by post.
        differs: Number of a member who has disputed the balances by post; this raises a finding.
    """
    write_letters(reader or ReaderOptions(), sample, contact, day, agrees or [], differs or [])


@audit_app.command
def pack(engagement: int, /, *, until: str, out: Path, currency: str = "") -> None:
    """Write a quarter's reports to one encrypted file for a regulator, from a stopped or running node.

    Args:
        engagement: Engagement number; see coop audit engagements.
        until: Last day covered; the reports start at the beginning of its calendar quarter.
        out: File to write.
        currency: Currency symbol, if there are several currencies.
    """
    write_pack(engagement, until, out, currency)


@audit_app.command
def log() -> None:
    """List the days of auditor access on this node, and verify each day's log against its ledger record."""
    check_log()


@audit_app.command(name="erase-pseudonyms")
def forget(year: int, /) -> None:
    """Destroy the secret behind a year's member pseudonyms, once that year's lists need not be retained.

    Args:
        year: Year, such as 2026.
    """
    forget_year(year)
