"""Decide whether a node may replace its database with that of its peers, and set the old one aside.

Nothing is changed until a peer has reported at least this node's height. The old database is kept until the
new one has passed it (`store/previous_database.py`).
"""

from contextlib import suppress
from typing import TYPE_CHECKING, NamedTuple

from node.common.config import Config
from node.common.errors import OperationError
from node.common.failure import Failure
from node.common.i18n.message import _, join_messages
from node.common.i18n.shared_messages import NOBODY
from node.daemon.consensus.signer import SignKind, load_newest_height
from node.store.environment import locked
from node.store.previous_database import PreviousDatabase, set_aside
from node.store.store import Store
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


def set_database_aside(config: Config, own: Own, *, wants_all_blocks: bool) -> None:
    """Move the database out of the way, so that the node fetches the chain when it next starts.

    Raises:
        OperationError: `store.locked`: the node is running.
    """
    with locked(config.store_path):
        set_aside(config.store_path, PreviousDatabase(own.height, wants_all_blocks))


def _find_signed_height(config: Config) -> Height:
    """Return the height that a node had when it voted last; 0 when it never did, or nobody knows."""
    voted = 0
    for guard in (config.guard_path, *config.consensus_path.glob("*.sign_state")):
        with suppress(OperationError):
            kinds = SignKind.PREVOTE, SignKind.PRECOMMIT, SignKind.ACK
            voted = max(voted, load_newest_height(guard, *kinds)[1])
    return Height(max(0, voted - 1))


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
