"""The context in which a table of terms is read: a co-op's currencies, share price, funds and people."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace
from typing import Final, NamedTuple

from node.backoffice.terms.templates import number_votes
from node.common.i18n.message import _
from protocol.builtins import LATEST, REGISTRY
from protocol.codec import Value
from protocol.contracts.controls_rules import ControlsRules
from protocol.types import Address
from protocol.vm.contract import Registry, Versions

KINDS: Final = ("village", "sacco", "credit-union", "mutual", "producers")
"""Kinds of co-operatives, each with templates of its own."""


@dataclass(frozen=True, slots=True)
class Currency:
    """A currency with its number on the chain."""

    number: int
    symbol: str
    decimals: int


class Existing(NamedTuple):
    """What the co-op has already, such as a product: its number, and the arguments that would make it."""

    number: int
    name: str
    arguments: tuple[Value, ...]


def _list_nothing(form: str) -> tuple[str, ...]:
    return ()


def _find_nothing(form: str, name: str) -> Existing | None:
    return None


def _find_nobody(name: str) -> Address:
    raise ValueError(_("a known name: {name} is unknown", name=name))


def _name_nobody(address: Address) -> str:
    return f"0x{address.hex()}"


@dataclass(frozen=True, slots=True)
class Coop:
    """What a table can name, and what it leaves out.

    Args:
        kind: one of `KINDS`, whose templates count.
        currencies: the first one counts where a table names none.
        share_price: minor units; templates say amounts in shares.
        funds: number of each fund by its name.
        share_classes: number of each share class by its name; a co-op begins with one.
        savings: number of each savings product by its name.
        votes: number of each type of votes by its name; a co-op begins with those of the templates.
        find_address: returns whom a name means; raises ValueError when it means nobody.
        name_of: returns the name of an address.
        find_existing: returns what there is of a form by name or number, such as ("loan", "Normal Loan").
        list_existing: returns the names of what there is of a form.
        registry: the contracts of the chain.
        has_controls: the chain runs internal control, for which some templates differ.
        versions: of the contracts that the chain runs in another version than their first.
    """

    kind: str
    currencies: tuple[Currency, ...]
    share_price: int
    funds: Mapping[str, int] = field(default_factory=dict)
    share_classes: Mapping[str, int] = field(default_factory=lambda: {"Member Share": 1})
    votes: Mapping[str, int] = field(default_factory=number_votes)
    find_address: Callable[[str], Address] = _find_nobody
    name_of: Callable[[Address], str] = _name_nobody
    find_existing: Callable[[str, str], Existing | None] = _find_nothing
    list_existing: Callable[[str], tuple[str, ...]] = _list_nothing
    registry: Registry = LATEST
    has_controls: bool = False
    savings: Mapping[str, int] = field(default_factory=dict)
    versions: Versions = ()

    def runs(self, method: str) -> bool:
        """Return whether the chain runs a version of a builtin that has a method, such as `lending.repay`."""
        name, __, wanted = method.partition(".")
        number = LATEST.by_name[name].id
        version = dict(self.versions).get(number)
        running = REGISTRY.by_id.get(number) if version is None else REGISTRY.find(number, version)
        return running is not None and any(one.name == wanted for one in running.methods)

    @property
    def has_imprest(self) -> bool:
        """Return whether five amounts set the limits on its officers."""
        return ControlsRules.among(self.versions).imprest_limits

    @property
    def currency(self) -> Currency:
        """Return the currency in which amounts are written."""
        return self.currencies[0]

    @property
    def symbols(self) -> dict[str, int]:
        """Return the number of each currency by its symbol."""
        return {currency.symbol: currency.number for currency in self.currencies}

    @property
    def collateral(self) -> dict[str, int]:
        """Return what can be collateral: paper, or an asset by its symbol."""
        return {"paper": 0, **self.symbols}

    def using(self, number: int) -> "Coop":
        """Return the same co-op with another currency first."""
        ordered = sorted(self.currencies, key=lambda currency: currency.number != number)
        return replace(self, currencies=tuple(ordered))
