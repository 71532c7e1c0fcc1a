"""Restart a chain whose quorum is permanently lost, on stopped nodes and with the board's signatures.

This works on a data directory without any network; the database's lock shows that the node is stopped.
`protocol/chain/restart.py` defines a valid record, and the state of the last block decides whether the board
ratified it. The file passes from one board member to the next, and each adds their signatures. A node that
reaches that block later crosses it once its operator accepts the hash (`chain_restart.py`).
"""

import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Final, NamedTuple

from node.client.board import read_council
from node.client.founders import FOUNDERS_FILE
from node.common.config import NODE_KEY, Config
from node.common.config_editor import edit_settings
from node.common.errors import OperationError
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import SENTENCE
from node.common.i18n.translation import as_message
from node.common.log import get_logger
from node.daemon.admin.ratification import choose_policy, is_ratified
from node.daemon.consensus.consensus_keys import OwnKey, OwnKeys
from node.daemon.consensus.signer import SignKind, load_newest_height
from node.store.bootstrap import open_store
from node.store.store import Store
from node.wallet.keyring import Keyring
from protocol.chain.block import Header, decode_block
from protocol.chain.restart import (
    SKIP_MAX,
    Restart,
    check_restart,
    check_signatures,
    make_restart,
)
from protocol.chain.transaction import decode_signed
from protocol.chain.validators import EngineKind, EpochRecord, Validator, read_epoch
from protocol.codec import Value
from protocol.consensus.safety import RaftSafety, decode_safety
from protocol.contracts.policies import compute_address
from protocol.errors import Rejected
from protocol.params import BFT_VALIDATORS_MIN
from protocol.types import PublicKey
from protocol.vm.view import View

SKIP_BASE: Final = 1_000
"""The numbers that a restart skips at once. It skips one more for each minute since its block."""


class Choice(NamedTuple):
    """What the proposer of a restart chooses.

    Args:
        keep: operators of the last block's epoch, or this node's operator.
        add: validators as their key cards name them.
        skip: None for `suggest_skip`.
    """

    engine: EngineKind
    keep: tuple[str, ...]
    add: tuple[Validator, ...] = ()
    skip: int | None = None


def propose_restart(
    board: Path, config: Config, choice: Choice, passphrase: Callable[[], str | None] = lambda: None
) -> tuple[Restart, list[Message]]:
    """Return an unsigned restart after this node's latest block, and warnings for its proposer.

    Args:
        board: the directory of the board's account, which is needed only if it has never signed.
        passphrase: of this node's keys, in case it needs a new one.

    Raises:
        OperationError: `restart.refused`, or the node is running.
    """
    store = open_store(config)
    try:
        head = store.head()
        header, certificate = store.header(head.height), store.certificate(head.height)
        if header is None or certificate is None:
            raise _refused(_("the chain has no certified block yet: found the co-op again."))
        with store.view() as rows:
            policy = choose_policy(View(rows), _read_first_policy(board))
        if policy is None:
            raise _not_ratified(_("too few directors and officers are in office to ratify it."))
        kept = [_find_kept(config, store, name, passphrase) for name in dict.fromkeys(choice.keep)]
        suggested = suggest_skip(head.time_ms, time.time_ns() // 1_000_000)
        skip = min(suggested, SKIP_MAX) if choice.skip is None else choice.skip
        record = _make_record(header, store, choice.engine, (*kept, *choice.add), skip)
        warnings = [*find_promises(config, store), *_warn_of_numbers(head.time_ms, skip, suggested)]
    finally:
        store.close()
    return Restart(header, certificate, record, compute_address(policy), policy), warnings


def suggest_skip(block_ms: int, now_ms: int) -> int:
    """Return more numbers than a counter is likely to have handed out since a block.

    It grows with time, so a second restart from the same block also passes what the first one handed out.
    """
    return SKIP_BASE + max(0, now_ms - block_ms) // 60_000


def _warn_of_numbers(block_ms: int, skip: int, suggested: int) -> Iterator[Message]:
    if block_ms > time.time() * 1_000:
        yield _("the latest block is dated later than this machine's clock. Check both before you go on.")
    if skip < suggested:
        yield _(
            "the restart skips {skip:,} numbers, where the age of the latest block suggests {suggested:,}. "
            "If more were handed out since, some will be handed out again.",
            skip=skip,
            suggested=suggested,
        )


def _make_record(
    header: Header, store: Store, engine: EngineKind, validators: tuple[Validator, ...], skip: int
) -> EpochRecord:
    if not 0 <= skip <= SKIP_MAX:
        raise _wrong_choice(_("a restart can skip 0 to {most:,} numbers.", most=SKIP_MAX))
    least = BFT_VALIDATORS_MIN if engine is EngineKind.BFT else 1
    if len(validators) < least:
        why = _("it needs at least {least} validators, and names {count}.")
        raise _wrong_choice(why(least=least, count=len(validators)))
    try:
        record = read_epoch(make_restart(header, engine, validators, skip).to_value())
        check_restart(header, store.epoch_at(header.height), record)
    except Rejected as refusal:
        raise _wrong_choice(SENTENCE(text=as_message(refusal.detail))) from refusal
    return record


def _find_kept(config: Config, store: Store, name: str, passphrase: Callable[[], str | None]) -> Validator:
    """Return a validator that goes on. This node takes a fresh key unless its present one is safe to use."""
    height = store.head().height
    previous, following = store.epoch_at(height), store.epoch_at(height + 1)
    known = next((one for one in previous.validators if one.operator == name), None)
    node_key = _find_node_key(config)
    if node_key is not None and (name == config.operator or (known and known.node_key == node_key)):
        keys = OwnKeys(config, passphrase)
        present = keys.find_in(previous)
        if present is not None and not _may_sign_in(present, previous.number + 1):
            present = None
        return Validator(name, (keys.find_fresh() or present or keys.create()).public_key, node_key)
    if known is None:
        raise _wrong_choice(_("{name} is neither a current validator nor this node.", name=name[:70]))
    if following != previous and following.index_of(known.consensus_key) is not None:
        why = _("{name} needs a new key, since its key may have signed in the epoch that is replaced.")
        raise _wrong_choice(why(name=name))
    return known


def _find_node_key(config: Config) -> PublicKey | None:
    ring = Keyring(config.keys_path)
    return ring.entry(NODE_KEY).public_key if NODE_KEY in ring.names() else None


def _may_sign_in(key: OwnKey, epoch: int) -> bool:
    """A vote names its epoch by number, so a key must never sign under two records with the same number."""
    return key.may_sign and load_newest_height(key.guard, *SignKind)[0] < epoch


def find_own_fault(config: Config, record: EpochRecord) -> Message | None:
    """Say why this node could not sign as the validator that a record names it as; None if it could."""
    node_key, key = _find_node_key(config), OwnKeys(config, lambda: None).find_in(record)
    for one in record.validators:
        if one.node_key != node_key and one.operator != config.operator:
            continue
        if one.node_key != node_key or key is None or key.public_key != one.consensus_key:
            return _("it names {name} with keys that this node does not have.", name=one.operator)
        if not _may_sign_in(key, record.number):
            return _(
                "the key of {name} has lost its signing state, or has signed in an epoch that is replaced.",
                name=one.operator,
            )
    return None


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
    if "".join(accept.split()).lower().removeprefix("0x") != record_hash.hex():
        raise _refused(_("its hash differs from the one that you accepted."))
    store = open_store(config)
    try:
        check_fits(restart, store)
        is_new = store.epoch_at(restart.record.first_height) != restart.record
        if is_new and (why := find_own_fault(config, restart.record)):
            raise _wrong_choice(why)
        if record_hash not in config.restarts:
            accepted = [*config.accepted_restarts, "0x" + record_hash.hex()]
            edit_settings(config.home, {"accepted_restarts": accepted})
        if is_new:
            store.restart(restart.record)
    finally:
        store.close()
    record = restart.record
    get_logger("restart").critical("chain.restarted", height=record.first_height - 1, hash=accept)


def check_block(restart: Restart, store: Store) -> None:
    """Check that a restart stands on the newest block of a store.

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


def check_fits(restart: Restart, store: Store) -> None:
    """Check that a restart follows the newest block of a store, and that the council of its state signed.

    Raises:
        OperationError: `restart.refused`.
    """
    check_block(restart, store)
    try:
        check_restart(restart.header, store.epoch_at(restart.header.height), restart.record)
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


def _wrong_choice(why: Message) -> OperationError:
    return OperationError(
        "restart.refused",
        _("Nothing was done: the chain could not go on with this restart."),
        why,
        _(
            "propose it again; each other validator can send a key card for --add, written with: coopd "
            "consensus restart card"
        ),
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
