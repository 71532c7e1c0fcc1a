"""Sign a call at the operator's terminal: with the board's keys, a node key or a wallet's key."""

from dataclasses import replace
from pathlib import Path
from typing import Any

from node.cli.session import session, tr
from node.client.board import (
    APPROVAL_SECONDS,
    BoardSigner,
    propose_as_board,
    read_council,
    submit_as_board,
)
from node.client.client import trust_gateway
from node.client.rpc import RpcClient
from node.common.failure import Exit, Failure
from node.common.i18n.message import _
from node.wallet.keyring import Keyring
from protocol.chain.genesis import Genesis
from protocol.codec import Value
from protocol.crypto import SecretKey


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


def send_as_council(rpc: RpcClient, genesis: Genesis, board: BoardSigner, call: Value) -> dict[str, Any]:
    """Sign a call with enough of the board's keys, send it, and return the receipt.

    With too few keys the call is proposed to the others, and the command ends with `Exit.MORE_SIGNATURES`.

    Raises:
        Failure: refused, or the outcome is unknown.
    """
    client, board = trust_gateway(rpc, genesis), replace(board, open_key=open_key)
    if board.is_complete:
        return submit_as_board(client, board, call).json
    receipt, pending, name = propose_as_board(client, board, call)
    others = board.threshold - 1
    session.terminal.show(
        {"id": receipt.json["id"], "height": receipt.height, "pending": pending, "approvalsMissing": others},
        tr(
            "Proposed as program {pending} with the key {name}: {others} more of the {size} keys must "
            "approve within {days} days.\nEach key holder runs: coop multisig approve {pending}",
            pending=pending,
            name=name,
            others=others,
            size=board.size,
            days=APPROVAL_SECONDS // 86400,
        ),
    )
    raise SystemExit(Exit.MORE_SIGNATURES)


def open_key(ring: Keyring, name: str) -> SecretKey:
    """Open a key; asks for its passphrase when it is sealed."""
    sealed = ring.entry(name).encrypted
    passphrase = session.terminal.secret(_("passphrase of {name}", name=name)) if sealed else None
    return ring.load(name, passphrase)
