"""Sign and send a decision of the board, with those of its keys that are in one folder.

The folder holds `account.json` (threshold and public keys, from which the address is made) and the keys that
its owner has. When they are as many as decide, they sign one transaction. When they are fewer, one of them
proposes the call on the chain, and the others approve it there: no key ever travels.
"""

from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path
from typing import Any, Final, NamedTuple

from node.client.account import Account
from node.client.client import Client, trust_gateway
from node.client.founders import FOUNDERS_FILE, BoardAccount, fetch_signers
from node.client.gas import GasTerms
from node.client.receipt import Receipt
from node.client.rpc import RpcClient
from node.client.signers import KeyringSigner
from node.client.transactions import read_clock
from node.common.failure import Exit, Failure
from node.common.i18n.message import _
from node.common.parsing import read_json_file
from node.wallet.keyring import Keyring
from protocol import codec
from protocol.addresses import choose_hrp, format_address
from protocol.chain.genesis import Genesis
from protocol.codec import Value
from protocol.contracts.multisig.methods import propose, reveal
from protocol.contracts.policies import LeafTag, address_of_key, compute_address
from protocol.crypto import SecretKey
from protocol.types import Address

GAS_LIMIT: Final = 200_000
"""Above what any call of the registry takes; what is not used is not taken from the quota."""
APPROVAL_SECONDS: Final = 7 * 86_400
"""How long a proposed call waits for the other keys."""


@dataclass(frozen=True, slots=True)
class BoardSigner:
    """The board's account, which needs a threshold of its `size` keys, and the keys held here, by name.

    Args:
        account: where the policy is not the one from which the address was made.
        open_key: returns the key of a name. By default it opens only keys without a passphrase.
    """

    policy: Value
    threshold: int
    size: int
    ring: Keyring
    names: tuple[str, ...]
    account: Address | None = None
    open_key: Callable[[Keyring, str], SecretKey] = lambda ring, name: ring.load(name, None)

    @property
    def address(self) -> Address:
        """Return its address."""
        return self.account or compute_address(self.policy)

    def list_signers(self) -> list[KeyringSigner]:
        """List the keys that are here, as signers."""
        return [KeyringSigner(self.ring, name, partial(self.open_key, self.ring)) for name in self.names]

    @property
    def is_complete(self) -> bool:
        """Return whether as many keys are here as decide."""
        return len(self.names) >= self.threshold


class Proposed(NamedTuple):
    """A call that waits for the other keys: its number, and the name of the key that proposed it."""

    receipt: Receipt
    pending: int
    key: str


def read_council(home: Path) -> BoardSigner:
    """Read the folder of a council's keys, however few of them are here.

    Raises:
        Failure: there is none, or it is malformed.
    """
    path = home / "account.json"
    if not path.exists() and (home / FOUNDERS_FILE).exists():
        path = home / FOUNDERS_FILE
    try:
        account = read_json_file(path, BoardAccount)
        keys = tuple(bytes.fromhex(key) for key in account.keys)
    except ValueError:
        raise Failure(
            _("Nothing was signed: the board's keys are not here."),
            _("{path} is missing or cannot be read.", path=path),
            _("specify the directory with the board's keys: --board DIR"),
            "council.missing",
            Exit.USAGE,
        ) from None
    ring = Keyring(home / "keys")
    names = tuple(name for name in ring.names() if ring.entry(name).public_key in keys)
    policy: Value = (account.threshold, tuple((LeafTag.KEY, key, 1) for key in keys))
    return BoardSigner(policy, account.threshold, len(keys), ring, names)


def follow_policy(client: Client, board: BoardSigner) -> BoardSigner:
    """Return a board with today's signers. Its directory names the first ones, which give its address."""
    today = fetch_signers(
        client.context.rpc, format_address(board.address, choose_hrp(client.genesis.is_dev))
    )
    if today is None:
        return board
    names = tuple([name for name in board.ring.names() if board.ring.entry(name).public_key in today.keys])
    size, account = len(today.keys), board.address
    return replace(
        board, policy=today.policy, threshold=today.threshold, size=size, names=names, account=account
    )


def submit_as_board(client: Client, board: BoardSigner, call: Value) -> Receipt:
    """Sign a call with the board's keys, of which enough must be here, and submit it.

    Raises:
        Refused, OutcomeUnknown: as `Prepared.submit`.
    """
    return submit_call(
        client.account(*board.list_signers(), address=board.address, policy=board.policy), call
    )


def propose_as_board(client: Client, board: BoardSigner, call: Value) -> Proposed:
    """Propose a call with one of the keys that are here, for the other key holders to approve.

    Raises:
        Failure: no key that is here has an account of its own; or as `submit_as_board`.
    """
    state = client.query("auth_account", address=board.address)
    program = codec.encode(((_fetch_pin(client, call),), (call,)))
    name = _find_proposer(client, board)
    signer = board.list_signers()[board.names.index(name)]
    proposer = client.account(signer, address=address_of_key(signer.public_key))
    until = read_clock(client.context.rpc, client.genesis) + APPROVAL_SECONDS
    calls = [propose.instruction(proposer.address, board.address, program, until)]
    if state is None or state["policy"] is None:
        calls.insert(0, reveal.instruction(board.address, board.policy))
    receipt = submit_call(proposer, *calls)
    return Proposed(receipt, int(propose.read(receipt.results[-1]).pending), name)


def send_call(
    rpc: RpcClient, genesis: Genesis, actor: Address, call: Value, key: SecretKey
) -> dict[str, Any]:
    """Sign a call with one key, send it to the operator's own node, and return the receipt.

    Raises:
        Failure: refused, or the outcome is unknown.
    """
    account = trust_gateway(rpc, genesis).account(key, address=actor)
    return submit_call(account, call).json


def submit_call(account: Account, *calls: Value, cosigners: Sequence[Account] = ()) -> Receipt:
    """Submit an operator's calls without a simulation. They use free gas only, since nobody is shown a fee.

    Raises:
        Refused, OutcomeUnknown: as `Prepared.submit`.
    """
    prepared = account.prepare(*calls, gas_limit=GAS_LIMIT, cosigners=cosigners)
    prepared.terms = GasTerms(0, GAS_LIMIT)
    return prepared.submit()


def _fetch_pin(client: Client, call: Value) -> tuple[int, int]:
    """Return the contract of a call, and the version of it that the chain runs."""
    assert type(call) is tuple and type(call[0]) is int, "an instruction"
    versions = {int(one["contract"]): int(one["version"]) for one in client.query("registry_versions")}
    return call[0], versions.get(call[0], 1)


def _find_proposer(client: Client, board: BoardSigner) -> str:
    """Return the first key whose owner has an account: the chain asks who proposes."""
    for name in board.names:
        if (
            client.query("auth_account", address=address_of_key(board.ring.entry(name).public_key))
            is not None
        ):
            return name
    raise Failure(
        _("Nothing was signed: more keys are needed."),
        _(
            "rule: {threshold} of {size} keys must sign; none of the {count} on this machine has an account "
            "to propose from.",
            threshold=board.threshold,
            size=board.size,
            count=len(board.names),
        ),
        _("ask the registrar to open that account, or bring the other keys here"),
        "E1112 tx.needs_signatures",
        Exit.MORE_SIGNATURES,
    )
