"""Events of lending."""

from typing import Annotated, Final

from protocol.contracts.lending.records import ID, LoanId, ProductId, RowCount, Status
from protocol.contracts.members.records import MemberId
from protocol.vm.events import EventRecord, event
from protocol.vm.kinds import Choice
from protocol.vm.values import Amount, Hash, Uint8, Uint16, Uint32


class Notice(Choice):
    """Which reminder a late loan gets."""

    FIRST: Final = 1
    SECOND: Final = 2
    THIRD: Final = 3
    THE_LAST: Final = 4


class CollectionStep(Choice):
    """Where money for an unpaid loan came from."""

    OWN_SAVINGS: Final = 1
    COLLATERAL: Final = 2
    GUARANTORS: Final = 3
    FUND: Final = 4


class LoanEvent(EventRecord):
    """The first fields of every event about a loan."""

    loan: LoanId
    member: MemberId


@event(ID, 1, zh="已开办{product}")
class ProductMade(EventRecord):
    """Members can borrow in a new way."""

    product: ProductId


@event(ID, 2, zh="{member}已申请{principal}（{loan}）")
class Asked(LoanEvent):
    """A member has asked for a loan."""

    principal: Amount


@event(ID, 3, zh="{loan}：{status}")
class Decided(LoanEvent):
    """An application was approved, rejected or taken back, or its approval has lapsed."""

    status: Status


@event(ID, 4, zh="{loan}已放款：本金{principal}，一次性手续费{fee}")
class Disbursed(LoanEvent):
    """A loan was paid out."""

    principal: Amount
    fee: Amount
    terms_hash: Hash


@event(ID, 5, zh="{loan}已归还{amount}（第{event}笔），全部还清还需{left}")
class Repaid(LoanEvent):
    """Somebody paid on a loan."""

    event: Uint32
    amount: Amount
    left: Annotated[Amount, "that pays it off"]


@event(ID, 6, zh="已退回{loan}多还的{amount}")
class GaveBack(LoanEvent):
    """What was paid too much went back."""

    amount: Amount


@event(ID, 7, zh="已撤销{loan}的第{event}笔还款{amount}")
class Reversed(LoanEvent):
    """A payment was reversed, and what came after it was done over."""

    event: Uint32
    amount: Amount


@event(ID, 8, zh="已为{loan}减免{amount}")
class Forgave(LoanEvent):
    """Penalties or interest were forgiven."""

    amount: Amount


@event(ID, 9, zh="{loan}已有{amount}到期")
class FellDue(LoanEvent):
    """A row of a loan is due."""

    amount: Annotated[Amount, "due and not paid"]


@event(ID, 10, zh="{loan}逾期{days_late}天，已发出{notice}通知")
class Noticed(LoanEvent):
    """Borrower and guarantors are told that a loan is late."""

    notice: Annotated[Uint8, Notice]
    days_late: Uint32


@event(ID, 11, zh="{loan}的风险等级已改为{loan_class}级")
class Classed(LoanEvent):
    """A loan has another class."""

    loan_class: Uint8


@event(ID, 12, zh="已由{step}替{loan}还款{amount}")
class Enforced(LoanEvent):
    """What stands for a loan has paid on it."""

    step: Annotated[Uint8, CollectionStep]
    amount: Amount


@event(ID, 13, zh="{loan}已核销，{owed}仍须归还")
class ChargedOff(LoanEvent):
    """A loan has left the books; it stays owed."""

    owed: Amount


@event(ID, 14, zh="核销的{loan}已收回{amount}")
class CameBack(LoanEvent):
    """Something was paid on a loan charged off."""

    amount: Amount


@event(ID, 15, zh="{loan}已改分{rows}期归还")
class Rescheduled(LoanEvent):
    """What is still owed of a loan has another schedule."""

    rows: RowCount


@event(ID, 16, zh="{loan}今天没能处理，明天再办：{code}")
class PutOff(LoanEvent):
    """A loan could not be looked at, and will be tomorrow; the others were."""

    code: Annotated[Uint16, "why it failed"]


@event(ID, 17, zh="{loan}的担保人已收回{amount}")
class PaidBack(LoanEvent):
    """Guarantors got back what they had paid."""

    amount: Amount


@event(ID, 18, zh="{loan}已提前到期，须归还{amount}")
class CalledIn(LoanEvent):
    """All of a loan is due at once."""

    amount: Annotated[Amount, "due now"]


@event(ID, 19, zh="{loan}的第{event}笔还款已提前{days}天起算")
class Backdated(LoanEvent):
    """A payment counts from the day on which the money was taken, and what came after it was done over."""

    event: Uint32
    days: Annotated[Uint32, "by which it counts earlier than it did"]


@event(ID, 20, zh="已替他人的{loan}归还{amount}")
class PaidByOutsider(EventRecord):
    """Somebody paid on another member's loan; the borrower and the balance are not shown."""

    loan: LoanId
    amount: Amount


@event(ID, 21, zh="{product}的每日处理已恢复；{first_day}至{last_day}暂缓罚息和催收")
class OutageEnded(EventRecord):
    """The daily run of a product has resumed; penalties and collection wait in these days."""

    product: ProductId
    first_day: Uint32
    last_day: Uint32


@event(ID, 22, zh="已免除{product}在{first_day}至{last_day}的罚息")
class OutageWaived(EventRecord):
    """The loans of a product owe no penalties for these days."""

    product: ProductId
    first_day: Uint32
    last_day: Uint32


@event(ID, 50, zh="已记录审批{loan}的理由")
class ReasonGiven(LoanEvent):
    """A member of the committee has given a reason for a decision."""

    reason: Annotated[Hash, "of its text"]


@event(ID, 51, zh="已从借款人的活期账户扣{amount}，归还{loan}")
class SetOff(LoanEvent):
    """Money in the borrower's current account was set off against a loan."""

    amount: Amount


@event(ID, 40, zh="{loan}已由续贷{by}结清")
class ToppedUp(LoanEvent):
    """A loan was paid off by the top-up that replaces it."""

    by: LoanId
