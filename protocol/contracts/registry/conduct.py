"""Convictions of validators, which suspend their operators from the next epochs.

A block carries evidence that was checked (`chain/conviction.py`); here it is written down, once a validator,
epoch and kind, so that no amount of it fills the state. As long as one conviction stands, its operator can be
in no epoch that is decided: neither by that name, nor with that consensus key, nor on that node. The council
lifts what stands by a program of its own; what was done before then does not count again.

Nothing changes by itself: the epoch that runs goes on with all its validators, and a change that is decided
already happens, unless the council cancels it. Fewer validators than an engine needs is the council's to
prevent, not this file's to repair (M13).

*Source*: docs/internals/consensus.md#m13, #evidence.
"""

from typing import Annotated, Final

from protocol.chain.conviction import Conviction
from protocol.chain.evidence import Evidence, EvidenceKind
from protocol.contracts.registry.authority import council_method
from protocol.contracts.registry.errors import RegistryError
from protocol.contracts.registry.records import ID, Operator
from protocol.errors import Code, Rejected
from protocol.types import Hash32, Height, PublicKey
from protocol.vm.context import Context, QueryContext, fail
from protocol.vm.declare import query
from protocol.vm.events import EventRecord, event
from protocol.vm.keys import data_key, uint_key
from protocol.vm.kinds import Choice, Integer
from protocol.vm.records import Inline, Record, replace
from protocol.vm.tables import Table
from protocol.vm.values import After, BlockHeight, Page, Uint32, Uint63
from protocol.vm.view import View


class Offence(Choice):
    """The kinds of evidence, in the words that commands show."""

    TWO_VOTES: Final = EvidenceKind.DUPLICATE_VOTE.value
    TWO_PROPOSALS: Final = EvidenceKind.DUPLICATE_PROPOSAL.value
    STALE_GRANT: Final = EvidenceKind.STALE_GRANT.value
    FALSE_CLAIM: Final = EvidenceKind.FALSE_CLAIM.value
    AMNESIA: Final = EvidenceKind.AMNESIA.value
    TWO_CLAIMS: Final = EvidenceKind.DUPLICATE_CLAIM.value


class StoredConviction(Record):
    """What validators are convicted of, by evidence in blocks."""

    operator: Operator
    node_key: PublicKey
    height: Annotated[BlockHeight, "of the deed"]
    view: Annotated[Uint63, "term or round of the deed"]
    recorded: Annotated[BlockHeight, "block that carries the evidence"]
    evidence: Hash32
    lifted: Annotated[BlockHeight, "at which the council lifted it; 0: it stands"] = 0


class ConvictionKey(Record):
    """A validator is convicted once for each epoch and kind."""

    consensus_key: PublicKey
    epoch: Uint32
    kind: Annotated[int, Integer("kind", Offence.TWO_VOTES, Offence.TWO_CLAIMS), Offence]


class ConvictionAnswer(ConvictionKey):
    """A conviction with its key."""

    record: Inline[StoredConviction]


CONVICTIONS: Final = Table(
    ID,
    16,
    "conviction",
    (data_key("consensus_key", 33), uint_key("epoch", 32), uint_key("kind", 8)),
    StoredConviction,
)


@event(ID, 16, zh="已解除运营方{operator}的停权")
class SuspensionLifted(EventRecord):
    """An operator may be in the next epochs again."""

    operator: Operator


# --- kernel: evidence of a block


def check_news(view: View, evidence: Evidence) -> None:
    """Check that evidence says something that is not on the chain yet.

    Raises:
        Rejected: EXISTS.
    """
    row = CONVICTIONS.peek(view, _key(evidence))
    if row is not None and not (row.lifted and evidence.height > row.lifted):
        raise Rejected(
            Code.EXISTS, f"{row.operator} is convicted of {evidence.kind.name} since block {row.recorded}"
        )


def convict(view: View, height: Height, evidence: Evidence, conviction: Conviction) -> None:
    """Write down evidence of a block that was checked.

    Args:
        height: of the block.
    """
    row = StoredConviction(
        conviction.validator.operator,
        conviction.validator.node_key,
        evidence.height,
        conviction.view,
        recorded=height,
        evidence=evidence.compute_hash(),
    )
    CONVICTIONS.put(view, _key(evidence), row)


def _key(evidence: Evidence) -> bytes:
    return CONVICTIONS.key(evidence.accused, evidence.epoch, int(evidence.kind))


# --- what follows


def check_not_suspended(view: View, operator: str, consensus_key: PublicKey, node_key: PublicKey) -> None:
    """Check that nothing stands against a validator-to-be.

    Raises:
        CallFailed: SUSPENDED.
    """
    for key, row in CONVICTIONS.scan(view):
        if row.lifted:
            continue
        convicted_key, _, _ = CONVICTIONS.parts(key)
        if operator == row.operator or node_key == row.node_key or consensus_key == convicted_key:
            fail(RegistryError.SUSPENDED, "registry.not_suspended", None, operator)


@council_method(16, gas=40, zh="解除运营方{operator}的停权")
def lift(ctx: Context, operator: Operator) -> Annotated[int, Integer("count", 1, 1 << 31)]:
    """Reinstate an operator by clearing its convictions; returns how many were cleared."""
    view = ctx.view
    standing = [
        (key, row) for key, row in CONVICTIONS.scan(view) if row.operator == operator and not row.lifted
    ]
    if not standing:
        fail(RegistryError.NOT_SUSPENDED, "registry.suspended", None, operator)
    for key, row in standing:
        CONVICTIONS.put(view, key, replace(row, lifted=ctx.environment.height))
    ctx.emit(SuspensionLifted(operator))
    return len(standing)


@query(ID)
def query_convictions(ctx: QueryContext, after: After[ConvictionKey]) -> Page[ConvictionAnswer]:
    """List the convictions of validators, based on evidence in blocks."""
    rows = CONVICTIONS.page_rows(
        ctx.view, after=(after.consensus_key, after.epoch, after.kind) if after else ()
    )
    return tuple([ConvictionAnswer(key, epoch, kind, row) for (key, epoch, kind), row in rows])
