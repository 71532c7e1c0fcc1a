"""The file of a batch, from the chain's pay-outs and the directory's details."""

import re
from collections.abc import Callable
from datetime import datetime, timedelta, timezone
from functools import partial
from typing import Literal, NamedTuple, TypeAlias

from node.backoffice.directory.reading import Files
from node.backoffice.payouts.bulk import read_whole_batch
from node.backoffice.payouts.csv_file import write_csv
from node.backoffice.payouts.orders import TOWN_CHARS_MAX, Order, Payer, Transfer, refuse_file
from node.backoffice.payouts.pain001 import Version, write_pain001
from node.backoffice.payouts.work import find_destination, read_asset
from node.client.account_numbers import check_bank_code, compact_number
from node.client.destinations import Destination
from node.common.i18n.message import _
from protocol.contracts.bank.keys import digest_number
from protocol.contracts.bank.payout_records import (
    AWAITING_BANK,
    PAYOUT_BATCHES,
    Payout,
    PayoutBatch,
    PayoutBatchState,
    get_payout,
    get_payout_batch,
)
from protocol.contracts.bank.payouts import is_payable
from protocol.contracts.bank.records import AccountKind, AccountTerms, get_linked
from protocol.contracts.bank.references import format_reference
from protocol.vm.view import View

Format: TypeAlias = Literal["pain.001", "csv"]


class FileChoice(NamedTuple):
    """How a file is written. Without a format, a bank gets pain.001 unless its account lists CSV columns."""

    payer: Payer
    format: Format | None = None
    version: Version = "09"


class BatchFile(NamedTuple):
    """The file of a batch. It has no content until the chain has recorded the batch as sent."""

    name: str
    content: bytes | None
    payouts: int
    total: int


class Ledger(NamedTuple):
    """What a file is written from: the state of a node, or the records that a client has verified."""

    view: View
    find_destination: Callable[[Payout], Destination | None]
    now: int
    utc_offset_seconds: int

    @classmethod
    def of(cls, files: Files, now: int, utc_offset_seconds: int) -> "Ledger":
        """Return that of a node with the member directory."""
        return cls(files.view, partial(find_destination, files), now, utc_offset_seconds)


def write_batch(ledger: Ledger, number: int, choice: FileChoice) -> BatchFile:
    """Write the file of a batch that was sent. For one that is only approved, check that it can be written.

    Raises:
        BadInput: payout.file, payout.columns, payout.account_details.
    """
    order, batch = make_order(ledger, number, choice.payer), get_payout_batch(ledger.view, number)
    terms = get_linked(ledger.view, batch.account).terms
    takes_xml = terms.kind == AccountKind.BANK and not terms.payout_columns
    if choice.format == "pain.001" or (choice.format is None and takes_xml):
        name, content = f"{order.reference}.xml", write_pain001(order, choice.version)
    else:
        name, content = f"{order.reference}.csv", write_csv(order, terms.payout_columns)
    return BatchFile(name, content if batch.sent else None, len(order.transfers), order.total)


def make_order(ledger: Ledger, number: int, payer: Payer) -> Order:
    """Return the payment order of an approved batch.

    Raises:
        BadInput: payout.file, payout.account_details.
    """
    view, now = ledger.view, ledger.now
    batch = PAYOUT_BATCHES.get(view, PAYOUT_BATCHES.key(number))
    if batch is None or batch.state in (PayoutBatchState.MADE, PayoutBatchState.PART):
        raise refuse_file(_("no approved batch has this number."), _("have the batch approved first"))
    batch, terms = read_whole_batch(view, number), get_linked(view, batch.account).terms
    return Order(
        format_reference("B", number),
        datetime.fromtimestamp(batch.sent or now, timezone(timedelta(seconds=ledger.utc_offset_seconds))),
        read_asset(view, terms.asset),
        _check_payer(payer, terms),
        tuple([_make_transfer(ledger, *row) for row in _list_payouts(view, batch, terms, now)]),
    )


def _list_payouts(view: View, batch: PayoutBatch, terms: AccountTerms, now: int) -> list[tuple[int, Payout]]:
    rows = [(number, get_payout(view, number)) for number in batch.payouts]
    if not batch.sent:
        rows = [(number, row) for number, row in rows if is_payable(view, row, terms, now)]
    elif any(row.state not in AWAITING_BANK for __, row in rows):
        raise refuse_file(
            _("a pay-out of this batch is already paid or failed, so the file could now pay twice."),
            _("declare the others failed if the bank has not paid them; their members can then ask again"),
        )
    if not rows:
        raise refuse_file(
            _("no pay-out of this batch can still be sent."),
            _("declare those that remain failed, which releases their money"),
        )
    return rows


def _make_transfer(ledger: Ledger, number: int, payout: Payout) -> Transfer:
    reference, destination = format_reference("P", number), ledger.find_destination(payout)
    if destination is None:
        raise refuse_file(
            _("the member directory lacks the details that the member signed for {ref}.", ref=reference),
            _("try another directory node, or declare that pay-out failed"),
        )
    return Transfer(reference, payout.amount, destination)


def _check_payer(payer: Payer, terms: AccountTerms) -> Payer:
    number = compact_number(payer.number)
    if number and digest_number(number) not in terms.numbers:
        raise refuse_file(
            _("the co-op's account number is not one that the board has linked as {name}.", name=terms.name),
            _("compare it with the bank's statement"),
        )
    town, country = " ".join(payer.town.split()), payer.country.strip().upper()
    if (town or country) and not (0 < len(town) <= TOWN_CHARS_MAX and re.fullmatch("[A-Z]{2}", country)):
        raise refuse_file(
            _("an address needs a town of up to {most} characters, and a country.", most=TOWN_CHARS_MAX),
            _("give the country by its two letters, such as DE"),
        )
    return Payer(payer.name, number, check_bank_code(payer.bank) if payer.bank.strip() else "", town, country)
