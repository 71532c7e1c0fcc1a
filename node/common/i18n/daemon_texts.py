"""Warnings and refusals that the daemon sends to the gateway and to commands."""

from typing import Final

from node.common.i18n.message import _

ALREADY_RECEIVED: Final = _("this transaction was already received")
BACKUP_OLD: Final = _("the last backup is {age:,} days old: coopd backup run FOLDER")
BAD_SIGNATURE: Final = _("a signature is invalid")
BAD_SIGNATURE_IN_BLOCK: Final = _("block contains a transaction with an invalid signature")
BLOCKS_DAMAGED: Final = _("{damaged} stored blocks are damaged and are being fetched again: check the disk")
CATCHING_UP: Final = _("catching up: {height} of {target}")
CLOCK_MOVED: Final = _("the clock has been moved forward by {offset_ms:,} s")
CLOCK_DIFFERS: Final = _("the clock of {name} shows {theirs}, but this machine's clock shows {own}")
CLOCK_DISPUTED: Final = _(
    "this node makes no blocks, because its clock shows {own} and that of {name} shows {theirs}: set the "
    "wrong clock, or confirm this one with `coopd clock confirm`"
)
CLOCK_IMPLAUSIBLE: Final = _(
    "this node makes no blocks, because its clock shows {own}, long after the newest block of {block}: set "
    "the clock, or confirm it with `coopd clock confirm`"
)
CLOCK_OUTVOTED: Final = _(
    "this machine's clock shows {own}, but the validators agree on {agreed}: set the clock with "
    "`timedatectl set-ntp true`"
)
LEDGER_AHEAD: Final = _(
    "the newest block is dated {block}, but the time is {now}: either the clock is slow, or the ledger has a "
    "wrong date"
)
DATABASE_FILLING: Final = _(
    "the database has reached {percent} % of its limit of {limit:,} GiB, at which this node stops: raise "
    "database_limit_gib in coopd.toml and restart the node"
)
STATE_TREE_FILLING: Final = _(
    "the state has {keys:,} records, and its tree was sized for {capacity:,}: the chain keeps working, but "
    "check that this machine has enough memory"
)
DISK_FILLING: Final = _(
    "{free:,} MiB of disk space are free: below {least} MiB this node stops writing and voting"
)
DISK_FULL: Final = _("the disk is almost full: this node has stopped writing and voting")
FETCHING_SNAPSHOT: Final = _("fetching a snapshot: {done:,} of {total:,} chunks")
HEAD_OLD: Final = _(
    "this node has had no block for {minutes:,} minutes: check its links, its clock and the validators"
)
HEIGHT_UNKNOWN: Final = _("no peer has reported the height of the chain yet")
HISTORY_DAMAGED: Final = _(
    "{faults} records of stored history are damaged: check the disk, then run `coopd rejoin`"
)
KEY_NOT_USABLE: Final = _(
    "the consensus key that it names is missing, cannot sign, was replaced or was never declared ready"
)
LIST_DIFFERS: Final = _(
    "{name} has calculated a different allocation for distribution plan {plan}: its journal differs from "
    "that of the other nodes"
)
LIST_FAILED: Final = _(
    "the allocation for distribution plan {plan} could not be calculated on this node: see `list.not_made` "
    "in the log"
)
JOBS_LATE: Final = _(
    "{shown} scheduled jobs are overdue, the oldest by {seconds:,} s: jobs_block_gas may be too small"
)
KEYS_UNREADABLE: Final = _("the consensus keys of this node cannot be read: {why}")
KEY_ABSENT: Final = _("its consensus key is not on this machine")
KEY_ELSEWHERE: Final = _(
    "block {height:,} has a signature by this key that this node did not make: the key is in use elsewhere, "
    "or its signing state was rolled back"
)
LISTENING_FOR_KEY: Final = _("it is checking whether its key is in use elsewhere")
NEXT_KEY_ABSENT: Final = _(
    "epoch {epoch} specifies consensus key {key} for this node, but that key is not on this machine: move it "
    "here, or run coopd validator rotate"
)
NOT_SIGNING: Final = _("this validator is not signing: {why}")
NO_BACKUP: Final = _("this node has never backed up the books: coopd backup run FOLDER")
NO_CONTROLS: Final = _(
    "internal control is not running, so one director can act for the whole board: coopd contract upgrades"
)
NO_LEADER: Final = _("no leader is known: the chain cannot make progress")
NO_LINK: Final = _("no connection to {names}: {why}")
NO_PEER: Final = _(
    "no peer is connected: the other operators must add this node's key card with coopd peers add"
)
NO_QUORUM: Final = _(
    "{parts} of {count} validators are online, but {quorum} are needed: the chain cannot make progress"
)
NO_SIGNING_RECORD: Final = _(
    "this key has no signing state, so the node follows the chain without signing: give the validator a new "
    "key (coopd validator rotate); or, if no other copy of the key is in use anywhere, run: coopd keys adopt "
    "--after HEIGHT"
)
ONLY_KEY_UNRECORDED: Final = _(
    "this key has no signing state; once the old machine is retired, stop this node and run: coopd keys "
    "adopt --after {height}"
)
PEER_NEWER: Final = _("it runs {theirs} and this node runs {ours}: upgrade this node")
PEER_OLDER: Final = _("it runs {theirs} and this node runs {ours}: upgrade that node")
RESTART_UNKNOWN: Final = _(
    "peers report that the chain was restarted manually after block {height:,}; this node has not accepted "
    "the restart: 0x{found}"
)
SEQUENCE_TAKEN: Final = _("sequence {sequence} of lane {lane} is already pending")
READINESS_EXPIRED: Final = _(
    "a proposed change of validators will fail unless {name} is ready: its operator must start the node, or "
    "run coopd validator ready"
)
READINESS_NOT_RENEWED: Final = _(
    "a proposed change of validators names this node, which cannot declare itself ready ({why}): coopd "
    "validator ready"
)
STILL_CATCHING_UP: Final = _("it is still catching up")
STRANDED: Final = _("no peer has block {height:,}, which this node needs next: run `coopd rejoin`")
VALIDATOR_UNLINKED: Final = _(
    "no connection to the validator {name} for {minutes:,} minutes: if its node is running, one of the two "
    "nodes needs an open port, or both need a VPN"
)
VALIDATOR_UNSEEN: Final = _("waiting for {name} (not seen yet)")
VERSION_ABSENT: Final = _(
    "contract {contract} runs version {version} from block {first_height:,} onwards, and this node does not "
    "have that exact version: install it, or the node will stop at that block"
)
VOTE_RECORD_LOST: Final = _(
    "it voted at height {sign_from:,} and lost the record of that vote, so it will only sign above that "
    "height"
)
TOO_MANY_FAULTS: Final = _(
    "too many transactions of this account have met an internal error: try again in {seconds} s"
)
WORK_STALLED: Final = _("{what}: coopd jobs")
PROPOSAL_FAILED: Final = _("{what}: {command}")
