"""`coop exit`: what leaving the co-op would pay, the resignation, and the settlement."""

from typing import Any, Final

from cyclopts import App

from node.cli.member.actions import act, act_and_show, describe_receipt
from node.cli.member.actor import Actor, open_actor
from node.cli.member.formatting import format_day
from node.cli.member.member_session import session, tr
from node.client.arguments import CallParser
from node.client.settlement import fetch_plan, make_settlement
from node.common.failure import Failure
from node.common.i18n.columns import pad
from node.common.i18n.message import _
from protocol.contracts.members.records import MemberStatus
from protocol.contracts.settlement.records import ID

exit_app = App(name="exit", help="See what leaving the co-op would pay you, resign, and settle.")

_LINES: Final = (
    ("current", 1, _("current account", "exit settlement")),
    ("savings", 1, _("savings and deposits", "exit settlement")),
    ("interest", 1, _("interest not yet credited", "exit settlement")),
    ("loans", -1, _("loans paid off", "exit settlement")),
    ("reversals", -1, _("reversed payments owed", "exit settlement")),
    ("owedCharges", -1, _("charges owed", "exit settlement")),
    ("exitCharge", -1, _("exit charge", "exit settlement")),
    ("guaranteed", -1, _("locked for guarantees", "exit settlement")),
    ("free", 1, _("free after the settlement", "exit settlement")),
    ("shortfall", 1, _("to be paid in first", "exit settlement")),
    ("termDeposits", 1, _("term deposits, at maturity", "exit settlement")),
    ("shares", 1, _("shares, by their own queue", "exit settlement")),
)
"""The fields of a statement, with their signs."""
_SHOWN: Final = ("settlement", "members", "shares", "multisig")
"""The contracts whose events a settlement prints."""
_LABEL_COLUMNS: Final = 28
_AMOUNT_COLUMNS: Final = 20


def open_settling_actor() -> Actor:
    """Return who acts, on a chain that runs `settlement`; an older one is refused with what to do."""
    actor = open_actor()
    if ID not in actor.words.contracts.fetch_versions():
        raise Failure(
            _("This co-op has no exit settlement and no nominees yet."),
            _("it does not run the contract settlement."),
            _("see the newer rules that members can adopt: coop upgrades"),
            "cli.nothing",
        )
    return actor


def format_statements(plan: dict[str, Any], words: CallParser) -> list[str]:
    """Write the amounts of a plan, leaving out those that are zero."""
    return [
        f"  {pad(tr(label), _LABEL_COLUMNS)}"
        + words.format_amount(sign * int(row[field]), row["asset"]).rjust(_AMOUNT_COLUMNS)
        for row in plan["statements"]
        for field, sign, label in _LINES
        if int(row[field]) or field == "free"
    ]


def _describe_plan(plan: dict[str, Any], words: CallParser) -> str:
    day = format_day(plan["fromDay"])
    if plan["status"] in (MemberStatus.EXITING, MemberStatus.EXPELLED):
        step = tr("You can settle from {day}: coop exit settle", day=day)
    elif plan["status"] == MemberStatus.DECEASED:
        step = tr("The estate can be settled from {day}.", day=day)
    else:
        step = tr("If you resign today, you can settle from {day}: coop exit resign", day=day)
    lines = [tr("The settlement, with today's amounts:"), *format_statements(plan, words), step]
    if any(int(row["guaranteed"]) for row in plan["statements"]):
        lines.append(
            tr("What is locked is paid by another settlement, once the guarantee has ended or been replaced.")
        )
    return "\n".join(lines)


@exit_app.default
def show() -> None:
    """Show what the settlement of your exit would pay you today."""
    actor = open_settling_actor()
    plan = fetch_plan(actor.client, actor.words.member(actor.account))
    session.terminal.show(plan, _describe_plan(plan, actor.words))


@exit_app.command
def resign(*, dry_run: bool = False) -> None:
    """Resign from the co-op, which starts the notice period and cannot be undone.

    Args:
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_settling_actor()
    plan = fetch_plan(actor.client, actor.words.member(actor.account))
    warning = tr(
        "You resign for good, and can no longer vote, save or borrow. You can settle from {day}.",
        day=format_day(plan["fromDay"]),
    )
    said = "\n".join([warning, *format_statements(plan, actor.words)])
    act_and_show([("members.exit", [])], dry_run=dry_run, said=said)


@exit_app.command
def settle(*, dry_run: bool = False) -> None:
    """Pay your debts from your savings, receive the rest, and queue your shares for redemption.

    Args:
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_settling_actor()
    plan = fetch_plan(actor.client, actor.words.member(actor.account))
    said = "\n".join([tr("You settle your exit:"), *format_statements(plan, actor.words)])
    show_settlement(act(actor, (make_settlement(actor.address, plan),), dry_run=dry_run, said=said), actor)


def show_settlement(receipt: dict[str, Any], actor: Actor) -> None:
    """Show the outcome of a settlement, without the steps that the plan has already summed up."""
    shown = [event for event in receipt["events"] if event["contract"] in _SHOWN]
    outcome = {**receipt, "events": shown, "results": []}
    session.terminal.show(receipt, lambda: "\n".join(describe_receipt(outcome, actor.words)))
