"""Arguments drawn from a method's schema: plausible ones that name what exists, and those at the edges."""

from typing import Final

from protocol.contracts.assets.records import ASSETS
from protocol.contracts.lending.records import LOANS
from protocol.contracts.members.records import MEMBERS
from protocol.contracts.policies import single_key_policy
from protocol.contracts.treasury.records import FUNDS
from protocol.money import date_from_days
from protocol.vm.kinds import Data, Fields, Flag, Integer, Many, Maybe, Named, Text
from tests.protocol.founded import DAY

OFFICES: Final = (
    *("treasurer", "registrar", "credit", "loan_officer", "valuer", "recorder"),
    *("auditor", "compliance", "assessor", "desk"),
)
"""Roles that are given by appointment or by a vote, and not by an election."""
_SHARED_TABLES: Final = {table.name: table for table in (ASSETS, FUNDS, LOANS, MEMBERS)}
_RECENT: Final = 4
_EDGES: Final = (0, 1, 2, 255, 256, 65_535, 65_536, 1 << 31, 1 << 32, 1 << 48)


def draw_value(history, contract, name, kind):
    """Draw a plausible value for the argument `name` of a contract's method or query."""
    random = history.random
    match kind:
        case Maybe():
            return draw_value(history, contract, name, kind.kind) if history.chance(0.5) else None
        case Many():
            count = random.randint(kind.low, min(kind.high, kind.low + 3))
            return tuple(draw_value(history, contract, name, kind.kind) for _ in range(count))
        case Fields():
            return tuple(draw_value(history, contract, field.name, field.kind) for field in kind.fields)
        case Flag():
            return history.chance(0.5)
        case Text():
            return history.pick(*OFFICES) if kind.name == "role" else history.pick("hours", "roof")
        case Data(name="address"):
            return history.anyone()
        case Data(name="public key"):
            return history.people[history.anyone()].key
        case Data():
            return random.randbytes(min(max(kind.low, 8), kind.high))
        case Integer():
            return min(max(_draw_integer(history, contract, name, kind), kind.low), kind.high)
    return single_key_policy(history.people[history.anyone()].key)


def _draw_integer(history, contract, name, kind):
    pick, random = history.pick, history.random
    if name == "asset" and history.chance(0.9):
        return 1
    table = next((one for one in contract.tables if one.name == name and len(one.key_fields) == 1), None)
    if table := _SHARED_TABLES.get(name, table):
        numbers = [number for key, _ in history.coop.state.scan(table.prefix) for number in table.parts(key)]
        return pick(*(numbers if name == "member" or history.chance(0.2) else numbers[-_RECENT:]) or [1])
    if isinstance(kind, Named) and kind.words:
        return pick(*kind.words)
    if kind.name.startswith("amount"):
        return history.amount()
    if kind.name == "seconds" and kind.high > 1 << 40:
        return history.time + pick(3_600, DAY, 20 * DAY, 20 * DAY, 300 * DAY)
    if "day" in name + kind.name and kind.high > 1 << 20:
        return history.today + pick(-400, -30, -1, 0, 1, 30, 400)
    if name == "year":
        return date_from_days(history.today)[0] - pick(0, 0, 1, 2)
    return kind.low + pick(0, 1, 1, 2, 3, random.randrange(12), random.randrange(10_000))


def draw_edge(random, kind, value):
    """Draw another value of a kind: a neighbour, a bound, or the longest text or list."""
    match kind:
        case Maybe() if value is not None:
            return random.choice((None, draw_edge(random, kind.kind, value)))
        case Integer():
            near = (value - 1, value + 1, 2 * value, kind.low, kind.high, kind.high - 1, kind.high // 2)
            return random.choice([one for one in (*near, random.choice(_EDGES)) if kind.holds(one)])
        case Flag():
            return not value
        case Text():
            return random.choice(("", " ", "9", "x" * kind.high, "社" * (kind.high // 3)))
        case Data():
            return random.choice((bytes(kind.low), b"\xff" * kind.high, b"\xc1" * max(kind.low, 1)))
        case Many() if value:
            one_changed = _change_one(random, [kind.kind] * len(value), value)
            return random.choice(
                (value[: kind.low], value[::-1], (value * kind.high)[: kind.high], one_changed)
            )
        case Fields() if value:
            return _change_one(random, [field.kind for field in kind.fields], value)
    return value


def _change_one(random, kinds, values):
    at = random.randrange(len(values))
    return (*values[:at], draw_edge(random, kinds[at], values[at]), *values[at + 1 :])
