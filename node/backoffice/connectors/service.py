"""All connectors of one bank.toml: open them, run their rounds, and say how they are."""

import time
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, closing, contextmanager
from typing import NamedTuple

from node.backoffice.connectors.chain import Chain
from node.backoffice.connectors.comparison import Comparison, Finding, compare
from node.backoffice.connectors.database import ConnectorBook, open_books
from node.backoffice.connectors.interface import Announcement, Connector, Entry, Link, PayingConnector
from node.backoffice.connectors.listener import Inbox, listen
from node.backoffice.connectors.runner import Runner, compute_standing_path, load_last_round
from node.backoffice.connectors.settings import BankSettings
from node.backoffice.connectors.work import ConnectorPayout, ConnectorWork, EntryQuestion
from node.client.json_values import to_hex
from node.common.errors import disk_errors
from node.common.failure import Failure, slug_of
from node.common.i18n.message import _
from node.common.outages import end_pause
from node.common.service_health import CONNECTOR_FAILING_SECONDS, CONNECTOR_FOLDER, Health, save_health
from protocol.contracts.bank.keys import key_by_receipt
from protocol.crypto import SecretKey

NOT_APPOINTED = "connector.not_appointed"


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
        books = stack.enter_context(
            open_books(settings.home / CONNECTOR_FOLDER, chain.hash, settings.accounts)
        )
        runners = {}
        for name, connector in stack.enter_context(open_connectors(settings, chain)).items():
            path = compute_standing_path(key, name)
            runners[name] = runner = Runner(name, connector, books[name], chain, path)
            if isinstance(connector, PayingConnector):
                inbox = Inbox(connector, books[name], path, runner.wants_poll.set, runner.has_result.set)
                stack.enter_context(listen(connector.listen, inbox))
        yield runners


def report_health(settings: BankSettings, runners: Mapping[str, Runner]) -> None:
    """Tell the node in the same data directory that the connectors run, and which of them fail.

    Raises:
        OperationError: connector.disk.
    """
    failing = tuple(filter(None, [runner.find_failure() for runner in runners.values()]))
    with disk_errors("connector.disk", _("open the connector's directory")):
        save_health(settings.home / CONNECTOR_FOLDER, Health(int(time.time()), failing))


def end_pauses(settings: BankSettings, chain: Chain) -> int:
    """Let every service that has failed be tried at once; returns how many that is."""
    with open_books(settings.home / CONNECTOR_FOLDER, chain.hash, settings.accounts, is_shared=True) as books:
        outages = [(book, *one) for book in books.values() for one in book.list_outages().items()]
        for book, service, outage in outages:
            book.put_outage(service, end_pause(outage))
    return len(outages)


class AccountStatus(NamedTuple):
    """How the connector of an account is.

    Args:
        work: None if this key is not its connector.
        polled: when the provider last answered a poll; 0: never.
        refused: the confirmed entries that the ledger lacks, each with its last refusal, if any.
        differences: the entries that the ledger has otherwise than the provider.
        unknown: the pay-outs whose outcome is unknown.
    """

    name: str
    work: ConnectorWork | None
    polled: int
    is_silent: bool
    warnings: dict[str, str]
    refused: list[tuple[Entry, str]]
    differences: list[Comparison]
    unconfirmed: list[tuple[Announcement, int]]
    unknown: list[ConnectorPayout]


def list_statuses(settings: BankSettings, chain: Chain) -> list[AccountStatus]:
    """Describe each account, whether or not its connector is running."""
    with open_books(settings.home / CONNECTOR_FOLDER, chain.hash, settings.accounts, is_shared=True) as books:
        return [_describe(name, book, chain) for name, book in books.items()]


def find_work(chain: Chain, name: str) -> ConnectorWork | None:
    """Return the work of an account without taking its prompts; None if this key is not its connector."""
    try:
        return chain.fetch_work(name)
    except Failure as failure:
        if slug_of(failure) != NOT_APPOINTED:
            raise
        return None


def _describe(name: str, book: ConnectorBook, chain: Chain) -> AccountStatus:
    work, last = find_work(chain, name), load_last_round(book)
    warnings = last.warnings | {service.value: one.why for service, one in book.list_outages().items()}
    is_silent = time.time() - last.polled > CONNECTOR_FAILING_SECONDS
    if work is None:
        return AccountStatus(name, None, last.polled, is_silent, warnings, [], [], [], [])
    refusals, announced = {one.entry: one.why for one in book.list_entries()}, book.list_unconfirmed()
    compared = compare(chain, name, work, list(refusals))
    asked = [EntryQuestion(to_hex(key_by_receipt(one.receipt, 0))) for one, __ in announced]
    booked = chain.find_entries(name, asked)
    return AccountStatus(
        name,
        work,
        last.polled,
        is_silent,
        warnings,
        [(one.entry, refusals[one.entry]) for one in compared if one.finding is Finding.ABSENT],
        [one for one in compared if one.finding not in (Finding.ABSENT, Finding.HELD, Finding.AGREES)],
        [one for one, found in zip(announced, booked, strict=True) if found.state == "absent"],
        [one for one in work.payouts if one.state == "unknown"],
    )
