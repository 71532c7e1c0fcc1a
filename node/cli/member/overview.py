"""`coop me`: a member's balances, and what waits."""

from collections.abc import Iterator
from typing import Any, NamedTuple

from node.cli.member.actor import Actor, open_actor
from node.cli.member.due_list import fetch_reminders, format_reminder
from node.cli.member.member_session import session, tr
from node.client.account_keys import KEY_USE_HINT, is_signer
from node.client.outbox import Outbox
from node.client.queries import query_all_at


class Reminder(NamedTuple):
    """Something that waits for a member: its fields for programs, and its line."""

    fields: dict[str, Any]
    line: str


def me() -> None:
    """Show your address and all your holdings, as at a single block height."""
    actor = open_actor()
    client, words = actor.client, actor.words
    height, balances = query_all_at(client, "assets_balances", "asset", address=actor.account)
    member = client.call("members_byAccount", account=actor.account)["value"]
    matters = [*_list_unanswered(actor), *_list_due(actor)]
    shown = {"name": actor.name, "address": actor.account, "height": height, "balances": balances}

    def write() -> Iterator[str]:
        yield tr("{name}   {address}   height {height:,}", **shown)
        for row in balances:
            posted, free = (
                words.format_amount(int(row[key]), row["asset"]) for key in ("posted", "available")
            )
            yield f"{posted:>20}" + ("" if posted == free else tr("   available ") + free)
        yield from (matter.line for matter in matters)
        yield from _describe_next(actor, member, has_money=any(int(row["posted"]) for row in balances))

    session.terminal.show({**shown, "waiting": [m.fields for m in matters]}, lambda: "\n  ".join(write()))


def _list_unanswered(actor: Actor) -> Iterator[Reminder]:
    for one in Outbox(session.home).load(actor.address):
        said = tr("Signed, but no receipt yet: ")
        yield Reminder({"kind": "transaction", "id": one.ref}, f"{said}coop tx resend {one.ref}")


def _list_due(actor: Actor) -> Iterator[Reminder]:
    for item in fetch_reminders(actor):
        yield Reminder({"kind": item["kind"], "time": item["time"], **item["facts"]}, format_reminder(item))


def _describe_next(actor: Actor, member: dict[str, Any] | None, *, has_money: bool) -> Iterator[str]:
    """Say what somebody does next who is no member yet, or whose key is not the account's."""
    account = actor.client.call("auth_account", address=actor.account)["value"]
    key = session.home.keyring.entry(actor.name).public_key
    if account is not None and not is_signer(key, actor.address, account["policy"]):
        yield tr("This key does not sign for this account.")
    elif member is not None and not _is_applicant(member):
        return
    elif not has_money:
        yield tr("No money yet. Give cash to a teller, who runs:")
        yield f"  coop cash in {actor.account} " + tr("AMOUNT SLIP")
        if account is None:
            yield tr(KEY_USE_HINT)
    elif member is None:
        yield tr("You are not a member yet. To join: coop apply")
    else:
        yield tr("You have applied. Next: coop join")


def _is_applicant(member: dict[str, Any]) -> bool:
    if member["joinedDay"]:  # Most callers were admitted, and do without loading the contract.
        return False
    from protocol.contracts.members.records import MemberStatus

    return bool(member["status"] == MemberStatus.APPLICANT)
