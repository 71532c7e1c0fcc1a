"""`coop approvals`: the one list of requests, payments, journal entries, loans and programs that wait."""

from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any, Final

from cyclopts import App

from node.backoffice.terms.describe import describe_program
from node.backoffice.terms.proposals import Asked, Values, make_program, read_shown
from node.cli.member.actions import act, show_receipt
from node.cli.member.actor import Actor, open_actor
from node.cli.member.counter_previews import describe_reversals_in
from node.cli.member.directory import describe_record_changes
from node.cli.member.member_session import session, tr
from node.cli.member.review_lists import describe_reviews_in
from node.client import Account, approvals
from node.client.describe.approvals import describe_standing, describe_stuck
from node.client.describe.officer_names import OfficerNames
from node.client.filing import HELD_BACK
from node.client.instructions import list_calls
from node.client.json_values import from_hex
from node.client.next_epoch import warn_of_disconnected_in
from node.client.proven.items import check_name, make_checked_approval
from node.common.failure import Exit, Failure, slug_of
from node.common.i18n.duties import say_duty
from node.common.i18n.message import _, join_messages
from node.common.i18n.shared_messages import NOTHING_SIGNED
from node.common.journal.memo_text import format_line
from node.common.parsing import normalise
from protocol.codec import Value
from protocol.contracts.controls import requests
from protocol.contracts.members.records import BOARD
from protocol.types import Address

approvals_app = App(name="approvals", help="List, approve and reject everything that is awaiting approval.")

TITLES: Final = {
    "request": _("Request {item}, filed by {maker}"),
    "payment": _("Payment {item}, requested by {maker}"),
    "journal": _("Journal entry {item}, requested by {maker}"),
    "loan": _("Loan application {item}, by {maker}"),
    "program": _("Multi-signature action {item}, proposed by {maker}"),
}


@approvals_app.default
@approvals_app.command(name="list")
def list_items(*, mine: bool = False) -> None:
    """List the requests, payments, journal entries, loans and multi-signature actions that are waiting.

    Args:
        mine: Only those that you can approve now.
    """
    actor = open_actor()
    names = OfficerNames(actor.words)
    items = [
        one for one in approvals.list_items(actor.signer) if not mine or actor.account in one["eligible"]
    ]
    blocks = [_describe(actor, names, item) for item in items]
    session.terminal.show(
        [item | {"lines": block} for item, block in zip(items, blocks, strict=True)],
        "\n\n".join(map("\n".join, blocks)) or tr("Nothing is awaiting approval."),
    )


@approvals_app.command
def show(item: str, /) -> None:
    """Show an item: its calls, the parties, the sum so far, and who has approved it or still can.

    Args:
        item: Its name in the list, such as 12 or payment-3.
    """
    actor = open_actor()
    found = _fetch(actor, item)
    lines = _describe(actor, OfficerNames(actor.words), found)
    if actor.account in (found["maker"], *found["approvals"], *found["eligible"]):
        lines += describe_reviews_in(actor, from_hex(found["program"]), to_sign=False)
        lines += describe_reversals_in(actor, from_hex(found["program"]))
    session.terminal.show(found | {"lines": lines}, "\n".join(lines))


@approvals_app.command
def approve(item: str, /, *, dry_run: bool = False) -> None:
    """Review and approve an item; the last approval runs it, or starts its waiting period.

    Args:
        item: Its name in the list, such as 12 or payment-3.
        dry_run: Show what would happen, without signing or sending anything.
    """
    _decide(item, make_checked_approval, tr("You approve it."), dry_run)


@approvals_app.command
def withdraw(item: str, /, *, dry_run: bool = False) -> None:
    """Withdraw your approval of a request or a multi-signature action.

    Args:
        item: Its name in the list, such as 12 or payment-3.
        dry_run: Show what would happen, without signing or sending anything.
    """
    _decide(item, approvals.make_withdrawal, tr("You withdraw your approval."), dry_run)


@approvals_app.command
def reject(item: str, /, *, dry_run: bool = False) -> None:
    """Reject an item: your own request, any request as a supervisor, or a report of your own death.

    Args:
        item: Its name in the list, such as 12 or payment-3.
        dry_run: Show what would happen, without signing or sending anything.
    """
    _decide(item, approvals.make_rejection, tr("You reject it."), dry_run)


@approvals_app.command
def decline(item: str, reason: str, /, *, dry_run: bool = False) -> None:
    """Decline an item that you could approve. That ends it; in a board resolution it is one vote against.

    Args:
        item: Its name in the list, such as 12 or payment-3.
        reason: What its maker is told. It stays on the ledger permanently, so leave out personal details.
        dry_run: Show what would happen, without signing or sending anything.
    """
    text = format_line(reason).strip()
    said = tr("You decline it. Your reason stays on the ledger permanently: {reason}", reason=text)
    _decide(item, lambda __, found: approvals.make_decline(found, text), said, dry_run)


@approvals_app.command
def retry(request: str, /, *, dry_run: bool = False) -> None:
    """Attempt an approved request again, after the cause of its failure has been removed.

    Args:
        request: Its name in the list, such as 12 or payment-3.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    item = _fetch(actor, request)
    number = item["number"] if item["source"] == "request" else item.get("request", 0)
    if item.get("needsRetry") and not number:  # It has no request, and approving it again files one.
        _decide(request, make_checked_approval, tr("You approve it."), dry_run)
    else:
        show_receipt(act(actor, (requests.execute.instruction(number),), dry_run=dry_run), actor.words)


@approvals_app.command(name="request")
def request_decision(
    program: str = "",
    /,
    *,
    file: Path | None = None,
    new: str = "",
    change: str = "",
    dry_run: bool = False,
    values: Values = None,
) -> None:
    """Put a decision to the board, or make any calls as an officer; what needs approval is filed.

    Args:
        program: Calls, such as 'registry.pause assets transfer 3d'; separate several calls with ;
        file: File with the named values to decide on, as written by: coop product new loan
        new: Kind of item to create, for example: --new loan --like flat --name "School Fees" --rate "4 %"
        change: Existing item to change, for example: --change "loan Normal Loan" --rate "11 %"
        dry_run: Show what would happen, without signing or sending anything.
        values: Any value, by its key: coop product new loan lists them.
    """
    actor, asked = open_actor(), Asked(file, new, change, values)
    if asked.is_given:
        raw = make_program(actor.words, read_shown(actor.words, asked, program, session.terminal.note), 0)
    elif program:
        raw = actor.words.parse_program(program, actor.address)
    else:
        raise Failure(
            NOTHING_SIGNED,
            _("you did not specify what is to be decided."),
            _("for example: ") + "coop approvals request --file FILE",
            "cli.usage",
            Exit.USAGE,
        )
    try:
        show_receipt(act(actor, list_calls(raw), dry_run=dry_run), actor.words)
    except Failure as failure:
        if slug_of(failure) == "auth.role" and actor.name != BOARD and BOARD in session.home.keyring.names():
            failure.do = _("the board's key is on this machine: run the command again with --as board")
        raise


def _fetch(actor: Actor, name: str) -> dict[str, Any]:
    item = approvals.fetch_item(actor.signer, normalise(name).lower().removeprefix("request-"))
    check_name(item)
    return item


def _decide(
    name: str, make_call: Callable[[Account, dict[str, Any]], Value], said: str, dry_run: bool
) -> None:
    actor = open_actor()
    item = _fetch(actor, name)
    call = make_call(actor.signer, item)
    lines = _describe(actor, OfficerNames(actor.words), item)
    if make_call is make_checked_approval:
        lines += describe_reviews_in(actor, from_hex(item["program"]), to_sign=True)
        lines += map(tr, warn_of_disconnected_in(actor.client, from_hex(item["program"])))
        lines += describe_reversals_in(actor, from_hex(item["program"]))
    lines.append(said)
    show_receipt(act(actor, (call,), dry_run=dry_run, said="\n".join(lines)), actor.words)


def _read(texts: list[str]) -> list[Address]:
    return list(map(session.home.find_address, texts))


def _describe(actor: Actor, names: OfficerNames, item: dict[str, Any]) -> list[str]:
    """Write an item: a heading, its calls, what they put at risk, and how far it has come."""
    words, program = actor.words, from_hex(item["program"])
    title = tr(TITLES[item["source"]], item=item["item"], maker=names.join(_read([item["maker"]])))
    if item["expires"]:
        title += tr("; expires on {time}", time=words.format_time(item["expires"]))
    lines = [line for stake in item["stakes"] for line in _describe_stake(names, stake)]
    if item["admitted"]:
        text = _("Verified by this registrar in the running sum, by member number: {members}.")
        lines.append(tr(text, members=join_messages(map(str, item["admitted"]))))
    if item["approvals"]:
        lines.append(tr("Approved by {who}.", who=names.join(_read(item["approvals"]))))
    for vote in item.get("against", ()):
        who, reason = names.join(_read([vote["address"]])), format_line(vote["reason"])
        lines.append(tr("Vote against by {who}: {reason}", who=who, reason=reason))
    if item["code"] and item["code"] not in HELD_BACK:
        lines.append(tr(describe_stuck(item["number"], item["code"])))
    else:
        lines.append(tr(describe_standing(names, item)))
    if actor.account in item["objectors"]:
        text = _("It reports your death. Reject it with: coop approvals reject {n}")
        if all(stake["duty"] != "member_status" for stake in item["stakes"]):
            text = _("If you did not ask for it, reject it with: coop approvals reject {n}")
        lines.append(tr(text, n=item["number"]))
    hidden = "  " + tr("Its calls also concern other members.")
    calls = describe_program(program, words) if program else [hidden]
    calls += [f"    {line}" for line in describe_record_changes(actor, program)] if program else []
    return [title, *calls, *[f"  {line}" for line in dict.fromkeys(lines)]]


def _describe_stake(names: OfficerNames, stake: dict[str, Any]) -> Iterator[str]:
    words, asset = names.formatter, stake["asset"]

    def format_size(text: str) -> str:
        return words.format_amount(int(text), asset) if asset else text

    if stake["parties"]:
        duty = say_duty(stake["duty"])
        if asset:
            duty = _("{duty} of {sum}", duty=duty, sum=format_size(stake["amount"]))
        parties = names.join(dict.fromkeys(_read(stake["parties"])))
        yield tr("Parties to this {duty}: {who}.", duty=duty, who=parties)
    if stake["since"]:
        used, since = format_size(stake["used"]), words.format_time(stake["since"])
        yield tr("Sum so far: {sum} since {time}.", sum=used, time=since)
    if stake["voucherPaid"]:
        text = _("Warning: the same voucher was paid on {time}.")
        yield tr(text, time=words.format_time(stake["voucherPaid"]))
