"""Make an annual report from the books of a node, and the proofs of all records that it reads."""

from node.oversight.annual.figures import CHART, Basis, Stated, check_year, read_figures
from node.oversight.annual.proofs import ProvenRecord
from node.oversight.budget import BudgetFile
from node.oversight.day_balances import Books, NoJournal
from node.oversight.portfolio import PastLoans, Portfolio
from node.oversight.survey import count_members
from node.privacy import is_few
from protocol.contracts.audit.records import ENGAGEMENTS, FINDINGS
from protocol.contracts.members.records import ELIGIBLE, HEIGHT_LAST
from protocol.contracts.savings import records as savings
from protocol.contracts.treasury.years import get_calendar, list_classes
from protocol.finance.provisioning import FLOOR_FROM_DAYS
from protocol.merkle.tree import StateTree
from protocol.vm.view import View


def list_ended_years(books: Books) -> range:
    """List the business years that have ended since the founding."""
    calendar = get_calendar(books.view)
    return range(calendar.compute_year(books.find_day(0)), calendar.compute_year(books.last_day))


def state_year_ends(books: Books, asset: int, year: int, today: Portfolio) -> tuple[Stated, Stated]:
    """Return what only members' own records tell of the end of a year, and of the one before.

    Raises:
        OperationError: report.no_year.

    Cost: that of `PastLoans`.
    """
    check_year(year, list_ended_years(books))
    calendar, loans = get_calendar(books.view), PastLoans(books, asset, today)
    this, before = (_state_day(books, loans, calendar.compute_last_day(one)) for one in (year, year - 1))
    return this, before


def _state_day(books: Books, loans: PastLoans, day: int) -> Stated:
    """What this node cannot know has a dash in the report."""
    if day < books.first_day:
        return Stated()
    changes = ELIGIBLE.scan(books.view, start=ELIGIBLE.key(HEIGHT_LAST - books.find_height(day + 1) + 1))
    height = next((HEIGHT_LAST - ELIGIBLE.parts(key)[0] for key, _ in changes), None)
    try:
        late = [debt for _, debt in loans.go_back(day).walk_late(day, FLOOR_FROM_DAYS)]
    except NoJournal:
        return Stated(height)
    if is_few(count_members(late)):
        return Stated(height, is_late_of_few=True)
    return Stated(height, sum(debt.principal for debt in late))


def make_basis(
    books: Books, asset: int, year: int, stated: tuple[Stated, Stated], budget: BudgetFile | None
) -> Basis:
    """Return what a report needs beside the records."""
    view, of_members, overdue = books.view, [], 0
    for key, finding in FINDINGS.scan(view):
        engagement = ENGAGEMENTS.get(view, ENGAGEMENTS.key(finding.engagement))
        if engagement is None or engagement.terms.reader != finding.raised_by:
            of_members.append(FINDINGS.parts(key)[0])
            overdue += finding.is_overdue(books.time)
    classes = tuple(one for one in list_classes(view, asset) if one not in CHART)
    return Basis(
        asset, year, classes, stated, tuple(of_members), overdue, _has_few_savers(view, asset), budget
    )


def _has_few_savers(view: View, asset: int) -> bool:
    savers = set()
    for key, account in savings.ACCOUNTS.scan(view):
        product = savings.get_product(view, account.product)
        if product.asset == asset and savings.find_balance(view, savings.ACCOUNTS.parts(key)[0], product):
            savers.add(account.member)
            if not is_few(len(savers)):
                break
    return is_few(len(savers))


def prove_records(books: Books, basis: Basis) -> list[ProvenRecord]:
    """Prove all that a report reads, under the one root of these books.

    Cost: the state tree is built, as when a node starts. That of the running node may be a block further.
    """
    read: dict[bytes, bytes | None] = {}
    read_figures(lambda key: read.setdefault(key, books.state.get(key)), basis, books.genesis, books.time)
    tree = StateTree.build(books.genesis.tree_bits, books.state.items())
    return [ProvenRecord(key, value, *tree.prove(key).to_value()) for key, value in sorted(read.items())]
