"""How long work reports its progress. A command shows the reports, and elsewhere they go nowhere."""

from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from typing import Final, TypeAlias, TypeVar

from node.common.i18n.message import Message, _

Reporter: TypeAlias = Callable[[Message, int, int], None]
"""Is given the arguments of `report`."""

BLOCKS_CHECKED: Final = _("blocks checked: {done:,} of {total:,}")

_T = TypeVar("_T")
_REPORTER: Final[ContextVar[Reporter | None]] = ContextVar("reporter", default=None)


@contextmanager
def reporting(reporter: Reporter | None) -> Iterator[None]:
    """Pass on the reports of the work inside this block; None drops them."""
    token = _REPORTER.set(reporter)
    try:
        yield
    finally:
        _REPORTER.reset(token)


def report(step: Message, done: int, total: int) -> None:
    """Report how much of a step is done. Its message has the placeholders `done` and `total`."""
    if (reporter := _REPORTER.get()) is not None:
        reporter(step, done, total)


def track(step: Message, items: Iterable[_T], total: int) -> Iterable[_T]:
    """Pass on some items, and report each one when its turn is over. The total may be an estimate."""
    return items if _REPORTER.get() is None else _report_each(step, items, total)


def _report_each(step: Message, items: Iterable[_T], total: int) -> Iterator[_T]:
    for done, item in enumerate(items, 1):
        yield item
        report(step, done, max(done + 1, total))
    report(step, total, total)
