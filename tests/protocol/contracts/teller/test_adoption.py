"""A running co-op adopts receipts and split deposits, also without internal control."""

import pytest

from protocol.builtins import LATEST
from protocol.contracts.assets.errors import AssetsError
from protocol.contracts.ledger.chart import Chart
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
    take,
    till,
    total,
)
from tests.protocol.founded import c, staffed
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
