"""Calibration cases of the contracts that make a co-op: members, shares, treasury, voting and savings.

One hall with five members, an election behind it, a proposal in every state that a method takes, a fund with
payments and a queue of shares. Cases run after it, by the seconds that each names.
"""

from typing import Final

from protocol.codec import Value
from protocol.contracts.ledger.accounts import FROZEN_IN
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.treasury.records import TREASURER
from protocol.contracts.voting.ballots import compute_commitment
from protocol.types import Address
from tests.bench.bank_gas_cases import credit_cases, found_credit, found_security, security_cases
from tests.bench.gas_cases import Case, by, gov, index_by_method
from tests.bench.lending_gas_cases import found_lending, lending_cases
from tests.protocol.calls import auth, ledger, members, result_of, savings, shares, treasury, voting
from tests.protocol.contracts.coop_world import BOARD1, BOARD2, DAY, HASH, REGISTRAR, attest, tag_of
from tests.protocol.contracts.savings_world import product
from tests.protocol.contracts.test_elections import Assembly, election, held, rank, stand
from tests.protocol.contracts.test_shares import create
from tests.protocol.contracts.voting_world import PEOPLE, SECRET, propose, set_policy, vote
from tests.protocol.contracts.voting_world import make_auditor as program
from tests.protocol.ledger_world import ALICE, BOB, CAROL, COOP, FIRST_RELEASE, NONE, STRANGER, person

DAN, EVE = PEOPLE[3:]
FAY, GIL, HAL, IDA, JIM = (person(name) for name in ("fay", "gil", "hal", "ida", "jim"))
T1, T2, T3 = (person(f"gas treasurer {n}") for n in (1, 2, 3))
YEAR: Final = 2026
ORDINARY, SPONSORED, SEALED, HEARD = 2, 3, 4, 5
ELECTION, PASSED, OPEN, DRAFT, BALLOT, OFFICE = 1, 2, 3, 4, 5, 6
"""Proposals of the hall, in the order in which they are made."""


def make_coop_world(hall: Assembly | None = None) -> Assembly:
    """Found the hall in which every case succeeds, in a new world unless one is given."""
    hall = Assembly(versions=FIRST_RELEASE) if hall is None else hall
    _found_members(hall)
    _found_shares(hall)
    _found_treasury(hall)
    _found_votes(hall)
    _found_savings(hall)
    found_security(hall)
    found_credit(hall)
    found_lending(hall)
    return hall


def _found_members(hall: Assembly) -> None:
    """Fay has applied, Gil could be admitted, Hal is reported dead, Ida is suspended, Jim will be heard."""
    for who in (HAL, IDA, JIM):
        hall.numbers[who] = hall.join(who)
    hall.gov(members.set_rules(COOP, entry_fee=10, shares=0, kyc_level=1, probation_days=0, by_itself=False))
    for who in (FAY, GIL):
        (number,) = hall.do(REGISTRAR, members.apply(kind=1, account=who, kyc_commit=HASH, referrer=None))
        hall.ok(hall.cash_in(who, 1_000))
        if who is GIL:
            hall.do(REGISTRAR, attest(number, tag_of(who)))
            hall.do(who, members.pay_fee(who))
        hall.numbers[who] = int(str(number))
    hall.do(REGISTRAR, members.report_death(hall.numbers[HAL], HASH))
    hall.do(
        BOARD1, members.suspend(hall.numbers[IDA], HASH), members.announce_expulsion(hall.numbers[JIM], HASH)
    )
    hall.gov(
        members.define_role(
            "slow",
            "board",
            "board",
            delay_seconds=1_000,
            term_seconds_max=0,
            holders_max=5,
            members_only=False,
        )
    )


def _found_shares(hall: Assembly) -> None:
    """Alice can buy, Bob waits to redeem, Carol is owed what could not be credited, Fay has paid in."""
    hall.gov(create(minimum=0))
    for who in (ALICE, BOB, CAROL, FAY):
        hall.do(who, shares.buy(who, class_=1, shares=4))
    free: Value = (0, CAROL.address, Chart.FREE_BALANCE, COOP, 0)
    hall.gov(ledger.freeze(free, FROZEN_IN))
    hall.do(CAROL, shares.request(CAROL, class_=1, shares=2))
    hall.do(BOARD1, shares.redeem(class_=1, items=5))
    hall.gov(ledger.unfreeze(free, FROZEN_IN))
    hall.do(BOB, shares.request(BOB, class_=1, shares=2))


def _found_treasury(hall: Assembly) -> None:
    """Two funds, a line, payment 1 requested and 2 approved with a delay, a stream."""
    for who in (T1, T2, T3):
        hall.gov(auth.open(who), auth.grant_role(who, TREASURER))
    hall.do(
        BOARD1,
        treasury.create_fund("House", "Repairs", COOP, restricted=False),
        treasury.create_fund("School", purpose="", asset=COOP, restricted=False),
    )
    hall.do(EVE, treasury.contribute(EVE, fund=1, amount=900))
    hall.do(
        BOARD1,
        treasury.allot(fund=1, name="Roof", amount=800, year=YEAR, carry=False, owner="", deficit=False),
    )
    hall.gov(treasury.set_tiers(COOP, first=100, second=300, delay_seconds=2 * DAY))
    for amount in (50, 400):
        hall.do(DAN, treasury.request(line=1, payee=BOB, amount=amount, document=HASH))
    for who in (T1, T2, T3):
        hall.do(who, treasury.approve(payment=2))
    start = int(hall.time) + 5
    hall.do(
        BOARD1,
        treasury.open_stream(
            line=1, payee=BOB, rate_numerator=1, rate_denominator=100, from_time=start, until=start + 10_000
        ),
    )


def _found_votes(hall: Assembly) -> None:
    """An election that is over, and a proposal in each state that a method takes."""
    assert held(hall, 2, dict.fromkeys(PEOPLE, (1, 2))) == ELECTION
    hall.do(CAROL, members.revoke_role(CAROL, "auditor"))
    hall.gov(
        set_policy(ORDINARY, veto_role="board"),
        set_policy(SPONSORED, sponsors=1),
        set_policy(SEALED, sealed=True, quiet=200),
        set_policy(HEARD, notice=50, discussion=100),
    )
    hall.gov(voting.set_retention(ORDINARY, retention_bp=5_000))
    assert hall.propose(BOB, program(), ORDINARY) == PASSED
    hall.vote(PASSED, *[(who, 1) for who in PEOPLE[1:]], (ALICE, 2))
    hall.run(seconds=1_000)
    assert hall.propose(ALICE, program(EVE), ORDINARY) == OPEN
    hall.vote(OPEN, *[(who, 1) for who in (BOB, CAROL, DAN)])
    assert hall.propose(DAN, program(DAN), SPONSORED) == DRAFT
    assert hall.propose(CAROL, program(CAROL), SEALED) == BALLOT
    sealed = compute_commitment(hall.rules.genesis_hash, BALLOT, hall.numbers[BOB], 1, SECRET)
    hall.do(BOB, voting.commit(BOB, BALLOT, sealed))
    hall.do(BOB, voting.delegate(BOB, ORDINARY, CAROL))
    assert hall.call(2) == OFFICE
    for who in PEOPLE[1:]:
        hall.do(who, stand(who, OFFICE))


def _found_savings(hall: Assembly) -> None:
    """Carol saves on demand (account 1), with notice (2) and for a term (3)."""
    hall.gov(
        product((10_000, 20_000, 30_000), floors=(0, 50, 80), reserve_bp=100),
        product(kind=2, notice_days=1),
        product(kind=3, term_days=30, break_bp=5_000),
    )
    for number in (1, 2, 3):
        hall.do(CAROL, savings.open(CAROL, number, amount=100))


def _savings_cases() -> list[Case]:
    return [
        gov(product()),
        gov(savings.set_rates(product=1, rates=(0, 5, 6, 7))),
        by(CAROL, savings.open(CAROL, product=1, amount=10)),
        by(CAROL, savings.deposit(CAROL, account=1, amount=10), after=DAY),
        by(CAROL, savings.withdraw(CAROL, account=1, amount=10), after=DAY),
        by(CAROL, savings.give_notice(CAROL, account=2, amount=10)),
        by(CAROL, savings.end_term(CAROL, account=3), after=DAY),
        by(CAROL, savings.close(CAROL, account=1), after=DAY),
        by(CAROL, savings.queue_exit(CAROL, account=1, amount=10)),
        Case((savings.run_day(product=1, actor=NONE),), (), "sched:savings", DAY),
        Case((savings.credit_some(product=1, after=0, actor=NONE),), (), "sched:savings", 40 * DAY),
    ]


def _members_cases(hall: Assembly) -> list[Case]:
    number = hall.numbers
    fresh: Value = members.apply(kind=1, account=STRANGER, kyc_commit=HASH, referrer=None)
    suspend: Value = members.suspend(number[BOB], HASH)
    death: Value = members.report_death(number[BOB], HASH)
    leave: Value = members.exit(DAN)
    slow: Value = members.grant_role(EVE, "slow", term_seconds=0)
    return [
        gov(members.set_rules(COOP, entry_fee=10, shares=0, kyc_level=1, probation_days=0, by_itself=True)),
        by(REGISTRAR, fresh),
        by(REGISTRAR, attest(number[FAY], tag_of(FAY))),
        by(ALICE, members.update_kyc(ALICE, HASH)),
        by(FAY, members.pay_fee(FAY)),
        by(BOARD1, members.admit(number[GIL])),
        by(BOARD1, members.decline(number[GIL])),
        by(BOARD1, suspend),
        by(BOARD2, members.confirm_suspension(number[IDA], HASH)),
        by(BOARD2, members.lift_suspension(number[IDA])),
        by(BOARD1, members.announce_expulsion(number[BOB], HASH)),
        Case((members.expel(number[JIM]),), (), "gov", 15 * DAY),
        by(DAN, leave),
        by(DAN, leave, members.leave(number[DAN])),
        by(REGISTRAR, death),
        Case((death, members.refute_death(BOB, actor=1)), (REGISTRAR.address, BOB.address)),
        by(BOARD1, members.open_estate(number[HAL], EVE, HASH), after=31 * DAY),
        gov(
            members.define_role(
                "clerk",
                "board",
                guardian="",
                delay_seconds=0,
                term_seconds_max=0,
                holders_max=5,
                members_only=False,
            )
        ),
        by(BOARD1, slow),
        by(BOARD1, slow, members.cancel_role(EVE, "slow")),
        by(BOB, members.revoke_role(BOB, "auditor")),
        by(ALICE, members.settle(), after=61 * DAY),
        gov(members.delay_role("slow", seconds=3_600)),
    ]


def _shares_cases(hall: Assembly) -> list[Case]:

    part = shares.pay_instalment(EVE, class_=1, amount=30)
    pledge = shares.pledge(ALICE, class_=1, shares=2, keeper=BOB)
    keeper: tuple[Address, ...] = (ALICE.address, BOB.address)
    free = shares.release_pledge(BOB, hall.numbers[ALICE], class_=1, shares=2, actor=1)
    return [
        gov(create()),
        gov(
            shares.set_terms(
                class_=1,
                minimum=1,
                maximum=30,
                redeem_after_days=0,
                yearly_cap_bp=10_000,
                solvency_bp=0,
                dividend_cap_ppm=60_000,
            )
        ),
        by(ALICE, shares.buy(ALICE, class_=1, shares=2)),
        by(EVE, part),
        by(EVE, part, shares.return_instalment(EVE, class_=1)),
        by(ALICE, pledge),
        Case((pledge, free), keeper),
        by(ALICE, shares.request(ALICE, class_=1, shares=2)),
        by(BOB, shares.cancel_request(BOB, class_=1, request=2)),
        by(ALICE, shares.redeem(class_=1, items=5)),
        by(FAY, shares.refund(FAY, class_=1)),
        by(CAROL, shares.claim(CAROL, COOP)),
        Case((shares.redeem_daily(class_=1, actor=NONE),), (), "sched:shares"),
        gov(shares.redeem_all(hall.numbers[ALICE])),
    ]


def _treasury_cases() -> list[Case]:
    start = 1 << 31
    return [
        by(BOARD1, treasury.create_fund("Seeds", purpose="", asset=COOP, restricted=False)),
        by(BOARD1, treasury.appropriate(fund=2, amount=5, deficit=False)),
        by(ALICE, treasury.contribute(ALICE, fund=1, amount=10)),
        by(BOARD1, treasury.transfer(source=1, target=2, amount=10)),
        by(
            BOARD1,
            treasury.allot(fund=1, name="Door", amount=50, year=YEAR, carry=False, owner="", deficit=False),
        ),
        by(BOARD1, treasury.change_line(line=1, amount=850, deficit=False)),
        gov(treasury.set_tiers(COOP, first=100, second=400, delay_seconds=DAY)),
        by(ALICE, treasury.request(line=1, payee=BOB, amount=5, document=HASH)),
        by(T1, treasury.approve(payment=1)),
        by(T1, treasury.reject(payment=1)),
        by(ALICE, treasury.pay(payment=2), after=3 * DAY),
        by(
            BOARD1,
            treasury.open_stream(
                line=1,
                payee=BOB,
                rate_numerator=1,
                rate_denominator=100,
                from_time=start,
                until=start + 5_000,
            ),
        ),
        by(ALICE, treasury.claim_stream(stream=1), after=500),
        by(BOARD1, treasury.stop_stream(stream=1), after=500),
        by(BOARD1, treasury.close_year(COOP, YEAR), after=366 * DAY),
        Case((treasury.pay_due(payment=2, actor=NONE),), (), "sched:treasury", 3 * DAY),
        by(ALICE, treasury.lapse(line=1), after=366 * DAY),
    ]


def _voting_cases(hall: Assembly) -> list[Case]:
    call = election(2)
    new = result_of(0)
    terms: Value = (ALICE.address, ORDINARY, "what first", HASH, (0, "roof", "well"), 100)
    ask: Value = voting.call_priorities(*terms)
    wishes: Value = (0, (0, 0, 50), (0, 1, 50))
    heard = int(hall.time) + 80
    return [
        gov(set_policy(6)),
        by(ALICE, propose(ALICE, program(ALICE, "clerk"), ORDINARY)),
        by(ALICE, voting.call_hearing(ALICE, HEARD, "a recall", HASH, program(ALICE, "clerk"), heard)),
        by(ALICE, voting.sponsor(ALICE, DRAFT)),
        by(DAN, voting.withdraw(DAN, DRAFT)),
        by(ALICE, vote(ALICE, OPEN, 1)),
        by(CAROL, voting.commit(CAROL, BALLOT, HASH)),
        by(ALICE, voting.close(OPEN), after=1_000),
        by(BOB, voting.reveal(BOB, BALLOT, choice=1, salt=SECRET), after=1_000),
        by(ALICE, voting.execute(PASSED), after=200),
        by(BOARD1, voting.veto(BOARD1, PASSED)),
        by(ALICE, voting.delegate(ALICE, ORDINARY, CAROL)),
        by(BOB, voting.undelegate(BOB, ORDINARY)),
        by(ALICE, call),
        by(ALICE, call, voting.stand(ALICE, new)),
        by(BOB, voting.stand_down(BOB, OFFICE)),
        by(ALICE, rank(ALICE, OFFICE, 1, 2), after=100),
        by(ALICE, voting.countback(ELECTION, candidate=2)),
        gov(voting.set_retention(ORDINARY, retention_bp=1_000)),
        gov(voting.set_calendar(weekdays=(0, 5, 6), holidays=(0, 21_000, 21_001))),
        by(ALICE, voting.leave(ALICE, PASSED)),
        by(ALICE, ask),
        by(ALICE, ask, voting.spread(ALICE, new, wishes)),
    ]


def make_coop_cases(hall: Assembly) -> dict[tuple[int, int], Case]:
    """Return the case of each (contract, method)."""
    return index_by_method(
        *_members_cases(hall),
        *_shares_cases(hall),
        *_treasury_cases(),
        *_voting_cases(hall),
        *_savings_cases(),
        *security_cases(hall),
        *credit_cases(hall),
        *lending_cases(hall),
    )
