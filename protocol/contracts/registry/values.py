"""Parameters: a new value inside the bounds, from a later block on; at the founding at once."""

from typing import Annotated, TypeAlias

from protocol.contracts.parameters import (
    BY_NAME,
    NEXT_VALUES,
    PARAMETERS,
    VALUES,
    CurrentValue,
    NextValue,
    get_value,
)
from protocol.contracts.registry.authority import council_method
from protocol.contracts.registry.errors import RegistryError
from protocol.contracts.registry.records import ID, ParameterDecided
from protocol.params import PARAMETER_AHEAD_BLOCKS_MAX, PARAMETER_DELAY_BLOCKS, TEXT_BYTES_MAX
from protocol.vm.context import Context, QueryContext, fail
from protocol.vm.declare import query
from protocol.vm.kinds import Text
from protocol.vm.records import AtMost, Record
from protocol.vm.values import BlockHeight, Uint63

Name: TypeAlias = Annotated[str, Text("name", TEXT_BYTES_MAX)]


@council_method(6, gas=40, zh="把参数{name}改为{value}")
def set_parameter(
    ctx: Context,
    name: Name,
    value: Annotated[Uint63, "inside the bounds of the parameter"],
    from_height: Annotated[BlockHeight, "first block that uses it; 0: as soon as may be"],
) -> BlockHeight:
    """Change the value of a parameter; returns the height at which it takes effect."""
    parameter, height = BY_NAME.get(name), ctx.environment.height
    if parameter is None:
        fail(RegistryError.NO_PARAMETER, "registry.parameter", None, name)
    if not parameter.low <= value <= parameter.high:
        limit = parameter.low if value < parameter.low else parameter.high
        fail(RegistryError.OUT_OF_BOUNDS, f"registry.{name}", limit, value)
    if parameter.is_founding and height:
        fail(RegistryError.FOUNDING_ONLY, "registry.founding", None, name)
    key = VALUES.key(parameter.id)
    if height:
        check_height(ctx, from_height, PARAMETER_DELAY_BLOCKS, PARAMETER_AHEAD_BLOCKS_MAX)
        from_height = from_height or height + PARAMETER_DELAY_BLOCKS
        NEXT_VALUES.put(ctx.view, NEXT_VALUES.key(parameter.id), NextValue(value, from_height))
    else:
        from_height = 1
        VALUES.put(ctx.view, key, CurrentValue(value))
    ctx.emit(ParameterDecided(parameter=parameter.id, value=value, from_height=from_height))
    return from_height


def check_height(ctx: Context, chosen: int, delay: int, ahead_max: int) -> None:
    """Check a height that somebody chose; 0 asks for the soonest.

    Raises:
        CallFailed: HEIGHT_TERMS.
    """
    first, last = ctx.environment.height + delay, ctx.environment.height + ahead_max
    if chosen and not first <= chosen <= last:
        fail(RegistryError.HEIGHT_TERMS, "registry.first_height", first if chosen < first else last, chosen)


class ParameterAnswer(Record):
    """A parameter with its bounds, its value and its decided change."""

    name: Name
    unit: Name
    value: Uint63
    default: Uint63
    low: Uint63
    high: Uint63
    is_founding: Annotated[bool, "fixed since the founding"]
    next: NextValue | None


@query(ID)
def query_parameters(ctx: QueryContext) -> Annotated[tuple[ParameterAnswer, ...], AtMost(len(PARAMETERS))]:
    """List all parameters with their bounds, current values and scheduled changes."""
    found = []
    for parameter in PARAMETERS:
        following = NEXT_VALUES.get(ctx.view, NEXT_VALUES.key(parameter.id))
        found.append(
            ParameterAnswer(
                parameter.name,
                parameter.unit,
                get_value(ctx.view, parameter),
                parameter.default,
                parameter.low,
                parameter.high,
                parameter.is_founding,
                next=following,
            )
        )
    return tuple(found)
