"""`coop pay --list`: check a file of payments, say what it comes to, and pay it with a progress bar."""

import sys
from contextlib import closing
from pathlib import Path
from typing import Final

from node.cli.member.actor import Actor, open_actor
from node.cli.member.member_session import session, tr
from node.client import PreparedList
from node.client.context import Observer
from node.common.failure import Exit, Failure
from node.common.i18n.message import _
from protocol.addresses import format_tx_id

BAR_WIDTH: Final = 30


class _Bar(Observer):
    """Shows how many payments are made: on one line of a terminal, or on a line for each part."""

    def __init__(self) -> None:
        terminal = session.terminal
        self._is_redrawn = sys.stderr.isatty() and not terminal.quiet and not terminal.json
        self.paid = 0

    def on_sending(self, ref: str) -> None:
        """Record that a transaction leaves the machine."""
        session.has_sent = True

    def show(self, paid: int, count: int) -> None:
        """Draw the bar."""
        self.paid, filled = paid, BAR_WIDTH * paid // count
        line = f"[{'#' * filled:.<{BAR_WIDTH}}] " + tr("{paid:,} of {count:,} paid", paid=paid, count=count)
        if self._is_redrawn:
            sys.stderr.write(f"\r{line}")
            sys.stderr.flush()
        else:
            session.terminal.note(line)

    def close(self) -> None:
        """End the line of the bar."""
        if self._is_redrawn:
            sys.stderr.write("\n")


def pay_list(file: Path, memo: str, currency: str | None, *, has_single_options: bool, dry_run: bool) -> None:
    """Pay what is left of a list.

    Args:
        has_single_options: a payee, or an option that only a single payment has, was typed too.
    """
    if has_single_options:
        raise Failure(
            _("Nothing was paid."),
            _("give either a payee and an amount, or a list, whose memo cannot be private."),
            _("for example: coop pay bo 25, or: coop pay --list wages.csv"),
            "cli.usage",
            Exit.USAGE,
        )
    actor, terminal, bar = open_actor(), session.terminal, _Bar()
    account = actor.signer
    account.context = account.context._replace(observer=bar)
    prepared = account.prepare_list(file, reference=memo, currency=currency, sponsor=session.find_sponsor())
    summary = {
        "count": prepared.count,
        "total": str(prepared.total),
        "currency": prepared.asset.symbol,
        "paidBefore": prepared.count - prepared.count_left,
        "unchecked": prepared.unchecked,
    }
    terminal.note("\n".join(_describe(actor, prepared)))
    if dry_run:
        return terminal.show(summary, tr("Every row can be paid. Nothing was signed or sent."))
    terminal.confirm(_("Sign and send?"))
    ids = _pay(prepared, bar)
    said = tr(
        "The list is paid: {amount}, payments: {count:,}. The receipts are verified and saved.",
        amount=actor.words.format_amount(prepared.total, prepared.asset.number),
        count=prepared.count,
    )
    terminal.show(summary | {"transactions": ids}, said)


def _pay(prepared: PreparedList, bar: _Bar) -> list[str]:
    try:
        with closing(bar):
            return [format_tx_id(tx_id) for tx_id in prepared.pay(bar.show)]
    except (Failure, KeyboardInterrupt):
        text = tr(
            "The list is not finished; payments confirmed: {paid:,} of {count:,}. The same command pays the "
            "rest, and nobody twice.",
            paid=bar.paid,
            count=prepared.count,
        )
        session.terminal.warn(text)
        raise


def _describe(actor: Actor, prepared: PreparedList) -> list[str]:
    """Say what is about to be signed, and what may surprise the payer."""
    amount = actor.words.format_amount(prepared.total_left, prepared.asset.number)
    lines = [tr("Pay {amount} in all; payments: {count:,}", amount=amount, count=prepared.count_left)]
    if before := prepared.count - prepared.count_left:
        lines.append(tr("Sent before, and not paid again: {count:,}", count=before))
    if prepared.repeated:
        lines.append(tr("Payees who appear in more than one row: {count:,}", count=prepared.repeated))
    if prepared.unchecked:
        text = tr(
            "Warning: rows that are paid by member number alone: {count:,}. They have no full name that "
            "could be compared with the member directory. A wrong number pays somebody else, and payments "
            "are final.",
            count=prepared.unchecked,
        )
        lines.append(text)
    gas, fee = prepared.estimate_gas()
    if fee is None:
        text = tr(
            "Warning: your free quota lacks about {gas:,} gas, so the list will stop part-way. Pay the rest "
            "on a later day, or use --sponsor.",
            gas=gas,
        )
        session.terminal.warn(text)
    elif fee:
        fee_asset = actor.client.call("auth_fee")["value"]["asset"]
        lines.append(tr("Fee: about {fee}", fee=actor.words.format_amount(fee, fee_asset)))
    return lines
