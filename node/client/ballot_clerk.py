"""A clerk's part in a secret ballot: publish a key, sign the blinded tokens, and finally erase the key."""

from enum import Enum, auto
from pathlib import Path
from typing import NamedTuple

import msgspec

from node.client.account import Account
from node.client.rows import decode_row
from node.client.secret_ballots import fetch_poll, refuse
from node.client.sender import Sender
from node.client.verify.statements import check_record_proof
from node.common.failure import failure_of_rejection
from node.common.files import wipe, write_new
from node.common.i18n.message import _
from node.common.parsing import read_json_file
from node.wallet.ballot_tokens import ClerkKey
from protocol.contracts.voting import secret_ballots
from protocol.contracts.voting.secret_records import KEY_BYTES, UNSIGNED, SecretError
from protocol.errors import Code, Rejected


class Duty(Enum):
    """The step of a clerk that is due."""

    PUBLISH_KEY = auto()
    SIGN_TOKENS = auto()
    ERASE_KEY = auto()


class ClerkReport(NamedTuple):
    """The step that was due, and how many tokens were signed or, in a dry run, are waiting."""

    duty: Duty
    tokens: int = 0


def serve_as_clerk(sender: Sender, proposal: int) -> ClerkReport:
    """Do the step that is due. The clerk's key is kept in the profile until the vote is over."""
    account, profile = sender.account, sender.account.context.profile
    address, clerks = profile.format_address(account.address), fetch_poll(account, proposal)["clerks"]
    file = profile.path / f"clerk-{address}-{proposal}.json"
    place = next((place for place, clerk in enumerate(clerks) if clerk["account"] == address), None)
    if account.call("gov_get", proposal=proposal)["state"] not in ("draft", "open"):
        if file.exists() and not sender.dry_run:
            wipe(file)
        return ClerkReport(Duty.ERASE_KEY)
    if place is None:
        _publish_key(sender, proposal, file)
        return ClerkReport(Duty.PUBLISH_KEY)
    key = read_json_file(file, ClerkKey)
    if key.modulus != int(clerks[place]["modulus"], 16):
        raise refuse(account, SecretError.CLERK, "voting.clerk_key")
    return ClerkReport(Duty.SIGN_TOKENS, _sign_tokens(sender, proposal, place, key))


def _publish_key(sender: Sender, proposal: int, file: Path) -> None:
    key = read_json_file(file, ClerkKey) if file.exists() else ClerkKey.draw()
    if key.modulus.bit_length() != 8 * KEY_BYTES:
        raise refuse(sender.account, SecretError.CLERK, file.name)

    def save() -> None:
        if not file.exists():
            write_new(file, msgspec.json.encode(key))

    call = secret_ballots.be_clerk.instruction(
        sender.account.address, proposal, key.modulus.to_bytes(KEY_BYTES)
    )
    summary = _(
        "Act as a clerk for proposal {n}. No ballot counts until you have signed its token on this machine.",
        n=proposal,
    )
    sender.send(call, save=save, summary=summary)


def _sign_tokens(sender: Sender, proposal: int, place: int, key: ClerkKey) -> int:
    """Sign all waiting tokens. Even a simulation discloses a signature, so each request is verified first."""
    account, count = sender.account, 0
    while waiting := account.query("voting_unsigned", proposal=proposal, clerk=place):
        count += len(waiting)
        if sender.dry_run:
            break
        signed = [
            secret_ballots.TokenNumber(member, key.sign(_verify_request(account, proposal, place, member)))
            for member in [request["member"] for request in waiting]
        ]
        call = secret_ballots.sign_tokens.instruction(account.address, proposal, tuple(signed))
        sender.send(call, summary=_("Sign {n} tokens.", n=len(signed)))
    return count


def _verify_request(clerk: Account, proposal: int, place: int, member: int) -> bytes:
    """Return a blinded token as the chain proves it. A node that made one up would get a ballot for it."""
    key = UNSIGNED.key(proposal, place, member)
    proof = clerk.call("gov_proveToken", proposal=proposal, clerk=place, member=member)
    try:
        value = check_record_proof(proof, key, clerk.context.profile.epochs())[1]
        if value is None:
            raise Rejected(Code.BAD_PROOF, _("no such token was requested"))
    except Rejected as rejected:
        raise failure_of_rejection(rejected, clerk.context.language) from None
    return decode_row(UNSIGNED, value).number
