"""The linked bank account of the demo village, its bookkeeper, and a statement to try. All is invented."""

import csv
import io
from dataclasses import replace
from pathlib import Path
from typing import Final

from node.backoffice.founding.programs import call
from node.common.files import write_whole
from node.common.journal.model import format_amount
from node.common.journal.postings import format_day
from node.devtools.localnet.demo_coop import CURRENCY, YUAN
from node.devtools.localnet.demo_genesis import demo_address
from protocol.chain.genesis import Genesis
from protocol.contracts.bank.records import BOOKKEEPER, AccountKind, AccountTerms, Rule
from protocol.contracts.bank.references import format_reference
from protocol.contracts.ledger.chart import Chart
from protocol.money import compute_day
from protocol.vm.records import to_value

ACCOUNT: Final = "collections"
"""It begins empty, beside the account of the custodian `bank`, which shows how a balance is attested."""
CLERK: Final = "lin"
STATEMENT_FILE: Final = "statement.csv"
_DAYS: Final = 5
_ENTRIES: Final = (
    (1, 300 * YUAN, f"Ada Okembe {format_reference('M', 1)}"),
    (1, 200 * YUAN, f"Bo Varesco, shares {format_reference('C', 2)}"),
    (2, 150 * YUAN, f"Cy Tolobe {format_reference('M', 3)[:-2]}30"),
    (3, 80 * YUAN, "Transfer from member 11"),
    (4, -120 * YUAN, "Riverbend Telephone, direct debit"),
    (4, -15 * YUAN, "ACCOUNT FEE"),
)
"""Days after the start day, amount and text. Cy has swapped two digits."""


def write_statement(start_day: int) -> bytes:
    """Return the sample statement as a bank's CSV file."""
    text, balance = io.StringIO(), 0
    writer = csv.writer(text)
    writer.writerow(("Date", "Description", "Amount", "Balance"))
    for days, amount, description in _ENTRIES:
        balance += amount
        writer.writerow(
            (format_day(start_day + days), description, format_amount(amount, 2), format_amount(balance, 2))
        )
    return text.getvalue().encode()


def add_bank(home: Path, genesis: Genesis) -> Genesis:
    """Put the sample statement into a cluster's folder, and return a genesis that links its account."""
    start_day = compute_day(genesis.time_ms // 1_000, genesis.utc_offset_seconds) - _DAYS
    write_whole(home / STATEMENT_FILE, write_statement(start_day))
    fee = Rule("ACCOUNT FEE", is_credit=False, maximum=50 * YUAN, class_=int(Chart.EXPENSES))
    terms = AccountTerms(ACCOUNT, AccountKind.BANK, CURRENCY, None, (), start_day, rules=(fee,))
    calls = (
        call("bank.link_account", *to_value(terms)),
        call("members.grant_role", demo_address(CLERK), BOOKKEEPER, term_seconds=0),
    )
    return replace(genesis, programs=(*genesis.programs, ((), calls, ())))
