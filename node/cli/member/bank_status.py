"""What members use of `coop bank`: their payment references, and the reconciliation with its proof."""

from typing import Any, Final

from node.backoffice.bank.status import AccountStatus
from node.cli.member.actor import Actor, open_actor
from node.cli.member.bank_connectors import request_prompt
from node.cli.member.bank_output import NO_ACCOUNTS, format_signed
from node.cli.member.member_session import session, tr
from node.client.arguments import CallParser
from node.client.describe.officer_names import OfficerNames
from node.client.json_values import record_json
from node.client.proofs import verifying
from node.client.rows import decode_row
from node.client.verify.statements import check_record_proof
from node.common.i18n.columns import line_up
from node.common.i18n.message import _
from node.common.journal.memo_text import format_line
from node.common.journal.postings import format_day
from protocol.contracts.bank.records import ACCOUNTS, RECONCILIATION_DAYS_MAX, RECONCILIATIONS
from protocol.errors import Code, Rejected
from protocol.money import compute_day

_BALANCES: Final = {
    "bank": _("Balance at the bank"),
    "books": _("Balance in the books"),
    "difference": _("Difference"),
}
_WAITING: Final = {
    "inTransit": _("In transit (1030)"),
    "unexplained": _("Unexplained debits (1620)"),
    "owedByMembers": _("Owed by members (1630)"),
    "unidentified": _("Unidentified receipts (2180)"),
}
_PURPOSES: Final = {
    "member": _("what is due on your loans, and then your current account"),
    "shares": _("shares", "purpose of a payment"),
    "loan": _("loan {number}, {name}"),
    "savings": _("savings account {number}, {name}"),
}


def pay_in(*, phone: str = "", reference: str = "") -> None:
    """Show the references to quote when you pay the co-op by bank transfer or mobile money.

    Args:
        phone: Have M-Pesa ask for this amount on your own phone instead.
        reference: The reference of that payment. Default: your member reference.
    """
    if phone or reference:
        request_prompt(phone, reference)
        return
    actor = open_actor()
    found = actor.client.call("bank_getReferences", address=actor.account)
    rows = [
        (one["reference"], tr(_PURPOSES[one["kind"]], number=one["number"], name=format_line(one["name"])))
        for one in found["references"]
    ]
    names = format_line(", ".join(one["name"] for one in found["accounts"]))
    lines = [
        tr("Quote one reference with each payment into the co-op's accounts ({names}):", names=names),
        line_up(rows),
    ]
    session.terminal.show(found, "\n".join(lines) if names else tr(NO_ACCOUNTS))


def status() -> None:
    """Show whether the books agree with the bank. The figures are verified against the ledger."""
    actor = open_actor()
    found = [_verify(actor, one) for one in actor.client.call("bank_getStatus", prove=True)]
    blocks = ["\n".join(describe_status(actor.words, one)) for one in found]
    if any(one["reconciliation"] for one in found):
        blocks.append(
            tr(
                "Verified: the ledger holds these figures. The officers who signed vouch for the bank's "
                "statement, which the ledger cannot prove."
            )
        )
    session.terminal.show(found, "\n\n".join(blocks) or tr(NO_ACCOUNTS))


def _verify(actor: Actor, said: dict[str, Any]) -> dict[str, Any]:
    """Return an account's status with only what its proofs show."""
    number, epochs, reconciliation = int(said["account"]), session.home.epochs(), None
    with verifying(actor.signer.context):
        header, value, __ = check_record_proof(said["accountProof"], ACCOUNTS.key(number), epochs)
        proven = said["proof"] and check_record_proof(said["proof"], RECONCILIATIONS.key(number), epochs)[1]
        if value is None:
            raise Rejected(Code.BAD_PROOF, _("the node sent no proof; its software may be too old"))
        terms = decode_row(ACCOUNTS, value).terms
        reconciliation = decode_row(RECONCILIATIONS, proven) if proven else None
    session.home.save_epochs(epochs)
    today = compute_day(header.time_ms // 1_000, actor.genesis.utc_offset_seconds)
    return {
        "account": number,
        "name": terms.name,
        "kind": said["kind"],
        "asset": terms.asset,
        "isOverdue": said["isOverdue"] or AccountStatus(number, terms, reconciliation).is_overdue(today),
        "reconciliation": record_json(reconciliation, session.home.chain().hrp),
        "proven": True,
    }


def describe_status(words: CallParser, account: dict[str, Any]) -> list[str]:
    """Write the reconciliation of an account, as `bank_getStatus` gives it."""
    row, asset, name = account["reconciliation"], account["asset"], format_line(account["name"])
    overdue = tr("Warning: the last {days} days have not been reconciled.", days=RECONCILIATION_DAYS_MAX)
    warnings = [overdue] if account["isOverdue"] else []
    if row is None:
        return [tr("{name}: no statement has been reconciled yet.", name=name), *warnings]
    if 0 < row["inTransit"]["since"] < row["day"] - RECONCILIATION_DAYS_MAX:  # Its sum can still be zero.
        stale = _("Warning: an item had been in transit for more than {days} days.")
        warnings.append(tr(stale, days=RECONCILIATION_DAYS_MAX))
    rows = [(tr(label), format_signed(words, row[field], asset), "") for field, label in _BALANCES.items()]
    for field, label in _WAITING.items():
        since = tr("since {day}", day=format_day(row[field]["since"])) if row[field]["since"] else ""
        rows.append((tr(label), format_signed(words, row[field]["amount"], asset), since))
    rows.append((tr("Pay-outs under way"), format_signed(words, row["payouts"], asset), ""))
    signers = OfficerNames(words).join(list(map(session.home.find_address, row["signers"])))
    text = _("{name} ({currency}), reconciled up to {day} by {signers}:")
    head = tr(
        text, name=name, currency=words.asset(asset).symbol, day=format_day(row["day"]), signers=signers
    )
    return [head, line_up([(f"  {label}", *rest) for label, *rest in rows], right=(1,)), *warnings]
