"""`coopd audit`: samples and confirmations on an auditor's machine; reports, logs and secrets on a node."""

from pathlib import Path
from typing import Annotated, Final, Literal

import msgspec
from cyclopts import App, Parameter

from node.backoffice.audit.confirmation_rounds import update_confirmations
from node.backoffice.audit.confirmations import ConfirmationList
from node.backoffice.audit.pack import write_pack
from node.backoffice.audit.samples import Sample, draw_sample, record_seed
from node.backoffice.audit.sampling import SAMPLE_ROWS_MAX
from node.cli.operator.audit_access import AuditorOptions, open_auditor
from node.cli.operator.audit_files import check_log, forget_year
from node.cli.operator.target_node import find_place
from node.cli.session import session, tr
from node.client.json_values import to_hex
from node.common.amounts import format_amount
from node.common.i18n.columns import line_up
from node.common.i18n.message import _
from node.common.parsing import read_number

_ANSWERS: Final = {
    "agrees": _("agrees", "reply to a balance confirmation"),
    "differs": _("differs", "reply to a balance confirmation"),
    "silent": _("silent", "reply to a balance confirmation"),
}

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
    reader: AuditorOptions | None = None,
) -> None:
    """Generate a secret seed, and record its hash and the sampling parameters on the ledger.

    Args:
        of: What to sample.
        size: Sample size.
        by: Sampling method: give an equal chance to each record, or to each monetary unit.
        day: Sample as at the end of this day. Default: today, or the last day of your engagement.
    """
    size = read_number(size, 1, SAMPLE_ROWS_MAX, "SIZE")
    recorded = record_seed(
        open_auditor(reader or AuditorOptions()), of, size, by_amount=by == "amount", day=day
    )
    session.terminal.show(
        {"commitment": to_hex(recorded.commitment), "height": recorded.height},
        tr(
            "The secret was recorded in block {height:,}. After the next block, run: coopd audit sample "
            "--out FILE",
            height=recorded.height,
        ),
    )


@audit_app.command
def sample(*, out: Path, secret: str = "", currency: str = "", reader: AuditorOptions | None = None) -> None:
    """Draw the sample for your latest secret, or reproduce another auditor's sample.

    Args:
        out: File to write the sample to.
        secret: Secret that an auditor has disclosed to you, as 0x-hex.
        currency: Currency symbol, if there are several currencies.
    """
    drawn = draw_sample(open_auditor(reader or AuditorOptions()), out, secret, currency)
    session.terminal.show(msgspec.to_builtins(drawn.sample), _describe_sample(*drawn))


def _describe_sample(sample: Sample, decimals: int) -> str:
    lines = [
        (
            str(one.row),
            tr("member {n}", n=one.member),
            format_amount(int(one.amount), decimals, sample.currency),
        )
        for one in sample.rows
    ]
    summary = tr(
        "{count:,} of {population:,} sampled as at {day}, using secret {place} of {seeds} for engagement "
        "{engagement}.\nAnyone with access to these records can draw the same sample: coopd audit sample "
        "--out FILE --secret {secret}",
        **msgspec.structs.asdict(sample) | {"seeds": len(sample.seeds)},
        count=len(sample.rows),
        place=sample.seeds.index(sample.commitment) + 1,
    )
    return "\n".join(filter(None, (line_up(lines, right=(0, 2)), summary)))


@audit_app.command(name="confirmations")
def letters(
    sample: Path,
    /,
    *,
    contact: str = "",
    day: str = "",
    agrees: Annotated[list[int] | None, Parameter(negative=())] = None,
    differs: Annotated[list[int] | None, Parameter(negative=())] = None,
    reader: AuditorOptions | None = None,
) -> None:
    """Write balance confirmation requests for a sample; run it again for replies and second requests.

    Args:
        sample: Sample file; the requests and a list of them are written next to it.
        contact: Address for replies by post.
        day: Date of the balances. Default: the date of the sample.
        agrees: Number of a member who has confirmed the balances by post.
        differs: Number of a member who has disputed the balances by post; this raises a finding.
    """
    done = update_confirmations(
        open_auditor(reader or AuditorOptions()),
        sample,
        contact=contact,
        day=day,
        agrees=agrees or [],
        differs=differs or [],
        language=session.terminal.language,
    )
    _show_confirmations(*done)


def _show_confirmations(book: ConfirmationList, written: int, printed: Path | None) -> None:
    lines = [
        (
            tr("member {n}", n=one.member),
            book.format_code(one),
            tr(_ANSWERS[one.answer]),
        )
        for one in book.letters
    ]
    said = [line_up(lines)]
    if printed:
        said.append(
            tr("Balance confirmation requests to print: {count}, in {file}", count=written, file=printed)
        )
    rows = [
        {"member": one.member, "code": book.format_code(one), "answer": one.answer} for one in book.letters
    ]
    session.terminal.show(
        {"letters": rows, "written": written, "file": printed and str(printed)}, "\n".join(said)
    )


@audit_app.command
def pack(engagement: int, /, *, until: str, out: Path, currency: str = "") -> None:
    """Write a quarter's reports to one encrypted file for a regulator, from a stopped or running node.

    Args:
        engagement: Engagement number; see coop audit engagements.
        until: Last day covered; the reports start at the beginning of its calendar quarter.
        out: File to write.
        currency: Currency symbol, if there are several currencies.
    """
    names = write_pack(find_place().configs[0], engagement, until, out, currency, session.terminal.language)
    session.terminal.show(
        {"file": str(out), "reports": names},
        tr(
            "Reports encrypted: {count}. The auditor can open them with: coop audit open {file} reports.zip",
            count=len(names),
            file=out,
        ),
    )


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
