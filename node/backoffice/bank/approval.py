"""Compare the batch that waits for approval with the one that the approver's own download gives."""

from collections import Counter
from collections.abc import Sequence
from functools import partial

from node.backoffice.bank.downloads import Download
from node.backoffice.bank.targets import MEMBER_KINDS
from node.common.amounts import format_amount
from node.common.i18n.message import _
from node.common.journal.postings import format_day
from node.common.rpc_errors import RpcFailure
from protocol.contracts.bank.lists import make_list
from protocol.contracts.bank.records import Row, Statement
from protocol.vm.records import replace


def check_copy(filed: Statement, own: Statement, decimals: int) -> None:
    """Check that two statements agree in everything but the digests of their files.

    Raises:
        RpcFailure: statement.differs.
    """
    if replace(own, files=filed.files) == filed:
        return
    money = partial(format_amount, decimals=decimals)
    if own.last_day != filed.last_day:
        detail = _(
            "The batch ends on {filed}, but your files are complete only up to {own}",
            filed=format_day(filed.last_day),
            own=format_day(own.last_day),
        )
    elif own.closing != filed.closing:
        text = _("The batch has a closing balance of {filed}, and your files have {own}")
        detail = text(filed=money(filed.closing), own=money(own.closing))
    elif (own.credits, own.debits) != (filed.credits, filed.debits):
        detail = _(
            "The batch brings in {credits} and takes out {debits}; the new entries of your files bring in "
            "{own_credits} and take out {own_debits}",
            credits=money(filed.credits),
            debits=money(filed.debits),
            own_credits=money(own.credits),
            own_debits=money(own.debits),
        )
    elif own.listing != filed.listing:
        detail = _("The sums agree, but at least one entry has another day, amount or target")
    else:
        detail = _("The books have changed since the batch was filed")
    raise RpcFailure("statement.differs", detail=detail)


def check_rows(filed: Statement, rows: Sequence[Row], download: Download) -> list[Row]:
    """Check the rows that a gateway shows against the batch and a download, without trusting that gateway.

    It cannot invent an entry or a balance, then. Matches depend on the books and the directory, so those are
    returned that go to a member although the entry's only reference names something else.

    Raises:
        RpcFailure: statement.differs.
    """
    entries, closing = download.entries, download.compute_balance(filed.last_day)
    listed = Counter((row.day, row.amount) for row in rows if not row.is_part)
    is_real = listed <= Counter((entry.day, entry.amount) for entry in entries)
    if make_list(rows)[0] != filed.listing or not is_real or closing != filed.closing:
        detail = _("The node says that they agree, but your own computer finds that they do not")
        raise RpcFailure("statement.differs", detail=detail)
    pieces = [piece for entry in entries for piece in (entry, *entry.parts)]
    named = Counter(
        (one.day, one.amount, one.references[0].target) for one in pieces if len(one.references) == 1
    )
    unnamed = Counter((one.day, one.amount) for one in pieces if len(one.references) != 1)
    doubtful = []
    for row in rows:
        if named[row.day, row.amount, row.target]:
            named[row.day, row.amount, row.target] -= 1
        elif row.target.kind in MEMBER_KINDS:
            unnamed[row.day, row.amount] -= 1
            doubtful += [row] if unnamed[row.day, row.amount] < 0 else []
    return doubtful
