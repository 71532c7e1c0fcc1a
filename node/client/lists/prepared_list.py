"""A checked list of payments, which is paid in parts of one transaction each, and each payment once."""

import time
from collections import Counter
from collections.abc import Callable, Iterable, Sequence
from functools import partial
from pathlib import Path
from typing import Final

from node.client.errors import Refused
from node.client.gas import GAS_SPARE_PERCENT
from node.client.json_values import to_hex
from node.client.lists import checks
from node.client.lists.lines import BadRows, Line
from node.client.lists.list_file import PaymentList, read_list
from node.client.lists.payer import Part, Payer
from node.client.lists.sent_parts import SentParts
from node.client.outbox import Record, Unanswered
from node.client.simulation import fetch_own_terms
from node.client.transactions import Asset, find_asset
from node.common.amounts import format_amount
from node.common.failure import Exit, Failure
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import NOTHING_SIGNED
from protocol.contracts.assets.pay_list import pay_list
from protocol.contracts.assets.payments import Payment
from protocol.contracts.ledger.accounts import REF_BYTES_MAX
from protocol.contracts.ledger.lists import CREDIT_GAS
from protocol.params import AMOUNT_MAX, ARGUMENT_LIST_ITEMS_MAX
from protocol.types import Address, TxId
from protocol.vm.kinds import ADDRESS

_PAYMENT_GAS: Final = CREDIT_GAS + 2
"""With the bytes of a payment."""
_PART_GAS: Final = 5_000
"""Above what a part costs beside its payments."""
_NEW_REFERENCE: Final = _("to pay it as a new list, give it another reference with --memo")


class PreparedList:
    """A list of payments that has been checked. `Account.prepare_list` returns one.

    Attributes:
        asset: The `number`, `symbol` and `decimals` of the currency.
        count: How many payments the list has.
        total: Their sum in minor units.
        count_left: How many of them have not been signed yet.
        total_left: The sum of those.
        repeated: How many payees appear in more than one row.
        unchecked: How many rows are paid by a member number without a name that the directory confirms.
    """

    def __init__(
        self,
        account: Payer,
        asset: Asset,
        read: PaymentList,
        reference: bytes,
        sponsor: Address | None,
    ) -> None:
        lines, self.unchecked = read.lines, len(read.unchecked)
        self._account, self._lines, self._reference, self._sponsor = account, lines, reference, sponsor
        self._payments = Counter((line.payee, line.amount) for line in lines)
        self._sent = SentParts(account.context, account.address, asset.number, reference)
        self.asset = asset
        self.count, self.total = len(lines), sum(line.amount for line in lines)
        self.count_left, self.total_left = self.count, self.total
        self.repeated = sum(rows > 1 for rows in Counter(line.payee for line in lines).values())

    def estimate_gas(self) -> tuple[int, int | None]:
        """Return about how much gas the rest needs beyond the free quota, and its fee in minor units.

        The fee is None if gas is not sold. `pay` then stops when the quota is used up, and can go on later.
        """
        free = self._account.fetch_gas_terms(self._sponsor).free
        parts = -(-self.count_left // ARGUMENT_LIST_ITEMS_MAX)
        lacking = max(0, self.count_left * _PAYMENT_GAS + parts * _PART_GAS - free)
        terms = fetch_own_terms(self._account.context, 0)
        if lacking and (self._sponsor or not terms.price):
            return lacking, None
        return lacking, terms.compute_fee(lacking * (100 + GAS_SPARE_PERCENT) // 100)

    def pay(self, on_progress: Callable[[int, int], None] = lambda paid, count: None) -> list[TxId]:
        """Make the payments that are left, and return the transactions of the whole list.

        After any error, or a crash, prepare the list again and pay it: no payment is made twice.

        Args:
            on_progress: Is called with the number of payments made and that of all, at first and after each
                part.

        Raises:
            Refused: a part was refused. The parts before it stay paid.
            OutcomeUnknown: a part may have taken effect.
        """
        with self._sent.lock():
            self._sent.begin(self._payments)
            self._sent.settle(may_send=True)
            left = self._list_left()
            on_progress(self.count - len(left), self.count)
            while left:
                size, prepared = self._prepare_part(left)
                self._send(prepared)
                self.total_left -= sum(line.amount for line in left[:size])
                del left[:size]
                self.count_left = len(left)
                on_progress(self.count - len(left), self.count)
            self._sent.finish()
            return [part.signed.id for part in self._sent.list_parts()]

    def _check(self, problems: list[tuple[int, Message]]) -> None:
        """Check the list against what was paid before, against the payees' accounts and against the funds."""
        account, asset = self._account, self.asset
        with self._sent.lock():
            self._sent.settle(may_send=False)
            # A row that cannot be read may have been paid, so its problem is the one to report.
            left = self._list_left(is_whole=not problems)
        payees = list(dict.fromkeys(line.payee for line in left))
        try:
            bad = dict(checks.find_bad_payees(account, asset, payees, self._sponsor))
        except Refused as refusal:
            # A payer without money, or without a current account, is told the whole sum below.
            if not problems and refusal.slug not in ("ledger.funds", "ledger.no_account"):
                raise
            bad = {}
        if problems or bad:
            raise BadRows([*problems, *[(line.row, bad[line.payee]) for line in left if line.payee in bad]])
        self._check_new()
        checks.check_funds(account, asset, self.total_left)

    def _check_new(self) -> None:
        if not self.count:
            why = _("the list has no payments.")
            raise Failure(NOTHING_SIGNED, why, _("check that it is the right file"), "list.empty", Exit.USAGE)
        if not self.count_left and not self._sent.is_unfinished:
            why = _("this list has already been paid in full.")
            raise Failure(NOTHING_SIGNED, why, _NEW_REFERENCE, "list.paid")
        if (other := self._sent.find_other_reference(self._payments)) is not None:
            why = _("the same list has been paid in part under the reference {other}.", other=repr(other))
            do = _("finish it under that reference")
            raise Failure(NOTHING_SIGNED, why, do, "list.unfinished")
        unknown = (
            checks.sum_recent_lists(self._account, self.asset, self._reference) - self.total + self.total_left
        )
        if unknown > 0:
            why = _(
                "your statement shows {amount} paid under this reference, of which this computer has no "
                "record.",
                amount=self._format(unknown),
            )
            raise Failure(NOTHING_SIGNED, why, _NEW_REFERENCE, "list.paid_elsewhere")

    def _list_left(self, *, is_whole: bool = True) -> list[Line]:
        """List the lines that no signed part has.

        Raises:
            Failure: list.changed: a part has a payment that the list, if it is whole, does not.
        """
        signed, left = self._sent.count_payments(), []
        if is_whole and (missing := signed - self._payments):
            payee, amount = next(iter(missing))
            why = _(
                "the list lacks payments that were made under its reference: {count:,}, such as {amount} to "
                "{payee}.",
                count=missing.total(),
                amount=self._format(amount),
                payee=self._account.context.profile.format_address(payee),
            )
            do = _(
                "to pay the rest of that list, restore those rows; for a new list, give another reference "
                "with --memo"
            )
            raise Failure(NOTHING_SIGNED, why, do, "list.changed")
        for line in self._lines:
            signed[line.payee, line.amount] -= 1
            if signed[line.payee, line.amount] < 0:
                left.append(line)
        self.count_left, self.total_left = len(left), sum(line.amount for line in left)
        return left

    def _prepare_part(self, left: Sequence[Line]) -> tuple[int, Part]:
        """Prepare as many of the first lines as one transaction has gas for; returns their number, too."""
        account, size = self._account, min(len(left), ARGUMENT_LIST_ITEMS_MAX)
        paid = self.count - len(left)
        while True:
            payments = tuple(Payment(line.payee, line.amount) for line in left[:size])
            call = pay_list.instruction(account.address, self.asset.number, payments, self._reference, paid)
            try:
                return size, account.prepare(call, sponsor=self._sponsor)
            except Refused as refusal:
                if refusal.slug != checks.OUT_OF_GAS or size == 1:
                    raise
                size //= 2

    def _send(self, prepared: Part) -> None:
        context, signed = self._account.context, prepared.sign()
        assert prepared.simulation is not None, "it was simulated"
        height, payer = (
            prepared.simulation["height"] - 1,
            context.profile.format_address(self._account.address),
        )
        part = Unanswered(signed, Record(to_hex(signed.raw), "", payer, "", height, time.time()))
        self._sent.save(part)
        try:
            prepared.submit(allow_duplicate=True)  # Two parts of a list may be equal.
        except Refused:
            self._sent.remove(signed.id)
            raise
        self._sent.mark_told(part)

    def _format(self, amount: int) -> str:
        return format_amount(amount, self.asset.decimals, self.asset.symbol)


def prepare_list(
    account: Payer,
    payments: Path | Iterable[tuple[Address, int]],
    reference: str,
    currency: str | None,
    sponsor: Address | None,
) -> PreparedList:
    """Read and check a list, as `Account.prepare_list` describes."""
    context, ref = account.context, " ".join(reference.split()).encode("utf-8", "replace")
    if not context.profile.is_persistent:
        why = _("a list needs a profile, which records what has been paid.")
        raise Failure(NOTHING_SIGNED, why, _("connect with profile=DIRECTORY"), "list.no_profile", Exit.USAGE)
    if len(ref) > REF_BYTES_MAX:
        why = _(
            "the reference of a list has at most {most} bytes, and this one has {count}.",
            most=REF_BYTES_MAX,
            count=len(ref),
        )
        raise Failure(
            NOTHING_SIGNED,
            why,
            _("shorten it; a Chinese character takes three"),
            "list.reference",
            Exit.USAGE,
        )
    asset = find_asset(context.rpc, currency)
    if isinstance(payments, Path):
        members, names = partial(checks.find_members, account), partial(checks.check_names, account)
        read = read_list(payments, asset, context.profile, members, names)
    else:
        given = [Line(row, *payment) for row, payment in enumerate(payments, 1)]
        why = _("it needs an address of 20 bytes and a whole amount above zero")
        read = PaymentList(
            list(filter(_is_payment, given)),
            [(one.row, why) for one in given if not _is_payment(one)],
        )
    prepared = PreparedList(account, asset, read, ref, sponsor)
    prepared._check(read.problems)
    return prepared


def _is_payment(line: Line) -> bool:
    return ADDRESS.holds(line.payee) and type(line.amount) is int and 0 < line.amount <= AMOUNT_MAX
