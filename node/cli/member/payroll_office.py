"""`coop payroll` for officers: deduction lists, remittance schedules, and what employers owe."""

import time
from base64 import b64decode
from codecs import BOM_UTF8
from functools import partial
from pathlib import Path
from typing import Any, Final

from node.backoffice.payroll.months import format_month, parse_month
from node.backoffice.payroll.progress import read_filed
from node.backoffice.payroll.schedule_file import read_schedule
from node.cli.export_options import choose_mark
from node.cli.member.actions import act, show_receipt
from node.cli.member.actor import Actor, open_actor
from node.cli.member.member_session import session, tr
from node.client import approvals, bank
from node.client.directory_calls import read_calls
from node.client.errors import Refused
from node.client.json_values import from_hex
from node.client.lists.list_file import LIST_BYTES_MAX
from node.common.failure import Failure
from node.common.files import write_private
from node.common.i18n.message import Message, _, join_messages
from node.common.i18n.shared_messages import NOTHING_SIGNED
from node.common.journal.memo_text import format_line
from node.common.parsing import fold_name, read_file
from protocol.contracts.bank.contract import CONTRACT as BANK
from protocol.contracts.bank.errors import BankError
from protocol.contracts.bank.payroll.deduction_lists import make_deduction_list
from protocol.contracts.bank.payroll.schedules import close_schedule
from protocol.contracts.lending.product_options import LAST_DAY

NO_EMPLOYERS: Final = _("The co-op has no payroll check-off with any employer.")
LIST_WAIT_SECONDS: Final = 300
ENTERING_GAS: Final = 100_000
"""For one part of a schedule; the sender gets it back."""
_READING_SECONDS: Final = 300.0
_POLL_SECONDS: Final = 0.25
_STATES: Final = {
    "listing": _("the list is being made"),
    "listed": _("{asked} asked; no schedule yet"),
    "pending": _("{asked} asked; the schedule waits for approval as request {request}"),
    "entering": _("{deducted} deducted; the rows of the schedule are being recorded"),
    "owed": _("{asked} asked, {deducted} deducted, {paid} paid, {owed} owed"),
    "paid": _("{asked} asked, {deducted} deducted and paid"),
    "closed": _("{asked} asked, {deducted} deducted, {paid} paid; closed"),
}
_FINDINGS: Final = {
    "unknown": _("unknown: {number} {theirs}, {deducted}; no member has this staff number"),
    "ambiguous": _("unknown: {number} {theirs}, {deducted}; several members have given this staff number"),
    "name": _("other name: {number} is {name} (member {member}), but the employer writes {theirs}"),
    "absent": _("absent: {number} {name} (member {member}), {asked} asked"),
    "short": _("short by {difference}: {number} {name} (member {member}), {deducted} of {asked}"),
    "excess": _("excess of {difference}: {number} {name} (member {member}), {deducted} for {asked}"),
}


def find_employer(employers: list[dict[str, Any]], wanted: str) -> dict[str, Any]:
    """Return an employer by name or number."""
    for key in ("employer", "name"):
        for one in employers:
            if fold_name(wanted) == fold_name(str(one[key])):
                return one
    names = join_messages([format_line(one["name"]) for one in employers]) if employers else _("none")
    why = _("available: {names}.", names=names)
    raise Failure(_("There is no item with that number or name."), why, _("see: coop payroll"), "cli.nothing")


def say_pay_day(day: int) -> Message:
    """Write a day of the month."""
    return _("the last of the month") if day == LAST_DAY else _("day {n} of the month", n=day)


def _fetch(actor: Actor, employer: str, month: int) -> tuple[dict[str, Any], dict[str, Any] | None]:
    """Return the status of an employer, and that of a month if it has a list."""
    found = find_employer(actor.client.call("payroll_getStatus"), employer)
    return found, next((one for one in found["months"] if one["month"] == month), None)


def status(employer: str = "", /) -> None:
    """Show what each employer was asked for, has deducted, has paid and still owes, by month.

    Args:
        employer: Its name or number. Default: all.
    """
    actor = open_actor()
    found, lines = actor.client.call("payroll_getStatus"), []
    found = [find_employer(found, employer)] if employer else found
    for one in found:
        money = partial(actor.words.format_amount, asset_number=one["asset"])
        text = _("{name}, reference {reference}: owes {owed}")
        lines.append(
            tr(text, name=format_line(one["name"]), reference=one["reference"], owed=money(int(one["owed"])))
        )
        for month in one["months"]:
            sums = {name: money(int(month[name] or 0)) for name in ("asked", "deducted", "paid", "owed")}
            lines.append(
                f"  {format_month(month['month'])}  "
                + tr(_STATES[month["state"]], request=month["request"], **sums)
            )
        if one["isBusy"]:
            lines.append("  " + tr("The chain is still distributing its payments."))
        elif int(one["waiting"]):
            lines.append(
                "  " + tr("{sum} has arrived and waits for a schedule.", sum=money(int(one["waiting"])))
            )
    session.terminal.show(found, "\n".join(lines) or tr(NO_EMPLOYERS))


def write_list(
    employer: str, month: str, /, *, out: Path, renew: bool = False, dry_run: bool = False, bom: bool = False
) -> None:
    """Make the deduction list of a month, unless it is on record already, and write it for the employer.

    Args:
        employer: Its name or number.
        month: As in 2027-03.
        out: The file to write: a workbook if its name ends in .xlsx, otherwise CSV.
        renew: Make the list again, from today's mandates and loans.
        bom: Begin the CSV with a byte order mark, which Excel needs to read it as UTF-8.
        dry_run: Show what would happen, without signing or sending anything.
    """
    kind = "xlsx" if out.suffix.lower() == ".xlsx" else "csv"
    mark = choose_mark(kind, bom=bom).encode()
    actor, number = open_actor(), parse_month(month)
    found, made = _fetch(actor, employer, number)
    if made is None or renew:
        said = tr(
            "You make the deduction list of {name} for {month}.",
            name=format_line(found["name"]),
            month=format_month(number),
        )
        call = make_deduction_list.instruction(found["employer"], number)
        receipt = act(actor, (call,), said=said, dry_run=dry_run)
        if dry_run:
            return show_receipt(receipt, actor.words)
    for __ in range(int(LIST_WAIT_SECONDS / _POLL_SECONDS)):
        if actor.client.call("bank_deductionList", employer=found["employer"], month=number)["value"][
            "isComplete"
        ]:
            break
        time.sleep(_POLL_SECONDS)
    _allow_time(actor)
    file = actor.client.call("payroll_exportList", employer=found["employer"], month=number, format=kind)
    write_private(out, mark + b64decode(file["content"]).removeprefix(BOM_UTF8))
    found, made = _fetch(actor, employer, number)
    assert made is not None, "it has just been written"
    money = partial(actor.words.format_amount, asset_number=found["asset"])
    lines = [
        tr(
            "Wrote {file}. Members: {rows:,}. Total: {sum}.",
            file=str(out),
            rows=made["rows"],
            sum=money(int(made["asked"])),
        ),
        tr("The employer pays with the reference {reference}.", reference=found["reference"]),
    ]
    if file["unmatchable"]:
        text = _("Warning: these members have no staff number, or share one: {members}.")
        lines.append(tr(text, members=join_messages(map(str, file["unmatchable"]))))
    if made["mayRepeat"]:
        text = _(
            "Warning: this list may repeat instalments that the employer has deducted already. Record the "
            "earlier months first, and then make it again with --renew."
        )
        lines.append(tr(text))
    result = made | {"file": str(out), "reference": found["reference"], "unmatchable": file["unmatchable"]}
    session.terminal.show(result, "\n".join(lines))


def remit(employer: str, month: str, file: Path, /, *, columns: str = "", dry_run: bool = False) -> None:
    """Compare the employer's remittance schedule with the list, and file it for a second officer.

    Args:
        employer: Its name or number.
        month: As in 2027-03.
        file: CSV file or workbook with a staff number and an amount in each row.
        columns: Columns from the left, such as staff,name,skip,amount,amount. Amounts are added up.
        dry_run: Show the differences, without signing anything.
    """
    actor = open_actor()
    about, preview, lines = _preview(actor, employer, month, read_file(file, LIST_BYTES_MAX), columns)
    if preview["request"]:
        calls = bank.read_prepared(actor.signer, (), preview["request"])
        act(actor, tuple(calls), dry_run=dry_run, said="\n".join(lines))
    else:
        session.terminal.note("\n".join(lines))
    _finish(actor, about, preview, dry_run)


def approve(employer: str, month: str, file: Path, /, *, columns: str = "", dry_run: bool = False) -> None:
    """Approve a filed schedule if your own copy from the employer agrees with it.

    After an interruption, repeat the command: it records the rows that are left.

    Args:
        employer: Its name or number.
        month: As in 2027-03.
        file: The schedule as you have received it from the employer.
        columns: Columns from the left, such as staff,name,skip,amount,amount. Amounts are added up.
        dry_run: Compare and show the differences, without signing anything.
    """
    actor, data = open_actor(), read_file(file, LIST_BYTES_MAX)
    about, preview, lines = _preview(actor, employer, month, data, columns)
    if preview["request"]:
        why, do = _("no schedule of this month is waiting for approval."), _("see: coop payroll status")
        raise Failure(NOTHING_SIGNED, why, do, "approvals.no_item")
    if preview["pending"] is not None:
        item = approvals.fetch_item(actor.signer, str(preview["pending"]))
        # The gateway may be a colleague's, so what is signed is compared with the file here too.
        filed = read_filed(from_hex(item["program"]))
        rows, __ = read_schedule(file.name, data, actor.words.asset(preview["asset"]), _split(columns))
        own = (*about.values(), sum(row.amount for row in rows), len(rows))
        if filed is None or (*filed[:3], filed.listing.rows) != own:
            why, do = _("the request does not agree with your file."), _("have it rejected, and find out why")
            raise Failure(NOTHING_SIGNED, why, do, "payroll.differs")
        lines.append(tr("Your copy agrees with request {n}.", n=preview["pending"]))
        act(actor, (approvals.make_request_approval(item),), dry_run=dry_run, said="\n".join(lines))
    _finish(actor, about, preview, dry_run)


def close(employer: str, month: str, /, *, dry_run: bool = False) -> None:
    """Close a schedule that is wrong or will not be paid in full, with a second officer.

    Args:
        employer: Its name or number.
        month: As in 2027-03.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor, number = open_actor(), parse_month(month)
    call = close_schedule.instruction(_fetch(actor, employer, number)[0]["employer"], number)
    show_receipt(act(actor, (call,), dry_run=dry_run), actor.words)


def _split(columns: str) -> list[str]:
    return fold_name(columns).split(",") if columns else []


def _allow_time(actor: Actor) -> None:
    """Wait longer for answers, because the gateway reads the staff number of every employee."""
    actor.client.timeout = _READING_SECONDS
    actor.client.close()  # The next connection takes the new timeout.


def _preview(
    actor: Actor, employer: str, month: str, data: bytes, columns: str
) -> tuple[dict[str, int], dict[str, Any], list[str]]:
    """Return the params of a month, what the gateway makes of a file, and that in words."""
    number = parse_month(month)
    found, __ = _fetch(actor, employer, number)
    about = {"employer": found["employer"], "month": number}
    named = {"columns": _split(columns)} if columns else {}
    file = bank.upload_file(actor.signer, data)
    _allow_time(actor)
    preview = actor.signer.call("payroll_previewSchedule", **about, file=file, **named)
    money = partial(actor.words.format_amount, asset_number=preview["asset"])
    head = tr(
        "{name}, {month}: {total} deducted, {asked} asked. Rows: {rows:,}.",
        name=format_line(found["name"]),
        month=format_month(number),
        total=money(int(preview["total"])),
        asked=money(int(preview["asked"])),
        rows=preview["rows"],
    )
    lines = []
    for one in preview["findings"]:
        asked, deducted = int(one["asked"]), int(one["deducted"])
        sums = {
            "asked": money(asked),
            "deducted": money(deducted),
            "difference": money(abs(asked - deducted)),
        }
        names = {"number": one["staffNumber"], "name": one["name"], "theirs": one["nameInFile"]}
        lines.append("  " + format_line(tr(_FINDINGS[one["kind"]], member=one["member"], **names, **sums)))
    return about, preview, [head, *lines]


def _finish(actor: Actor, about: dict[str, int], preview: dict[str, Any], dry_run: bool) -> None:
    """Put the rows of an approved schedule on record, or say who is next."""
    result = {name: preview[name] for name in ("rows", "total", "asked", "root", "findings")}
    if dry_run:
        session.terminal.show(result, tr("Nothing was signed or sent."))
        return
    hrp = session.home.chain().hrp
    while (part := actor.signer.call("payroll_getPart", **about)) is not None:
        # It is signed without asking, so the gateway does not choose the method.
        calls = read_calls([{**part, "method": "bank.enter_schedule"}], hrp, (BANK,))
        try:
            actor.signer.prepare(*calls, gas_limit=ENTERING_GAS).submit(allow_duplicate=True)
        except Refused as refusal:
            if refusal.code != BankError.POSTED:  # a node has been faster
                raise
    found, month = _fetch(actor, str(about["employer"]), about["month"])
    assert month is not None, "a schedule has its list"
    if month["state"] == "pending":
        text = _(
            "Request {n} is waiting. Another officer runs, with their own copy: "
            "coop payroll approve {employer} {month} FILE"
        )
        said = tr(text, n=month["request"], employer=about["employer"], month=format_month(about["month"]))
    else:
        text = _(
            "The schedule is on record. Members are credited once a statement has the payment "
            "with {reference}."
        )
        said = tr(text, reference=found["reference"])
    session.terminal.show(result | {"status": month["state"], "request": month["request"]}, said)
