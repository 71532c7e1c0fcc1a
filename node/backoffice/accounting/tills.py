"""The cash in each till, and whether it has been counted."""

from typing import Literal, NamedTuple, TypeAlias

from node.backoffice.controls.queue import list_requests
from node.backoffice.reminders.reminder import StateAtTime
from node.backoffice.risk.day_balances import Books
from node.client.instructions import list_calls
from protocol.contracts.assets.records import CASHIERS
from protocol.contracts.assets.till_work import count_cash, find_last_count, shortage_key
from protocol.contracts.controls.shortages import find_shortage
from protocol.contracts.ledger.accounts import account_key, get_account
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.types import Address

TillState: TypeAlias = Literal["open", "counted", "closed"]


class Till(NamedTuple):
    """A till.

    Args:
        pending: cash that awaits a second count, and is not in `cash` yet.
        state: `open` if cash has moved since its last count, and `counted` while a count waits for a second
            officer.
        difference: of that count, or else of the one that closed it; negative for a shortage.
        request: the number of the request with which a count waits; 0: none does.
        moved_day: on which its cash last moved; None if this node knows of no movement.
        owed: by the teller, for all shortages.
        reported_short: a shortage that was reported since the last confirmed count.
    """

    teller: Address
    cash: int
    pending: int
    state: TillState
    difference: int
    request: int
    moved_day: int | None
    owed: int
    reported_short: int


def list_tills(books: Books, at: StateAtTime, asset: int) -> list[Till]:
    """List the tills that are in use, hold cash or have a shortage. Cost: a few rows for each."""
    view, waiting, tills = books.view, _find_waiting_counts(at, asset), []
    for key, limits in CASHIERS.scan(view):
        teller, till_asset = CASHIERS.parts(key)
        till = account_key(teller, Chart.CASH, asset)
        account, shortages = get_account(view, till), get_account(view, shortage_key(teller, asset))
        if till_asset != asset or account is None:
            continue
        count, newest = find_last_count(view, teller, asset), next(books.walk_back(till), None)
        is_open = account.sequence > (0 if count is None else count.sequence)
        state: TillState = "open" if is_open else "closed"
        request, difference = 0, 0
        if teller in waiting:
            state, (request, difference) = "counted", waiting[teller]
        elif newest is not None and newest.code in (PostingCode.CASH_SHORT, PostingCode.CASH_OVER):
            difference = newest.signed
        owed = 0 if shortages is None else shortages.debit_balance
        day = None if newest is None else books.day_of(newest.time)
        reported = shortage.amount if (shortage := find_shortage(view, teller, asset)) else 0
        if limits.float_limit or account.debit_balance or owed or reported:
            cash, pending = account.debit_balance, account.debits_pending
            tills.append(Till(teller, cash, pending, state, difference, request, day, owed, reported))
    return tills


def _find_waiting_counts(at: StateAtTime, asset: int) -> dict[Address, tuple[int, int]]:
    """Return, by teller, the newest request for a count and the difference that it would post.

    A void count is left out once its shortage is on record.
    """
    found = {}
    for item in list_requests(at):
        for call in list_calls(item.program):
            match call:
                case (
                    count_cash.contract,
                    count_cash.id,
                    _,
                    (bytes(teller), of, int(counted), int(booked)),
                    *_,
                ):
                    till = get_account(at.view, account_key(teller, Chart.CASH, asset))
                    is_void = till is None or till.debit_balance != booked
                    if of == asset and not (is_void and find_shortage(at.view, teller, asset)):
                        found[Address(teller)] = (item.number, counted - booked)
    return found
