"""Nominees: the newest signed list counts, and those who settle an estate cannot redirect the money."""

import pytest

from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.members.errors import MembersError
from protocol.contracts.members.records import MemberStatus
from protocol.contracts.policies import single_key_policy
from protocol.contracts.settlement.errors import SettlementError
from protocol.contracts.settlement.records import NOMINEES_MAX, Nominee, compute_list_digest
from protocol.crypto import sha256
from protocol.errors import Code
from protocol.vm.records import replace, to_value
from tests.bench.gas_cases import Case, by, keep_gas_case, tagged
from tests.protocol.calls import settlement
from tests.protocol.contracts.settlement.leavers import (
    balance,
    borrow,
    open_sacco,
    plan,
    save,
    set_balance,
    status,
)
from tests.protocol.founded import DAY, DOC, c
from tests.protocol.ledger_world import person

NIECE = person("niece")
"""She has a key, but neither an account nor a membership."""


def make_list(*shares):
    """Return a list of nominees from pairs of a person, or None, and a percentage."""
    return tuple(
        Nominee(sha256(b"%d" % at), int(percent * 100), who and who.address)
        for at, (who, percent) in enumerate(shares)
    )


def nominate(coop, who, nominees):
    return coop.send(
        who, c("settlement.nominate", who, nominees and compute_list_digest(coop.number[who], nominees))
    )


def die(coop, who, days=30):
    coop.checked(coop.registrar, c("members.report_death", coop.number[who], DOC))
    coop.wait(days * DAY)


def estate(coop, who, nominees):
    return c("settlement.settle_estate", coop.number[who], tuple(map(to_value, nominees)))


def settle(coop, who, nominees):
    return coop.send(coop.directors[0], estate(coop, who, nominees), beside=coop.directors[1:2])


def by_directors(coop, count, call):
    return Case((call,), tuple(one.address for one in coop.directors[:count]))


def test_the_worked_example_pays_a_member_a_non_member_and_a_nominee_without_an_account():
    coop, ada, bo, cy = open_sacco()
    nominees = make_list((bo, 50), (NIECE, 30), (None, 20))
    save(coop, ada, 103_000_01)
    borrow(coop, ada, 3_000_00)
    set_balance(coop, ada, 0)
    keep_gas_case(coop, by(ada, settlement.nominate(ada, digest=DOC)))
    assert nominate(coop, ada, nominees).code == 0
    die(coop, ada, days=29)
    assert settle(coop, ada, nominees).code == MembersError.TOO_EARLY
    coop.wait(DAY)
    before, member = balance(coop, bo), coop.number[ada]
    listed = tagged(tuple(map(to_value, nominees)))
    keep_gas_case(coop, by_directors(coop, 2, settlement.settle_estate(member, listed)))
    assert coop.checked(coop.directors[0], estate(coop, ada, nominees)) == (1, 0)
    held = coop.ask("settlement", "held", member)
    assert (balance(coop, bo) - before, balance(coop, NIECE), held[0].amount) == (
        50_000_01,
        30_000_00,
        20_000_00,
    )

    coop.wait(2 * DAY)  # the shares are redeemed into an account that stays frozen
    assert coop.send(ada, c("assets.transfer", ada, cy, 1, 1, None)).code == Code.FROZEN
    assert settle(coop, ada, nominees).results == (True,)
    assert (status(coop, ada), balance(coop, ada), balance(coop, NIECE)) == (
        MemberStatus.EXITED,
        0,
        30_750_00,
    )
    coop.do(cy, c("assets.transfer", cy, ada, 1, 10_00, None))  # as a later surplus would arrive
    assert settle(coop, ada, nominees).code == 0 and balance(coop, NIECE) == 30_753_00
    coop.checked(coop.till, c("assets.draw", coop.till, coop.bank, 1, 753_00, b"float"))
    hold = coop.do(NIECE, c("assets.cash_out", NIECE, coop.till, 1, 753_00, b"niece"))
    coop.do(coop.till, c("assets.confirm_cash", hold))

    before, pay = balance(coop, cy), c("settlement.pay_nominee", member, nominees[2].person, cy, DOC)
    keep_gas_case(coop, by_directors(coop, 3, settlement.pay_nominee(member, nominees[2].person, cy, DOC)))
    assert coop.send(coop.directors[0], pay, beside=coop.directors[1:2]).code == ControlsError.SIGNATURES
    assert coop.resolve(pay)[1] == 0 and balance(coop, cy) - before == 20_502_00
    assert coop.send(coop.directors[0], pay).code == SettlementError.NOT_HELD


def test_those_who_settle_cannot_redirect_the_money():
    coop, ada, bo, cy = open_sacco()
    first, second, third, *_ = coop.directors
    old, nominees = make_list((second, 100)), make_list((bo, 60), (None, 40))
    for signed in (old, nominees):
        nominate(coop, ada, signed)
    nominate(coop, cy, old)
    die(coop, ada)
    forged = [
        old,
        nominees[:1],
        nominees[::-1],
        (replace(nominees[0], account=first.address), nominees[1]),
        (nominees[0], replace(nominees[1], account=first.address)),
        (replace(nominees[0], share_bp=4_000), replace(nominees[1], share_bp=6_000)),
    ]
    assert {settle(coop, ada, one).code for one in forged} == {SettlementError.OTHER_LIST}
    assert nominate(coop, ada, old).code == nominate(coop, ada, None).code == SettlementError.STANDING
    assert settle(coop, cy, old).code == SettlementError.STANDING
    by_two = [
        c("members.open_estate", coop.number[ada], third, DOC),
        c("recovery.attest", ada, single_key_policy(first.key), DOC),
    ]
    assert {coop.send(first, call, beside=[second]).code for call in by_two} == {ControlsError.SIGNATURES}
    call = estate(coop, ada, nominees)
    assert coop.send(first, call, beside=[coop.treasurers[0], bo]).code == ControlsError.SIGNATURES
    assert coop.send(coop.registrar, call, beside=[first, second]).code == Code.ROLE
    assert settle(coop, ada, nominees).code == 0


def test_a_director_who_is_a_nominee_is_not_one_of_the_two():
    coop, ada, *_ = open_sacco()
    nominees = make_list((coop.directors[1], 100))
    nominate(coop, ada, nominees)
    die(coop, ada)
    assert settle(coop, ada, nominees).code == ControlsError.SIGNATURES
    coop.do(coop.directors[0], estate(coop, ada, nominees), beside=[coop.directors[2]])


def test_without_a_list_or_in_a_dispute_an_executor_settles():
    coop, ada, bo, cy = open_sacco()
    nominees = make_list((bo, 100))
    save(coop, ada, 1_000_00)
    assert nominate(coop, cy, None).code == SettlementError.NO_NOMINATION
    assert [nominate(coop, *one).code for one in ((ada, nominees), (cy, nominees), (cy, None))] == [0] * 3
    assert settle(coop, cy, nominees).code == SettlementError.NO_NOMINATION
    die(coop, ada)
    assert coop.send(ada, c("settlement.settle", ada, ())).code == SettlementError.STANDING
    assert coop.resolve(c("members.open_estate", coop.number[ada], cy, DOC))[1] == 0
    assert settle(coop, ada, nominees).code == SettlementError.STANDING
    program = coop.stored(c("settlement.settle", ada, ()))
    coop.do(cy, c("multisig.propose", cy, ada, program, coop.time + DAY))
    assert balance(coop, ada) == 1_000_00


@pytest.mark.parametrize("shares", [[(NIECE, 99.99)], [(NIECE, 60), (None, 60)], [(person("m15"), 100)]])
def test_a_signed_list_that_cannot_be_paid_is_refused(shares):
    coop, ada, *_ = open_sacco()
    nominate(coop, ada, make_list(*shares))
    die(coop, ada)
    assert settle(coop, ada, make_list(*shares)).code == SettlementError.BAD_LIST


def test_the_longest_list_is_paid_to_the_last_unit():
    coop, ada, *_ = open_sacco()
    heirs = [person(f"heir {n}") for n in range(NOMINEES_MAX)]
    nominees = make_list(*[(one, 12.5) for one in heirs])
    nominate(coop, ada, nominees)
    set_balance(coop, ada, 11)
    die(coop, ada)
    assert settle(coop, ada, nominees).code == 0
    assert [balance(coop, one) for one in heirs] == [2, 2, 2, 1, 1, 1, 1, 1]


def test_what_a_relative_overpaid_on_a_loan_of_the_deceased_reaches_the_nominees():
    coop, ada, bo, _ = open_sacco()
    nominees = make_list((NIECE, 100))
    save(coop, ada, 1_000_00)
    loan = borrow(coop, ada, 3_000_00)
    set_balance(coop, ada, 0)
    nominate(coop, ada, nominees)
    die(coop, ada)
    coop.do(bo, c("lending.repay", bo, loan, 3_500_00))  # he is not told what is owed
    assert plan(coop, ada).free == 1_500_00
    assert settle(coop, ada, nominees).code == 0
    assert (balance(coop, NIECE), coop.ask("lending", "state", loan).advance) == (1_500_00, 0)
    assert plan(coop, ada).free == 0
