"""Keep this node's readiness current while a proposal or a request names one of its consensus keys.

A declaration lasts for days and a vote for weeks, and the change fails if any has expired when it runs. A
declaration only says that the node could take part; the members or the board still decide.
"""

from collections.abc import Callable, Iterator
from typing import Final, NamedTuple

import trio

from node.client.instructions import list_calls, unwrap
from node.common.clock import Clock
from node.common.errors import OperationError
from node.common.i18n.daemon_texts import (
    KEY_NOT_USABLE,
    READINESS_EXPIRED,
    READINESS_NOT_RENEWED,
    STILL_CATCHING_UP,
)
from node.common.log import get_logger
from node.daemon.admin.readiness import make_declaration
from node.daemon.consensus.consensus_keys import OwnKey, OwnKeys
from node.daemon.mempool.intake import Intake
from node.daemon.mempool.own_transactions import EXPIRY_SECONDS, sign_as_node
from node.daemon.monitoring.after_block import LOOK_SECONDS
from node.store.executor import Executor
from protocol.chain.transaction import SignedTransaction
from protocol.codec import Value
from protocol.contracts import auth
from protocol.contracts.controls import records as controls
from protocol.contracts.multisig import records as multisig
from protocol.contracts.parameters import READY_BLOCKS, get_value
from protocol.contracts.registry import epochs
from protocol.contracts.registry.records import COUNCIL, READY, Ready
from protocol.contracts.registry.records import ID as REGISTRY_ID
from protocol.contracts.stored import load_program
from protocol.contracts.voting import records as voting
from protocol.crypto import SecretKey, is_public_key
from protocol.vm.view import View

DECLARATION_GAS: Final = 15_000
"""Above what one declaration takes with its signature."""


class Named(NamedTuple):
    """A consensus key that an undecided change names.

    Args:
        declared: its last declaration.
        blocks_left: for which that still counts.
        is_due: half of its time has passed.
    """

    key: bytes
    declared: Ready | None
    blocks_left: int
    is_due: bool


class ReadinessRenewer:
    """Declare and renew for one node, and warn of every validator whose declaration has expired."""

    def __init__(self, executor: Executor, keys: OwnKeys, node_key: SecretKey, operator: str) -> None:
        self._executor, self._keys, self._node_key, self._operator = executor, keys, node_key, operator
        self._proposals: dict[int, tuple[bytes, ...]] = {}
        self._refusal = ""
        self._log = get_logger("readiness")
        self.warnings: tuple[str, ...] = ()

    async def run(self, intake: Intake, clock: Clock, is_behind: Callable[[], bool]) -> None:
        """Look after each block, and send a declaration when one is due; forever."""
        seen, retry_at = -1, 0
        while True:
            await trio.sleep(LOOK_SECONDS)
            now, height = self._executor.compute_now(clock.wall_ms()), self._executor.head.height
            if height == seen and not 0 < retry_at < now:
                continue
            seen, retry_at = height, retry_at if now <= retry_at else 0
            due = await trio.to_thread.run_sync(self.look)
            if not due:
                self._refusal, retry_at = "", 0
            elif is_behind():
                self._refusal, seen = STILL_CATCHING_UP(), -1
            elif not retry_at:
                retry_at, seen = await self._declare(intake, due, now), -1

    async def _declare(self, intake: Intake, keys: list[OwnKey], now: int) -> int:
        """Send declarations; returns the time until which they may still be committed."""
        try:
            signed = await trio.to_thread.run_sync(self.sign, keys, now)
        except OperationError as failure:
            self._refusal = failure.why
            return now + EXPIRY_SECONDS
        (outcome,) = await intake.submit([signed.raw])
        self._refusal = "" if outcome.refusal is None else str(outcome.refusal)
        if not self._refusal:
            self._log.info("readiness.declared")
        return signed.tx.valid_until

    def look(self) -> list[OwnKey]:
        """Update the warnings, and return this node's keys whose declaration is due."""
        with self._executor.queries() as head:
            named = self._list_named(View(head.state), head.time)
        try:
            held = {bytes(key.public_key): key for key in self._keys.list()} if named else {}
        except OperationError:
            held = {}  # `UpcomingChanges` warns of that.
        due, warnings = [], []
        validators = {bytes(one.consensus_key): one for one in self._executor.record.validators}
        for one in named:
            key, owner = held.get(one.key), validators.get(one.key) or one.declared
            is_own = key is not None or (owner is not None and owner.node_key == self._node_key.public_key)
            if one.is_due and key is not None and self._may_declare(key, one):
                due.append(key)
                warnings += [READINESS_NOT_RENEWED(why=self._refusal)] if self._refusal else []
            elif one.is_due and is_own:
                warnings.append(READINESS_NOT_RENEWED(why=KEY_NOT_USABLE()))
            elif not one.blocks_left and one.key in validators:
                warnings.append(READINESS_EXPIRED(name=validators[one.key].operator))
        for warning in warnings:
            if warning not in self.warnings:
                self._log.warning("readiness.missing", why=warning)
        self.warnings = tuple(warnings)
        return due

    def _may_declare(self, key: OwnKey, named: Named) -> bool:
        """Return whether a key may be declared without its operator.

        A key that was replaced may have been stolen, and a node outside the epoch must have asked to join.
        """
        record = self._executor.record
        if not key.may_sign or record.index_of(key.public_key) is not None:
            return key.may_sign
        is_validator = any(one.node_key == self._node_key.public_key for one in record.validators)
        return named.declared is not None and (key.is_fresh or not is_validator)

    def sign(self, keys: list[OwnKey], now: int) -> SignedTransaction:
        """Sign the declarations of keys, as of the head.

        Raises:
            OperationError: a key cannot be opened.
        """
        record, height = self._executor.record, self._executor.head.height
        names = {one.node_key: one.operator for one in record.validators}
        operator = names.get(self._node_key.public_key, self._operator)
        calls = [make_declaration(self._node_key, self._keys.load(key), operator, height) for key in keys]
        return sign_as_node(
            self._executor.rules, self._node_key, tuple(calls), DECLARATION_GAS * len(calls), now
        )

    def _list_named(self, view: View, now: int) -> list[Named]:
        states = (voting.ProposalState.OPEN, voting.ProposalState.PASSED)
        numbers = [
            n for state in states for _, n in voting.PROPOSALS.scan_index(view, voting.BY_STATE, state)
        ]
        # A proposal's program never changes, and there may be many, so each is read once.
        self._proposals = {
            n: self._proposals[n]
            if n in self._proposals
            else _list_keys(load_program(view, voting.PROGRAMS, n))
            for n in numbers
        }
        keys = [key for named in self._proposals.values() for key in named]
        keys += [key for program in _list_board_programs(view, now) for key in _list_keys(program)]
        lasts, named = get_value(view, READY_BLOCKS), []
        for key in dict.fromkeys(keys):
            row = READY.peek(view, READY.key(key))
            left = 0 if row is None else max(0, row.synced_height + lasts - self._executor.head.height)
            named.append(Named(key, row, left, is_due=left <= lasts // 2))
        return named


def _list_board_programs(view: View, now: int) -> Iterator[bytes]:
    """List the programs of open requests, and those that wait for the signers of the council's account."""
    for key, request in controls.REQUESTS.scan(view):
        if now < request.expires:
            yield load_program(view, controls.PROGRAMS, controls.REQUESTS.parts(key)[0])
    for account, role in [auth.ROLES.parts(key) for key, _ in auth.ROLES.scan(view)]:
        numbers = multisig.PENDINGS.scan_index(view, multisig.BY_ACCOUNT, account) if role == COUNCIL else ()
        for _, number in numbers:
            pending = multisig.PENDINGS.peek(view, multisig.PENDINGS.key(number))
            if pending is not None and now <= pending.expires:
                yield load_program(view, multisig.PROGRAMS, number)


def _list_keys(program: bytes) -> tuple[bytes, ...]:
    """List the consensus keys that the changes of epoch in a stored program name."""
    keys: list[Value] = []
    for call in list_calls(program) if program else ():
        match call:
            case (contract, epochs.propose.id, _, (_, named, *_)) | (
                contract,
                epochs.return_to_raft.id,
                _,
                (named, *_),
            ):
                if contract == REGISTRY_ID and isinstance(listed := unwrap(named), tuple):
                    keys += listed
    return tuple([key for key in keys if isinstance(key, bytes) and is_public_key(key)])
