"""The daemon's request handlers: submissions, proofs, status, and commands of the operator."""

from collections.abc import Mapping
from dataclasses import replace
from typing import Final

import trio

from node.common.clock import SystemClock
from node.common.config import VERSION
from node.common.errors import OperationError
from node.common.i18n.message import _
from node.common.i18n.translation import detail_of
from node.common.ipc.directory_messages import AskDirectory, DirectoryState
from node.common.ipc.messages import (
    BlockState,
    Commits,
    Network,
    NodeState,
    Peers,
    PeerState,
    Proved,
    Status,
    Verdict,
)
from node.common.log import LEVELS, set_level
from node.daemon.ipc.metric_samples import take_samples
from node.daemon.monitoring.health import find_warnings, is_ready
from node.daemon.monitoring.parts import Parts
from node.daemon.net.connection import Connection
from node.daemon.net.transport import PEER_ID_BYTES, PeerId
from protocol.chain.evidence import decode_evidence
from protocol.chain.validators import EngineKind
from protocol.consensus.inputs import HandOverAsked, WorkWaiting
from protocol.errors import Code, Rejected
from protocol.types import Height

OFFSET_DIGITS_MAX: Final = 13
SETTLE_SECONDS: Final = 0.001
"""How long a proof waits for a block that is on disk to become the head in memory."""


class NodeHandlers:
    """Answer requests; implements `ipc.server.Handlers`."""

    __slots__ = ("_parts",)

    def __init__(self, parts: Parts) -> None:
        self._parts = parts

    async def submit(self, transactions: tuple[bytes, ...]) -> tuple[Verdict, ...]:
        """Take transactions into the mempool and pass them on."""
        if self._parts.driver.is_disk_low:
            return (Verdict(Code.FULL, _("the disk of this node is almost full")),) * len(transactions)
        outcomes = await self._parts.intake.submit(transactions)
        return tuple(
            Verdict(0)
            if outcome.refusal is None
            else Verdict(outcome.refusal.code, detail_of(outcome.refusal))
            for outcome in outcomes
        )

    async def prove(self, key: bytes) -> Proved:
        """Prove what a state key holds at the head.

        Value and proof are of one height: the disk was not ahead of the tree after the value was read.
        """
        executor, store = self._parts.executor, self._parts.store
        while True:
            with store.view() as state:
                value = state.get(key)
            if store.head() == executor.head:
                return Proved(executor.head.height, value, executor.tree.prove(key, value))
            await trio.sleep(SETTLE_SECONDS)

    async def accuse(self, evidence: bytes) -> None:
        """Take evidence against a validator.

        Raises:
            Rejected: it does not decode, proves no offence, is known, or there is no room.
        """
        self._parts.driver.evidence.add(decode_evidence(evidence))
        await trio.lowlevel.checkpoint()

    async def save_ballot(self, ballot: bytes) -> None:
        """Take a secret ballot into the box, and give its shares to other validators if they answer.

        Raises:
            Rejected: it would not count, or cannot be kept.
        """
        parts = self._parts
        handed = parts.ballots.add(ballot, parts.executor.compute_now(parts.agreed_clock.wall_ms()))
        if handed is not None:
            await parts.ballot_shares.share(handed)

    async def directory(self, request: AskDirectory) -> DirectoryState:
        """Copy uploads to the other directory nodes, and report the state of the member directory."""
        parts = self._parts
        operators = {PeerId(peer.node_key): peer.operator for peer in parts.config.peers}
        operators |= {PeerId(one.node_key): one.operator for one in parts.executor.record.validators}
        return await parts.directory.answer(request, {parts.links.me: parts.config.operator} | operators)

    async def admin(self, command: str, arguments: tuple[str, ...]) -> None:
        """Carry out an act of the operator.

        Raises:
            Rejected: `MALFORMED`: no such command, not on this chain, or the settings to reload are invalid.
        """
        parts = self._parts
        match command, arguments:
            case "handover", ():
                parts.driver.feed(HandOverAsked())
            case "shutdown", ():
                parts.stop()
            case "reload", ():
                try:
                    parts.reload()
                except OperationError as failure:
                    raise Rejected(Code.MALFORMED, failure.why) from None
            case "log", (level,) if level in LEVELS:
                set_level(level)
            case "check", (height,):
                parts.scrubber.check_block(_parse_height(height, parts.executor.head.height))
            case "confirm-clock", (time_ms,):
                if not parts.agreed_clock.confirm(_parse_milliseconds(time_ms)):
                    raise Rejected(Code.MALFORMED, "the clock of this node shows another time")
            case "cut", keys if parts.executor.rules.is_dev:
                parts.network.cut([_parse_peer(key) for key in keys])
            case "clock", (offset,) if parts.executor.rules.is_dev and isinstance(parts.clock, SystemClock):
                parts.clock.offset_ms = _parse_offset(offset, parts.clock.offset_ms)
                parts.builder.show_clock()
            case "expect-block", () if parts.executor.rules.is_dev:
                parts.builder.show_clock()
                parts.driver.feed(WorkWaiting())
            case _:
                raise Rejected(Code.MALFORMED, f"no command {command!r} with {len(arguments)} arguments here")
        await trio.lowlevel.checkpoint()

    def status(self) -> Status:
        """Report the status of the node."""
        parts = self._parts
        machine, head, pool = parts.driver.machine, parts.executor.head, parts.mempool.figures()
        record, leader = machine.record, machine.leader
        warnings = find_warnings(parts)
        return Status(
            parts.config.operator,
            VERSION,
            head.height,
            head.time_ms,
            parts.sync.target,
            self._role(),
            "" if leader is None else record.validators[leader].operator,
            machine.term,
            len(parts.network.peers()),
            max(len(parts.config.peers), len(record.validators) - 1),
            pool.txs,
            pool.size_bytes,
            parts.intake.oldest_ms(),
            parts.driver.last_commit_ms,
            is_ready(warnings),
            tuple(warning.text for warning in warnings),
            take_samples(parts, warnings),
            record.number,
            record.engine.name.lower(),
            parts.clock.wall_ms(),
        )

    def peers(self) -> Peers:
        """List the nodes of the roster."""
        parts = self._parts
        up = set(parts.network.peers())
        operators = {v.node_key: v.operator for v in parts.driver.machine.record.validators}
        places = {peer.node_key: peer for peer in parts.config.peers}
        known = sorted((operators.keys() | places.keys()) - {parts.links.me})
        found = []
        for key in known:
            connection = parts.links.connection_to(PeerId(key))
            state = PeerState(
                operators.get(key) or places[key].operator,
                key,
                f"{places[key].host}:{places[key].port}" if key in places else "",
                PeerId(key) in up,
            )
            if connection is not None:
                state = replace(
                    state,
                    inbound=not connection.is_dialer,
                    rtt_us=_rtt_us(connection),
                    bytes_in=connection.received_bytes,
                    bytes_out=connection.sent_bytes,
                )
            found.append(state)
        return Peers(tuple(found))

    def commits(self) -> Commits:
        """Return the commit of this node, and those that its peers have reported."""
        links = self._parts.links
        others = [(one.node_key, links.hello_of(PeerId(one.node_key)).commit) for one in self.peers().peers]
        return Commits(((links.me, links.hello.commit), *others))

    def network(self) -> Network:
        """Return what this node knows of all nodes of the roster, and who signed the last blocks."""
        parts = self._parts
        me, machine = parts.links.me, parts.driver.machine
        validators = {PeerId(one.node_key): place for place, one in enumerate(machine.record.validators)}
        own = NodeState(
            operator=parts.config.operator,
            node_key=me,
            is_self=True,
            is_connected=True,
            role=self._role(),
            program=VERSION,
            height=parts.executor.head.height,
            signed_height=parts.signatures.newest_of(me) if me in validators else 0,
            rtt_us=0,
        )
        others = [
            self._describe(PeerId(peer.node_key), peer.operator, validators)
            for peer in sorted(self.peers().peers, key=lambda peer: peer.operator)
        ]
        blocks = [
            BlockState(one.height, one.time_ms, one.transactions, one.proposer, one.signers)
            for one in parts.signatures.blocks
        ]
        return Network((own, *others), tuple(blocks))

    def _describe(self, peer: PeerId, operator: str, validators: Mapping[PeerId, int]) -> NodeState:
        parts, place = self._parts, validators.get(peer)
        connection = parts.links.connection_to(peer) if peer in parts.network.peers() else None
        role = "" if connection is None else self._role_of(place)
        height = 0 if place is None else parts.signatures.newest_of(peer)
        return NodeState(
            operator=operator,
            node_key=peer,
            is_self=False,
            is_connected=connection is not None,
            role=role,
            program="" if connection is None else parts.links.hello_of(peer).program,
            height=parts.sync.heights.get(peer, 0),
            signed_height=height,
            rtt_us=0 if connection is None else _rtt_us(connection),
        )

    def _role_of(self, place: int | None) -> str:
        """Return what another node does in the epoch that runs."""
        machine = self._parts.driver.machine
        if place is None:
            return "observer"
        if machine.record.engine is EngineKind.BFT:
            return "proposer" if place == machine.leader else "validator"
        return "leader" if place == machine.leader else "follower"

    def _role(self) -> str:
        machine = self._parts.driver.machine
        if not machine.is_validating:
            return "observer"
        is_first = machine.leader == machine.own_index
        if machine.record.engine is EngineKind.BFT:
            return "proposer" if is_first else "validator"
        if machine.leader is None:
            return "candidate"
        return "leader" if is_first else "follower"


def _rtt_us(connection: Connection) -> int:
    return round((connection.rtt_s or 0) * 1_000_000)


def _parse_milliseconds(text: str) -> int:
    if not (text.isascii() and text.isdecimal() and len(text) <= OFFSET_DIGITS_MAX):
        raise Rejected(
            Code.MALFORMED, f"milliseconds have 1 to {OFFSET_DIGITS_MAX} digits, this has {len(text)}"
        )
    return int(text)


def _parse_offset(text: str, offset_ms: int) -> int:
    """Read how far the clock shall be ahead; block times never go back, so neither does it."""
    if _parse_milliseconds(text) < offset_ms:
        raise Rejected(Code.MALFORMED, f"the clock is {offset_ms} ms ahead, and only goes forward")
    return int(text)


def _parse_height(text: str, head: Height) -> Height:
    if not (text.isascii() and text.isdecimal() and len(text) <= len(str(head)) and 1 <= int(text) <= head):
        raise Rejected(Code.MALFORMED, f"a height is from 1 to {head}")
    return Height(int(text))


def _parse_peer(text: str) -> PeerId:
    try:
        key = bytes.fromhex(text)
    except ValueError:
        key = b""
    if len(key) != PEER_ID_BYTES:
        raise Rejected(Code.MALFORMED, "a node key has 66 hexadecimal digits")
    return PeerId(key)
