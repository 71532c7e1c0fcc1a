"""All connectors of one bank.toml: open them, run their rounds, and say how they are."""

import time
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager
from typing import NamedTuple

from node.backoffice.connectors.chain import Chain
from node.backoffice.connectors.database import ConnectorBook, open_books
from node.backoffice.connectors.interface import Announcement, Connector, Entry, Link, PayingConnector
from node.backoffice.connectors.listener import Inbox, listen
from node.backoffice.connectors.runner import Runner, compute_standing_path, load_health
from node.backoffice.connectors.settings import STATE_FOLDER, BankSettings
from node.backoffice.connectors.work import ConnectorPayout, ConnectorWork
from node.common.failure import Failure, slug_of
from protocol.crypto import SecretKey

NOT_APPOINTED = "connector.not_appointed"
SILENT_SECONDS = 10 * 60
"""A connector that has not polled for so long is reported as not working."""


@contextmanager
def open_connectors(settings: BankSettings, chain: Chain) -> Iterator[dict[str, Connector]]:
    """Make the connector of each account."""
    with ExitStack() as stack:
        yield {
            name: stack.enter_context(
                closing(make(Link(name, chain.hash, chain.account.call, chain.address)))
            )
            for name, make in settings.accounts.items()
        }


@contextmanager
def open_runners(settings: BankSettings, chain: Chain, key: SecretKey) -> Iterator[dict[str, Runner]]:
    """Make the runner of each account, and listen for callbacks.

    Raises:
        OperationError: those of `open_books` and `listen`.
    """
    with ExitStack() as stack:
        books = stack.enter_context(open_books(settings.home / STATE_FOLDER, chain.hash, settings.accounts))
        runners = {}
        for name, connector in stack.enter_context(open_connectors(settings, chain)).items():
            path = compute_standing_path(key, name)
            runners[name] = Runner(name, connector, books[name], chain, path)
            if isinstance(connector, PayingConnector):
                inbox = Inbox(connector, books[name], path, runners[name].wants_poll.set)
                stack.enter_context(listen(connector.listen, inbox))
        yield runners


class AccountStatus(NamedTuple):
    """How the connector of an account is.

    Args:
        work: None if this key is not its connector.
        polled: when the provider last answered a poll; 0: never.
        refused: the confirmed entries that the chain has refused so far, with the reason.
        unknown: the pay-outs whose outcome is unknown.
    """

    name: str
    work: ConnectorWork | None
    polled: int
    is_silent: bool
    warnings: dict[str, str]
    refused: list[tuple[Entry, str]]
    unconfirmed: list[tuple[Announcement, int]]
    unknown: list[ConnectorPayout]


def list_statuses(settings: BankSettings, chain: Chain) -> list[AccountStatus]:
    """Describe each account, whether or not its connector is running."""
    with open_books(settings.home / STATE_FOLDER, chain.hash, settings.accounts, is_shared=True) as books:
        return [_describe(name, book, find_work(chain, name)) for name, book in books.items()]


def find_work(chain: Chain, name: str) -> ConnectorWork | None:
    """Return the work of an account without taking its prompts; None if this key is not its connector."""
    try:
        return chain.fetch_work(name)
    except Failure as failure:
        if slug_of(failure) != NOT_APPOINTED:
            raise
        return None


def _describe(name: str, book: ConnectorBook, work: ConnectorWork | None) -> AccountStatus:
    health = load_health(book)
    return AccountStatus(
        name,
        work,
        health.polled,
        time.time() - health.polled > SILENT_SECONDS,
        health.warnings,
        [(entry, why) for entry, why in book.list_waiting() if why],
        book.list_unconfirmed(),
        [one for one in (work.payouts if work else ()) if one.state == "unknown"],
    )
