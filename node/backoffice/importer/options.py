"""The settings of an import, taken from options, a file or the founded co-op."""

from collections.abc import Callable
from dataclasses import dataclass, replace
from datetime import date
from pathlib import Path

from node.backoffice.founding.cards import BOARD, OFFICER
from node.backoffice.founding.genesis import CARDS_FOLDER, FOUNDING_FOLDER
from node.backoffice.founding.locale_defaults import usual_decimals
from node.backoffice.importer.chain_facts import fetch_facts
from node.backoffice.importer.connection import Gateways
from node.backoffice.importer.parsing.answers_file import list_answered_cards
from node.backoffice.importer.parsing.context import (
    Known,
    find_cut_over,
    load_known,
    make_terms,
    read_genesis,
)
from node.backoffice.importer.source_data import ImportOptions
from node.common.errors import OperationError
from node.common.failure import Exit, Failure
from node.common.i18n.message import Message, _, verbatim
from node.common.parsing import parse_amount, parse_date, read_number
from protocol.params import ASSET_DECIMALS_MAX


@dataclass(frozen=True)
class GivenOptions:
    """Options of every command that reads a folder.

    Args:
        cut_over: Last day of the existing records. Default: the date in answers.toml or in the files.
        currency: Currency, such as KES. This and the options below default to the co-op's own values.
        decimals: Number of decimal places of the currency.
        share_price: As in 500.00.
        savings: Name of a savings product; repeat for each product.
        loans: Name of a loan product; repeat for each product.
        funds: Name of a fund; repeat for each fund.
        cards: Name on the key card of a founding board member or officer; repeat for each person.
        given: JSON file that provides all these values, so that no node is needed.
    """

    cut_over: str | None = None
    currency: str | None = None
    decimals: int | None = None
    share_price: str | None = None
    savings: tuple[str, ...] = ()
    loans: tuple[str, ...] = ()
    funds: tuple[str, ...] = ()
    cards: tuple[str, ...] = ()
    given: Path | None = None


def resolve_options(
    folder: Path,
    options: GivenOptions,
    chain: Gateways | None,
    notify: Callable[[Message], None] = lambda source: None,
) -> ImportOptions:
    """Return the settings with which the files of a folder are read.

    Args:
        chain: supplies the values that the options leave out, unless these name a file of values.
        notify: is told where the cut-over date was found, if it was not given.

    Raises:
        Failure: the currency or the price of a share is said nowhere.
        OperationError: an option or a file cannot be read, or no cut-over day is known.
    """

    day = None if options.cut_over is None else parse_date(options.cut_over)
    asset = options.currency.strip().upper() if options.currency else None
    decimals = (
        None
        if options.decimals is None
        else read_number(options.decimals, 0, ASSET_DECIMALS_MAX, "--decimals")
    )
    said = Known(day, asset, decimals, None, options.savings, options.loans, options.funds, options.cards)
    known = said.over(load_known(options.given) if options.given else _fetch_coop(chain, asset))
    if known.asset is None:
        raise _not_given(verbatim("--currency"))
    decimals = usual_decimals(known.asset) if known.decimals is None else known.decimals
    par = (
        known.share_par
        if options.share_price is None
        else parse_amount(options.share_price, decimals, known.asset)
    )
    if par is None:
        raise _not_given(verbatim("--share-price"))
    if (day := known.cut_over) is None:
        day, source = find_cut_over(folder, date.today())
        notify(source)
    cards = known.cards or list_answered_cards(folder)
    return ImportOptions(
        day,
        known.asset,
        decimals,
        par,
        known.savings_products,
        known.loan_products,
        known.funds,
        cards,
        known.loan_terms,
    )


def find_only(options: GivenOptions) -> str | None:
    """Return the one kind that the file of --given says to read."""

    return load_known(options.given).only if options.given else None


def _fetch_coop(chain: Gateways | None, asset: str | None) -> Known:
    """Return what the co-op of this node has in a currency: as its chain says, else as it was founded."""

    if chain is None:
        return Known()
    try:
        known = _fetch_from_chain(chain, asset)
    except OperationError:
        known = read_genesis(chain.genesis)
        if asset not in (None, known.asset):
            return Known()
    cards = chain.config.home / FOUNDING_FOLDER / CARDS_FOLDER
    names = {
        path.name.partition(".")[0]
        for purpose in (BOARD, OFFICER)
        for path in cards.glob(f"*.{purpose}.toml")
    }
    return replace(known, cards=tuple(sorted(names)))


def _fetch_from_chain(chain: Gateways, asset: str | None) -> Known:

    facts = fetch_facts(chain, asset)
    products = [
        row for row in chain.call("lending_products")["value"] if int(row["product"]) in facts.loans.values()
    ]
    return Known(
        asset=facts.currency.symbol,
        decimals=facts.currency.decimals,
        share_par=facts.share_par or None,
        savings_products=tuple(facts.savings),
        loan_products=tuple(facts.loans),
        funds=tuple(facts.funds),
        loan_terms=tuple(
            make_terms(row["name"], int(row["ratePpm"]), int(row["method"])) for row in products
        ),
    )


def _not_given(option: Message) -> Failure:
    return Failure(
        _("The existing records cannot be read yet."),
        _("no co-op has been founded here, and {option} was not given.", option=option),
        _("found the co-op first: coopd found; or add --currency KES --share-price 500.00, or --given FILE"),
        "books.given",
        Exit.USAGE,
    )
