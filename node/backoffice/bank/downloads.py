"""Join the downloaded files of one account, which may overlap, into one set of entries."""

from collections import defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import replace
from typing import Final, NamedTuple

from node.backoffice.bank.pieces import Piece, refuse_statement
from node.backoffice.bank.runs import (
    Hole,
    Run,
    chain_runs,
    choose_days,
    list_holes,
    make_run,
    refuse_contradiction,
)
from node.client.statements.model import Options, Reading, Statement
from node.client.statements.reading import read_download
from node.common.i18n.message import _
from node.common.journal.postings import format_day
from node.common.rpc_errors import RpcFailure
from protocol.contracts.bank.keys import digest_number, key_by_receipt
from protocol.contracts.bank.records import AccountKind

NOTIFICATION: Final = "camt.054"
_KINDS: Final = {"mpesa": AccountKind.MPESA, "wechat": AccountKind.WECHAT, "alipay": AccountKind.ALIPAY}
"""Every other format is a bank's."""


class Download(NamedTuple):
    """The entries of some files, each once.

    Args:
        closing: the bank's balance at the end of `last_day`.
        balances: its balance at the end of other days, as far as the files tell, oldest first.
        holes: the days in between that the files do not cover.
        stated_start: the day before which they say that they have nothing, or 0.
        other_accounts: the accounts whose statements are in the files and were left out.
    """

    entries: list[Piece]
    first_day: int
    last_day: int
    closing: int
    balances: Sequence[tuple[int, int]] = ()
    holes: Sequence[Hole] = ()
    stated_start: int = 0
    other_accounts: Sequence[str] = ()

    def compute_balance(self, day: int) -> int:
        """Compute the bank's balance at the end of a day, which is right only if no later day is missing."""
        return self.closing - sum(entry.amount for entry in self.entries if entry.day > day)

    def cover_since(self, day: int | None) -> "Download":
        """Return the download of an officer who says that it has every entry since a day."""
        if day is None:
            return self
        holes = [one._replace(last=min(one.last, day - 1)) for one in self.holes if one.first < day]
        return self._replace(first_day=min(self.first_day, day), holes=holes)


class Expected(NamedTuple):
    """The account to which files must belong. `numbers` are digests; without any, every number passes."""

    name: str
    kind: int
    numbers: tuple[bytes, ...]
    symbol: str
    decimals: int


def read_files(files: Iterable[bytes], options: Options, account: Expected, closing: int | None) -> Download:
    """Read and join files as `join_files` does. The account's currency counts where nothing names one."""
    return join_files(read_download(files, options, account.symbol.upper()), account, closing)


def join_files(readings: Sequence[Reading], account: Expected, closing: int | None = None) -> Download:
    """Join files of one account. `closing` is the closing balance as somebody has typed it.

    Raises:
        RpcFailure: statement.refused.
    """
    runs, notified, others = list[Run](), list[Piece](), dict[str, None]()
    has_own = any(_has_number(one, account) for reading in readings for one in reading.statements)
    for place, reading in enumerate(readings, 1):
        own, left_out = _select_statements(place, reading, account, has_own and reading.is_from_archive)
        others |= dict.fromkeys(left_out)
        found = [run for one in own if (run := make_run(place, one, account.decimals))]
        if reading.format == NOTIFICATION:
            notified += [entry for run in found for entry in run.entries]
        else:
            runs += found
    if not runs:
        detail = _("The files have no statement with a date. A camt.054 only adds details to a statement")
        raise refuse_statement("format", detail)
    runs = chain_runs(runs)
    entries = choose_days(runs) if account.kind == AccountKind.BANK else _join_by_receipt(runs)
    newest = max(runs, key=lambda run: (run.last_day, _count_last_day(run), run.closing is not None))
    newest.closing = _choose_closing(newest.closing, closing)
    # A day that one download has only in part has its true balance in the download that ends later.
    ordered = [*sorted(runs, key=lambda run: run.last_day), newest]
    balances = dict([one for run in ordered for one in run.list_balances()])
    return Download(
        _add_details(entries, notified),
        runs[0].first_day,
        newest.last_day,
        newest.closing,
        sorted(balances.items()),
        list_holes(runs),
        runs[0].stated_start or 0,
        list(others),
    )


def _has_number(statement: Statement, account: Expected) -> bool:
    return not (statement.account and account.numbers) or digest_number(statement.account) in account.numbers


def _select_statements(
    place: int, reading: Reading, account: Expected, may_be_other: bool
) -> tuple[list[Statement], list[str]]:
    """Return the account's statements in a file, and the names of the other accounts that it has.

    Args:
        may_be_other: the whole file may be of other accounts, as in a bank's archive of all accounts.
    """
    numbered = [at for at, one in enumerate(reading.statements) if _has_number(one, account)]
    own = {at for at in numbered if reading.statements[at].currency in (None, account.symbol.upper())}
    for problem in reading.problems:
        if problem.statement is None or problem.statement in own or not own:
            where = _("{where}: {text}", where=problem.where, text=problem.text)
            text = _("File {n}: {problem}", n=place, problem=where if problem.where else problem.text)
            raise refuse_statement(problem.code, text)
    if _KINDS.get(reading.format or "", AccountKind.BANK) != account.kind:
        detail = _(
            "File {n} has the format {format}, which does not belong to the kind of the account {name}",
            n=place,
            format=reading.format,
            name=account.name,
        )
        raise refuse_statement("account", detail)
    if not own and (numbered or not may_be_other):
        raise _refuse_other(
            place, reading.statements[numbered[0] if numbered else 0], account, bool(numbered)
        )
    statements = [reading.statements[at] for at in sorted(own)]
    _check_own(place, statements, account)
    others = [one for at, one in enumerate(reading.statements) if at not in own]
    return statements, [f"{one.account or ''} {one.currency or ''}".strip() for one in others]


def _check_own(place: int, statements: list[Statement], account: Expected) -> None:
    """Check what the problems of a file, of which only the first are reported, may not have said."""
    if not account.numbers and len({one.account for one in statements} - {None}) > 1:
        detail = _(
            "File {n} has several accounts, and the board has not given the number of the account {name}",
            n=place,
            name=account.name,
        )
        raise refuse_statement("account", detail)
    if any(one.balanced is False or one.currency is None for one in statements):
        raise refuse_statement("damaged", _("File {n} has problems, which coop bank read lists", n=place))


def _refuse_other(place: int, statement: Statement, account: Expected, has_number: bool) -> RpcFailure:
    if has_number:
        text = _("File {n} is in {currency}, but the account is kept in {symbol}")
        return refuse_statement("currency", text(n=place, currency=statement.currency, symbol=account.symbol))
    text = _("File {n} is a statement of {number}, which is not among the numbers of the account {name}")
    return refuse_statement("account", text(n=place, number=statement.account, name=account.name))


def _count_last_day(run: Run) -> int:
    return sum(entry.day == run.last_day for entry in run.entries)


def _choose_closing(stated: int | None, typed: int | None) -> int:
    if stated is not None and typed not in (None, stated):
        raise refuse_statement("closing", _("The closing balance that you gave is not the one in the file"))
    closing = typed if stated is None else stated
    if closing is None:
        detail = _(
            "The file has no balance, or only that of a later day. Give the bank's balance after its last "
            "entry as closing balance"
        )
        raise refuse_statement("closing", detail)
    return closing


def _join_by_receipt(runs: Iterable[Run]) -> list[Piece]:
    found: dict[bytes, tuple[Run, Piece]] = {}
    for run in runs:
        for entry in run.entries:
            key = key_by_receipt(entry.receipt, entry.amount)
            other_run, other = found.get(key, (None, entry))
            if not entry.receipt.strip() or other_run is run:
                detail = _(
                    "An entry of {day} has no receipt number, or the same as another entry",
                    day=format_day(entry.day),
                )
                raise refuse_statement("damaged", detail)
            if other_run is not None and (other.day, other.amount) != (entry.day, entry.amount):
                raise refuse_contradiction(run, other_run, other.day)
            found[key] = run, entry
    return sorted([entry for __, entry in found.values()], key=lambda entry: entry.day)


def _add_details(entries: list[Piece], notified: list[Piece]) -> list[Piece]:
    """Give entries the parts, references or text of a notification, where it is clear which."""
    if not notified:
        return entries
    details, groups = (
        defaultdict[tuple[int, int], list[Piece]](list),
        defaultdict[tuple[int, int], list[Piece]](list),
    )
    for equal, pieces in ((details, notified), (groups, entries)):
        for entry in pieces:
            equal[entry.day, entry.amount].append(entry)

    def complete(entry: Piece) -> Piece:
        found, group = details.get((entry.day, entry.amount), []), groups[entry.day, entry.amount]
        if found and (len(found) > 1 or len(group) > 1):
            is_unique = sum(one.receipt == entry.receipt for one in group) == 1
            found = [one for one in found if is_unique and one.receipt and one.receipt == entry.receipt]
        if len(found) != 1 or entry.parts:
            return entry
        if not (found[0].parts or found[0].references or entry.references):
            return replace(entry, text=f"{found[0].text} {entry.text}".strip())  # It shows who has paid.
        return replace(entry, parts=found[0].parts, references=entry.references or found[0].references)

    return list(map(complete, entries))
