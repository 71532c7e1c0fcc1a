"""Restart a chain whose quorum is permanently lost, on stopped nodes and with the board's signatures.

This works on a data directory without any network; the database's lock shows that the node is stopped.
`protocol/chain/restart.py` defines a valid record, and the state of the last block decides whether the board
ratified it. The file passes from one board member to the next, and each adds their signatures. A node that
reaches that block later crosses it once its operator accepts the hash (`chain_restart.py`).
"""

from collections.abc import Iterable
from dataclasses import replace
from pathlib import Path
from typing import Any

from node.client.board import read_council
from node.common.config import Config
from node.common.errors import OperationError
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import SENTENCE
from node.common.i18n.translation import as_message
from node.common.log import get_logger
from node.daemon.admin.ratification import find_officers, is_ratified, make_directors_policy
from node.daemon.consensus.consensus_keys import OwnKeys
from node.daemon.consensus.signer import SignKind, load_newest_height
from node.store.bootstrap import open_store
from node.store.store import Store
from node.wallet.home import find_account
from node.wallet.keyring import Keyring
from protocol import crypto
from protocol.chain.block import decode_block
from protocol.chain.restart import (
    RESTART_BYTES_MAX,
    Restart,
    check_restart,
    check_signatures,
    decode_restart,
    make_record,
)
from protocol.chain.transaction import decode_signed
from protocol.chain.validators import EngineKind, read_epoch
from protocol.codec import Value
from protocol.consensus.safety import RaftSafety, decode_safety
from protocol.contracts import policies
from protocol.contracts.policies import AccountLeaf, Policy, address_of_key, compute_address, read_policy
from protocol.errors import Rejected
from protocol.vm.view import View


def propose_restart(
    board: Path, config: Config, engine: EngineKind, keep: tuple[str, ...]
) -> tuple[Restart, list[Message]]:
    """Return an unsigned restart after this node's latest block, and the warnings of `find_promises`.

    Args:
        board: the directory of the board's account, which is not needed once directors decide.

    Raises:
        OperationError: `restart.refused`, or the node is running.
    """
    store = open_store(config)
    try:
        head = store.head()
        header, certificate = store.header(head.height), store.certificate(head.height)
        if header is None or certificate is None:
            raise _refused(_("the chain has no certified block yet: found the co-op again."))
        previous = store.epoch_at(head.height)
        record = read_epoch(make_record(header, previous, engine, keep).to_value())
        if {validator.operator for validator in record.validators} != set(keep):
            raise _refused(_("an operator that is to remain is not a current validator."))
        check_restart(header, previous, record)
        promises = find_promises(config, store)
        with store.view() as rows:
            policy = _choose_policy(View(rows), board)
    finally:
        store.close()
    return Restart(header, certificate, record, compute_address(policy), policy), promises


def _choose_policy(state: View, board: Path) -> Value:
    """Return who is asked to sign: the directors, or the founding account while it counts."""
    officers = find_officers(state)
    if officers is None:
        return read_council(board).policy
    if not officers.state.is_handed_over:
        has_directors = bool(officers.directors) and not officers.count_missing_votes(officers.directors, ())
        if (board / "account.json").exists() or not has_directors:
            return read_council(board).policy
    if officers.count_missing_votes(officers.list_voters(()), ()):
        raise _refused(_("too few directors are in office to ratify it."))
    return make_directors_policy(state, officers)


def list_signing_keys(restart: Restart, board: Path) -> list[str]:
    """List the names of the keys in the directory `board` that a restart asks to sign.

    Raises:
        OperationError: `restart.no_key`.
    """
    policy, ring = read_policy(restart.policy), Keyring(board / "keys")
    asked = _list_asked(policy) if compute_address(restart.policy) == restart.council else []
    keys = {name: ring.entry(name).public_key for name in ring.names()}
    names = [name for name, key in keys.items() if key in asked or find_account(board, key) in asked]
    if not names:
        raise OperationError(
            "restart.no_key",
            _("Nothing was signed: none of the keys here belongs to the board named in the restart."),
            _(
                "{count} of the {size} keys are in {path}.",
                count=0,
                size=len(policy.leaves),
                path=board / "keys",
            ),
            _("specify the directory with the board's keys: --board DIR"),
        )
    return names


def _list_asked(policy: Policy) -> list[bytes]:
    """List the keys and the accounts that the policy of a restart names."""
    return [
        *policies.list_keys(policy),
        *[one.address for one in policy.leaves if isinstance(one, AccountLeaf)],
    ]


def sign_restart(restart: Restart, secrets: Iterable[crypto.SecretKey]) -> Restart:
    """Return a restart with the signatures of these keys added to those that it has."""
    digest = restart.compute_digest()
    signed = dict(restart.signatures) | {secret.public_key: crypto.sign(secret, digest) for secret in secrets}
    return replace(restart, signatures=tuple(sorted(signed.items())))


def apply_restart(config: Config, restart: Restart, accept: str) -> None:
    """Restart the chain on a stopped node, if the record has the hash that its operator accepted.

    Raises:
        OperationError: `restart.refused`, or the node is running.
    """
    if accept.removeprefix("0x") != restart.record.compute_hash().hex():
        raise _refused(_("its hash differs from the one that you accepted."))
    store = open_store(config)
    try:
        check_fits(restart, store)
        store.restart(restart.record)
    finally:
        store.close()
    record = restart.record
    get_logger("restart").critical("chain.restarted", height=record.first_height - 1, hash=accept)


def check_fits(restart: Restart, store: Store) -> None:
    """Check that a restart stands on the newest block of a store, and that the council of its state signed.

    The certificate in it is not looked at: header and state must be those that this node certified itself.

    Raises:
        OperationError: `restart.refused`.
    """
    head, header = store.head(), restart.header
    if header.genesis_hash != store.genesis().compute_hash():
        raise _refused(_("it belongs to a different chain."))
    newest = head.height, head.block_id, head.state_root
    if newest != (header.height, header.compute_id(), header.state_root):
        raise _refused(
            _(
                "it is based on block {height:,}, which does not match the latest block here (height "
                "{head:,}).",
                height=header.height,
                head=head.height,
            )
        )
    try:
        check_restart(header, store.epoch_at(head.height + 1), restart.record)
        check_signatures(restart)
        with store.view() as rows:
            if not is_ratified(View(rows), restart):
                raise _refused(_("it was not signed by the board."))
    except Rejected as refusal:
        raise _refused(SENTENCE(text=as_message(refusal.detail))) from refusal


def find_promises(config: Config, store: Store) -> list[Message]:
    """Say what this node promised above its newest certified block: such a block may be final elsewhere."""
    head, data, genesis_hash = store.head(), store.load_safety(), store.genesis().compute_hash()
    found = []
    try:
        safety = None
        if data is not None:
            safety = decode_safety(
                data, lambda raw: decode_block(raw, lambda one: decode_signed(one, genesis_hash))
            )
    except Rejected as refusal:
        found.append(
            _("this node's record of its consensus votes cannot be read ({detail}).", detail=refusal.detail)
        )
    if safety is not None and (safety.epoch, safety.height) > (head.epoch, head.height):
        block = safety.accepted if isinstance(safety, RaftSafety) else safety.block
        if block is not None:
            found.append(
                _(
                    "this node accepted block {height:,} 0x{block} but has no certificate for it.",
                    height=block.height,
                    block=block.id.hex(),
                )
            )
    found += _find_votes(config, head.height)
    if found:
        found.append(
            _(
                "a later block may already be final and acknowledged: look for it on every other node and "
                "disk first."
            )
        )
    return found


def read_restart(file: Path) -> Restart:
    """Read a restart record.

    Raises:
        OperationError: `restart.unreadable`.
    """
    try:
        with file.open("rb") as opened:
            restart = decode_restart(opened.read(RESTART_BYTES_MAX + 1))
        read_policy(restart.policy)
    except (OSError, Rejected) as failure:
        raise OperationError(
            "restart.unreadable",
            _("{file} is not a restart file.", file=file),
            SENTENCE(text=as_message(failure)),
            _("ask for the file again; its hash was published"),
        ) from failure
    return restart


def describe_restart(restart: Restart) -> dict[str, Any]:
    """Say what a restart says and who signed it, by the policy in the file; the state has the last word."""
    header, record, digest = restart.header, restart.record, restart.compute_digest()
    policy = policies.read_policy(restart.policy)
    asked = _list_asked(policy)
    sound = {key for key, signature in restart.signatures if crypto.verify(key, digest, signature)}
    accounts = {address_of_key(key) for key in sound}
    is_met = policies.is_met(policy, sound, accounts, lambda role: False)
    signed = {*sound, *accounts}.intersection(asked)
    return {
        "hash": "0x" + record.compute_hash().hex(),
        "height": header.height,
        "block": "0x" + header.compute_id().hex(),
        "stateRoot": "0x" + header.state_root.hex(),
        "epoch": record.number,
        "protocol": record.engine.name.lower(),
        "validators": [validator.operator for validator in record.validators],
        "threshold": policy.threshold,
        "signed": [one.hex() for one in asked if one in signed],
        "missing": [one.hex() for one in asked if one not in signed],
        "unsound": [key.hex() for key, _ in restart.signatures if not signed & {key, address_of_key(key)}],
        "ratified": is_met,
    }


def _find_votes(config: Config, newest: int) -> list[Message]:
    """Say which keys of this node voted above a height."""

    found = []
    votes = SignKind.ACK, SignKind.PREVOTE, SignKind.PRECOMMIT
    for key in OwnKeys(config, lambda: None).list():
        try:
            __, height = load_newest_height(key.guard, *votes)
        except OperationError as failure:
            found.append(
                _("it is not known what key {name} has signed: {why}", name=key.name, why=failure.why)
            )
            continue
        if height > newest:
            found.append(
                _(
                    "key {name} voted at height {height:,}; the latest certified block is {newest:,}.",
                    name=key.name,
                    height=height,
                    newest=newest,
                )
            )
    return found


def _refused(why: Message) -> OperationError:
    return OperationError(
        "restart.refused",
        _("Nothing was done: this restart does not match the chain on this node."),
        why,
        _("compare the latest block on every remaining node, and propose the restart from the highest"),
    )
