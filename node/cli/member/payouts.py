"""`coop bank payout`: collecting requests into a batch, approving it, and writing the bank's file."""

import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Annotated, Any, Final, Literal

from cyclopts import App, Parameter

from node.backoffice.payouts.bulk import encode_selection
from node.backoffice.payouts.checking import FILE_BYTES_MAX, check_file, decode_file, refuse_release
from node.backoffice.payouts.orders import Payer
from node.backoffice.payouts.proven import check_shown, fetch_sent_batch, is_sent
from node.backoffice.payouts.writing import BatchFile, FileChoice, write_batch
from node.cli.export_options import choose_mark
from node.cli.member.actions import act, describe_receipt, show_receipt
from node.cli.member.actor import Actor, open_actor
from node.cli.member.member_session import session, tr
from node.cli.member.withdrawals import format_payout
from node.client.approvals import make_request
from node.client.arguments import pin_program
from node.client.payouts import read_number
from node.client.proven.records import check_currencies, refuse_answer
from node.common.amounts import format_amount
from node.common.error_catalog import by_slug
from node.common.failure import Exit, Failure, failure_of_entry
from node.common.files import write_new
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import NOTHING_SIGNED
from node.common.journal.memo_text import format_line
from node.common.parsing import BadInput, fold_name, read_file
from protocol import codec, crypto
from protocol.codec import Value
from protocol.contracts.bank import payout_batches
from protocol.contracts.bank.payout_records import PayoutBatchState
from protocol.contracts.bank.references import find_references, format_reference
from protocol.contracts.controls import requests
from protocol.vm.program import TAG_RESULT

SENDING_WAIT_SECONDS: Final = 300
"""For the chain to record all parts of a bulk batch as sent."""
_POLL_SECONDS: Final = 0.5

payout_app = App(
    name="payout", help="Pay members' withdrawals through the bank, as a bookkeeper or treasurer."
)


def _refuse(why: Message) -> Failure:
    return Failure(NOTHING_SIGNED, why, _("see what waits: coop bank payout"), "payout.nothing", Exit.REFUSED)


def _format_lines(actor: Actor, rows: list[dict[str, Any]]) -> list[str]:
    return [f"  {format_payout(actor, row)}  {_remark_on(row)}".rstrip() for row in rows]


def _remark_on(row: dict[str, Any]) -> str:
    if row.get("debit"):
        return tr("(open item {item} may be its debit; see: coop bank open)", item=row["debit"])
    return tr("(cannot be sent)") if row["state"] in ("requested", "approved") and not row["isReady"] else ""


def _format_batch(actor: Actor, account: dict[str, Any], batch: dict[str, Any]) -> list[str]:
    heading = {
        "made": _("Batch {reference} of {total} from {account} waits for approval:"),
        "approved": _("Batch {reference} of {total} from {account} is approved and waits for its file:"),
        "sent": _("Batch {reference} of {total} from {account} has been sent:"),
    }[batch["state"]]
    total = actor.words.format_amount(int(batch["total"]), account["asset"])
    said = tr(heading, reference=batch["reference"], total=total, account=account["name"])
    lines = [said, *_format_lines(actor, batch["payouts"])]
    for part in batch.get("parts", ()) if batch["state"] == "sent" else ():
        total = actor.words.format_amount(int(part["total"]), account["asset"])
        lines.append("  " + tr("Part {reference}: {total}", reference=part["reference"], total=total))
    return lines


def _select_requests(work: dict[str, Any], linked: dict[str, Any]) -> list[dict[str, Any]]:
    """Return the oldest requests that can share a file, as many as one batch can have."""
    ready = [row for row in linked["requests"] if row["isReady"]]
    alike = [row for row in ready if row.get("isSepa") == ready[0].get("isSepa")]
    near = [row for row in alike if row["payout"] - alike[0]["payout"] < work.get("bulkSpan", 0)]
    return max(alike[: work["batchMaximum"]], near[: work.get("bulkMaximum", 0)], key=len)


@payout_app.default
def list_work() -> None:
    """List the requests for pay-outs, the open batches, and what awaits the bank."""
    actor, lines = open_actor(), []
    work = actor.signer.call("payout_getWork")
    for account in work["accounts"]:
        if account["requests"]:
            lines.append(tr("Requests that {account} can pay:", account=account["name"]))
            lines += _format_lines(actor, account["requests"])
        for batch in account["batches"]:
            lines += _format_batch(actor, account, batch)
        if account["singles"]:
            lines.append(tr("Sent by the connector of {account}:", account=account["name"]))
            lines += _format_lines(actor, account["singles"])
    session.terminal.show(work, "\n".join(lines) or tr("No pay-out is under way."))


@payout_app.command
def make(account: str, /, *, dry_run: bool = False) -> None:
    """Collect the oldest requests into a batch, and file it for approval.

    Args:
        account: Name or number of the linked account that pays.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    work = actor.signer.call("payout_getWork")
    named = [
        one for one in work["accounts"] if fold_name(account) in (fold_name(one["name"]), str(one["account"]))
    ]
    if not named:
        raise _refuse(_("no linked account has this name or number."))
    linked, number = named[0], work["nextBatch"]
    if not (rows := _select_requests(work, linked)):
        raise _refuse(_("no request can be paid from {account} now.", account=linked["name"]))
    total, reference = sum([int(row["amount"]) for row in rows]), format_reference("B", number)
    batch = {"batch": number, "reference": reference, "state": "made", "total": str(total), "payouts": rows}
    check_currencies(actor.signer.context, actor.words)
    check_shown(actor.signer.context, linked, rows)
    said = _format_batch(actor, linked, batch)
    if left := len(linked["requests"]) - len(rows):
        said.append(tr("Requests that are left out: {count}. See: coop bank payout", count=left))
    payouts = tuple([row["payout"] for row in rows])
    calls = (
        payout_batches.make_bulk_payout_batch.instruction(linked["account"], *encode_selection(payouts))
        if len(payouts) > work["batchMaximum"]
        else payout_batches.make_payout_batch.instruction(linked["account"], payouts),
        (0, 0, 0, (TAG_RESULT, 0), number, 0),  # Asserts that the request approves the batch just made.
        make_request(
            actor.signer, [payout_batches.approve_payout_batch.instruction(number, linked["asset"], total)]
        ),
    )
    receipt = act(actor, calls, dry_run=dry_run, said="\n".join(said))
    lines = describe_receipt(receipt, actor.words)
    if any((event["contract"], event["event"]) == ("controls", "pending") for event in receipt["events"]):
        lines.append(tr("A treasurer runs: coop bank payout approve {reference}", reference=reference))
    facts = {"batch": number, "reference": reference, "count": len(rows), "total": str(total)}
    session.terminal.show(receipt | facts, "\n".join(lines))


def _approve(actor: Actor, approval: dict[str, Any], call: Value, said: list[str], dry_run: bool) -> None:
    """Approve a request by the hash of a call that is built here, so that it can be no other."""
    pins = tuple([(int(one["contract"]), int(one["version"])) for one in approval.get("versions", ())])
    program = codec.encode((pins, (call,))) if pins else pin_program((call,), actor.signer.context.contracts)
    digest = crypto.sha256(program)
    calls = (requests.approve.instruction(approval["request"], digest),)
    show_receipt(act(actor, calls, dry_run=dry_run, said="\n".join(said)), actor.words)


@payout_app.command
def approve(batch: str, /, *, dry_run: bool = False) -> None:
    """Approve a batch that somebody else has made. Its members can then no longer cancel.

    Args:
        batch: Its reference or number.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor, number = open_actor(), read_number(batch, "B")
    for account in actor.signer.call("payout_getWork")["accounts"]:
        for one in account["batches"]:
            if one["batch"] == number and one["approval"]:
                check_shown(actor.signer.context, account, one["payouts"], one)
                call = payout_batches.approve_payout_batch.instruction(
                    number, account["asset"], int(one["total"])
                )
                said = [*_format_batch(actor, account, one), tr("You approve it.")]
                return _approve(actor, one["approval"], call, said, dry_run)
    raise _refuse(_("no batch with this number waits for approval."))


@payout_app.command
def write(
    batch: str,
    /,
    *,
    out: Path,
    format_: Annotated[Literal["pain.001", "csv"] | None, Parameter(name="--format")] = None,
    version: Annotated[Literal["09", "03"], Parameter(name="--pain-version")] = "09",
    own_number: Annotated[str, Parameter(name="--from")] = "",
    bank: str = "",
    town: str = "",
    country: str = "",
    dry_run: bool = False,
    bom: bool = False,
) -> None:
    """Record an approved batch as sent, and then write its file for the bank.

    Args:
        batch: Its reference or number.
        out: File to write; it must not exist yet.
        format_: Default: pain.001 for a bank account, unless it lists CSV columns.
        version: Version of pain.001.
        own_number: The co-op's own account number, which pain.001 needs.
        bank: BIC or national code of the co-op's bank.
        town: The co-op's town, which a SEPA transfer needs outside the EEA.
        country: The country of that town, by its two letters.
        bom: Begin the CSV with a byte order mark, which Excel needs to read it as UTF-8.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor, number = open_actor(), read_number(batch, "B")
    if out.exists() or not out.parent.is_dir():
        why = _("{path} exists already, or its folder does not.", path=out)
        raise Failure(NOTHING_SIGNED, why, _("name a new file"), "payout.file", Exit.USAGE)
    proven = fetch_sent_batch(actor.signer.context, number, actor.words.now)
    if is_repeat := proven is not None:
        session.terminal.warn(
            tr("Warning: this batch was sent before. Upload the file only if the bank has not received it.")
        )
    else:
        # The gateway's trial only saves a signature for a file that cannot be written.
        asked = {"format": format_, "version": version, "ownNumber": own_number, "ownBank": bank}
        asked |= {"ownTown": town, "ownCountry": country} if town or country else {}
        trial = actor.signer.call("payout_writeFile", batch=number, **asked)
        choose_mark(trial["name"].rpartition(".")[2], bom=bom)
        receipt = act(actor, (payout_batches.send_payout_batch.instruction(number),), dry_run=dry_run)
        if dry_run:
            return show_receipt(receipt, actor.words)
        _wait_until_sent(actor, number)
        proven = fetch_sent_batch(actor.signer.context, number, actor.words.now)
    if proven is None:
        raise refuse_answer(_("it lacks the proof of a record."))
    payer = Payer(proven.coop_name, own_number, bank, town, country)
    with _refusing():
        file = write_batch(proven.ledger, number, FileChoice(payer, format_, version))
    _save(file, out, payer, is_repeat=is_repeat, dry_run=dry_run, bom=bom)


def _wait_until_sent(actor: Actor, number: int) -> None:
    """Wait for the parts of a bulk batch. An ordinary batch has been sent by its transaction."""
    deadline = time.monotonic() + SENDING_WAIT_SECONDS
    while not is_sent(actor.signer.context, number):
        if time.monotonic() > deadline:
            why = _("the ledger has not yet recorded all parts of this batch as sent.")
            do = _("repeat the command later; if it fails again, ask the operator whether a job has stopped")
            raise Failure(_("The file for the bank was not written."), why, do, "payout.file")
        time.sleep(_POLL_SECONDS)


@contextmanager
def _refusing() -> Iterator[None]:
    """Refuse as the gateway does, since scripts know its code and exit status."""
    try:
        yield
    except BadInput as problem:
        raise Failure(problem.what, problem.why, problem.do, "payout.refused", Exit.REFUSED) from None


def _save(file: BatchFile, out: Path, payer: Payer, *, is_repeat: bool, dry_run: bool, bom: bool) -> None:
    assert file.content is not None, "the batch has been sent"
    mark = choose_mark(file.name.rpartition(".")[2], bom=bom)
    shown = {"file": str(out), "count": file.payouts, "total": str(file.total), "isRepeat": is_repeat}
    if dry_run:
        return session.terminal.show(shown, tr("Nothing was written."))
    write_new(out, mark.encode() + file.content)
    said = [
        tr("Wrote {path}; pay-outs: {count}. Upload it to the bank once.", path=out, count=file.payouts),
        tr("Its payees and amounts are verified. The payer's name is {name}.", name=format_line(payer.name)),
        tr("The officer who releases it at the bank first runs: coop bank payout check FILE"),
    ]
    session.terminal.show(shown, "\n".join(said))


@payout_app.command
def check(file: Path, /, *, batch: str = "") -> None:
    """Compare a file with its batch in the ledger, before you release it at the bank.

    Args:
        file: The file that the bank has received.
        batch: Its reference or number. It is needed only if the file has no references.
    """
    actor, data = open_actor(), read_file(file, FILE_BYTES_MAX)
    number = read_number(batch, "B") if batch else _find_batch(actor, decode_file(data), file.name)
    proven = fetch_sent_batch(actor.signer.context, number, actor.words.now)
    if proven is None:
        raise refuse_release(_("the ledger has not recorded this batch as sent."))
    order = check_file(proven.ledger, number, data)
    facts = {"reference": order.reference, "count": len(order.transfers)}
    said = tr(
        "The file agrees with batch {reference}; pay-outs: {count}, total: {total}. Release it only once.",
        reference=order.reference,
        count=len(order.transfers),
        total=format_amount(order.total, order.asset.decimals, order.asset.symbol),
    )
    session.terminal.show({"batch": number, **facts, "total": str(order.total)}, said)


def _find_batch(actor: Actor, text: str, name: str) -> int:
    """Return the batch that a file claims to be. A wrong answer only makes the comparison fail."""
    for reference in (*find_references(text), *find_references(name)):
        if reference.letter == "B":
            return reference.number
        row = reference.letter == "P" and actor.signer.call("bank_payout", payout=reference.number)["value"]
        if row and row["batch"]:
            number = int(row["batch"])
            while actor.signer.query("bank_payoutBatch", batch=number)["state"] == PayoutBatchState.PART:
                number -= 1
            return number
    why, do = _("it has no reference of a batch or of one of its pay-outs."), _("name the batch with --batch")
    raise Failure(_("The file was not checked."), why, do, "payout.reference", Exit.USAGE)


@payout_app.command
def fail(payout: str, /, *, dry_run: bool = False) -> None:
    """Declare that the bank has not paid a pay-out, which releases its money. A second officer repeats this.

    Args:
        payout: Its reference or number.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor, number = open_actor(), read_number(payout, "P")
    call = payout_batches.fail_payout.instruction(number)
    for account in actor.signer.call("payout_getWork")["accounts"]:
        for row in [*account["singles"], *[row for batch in account["batches"] for row in batch["payouts"]]]:
            if row["payout"] == number:
                if row.get("hasDebit"):  # Version 1 of the contract does not check this.
                    rule = "bank.open_debit" if row["debit"] else "bank.held_debit"
                    entry = by_slug("bank.debit_open")
                    raise failure_of_entry(entry, session.terminal.language, {"rule": rule})
                check_currencies(actor.signer.context, actor.words)
                check_shown(actor.signer.context, account, [row])
                said = [
                    tr("Declare that this pay-out has failed, and release its money:"),
                    *_format_lines(actor, [row]),
                ]
                if row["failure"]:
                    return _approve(actor, row["failure"], call, said, dry_run)
                return show_receipt(act(actor, (call,), dry_run=dry_run, said="\n".join(said)), actor.words)
    raise _refuse(_("no pay-out with this number has been approved and is still under way."))
