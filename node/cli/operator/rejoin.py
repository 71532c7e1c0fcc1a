"""`coopd rejoin`: give up the database of a node, and fetch the chain again from its peers."""

import os
import sys
from typing import TYPE_CHECKING

from node.cli.operator.target_node import read_passphrase
from node.cli.session import session, tr
from node.common.config import NODE_KEY, Config, load
from node.common.i18n.message import _
from node.daemon.admin.rejoin import Own, find_first_block, find_own, set_database_aside
from node.store.bootstrap import load_genesis
from node.store.previous_database import former_path
from node.wallet.keyring import Keyring

if TYPE_CHECKING:
    from node.daemon.sync.peer_heights import PeerAnswer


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
    set_database_aside(config, own, wants_all_blocks=wants_all_blocks)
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
