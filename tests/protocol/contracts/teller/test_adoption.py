"""A running co-op adopts receipts and split deposits, also without internal control."""

import pytest

from protocol.builtins import LATEST
from protocol.contracts.assets.errors import AssetsError, TillError
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.ledger.liens import LienError
from protocol.contracts.teller.errors import TellerError
from protocol.errors import Code
from protocol.params import CASH_CONFIRM_SECONDS
from tests.protocol.contracts.teller.counter import (
    LARGE,
    TILL2,
    assert_refused,
    current,
    deposit,
    reversal,
    spend,
    take,
    till,
    total,
)
from tests.protocol.founded import DAY, c, staffed
from tests.protocol.ledger_world import person


@pytest.fixture
def coop():
    return staffed(form=1)


def adopt(coop, *names):
    node, wanted = person("node"), [LATEST.by_name[name] for name in names]
    for contract in wanted:
        terms = (contract.id, contract.version, contract.compute_fingerprint())
        assert coop.by_founders(c("registry.upgrade", *terms, "", 0)) == 0
        coop.do(node, c("registry.installed", node, node.key, *terms))
    while not all(contract in coop.running.contracts for contract in wanted):
        coop.run()


def test_p1_the_released_rules_lose_pending_cash_and_a_hold_from_then_is_still_confirmed(coop):
    member = coop.members[20]
    before = current(coop, member)
    coop.do(coop.till, c("assets.cash_in", coop.till, member, 1, LARGE, b"lost"))
    coop.wait(CASH_CONFIRM_SECONDS + 1)
    assert (till(coop), current(coop, member)) == (0, before)
    hold = coop.do(coop.till, c("assets.cash_in", coop.till, member, 1, LARGE, b"kept"))
    adopt(coop, "assets")
    assert_refused(
        coop, coop.till, c("assets.cash_in", coop.till, member, 1, 5, b"kept"), AssetsError.REF_USED
    )
    assert coop.do(TILL2, c("assets.confirm_cash", hold)) == LARGE
    assert (till(coop), current(coop, member)) == (LARGE, before + LARGE)


def test_a_till_is_not_counted_while_a_deposit_from_before_the_upgrade_waits(coop):
    """That cash is in the till but not in its balance, so it would be posted as an excess and then again."""
    hold = coop.do(coop.till, c("assets.cash_in", coop.till, coop.members[20], 1, LARGE, b"old"))
    adopt(coop, "assets")
    count = c("assets.count_cash", coop.till, 1, LARGE, 0)
    assert coop.send(coop.till, count).code == TillError.UNCONFIRMED
    coop.do(TILL2, c("assets.confirm_cash", hold))
    assert coop.do(coop.till, c("assets.count_cash", coop.till, 1, LARGE, LARGE)) == 0


def test_a_claim_is_held_and_collected_under_the_released_versions_of_the_other_contracts(coop):
    adopt(coop, "assets", "teller")
    member, payer = coop.members[20:22]
    coop.do(coop.till, c("assets.cash_in", coop.till, member, 1, 100_00, b"R-1"))
    spend(coop, member)
    coop.do(coop.treasurers[0], reversal(coop, 1))
    coop.do(payer, c("assets.transfer", payer, member, 1, 100_00, None))
    assert_refused(coop, member, c("assets.transfer", member, payer, 1, 1, None), LienError.UNDER_LIEN)
    coop.wait(DAY)
    assert (current(coop, member), total(coop, Chart.OWED_BY_MEMBERS)) == (0, 0)


def test_split_deposits_wait_for_the_versions_below_them(coop):
    for name in ("teller", "assets"):
        adopt(coop, name)
        assert_refused(coop, coop.till, deposit(coop, coop.members[20], 5), TellerError.OLD_RULES)


def test_without_internal_control_a_teller_still_confirms_refunds_and_reverses_nothing_alone(coop):
    adopt(coop, "assets", "lending", "teller")
    member, treasurer, _ = coop.treasurers
    hold = coop.do(coop.till, deposit(coop, member, LARGE))
    for method in ("assets.confirm_cash", "teller.confirm", "assets.refund_cash"):
        assert_refused(coop, coop.till, c(method, hold), AssetsError.SECOND_CASHIER)
    coop.do(TILL2, c("assets.refund_cash", hold))
    number, _ = take(coop, member, 100_00)
    for sender in (coop.till, TILL2, member):
        assert_refused(coop, sender, reversal(coop, number), Code.ROLE)
    coop.do(treasurer, reversal(coop, number))
    assert (till(coop), total(coop, Chart.UNIDENTIFIED_RECEIPTS)) == (0, 0)
