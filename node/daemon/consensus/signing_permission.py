"""Decide whether this validator may sign yet, and detect use of its key on another machine.

A validator only follows, and signs nothing,

1. while its double-sign guard is missing: it is unknown what the key has signed. It gets a new key by a
   change of epoch, or its operator adopts the old one.
2. while the guard knows of a vote that the safety record does not: the database was lost or set back, and
   with it the block that the vote was for. From the height of that vote on it may sign again (W5).
3. while it listens: after a start with a guard that was not written by this machine since it was started, or
   that was copied, for two heights, or for `IDLE_SECONDS` when nothing happens (W6).

A guard that never left this machine needs no listening: its lock admits one process, and a twin must have
been made by a copy, which has to listen itself. So a restart costs nothing, and a cluster whose machines were
all started anew, so that all listen, waits for `IDLE_SECONDS` once.

What it listens to is the chain: a certificate or a proposal with our signature above what the guard knows was
made by another holder of the key. That is looked for in every block, also later, and ends all signing.

*Source*: docs/internals/consensus.md#w5, #w6, #w7.
"""

import math
from collections.abc import Callable
from typing import Final

import trio

from node.common.i18n.daemon_texts import (
    KEY_ELSEWHERE,
    LISTENING_FOR_KEY,
    NO_SIGNING_RECORD,
    VOTE_RECORD_LOST,
)
from node.common.log import get_logger
from node.daemon.consensus.signer import Signer, SignKind
from node.store.store import Store
from protocol.chain.block import Header
from protocol.chain.certificate import Certificate
from protocol.chain.validators import EpochRecord
from protocol.consensus.safety import SafetyRecord
from protocol.types import Height

IDLE_SECONDS: Final = 10.0
HEIGHTS_HEARD: Final = 2
LOOK_SECONDS: Final = 0.25
BLOCKS_LOOKED_AT: Final = 64
"""Newest blocks of the database in which our signatures are looked for at the start."""

_VOTES: Final = (SignKind.PREVOTE, SignKind.PRECOMMIT, SignKind.ACK)


class SigningPermission:
    """Hold one validator back until it may sign, and listen for its key.

    Args:
        height: our head when this process began.
        is_catching_up: returns whether blocks are missing that others have: those are no news.
        release: called once, when the validator may sign.
    """

    def __init__(
        self,
        signer: Signer,
        height: Height,
        is_catching_up: Callable[[], bool],
        release: Callable[[], None],
    ) -> None:
        self._signer = signer
        self._height = height
        self._is_catching_up = is_catching_up
        self._release = release
        self._sign_from = Height(0)
        self._has_listened = signer.is_at_home
        self._heard = ""
        self._quiet_until = math.inf
        self._heights = 0
        self.is_holding = True
        self._taken = trio.Event()
        self._log = get_logger("vigil")

    @property
    def why(self) -> str:
        """Say why this validator does not sign; empty when it may."""
        if self._signer.is_mute:
            return NO_SIGNING_RECORD()
        if self._heard:
            return self._heard
        if self._height < self._sign_from:
            return VOTE_RECORD_LOST(sign_from=self._sign_from)
        if not self._has_listened:
            return LISTENING_FOR_KEY()
        return ""

    @property
    def is_below_record(self) -> bool:
        """Return whether this node stands below a height at which its key voted: its database was lost."""
        return not self._signer.is_mute and self._height < self._sign_from

    def take(self, signer: Signer) -> bool:
        """Watch over another key from now on; returns whether it is held. What held the one before back says
        nothing of this one."""
        self._signer, self._sign_from, self._heard = signer, Height(0), ""
        self._has_listened = signer.is_at_home
        self._quiet_until, self._heights = math.inf, 0
        self.is_holding = bool(self.why)
        self._taken.set()
        return self.is_holding

    def note(self, header: Header, certificate: Certificate, record: EpochRecord) -> None:
        """Take note of a block that was committed under a record."""
        self._height = header.height
        if not self._is_catching_up():
            self._heights += 1
        self._look_at(header, certificate, record)

    def begin(self, store: Store, restored: SafetyRecord | None) -> None:
        """Check the guard against the safety record, and against our signatures in the newest stored blocks:
        a guard that was set back lacks them. Afterwards `is_holding` tells how to start."""
        promised = self._signer.newest_height(*_VOTES)
        known = (restored.epoch, restored.height) if restored is not None else (0, 0)
        # A vote binds in its own epoch alone: after a restart by people a chain may be below it.
        if promised > known and promised[0] >= store.head().epoch and not self._signer.is_mute:
            self._sign_from = promised[1]
        lowest = max(store.base(), self._height - BLOCKS_LOOKED_AT)
        for height in range(lowest + 1, self._height + 1):
            header, certificate = store.header(height), store.certificate(height)
            if header is not None and certificate is not None:
                self._look_at(header, certificate, store.epoch_at(height))
        self.is_holding = bool(self.why)

    def _look_at(self, header: Header, certificate: Certificate, record: EpochRecord) -> None:
        signer, height = self._signer, header.height
        own = record.index_of(signer.public_key)
        if signer.is_mute or self._heard or own is None or height <= signer.after_height:
            return
        has_voted = own in certificate.signer_indexes()
        has_proposed = header.proposer == signer.public_key
        is_vote_known = signer.newest_height(*_VOTES)[1] >= height
        is_proposal_known = signer.newest_height(SignKind.PROPOSAL)[1] >= height
        if (has_voted and not is_vote_known) or (has_proposed and not is_proposal_known):
            self._heard = KEY_ELSEWHERE(height=height)
            signer.silence(self._heard)
            self._log.critical("key.elsewhere", height=height, why=self._heard)

    async def watch(self) -> None:
        """Hold every key back until it may sign; for ever."""
        while True:
            self._taken = trio.Event()
            await self.run()
            await self._taken.wait()

    async def run(self) -> None:
        """Release the validator when it may sign."""
        if self.is_holding:
            self._log.warning("validator.held", why=self.why)
        while self.is_holding and not self._signer.is_mute and not self._heard:
            self._listen(trio.current_time())
            if not self.why:
                self._signer.settle()
                self.is_holding = False
                self._log.info("validator.released", height=self._height)
                self._release()
                return
            await trio.sleep(LOOK_SECONDS)

    def _listen(self, now: float) -> None:
        if self._is_catching_up():
            self._quiet_until, self._heights = math.inf, 0
        elif self._quiet_until == math.inf:
            self._quiet_until = now + IDLE_SECONDS
        elif now >= self._quiet_until or self._heights >= HEIGHTS_HEARD:
            self._has_listened = True
