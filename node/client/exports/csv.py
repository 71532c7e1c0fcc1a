"""CSV (RFC 4180) with a header line of keys, the same in every language."""

import csv
import io
from collections.abc import Iterable

from node.client.exports.report_table import Table, safe_text, tabulate_account, tabulate_journal
from node.common.journal.model import AccountExport, Place
from node.common.journal.postings import Posting


def write_table(table: Table) -> str:
    """Write a table; numbers are our own and stay numbers."""
    text = io.StringIO(newline="")
    writer = csv.writer(text)
    writer.writerow([column.key for column in table.columns])
    writer.writerows([safe_text(one) if isinstance(one, str) else one for one in row] for row in table.rows)
    return text.getvalue()


def write_account(export: AccountExport, place: Place) -> str:
    """Write the postings of one account with their running balance."""
    return write_table(tabulate_account(export, place))


def write_journal(postings: Iterable[Posting], place: Place) -> str:
    """Write a journal: one row a movement, given by the posting of either of its accounts."""
    return write_table(tabulate_journal(postings, place))
