"""Records, events and errors of counter transactions."""

from typing import Annotated, Final

from protocol.contracts.controls.records import ID
from protocol.params import ACTORS_MAX
from protocol.types import Address
from protocol.vm.errors import ContractError, Retry
from protocol.vm.events import EventRecord, event, event_types
from protocol.vm.keys import data_key, uint_key
from protocol.vm.records import AtMost, Record
from protocol.vm.tables import Table
from protocol.vm.values import Amount, AssetId, Time, Uint16, Uint32, Uint48

RECENT_CALLS_MAX: Final = 8


class CounterError(ContractError):
    """Why a member's activation letter does not sign for a call."""

    # fmt: off
    WITNESS = (5220, Retry.CHANGE,
        ("This needs a witness who sees the member and signs the same transaction.",
         "Ask another teller, a supervisor, the manager, a treasurer or a director."),
        ("此项业务须由见证人当面见证，并签署同一笔交易。", "请找另一位柜员、监事、经理、财务审批人或理事。"))
    SCRUTINEER = (5221, Retry.CHANGE,
        ("Voting with an activation letter needs a scrutineer beside the teller.",
         "Ask a director or a supervisor who is neither a candidate nor facing recall, or two witnesses."),
        ("凭开户信参加表决，除柜员外还须有人监票。",
         "请找一位既不是候选人、也不是罢免对象的理事或监事，或者两位见证人。"))
    LETTER_IN_OFFICE = (5222, Retry.CHANGE,
        ("An activation letter does not sign for an officer's work.",
         "The officer must sign with their own key."),
        ("开户信不能用于履行职务。", "任职人员须用本人的密钥签名。"))
    REPORTED_DEAD = (5223, Retry.LATER,
        ("This member has been reported dead.",
         "If that is a mistake, ask an officer to decline the report, or the board to cancel the record."),
        ("这位社员已被报告去世。", "如属误报，请任职人员拒绝该报告，或请理事会撤销登记。"))
    LETTER_STOPPED = (5224, Retry.LATER,
        ("This activation letter was reported lost and has been stopped.",
         "Two officers can restore it, or two directors can replace it."),
        ("这份开户信已挂失。", "可由两位任职人员解除挂失，或由两位理事补发。"))
    BALLOT_CAST = (5225, Retry.NEVER,
        ("This member has already voted, and a ballot desk never replaces a ballot.",
         "Leave this proposal out. If the member did not cast that ballot, tell a supervisor."),
        ("这位社员已经投票，投票台不能更改已投的票。", "请略过这项提案。如果不是本人所投，请告知监事。"))
    NO_LETTER = (5226, Retry.NEVER,
        ("This account has no activation letter to stop or restore.", "No action is needed."),
        ("这个账户没有可以挂失或解除挂失的开户信。", "无需操作。"))
    # fmt: on


class StoppedLetter(Record):
    """Activation letters that were reported lost, by the address that their own policy gives."""

    since: Time
    by: Address


class MemberDebits(Record):
    """What has left a member's account at the counter without a witness, on the last day that any did."""

    day: Uint32
    amount: Amount


class TellerDebits(Record):
    """All that a teller has debited to members without a witness."""

    slips: Uint48 = 0
    total: Amount = 0
    counted: Annotated[Time, "when the last confirmed count of the till was filed"] = 0


class Slip(Record):
    """Debits without a witness, for each of which the member signs a paper slip."""

    account: Address
    contract: Uint16
    method: Uint16
    amount: Amount
    total_before: Annotated[Amount, "of the teller"]


class RecentCall(Record):
    """A call at the counter that does more than move money among a member's own accounts."""

    time: Time
    contract: Uint16
    method: Uint16
    asset: AssetId
    amount: Amount


class RecentCalls(Record):
    """The calls at the counter of which a member is notified."""

    total: Uint48 = 0
    calls: Annotated[tuple[RecentCall, ...], AtMost(RECENT_CALLS_MAX), "newest first"] = ()


class DeskBallots(Record):
    """How many ballots a teller has taken for a proposal."""

    ballots: Uint32


_ACCOUNT: Final = data_key("account", 20)
_TELLER: Final = data_key("teller", 20)
_ASSET: Final = uint_key("asset", 32)

STOPPED_LETTERS: Final = Table(ID, 30, "stopped_letter", (_ACCOUNT, data_key("letter", 20)), StoppedLetter)
MEMBER_DEBITS: Final = Table(ID, 31, "member_debits", (_ACCOUNT, _ASSET), MemberDebits)
TELLER_DEBITS: Final = Table(ID, 32, "teller_debits", (_TELLER, _ASSET), TellerDebits)
SLIPS: Final = Table(ID, 33, "slip", (_TELLER, _ASSET, uint_key("time", 48), uint_key("slip", 48)), Slip)
DESK_BALLOTS: Final = Table(ID, 34, "desk_ballots", (uint_key("proposal", 32), _TELLER), DeskBallots)
RECENT_CALLS: Final = Table(ID, 35, "recent_calls", (_ACCOUNT,), RecentCalls)
TABLES: Final = (STOPPED_LETTERS, MEMBER_DEBITS, TELLER_DEBITS, SLIPS, DESK_BALLOTS, RECENT_CALLS)


@event(ID, 30, zh="柜员{teller}已凭开户信为{account}办理业务")
class ServedAtCounter(EventRecord):
    """A member has made a call with an activation letter."""

    account: Address
    teller: Address
    witnesses: Annotated[tuple[Address, ...], AtMost(ACTORS_MAX)]
    contract: Uint16
    method: Uint16
    asset: Annotated[AssetId, "0: it is no withdrawal, transfer or pay-out"]
    amount: Amount


@event(ID, 31, zh="{account}的开户信已挂失")
class LetterStopped(EventRecord):
    """A lost activation letter has been stopped."""

    account: Address


@event(ID, 32, zh="{account}的开户信已解除挂失")
class LetterRestored(EventRecord):
    """A stopped activation letter is valid again."""

    account: Address


EVENTS: Final = event_types(ServedAtCounter, LetterStopped, LetterRestored)
