"""`coop bank sender`: the addresses from which a member pays in tokens."""

import re
from typing import Any

from cyclopts import App

from node.cli.member.actions import act, show_receipt
from node.cli.member.actor import Actor, open_actor
from node.cli.member.member_session import session, tr
from node.client.json_values import from_hex
from node.common.failure import Exit, Failure
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import NOTHING_SIGNED
from node.common.journal.memo_text import format_line
from node.wallet.ethereum import SIGNATURE_BYTES, format_address, read_address
from node.wallet.token_senders import SenderClaim, digest_sender
from protocol.contracts.bank import tokens

sender_app = App(name="sender", help="Register the addresses from which you pay in a stablecoin.")


def _refuse(why: Message, advice: Message) -> Failure:
    return Failure(NOTHING_SIGNED, why, advice, "token.sender", Exit.REFUSED)


def _fetch(actor: Actor) -> dict[str, Any]:
    found: dict[str, Any] = actor.signer.call("bank_getTokenDeposits", address=actor.account)
    if not found["accounts"]:
        raise _refuse(_("the members have not voted to accept a stablecoin."), _("pay in another way"))
    return found


def _read_sender(text: str) -> bytes:
    address = read_address(text)
    if address is None:
        why = _("an address is 0x and 40 hexadecimal digits, whose capitals must match its checksum.")
        raise _refuse(why, _("copy the address again"))
    return address


@sender_app.default
def list_senders() -> None:
    """Show where to send a stablecoin, and the digests of the addresses that you have registered."""
    found = _fetch(open_actor())
    text = _("{name}: send only the token {tokenContract} on chain ID {network} to {depositAddress}")
    lines = [tr(text, **{**one, "name": format_line(one["name"])}) for one in found["accounts"]]
    lines += [tr("Registered sender: {digest}", digest=one) for one in found["senders"]]
    if not found["senders"]:
        lines.append(tr("Before you pay, register your address: coop bank sender add ADDRESS"))
    session.terminal.show(found, "\n".join(lines))


@sender_app.command
def add(address: str, /, *, signature: str = "", dry_run: bool = False) -> None:
    """Have the transfers from one of your addresses credited to you.

    Args:
        address: The address from which you will pay. It must be your own, not an exchange's.
        signature: That address's signature of the message which this command shows without it.
        dry_run: Show what would happen, without signing or sending anything.
    """
    sender, actor = _read_sender(address), open_actor()
    member, chain = _fetch(actor)["member"], actor.genesis.compute_hash()
    if member is None:
        raise _refuse(_("deposits are credited only to members and applicants."), _("apply first"))
    claim = SenderClaim(chain, member, sender)
    if not signature:
        advice = tr("Sign this message with that address, and repeat the command with --signature:")
        session.terminal.show({"message": claim.message}, f"{advice}\n{claim.message}")
        return
    digits = re.fullmatch(f"(?:0x)?([0-9a-f]{{{2 * SIGNATURE_BYTES}}})", signature.strip().lower())
    proof = claim.make_proof(bytes.fromhex(digits[1])) if digits else None
    if proof is None:
        why = _("this is not that address's signature of the message.")
        raise _refuse(why, _("run the command without --signature, and sign exactly the line that it shows"))
    call = tokens.add_sender.instruction(actor.address, digest_sender(chain, sender), proof)
    said = tr("Credit transfers from {address} to you.", address=format_address(sender))
    show_receipt(act(actor, (call,), dry_run=dry_run, said=said), actor.words)


@sender_app.command
def remove(address: str, /, *, dry_run: bool = False) -> None:
    """Stop having the transfers from an address credited to you.

    Args:
        address: The address, or its digest from `coop bank sender`.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    if address in _fetch(actor)["senders"]:
        digest = from_hex(address)
    else:
        digest = digest_sender(actor.genesis.compute_hash(), _read_sender(address))
    call = tokens.remove_sender.instruction(actor.address, digest)
    show_receipt(act(actor, (call,), dry_run=dry_run), actor.words)
