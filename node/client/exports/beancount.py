"""Beancount: double entry as plain text, one transaction a movement, with balance assertions at the end.

An account of the ledger becomes `Liabilities:C2010:M-<address>:S0`; memoranda (9xxx) stand under Equity, for
they are balanced among themselves. Debits are positive, as beancount writes them.
"""

from collections.abc import Iterable, Mapping
from typing import Final

from node.client.exports.descriptions import describe_purpose, name_other_party
from node.common.journal.model import ALL_DAYS, AccountExport, Days, ExportContext, format_amount, format_ref
from node.common.journal.postings import Posting, asset_of, format_day
from protocol.addresses import format_address
from protocol.contracts.ledger.accounts import AccountName, compute_balance
from protocol.money import compute_day

_ROOTS: Final = {1: "Assets", 2: "Liabilities", 3: "Equity", 4: "Income", 5: "Expenses", 9: "Equity"}


def format_journal(
    postings: Iterable[Posting],
    place: ExportContext,
    openings: Mapping[bytes, int],
    closings: Mapping[bytes, int],
    days: Days = ALL_DAYS,
) -> str:
    """Write a journal: one transaction a movement, given by the posting of either of its accounts.

    Args:
        openings: debits less credits that accounts had before the first posting, against the equity account
            `Equity:Opening`.
        closings: debits less credits after the last one, which the reader holds against its own sums.
    """
    moves = list(postings)
    first, last = place.find_period(days, moves)
    # Beancount asserts a balance at the beginning of its day.
    start, end = place.day(first), format_day(compute_day(last, place.utc_offset_seconds) + 1)
    accounts = sorted({*openings, *closings, *[m.account for m in moves], *[m.contra for m in moves]})
    names = {account: name_account(account, place) for account in accounts}
    lines = [f'option "title" {quote(f"{place.name}, height {place.height}")}', ""]
    symbols = sorted({name_asset(asset_of(account), place) for account in accounts})
    lines += [f"{start} commodity {symbol}" for symbol in symbols]
    lines += [f"{start} open {name}" for name in sorted({*names.values(), "Equity:Opening"})]
    lines.append("")
    for account, minor in sorted(openings.items()):
        if minor:
            words = quote(place.tr("opening balance"))
            lines += [f"{start} * {words}", _leg(names[account], minor, account, place)]
            lines += [_leg("Equity:Opening", -minor, account, place), ""]
    for move in moves:
        party, purpose = name_other_party(move, place), describe_purpose(move, place)
        lines += [
            f"{place.day(move.time)} * {quote(party)} {quote(purpose)}",
            f"  height: {move.height}",
            f"  index: {move.index}",
            f"  code: {move.code}",
            *([f"  reference: {quote(format_ref(move.ref))}"] if move.ref else []),
            *([f"  value_date: {place.value_date(move)}"] if move.value_day else []),
            _leg(names[move.debit], move.amount, move.debit, place),
            _leg(names[move.credit], -move.amount, move.credit, place),
            "",
        ]
    for account, minor in sorted(closings.items()):
        asset = place.asset(asset_of(account))
        amount = format_amount(minor, asset.decimals)
        # `~ 0`: without it the reader lets one minor unit pass.
        lines.append(f"{end} balance {names[account]}  {amount} ~ 0 {name_asset(asset_of(account), place)}")
    return "\n".join(lines) + "\n"


def format_account(export: AccountExport, place: ExportContext) -> str:
    """Write the postings of one account, with its balances before and after."""
    account = export.account
    sign = compute_balance(account, 1, 0)
    openings, closings = {account: sign * export.opening}, {account: sign * export.closing}
    return format_journal(export.postings, place, openings, closings, export.days)


def name_account(account: bytes, place: ExportContext) -> str:
    """Return the name of an account, as beancount can read it."""
    name = AccountName.from_key(account)
    return f"{name_class_account(name.class_)}:M-{format_address(name.owner, place.hrp)}:S{name.sub}"


def name_class_account(account_class: int) -> str:
    """Return the name of the account above all those of a class."""
    return f"{_ROOTS[account_class // 1_000]}:C{account_class}"


def name_asset(number: int, place: ExportContext) -> str:
    """Return the name of an asset: a commodity begins with a letter, ends with letter or digit, has two or
    more."""
    symbol = place.asset(number).symbol
    return symbol if len(symbol) > 1 and symbol[0].isalpha() else f"ASSET{number}-{symbol}"


def quote(text: str) -> str:
    """Write a text inside quotes; nothing in it can end them."""
    plain = "".join([char if char >= " " else " " for char in text])
    return '"' + plain.replace("\\", "\\\\").replace('"', '\\"') + '"'


def _leg(name: str, minor: int, account: bytes, place: ExportContext) -> str:
    asset = place.asset(asset_of(account))
    return f"  {name}  {format_amount(minor, asset.decimals)} {name_asset(asset_of(account), place)}"
