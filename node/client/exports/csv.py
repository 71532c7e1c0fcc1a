"""CSV (RFC 4180) with a header line of keys, the same in every language."""

import csv
import io
from collections.abc import Iterable

from node.client.exports.report_table import Table, safe_text, tabulate_account, tabulate_journal
from node.common.journal.model import AccountExport, ExportContext
from node.common.journal.postings import Posting


def format_table(table: Table) -> str:
    """Write a table; numbers are our own and stay numbers."""
    text = io.StringIO(newline="")
    writer = csv.writer(text)
    writer.writerow([column.key for column in table.columns])
    writer.writerows([safe_text(one) if isinstance(one, str) else one for one in row] for row in table.rows)
    return text.getvalue()


def format_account(export: AccountExport, place: ExportContext) -> str:
    """Write the postings of one account with their running balance."""
    return format_table(tabulate_account(export, place))


def format_journal(postings: Iterable[Posting], place: ExportContext) -> str:
    """Write a journal: one row a movement, given by the posting of either of its accounts."""
    return format_table(tabulate_journal(postings, place))
