"""`coopd validator ready|evidence|reinstate`: declare readiness, show double signing, lift a suspension.

A fresh key for it is `rotation.py`; which engine and validators certify is `consensus.py`.
"""

from pathlib import Path
from typing import Annotated, Any, Final

from cyclopts import Parameter

from node.cli.operator.target_node import client_of, find_place, own_keys, read_passphrase
from node.cli.session import session, tr
from node.client.board import load_council, send_as_council, send_call
from node.client.rpc import RpcClient
from node.client.transactions import sign_transaction
from node.common.config import NODE_KEY, VERSION, Config
from node.common.errors import OperationError
from node.common.failure import Exit, Failure, failure_of_error, slug_of
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NAME_ONE, NOBODY
from node.daemon.consensus.consensus_keys import OwnKey, OwnKeys
from node.wallet.keyring import Keyring
from protocol import crypto
from protocol.chain.genesis import decode_genesis
from protocol.chain.validators import EngineKind
from protocol.contracts.policies import address_of_key
from protocol.contracts.registry import conduct, epochs
from protocol.contracts.registry.epochs import compute_ready_digest

LAG_BLOCKS_MAX: Final = 10
"""Further behind, a node is still catching up."""


def validator_ready(*, node: Annotated[tuple[str, ...], Parameter(negative=())] = ()) -> None:
    """Declare this node ready to join a future epoch, signing with its consensus key.

    Args:
        node: In a local cluster, apply to this node only; may be repeated.
    """
    configs = find_place().configs
    unknown = sorted(set(node) - {config.operator for config in configs})
    if unknown:
        raise Failure(
            _("There is no node {unknown} here.", unknown=unknown[0]),
            _("the nodes are: {names}.", names=", ".join(config.operator for config in configs)),
            NAME_ONE,
            "localnet.no_node",
            Exit.USAGE,
        )
    said, refused = [], []
    for config in configs:
        if not node or config.operator in node:
            try:
                said.append(report_ready(config))
            except (Failure, OperationError) as refusal:
                refused.append((config.operator, refusal))
    if said:
        session.terminal.show(
            said,
            lambda: "\n".join(
                tr(
                    "{operator} is ready as of block {height:,}",
                    operator=one["operator"],
                    height=one["height"],
                )
                for one in said
            ),
        )
    if refused:
        first = refused[0][1]
        failure = first if isinstance(first, Failure) else failure_of_error(first)
        if said:  # "nothing was changed" would be wrong
            failure.what = _("Not ready: {names}.", names=", ".join((name for name, _ in refused)))
            failure.label = slug_of(failure)
        raise failure


def validator_evidence() -> None:
    """Show which validators have broken the signing rules, according to the evidence on the chain."""
    answer = find_place().client().call("chain_getEvidence")
    session.terminal.show(answer, lambda: "\n".join(evidence_lines(answer)))


def validator_lift(operator: str, /, *, board: Path | None = None) -> None:
    """Reinstate an operator by clearing all its convictions, using the board's keys.

    Args:
        operator: Operator that may take part in future epochs again.
        board: Directory of the board's keys.
    """
    place = find_place()
    client = place.client()
    answer = client.call("chain_getEvidence")
    if operator not in answer["suspended"]:
        raise Failure(
            _("No operator was reinstated: {operator} is not suspended.", operator=operator[:70]),
            _("the suspended operators are: {names}.", names=", ".join(answer["suspended"]) or NOBODY),
            _("see: coopd validator evidence"),
            "registry.not_suspended",
        )
    council = load_council(board or place.board)
    session.terminal.note("\n".join(evidence_lines(answer)))
    session.terminal.confirm(
        _("Reinstate {operator} for future epochs: sign on behalf of the board and send?", operator=operator)
    )
    receipt = send_as_council(client, place.genesis, council, conduct.lift.instruction(operator))
    session.terminal.show(
        {"id": receipt["id"], "height": receipt["height"], "operator": operator},
        tr(
            "Reinstated in block {height:,}: {operator} may take part in future epochs. Any misbehaviour "
            "after this block will count against it again.",
            height=receipt["height"],
            operator=operator,
        ),
    )


def evidence_lines(answer: dict[str, Any]) -> list[str]:
    """Write convictions as a table."""
    if not answer["items"]:
        return [
            tr(
                "No validator has been convicted of misbehaviour, up to block {height:,}.",
                height=answer["height"],
            )
        ]
    lines = [tr("operator     offence              epoch     height  round      block   status")]
    for item in answer["items"]:
        state = (
            tr("suspended")
            if item["lifted"] is None
            else tr("reinstated at {height:,}", height=item["lifted"])
        )
        state += tr(", still a validator") if item["isValidator"] and item["lifted"] is None else ""
        deed = item["kind"].replace("_", " ")
        lines.append(
            f"{item['operator']:<12} {deed:<20} {item['epoch']:>5} {item['height']:>10,} "
            f"{item['view']:>6} {item['block']:>10,}   {state}"
        )
    names = ", ".join(answer["suspended"])
    if names:
        lines.append(tr("Excluded from future epochs until reinstated by the board: {names}", names=names))
    return lines


def report_ready(config: Config, key: OwnKey | None = None) -> dict[str, Any]:
    """Say that a node could take part in a next epoch, under the key that it signs with, or under another.

    Raises:
        Failure: it lags, has no key that may sign, or it is refused.
    """
    client = client_of(config)
    status = client.call("node_getStatus")
    if status["targetHeight"] - status["height"] > LAG_BLOCKS_MAX:
        raise Failure(
            _("{operator} was not declared ready: it is too far behind.", operator=config.operator),
            _(
                "rule: a node must be at most {most} blocks behind to be ready; it is at block {height:,} of "
                "{target_height:,}.",
                most=LAG_BLOCKS_MAX,
                height=status["height"],
                target_height=status["targetHeight"],
            ),
            _("wait until it has caught up: coopd status"),
            "registry.not_synced",
        )
    ring = Keyring(config.keys_path)
    node = ring.load(NODE_KEY, read_passphrase(config))
    keys = own_keys(config)
    key = key or _choose_key(config, keys, client)
    public_key = key.public_key
    proof = crypto.sign(keys.load(key), compute_ready_digest(node.public_key, public_key))
    genesis = decode_genesis(config.genesis_path.read_bytes())
    address = address_of_key(node.public_key)
    said = (config.operator, f"coopd {VERSION}", sum(EngineKind), int(status["height"]))
    call = epochs.ready.instruction(address, node.public_key, public_key, proof, *said)
    receipt = send_call(client, genesis, address, call, lambda tx: sign_transaction(genesis, tx, node))
    return {"operator": config.operator, "height": receipt["height"], "consensusKey": "0x" + public_key.hex()}


def _choose_key(config: Config, keys: OwnKeys, client: RpcClient) -> OwnKey:
    """Return the key with which a node signs now, else the newest one that may sign."""
    running = {one["consensusKey"] for one in client.call("chain_getMigration")["epoch"]["validators"]}
    usable = [key for key in keys.list() if key.may_sign]
    signing = [key for key in usable if "0x" + key.public_key.hex() in running]
    if not usable:
        raise Failure(
            _(
                "{operator} was not declared ready: it has no consensus key that is allowed to sign.",
                operator=config.operator,
            ),
            _("rule: a key whose signing state has been lost can no longer sign."),
            _("give it a new key: coopd validator rotate", "validator"),
            "sign_state.missing",
        )
    return (signing or usable)[-1]
