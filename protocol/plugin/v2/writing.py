"""What a method of a module is given beyond reading: records, money, mandates, jobs, events, other modules.

A module never makes money. It has purses, accounts of class 2040 that cannot be overdrawn, and pays out what
came in. Every movement names a purse and a `Movement`; an amount of 0 moves nothing.
"""

from collections.abc import Callable
from typing import Any, Final, ParamSpec, TypeVar

from protocol import codec
from protocol.contracts import grants, sched
from protocol.contracts.assets.payments import find_claim
from protocol.contracts.assets.records import get_asset, get_moving
from protocol.contracts.ledger.accounts import (
    HOLDS,
    NONNEG_CREDIT,
    AccountName,
    account_key,
    get_account,
    open_account,
)
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.ledger.legs import leg
from protocol.contracts.ledger.liens import compute_spendable
from protocol.contracts.periods import Period, Unit
from protocol.contracts.treasury import records as treasury
from protocol.contracts.treasury.errors import TreasuryError
from protocol.contracts.treasury.funds import Funded, fund_balance
from protocol.contracts.treasury.general import GeneralClass, general_key, open_general
from protocol.contracts.voting.records import get_counter, get_frozen
from protocol.errors import Code
from protocol.plugin import world
from protocol.plugin.v2 import proving
from protocol.plugin.v2.events import Charged, Mandated
from protocol.plugin.v2.proving import FinalHeader, SignedHeader
from protocol.plugin.v2.reading import Declared, QueryCtx
from protocol.plugin.v2.tables import Allowance, Count, Filled, Table
from protocol.plugin.v2.words import Movement, encode_reference
from protocol.types import Address
from protocol.vm.context import Context, QueryContext, fail
from protocol.vm.contract import GOV, RETIRED
from protocol.vm.declare import DeclaredMethod, DeclaredQuery
from protocol.vm.events import EventRecord
from protocol.vm.keys import KeyPart
from protocol.vm.kinds import AMOUNT, ASSET, HOLD, U32, Fields
from protocol.vm.records import Record, replace
from protocol.vm.tables import Key

R = TypeVar("R", bound=Record)
P = ParamSpec("P")
T = TypeVar("T")

ATTEMPT_GAS: Final = 20_000
"""Most that one `try_pay` or `try_collect` may use."""
RENEWED_A_RUN: Final = 200


class Ctx(QueryCtx):
    """What a method is given."""

    __slots__ = ("_acting", "_ctx", "_method", "_purses")

    def __init__(self, ctx: Context, module: Declared, method: int) -> None:
        environment = ctx.environment
        super().__init__(
            QueryContext(ctx.view, environment.time, None, environment.utc_offset_seconds), module
        )
        self._ctx, self._method = ctx, method
        self._acting = world.Ctx(ctx)
        self._purses: dict[tuple[int, int], None] = {}

    @property
    def height(self) -> int:
        """Height of the block."""
        return self._acting.height

    @property
    def actor(self) -> Address | None:
        """Account whose authority the call uses: None in a vote, the module's own address in its job."""
        return self._ctx.actor

    @property
    def is_vote(self) -> bool:
        """Whether a proposal that has passed makes this call."""
        return self._ctx.environment.system == GOV.name

    def has_signed(self, address: Address) -> bool:
        """Return whether an account is among those who signed this program.

        An activation letter signs only for the calls that its own account makes.
        """
        environment = self._ctx.environment
        return address in environment.actors and (
            address == self._ctx.actor or address not in environment.at_counter
        )

    def need_member(self, address: Address) -> None:
        """Fail unless an account is that of an active member."""
        if not self.is_member(address):
            fail(Code.ROLE, "module.member", "member", address)

    # --- records

    def save(self, table: Table[R], key: KeyPart | Key, record: R) -> R:
        """Add or replace a record; returns it. A value that is not of its field's kind fails the call."""
        parts = key if isinstance(key, tuple) else (key,)
        if table.always is not None and not table.always(record):
            fail(Code.INVARIANT, "module.always", None, table.table.name)
        self._note_purses(table, parts)
        self._acting.put(table, parts, *table.shape.write(record))
        self._note_purses(table, parts)
        return record

    def add(self, table: Table[R], record: R) -> int:
        """Save a record under the next number of its table, from 1; returns the number."""
        number = self.count(table) + 1
        self.save(self._module.kept.counts, table.table.number, Count(number))
        self.save(table, number, record)
        return number

    def change(self, table: Table[R], /, *key: KeyPart, **fields: Any) -> R:
        """Change some fields of a record that exists; returns the new record."""
        return self.save(table, key, replace(self._read(table, key), **fields))

    def delete(self, table: Table[R], *key: KeyPart) -> None:
        """Delete a record; deleting what is not there does nothing."""
        self._note_purses(table, key)
        self._acting.delete(table, *key)

    def renew(self, table: Table[R], after: bytes) -> tuple[tuple[tuple[Key, R], ...], bytes | None]:
        """Save the next 200 records in this version's form, for `begin`; returns them and the next cursor."""
        page = self.list(table, after=table.table.parts(after) if after else None, limit=RENEWED_A_RUN)
        for key, record in page:
            self.save(table, key, record)
        return page, table.table.key(*page[-1][0]) if len(page) == RENEWED_A_RUN else None

    def emit(self, event: EventRecord) -> None:
        """Put an event that `module` lists into the receipt."""
        if all(one.id != event.TYPE.id for one in self._ctx.contract.events):
            fail(Code.TYPE, "module.event", None, event.TYPE.name)
        self._acting.emit(event.TYPE, *event.SHAPE.write(event))

    # --- money

    def open(self, asset: int, purse: int) -> None:
        """Open a purse, or fail when there is no such asset. Money that comes in opens it as well."""
        get_asset(self._view, world._typed(ASSET, asset))
        self._acting.open(asset, purse)

    def collect(self, owner: Address, asset: int, amount: int, purse: int, why: Movement) -> None:
        """Move money from the free balance of the actor into a purse."""
        self._acting._authority(owner)
        self._collect(self._ctx, owner, asset, amount, purse, why)
        if amount:
            self._acting.emit(self._module.kept.charged, *Charged.SHAPE.write(Charged(owner, asset, amount)))

    def pay(self, payee: Address, asset: int, amount: int, purse: int, why: Movement) -> None:
        """Pay from a purse to somebody, whose balance in this asset is opened when he has none."""
        if amount:
            claim = find_claim(self._ctx, world._address(payee), asset)
            self._leg(self._ctx, self._purse(asset, purse), claim, amount, purse, why)

    def try_pay(self, payee: Address, asset: int, amount: int, purse: int, why: Movement) -> bool:
        """Pay, or change nothing and return False when the payee can take no money now."""
        return self._attempt(lambda: self.pay(payee, asset, amount, purse, why))

    def move(self, asset: int, amount: int, purse: int, to: int, why: Movement) -> None:
        """Move money from one purse to another."""
        if amount:
            self._acting.open(asset, to)
            self._leg(self._ctx, self._purse(asset, purse), self._purse(asset, to), amount, purse, why)

    def to_fund(self, fund: int, asset: int, amount: int, purse: int, why: Movement) -> None:
        """Give from a purse to a fund of the co-op."""
        if amount:
            reserve = treasury.reserve_key(fund, self.fund_asset(fund))
            self._leg(self._ctx, self._purse(asset, purse), reserve, amount, purse, why)
            self._ctx.emit(Funded(fund, amount))

    def from_fund(self, fund: int, asset: int, amount: int, purse: int, why: Movement) -> None:
        """Pay from a fund of the co-op into a purse.

        Rules: 1. by a vote of a type that may call the treasury, so no easier type spends through a module.
            2. not from a restricted fund. 3. not what its budget lines may still spend.
        """
        self._need_vote_on_money()
        row = treasury.get_fund(self._view, fund)
        if row.restricted:
            fail(TreasuryError.RESTRICTED, "treasury.restricted", None, fund)
        balance = fund_balance(self._view, fund, row)
        if row.allotted + amount > balance:
            fail(TreasuryError.ALLOTMENT, "treasury.allotted", balance, row.allotted + amount)
        self.open(asset, purse)
        reserve = treasury.reserve_key(fund, row.asset)
        self._leg(self._ctx, reserve, self._purse(asset, purse), amount, purse, why)

    def hold(self, owner: Address, asset: int, amount: int, purse: int, why: Movement, expires: int) -> int:
        """Reserve money of the actor for a purse until a time, 0: for ever; returns the hold."""
        self.open(asset, purse)
        self._purse(asset, purse)
        return self._acting.hold(owner, asset, amount, expires, purse, encode_reference(why, purse))

    def capture(self, hold: int, amount: int | None = None) -> int:
        """Move all or a part of a hold into its purse and release the rest; returns the amount."""
        self._note_hold(hold)
        return self._acting.capture(hold, amount)

    def release(self, hold: int) -> int:
        """Give a hold back; returns the amount."""
        self._note_hold(hold)
        return self._acting.release(hold)

    # --- what the co-op borrows

    def allow_interest(self, asset: int, more: int) -> None:
        """Let `from_coop` take more interest, by a vote on money; or less, when `more` is negative."""
        if more > 0:
            self._need_vote_on_money()
        left = (self.get(self._module.kept.allowances, asset) or Allowance(0)).left
        if left + more < 0:
            fail(Code.GRANT_EXCEEDED, "module.interest", left, -more)
        self.save(self._module.kept.allowances, asset, Allowance(left + more))

    def to_coop(self, asset: int, amount: int, purse: int, why: Movement) -> None:
        """Lend from a purse to the co-op, whose books show it among the borrowings."""
        borrowed = account_key(self.address, GeneralClass.BORROWINGS, world._typed(ASSET, asset))
        open_account(self._view, borrowed, NONNEG_CREDIT)
        self._leg(self._ctx, self._purse(asset, purse), borrowed, amount, purse, why)

    def from_coop(self, asset: int, principal: int, interest: int, purse: int, why: Movement) -> None:
        """Take into a purse what `to_coop` has lent, at most, and interest that `allow_interest` covers."""
        own, cost = self._purse(asset, purse), general_key(GeneralClass.INTEREST_COST, asset)
        self._leg(
            self._ctx, account_key(self.address, GeneralClass.BORROWINGS, asset), own, principal, purse, why
        )
        self.allow_interest(asset, -world._typed(AMOUNT, interest))
        open_general(self._view, cost)
        self._leg(self._ctx.enter(self._ctx.registry.by_name["ledger"].id), cost, own, interest, purse, why)

    # --- mandates

    def mandate(self, owner: Address, asset: int, each: int, most: int, until: int, method: int = 0) -> int:
        """Let the actor allow this module to collect later: so much each time, and in all. Returns the grant.

        He sees it among his grants and can take it back. Who acts by a grant himself can give none.

        Args:
            until: its last second; 0: no end.
            method: whose work it does, such as `pay.id`; it has an `Owner`. 0: the one that runs.
        """
        ctx = self._ctx
        if owner != ctx.actor or ctx.grant:
            fail(Code.POLICY_UNMET, "module.mandate", None, owner)
        terms = grants.Terms(
            owner,
            self.address,
            methods=(grants.GrantedMethod(self._module.id, method or self._method),),
            caps=(grants.Cap(world._typed(ASSET, asset), *[world._typed(AMOUNT, n) for n in (each, most)]),),
            counterparties=(self.address,),
            uses=None,
            expires=until,
            period=Period(Unit.ONCE, 1, self.day),
            gas=0,
        )
        given = Mandated(owner, grants.create(ctx.enter(grants.ID), terms), asset, each, most, until)
        self._acting.emit(self._module.kept.mandated, *Mandated.SHAPE.write(given))
        return given.mandate

    def try_collect(self, mandate: int, asset: int, amount: int, purse: int, why: Movement) -> bool:
        """Collect by a mandate, or change nothing and return False: it is gone or used up, or no money."""
        row, ctx = self._find_mandate(mandate), self._ctx
        if row is None:
            return False

        def collect() -> None:
            method = row.terms.methods[0].method
            owner = grants.use(
                ctx.view, self._given.time, self.day, mandate, self.address, ctx.contract.id, method
            )
            granted = Context(
                ctx.view, ctx.registry, ctx.environment, ctx.contract, owner, ctx.depth, mandate
            )
            self._collect(granted, owner, asset, amount, purse, why)

        return self._attempt(collect)

    def collect_up_to(self, mandate: int, asset: int, amount: int, purse: int, why: Movement) -> int:
        """Collect as much of an amount as a mandate allows and its giver has; returns how much that was."""
        row = self._find_mandate(mandate)
        if row is None:
            return 0
        cap, source = row.terms.caps[0], account_key(row.terms.grantor, Chart.FREE_BALANCE, asset)
        free = get_account(self._view, source)
        spendable = 0 if free is None else compute_spendable(self._view, source, free)
        part = min(amount, cap.per_call, cap.per_period - row.spent[0], spendable)
        return part if part > 0 and self.try_collect(mandate, asset, part, purse, why) else 0

    def end_mandate(self, mandate: int) -> None:
        """Give a mandate up; one that is gone already, or 0, is left at that."""
        if self._find_mandate(mandate) is not None:
            grants.revoke(self._ctx.enter(grants.ID), self.address, mandate)

    # --- jobs and other modules

    def at(self, due: int, method: DeclaredMethod[P, T], /, *given: P.args, **named: P.kwargs) -> int:
        """Let the chain call a method of this module at a time, in a second at the earliest; returns the job.

        Rules: 1. it calls the method of that number of the version then in force. 2. a run of a job may
            schedule one job. 3. at most ten years ahead.
        """
        if method.contract != self._module.id:
            fail(Code.TYPE, "plugin.other_contract", self._module.id, method.contract)
        return self._acting.at(max(due, self.time + 1), method.id, *method.signature.write(given, named))

    def cancel(self, job: int) -> None:
        """Take a job back; one that is gone already, that runs now, or 0, is left at that."""
        row = sched.JOBS.get(self._view, sched.JOBS.key(job)) if job else None
        if row is not None and sched.compute_run_id(job, row) != self._ctx.environment.program_id:
            sched.unschedule(self._ctx, job)

    def call(self, method: DeclaredMethod[P, T], /, *given: P.args, **named: P.kwargs) -> T:
        """Call a method of a module of a lower layer, with this module as the actor."""
        return method.read(
            self._acting.call(method.contract, method.id, *method.signature.write(given, named))
        )

    def can_ask(self, query: DeclaredQuery[..., Any]) -> bool:
        """Return whether the module of a query is on: a way out must not depend on that."""
        other = self._ctx.registry.by_id.get(query.contract)
        return other is not None and other.version != RETIRED and other.layer < self._ctx.contract.layer

    def ask(self, query: DeclaredQuery[P, T], /, *given: P.args, **named: P.kwargs) -> T:
        """Ask a query of a module of a lower layer, in the version that is in force."""
        other = self._ctx.registry.by_id.get(query.contract)
        found: Any = other and next((one for one in other.queries if one.name == query.name), None)
        if not self.can_ask(query) or not hasattr(found, "answer"):
            fail(Code.UNKNOWN_METHOD, "module.ask", None, query.contract)
        question = query.question(*given, **named)
        if not Fields(found.arguments).holds(question.arguments):
            fail(Code.TYPE, "module.ask", None, query.name)
        return question.read(found.answer(self._given, other, question.arguments))

    # --- other chains

    @property
    def chain(self) -> bytes:
        """Hash of the genesis of this chain, by which others know it; empty at the founding."""
        return self._ctx.environment.genesis_hash or b""

    def certified(self, chain: bytes, epoch: bytes, signed: SignedHeader) -> FinalHeader | None:
        """Return a header of another chain that a quorum of an epoch has signed, or None.

        Args:
            chain: hash of its genesis.
            epoch: hash of the record of the epoch that is trusted.
        """
        return proving.check_header(self._view, chain, epoch, signed)

    def restarted(self, chain: bytes, epoch: bytes, last: SignedHeader, later: SignedHeader) -> bool:
        """Return whether people have restarted another chain above the last header of a trusted epoch."""
        return proving.check_restarted(self._view, chain, epoch, last, later)

    def proves(self, proof: bytes, root: bytes, table: Table[R], key: Key, record: R | None) -> bool:
        """Return whether this module on another chain has a record under a state root; None: has none.

        Both chains must store the table alike, so no later version may change it.
        """
        value = None if record is None else codec.encode((table.schema, *table.shape.write(record)))
        return proving.check_entry(self._view, root, table.table.key(*key), value, proof)

    # --- the interface's own

    def _check_purses(self) -> None:
        """Check that each purse which this call has touched holds what the records say."""
        tables = [table for table in self._module.records if table.purses]
        for asset, purse in sorted(self._purses) if tables else ():
            said = 0
            for table in tables:
                for declared in table.purses:
                    is_key = 0 <= purse - declared.offset < 1 << 8 * table.table.key_fields[0].width
                    record = self.get(table, purse - declared.offset) if is_key else None
                    held_asset, held = (asset, 0) if record is None else table.held_in(declared, record)
                    said += held if held_asset == asset else 0
            if said != self.balance(asset, purse):
                fail(Code.INVARIANT, "module.purse", said, self.balance(asset, purse))

    def _note_filled(self) -> None:
        """Keep the list of purses that hold something in step with those which this call has touched."""
        filled = self._module.kept.filled
        for key in sorted(self._purses):
            row = get_account(self._view, account_key(self.address, Chart.ESCROW, *key))
            is_filled = row is not None and row.credit_balance + row.credits_pending > 0
            if not is_filled:
                self.delete(filled, *key)
            elif self.get(filled, *key) is None:
                self.save(filled, key, Filled())

    def _note_hold(self, hold: int) -> None:
        row = HOLDS.get(self._view, HOLDS.key(world._typed(HOLD, hold)))
        if row is not None:
            purse = AccountName.from_key(row.credit)
            self._purse(purse.asset, purse.sub)

    def _note_purses(self, table: Table[R], key: Key) -> None:
        record = self.get(table, *key) if table.purses else None
        if record is not None:
            for declared in table.purses:
                self._purse(table.held_in(declared, record)[0], key[0] + declared.offset)

    def _purse(self, asset: int, purse: int) -> bytes:
        self._purses[world._typed(ASSET, asset), world._typed(U32, purse)] = None
        return account_key(self.address, Chart.ESCROW, asset, purse)

    def _collect(
        self, ctx: Context, owner: Address, asset: int, amount: int, purse: int, why: Movement
    ) -> None:
        if amount:
            own = self._purse(asset, purse)
            get_moving(self._view, asset)
            self._acting.open(asset, purse)
            self._leg(ctx, account_key(owner, Chart.FREE_BALANCE, asset), own, amount, purse, why)

    def _leg(self, ctx: Context, debit: bytes, credit: bytes, amount: int, purse: int, why: Movement) -> None:
        if world._typed(AMOUNT, amount):
            leg(ctx, debit, credit, amount, self._module.id, encode_reference(why, purse))

    def _attempt(self, step: Callable[[], None]) -> bool:
        return self._ctx.attempt(ATTEMPT_GAS, step) is None

    def _find_mandate(self, mandate: int) -> grants.Grant | None:
        row = grants.GRANTS.get(self._view, grants.GRANTS.key(mandate)) if mandate else None
        return row if row is not None and row.terms.grantee == self.address else None

    def _need_vote_on_money(self) -> None:
        if not self.is_vote:
            fail(Code.ROLE, "module.vote", GOV.name, self.actor)
        running = get_counter(self._view).running  # 0 at the founding
        if running and all(one.contract != treasury.ID for one in get_frozen(self._view, running).methods):
            fail(Code.ROLE, "module.vote_on_money", "treasury", None)
