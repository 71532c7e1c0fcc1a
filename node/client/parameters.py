"""The chain's parameters as `registry_parameters` lists them: find one, check a value, and write a row."""

from typing import Any

from node.common.failure import Exit, Failure
from node.common.i18n.message import Message, _, join_messages, verbatim
from node.common.i18n.shared_messages import NAME_ONE, NOTHING_PROPOSED


def find_row(rows: list[dict[str, Any]], name: str) -> dict[str, Any]:
    """Return the row of a name.

    Raises:
        Failure: there is none.
    """
    for row in rows:
        if row["name"] == name:
            return row
    raise Failure(
        _("There is no parameter {name}.", name=name[:70]),
        _("available: {names}.", names=join_messages(row["name"] for row in rows)),
        NAME_ONE,
        "registry.no_parameter",
        Exit.USAGE,
    )


def check_value(row: dict[str, Any], value: int) -> None:
    """Check a new value now, since the chain would refuse it only after a vote.

    Raises:
        Failure: registry.out_of_bounds.
    """
    if row["isFounding"] or not int(row["low"]) <= value <= int(row["high"]):
        text = _("{name} cannot be {value}: it is {bounds}.")
        why = text(name=row["name"], value=value, bounds=_say_bounds(row))
        do = _("see: {command}", command="coop network")
        raise Failure(NOTHING_PROPOSED, why, do, "registry.out_of_bounds", Exit.USAGE)


def format_row(row: dict[str, Any]) -> Message:
    """Write a parameter on one line."""
    line = verbatim(f"{row['name']:<22} {row['value']:>14} {row['unit']:<8} ") + _say_bounds(row)
    if following := row["next"]:
        line += _("   {value} from block {first}", value=following["value"], first=following["fromHeight"])
    return line


def _say_bounds(row: dict[str, Any]) -> Message:
    if row["isFounding"]:
        return _("fixed at genesis")
    return _("{low} to {high}", low=row["low"], high=row["high"])
