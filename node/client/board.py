"""Sign and send a decision of the council, with those of its keys that are in one folder.

The folder holds `account.json` (threshold and public keys, from which the address is made) and the keys that
its owner has. When they are as many as decide, they sign one transaction. When they are fewer, one of them
proposes the call on the chain, and the others approve it there: no key ever travels.
"""

from collections.abc import Callable
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any, Final, NoReturn

import msgspec

from node.cli.session import session, tr
from node.client.rpc import RpcClient
from node.client.transactions import build_transaction, read_clock, send, sign_transaction
from node.common.failure import Exit, Failure, failure_of_entry
from node.common.i18n.message import _
from node.common.parsing import read_json_file
from node.common.rpc_errors import failure_of_receipt
from node.wallet.keyring import Keyring
from protocol import codec
from protocol.addresses import choose_hrp, format_address
from protocol.builtins import REGISTRY
from protocol.chain.genesis import Genesis
from protocol.chain.receipt import decode_receipt
from protocol.chain.transaction import (
    SignedTransaction,
    Transaction,
    assemble,
    compute_tx_id,
    make_signature,
)
from protocol.codec import Value
from protocol.contracts.multisig.methods import propose, reveal
from protocol.contracts.policies import LeafTag, address_of_key, compute_address
from protocol.crypto import SecretKey
from protocol.types import Address, Hash32

GAS_LIMIT: Final = 200_000
"""Above what any call of the registry takes; what is not used is not taken from the quota."""
APPROVAL_SECONDS: Final = 7 * 86_400
"""How long a proposed call waits for the other keys."""


class BoardAccount(msgspec.Struct, frozen=True):
    """What `account.json` says: so many of these keys decide."""

    threshold: int
    keys: list[str]


@dataclass(frozen=True, slots=True)
class BoardSigner:
    """The board's account, which needs a threshold of its `size` keys, and the keys held here, by name.

    Args:
        account: where the policy is not the one from which the address was made.
    """

    policy: Value
    threshold: int
    size: int
    ring: Keyring
    names: tuple[str, ...]
    account: Address | None = None

    @property
    def address(self) -> Address:
        """Return its address."""
        return self.account or compute_address(self.policy)

    @property
    def is_complete(self) -> bool:
        """Return whether as many keys are here as decide."""
        return len(self.names) >= self.threshold


def load_council(home: Path) -> BoardSigner:
    """Read the folder of a council's keys: no more of them than decide.

    Raises:
        Failure: there is none, it is malformed, or it holds no key of the council.
    """
    council = read_council(home)
    if not council.names:
        raise Failure(
            _("Nothing was signed: none of the board's keys is here."),
            _(
                "rule: {threshold} of {size} keys must sign; none of them is in {path}.",
                threshold=council.threshold,
                size=council.size,
                path=home / "keys",
            ),
            _("put a key there, or run the command on a machine that has one"),
            "E1112 tx.needs_signatures",
            Exit.MORE_SIGNATURES,
        )
    council = replace(council, names=council.names[: council.threshold])
    session.terminal.note(
        tr(
            "Using the board's keys {names}, in {folder}:",
            names=", ".join(council.names),
            folder=home / "keys",
        )
    )
    return council


def read_council(home: Path) -> BoardSigner:
    """Read the folder of a council's keys, however few of them are here.

    Raises:
        Failure: there is none, or it is malformed.
    """
    path = home / "account.json"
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


def send_as_council(
    client: RpcClient,
    genesis: Genesis,
    council: BoardSigner,
    call: Value,
) -> dict[str, Any]:
    """Sign a call with as many keys as decide, send it, and return the receipt.

    With fewer keys the call is proposed to the others, and the command ends with `Exit.MORE_SIGNATURES`.

    Raises:
        Failure: refused, or the outcome is unknown.
    """
    known = _fetch_account(client, genesis, council.address)
    is_revealed = known is not None and known["policy"] is not None
    if not council.is_complete:
        program = codec.encode(((_fetch_pin(client, call),), (call,)))
        _propose_to_others(client, genesis, council, program, is_revealed=is_revealed)

    def sign(tx: Transaction) -> SignedTransaction:
        genesis_hash = genesis.compute_hash()
        digest = Hash32(compute_tx_id(tx.encode(), genesis_hash))
        signatures = [make_signature(open_key(council.ring, name), digest) for name in council.names]
        reveals = () if is_revealed else ((0, council.policy),)
        return assemble(tx, genesis_hash, tuple(signatures), reveals)

    return send_call(client, genesis, council.address, call, sign)


def _fetch_pin(client: RpcClient, call: Value) -> tuple[int, int]:
    """Return the contract of a call, and the version of it that the chain runs."""
    assert type(call) is tuple and type(call[0]) is int, "an instruction"
    versions = {
        int(one["contract"]): int(one["version"]) for one in client.call("registry_versions")["value"]
    }
    return call[0], versions.get(call[0], 1)


def _propose_to_others(
    client: RpcClient, genesis: Genesis, council: BoardSigner, program: bytes, *, is_revealed: bool
) -> NoReturn:
    """Propose a program with one of the keys that are here, and end the command: the others decide."""

    name = _find_proposer(client, genesis, council)
    secret = open_key(council.ring, name)
    proposer, now = address_of_key(secret.public_key), read_clock(client, genesis)
    calls: tuple[Value, ...] = (
        propose.instruction(proposer, council.address, program, now + APPROVAL_SECONDS),
    )
    if not is_revealed:
        calls = (reveal.instruction(council.address, council.policy), *calls)
    tx = build_transaction(genesis, proposer, calls, GAS_LIMIT, now)
    receipt = check_receipt(send(client, sign_transaction(genesis, tx, secret)))
    pending = int(propose.read(receipt["results"][-1]).pending)
    others = council.threshold - 1
    session.terminal.show(
        {"id": receipt["id"], "height": receipt["height"], "pending": pending, "approvalsMissing": others},
        tr(
            "Proposed as program {pending} with the key {name}: {others} more of the {size} keys must "
            "approve within {days} days.\nEach key holder runs: coop multisig approve {pending}",
            pending=pending,
            name=name,
            others=others,
            size=council.size,
            days=APPROVAL_SECONDS // 86400,
        ),
    )
    raise SystemExit(Exit.MORE_SIGNATURES)


def _find_proposer(client: RpcClient, genesis: Genesis, council: BoardSigner) -> str:
    """Return the first key whose owner has an account: the chain asks who proposes."""
    for name in council.names:
        if _fetch_account(client, genesis, address_of_key(council.ring.entry(name).public_key)) is not None:
            return name
    raise Failure(
        _("Nothing was signed: more keys are needed."),
        _(
            "rule: {threshold} of {size} keys must sign; none of the {count} on this machine has an account "
            "to propose from.",
            threshold=council.threshold,
            size=council.size,
            count=len(council.names),
        ),
        _("ask the registrar to open that account, or bring the other keys here"),
        "E1112 tx.needs_signatures",
        Exit.MORE_SIGNATURES,
    )


def _fetch_account(client: RpcClient, genesis: Genesis, address: Address) -> Any:
    hrp = choose_hrp(genesis.is_dev)
    return client.call("auth_account", address=format_address(address, hrp))["value"]


def open_key(ring: Keyring, name: str) -> SecretKey:
    """Open a key; asks for its passphrase when it is sealed."""
    sealed = ring.entry(name).encrypted
    passphrase = session.terminal.secret(_("passphrase of {name}", name=name)) if sealed else None
    return ring.load(name, passphrase)


def send_call(
    client: RpcClient,
    genesis: Genesis,
    actor: Address,
    call: Value,
    sign: Callable[[Transaction], SignedTransaction],
) -> dict[str, Any]:
    """Build one call of a contract, sign it, send it, and return the receipt.

    Raises:
        Failure: refused with the rule, limit and actual value, or the outcome is unknown.
    """

    tx = build_transaction(genesis, actor, (call,), GAS_LIMIT, read_clock(client, genesis))
    return check_receipt(send(client, sign(tx)))


def check_receipt(receipt: dict[str, Any]) -> dict[str, Any]:
    """Return the receipt of a call that succeeded.

    Raises:
        Failure: it failed, with the rule, limit and actual value.
    """
    if not receipt["ok"]:
        failure = failure_of_receipt(decode_receipt(bytes.fromhex(str(receipt["raw"])[2:])), REGISTRY)
        raise failure_of_entry(failure.entry, session.terminal.language, failure.params)
    return receipt
