"""The open requests that concern a year, or one member or till in the words of the banners that staff see."""

from collections.abc import Iterator
from typing import Final, Literal, NamedTuple, TypeAlias

from node.backoffice.reminders.reminder import StateAtTime
from node.client.instructions import NamedCall, list_calls, name_call
from node.common.i18n.duties import say_duty
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import TWO_SENTENCES
from protocol.contracts.acts import DutyKind
from protocol.contracts.assets.receipts import RECEIPTS, ReceiptId, get_receipt
from protocol.contracts.bank_links import BANK_ID, ITEMS
from protocol.contracts.controls.records import BY_SUBJECT, ITEM_REQUESTS, NEEDS, PROGRAMS, REQUESTS
from protocol.contracts.controls.requests import list_needs
from protocol.contracts.controls.reversal_holds import REVERSAL_HOLDS
from protocol.contracts.controls.shortages import find_shortage
from protocol.contracts.ledger.accounts import account_key, get_account
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.stored import load_program
from protocol.contracts.teller.records import find_debit
from protocol.crypto import sha256
from protocol.money import compute_day
from protocol.types import Address
from protocol.vm.view import View

NoticeKind: TypeAlias = Literal["reversal", "count", "void_count", "shortage", "hand_over", "other"]

_PERSONNEL: Final = (DutyKind.APPOINTMENT, DutyKind.STAFF_STOP, DutyKind.ELECTED_STOP, DutyKind.KEY_CHANGE)
"""These concern an officer and not a member, and colleagues at the counter are not told of them."""


class Notice(NamedTuple):
    """Something that waits. Only a reported shortage outlasts its request."""

    request: int
    kind: NoticeKind
    text: Message


def list_about_member(at: StateAtTime, account: Address) -> list[Notice]:
    """List the requests that concern a member, oldest first. Cost: those requests."""
    notices = []
    for number in _list_numbers(at.view, account):
        reversals = [_describe_reversal(at, number, one) for one in _list_reversed(at.view, number, account)]
        notices += reversals
        for need in list_needs(at.view, number):
            is_said = bool(reversals) and need.duty in (DutyKind.REVIEW, DutyKind.CASH_BANKED)
            if need.parties[:1] == (account,) and need.duty not in _PERSONNEL and not is_said:
                duty = say_duty(DutyKind.words()[need.duty])
                notices.append(
                    Notice(number, "other", _("Request {n} is pending: {duty}.", n=number, duty=duty))
                )
    return list(dict.fromkeys(notices))


def is_reversal_filed(view: View, receipt: ReceiptId, member: Address) -> bool:
    """Return whether an open request would reverse a member's deposit."""
    return any(receipt in _list_reversed(view, number, member) for number in _list_numbers(view, member))


def list_about_tills(at: StateAtTime, asset: int, tellers: list[Address]) -> dict[Address, list[Notice]]:
    """List what waits for each of some tills, oldest first. Cost: all open requests."""
    notices: dict[Address, list[Notice]] = {teller: [] for teller in tellers}
    for key, __ in REQUESTS.scan(at.view):
        (number,) = REQUESTS.parts(key)
        for call in [one for one in _read_calls(at.view, number) if one.arguments.get("asset") == asset]:
            for teller in [one for one in tellers if one in call.arguments.values()]:
                notices[teller] += _describe_till_call(at, number, call, teller, asset)
    for teller, own in notices.items():
        shortage = find_shortage(at.view, teller, asset)
        if shortage and not any((one.request, one.kind) == (shortage.request, "count") for one in own):
            text = _(
                "A shortage of {sum} was reported on {day}, and no count has been confirmed since.",
                sum=at.format_amount(shortage.amount, asset),
                day=at.format_day_of(shortage.time),
            )
            own.append(Notice(shortage.request, "shortage", text))
    return notices


def list_dated(view: View, asset: int, days: range, utc_offset_seconds: int) -> list[int]:
    """List the requests that would post as of some days, or were filed on them for an amount of money.

    Journal entries and budget payments are left out, because `treasury` lists them. Cost: all open requests.
    """
    numbers = []
    for key, request in REQUESTS.scan(view):
        (number,) = REQUESTS.parts(key)
        if ITEM_REQUESTS.get(view, ITEM_REQUESTS.key(number)) is not None:
            continue
        dates = [_find_date(view, call, asset) for call in _read_calls(view, number)]
        if any(need.asset == asset and need.amount for need in list_needs(view, number)):
            dates.append(compute_day(request.filed, utc_offset_seconds))
        if any(day in days for day in dates):
            numbers.append(number)
    return numbers


def _find_date(view: View, call: NamedCall, asset: int) -> int:
    """Return the day as of which a call would post in a currency, or 0 if it names none."""
    if call.arguments.get("asset", asset) != asset:
        return 0
    if receipt := _find_reversed(view, call):
        return get_receipt(view, receipt).day
    match call.arguments:
        case {"day": int(day)}:
            return day
        case {"item": int(number)} if call.contract.id == BANK_ID:
            item = ITEMS.get(view, ITEMS.key(number))
            return item.day if item is not None and item.asset == asset else 0
    return 0


def _list_numbers(view: View, subject: Address) -> list[int]:
    return list(dict.fromkeys(number for __, number, __ in NEEDS.scan_index(view, BY_SUBJECT, subject)))


def _read_calls(view: View, number: int) -> Iterator[NamedCall]:
    return filter(None, map(name_call, list_calls(load_program(view, PROGRAMS, number))))


def _find_reversed(view: View, call: NamedCall) -> ReceiptId | None:
    match call.name, call.arguments:
        case "teller.reverse", {"teller": bytes(teller), "asset": int(asset), "receipt": int(number)}:
            receipt = ReceiptId(Address(teller), asset, number)
            # The request itself may be what would issue the receipt.
            return receipt if RECEIPTS.get(view, receipt.key) else None
    return None


def _list_reversed(view: View, number: int, member: Address) -> list[ReceiptId]:
    receipts = filter(None, [_find_reversed(view, call) for call in _read_calls(view, number)])
    return [one for one in receipts if get_receipt(view, one).member == member]


def _describe_reversal(at: StateAtTime, number: int, receipt: ReceiptId) -> Notice:
    if find_debit(at.view, receipt):
        text = _(
            "Request {n} asks to reverse a withdrawal or transfer of {sum} (receipt {receipt}).",
            n=number,
            sum=at.format_amount(get_receipt(at.view, receipt).amount, receipt.asset),
            receipt=receipt.receipt,
        )
        return Notice(number, "reversal", text)
    holds = [row for __, row in REVERSAL_HOLDS.scan(at.view, number) if row.credit == sha256(receipt.key)]
    text = _(
        "Request {n} asks to reverse a deposit of {sum} (receipt {receipt}). Of that, {held} is held in the "
        "member's accounts.",
        n=number,
        sum=at.format_amount(get_receipt(at.view, receipt).amount, receipt.asset),
        receipt=receipt.receipt,
        held=at.format_amount(sum(row.amount for row in holds), receipt.asset),
    )
    return Notice(number, "reversal", text)


def _describe_till_call(
    at: StateAtTime, number: int, call: NamedCall, teller: Address, asset: int
) -> Iterator[Notice]:
    if receipt := _find_reversed(at.view, call):
        yield _describe_reversal(at, number, receipt)
    match call.name, call.arguments:
        case "teller.enter_paper_deposit" | "teller.enter_paper_withdrawal", {"amount": int(amount)}:
            text = _(
                "Request {n} enters a paper receipt of {sum}. Count the till only after it has run.",
                n=number,
                sum=at.format_amount(amount, asset),
            )
            yield Notice(number, "other", text)
        case "assets.hand_over", {"amount": int(amount)}:
            text = _(
                "Request {n} asks for a hand-over of {sum}.", n=number, sum=at.format_amount(amount, asset)
            )
            yield Notice(number, "hand_over", text)
        case "assets.count_cash", {"counted": int(counted), "books": int(books)}:
            till = get_account(at.view, account_key(teller, Chart.CASH, asset))
            if till is not None and till.debit_balance == books:
                yield Notice(number, "count", _describe_count(at, number, asset, counted, books))
            else:
                text = _("The count in request {n} is void, because cash has moved since.", n=number)
                yield Notice(number, "void_count", text)


def _describe_count(at: StateAtTime, number: int, asset: int, counted: int, books: int) -> Message:
    text = _(
        "A count of {sum} awaits a second officer in request {n}.",
        sum=at.format_amount(counted, asset),
        n=number,
    )
    if counted == books:
        return text
    difference = _("It is {sum} short.") if counted < books else _("It is {sum} over.")
    return TWO_SENTENCES(first=text, second=difference(sum=at.format_amount(abs(counted - books), asset)))
