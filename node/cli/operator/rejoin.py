"""`coopd rejoin`: give up the database of a node, and fetch the chain again from its peers.

Nothing is touched before a peer has said that it is at least as far; what is here is kept beside until the
new database has passed it (`store/previous_database.py`).
"""

import os
import sys
from contextlib import suppress
from typing import TYPE_CHECKING, NamedTuple

from node.cli.operator.target_node import read_passphrase
from node.cli.session import session, tr
from node.common.config import NODE_KEY, Config, load
from node.common.errors import OperationError
from node.common.failure import Failure
from node.common.i18n.message import _, join_messages
from node.common.i18n.shared_messages import NOBODY
from node.daemon.consensus.signer import SignKind, load_newest_height
from node.store.bootstrap import load_genesis
from node.store.environment import locked
from node.store.previous_database import PreviousDatabase, former_path, set_aside
from node.store.store import Store
from node.wallet.keyring import Keyring
from protocol.errors import Rejected
from protocol.types import Height

if TYPE_CHECKING:
    from node.daemon.sync.peer_heights import PeerAnswer


class Own(NamedTuple):
    """What this node has of the chain.

    Args:
        height: of its newest block; where that cannot be read, of what it must have had when it voted last.
        is_there: it has a database, readable or not.
        is_whole: that has every block, or nobody can read whether it has.
    """

    height: Height
    is_there: bool
    is_whole: bool


def rejoin(*, from_snapshot: bool = False, accept_loss: bool = False) -> None:
    """Recover a node whose disk was lost or whose database is damaged: fetch all data from peers, then run.

    The keys, settings, genesis.bin and any signing state are kept. The peers are first asked for their
    heights. The old database is kept until the new one has overtaken it. If the signing state is missing, the
    node follows the chain but does not sign.

    Args:
        from_snapshot: Start from a snapshot and the blocks after it. This is fast, but the node's statements,
            exports and histories also start there.
        accept_loss: Continue even if no peer has reached this node's height. Payments in blocks that only
            this node has are lost, unless another copy is found.
    """
    config = load(session.home)
    load_genesis(config.genesis_path)
    own, answers = find_own(config), _query_peers(config)
    for answer in answers:
        session.terminal.note(_line(answer))
    lowest = find_first_block(own, answers, from_snapshot=from_snapshot, accept_loss=accept_loss)
    if lowest > 1:
        session.terminal.note(
            tr(
                "No peer has blocks below {lowest:,}, so statements from this node will start at that block.",
                lowest=lowest,
            )
        )
    _begin_anew(config, own, wants_all_blocks=lowest <= 1 and not from_snapshot)


def find_first_block(
    own: Own, answers: "tuple[PeerAnswer, ...]", *, from_snapshot: bool = False, accept_loss: bool = False
) -> int:
    """Return the height from which on peers have blocks, if a node may give up its database for theirs.

    Raises:
        Failure: something that only this node has would be lost.
    """
    able = [answer for answer in answers if answer.height is not None and answer.height >= own.height]
    if own.is_there and not able and not accept_loss:
        raise _nobody_is_as_far(own, answers)
    lowest = min([answer.lowest for answer in able or answers if answer.lowest is not None], default=1)
    if lowest > 1 and own.is_there and own.is_whole and not from_snapshot:
        raise _history_would_be_lost(lowest)
    return lowest


def find_own(config: Config) -> Own:
    """Find out how far a node is, without changing anything.

    Raises:
        OperationError: `store.locked`: it runs.
    """
    with locked(config.store_path):
        pass
    if not config.store_path.exists():
        return Own(_find_signed_height(config), is_there=False, is_whole=False)
    with suppress(OperationError, Rejected, AssertionError):
        store = Store.open(config.store_path, readonly=True)
        try:
            return Own(store.head().height, is_there=True, is_whole=not store.base())
        finally:
            store.close()
    return Own(_find_signed_height(config), is_there=True, is_whole=True)


def _find_signed_height(config: Config) -> Height:
    """Return the height that a node had when it voted last; 0 when it never did, or nobody knows."""
    voted = 0
    for guard in (config.guard_path, *config.consensus_path.glob("*.sign_state")):
        with suppress(OperationError):
            kinds = SignKind.PREVOTE, SignKind.PRECOMMIT, SignKind.ACK
            voted = max(voted, load_newest_height(guard, *kinds)[1])
    return Height(max(0, voted - 1))


def _query_peers(config: Config) -> "tuple[PeerAnswer, ...]":
    import trio

    from node.daemon.sync.peer_heights import query_peers

    node_key = Keyring(config.keys_path).load(NODE_KEY, read_passphrase(config))
    if config.peers:
        session.terminal.note(tr("Asking {count} peers for their height ...", count=len(config.peers)))
    return trio.run(query_peers, config, node_key)


def _begin_anew(config: Config, own: Own, *, wants_all_blocks: bool) -> None:
    if own.is_there:
        kept = former_path(config.store_path)
        session.terminal.confirm(
            _(
                "Fetch the chain again from the peers? This node's database, at height {height:,}, will be "
                "kept in {kept} until the new one has passed that height.",
                height=own.height,
                kept=kept,
            )
        )
    with locked(config.store_path):
        set_aside(config.store_path, PreviousDatabase(own.height, wants_all_blocks))
    if not config.guard_path.exists():
        session.terminal.note(
            tr(
                "This key has no signing state here, so the node will follow the chain without signing.\n  "
                "Do:  give the validator a new key and declare it ready (coopd validator ready) or, if no\n  "
                "     other copy of the key is in use anywhere, run: coopd keys adopt --after HEIGHT"
            )
        )
    # In the place of this process: a node forks its gateway before it loads the network.
    os.execv(sys.executable, [sys.executable, "-m", "node", "run", "--home", str(config.home)])


def _line(answer: "PeerAnswer") -> str:
    if answer.height is None:
        return tr("  {operator:<12} no answer", operator=answer.operator)
    blocks = (
        tr("blocks from {lowest:,} onwards", lowest=answer.lowest) if answer.lowest != 1 else tr("all blocks")
    )
    return tr(
        "  {operator:<12} height {height:,}, {blocks}",
        operator=answer.operator,
        height=answer.height,
        blocks=blocks,
    )


def _nobody_is_as_far(own: Own, answers: "tuple[PeerAnswer, ...]") -> Failure:
    said = join_messages(
        _("{name} no answer", name=answer.operator)
        if answer.height is None
        else _("{name} height {height:,}", name=answer.operator, height=answer.height)
        for answer in answers
    )
    return Failure(
        _("Nothing was changed: no peer has reached this node's height."),
        _(
            "this node is at height {height:,}; the peers asked were: {said}.",
            height=own.height,
            said=said or NOBODY,
        ),
        _("start the other nodes first, or restore the books from a backup: coopd backup restore"),
        "rejoin.alone",
    )


def _history_would_be_lost(lowest: int) -> Failure:
    return Failure(
        _("Nothing was changed: older entries would be lost from statements."),
        _("this node may have all blocks, but its peers have none below {lowest:,}.", lowest=lowest),
        _(
            "restore the books from a backup: coopd backup restore, or accept the shorter history: coopd "
            "rejoin --from-snapshot"
        ),
        "rejoin.shorter",
    )
