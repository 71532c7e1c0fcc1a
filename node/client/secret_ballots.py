"""A voter's part in a secret ballot: request a blinded token, and cast the ballot anonymously with it."""

import secrets
from collections.abc import Iterator, Sequence
from contextlib import closing
from pathlib import Path
from typing import Any

import msgspec

from node.client.account import Account
from node.client.ballots import fetch_member_number
from node.client.describe.formatter import name_account
from node.client.json_values import from_hex, to_hex
from node.client.reader import Reader
from node.client.rpc import RpcClient
from node.client.sender import Sender
from node.common.failure import Failure, failure_of_entry
from node.common.files import write_new
from node.common.i18n.message import Message, _, join_messages
from node.common.parsing import read_json_file
from node.wallet.ballot_tokens import BlindedBallot
from protocol import codec
from protocol.addresses import parse_address
from protocol.contracts.voting import secret_ballots
from protocol.contracts.voting.errors import VotingError
from protocol.contracts.voting.secret_records import MARKS_MAX, SecretBallot, SecretError
from protocol.vm.records import to_value


def fetch_poll(reader: Reader, proposal: int, **at: int) -> dict[str, Any]:
    """Return the clerks and the counters of a secret vote.

    Raises:
        Failure: the vote is not secret.
    """
    poll: dict[str, Any] | None = reader.query("voting_poll", proposal=proposal, **at)
    if poll is None:
        raise refuse(reader, SecretError.NOT_SECRET, "voting.secret")
    return poll


def fetch_clerk_keys(reader: Reader, proposal: int) -> list[int]:
    """Return the RSA modulus of each clerk.

    Raises:
        Failure: the vote is not secret, or has no clerk yet.
    """
    moduli = [int(clerk["modulus"], 16) for clerk in fetch_poll(reader, proposal)["clerks"]]
    if not moduli:
        raise refuse(reader, SecretError.CLERK, "voting.clerks")
    return moduli


def request_token(
    sender: Sender, proposal: int, moduli: list[int], marks: tuple[int, ...], label: str
) -> None:
    """Ask the clerks to sign a blinded ballot, which is saved in the profile before anything is sent.

    Args:
        moduli: As `fetch_clerk_keys` returns them.
        marks: One `Vote`, or the numbers of the candidates in order of preference.
        label: The choice as the voter has entered it. It is used only for the confirmation.
    """
    account = sender.account
    if len(set(marks)) != len(marks) or len(marks) > MARKS_MAX:  # The chain sees them when it is too late.
        raise refuse(account, VotingError.RANKING, "voting.ranking")
    ballot = BlindedBallot.draw(proposal, fetch_member_number(account), marks, moduli)
    try:
        blinded = ballot.blind(account.context.genesis.compute_hash(), moduli)
    except ValueError:
        raise refuse(account, SecretError.CLERK, "voting.clerk_key") from None
    summary = _(
        "Request a token for a secret ballot on proposal {n}: {choice}. It cannot be changed.\nThe fact that "
        "you take part is public; anyone who sees your token can see your vote.",
        n=proposal,
        choice=label,
    )
    # Each attempt has its own file, since one without an answer may still be the one that counts.
    file = _locate_token(account, proposal, secrets.token_hex(4))
    sender.send(
        secret_ballots.ask_token.instruction(account.address, proposal, blinded),
        save=lambda: write_new(file, msgspec.json.encode(ballot)),
        summary=summary,
    )


def unblind_ballot(account: Account, proposal: int, moduli: list[int]) -> SecretBallot:
    """Return the ballot for `cast_ballot`, once every clerk has signed its token.

    Raises:
        Failure: no token was requested from this profile, a clerk has not signed, or a signature is invalid.
    """
    saved = load_tokens(account, proposal)
    signed = account.query("voting_token", proposal=proposal, member=saved[0].member) if saved else None
    if signed is None:
        raise refuse(account, SecretError.SECRET, "voting.token")
    if len(signed) < len(moduli):
        raise Failure(
            _("Your ballot cannot be submitted yet."),
            _(
                "{n} of {of} clerks have signed; tokens are waiting for {who}.",
                who=join_messages(_name_awaited_clerks(account, proposal)),
                n=len(signed),
                of=len(moduli),
            ),
            _("run the command again later; coop due shows when"),
            "vote.unsigned",
        )
    signatures, genesis_hash = list(map(from_hex, signed)), account.context.genesis.compute_hash()
    ballot = next(filter(None, (token.unblind(genesis_hash, moduli, signatures) for token in saved)), None)
    if ballot is None:
        raise refuse(account, SecretError.TOKEN, "voting.signature")
    return ballot


def choose_gateway(urls: Sequence[str], used: str) -> str:
    """Choose where to cast a ballot: if possible, not at the gateway that was asked for the signatures."""
    return secrets.choice([url for url in urls if url != used] or [used])


def cast_ballot(url: str, proposal: int, ballot: SecretBallot, language: str) -> None:
    """Give a ballot to a gateway, over a new connection that has neither a sign-in nor a token."""
    with closing(RpcClient(url, language=language)) as anonymous:
        anonymous.call("gov_castSecret", ballot=to_hex(codec.encode((proposal, to_value(ballot)))))


def load_tokens(account: Account, proposal: int) -> list[BlindedBallot]:
    """Return the blinded ballots for which an account has requested a token from this profile."""
    pattern = _locate_token(account, proposal, "*")
    return [read_json_file(file, BlindedBallot) for file in sorted(pattern.parent.glob(pattern.name))]


def refuse(reader: Reader, error: int, rule: str) -> Failure:
    """Return the error that the voting contract has for a rule which is checked on this machine."""
    from node.common.error_catalog import by_code  # It loads all contracts, for their errors.

    return failure_of_entry(by_code(error), reader.context.language, {"rule": rule})


def _locate_token(account: Account, proposal: int, attempt: str) -> Path:
    profile = account.context.profile
    return profile.path / f"token-{profile.format_address(account.address)}-{proposal}-{attempt}.json"


def _name_awaited_clerks(reader: Reader, proposal: int) -> Iterator[Message]:
    """Name the clerks for whom tokens are waiting, so that a clerk cannot stall a vote unnoticed."""
    context = reader.context
    for place, clerk in enumerate(fetch_poll(reader, proposal)["clerks"]):
        if reader.query("voting_unsigned", proposal=proposal, clerk=place):
            yield name_account(parse_address(clerk["account"])[1], context.profile, context.contracts)
