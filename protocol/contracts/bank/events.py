"""Events of bank's accounts, statements and items."""

from typing import Annotated

from protocol.contracts.bank.records import ID, AccountId, BatchId, Day, ItemId
from protocol.contracts.members.records import MemberId
from protocol.vm.events import EventRecord, event
from protocol.vm.values import Amount, AssetId, Balance


@event(ID, 1, zh="已设定{account}号银行账户的条款")
class AccountSet(EventRecord):
    """A bank account was linked, or has other terms."""

    account: AccountId


@event(ID, 2, zh="{account}号银行账户的对账单已获批准（{batch}号批次）")
class StatementApproved(EventRecord):
    """A statement was approved, and its entries can be posted."""

    account: AccountId
    batch: BatchId


@event(ID, 3, zh="{account}号银行账户已对账至{day}（{batch}号批次），差额{difference}")
class Reconciled(EventRecord):
    """A statement was posted to its end and compared with the books."""

    account: AccountId
    batch: BatchId
    day: Day
    asset: AssetId
    difference: Balance


@event(ID, 4, zh="{member}经银行收到{amount}（{item}号款项）")
class Received(EventRecord):
    """A member was credited with money from outside."""

    item: ItemId
    member: MemberId
    asset: AssetId
    amount: Amount


@event(ID, 5, zh="已向{member}收回{amount}（{item}号款项），其中{owed}记为欠款")
class TakenBack(EventRecord):
    """Money from outside was taken back from a member."""

    item: ItemId
    member: MemberId
    asset: AssetId
    amount: Amount
    owed: Annotated[Amount, "of it, what the member had already spent"]


@event(ID, 6, zh="已为{item}号款项中的{amount}指定去向（{assigned}号款项）")
class Assigned(EventRecord):
    """Officers have assigned money of an open item."""

    item: ItemId
    assigned: Annotated[ItemId, "the item that now holds this money"]
    asset: AssetId
    amount: Amount


@event(ID, 7, zh="已撤回{item}号款项的{amount}，等待重新指定")
class Reopened(EventRecord):
    """Officers have taken an item back from its target."""

    item: ItemId
    asset: AssetId
    amount: Amount
