"""A member who provides each instalment in time, by any channel, pays no penalty and pays it once."""

from functools import partial

from protocol.contracts.bank.payroll_records import compute_month
from protocol.money import date_from_days
from tests.histories.properties.office import CHANNELS, PRINCIPAL, Office, Payment
from tests.histories.world import Finding
from tests.protocol.contracts.bank import payroll_coop as payroll
from tests.protocol.founded import c


def check_punctual(random, terms):
    office = Office(terms)
    rows = [row for row in office.coop.ask("lending", "rows", office.loan) if row.principal + row.interest]
    agreed = sum(row.principal + row.interest for row in rows)
    pay_days = [day for day in range(office.first_day, rows[-1].due_day + 1) if date_from_days(day)[2] == 28]
    if random.random() < 0.35 and pay_days[0] <= rows[0].due_day:
        provided = _pay_by_payroll(office, pay_days, delay=random.choice((0, 6, 23, 70)))
    else:
        # Without a mandate, money waits in the current account during the grace, while daily interest runs.
        # Without the right of set-off it waits until the loan is enforced.
        has_mandate = random.random() < 0.3 or "daily_interest" in terms[0] or "set_off" in terms[0]
        provided = _pay_each(office, rows, random, has_mandate)
    office.go_to(max(office.coop.today, rows[-1].due_day) + 12)
    state = office.state
    if state.penalty_charged or state.payoff or office.guarantors_loss:
        raise Finding(
            "a punctual member is in arrears", state.penalty_charged, state.payoff, office.guarantors_loss
        )
    # An early last instalment is a payoff, which saves some days of interest.
    if provided > agreed or provided != PRINCIPAL + state.interest_paid + state.advance + office.current:
        raise Finding(
            "a punctual member pays more than agreed", provided, agreed, office.current, state.interest_paid
        )


def _run(office, steps):
    for day, step in sorted(steps, key=lambda one: one[0]):
        office.go_to(day)
        step()


def _pay_each(office, rows, random, has_mandate):
    coop, steps = office.coop, []
    if has_mandate:
        coop.do(coop.ada, c("lending.start_autopay", coop.ada, office.loan))
    for row in rows:
        day = max(row.due_day - random.choice((0, 0, 1, 5, 12)), office.first_day)
        amount, channel = row.principal + row.interest, random.choice((*CHANNELS, "transfer"))
        if channel == "transfer":
            steps.append(
                (day, partial(coop.do, coop.shop, c("assets.transfer", coop.shop, coop.ada, 1, amount, None)))
            )
        else:
            payment = Payment(day, channel, random.choice(("LOAN", "MEMBER")), amount)
            steps.append((day + random.choice((0, 2, 9, 30)), partial(office.enter, payment)))
    _run(office, steps)
    return sum(row.principal + row.interest for row in rows)


def _pay_by_payroll(office, pay_days, delay):
    """Let the employer deduct what each list asks, and pay it some days later; returns the sum."""
    coop, deducted = office.coop, {}

    def deduct(day):
        deducted[day] = sum(
            payroll.make_deduction_list(coop, compute_month(day)).get(coop.number[coop.ada], ())
        )
        if deducted[day]:
            payroll.remit(coop, [(coop.ada, deducted[day])])

    def remit(day):
        if deducted[day]:
            payroll.pay(coop, deducted[day])

    _run(
        office,
        [
            (day + later, partial(step, day))
            for day in pay_days
            for later, step in ((0, deduct), (delay, remit))
        ],
    )
    return sum(deducted.values())
