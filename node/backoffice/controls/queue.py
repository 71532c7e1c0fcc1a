"""Everything that waits for officers' approval, in one list, and who may see each item.

The list joins the requests of `controls`, the payments and journal entries of `treasury`, and the items for
which `lending` and `multisig` collect approvals themselves. Each item carries its calls as a program, so that
a client describes all in one way.
"""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Final, TypeAlias

from node.backoffice.reminders.reminder import StateAtTime
from node.backoffice.reminders.standing import (
    Standing,
    encode_call,
    judge_request,
    judge_spending,
    list_own_requests,
    list_spending,
    read_sum,
)
from node.client.instructions import list_calls
from protocol.contracts import policies
from protocol.contracts.acts import DutyKind
from protocol.contracts.assets.records import AUDITOR
from protocol.contracts.controls import records as controls
from protocol.contracts.controls.duties import DUTIES, get_duty
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls.requests import list_needs
from protocol.contracts.controls.roles import ELECTED, MANAGER, SUPERVISORS
from protocol.contracts.controls.sites import moves_officers
from protocol.contracts.controls.treasury_items import TreasuryItem, describe_item
from protocol.contracts.lending import applications
from protocol.contracts.lending.decisions import is_for_members
from protocol.contracts.lending.product_records import get_product
from protocol.contracts.lending.records import APPROVALS, get_loan
from protocol.contracts.members.records import get_member
from protocol.contracts.multisig import records as multisig
from protocol.contracts.multisig.signers import find_rule, get_policy
from protocol.contracts.restrictions import has_unconfirmed_keys, is_stopped
from protocol.contracts.stored import load_program
from protocol.contracts.treasury import bookings, spending
from protocol.contracts.treasury import records as treasury
from protocol.money import SECONDS_PER_DAY
from protocol.types import Address
from protocol.vm.view import View

REQUEST: Final = "request"
PAYMENT: Final = "payment"
JOURNAL: Final = "journal"
LOAN: Final = "loan"
PROGRAM: Final = "program"
SOURCE_NAMES: Final[dict[int, str]] = {
    controls.Source.REQUEST: REQUEST,
    controls.Source.PAYMENT: PAYMENT,
    controls.Source.JOURNAL_ENTRY: JOURNAL,
}
SOURCE_NUMBERS: Final = {name: number for number, name in SOURCE_NAMES.items()}


@dataclass(frozen=True, slots=True)
class Stake:
    """What one call puts at risk.

    Args:
        parties: who has an interest in it; the first is the one whom it concerns.
        asset: 0 if the duty counts calls.
        used: the sum of the period before this call.
        since: when that period began; 0: it begins with this call.
        voucher_paid: when the same voucher was last paid; 0: never.
    """

    duty: int
    parties: tuple[Address, ...]
    asset: int
    amount: int
    used: int = 0
    since: int = 0
    voucher_paid: int = 0


@dataclass(frozen=True, slots=True)
class Item:
    """Something that waits for approvals, or for the end of its waiting period.

    Args:
        program: its calls; empty where the reader may not see them.
        eligible: who has not approved it and still can.
        missing: how many of them must; None if a key policy decides that.
        ready_at: when its waiting period ends; 0: none has begun.
        expires: 0: never.
        code: the error with which the last attempt to run it ended; 0: none was made.
        objectors: the members who may reject it because it reports their death or changes their contacts.
        filed: when it began to wait; 0: the state does not say.
        standing: of a request, a payment or a journal entry from `list_readers`; otherwise empty.
    """

    source: str
    number: int
    maker: Address
    program: bytes
    approvals: tuple[Address, ...]
    eligible: tuple[Address, ...]
    missing: int | None
    stakes: tuple[Stake, ...] = ()
    wait_days: int = 0
    ready_at: int = 0
    expires: int = 0
    code: int = 0
    objectors: tuple[Address, ...] = ()
    filed: int = 0
    standing: Standing = field(default_factory=Standing)

    @property
    def name(self) -> str:
        """Return the name by which people and clients refer to it."""
        return name_item(self.source, self.number)


ItemReader: TypeAlias = Callable[[StateAtTime], Item]


def name_item(source: str, number: int) -> str:
    """Return the name of an item: `12` for a request, and otherwise such as `payment-3`."""
    return str(number) if source == REQUEST else f"{source}-{number}"


def list_readers(at: StateAtTime, applications_: Iterable[int]) -> list[ItemReader]:
    """List a function for each thing that waits, by source and then oldest first. Most make a test run.

    Args:
        applications_: the numbers of the loans that are applied for.
    """
    return [
        *[partial(_read_judged, number=number, row=row) for number, row in list_own_requests(at)],
        *[partial(_read_spending, which=one) for one in list_spending(at.view)],
        *[partial(read_application, number=number) for number in applications_],
        *[partial(_keep, item=one) for one in _list_programs(at)],
    ]


def _read_judged(at: StateAtTime, number: int, row: controls.Request) -> Item:
    return _apply(read_request(at.view, number, row), judge_request(at, number, row))


def _keep(at: StateAtTime, item: Item) -> Item:
    return item


def list_overseers(officers: Officers) -> list[Address]:
    """List who sees the whole queue: the founders, elected officers, auditors and a signing manager."""
    managers = (MANAGER,) if officers.rules.imprest_limits else ()
    founders = [*officers.founders, *[one.address for one in officers.founding]]
    return [*founders, *officers.list_holders(*ELECTED, AUDITOR, *managers)]


def is_overseer(officers: Officers, account: Address) -> bool:
    """Return whether an account sees the whole queue."""
    return account in list_overseers(officers)


def is_involved(item: Item, account: Address) -> bool:
    """Return whether an account has filed an item, has approved it or is asked to."""
    return account in (item.maker, *item.approvals, *item.eligible)


def may_read_item(view: View, officers: Officers, item: Item, reader: Address) -> bool:
    """Return whether an account may read an item in full.

    The programs of `multisig` may be those of a private group, so only their signers see them. A stopped
    officer sees what they have signed, and as a supervisor the requests, since a stop leaves the veto.
    """
    if item.source == PROGRAM:
        return is_involved(item, reader)
    if has_unconfirmed_keys(view, reader):  # It may be a stranger, but a move must stay open to a veto.
        return item.source == REQUEST and officers.is_elected(reader) and moves_officers(view, item.number)
    if is_stopped(view, reader):
        may_veto = item.source == REQUEST and reader in officers.list_holders(SUPERVISORS)
        may_veto |= (
            item.source == REQUEST and officers.is_elected(reader) and moves_officers(view, item.number)
        )
        return may_veto or reader in (item.maker, *item.approvals)
    return is_involved(item, reader) or is_overseer(officers, reader)


def select_items(view: View, items: Iterable[Item], reader: Address) -> list[Item]:
    """Return the items that an account may see, without other members' figures where it is only a subject."""
    officers, selected = Officers(view), []
    for item in items:
        own = [stake for stake in item.stakes if stake.parties[:1] == (reader,)]
        if may_read_item(view, officers, item, reader):
            selected.append(item)
        elif own and item.source == REQUEST:
            is_all_own = len(own) == len(list_calls(item.program))
            stakes = tuple([_narrow(officers, stake, reader) for stake in own])
            standing = replace(item.standing, against=())
            objectors = (reader,) if reader in item.objectors else ()
            program = item.program if is_all_own else b""
            selected.append(
                replace(item, program=program, stakes=stakes, objectors=objectors, standing=standing)
            )
    return selected


def _narrow(officers: Officers, stake: Stake, subject: Address) -> Stake:
    """Leave out the other parties, and a sum that is the whole co-op's."""
    if get_duty(officers.rules, stake.duty).is_imprest:
        stake = replace(stake, used=0, since=0)
    return replace(stake, parties=(subject,))


def list_requests(at: StateAtTime) -> Iterator[Item]:
    """List the open requests of `controls`."""
    for key, row in controls.REQUESTS.scan(at.view):
        if at.now < row.expires:
            yield read_request(at.view, controls.REQUESTS.parts(key)[0], row)


def read_request(view: View, number: int, row: controls.Request) -> Item:
    """Return a request with what it needed at its last attempt."""
    needs = list_needs(view, number)
    return Item(
        REQUEST,
        number,
        row.maker,
        load_program(view, controls.PROGRAMS, number),
        row.approvals,
        tuple(dict.fromkeys([one for need in needs for one in need.eligible])),
        max([need.missing for need in needs], default=0),
        _list_stakes(needs),
        max([need.wait_days for need in needs], default=0),
        row.ready_at,
        row.expires,
        row.code,
        tuple([need.parties[0] for need in needs if need.may_object]),
        row.filed,
    )


def _list_stakes(needs: Iterable[controls.Need]) -> tuple[Stake, ...]:
    return tuple(
        [Stake(n.duty, n.parties, n.asset, n.amount, n.used, n.since, n.voucher_paid) for n in needs]
    )


def _apply(item: Item, standing: Standing) -> Item:
    """Bring an item up to date. A request keeps its recorded parties and amounts, which clients prove."""
    stakes = _list_stakes(standing.needs)
    now, recorded = ([(one.parties, one.asset, one.amount) for one in both] for both in (stakes, item.stakes))
    return replace(
        item,
        eligible=standing.eligible,
        missing=standing.missing,
        stakes=stakes if now == recorded else item.stakes,
        wait_days=standing.wait_days,
        standing=standing,
    )


def _add_history(at: StateAtTime, stake: Stake, voucher: bytes) -> Stake:
    """Add what the payee has received in the running period, and when the voucher was last paid."""
    meter = controls.METERS.get(at.view, controls.METERS.key(stake.duty, stake.asset, 0, stake.parties[0]))
    if meter is not None and at.now < meter.since + DUTIES[stake.duty].period_days * SECONDS_PER_DAY:
        stake = replace(stake, used=meter.used[-1], since=meter.since)
    paid = controls.VOUCHERS.get(at.view, controls.VOUCHERS.key(voucher))
    return stake if paid is None else replace(stake, voucher_paid=paid.paid)


def encode_spending(view: View, number: int, row: treasury.Payment | bookings.Booking) -> bytes:
    """Return the call that has asked for a payment or a journal entry, as a program."""
    if isinstance(row, treasury.Payment):
        return encode_call(spending.request.instruction(row.line, row.payee, row.amount, row.document))
    return encode_call(bookings.read_request(view, number))


def _read_spending(at: StateAtTime, which: TreasuryItem) -> Item:
    row, standing = which.read(at.view), judge_spending(at, which)
    approvals = tuple([one for one in standing.signed if one != row.requester])
    program = encode_spending(at.view, which.number, row)
    item = Item(SOURCE_NAMES[which.source], which.number, row.requester, program, approvals, (), 0)
    return _apply(replace(item, stakes=_describe_spending(at, row), ready_at=row.due), standing)


def _describe_spending(at: StateAtTime, row: treasury.Payment | bookings.Booking) -> tuple[Stake, ...]:
    """Say what an item puts at risk where the gate has not. One that is approved is in its sums already."""
    amount, asset = read_sum(at.view, row)
    if at.signers.rules.one_queue:
        act = describe_item(at.view, at.signers, row)
        return (Stake(act.duty, act.parties, asset, amount),)
    if isinstance(row, treasury.Payment):
        stake, voucher = Stake(DutyKind.PAYMENT, (row.payee, row.requester), asset, amount), row.document
    elif payee := row.entry.credit.holder:
        stake, voucher = (
            Stake(DutyKind.JOURNAL_ENTRY, (payee, row.requester), asset, amount),
            row.entry.document,
        )
    else:
        return ()
    return (stake if row.state == treasury.PaymentState.APPROVED else _add_history(at, stake, voucher),)


def find_named(view: View, items: Iterable[Item], name: str) -> Item | None:
    """Return the item of a name. The request of a payment or a journal entry answers to its number too."""
    for item in items:
        number = item.standing.request
        if item.name == name:
            return item
        if (
            number
            and str(number) == name
            and (row := controls.REQUESTS.get(view, controls.REQUESTS.key(number)))
        ):
            return _apply(read_request(view, number, row), item.standing)
    return None


def read_application(at: StateAtTime, number: int) -> Item:
    """Return a loan application as an item, whether or not it has been decided."""
    view = at.view
    loan = get_loan(view, number)
    product, member = get_product(view, loan.product), get_member(view, loan.member)
    borrower = member.account
    approvals = tuple([APPROVALS.parts(key)[1] for key, _ in APPROVALS.scan(view, number)])
    deciders = () if is_for_members(view, product, member) else at.list_holders(product.committee)
    terms = (loan.product, loan.principal, loan.rows, loan.income, loan.purpose)
    return Item(
        LOAN,
        number,
        borrower,
        encode_call(applications.apply.instruction(borrower, *terms)),
        approvals,
        tuple(sorted(set(deciders) - {borrower, *approvals})),
        max(1, product.approvals - len(approvals)),
        (Stake(DutyKind.LOAN_APPROVAL, (borrower,), product.asset, loan.principal),),
        filed=at.begin_of(loan.applied),
    )


def _list_programs(at: StateAtTime) -> Iterator[Item]:
    view, table = at.view, multisig.PENDINGS
    for number in sorted(number for __, number in table.scan_index(view, multisig.BY_ACCOUNT)):
        row = table.get(view, table.key(number))
        assert row is not None, "the index names it"
        policy, version = get_policy(view, row.account)
        if row.expires < at.now or version != row.policy_version:
            continue
        rule = find_rule(view, number, row.account)
        signers = at.list_signers(policies.read_policy(rule.policy) if rule else policy)
        yield Item(
            PROGRAM,
            number,
            row.proposer,
            load_program(view, multisig.PROGRAMS, number),
            row.approvals,
            tuple(sorted(signers - set(row.approvals))),
            0 if row.ready_at else None,
            ready_at=row.ready_at,
            expires=row.expires,
            filed=row.created,
        )
