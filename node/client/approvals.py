"""The approvals queue: build a request, and list, approve, withdraw, decline or reject what waits.

The functions here build calls and read answers. `Account.prepare` or a `Sender` submits the calls.
"""

from collections.abc import Sequence
from typing import Any, Final, Protocol

from node.client.arguments import pin_program
from node.client.context import Context
from node.client.instructions import list_calls, name_call
from node.client.json_values import from_hex
from node.client.lookups import check_list_length
from node.common.failure import Exit, Failure
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NOTHING_SIGNED
from protocol import crypto
from protocol.codec import Value
from protocol.contracts.controls import declining, requests
from protocol.contracts.controls.records import REASON_BYTES_MAX, Source
from protocol.contracts.lending import decisions
from protocol.contracts.multisig import methods as multisig
from protocol.contracts.treasury import bookings, spending
from protocol.types import Address

_SOURCES: Final = {"request": Source.REQUEST, "payment": Source.PAYMENT, "journal": Source.JOURNAL_ENTRY}


class Officer(Protocol):
    """What these functions need of an `Account`, which itself offers some of them."""

    @property
    def address(self) -> Address: ...

    @property
    def context(self) -> Context: ...

    def call(self, method: str, /, **params: Any) -> Any: ...


def make_request(account: Officer, calls: Sequence[Value], *, as_founding_board: bool = False) -> Value:
    """Return the call that files calls for approval."""
    program = pin_program(tuple(calls), account.context.contracts)
    return requests.request.instruction(program, as_founding_board)


def list_items(account: Officer) -> list[dict[str, Any]]:
    """List what waits for approval and the account may see, as `approvals_list` writes it."""
    items: list[dict[str, Any]] = []
    skip: int | None = 0
    while skip is not None:
        page = account.call("approvals_list", address=account.address, skip=skip)
        items, skip = items + page["items"], page["next"]
        check_list_length("approvals_list", items)
    return items


def fetch_item(account: Officer, name: str) -> dict[str, Any]:
    """Return one item by its name, such as `12` for a request, or `payment-3`.

    Raises:
        Failure: approvals.no_item.
    """
    for item in account.call("approvals_list", address=account.address, item=name[:40])["items"]:
        if item["item"] == name:
            return dict(item)
    raise Failure(
        _("No such item is waiting for approval."),
        _("{name} has run, was rejected or has expired, or it does not concern you.", name=name[:40]),
        _("list the items with: coop approvals"),
        "approvals.no_item",
    )


def make_approval(account: Officer, item: dict[str, Any]) -> Value:
    """Return the call that approves an item. The hash is computed here, from the calls that were shown."""
    number, digest = item["number"], crypto.sha256(from_hex(item["program"]))
    named = (
        [name_call(call) for call in list_calls(from_hex(item["program"]))] if item["program"] != "0x" else []
    )
    if any(call is not None and call.name == "bank.accept_schedule" for call in named):
        raise Failure(
            NOTHING_SIGNED,
            _("a remittance schedule is approved only by comparing it with your own copy."),
            _("get it from the employer, and run: coop payroll approve EMPLOYER MONTH FILE"),
            "statement.needs_copy",
            Exit.USAGE,
        )
    if any(call is not None and call.name == "bank.import_statement" for call in named):
        raise Failure(
            NOTHING_SIGNED,
            _("a bank statement is approved only by comparing it with your own download."),
            _("download it from the bank, and run: coop bank approve {n} FILE", n=number),
            "statement.needs_copy",
            Exit.USAGE,
        )
    match item["source"]:
        case "payment":
            return spending.approve.instruction(number)
        case "journal":
            return bookings.approve_booking.instruction(number)
        case "loan":
            return decisions.approve.instruction(number)
        case "program":
            return multisig.approve.instruction(account.address, number, digest)
    return make_request_approval(item)


def make_request_approval(item: dict[str, Any]) -> Value:
    """Return the call that approves a request, whatever its calls are."""
    return requests.approve.instruction(item["number"], crypto.sha256(from_hex(item["program"])))


def make_withdrawal(account: Officer, item: dict[str, Any]) -> Value:
    """Return the call that withdraws the account's approval of an item.

    Raises:
        Failure: approvals.not_withdrawable.
    """
    match item["source"]:
        case "request":
            return requests.withdraw.instruction(item["number"])
        case "payment" | "journal" if item.get("request"):
            return requests.withdraw.instruction(item["request"])
        case "program":
            return multisig.revoke.instruction(account.address, item["number"])
    raise Failure(
        NOTHING_SIGNED,
        _("an approval of this item cannot be withdrawn."),
        _("reject it instead: coop approvals reject {item}", item=item["item"]),
        "approvals.not_withdrawable",
        Exit.USAGE,
    )


def make_rejection(account: Officer, item: dict[str, Any]) -> Value:
    """Return the call that rejects an item."""
    match item["source"]:
        case "payment":
            return spending.reject.instruction(item["number"])
        case "journal":
            return bookings.reject_booking.instruction(item["number"])
        case "loan":
            return decisions.reject.instruction(item["number"])
        case "program":
            return multisig.cancel.instruction(account.address, item["number"])
    return requests.reject.instruction(item["number"])


def make_decline(item: dict[str, Any], reason: str) -> Value:
    """Return the call that declines an item. The reason stays on the ledger.

    Raises:
        Failure: cli.usage.
    """
    if item["source"] not in _SOURCES:
        why = _("only a request, a payment or a journal entry is declined with a reason.")
        do = _("reject it instead: coop approvals reject {item}", item=item["item"])
    elif len(reason.encode()) > REASON_BYTES_MAX:
        why, do = _("the reason is longer than {most} bytes.", most=REASON_BYTES_MAX), _("correct it")
    else:
        return declining.decline.instruction(_SOURCES[item["source"]], item["number"], reason)
    raise Failure(NOTHING_SIGNED, why, do, "cli.usage", Exit.USAGE)
