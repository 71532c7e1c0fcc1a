"""Events of credit."""

from protocol.contracts.credit.records import ID, DisputeId, KindNumber, PartNumber, Points
from protocol.contracts.members.records import MemberId
from protocol.vm.events import EventRecord, event
from protocol.vm.values import Hash, Uint32


@event(ID, 1)
class Attested(EventRecord):
    """An assessor has seen what counts for a member."""

    member: MemberId
    kind: KindNumber
    until_day: Uint32


@event(ID, 2)
class Disputed(EventRecord):
    """A member says that a part of his score is wrong."""

    dispute: DisputeId
    member: MemberId
    part: PartNumber


@event(ID, 3)
class Answered(EventRecord):
    """A dispute was answered."""

    dispute: DisputeId
    relief: Points
    document: Hash
