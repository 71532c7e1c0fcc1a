"""`coop verify report`: hold an annual report against its proofs, without a network."""

from pathlib import Path
from typing import TYPE_CHECKING

from node.cli.member.member_session import session, tr
from node.client.verify.epochs import Seal, parse_proof
from node.common.config import VERSION
from node.common.failure import Failure
from node.common.i18n.message import _

if TYPE_CHECKING:
    from node.backoffice.annual_report.proofs import WrongLine, WrongNumber


def verify_report(report: Path, /, *, proofs: Path | None = None, accept_raft: bool = False) -> None:
    """Verify each figure shown in an annual report against the signed ledger, on this machine.

    Args:
        report: Report file, such as report.html.
        proofs: File with the report's proofs. Default: report.proofs next to the report.
        accept_raft: Accept that the chain has switched back from BFT to Raft.
    """
    from node.backoffice.annual_report import proofs as files
    from node.backoffice.annual_report.sections import NOTHING, STATED
    from node.common.parsing import read_json_file, read_text_file

    shown = read_text_file(report, files.FILE_BYTES_MAX)
    given = read_json_file(proofs or files.find_proofs_file(report), files.Proofs, files.FILE_BYTES_MAX)
    home, final = session.home, parse_proof(given.header, given.certificate)
    epochs = home.epochs()
    epochs.follow([Seal(*seal) for seal in given.seals])
    if accept_raft:
        epochs.accept_raft()
    record = epochs.check(final).record
    sheet, proven = files.render_report(given, home.chain().genesis, final.header)
    if difference := files.find_difference(shown, sheet, proven):
        raise _refuse(difference, given.program)
    home.save_epochs(epochs)
    rows = [row for section in sheet.sections for row in section.rows]
    stated = [row.mark for row in rows if row.label.endswith(STATED)]
    count = sum(cell != NOTHING for row in rows if row.mark not in stated for cell in row.cells)
    signers = [record.validators[at].operator for at in final.certificate.signer_indexes()]
    comma = tr(", ")
    unproven = tr("Not verified, and marked {sign}: {marks}", sign=STATED, marks=comma.join(stated))
    lines = [
        tr(
            "The report for {year} agrees with the books: {count} figures are verified.",
            year=sheet.year,
            count=count,
        ),
        tr(
            "Block {height:,} is final: {n} of {all} operators signed it: {who}",
            height=final.header.height,
            n=len(signers),
            all=len(record.validators),
            who=comma.join(signers),
        ),
        *([unproven] if stated else []),
        *map(session.terminal.translate, epochs.explain_trust(record.number)),
    ]
    value = {"valid": True, "year": sheet.year, "height": final.header.height, "signers": signers}
    session.terminal.show({**value, "proven": count, "stated": stated}, "\n".join(lines))


def _refuse(difference: "WrongNumber | WrongLine", program: str) -> Failure:
    from node.backoffice.annual_report.proofs import WrongNumber

    do = _("ask for the originals of both files again; if the problem persists, tell the supervisors")
    if program != VERSION:
        do = _("check it with version {program}, which produced it, or ask for a new report", program=program)
    if isinstance(difference, WrongNumber):
        what = _("Figure {mark} does not agree with the books.", mark=difference.mark)
        why = _(
            "{place}: the page has {shown}, the books have {proven}.",
            place=" · ".join(filter(None, (difference.label, difference.head))),
            shown=difference.shown or _("nothing", "in a cell of the annual report"),
            proven=difference.proven,
        )
    else:
        what = _("The page does not match the one generated from the books.")
        why = _("line {one.line} has {one.shown!r} instead of {one.proven!r}.", one=difference)
    return Failure(what, why, do, "report.differs")
