"""`coopd validator rotate|ls`: give a validator a new consensus key, and show which keys certify."""

from pathlib import Path
from typing import Annotated, Any

from cyclopts import Parameter

from node.cli.operator.board_signing import load_board
from node.cli.operator.consensus import decide
from node.cli.operator.target_node import find_place, open_node
from node.cli.session import session, tr
from node.client.next_epoch import format_change
from node.common.i18n.message import _
from node.daemon.admin.rotation import list_own_keys, rotate_keys
from protocol.addresses import choose_hrp


def validator_rotate(
    *, node: Annotated[tuple[str, ...], Parameter(negative=())] = (), board: Path | None = None
) -> None:
    """Generate a new consensus key for this validator, declare it ready and request an epoch that uses it.

    The node signs with the new key once the epoch is sealed, without a restart; the old key is destroyed
    after a week of chain time. If the board's keys are not available, this prints the command that the board
    must run.

    Args:
        node: In a local cluster, apply to this node only; may be repeated.
        board: Directory of the board's keys.
    """
    place = find_place()
    client = place.client()
    said, answer, engine, future, obstacles = rotate_keys(list(map(open_node, place.configs)), client, node)
    shown: dict[str, Any] = {"keys": said, "decided": None, "reasons": [one.why for one in obstacles]}
    lines = [
        tr("{operator} is ready with the key {key}", operator=one["operator"], key=one["consensusKey"][2:])
        for one in said
    ]
    if obstacles or not ((board or place.board) / "account.json").exists():
        lines += [session.terminal.translate(one.why + "\n  " + one.do) for one in obstacles]
        line = format_change(answer, engine, future, choose_hrp(place.genesis.is_dev))
        text = _("The board must approve the new key. Ask a director to run: {command}")
        lines.append(tr(text, command=line))
        shown["command"] = line
    else:
        shown["decided"] = decided = decide(place, client, answer, engine, future, load_board(place, board))
        lines.append(
            tr(
                "Decided in block {height:,}: the new key will sign from block {first:,} onwards. See: coopd "
                "validator ls",
                height=decided["height"],
                first=decided["firstHeight"],
            )
        )
    session.terminal.show(shown, "\n".join(lines))


def validator_ls() -> None:
    """Show the validators and their keys, and the consensus keys of the nodes on this machine."""
    place = find_place()
    answer = place.client().call("chain_getMigration")
    pending, own = answer["pending"], list_own_keys(list(map(open_node, place.configs)), answer)
    running = {one["consensusKey"]: one["operator"] for one in answer["epoch"]["validators"]}
    shown = {"epoch": answer["epoch"], "pending": pending, "own": own}
    lines = [
        tr(
            "epoch {number}, {engine}",
            number=answer["epoch"]["number"],
            engine=answer["epoch"]["protocol"].upper(),
        )
    ]
    lines += [f"  {operator:<10} {key[2:]}" for key, operator in sorted(running.items(), key=lambda x: x[1])]
    lines += [
        f"{one['operator']:<10} {one['consensusKey'][2:]}   {session.terminal.translate(one['state'])}"
        for one in own
    ]
    session.terminal.show(shown, "\n".join(lines))
