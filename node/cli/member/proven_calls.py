"""Say what an approval approves, from proven records, where its call holds only a number or an account."""

from collections.abc import Iterator
from typing import Final

from node.cli.member.actor import Actor
from node.cli.member.member_session import session, tr
from node.client.describe.calls import describe_call
from node.client.instructions import name_call
from node.common.i18n.message import _
from protocol.codec import Value
from protocol.types import Address

_ITEMS: Final = {
    "treasury.approve": ("payment", _("payment {n}", "a verified item")),
    "treasury.approve_booking": ("journal", _("journal entry {n}", "a verified item")),
    "lending.approve": ("loan", _("loan {n}", "a verified item")),
}
_CASH: Final = ("assets.confirm_cash", "teller.confirm")
_RECOVERY: Final = "recovery.confirm"
_APPROVALS: Final = (*_ITEMS, *_CASH, _RECOVERY, "controls.approve", "multisig.approve")


def describe_proven(actor: Actor, calls: tuple[Value, ...]) -> Iterator[str]:
    """Yield a line for each such approval. For any approval, verify the currencies in which it is shown.

    Raises:
        Failure: the gateway does not prove it.
    """
    named = [name_call(call, actor.words.contracts) for call in calls]
    if not (approvals := [call for call in named if call is not None and call.name in _APPROVALS]):
        return
    from node.client.proven.records import check_currencies  # Other calls do without the code of proofs.

    check_currencies(actor.signer.context, actor.words)
    for call in approvals:
        match list(call.arguments.values()):
            case [int(number)] if call.name in _ITEMS:
                yield _describe_item(actor, call.name, number)
            case [int(hold)] if call.name in _CASH:
                yield _describe_cash(actor, hold)
            case [bytes(account)] if call.name == _RECOVERY:
                yield _describe_recovery(actor, Address(account))


def _name_in_full(account: Address) -> str:
    """Write the whole address unless it is a contact's, since another can have the same short form."""
    name = session.home.name_of(account)
    return name if name in session.home.contacts() else session.home.format_address(account)


def _say_verified(item: str, amount: str, payee: Address | None) -> str:
    if payee is None:
        return tr("Verified in the ledger: {item} is for {amount}.", item=item, amount=amount)
    text = _("Verified in the ledger: {item} is for {amount}, to {payee}.")
    return tr(text, item=item, amount=amount, payee=_name_in_full(payee))


def _describe_item(actor: Actor, method: str, number: int) -> str:
    from node.client.proven.items import fetch_content

    source, title = _ITEMS[method]
    content = fetch_content(actor.signer.context, source, number)
    amount = actor.words.format_amount(content.amount, content.asset)
    verified = _say_verified(tr(title, n=number), amount, content.payee)
    if source != "journal":
        return verified
    entry = tr(
        "journal entry {number} requested by {who}: {call}",
        number=number,
        who=session.home.name_of(content.maker),
        call=describe_call(content.call, actor.words),
    )
    return f"{verified}\n  {entry}"


def _describe_cash(actor: Actor, number: int) -> str:
    from node.client.proven.records import fetch_records
    from protocol.contracts.ledger.accounts import HOLDS, AccountName
    from protocol.contracts.ledger.chart import PostingCode

    hold = HOLDS.get(fetch_records(actor.signer.context, "proof_getCashHold", hold=number), HOLDS.key(number))
    assert hold is not None, "the absence of a private record is never proven"
    member = AccountName.from_key(hold.credit if hold.code == PostingCode.CASH_IN else hold.debit)
    amount = actor.words.format_amount(hold.amount, member.asset)
    return _say_verified(tr("hold {n}", "a verified item", n=number), amount, member.owner)


def _describe_recovery(actor: Actor, account: Address) -> str:
    from node.client.proven.records import fetch_records
    from node.wallet.activation import compute_check_number
    from protocol.contracts.policies import list_keys, read_policy
    from protocol.contracts.recovery import RECOVERIES

    written = session.home.format_address(account)
    view = fetch_records(actor.signer.context, "proof_getRecovery", account=written)
    row = RECOVERIES.get(view, RECOVERIES.key(account))
    assert row is not None, "the absence of a private record is never proven"
    return tr(
        "Verified in the ledger: {name} has started the recovery of {account}, and the key with the "
        "verification code {check} takes effect on {time}.",
        name=session.home.name_of(row.begun_by),
        account=_name_in_full(account),
        check=", ".join(map(compute_check_number, list_keys(read_policy(row.policy)))),
        time=actor.words.format_time(row.ready_at),
    )
