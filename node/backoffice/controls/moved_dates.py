"""The value dates that the ledger cannot honour: those of a test run before signing, and the recent ones."""

from collections.abc import Callable, Iterable
from functools import partial
from typing import Final

from node.backoffice.reminders.reminder import StateAtTime
from node.backoffice.reminders.standing import run_program
from protocol.contracts.bank.payroll.distribution import distribute_payroll
from protocol.contracts.bank.payroll_records import PROGRESS
from protocol.contracts.bank.placing import post_entry
from protocol.contracts.bank.records import ID as BANK
from protocol.contracts.bank.records import RECONCILIATION_DAYS_MAX, Row
from protocol.contracts.bank.statements import post_entry_part
from protocol.contracts.controls.events import Pending
from protocol.contracts.controls.gate import Attempt
from protocol.contracts.controls.records import ID as CONTROLS
from protocol.contracts.controls.records import PROGRAMS, REQUESTS
from protocol.contracts.controls.reversal_holds import free_holds
from protocol.contracts.stored import load_program
from protocol.contracts.treasury.rules import TreasuryRules
from protocol.contracts.treasury.value_dates import MOVED_DATES, MovedDate
from protocol.errors import CallFailed
from protocol.params import TX_GAS_MAX
from protocol.types import Address
from protocol.vm.context import Context, Environment
from protocol.vm.view import View

_PAYROLL_RUNS: Final = 500
"""Ends a test run whose payroll job cannot finish, as in a paused currency."""


def list_recent(view: View, asset: int, today: int) -> list[MovedDate]:
    """List the dates that were moved within the usual time between two statements, newest first."""
    rows = MOVED_DATES.scan(view, start=MOVED_DATES.key(max(today - RECONCILIATION_DAYS_MAX, 0), 0))
    return [row for _, row in rows if row.asset == asset][::-1]


def preview_program(at: StateAtTime, block: Environment, officer: Address, program: bytes) -> list[MovedDate]:
    """Run an officer's program, and the requests that it leaves waiting. The caller discards the view."""
    trial = _Trial(at, block)
    run_program(at, block.enter(block.program_id, (officer,)), program)
    for pending in Pending.find_all(list(at.view.events)):
        trial.run(CONTROLS, partial(_complete, at, pending.request))
    return trial.finish()


def _complete(at: StateAtTime, number: int, ctx: Context) -> None:
    if (row := REQUESTS.get(at.view, REQUESTS.key(number))) is not None:
        inner = ctx.environment.enter(ctx.environment.program_id, (row.account,), waited=row.waited)
        inner.attempt = Attempt((row.maker, *row.approvals), 0, row.account != row.maker, number=number)
        free_holds(ctx, number)
        run_program(at, inner, load_program(at.view, PROGRAMS, number))


def preview_rows(at: StateAtTime, block: Environment, account: int, rows: Iterable[Row]) -> list[MovedDate]:
    """Post the rows of a statement. The caller discards the view."""
    trial = _Trial(at, block)
    for row in rows if TreasuryRules.of(at.registry).cut_off else ():
        trial.run(
            BANK, partial(post_entry_part if row.is_part else post_entry, batch=0, account=account, row=row)
        )
    return trial.finish()


class _Trial:
    """Steps that build on each other, each with the gas of a transaction."""

    def __init__(self, at: StateAtTime, block: Environment) -> None:
        self._at, self._block = at, block
        self._known, self._paying = len(self._list_moved()), self._list_paying()

    def run(self, contract: int, step: Callable[[Context], object]) -> object:
        view, registry = self._at.view, self._at.registry
        view.forget_undo()
        view.events.clear()
        view.journal.clear()
        mark, limit = view.mark(), view.gas_limit
        view.gas_used, view.gas_limit = 0, TX_GAS_MAX
        try:
            return step(Context(view, registry, self._block, registry.by_id[contract], None))
        except CallFailed:
            view.rewind(mark)
            return None
        finally:
            view.gas_limit = limit

    def finish(self) -> list[MovedDate]:
        """Divide the employers' payments that the steps have posted, and list the dates that have moved."""
        for employer in sorted(self._list_paying() - self._paying):
            for _ in range(_PAYROLL_RUNS):
                if self.run(BANK, partial(distribute_payroll, employer=employer)) is not False:
                    break
        return self._list_moved()[self._known :]

    def _list_moved(self) -> list[MovedDate]:
        return [row for _, row in MOVED_DATES.scan(self._at.view, self._block.day)]

    def _list_paying(self) -> set[int]:
        return {PROGRESS.parts(key)[0] for key, _ in PROGRESS.scan(self._at.view)}
