"""Opening books: who begins one, how its parts run, what it leaves, and when it is not finished."""

from dataclasses import replace

import pytest

from protocol.builtins import LATEST
from protocol.codec import Value
from protocol.contracts import auth as auth_contract
from protocol.contracts import opening
from protocol.contracts.assets.errors import AssetsError
from protocol.contracts.assets.take_over import take_over_balance, take_over_cash
from protocol.contracts.ledger.accounts import ACCOUNT
from protocol.contracts.lending.old_schedule import DUE_DAYS_MAX
from protocol.contracts.lending.take_over import take_over_lien
from protocol.contracts.members.errors import MembersError
from protocol.contracts.members.records import MemberStatus
from protocol.contracts.members.take_over import take_office
from protocol.contracts.open_book import OPENING, OpeningError, Reserved, Span
from protocol.contracts.opening import CUT_OVER_DAYS_MAX, NUMBERS_AHEAD_MAX, OPEN_DAYS_MAX, BookState
from protocol.contracts.policies import LeafTag, compute_address
from protocol.contracts.savings.records import ACCOUNTS_MAX
from protocol.contracts.security.take_over import OldGuarantee
from protocol.contracts.shares.take_over import take_over as take_over_shares
from protocol.contracts.treasury.account_names import list_names, take_over_name
from protocol.contracts.treasury.errors import TreasuryError
from protocol.contracts.treasury.take_over import take_over_account, take_over_fund, take_over_line
from protocol.errors import Code, Rejected
from protocol.merkle.proof import list_root, prove_item
from protocol.money import days_from_date
from protocol.types import PublicKey
from protocol.vm.program import NO_ACTOR
from protocol.vm.view import View
from tests.bench.gas_cases import keep_gas_case
from tests.protocol.calls import assets, auth, lending, members, registry, savings, shares, treasury
from tests.protocol.contracts.coop_world import BOARD1, DAY, HASH, REGISTRAR, Coop, attest, check_books
from tests.protocol.contracts.lending_world import check_lending
from tests.protocol.contracts.opening_world import (
    COUNCIL,
    IN_2012,
    RESERVED,
    SENDER,
    Newcomer,
    OldBook,
    balance_with_cash,
    deposit,
    loan,
    member,
)
from tests.protocol.contracts.test_dormancy import as_part
from tests.protocol.contracts.voting_world import YES, make_auditor, propose, set_policy, vote
from tests.protocol.ledger_world import (
    ALICE,
    BOB,
    CAROL,
    COOP,
    STRANGER,
    TILL,
    TILL2,
    Person,
    person,
)

CUT_OVER = days_from_date(2026, 6, 15)
BANK = person("bank")
TOTALS = {
    1010: 400_000, 1020: 30_000, 1110: 70_000, 1120: 900, 1130: 40, 1190: -3_000, 1510: 8_000, 1610: 25,
    2010: -700, 2020: -300_000, 2040: -150, 2060: -1_200, 2110: -4_000, 2120: -50_000,
    3010: -101_500, 3020: -9_000, 3030: -6_000, 3050: -26_415,
    4010: -12_000, 4090: -500, 5010: 2_000, 5020: 3_500,
}  # fmt: skip
GENERAL = [(1510, 1, 20_000), (1510, 2, -12_000)] + [
    (c, 0, TOTALS[c]) for c in (1610, 2110, 2120, 3020, 3050, 4010, 4090, 5010, 5020)
]
LATE_ROWS = [(CUT_OVER - 40, 10_000, 500), (CUT_OVER - 10, 10_000, 400), (CUT_OVER + 20, 20_000, 300)]
PARTS = (
    (member(2, ALICE, tag=HASH), member(14, BOB), member(15, CAROL)),
    (
        take_over_shares.instruction(2, 1, shares=1, instalment=150, since=IN_2012),
        take_over_shares.instruction(14, 1, shares=202, instalment=0, since=IN_2012),
        deposit(1, 2, 200_000, interest=1_200),
        deposit(2, 14, 99_999),
        deposit(3, 15, 1),
        take_over_balance.instruction(CAROL.address, 700),
    ),
    (
        loan(1, 2, LATE_ROWS, receivable=900, penalties=40, guarantees=(OldGuarantee(14, 2, 5_000),)),
        loan(7, 14, [(CUT_OVER + 5, 30_000, 300)], guarantees=(OldGuarantee(2, 1, 9_000),)),
    ),
    (
        take_over_cash.instruction(BANK.address, True, 400_000),
        take_over_cash.instruction(TILL.address, False, 30_000),
        *[take_over_account.instruction(*row) for row in GENERAL],
        take_over_fund.instruction(1, 6_000),
        take_over_line.instruction(1, "Courses", 5_000, spent=1_500, year=2026, carry=False, owner=""),
        take_office.instruction(BOB.address, "auditor", 0),
    ),
)
DEPRECIATION = {1510: -12_000}
BOOK = OldBook(*PARTS, totals=TOTALS, contra=DEPRECIATION)
"""Shares outside the limits of their class, a deposit below the minimum, and two who stand for each other."""


def make_world(**changes: object) -> Newcomer:
    world = Newcomer({"minimum": 100}, CUT_OVER, **changes)
    world.gov(
        assets.set_custodian(BANK, COOP, tolerance=0),
        treasury.create_fund("Education", "Courses", COOP, restricted=False),
        members.define_role("auditor", "board", "", 0, 0, holders_max=1, members_only=True),
    )
    return world


@pytest.fixture
def world() -> Newcomer:
    return make_world()


def state_of(world: Newcomer) -> tuple[int, int]:
    progress = world.read(opening.query_state.question(None))
    return progress.state, progress.done


def fail_part(world: Newcomer, *calls: object) -> tuple[int, str]:
    book = OldBook(calls, totals={})
    world.begin(book)
    receipt = world.failed(world.tx(book.put(0), actors=(SENDER,), gas=2_000_000))
    assert state_of(world) == (BookState.OPEN, 0) and not world.trial_balance()
    return receipt.code, receipt.reason.rule


# --- what a book leaves


def test_the_trial_balance_is_the_old_one_with_the_provisions_that_the_loans_ask_for(world: Newcomer) -> None:
    world.load(BOOK)
    floor = 40_000 * 35 // 100
    assert world.trial_balance() == TOTALS | {1190: -floor, 5030: floor - 3_000, 9010: 14_000, 9011: -14_000}
    assert state_of(world) == (BookState.FINISHED, 4)
    assert world.ask("treasury", "report", COOP).is_balanced
    assert world.ask("assets", "asset", COOP).issued == 430_000
    (line,) = world.ask("treasury", "actuals", 1, 0)
    assert (line.actual, line.left, world.ask("treasury", "fund", 1).allotted) == (1_500, 3_500, 3_500)
    assert auth_contract.has_role(View(world.state), BOB.address, "auditor")
    check_lending(world)


def test_the_year_closes_with_income_and_cost_of_both_halves(world: Newcomer) -> None:
    world.load(BOOK)
    world.ok(world.cash_in(BOB, 30_300))
    world.go_to(CUT_OVER + 5)
    assert world.pay(BOB, 7, 30_300) == 0
    world.go_to(days_from_date(2026, 12, 31))
    world.go_to(days_from_date(2027, 1, 1))
    before = world.trial_balance()
    since = {c: before[c] - TOTALS.get(c, 0) for c in before if c >= 4_000 and c // 1_000 != 9}
    assert since[4010] <= -300 and since[5010] > 10_000
    (result,) = world.do(BOARD1, treasury.close_year(COOP, 2026))
    assert result == 12_000 + 500 - 2_000 - 3_500 - sum(since.values())
    after = world.trial_balance()
    assert after[3050] == TOTALS[3050] - result and not sum(after[c] for c in after if c // 1_000 in (4, 5))


def test_a_member_of_2012_borrows_and_votes_at_once() -> None:
    world = make_world(months_min=120, shares_min=2_500, savings_multiple_bp=30_000, reserve_bp=1_000)
    world.load(BOOK)
    assert world.borrow(BOB, 50_000) == RESERVED.loans.last + 1
    world.gov(set_policy(member_days=3_650))
    (number,) = world.do(ALICE, propose(ALICE, make_auditor(CAROL)))
    world.do(BOB, vote(BOB, number, YES))
    assert world.ask("voting", "proposal", number).electorate == 3
    assert world.join(STRANGER) == RESERVED.members.last + 1
    assert world.do(BOB, savings.open(BOB, 1, 100)) == (RESERVED.accounts.last + 1,)


def test_an_account_acts_with_its_first_policy_and_not_with_half_of_it(world: Newcomer) -> None:
    letter = person("letter")
    policy = (2, ((LeafTag.KEY, letter.key, 1), (LeafTag.ROLE, "registrar", 1)))
    account = Person(PublicKey(b""), compute_address(policy))
    world.load(balance_with_cash(member(1, account), totals={}))

    def claim(*actors: Person) -> None:
        ordered = sorted(actors, key=lambda who: who.address)
        at = ordered.index(account)
        body = replace(world.tx(auth.rotate(account, STRANGER.key, actor=at), actors=actors).tx, payer=at)
        keys = [(n, letter.key if who is account else who.key) for n, who in enumerate(ordered)]
        world.ok(world.sign(body, *keys, reveals=((at, policy),)))

    with pytest.raises(Rejected, match="do not satisfy"):
        claim(account)
    claim(account, REGISTRAR)


def test_members_come_in_with_their_standing(world: Newcomer) -> None:
    standings = (MemberStatus.SUSPENDED, MemberStatus.DECEASED, MemberStatus.EXITED, MemberStatus.ACTIVE)
    people = (ALICE, BOB, CAROL, STRANGER)
    calls = [member(n + 1, people[n], status=status, joined=0) for n, status in enumerate(standings)]
    world.load(balance_with_cash(*calls, take_over_balance.instruction(BOB.address, 9), totals={2010: -9}))
    world.wait(400 * DAY)
    assert tuple(world.member(n).status for n in (1, 2, 3, 4)) == standings
    assert world.ask("members", "eligible_at", world.height) == 1
    assert world.code(BOB, assets.transfer(BOB, ALICE, COOP, 1, None)) == Code.FROZEN
    world.do(BOARD1, members.open_estate(2, ALICE, HASH))


@pytest.mark.parametrize("days_back", [0, 20])
def test_the_result_does_not_depend_on_how_parts_are_spread_over_blocks(days_back: int) -> None:
    found = []
    for blocks in ([[0], [1], [2], [3]], [[0, 1, 2, 3]], [[0], [1, 2], [3]]):
        world = make_world()
        world.go_to(CUT_OVER + days_back)
        world.begin(BOOK, days_back)
        for parts in blocks:
            world.put(BOOK, *parts)
            world.run(seconds=1_000)
        world.finish()
        balances = {key: row.debit_balance for key, row in ACCOUNT.scan(View(world.state))}
        kept = tuple(contract.id.to_bytes(2, "big") for contract in (savings, lending))
        found.append(
            (balances, {key: row for key, row in world.state.items().items() if key.startswith(kept)})
        )
    assert found[0] == found[1] == found[2]


def test_a_part_is_shown_to_none_of_its_members(world: Newcomer) -> None:
    world.begin(BOOK)
    world.put(BOOK, 0)
    execution = world.run(world.tx(BOOK.put(1), actors=(SENDER,), gas=2_000_000))
    assert execution.receipts[0].code == 0 and execution.touched == ((SENDER.address,),)


# --- what is refused


def test_a_part_runs_once_in_order_and_only_if_it_stands_under_the_root(world: Newcomer) -> None:
    assert world.code(SENDER, BOOK.put(0)) == OpeningError.NO_BOOK
    world.begin(BOOK)
    assert world.code(SENDER, BOOK.put(1)) == OpeningError.NOT_NEXT
    other = OldBook((member(2, STRANGER),), *PARTS[1:], totals=TOTALS)
    assert world.code(SENDER, other.put(0)) == OpeningError.NOT_IN_BOOK
    world.put(BOOK, 0)
    assert world.code(SENDER, BOOK.put(0)) == OpeningError.NOT_NEXT
    assert world.code(SENDER, opening.finish.instruction(1)) == OpeningError.STATE
    world.put(BOOK, 1, 2, 3)
    world.finish()
    assert world.code(SENDER, opening.finish.instruction(1)) == OpeningError.STATE


def test_an_import_names_accounts_and_renames_none(world: Newcomer) -> None:
    world.gov(treasury.name_account(COOP, 5020, 118, "Salaries"))
    book = OldBook([take_over_name.instruction(5020, sub, "Rent") for sub in (0, 118, 119)], totals={})
    world.begin(book)
    keep_gas_case(world, as_part(treasury.take_over_name(5020, 119, "Rent", actor=NO_ACTOR)))
    world.put(book, 0)
    assert list_names(View(world.state), COOP) == {(5020, 118): "Salaries", (5020, 119): "Rent"}


def test_take_over_methods_open_to_parts_alone_and_parts_to_nothing_else(world: Newcomer) -> None:
    dormant = members.take_over_dormant(15, CUT_OVER)
    named = take_over_name.instruction(5020, 118, "Salaries")
    calls = {
        call[:2]: call for part in (*PARTS, (dormant, named, take_over_lien.instruction(1))) for call in part
    }
    assert set(calls) == {key for key, (_, one) in LATEST.methods.items() if OPENING in one.capabilities}
    assert fail_part(world, members.set_rules(COOP, 0, 0, 0, 0, True))[0] == Code.ROLE
    for call in calls.values():
        assert world.code(COUNCIL, call) == world.gov_outcome(call).code == Code.ROLE


def test_the_council_begins_one_book_and_only_before_there_is_a_member(world: Newcomer) -> None:
    begin = BOOK.begin(CUT_OVER, world.time + DAY)
    assert world.code(REGISTRAR, begin) == Code.ROLE
    world.do(COUNCIL, begin)
    assert world.code(COUNCIL, begin) == world.gov_outcome(begin).code == OpeningError.BOOK_OPEN
    world.put(BOOK, 0, 1, 2, 3)
    world.finish()
    branch = balance_with_cash(member(101, STRANGER), deposit(101, 101, 5), totals={2020: -5})
    assert world.gov_outcome(branch.begin(CUT_OVER, world.time + DAY)).code == OpeningError.NUMBER
    branch.reserved = Reserved(Span(101, 101), Span(101, 101), Span())
    assert world.code(COUNCIL, branch.begin(CUT_OVER, world.time + DAY)) == Code.ROLE
    assert world.gov(branch.begin(CUT_OVER, world.time + DAY)) == (2,)
    assert world.code(COUNCIL, opening.stop.instruction(2)) == Code.ROLE
    world.do(ALICE, savings.withdraw(ALICE, 1, 100))
    world.put(branch, 0, number=2)
    world.finish(2)
    assert world.trial_balance()[3990] == 0


@pytest.mark.parametrize(
    ("days_back", "code"),
    [(-1, OpeningError.DAY), (0, 0), (CUT_OVER_DAYS_MAX, 0), (CUT_OVER_DAYS_MAX + 1, OpeningError.DAY)],
)
def test_the_cut_over_is_a_day_of_the_last_month(world: Newcomer, days_back: int, code: int) -> None:
    assert world.code(COUNCIL, BOOK.begin(CUT_OVER - days_back, world.time + DAY)) == code


def test_a_book_is_open_for_a_limited_time_and_reserves_a_limited_range(world: Newcomer) -> None:
    latest = (CUT_OVER + OPEN_DAYS_MAX + 1) * DAY
    for until in (world.time, latest + 1):
        assert world.code(COUNCIL, BOOK.begin(CUT_OVER, until)) == OpeningError.DAY
    for more, code in ((1, OpeningError.NUMBER), (0, 0)):
        wide = Reserved(Span(1, NUMBERS_AHEAD_MAX + more), Span(), Span())
        assert world.code(COUNCIL, OldBook(*PARTS, totals={}, reserved=wide).begin(CUT_OVER, latest)) == code


def test_a_book_has_a_limited_number_of_parts_and_totals(world: Newcomer) -> None:
    def begin(parts: int, classes: int) -> Value:
        totals = tuple(opening.ClassTotal(1_000 + n, 0) for n in range(classes))
        return opening.begin.instruction(root, parts, COOP, CUT_OVER, totals, RESERVED, world.time + DAY)

    leaves = BOOK.parts[:1] * opening.PARTS_MAX
    root, proof = list_root(leaves), prove_item(leaves, 0).path
    assert len(proof) == opening.PROOF_HASHES_MAX
    for call in (
        begin(opening.PARTS_MAX + 1, 0),
        begin(1, opening.TOTALS_MAX + 1),
        opening.put.instruction(1, 0, leaves[0], (*proof, HASH)),
    ):
        with pytest.raises(Rejected, match="TYPE"):
            world.do(COUNCIL, call)
    world.do(COUNCIL, begin(opening.PARTS_MAX, opening.TOTALS_MAX))
    assert world.do(SENDER, opening.put.instruction(1, 0, leaves[0], proof)) == (1,)


def test_a_book_has_one_currency(world: Newcomer) -> None:
    world.gov(assets.create("EUR", "", 2, 2, 1), treasury.create_fund("Other", "", asset=2, restricted=False))
    assert fail_part(world, take_over_fund.instruction(2, 5)) == (Code.ASSET, "opening.asset")


def test_a_chain_needs_all_second_versions_first() -> None:
    for left_out in ("members", "assets", "treasury", "shares", "savings", "lending", "security"):
        world = Coop(versions={left_out: 1})
        assert world.gov_outcome(BOOK.begin(world.time // DAY, world.time + DAY)).code == Code.NOT_YET


@pytest.mark.parametrize(
    "wrong", [{2020: -299_999, 3050: -26_416}, {1410: 1, 3050: -26_416}, {1610: 0, 1410: 25}]
)
def test_one_unit_in_another_class_is_found(wrong: dict[int, int]) -> None:
    world = make_world(versions={"opening": 1})  # Version 1 compares the totals only at the end.
    unbalanced = OldBook(*PARTS, totals=TOTALS | {2020: -299_999})
    assert make_world().code(COUNCIL, unbalanced.begin(CUT_OVER, world.time + DAY)) == OpeningError.TOTALS
    book = OldBook(*PARTS, totals=TOTALS | wrong)
    book.offices = ()
    world.begin(book)
    world.upgrade("opening")  # A book keeps the rules under which it was begun.
    world.put(BOOK, 0, 1, 2, 3)
    receipt = world.failed(world.tx(opening.finish.instruction(1), actors=(SENDER,)))
    assert (receipt.code, receipt.reason.actual) == (OpeningError.TOTALS, min(wrong))


def test_a_book_that_brings_less_than_its_totals_is_not_finished(world: Newcomer) -> None:
    world.begin(OldBook(*PARTS, totals=TOTALS | {1410: 1, 3050: -26_416}, contra=DEPRECIATION))
    world.put(BOOK, 0, 1, 2, 3)
    receipt = world.failed(world.tx(opening.finish.instruction(1), actors=(SENDER,)))
    assert (receipt.code, receipt.reason.actual) == (OpeningError.TOTALS, 1410)


ONE = member(1, ALICE)
ROW = [(CUT_OVER, 10, 1)]


@pytest.mark.parametrize(
    ("calls", "code"),
    [
        ((ONE, member(1, BOB)), OpeningError.NUMBER),
        ((member(101, BOB),), OpeningError.NUMBER),
        ((ONE, member(2, ALICE)), MembersError.HAS_APPLIED),
        ((member(1, ALICE, tag=HASH), member(2, BOB, tag=HASH)), MembersError.DUPLICATE),
        ((member(1, ALICE, joined=CUT_OVER + 1),), OpeningError.DAY),
        ((member(1, ALICE, status=MemberStatus.APPLICANT),), OpeningError.ROW),
        ((member(1, ALICE, status=MemberStatus.EXITED), deposit(1, 1, 5)), OpeningError.ROW),
        ((deposit(1, 1, 5),), MembersError.UNKNOWN_MEMBER),
        ((ONE, deposit(1, 1, 5), deposit(1, 1, 5)), OpeningError.NUMBER),
        ((ONE, deposit(1, 1, 5, matures=CUT_OVER + 9)), OpeningError.ROW),
        ((ONE, *[deposit(n + 1, 1, 5) for n in range(ACCOUNTS_MAX + 1)]), OpeningError.ROW),
        ((ONE, take_over_shares.instruction(1, 1, 1, 500, IN_2012)), OpeningError.ROW),
        ((ONE, *[take_over_shares.instruction(1, 1, 1, 0, IN_2012)] * 2), OpeningError.ROW),
        ((ONE, loan(1, 1, ROW), loan(1, 1, ROW)), OpeningError.NUMBER),
        ((ONE, *[loan(n + 1, 1, ROW) for n in range(17)]), OpeningError.ROW),
        ((ONE, loan(1, 1, ROW, granted=9)), OpeningError.ROW),
        ((ONE, loan(1, 1, ROW, receivable=2)), OpeningError.ROW),
        ((ONE, loan(1, 1, ROW * 2)), OpeningError.ROW),
        ((ONE, loan(1, 1, [(CUT_OVER, 0, 0)])), OpeningError.ROW),
        ((ONE, loan(1, 1, [(CUT_OVER + DUE_DAYS_MAX + 1, 1, 0)], start=0)), OpeningError.ROW),
        ((ONE, loan(1, 1, ROW, guarantees=(OldGuarantee(1, None, 0),))), OpeningError.ROW),
        ((take_over_account.instruction(1110, 0, 5),), TreasuryError.CLASS),
        ((take_over_cash.instruction(TILL2.address, True, 5),), AssetsError.NO_CUSTODIAN),
        ((take_over_balance.instruction(STRANGER.address, 5),), Code.NO_ACCOUNT),
    ],
)
def test_a_wrong_row_leaves_nothing_of_its_part(world: Newcomer, calls: tuple, code: int) -> None:
    assert fail_part(world, *calls)[0] == code


def test_the_longest_loan_comes_in(world: Newcomer) -> None:
    rows = [(CUT_OVER + DUE_DAYS_MAX - 70 * n, 100, 1) for n in reversed(range(480))]
    world.load(balance_with_cash(ONE, loan(1, 1, rows, start=0), totals={1110: 48_000}))
    assert len(world.rows_of(1)) == 480


def test_a_member_may_have_as_many_accounts_and_loans_as_one_who_joined_here(world: Newcomer) -> None:
    calls = [make(n + 1, 1, what) for n in range(16) for make, what in ((deposit, 5), (loan, ROW))]
    world.load(balance_with_cash(ONE, *calls, totals={1110: 160, 2020: -80}))
    assert len(world.ask("savings", "accounts", 1)) == len(world.ask("lending", "loans", 1)) == 16


# --- while a book is open, and when it is not finished


def test_nothing_that_people_do_between_the_parts_makes_one_fail() -> None:
    world = make_world(enforce_days=30)
    world.begin(BOOK)
    assert world.code(CAROL, members.apply(1, CAROL, HASH, None)) == OpeningError.BOOK_OPEN
    world.put(BOOK, 0, 1)
    for who, call in (
        (BOB, savings.withdraw(BOB, 2, 99_999)),
        (BOB, members.exit(BOB)),
        (BOB, lending.apply(BOB, 1, 5_000, 3, 0, "")),
        (BOB, shares.buy(BOB, 1, 1)),
        (BOARD1, members.suspend(14, HASH)),
        (REGISTRAR, attest(14, bytes(32))),
    ):
        assert world.code(who, call) == OpeningError.BOOK_OPEN
    assert world.gov_outcome(registry.pause(*lending.take_over.key, seconds=DAY)).code != 0
    world.do(BOARD1, members.grant_role(ALICE, "auditor", 0))
    world.do(CAROL, assets.transfer(CAROL, ALICE, COOP, 700, None))
    world.put(BOOK, 2)
    world.go_to(CUT_OVER + 1)
    assert world.ask("savings", "account", 1).balance == 200_000, "nothing is collected yet"
    world.put(BOOK, 3)
    world.finish()
    world.go_to(CUT_OVER + 2)
    assert world.ask("savings", "account", 1).balance == 200_000 - (20_940 - 700), "her account pays first"
    assert world.trial_balance()[3990] == 0
    check_lending(world)


@pytest.mark.parametrize("price", [None, 7])
def test_gas_is_free_until_the_finish_and_its_sender_can_go_on(world: Newcomer, price: int | None) -> None:
    if price:
        world.gov(auth.set_fee(COOP, price))
    before = world.ask("auth", "fee")
    world.begin(BOOK)
    world.put(BOOK, 0, 1, 2, 3)
    view = View(world.state)
    auth_contract.take_gas(view, SENDER.address, 10**9, world.time)
    world.write(view.collect_writes())
    world.finish()
    assert world.ask("auth", "fee") == before
    assert world.ask("auth", "account", SENDER.address).free_gas > 900_000


def test_a_price_that_a_vote_sets_meanwhile_stays(world: Newcomer) -> None:
    world.begin(BOOK)
    world.gov(auth.set_fee(COOP, 9), opening.stop.instruction(1))
    assert world.ask("auth", "fee").price == 9


def test_a_book_stops_when_its_time_is_over_and_can_be_resumed(world: Newcomer) -> None:
    world.begin(BOOK, open_days=1)
    world.put(BOOK, 0, 1)
    world.run(seconds=DAY)
    assert state_of(world) == (BookState.STOPPED, 2) and world.ask("auth", "fee") is None
    assert world.code(SENDER, BOOK.put(2)) == OpeningError.STATE
    assert world.trial_balance()[3990] == 403_550
    assert world.join(STRANGER) == RESERVED.members.last + 1
    world.do(BOB, lending.apply(BOB, 1, 5_000, 3, 0, ""))
    world.do(COUNCIL, opening.resume.instruction(1, world.time + DAY))
    world.put(BOOK, 2, 3)
    world.finish()
    world.run(seconds=2 * DAY)
    assert state_of(world) == (BookState.FINISHED, 4) and world.trial_balance()[3990] == 0
    check_books(world)


def test_another_book_brings_the_rest_of_one_that_stopped(world: Newcomer) -> None:
    half = OldBook((ONE, deposit(1, 1, 5)), (member(1, BOB),), totals={1020: 5, 2020: -5})
    world.begin(half)
    world.put(half, 0)
    world.do(COUNCIL, opening.stop.instruction(1))
    none = Reserved(Span(), Span(), Span())
    rest = OldBook((take_over_cash.instruction(TILL.address, False, 5),), totals={1020: 5}, reserved=none)
    world.gov(rest.begin(CUT_OVER, world.time + DAY))
    assert world.code(COUNCIL, opening.resume.instruction(1, world.time + DAY)) == OpeningError.STATE
    world.put(rest, 0, number=2)
    world.finish(2)
    assert world.trial_balance() == {1020: 5, 2020: -5}


def test_a_book_of_which_nothing_is_in_gives_its_numbers_back(world: Newcomer) -> None:
    world.begin(BOOK)
    world.do(COUNCIL, opening.stop.instruction(1))
    assert world.read(opening.query_newest.question()) == opening.Newest(0, 0, 0)
    assert world.code(COUNCIL, opening.resume.instruction(1, world.time + DAY)) == OpeningError.STATE
    world.begin(BOOK)
    world.put(BOOK, 0, number=2)
