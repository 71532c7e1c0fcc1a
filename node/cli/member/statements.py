"""`coop statement` and `coop export`: the postings of a member's balance or savings, for people and programs.

An export is made on this machine, from what `statements.py` has checked.
"""

from collections.abc import Callable
from dataclasses import replace
from functools import cache
from pathlib import Path
from typing import Annotated, Any

from cyclopts import Parameter

from node.cli.export_options import choose_mark, list_cautions, parse_days, parse_format, save_export
from node.cli.member.actor import open_words
from node.cli.member.formatting import name_of
from node.cli.member.member_session import session, tr
from node.client.exports.descriptions import describe, describe_memo, is_personal, name_other_party
from node.client.transactions import find_asset
from node.client.verify.epochs import parse_hex
from node.client.verify.statements import (
    PAGE_ROWS,
    ProvenStatement,
    add_value_day,
    fetch_remarks,
    fetch_statement,
    open_pages,
)
from node.common.amounts import format_amount
from node.common.failure import Exit, Failure
from node.common.i18n.columns import line_up
from node.common.i18n.message import Translator, _
from node.common.i18n.shared_messages import SENTENCE
from node.common.i18n.translation import as_message
from node.common.journal.memo_text import SEALED_PREFIX, format_line
from node.common.journal.model import AccountExport, Asset, Days, ExportContext
from node.common.journal.postings import Posting, asset_of, decode_posting, format_day, owner_of
from node.common.parsing import normalise, read_number
from protocol.addresses import format_address, format_tx_id
from protocol.contracts.ledger.accounts import AccountName, Side, account_key
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.errors import Code, Rejected
from protocol.params import JOURNAL_ROW_BYTES_MAX, MEMO_BYTES_MAX
from protocol.types import TxId

_BEHIND_ALL_ROWS = (1 << 48) - 1


def show_statement(
    *,
    currency: str = "",
    limit: int = 20,
    verify: bool = False,
    from_day: str = "",
    to_day: str = "",
    savings: int | None = None,
    of: str = "",
) -> None:
    """Show your current account's entries, newest first, with a running balance.

    Args:
        currency: Currency symbol. Default: the chain's first currency.
        limit: Maximum number of entries, from 1 to 200.
        verify: Fetch the whole statement and verify it on this machine; it is shown by day, oldest first.
        from_day: First day, such as 2026-07-01.
        to_day: Last day.
        savings: Number of a savings account to use instead of your current account.
        of: For auditors: contact or address of another member. Give dates that your engagement covers.
    """
    limit = read_number(min(limit, PAGE_ROWS), 1, PAGE_ROWS, "--limit")
    account, place, days = _open_account(currency, savings, from_day, to_day, of)
    if verify:
        _show_proven(*_prove(account, place, days))
        return
    postings, labels, older = _fetch_newest(account, place, days, limit)
    session.terminal.show(
        [_row_json(posting, place) for posting in postings],
        lambda: _format_rows(postings, place, labels) or tr("nothing yet"),
    )
    if older and (from_day or limit == PAGE_ROWS):
        session.terminal.note(tr("{count:,} earlier entries; to see them all, add --verify", count=older))


def export_statement(
    form: Annotated[str, Parameter(name="FORMAT")],
    /,
    *,
    currency: str = "",
    from_day: str = "",
    to_day: str = "",
    out: Path | None = None,
    savings: int | None = None,
    bom: bool = False,
) -> None:
    """Export your statement for other software, from entries verified on this machine.

    Args:
        form: csv, xlsx, camt053, beancount or ofx.
        currency: Currency symbol. Default: the chain's first currency.
        from_day: First day, such as 2026-07-01.
        to_day: Last day.
        out: File to write. Default: standard output.
        savings: Number of a savings account to use instead of your current account.
        bom: Begin the CSV with a byte order mark, which Excel needs to read it as UTF-8.
    """
    from node.client.exports.formats import FORMS

    form = parse_format(form, [*FORMS, "xlsx"])
    mark, write = choose_mark(form, bom=bom), FORMS.get(form) or _load_workbook_writer(out)
    __, export, place = _prove(*_open_account(currency, savings, from_day, to_day))
    try:
        text = write(export, place)
    except Rejected as rejected:
        raise Failure(
            _("Nothing was exported."),
            SENTENCE(text=as_message(rejected.detail)),
            _("use csv"),
            "export.form",
        ) from None
    rows = len(export.postings)
    for caution in list_cautions(form):
        session.terminal.note(tr(caution))
    if out is None:
        assert isinstance(text, str), "a workbook has its file"
        session.terminal.show({"rows": rows, "text": mark + text}, mark + text)
        return
    save_export(out, text, mark)
    session.terminal.show(
        {"rows": rows, "file": str(out)},
        tr("{rows:,} entries written to {file}", rows=rows, file=out),
    )


def _load_workbook_writer(out: Path | None) -> Callable[[AccountExport, ExportContext], str | bytes]:
    if out is None:
        raise Failure(
            _("Nothing was exported."),
            _("a workbook cannot be shown on the screen."),
            _("specify a file: --out statement.xlsx"),
            "cli.usage",
            Exit.USAGE,
        )
    from node.client.exports.xlsx import write_account

    return write_account


def _open_account(
    currency: str, savings: int | None, from_day: str, to_day: str, of: str = ""
) -> tuple[bytes, ExportContext, Days]:
    """Return the account and the days that were asked for, with asset and time as the node tells them."""
    client, chain = session.client(), session.home.chain()
    genesis, now = chain.genesis, open_words(client, chain.genesis).now
    place = ExportContext(
        genesis.name,
        chain.hrp,
        genesis.utc_offset_seconds,
        {},
        0,
        now,
        genesis.compute_hash(),
        Translator(session.terminal.language),
        cache(name_of),
    )
    days = parse_days(from_day, to_day, place.day(now))
    if savings is None:
        asset = find_asset(client, normalise(currency) or None)
        owner = session.home.find_address(of) if of else session.me().address
        account = account_key(owner, Chart.FREE_BALANCE, asset.number)
    else:
        from protocol.contracts.savings.records import ADDRESS_OF

        # Its record is of today, which an auditor's days may not include; its statement is of his days.
        number = read_number(savings, 1, (1 << 32) - 1)
        told = client.call("savings_getStatement", account=number, first=_BEHIND_ALL_ROWS, **_name_ends(days))
        asset = find_asset(client, told["currency"])
        account = account_key(ADDRESS_OF, int(told["account"].split("/")[1]), asset.number, number)
    return account, replace(place, assets={asset.number: Asset(asset.symbol, asset.decimals)}), days


def _name_ends(days: Days) -> dict[str, str]:
    ends = {"fromDay": days.first, "toDay": days.last}
    return {end: format_day(day) for end, day in ends.items() if day is not None}


def _fetch_newest(
    account: bytes, place: ExportContext, days: Days, limit: int
) -> tuple[list[Posting], dict[int, str], int]:
    """Return the newest postings of some days on the node's word.

    Also returns the labels that say more than a description, by sequence, and how many postings are older.
    """
    ask_page = open_pages(session.client(), account, place.hrp)
    stretch = ask_page(first=_BEHIND_ALL_ROWS, **_name_ends(days))
    oldest, last = stretch["firstRow"], stretch["lastRow"]
    first = max(oldest, last - limit + 1)
    rows = ask_page(first=first, limit=last - first + 1, **_name_ends(days))["rows"] if first <= last else []
    postings = [
        replace(
            add_value_day(
                decode_posting(account, row["sequence"], parse_hex(row["raw"], JOURNAL_ROW_BYTES_MAX)), row
            ),
            memo=parse_hex(row["memoRaw"], MEMO_BYTES_MAX),
            is_reversal=row["isReversal"],
            receipt_id=parse_hex(row["receipt"] or "0x", 32),
        )
        for row in reversed(rows)
    ]
    labels = {
        row["sequence"]: format_line(row["label"])
        for row in rows
        if row.get("label") not in (None, row["description"])
    }
    return postings, labels, first - oldest


def _prove(
    account: bytes, claimed: ExportContext, days: Days
) -> tuple[ProvenStatement, AccountExport, ExportContext]:
    """Fetch and check a statement; returns it, its part in some days, and the place that is proven."""
    client, epochs = session.client(), session.home.epochs()
    statement = fetch_statement(client, account, claimed.hrp, epochs)
    if statement.asset != claimed.asset(asset_of(account)):
        raise Rejected(
            Code.BAD_PROOF,
            _("statement: the currency is not the one that the state proves"),
        )
    session.home.save_epochs(epochs)
    place = replace(claimed, height=statement.header.height, time=statement.header.time_ms // 1_000)
    before, inside, __ = place.split(days, statement.postings)
    inside = fetch_remarks(client, statement, inside, epochs)
    return statement, AccountExport(account, before[-1].balance if before else 0, inside, days), place


def _show_proven(statement: ProvenStatement, export: AccountExport, place: ExportContext) -> None:
    asset = statement.asset
    first, last = map(place.day, place.find_period(export.days, export.postings))
    opening, closing = [
        format_amount(minor, asset.decimals, asset.symbol) for minor in (export.opening, export.closing)
    ]
    lines = [
        tr("opening balance {amount} on {day}", amount=opening, day=first),
        _format_rows(list(export.postings), place, {}),
        tr("closing balance {amount} on {day}", amount=closing, day=last),
        tr(
            "All {rows:,} entries of the account are verified against its record at height {height:,} on "
            "{day}, signed by {signers}.",
            rows=len(statement.postings),
            height=place.height,
            day=place.day(place.time),
            signers=tr(", ").join(statement.signers),
        )
        if statement.postings
        else tr(
            "The node reports no entries for this account. That cannot be proven; if in doubt, ask another "
            "operator's node."
        ),
        *map(session.terminal.translate, session.home.epochs().explain_trust(statement.header.epoch)),
    ]
    session.terminal.show(
        {
            "valid": True,
            "height": place.height,
            "rows": len(statement.postings),
            "opening": str(export.opening),
            "closing": str(export.closing),
            "signers": list(statement.signers),
            "currency": asset.symbol,
            "decimals": asset.decimals,
            "fromDay": first,
            "toDay": last,
            "postings": [_row_json(posting, place) for posting in export.postings],
        },
        "\n".join(filter(None, lines)),
    )


def _format_rows(postings: list[Posting], place: ExportContext, labels: dict[int, str]) -> str:
    """Write postings as a table; the memo stands last, so that it moves no figure."""
    rows = []
    for posting in postings:
        decimals, memo = place.asset(asset_of(posting.account)).decimals, describe_memo(posting, place)
        if posting.memo.startswith(SEALED_PREFIX):
            memo += f" coop memo read {format_tx_id(TxId(posting.receipt_id))}"
        when = f"{place.day(posting.time)} {place.clock(posting.time)[:5]}"
        amount = ("+" if posting.signed >= 0 else "") + format_amount(posting.signed, decimals)
        what = labels.get(posting.sequence) or _describe_what(posting, place)
        if posting.value_day:
            what += tr(", ") + tr("value date {day}", day=place.value_date(posting))
        rows.append((when, amount, what, format_amount(posting.balance, decimals), memo))
    return line_up(rows, right=(1, 3))


def _describe_what(posting: Posting, place: ExportContext) -> str:
    what = describe(posting, place)
    if not is_personal(posting.contra) or not posting.height or posting.is_list_total:
        return what
    party = name_other_party(posting, place)
    if not is_personal(posting.account):
        return tr("your account") if _is_own(posting.contra) else party
    return party if posting.code == PostingCode.PAYMENT else tr("{what}: {party}", what=what, party=party)


def _is_own(account: bytes) -> bool:
    try:
        return owner_of(account) == session.me().address
    except Failure:  # An officer's token reads savings without a key.
        return False


def _row_json(posting: Posting, place: ExportContext) -> dict[str, Any]:
    """Return a row as the query `ledger.statement` has it, with its words."""
    contra = AccountName.from_key(posting.contra)
    return {
        "sequence": posting.sequence,
        "time": posting.time,
        "height": posting.height,
        "index": posting.index,
        "contraOwner": format_address(contra.owner, place.hrp),
        "contraClass": contra.class_,
        "contraSub": contra.sub,
        "side": Side.CREDIT if posting.is_credit else Side.DEBIT,
        "amount": str(posting.amount),
        "code": posting.code,
        "ref": "0x" + posting.ref.hex(),
        "balance": str(posting.balance),
        "party": name_other_party(posting, place),
        "description": describe(posting, place),
        "memo": describe_memo(posting, place),
        "valueDate": place.value_date(posting),
    }
