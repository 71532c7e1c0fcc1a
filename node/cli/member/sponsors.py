"""Sponsors: a member or the co-op's teller pays for the gas of somebody else's programs, within a grant."""

from typing import Final, Literal

from cyclopts import App

from node.cli.member.actions import act, show_receipt
from node.cli.member.actor import open_actor
from node.cli.member.formatting import name_of
from node.cli.member.member_session import session, tr
from node.client.queries import query_all, run_query
from node.common.parsing import read_number
from protocol.addresses import parse_address
from protocol.contracts import grants
from protocol.contracts.periods import Period, Unit
from protocol.money import SECONDS_PER_DAY

sponsor_app = App(name="sponsor", help="Pay for the gas of another account's transactions.")

GAS: Final = 100_000
"""Some twelve payments."""
UNITS: Final = {"once": Unit.ONCE, "day": Unit.DAYS, "week": Unit.WEEKS, "month": Unit.MONTHS}


@sponsor_app.command
def give(
    who: str,
    /,
    *,
    gas: int = GAS,
    every: Literal["once", "day", "week", "month"] = "once",
    until: str = "",
    dry_run: bool = False,
) -> None:
    """Let another account use your free gas, with: coop --sponsor YOU ...

    Args:
        who: Contact or address.
        gas: Amount of gas per period.
        every: once, day, week or month.
        until: Last day of validity. Default: no end date.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    words = actor.words
    today = (words.now + actor.genesis.utc_offset_seconds) // SECONDS_PER_DAY
    ends = words.last_second(until) if until else 0
    terms = grants.Terms(
        grantor=actor.address,
        grantee=session.home.find_address(who),
        methods=(),
        caps=(),
        counterparties=(),
        uses=None,
        expires=ends,
        period=Period(UNITS[every], every=1, anchor_day=today),
        gas=read_number(gas, 1, name="--gas"),
    )
    call = grants.create.instruction(terms)
    show_receipt(act(actor, (call,), dry_run=dry_run), words)


@sponsor_app.command(name="list")
def list_sponsored() -> None:
    """List the accounts that you sponsor and those that sponsor you."""
    actor = open_actor()
    me = actor.account
    numbers = [
        *query_all(actor.client, "grants_byGrantor", address=me),
        *query_all(actor.client, "grants_byGrantee", address=me),
    ]
    rows = [run_query(actor.client, "grants_grant", grant=number) for number in dict.fromkeys(numbers)]
    rows = [row for row in rows if int(row["gas"])]
    lines = [
        tr(
            "grant {grant}   {payer} pays for {user}   {used:,} of {gas:,} gas used",
            grant=row["grant"],
            payer=_show(row["grantor"]),
            user=_show(row["grantee"]),
            used=int(row["gasUsed"]),
            gas=int(row["gas"]),
        )
        + (tr(", until {end}", end=actor.words.format_time(row["expires"])) if row["expires"] else "")
        for row in rows
    ]
    session.terminal.show(rows, "\n".join(lines) or tr("no sponsorships"))


@sponsor_app.command
def end(grant: int, /, *, dry_run: bool = False) -> None:
    """End a gas grant, as its grantor or its grantee.

    Args:
        grant: Number of the grant.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    call = actor.words.parse_call("grants.revoke", [str(grant)], actor.address)
    show_receipt(act(actor, (call,), dry_run=dry_run), actor.words)


def _show(address: str) -> str:
    return name_of(parse_address(address)[1])
