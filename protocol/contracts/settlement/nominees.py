"""Nominees: the member signs the digest of a list, and two directors later pay the estate by that list.

The account of the deceased stays frozen throughout, so `members.open_estate` remains possible for whatever
has not been paid. A share whose nominee has no account is held. Naming its payee takes a resolution of the
board, as appointing an executor does, so the two who settle decide nothing about who receives money.
"""

from typing import Annotated

from protocol.contracts import auth
from protocol.contracts.acts import Act, Control, DutyKind
from protocol.contracts.ledger.accounts import CLOSED, FROZEN_IN, account_key, get_account, open_account
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import leg, post
from protocol.contracts.members.errors import MembersError
from protocol.contracts.members.methods import DecisionHash, DocumentEvent, check_second
from protocol.contracts.members.records import (
    BOARD,
    Member,
    MemberId,
    MemberStatus,
    find_by_account,
    get_by_account,
    get_member,
)
from protocol.contracts.members.status import freeze_free_balance
from protocol.contracts.settlement.errors import SettlementError
from protocol.contracts.settlement.exits import check_signed, find_positions, run_settlement
from protocol.contracts.settlement.plan import count_current
from protocol.contracts.settlement.records import (
    HELD,
    ID,
    NOMINATIONS,
    Held,
    Nomination,
    Nominee,
    Nominees,
    Person,
    compute_list_digest,
    held_key,
)
from protocol.elections.decision import WHOLE_BP
from protocol.errors import Code
from protocol.money import check_amount, split_by_weight
from protocol.types import Address
from protocol.vm.context import Context, QueryContext, fail
from protocol.vm.contract import Owner, Role
from protocol.vm.declare import method, query
from protocol.vm.events import EventRecord, event
from protocol.vm.records import Record, replace
from protocol.vm.values import Amount, AssetId, Hash, Page
from protocol.vm.view import View


@event(ID, 2, zh="{member}的受益人名单现为{digest}")
class Nominated(EventRecord):
    """A member has signed a list of nominees, or has withdrawn it."""

    member: MemberId
    digest: Annotated[Hash | None, "nil: there is no list any more"]


@event(ID, 3, zh="{member}的遗产中有{amount}已付给受益人{payee}")
class NomineePaid(EventRecord):
    """A nominee has received a share of an estate."""

    member: MemberId
    payee: Address
    asset: AssetId
    amount: Amount


@event(ID, 4, zh="{member}的遗产中有{amount}由本社为受益人{person}代管")
class HeldForNominee(EventRecord):
    """A share of an estate is held until its nominee has an account."""

    member: MemberId
    person: Person
    asset: AssetId
    amount: Amount


@method(ID, 2, Owner("account"), gas=40, pause_seconds_max=0, zh="签署受益人名单{digest}，以前的名单作废")
def nominate(
    ctx: Context, account: Address, digest: Annotated[Hash | None, "of the list; nil: no nominees"]
) -> bool:
    """Sign a list of nominees, which replaces any earlier one."""
    check_signed(ctx, account)
    member, record = get_by_account(ctx.view, account)
    if record.status == MemberStatus.DECEASED:
        fail(SettlementError.STANDING, "settlement.nominate", None, record.status)
    key = NOMINATIONS.key(member)
    if digest is not None:
        NOMINATIONS.put(ctx.view, key, Nomination(digest, ctx.environment.time))
    else:
        _get_nomination(ctx.view, member)
        NOMINATIONS.delete(ctx.view, key)
    ctx.emit(Nominated(member, digest))
    return True


def _get_nomination(view: View, member: int) -> Nomination:
    key = NOMINATIONS.key(member)
    return NOMINATIONS.need(view, key, SettlementError.NO_NOMINATION, "settlement.nomination", member)


def _describe_estate(
    ctx: Context, member: int, nominees: tuple[tuple[bytes, int, Address | None], ...]
) -> Act:
    """Ask for two directors who are not nominees."""
    payees = [account for _, _, account in nominees if account is not None]
    return Act(DutyKind.REVIEW, tuple(dict.fromkeys((get_member(ctx.view, member).account, *payees))))


@method(
    ID,
    3,
    Role(BOARD),
    gas=800,
    control=Control(DutyKind.REVIEW, _describe_estate),
    zh="结算{member}的遗产，并按本人签署的名单付给受益人：{nominees}",
)
def settle_estate(
    ctx: Context, member: MemberId, nominees: Nominees
) -> Annotated[bool, "the membership has ended"]:
    """Settle the estate of a member, and pay the nominees whom the member named.

    Rules: 1. 30 days after the report of death, unless an executor was appointed. 2. it can be repeated to
        pay what has come in since, also after the membership has ended.
    """
    view, record = ctx.view, get_member(ctx.view, member)
    nomination = _get_nomination(view, member)
    if not nomination.is_final:
        _check_estate(ctx, record)
    elif find_by_account(view, record.account) is not None:
        fail(SettlementError.STANDING, "settlement.account_in_use")
    _check_list(member, record, nominees, nomination)
    positions = find_positions(ctx, member, record)
    freeze_free_balance(view, record.account, False)
    has_ended = nomination.is_final or run_settlement(ctx, member, record, positions)
    for position in positions:
        _distribute(ctx, member, record, position.asset, nominees)
    freeze_free_balance(view, record.account, True)
    NOMINATIONS.put(view, NOMINATIONS.key(member), replace(nomination, is_final=has_ended))
    return has_ended


def _check_estate(ctx: Context, record: Member) -> None:
    if record.status != MemberStatus.DECEASED:
        fail(SettlementError.STANDING, "settlement.estate", MemberStatus.DECEASED, record.status)
    if not record.until:
        fail(SettlementError.STANDING, "settlement.executor")
    check_second(ctx, record)
    if ctx.environment.time < record.estate_from:
        fail(MembersError.TOO_EARLY, "members.estate", record.estate_from, int(ctx.environment.time))


def _check_list(member: int, record: Member, nominees: tuple[Nominee, ...], nomination: Nomination) -> None:
    if compute_list_digest(member, nominees) != nomination.digest:
        fail(SettlementError.OTHER_LIST, "settlement.digest")
    is_whole = sum([nominee.share_bp for nominee in nominees]) == WHOLE_BP
    if not is_whole or any(nominee.account == record.account for nominee in nominees):
        fail(SettlementError.BAD_LIST, "settlement.list")


def _distribute(ctx: Context, member: int, record: Member, asset: int, nominees: tuple[Nominee, ...]) -> None:
    """Divide a free balance by largest remainder, with ties to the nominee who is listed first."""
    view, source = ctx.view, account_key(record.account, Chart.FREE_BALANCE, asset)
    parts = split_by_weight(count_current(view, record, asset), tuple([one.share_bp for one in nominees]))
    for nominee, part in zip(nominees, parts, strict=True):
        if not part:
            continue
        if nominee.account is not None and _open_for_payment(view, nominee.account, asset):
            target = account_key(nominee.account, Chart.FREE_BALANCE, asset)
            post(view, ctx.environment, source, target, part, PostingCode.NOMINEE_PAID)
            ctx.emit(NomineePaid(member, nominee.account, asset, part))
            continue
        open_account(view, held_key(member, asset))
        post(view, ctx.environment, source, held_key(member, asset), part, PostingCode.NOMINEE_HELD)
        key = HELD.key(member, nominee.person, asset)
        HELD.put(view, key, Held(check_amount(part + (HELD.get(view, key) or Held(0)).amount)))
        ctx.emit(HeldForNominee(member, nominee.person, asset, part))


def _open_for_payment(view: View, address: Address, asset: int) -> bool:
    """Open a nominee's current account, which needs no membership; returns whether it can receive."""
    key = account_key(address, Chart.FREE_BALANCE, asset)
    auth.open_account(view, address)
    open_account(view, key)
    row = get_account(view, key)
    return row is not None and not row.flags & (FROZEN_IN | CLOSED)


@method(ID, 4, Role(BOARD), gas=100, zh="把{member}的遗产中为受益人{person}代管的款项付给{payee}")
def pay_nominee(
    ctx: Context, member: MemberId, person: Person, payee: Address, document: DecisionHash
) -> bool:
    """Pay the share that is held for a nominee to the account of the person whom the board has identified."""
    view, held = ctx.view, HELD.page_rows(ctx.view, member, person)
    if not held:
        fail(SettlementError.NOT_HELD, "settlement.held", None, member)
    if not auth.is_open(view, payee):
        fail(Code.NO_ACCOUNT, "settlement.payee", None, payee)
    for (_, _, asset), row in held:
        target = account_key(payee, Chart.FREE_BALANCE, asset)
        open_account(view, target)
        leg(ctx, held_key(member, asset), target, row.amount, PostingCode.NOMINEE_PAID)
        HELD.delete(view, HELD.key(member, person, asset))
        ctx.emit(NomineePaid(member, payee, asset, row.amount))
    ctx.emit(DocumentEvent(member, document))
    return True


@query(ID)
def query_nomination(ctx: QueryContext, member: MemberId) -> Nomination | None:
    """Return the digest of the newest list of nominees that a member has signed, and when."""
    return NOMINATIONS.get(ctx.view, NOMINATIONS.key(member))


class HeldAnswer(Record):
    """What is held for one nominee in one currency."""

    person: Person
    asset: AssetId
    amount: Amount


@query(ID)
def query_held(ctx: QueryContext, member: MemberId) -> Page[HeldAnswer]:
    """List the shares of an estate that wait for their nominees."""
    rows = HELD.page_rows(ctx.view, member)
    return tuple([HeldAnswer(person, asset, row.amount) for (_, person, asset), row in rows])
