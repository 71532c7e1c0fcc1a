"""What a request, a payment or a journal entry needs today.

The chain records the needs of a request as of its last attempt, and none for an item without a request. Since
then, a review, an appointment or new rules may have changed them. So the gate is asked again, in a test run.
"""

from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, replace
from functools import partial

from node.backoffice.reminders.reminder import StateAtTime
from protocol import codec
from protocol.codec import Value
from protocol.contracts.acts import Step
from protocol.contracts.controls.amounts import get_tiers
from protocol.contracts.controls.duties import get_duty
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.controls.gate import Attempt
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls.persons import drop_repeated_persons
from protocol.contracts.controls.records import (
    APPROVALS_MAX,
    ID,
    REQUESTS,
    VOTES_AGAINST,
    Need,
    Request,
    Source,
)
from protocol.contracts.controls.requests import could_count, list_needs, run_attempt
from protocol.contracts.controls.roles import SECOND_OFFICERS
from protocol.contracts.controls.treasury_items import TreasuryItem, describe_item, find_item
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.restrictions import is_stopped
from protocol.contracts.treasury import bookings, spending
from protocol.contracts.treasury import records as treasury
from protocol.contracts.treasury.records import Payment, PaymentState
from protocol.errors import Code, Reason
from protocol.params import TX_GAS_MAX
from protocol.types import Address
from protocol.vm.context import Context, Environment
from protocol.vm.execute import Outcome, run_stored
from protocol.vm.faults import FAULT_RULE, is_fault
from protocol.vm.view import View


@dataclass(frozen=True, slots=True)
class Standing:
    """How far an item has come.

    Args:
        signed: whose signatures count.
        eligible: who can supply the missing ones.
        request: the open request that collects them; 0: none.
        against: who has voted against it, and why.
        needs_elected: one of the missing signatures must be a director's or a supervisor's.
        is_for_members: no officers can pass it.
        needs_retry: it lacks nothing any more, but has not been attempted since.
    """

    signed: tuple[Address, ...] = ()
    eligible: tuple[Address, ...] = ()
    missing: int = 0
    needs: tuple[Need, ...] = ()
    request: int = 0
    against: tuple[tuple[Address, str], ...] = ()
    needs_elected: bool = False
    is_for_members: bool = False
    needs_retry: bool = False

    @property
    def wait_days(self) -> int:
        """Return how long it waits once it has its signatures."""
        return max([need.wait_days for need in self.needs], default=0)

    @property
    def undecided(self) -> frozenset[Address]:
        """Return those of the eligible officers who have not voted against it."""
        return frozenset(self.eligible) - dict(self.against).keys()


def encode_call(call: Value) -> bytes:
    """Return one call as a program."""
    return codec.encode(((), (call,)))


def list_free(view: View, officers: Iterable[Address], approvals: tuple[Address, ...]) -> tuple[Address, ...]:
    """List those officers who have not approved yet and are not suspended from duty."""
    return tuple(sorted(one for one in officers if one not in approvals and not is_stopped(view, one)))


def run_program(at: StateAtTime, environment: Environment, program: bytes, must_pin: bool = False) -> Outcome:
    """Run a program as a block would. The caller takes its changes back."""
    return _contain(at.view, lambda: run_stored(at.view, at.registry, environment, program, must_pin))


def _contain(view: View, run: Callable[[], Outcome]) -> Outcome:
    limit = view.gas_limit
    view.gas_used, view.gas_limit = 0, TX_GAS_MAX
    try:
        return run()
    except Exception as error:  # As in a block. The item must still open, so that it can be rejected.
        if not is_fault(view, error):
            raise
        return Outcome(int(Code.FAULT), (), None, Reason(FAULT_RULE))
    finally:
        view.gas_limit = limit


@contextmanager
def _open_trial(at: StateAtTime) -> Iterator[Environment]:
    assert at.make_block is not None, "a gateway reads the queue"
    mark = at.view.mark()
    try:
        yield at.make_block(at)
    finally:
        at.view.rewind(mark)


def rehearse_request(at: StateAtTime, number: int, row: Request) -> tuple[Outcome, list[Need]]:
    """Attempt a request as the queue does. It counts as a success if it lacks only approvals or time."""
    needs: list[Need] = []

    def run() -> Outcome:
        outcome, attempt = run_attempt(
            Context(at.view, at.registry, block, at.registry.by_id[ID], None), number, row
        )
        needs.extend(attempt.needs)
        is_held_back = (
            outcome.code in (ControlsError.SIGNATURES, ControlsError.WAIT) and outcome.reason is None
        )
        return Outcome(int(Code.OK), ()) if is_held_back else outcome

    with _open_trial(at) as block:
        return _contain(at.view, run), needs


def list_helpers(officers: Officers, need: Need) -> list[Address]:
    """List whom the roles allow to approve a call, however many they are. It may include stopped officers."""
    if need.step == Step.BOARD:
        return officers.list_voters(need.parties)
    roles = need.checkers
    if officers.rules.imprest_limits:
        roles = get_duty(officers.rules, need.duty).list_roles(roles)
    holders = dict.fromkeys(officers.list_checkers(roles))
    others = [one for one in need.eligible if one not in holders and could_count(officers, need, one)]
    return [one for one in (*holders, *others) if one not in need.parties]


def _list_asked(officers: Officers, need: Need) -> Sequence[Address]:
    """List who can supply what a call lacks. A need has room for only the first `APPROVALS_MAX` of them."""
    return need.eligible if len(need.eligible) < APPROVALS_MAX else list_helpers(officers, need)


def _summarise(at: StateAtTime, needs: Sequence[Need], given: tuple[Address, ...], request: int) -> Standing:
    view, officers = at.view, at.signers
    counted = [one for one in given if not needs or any(one not in need.parties for need in needs)]
    signed = tuple(drop_repeated_persons(view, [one for one in counted if not is_stopped(view, one)]))
    asked = dict.fromkeys([one for need in needs for one in _list_asked(officers, need) if one not in given])
    of_three = [need for need in needs if need.missing and need.step == Step.THREE]
    return Standing(
        signed,
        tuple([one for one in asked if one in at.on_duty or not is_stopped(view, one)]),
        max([need.missing for need in needs], default=0),
        tuple(needs),
        request,
        tuple([(VOTES_AGAINST.parts(key)[1], row.reason) for key, row in VOTES_AGAINST.scan(view, request)]),
        needs_elected=any(
            get_duty(officers.rules, need.duty).needs_elected
            and not any(officers.is_elected(one) for one in signed if one not in need.parties)
            for need in of_three
        ),
    )


def list_own_requests(at: StateAtTime) -> list[tuple[int, Request]]:
    """List the open requests, except those that belong to a payment or a journal entry."""
    rows = [(REQUESTS.parts(key)[0], row) for key, row in REQUESTS.scan(at.view) if at.now < row.expires]
    has_one_queue = ControlsRules.of(at.registry).one_queue
    return [(number, row) for number, row in rows if not (has_one_queue and find_item(at.view, number, row))]


def judge_request(at: StateAtTime, number: int, row: Request) -> Standing:
    """Return what a request needs. One whose calls would fail keeps the needs of its last attempt."""
    return _remember(at, (Source.REQUEST, number), lambda: _judge_request(at, number, row))


def _remember(at: StateAtTime, key: tuple[int, int], judge: Callable[[], Standing]) -> Standing:
    at.standings[key] = found = at.standings.get(key) or judge()
    return found


def _judge_request(at: StateAtTime, number: int, row: Request) -> Standing:
    view, officers, given = at.view, at.signers, (row.maker, *row.approvals)
    recorded = list_needs(view, number)
    if not officers.rules.imprest_limits:
        return replace(_summarise(at, recorded, given, number), signed=given)
    outcome, needs = rehearse_request(at, number, row)
    found = _summarise(at, needs if outcome.code == Code.OK else recorded, given, number)
    # `controls.approve` admits an approver by the recorded needs. Most are settled by their roles at once.
    helpers = {one for need in recorded for one in list_helpers(officers, need)}
    accepts = partial(could_count, officers)
    admitted = [
        one for one in found.eligible if one in helpers or any(map(partial(accepts, signer=one), recorded))
    ]
    return replace(
        found,
        eligible=tuple(admitted),
        is_for_members=outcome.code == ControlsError.FOR_MEMBERS,
        needs_retry=not found.missing and row.code == ControlsError.SIGNATURES,
    )


def list_spending(view: View) -> Iterator[TreasuryItem]:
    """List the open payments, and then the open journal entries, oldest first."""
    payments = sorted(number for __, number in treasury.PAYMENTS.scan_index(view, treasury.OPEN_PAYMENTS))
    entries = [number for (number,) in bookings.BOOKINGS.scan_index(view, bookings.OPEN_BOOKINGS)]
    yield from (TreasuryItem(Source.PAYMENT, number) for number in payments)
    yield from (TreasuryItem(Source.JOURNAL_ENTRY, number) for number in entries)


def read_sum(view: View, row: Payment | bookings.Booking) -> tuple[int, int]:
    """Return the amount of a payment or a journal entry, and its asset."""
    if isinstance(row, Payment):
        return row.amount, treasury.get_fund(view, treasury.get_line(view, row.line).fund).asset
    return row.entry.amount, row.entry.asset


def rehearse_spending(at: StateAtTime, item: TreasuryItem, attempt: Attempt) -> Outcome:
    """Run a payment or a journal entry as its request would."""
    approve = spending.approve if item.source == Source.PAYMENT else bookings.approve_booking
    account = attempt.signers[0] if attempt.signers else item.read(at.view).requester
    with _open_trial(at) as block:
        environment = block.enter(block.program_id, (account,))
        environment.attempt = attempt
        return run_program(at, environment, encode_call(approve.instruction(item.number)))


def judge_spending(at: StateAtTime, item: TreasuryItem) -> Standing:
    """Return what a payment or a journal entry needs, with or without a request."""
    return _remember(at, (item.source, item.number), lambda: _judge_spending(at, item))


def _judge_spending(at: StateAtTime, item: TreasuryItem) -> Standing:
    view, officers, row = at.view, at.signers, item.read(at.view)
    if not ControlsRules.of(at.registry).one_queue:
        return _judge_by_tiers(at, row)
    act, (number, request) = describe_item(view, officers, row), item.find_request(view) or (0, None)
    if row.state == PaymentState.APPROVED:
        return Standing(act.signed)
    signers = (request.maker, *request.approvals) if request and at.now < request.expires else ()
    attempt, sole = Attempt(signers, 0, is_for_board=False), officers.state.sole
    outcome = rehearse_spending(at, item, attempt)
    given = tuple(dict.fromkeys((*act.signed, *signers)))
    found = _summarise(at, attempt.needs, given, number if signers else 0)
    if outcome.code == ControlsError.FOR_MEMBERS or _debits_equity(row):
        return replace(found, missing=1, is_for_members=True)
    if not signers and sole is not None and officers.is_waived(sole, (*SECOND_OFFICERS, *act.checkers)):
        return replace(found, eligible=(sole,), missing=1, needs_elected=False)
    return replace(found, needs_retry=not found.missing)


def _debits_equity(row: Payment | bookings.Booking) -> bool:
    return not isinstance(row, Payment) and row.entry.debit.class_ in bookings.EQUITY


def _judge_by_tiers(at: StateAtTime, row: Payment | bookings.Booking) -> Standing:
    """Count as `treasury` does on a chain that has not adopted the one queue."""
    if row.state == PaymentState.APPROVED:
        return Standing(row.approvals)
    amount, asset = read_sum(at.view, row)
    tiers, roles = get_tiers(at.view, asset), [] if _debits_equity(row) else [treasury.TREASURER]
    needed = spending.count_approvals_needed(amount, tiers.first, tiers.second)
    if isinstance(row, Payment) and needed == 1:
        roles.append(treasury.get_line(at.view, row.line).owner)
    payee = row.payee if isinstance(row, Payment) else row.entry.credit.holder
    eligible = list_free(at.view, at.list_holders(*roles) - {row.requester, payee}, row.approvals)
    missing = max(1, needed - len(row.approvals))
    return Standing(row.approvals, eligible, missing, is_for_members=_debits_equity(row))
