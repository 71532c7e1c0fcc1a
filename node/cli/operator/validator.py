"""`coopd validator ready|evidence|reinstate`: declare readiness, show double signing, lift a suspension.

A fresh key for it is `rotation.py`; which engine and validators certify is `consensus.py`.
"""

import shlex
from pathlib import Path
from typing import Annotated, Any

from cyclopts import Parameter

from node.cli.operator.board_signing import load_board_or_refer, send_as_council
from node.cli.operator.target_node import find_place, open_node
from node.cli.session import session, tr
from node.client.next_epoch import check_suspended
from node.common.errors import OperationError
from node.common.failure import Exit, Failure, failure_of_error, slug_of
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NAME_ONE
from node.daemon.admin.readiness import report_ready
from protocol.contracts.registry import conduct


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
                said.append(report_ready(open_node(config)))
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
    check_suspended(answer, operator)
    council = load_board_or_refer(place, board, f"coop network reinstate {shlex.quote(operator)}")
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
