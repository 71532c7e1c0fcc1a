"""`coopd bank`: run the connectors of bank.toml, try them, and see what needs attention."""

import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import datetime, timedelta, timezone
from typing import Any, Final

from cyclopts import App

from node.backoffice.connectors.chain import Chain, to_decimal
from node.backoffice.connectors.comparison import Comparison, Finding
from node.backoffice.connectors.interface import Connector, PayingConnector, ProviderError
from node.backoffice.connectors.runner import Runner, compute_standing_path
from node.backoffice.connectors.service import (
    NOT_APPOINTED,
    AccountStatus,
    end_pauses,
    list_statuses,
    open_connectors,
    open_runners,
    report_health,
)
from node.backoffice.connectors.settings import BankSettings, load_bank_settings, open_key
from node.backoffice.connectors.work import ConnectorWork
from node.cli.operator.systemd_unit import make_connector_unit
from node.cli.operator.target_node import client_of
from node.cli.session import session, tr
from node.client.client import Client
from node.client.rpc import ASK_ANOTHER
from node.common.config import find_home, load
from node.common.failure import Exit, Failure, slug_of
from node.common.i18n.message import Message, _
from node.common.journal.postings import format_day
from node.common.log import get_logger, set_up
from protocol.contracts.bank.references import format_reference
from protocol.crypto import SecretKey

PAUSE_SECONDS: Final = 2
"""Between two rounds when nothing waits."""
ONCE_RESULT_SECONDS: Final = 30
"""For so long a single run waits for the result of a pay-out, before it leaves the others to the next run."""
_PROBLEMS: Final = {
    Finding.AMOUNT: _("The provider has {amount:,f} for {receipt}, but the books have {booked:,f}."),
    Finding.UNSETTLED: _(
        "Pay-out {reference} was paid under the receipt {receipt}, but that debit is not assigned to it. "
        "See: coop bank open"
    ),
}
_NOTES: Final = {
    Finding.WITHDRAWN: _(
        "Note: officers have withdrawn {receipt}, {amount:,f}, which the provider has confirmed."
    ),
    Finding.TARGET: _(
        "Note: {receipt} has the reference {reference}, but its money is elsewhere in the books."
    ),
    Finding.DAY: _("Note: the provider dates {receipt} {day}, and the books {booked_day}."),
}
"""Differences that follow from a statement or from officers' decisions, and so need no attention."""

bank_app = App(name="bank", help="Post confirmed payments and send pay-outs; the settings are in bank.toml.")


@bank_app.command(name="run")
def run_connectors(*, once: bool = False) -> None:
    """Run the connectors in the foreground.

    Args:
        once: Do everything that is due now, then exit. Results that arrive later are asked for next time.
    """
    set_up()
    with _open() as (settings, chain, key), open_runners(settings, chain, key) as runners:
        held_up: dict[str, str] = {}
        while True:
            busy = [_run_round(name, runner, held_up, must_succeed=once) for name, runner in runners.items()]
            report_health(settings, runners)
            patience = ONCE_RESULT_SECONDS if once else PAUSE_SECONDS
            if not any(busy) and not any(runner.await_result(patience) for runner in runners.values()):
                if once:
                    return
                time.sleep(PAUSE_SECONDS)


def _run_round(name: str, runner: Runner, held_up: dict[str, str], *, must_succeed: bool) -> bool:
    """Run a round. A gateway that is down, or an appointment that is missing, is logged once and awaited."""
    try:
        is_busy = runner.run_round()
    except Failure as failure:
        may_pass = failure.is_applied_unknown or slug_of(failure) in (*ASK_ANOTHER, NOT_APPOINTED)
        if must_succeed or not may_pass:
            raise
        if held_up.get(name) != failure.label:
            get_logger("bank").warning("connector_waits", account=name, why=f"{failure.what} {failure.why}")
        held_up[name] = failure.label
        return False
    held_up.pop(name, None)
    return is_busy


@bank_app.command(name="status")
def show_status() -> None:
    """Show the connector's key, and whatever needs attention; exits with 1 if anything does."""
    with _open() as (settings, chain, __):
        statuses = list_statuses(settings, chain)
    zone = timezone(timedelta(seconds=chain.account.context.genesis.utc_offset_seconds))

    def format_time(seconds: int) -> str:
        return f"{datetime.fromtimestamp(seconds, zone):%Y-%m-%d %H:%M}"

    lines, needs_attention = [tr("Key of this connector: {key}", key=chain.address)], False
    for status in statuses:
        problems = list(_list_problems(status, chain.address, format_time))
        polled = (
            tr("last poll at {time}", time=format_time(status.polled)) if status.polled else tr("no poll yet")
        )
        notes = _describe_differences(status, _NOTES)
        lines += [f"{status.name}: {polled}", *[f"  {line}" for line in (*problems, *notes)]]
        needs_attention |= bool(problems)
    session.terminal.show({"key": chain.address, "accounts": list(map(_to_json, statuses))}, "\n".join(lines))
    if needs_attention:
        raise SystemExit(Exit.REFUSED)


def _list_problems(status: AccountStatus, key: str, format_time: Callable[[int], str]) -> Iterator[str]:
    work = status.work
    if work is None:
        text = _("The key is not appointed. A director runs: coop bank connector appoint {name} {key}")
        yield tr(text, name=status.name, key=key)
        return
    if status.is_silent:
        yield tr("The provider has not been polled lately. Check the service coopd-bank.")
    yield from [f"{subject}: {why}" for subject, why in status.warnings.items()]
    if work.held:
        yield tr("Entries that wait for a treasurer: {n}. See: coop bank connector", n=work.held)
    for entry, why in status.refused:
        text = _("Not posted: {receipt}, {amount:,f}. {why}")
        yield tr(
            text, receipt=entry.receipt, amount=entry.amount, why=why or _("The connector will report it.")
        )
    yield from _describe_differences(status, _PROBLEMS)
    for (receipt, amount), seconds in status.unconfirmed:
        text = _("Unconfirmed, and not credited: {receipt}, {amount:,f}, announced at {time}.")
        yield tr(text, receipt=receipt, amount=amount, time=format_time(seconds))
    for one in status.unknown:
        text = _("Outcome unknown, and still on hold: pay-out {reference}, {amount:,f}.")
        yield tr(text, reference=format_reference("P", one.payout), amount=to_decimal(one.amount, work))


def _describe_differences(status: AccountStatus, texts: dict[Finding, Message]) -> list[str]:
    def describe(one: Comparison, work: ConnectorWork) -> str:
        booked = {"booked": to_decimal(one.booked.amount, work), "booked_day": format_day(one.booked.day)}
        return tr(texts[one.finding], **one.entry._asdict(), **booked)

    return [describe(one, status.work) for one in status.differences if status.work and one.finding in texts]


def _to_json(status: AccountStatus) -> dict[str, Any]:
    return {
        "name": status.name,
        "isAppointed": status.work is not None,
        "polled": status.polled,
        "warnings": status.warnings,
        "held": 0 if status.work is None else status.work.held,
        "refused": [
            {"receipt": one.receipt, "amount": str(one.amount), "why": why} for one, why in status.refused
        ],
        "differences": [
            {"receipt": one.entry.receipt, "kind": one.finding.value} for one in status.differences
        ],
        "unconfirmed": [
            {"receipt": one.receipt, "amount": str(one.amount)} for one, __ in status.unconfirmed
        ],
        "unknown": [one.payout for one in status.unknown],
    }


@bank_app.command(name="retry")
def retry() -> None:
    """End the pauses of pay-outs and polls, after you have fixed their cause."""
    with _open() as (settings, chain, __):
        count = end_pauses(settings, chain)
    session.terminal.show(
        {"retried": count}, tr("Pauses ended: {n}. The connector tries again now.", n=count)
    )


@bank_app.command(name="test")
def test_connectors() -> None:
    """Try the settings of each connector at its provider, without moving any money."""
    _ask_each(lambda name, connector, key: connector.test())


@bank_app.command(name="register")
def register() -> None:
    """Tell each provider where to announce payments. Run it once, before the first `coopd bank test`."""

    def register_one(name: str, connector: Connector, key: SecretKey) -> list[Message]:
        return (
            connector.register(compute_standing_path(key, name))
            if isinstance(connector, PayingConnector)
            else []
        )

    _ask_each(register_one)


def _ask_each(ask: Callable[[str, Connector, SecretKey], list[Message]]) -> None:
    said: dict[str, list[str]] = {}
    with _open() as (settings, chain, key), open_connectors(settings, chain) as connectors:
        for name, connector in connectors.items():
            try:
                said[name] = [tr(sentence) for sentence in ask(name, connector, key)]
            except ProviderError as error:
                raise Failure(
                    _("The connector of {name} does not work.", name=name),
                    error.why,
                    _("check bank.toml, the secrets that it names, and the provider"),
                    "connector.provider",
                ) from None
    session.terminal.show(
        said, "\n".join(f"{name}: {line}" for name, lines in said.items() for line in lines)
    )


@bank_app.command(name="service")
def show_service(*, user: str = "") -> None:
    """Print the connectors' systemd unit, for /etc/systemd/system/coopd-bank.service.

    Args:
        user: User that runs the service. Default: the owner of the data directory.
    """
    text = make_connector_unit(_load_settings().home, user)
    session.terminal.show({"unit": text}, text)


def _load_settings() -> BankSettings:
    return load_bank_settings((session.home or find_home("coopd")).expanduser().absolute())


@contextmanager
def _open() -> Iterator[tuple[BankSettings, Chain, SecretKey]]:
    settings = _load_settings()
    key, url = open_key(settings.home), settings.gateway or client_of(load(session.home)).url
    with Client.connect(url, language=session.terminal.language) as client:
        yield settings, Chain(client, key), key
