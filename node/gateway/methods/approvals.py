"""RPC methods of internal control: the queue, the five limits, and the officers by member number."""

from collections.abc import Iterator
from typing import Annotated, Any, Final

import msgspec

from node.backoffice.controls.queue import Item, Stake, find_named, select_items
from node.backoffice.reminders.standing import Standing
from node.client.json_values import parse_network_address, to_hex
from node.gateway.dispatch import Method, NoParams
from node.gateway.methods.due import open_findings, read_findings
from node.gateway.methods.officers import AssetParams
from node.gateway.methods.param_types import AddressParam, Params
from node.gateway.permissions.common import MEMBERS_AND_OFFICERS, OWN_ADDRESS
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.chain.receipt import decode_receipt
from protocol.contracts.acts import DutyKind
from protocol.contracts.controls.amounts import get_amounts
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.members.methods import Attested
from protocol.contracts.members.records import find_by_account
from protocol.types import Address

ITEMS_MAX: Final = 100
"""Items in one answer."""
ADMISSION_TXS_MAX: Final = 1_000
"""A registrar's newest transactions, in which the admissions since the last countersignature are sought."""


class QueueParams(Params):
    """An account, and either the name of one item or how many items to skip."""

    address: AddressParam
    item: Annotated[str, msgspec.Meta(max_length=40)] | None = None
    skip: Annotated[int, msgspec.Meta(ge=0, lt=1 << 31)] = 0


class ApprovalStake(Form):
    """What one call puts at risk. The first party is the one whom it concerns.

    `used` is the sum of the period that began at `since`. Both it and `amount` count calls if `asset` is 0.
    `voucherPaid` is when the same voucher was last paid; 0: never.
    """

    duty: str
    parties: list[str]
    asset: int
    amount: str
    used: str
    since: int
    voucher_paid: int


class ApprovalObjection(Form):
    """An officer who has declined an item or voted against it, and their reason."""

    address: str
    reason: str


class ApprovalItem(Form):
    """Something that waits. `item` is its name: `12` for a request, else such as `payment-3`.

    `program` is empty if its calls concern other members than the reader. `missing` is null if a key policy
    decides it. `code` is the error of the last attempt to run it. `objectors` may reject it as the members
    whom it reports dead. `admitted` is filled if one admission is asked for by name: the members whom its
    maker has verified since the last countersignature. `request` is the open request that collects its
    signatures, or 0. With `needsElected`, one of the missing signers must be a director or a supervisor.
    `isForMembers`: only a vote can pass it. `needsRetry`: it lacks nothing, and waits to be attempted again.
    """

    item: str
    source: str
    number: int
    maker: str
    program: str
    approvals: list[str]
    eligible: list[str]
    missing: int | None
    stakes: list[ApprovalStake]
    wait_days: int
    ready_at: int
    expires: int
    code: int
    objectors: list[str]
    admitted: list[int]
    request: int
    against: list[ApprovalObjection]
    needs_elected: bool
    is_for_members: bool
    needs_retry: bool


class ApprovalPage(Form):
    """Items that the account may see; ask again with `next` as `skip`."""

    items: list[ApprovalItem]
    next: int | None


class NamedOfficer(Form):
    """An officer. Before the hand-over, a founder has the role `founder`."""

    address: str
    member: int | None
    roles: list[str]


class NamedOfficers(Form):
    """Officers."""

    items: list[NamedOfficer]


class OfficerLimits(Form):
    """The five limits on officers. Unless they are in force, the co-op would get them on adoption."""

    is_in_force: bool
    petty: str
    counter: str
    payment: str
    till: str
    review: str


async def get_limits(call: Call, params: AssetParams) -> OfficerLimits:
    """Return the five limits on officers, also before their adoption."""
    with call.view() as view:
        return OfficerLimits.of(
            get_amounts(view, params.asset), is_in_force=ControlsRules.after(view).imprest_limits
        )


async def list_approvals(call: Call, params: QueueParams) -> ApprovalPage:
    """List what waits for approval, as far as an account may see it."""
    reader = parse_network_address(params.address, call.facts.hrp)
    findings = await read_findings(call)
    with open_findings(call, findings) as at:
        items = select_items(at.view, findings.worklist.queue, reader)
        named = find_named(at.view, items, params.item or "")
    if params.item is not None:
        found = [] if named is None else [named]
        return ApprovalPage([_write(call, one, list_admitted(call, one, reader)) for one in found], None)
    end = params.skip + ITEMS_MAX
    page = [_write(call, one, []) for one in items[params.skip : end]]
    return ApprovalPage(page, end if len(items) > end else None)


async def list_officers(call: Call, params: NoParams) -> NamedOfficers:
    """List the officers and founders with their member numbers."""
    with call.view() as view:
        officers = Officers(view)
        roles = {account: sorted(set(held)) for account, held in officers.roles.items()}
        for founder in officers.list_founders():
            roles.setdefault(founder, []).insert(0, "founder")
        return NamedOfficers(
            [NamedOfficer(call.name(one), find_by_account(view, one), held) for one, held in roles.items()]
        )


def _write(call: Call, item: Item, admitted: list[int]) -> ApprovalItem:
    return ApprovalItem.of(
        item,
        item=item.name,
        maker=call.name(item.maker),
        program=to_hex(item.program),
        approvals=list(map(call.name, item.approvals)),
        eligible=list(map(call.name, item.eligible)),
        stakes=[write_stake(call, stake) for stake in item.stakes],
        objectors=list(map(call.name, item.objectors)),
        admitted=admitted,
        **write_standing(call, item.standing),
    )


def write_standing(call: Call, standing: Standing) -> dict[str, Any]:
    """Write the fields that the queue and the worklist take from an item's standing."""
    return {
        "request": standing.request,
        "against": [ApprovalObjection(call.name(one), reason) for one, reason in standing.against],
        "needs_elected": standing.needs_elected,
        "is_for_members": standing.is_for_members,
        "needs_retry": standing.needs_retry,
    }


def write_stake(call: Call, stake: Stake) -> ApprovalStake:
    """Write what a call puts at risk."""
    duty = DutyKind.words()[stake.duty].replace(" ", "_")
    return ApprovalStake.of(stake, duty=duty, parties=list(map(call.name, stake.parties)))


def list_admitted(call: Call, item: Item, reader: Address) -> list[int]:
    """List whom the maker of an admission has verified alone; the applicant is not shown them."""
    stake = next((one for one in item.stakes if one.duty == DutyKind.ADMISSION), None)
    if stake is None or not stake.since or any(reader in one.parties for one in item.stakes):
        return []
    return sorted(set(_list_verified(call, item.maker, stake.since)))


def _list_verified(call: Call, registrar: Address, since: int) -> Iterator[int]:
    for place in call.store.account_transactions(registrar, (call.height + 1, 0), ADMISSION_TXS_MAX):
        found = call.store.receipt(place.tx_id)
        if found is None or call.time_ms_of(found[0]) // 1_000 < since:
            return
        yield from (one.member for one in Attested.find_all(decode_receipt(found[2]).events))


METHODS: tuple[Method[Any], ...] = (
    Method(
        "approvals_list",
        QueueParams,
        ApprovalPage,
        "What waits for approval, as far as an account may see it.",
        list_approvals,
        access=OWN_ADDRESS,
        param_texts={
            "item": "name of one item, such as 12 or payment-3",
            "skip": "how many items to leave out",
        },
    ),
    Method(
        "controls_getAmounts",
        AssetParams,
        OfficerLimits,
        "The five limits on officers, or those that their adoption would bring.",
        get_limits,
        access=MEMBERS_AND_OFFICERS,
    ),
    Method(
        "approvals_listOfficers",
        NoParams,
        NamedOfficers,
        "The officers, with member numbers.",
        list_officers,
        access=MEMBERS_AND_OFFICERS,
    ),
)
