"""Pass a resolution of the board under internal control, with the keys of those who sit on it now.

If enough of their keys are in one folder, they sign one transaction. Otherwise one of them files the call in
the approvals queue, where the others approve it, so no key ever travels.
"""

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import NamedTuple

from node.client.account import Account
from node.client.arguments import pin_program
from node.client.board import submit_call
from node.client.client import Client
from node.client.receipt import Receipt
from node.client.signers import KeyringSigner
from node.common.parsing import find_name
from node.wallet.home import find_account
from node.wallet.keyring import Keyring
from protocol import crypto
from protocol.addresses import parse_address
from protocol.codec import Value
from protocol.contracts.controls import requests
from protocol.contracts.controls.officers import count_least_directors
from protocol.contracts.registry.records import COUNCIL
from protocol.contracts.restrictions import CONTROLS_ID
from protocol.crypto import SecretKey
from protocol.types import Address


class Body(NamedTuple):
    """People of whom some can pass a resolution.

    Args:
        account: the founding account, as which founders act; None for directors, who act as themselves.
    """

    people: tuple[Address, ...]
    needed: int
    account: Address | None = None


class SittingBoard(NamedTuple):
    """Who decides for the board. Before the hand-over both bodies may; afterwards only the directors do."""

    do_founders_count: bool
    bodies: tuple[Body, ...]


@dataclass(frozen=True, slots=True)
class Voters:
    """Those members of a body whose keys are in a folder, and no more of them than decide.

    Args:
        names: the name of the key of each, by their account.
    """

    body: Body
    folder: Path
    names: dict[Address, str]
    open_key: Callable[[Keyring, str], SecretKey]

    @property
    def is_complete(self) -> bool:
        """Return whether they pass a resolution without anybody else."""
        return len(self.names) >= self.body.needed

    def list_signers(self) -> list[KeyringSigner]:
        """List their keys as signers."""
        ring = Keyring(self.folder / "keys")
        return [KeyringSigner(ring, name, partial(self.open_key, ring)) for name in self.names.values()]


class Filed(NamedTuple):
    """A resolution that waits in the queue for so many more approvals, which these people can give."""

    receipt: Receipt
    request: int
    missing: int
    eligible: tuple[Address, ...]


def fetch_sitting_board(client: Client, role: str = COUNCIL) -> SittingBoard | None:
    """Ask who decides a call of the council or of the board; None without internal control."""
    if CONTROLS_ID not in client.context.contracts.fetch_versions():
        return None
    board, bodies = client.query("controls_board"), []
    directors, threshold = _read_addresses(board["directors"]), int(board["threshold"])
    founding = None if board["isHandedOver"] else board["founding"]
    do_founders_count = founding is not None and role in client.query("auth_roles", address=founding)
    if do_founders_count and board["founders"]:
        bodies.append(
            Body(_read_addresses(board["founders"]), threshold, parse_address(board["founding"])[1])
        )
    if board["isHandedOver"] or len(directors) >= count_least_directors(threshold):
        bodies.append(Body(directors, max(2, len(directors) // 2 + 1)))
    return SittingBoard(do_founders_count, tuple(bodies))


def find_voters(
    client: Client,
    board: SittingBoard,
    folder: Path,
    key: str | None,
    open_key: Callable[[Keyring, str], SecretKey],
) -> Voters | None:
    """Return the keys of a folder that come nearest to a resolution; None if none of them counts.

    Args:
        key: the name of the only key that may sign; None: all may.
    """
    ring = Keyring(folder / "keys")
    wanted = [name for name in ring.names() if key is None or name == find_name(key, ring.names())]
    names = {find_account(folder, ring.entry(name).public_key): name for name in wanted}
    found = []
    for body in board.bodies:
        here = [one for one in body.people if one in names and not client.query("controls_stop", officer=one)]
        if here:
            found.append(Voters(body, folder, {one: names[one] for one in here[: body.needed]}, open_key))
    return min(found, key=lambda voters: voters.body.needed - len(voters.names), default=None)


def submit_resolution(client: Client, voters: Voters, call: Value) -> Receipt:
    """Sign a call with enough keys for a resolution, and submit it.

    Raises:
        Refused, OutcomeUnknown: as `Prepared.submit`.
    """
    if voters.body.account is not None:
        return submit_call(client.account(*voters.list_signers(), address=voters.body.account), call)
    first, *others = _open_accounts(client, voters)
    return submit_call(first, call, cosigners=others)


def file_resolution(client: Client, voters: Voters, call: Value) -> Filed:
    """File a call for which too few keys are here, with the approvals of those that are.

    Raises:
        Refused, OutcomeUnknown: as `Prepared.submit`.
    """
    first, *others = _open_accounts(client, voters)
    program = pin_program((call,), client.context.contracts)
    receipt = submit_call(first, requests.request.instruction(program, voters.body.account is not None))
    number = int(requests.request.read(receipt.results[0]))
    for other in others:
        receipt = submit_call(other, requests.approve.instruction(number, crypto.sha256(program)))
    needs = client.query("controls_needs", request=number)
    missing = max([int(need["missing"]) for need in needs], default=0)
    return Filed(
        receipt, number, missing, _read_addresses([one for need in needs for one in need["eligible"]])
    )


def _open_accounts(client: Client, voters: Voters) -> list[Account]:
    signers = zip(voters.names, voters.list_signers(), strict=True)
    return [client.account(signer, address=address) for address, signer in signers]


def _read_addresses(texts: list[str]) -> tuple[Address, ...]:
    return tuple([parse_address(text)[1] for text in texts])
