"""Restart a chain whose quorum is permanently lost, on stopped nodes and with the board's signatures.

This works on a data directory without any network; the database's lock shows that the node is stopped.
`protocol/chain/restart.py` defines a valid record, and the state of the last block decides whether the board
ratified it. The file passes from one board member to the next, and each adds their signatures. A node that
reaches that block later crosses it once its operator accepts the hash (`chain_restart.py`).
"""

from pathlib import Path

from node.client.board import read_council
from node.client.founders import FOUNDERS_FILE
from node.common.config import Config
from node.common.config_editor import edit_settings
from node.common.errors import OperationError
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import SENTENCE
from node.common.i18n.translation import as_message
from node.common.log import get_logger
from node.daemon.admin.ratification import choose_policy, is_ratified
from node.daemon.consensus.consensus_keys import OwnKeys
from node.daemon.consensus.signer import SignKind, load_newest_height
from node.store.bootstrap import open_store
from node.store.store import Store
from protocol.chain.block import decode_block
from protocol.chain.restart import (
    Restart,
    check_restart,
    check_signatures,
    make_record,
)
from protocol.chain.transaction import decode_signed
from protocol.chain.validators import EngineKind, read_epoch
from protocol.codec import Value
from protocol.consensus.safety import RaftSafety, decode_safety
from protocol.contracts.policies import compute_address
from protocol.errors import Rejected
from protocol.vm.view import View


def propose_restart(
    board: Path, config: Config, engine: EngineKind, keep: tuple[str, ...]
) -> tuple[Restart, list[Message]]:
    """Return an unsigned restart after this node's latest block, and the warnings of `find_promises`.

    Args:
        board: the directory of the board's account, which is needed only if it has never signed.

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
            policy = choose_policy(View(rows), _read_first_policy(board))
        if policy is None:
            raise _not_ratified(_("too few directors and officers are in office to ratify it."))
    finally:
        store.close()
    return Restart(header, certificate, record, compute_address(policy), policy), promises


def _read_first_policy(board: Path) -> Value:
    has_account = any((board / name).exists() for name in ("account.json", FOUNDERS_FILE))
    return read_council(board).policy if has_account else None


def apply_restart(config: Config, restart: Restart, accept: str) -> None:
    """Restart the chain on a stopped node, if the record has the hash that its operator accepted.

    The hash is saved in `accepted_restarts`, which the node's backups and snapshots need from then on.

    Raises:
        OperationError: `restart.refused`, or the node is running.
    """
    record_hash = restart.record.compute_hash()
    if accept.strip().lower().removeprefix("0x") != record_hash.hex():
        raise _refused(_("its hash differs from the one that you accepted."))
    store = open_store(config)
    try:
        check_fits(restart, store)
        if record_hash not in config.restarts:
            accepted = [*config.accepted_restarts, "0x" + record_hash.hex()]
            edit_settings(config.home, {"accepted_restarts": accepted})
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
                raise _not_ratified(_("it was not signed by the board."))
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


def _not_ratified(why: Message) -> OperationError:
    return OperationError(
        "restart.refused",
        _("Nothing was done: this restart is not ratified."),
        why,
        _(
            "more than half of those who sit on the board as of the last block must run: coop board "
            "sign-restart FILE"
        ),
    )
