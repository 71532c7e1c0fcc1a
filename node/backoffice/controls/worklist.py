"""An officer's worklist: the approvals queue, second counts and recoveries, with what the officer may do."""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, field, replace
from functools import cache
from typing import Final

from node.backoffice.controls.queue import (
    JOURNAL,
    LOAN,
    PAYMENT,
    PROGRAM,
    REQUEST,
    Item,
    ItemReader,
    Stake,
    is_involved,
    list_overseers,
    list_readers,
    name_item,
)
from node.backoffice.reminders.cash import list_second_counters
from node.backoffice.reminders.reminder import StateAtTime
from node.backoffice.reminders.standing import encode_call, list_free, list_helpers
from node.client.instructions import list_calls, name_call
from protocol.codec import Value
from protocol.contracts import policies, recovery
from protocol.contracts.acts import DutyKind, Step, is_gated
from protocol.contracts.assets import deposits, receipts
from protocol.contracts.controls.declining import may_decline
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls.persons import list_accounts
from protocol.contracts.controls.records import REQUESTS
from protocol.contracts.controls.requests import list_needs
from protocol.contracts.controls.roles import MANAGER, SECOND_OFFICERS, SUPERVISORS
from protocol.contracts.controls.second_operator import may_confirm_recovery
from protocol.contracts.controls.sites import moves_officers
from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.members.records import BOARD
from protocol.contracts.multisig import records as multisig
from protocol.contracts.multisig.signers import find_rule, get_policy, is_met
from protocol.contracts.restrictions import is_stopped
from protocol.contracts.teller import deposits as teller
from protocol.contracts.teller.records import ID as TELLER_ID
from protocol.contracts.treasury.records import TREASURER
from protocol.errors import Code
from protocol.types import Address
from protocol.vm.view import View

COUNT: Final = "count"
RECOVERY: Final = "recovery"

APPROVE: Final = "approve"
REJECT: Final = "reject"
DECLINE: Final = "decline"
WITHDRAW: Final = "withdraw"
RETRY: Final = "retry"
ESCALATE: Final = "escalate"
"""A teller asks a treasurer or a director to count their own pending deposit."""

APPROVING_CALLS: Final = {
    "controls.approve": (REQUEST, "request"),
    "multisig.approve": (PROGRAM, "pending"),
    "treasury.approve": (PAYMENT, "payment"),
    "treasury.approve_booking": (JOURNAL, "booking"),
    "lending.approve": (LOAN, "loan"),
    "teller.confirm": (COUNT, "hold"),
    "assets.confirm_cash": (COUNT, "hold"),
}
"""The source of the item that a method approves, and the argument that holds its number."""

ITEMS_A_STEP: Final = 4
"""A test run takes about 2 ms in a co-op with 50 tellers."""
_HELD_BACK: Final = (Code.OK, ControlsError.SIGNATURES, ControlsError.WAIT)


@dataclass(frozen=True, slots=True)
class Task:
    """An item with what is the same for all officers.

    Args:
        signed: whose signatures count.
        carried_by: the request in which its last approval waits for further officers; 0: none.
        approvers: who may approve it now, even after voting against it.
        retriers: who may attempt it again.
        is_private: it is the program of a private group.
    """

    item: Item
    signed: tuple[Address, ...]
    carried_by: int
    approvers: frozenset[Address]
    retriers: frozenset[Address]
    is_private: bool

    def waits_for(self, officer: Address) -> bool:
        """Return whether it waits for an officer who is on duty."""
        is_asked = officer in self.approvers and officer not in dict(self.item.standing.against)
        return is_asked or officer in self.retriers


@dataclass(slots=True)
class Worklist:
    """What waits at one height. Its readers compute it together, a step at a time, and then share it.

    Args:
        queue: the items of the approvals queue, by source and then oldest first.
        tasks: those and the second counts and recoveries, earliest deadline first and then oldest first.
            None until the last step.
        overseers: who sees everything but the programs of private groups.
    """

    height: int
    queue: list[Item] = field(default_factory=list)
    tasks: list[Task] | None = None
    overseers: frozenset[Address] = frozenset()
    _treasurers: frozenset[Address] = frozenset()
    _readers: list[ItemReader] | None = None

    def step(self, at: StateAtTime, list_applications: Callable[[View], Iterable[int]]) -> None:
        """Read the next items in the state of its height, or finish. A step that raises can be repeated."""
        if self._readers is None:
            self._readers = list_readers(at, list_applications(at.view))
        elif readers := self._readers[len(self.queue) :][:ITEMS_A_STEP]:
            self.queue += [read(at) for read in readers]
        else:
            self._finish(at)

    def _finish(self, at: StateAtTime) -> None:
        officers, items = at.signers, [*self.queue, *_list_counts(at), *_list_recoveries(at)]
        requests = [item for item in items if item.source == REQUEST]
        carriers = {name: item.number for item in requests for name in list_approved(item.program)}
        tasks = [_make_task(at, _bring_up_to_date(at, one), carriers.get(one.name, 0)) for one in items]
        self.overseers = frozenset([*list_overseers(officers), *officers.list_holders(MANAGER)])
        self._treasurers = frozenset(officers.list_holders(TREASURER))
        self.tasks = sorted(tasks, key=lambda one: (not one.item.expires, one.item.expires, one.item.filed))

    def select(self, reader: Address) -> list[Task]:
        """List the tasks that an officer may see."""
        assert self.tasks is not None, "all steps have been taken"
        sees_all, sees_counts = reader in self.overseers, reader in self._treasurers
        return [
            task
            for task in self.tasks
            if (sees_all and not task.is_private)
            or (sees_counts and task.item.source == COUNT)
            or is_involved(task.item, reader)
        ]

    def divide(self, view: View, reader: Address) -> tuple[list[Task], list[Task]]:
        """Divide the tasks that an officer may see into those that wait for them, and the others."""
        mine, others, is_on_duty = list[Task](), list[Task](), not is_stopped(view, reader)
        for task in self.select(reader):
            (mine if is_on_duty and task.waits_for(reader) else others).append(task)
        return mine, others


def _make_task(at: StateAtTime, item: Item, carried_by: int) -> Task:
    signed, retriers = _list_signed(item), set[Address]()
    has_failed = (item.source == REQUEST and item.code not in _HELD_BACK) or item.standing.needs_retry
    if has_failed or (item.source == PROGRAM and 0 < item.ready_at <= at.now):
        request = REQUESTS.get(at.view, REQUESTS.key(item.standing.request))
        retriers = {*signed, *([request.maker] if request else [])}
    approvers = item.eligible if not carried_by or item.source == COUNT else ()
    is_private = item.source == PROGRAM and not is_board_program(at.view, item.number)
    return Task(item, signed, carried_by, frozenset(approvers), frozenset(retriers), is_private)


def _list_signed(item: Item) -> tuple[Address, ...]:
    if item.source in (REQUEST, PAYMENT, JOURNAL):
        return item.standing.signed
    return (item.maker, *item.approvals) if item.source in (COUNT, RECOVERY) else item.approvals


def list_approved(program: Value) -> list[str]:
    """List the names of the items that a program approves."""
    names = []
    for call in filter(None, map(name_call, list_calls(program))):
        source, argument = APPROVING_CALLS.get(call.name, ("", ""))
        if isinstance(number := call.arguments.get(argument), int):
            names.append(name_item(source, number))
    return names


def get_pending(view: View, number: int) -> multisig.Pending:
    """Return a program of `multisig` that is known to exist."""
    row = multisig.PENDINGS.get(view, multisig.PENDINGS.key(number))
    assert row is not None, "closed programs keep their rows"
    return row


def is_board_program(view: View, number: int) -> bool:
    """Return whether a program of `multisig` is the founding board's, and not that of a private group."""
    return Officers(view).is_founding(get_pending(view, number).account)


def is_resolution(view: View, item: Item) -> bool:
    """Return whether the board decides an item, or the founders in its place."""
    if item.source == PROGRAM:
        return is_board_program(view, item.number)
    request = REQUESTS.get(view, REQUESTS.key(item.standing.request))
    is_for_founders = request is not None and request.account != request.maker
    return is_for_founders or any(need.step == Step.BOARD for need in item.standing.needs)


def make_count(at: StateAtTime, hold: int) -> Value:
    """Return the call that confirms a pending deposit, and allocates it if the chain can."""
    can_split = TELLER_ID in at.registry.by_id and LendingRules.of(at.registry).early_money_waits
    return (teller.confirm if can_split else deposits.confirm_cash).instruction(hold)


def _list_counts(at: StateAtTime) -> Iterator[Item]:
    view = at.view
    list_counters = cache(lambda asset: list_free(view, list_second_counters(view, asset), ()))
    for receipt in receipts.list_indexed(view, receipts.PENDING):
        row = receipts.get_receipt(view, receipt)
        parties = list_accounts(view, (receipt.teller, row.member))
        yield Item(
            COUNT,
            row.hold,
            receipt.teller,
            encode_call(make_count(at, row.hold)),
            (),
            tuple([one for one in list_counters(receipt.asset) if one not in parties]),
            1,
            (Stake(DutyKind.CASH_IN, (row.member,), receipt.asset, row.amount),),
            filed=at.begin_of(row.day),
        )


def _list_recoveries(at: StateAtTime) -> Iterator[Item]:
    """List the recoveries that need a second director. Each is numbered by the job that will finish it."""
    for key, row in recovery.RECOVERIES.scan(at.view):
        account = Address(key.removeprefix(recovery.RECOVERIES.prefix))
        if not row.confirmed:
            directors = list_free(at.view, at.signers.directors, (row.begun_by, account))
            yield Item(
                RECOVERY,
                row.job,
                row.begun_by,
                encode_call(recovery.confirm.instruction(account)),
                (),
                tuple(
                    [one for one in directors if may_confirm_recovery(at.view, account, row.begun_by, one)]
                ),
                1,
                (Stake(DutyKind.REVIEW, (account,), 0, 1),),
                expires=row.ready_at,
                filed=row.ready_at - recovery.DELAY_SECONDS,
            )


def _bring_up_to_date(at: StateAtTime, item: Item) -> Item:
    """Say who can approve today, and how many must. A request records that only as of its last attempt."""
    if item.source == PROGRAM:
        eligible = () if item.ready_at else item.eligible
        return replace(item, eligible=eligible, missing=_count_missing_signers(at, item))
    if item.source != REQUEST or at.signers.rules.imprest_limits:
        return item
    if any(
        call.name == "assets.hand_over" for call in filter(None, map(name_call, list_calls(item.program)))
    ):
        return item  # Only the teller who receives the cash counts, whatever the roles say.
    # An approval may also end a waiting period.
    needs = [need for need in item.standing.needs if not need.is_signed or need.eligible]
    helpers = {one for need in needs for one in list_helpers(at.signers, need)}
    return replace(item, eligible=tuple(sorted((helpers & at.on_duty) - {item.maker, *item.approvals})))


def _count_missing_signers(at: StateAtTime, item: Item) -> int:
    """Count the further signers that a program needs. The count is exact if they all have the same weight."""
    account = get_pending(at.view, item.number).account
    rule = find_rule(at.view, item.number, account)
    policy = policies.read_policy(rule.policy) if rule else get_policy(at.view, account)[0]
    for count in () if item.ready_at else range(1, len(item.eligible) + 1):
        if is_met(at.registry, at.view, policy, (*item.approvals, *item.eligible[:count])):
            return count
    return 0 if item.ready_at else len(item.eligible) + 1


def list_actions(at: StateAtTime, task: Task, reader: Address) -> Iterator[str]:
    """List what an officer may do with an item now."""
    item, officers = task.item, at.signers
    if is_stopped(at.view, reader):
        return
    if reader in task.approvers:
        yield APPROVE
    if _may_reject(at.view, officers, item, reader):
        yield REJECT
    request = REQUESTS.get(at.view, REQUESTS.key(item.standing.request))
    if officers.rules.declining and _may_decline(at.view, officers, item, reader):
        yield DECLINE
    revocable = request.approvals if request else item.approvals if item.source == PROGRAM else ()
    if reader in revocable and reader != item.maker:
        yield WITHDRAW
    if reader in task.retriers:
        yield RETRY
    if item.source == COUNT and reader == item.maker and is_gated(at.registry) and not task.carried_by:
        yield ESCALATE


def _may_decline(view: View, officers: Officers, item: Item, reader: Address) -> bool:
    number = item.standing.request
    if reader == item.maker or reader in dict(item.standing.against):
        return False
    if request := REQUESTS.get(view, REQUESTS.key(number)):
        return may_decline(officers, request, list_needs(view, number), reader)
    if item.source not in (PAYMENT, JOURNAL) or any(reader in stake.parties for stake in item.stakes):
        return False
    return reader in (*item.eligible, *officers.list_checkers((*SECOND_OFFICERS, SUPERVISORS)))


def _may_reject(view: View, officers: Officers, item: Item, reader: Address) -> bool:
    if item.source == REQUEST or (item.source in (PAYMENT, JOURNAL) and officers.rules.one_queue):
        request = REQUESTS.get(view, REQUESTS.key(item.standing.request))
        is_party = any(reader in stake.parties for stake in item.stakes)
        may_veto = reader in officers.list_holders(SUPERVISORS) and not is_party
        may_veto |= (
            item.source == REQUEST and officers.is_elected(reader) and moves_officers(view, item.number)
        )
        return may_veto or reader in (item.maker, *item.objectors, request.maker if request else None)
    if item.source in (PAYMENT, JOURNAL):
        return reader in (item.maker, *officers.list_holders(TREASURER, BOARD))
    if item.source == LOAN:
        return reader in (*item.eligible, *item.approvals)
    if item.source == PROGRAM:
        has_veto = multisig.get_settings(view, get_pending(view, item.number).account).veto
        return reader == item.maker or (has_veto and is_involved(item, reader))
    return False
