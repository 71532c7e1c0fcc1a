"""An officer's worklist: the approvals queue, second counts and recoveries, with what the officer may do."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from typing import Final

from node.backoffice.controls.queue import (
    JOURNAL,
    LOAN,
    PAYMENT,
    PROGRAM,
    REQUEST,
    Item,
    Stake,
    is_involved,
    list_items,
    name_item,
)
from node.backoffice.reminders.cash import list_second_counters
from node.backoffice.reminders.reminder import StateAtTime
from node.backoffice.reminders.standing import encode_call, list_free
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
from protocol.contracts.controls.requests import could_count, list_needs
from protocol.contracts.controls.roles import SECOND_OFFICERS, SUPERVISORS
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

_HELD_BACK: Final = (Code.OK, ControlsError.SIGNATURES, ControlsError.WAIT)


@dataclass(frozen=True, slots=True)
class Task:
    """An item as one officer sees it.

    Args:
        signed: whose signatures count.
        actions: what the officer may do with it now.
        carried_by: the request in which its last approval waits for further officers; 0: none.
        has_declined: the officer has voted against it, and may still change their mind.
    """

    item: Item
    signed: tuple[Address, ...]
    actions: tuple[str, ...]
    carried_by: int = 0
    has_declined: bool = False

    @property
    def is_mine(self) -> bool:
        """Return whether it waits for this officer."""
        return (APPROVE in self.actions and not self.has_declined) or RETRY in self.actions


def list_tasks(at: StateAtTime, applications: Iterable[int], reader: Address, sees_all: bool) -> list[Task]:
    """List what waits and an officer may see, earliest deadline first and then oldest first.

    Cost: what is open.

    Args:
        applications: the numbers of the loans that are applied for.
        sees_all: the officer oversees everything but the programs of private groups.
    """
    officers = Officers(at.view)
    items = [*list_items(at, applications), *_list_counts(at), *_list_recoveries(at)]
    carriers = {
        name: item.number for item in items if item.source == REQUEST for name in list_approved(item.program)
    }
    tasks = []
    for item in [_bring_up_to_date(at, officers, one) for one in items]:
        is_watched = item.source == COUNT and reader in officers.list_holders(TREASURER)
        is_private = item.source == PROGRAM and not is_board_program(at.view, item.number)
        if is_involved(item, reader) or is_watched or (sees_all and not is_private):
            carried_by = carriers.get(item.name, 0)
            actions = tuple(_list_actions(at, officers, item, reader, is_carried=bool(carried_by)))
            has_declined = reader in dict(item.standing.against)
            tasks.append(Task(item, _list_signed(item), actions, carried_by, has_declined))
    return sorted(tasks, key=lambda one: (not one.item.expires, one.item.expires, one.item.filed))


def _list_signed(item: Item) -> tuple[Address, ...]:
    if item.source in (REQUEST, PAYMENT, JOURNAL):
        return item.standing.signed
    return (item.maker, *item.approvals) if item.source in (COUNT, RECOVERY) else item.approvals


def list_approved(program: bytes) -> list[str]:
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
    for receipt in receipts.list_indexed(view, receipts.PENDING):
        row = receipts.get_receipt(view, receipt)
        parties = list_accounts(view, (receipt.teller, row.member))
        yield Item(
            COUNT,
            row.hold,
            receipt.teller,
            encode_call(make_count(at, row.hold)),
            (),
            list_free(view, list_second_counters(view, receipt.asset), parties),
            1,
            (Stake(DutyKind.CASH_IN, (row.member,), receipt.asset, row.amount),),
            filed=at.begin_of(row.day),
        )


def _list_recoveries(at: StateAtTime) -> Iterator[Item]:
    """List the recoveries that need a second director. Each is numbered by the job that will finish it."""
    for key, row in recovery.RECOVERIES.scan(at.view):
        account = Address(key.removeprefix(recovery.RECOVERIES.prefix))
        if not row.confirmed:
            directors = list_free(at.view, Officers(at.view).directors, (row.begun_by, account))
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


def _bring_up_to_date(at: StateAtTime, officers: Officers, item: Item) -> Item:
    """Say who can approve today, and how many must. A request records that only as of its last attempt."""
    if item.source == PROGRAM:
        eligible = () if item.ready_at else item.eligible
        return replace(item, eligible=eligible, missing=_count_missing_signers(at, item))
    if item.source != REQUEST or officers.rules.imprest_limits:
        return item
    helpers = {
        one
        for need in list_needs(at.view, item.number)
        if not need.is_signed or need.eligible  # An approval may also end a waiting period.
        for one in (officers.list_voters(need.parties) if need.step == Step.BOARD else need.eligible)
        if could_count(officers, need, one)
    }
    return replace(item, eligible=list_free(at.view, helpers, (item.maker, *item.approvals)))


def _count_missing_signers(at: StateAtTime, item: Item) -> int:
    """Count the further signers that a program needs. The count is exact if they all have the same weight."""
    account = get_pending(at.view, item.number).account
    rule = find_rule(at.view, item.number, account)
    policy = policies.read_policy(rule.policy) if rule else get_policy(at.view, account)[0]
    for count in () if item.ready_at else range(1, len(item.eligible) + 1):
        if is_met(at.registry, at.view, policy, (*item.approvals, *item.eligible[:count])):
            return count
    return 0 if item.ready_at else len(item.eligible) + 1


def _list_actions(
    at: StateAtTime, officers: Officers, item: Item, reader: Address, is_carried: bool
) -> Iterator[str]:
    if is_stopped(at.view, reader):
        return
    if reader in item.eligible and (not is_carried or item.source == COUNT):
        yield APPROVE
    if _may_reject(at.view, officers, item, reader):
        yield REJECT
    request = REQUESTS.get(at.view, REQUESTS.key(item.standing.request))
    if officers.rules.declining and _may_decline(at.view, officers, item, reader):
        yield DECLINE
    revocable = request.approvals if request else item.approvals if item.source == PROGRAM else ()
    if reader in revocable and reader != item.maker:
        yield WITHDRAW
    has_failed = (item.source == REQUEST and item.code not in _HELD_BACK) or item.standing.needs_retry
    is_ready = item.source == PROGRAM and 0 < item.ready_at <= at.now
    if (has_failed or is_ready) and reader in (*_list_signed(item), request.maker if request else None):
        yield RETRY
    if item.source == COUNT and reader == item.maker and is_gated(at.registry) and not is_carried:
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
