"""Write an annual report and its proofs to files."""

from pathlib import Path
from typing import Final, NamedTuple

import msgspec

from node.backoffice.annual_report.build import make_basis, prove_records, state_year_ends
from node.backoffice.annual_report.proofs import Proofs, find_proofs_file, render_report
from node.backoffice.annual_report.render import Sheet
from node.backoffice.risk.budget import load_budget
from node.backoffice.risk.day_balances import Books
from node.backoffice.risk.portfolio import CurrentLoans
from node.client.json_values import to_hex
from node.common.config import VERSION, Config
from node.common.errors import OperationError, disk_errors
from node.common.files import write_private
from node.common.i18n.message import Message, _
from node.common.parsing import BadInput, fold_name
from node.store.store import Store
from protocol import codec
from protocol.contracts.assets.records import ASSETS
from protocol.sync.snapshot import Seal

_NOT_WRITTEN: Final = _("No report was written.")


class WrittenReport(NamedTuple):
    """A report that was written from the state at a height.

    Args:
        has_few_savers: the file of proofs reveals the savings of a group of fewer than 5 members.
    """

    sheet: Sheet
    proofs_file: Path
    height: int
    has_few_savers: bool


def write_annual_report(
    config: Config,
    year: int,
    out: Path,
    currency: str,
    budget: Path | None = None,
    *,
    language: str,
    is_private: bool = False,
) -> WrittenReport:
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
            proofs = _make_proofs(config, books, _find_asset(books, currency), year, budget, language)
            header = store.header(state.height)
    finally:
        store.close()
    assert header is not None, "a year has ended, so there is a block"
    if proofs.basis.has_few_savers and not is_private:
        raise _refuse_few_savers()
    sheet, html = render_report(proofs, books.genesis, header)
    beside = find_proofs_file(out)
    with disk_errors("export.disk", _("write the report")):
        write = write_private if is_private else Path.write_bytes
        write(beside, msgspec.json.encode(proofs))
        write(out, html.encode())
    return WrittenReport(sheet, beside, header.height, proofs.basis.has_few_savers)


def _make_proofs(
    config: Config, books: Books, asset: int, year: int, budget: Path | None, language: str
) -> Proofs:
    stated = state_year_ends(books, asset, year, CurrentLoans(asset).catch_up(books))
    basis = make_basis(books, asset, year, stated, load_budget(books.view, config.home, asset, year, budget))
    with books.store.sound() as chain:
        header = chain.header(books.state.height)
        assert header is not None, "a year has ended, so there is a block"
        certificate = chain.certificate(header)[0]
        seals = [_encode_seal(chain.seal(number)) for number in range(1, header.epoch + 1)]
    return Proofs(
        "coop-report/1",
        VERSION,
        config.page_name or books.genesis.name,
        language,
        "mutual" if config.chinese_words == "mutual" else "licensed",
        basis,
        to_hex(header.encode()),
        to_hex(certificate.encode()),
        seals,
        prove_records(books, basis),
    )


def _encode_seal(seal: Seal) -> tuple[str, str, str]:
    record = codec.encode(seal.record.to_value())
    return to_hex(seal.header.encode()), to_hex(seal.certificate.encode()), to_hex(record)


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
