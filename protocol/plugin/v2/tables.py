"""Tables of a module: records by name, lookups, and the purses whose money a record accounts for."""

from collections.abc import Callable
from dataclasses import dataclass, replace
from typing import Annotated, Any, Final, Generic, TypeVar

from protocol.plugin import schema
from protocol.plugin.v2.events import Charged, Mandated
from protocol.types import ContractId
from protocol.vm.contract import EventType
from protocol.vm.keys import KeyField, data_key, uint_key
from protocol.vm.kinds import AMOUNT, U32, U63, Data, Field, Flag, Integer
from protocol.vm.records import Record, shape_of, summary_of
from protocol.vm.tables import Index, Key
from protocol.vm.view import Row

R = TypeVar("R", bound=Record)

NUMBER_MAX: Final = 249
"""Of a module's own tables, lookups, methods and events; the interface has the next ones."""


def address_key(name: str) -> KeyField:
    """Return a field of a key that is an address."""
    return data_key(name, 20)


@dataclass(frozen=True, slots=True)
class Lookup:
    """A second way to the records of a table, for `ctx.found`.

    Args:
        number: differs from that of every table and lookup of the module.
        by: fields of the key or the record that are numbers, flags, addresses or digests; records are found
            in the order of these, then of their keys.
        newest: among equal ones, the highest first part of the key comes first.
        where: says which records it finds; None: all.
    """

    number: int
    name: str
    by: tuple[str, ...] = ()
    newest: bool = False
    where: Callable[[Any], bool] | None = None


@dataclass(frozen=True, slots=True)
class Purse:
    """Money that a record accounts for: after each call the purse holds what the record says, or it fails.

    In a module that declares one, money in a purse that no record accounts for fails the call as well.

    Args:
        asset: the field that is its asset.
        held: the field that is its amount.
        offset: added to the record's key, which is one number, gives the number of the purse.
    """

    asset: str = "asset"
    held: str = "held"
    offset: int = 0


class Table(schema.Records, Generic[R]):
    """Records of one class; its docstring describes the table.

    Args:
        number: of 1 to 249; never used again for anything else.
        always: what must be true of every record that is saved.
        was: this table in the version before, when its fields have changed or it has a new lookup.
        upgrade: makes a record of this version from one of that. Records are upgraded as they are read; a new
            lookup finds one once it is saved again, which `ctx.renew` does.
    """

    __slots__ = ("always", "by_lookup", "purses", "shape")

    def __init__(
        self,
        contract: int,
        number: int,
        name: str,
        keys: tuple[KeyField, ...],
        record: type[R],
        *,
        lookups: tuple[Lookup, ...] = (),
        purses: tuple[Purse, ...] = (),
        always: Callable[[R], bool] | None = None,
        was: "Table[Any] | None" = None,
        upgrade: Callable[[Any], R] = lambda same: same,
    ) -> None:
        self.shape = shape = shape_of(record)
        self.purses, self.always = purses, always
        self.by_lookup = {lookup.name: lookup for lookup in lookups}
        if purses and [key.kind for key in keys] != ["uint"]:
            raise ValueError(f"{name}: the key of a record with a purse is one number")
        migrations: tuple[Callable[[Row], Row], ...] = ()
        if was is not None:
            migrations = (*was.migrations, lambda fields: shape.write(upgrade(was.shape.read(fields))))
        plain = tuple([_lay_out(lookup, keys, shape.fields) for lookup in lookups])
        version = len(migrations) + 1
        super().__init__(
            contract, number, name, keys, shape.fields, summary_of(record), plain, version, migrations
        )

    def make(self, fields: Row) -> R:
        """Return the record of its plain fields."""
        record: R = self.shape.read(fields)
        return record

    def held_in(self, purse: Purse, record: R) -> tuple[int, int]:
        """Return the asset of one of a record's purses, and the amount that the record says."""
        values = dict(zip([field.name for field in self.fields], self.shape.write(record), strict=True))
        return values[purse.asset], values[purse.held]

    def order_of(self, lookup: Lookup, key: Key) -> Key:
        """Return what follows the fields of a lookup, and precedes the key, in its rows."""
        return ((1 << 8 * self.table.key_fields[0].width) - 1 - key[0],) if lookup.newest else ()

    def _index(self, lookup: schema.Lookup, fields: tuple[Field, ...]) -> Index:
        declared = self.by_lookup[lookup.name]

        def select(key: Key, row: Row) -> Key | None:
            values = self.read(row)
            if declared.where is not None and not declared.where(self.make(values)):
                return None
            names = [*[one.name for one in self.table.key_fields], *[one.name for one in fields]]
            found = [(*key, *values)[names.index(name)] for name in declared.by]
            return (*[int(one) if type(one) is bool else one for one in found], *self.order_of(declared, key))

        return Index(lookup.number, lookup.name, lookup.keys, select)


def _lay_out(lookup: Lookup, keys: tuple[KeyField, ...], fields: tuple[Field, ...]) -> schema.Lookup:
    known = {field.name: _key_of(field) for field in fields} | {key.name: key for key in keys}
    layout = []
    for name in lookup.by:
        found = known.get(name)
        if found is None:
            raise ValueError(f"{lookup.name}: {name} is no field that a lookup can find by")
        layout.append(found)
    if lookup.newest:
        if not keys or keys[0].kind != "uint":
            raise ValueError(f"{lookup.name}: the newest comes first only where a key begins with a number")
        layout.append(uint_key("newest", 8 * keys[0].width))
    return schema.Lookup(lookup.number, lookup.name, lookup.by, tuple(layout))


def _key_of(field: Field) -> KeyField | None:
    kind = field.kind
    if isinstance(kind, Flag):
        return uint_key(field.name, 8)
    if isinstance(kind, Integer) and kind.low >= 0:
        return uint_key(field.name, 8 * max(1, (kind.high.bit_length() + 7) // 8))
    return data_key(field.name, kind.high) if isinstance(kind, Data) and kind.low == kind.high else None


class Count(Record):
    """The number of the newest record of each table that `ctx.add` fills."""

    newest: Annotated[int, U32]


class Setting(Record):
    """Parameters whose value is not the default one."""

    value: Annotated[int, U63]


class Allowance(Record):
    """Interest that votes have let the module take from the co-op, and that it has not taken yet."""

    left: Annotated[int, AMOUNT]


class Filled(Record):
    """Purses with money or a hold, so that nobody has to search the empty ones."""


@dataclass(frozen=True, slots=True)
class Kept:
    """The tables and events that the interface keeps for a module."""

    counts: Table[Count]
    settings: Table[Setting]
    allowances: Table[Allowance]
    filled: Table[Filled]
    charged: EventType
    mandated: EventType

    @classmethod
    def of(cls, contract: ContractId) -> "Kept":
        """Declare them."""
        return cls(
            Table(contract, NUMBER_MAX + 1, "count", (uint_key("table", 8),), Count),
            Table(contract, NUMBER_MAX + 2, "setting", (uint_key("parameter", 16),), Setting),
            Table(contract, NUMBER_MAX + 3, "allowance", (uint_key("asset", 32),), Allowance),
            Table(contract, NUMBER_MAX + 4, "filled", (uint_key("asset", 32), uint_key("purse", 32)), Filled),
            replace(Charged.TYPE, contract=contract),
            replace(Mandated.TYPE, contract=contract),
        )
