"""Block hooks: the work that a block does by itself apart from jobs, each item under its own mark.

An item that faults is rewound and parked (`contracts/parked.py`), and the items behind it go on. It stays in
its contract's queue, and a block tries it again every `PARKED_RETRY_SECONDS`. So it is made up by itself once
a new version of the contract has fixed the bug.

Parameters, upgrades and the seal are not hooks: they are the way out of trouble, and stay unguarded.

*Source*: docs/internals/fault-containment.md#block-hooks.
"""

from collections.abc import Callable, Iterable, Iterator
from functools import partial
from itertools import takewhile
from typing import Any

from protocol import crypto
from protocol.contracts import auth
from protocol.contracts.controls.officers import settle_board
from protocol.contracts.ledger.accounts import HOLD_DUE, HOLDS
from protocol.contracts.ledger.holds import expire_hold
from protocol.contracts.members.headcounts import note_headcount
from protocol.contracts.members.records import DUE_PER_BLOCK_MAX, MEMBER_DUE, MEMBERS, OFFICES, ROLE_DUE
from protocol.contracts.members.roles import settle_office
from protocol.contracts.members.status import settle_member
from protocol.contracts.parked import FAULTS, Hook, Item, Parking, key_of, list_parked
from protocol.params import HOLDS_EXPIRED_PER_BLOCK_MAX, PARKED_RETRY_SECONDS
from protocol.plugin.v2.beginning import begin_module, list_beginning
from protocol.vm.context import Environment
from protocol.vm.contract import Registry
from protocol.vm.faults import Fault, is_fault
from protocol.vm.tables import Index, Key, Table
from protocol.vm.view import View


class Hooks:
    """Run the hooks of one block.

    Args:
        environment: of the block, without any authority.
        faults: takes the fault of each item that is newly parked.
    """

    def __init__(self, view: View, registry: Registry, environment: Environment, faults: list[Fault]) -> None:
        self._view = view
        self._registry = registry
        self._environment = environment
        self._faults = faults
        self._parked = dict(list_parked(view))

    def begin(self) -> None:
        """Release expired holds, forget expired nonces, apply the terms of members and offices, review the
        founding account, and start new versions of modules."""
        view, time = self._view, self._environment.time
        self._try(Item(Hook.HOLD_EXPIRY), self._expire_holds)
        self._try(Item(Hook.NONCE_EXPIRY), lambda: auth.prune_seen(view, time))
        self._try(Item(Hook.MEMBER_TERM), self._settle_members)
        self._try(Item(Hook.OFFICE_TERM), self._settle_offices)
        self._try(Item(Hook.BOARD_REVIEW), lambda: settle_board(view))
        self._try(Item(Hook.MODULE_START), self._start_modules)

    def end(self) -> None:
        """Note the number of active members."""
        item, height, day = Item(Hook.HEADCOUNT), self._environment.height, self._environment.day
        is_overdue = item in self._parked
        self._try(item, lambda: note_headcount(self._view, self._registry, height, day, is_overdue))

    def _expire_holds(self) -> None:
        due = (Item(Hook.HOLD_EXPIRY, number) for (number,) in self._walk_due(HOLDS, HOLD_DUE))
        for item in self._take(Hook.HOLD_EXPIRY, due, HOLDS_EXPIRED_PER_BLOCK_MAX):
            self._try(item, partial(expire_hold, self._view, item.number))

    def _settle_members(self) -> None:
        due = (Item(Hook.MEMBER_TERM, number) for (number,) in self._walk_due(MEMBERS, MEMBER_DUE))
        for item in self._take(Hook.MEMBER_TERM, due, DUE_PER_BLOCK_MAX):
            self._try(item, partial(settle_member, self._view, int(self._environment.height), item.number))

    def _settle_offices(self) -> None:
        due = (Item(Hook.OFFICE_TERM, 0, holder, role) for holder, role in self._walk_due(OFFICES, ROLE_DUE))
        for item in self._take(Hook.OFFICE_TERM, due, DUE_PER_BLOCK_MAX):
            self._try(
                item, partial(settle_office, self._view, self._environment.time, item.holder, item.role)
            )

    def _start_modules(self) -> None:
        due = (Item(Hook.MODULE_START, number) for number in list_beginning(self._registry))
        for item in self._take(Hook.MODULE_START, due, None):
            self._try(item, partial(begin_module, self._view, self._registry, self._environment, item.number))

    def _walk_due(self, table: Table[Any], index: Index) -> Iterator[Key]:
        """Walk the keys of the records whose time has come, by an index of times, oldest first."""
        rows = takewhile(lambda row: row[0] <= self._environment.time, table.scan_index(self._view, index))
        return (row[1:] for row in rows)

    def _take(self, hook: int, due: Iterable[Item], items_max: int | None) -> list[Item]:
        """Return the first items of a queue that are not waiting for their next try.

        A parked item that has left the queue, such as an office that was revoked, is forgotten.
        """
        gone = {item: None for item in self._parked if item.hook == hook and item != Item(hook)}
        taken: list[Item] = []
        for item in due:
            if len(taken) == items_max:
                return taken
            gone.pop(item, None)
            if not self._is_waiting(item):
                taken.append(item)
        for item in gone:
            FAULTS.delete(self._view, key_of(item))
        return taken

    def _is_waiting(self, item: Item) -> bool:
        parking = self._parked.get(item)
        return parking is not None and self._environment.time < parking.retry_at

    def _try(self, item: Item, work: Callable[[], object]) -> None:
        """Do the work of an item completely, or not at all and park the item."""
        if self._is_waiting(item):
            return
        view, mark = self._view, self._view.mark()
        try:
            work()
            view.check_storable(mark)
        except Exception as error:
            if not is_fault(view, error):
                raise
            view.rewind(mark)
            self._park(item, error)
        else:
            if item in self._parked:
                FAULTS.delete(view, key_of(item))

    def _park(self, item: Item, error: Exception) -> None:
        key, before = key_of(item), self._parked.get(item)
        since = self._environment.height if before is None else before.since
        FAULTS.put(self._view, key, Parking(since, self._environment.time + PARKED_RETRY_SECONDS))
        if before is None:
            place = f"{Hook.words()[item.hook]} {item.number or item.role}".rstrip()
            self._faults.append(Fault(error, crypto.sha256(key), place))
