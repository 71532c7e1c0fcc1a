"""Join the downloaded files of one account, which may overlap, into one set of entries."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from typing import Final, NamedTuple

from node.backoffice.bank.pieces import Piece, convert_amount, convert_day, make_piece, refuse_statement
from node.client.statements.model import Options, Reading, Statement
from node.client.statements.reading import read_download
from node.common.i18n.message import _
from node.common.journal.postings import format_day
from protocol.contracts.bank.keys import digest_number, key_by_receipt
from protocol.contracts.bank.records import AccountKind

NOTIFICATION: Final = "camt.054"
_KINDS: Final = {"mpesa": AccountKind.MPESA, "wechat": AccountKind.WECHAT, "alipay": AccountKind.ALIPAY}
"""Every other format is a bank's."""


@dataclass(slots=True)
class Run:
    """Statements that follow each other without a gap. A balance or day that they lack is None."""

    entries: list[Piece]
    opening: int | None
    closing: int | None
    last_day: int | None

    @property
    def first_day(self) -> int | None:
        """Return the day of its oldest entry, or else its last day."""
        return self.entries[0].day if self.entries else self.last_day

    def list_balances(self) -> list[tuple[int, int]]:
        """List the bank's balance at the end of each day with entries, and of the day before the first."""
        if self.closing is None or self.last_day is None:
            return []
        balance, found = self.closing, {self.last_day: self.closing}
        for entry in reversed(self.entries):
            found.setdefault(entry.day, balance)
            balance -= entry.amount
        if self.entries:
            found[self.entries[0].day - 1] = balance
        return sorted(found.items())


class Download(NamedTuple):
    """The entries of some files, each once.

    Args:
        groups: the entries that have the same day and amount, or the same receipt.
        closing: the bank's balance at the end of `last_day`.
        balances: its balance at the end of other days, as far as the files tell, oldest first.
    """

    groups: list[list[Piece]]
    last_day: int
    closing: int
    balances: list[tuple[int, int]]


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
    for place, reading in enumerate(readings, 1):
        _check_file(place, reading, account)
    runs, notified = list[Run](), list[Piece]()
    for reading in readings:
        found = [_make_run(statement, account.decimals) for statement in reading.statements]
        if reading.format == NOTIFICATION:
            notified += [entry for run in found for entry in run.entries]
        else:
            runs += [run for run in found if run.last_day is not None]
    if not runs:
        detail = _("The files have no statement with a date. A camt.054 only adds details to a statement")
        raise refuse_statement("format", detail)
    runs = _chain(runs)
    newest = max(runs, key=lambda run: (run.last_day, _count_last_day(run), run.closing is not None))
    newest.closing = _choose_closing(newest.closing, closing)
    groups = _group(runs) if account.kind == AccountKind.BANK else _group_by_receipt(runs)
    # A day that one download has only in part has its true balance in the download that ends later.
    balances = dict([one for run in [*runs, newest] for one in run.list_balances()])
    assert newest.last_day is not None, "runs without a day were left out"
    return Download(_add_details(groups, notified), newest.last_day, newest.closing, sorted(balances.items()))


def _check_file(place: int, reading: Reading, account: Expected) -> None:
    for problem in reading.problems:
        where = (
            _("{where}: {text}", where=problem.where, text=problem.text) if problem.where else problem.text
        )
        raise refuse_statement(problem.code, _("File {n}: {problem}", n=place, problem=where))
    if _KINDS.get(reading.format or "", AccountKind.BANK) != account.kind:
        detail = _(
            "File {n} has the format {format}, which does not belong to the kind of the account {name}",
            n=place,
            format=reading.format,
            name=account.name,
        )
        raise refuse_statement("account", detail)
    for statement in reading.statements:
        if statement.account and account.numbers and digest_number(statement.account) not in account.numbers:
            detail = _(
                "File {n} is a statement of {number}, which is not among the numbers of the account {name}",
                n=place,
                number=statement.account,
                name=account.name,
            )
            raise refuse_statement("account", detail)
        if statement.currency != account.symbol.upper():
            detail = _(
                "File {n} is in {currency}, but the account is kept in {symbol}",
                n=place,
                currency=statement.currency,
                symbol=account.symbol,
            )
            raise refuse_statement("currency", detail)


def _make_run(statement: Statement, decimals: int) -> Run:
    pieces = [make_piece(entry, decimals) for entry in statement.entries if entry.amount]
    entries = sorted(pieces, key=lambda piece: piece.day)
    days = [entry.day for entry in entries[-1:]]
    days += [convert_day(statement.closing_day)] if statement.closing_day else []
    opening, closing = (
        None if one is None else convert_amount(one, decimals)
        for one in (statement.opening, statement.closing)
    )
    return Run(entries, opening, closing, max(days, default=None))


def _chain(statements: list[Run]) -> list[Run]:
    """Join each statement to the one that it continues, so that the pages of one day add up."""
    distinct = {
        (one.opening, one.closing, one.last_day, tuple([(e.day, e.amount) for e in one.entries])): one
        for one in statements
    }
    runs: list[Run] = []
    by_closing: dict[int | None, Run] = {}
    closings = {(one.last_day, one.closing) for one in distinct.values() if one.opening != one.closing}

    def order(one: Run) -> tuple[int | None, int | None, bool]:
        return one.first_day, one.last_day, (one.first_day, one.opening) in closings

    for one in sorted(distinct.values(), key=order):
        before = None if one.opening is None else by_closing.get(one.opening)
        if before is not None and _continues(before, one):
            del by_closing[one.opening]
            before.entries += one.entries
            before.closing, before.last_day = one.closing, one.last_day
            by_closing[one.closing] = before
        else:
            runs.append(one)
            by_closing[one.closing] = one
    return sorted(runs, key=lambda run: run.last_day or 0)


def _continues(before: Run, after: Run) -> bool:
    """Return whether a statement follows another whose closing balance is its opening balance.

    An account that is swept has the same balance before and after each day. A statement that repeats all
    of the other's entries of their common day therefore overlaps it.
    """
    day = after.first_day or 0
    if (before.last_day or 0) != day:
        return (before.last_day or 0) < day
    earlier, later = (Counter(one.amount for one in run.entries if one.day == day) for run in (before, after))
    return not (earlier and sum(earlier.elements()) == 0 and earlier <= later)


def _count_last_day(run: Run) -> int:
    return sum(entry.day == run.last_day for entry in run.entries)


def _choose_closing(stated: int | None, typed: int | None) -> int:
    if stated is not None and typed not in (None, stated):
        raise refuse_statement("closing", _("The closing balance that you gave is not the one in the file"))
    closing = typed if stated is None else stated
    if closing is None:
        detail = _("The file has no balance. Give the bank's balance after its last entry as closing balance")
        raise refuse_statement("closing", detail)
    return closing


def _group(runs: Iterable[Run]) -> list[list[Piece]]:
    """Take the entries of each day and amount from the run that has the most of them, or says the most."""
    best: dict[tuple[int, int], list[Piece]] = {}
    for run in runs:
        own = defaultdict[tuple[int, int], list[Piece]](list)
        for entry in run.entries:
            own[entry.day, entry.amount].append(entry)
        for name, group in own.items():
            best[name] = max(group, best.get(name, []), key=_rank)
    return list(best.values())


def _rank(group: list[Piece]) -> tuple[int, int, int]:
    references = sum(len(one.references) + len(one.parts) for one in group)
    return len(group), references, sum(bool(one.party_account) for one in group)


def _group_by_receipt(runs: Iterable[Run]) -> list[list[Piece]]:
    found: dict[bytes, Piece] = {}
    for run in runs:
        own: dict[bytes, Piece] = {}
        for entry in run.entries:
            key = key_by_receipt(entry.receipt, entry.amount)
            if not entry.receipt.strip() or key in own:
                detail = _(
                    "An entry of {day} has no receipt number, or the same as another entry",
                    day=format_day(entry.day),
                )
                raise refuse_statement("damaged", detail)
            own[key] = entry
        found |= own
    return [[entry] for entry in found.values()]


def _add_details(groups: list[list[Piece]], notified: list[Piece]) -> list[list[Piece]]:
    """Give entries the parts and references that a notification has for them, where it is clear which."""
    details = defaultdict[tuple[int, int], list[Piece]](list)
    for entry in notified:
        details[entry.day, entry.amount].append(entry)

    def complete(entry: Piece, group: list[Piece]) -> Piece:
        found = details.get((entry.day, entry.amount), [])
        if len(found) > 1 or len(group) > 1:
            is_unique = sum(one.receipt == entry.receipt for one in group) == 1
            found = [one for one in found if is_unique and one.receipt and one.receipt == entry.receipt]
        if len(found) != 1 or entry.parts:
            return entry
        return replace(entry, parts=found[0].parts, references=entry.references or found[0].references)

    return [[complete(entry, group) for entry in group] for group in groups] if details else groups
