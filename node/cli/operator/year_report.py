"""`coopd year report`: the annual report as a page to print, and its proofs beside it."""

from pathlib import Path
from typing import Final

import msgspec
from msgspec.structs import astuple

from node.backoffice.annual_report.build import make_basis, prove_records, state_year_ends
from node.backoffice.annual_report.proofs import Proofs, find_proofs_file, render_report
from node.backoffice.risk.budget import load_budget
from node.backoffice.risk.day_balances import Books
from node.backoffice.risk.portfolio import CurrentLoans
from node.cli.session import session, tr
from node.client.json_values import to_hex
from node.common.config import VERSION, Config, load
from node.common.errors import OperationError, disk_errors
from node.common.i18n.message import Message, _
from node.common.parsing import BadInput, fold_name, read_number
from node.gateway.methods.epochs import seal_form
from node.store.store import Store
from protocol.contracts.assets.records import ASSETS

_NOT_WRITTEN: Final = _("No report was written.")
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
    write_annual_report(load(session.home), number, out, currency, budget, is_private=private)


def write_annual_report(
    config: Config,
    year: int,
    out: Path,
    currency: str,
    budget: Path | None = None,
    *,
    is_private: bool = False,
) -> None:
    """Write both files from the database of a stopped or running node.

    Raises:
        OperationError: report.no_year, report.few_savers, export.disk; a name that cannot be used; those of
            store and budget.
    """
    if out.suffix.lower() not in (".html", ".htm"):
        raise _not_written(
            _("{out} is not the name of an HTML file.", out=out),
            _("use a name that ends in .html"),
        )
    store = Store.open(config.store_path, readonly=True)
    try:
        with store.view() as state:
            books = Books(store, state)
            proofs = _make_proofs(config, books, _find_asset(books, currency), year, budget)
            header = store.header(state.height)
    finally:
        store.close()
    assert header is not None, "a year has ended, so there is a block"
    if proofs.basis.has_few_savers and not is_private:
        raise _refuse_few_savers()
    sheet, html = render_report(proofs, books.genesis, header)
    beside = find_proofs_file(out)
    with disk_errors("export.disk", _("write the report")):
        beside.write_bytes(msgspec.json.encode(proofs))
        out.write_bytes(html.encode())
    done = tr(
        _KEEP_PROOFS if proofs.basis.has_few_savers else _HAND_OUT,
        title=sheet.title,
        out=out,
        name=out.name,
        beside=beside,
    )
    session.terminal.show(
        {"file": str(out), "proofs": str(beside), "height": header.height, "closed": not sheet.draft},
        f"{done}\n{sheet.draft}",
    )


def _make_proofs(config: Config, books: Books, asset: int, year: int, budget: Path | None) -> Proofs:
    stated = state_year_ends(books, asset, year, CurrentLoans(asset).catch_up(books))
    basis = make_basis(books, asset, year, stated, load_budget(books.view, config.home, asset, year, budget))
    with books.store.sound() as chain:
        header = chain.header(books.state.height)
        assert header is not None, "a year has ended, so there is a block"
        certificate = chain.certificate(header)[0]
        seals = [astuple(seal_form(chain.seal(number))) for number in range(1, header.epoch + 1)]
    return Proofs(
        "coop-report/1",
        VERSION,
        config.page_name or books.genesis.name,
        session.terminal.language,
        "mutual" if config.chinese_words == "mutual" else "licensed",
        basis,
        to_hex(header.encode()),
        to_hex(certificate.encode()),
        seals,
        prove_records(books, basis),
    )


def _find_asset(books: Books, currency: str) -> int:
    numbers: dict[str, int] = {row.symbol: ASSETS.parts(key)[0] for key, row in ASSETS.scan(books.view)}
    for symbol, number in numbers.items():
        if not currency or fold_name(symbol) == fold_name(currency):
            return number
    raise _not_written(
        _("there is no currency {text!r}.", text=currency[:20]),
        _("use {names}", names=", ".join(numbers)),
    )


def _refuse_few_savers() -> OperationError:
    return OperationError(
        "report.few_savers",
        _NOT_WRITTEN,
        _("its proofs would reveal the savings or term deposits of a group of fewer than 5 members."),
        _("add --private; give the report to everyone, but share the proofs only if those members agree"),
    )


def _not_written(why: Message, do: Message) -> BadInput:
    return BadInput("cli.usage", _NOT_WRITTEN, why, do)
