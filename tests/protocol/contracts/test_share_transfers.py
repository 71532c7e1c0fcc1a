"""Transfers of shares on a founded co-op: two directors approve, and no debtor escapes by one."""

import pytest

from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.members.errors import MembersError
from protocol.contracts.shares.errors import SharesError, TransferError
from protocol.errors import Code
from tests.bench.gas_cases import by, by_both, keep_gas_case
from tests.protocol.calls import shares
from tests.protocol.contracts.charges.charging import total_of
from tests.protocol.contracts.controls.jobs import lend, make_overdue
from tests.protocol.contracts.test_estates import act_for, open_estate
from tests.protocol.founded import DAY, DOC, c, staffed

GIVER, RECEIVER = 21, 22


@pytest.fixture
def coop():
    """Return a co-op in which member 21 holds three shares more than the minimum."""
    coop = staffed()
    coop.giver, coop.receiver = coop.members[20:22]
    coop.minimum = coop.ask("shares", "class", 1).minimum
    coop.do(coop.giver, c("shares.buy", coop.giver, 1, coop.minimum + 3 - 5))
    return coop


def ask(coop, count=3, receiver=RECEIVER):
    return c("shares.request_transfer", coop.giver, 1, count, receiver)


def approve(count=3, receiver=RECEIVER):
    return c("shares.approve_transfer", GIVER, 1, count, receiver)


def by_two(coop, call):
    return coop.send(coop.directors[-1], call, beside=[coop.directors[-2]]).code


def count_shares(coop, member):
    return sum(one.count for one in coop.ask("shares", "holdings", member, None))


def test_two_directors_pass_the_shares_on_once_and_the_capital_stays(coop):
    capital = total_of(coop, Chart.SHARE_CAPITAL)
    coop.do(coop.giver, ask(coop))
    assert (
        coop.send(coop.directors[0], approve(), beside=[*coop.members[23:26], coop.treasurers[0]]).code
        == ControlsError.SIGNATURES
    )
    assert coop.send(coop.giver, approve()).code == Code.ROLE
    assert coop.file(coop.directors[0], [coop.directors[1]], approve())[1] == 0
    assert (count_shares(coop, GIVER), count_shares(coop, RECEIVER)) == (coop.minimum, 8)
    assert [coop.ask("members", "member", one).shares_paid // coop.share for one in (GIVER, RECEIVER)] == [
        coop.minimum,
        8,
    ]
    assert total_of(coop, Chart.SHARE_CAPITAL) == capital
    assert coop.ask("shares", "holdings", RECEIVER, None)[0].since_day == coop.today
    assert by_two(coop, approve()) == TransferError.NO_TRANSFER


def test_the_gas_cases_of_a_transfer(coop):
    giver, (first, second, *_) = coop.giver, coop.directors
    keep_gas_case(coop, by(giver, shares.request_transfer(giver, 1, 3, RECEIVER)))
    coop.do(giver, ask(coop))
    keep_gas_case(coop, by(giver, shares.cancel_transfer(giver, 1)))
    keep_gas_case(coop, by(first, shares.decline_transfer(GIVER, 1)))
    keep_gas_case(coop, by_both(first, second, shares.approve_transfer(GIVER, 1, 3, RECEIVER)))


def test_directors_make_only_the_transfer_that_the_holder_asks_for(coop):
    assert by_two(coop, approve()) == TransferError.NO_TRANSFER
    coop.do(coop.giver, ask(coop))
    assert by_two(coop, approve(2)) == by_two(coop, approve(receiver=23)) == TransferError.NO_TRANSFER
    coop.do(coop.giver, c("shares.cancel_transfer", coop.giver, 1))
    assert by_two(coop, approve()) == TransferError.NO_TRANSFER
    coop.do(coop.giver, ask(coop))
    assert coop.send(coop.receiver, c("shares.decline_transfer", GIVER, 1)).code == Code.ROLE
    coop.do(coop.directors[0], c("shares.decline_transfer", GIVER, 1))
    assert coop.ask("shares", "pending_transfers", None) == ()


def test_a_director_who_receives_the_shares_has_no_say(coop):
    first, second, third, *_ = coop.directors
    coop.do(coop.giver, ask(coop, receiver=1))
    assert coop.send(first, approve(receiver=1), beside=[second, third]).code == TransferError.PARTY
    assert coop.send(second, approve(receiver=1), beside=[first]).code == ControlsError.SIGNATURES
    coop.do(second, approve(receiver=1), beside=[third])


def test_a_transfer_that_cannot_be_is_refused_with_the_reason(coop):
    for call, code in (
        (ask(coop, 4), SharesError.BELOW_MINIMUM),
        (ask(coop, 999), SharesError.TOO_FEW),
        (ask(coop, receiver=GIVER), TransferError.OWN_SHARES),
        (ask(coop, receiver=999), MembersError.UNKNOWN_MEMBER),
    ):
        assert coop.send(coop.giver, call).code == code
    coop.do(coop.giver, ask(coop))
    pledged = coop.fork()
    pledged.do(coop.giver, c("shares.pledge", coop.giver, 1, coop.minimum + 1, coop.receiver))
    assert by_two(pledged, approve()) == SharesError.TOO_FEW
    frozen = coop.fork()
    frozen.elect("compliance", [coop.members[25]])
    frozen.do(coop.members[25], c("assets.freeze", coop.giver, 1, DOC, frozen.time + DAY))
    assert by_two(frozen, approve()) == Code.FROZEN


def test_the_request_tells_nothing_about_the_receiver(coop):
    before = coop.fork().send(coop.giver, ask(coop))
    coop.checked(coop.registrar, c("members.report_death", RECEIVER, DOC))
    after = coop.send(coop.giver, ask(coop))
    assert (after.code, after.gas, after.events) == (0, before.gas, before.events)
    assert by_two(coop, approve()) == SharesError.STANDING


def test_arrears_stop_a_transfer_also_one_that_was_asked_for_earlier(coop):
    coop.do(coop.giver, ask(coop))
    loan = make_overdue(coop, coop.giver)
    assert coop.send(coop.giver, ask(coop)).code == by_two(coop, approve()) == TransferError.IN_DEBT
    coop.do(coop.giver, c("lending.repay", coop.giver, loan, 3 * coop.share))
    assert by_two(coop, approve()) == 0


def test_an_estate_passes_all_its_shares_to_an_heir_but_not_while_it_has_a_loan(coop):
    everything, indebted = ask(coop, coop.minimum + 3), coop.fork()
    open_estate(coop, coop.giver, coop.receiver)
    assert act_for(coop, coop.receiver, coop.giver, everything).code == 0
    assert by_two(coop, approve(coop.minimum + 3)) == 0
    assert count_shares(coop, GIVER) == 0 and coop.ask("members", "obligations", GIVER) == ()
    lend(indebted, coop.giver)
    open_estate(indebted, coop.giver, coop.receiver)
    assert act_for(indebted, coop.receiver, coop.giver, everything).code == TransferError.IN_DEBT
