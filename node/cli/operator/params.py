"""`coopd params`: the numbers that may change while the chain runs, their bounds, and what is decided.

The names and bounds come from the chain itself (`registry.parameters`), so an older program shows new ones.
"""

from pathlib import Path
from typing import Any

from cyclopts import App

from node.cli.operator.board_signing import format_options, load_board_or_refer, send_as_council
from node.cli.operator.target_node import find_place
from node.cli.session import session, tr
from node.client.parameters import find_row, format_row
from node.common.i18n.shared_messages import SIGN_AS_COUNCIL
from protocol.contracts.registry import values

params_app = App(name="params", help="Show and change the chain's parameters.")


@params_app.command(name="ls")
def params_ls() -> None:
    """List all parameters."""
    rows = _fetch_parameters()
    session.terminal.show(rows, lambda: "\n".join(tr(format_row(row)) for row in rows))


@params_app.command(name="show")
def params_show(name: str, /) -> None:
    """Show one parameter.

    Args:
        name: Parameter name, as shown by `coopd params ls`.
    """
    row = find_row(_fetch_parameters(), name)
    session.terminal.show(row, lambda: tr(format_row(row)))


@params_app.command(name="set")
def params_set(name: str, value: int, /, *, from_height: int = 0, board: Path | None = None) -> None:
    """Change the value of a parameter, using the board's keys.

    Args:
        name: Parameter name, as shown by `coopd params ls`.
        value: New value, within the parameter's bounds.
        from_height: First block that uses the new value. Default: the earliest possible.
        board: Directory of the board's keys.
    """
    place = find_place()
    client = place.client()
    row = find_row(_fetch_parameters(), name)
    line = f"coop network parameter {name} {value}" + format_options(from_height=from_height)
    council = load_board_or_refer(place, board, line)
    session.terminal.note(
        tr(
            "Change {name} from {old} to {value} {unit}",
            name=name,
            old=row["value"],
            value=value,
            unit=row["unit"],
        )
    )
    session.terminal.confirm(SIGN_AS_COUNCIL)
    call = values.set_parameter.instruction(name, value, from_height)
    receipt = send_as_council(client, place.genesis, council, call)
    first = int(receipt["results"][0])
    session.terminal.show(
        {"id": receipt["id"], "height": receipt["height"], "name": name, "value": value, "fromHeight": first},
        tr(
            "Decided in block {height:,}: {name} will be {value:,} {unit} from block {first:,} onwards.",
            height=receipt["height"],
            name=name,
            value=value,
            unit=row["unit"],
            first=first,
        ),
    )


def _fetch_parameters() -> list[dict[str, Any]]:
    answer = find_place().client().call("registry_parameters")
    rows: list[dict[str, Any]] = answer["value"]
    return rows
