"""Events of credit."""

from protocol.contracts.credit.records import ID, DisputeId, KindNumber, PartNumber, Points
from protocol.contracts.members.records import MemberId
from protocol.vm.events import EventRecord, event
from protocol.vm.values import Hash, Uint32


@event(ID, 1, zh="已为{member}出具{kind}证明，有效至{until_day}")
class Attested(EventRecord):
    """An assessor has seen what counts for a member."""

    member: MemberId
    kind: KindNumber
    until_day: Uint32


@event(ID, 2, zh="{member}已对“{part}”提出{dispute}号异议")
class Disputed(EventRecord):
    """A member says that a part of his score is wrong."""

    dispute: DisputeId
    member: MemberId
    part: PartNumber


@event(ID, 3, zh="已答复{dispute}号异议，补{relief}分")
class Answered(EventRecord):
    """A dispute was answered."""

    dispute: DisputeId
    relief: Points
    document: Hash
