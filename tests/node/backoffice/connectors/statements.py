"""Statements of the paybill in the layout of the M-Pesa portal, and their import by two officers."""

import csv
from datetime import datetime
from typing import NamedTuple

from tests.node.backoffice.connectors.daraja import KENYA, SHORT_CODE
from tests.node.backoffice.connectors.mobile_money_day import BOOKKEEPER, TREASURER

OPENING = 50_000
_HEADINGS = (
    *("Receipt No.", "Completion Time", "Initiation Time", "Details", "Transaction Status", "Paid In"),
    *("Withdrawn", "Balance", "Balance Confirmed", "Reason Type", "Other Party Info"),
    *("Linked Transaction ID", "A/C No."),
)


class Line(NamedTuple):
    """A movement of the paybill in whole shillings, with what the payer typed."""

    receipt: str
    time: int
    amount: int
    typed: str = ""


def _write_time(seconds):
    return f"{datetime.fromtimestamp(seconds, KENYA):%d-%m-%Y %H:%M:%S}"


def write_statement(path, lines, end):
    """Write all lines up to a time, newest first."""
    balance, rows = OPENING, []
    for receipt, time, amount, typed in sorted(lines, key=lambda one: one.time):
        if time <= end:
            balance += amount
            kind = "Pay Bill Online" if amount > 0 else "Business Payment to Customer via API"
            figures = (f"{amount}.00", "") if amount > 0 else ("", f"{amount}.00")
            moment = _write_time(time)
            rows.append(
                (
                    receipt,
                    moment,
                    moment,
                    kind,
                    "Completed",
                    *figures,
                    f"{balance}.00",
                    "true",
                    kind,
                    "",
                    "",
                    typed,
                )
            )
    period = ("Time Period:", f"From 08-03-2027 00:00:00 To {_write_time(end)}")
    with path.open("w", newline="") as file:
        csv.writer(file).writerows([("Short Code:", SHORT_CODE), period, (), _HEADINGS, *reversed(rows)])
    return path


def write_until_yesterday(town, lines):
    now = town.coop.time
    return write_statement(town.folder / "statement.csv", lines, now - (now + 3 * 3_600) % 86_400 - 1)


def import_statement(town, lines):
    """Have the bookkeeper and a treasurer post the statement that ended with yesterday."""
    file = write_until_yesterday(town, lines)
    said = town.run(BOOKKEEPER, f"--yes bank import paybill {file}").text
    pending = town.sign_in(TREASURER).call("bank_listAccounts")[0]["pending"]
    assert pending, said
    town.ok(TREASURER, f"--yes bank approve {pending['request']} {file}")


def record_payouts(daraja, coop):
    """Return a list to which the debit of each pay-out is added."""
    lines = []
    daraja.on_paid = lambda receipt, request: lines.append(Line(receipt, coop.time, -int(request["Amount"])))
    return lines
