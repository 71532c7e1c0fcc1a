"""How a file in `moves/` declares the moves and invariants of its contract."""

from functools import partial
from inspect import isgenerator

from tests.histories.upgrades import adopt


class Moves:
    """The moves of one contract.

    Args:
        weight: how often a history turns to this contract, compared with the others.

    Attributes:
        methods: the names of the methods that its moves call.
        left_out: why no move calls a method, by its name.
    """

    def __init__(self, contract, weight=1.0):
        self.contract, self.weight = contract, weight
        self.methods, self.left_out, self.invariants = set(), {}, []
        self.first_moves, self._moves, self._weights = [], [], []

    def add(self, *methods, weight=1.0, at_first=0):
        """Declare a function of a history as a move that calls these methods of the contract, or of others
        if they are given as `contract.method`.

        A move that takes time is a generator, which yields the seconds until it goes on.

        Args:
            at_first: how often a history may begin with it, because other moves need what it creates.
        """

        def declare(move):
            self.methods.update(name if "." in name else f"{self.contract}.{name}" for name in methods)
            self._moves.append(move)
            self._weights.append(weight)
            self.first_moves += [move] * at_first
            return move

        return declare

    def add_drawn(self, *methods, weight=1.0):
        """Declare a move for each method, with all arguments drawn from its schema."""
        for method in methods:
            self.add(method, weight=weight)(partial(_call, f"{self.contract}.{method}"))

    def leave_out(self, *methods, reason):
        self.left_out |= {f"{self.contract}.{method}": reason for method in methods}

    def invariant(self, check):
        """Declare a function of a world that asserts what must hold between any two blocks."""
        self.invariants.append((self.contract, check))
        return check

    def make_one(self, history):
        """Make a random move, as a story. A contract that is not running is put to the members instead."""
        if self.contract not in history.coop.running.by_name:
            yield from adopt(history, self.contract)
        elif self._moves:
            (move,) = history.random.choices(self._moves, self._weights)
            yield from as_story(move, history)


def as_story(move, history):
    """Make a move as a generator, whether or not it takes time."""
    if isgenerator(story := move(history)):
        yield from story


def _call(name, history):
    history.call(name)
