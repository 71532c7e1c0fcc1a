"""A banked SACCO with an employer, and the steps of a month's check-off."""

from functools import cache

from node.backoffice.founding.sections import FORM, VERSIONS_BY_FORM
from node.backoffice.terms.context import Coop, Currency
from node.backoffice.terms.form import read_terms
from node.backoffice.terms.products import SAVINGS
from protocol.contracts.bank.lists import PART_ROWS, make_list
from protocol.contracts.bank.payroll_records import LIST_ROWS, Deduction, compute_month, get_schedule
from protocol.contracts.bank.records import BatchState, Target, TargetKind
from protocol.transition import next_due_time
from protocol.vm.records import to_value
from protocol.vm.view import View
from tests.protocol.contracts.bank.banked import banked, batch_of, by_two, import_rows, row
from tests.protocol.founded import c

EMPLOYER = Target(TargetKind.EMPLOYER, 1)


@cache
def _employ():
    coop = banked()
    assert coop.resolve(c("bank.add_employer", "Schools", 1, 28))[1] == 0
    coop.staff = coop.members[20:25]
    facts = Coop(coop.kind, (Currency(1, "KES", 2),), coop.share, versions=VERSIONS_BY_FORM[FORM])
    plain = {"like": "book", "name": "Plain", "rate": "0 %", "daily_free": "100 shares"}
    assert coop.resolve(read_terms(SAVINGS, plain, facts).make_call(0))[1] == 0
    product = coop.ask("savings", "products")[-1].product
    coop.savings = {one: coop.do(one, c("savings.open", one, product, coop.share)) for one in coop.staff}
    return coop


def employed():
    """Return `banked()` with employer 1, who pays on the 28th, and five `staff` with `savings` accounts."""
    return _employ().fork()


def mandate_call(coop, one, savings=0, shares=0, loans=True, maximum=0, employer=1):
    accounts = ((coop.savings[one], savings),) if savings else ()
    return c("bank.join_payroll", one, employer, loans, accounts, 1, shares, maximum)


def join(coop, one, *amounts, **terms):
    coop.do(one, mandate_call(coop, one, *amounts, **terms))


def run_jobs(coop):
    """Make blocks while a job is due; returns how many."""
    for blocks in range(1_000):
        if (next_due_time(coop.state) or 1 << 60) > coop.time:
            return blocks
        coop.run()
    raise AssertionError("the jobs do not end")


def make_deduction_list(coop, month=None, employer=1):
    """Have the chain make a list; returns the amounts that it asks of each member."""
    month = month or compute_month(coop.today)
    coop.do(coop.bookkeeper, c("bank.make_deduction_list", employer, month))
    run_jobs(coop)
    rows = LIST_ROWS.scan(View(coop.state), employer, month, coop.today)
    return {LIST_ROWS.parts(key)[-1]: [part.amount for part in one.asked] for key, one in rows}


def schedule_calls(coop, amounts, month=None, total=None, employer=1):
    """Return the call that accepts a schedule of people, or None for nobody, and the calls of its parts."""
    month = month or compute_month(coop.today)
    listing, parts = make_list([Deduction(coop.number.get(one, 0), amount) for one, amount in amounts])
    total = total or sum(amount for _, amount in amounts)
    entering = [
        c("bank.enter_schedule", employer, month, one.number, tuple(map(to_value, one.rows)), one.proof)
        for one in parts
    ]
    return c("bank.accept_schedule", employer, month, total, *to_value(listing)), entering


def remit(coop, amounts, month=None, employer=1):
    month = month or compute_month(coop.today)
    accept, parts = schedule_calls(coop, amounts, month, employer=employer)
    assert by_two(coop, accept) == 0
    batch = coop.ask("bank", "schedule", employer, month).batch
    while (found := batch_of(coop, batch)).state == BatchState.POSTING:
        coop.do(coop.treasurers[0], parts[found.done // PART_ROWS])
    run_jobs(coop)


def pay(coop, amount, **given):
    """Post a payment of the employer; returns its row."""
    entry = row(coop, amount, EMPLOYER, **given)
    import_rows(coop, [entry])
    run_jobs(coop)
    return entry


def owed(coop, month=None):
    return get_schedule(View(coop.state), 1, month or compute_month(coop.today)).owed


def current(coop, one):
    return coop.ask("assets", "balance", one.address, 1).posted


def saved(coop, one):
    return coop.ask("savings", "account", coop.savings[one]).balance - coop.share
