"""`coop bank`: import and approve statements. Open items are in `bank_items.py`, and what members use is in
`bank_status.py`.
"""

from collections.abc import Sequence
from functools import partial
from pathlib import Path
from typing import Annotated, Any

from cyclopts import Parameter

from node.backoffice.bank.approval import check_rows
from node.backoffice.bank.downloads import Expected, read_files
from node.backoffice.bank.progress import read_import
from node.cli.member import bank_status
from node.cli.member.actions import act, show_receipt
from node.cli.member.actor import Actor, open_actor
from node.cli.member.bank_lines import format_suggestion, parse_assignments
from node.cli.member.bank_options import describe_stored
from node.cli.member.bank_output import (
    NO_ACCOUNTS,
    describe_batch,
    describe_discrepancies,
    find_account,
    format_signed,
    parse_day,
    parse_signed,
    shorten,
)
from node.cli.member.bank_read import Columns, Currency, Dates, reading_options
from node.cli.member.member_session import session, tr
from node.client import approvals, bank
from node.client.instructions import list_calls
from node.client.json_values import from_hex
from node.client.statements.model import Options
from node.client.statements.reading import DOWNLOAD_BYTES_MAX, DOWNLOAD_FILES_MAX, FILE_BYTES_MAX
from node.common import progress
from node.common.error_catalog import fill
from node.common.failure import Exit, Failure
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NOTHING_SIGNED
from node.common.i18n.translation import as_message
from node.common.journal.postings import format_day
from node.common.rpc_errors import RpcFailure
from protocol import codec
from protocol.contracts.bank.records import AccountKind, Row
from protocol.vm.records import from_value


def import_statement(
    account: str,
    /,
    *files: Path,
    currency: Currency = None,
    dates: Dates = None,
    columns: Columns = None,
    closing: str = "",
    accept_difference: str = "",
    dry_run: bool = False,
    assign: Annotated[tuple[str, ...], Parameter(negative="")] = (),
    since: str = "",
    until: str = "",
    correct: bool = False,
) -> None:
    """Match the new entries of downloaded statements, and file them as a batch for a second officer.

    Args:
        account: Name or number of the linked account.
        files: Statements of that account. They may overlap, differ in format, and be in zip archives.
        currency: Currency of a file that does not name it, such as KES.
        dates: Whether the day or the month comes first, if the dates fit either order.
        columns: Columns of a table from the left, such as day,text,debit,credit,balance.
        closing: The bank's balance after the last entry, for files without a balance.
        accept_difference: Import although the closing balance exceeds the books by this amount.
        dry_run: Show the matches, without signing anything.
        assign: Give an unmatched line its target, as in 6=M11; repeat it for each line. The targets are those
            of `coop bank assign`, and reverse-line:NUMBER for an earlier line.
        since: The first day that you downloaded, if the files do not show it.
        until: The last day to import. Default: yesterday, because today is not complete.
        correct: File the request that moves or withdraws the posted entries which the bank has changed.
    """
    actor = open_actor()
    linked = find_account(actor.client.call("bank_listAccounts"), account)
    params = upload_files(
        actor, linked, files, reading_options(currency, dates, columns), closing, accept_difference
    )
    params |= parse_period(since, until)
    batch = bank.fetch_batch(actor.signer, "bank_previewStatement", account=linked["account"], **params)
    if correct:
        _correct(actor, batch, dry_run)
        return
    if assign:
        params["assignments"] = parse_assignments(batch, assign)
        batch = bank.fetch_batch(actor.signer, "bank_previewStatement", account=linked["account"], **params)
    _file(actor, linked, batch, dry_run)


def _file(actor: Actor, linked: dict[str, Any], batch: dict[str, Any], dry_run: bool) -> None:
    lines = describe_batch(actor.words, linked, batch) + [
        tr(
            "Suggested: {option} ({text})",
            option=format_suggestion(batch, line, one["target"]),
            text=shorten(one["text"]),
        )
        for line in batch["lines"]
        for one in line.get("suggestions", ())
    ]
    if not batch["isNeeded"]:
        session.terminal.show(_summarise(batch), "\n".join([*lines, tr("There is nothing to import.")]))
        return
    if not batch["request"]:
        raise _refuse_unsigned(actor, batch, lines)
    calls = tuple(bank.read_prepared(actor.signer, batch["calls"], batch["request"]))
    receipt = act(actor, calls, dry_run=dry_run, said="\n".join(lines))
    result = _summarise(batch) | {"batch": None if dry_run else receipt["results"][-1]}
    if dry_run:
        session.terminal.show(result, tr("Nothing was signed or sent."))
    else:
        _finish(actor, linked["account"], result)


def approve(
    batch: int,
    /,
    *files: Path,
    currency: Currency = None,
    dates: Dates = None,
    columns: Columns = None,
    closing: str = "",
    accept_difference: str = "",
    dry_run: bool = False,
    since: str = "",
) -> None:
    """Build a batch again from your own download, approve it if it agrees, and post it.

    After an interruption, repeat the command: it posts what is left.

    Args:
        batch: Its number, which is that of its request in the approvals queue.
        files: The same days of the account, downloaded from the bank by yourself.
        currency: Currency of a file that does not name it, such as KES.
        dates: Whether the day or the month comes first, if the dates fit either order.
        columns: Columns of a table from the left, such as day,text,debit,credit,balance.
        closing: The bank's balance after the last entry, for files without a balance.
        accept_difference: The difference that your colleague has accepted.
        dry_run: Compare and show the matches, without signing anything.
        since: The first day that you downloaded, if the files do not show it.
    """
    actor = open_actor()
    accounts = actor.client.call("bank_listAccounts")
    linked = next((one for one in accounts if one["pending"] and one["pending"]["request"] == batch), None)
    if linked is None:
        _resume(actor, batch, [one for one in accounts if one["posting"] and not dry_run])
        return
    params = upload_files(
        actor, linked, files, reading_options(currency, dates, columns), closing, accept_difference
    )
    params |= parse_period(since, "")
    built = bank.fetch_batch(actor.signer, "bank_checkStatement", request=batch, **params)
    lines = describe_batch(actor.words, linked, built)
    lines += [] if built.get("toCorrect") else [tr("Your copy agrees with batch {n}.", n=batch)]
    if not built["calls"]:
        raise _refuse_unsigned(actor, built, lines)
    item = approvals.fetch_item(actor.signer, str(batch))
    lines += _check_here(
        actor, linked, item, built, files, reading_options(currency, dates, columns), params.get("closing")
    )
    call = approvals.make_request_approval(item)
    act(actor, (call,), dry_run=dry_run, said="\n".join(lines))
    if dry_run:
        session.terminal.show(_summarise(built), tr("Nothing was signed or sent."))
    else:
        _finish(actor, linked["account"], _summarise(built) | {"batch": batch})


def _check_here(
    actor: Actor,
    linked: dict[str, Any],
    item: dict[str, Any],
    built: dict[str, Any],
    files: Sequence[Path],
    options: Options,
    closing: str | None,
) -> list[str]:
    """Compare what is signed with the files on this machine, since the gateway may be a colleague's."""
    currency, filed = actor.words.asset(linked["asset"]), read_import(list_calls(from_hex(item["program"])))
    if filed is None or filed[0] != linked["account"]:
        raise _refuse_batch(item["number"])
    raws = [
        from_hex(one["row"]) for one in sorted(built["lines"], key=lambda one: one["place"]) if one["row"]
    ]
    rows = [from_value(Row, codec.decode(raw, len(raw))) for raw in raws]
    terms = find_account(actor.client.call("bank_accounts")["value"], str(linked["account"]))
    kind, numbers = getattr(AccountKind, linked["kind"].upper()), tuple(map(from_hex, terms["numbers"]))
    account = Expected(linked["name"], kind, numbers, currency.symbol, currency.decimals)
    options = options.complete(linked.get("dates", ""), linked.get("columns", ""))
    try:
        download = read_files(
            map(_read_file, dict.fromkeys(files)), options, account, None if closing is None else int(closing)
        )
        doubtful = check_rows(filed[1], rows, download)
    except RpcFailure as failure:
        text = fill(failure.entry, session.terminal.language, failure.params)
        raise Failure(
            as_message(text.what), as_message(text.why), as_message(text.fix), failure.entry.slug
        ) from None
    warning = _("Warning: {amount} of {day} does not go where its reference says.")
    return [
        tr(warning, amount=format_signed(actor.words, row.amount, linked["asset"]), day=format_day(row.day))
        for row in doubtful
    ]


def reject(batch: int, /, *, dry_run: bool = False) -> None:
    """End a batch that has not been approved, so that the account can take another one.

    Args:
        batch: Its number.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    waiting = [one["pending"]["request"] for one in actor.client.call("bank_listAccounts") if one["pending"]]
    if batch not in waiting:
        raise _refuse_batch(batch)
    call = approvals.make_rejection(actor.signer, {"source": "request", "number": batch})
    show_receipt(act(actor, (call,), dry_run=dry_run, said=tr("You reject batch {n}.", n=batch)), actor.words)


def upload_files(
    actor: Actor,
    linked: dict[str, Any],
    files: Sequence[Path],
    options: Options,
    closing: str,
    difference: str,
) -> dict[str, Any]:
    """Upload files, and return the params that say how to read them."""
    if not files:
        why, do = (
            _("you did not name a statement file."),
            _("download the statement from the bank, and add its file"),
        )
        raise Failure(NOTHING_SIGNED, why, do, "cli.usage", Exit.USAGE)
    if (
        len(files) > DOWNLOAD_FILES_MAX
        or sum(path.stat().st_size for path in set(files)) > DOWNLOAD_BYTES_MAX
    ):
        why = _(
            "one import takes at most {size:,} bytes, in at most {count:,} files.",
            size=DOWNLOAD_BYTES_MAX,
            count=DOWNLOAD_FILES_MAX,
        )
        raise Failure(NOTHING_SIGNED, why, _("import a shorter period"), "rpc.too_large")
    typed = {"closing": closing, "difference": difference}
    amounts = {
        name: str(parse_signed(actor.words, text, linked["asset"])) for name, text in typed.items() if text
    }
    digests = [bank.upload_file(actor.signer, _read_file(path)) for path in files]
    reading = {"currency": options.currency, "dates": options.dates, "columns": list(options.columns)}
    for line in describe_stored(linked, options):
        session.terminal.note(line)
    return {"files": digests, **reading, **amounts}


def parse_period(since: str, until: str) -> dict[str, int]:
    """Return the params for the days that somebody has typed."""
    return {name: parse_day(text) for name, text in (("since", since), ("until", until)) if text}


def _read_file(path: Path) -> bytes:
    """Read at most a byte beyond the limit, which is enough for the gateway to refuse a larger file."""
    with path.open("rb") as file:
        return file.read(FILE_BYTES_MAX + 1)


def _summarise(batch: dict[str, Any]) -> dict[str, Any]:
    return {name: value for name, value in batch.items() if name not in ("calls", "request")}


def _correct(actor: Actor, batch: dict[str, Any], dry_run: bool) -> None:
    if not batch.get("corrections"):
        why, do = _("no posted entry has to be corrected."), _("leave out --correct")
        raise Failure(NOTHING_SIGNED, why, do, "cli.usage", Exit.USAGE)
    session.terminal.note("\n".join(describe_discrepancies(actor.words, batch)))
    calls = tuple(bank.read_prepared(actor.signer, (), batch["corrections"]))
    show_receipt(act(actor, calls, dry_run=dry_run), actor.words)


def _refuse_unsigned(actor: Actor, batch: dict[str, Any], lines: list[str]) -> Failure:
    session.terminal.note("\n".join(lines))
    if count := batch.get("toCorrect"):
        return Failure(
            _("The books have entries that the bank does not list in this way."),
            _("posted entries that must first be moved or withdrawn: {n:,}.", n=count),
            _(
                "check them at the bank, and run coop bank import with these files and --correct. Import "
                "again when a second officer has approved that"
            ),
            "statement.differs",
        )
    if (gap := batch["gap"]) is None:
        why, do = _("the books agree with the statement."), _("leave out --accept-difference")
        return Failure(NOTHING_SIGNED, why, do, "cli.usage", Exit.USAGE)
    amount = format_signed(actor.words, gap["difference"], batch["asset"])
    return Failure(
        _("After this statement, the books would differ from the bank's closing balance."),
        _(
            "the difference is {amount}, and it may begin on {day}.",
            amount=amount,
            day=format_day(gap["day"]),
        ),
        _(
            "download from that day or earlier. As a last resort, which stops cash deposits if the bank has "
            "less than the books, both officers add: --accept-difference={amount}",
            amount=amount.replace(",", ""),
        ),
        "bank.gap",
    )


def _refuse_batch(batch: int) -> Failure:
    return Failure(
        _("No such statement is waiting for approval."),
        _("batch {n} has been posted, was rejected or has expired.", n=batch),
        _("see what is under way: coop bank accounts"),
        "statement.no_request",
    )


def _resume(actor: Actor, batch: int, unfinished: list[dict[str, Any]]) -> None:
    """Post whatever is approved and unfinished. The chain forgets a request's number once it has run."""
    if not unfinished:
        raise _refuse_batch(batch)
    for linked in unfinished:
        _finish(actor, linked["account"], {"batch": batch})


def _finish(actor: Actor, account: int, result: dict[str, Any]) -> None:
    """Post a batch that has its approvals, or say who is next."""
    linked = find_account(actor.client.call("bank_listAccounts"), str(account))
    if linked["pending"] and linked["pending"]["request"] == result["batch"]:
        text = _(
            "Batch {n} is waiting. Another officer downloads the statement and runs: "
            "coop bank approve {n} FILE"
        )
        lines, pending = [tr(text, n=result["batch"])], linked["pending"]
        if len(pending["approvals"]) + pending.get("missing", 1) > 1:
            text = _("It takes more than two officers. See who can sign: coop approvals show {n}")
            lines.append(tr(text, n=result["batch"]))
        session.terminal.show(result | {"status": "pending"}, "\n".join(lines))
        return

    bank.post_parts(actor.signer, account, partial(progress.report, _("rows posted: {done:,} of {total:,}")))
    status = next(one for one in actor.client.call("bank_getStatus") if one["account"] == account)
    lines = [tr("The statement is posted."), *bank_status.describe_status(actor.words, status)]
    session.terminal.show(
        result | {"status": "posted", "reconciliation": status["reconciliation"]}, "\n".join(lines)
    )


def accounts() -> None:
    """List the linked accounts, each with the batch that waits for approval or is being posted."""
    actor = open_actor()
    found, lines = actor.client.call("bank_listAccounts"), []
    for one in found:
        books = format_signed(actor.words, one["books"], one["asset"])
        lines.append(
            tr("{name} (account {n}): {books} in the books", name=one["name"], n=one["account"], books=books)
        )
        if pending := one["pending"]:
            text = _("Batch {n}, up to {day}, is waiting for approval.")
            lines.append("  " + tr(text, n=pending["request"], day=format_day(pending["lastDay"])))
        if posting := one["posting"]:
            lines.append(
                "  " + tr("Posted {done:,} of {rows:,} rows.", done=posting["done"], rows=posting["rows"])
            )
    session.terminal.show(found, "\n".join(lines) or tr(NO_ACCOUNTS))
