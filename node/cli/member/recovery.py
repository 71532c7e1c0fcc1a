"""`coop recover`: an account whose key is lost gets a new one, through its guardian or two of the board."""

from typing import Any

from cyclopts import App

from node.cli.member.actions import act, show_receipt
from node.cli.member.actor import Actor, open_actor
from node.cli.member.formatting import name_of
from node.cli.member.keys import use_account
from node.cli.member.member_session import session, tr
from node.client.account_keys import list_policy_keys, not_signer, query_is_signer
from node.client.arguments import NOTHING
from node.client.json_values import to_hex
from node.client.queries import query_all, run_query
from node.common.failure import Failure, slug_of
from node.common.parsing import fold_name
from node.wallet.activation import compute_check_number
from protocol.addresses import parse_address
from protocol.codec import Value
from protocol.contracts import recovery
from protocol.contracts.members.records import BOARD
from protocol.contracts.recovery import DELAY_SECONDS
from protocol.money import SECONDS_PER_DAY
from protocol.types import Address

recover_app = App(name="recover", help="Recover an account whose key has been lost.")


@recover_app.command
def guardian(who: str, /, *, board: bool = True, dry_run: bool = False) -> None:
    """Choose who may give your account a new key if you lose yours.

    Args:
        who: Contact or address of the guardian; none for no guardian.
        board: Also allow two board members to recover the account.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    named = None if fold_name(who) in (NOTHING, "none", "无") else session.home.find_address(who)
    said = tr("From now on your account can be recovered by {who}.", who=_describe_who(named, board))
    _act(
        actor,
        recovery.set_guardian.instruction(actor.address, recovery.Guardians(named, board)),
        said,
        dry_run,
    )


@recover_app.command
def start(account: str, key: str, /, *, paper: str = "", dry_run: bool = False) -> None:
    """Give an account a new key, as its guardian or a board member. It takes effect after seven days.

    Args:
        account: Contact or address.
        key: The new public key, as printed by coop key show; or the name of a key on this machine.
        paper: File with the supporting evidence; only its hash is sent.
        dry_run: Show what would happen, without signing or sending anything.
    """
    home, actor = session.home, open_actor()
    address, new = home.find_address(account), home.find_public_key(key)
    texts = [account, to_hex(new), "@" + paper.removeprefix("@") if paper else NOTHING]
    said = tr(
        "In {days} days the key with the verification code {check} will replace all keys of {name}.",
        days=DELAY_SECONDS // SECONDS_PER_DAY,
        check=compute_check_number(new),
        name=home.name_of(address),
    )
    call = actor.words.parse_call("recovery.start", texts, actor.address)
    try:
        actor.simulate(call)  # Who the guardian is, the owner alone may read.
    except Failure as failure:
        roles = query_all(actor.client, "auth_roles", address=actor.account)
        if slug_of(failure) != "recovery.not_guardian" or BOARD not in roles:
            raise
        call = actor.words.parse_call("recovery.attest", texts, actor.address)
        said += tr("\nBefore then, a second board member must run: ")
        said += f"coop recover confirm {home.format_address(address)}"
    _act(actor, call, said, dry_run)


@recover_app.command
def confirm(account: str, /, *, dry_run: bool = False) -> None:
    """Confirm a recovery, as the second board member.

    Args:
        account: Contact or address.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor, address = open_actor(), session.home.find_address(account)
    said = tr("Confirm that {name} gets a new key.", name=name_of(address))
    _act(actor, recovery.confirm.instruction(address), said, dry_run)


@recover_app.command
def stop(account: str = "", /, *, dry_run: bool = False) -> None:
    """Cancel a recovery, using any of the account's current keys.

    Args:
        account: Contact or address. Default: your own account.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    address = _find_account(actor, account)
    said = tr("Stop the recovery: {name} keeps the current keys.", name=name_of(address))
    _act(actor, recovery.cancel.instruction(actor.address, address), said, dry_run)


@recover_app.command
def finish(account: str = "", /, *, dry_run: bool = False) -> None:
    """Complete the recovery after the seven days, and start using your account with its new key.

    The new key takes effect automatically; if that is delayed, any other member can also run this command.

    Args:
        account: Contact or address. Default: your own account.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    address = _find_account(actor, account)
    if query_is_signer(actor.client, session.home, session.open_signer(actor.name), address):
        return use_account(actor.name, address, dry_run=dry_run)
    if account and actor.client.call("auth_account", address=actor.account)["value"] is None:
        raise not_signer(session.home, actor.name, address)
    said = tr("Complete the recovery of {name}.", name=name_of(address))
    _act(actor, recovery.finish.instruction(address), said, dry_run)


@recover_app.command
def show(account: str = "", /) -> None:
    """Show who may recover an account, and whether a recovery is pending.

    Args:
        account: Contact or address. Default: your own account.
    """
    actor = open_actor()
    address = _find_account(actor, account)
    who = run_query(actor.client, "recovery_guardian", account=session.home.format_address(address))
    named, waiting = who["guardian"] and parse_address(who["guardian"])[1], _fetch_recovery(actor, address)
    said = tr("It can be recovered by {who}.", who=_describe_who(named, who["board"]))
    session.terminal.show({**who, "recovery": waiting}, f"{said}\n{_describe(actor, waiting)}")


def _act(actor: Actor, call: Value, said: str, dry_run: bool) -> None:
    show_receipt(act(actor, (call,), said=said, dry_run=dry_run), actor.words)


def _find_account(actor: Actor, who: str) -> Address:
    return session.home.find_address(who) if who else actor.address


def _fetch_recovery(actor: Actor, address: Address) -> Any:
    return actor.client.call("recovery_recovery", account=session.home.format_address(address))["value"]


def _describe_who(named: Address | None, board: bool) -> str:
    names = [tr("the guardian {name}", name=name_of(named))] if named else []
    names += [tr("two board members")] if board else []
    nobody = tr("nobody: if its key is lost, everything in it is lost")
    return tr(", or by ").join(names) or nobody


def _describe(actor: Actor, waiting: dict[str, Any] | None) -> str:
    if waiting is None:
        return tr("No recovery is pending.")
    said = tr(
        "{name} has started a recovery: the key with the verification code {check} takes effect on {time}.",
        name=name_of(parse_address(waiting["begunBy"])[1]),
        check=", ".join(map(compute_check_number, list_policy_keys(waiting["policy"]))),
        time=actor.words.format_time(waiting["readyAt"]),
    )
    return said if waiting["confirmed"] else said + tr(" It is not confirmed yet.")
