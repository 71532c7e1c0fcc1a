"""The reports of a quarter that an engagement covers, encrypted for its auditor."""

import datetime
import io
import time
import zipfile
from contextlib import closing
from pathlib import Path
from typing import Final

from node.backoffice.accounting.formats import REPORTS
from node.backoffice.accounting.source import Options, Source, open_source, refuse
from node.backoffice.audit.access_log import Reading, ReadLog
from node.common.config import Config
from node.common.errors import disk_errors
from node.common.files import write_whole
from node.common.i18n.message import Translator, _
from node.common.i18n.vocabulary import choose_vocabulary
from node.common.journal.model import Days
from node.common.parsing import parse_date
from node.store.store import Store
from node.wallet.envelopes import seal_envelope
from protocol.addresses import format_address
from protocol.builtins import REGISTRY
from protocol.contracts.audit.readers import list_holding
from protocol.contracts.audit.records import ENGAGEMENTS, Scope, Terms
from protocol.contracts.documents import VIEW_KEYS
from protocol.money import date_from_days, days_from_date
from protocol.params import UINT32_MAX

_ALL_ROWS: Final = Scope.BOOKS | Scope.ACCOUNTS | Scope.LOANS
REPORT_SCOPES: Final = {
    "trial-balance": Scope.BOOKS,
    "results": Scope.BOOKS,
    "balance-sheet": Scope.BOOKS,
    "tax": Scope.ACCOUNTS,
    "control-accounts": Scope.BOOKS,
    "loans": Scope.LOANS,
    "late-loans": Scope.LOANS,
    "balances": Scope.ACCOUNTS | Scope.LOANS,
    "ledger": _ALL_ROWS,
    "journal": _ALL_ROWS,
}
"""What each report needs."""
_FORMS: Final = ("csv", "xlsx")


def write_pack(
    config: Config, engagement: int, until: str, out: Path, currency: str, language: str
) -> list[str]:
    """Record the access in the node's log and write the pack; returns the names of its reports."""
    choose_vocabulary(config.chinese_words)

    def read_quarter(today: str) -> Days:
        date = parse_date(until, datetime.date.fromisoformat(today)) if until else None
        last = Days.between(None, date).last or 0
        year, month, __ = date_from_days(last)
        return Days(days_from_date(year, month - (month - 1) % 3, 1), last)

    options = Options(config.home, currency)
    with (
        closing(Store.open(config.store_path, readonly=True)) as store,
        open_source(store, Translator(language), read_quarter, options) as source,
    ):
        now = max(int(time.time()), source.place.time)
        terms = _find_terms(source, engagement, now)
        key = VIEW_KEYS.get(source.books.view, VIEW_KEYS.key(terms.reader))
        if key is None:
            raise refuse(
                "pack.refused",
                _("the auditor has not published a view key."),
                _("ask them to run: coop memo publish"),
            )
        names = [name for name, scope in REPORT_SCOPES.items() if not scope & ~terms.scope]
        sealed = seal_envelope(_zip_reports(source, names), key.key)
        whose = tuple(source.members) if terms.scope & (Scope.ACCOUNTS | Scope.LOANS) else ()
        reading = Reading(now, format_address(terms.reader, source.place.hrp), engagement, "pack", whose)
        day = source.place.day(now)
    with disk_errors("export.disk", _("write the export")):
        ReadLog(config.home).append(day, reading)
        write_whole(out, sealed)
    return names


def _find_terms(source: Source, engagement: int, now: int) -> Terms:
    view = source.books.view
    row = ENGAGEMENTS.get(view, ENGAGEMENTS.key(engagement)) if 0 < engagement <= UINT32_MAX else None
    terms = dict(list_holding(REGISTRY, view, row.terms.reader, now)).get(engagement) if row else None
    if (
        terms
        and terms.scope & Scope.BOOKS
        and terms.first_day <= source.first_day <= source.last_day <= terms.last_day
    ):
        return terms
    raise refuse(
        "pack.refused",
        _("engagement {n} is not in force, or does not cover the books for this quarter.", n=engagement),
        _("see: coop audit engagements"),
    )


def _zip_reports(source: Source, names: list[str]) -> bytes:
    with io.BytesIO() as file:
        with zipfile.ZipFile(file, "w", zipfile.ZIP_DEFLATED) as archive:
            for name in names:
                for form in _FORMS:
                    archive.writestr(f"{name}.{form}", REPORTS[name][form](source).content)
        return file.getvalue()
