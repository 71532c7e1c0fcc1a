"""Operational errors of this machine: disk, network, configuration, keys.

The other families of errors are in `protocol/errors.py`. The three lines that a person
reads are part of the error; their numbers are in `error_catalog.py`.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import TypeVar

from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import SENTENCE_ABOUT
from node.common.i18n.translation import as_message
from protocol.errors import MachineFailure

E = TypeVar("E", bound=BaseException)


class OperationError(MachineFailure):
    """Say that our machine could not do something, and what its owner can do about it.

    Args:
        slug: stable name, such as `sign_state.missing`.
        what: what happened, one sentence.
        why: the reason, with the numbers; never a secret.
        do: a command or a step that helps.
    """

    def __init__(self, slug: str, what: Message, why: Message, do: Message) -> None:
        super().__init__(f"{what} Why: {why} Do: {do}")
        self.slug = slug
        self.what = what
        self.why = why
        self.do = do


@contextmanager
def disk_errors(slug: str, action: Message) -> Iterator[None]:
    """Turn what a disk refuses into `OperationError`.

    Args:
        action: what could not be done, as in `save the key`.
    """
    try:
        yield
    except OSError as failure:
        raise OperationError(
            slug,
            _("Could not {action}.", action=action),
            SENTENCE_ABOUT(
                subject=failure.filename or _("the disk"),
                text=as_message(failure.strerror or type(failure).__name__),
            ),
            _("check the path, its owner and the free disk space"),
        ) from failure


def first_of(group: BaseExceptionGroup[E]) -> E:
    """Return the first failure in a group, however deep it lies."""
    failure: E | BaseExceptionGroup[E] = group
    while isinstance(failure, BaseExceptionGroup):
        failure = failure.exceptions[0]
    return failure
