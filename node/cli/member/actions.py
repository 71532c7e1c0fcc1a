"""Run a program as a member and describe it: its calls ahead of the signature, its events afterwards.

What describes calls is imported where it is used: commands that only read do without it.
"""

from collections.abc import Callable
from typing import Any, Final

from node.cli.member.actor import (
    Actor,
    confirm_and_sign,
    open_actor,
    to_json,
    warn_of_equal,
)
from node.cli.member.member_session import session, tr
from node.cli.member.moved_dates import warn_of_dates
from node.cli.member.till_warnings import warn_of_moves
from node.client.arguments import CallParser
from node.client.errors import Refused
from node.client.instructions import list_calls
from node.common.i18n.message import _
from protocol.chain.transaction import Transaction
from protocol.codec import Value

BOOKS: Final = "ledger"
"""Whose events say in accounts what the other contracts say in words."""


def act(
    actor: Actor,
    calls: tuple[Value, ...],
    *,
    dry_run: bool = False,
    keep: Callable[[], None] | None = None,
    said: str = "",
) -> dict[str, Any]:
    """Run a program of one actor; returns the receipt as JSON-RPC writes it, with `proven` and its file.

    Args:
        keep: saves what the member must still have when no answer comes; called before anything is sent.
        said: what will happen, in a sentence; without it the calls are described.

    Raises:
        RequestFiled: the calls need other officers, and were filed for their approval.
        Failure: refused with rule, limit and actual value; or the outcome is unknown.
    """
    if not dry_run:
        warn_of_equal(actor, (actor.address,), calls)
    try:
        prepared = None if dry_run else actor.prepare(*calls)
        simulation = actor.simulate(*calls) if prepared is None else prepared.simulation
    except Refused as refusal:
        from node.cli.member.filing import escalate

        return escalate(actor, calls, refusal, dry_run=dry_run, keep=keep, said=said)
    assert simulation is not None, "no gas limit was given"
    if any(event["contract"] == "invoices" for event in simulation["events"]):
        from node.cli.member.invoice_funding import check_funding

        check_funding(actor, calls)
    warn_of_moves(actor, simulation["events"])
    warn_of_dates(actor, calls, simulation)
    if not (session.terminal.quiet or session.terminal.json):
        from node.cli.member.proven_calls import describe_proven
        from node.client.preview import describe_program

        said = said or describe_program(calls, simulation["events"], actor.words, actor.address)
        session.terminal.note("\n".join([said, *describe_proven(actor, calls)]))
    if prepared is None:
        return {**simulation, "proven": False}
    confirm_and_sign(actor, prepared)
    if keep is not None:
        keep()
    return to_json(prepared.submit(allow_duplicate=True))  # The member has been warned.


def act_and_show(
    calls: list[tuple[str, list[str]]],
    *,
    dry_run: bool = False,
    keep: Callable[[], None] | None = None,
    said: str = "",
) -> dict[str, Any]:
    """Read calls as they are typed, run them as one program, and show what happened."""
    actor = open_actor()
    program = tuple([actor.words.parse_call(name, texts, actor.address) for name, texts in calls])
    receipt = act(actor, program, dry_run=dry_run, keep=keep, said=said)
    show_receipt(receipt, actor.words)
    return receipt


def describe_calls(tx: Transaction, words: CallParser) -> list[str]:
    """Write the calls of a transaction, one a line."""
    from node.client.describe.calls import describe_call

    return [
        describe_call(call, words)
        for call in list_calls(tx.program)
        if isinstance(call, tuple) and call[0] != 0
    ]


def show_receipt(receipt: dict[str, Any], words: CallParser) -> None:
    """Show what a program has done, or would do."""
    session.terminal.show(receipt, lambda: "\n".join(describe_receipt(receipt, words)))


def describe_receipt(receipt: dict[str, Any], words: CallParser) -> list[str]:
    """Say in words what a program has done, or would do: its events, then where it stands."""
    from node.client.describe.approvals import describe_progress
    from node.client.describe.calls import describe_event

    events = [event for event in receipt["events"] if event["contract"] != BOOKS]
    lines = [describe_progress(event, words) or describe_event(event, words) for event in events]
    if not receipt["proven"]:
        would = tr("It would succeed, using {gas:,} gas. Nothing was signed or sent.", gas=receipt["gas"])
        return [*[tr("{event}", "of a dry run", event=line) for line in lines], would]
    returned = [value for value in receipt["results"] if value not in (True, None)]
    if returned and not lines:
        lines = [tr("returned ") + ", ".join(map(str, returned))]
    if hold := _find_pending_deposit(events):
        pending = _(
            "Pending since block {height:,}: the cash is in the till, but the member is not credited yet. "
            "Another teller runs `coop cash confirm {hold}`, or you run it to ask a treasurer.",
            height=receipt["height"],
            hold=hold,
        )
        return [*lines, session.terminal.translate(pending)]
    for item in _list_filed_items(events):
        lines.append(tr("Approvers run: coop approvals approve {n}", n=item))
    done = _("Done in block {height:,}; the receipt is verified and saved.", height=receipt["height"])
    return [*lines, session.terminal.translate(done)]


def _list_filed_items(events: list[dict[str, Any]]) -> list[str]:
    """Name the new payments and journal entries whose requests these events leave pending."""
    items, newest = [], ""
    for event in events:
        match event["contract"], event["event"]:
            case "treasury", "requested":
                newest = f"payment-{event['fields']['payment']}"
            case "treasury", "bookingTurned":
                newest = f"journal-{event['fields']['booking']}"
            case "controls", "pending" if newest:
                items.append(newest)
                newest = ""
            case "controls", "executed":
                newest = ""
    return items


def _find_pending_deposit(events: list[dict[str, Any]]) -> int:
    """Return the hold of a deposit that these events leave waiting for a second count, or 0."""
    of_cash = {event["event"]: event["fields"] for event in events if event["contract"] == "assets"}
    is_pending = "receiptIssued" in of_cash and "cashWaits" in of_cash and "cashedIn" not in of_cash
    return int(of_cash["cashWaits"]["hold"]) if is_pending else 0
