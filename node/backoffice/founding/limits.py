"""The five limits of a founding: their usual amounts, and the values of other tables that follow them."""

from collections.abc import Iterator, Mapping
from contextlib import suppress
from typing import Any, Final

from node.backoffice.terms.context import Coop
from node.backoffice.terms.notation import Money, Unreadable
from node.common.i18n.message import Message, _
from protocol.contracts.controls.amounts import PAYMENT_MULTIPLE, REVIEW_MULTIPLE

USUAL_SHARES: Final = {"petty": 2, "counter": 50, "payment": 100, "till": 500, "review": 1_000}
"""The price of a share is all that a founding knows about the value of its currency."""
SINGLE_FOUNDER_COUNTER_SHARES: Final = 200
"""A single founder has no colleague to count a deposit again."""
VILLAGE_PRICE_LEAST: Final = 100
"""The shares of a savings group cost a token amount, so its limits assume at least this price."""
CEILING_SHARES: Final = 2_500
DAILY_SHARES: Final = 1_000

REPLACED_KEYS: Final = {
    "cashiers": {"most_cash": {"till": 1}, "second_person_above": {"counter": 1}},
    "payments": {
        "one_up_to": {"petty": 1},
        "two_up_to": {"payment": PAYMENT_MULTIPLE, "review": REVIEW_MULTIPLE},
    },
}
"""The keys of earlier forms that `[limits]` replaces, each with the limits that are multiples of it."""


def suggest_limits(coop: Coop, *, is_alone: bool = False) -> dict[str, int]:
    """Return the usual limits in minor units."""
    shares = USUAL_SHARES | ({"counter": SINGLE_FOUNDER_COUNTER_SHARES} if is_alone else {})
    return {name: count * _find_price(coop) for name, count in shares.items()}


def complete_limits(said: Mapping[str, Any], coop: Coop) -> dict[str, Any]:
    """Add the limits that a file leaves out, and ceilings with room for them.

    An amount that cannot be read stays as it is written, so that `read_plan` reports it with its line.
    """
    written = dict(_convert_replaced(said, coop)) | said.get("limits", {})
    limits, price = suggest_limits(coop), _find_price(coop)
    for name in limits.keys() & written.keys():
        with suppress(Unreadable):
            limits[name] = read_money(written[name], coop)
    ceiling = write_money(max(CEILING_SHARES * price, 2 * max(limits.values())), coop)
    daily = write_money(max(DAILY_SHARES * price, 2 * limits["till"]), coop)
    return {
        **said,
        "limits": {name: write_money(minor, coop) for name, minor in limits.items()} | written,
        "controls": {"cash_ceiling": ceiling, "daily_cash_ceiling": daily, **said.get("controls", {})},
        "cashiers": {"most_in_a_day": daily, **said.get("cashiers", {})},
    }


def list_converted(said: Mapping[str, Any]) -> list[str]:
    """List the keys of earlier forms that `complete_limits` takes over, since `[limits]` is silent."""
    return [
        f"{section}.{key}"
        for section, keys in REPLACED_KEYS.items()
        for key, multiples in keys.items()
        if multiples.keys().isdisjoint(said.get("limits", ()))
    ]


def derive_replaced(section: str, limits: Mapping[str, int], coop: Coop) -> dict[str, str]:
    """Return the values of a section that follow from the limits."""
    second_tier = max(limits["petty"], limits["payment"] // PAYMENT_MULTIPLE)
    values = {
        "cashiers": {"most_cash": limits["till"], "second_person_above": limits["counter"]},
        "payments": {"one_up_to": limits["petty"], "two_up_to": second_tier},
    }
    return {key: write_money(minor, coop) for key, minor in values.get(section, {}).items()}


def find_least(name: str, limits: Mapping[str, int | None]) -> int:
    """Return the lowest amount that a limit may have, given those before it."""
    return {"payment": limits.get("petty"), "till": 1, "review": limits.get("payment")}.get(name) or 0


def say_least(least: int, coop: Coop) -> Message:
    """Say what is expected of a limit that is too low."""
    return _("an amount of at least {least}", least=write_money(least, coop))


def read_money(written: Any, coop: Coop) -> int:
    """Return an amount in minor units, or raise Unreadable."""
    (minor,) = Money().read(written, coop)
    assert isinstance(minor, int)
    return minor


def write_money(minor: int, coop: Coop) -> str:
    """Return an amount as a founding file has it."""
    return str(Money().write((minor,), coop))


def _find_price(coop: Coop) -> int:
    least: int = VILLAGE_PRICE_LEAST * 10**coop.currency.decimals if coop.kind == "village" else 0
    return max(coop.share_price, least)


def _convert_replaced(said: Mapping[str, Any], coop: Coop) -> Iterator[tuple[str, str]]:
    for section, keys in REPLACED_KEYS.items():
        for key in keys.keys() & said.get(section, {}):
            with suppress(Unreadable):  # Reported when the table itself is written.
                minor = read_money(said[section][key], coop)
                yield from ((name, write_money(minor * times, coop)) for name, times in keys[key].items())
