"""Pay-outs as an installed client reads them: proven records, and details that hash to their digests."""

from collections.abc import Sequence
from typing import Any, NamedTuple

import msgspec

from node.backoffice.payouts.work import is_signed_for
from node.backoffice.payouts.writing import Ledger
from node.client.context import Context
from node.client.destinations import Destination, read_destinations
from node.client.proven.records import ask_for_proofs, refuse_answer, verify_records
from node.common.i18n.message import _
from protocol.contracts.assets.records import get_asset
from protocol.contracts.bank.payout_records import Payout, PayoutState, get_payout, get_payout_batch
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
    get_asset(view, get_linked(view, account).terms.asset)
    return [get_payout(view, number) for number in payouts]


def fetch_sent_batch(context: Context, batch: int, now: int) -> ProvenPayouts | None:
    """Return the verified records of a batch, or None unless it is proven to have been sent."""
    answer = ask_for_proofs(context, "proof_getPayouts", batch=batch)
    view = verify_records(context, answer["proofs"])
    if not answer["proofs"] or not get_payout_batch(view, batch).sent:
        return None
    details = read_destinations(msgspec.json.encode(answer["details"]))

    def find(payout: Payout) -> Destination | None:
        return next((one for one in details if is_signed_for(one, payout)), None)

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
    params = {"batch": batch["batch"]} if batch else {"account": account["account"], "payouts": numbers}
    view = verify_records(context, ask_for_proofs(context, "proof_getPayouts", **params)["proofs"])
    terms = get_linked(view, account["account"]).terms
    agrees = (terms.name, terms.asset) == (account["name"], account["asset"])
    if batch:
        row, reference = get_payout_batch(view, batch["batch"]), format_reference("B", batch["batch"])
        shown = (batch["reference"], account["account"], numbers, batch["total"])
        agrees &= shown == (reference, row.account, row.payouts, str(row.total))
    if not agrees or not all(_agrees(line, get_payout(view, line["payout"])) for line in lines):
        raise refuse_answer(_("the pay-outs that it lists differ from those in the ledger."))


def _agrees(line: dict[str, Any], row: Payout) -> bool:
    true = (format_reference("P", line["payout"]), row.asset, str(row.amount), PayoutState.words()[row.state])
    details = read_destinations(msgspec.json.encode([line["details"]]))
    is_signed = line["details"] is None or any(is_signed_for(one, row) for one in details)
    return is_signed and (line["reference"], line["asset"], line["amount"], line["state"]) == true
