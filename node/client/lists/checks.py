"""What a gateway is asked about a list before anything is signed."""

import secrets
from collections.abc import Iterator, Sequence
from typing import Final, Literal

from node.client.errors import Refused, label_of_refusal
from node.client.json_values import to_hex
from node.client.lists.lines import MEMBERS_ASKED_MAX, say_other_name
from node.client.lists.payer import Payer
from node.client.transactions import Asset
from node.common.amounts import format_amount
from node.common.failure import Failure, slug_of
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import NOTHING_SIGNED
from protocol.addresses import parse_address
from protocol.contracts.assets.pay_list import pay_list
from protocol.contracts.assets.payments import Payment
from protocol.contracts.ledger.accounts import REF_BYTES_MAX, Side
from protocol.contracts.ledger.chart import Chart
from protocol.params import ARGUMENT_LIST_ITEMS_MAX, QUERY_ITEMS_MAX
from protocol.types import Address

ENTRIES_SEARCHED_MAX: Final = 2_000
"""The newest entries of the payer's statement, among which a list that was paid elsewhere is looked for."""
OUT_OF_GAS: Final = "program.gas"

_WITHOUT_DIRECTORY: Final = ("rpc.no_method", "rpc.not_yours")
"""The gateway is of an earlier release, or the payer is no member."""
_OF_PAYEE: Final = {
    "assets.payee": _("nobody has an account with this address"),
    "ledger.same_account": _("the payee is your own account"),
    **dict.fromkeys(
        ("ledger.frozen_in", "ledger.closed", "ledger.nonneg_debit", "ledger.overflow"),
        _("the payee's account cannot receive payments"),
    ),
}
"""By the rule that fails."""


def find_members(account: Payer, numbers: list[int]) -> dict[int, Address]:
    """Return the accounts of those member numbers that exist."""
    found: dict[int, Address] = {}
    for at in range(0, len(numbers), MEMBERS_ASKED_MAX):
        asked = numbers[at : at + MEMBERS_ASKED_MAX]
        addresses = account.context.rpc.call("member_getAccounts", members=asked)
        found |= {n: parse_address(one)[1] for n, one in zip(asked, addresses, strict=True) if one}
    return found


def check_names(account: Payer, named: list[tuple[int, str]]) -> list[Literal[True] | Message | None]:
    """Have the gateway compare names with the directory, as `CheckNames` describes."""
    verdicts: list[Literal[True] | Message | None] = []
    while len(verdicts) < len(named):
        asked = named[len(verdicts) : len(verdicts) + MEMBERS_ASKED_MAX]
        try:
            payees = [{"member": member, "name": name} for member, name in asked]
            answers = account.context.rpc.call("directory_checkPayees", payees=payees)
        except Failure as refusal:
            if slug_of(refusal) not in _WITHOUT_DIRECTORY:
                raise
            break
        for (member, written), one in zip(asked, answers, strict=False):
            verdicts.append(
                say_other_name(member, one["name"], written) if one["name"] else one["agrees"] or None
            )
        if len(answers) < len(asked):
            verdicts.append(_("so many names above are wrong that this one and the rest were not compared"))
            break
    return verdicts + [None] * (len(named) - len(verdicts))


def find_bad_payees(
    account: Payer, asset: Asset, payees: Sequence[Address], sponsor: Address | None
) -> Iterator[tuple[Address, Message]]:
    """Yield the payees who cannot be paid, by simulating one minor unit to each and halving what fails.

    Raises:
        Refused: no list of this account would succeed.
    """
    step, unused_reference = ARGUMENT_LIST_ITEMS_MAX, secrets.token_bytes(REF_BYTES_MAX)
    groups = [payees[at : at + step] for at in range(0, len(payees), step)]
    while groups:
        group = groups.pop()
        call = pay_list.instruction(
            account.address, asset.number, tuple(Payment(one, 1) for one in group), unused_reference, 0
        )
        try:
            account.simulate(call, sponsor=sponsor)
        except Refused as refusal:
            why = _OF_PAYEE.get(refusal.rule or "")
            if len(group) > 1 and (why or refusal.slug in (OUT_OF_GAS, "ledger.funds")):
                groups += [group[: len(group) // 2], group[len(group) // 2 :]]
            elif why:
                yield group[0], why
            else:
                raise


def check_funds(account: Payer, asset: Asset, total: int) -> None:
    """Check that the available balance covers a total.

    Raises:
        Refused: ledger.funds.
    """
    balance = account.query("assets_balance", address=account.address, asset=asset.number)
    available = int(balance["available"]) if balance else 0
    if total > available:
        why = _(
            "the list needs {total}, but the available balance is {available}.",
            total=format_amount(total, asset.decimals, asset.symbol),
            available=format_amount(available, asset.decimals, asset.symbol),
        )
        do = _("make a deposit, then run the command again")
        raise Refused(Failure(NOTHING_SIGNED, why, do, label_of_refusal("ledger.funds")))


def sum_recent_lists(account: Payer, asset: Asset, reference: bytes) -> int:
    """Sum what the newest entries of the payer's statement show as paid in lists under a reference."""
    total, before = 0, None
    for __ in range(ENTRIES_SEARCHED_MAX // QUERY_ITEMS_MAX):
        rows = account.query(
            "assets_statement",
            address=account.address,
            asset=asset.number,
            before=before,
            limit=QUERY_ITEMS_MAX,
        )
        wanted = (Chart.CLEARING, Side.DEBIT, to_hex(reference))
        total += sum(
            int(row["amount"]) for row in rows if (row["contraClass"], row["side"], row["ref"]) == wanted
        )
        if len(rows) < QUERY_ITEMS_MAX:
            break
        before = rows[-1]["sequence"]
    return total
