"""What is known ahead of the files: from a JSON file, from a founding document, and the cut-over day."""

from collections.abc import Iterator
from dataclasses import dataclass, field, fields, replace
from datetime import date
from pathlib import Path
from typing import Annotated, Any, Final, Literal

import msgspec

from node.backoffice.importer.parsing.answers_file import load_answers
from node.backoffice.importer.parsing.reader import list_named_days
from node.backoffice.importer.source_data import ProductTerms, RepaymentMethod
from node.common.i18n.message import Message, _
from node.common.parsing import BadInput, read_json_file
from node.common.spreadsheets.cell_refs import list_some
from protocol.builtins import LATEST
from protocol.chain.genesis import Genesis
from protocol.finance.schedule import Method
from protocol.params import AMOUNT_MAX, ASSET_DECIMALS_MAX

_METHODS: Final[dict[int, RepaymentMethod]] = {
    Method.FLAT: RepaymentMethod.FLAT,
    Method.EQUAL_INSTALMENT: RepaymentMethod.EQUAL_INSTALMENT,
    Method.EQUAL_PRINCIPAL: RepaymentMethod.EQUAL_PRINCIPAL,
    Method.BULLET: RepaymentMethod.BULLET,
}
_FILE_BYTES: Final = 64_000_000


@dataclass(frozen=True, slots=True)
class Known:
    """What one source says of `ImportOptions`; None and empty where it says nothing."""

    cut_over: date | None = None
    asset: str | None = None
    decimals: int | None = None
    share_par: int | None = None
    savings_products: tuple[str, ...] = ()
    loan_products: tuple[str, ...] = ()
    funds: tuple[str, ...] = ()
    cards: tuple[str, ...] = ()
    loan_terms: tuple[ProductTerms, ...] = ()
    only: str | None = None

    def over(self, other: "Known") -> "Known":
        """Return what this says, and for the rest what the other says."""
        said = {one.name: getattr(self, one.name) for one in fields(self)}
        return replace(other, **{name: value for name, value in said.items() if value not in (None, ())})


@dataclass(frozen=True, slots=True)
class _GivenFile:
    """The JSON form, alone or under the key `given`."""

    cut_over: date | None = None
    asset: str | None = None
    decimals: Annotated[int, msgspec.Meta(ge=0, le=ASSET_DECIMALS_MAX)] | None = None
    share_par: Annotated[int, msgspec.Meta(ge=1, le=AMOUNT_MAX)] | None = None
    products: dict[str, tuple[str, ...]] = field(default_factory=dict)
    funds: tuple[str, ...] = ()
    cards: tuple[str, ...] = ()
    only: Literal["members", "loans", "accounts"] | None = None
    given: "_GivenFile | None" = None


def load_known(path: Path) -> Known:
    """Read a JSON file that says what is given.

    Raises:
        BadInput: it cannot be read.
    """
    whole = read_json_file(path, _GivenFile, _FILE_BYTES)
    said = whole.given or whole
    savings, loans = said.products.get("savings", ()), said.products.get("loans", ())
    return Known(
        said.cut_over,
        said.asset,
        said.decimals,
        said.share_par,
        savings,
        loans,
        said.funds,
        said.cards,
        only=said.only,
    )


def read_genesis(genesis: Genesis) -> Known:
    """Return the first currency of a founding document, with its shares, products and funds."""
    made: dict[str, list[dict[str, Any]]] = {}
    for name, arguments in _list_calls(genesis):
        if arguments.get("asset", 1) == 1:
            made.setdefault(name.removesuffix("_with_options"), []).append(arguments)

    def names(method: str) -> tuple[str, ...]:
        return tuple(one["name"] for one in made.get(method, ()))

    currency = made.get("assets.create", [{}])[0]
    return Known(
        asset=currency.get("symbol"),
        decimals=currency.get("decimals"),
        share_par=next(
            (one["par"] for one in made.get("shares.create_class", ()) if one["membership"]), None
        ),
        savings_products=names("savings.create_product"),
        loan_products=names("lending.create_product"),
        funds=names("treasury.create_fund"),
        loan_terms=tuple(
            make_terms(one["name"], one["rate_ppm"], one["method"])
            for one in made.get("lending.create_product", ())
        ),
    )


def make_terms(product: str, rate_ppm: int, method: int) -> ProductTerms:
    """Return the terms of a loan product of the chain."""
    return ProductTerms(product, rate_ppm, _METHODS.get(method))


def find_cut_over(folder: Path, today: date) -> tuple[date, Message]:
    """Return the cut-over day of a folder, and where it is from.

    It is that of answers.toml, unless the files name exactly one day and that is later: a newer export.

    Raises:
        BadInput: `books.cut_over`: the files name no day or several, and none is remembered.
    """
    remembered, named = load_answers(folder).cut_over, list_named_days(folder, today)
    days = set.intersection(*named) if named else set()
    if len(days) == 1 and (remembered is None or min(days) > remembered):
        return min(days), _("The cut-over day is {day}, according to the files.", day=min(days))
    if remembered:
        return remembered, _("The cut-over day is {day}, according to answers.toml.", day=remembered)
    why = _("the files contain no date.")
    if named:
        why = _("the files give these dates: {days}.", days=list_some(sorted(set().union(*named))))
    raise BadInput(
        "books.cut_over",
        _("The cut-over day is not known."),
        why,
        _("specify the last day of the existing records, as in --cut-over 2026-11-30"),
    )


def _list_calls(genesis: Genesis) -> Iterator[tuple[str, dict[str, Any]]]:
    """Yield the calls of the founding programs, each with its arguments by name."""
    methods: dict[tuple[int, int], tuple[str, Any]] = {
        (one.id, method.id): (one.name, method) for one in LATEST.by_name.values() for method in one.methods
    }
    for program in genesis.programs:
        match program:
            case (_, tuple(calls), *_):
                for call in calls:
                    match call:
                        case (int(contract), int(number), _, tuple(values)) if (contract, number) in methods:
                            name, method = methods[contract, number]
                            yield (
                                f"{name}.{method.name}",
                                dict(zip((one.name for one in method.arguments), values, strict=False)),
                            )
