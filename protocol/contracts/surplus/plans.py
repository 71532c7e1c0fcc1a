"""Rules and plans: the board plans, validators confirm the list, a vote declares it."""

from typing import Annotated

from protocol import codec, crypto
from protocol.contracts import auth
from protocol.contracts.ledger.accounts import account_key, open_account
from protocol.contracts.ledger.books import find_balance, list_balances
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import post
from protocol.contracts.open_book import check_no_open_book
from protocol.contracts.registry.epochs import check_own_key
from protocol.contracts.registry.errors import RegistryError
from protocol.contracts.savings.records import get_product
from protocol.contracts.shares.records import ClassId, get_class
from protocol.contracts.surplus.allocation import (
    INTEREST_COST,
    Books,
    Entry,
    check_allocation,
    check_line,
    list_entries,
)
from protocol.contracts.surplus.errors import SurplusError
from protocol.contracts.surplus.notes import check_noted, find_changed
from protocol.contracts.surplus.paying import begin_paying
from protocol.contracts.surplus.records import (
    ADDRESS_OF,
    CONFIRMATIONS,
    COUNTER,
    DATED_PLANS,
    DECLARATIONS,
    ID,
    RULES,
    Confirmation,
    DatedPlan,
    Declaration,
    Line,
    Plan,
    PlanId,
    PlanState,
    Rules,
    Sample,
    Source,
    Summary,
    Sums,
    Terms,
    check_undeclared,
    get_plan,
    get_rules,
    payable_key,
    put_plan,
)
from protocol.contracts.surplus.rules import SurplusRules
from protocol.contracts.treasury.closing import closed_key, post_closed
from protocol.contracts.treasury.cut_off import note_accrued
from protocol.contracts.treasury.funds import Funded, fund_balance, open_fund
from protocol.contracts.treasury.general import GeneralClass
from protocol.contracts.treasury.records import BY_BOARD, YEARS, get_fund, surplus_key
from protocol.contracts.treasury.rules import TreasuryRules
from protocol.contracts.treasury.years import (
    find_newest_closed,
    find_retained,
    find_year_end,
    get_calendar,
)
from protocol.elections.decision import WHOLE_BP
from protocol.errors import Code
from protocol.types import Address, PublicKey
from protocol.vm.context import Context, fail
from protocol.vm.contract import GOV, Owner
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.records import Inline, replace, to_value
from protocol.vm.values import Amount, AssetId, Hash, Uint8
from protocol.vm.view import View


@event(ID, 3, zh="一家运营方已确认{plan}的分配名单")
class Confirmed(EventRecord):
    """A validator has computed the list of a plan."""

    plan: PlanId
    node_key: PublicKey
    root: Hash


@method(ID, 1, GOV, gas=40, zh="规定盈余分配的规则，先提取：{reserves}")
def set_rules(ctx: Context, asset: AssetId, rules: Inline[Rules]) -> bool:
    """Set the reserves and limits that every distribution plan in a currency must observe."""
    view = ctx.view
    _check_funds(view, asset, [reserve.fund for reserve in rules.reserves])
    _check_funds(view, asset, [rules.then.fund])
    together = sum([reserve.bp for reserve in rules.reserves])
    if together > WHOLE_BP:
        fail(SurplusError.RULES, "surplus.reserves_bp", WHOLE_BP, together)
    account = rules.then.account
    if account is not None and rules.then.fund:
        fail(SurplusError.RULES, "surplus.fund_or_account", None, rules.then.fund)
    if account is not None and not auth.is_open(view, account):
        fail(Code.NO_ACCOUNT, "surplus.account", None, account)
    RULES.put(view, RULES.key(asset), rules)
    return True


def _check_funds(view: View, asset: int, funds: list[int]) -> None:
    for at, fund in enumerate(funds):
        if fund in funds[:at]:
            fail(SurplusError.RULES, "surplus.fund_twice", None, fund)
        if fund:
            _check_asset(asset, get_fund(view, fund).asset)


def _check_asset(asset: int, other: int) -> None:
    if other != asset:
        fail(Code.ASSET, "surplus.asset", asset, other)


@method(ID, 3, *BY_BOARD, gas=200, zh="制定{year}年的盈余分配方案：{lines}")
def plan(ctx: Context, terms: Inline[Terms]) -> PlanId:
    """Submit a plan for the last closed year, for validators to compute; returns its number."""
    view = ctx.view
    if not TreasuryRules.of(ctx).business_years:
        fail(Code.NOT_YET, "surplus.version", TreasuryRules.business_years.version, "treasury")
    check_terms(view, terms)
    calendar, number = get_calendar(view), COUNTER.count_up(view, "plans")
    first_day, last_day = calendar.compute_first_day(terms.year), calendar.compute_last_day(terms.year)
    put_plan(ctx, number, Plan(terms, max(first_day, 0), last_day))
    if SurplusRules.of(ctx).value_dates:
        DATED_PLANS.put(view, DATED_PLANS.key(number), DatedPlan(ctx.environment.day))
    return number


def check_terms(view: View, terms: Terms) -> None:
    """Check all of a plan that needs no list.

    Raises:
        CallFailed: YEAR_OPEN, DECLARED, RULES, CAP, CASH, ASSET, or that a class, product or fund is unknown.
    """
    books = read_books(view, terms)
    check_undeclared(view, terms.year, terms.asset)
    _check_funds(view, terms.asset, [share.fund for share in terms.funds])
    for number, (line, cap_ppm) in enumerate(zip(terms.lines, books.caps_ppm, strict=True), 1):
        _check_form(view, terms.asset, number, line)
        check_line(replace(line, pool=0, outside=None), Sums(), cap_ppm, books, base=0)


def _check_form(view: View, asset: int, number: int, line: Line) -> None:
    """Check that a line says one thing, and that what it names exists."""
    measure, source = line.points, line.points.source
    is_balance = source in (Source.SHARES, Source.SAVINGS)
    if bool(line.rate_ppm) == bool(line.pool):
        fail(SurplusError.RULES, "surplus.rate_or_pool", None, number)
    if (
        is_balance != (measure.sample != Sample.ONCE)
        or (measure.number and not is_balance)
        or (source in (Source.PAID_TO, Source.PAID_BY)) != (measure.account is not None)
        or (source == Source.NOTED) != bool(measure.name)
    ):
        fail(SurplusError.RULES, "surplus.points", None, number)
    if source == Source.SAVINGS and measure.number:
        _check_asset(asset, get_product(view, measure.number).asset)
    if measure.account is not None and not auth.is_open(view, measure.account):
        fail(Code.NO_ACCOUNT, "surplus.account", None, measure.account)
    for name in (measure.name, line.tax_by):
        if name:
            check_noted(view, name)


def read_books(view: View, terms: Terms) -> Books:
    """Return what the rules on a plan look at, as it is now.

    Raises:
        CallFailed: YEAR_OPEN; ASSET or UNKNOWN_CLASS for a line on shares.
    """
    asset, year, calendar = terms.asset, terms.year, get_calendar(view)
    newest, closed = find_newest_closed(view, asset), YEARS.get(view, YEARS.key(asset, year))
    if closed is None or year != newest:
        fail(SurplusError.YEAR_OPEN, "surplus.year", newest or None, year)
    rules = get_rules(view, asset)
    return Books(
        days=calendar.compute_first_day(year + 1) - calendar.compute_first_day(year),
        result=closed.result,
        carried=find_retained(view, asset) - closed.result,
        capital=max(-find_year_end(view, asset, Chart.SHARE_CAPITAL, year), 0),
        rules=rules,
        reserves=tuple([_find_reserve(view, asset, reserve.fund) for reserve in rules.reserves]),
        caps_ppm=tuple([_find_cap(view, asset, line) for line in terms.lines]),
    )


def _find_reserve(view: View, asset: int, fund: int) -> int:
    if fund:
        return fund_balance(view, fund, get_fund(view, fund))
    return find_balance(list_balances(view, asset), GeneralClass.RESERVES)


def _find_cap(view: View, asset: int, line: Line) -> int:
    if line.points.source != Source.SHARES:
        return 0
    row = get_class(view, line.points.number)
    _check_asset(asset, row.asset)
    return row.terms.dividend_cap_ppm


@method(ID, 4, Owner("node"), gas=200, pause_seconds_max=0, zh="以运营方身份确认{plan}的分配名单")
def confirm(
    ctx: Context,
    node: Annotated[Address, "of the node key"],
    node_key: PublicKey,
    plan: PlanId,
    summary: Inline[Summary],
) -> Annotated[Uint8, PlanState]:
    """Confirm a distribution plan's allocation, as a validator; returns the plan's state.

    Rules: 1. the first list that more than half of the validators have said is the plan's, for good. 2. a
        validator may correct itself, and is heard afterwards too, so that one who differs is known.
    """
    view, epoch = ctx.view, ctx.environment.epoch
    check_own_key(ctx.view, node, node_key)
    node_keys = [] if epoch is None else [validator.node_key for validator in epoch.validators]
    if node_key not in node_keys:
        fail(RegistryError.NO_VALIDATOR, "registry.validator", None, node_key)
    row = get_plan(view, plan)
    _check_current(view, plan, row)
    _check_sums(row.terms, summary)
    said = Confirmation(summary.root, compute_digest(summary))
    CONFIRMATIONS.put(view, CONFIRMATIONS.key(plan, node_key), said)
    ctx.emit(Confirmed(plan, node_key, summary.root))
    alike = [key for key in node_keys if CONFIRMATIONS.get(view, CONFIRMATIONS.key(plan, key)) == said]
    if row.state == PlanState.PLANNED and 2 * len(alike) > len(node_keys):
        row = replace(row, state=PlanState.CONFIRMED, summary=summary)
        put_plan(ctx, plan, row)
    return row.state


def compute_digest(summary: Summary) -> bytes:
    """Compute what two validators agree on when they say the same list."""
    return crypto.sha256(codec.encode(to_value(summary)))


def _check_current(view: View, number: int, row: Plan) -> None:
    changed = find_changed(view, number, row)
    if changed is not None:
        fail(SurplusError.OUTDATED, "surplus.noted_since", None, changed)


def _check_sums(terms: Terms, summary: Summary) -> None:
    if len(summary.sums) != len(terms.lines):
        fail(SurplusError.RULES, "surplus.sums", len(terms.lines), len(summary.sums))
    for number, (line, sums) in enumerate(zip(terms.lines, summary.sums, strict=True), 1):
        if sums.paid < 0 or 0 < line.pool < sums.gross or bool(sums.rows) != bool(sums.gross):
            fail(SurplusError.RULES, "surplus.sums_of_line", None, number)


@method(ID, 5, GOV, gas=400, zh="通过{plan}，按名单分配盈余")
def declare(
    ctx: Context, plan: PlanId, kept: Annotated[ClassId, "of the shares that are kept; 0: none are"]
) -> Amount:
    """Post a confirmed plan atomically, so that its allocation is paid; returns the members' total.

    Rules: 1. the rules are those of today, and so is what earlier years have left. 2. one plan a year.
    """
    view, today = ctx.view, ctx.environment.day
    check_no_open_book(view)
    row = get_plan(view, plan)
    terms, summary = row.terms, row.summary
    check_undeclared(view, terms.year, terms.asset)
    _check_current(view, plan, row)
    if summary is None:
        fail(SurplusError.NOT_READY, "surplus.state", PlanState.CONFIRMED, row.state)
    steps = check_allocation(terms, summary.sums, read_books(view, terms))
    if kept:
        _check_asset(terms.asset, get_class(view, kept).asset)
    elif any(sums.kept for sums in summary.sums):
        fail(SurplusError.RULES, "surplus.kept_class", None, kept)
    for entry in list_entries(terms, summary.sums, steps):
        _post_entry(ctx, plan, terms, entry)
    DECLARATIONS.put(view, DECLARATIONS.key(terms.year, terms.asset), Declaration(plan, steps))
    state = PlanState.DECLARED if summary.parts else PlanState.PAID
    put_plan(ctx, plan, replace(row, state=state, kept_class=kept, declared_day=today))
    if summary.parts:
        begin_paying(ctx, plan, terms.asset)
    return sum([sums.gross for sums in summary.sums])


def _post_entry(ctx: Context, plan: int, terms: Terms, entry: Entry) -> None:
    view, asset = ctx.view, terms.asset
    if entry.credit == Chart.COST_CLOSED:
        note_accrued(ctx, surplus_key(asset), closed_key(asset, entry.credit), entry.amount, terms.year)
        post_closed(ctx, asset, Chart.COST_CLOSED, -entry.amount)
        return
    is_cost = entry.debit == INTEREST_COST
    debit = account_key(ADDRESS_OF, INTEREST_COST, asset) if is_cost else surplus_key(asset)
    credit = (
        payable_key(plan, asset)
        if entry.credit == Chart.DUE_TO_MEMBERS
        else open_fund(view, entry.fund, asset)
    )
    if is_cost:
        note_accrued(ctx, debit, credit, entry.amount, terms.year)
    open_account(view, debit)
    open_account(view, credit)
    post(
        view,
        ctx.environment,
        debit,
        credit,
        entry.amount,
        PostingCode.SURPLUS_DECLARED,
        plan.to_bytes(4, "big"),
    )
    if entry.credit != Chart.DUE_TO_MEMBERS:
        ctx.emit(Funded(entry.fund, entry.amount))
