"""The ways in which a node of a development chain can be made to misbehave; `byzantine.py` does it."""

from pathlib import Path
from typing import Final, Literal, TypeAlias, get_args

from node.common.config import Config
from node.common.errors import OperationError
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NAME_ONE
from protocol.chain.genesis import decode_genesis

Misbehaviour: TypeAlias = Literal["equivocate", "lie", "silent", "snapshot", "junk"]
"""
equivocate   signs two versions of each vote and proposal, past the guard against double signing
lie          sends wrong state roots, votes for blocks that nobody made, forged certificates and evidence
silent       sends nothing
snapshot     offers snapshots of a state that no block has
junk         floods its peers with transactions whose signatures are forged
"""

_UNCHANGED: Final = _("The node was not changed.")


def check_misbehaviour(home: Path, kind: str) -> None:
    """Check that the node in a directory may misbehave in this way.

    Raises:
        OperationError: localnet.misbehaviour, localnet.not_development.
    """
    if kind not in get_args(Misbehaviour):
        kinds = ", ".join(get_args(Misbehaviour))
        why = _("the kinds of misbehaviour are: {kinds}.", kinds=kinds)
        raise OperationError("localnet.misbehaviour", _UNCHANGED, why, NAME_ONE)
    genesis = decode_genesis(Config(home).genesis_path.read_bytes())
    if not genesis.is_dev:
        raise OperationError(
            "localnet.not_development",
            _UNCHANGED,
            _(
                "{name} is a real co-op, and only a node of a development chain can misbehave.",
                name=genesis.name,
            ),
            _("try it on a local cluster: coopd localnet up --bft"),
        )
