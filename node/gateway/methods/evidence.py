"""RPC methods for evidence of double signing: list the convicted validators, submit new evidence.

What convicts is judged by the daemon (`protocol/chain/conviction.py`) before it waits for a block. What is on
the chain is asked of the contract `registry`, so a reader may prove it as any other state.
"""

from typing import Any

from node.client.json_values import from_hex, to_hex
from node.common.ipc.messages import Accuse
from node.common.rpc_errors import RpcFailure
from node.gateway.dispatch import Method, NoParams, Scope
from node.gateway.methods.contracts import read_query_at
from node.gateway.methods.param_types import Hex, Params
from node.gateway.permissions.common import PUBLIC
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.chain.evidence import EvidenceKind, decode_evidence
from protocol.contracts.registry.conduct import query_convictions
from protocol.errors import Code, Rejected


class ConvictionForm(Form):
    """One deed that evidence in a block shows.

    `height` and `view` are those of the deed, `block` carries the evidence. As long as `lifted` is null, the
    operator can be in no epoch that is decided.
    """

    operator: str
    consensus_key: str
    node_key: str
    kind: str
    epoch: int
    height: int
    view: int
    block: int
    evidence: str
    lifted: int | None
    is_validator: bool


class Convictions(Form):
    """All deeds on the chain, and the operators that are suspended for them."""

    height: int
    items: list[ConvictionForm]
    suspended: list[str]


class EvidenceParams(Params):
    """Canonical bytes of a piece of evidence."""

    evidence: Hex


class Taken(Form):
    """The evidence convicts and waits for a block."""

    hash: str
    kind: str
    accused: str


async def get_evidence(call: Call, params: NoParams) -> Convictions:
    """Show which validators are convicted, of what, and whether that still keeps them out."""
    record = call.store.epoch_at(call.height + 1)
    with call.state(call.height) as state:
        rows = read_query_at(call, state, call.height, query_convictions.question(after=None))
    items = [
        ConvictionForm.of(
            row.record,
            consensus_key=row.consensus_key,
            kind=EvidenceKind(row.kind).name.lower(),
            epoch=row.epoch,
            block=row.record.recorded,
            lifted=row.record.lifted or None,
            is_validator=record.index_of(row.consensus_key) is not None,
        )
        for row in rows
    ]
    suspended = sorted({item.operator for item in items if item.lifted is None})
    return Convictions(call.height, sorted(items, key=lambda item: item.block), suspended)


async def submit_evidence(call: Call, params: EvidenceParams) -> Taken:
    """Show evidence to the node; it is told to every validator and gets into the next block."""
    raw = from_hex(params.evidence, "evidence")
    try:
        evidence = decode_evidence(raw)
        await call.service.query(Accuse(raw))
    except Rejected as refusal:
        slug = _SLUGS.get(refusal.code, "evidence.wrong")
        raise RpcFailure(slug, detail=refusal.detail, code=int(refusal.code)) from None
    return Taken(to_hex(evidence.compute_hash()), evidence.kind.name.lower(), to_hex(evidence.accused))


_SLUGS: dict[int, str] = {
    Code.EXISTS: "evidence.known",
    Code.EXPIRED: "evidence.too_old",
    Code.FULL: "evidence.full",
}

METHODS: tuple[Method[Any], ...] = (
    Method(
        "chain_getEvidence",
        NoParams,
        Convictions,
        "Which validators are convicted of what, by evidence in blocks.",
        get_evidence,
        ("chain.pruned",),
        access=PUBLIC,
    ),
    Method(
        "chain_submitEvidence",
        EvidenceParams,
        Taken,
        "Take a proof that a validator signed what it must not.",
        submit_evidence,
        ("evidence.known", "evidence.too_old", "evidence.full", "evidence.wrong", "node.not_ready"),
        Scope.SUBMIT,
        access=PUBLIC,
    ),
)
