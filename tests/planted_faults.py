"""Faults in tests: the kernel contains them, and only those that a test has planted may pass.

Containment turns a bug into a refusal or a failed receipt, which a test could take for an ordinary one.
`fail_on_faults` ends the test instead, wherever in this process the kernel contains an exception.
"""

import re
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

from protocol.vm.contract import Method
from protocol.vm.faults import Fault
from protocol.vm.keys import uint_key
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.values import Uint8

_UNPLANTED = r"(?m)^exception: (?!.*Planted)"
_make_fault = Fault.__init__
_expected: list[type[Exception]] = []


class Planted(Exception):
    """Stands for a bug in a contract."""


class Trace(Record):
    """Rows that a planted bug writes before it raises."""

    value: Uint8 = 1


TRACES = Table(65_535, 1, "trace", (uint_key("number", 8),), Trace)


class UnplantedFault(BaseException):
    """The kernel contained an exception that no test planted. No `except Exception` can catch this."""


def fail_on_faults() -> None:
    """From now on, fail at each fault that is not planted."""

    def make(fault: Fault, error: Exception, id: bytes, place: str) -> None:
        if not isinstance(error, (Planted, *_expected)):
            raise UnplantedFault(f"a fault was contained in {place}: {error!r}") from error
        _make_fault(fault, error, id, place)

    Fault.__init__ = make


def list_unplanted_reports(folder: Path) -> list[Path]:
    """List the reports of faults that no test has planted, in all data directories under a folder."""
    return [path for path in folder.rglob("faults/*.txt") if re.search(_UNPLANTED, path.read_text())]


@contextmanager
def expecting(kind: type[Exception]) -> Iterator[None]:
    """Let faults of another kind pass too, for a test that causes them without raising `Planted`."""
    _expected.append(kind)
    try:
        yield
    finally:
        _expected.pop()


@contextmanager
def replacing(method: Method, run: Callable[..., object]) -> Iterator[None]:
    """Give a method other code. Take the method from the registry that runs, since `controls` wraps each."""
    before = method.run
    object.__setattr__(method, "run", run)
    try:
        yield
    finally:
        object.__setattr__(method, "run", before)


@contextmanager
def planting(method: Method, error: type[BaseException] = Planted) -> Iterator[None]:
    """Let a method do its work and then raise, so that there is something to take back."""
    run = method.run

    def raising(*arguments: object) -> None:
        run(*arguments)
        raise error

    with replacing(method, raising):
        yield
