"""Pay-outs as an installed client reads them: proven records, and details that hash to their digests."""

from collections.abc import Sequence
from functools import partial
from typing import Any, NamedTuple

import msgspec

from node.backoffice.payouts.bulk import read_whole_batch
from node.backoffice.payouts.work import is_signed_for
from node.backoffice.payouts.writing import Ledger
from node.client.context import Context
from node.client.destinations import Destination, read_destinations
from node.client.proven.records import ask_for_proofs, refuse_answer, verify_records
from node.common.i18n.message import _
from protocol.contracts.assets.records import get_asset
from protocol.contracts.bank.payout_records import (
    BATCH_PAYOUTS_MAX,
    Payout,
    PayoutState,
    get_payout,
    get_payout_batch,
    list_part_numbers,
)
from protocol.contracts.bank.records import get_linked
from protocol.contracts.bank.references import format_reference
from protocol.vm.view import View


class ProvenPayouts(NamedTuple):
    """What a file is written from. The co-op's name is a setting of the gateway, and is not proven."""

    ledger: Ledger
    coop_name: str


def read_payouts(view: View, batch: int, account: int, payouts: Sequence[int]) -> list[Payout]:
    """Read the records to be proven: those of a batch, or else of a linked account and some pay-outs."""
    if batch:
        row = get_payout_batch(view, batch)
        account, payouts = row.account, row.payouts
        list_part_numbers(view, batch)
    get_asset(view, get_linked(view, account).terms.asset)
    return [get_payout(view, number) for number in payouts]


def _fetch_parts(context: Context, batch: int, answer: Any, view: View) -> tuple[View, dict[int, Any]]:
    """Add the parts of a bulk batch to its verified records; also returns the answer about each batch."""
    answers = {batch: answer}
    for part in list_part_numbers(view, batch):
        answers[part] = ask_for_proofs(context, "proof_getPayouts", batch=part)
    if len(answers) > 1:
        # It is asked for again, since no proof may be older than one that has been verified.
        answers[batch] = ask_for_proofs(context, "proof_getPayouts", batch=batch)
        in_order = [*list(answers.values())[1:], answers[batch]]
        view = verify_records(context, [proof for one in in_order for proof in one["proofs"]])
    return view, answers


def is_sent(context: Context, batch: int) -> bool:
    """Return whether a batch is proven to have been sent."""
    proofs = ask_for_proofs(context, "proof_getPayouts", batch=batch)["proofs"]
    return bool(proofs and get_payout_batch(verify_records(context, proofs), batch).sent)


def fetch_sent_batch(context: Context, batch: int, now: int) -> ProvenPayouts | None:
    """Return the verified records of a batch, or None unless it is proven to have been sent."""
    answer = ask_for_proofs(context, "proof_getPayouts", batch=batch)
    view = verify_records(context, answer["proofs"])
    if not answer["proofs"] or not get_payout_batch(view, batch).sent:
        return None
    view, answers = _fetch_parts(context, batch, answer, view)
    details = {n: read_destinations(msgspec.json.encode(one["details"])) for n, one in answers.items()}

    def find(payout: Payout) -> Destination | None:
        return next((one for one in details.get(payout.batch, ()) if is_signed_for(one, payout)), None)

    return ProvenPayouts(Ledger(view, find, now, context.genesis.utc_offset_seconds), answer["coopName"])


def check_shown(
    context: Context,
    account: dict[str, Any],
    lines: list[dict[str, Any]],
    batch: dict[str, Any] | None = None,
) -> None:
    """Check the account, the pay-outs and the batch of `payout_getWork` that an officer is about to sign for.

    Raises:
        Failure: member.unverified.
    """
    numbers = tuple([line["payout"] for line in lines])
    if batch:
        answer = ask_for_proofs(context, "proof_getPayouts", batch=batch["batch"])
        view, __ = _fetch_parts(context, batch["batch"], answer, verify_records(context, answer["proofs"]))
    else:
        ask = partial(ask_for_proofs, context, "proof_getPayouts", account=account["account"])
        pages = [numbers[at : at + BATCH_PAYOUTS_MAX] for at in range(0, len(numbers), BATCH_PAYOUTS_MAX)]
        view = verify_records(context, [proof for page in pages for proof in ask(payouts=page)["proofs"]])
    terms = get_linked(view, account["account"]).terms
    agrees = (terms.name, terms.asset) == (account["name"], account["asset"])
    if batch:
        row, reference = read_whole_batch(view, batch["batch"]), format_reference("B", batch["batch"])
        shown = (batch["reference"], account["account"], numbers, batch["total"])
        agrees &= shown == (reference, row.account, row.payouts, str(row.total))
    if not agrees or not all(_agrees(line, get_payout(view, line["payout"])) for line in lines):
        raise refuse_answer(_("the pay-outs that it lists differ from those in the ledger."))


def _agrees(line: dict[str, Any], row: Payout) -> bool:
    true = (format_reference("P", line["payout"]), row.asset, str(row.amount), PayoutState.words()[row.state])
    details = read_destinations(msgspec.json.encode([line["details"]]))
    is_signed = line["details"] is None or any(is_signed_for(one, row) for one in details)
    return is_signed and (line["reference"], line["asset"], line["amount"], line["state"]) == true
