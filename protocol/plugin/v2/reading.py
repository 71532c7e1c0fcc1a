"""What a query of a module is given, and a method too: its records, and what the core knows of people."""

from itertools import islice
from typing import Any, Final, Protocol, TypeVar

from protocol import codec, crypto
from protocol.codec import Value
from protocol.contracts import auth
from protocol.contracts.assets.records import get_asset
from protocol.contracts.credit.api import compute_for
from protocol.contracts.lending import records as lending
from protocol.contracts.lending.product_records import get_product
from protocol.contracts.members.records import find_by_account, get_member
from protocol.contracts.members.roles import is_active
from protocol.contracts.treasury.funds import fund_balance
from protocol.contracts.treasury.records import FUNDS, get_fund
from protocol.errors import Code
from protocol.money import compute_midnight
from protocol.params import PLUGIN_SCAN_MAX, QUERY_ITEMS_MAX
from protocol.plugin import world
from protocol.plugin.v2 import failing
from protocol.plugin.v2.tables import Kept, Lookup, Table
from protocol.types import Address
from protocol.vm.context import QueryContext, fail
from protocol.vm.contract import Parameter, compute_contract_address
from protocol.vm.errors import ContractError
from protocol.vm.keys import KeyPart
from protocol.vm.kinds import ASSET
from protocol.vm.records import Record
from protocol.vm.tables import Key

R = TypeVar("R", bound=Record)

DIGEST_GAS: Final = 20
DIGEST_BYTES_PER_GAS: Final = 16


class Declared(Protocol):
    """What a context needs of its module."""

    @property
    def id(self) -> int: ...

    @property
    def name(self) -> str: ...

    @property
    def records(self) -> tuple[Table[Any], ...]: ...

    @property
    def kept(self) -> Kept: ...


class Standing(Record):
    """A membership: its `MemberStatus`, its `MemberKind`, and the day of admission."""

    status: int
    kind: int
    joined_day: int


class QueryCtx:
    """What a query is given. Lists have at most `limit` records: by default a page, at most 1,000."""

    __slots__ = ("_given", "_module", "_page", "_plain", "_view")

    def __init__(self, given: QueryContext, module: Declared, page: int = QUERY_ITEMS_MAX) -> None:
        self._given, self._view, self._module, self._page = given, given.view, module, page
        address = compute_contract_address(module.name)
        self._plain = world.QueryCtx(given.view, module.id, address, given.time)

    @property
    def time(self) -> int:
        """Time of the block, seconds since 1970."""
        return self._given.time

    @property
    def day(self) -> int:
        """Day of the co-op's calendar, days since 1970-01-01."""
        return self._given.day

    @property
    def address(self) -> Address:
        """Address of the module, which owns its purses."""
        return self._plain.address

    def midnight(self, day: int) -> int:
        """Return the time at which a day of the co-op's calendar begins."""
        return compute_midnight(day, self._given.utc_offset_seconds)

    def digest(self, *parts: Value) -> bytes:
        """Return the SHA-256 of the canonical array of values: a commitment, the identity of a paper."""
        raw = codec.encode(parts)
        self._view.charge(DIGEST_GAS + len(raw) // DIGEST_BYTES_PER_GAS)
        return crypto.sha256(raw)

    # --- records

    def get(self, table: Table[R], *key: KeyPart) -> R | None:
        """Return a record, or None."""
        fields = self._plain.get(table, *key)
        return None if fields is None else table.make(fields)

    def need(self, table: Table[R], error: ContractError, *key: KeyPart) -> R:
        """Return a record, or fail with an error whose `actual` is the last part of the key."""
        found = self.get(table, *key)
        if found is None:
            failing.fail(error, None, key[-1] if key else None)
        return found

    def list(
        self, table: Table[R], *begins: KeyPart, after: KeyPart | Key | None = None, limit: int = 0
    ) -> tuple[tuple[Key, R], ...]:
        """List the records whose key begins with these parts, ascending: whole keys and records.

        Args:
            after: the rest of the key of the last record of the page before.
        """
        start = () if after is None else (*begins, *_as_key(after))
        page = self._plain.scan(table, *begins, after=start, limit=limit or self._page)
        return tuple([(key, table.make(fields)) for key, fields in page])

    def found(
        self,
        table: Table[R],
        lookup: Lookup,
        *values: KeyPart,
        after: KeyPart | Key | None = None,
        limit: int = 0,
    ) -> tuple[tuple[Key, R], ...]:
        """List the records that a lookup finds under its first values: whole keys and records.

        Args:
            after: the whole key of the last record of the page before; it takes all values of the lookup.
        """
        limit, index = limit or self._page, table.lookups[lookup.name]
        if not 1 <= limit <= PLUGIN_SCAN_MAX:
            fail(Code.LIMIT, "plugin.scan", PLUGIN_SCAN_MAX, limit)
        parts = tuple([int(value) if type(value) is bool else value for value in values])
        start: Key = ()
        if after is not None:
            start = (*table.order_of(lookup, _as_key(after)), *_as_key(after))
        world._check_key((*index.fields, *table.table.key_fields), (*parts, *start), whole=bool(start))
        walk = islice(table.table.scan_index(self._view, index, *parts, after=start), limit)
        keys = [row[len(index.fields) :] for row in walk]
        return tuple([(key, self._read(table, key)) for key in keys])

    def count(self, table: Table[R]) -> int:
        """Return the number that `add` gave last in a table; 0: none yet."""
        found = self.get(self._module.kept.counts, table.table.number)
        return 0 if found is None else found.newest

    def parameter(self, parameter: Parameter) -> int:
        """Return the value of a parameter: what a vote has set, kept inside its bounds, or its default."""
        found = self.get(self._module.kept.settings, parameter.id)
        return parameter.default if found is None else min(max(found.value, parameter.low), parameter.high)

    def balance(self, asset: int, purse: int) -> int:
        """Return what a purse can pay out now."""
        return self._plain.balance(asset, purse)

    def _read(self, table: Table[R], key: Key) -> R:
        found = self.get(table, *key)
        if found is None:
            raise LookupError(f"{table.table.name} has no record {key}")
        return found

    # --- the co-op

    def is_member(self, address: Address) -> bool:
        """Return whether an account is that of an active member."""
        return is_active(self._view, world._address(address))

    def has_role(self, address: Address, role: str) -> bool:
        """Return whether an account may act in an office now, without a delay."""
        return auth.has_role(self._view, world._address(address), role)

    def standing(self, address: Address) -> Standing | None:
        """Return the membership of an account, or None."""
        number = find_by_account(self._view, world._address(address))
        if number is None:
            return None
        member = get_member(self._view, number)
        return Standing(member.status, member.kind, member.joined_day)

    def score(self, address: Address) -> int | None:
        """Return the credit score of a member; None for who is none."""
        number = find_by_account(self._view, world._address(address))
        return None if number is None else compute_for(self._view, number, self.day).score

    def lent(self, address: Address, asset: int) -> int:
        """Return the principal that a member still owes on loans of the co-op in an asset."""
        view, number = self._view, find_by_account(self._view, world._address(address))
        owed = 0
        for key, loan in () if number is None else lending.LOANS.page(view, lending.BY_MEMBER, number):
            state = lending.STATES.get(view, lending.STATES.key(*key))
            if state is not None and get_product(view, loan.product).asset == asset:
                owed += state.state.principal_out
        return owed

    def fund_asset(self, fund: int) -> int:
        """Return the asset of a fund of the co-op, or fail when there is no such fund."""
        return get_fund(self._view, fund).asset

    def free_reserves(self, asset: int) -> int:
        """Return what the funds of the co-op have in an asset that is neither restricted nor in a budget."""
        view, free = self._view, 0
        for key, fund in islice(FUNDS.scan(view), PLUGIN_SCAN_MAX):
            if fund.asset == asset and not fund.restricted:
                free += max(0, fund_balance(view, FUNDS.parts(key)[0], fund) - fund.allotted)
        return free

    def currency(self, asset: int) -> tuple[str, int]:
        """Return the symbol and the decimals of an asset, or fail when there is none."""
        found = get_asset(self._view, world._typed(ASSET, asset))
        return found.symbol, found.decimals


def _as_key(key: KeyPart | Key) -> Key:
    return key if isinstance(key, tuple) else (key,)
