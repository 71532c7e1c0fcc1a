"""members 3: who becomes dormant and when, what counts as activity, and how an account is reactivated."""

from dataclasses import replace

import pytest

from node.wallet.activation import Claim, letter_policy
from protocol.contracts import deferrals
from protocol.contracts.activity import ACTIVITY, find_activity
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.members import contract as members_contract
from protocol.contracts.members import dormancy as rules
from protocol.contracts.members.dormancy import (
    REVIEW_GAS,
    REVIEW_GAS_MAX,
    RUN_REVIEWS_MAX,
    DormancyError,
    DormancyNotice,
)
from protocol.contracts.members.watching import DORMANT_MONTHS_MAX, DORMANT_MONTHS_MIN, NOTICE_DAYS
from protocol.contracts.multisig.records import PendingState
from protocol.contracts.open_book import OpeningError
from protocol.contracts.periods import Unit
from protocol.contracts.voting.errors import VotingError
from protocol.errors import Code, Rejected
from protocol.money import add_months, compute_day, days_from_date
from protocol.params import JOB_GAS_MAX
from protocol.transition import next_due_time
from protocol.vm.program import NO_ACTOR
from protocol.vm.view import View
from tests.bench.gas_cases import Case, by, by_both, gov, keep_gas_case, prepare, run_case
from tests.protocol.calls import members
from tests.protocol.contracts.controls.jobs import lend
from tests.protocol.contracts.dormancy_world import (
    DORMANT_DAY,
    LETTER,
    NIA,
    NOTICE_DAY,
    Unpeopled,
    after_deposits,
    all_dormant,
    at_counter,
    deposit,
    dormancy,
    imported,
    wait_until,
)
from tests.protocol.contracts.opening_world import IN_2012, SENDER, Newcomer, OldBook, member
from tests.protocol.contracts.test_deferrals import DEFECTS, name_deferred
from tests.protocol.contracts.test_job_recovery import adopt, order
from tests.protocol.founded import DAY, DOC, c, staffed
from tests.protocol.ledger_world import ALICE, person

AWAKE, NOTICED, DORMANT = (False, None), (False, DORMANT_DAY), (True, DORMANT_DAY)


def pay(coop, payer):
    return c("assets.transfer", payer, coop.members[0], 1, 1, None)


def refusal(coop, tx):
    with pytest.raises(Rejected) as raised:
        coop.run(tx)
    return raised.value.code


def run_next_job(coop):
    """Make the block in which the next job is due; returns what that block did."""
    return coop.run(seconds=max(1, next_due_time(coop.state) - coop.time_ms // 1_000))


def test_a_last_deposit_on_10_march_brings_a_notice_on_8_february_and_dormancy_on_10_march():
    coop = after_deposits()
    who = coop.members[7]
    wait_until(coop, NOTICE_DAY, seconds=-2)
    assert dormancy(coop, who) == AWAKE
    done = run_next_job(coop)
    notice = (DormancyNotice.TYPE.id, (coop.number[who], DORMANT_DAY))
    assert notice in [(one.event, one.fields) for one in done.job_receipts[0].events]
    assert coop.today == NOTICE_DAY and who.address in done.job_touched[0]
    wait_until(coop, DORMANT_DAY, seconds=-2)
    assert dormancy(coop, who) == NOTICED
    coop.wait(2)
    assert dormancy(coop, who) == DORMANT


def test_a_signature_or_a_cash_deposit_voids_the_notice_and_starts_a_new_period():
    coop = after_deposits()
    signs, pays_in, fails, countersigns, idle = coop.members[5:]
    wait_until(coop, NOTICE_DAY + 3)
    coop.do(signs, pay(coop, signs))
    deposit(coop, pays_in)
    assert coop.send(fails, c("assets.transfer", fails, signs, 1, 1 << 50, None)).code == Code.FUNDS
    coop.do(signs, pay(coop, signs), beside=(countersigns,))
    coop.ok(at_counter(coop, pay(coop, NIA), payer=coop.till))
    active = (signs, pays_in, fails, countersigns, NIA)
    wait_until(coop, DORMANT_DAY)
    assert {dormancy(coop, one) for one in active} == {AWAKE} and dormancy(coop, idle) == DORMANT
    later = add_months(NOTICE_DAY + 3, 12)
    wait_until(coop, later)
    assert {dormancy(coop, one) for one in active} == {(True, later)}


def test_interest_a_standing_order_and_money_from_others_are_no_activity_and_all_go_on():
    coop = after_deposits()
    who, friend = coop.members[7:9]
    account = coop.do(who, c("savings.open", who, 1, 5 * coop.share))
    order(coop, who, unit=Unit.MONTHS)
    wait_until(coop, DORMANT_DAY - 5)
    coop.do(friend, c("assets.transfer", friend, who, 1, 1, None))
    wait_until(coop, DORMANT_DAY)
    assert dormancy(coop, who) == DORMANT
    saved, free = coop.ask("savings", "account", account).balance, coop.free(who)
    coop.do(friend, c("assets.transfer", friend, who, 1, 3 * coop.share, None))
    coop.wait(25 * DAY)
    assert coop.ask("savings", "account", account).balance > saved
    assert coop.free(who) == pytest.approx(free + 3 - 1) and dormancy(coop, who) == DORMANT


def test_a_signature_in_the_block_of_a_standing_order_counts():
    coop = after_deposits()
    who = coop.members[7]
    job = order(coop, who, unit=Unit.MONTHS)
    wait_until(coop, DORMANT_DAY)
    coop.wait(coop.ask("sched", "job", job).due - coop.time)
    assert coop.run(coop.tx(pay(coop, who), actors=(who,))).job_receipts
    assert dormancy(coop, who) == AWAKE


def test_a_sponsored_transaction_is_activity_of_its_signer_and_not_of_its_sponsor():
    coop = after_deposits()
    who, sponsor = coop.members[7:9]
    coop.do(sponsor, c("grants.create", sponsor, who, (), (), (), None, 0, (Unit.DAYS, 1, 0), 1_000_000))
    wait_until(coop, DORMANT_DAY)
    coop.ok(coop.tx(pay(coop, who), actors=(who,), payer=sponsor.address))
    assert (dormancy(coop, who), dormancy(coop, sponsor)) == (AWAKE, DORMANT)


def test_the_loan_of_a_dormant_member_is_still_collected():
    coop = staffed()
    borrower = coop.members[20]
    account = coop.do(borrower, c("savings.open", borrower, 1, 5 * coop.share))
    coop.pass_bylaw(c("members.set_dormancy", 3, False))
    coop.wait(120 * DAY)
    lend(coop, borrower)
    coop.do(
        borrower, c("assets.transfer", borrower, coop.till, 1, round(coop.free(borrower) * coop.share), None)
    )
    coop.wait(95 * DAY)
    assert dormancy(coop, borrower)[0]
    saved = coop.ask("savings", "account", account).balance
    coop.wait(40 * DAY)
    assert dormancy(coop, borrower)[0] and coop.ask("savings", "account", account).balance < saved


def test_a_transfer_reads_and_writes_no_record_of_activity(monkeypatch):
    coop, read = all_dormant(), []
    who = coop.members[7]
    payment = coop.tx(pay(coop, who), actors=(who,))
    get = View.get
    monkeypatch.setattr(View, "get", lambda view, key: read.append(key) or get(view, key))
    done = coop.run(payment)
    assert read and not [key for key in (*read, *done.writes) if key.startswith(ACTIVITY.prefix)]
    assert dormancy(coop, who) == AWAKE, "the member's own device reactivates the account at once"


def test_a_member_reactivates_the_account_with_a_call_that_does_nothing_else_and_no_grantee_can():
    coop = after_deposits()
    who, friend = coop.members[7:9]
    terms = ((members.stay_active.key,), (), (), None, 0, (Unit.DAYS, 1, 0), 0)
    grant = coop.do(who, c("grants.create", who, friend, *terms))
    wait_until(coop, DORMANT_DAY)
    assert coop.send(friend, members.stay_active(who, actor=(0, grant))).code == Code.POLICY_UNMET
    assert dormancy(coop, who) == DORMANT
    keep_gas_case(coop, by(who, members.stay_active(who)))
    coop.do(who, members.stay_active(who))
    assert dormancy(coop, who) == AWAKE


def test_deposits_write_the_record_once_a_day():
    coop = after_deposits()
    who = coop.members[7]
    coop.wait(DAY)

    def writes():
        call = c("assets.cash_in", coop.till, who, 1, 1, coop.ref())
        return ACTIVITY.key(who.address) in coop.run(coop.tx(call, actors=(coop.till,))).writes

    assert (writes(), writes()) == (True, False)


# --- at the counter


def test_a_letter_signs_for_a_dormant_account_only_after_a_second_officer_has_agreed():
    coop = all_dormant()
    reactivate = c("members.reactivate", NIA)
    assert refusal(coop, at_counter(coop, pay(coop, NIA))) == Code.DORMANT
    assert coop.send(coop.till, reactivate).code == ControlsError.SIGNATURES
    request, code = coop.file(coop.till, (), reactivate)
    assert code == ControlsError.SIGNATURES and dormancy(coop, NIA) == DORMANT
    assert coop.approve(coop.registrar, request).code == 0
    assert dormancy(coop, NIA) == AWAKE
    coop.ok(at_counter(coop, pay(coop, NIA)))
    assert coop.send(coop.till, reactivate).code == DormancyError.NOT_DORMANT


def test_a_device_reactivates_an_account_whose_letter_is_still_valid_also_beside_a_teller():
    coop, phone = after_deposits(), person("phone")
    coop.ok(at_counter(coop, Claim(NIA.address, LETTER.key, phone.key, keeps_letter=True).make_call(0)))
    wait_until(coop, DORMANT_DAY)
    by_letter = at_counter(coop, pay(coop, NIA))
    assert refusal(coop, by_letter) == Code.DORMANT
    own = by_letter.tx.actors.index(NIA.address)
    coop.ok(coop.sign(by_letter.tx, *sorted([(own, phone.key), (1 - own, coop.till.key)])))
    assert dormancy(coop, NIA) == AWAKE


def test_a_teller_who_knows_the_activation_code_can_do_nothing_with_a_dormant_account():
    coop, puppet = all_dormant(), person("puppet")
    till, before = coop.till, coop.free(NIA)
    deposit(coop, NIA)
    assert dormancy(coop, NIA) == DORMANT, "cash comes in, but a teller could have paid it"
    steal = c("assets.transfer", NIA, till, 1, coop.share, None)
    attempts = (
        steal,
        c("assets.cash_out", NIA, till, 1, coop.share, b"out"),
        c("auth.rotate", NIA, puppet.key),
        c("assets.transfer", NIA, till, 1, 1 << 50, None),  # it would fail, and still be a signature
    )
    for payer in (NIA, till):
        assert {refusal(coop, at_counter(coop, call, payer=payer)) for call in attempts} == {Code.DORMANT}
    for key in (LETTER, puppet):
        deposit(coop, key)  # which opens an account for the key
    reactivate = c("members.reactivate", NIA)
    assert coop.send(till, reactivate, beside=(LETTER, puppet)).code == ControlsError.SIGNATURES
    assert coop.send(coop.registrar, reactivate).code == Code.ROLE
    assert dormancy(coop, NIA) == DORMANT and coop.free(NIA) == before + 1


@pytest.mark.parametrize("is_dormant", [False, True])
def test_a_pending_program_of_letter_and_teller_runs_only_while_the_account_is_not_dormant(is_dormant):
    coop = after_deposits()
    wait_until(coop, DORMANT_DAY if is_dormant else DORMANT_DAY - 1)
    deposit(coop, LETTER)
    coop.do(coop.till, c("multisig.reveal", NIA, letter_policy(LETTER.key)))
    raw = coop.stored(c("assets.transfer", NIA, coop.till, 1, coop.share, None))
    number, *_ = coop.do(LETTER, c("multisig.propose", LETTER, NIA, raw, coop.time + DAY))
    digest = coop.ask("multisig", "pending", number).hash
    state, _ = coop.do(coop.till, c("multisig.approve", coop.till, number, digest))
    assert (state, dormancy(coop, NIA)) == (
        (PendingState.OPEN, DORMANT) if is_dormant else (PendingState.EXECUTED, AWAKE)
    )


def test_a_registrar_does_not_wake_a_former_member_by_filing_an_application():
    coop = imported(8, 0)
    who = coop.members[7]
    coop.do(who, c("members.exit", who))
    coop.wait(367 * DAY)
    coop.do(coop.registrar, c("members.leave", 8))
    coop.wait(367 * DAY)
    assert find_activity(View(coop.state), who.address).review_day == 0, "a former member costs nothing"
    coop.do(coop.registrar, c("members.apply", 1, who, DOC, None))
    assert dormancy(coop, who)[0]


def test_applicants_and_the_deceased_get_no_notice():
    coop, applicant = after_deposits(), person("applicant")
    coop.do(coop.registrar, c("members.apply", 1, applicant, DOC, None))
    coop.checked(coop.registrar, c("members.report_death", coop.number[NIA], DOC))
    wait_until(coop, DORMANT_DAY + 60)
    assert dormancy(coop, applicant) == dormancy(coop, NIA) == AWAKE


# --- the rule


def try_rule(coop, months, is_out_of_quorum=False):
    """Return the code with which a vote's call of `set_dormancy` would end."""
    case = replace(gov(members.set_dormancy(months, is_out_of_quorum)), contracts=coop.running)
    return run_case(*prepare(case, coop))[0].code


def test_a_chain_that_adopts_the_rule_counts_inactivity_from_that_day():
    coop = after_deposits(form=1)
    coop.wait(3 * 365 * DAY)
    adopt(coop, members_contract.VERSION_3)
    coop.wait(400 * DAY)
    assert dormancy(coop, NIA) == AWAKE, "it is off until the co-op sets it"
    assert try_rule(coop, 12, is_out_of_quorum=True) == Code.NOT_YET, "voting 2 knows no such quorum"
    coop.pass_bylaw(c("members.set_dormancy", 12, False))
    began = ACTIVITY.peek(View(coop.state), ACTIVITY.key(NIA.address)).watched_from
    assert coop.today - 48 < began <= coop.today
    wait_until(coop, add_months(began, 12) - 31)
    assert dormancy(coop, NIA) == AWAKE
    coop.wait(31 * DAY)
    assert dormancy(coop, NIA) == (True, add_months(began, 12))


def test_the_period_has_limits():
    coop = after_deposits()
    keep_gas_case(coop, gov(members.set_dormancy(DORMANT_MONTHS_MAX, True)))
    assert try_rule(coop, DORMANT_MONTHS_MIN) == try_rule(coop, 0) == 0
    assert try_rule(coop, DORMANT_MONTHS_MIN - 1) == try_rule(coop, 0, True) == DormancyError.DORMANCY_RULE
    with pytest.raises(Rejected):
        try_rule(coop, DORMANT_MONTHS_MAX + 1)


def test_only_a_bylaw_sets_the_rule():
    coop = after_deposits()
    who, call = coop.members[7], c("members.set_dormancy", 3, False)
    assert coop.by_founders(call) == Code.ROLE
    raw = coop.stored(members.set_dormancy(3, False))
    ordinary = c("voting.propose", who, coop.types["ordinary"], "A title", DOC, raw)
    assert coop.send(who, ordinary).code == VotingError.NOT_ALLOWED


def test_a_shorter_period_still_gives_30_days_of_notice():
    coop = after_deposits()
    coop.pass_bylaw(c("members.set_dormancy", 3, False))
    row = find_activity(View(coop.state), NIA.address)
    noticed = compute_day(row.noticed_at, coop.genesis.utc_offset_seconds)
    assert noticed > add_months(days_from_date(2026, 3, 10), 3)
    assert dormancy(coop, NIA)[1] == noticed + NOTICE_DAYS


def test_turning_it_off_ends_all_dormancy_and_the_job():
    coop = all_dormant()
    coop.pass_bylaw(c("members.set_dormancy", 0, False))
    assert dormancy(coop, NIA) == AWAKE
    assert not coop.ask("sched", "by_owner", members_contract.CONTRACT.address, None)
    coop.ok(at_counter(coop, pay(coop, NIA)))


@pytest.mark.parametrize(("kind", "months"), [("sacco", 12), ("mutual", 24), ("village", 0)])
def test_a_new_co_op_has_what_is_usual_for_its_kind(kind, months):
    assert tuple(Unpeopled(kind).ask("members", "dormancy_rule")) == (months, False)


# --- the job


def test_the_job_sleeps_until_a_member_is_due_and_reviews_only_those():
    coop = after_deposits()
    coop.wait(40 * DAY)
    for one in coop.members[3:]:
        coop.do(one, pay(coop, one))
    wait_until(coop, NOTICE_DAY, seconds=-2)
    keep_gas_case(coop, as_job(members.review_dormancy(actor=NO_ACTOR)))
    assert run_next_job(coop).job_receipts[0].results == (4,)
    assert run_next_job(coop).job_receipts[0].results == (7,) and coop.today == NOTICE_DAY + 40


def as_job(call):
    return Case((call,), (), "sched:members", DAY)


def test_many_reviews_continue_in_the_next_block():
    coop = imported(1_000, 230)
    wait_until(coop, add_months(coop.today, 12) - NOTICE_DAYS, seconds=-2)
    runs = list(coop.run(seconds=2).job_receipts)
    while more := coop.run(seconds=0).job_receipts:
        runs += more
    assert [run.results for run in runs] == [(RUN_REVIEWS_MAX,)] * (1_000 // RUN_REVIEWS_MAX)
    assert sum(event.event == DormancyNotice.TYPE.id for run in runs for event in run.events) == 770
    assert RUN_REVIEWS_MAX * (REVIEW_GAS + REVIEW_GAS_MAX + 300) < JOB_GAS_MAX, "even if all of them fail"


@pytest.mark.parametrize(("defect", "code"), DEFECTS)
def test_a_review_that_fails_is_deferred_and_the_others_go_on(monkeypatch, defect, code):
    coop, usual = after_deposits(), rules._review

    def review(ctx, rule, account):
        usual(ctx, rule, account)
        if account == NIA.address:
            defect(ctx)

    wait_until(coop, NOTICE_DAY - 1)
    monkeypatch.setattr(rules, "_review", review)
    coop.wait(2 * DAY)
    assert name_deferred(coop) == [(deferrals.DORMANCY.name, coop.number[NIA], code)]
    assert (dormancy(coop, NIA), dormancy(coop, coop.members[7])) == (AWAKE, NOTICED)
    monkeypatch.undo()
    coop.wait(DAY)
    assert not name_deferred(coop) and dormancy(coop, NIA) == (False, DORMANT_DAY + 2)


def test_an_import_keeps_dormant_members_and_starts_the_period_of_the_others():
    coop = imported(8, 2)
    began = coop.today
    assert [dormancy(coop, one) for one in coop.members[5:]] == [AWAKE, (True, began), (True, began)]
    assert coop.send(coop.registrar, c("members.take_over_dormant", 1, began)).code == Code.ROLE
    keep_gas_case(coop, by_both(coop.till, coop.registrar, members.reactivate(coop.members[7])))
    wait_until(coop, add_months(began, 12))
    assert dormancy(coop, coop.members[5]) == (True, coop.today)


def test_an_import_refuses_a_last_activity_after_the_cut_over():
    world = Newcomer()
    book = OldBook((member(1, ALICE),), (members.take_over_dormant(1, world.day + 1),), totals={})
    world.begin(book)
    world.put(book, 0)
    keep_gas_case(world, as_part(members.take_over_dormant(1, IN_2012, actor=NO_ACTOR)))
    assert world.code(SENDER, book.put(1)) == OpeningError.DAY


def as_part(call):
    return Case((call,), (), "opening")
