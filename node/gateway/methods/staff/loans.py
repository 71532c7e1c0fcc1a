"""RPC methods of the screen Loans: applications by stage, and arrears by age."""

from collections import Counter
from collections.abc import Callable, Iterator
from typing import Annotated, Any, Final, Literal

import msgspec

from node.backoffice.loans import applications
from node.backoffice.loans.applications import Application
from node.backoffice.loans.arrears import BAND_ENDS, LateLoan, list_late
from node.backoffice.reminders.reminder import StateAtTime
from node.backoffice.risk.indicators import Ratio
from node.backoffice.risk.portfolio import sum_totals
from node.gateway import pending_items
from node.gateway.dispatch import Method
from node.gateway.method_access import Access
from node.gateway.methods.due import open_moment
from node.gateway.methods.loan import LOANS_A_TURN, name_status
from node.gateway.methods.param_types import Number, Params
from node.gateway.methods.staff.loan_notes import LoanNote, find_contact, find_follow_up
from node.gateway.permissions import engagements
from node.gateway.permissions.office_reads import log_reading
from node.gateway.permissions.offices import LENDING
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.contracts.lending.cover import MISSING_COVER, count_missing
from protocol.contracts.lending.product_records import get_product
from protocol.contracts.lending.records import PLANS, get_loan, get_state
from protocol.contracts.security.rules import SecurityRules
from protocol.finance.provisioning import FLOOR_FROM_DAYS
from protocol.money import compute_day
from protocol.types import Seconds
from protocol.vm.view import View

ARREARS_PAGE_MAX: Final = 500
STAGES: Final = (
    applications.GUARANTORS,
    applications.COMMITTEE,
    applications.APPROVED,
    applications.RESCHEDULING,
    applications.DECIDED,
)


class ApplicationsParams(Params):
    """A currency, and a stage; by default the first that has work for the committee."""

    asset: Number = 1
    stage: Literal["guarantors", "committee", "approved", "rescheduling", "decided"] | None = None
    before: Number | None = None


class LoansInArrearsParams(Params):
    """A currency, a band of age or all of them, an order, and a page."""

    asset: Number = 1
    band: Annotated[int, msgspec.Meta(ge=0, le=len(BAND_ENDS))] | None = None
    sort: Literal["member", "phone", "daysLate", "overdue", "principal", "followUp"] = "daysLate"
    is_descending: bool = True
    skip: Annotated[int, msgspec.Meta(ge=0, lt=1 << 31)] = 0
    limit: Annotated[int, msgspec.Meta(ge=1, le=ARREARS_PAGE_MAX)] = 50


class ApplicationRow(Form):
    """An application. `exceptions` counts the rules that its approval overrides, and `isRefused` says that
    nobody can approve it. In the stage `rescheduling`, `rows` are those that the borrower asks for."""

    loan: int
    member: int
    product_name: str
    status: str
    principal: str
    rows: int
    exceptions: int
    is_refused: bool
    approvals: int
    needed: int
    applied: int
    decided: int


class ApplicationList(Form):
    """The applications of one stage, and how many each stage but `decided` has.

    While there are earlier loans, `next` is the `before` of the next page of the stage `decided`.
    """

    stage: str
    counts: dict[str, int]
    items: list[ApplicationRow]
    next: int | None


class ArrearsRow(Form):
    """A loan in arrears. `enforcedIn` counts the days until its security is used, if that lies ahead."""

    loan: int
    member: int
    phone: str | None
    days_late: int
    overdue: str
    principal: str
    enforced_in: int | None
    written_off_in: int
    asks_rows: int
    follow_up: LoanNote | None


class ArrearsBand(Form):
    """The loans that are from `firstDay` to `lastDay` days late; the oldest band has no last day."""

    first_day: int
    last_day: int | None
    loans: int
    overdue: str
    principal: str


class MissingCoverRow(Form):
    """A loan whose security has been short by `missing` since a payment was reversed."""

    loan: int
    member: int
    since: int
    missing: str
    principal: str


class ArrearsPage(Form):
    """A page of the `total` loans that were asked for, all bands, and the totals of all running loans.

    `atRiskBp` is the portfolio at risk over 30 days, in basis points.
    """

    as_of: int
    loans: int
    principal: str
    bands: list[ArrearsBand]
    total: int
    items: list[ArrearsRow]
    at_risk_bp: int
    missing_cover: list[MissingCoverRow]


async def list_applications(call: Call, params: ApplicationsParams) -> ApplicationList:
    """List the applications of a stage. Cost: an appraisal for each that is undecided."""
    with open_moment(call) as at:
        undecided = pending_items.list_applications(call.store, at.view)
        found = [*applications.list_approved(at), *applications.list_rescheduling(at)]
        is_decided = params.stage == applications.DECIDED
        decided, following = applications.list_decided(at, params.before) if is_decided else ([], None)
        found += decided
    for number in undecided:
        await call.work.turn()
        with open_moment(call) as at:
            found.append(applications.read_open(at, number))
    with open_moment(call) as at:
        found = [
            one
            for one in found
            if get_product(at.view, get_loan(at.view, one.loan).product).asset == params.asset
        ]
        counts = Counter(one.stage for one in found)
        busy = (applications.COMMITTEE, applications.GUARANTORS, applications.RESCHEDULING)
        stage = params.stage or [*[one for one in busy if counts[one]], applications.COMMITTEE][0]
        items = [_write_application(at, one) for one in found if one.stage == stage]
    await log_reading(call, "staff_listApplications", [one.member for one in items], is_repeated=True)
    return ApplicationList(stage, {one: counts[one] for one in STAGES[:-1]}, items, following)


def _write_application(at: StateAtTime, application: Application) -> ApplicationRow:
    view, number = at.view, application.loan
    loan = get_loan(view, number)
    product, plan = get_product(view, loan.product), PLANS.get(view, PLANS.key(number))
    return ApplicationRow.of(
        loan,
        loan=number,
        product_name=product.name,
        status=name_status(loan, at.today),
        rows=plan.rows if plan and application.stage == applications.RESCHEDULING else loan.rows,
        exceptions=application.exceptions,
        is_refused=application.is_refused,
        needed=product.approvals,
    )


async def list_arrears(call: Call, params: LoansInArrearsParams) -> ArrearsPage:
    """List the loans in arrears. Cost: their number, once the gateway has read every loan one time."""
    today, late = await _find_late(call, params.asset)
    chosen = [one for one in late if params.band in (None, one.band)]
    ranks: dict[int, Any] = {}
    for first in range(0, len(chosen), LOANS_A_TURN * 10):
        await call.work.turn()
        with call.store.view() as state:
            rank = _make_rank(call, View(state), params.sort)
            ranks |= {one.loan: rank(one) for one in chosen[first : first + LOANS_A_TURN * 10]}
    chosen.sort(key=lambda one: ranks[one.loan], reverse=params.is_descending)
    with call.store.view() as state:
        view = View(state)
        items = [_write_late(call, view, one) for one in chosen[params.skip : params.skip + params.limit]]
        totals = sum_totals(view, params.asset)
        missing = list(_walk_missing_cover(view, params.asset, today))
    await log_reading(call, "staff_listArrears", [one.member for one in items], is_repeated=True)
    at_risk = Ratio(sum(one.principal for one in late if one.days_late >= FLOOR_FROM_DAYS), totals.principal)
    bands = _sum_bands(late)
    return ArrearsPage(
        today, totals.loans, str(totals.principal), bands, len(chosen), items, at_risk.bp or 0, missing
    )


async def _find_late(call: Call, asset: int) -> tuple[int, list[LateLoan]]:
    """Return the day of the newest block, on which `loan_getRisk` counts too, and the loans that are late."""
    index = call.service.arrears
    while not index.step(call.store):
        await call.work.turn()
    seconds = Seconds(call.time_ms_of(call.store.head().height) // 1_000)
    today = compute_day(seconds, call.facts.genesis.utc_offset_seconds)
    late: list[LateLoan] = []
    suspects = index.list_suspects(today)
    for first in range(0, len(suspects), LOANS_A_TURN):
        await call.work.turn()
        with call.store.view() as state:
            late += list_late(View(state), suspects[first : first + LOANS_A_TURN], asset, today)
    return today, late


def _make_rank(call: Call, view: View, sort: str) -> Callable[[LateLoan], Any]:
    def rank_follow_up(one: LateLoan) -> int:
        note = find_follow_up(call, view, one.loan)
        return 0 if note is None else note.time

    ranks: dict[str, Callable[[LateLoan], Any]] = {
        "member": lambda one: ((find_contact(call, view, one.member).name or "").casefold(), one.member),
        "phone": lambda one: find_contact(call, view, one.member).phone or "",
        "daysLate": lambda one: one.days_late,
        "overdue": lambda one: one.overdue,
        "principal": lambda one: one.principal,
        "followUp": rank_follow_up,
    }
    return ranks[sort]


def _write_late(call: Call, view: View, late: LateLoan) -> ArrearsRow:
    newest = find_follow_up(call, view, late.loan)
    return ArrearsRow.of(late, phone=find_contact(call, view, late.member).phone, follow_up=newest)


def _walk_missing_cover(view: View, asset: int, today: int) -> Iterator[MissingCoverRow]:
    for key, row in MISSING_COVER.scan(view):
        (number,) = MISSING_COVER.parts(key)
        loan, principal = get_loan(view, number), get_state(view, number).principal_out
        product = get_product(view, loan.product)
        missing = count_missing(view, SecurityRules.after(view), number, loan, product, principal, today)
        if missing and product.asset == asset:
            yield MissingCoverRow(number, loan.member, row.day, str(missing), str(principal))


def _sum_bands(late: list[LateLoan]) -> list[ArrearsBand]:
    bands = []
    for band, (before, last) in enumerate(zip((0, *BAND_ENDS), (*BAND_ENDS, None), strict=True)):
        own = [one for one in late if one.band == band]
        overdue, principal = sum(one.overdue for one in own), sum(one.principal for one in own)
        bands.append(ArrearsBand(before + 1, last, len(own), str(overdue), str(principal)))
    return bands


METHODS: tuple[Method[Any], ...] = (
    Method(
        "staff_listApplications",
        ApplicationsParams,
        ApplicationList,
        "Loan applications by stage, with how they stand against the product's rules.",
        list_applications,
        access=Access(offices=LENDING, auditor=engagements.LOAN_LISTS),
        param_texts={
            "stage": "guarantors, committee, approved, rescheduling or decided",
            "before": "in the stage decided, list only loans with lower numbers",
        },
    ),
    Method(
        "staff_listArrears",
        LoansInArrearsParams,
        ArrearsPage,
        "The loans in arrears by age, with phone numbers and the last follow-up.",
        list_arrears,
        access=Access(offices=LENDING, auditor=engagements.LOAN_LISTS),
        param_texts={
            "band": "0 to 3, for up to 30, 60, 90 and more days; all when left out",
            "sort": "the column by which the loans are ordered",
            "isDescending": "the highest value comes first",
            "skip": "how many loans to leave out",
        },
    ),
)
