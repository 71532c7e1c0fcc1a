"""Read a co-op's current currencies, funds, products and types of votes from the chain."""

from collections.abc import Callable
from functools import cache, partial
from typing import Any, Final, NamedTuple

from node.backoffice.terms.all_forms import FORMS
from node.backoffice.terms.context import Coop, Currency, Existing
from node.client.arguments import CallParser
from node.client.json_values import camel, kind_value
from node.client.profile import Profile
from node.client.queries import query_all
from node.common.failure import Failure
from node.common.i18n.message import _
from protocol.addresses import format_address
from protocol.contracts.bank_links import BANK_ID
from protocol.contracts.charging.records import ID as CHARGES
from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.members.rules import MembersRules
from protocol.contracts.restrictions import CONTROLS_ID
from protocol.contracts.voting.secret_records import BallotKind
from protocol.types import Address
from protocol.vm.contract import Registry

KIND: Final = "sacco"
"""Whose templates count where none is named: a chain does not say of what kind its co-op is."""

Row = dict[str, Any]


class List(NamedTuple):
    """A query that lists things of a form.

    Args:
        key: field with the number of a thing.
        is_paged: the query takes the number after which it begins.
    """

    query: str
    key: str
    is_paged: bool = False


LISTS: Final = {
    "shares": List("shares_classes", "class", True),
    "savings": List("savings_products", "product"),
    "loan": List("lending_products", "product"),
    "charge": List("charges_inForce", "charge"),
    "employer": List("bank_employers", "employer"),
    "vote": List("voting_policies", "type"),
    "fund": List("treasury_funds", "fund", True),
    "account": List("bank_accounts", "account"),
}
"""Forms of which a co-op has several things, each with a name and a number."""


class Chain(NamedTuple):
    """What the terms are read from: a client, or a gateway's own state.

    Args:
        ask: returns the value of a query, which is named and answered as by JSON-RPC.
        ask_all: returns all pages of a query, given the key of its rows and what the first page begins after.
        find_asset: returns the currency that counts where none is named.
    """

    ask: Callable[..., Any]
    ask_all: Callable[[str, str, Any], list[Row]]
    hrp: str
    registry: Registry
    versions: dict[int, int]
    find_address: Callable[[str], Address]
    name_of: Callable[[Address], str]
    find_asset: Callable[[], int] = lambda: 1


def open_coop(words: CallParser) -> Coop:
    """Return what a table can name in the co-op that a client is connected to."""
    return read_coop(_connect(words))


def list_existing(form: str, words: CallParser) -> list[Row]:
    """List what the co-op has of a form, as the chain answers it."""
    return _list_existing(form, _connect(words))


def _connect(words: CallParser) -> Chain:
    return Chain(
        lambda method, **params: words.client.call(method, **params)["value"],
        partial(query_all, words.client),
        words.home.chain().hrp,
        words.contracts.load_registry(),
        words.contracts.fetch_versions(),
        partial(_find_address, words.home),
        partial(_name_address, words.home),
        lambda: words.asset().number,
    )


def read_coop(chain: Chain) -> Coop:
    """Return what a table can name in the co-op of this chain."""

    @cache
    def list_rows(form: str) -> list[Row]:
        return _list_existing(form, chain) if form in LISTS else []

    def number(form: str) -> dict[str, int]:
        return {str(row["name"]): int(row[LISTS[form].key]) for row in list_rows(form)}

    assets, classes = chain.ask_all("assets_assets", "asset", 0), list_rows("shares")
    return Coop(
        KIND,
        tuple([Currency(int(row["asset"]), str(row["symbol"]), int(row["decimals"])) for row in assets]),
        share_price=int(classes[0]["par"]) if classes else 0,
        funds=number("fund"),
        share_classes=number("shares"),
        votes=number("vote"),
        find_address=chain.find_address,
        name_of=chain.name_of,
        find_existing=lambda form, name: _find_existing(form, name, list_rows(form), chain),
        list_existing=lambda form: tuple(number(form)),
        registry=chain.registry,
        has_controls=CONTROLS_ID in chain.versions,
        savings=number("savings"),
        versions=tuple(sorted(chain.versions.items())),
    )


def _list_existing(form: str, chain: Chain) -> list[Row]:
    listed = LISTS[form]
    if listed.query.startswith("bank_") and BANK_ID not in chain.versions:
        return []
    if form == "charge":
        return list(chain.ask(listed.query)) if CHARGES in chain.versions else []
    if form == "employer" and BANK_ID not in chain.versions:
        return []
    if listed.is_paged:
        return chain.ask_all(listed.query, listed.key, 0 if form == "fund" else None)
    rows: list[Row] = chain.ask(listed.query)
    return rows


def _find_existing(form: str, wanted: str, rows: list[Row], chain: Chain) -> Existing | None:
    """Return what the co-op has of a form by name or number; None: nothing of that name."""
    if form in LISTS:
        key = LISTS[form].key
        same = [row for row in rows if wanted.casefold() in (str(row["name"]).casefold(), str(row[key]))]
        if not same:
            return None
        # A product that was replaced has the name of the new one, and is closed.
        row = max(same, key=lambda row: (row.get("isOpen", True), row[key]))
        return _read(form, int(row[key]), str(row["name"]), {**row, **_find_rest(form, row, chain)}, chain)
    query = _SINGLE.get(form)
    found = None if query is None else query(chain, wanted)
    return (
        None if found is None else _read(form, 0, "" if FORMS[form].known_by == "" else wanted, found, chain)
    )


def _find_rest(form: str, row: Row, chain: Chain) -> Row:
    """Return what the list of a form does not say."""
    if form == "savings":
        return {"rates": chain.ask("savings_rates", product=row["product"])[0]["rates"]}
    if form == "loan" and LendingRules.among(chain.versions).product_options:
        options: Row = chain.ask("lending_options", product=row["product"])
        is_optional = LendingRules.among(chain.versions).optional_set_off
        if is_optional and not chain.ask("lending_setOff", product=row["product"]):
            return {**options, "setOff": False}
        return options
    if form == "vote":
        rest: Row = chain.ask("voting_policy", type=row["type"])
        return rest
    return {}


def _read(form: str, number: int, name: str, row: Row, chain: Chain) -> Existing:
    """Return a row of the chain as the arguments that would make it."""
    called = FORMS[form].choose_method([key for key in FORMS[form].keys if camel(key.fields[0]) in row])
    contract, __, wanted = called.partition(".")
    method = next(one for one in chain.registry.by_name[contract].methods if one.name == wanted)
    values = [kind_value(f.kind, row[camel(f.name)], chain.hrp, f.name) for f in method.arguments]
    return Existing(number, name, tuple(values))


def _fetch_office(chain: Chain, name: str) -> Row | None:
    row = chain.ask("members_role", role=name)
    return None if row is None else {**row, "role": name}


def _fetch_cashier(chain: Chain, name: str) -> Row | None:
    try:
        asset, cashier = chain.find_asset(), format_address(chain.find_address(name), chain.hrp)
    except ValueError:
        return None
    row = chain.ask("assets_cashier", cashier=cashier, asset=asset)
    return None if row is None else {**row, "cashier": cashier, "asset": asset}


def _fetch_payments(chain: Chain, _: str) -> Row | None:
    asset = chain.find_asset()
    row = chain.ask("treasury_tiers", asset=asset)
    return None if row is None else {**row, "asset": asset}


def _fetch_ballot(chain: Chain, name: str) -> Row | None:
    found = _find_existing("vote", name, _list_existing("vote", chain), chain)
    if found is None:
        return None
    row = chain.ask("voting_secrecy", type=found.number)
    kind = BallotKind.NAMED if row is None else BallotKind.SECRET
    return {"type": found.number, "ballot": int(kind), "clerks": row["clerks"] if row else ""}


def _fetch_dormancy(chain: Chain, _: str) -> Row | None:
    if not MembersRules.among(chain.versions).dormancy:
        return None
    rule: Row = chain.ask("members_dormancyRule")
    return rule


_SINGLE: Final[dict[str, Callable[[Chain, str], Row | None]]] = {
    "office": _fetch_office,
    "ballot": _fetch_ballot,
    "cashier": _fetch_cashier,
    "payments": _fetch_payments,
    "admission": lambda chain, _: chain.ask("members_rules"),
    "dormancy": _fetch_dormancy,
    "security": lambda chain, _: chain.ask("security_limits"),
}
"""Queries of what a co-op has once, or for each name."""


def _find_address(home: Profile, name: str) -> Address:
    try:
        return home.find_address(name)
    except Failure as nobody:
        raise ValueError(_("a contact or an address: {what}", what=nobody.what)) from None


def _name_address(home: Profile, address: Address) -> str:
    """Return a contact's name, or the whole address, which can be read again."""
    text = home.format_address(address)
    return next((name for name, known in home.contacts().items() if known == text), text)
