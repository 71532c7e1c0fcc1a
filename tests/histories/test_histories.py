"""Years of business break no rule, every method has a move, and a planted bug is found and shrunk.

`scripts/histories` runs many more seeds.
"""

from types import SimpleNamespace
from unittest import mock

import pytest

from protocol.contracts.ledger import legs
from protocol.contracts.lending import collection, repayments
from protocol.contracts.lending.records import LOANS
from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.registry.records import UPGRADES
from protocol.errors import Code
from protocol.vm.context import fail
from protocol.vm.contract import System
from tests.histories import findings
from tests.histories.history import KINDS, History, choose_setup
from tests.histories.moves import ALL_MOVES, INVARIANTS
from tests.histories.moves.lending import default
from tests.histories.moves.savings import find_savings_book
from tests.histories.upgrades import adopt
from tests.histories.world import CONTRACTS, METHODS, Audit, Call, Finding, Send, Setup, Wait, World
from tests.planted_faults import UnplantedFault, planting, replacing
from tests.protocol.contracts.loan_coop import borrow, offer_product
from tests.protocol.founded import DAY, FORM

SEEDS = (*range(6), 11)
MOVES = 250
"""The beginning of each history, which keeps all seven near 30 seconds."""
SACCO = Setup("sacco", FORM)


@pytest.mark.parametrize("seed", SEEDS)
def test_years_of_business_break_no_rule(seed):
    report = findings.report_seed(seed, MOVES)
    assert report.findings == {}, f"scripts/histories --only {seed}"
    assert report.days > 180 and report.count_reached(findings.BUILT_IN) > 60


@pytest.mark.slow
def test_a_history_whose_members_adopt_a_version_that_does_not_exist_breaks_no_rule():
    assert findings.report_seed(940_020).findings == {}


def test_the_validator_never_confirms_a_scheduled_version_that_it_lacks():
    history = History(0)
    history._edge_share = history._outage_share = 0
    draw = history.draw_call
    history.draw_call = lambda name, given: draw(name, given | {"version": 65_535})
    module = next(one for one in CONTRACTS.values() if one.id == 1_047)
    for seconds in adopt(history, module.name):
        history.take(Wait(seconds))
    assert history.rows(UPGRADES)[module.id,].upgrade.version == 65_535
    history.take(Wait(30 * DAY))
    assert module.name not in history.coop.running.by_name


def test_the_seeds_have_every_kind_and_every_form():
    assert {choose_setup(seed) for seed in SEEDS} == {
        Setup("sacco", 1),
        Setup("village", 2),
        *[Setup(kind, FORM) for kind in KINDS],
    }


def is_only_a_job(name):
    _, method = METHODS[name]
    return all(isinstance(one, System) and one.name.startswith("sched:") for one in method.capabilities)


def test_every_built_in_method_has_a_move_or_a_reason():
    called = {name for moves in ALL_MOVES for name in moves.methods}
    left_out = {name for moves in ALL_MOVES for name, reason in moves.left_out.items() if reason}
    missing = [
        name for name in findings.BUILT_IN if name not in called | left_out and not is_only_a_job(name)
    ]
    assert missing == [], "add a move or `moves.leave_out` to the contract's file in tests/histories/moves/"
    assert called | left_out <= METHODS.keys() and not called & left_out


def test_a_seed_gives_one_history_and_its_steps_give_the_same_state():
    (first, _), (again, _), (other, _) = (findings.run_seed(seed, 40) for seed in (0, 0, 6))
    assert first.steps == again.steps != other.steps
    world = World(first.setup, INVARIANTS)
    for step in first.steps:
        world.take(step)
    assert world.coop.state.items() == first.coop.state.items()


def test_an_early_instalment_that_became_a_prepayment_would_be_found(monkeypatch):
    def pay_early():
        world = World(SACCO, INVARIANTS)
        coop = world.coop
        coop.product, coop.borrower = offer_product(coop), coop.members[20]
        loan = borrow(coop, 12_000_00)
        world.take(Wait(20 * DAY))
        assert world.take(
            Send(coop.borrower, Call("lending.repay", (coop.borrower.address, loan, 1_120_00)))
        ).is_ok

    pay_early()
    monkeypatch.setattr(repayments, "LendingRules", SimpleNamespace(of=lambda _: LendingRules.at(2)))
    with pytest.raises(Finding, match="paying earlier costs a member more"):
        pay_early()


def test_a_bug_in_the_books_is_found_and_shrunk(monkeypatch):
    world, honest = World(SACCO, INVARIANTS), legs.add_totals
    payer, payee = world.coop.members[:2]

    def lose_a_cent(view, debit, credit, pending, posted):
        honest(view, debit, credit, pending, posted - (posted == 77))

    monkeypatch.setattr(legs, "add_totals", lose_a_cent)
    steps = [
        Send(payer, Call("assets.transfer_many", (payer.address, 1, ((payee.address, amount),))))
        for amount in range(73, 81)
    ]
    finding = findings.replay(SACCO, [*steps, Wait(DAY), Audit()])
    assert "_check_sums" in finding
    culprit, audit = findings.shrink(SACCO, [*steps, Wait(DAY), Audit()], finding)
    assert audit == Audit()
    line = findings.format_step(culprit, [payer.address, payee.address])
    assert line == "person0: assets.transfer_many(person0, 1, ((person1, 77)))"


def test_a_guarantor_who_pays_before_the_debtor_is_a_finding(monkeypatch):
    history = History(0)
    history._edge_share = 0
    for _ in range(20):  # a move may come to nothing, as when nobody approves the product
        if not history.rows(LOANS):
            default(history)
    steps = [*history.steps, Wait(33 * DAY)]
    assert findings.replay(history.setup, steps) is None
    monkeypatch.setattr(collection, "take_from_savings", lambda *_: 0)
    assert findings.replay(history.setup, steps) == "a guarantor is charged while the debtor holds money"


@pytest.fixture
def saver():
    """Return a world, and the step by which a member opens savings, which starts their daily job."""
    world = World(SACCO, INVARIANTS)
    member = world.coop.members[0]
    return world, Send(member, Call("savings.open", (member.address, find_savings_book(world), 50_000)))


def get_running(world, name):
    contract, method = METHODS[name]
    _, running = world.coop.running.methods[contract.id, method.id]
    return running


@pytest.mark.parametrize("name", ["savings.open", "savings.run_day"])
def test_a_contained_fault_is_a_finding(saver, name):
    world, step = saver
    assert findings.replay(SACCO, [step, Wait(40 * DAY), Audit()]) is None
    with planting(get_running(world, name)):
        assert findings.replay(SACCO, [step, Wait(40 * DAY)]).startswith("Planted in ")


def test_a_fault_that_nobody_planted_is_reported_with_its_seed_and_does_not_end_the_run(saver):
    world, step = saver
    with planting(get_running(world, "savings.run_day"), ZeroDivisionError):
        assert findings.replay(SACCO, [step, Wait(40 * DAY)]).startswith("ZeroDivisionError in raising ")
    with mock.patch.object(History, "run", side_effect=UnplantedFault):
        assert list(findings.report_seed(7).findings) == [7]


def test_a_quarantined_contract_job_is_a_finding(saver):
    world, step = saver
    with replacing(get_running(world, "savings.run_day"), lambda *_: fail(Code.LIMIT, "planted")):
        found = findings.replay(SACCO, [step, Wait(40 * DAY)])
    assert found == "the job savings.run_day is quarantined by planted"
