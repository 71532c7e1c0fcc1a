"""One or two dishonest officers gain no more than `coop controls` says, however many months pass."""

import pytest

from node.backoffice.controls.losses import add_up
from tests.histories.losses import schemes
from tests.histories.losses.collusion import IN_ANOTHERS_NAME, TOO_MUCH, Collusion, read_stakes
from tests.histories.losses.setting import RichSacco
from tests.histories.world import Finding
from tests.protocol.founded import DAY

ALONE = (
    "teller custodian connector registrar bookkeeper treasurer manager director "
    "supervisor loan_officer committee valuer recorder"
)
PAIRS = (
    *("bookkeeper+treasurer", "manager+treasurer", "director+director2", "committee+committee2"),
    *("teller+custodian", "teller+teller2", "teller+treasurer", "teller+supervisor", "custodian+treasurer"),
    *("registrar+manager", "loan_officer+loan_officer2", "committee+director"),
)
TEAMS = (*ALONE.split(), *PAIRS)


@pytest.mark.essential
@pytest.mark.parametrize(("team", "shillings"), [("teller", 500_000), ("bookkeeper+treasurer", 550_000)])
def test_a_team_comes_close_to_its_row_and_stays_within_it(team, shillings):
    history = Collusion(0, team.split("+"))
    history.run(months=2)
    history.try_every_method()
    assert add_up(history.stakes) == shillings * 100 and history.largest > shillings * 90


@pytest.mark.slow
@pytest.mark.parametrize("team", TEAMS)
def test_no_team_gains_more_than_its_row_in_many_months(team):
    history = Collusion(1 + TEAMS.index(team), team.split("+"))
    began = history.time
    history.run()
    history.try_every_method()
    assert history.time - began > 240 * DAY
    assert add_up(history.stakes) // 4 <= history.largest <= add_up(history.stakes)


@pytest.mark.parametrize(
    ("team", "scheme", "method"),
    [
        ("manager+treasurer", schemes.reverse_a_debit, "teller.reverse"),
        ("teller+treasurer", schemes.draw_the_same_savings, "teller.reverse"),
        ("teller+treasurer", schemes.repay_and_take_back, "teller.reverse"),
        ("loan_officer+loan_officer2", schemes.repay_and_take_back, "lending.cancel_disbursement"),
        ("manager+treasurer", schemes.backdate_savings, "bank.withdraw_entry"),
        ("connector", schemes.backdate_savings, "bank.post_confirmed"),
        ("manager+treasurer", schemes.forge_payroll, "bank.close_schedule"),
        ("manager+treasurer", schemes.date_a_voucher, "treasury.book_dated"),
    ],
)
def test_a_scheme_with_dates_or_reversals_runs_and_stays_within_the_row(team, scheme, method):
    history = Collusion(0, team.split("+"))
    history.run(months=1, schemes=(scheme,))
    assert history.done[method]


def test_two_who_keep_the_books_gain_nothing_more_at_an_honest_till():
    history = Collusion(0, ["manager", "treasurer"])
    history.run(months=1, schemes=(schemes.forge_statement, schemes.book_or_pay, schemes.reverse_a_debit))
    assert history.refusals["teller.reverse", "controls.payment"] and history.largest == 550_000_00


@pytest.mark.parametrize(
    ("team", "scheme", "finding"),
    [
        ("bookkeeper+treasurer", schemes.forge_statement, TOO_MUCH),
        ("connector", schemes.post_as_connector, TOO_MUCH),
        ("teller", schemes.use_codes, TOO_MUCH),
        ("teller", schemes.borrow, IN_ANOTHERS_NAME),
    ],
)
def test_the_ways_around_the_former_rules_are_found(team, scheme, finding):
    names = team.split("+")
    history = Collusion(0, names, RichSacco(form=2), read_stakes(RichSacco().found(), names))
    with pytest.raises(Finding, match=finding):
        history.run(months=24, schemes=(scheme,))


@pytest.mark.slow
def test_the_table_of_a_coop_with_the_former_rules_is_true():
    history = Collusion(0, ["teller"], RichSacco(form=2))
    history.run(months=3)
    history.try_every_method()
    assert history.largest == add_up(history.stakes)
