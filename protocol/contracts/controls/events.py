"""Events of controls."""

from typing import Annotated

from protocol.contracts.acts import WaitDays
from protocol.contracts.controls.records import (
    APPROVALS_MAX,
    ID,
    Amounts,
    DutyNumber,
    ReasonText,
    RequestId,
    SourceNumber,
    StepNumber,
)
from protocol.contracts.members.records import MemberId
from protocol.types import Address
from protocol.vm.events import EventRecord, event
from protocol.vm.records import AtMost, Inline
from protocol.vm.values import AssetId, Hash, Time, Uint8, Uint32, Uint48


@event(ID, 1, zh="{officer}在无人复核的情况下办理了{duty}")
class Waived(EventRecord):
    """A single founder has acted alone or without a waiting period, which a larger co-op would not allow."""

    officer: Address
    duty: DutyNumber


@event(ID, 2, zh="{officer}经办的{duty}已由{step}批准")
class Countersigned(EventRecord):
    """A call that its maker could not pass alone had the approvals that it needs."""

    officer: Address
    duty: DutyNumber
    step: StepNumber
    subject: Annotated[Address | None, "whom it concerns"]


@event(ID, 3, zh="{maker}已提交{request}号审批事项")
class Requested(EventRecord):
    """An officer has filed a request for approval."""

    request: RequestId
    maker: Address


@event(ID, 4, zh="{signer}对{request}号审批事项的意见已改变。现在同意：{approves}")
class Approved(EventRecord):
    """An officer has approved a request, or has withdrawn an approval."""

    request: RequestId
    signer: Address
    approves: bool


@event(ID, 5, zh="{request}号审批事项尚未办理：{code}")
class Pending(EventRecord):
    """A request has not run, and stays in the queue."""

    request: RequestId
    code: Annotated[Uint32, "why it has not run"]
    ready_at: Annotated[Time, "when its waiting period ends; 0: none has begun"]
    missing: Annotated[Uint8, "approvals, of the call that lacks the most"]
    wait_days: Annotated[WaitDays, "in the queue, once it has them"]
    eligible: Annotated[tuple[Address, ...], AtMost(APPROVALS_MAX), "who could supply them"]


@event(ID, 6, zh="{request}号审批事项已办理")
class Executed(EventRecord):
    """A request has run."""

    request: RequestId


@event(ID, 7, zh="{by}已否决{request}号审批事项")
class Rejected(EventRecord):
    """A request was withdrawn by its maker, or vetoed."""

    request: RequestId
    by: Address


@event(ID, 8, zh="{request}号审批事项已过期")
class Expired(EventRecord):
    """A request has expired."""

    request: RequestId


@event(ID, 9, zh="{officer}已被暂停职务，期限：{until}")
class Stopped(EventRecord):
    """An officer is suspended from duty."""

    officer: Address
    until: Annotated[Time, "0: permanently"]


@event(ID, 10, zh="{officer}已恢复职务")
class StopEnded(EventRecord):
    """An officer is no longer suspended from duty."""

    officer: Address


@event(ID, 11, zh="{account}不再代表它最初的密钥")
class Marked(EventRecord):
    """An account no longer speaks for the key from which its address was made."""

    account: Address


@event(ID, 12, zh="限额已改为：小额{petty}，柜台{counter}，付款{payment}，现金箱{till}，复核{review}")
class AmountsSet(EventRecord):
    """The five limits on officers have changed."""

    asset: AssetId
    amounts: Inline[Amounts]


@event(ID, 13, zh="第{number}次月度复核已完成，截至区块{through}")
class Reviewed(EventRecord):
    """The acts up to a block have been reviewed, and no longer count against the limits."""

    number: Uint32
    through: Uint48
    document: Hash


@event(ID, 14, zh="{by}已拒绝{number}号{source}：{reason}")
class Declined(EventRecord):
    """An officer has declined a request, or has voted against a resolution."""

    source: SourceNumber
    number: Uint48
    maker: Address
    by: Address
    reason: ReasonText
    has_ended: bool


@event(ID, 15, zh="已登记职员{officer}就是{member}")
class MembershipLinked(EventRecord):
    """The member number of an officer who works with another account has been recorded."""

    officer: Address
    member: Annotated[MemberId, "0: none"]
