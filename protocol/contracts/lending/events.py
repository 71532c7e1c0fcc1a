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


@event(ID, 1)
class ProductMade(EventRecord):
    """Members can borrow in a new way."""

    product: ProductId


@event(ID, 2)
class Asked(LoanEvent):
    """A member has asked for a loan."""

    principal: Amount


@event(ID, 3)
class Decided(LoanEvent):
    """An application was approved, rejected or taken back, or its approval has lapsed."""

    status: Status


@event(ID, 4)
class Disbursed(LoanEvent):
    """A loan was paid out."""

    principal: Amount
    fee: Amount
    terms_hash: Hash


@event(ID, 5)
class Repaid(LoanEvent):
    """Somebody paid on a loan."""

    event: Uint32
    amount: Amount
    left: Annotated[Amount, "that pays it off"]


@event(ID, 6)
class GaveBack(LoanEvent):
    """What was paid too much went back."""

    amount: Amount


@event(ID, 7)
class Reversed(LoanEvent):
    """A payment was reversed, and what came after it was done over."""

    event: Uint32
    amount: Amount


@event(ID, 8)
class Forgave(LoanEvent):
    """Penalties or interest were forgiven."""

    amount: Amount


@event(ID, 9)
class FellDue(LoanEvent):
    """A row of a loan is due."""

    amount: Annotated[Amount, "due and not paid"]


@event(ID, 10)
class Noticed(LoanEvent):
    """Borrower and guarantors are told that a loan is late."""

    notice: Annotated[Uint8, Notice]
    days_late: Uint32


@event(ID, 11)
class Classed(LoanEvent):
    """A loan has another class."""

    loan_class: Uint8


@event(ID, 12)
class Enforced(LoanEvent):
    """What stands for a loan has paid on it."""

    step: Annotated[Uint8, CollectionStep]
    amount: Amount


@event(ID, 13)
class ChargedOff(LoanEvent):
    """A loan has left the books; it stays owed."""

    owed: Amount


@event(ID, 14)
class CameBack(LoanEvent):
    """Something was paid on a loan charged off."""

    amount: Amount


@event(ID, 15)
class Rescheduled(LoanEvent):
    """What is still owed of a loan has another schedule."""

    rows: RowCount


@event(ID, 16)
class PutOff(LoanEvent):
    """A loan could not be looked at, and will be tomorrow; the others were."""

    code: Annotated[Uint16, "why it failed"]


@event(ID, 17)
class PaidBack(LoanEvent):
    """Guarantors got back what they had paid."""

    amount: Amount


@event(ID, 18)
class CalledIn(LoanEvent):
    """All of a loan is due at once."""

    amount: Annotated[Amount, "due now"]


@event(ID, 19)
class Backdated(LoanEvent):
    """A payment counts from the day on which the money was taken, and what came after it was done over."""

    event: Uint32
    days: Annotated[Uint32, "by which it counts earlier than it did"]
