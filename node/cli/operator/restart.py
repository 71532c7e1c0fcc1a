"""`coopd consensus restart`: go on when a quorum is lost for good, on stopped nodes, by the council's word.

It works on a data folder without any network; the database's lock shows that the node is stopped. What a
restart may say is `protocol/chain/restart.py`; whether the council ratified it is asked of the state of the
last block. The file goes from one member of the council to the next, and each adds what can be signed there.
A node that comes to that block later crosses by itself once its operator accepts the hash
(`chain_restart.py`).
"""

from dataclasses import replace
from pathlib import Path
from typing import Annotated, Any, Final, Literal

from cyclopts import App, Parameter

from node.cli.session import session, tr
from node.client.board import read_council
from node.common.config import Config, load
from node.common.errors import OperationError
from node.common.files import write_whole
from node.common.i18n.columns import pad
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import SENTENCE
from node.common.i18n.translation import as_message
from node.common.log import get_logger
from node.store.bootstrap import open_store
from node.store.store import Store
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
from protocol.consensus.safety import RaftSafety, decode_safety
from protocol.contracts import auth, policies
from protocol.contracts.policies import read_policy
from protocol.contracts.registry.records import COUNCIL
from protocol.errors import Rejected
from protocol.vm.view import View

restart_app = App(
    name="restart",
    help="Restart the chain with the remaining validators after a quorum has been permanently lost.",
)

LABELS: Final = {
    "hash": "哈希值", "height": "高度", "block": "区块", "stateRoot": "状态根", "epoch": "届次",
    "protocol": "共识方式", "validators": "验证者", "threshold": "所需签名",
    "signed": "已签名", "missing": "未签名", "unsound": "无效签名", "ratified": "已批准",
}  # fmt: skip
"""The Chinese of what a restart says."""


@restart_app.command
def propose(
    file: Path,
    /,
    *,
    engine: Literal["raft", "bft"],
    keep: Annotated[tuple[str, ...], Parameter(negative=())],
    board: Path,
) -> None:
    """Write an unsigned restart record that follows this stopped node's latest block.

    Args:
        file: File to write the restart record to.
        engine: raft or bft.
        keep: Operator from the current epoch that continues as a validator; may be repeated.
        board: Directory of the board's account.
    """
    council, config = read_council(board), _config()
    store = open_store(config)
    try:
        head = store.head()
        header, certificate = store.header(head.height), store.certificate(head.height)
        if header is None or certificate is None:
            raise _refused(_("the chain has no certified block yet: found the co-op again."))
        previous = store.epoch_at(head.height)
        record = read_epoch(make_record(header, previous, EngineKind[engine.upper()], keep).to_value())
        if {validator.operator for validator in record.validators} != set(keep):
            raise _refused(_("an operator that is to remain is not a current validator."))
        check_restart(header, previous, record)
        promises = find_promises(config, store)
    finally:
        store.close()
    for promise in promises:
        session.terminal.note(tr("Warning: {promise}", promise=promise))
    restart = Restart(header, certificate, record, council.address, council.policy)
    file.write_bytes(restart.encode())
    _show(
        restart,
        tr(
            "Written to {file}. Compare the latest block on every remaining node: the restart must use the "
            "highest.",
            file=file,
        ),
    )


@restart_app.command
def sign(file: Path, /, *, board: Path) -> None:
    """Sign a restart record with the board's keys on this machine.

    Args:
        file: Restart record file; the signatures are added to it.
        board: Directory of the board's keys.
    """
    council, restart = read_council(board), _read(file)
    if council.address != restart.council or not council.names:
        raise OperationError(
            "restart.no_key",
            _("Nothing was signed: none of the keys here belongs to the board named in the restart."),
            _(
                "{count} of the {size} keys are in {path}.",
                count=len(council.names),
                size=council.size,
                path=board / "keys",
            ),
            _("specify the directory with the board's keys: --board DIR"),
        )
    session.terminal.note("\n".join(_lines(_describe(restart))))
    session.terminal.confirm(_("Sign only if the co-operative has decided on this restart. Sign it?"))
    signed = dict(restart.signatures)
    for name in council.names:
        sealed = council.ring.entry(name).encrypted
        secret = council.ring.load(
            name,
            session.terminal.secret(_("passphrase of {name}", name=name)) if sealed else None,
        )
        signed[secret.public_key] = crypto.sign(secret, restart.compute_digest())
    restart = replace(restart, signatures=tuple(sorted(signed.items())))
    write_whole(file, restart.encode())
    _show(
        restart,
        tr("Signed. Once it is ratified, publish the file and its hash to all members and operators."),
    )


@restart_app.command
def show(file: Path, /) -> None:
    """Show the contents of a restart record, who has signed it and whether it has enough signatures."""
    _show(_read(file), "")


@restart_app.command
def apply(file: Path, /, *, accept: str) -> None:
    """Restart the chain on this stopped node.

    Args:
        file: Restart record file.
        accept: Hash of the restart record, as published by the co-operative.
    """
    restart = _read(file)
    if accept.removeprefix("0x") != restart.record.compute_hash().hex():
        raise _refused(_("its hash differs from the one that you accepted."))
    store = open_store(_config())
    try:
        check_fits(restart, store)
        store.restart(restart.record)
    finally:
        store.close()
    record = restart.record
    get_logger("restart").critical("chain.restarted", height=record.first_height - 1, hash=accept)
    _show(
        restart,
        tr("The chain has been restarted here by social recovery. Next: coopd run"),
    )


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
        keys = tuple((0, key) for key, _ in restart.signatures)
        with store.view() as rows:
            state = View(rows)
            # What the state holds goes before: it counts as of the last block, changed keys included.
            auth.check_actors(state, (restart.council,), keys, ((0, restart.policy),))
            if not auth.holds_role(state, restart.council, COUNCIL):
                raise _refused(_("it was not signed by the board."))
    except Rejected as refusal:
        raise _refused(SENTENCE(text=as_message(refusal.detail))) from refusal


def _config() -> Config:
    return load(session.home)


def _find_votes(config: Config, newest: int) -> list[str]:
    """Say which keys of this node voted above a height."""
    from node.daemon.consensus.consensus_keys import OwnKeys
    from node.daemon.consensus.signer import SignKind, load_newest_height

    found = []
    votes = SignKind.ACK, SignKind.PREVOTE, SignKind.PRECOMMIT
    for key in OwnKeys(config, lambda: None).list():
        try:
            _, height = load_newest_height(key.guard, *votes)
        except OperationError as failure:
            found.append(
                tr("it is not known what key {name} has signed: {why}", name=key.name, why=failure.why)
            )
            continue
        if height > newest:
            found.append(
                tr(
                    "key {name} voted at height {height:,}; the latest certified block is {newest:,}.",
                    name=key.name,
                    height=height,
                    newest=newest,
                )
            )
    return found


def find_promises(config: Config, store: Store) -> list[str]:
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
            tr("this node's record of its consensus votes cannot be read ({detail}).", detail=refusal.detail)
        )
    if safety is not None and (safety.epoch, safety.height) > (head.epoch, head.height):
        block = safety.accepted if isinstance(safety, RaftSafety) else safety.block
        if block is not None:
            found.append(
                tr(
                    "this node accepted block {height:,} 0x{block} but has no certificate for it.",
                    height=block.height,
                    block=block.id.hex(),
                )
            )
    found += _find_votes(config, head.height)
    if found:
        found.append(
            tr(
                "a later block may already be final and acknowledged: look for it on every other node and "
                "disk first."
            )
        )
    return found


def _read(file: Path) -> Restart:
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


def _refused(why: Message) -> OperationError:
    return OperationError(
        "restart.refused",
        _("Nothing was done: this restart does not match the chain on this node."),
        why,
        _("compare the latest block on every remaining node, and propose the restart from the highest"),
    )


def _show(restart: Restart, then: str) -> None:
    shown = _describe(restart)
    session.terminal.show(shown, "\n".join([*_lines(shown), then]))


def _describe(restart: Restart) -> dict[str, Any]:
    """Say what a restart says and who signed it, by the first policy of the council; the state's counts."""
    header, record, digest = restart.header, restart.record, restart.compute_digest()
    policy = policies.read_policy(restart.policy)
    keys = policies.list_keys(policy)
    sound = {key for key, signature in restart.signatures if crypto.verify(key, digest, signature)}
    is_met = policies.is_met(policy, sound, frozenset(), lambda role: False)
    return {
        "hash": "0x" + record.compute_hash().hex(),
        "height": header.height,
        "block": "0x" + header.compute_id().hex(),
        "stateRoot": "0x" + header.state_root.hex(),
        "epoch": record.number,
        "protocol": record.engine.name.lower(),
        "validators": [validator.operator for validator in record.validators],
        "threshold": policy.threshold,
        "signed": [key.hex() for key in keys if key in sound],
        "missing": [key.hex() for key in keys if key not in sound],
        "unsound": [key.hex() for key, _ in restart.signatures if key not in sound or key not in keys],
        "ratified": is_met,
    }


def _lines(shown: dict[str, Any]) -> list[str]:
    return [
        f"{pad(tr(name, LABELS[name]), 11)} {' '.join(value) if isinstance(value, list) else value}"
        for name, value in shown.items()
    ]
