"""Whether a backup and today's board could restart the co-op, for `coopd check` and `coopd backup verify`.

The board of a backup's last block ratifies a restart from it, with the keys of that day.
"""

from contextlib import closing

from node.cli.operator.finding import Finding, fine, warn
from node.client.restart_file import could_ratify
from node.common.config import Config
from node.common.i18n.message import _
from node.daemon.admin.ratification import choose_policy
from node.store.backup.last_backup import load_last_backup
from node.store.store import Store
from protocol import codec
from protocol.codec import Value
from protocol.contracts.policies import POLICY_BYTES_MAX, read_policy
from protocol.vm.view import View


def read_signers(store: Store, height: int | None = None) -> bytes:
    """Return, encoded, who ratifies a restart after a block; empty if its state is not kept.

    Args:
        height: None for the newest block.
    """
    with store.view() if height is None else store.view_at(height) as state:
        return b"" if state is None else codec.encode(choose_policy(View(state), None))


def judge_restart(config: Config, height: int, signers: bytes | None = None) -> Finding:
    """Compare the signers of a backup with those of this node's ledger, if it has one.

    Args:
        signers: as `read_signers` gave them for the backup; by default, what its run noted on this node.
    """
    last = load_last_backup(config)
    signers = signers or (last.signers if last is not None and last.height == height else None)
    if not signers:
        return warn(
            "restart",
            _("It is not known whether the board could restart the co-op from this backup."),
            _("this node has no note of who was in office at block {height:,}.", height=height),
            _("run: coopd backup verify --books FOLDER"),
        )
    then = _decode(signers)
    what = _("This backup and today's board could not bring the co-op back.")
    if then is None:
        why = _("at block {height:,}, too few directors and officers could sign.", height=height)
        return warn("restart", what, why, _("elect a board, or give its directors keys; then back up again"))
    if not config.store_path.exists():
        text = _(
            "The board of block {height:,} can restart the co-op from this backup, with its keys of then."
        )
        return fine("restart", text(height=height))
    with closing(Store.open(config.store_path, readonly=True)) as store:
        today = _decode(read_signers(store))
    if today is None or not could_ratify(read_policy(today), read_policy(then)):
        why = _("too few of those who could sign at block {height:,} still hold their office and their keys.")
        return warn("restart", what, why(height=height), _("run the backup again: coopd backup run FOLDER"))
    return fine("restart", _("Today's board could restart the co-op from this backup."))


def _decode(signers: bytes) -> Value:
    return codec.decode(signers, POLICY_BYTES_MAX)
