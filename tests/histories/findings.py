"""Runs histories, adds up what they reached, and shrinks what they find."""

import traceback
from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from random import Random
from typing import Final

from protocol.builtins import LATEST
from tests.histories.history import MOVES, History
from tests.histories.moves import INVARIANTS
from tests.histories.properties.lists import check_lists
from tests.histories.properties.office import draw_terms
from tests.histories.properties.punctual import check_punctual
from tests.histories.properties.twins import check_twins
from tests.histories.world import METHODS, Ask, Finding, Send, Setup, Wait, World
from tests.planted_faults import UnplantedFault
from tests.protocol.founded import DAY

BUILT_IN: Final = tuple(name for name, (contract, _) in METHODS.items() if contract.name in LATEST.by_name)
OF_MODULES: Final = tuple(name for name in METHODS if name not in BUILT_IN)
REPLAYED_STEPS: Final = 200_000
"""What shrinking may cost, which is about five minutes."""


@dataclass
class Report:
    """What some histories did. `findings` has a sentence for each seed that failed.

    `left_out` counts the twin histories that differ for one of the three known reasons.
    """

    histories: int = 0
    days: int = 0
    done: Counter = field(default_factory=Counter)
    refusals: Counter = field(default_factory=Counter)
    findings: dict = field(default_factory=dict)
    left_out: Counter = field(default_factory=Counter)

    def add(self, other: "Report") -> None:
        self.histories += other.histories
        self.days += other.days
        self.done += other.done
        self.refusals += other.refusals
        self.findings |= other.findings
        self.left_out += other.left_out

    def count_reached(self, names: Sequence[str]) -> int:
        """Count the methods among these that have succeeded."""
        return sum(self.done[name] > 0 for name in names)


def name_finding(error: BaseException) -> str:
    """Describe an exception by what stays the same when a history is shrunk."""
    if isinstance(error, Finding):
        return error.args[0]
    if isinstance(error, UnplantedFault) and error.__cause__:
        error = error.__cause__
    frame = traceback.extract_tb(error.__traceback__)[-1]
    return f"{type(error).__name__} in {frame.name} ({Path(frame.filename).name}:{frame.lineno})"


def run_seed(seed: int, moves=MOVES) -> tuple[History, BaseException | None]:
    """Run the history of a seed; returns it, and the exception that ended it or None."""
    history = History(seed)
    try:
        history.run(moves)
    except (Exception, UnplantedFault) as error:
        return history, error
    return history, None


def report_seed(seed, moves=MOVES):
    history, error = run_seed(seed, moves)
    days = (history.coop.time_ms - history.coop.genesis.time_ms) // (DAY * 1_000)
    findings = {} if error is None else {seed: name_finding(error)}
    return Report(1, days, history.done, history.refusals, findings)


def check_properties(seed: int) -> list[str]:
    """Check the five properties of money on the products of a seed; returns why twins were left out."""

    def run(check):
        random = Random(seed)
        return check(random, draw_terms(random))

    run(check_punctual)
    run(check_lists)
    return run(check_twins)


def report_properties(seed):
    try:
        return Report(left_out=Counter(check_properties(seed)))
    except (Exception, UnplantedFault) as error:
        return Report(findings={seed: name_finding(error)})


def replay(setup: Setup, steps: list) -> str | None:
    """Run steps on a new co-op; returns what they find, or None."""
    world = World(setup, INVARIANTS)
    try:
        for step in steps:
            world.take(step)
    except (Exception, UnplantedFault) as error:
        return name_finding(error)
    return None


def shrink(setup: Setup, steps: list, finding: str) -> list:
    """Return as few of the steps as still give the finding.

    Whole contracts and methods are left out first, because that keeps the numbers of the other objects. Then
    ever smaller stretches are left out, until `REPLAYED_STEPS` are used up.
    """
    replayed = 0

    def choose(fewer):
        nonlocal replayed
        if len(fewer) == len(steps) or replayed > REPLAYED_STEPS:
            return steps
        replayed += len(fewer)
        return fewer if replay(setup, fewer) == finding else steps

    for group_of in (lambda step: _name_step(step).partition(".")[0], _name_step):
        for group, _ in Counter(map(group_of, steps)).most_common():
            steps = choose([*[step for step in steps[:-1] if group_of(step) != group], steps[-1]])
    size = len(steps) // 2
    while size:
        for end in range(len(steps) - 1, 0, -size):
            steps = choose(steps[: max(end - size, 0)] + steps[end:])
        size //= 2
    return steps


def _name_step(step):
    return step.call.name if isinstance(step, Send) else type(step).__name__


def format_step(step: Send | Wait | Ask, people: Iterable[bytes]) -> str:
    """Write a step on one line, with people by their place in `people`."""
    names = {address: f"person{place}" for place, address in enumerate(people)}

    def show(value):
        if isinstance(value, tuple):
            return f"({', '.join(map(show, value))})"
        return names.get(value, f"<{len(value)} bytes>") if isinstance(value, bytes) else repr(value)

    match step:
        case Send(sender, call, carried):
            inside = f" with {carried.name}{show(carried.arguments)}" if carried else ""
            return f"{show(sender.address)}: {call.name}{show(call.arguments)}{inside}"
        case Wait(seconds, is_down):
            return f"{'an outage of' if is_down else 'wait'} {seconds / DAY:.2f} days"
        case Ask(contract, query, arguments):
            return f"ask {contract}.{query}{show(arguments)}"
    return "check the books and invariants"
