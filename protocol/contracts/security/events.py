"""Events of security."""

from typing import Annotated

from protocol.contracts.members.records import MemberId
from protocol.contracts.security.records import ID, LoanId, PieceId
from protocol.types import Address
from protocol.vm.events import EventRecord, event
from protocol.vm.values import Amount, Time, Uint32


@event(ID, 1, zh="{guarantor}已为{loan}担保{amount}")
class Stood(EventRecord):
    """A member offers to stand for a loan."""

    loan: LoanId
    guarantor: MemberId
    amount: Amount


@event(ID, 2, zh="{guarantor}为{loan}担保的金额现为{held}")
class Holds(EventRecord):
    """A guarantee holds less, or nothing any more."""

    loan: LoanId
    guarantor: MemberId
    held: Annotated[Amount, "0: the guarantee is over"]


@event(ID, 3, zh="{guarantor}已替{loan}还款{amount}")
class Called(EventRecord):
    """A guarantor has paid for a loan."""

    loan: LoanId
    guarantor: MemberId
    amount: Amount


@event(ID, 4, zh="{by}已接替{guarantor}为{loan}担保")
class Replaced(EventRecord):
    """Another member stands for a loan instead."""

    loan: LoanId
    guarantor: MemberId
    by: MemberId


@event(ID, 5, zh="已登记{loan}的{piece}号担保物：{amount}")
class Pledged(EventRecord):
    """Something stands for a loan."""

    loan: LoanId
    piece: PieceId
    amount: Annotated[Amount, "kept now"]


@event(ID, 6, zh="{loan}的{piece}号担保物已估价为{value}")
class Valued(EventRecord):
    """Collateral was valued."""

    loan: LoanId
    piece: PieceId
    value: Annotated[Amount, "without haircut"]


@event(ID, 7, zh="{loan}的担保还差{missing}。补足期限：{until_day}")
class Margin(EventRecord):
    """What stands for a loan is worth too little, or enough again."""

    loan: LoanId
    missing: Amount
    until_day: Annotated[Uint32, "0: the cover is there again"]


@event(ID, 8, zh="{loan}的{piece}号担保物已开始出售，从{start_price}降到{floor_price}，{ends}截止")
class ForSale(EventRecord):
    """A piece is for sale at a price that falls."""

    loan: LoanId
    piece: PieceId
    start_price: Amount
    floor_price: Amount
    ends: Annotated[Time, "first second in which it cannot be had"]


@event(ID, 9, zh="{buyer}已用{price}买下{loan}的{piece}号担保物")
class Sold(EventRecord):
    """A piece was sold."""

    loan: LoanId
    piece: PieceId
    buyer: Address
    price: Amount
