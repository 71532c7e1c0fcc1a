"""grants: let another account use one's own authority, for named methods and within named limits.

A grant names who may use it, which methods, how much of which asset for each call and each calendar period,
to whom, how often and until when. Limits count what was really moved or held. A program says that it uses a
grant by writing `[actor, grant]` where the actor of a call stands; nothing is found by guessing. A grant may
also pay for the gas of its grantee's transactions: a sponsor.

A grant gives an owner's authority and nothing else: no role, no signature, and no method of the kernel (keys,
grants, jobs), so what was granted cannot grow.

A pair of accounts has one sponsoring grant, because a transaction names its sponsor and not a grant. A second
one is refused.

*Source*: docs/developers/transactions.md#authority.
"""

from typing import Annotated, Final, TypeAlias

from protocol.contracts.advisers import check_may_act
from protocol.contracts.periods import Period
from protocol.errors import Code, Rejected
from protocol.params import (
    AMOUNT_MAX,
    GRANT_ASSETS_MAX,
    GRANT_COUNTERPARTIES_MAX,
    GRANT_METHODS_MAX,
    INT64_MAX,
)
from protocol.types import Address, ContractId, Seconds
from protocol.vm.context import Context, QueryContext, fail
from protocol.vm.contract import Contract, Owner, Registry
from protocol.vm.declare import method, query
from protocol.vm.errors import ContractError, Retry
from protocol.vm.events import EventRecord, event, event_types
from protocol.vm.keys import data_key, uint_key
from protocol.vm.kinds import Integer
from protocol.vm.records import AtMost, Inline, Record, replace
from protocol.vm.tables import Index, Table
from protocol.vm.values import After, Amount, AssetId, Page, Time, Uint16, Uint32, Uint48, Uint63
from protocol.vm.view import View

ID: Final = ContractId(6)


class GrantsError(ContractError):
    """Why a call of grants fails."""

    # fmt: off
    NO_GRANT = (601, Retry.CHANGE,
        ("The account has neither given nor received this grant.",
         "List the account's grants and choose one of them."),
        ("这个账户没有给出或获得这项授权。", "请列出其授权后再指定。"))
    NOT_GRANTABLE = (602, Retry.CHANGE,
        ("That method cannot be included in a grant.",
         "Grant a method that requires an owner and is not part of the kernel."),
        ("这个方法不可授权给他人。", "请选择需要所有者且不属于内核的方法。"))
    SPONSORED = (603, Retry.CHANGE,
        ("This account is already sponsored by another grant from the same grantor.",
         "Revoke that grant first."),
        ("这个账户已由同一授权人的另一授权代付。", "请先撤销那一授权。"))
    TERMS = (604, Retry.CHANGE,
        ("The terms of the grant are inconsistent.",
         "List each item only once, allow at least one action, and set an expiry time in the future."),
        ("授权条款自相矛盾。", "每项只写一次，至少允许一件事，到期时间须晚于现在。"))
    # fmt: on


GrantId: TypeAlias = Annotated[int, Integer("grant", 1, (1 << 48) - 1)]


class GrantedMethod(Record):
    """A method that a grant allows."""

    contract: Uint16
    method: Uint16


class Cap(Record):
    """The most that may move of one asset."""

    asset: AssetId
    per_call: Amount
    per_period: Amount


class Terms(Record):
    """What a grant allows."""

    grantor: Annotated[Address, "whose authority it is"]
    grantee: Annotated[Address, "who may use it"]
    methods: Annotated[
        tuple[GrantedMethod, ...], AtMost(GRANT_METHODS_MAX), "what may be called; none: it only pays for gas"
    ]
    caps: Annotated[
        tuple[Cap, ...], AtMost(GRANT_ASSETS_MAX), "most that may move; nothing of an asset that is not named"
    ]
    counterparties: Annotated[
        tuple[Address, ...], AtMost(GRANT_COUNTERPARTIES_MAX), "to whom; none named: anybody"
    ]
    uses: Annotated[Uint32 | None, "calls that are left; nil: any number"]
    expires: Annotated[Time, "last second; 0: never"]
    period: Period
    gas: Annotated[Uint63, "of the grantee's transactions, paid for in each period"]


class Grant(Record):
    """Authority that one account lets another use."""

    terms: Inline[Terms]
    period_index: Annotated[Uint32, "of the newest use"]
    spent: Annotated[tuple[Amount, ...], AtMost(GRANT_ASSETS_MAX), "in that period, in the order of the caps"]
    gas_used: Annotated[Uint63, "in that period"]


class Sponsor(Record):
    """The grant by which an account pays for another's gas."""

    grant: GrantId


class Counter(Record):
    """Number of the newest grant."""

    grants: Uint48


BY_GRANTOR: Final = Index(
    2, "by_grantor", (data_key("grantor", 20),), lambda _, grant: (grant.terms.grantor,)
)
BY_GRANTEE: Final = Index(
    3, "by_grantee", (data_key("grantee", 20),), lambda _, grant: (grant.terms.grantee,)
)
GRANTS: Final = Table(ID, 1, "grant", (uint_key("grant", 48),), Grant, (BY_GRANTOR, BY_GRANTEE))
SPONSORS: Final = Table(ID, 4, "sponsor", (data_key("sponsor", 20), data_key("grantee", 20)), Sponsor)
COUNTER: Final = Table(ID, 5, "counter", (), Counter)


@event(ID, 1, zh="{grantor}已授权{grantee}（{grant}号授权）")
class Granted(EventRecord):
    """An account may use another's authority."""

    grant: GrantId
    grantor: Address
    grantee: Address


@event(ID, 2, zh="已撤销{grantor}给{grantee}的{grant}号授权")
class Revoked(EventRecord):
    """A grant is no more."""

    grant: GrantId
    grantor: Address
    grantee: Address


# --- methods


@method(ID, 1, Owner("grantor"), gas=100, zh="授权{grantee}代{grantor}办理业务")
def create(ctx: Context, terms: Inline[Terms]) -> GrantId:
    """Authorise an account to call methods for the grantor, within limits; returns the grant."""
    view, grantor, grantee = ctx.view, terms.grantor, terms.grantee
    if terms.methods and grantee != grantor:
        check_may_act(view, grantee, "grants.grantee")
    for granted in terms.methods:
        _check_grantable(ctx.registry, granted.contract, granted.method)
    assets = [cap.asset for cap in terms.caps]
    for name, items in (("method", terms.methods), ("asset", assets), ("party", terms.counterparties)):
        if len(set(items)) != len(items):
            fail(GrantsError.TERMS, f"grants.{name}_once")
    if not terms.methods and not terms.gas:
        fail(GrantsError.TERMS, "grants.allows_nothing")
    if terms.expires and terms.expires < ctx.environment.time:
        fail(GrantsError.TERMS, "grants.expires", ctx.environment.time, terms.expires)
    counter = COUNTER.get(view, COUNTER.prefix)
    number = 1 if counter is None else counter.grants + 1
    if terms.gas:
        key = SPONSORS.key(grantor, grantee)
        other = SPONSORS.get(view, key)
        if other is not None:
            fail(GrantsError.SPONSORED, "grants.one_sponsoring_grant", 1, other.grant)
        SPONSORS.put(view, key, Sponsor(grant=number))
    COUNTER.put(view, COUNTER.prefix, Counter(grants=number))
    GRANTS.put(view, GRANTS.key(number), _begin_period(terms, 0))
    ctx.emit(Granted(number, grantor, grantee))
    return number


def _check_grantable(registry: Registry, contract_id: int, method_id: int) -> None:
    found = registry.methods.get((contract_id, method_id))
    if found is None:
        fail(Code.UNKNOWN_METHOD, "grants.method", None, method_id)
    contract, method = found
    if contract.layer == 0 or method.owner_at < 0:
        fail(GrantsError.NOT_GRANTABLE, "grants.method", contract.name, method.name)


@method(ID, 2, Owner("account"), gas=20, zh="撤销{grant}号授权")
def revoke(ctx: Context, account: Annotated[Address, "grantor or grantee"], grant: GrantId) -> bool:
    """Revoke a grant, as its grantor or its grantee."""
    view, key = ctx.view, GRANTS.key(grant)
    row = GRANTS.get(view, key)
    if row is None or account not in (row.terms.grantor, row.terms.grantee):
        fail(GrantsError.NO_GRANT, "grants.unknown", None, grant)
    grantor, grantee = row.terms.grantor, row.terms.grantee
    if row.terms.gas:
        SPONSORS.delete(view, SPONSORS.key(grantor, grantee))
    GRANTS.delete(view, key)
    ctx.emit(Revoked(grant, grantor, grantee))
    return True


# --- kernel: using a grant


def use(
    view: View, time: Seconds, day: int, grant: int, grantee: Address, contract: int, method: int
) -> Address:
    """Use a grant for one call; returns the account whose authority it gives.

    Raises:
        CallFailed: GRANT_EXCEEDED (unknown, another's, another method, used up), EXPIRED, NOT_YET.
    """
    key = GRANTS.key(grant)
    row = GRANTS.get(view, key)
    if row is None or row.terms.grantee != grantee:
        fail(Code.GRANT_EXCEEDED, "grants.unknown", None, grant)
    if GrantedMethod(contract, method) not in row.terms.methods:
        fail(Code.GRANT_EXCEEDED, "grants.method", None, grant)
    if grantee != row.terms.grantor:
        check_may_act(view, grantee, "grants.grantee")
    uses, expires = row.terms.uses, row.terms.expires
    if expires and time > expires:
        fail(Code.EXPIRED, "grants.expires", expires, time)
    if uses == 0:
        fail(Code.GRANT_EXCEEDED, "grants.uses", 0, 1)
    now = _roll(row, day)
    if now is None:
        fail(Code.NOT_YET, "grants.anchor_day", row.terms.period.anchor_day, day)
    left = None if uses is None else uses - 1
    GRANTS.put(view, key, replace(now, terms=replace(now.terms, uses=left)))
    return row.terms.grantor


def spend(view: View, grant: int, asset: int, amount: int, in_call: int, counterparty: bytes) -> None:
    """Count what a call moved under a grant.

    Args:
        in_call: sum of what this call has moved of the asset, this amount included.

    Raises:
        CallFailed: GRANT_EXCEEDED.
    """
    key = GRANTS.key(grant)
    row = GRANTS.need(view, key, Code.GRANT_EXCEEDED, "grants.unknown", grant)
    caps, counterparties, spent = row.terms.caps, row.terms.counterparties, row.spent
    if counterparties and counterparty not in counterparties:
        fail(Code.GRANT_EXCEEDED, "grants.counterparty", None, counterparty)
    at = _find_cap(caps, asset)
    if at < 0:
        fail(Code.GRANT_EXCEEDED, "grants.asset", None, asset)
    per_call, per_period = caps[at].per_call, caps[at].per_period
    if in_call > per_call:
        fail(Code.GRANT_EXCEEDED, "grants.per_call", per_call, in_call)
    if spent[at] + amount > per_period:
        fail(Code.GRANT_EXCEEDED, "grants.per_period", per_period - spent[at], amount)
    spent = (*spent[:at], spent[at] + amount, *spent[at + 1 :])
    GRANTS.put(view, key, replace(row, spent=spent))


def _find_cap(caps: tuple[Cap, ...], asset: int) -> int:
    return next((at for at, cap in enumerate(caps) if cap.asset == asset), -1)


def _roll(row: Grant, day: int) -> Grant | None:
    """Return a grant as it stands on a day: a new period begins with nothing spent. None before the first."""
    index = row.terms.period.index_of(day)
    if index < 0:
        return None
    if index == row.period_index:
        return row
    return _begin_period(row.terms, index)


def _begin_period(terms: Terms, index: int) -> Grant:
    return Grant(terms, period_index=index, spent=(0,) * len(terms.caps), gas_used=0)


# --- kernel: sponsors


def find_sponsor(
    view: View, time: Seconds, day: int, sponsor: Address, actors: tuple[Address, ...]
) -> tuple[int, Grant]:
    """Return the grant by which a sponsor pays for one of the actors, as it stands on a day.

    Raises:
        Rejected: GRANT_EXCEEDED, EXPIRED, NOT_YET.
    """
    for actor in actors:
        found = SPONSORS.peek(view, SPONSORS.key(sponsor, actor))
        if found is None:
            continue
        row = GRANTS.peek(view, GRANTS.key(found.grant))
        assert row is not None, "a sponsor names a grant that is kept"
        if row.terms.expires and time > row.terms.expires:
            raise Rejected(Code.EXPIRED, f"grant {found.grant} was valid until {row.terms.expires}")
        now = _roll(row, day)
        if now is None:
            raise Rejected(
                Code.NOT_YET, f"grant {found.grant} begins on day {row.terms.period.anchor_day}", retry=True
            )
        return found.grant, now
    raise Rejected(Code.GRANT_EXCEEDED, "the sponsor has granted nothing to these actors")


def check_sponsor(row: Grant, gas_limit: int, asset: int, fee: int) -> None:
    """Check that a grant, as it stands today, pays for a transaction.

    Raises:
        Rejected: GRANT_EXCEEDED.
    """
    gas_left = row.terms.gas - row.gas_used
    if gas_limit > gas_left:
        raise Rejected(Code.GRANT_EXCEEDED, f"gas limit {gas_limit}, {gas_left} are left", retry=True)
    if fee:
        caps = row.terms.caps
        at = _find_cap(caps, asset)
        left = min(caps[at].per_call, caps[at].per_period - row.spent[at]) if at >= 0 else 0
        if fee > left:
            raise Rejected(Code.GRANT_EXCEEDED, f"fee {fee}, {left} are left", retry=True)


def charge_sponsor(view: View, day: int, number: int, gas: int, asset: int, fee: int) -> None:
    """Count gas and fee of a transaction that has run against the grant that paid for it."""
    key = GRANTS.key(number)
    row = GRANTS.peek(view, key)
    if row is None:
        return  # revoked by the very program that it paid for
    now = _roll(row, day)
    assert now is not None, "admission has looked at this day"
    spent = now.spent
    if fee:
        at = _find_cap(now.terms.caps, asset)
        # A program that spent from its own sponsor's cap cannot lift the sum above what an amount can say.
        spent = (*spent[:at], min(spent[at] + fee, AMOUNT_MAX), *spent[at + 1 :])
    view.charge(GRANTS.write_gas)  # as `put` would; grantor and grantee stay, so no index changes
    view.put(key, GRANTS.write(replace(now, spent=spent, gas_used=min(now.gas_used + gas, INT64_MAX))))


# --- queries


class GrantAnswer(Record):
    """A grant with its number."""

    grant: GrantId
    record: Inline[Grant]


@query(ID)
def query_grant(ctx: QueryContext, grant: GrantId) -> GrantAnswer | None:
    """Return a grant."""
    row = GRANTS.get(ctx.view, GRANTS.key(grant))
    return None if row is None else GrantAnswer(grant, row)


def _list_by(ctx: QueryContext, index: Index, address: Address, after: int | None) -> tuple[int, ...]:
    page = GRANTS.page_keys(ctx.view, index, address, after=() if after is None else (after,))
    return tuple([number for (number,) in page])


@query(ID)
def query_by_grantor(ctx: QueryContext, address: Address, after: After[GrantId]) -> Page[GrantId]:
    """List the grants that an account has given."""
    return _list_by(ctx, BY_GRANTOR, address, after)


@query(ID)
def query_by_grantee(ctx: QueryContext, address: Address, after: After[GrantId]) -> Page[GrantId]:
    """List the grants that an account has received."""
    return _list_by(ctx, BY_GRANTEE, address, after)


CONTRACT: Final = Contract(
    ID,
    "grants",
    layer=0,
    version=1,
    doc="Authority that one account lets another use, within limits; sponsors of gas.",
    tables=(GRANTS, SPONSORS, COUNTER),
    methods=(create, revoke),
    queries=(query_grant, query_by_grantor, query_by_grantee),
    events=event_types(Granted, Revoked),
    errors=GrantsError.types(),
)
