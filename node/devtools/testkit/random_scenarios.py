"""Drawn programs that mostly succeed: many stories at once on one co-op, told with slips.

Calls with random arguments hardly ever get past the first check of a module. So each story is replayed from
what succeeded in it, with its times shifted and its objects renumbered, while others go on, some with the
same people. By chance a call is left out, repeated, late, made by somebody else or given another argument,
and an account is frozen. Whatever is refused is fine; a bug, a broken invariant or a job that fails is not.
"""

import heapq
from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from typing import Any, Final

from node.devtools.testkit.fuzz import Draw
from node.devtools.testkit.kit import START, Act, Coop, Refused, ScenarioFailed, Signers
from protocol.codec import Value
from protocol.errors import Code
from protocol.money import SECONDS_PER_DAY
from protocol.params import PLUGIN_ID_MIN
from protocol.plugin.v2 import Number
from protocol.types import Address
from protocol.vm.contract import Contract, Method
from protocol.vm.kinds import ADDRESS, Fields, Flag, Integer, Kind, Many, Maybe
from protocol.vm.program import literal

AT_ONCE: Final = 8
"""Stories that go on at the same time."""
LONGEST_STORY: Final = 90
"""Acts, and calls of modules; longer stories are about size, and are left out."""
SLIP: Final = 8
"""One call of a module in so many has a slip."""
SHARING: Final = 3
"""Stories that are told with the same people."""
CHECK_EVERY: Final = 50
AFTERWARDS_DAYS: Final = 100
_RECENT: Final = 20
"""People among whom a slip chooses."""
_USED_ONCE: Final = {"ref": 8, "tag": 32}
"""Arguments of the core that must differ each time, with their bytes."""
_NUMBERED: Final = ("fund", "asset", "member")


@dataclass(slots=True)
class ScenarioRun:
    """One replay of a scenario: how many days later, with which people and numbers of objects."""

    acts: Sequence[Act]
    days: int
    cast: int
    numbers: dict[tuple[str, int], int] = field(default_factory=dict)


class History:
    """A co-op on which stories are replayed.

    Attributes:
        tried: how often each (contract, method) of a module was called, and `done`: with success.
    """

    def __init__(
        self,
        seed: int,
        modules: Sequence[Contract],
        told: Sequence[Coop],
        checks: Sequence[Callable[[Coop], None]],
    ) -> None:
        self.coop, self.tried, self.done = (
            Coop(*modules),
            Counter[tuple[int, int]](),
            Counter[tuple[int, int]](),
        )
        self._draw, self._checks = Draw(b"history %d" % seed), checks
        short = [one for one in told if _is_short(one)]
        self._stories = [one.acts[len(self.coop.acts) :] for one in short]
        self._people = [self.coop.officer]
        self._waiting: list[tuple[int, int, int, ScenarioRun]] = []
        self._begun = self._references = 0

    def run(self, calls: int) -> None:
        """Make so many calls of modules, let time pass, and check all along.

        Raises:
            ScenarioFailed: something must not have happened.
        """
        checked = 0
        while self._stories and self.tried.total() < calls:
            if len(self._waiting) < AT_ONCE:
                self._begin()
                continue
            due, order, at, telling = heapq.heappop(self._waiting)
            self.coop.wait(until=max(due, self.coop.time))
            for call, result in zip(telling.acts[at].instructions, telling.acts[at].results, strict=True):
                self._tell(telling, telling.acts[at].by, call, result)
            self._queue(telling, order, at + 1)
            if self.tried.total() >= checked + CHECK_EVERY:
                checked = self.tried.total()
                self._check()
        self.coop.wait(days=AFTERWARDS_DAYS)
        self._check()

    def _begin(self) -> None:
        days = (self.coop.time - START) // SECONDS_PER_DAY + 1 + self._draw.below(3)
        self._begun += 1
        self._queue(ScenarioRun(self._pick(self._stories), days, self._begun // SHARING), self._begun, 0)

    def _queue(self, telling: ScenarioRun, order: int, at: int) -> None:
        if at < len(telling.acts):
            late = 0 if self._draw.below(8 * SLIP) else self._draw.below(5 * SECONDS_PER_DAY)
            due = telling.acts[at].time + telling.days * SECONDS_PER_DAY + late
            heapq.heappush(self._waiting, (due, order, at, telling))

    def _tell(self, telling: ScenarioRun, by: Signers | None, call: Any, result: Value) -> None:
        found = self.coop.registry.methods.get((call[0], call[1]))
        if found is None:
            return
        contract, method = found
        arguments = [
            self._shift(telling, f.kind, _plain(v)) for f, v in zip(method.arguments, call[3], strict=True)
        ]
        for at, argument in enumerate(method.arguments):
            if argument.name in _USED_ONCE and contract.id < PLUGIN_ID_MIN:
                self._references += 1
                arguments[at] = self._references.to_bytes(_USED_ONCE[argument.name], "big")
        by = (
            self._cast(telling, by)
            if isinstance(by, bytes)
            else by and tuple([self._cast(telling, a) for a in by])
        )
        if contract.id >= PLUGIN_ID_MIN and not self._draw.below(SLIP):
            self._slip(contract, method, by, list(arguments))
            if not self._draw.below(3):
                return
        now = self._call(contract, method, by, arguments)
        if type(result) is int and type(now) is int:
            telling.numbers[method.result.name, result] = now

    def _slip(self, contract: Contract, method: Method, by: Signers | None, arguments: list[Any]) -> None:
        """Make a call that the story does not have, or its call while an account is frozen."""
        which, who = self._draw.below(4), self._pick(self._people)
        if which == 0 and by is not None:
            by, arguments = who, [who if at == method.owner_at else one for at, one in enumerate(arguments)]
        elif which == 1 and arguments:
            at = self._draw.below(len(arguments))
            arguments[at] = self._change(method.arguments[at].kind, arguments[at])
        is_frozen = which == 2 and self._freeze(who, on=True)
        self._call(contract, method, by, arguments)
        if is_frozen:
            self.coop.wait(seconds=self._draw.below(SECONDS_PER_DAY))
            self._freeze(who, on=False)

    def _freeze(self, who: Address, *, on: bool) -> bool:
        try:
            self.coop.freeze(who, on=on)
        except Refused:
            return False
        return True

    def _call(self, contract: Contract, method: Method, by: Signers | None, arguments: list[Any]) -> Value:
        key, call = (contract.id, method.id), (contract.id, method.id, 0, tuple(map(literal, arguments)))
        self.tried[key] += contract.id >= PLUGIN_ID_MIN
        if not Fields(method.arguments).holds(tuple(arguments)):
            return None
        try:
            (result,) = self.coop.decide(call) if by is None else self.coop.run(by, call).results
        except Refused as refused:
            if refused.code == Code.INVARIANT:
                raise ScenarioFailed(
                    f"{contract.name}.{method.name}{tuple(arguments)}: {refused}"
                ) from refused
            return None
        self.done[key] += contract.id >= PLUGIN_ID_MIN
        return result

    def _shift(self, telling: ScenarioRun, kind: Kind, value: Any) -> Any:
        """Return a value of a story as it is in this telling."""
        match kind:
            case Maybe() if value is not None:
                return self._shift(telling, kind.kind, value)
            case Many():
                return tuple([self._shift(telling, kind.kind, item) for item in value])
            case Fields():
                return tuple(
                    [self._shift(telling, f.kind, v) for f, v in zip(kind.fields, value, strict=True)]
                )
            case Integer(name="seconds") if value >= START:
                return value + telling.days * SECONDS_PER_DAY
            case Integer(name="day") if value:
                return value + telling.days
            case Integer() if isinstance(kind, Number) or kind.name in _NUMBERED:
                return telling.numbers.get((kind.name, value), value)
        return self._cast(telling, value) if kind == ADDRESS else value

    def _cast(self, telling: ScenarioRun, who: Address) -> Address:
        """Return who plays somebody of a story in this telling."""
        if who == self.coop.officer:
            return who
        player = self.coop.address_of(f"{telling.cast} {who.hex()}")
        self._people = [*[one for one in self._people[-_RECENT:] if one != player], player]
        return player

    def _change(self, kind: Kind, value: Any) -> Any:
        """Return another value of a kind: near, or at an edge."""
        match kind:
            case Integer():
                other = self._pick((value - 1, value + 1, value // 2, value * 2, kind.low, kind.high))
                return min(max(other, kind.low), kind.high)
            case Flag():
                return not value
            case Maybe() if value is not None:
                return self._pick((None, self._change(kind.kind, value)))
            case Many() if value:
                return self._pick((value[1:], value[::-1], (*value, value[0])))
        return self._pick(self._people) if kind == ADDRESS else value

    def _pick(self, choices: Sequence[Any]) -> Any:
        return choices[self._draw.below(len(choices))]

    def _check(self) -> None:
        self.coop.check_books()
        for check in self._checks:
            check(self.coop)


def _is_short(story: Coop) -> bool:
    calls = sum(call[0] >= PLUGIN_ID_MIN for act in story.acts for call in act.instructions)
    return 0 < calls <= LONGEST_STORY and len(story.acts) <= LONGEST_STORY


def _plain(argument: Any) -> Any:
    """Return the value of a literal argument."""
    return tuple(map(_plain, argument[1:])) if type(argument) is tuple else argument
