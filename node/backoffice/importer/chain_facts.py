"""What a chain has already, as far as an opening book refers to it: currency, products, funds and numbers."""

from dataclasses import dataclass, field
from typing import Any, NamedTuple

from node.backoffice.importer.ports import Chain
from node.backoffice.terms.context import KINDS, Coop, Currency
from node.common.errors import OperationError
from node.common.i18n.message import Message, _
from protocol.addresses import parse_address
from protocol.contracts import opening
from protocol.contracts.savings.records import ProductKind
from protocol.contracts.treasury.account_names import NAMED_CLASSES
from protocol.contracts.treasury.rules import TreasuryRules
from protocol.contracts.treasury.years import Calendar
from protocol.params import QUERY_ITEMS_MAX
from protocol.types import Address
from protocol.vm.contract import Versions


class SavingsProduct(NamedTuple):
    """A savings product; `term_days` is 0 unless it is one of term deposits."""

    number: int
    term_days: int


@dataclass(frozen=True, slots=True)
class CoopFacts:
    """What there is in one currency; products and funds by name.

    Args:
        share_class: number of the class of member shares; 0: there is none.
        collection_days: by loan product, the days late from which the chain collects or charges off.
        newest: the highest numbers that were given.
        account_names: by class, the number of each named account; empty if the chain cannot name accounts.
    """

    currency: Currency
    share_class: int
    share_par: int
    savings: dict[str, SavingsProduct]
    loans: dict[str, int]
    collection_days: dict[str, int]
    funds: dict[str, int]
    custodians: tuple[Address, ...]
    cashiers: tuple[Address, ...]
    newest: opening.Newest
    calendar: Calendar
    versions: Versions = ()
    account_names: dict[int, dict[str, int]] = field(default_factory=dict)

    def make_coop(self) -> Coop:
        """Return what the table of a new product can name."""
        savings = {name: product.number for name, product in self.savings.items()}
        return Coop(
            KINDS[1], (self.currency,), self.share_par, self.funds, savings=savings, versions=self.versions
        )


def fetch_facts(chain: Chain, symbol: str | None = None) -> CoopFacts:
    """Ask a chain about a currency; without a symbol, about its first one.

    Raises:
        OperationError: books.chain, or no gateway answers.
    """
    versions = {int(one["contract"]): int(one["version"]) for one in chain.call("registry_versions")["value"]}
    if opening.CONTRACT.id not in versions:
        raise refuse_chain(
            _("it does not run the contract opening."),
            _("adopt the contract upgrades first: coopd contract upgrades"),
        )
    assets = [row for row in _fetch_pages(chain, "assets_assets", "asset") if symbol in (None, row["symbol"])]
    if not assets:
        raise refuse_chain(
            _("it has no currency {symbol}.", symbol=symbol or "-"),
            _("import the records in the co-op's currency"),
        )
    currency = Currency(int(assets[0]["asset"]), assets[0]["symbol"], int(assets[0]["decimals"]))

    def own(rows: list[Any]) -> list[Any]:
        return [row for row in rows if int(row["asset"]) == currency.number]

    classes = [row for row in own(_fetch_pages(chain, "shares_classes", "class")) if row["membership"]]
    loans = sorted(own(chain.call("lending_products")["value"]), key=lambda row: row["isOpen"])
    custodians = [row["custodian"] for row in chain.call("assets_custodians", asset=currency.number)["value"]]
    cashiers = chain.call("assets_getCashiers", asset=currency.number)["items"]
    return CoopFacts(
        currency,
        int(classes[0]["class"]) if classes else 0,
        int(classes[0]["par"]) if classes else 0,
        {row["name"]: _read_savings(row) for row in own(chain.call("savings_products")["value"])},
        {row["name"]: int(row["product"]) for row in loans},  # An open one hides a closed one of its name.
        {row["name"]: min(filter(None, (row["enforceDays"], row["chargeOffDays"]))) for row in loans},
        {row["name"]: int(row["fund"]) for row in own(_fetch_pages(chain, "treasury_funds", "fund"))},
        tuple([parse_address(one)[1] for one in custodians]),
        tuple([parse_address(one)[1] for one in cashiers]),
        opening.Newest(**chain.call("opening_newest")["value"]),
        Calendar(int(chain.call("treasury_years", asset=currency.number)["value"]["firstMonth"])),
        tuple(sorted(versions.items())),
        _fetch_account_names(chain, currency.number) if TreasuryRules.among(versions).named_accounts else {},
    )


def refuse_chain(why: Message, do: Message) -> OperationError:
    """Return the error of a chain that cannot take books."""
    return OperationError(
        "books.chain",
        _("Existing records cannot be imported into this chain."),
        why,
        do,
    )


def _read_savings(row: dict[str, Any]) -> SavingsProduct:
    is_term = row["kind"] == ProductKind.FOR_A_TERM
    return SavingsProduct(int(row["product"]), int(row["termDays"]) if is_term else 0)


def _fetch_account_names(chain: Chain, asset: int) -> dict[int, dict[str, int]]:
    def fetch(ledger_class: int) -> list[Any]:
        return _fetch_pages(chain, "treasury_accountNames", "sub", **{"asset": asset, "class": ledger_class})

    return {one: {row["name"]: int(row["sub"]) for row in fetch(one)} for one in NAMED_CLASSES}


def _fetch_pages(chain: Chain, query: str, key: str, **params: int) -> list[Any]:
    rows = page = chain.call(query, after=0, **params)["value"]
    while len(page) == QUERY_ITEMS_MAX:
        page = chain.call(query, after=page[-1][key], **params)["value"]
        rows = rows + page
    return list(rows)
