"""Events of security."""

from typing import Annotated

from protocol.contracts.members.records import MemberId
from protocol.contracts.security.records import ID, LoanId, PieceId
from protocol.types import Address
from protocol.vm.events import EventRecord, event
from protocol.vm.values import Amount, Time, Uint32


@event(ID, 1)
class Stood(EventRecord):
    """A member offers to stand for a loan."""

    loan: LoanId
    guarantor: MemberId
    amount: Amount


@event(ID, 2)
class Holds(EventRecord):
    """A guarantee holds less, or nothing any more."""

    loan: LoanId
    guarantor: MemberId
    held: Annotated[Amount, "0: the guarantee is over"]


@event(ID, 3)
class Called(EventRecord):
    """A guarantor has paid for a loan."""

    loan: LoanId
    guarantor: MemberId
    amount: Amount


@event(ID, 4)
class Replaced(EventRecord):
    """Another member stands for a loan instead."""

    loan: LoanId
    guarantor: MemberId
    by: MemberId


@event(ID, 5)
class Pledged(EventRecord):
    """Something stands for a loan."""

    loan: LoanId
    piece: PieceId
    amount: Annotated[Amount, "kept now"]


@event(ID, 6)
class Valued(EventRecord):
    """Collateral was valued."""

    loan: LoanId
    piece: PieceId
    value: Annotated[Amount, "without haircut"]


@event(ID, 7)
class Margin(EventRecord):
    """What stands for a loan is worth too little, or enough again."""

    loan: LoanId
    missing: Amount
    until_day: Annotated[Uint32, "0: the cover is there again"]


@event(ID, 8)
class ForSale(EventRecord):
    """A piece is for sale at a price that falls."""

    loan: LoanId
    piece: PieceId
    start_price: Amount
    floor_price: Amount
    ends: Annotated[Time, "first second in which it cannot be had"]


@event(ID, 9)
class Sold(EventRecord):
    """A piece was sold."""

    loan: LoanId
    piece: PieceId
    buyer: Address
    price: Amount
