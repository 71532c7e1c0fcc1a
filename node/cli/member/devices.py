"""`coop device`: phones and browsers that sign for an account beside the key of this machine."""

import re
from functools import partial
from typing import Annotated, Any, Final

from cyclopts import App, Parameter

from node.cli.member.actions import act, show_receipt
from node.cli.member.actor import Actor, open_actor
from node.cli.member.member_session import session, tr
from node.cli.spare_code import make_spare_key
from node.client.account_keys import list_policy_keys, not_opened, record_new_keys
from node.client.json_values import from_hex, read_plain, to_hex
from node.client.officer_keys import fetch_officer_keys, find_officer
from node.client.rpc import WRONG_KEY
from node.common.failure import Exit, Failure, slug_of
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import NOTHING_SIGNED
from node.common.parsing import fold_name
from node.wallet.activation import compute_check_number
from node.wallet.activation_letter import complete_page
from node.wallet.officer_codes import compute_policy_code
from protocol import p256
from protocol.codec import Value
from protocol.contracts import auth
from protocol.contracts.policies import LeafTag, address_of_key, list_keys, read_policy, single_key_policy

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
    actor = open_actor()
    keys = [key for kind, key, *_ in list_leaves(actor) if kind == LeafTag.KEY]
    rows = [
        {"check": compute_check_number(key), "kind": _KINDS[p256.SCHEMES.get(key[0], 0)], "key": to_hex(key)}
        for key in keys
    ]
    session.terminal.show(
        rows, "\n".join([f"{row['check']}  {session.terminal.translate(row['kind'])}" for row in rows])
    )
    if (office := fetch_officer_keys(actor.client, actor.account)) and not office["isConfirmed"]:
        warning = tr(
            "These keys are not confirmed for your office. Go back with coop device restore, or give the "
            "board their verification code {check}.",
            check=compute_policy_code(read_plain(office["policy"])),
        )
        session.terminal.note(warning)


@device_app.command
def add(key: str, /, *, dry_run: bool = False) -> None:
    """Authorise a phone or browser to sign for you on its own.

    Args:
        key: The device's key, as shown on the page; or the verification code that the back office shows.
        dry_run: Show what would happen, without signing or sending anything.
    """
    key = fold_name(key).replace(" ", "")
    if re.fullmatch(r"[0-9]{6}", key):
        key = _fetch_offered_key(key)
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


@device_app.command
def spare() -> None:
    """Create a spare code on paper, which signs for you when your devices are lost."""
    actor = open_actor()
    leaves, key = list_leaves(actor), make_spare_key(session.terminal)
    said = tr(
        "The spare code, listed under the verification code {check}, will be able to sign for you.",
        check=compute_check_number(key),
    )
    _set_leaves(actor, [*leaves, (LeafTag.KEY, key, 1)], said, dry_run=False)


@device_app.command
def restore(*, dry_run: bool = False) -> None:
    """Go back to the keys that are confirmed for your office, after they were changed without approval.

    Args:
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor, home = open_actor(), session.home
    keys = fetch_officer_keys(actor.client, actor.account)
    if keys is None or keys["isConfirmed"]:
        raise _refused(_("you hold no office whose keys are unconfirmed."), _("see: coop device ls"))
    policy = _find_confirmed_policy(actor, keys)
    confirmed = list_keys(read_policy(policy))
    said = tr(
        "Only the keys with these verification codes will sign for you: {checks}.",
        checks=", ".join(map(compute_check_number, confirmed)),
    )
    send_key_change(actor, auth.set_policy.instruction(actor.address, policy), said, dry_run)
    if not dry_run and (name := next(filter(None, map(home.name_of_key, confirmed)), None)):
        home.prefer_key(name)


def _find_confirmed_policy(actor: Actor, keys: dict[str, Any]) -> Value:
    """Return the confirmed policy. The chain knows an account's first key only by its address."""
    if keys["confirmed"]["policy"] is not None:
        return read_plain(keys["confirmed"]["policy"])
    ring = session.home.keyring
    known = [ring.entry(name).public_key for name in ring.names()]
    for key in (*known, *(list_policy_keys(keys["policy"]) if keys["policy"] else ())):
        if keys["confirmed"]["digest"] and address_of_key(key) == actor.address:
            return single_key_policy(key)
    raise _refused(
        _("no confirmed key of yours is on this machine."),
        _(
            "restore it with coop key recover, or ask a director to run: "
            "coop device confirm {account} {check}",
            account=actor.account,
            check=compute_policy_code(read_plain(keys["policy"])),
        ),
    )


@device_app.command
def confirm(who: str, check: Annotated[str, Parameter(name="CODE")], /, *, dry_run: bool = False) -> None:
    """Propose that the board confirms the keys that an officer has now.

    Args:
        who: The officer: a member number, contact or address.
        check: The verification code of all their keys, as they have told it to you; see coop device ls.
        dry_run: Show what would happen, without signing or sending anything.
    """
    from protocol.contracts.controls.keys import confirm_keys

    actor = open_actor()
    officer = find_officer(actor.client, int(who)) if who.isdecimal() else session.home.find_address(who)
    keys = fetch_officer_keys(actor.client, session.home.format_address(officer))
    policy = None if keys is None else read_plain(keys["policy"])
    if policy is None or compute_policy_code(policy) != fold_name(check).replace(" ", ""):
        raise _refused(
            _("this is not the verification code of that officer's keys."),
            _("ask the officer for the code that coop device ls, or My keys in the back office, shows"),
        )
    show_receipt(act(actor, (confirm_keys.instruction(officer, policy),), dry_run=dry_run), actor.words)


def _fetch_offered_key(check: str) -> str:
    actor = open_actor()
    key = actor.client.call("staff_findOfferedKey", address=actor.account, check=check)["key"]
    if key is None or compute_check_number(from_hex(key)) != check:
        raise _refused(
            _("no device with the verification code {check} is waiting at this gateway.", check=check),
            _("copy all of it from the page: 0x and 66 characters"),
        )
    return str(key)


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
    policy = (1, tuple(leaves))
    call, note = make_officers_change(actor, policy) or (
        auth.set_policy.instruction(actor.address, policy),
        "",
    )
    send_key_change(actor, call, said + note, dry_run)


def make_officers_change(actor: Actor, policy: Value) -> tuple[Value, str] | None:
    """Return the call that installs and confirms an officer's keys, and what to say about it.

    None for anybody whose keys change at once, which includes an officer whose keys are unconfirmed already.
    """
    keys = fetch_officer_keys(actor.client, actor.account)
    if keys is None or not keys["isConfirmed"]:
        return None
    from protocol.contracts.controls.keys import change_keys, drop_letter

    policy = drop_letter(policy)
    note = tr(
        "The verification code of all your new keys is {check}. Tell it to your approvers yourself.",
        check=compute_policy_code(policy),
    )
    return change_keys.instruction(actor.address, policy), f"\n{note}"


def send_key_change(actor: Actor, call: Value, said: str, dry_run: bool) -> None:
    """Make a call after which the signing key may no longer be allowed to read its own receipt."""
    # The calls of a request are not searched for new keys, as those of a transaction are.
    keep = partial(record_new_keys, actor.client, session.home, (call,))
    try:
        show_receipt(act(actor, (call,), said=said, dry_run=dry_run, keep=keep), actor.words)
    except Failure as failure:
        if slug_of(failure) != WRONG_KEY or not failure.is_applied_unknown:
            raise
        session.terminal.show({"ok": True, "proven": False}, tr("Only the new key can read it."))


def _refused(why: Message, do: Message) -> Failure:
    return Failure(NOTHING_SIGNED, why, do, "cli.device", Exit.USAGE)
