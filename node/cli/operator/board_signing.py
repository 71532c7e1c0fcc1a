"""Sign a call at the operator's terminal: with the board's keys, a node key or a wallet's key."""

import shlex
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path
from typing import Any, Final, TypeAlias

from node.cli.operator.target_node import TargetNode
from node.cli.session import session, tr
from node.client.board import (
    APPROVAL_SECONDS,
    BoardSigner,
    follow_policy,
    propose_as_board,
    read_council,
    submit_as_board,
)
from node.client.client import Client, trust_gateway
from node.client.profile import Profile
from node.client.resolutions import (
    Filed,
    Voters,
    fetch_sitting_board,
    file_resolution,
    find_voters,
    submit_resolution,
)
from node.client.rpc import RpcClient
from node.common.failure import Exit, Failure, slug_of
from node.common.i18n.message import _
from node.wallet.home import BOARD_FILE
from node.wallet.keyring import Keyring
from protocol.addresses import choose_hrp, format_address
from protocol.chain.genesis import Genesis
from protocol.codec import Value
from protocol.contracts.controls.requests import OPEN_SECONDS
from protocol.contracts.registry.records import COUNCIL
from protocol.crypto import SecretKey
from protocol.money import SECONDS_PER_DAY

BoardKeys: TypeAlias = BoardSigner | Voters
"""The keys on this machine that sign for the board: those of its account, or those of its members."""
NO_KEYS: Final = ("council.missing", "tx.needs_signatures")
"""The failures of `load_board` when none of the board's keys is here."""


def load_board_or_refer(place: TargetNode, folder: Path | None, command: str) -> BoardKeys:
    """Find the board's keys as `load_board` does, for a decision that a director can also propose.

    Raises:
        Failure: there is none; it gives the `coop` command to pass on.
    """
    with referring(command, folder):
        return load_board(place, folder)


@contextmanager
def referring(command: str, folder: Path | None) -> Iterator[None]:
    """Turn a failure for lack of the board's keys into one that gives the `coop` command to pass on.

    Args:
        folder: where the operator said that the keys are.
    """
    try:
        yield
    except Failure as failure:
        if slug_of(failure) not in NO_KEYS:
            raise
        why = failure.why if folder else _("the board decides this.")
        do = _("ask a director to run: {command}", command=command)
        raise Failure(failure.what, why, do, failure.label, Exit.MORE_SIGNATURES) from None


def format_options(**options: str | int) -> str:
    """Write those options of a command line that have a value, each after a space."""
    given = [(name.replace("_", "-"), str(value)) for name, value in options.items() if value]
    return "".join([f" --{name} {shlex.quote(value)}" for name, value in given])


def load_board(
    place: TargetNode, folder: Path | None, key: str | None = None, role: str = COUNCIL
) -> BoardKeys:
    """Find the keys that count for the board today, in a folder with the board's account or in a wallet.

    Args:
        key: under internal control, only the key of this name signs.
        role: which the call asks for. Directors have both, but a founding account may be only the council.

    Raises:
        Failure: there is none.
    """
    client = trust_gateway(place.client(), place.genesis)
    board = fetch_sitting_board(client, role)
    if board is None:
        return load_council(folder or place.board, client)
    folder = folder or (place.board if place.board.exists() else place.wallet)
    has_account = board.do_founders_count and key is None and (folder / BOARD_FILE).exists()
    if has_account and follow_policy(client, read_council(folder)).is_complete:
        return load_council(folder, client)
    voters = find_voters(client, board, folder, key, open_key)
    if voters is not None:
        _note_keys(voters.names.values(), folder)
        return voters
    if board.do_founders_count:
        return load_council(folder, client)
    raise Failure(
        _("Nothing was signed: none of the board's keys is here."),
        _(
            "only the sitting directors decide this, and {path} has no key of a director who is on duty.",
            path=folder / "keys",
        ),
        _("specify a director's wallet: --board DIR"),
        "E1112 tx.needs_signatures",
        Exit.MORE_SIGNATURES,
    )


def load_council(home: Path, client: Client | None = None) -> BoardSigner:
    """Read the folder of a council's keys: no more of them than decide.

    Args:
        client: is asked who signs for the account today.

    Raises:
        Failure: there is none, it is malformed, or it holds no key of the council.
    """
    council = read_council(home) if client is None else follow_policy(client, read_council(home))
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
    _note_keys(council.names, home)
    return council


def _note_keys(names: Iterable[str], folder: Path) -> None:
    session.terminal.note(
        tr("Using the board's keys {names}, in {folder}:", names=", ".join(names), folder=folder / "keys")
    )


def send_as_council(rpc: RpcClient, genesis: Genesis, board: BoardKeys, call: Value) -> dict[str, Any]:
    """Sign a call with enough of the board's keys, send it, and return the receipt.

    With too few keys the call is filed or proposed for the others, and the command ends with
    `Exit.MORE_SIGNATURES`.

    Raises:
        Failure: refused, or the outcome is unknown.
    """
    client = trust_gateway(rpc, genesis)
    if isinstance(board, Voters):
        if board.is_complete:
            return submit_resolution(client, board, call).json
        filed = file_resolution(client, board, call)
        _show_filed(filed, board.folder, choose_hrp(genesis.is_dev))
    else:
        board = replace(board, open_key=open_key)
        if board.is_complete:
            return submit_as_board(client, board, call).json
        _propose(client, board, call)
    raise SystemExit(Exit.MORE_SIGNATURES)


def _show_filed(filed: Filed, folder: Path, hrp: str) -> None:
    receipt, request, missing, eligible = filed
    addresses = [format_address(one, hrp) for one in eligible]
    names = {address: name for name, address in Profile(folder).contacts().items()}
    session.terminal.show(
        {
            "id": receipt.json["id"],
            "height": receipt.height,
            "request": request,
            "approvalsMissing": missing,
            "eligible": addresses,
        },
        tr(
            "Filed as request {request}; nothing has changed yet. It needs {missing} more of these to "
            "approve "
            "within {days} days:\n{people}\nEach of them runs: coop approvals approve {request}",
            request=request,
            missing=missing,
            days=OPEN_SECONDS // SECONDS_PER_DAY,
            people="\n".join(f"  {address}  {names.get(address, '')}".rstrip() for address in addresses),
        ),
    )


def _propose(client: Client, board: BoardSigner, call: Value) -> None:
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


def open_key(ring: Keyring, name: str) -> SecretKey:
    """Open a key; asks for its passphrase when it is sealed."""
    sealed = ring.entry(name).encrypted
    passphrase = session.terminal.secret(_("passphrase of {name}", name=name)) if sealed else None
    return ring.load(name, passphrase)
