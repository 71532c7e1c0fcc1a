"""`coop device`: phones and browsers that sign for an account beside the key of this machine."""

import re
from typing import Annotated, Any, Final

from cyclopts import App, Parameter

from node.cli.member.actions import act, show_receipt
from node.cli.member.actor import Actor, open_actor
from node.cli.member.member_session import session, tr
from node.client.account_keys import not_opened
from node.client.arguments import read_plain
from node.client.json_values import from_hex, to_hex
from node.common.failure import Exit, Failure
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import NOTHING_SIGNED
from node.common.parsing import fold_name
from node.wallet.activation import compute_check_number
from node.wallet.activation_letter import complete_page
from protocol import p256
from protocol.contracts import auth
from protocol.contracts.policies import LeafTag

_KINDS: Final = {
    0: _("the coop program"),
    p256.SCHEME_DEVICE: _("browser key"),
    p256.SCHEME_PASSKEY: _("passkey"),
}

device_app = App(name="device", help="Manage the phones and browsers that sign for you on the members' page.")


def find_page(named: str = "") -> str:
    """Return the address of the members' page: the one that is named, else that of the gateway."""
    return complete_page(named) if named else complete_page(session.client().url, "http")


@device_app.command
def link(*, staff: Annotated[bool, Parameter(negative=())] = False) -> None:
    """Print the URL at which a browser can create a key for your account.

    Args:
        staff: Print the URL of the back office instead of the members' page.
    """
    page = find_page().rstrip("/") + "/staff" if staff else find_page()
    url = f"{page}#link/{session.home.format_address(session.me().address)}"
    session.terminal.show({"link": url}, url)


@device_app.command(name="ls")
def list_devices() -> None:
    """List the keys that can sign for you, with their verification codes."""
    keys = [key for kind, key, *_ in list_leaves(open_actor()) if kind == LeafTag.KEY]
    rows = [
        {"check": compute_check_number(key), "kind": _KINDS[p256.SCHEMES.get(key[0], 0)], "key": to_hex(key)}
        for key in keys
    ]
    session.terminal.show(
        rows, "\n".join([f"{row['check']}  {session.terminal.translate(row['kind'])}" for row in rows])
    )


@device_app.command
def add(key: str, /, *, dry_run: bool = False) -> None:
    """Authorise a phone or browser to sign for you on its own.

    Args:
        key: The device's key, as shown on the page.
        dry_run: Show what would happen, without signing or sending anything.
    """
    key = fold_name(key).replace(" ", "")
    if not re.fullmatch(r"0x[12][23][0-9a-f]{64}", key):
        raise _refused(
            _("this is not a browser key."),
            _("copy all of it from the page: 0x and 66 characters"),
        )
    actor, public_key = open_actor(), from_hex(key)
    check = compute_check_number(public_key)
    said = _(
        "The device with the verification code {check} will be able to spend all your money.", check=check
    )
    leaves, new = list_leaves(actor), (LeafTag.KEY, public_key, 1)
    _set_leaves(actor, leaves if new in leaves else [*leaves, new], session.terminal.translate(said), dry_run)


@device_app.command
def remove(check: Annotated[str, Parameter(name="CODE")], /, *, dry_run: bool = False) -> None:
    """Revoke the authorisation of a phone or browser to sign for you.

    Args:
        check: The device's verification code; see coop device ls.
        dry_run: Show what would happen, without signing or sending anything.
    """
    check = fold_name(check).replace(" ", "")
    actor = open_actor()
    own, leaves = session.home.keyring.entry(actor.name).public_key, list_leaves(actor)
    kept = [
        (kind, key, *rest)
        for kind, key, *rest in leaves
        if kind != LeafTag.KEY or key == own or compute_check_number(key) != check
    ]
    if kept == leaves:
        raise _refused(
            _("no other device has the verification code {check}.", check=check[:20]),
            _("see: coop device ls"),
        )
    said = tr("The device with the verification code {n} will no longer be able to sign.", n=check)
    _set_leaves(actor, kept, said, dry_run)


def list_leaves(actor: Actor) -> list[Any]:
    """List the leaves of the account's policy, of which each is enough alone."""
    account = actor.client.call("auth_account", address=actor.account)["value"]
    if account is None:
        raise not_opened(session.home, actor.address)
    policy = account["policy"]
    if policy is None:
        return [(LeafTag.KEY, session.home.keyring.entry(actor.name).public_key, 1)]
    threshold, leaves = policy
    if threshold != 1:
        raise _refused(
            _("several keys sign for this account together."),
            _("see: coop multisig --help"),
        )
    return list(map(read_plain, leaves))


def _set_leaves(actor: Actor, leaves: list[Any], said: str, dry_run: bool) -> None:
    call = auth.set_policy.instruction(actor.address, (1, tuple(leaves)))
    show_receipt(act(actor, (call,), said=said, dry_run=dry_run), actor.words)


def _refused(why: Message, do: Message) -> Failure:
    return Failure(NOTHING_SIGNED, why, do, "cli.device", Exit.USAGE)
