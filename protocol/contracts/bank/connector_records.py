"""Records of connectors: who is appointed, what they have used of their limits, and what waits."""

from typing import Annotated, Final, TypeAlias

from protocol.contracts.bank.records import ID, AccountId, Day, Row
from protocol.contracts.bank_links import KEY_BYTES
from protocol.types import Address
from protocol.vm.errors import ContractError, Retry
from protocol.vm.events import EventRecord, event
from protocol.vm.keys import data_key, uint_key
from protocol.vm.kinds import Choice, Data
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.values import Amount, AssetId, Time, Uint32

HELD_ENTRIES_MAX: Final = 100
"""Entries of one account that wait for a treasurer."""
CLAIM_BYTES: Final = 16

Claim: TypeAlias = Annotated[bytes, Data("claim", 0, CLAIM_BYTES)]


class ConnectorError(ContractError):
    """Why a connector's call, or its appointment, fails."""

    # fmt: off
    NOT_CONNECTOR = (3790, Retry.CHANGE,
        ("This key is not the connector of the linked account, or the account has none.",
         "Ask the board to appoint it: coop bank connector appoint"),
        ("这个密钥不是该关联账户的连接器，或者该账户没有连接器。",
         "请理事会任命：coop bank connector appoint"))
    CONNECTOR_KEY = (3791, Retry.CHANGE,
        ("A connector cannot use the account of a member or an officer.",
         "Appoint the connector's own key. See: coopd bank status"),
        ("连接器不能使用社员或任职人员的账户。", "请任命连接器自己的密钥。查看：coopd bank status"))
    ENTRY_KNOWN = (3792, Retry.NEVER,
        ("This entry has already been posted, or already waits for a treasurer.", "No action is needed."),
        ("这笔流水已经入账，或已在等待财务审批人处理。", "无需操作。"))
    CONNECTOR_LIMIT = (3793, Retry.LATER,
        ("This is more than the connector may do.",
         "Have officers handle it, or ask the board to change the limits of the linked account."),
        ("这超出了连接器的权限。", "请交由任职人员办理，或请理事会修改该关联账户的限额。"))
    NOT_HELD = (3794, Retry.CHANGE,
        ("No such entry waits for a treasurer.", "List those that do: coop bank connector"),
        ("没有这样一笔等待财务审批人处理的流水。", "查看等待中的流水：coop bank connector"))
    # fmt: on


class PayoutReport(Choice):
    """What a connector says about a pay-out. That it was paid is said by its entry."""

    SENT: Final = 1
    UNKNOWN: Final = 2
    FAILED: Final = 3


class Connector(Record):
    """The key that may post entries and send pay-outs of a linked account, within the account's limits."""

    key: Address
    day: Annotated[Day, "of the three figures that follow"] = 0
    posted: Annotated[Amount, "sum of its entries, in and out, apart from those of its own pay-outs"] = 0
    sent: Annotated[Amount, "sum of its pay-outs"] = 0
    calls: Uint32 = 0


class HeldEntry(Record):
    """Entries that a connector has reported and may not post. They are not in the books."""

    row: Row
    reported: Time


class SentPayout(Record):
    """Pay-outs that a connector has sent."""

    claim: Annotated[Claim, "random, so that of several processes with one key only one sends it"]


_ACCOUNT_KEY: Final = uint_key("account", 16)

CONNECTORS: Final = Table(ID, 55, "connector", (_ACCOUNT_KEY,), Connector)
HELD_ENTRIES: Final = Table(ID, 56, "held_entry", (_ACCOUNT_KEY, data_key("key", KEY_BYTES)), HeldEntry)
SENT_PAYOUTS: Final = Table(ID, 57, "sent_payout", (uint_key("payout", 32),), SentPayout)


@event(ID, 55, zh="{key}已被任命为{account}号银行账户的连接器")
class ConnectorAppointed(EventRecord):
    """A linked account has a connector."""

    account: AccountId
    key: Address


@event(ID, 56, zh="已撤销{account}号银行账户的连接器{key}")
class ConnectorRevoked(EventRecord):
    """The connector of a linked account may do nothing more."""

    account: AccountId
    key: Address


@event(ID, 57, zh="{account}号银行账户的一笔{amount}的流水正在等待财务审批人处理")
class EntryHeld(EventRecord):
    """An entry is beyond its connector's limits, and waits for a treasurer."""

    account: AccountId
    asset: AssetId
    amount: Amount
