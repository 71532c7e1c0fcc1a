"""Events that the interface emits for every module: a trial shows what a signature costs and allows."""

from typing import Annotated, Final

from protocol.plugin.v2.values import Mandate, Money
from protocol.types import Address, ContractId
from protocol.vm.events import EventRecord, event
from protocol.vm.values import AssetId, Time

_ANY_MODULE: Final = ContractId(0)


@event(_ANY_MODULE, 250)
class Charged(EventRecord):
    """Money has left the free balance of the one who signed."""

    member: Address
    asset: AssetId
    amount: Annotated[int, Money()]


@event(_ANY_MODULE, 251)
class Mandated(EventRecord):
    """The module may collect from somebody later."""

    member: Address
    mandate: Mandate
    asset: AssetId
    each: Annotated[int, Money()]
    most: Annotated[int, Money()]
    until: Annotated[Time, "0: no end"]
