"""`coopd audit log` and `coopd audit erase-pseudonyms`: what a node's folder keeps for audits."""

from contextlib import closing

from node.backoffice.audit.access_log import KIND, ReadLog
from node.backoffice.disclosure import find_year_secret
from node.cli.operator.target_node import find_place
from node.cli.session import session, tr
from node.common.errors import disk_errors
from node.common.failure import Exit, Failure
from node.common.files import write_over
from node.common.i18n.columns import line_up
from node.common.i18n.message import _
from node.common.parsing import digest_file
from node.store.store import Store
from protocol.contracts.documents import BY_COMMITMENT, DOCUMENTS
from protocol.vm.view import View


def check_log() -> None:
    """Show each day of the readers' log, and whether the chain has its digest."""
    config = find_place().configs[0]
    log, rows = ReadLog(config.home), []
    with closing(Store.open(config.store_path, readonly=True)) as store, store.view() as state:
        for day in log.list_days():
            found = DOCUMENTS.page(View(state), BY_COMMITMENT, digest_file(log.find_file(day)))
            is_on_record = any(row.kind == KIND.format(day=day) for _, row in found)
            rows.append({"day": day, "calls": sum(1 for _ in log.walk(day)), "isOnRecord": is_on_record})
    lines = [
        (
            str(row["day"]),
            tr("requests: {calls:,}", **row),
            tr("recorded on the ledger")
            if row["isOnRecord"]
            else tr("not recorded on the ledger: too recent, or altered"),
        )
        for row in rows
    ]
    session.terminal.show(rows, line_up(lines) or tr("No auditor has accessed the books on this node."))


def forget_year(year: int) -> None:
    """Destroy the secret of a year; an empty file stays, so that no new one is drawn unnoticed."""
    file = find_year_secret(find_place().configs[0].home, year)
    if not file.exists():
        raise Failure(
            _("Nothing was erased."),
            _("{path} is missing.", path=file),
            _("check the year and --home"),
            "cli.nothing",
            Exit.USAGE,
        )
    session.terminal.confirm(
        _(
            "Nobody will be able to identify members from their annual pseudonyms for {year}. Destroy the "
            "secret?",
            year=year,
        )
    )
    with disk_errors("privacy.disk", _("destroy the year's pseudonym secret")):
        write_over(file, b"")
    session.terminal.show(
        {"destroyed": year},
        tr("The pseudonym secret for {year} has been destroyed.", year=year),
    )
