"""`coop officers`: appoint and dismiss staff, stop an officer and lift the stop, and record a death."""

from typing import Any, Final

from cyclopts import App

from node.backoffice.enrolment import find_account
from node.cli.member.actions import act_and_show
from node.cli.member.actor import open_actor
from node.cli.member.dismissals import dismiss_person, warn_of_role
from node.cli.member.formatting import format_role
from node.cli.member.member_session import session, tr
from node.client.arguments import NOTHING
from node.client.describe.officer_names import OfficerNames
from node.client.lookups import try_asking
from node.client.queries import query_all, run_query
from node.common.failure import Exit, Failure
from node.common.i18n.columns import pad
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NOTHING_SIGNED

officers_app = App(name="officers", help="List, appoint, dismiss and stop the co-op's officers.")

CASHIER: Final = "cashier"
"""Not a role of `members`: a teller is whoever has a till."""


@officers_app.default
@officers_app.command(name="list")
def list_officers() -> None:
    """List the officers with their roles, and who is suspended from duty."""
    actor = open_actor()
    names, rows, lines = OfficerNames(actor.words), list[dict[str, Any]](), []
    runs_controls = "value" in try_asking(actor.client, "controls_stops")
    stops = query_all(actor.client, "controls_stops", "officer") if runs_controls else []
    ends = {one["officer"]: one["until"] for one in stops}
    for one in actor.client.call("approvals_listOfficers")["items"]:
        rows.append(one | {"stoppedUntil": ends.get(one["address"])})
        line = pad(tr(names.name(session.home.find_address(one["address"]))), 20) + " "
        line += tr(", ").join(map(format_role, one["roles"]))
        if until := ends.get(one["address"]):
            line += tr("; stopped until {time}", time=actor.words.format_time(until))
        lines.append(line)
    session.terminal.show(rows, "\n".join(sorted(lines)))


@officers_app.command
def appoint(who: str, role: str, /, *, term: str = "", member: str = "", dry_run: bool = False) -> None:
    """Appoint somebody to a staff role, by a resolution of the board.

    Args:
        who: Contact, address or member number.
        role: Such as treasurer, registrar, loan_officer or credit.
        term: Length of the term, such as 365d. Default: the longest that the role allows.
        member: Their member number, if they are a member with another account than this one.
        dry_run: Show what would happen, without signing or sending anything.
    """
    if role == CASHIER:
        raise Failure(
            NOTHING_SIGNED,
            _("a teller needs limits for the till."),
            _("see: {names} --help", names="coop officers appoint-cashier"),
            "cli.usage",
            Exit.USAGE,
        )
    term = term or str(run_query(session.client(), "members_role", role=role)["termSecondsMax"])
    act_and_show(
        [*_link(who, member), ("members.grant_role", [find_officer(who), role, term])], dry_run=dry_run
    )


@officers_app.command(name="appoint-cashier")
def appoint_cashier(
    who: str,
    /,
    *,
    till: str,
    daily: str,
    alone: str,
    member: str = "",
    currency: str = "",
    dry_run: bool = False,
) -> None:
    """Give a teller a till or change its limits, by a resolution of the board and within the cash ceiling.

    Args:
        who: Contact, address or member number.
        till: Most cash that the till may hold.
        daily: Most cash that the teller may take in on one day.
        alone: Most cash that the teller may take from one member in a day without a second officer.
        member: Their member number, if they are a member with another account than this one.
        currency: Currency symbol. Default: the co-op's currency.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show(
        [*_link(who, member), ("assets.set_cashier", [find_officer(who), currency, till, daily, alone])],
        dry_run=dry_run,
    )


@officers_app.command
def link(who: str, member: str, /, *, dry_run: bool = False) -> None:
    """Record the member number of an officer who works with another account, by a resolution of the board.

    Args:
        who: Contact or address of the staff account.
        member: Their member number; 0 removes it.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("controls.link_membership", [find_officer(who), member])], dry_run=dry_run)


def _link(who: str, member: str) -> list[tuple[str, list[str]]]:
    """Return the call that comes first in an appointment, so that the roles of both accounts are checked."""
    return [("controls.link_membership", [find_officer(who), member])] if member else []


@officers_app.command
def dismiss(
    who: str, role: str = "", /, *, cash_to: str = "", currency: str = "", dry_run: bool = False
) -> None:
    """End all of a person's staff roles, or one of them, by a resolution of the board; or resign from one.

    Args:
        who: Contact, address or member number.
        role: The only role to end; cashier closes the till. Default: all staff roles.
        cash_to: When all roles end: the teller who takes over the till's cash, or bank for the custodian.
        currency: Currency symbol of the till. Default: the co-op's currency.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor, address = open_actor(), session.home.format_address(session.home.find_address(find_officer(who)))
    if not role:
        dismiss_person(actor, address, find_officer(cash_to), dry_run=dry_run)
        return
    if cash_to:
        why = _("--cash-to applies only when all roles end.")
        raise Failure(NOTHING_SIGNED, why, _("leave out the role"), "cli.usage", Exit.USAGE)
    warn_of_role(actor, address, role)
    if role == CASHIER:
        act_and_show([("assets.set_cashier", [find_officer(who), currency, "0", "0", "0"])], dry_run=dry_run)
    else:
        act_and_show([("members.revoke_role", [find_officer(who), role])], dry_run=dry_run)


@officers_app.command
def stop(who: str, /, *, permanently: bool = False, dry_run: bool = False) -> None:
    """Suspend an officer, teller or custodian from duty for 14 days, as a director or a supervisor.

    Args:
        who: Contact, address or member number.
        permanently: Without an end; this takes a resolution, and is not possible for elected officers.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("controls.stop", [find_officer(who), "yes" if permanently else "no"])], dry_run=dry_run)


@officers_app.command
def lift(who: str, /, *, dry_run: bool = False) -> None:
    """Lift a stop, by a resolution of the board.

    Args:
        who: Contact, address or member number.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("controls.lift", [find_officer(who)])], dry_run=dry_run)


def report_death(member: str, /, *, certificate: str = NOTHING, dry_run: bool = False) -> None:
    """Report a member's death, as a registrar; it takes effect once another officer has approved it.

    Args:
        member: Member name or number.
        certificate: Hash of the death certificate: @FILE or 0x-hex.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("members.report_death", [member, certificate])], dry_run=dry_run)


def find_officer(who: str) -> str:
    """Return a contact or an address as it is, and the address of a member number."""
    if not who.isdecimal():
        return who
    actor = open_actor()
    number = actor.words.member(who)
    officers = OfficerNames(actor.words).officers
    account = next((address for address, one in officers.items() if one["member"] == number), None)
    return session.home.format_address(account or find_account(actor.signer, number))
