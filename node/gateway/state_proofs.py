"""Which proofs of the state leave the gateway.

The secret that salts the state tree is proven to nobody. Until all rows are salted, a proof lets its holder
test guesses about the other rows of its page. An untrusted caller must then not be able to choose a page, so
he gets no proof of a row that does not exist. The one exception is what a peer of the bridge needs for a
refund: that a payment which it may really have sent was not received.
"""

from typing import Final

from node.common.i18n.message import _
from node.common.ipc.messages import Prove, Proved
from node.common.proof_forms import PLAIN, SALTED, WITHHELD
from node.common.rpc_errors import RpcFailure
from node.gateway.permissions.callers import reads_everything
from node.gateway.service import Call
from protocol.contracts import privacy
from protocol.merkle.proof import StateProof
from protocol.merkle.salts import SALT_BYTES, SECRET_PREFIX
from protocol.modules.bridge.first import PEERS, RECEIVED
from protocol.vm.view import View

PACKETS_AHEAD_MAX: Final = 64
"""How far above the last payment received from a peer its relay may ask, until the rows are salted."""


def would_expose_others(call: Call) -> bool:
    """Return whether a proof would let this caller test guesses about rows that he may not read."""
    if reads_everything(call):
        return False
    with call.view() as view:
        return not privacy.get_status(view).is_salted


async def fetch_proof(call: Call, key: bytes) -> Proved:
    """Ask the daemon to prove a key at its head.

    Raises:
        RpcFailure: rpc.not_allowed, for a row of the secret.
    """
    if key.startswith(SECRET_PREFIX):
        raise RpcFailure(
            "rpc.not_allowed",
            detail=_("The secret that salts the ledger's proofs is shown to nobody"),
            do=_("To see whether the records are salted, call privacy_status"),
        )
    proved = await call.service.query(Prove(key))
    assert isinstance(proved, Proved)
    return proved


def check_form(call: Call, proof: StateProof) -> str:
    """Return the form of a proof that is about to be sent.

    Raises:
        RpcFailure: chain.proof_form, if the caller would take it for a forgery.
    """
    if not proof.siblings:
        form = PLAIN if proof.page else WITHHELD
    else:
        form = PLAIN if any(proof.siblings[-1][:-SALT_BYTES]) else SALTED
    if form not in call.caller.proof_forms:
        raise RpcFailure("chain.proof_form", form=form)
    return form


def check_absence_provable(call: Call, key: bytes) -> None:
    """Refuse to prove that a key of the caller's choice holds nothing, if that would expose other rows.

    Raises:
        RpcFailure: rpc.not_allowed.
    """
    if would_expose_others(call) and not _is_expected_packet(call, key):
        raise RpcFailure(
            "rpc.not_allowed",
            detail=_("There is no such record, and a proof of that would reveal other members' records"),
            do=_("Send the node's token, or ask the co-op to switch to private proofs: coop upgrades"),
        )


def _is_expected_packet(call: Call, key: bytes) -> bool:
    received = RECEIVED.table
    if not key.startswith(received.prefix) or len(key) != len(received.key(bytes(32), 0)):
        return False
    chain, packet = received.parts(key)
    with call.view() as view:
        return _is_peer(view, chain) and (
            packet <= PACKETS_AHEAD_MAX
            or any(received.scan(view, chain, start=received.key(chain, packet - PACKETS_AHEAD_MAX)))
        )


def _is_peer(view: View, chain: bytes) -> bool:
    return any(PEERS.make(row[1:]).chain == chain for _key, row in PEERS.table.scan(view))
