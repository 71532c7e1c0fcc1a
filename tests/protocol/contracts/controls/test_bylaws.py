"""Limits, the cash ceiling and incompatible roles bind the board, and only a bylaw changes them."""

import pytest

from protocol.contracts.acts import ANY, DutyKind
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.controls.roles import list_incompatible
from protocol.contracts.controls_rules import ControlsRules
from protocol.errors import Code
from tests.bench.gas_cases import gov, keep_gas_case, prepare, run_case
from tests.protocol.calls import controls
from tests.protocol.founded import DAY, TERM, Founded, c, staffed
from tests.protocol.ledger_world import person


def make_teller(coop, who, held=500, daily=200):
    return c("assets.set_cashier", who, 1, held * coop.share, daily * coop.share, 50 * coop.share)


def holds_a_till(coop, who):
    officers = {one.officer: one.roles for one in coop.ask("controls", "officers", None)}
    return "cashier" in officers.get(who.address, ())


def test_without_controls_an_ordinary_vote_gives_a_teller_any_limit():
    coop = staffed(form=1)
    teller = coop.members[20]
    coop.decide("ordinary", make_teller(coop, teller, 10**9, 10**9))
    coop.do(teller, c("assets.cash_in", teller, teller, 1, 10**9 * coop.share, b"a"))


def test_g12_neither_a_vote_nor_the_board_exceeds_the_cash_ceiling(coop):
    voted, appointed = coop.members[20:22]
    coop.decide("ordinary", make_teller(coop, voted, 10**9, 10**9))
    assert not holds_a_till(coop, voted)
    # A savings group's limits are those of a share price of 100.00, although its shares cost 10.00.
    most_held, most_daily = (25_000, 10_000) if coop.share == 10_00 else (2_500, 1_000)
    coop.decide("ordinary", make_teller(coop, voted, most_held, most_daily))
    for held, daily in ((most_held + 1, most_daily), (most_held, most_daily + 1)):
        refused = coop.request(coop.directors[0], make_teller(coop, appointed, held, daily))
        assert refused.code == ControlsError.CASH_CEILING
    assert coop.resolve(make_teller(coop, appointed, most_held, most_daily))[1] == ControlsError.WAIT
    coop.wait(2 * DAY + 5)
    assert holds_a_till(coop, voted) and holds_a_till(coop, appointed)
    assert coop.resolve(make_teller(coop, appointed, 0, 0))[1] == 0  # a dismissal does not wait


def test_a_bylaw_raises_the_cash_ceiling(sacco):
    keep_gas_case(sacco, gov(controls.set_cash_ceiling(1, 1, 1)))
    sacco.pass_bylaw(c("controls.set_cash_ceiling", 1, 9_000 * sacco.share, 9_000 * sacco.share))
    sacco.decide("ordinary", make_teller(sacco, sacco.members[20], 9_000, 9_000))
    assert holds_a_till(sacco, sacco.members[20])


def test_g18_the_board_does_not_appoint_to_incompatible_roles(sacco):
    for attempt in (
        c("members.grant_role", sacco.supervisor, "treasurer", TERM),
        make_teller(sacco, sacco.supervisor),
        make_teller(sacco, sacco.bank),
        make_teller(sacco, sacco.loan_officers[0]),
    ):
        assert sacco.request(sacco.directors[0], attempt).code == ControlsError.INCOMPATIBLE
    assert sacco.resolve(make_teller(sacco, sacco.treasurers[0]))[1] == ControlsError.WAIT


def test_g18_a_bylaw_accepts_a_pair_which_is_then_reported(sacco):
    keep_gas_case(sacco, gov(controls.accept_pair("custodian", "cashier", True)))
    sacco.pass_bylaw(c("controls.accept_pair", "custodian", "cashier", True))
    sacco.checked(sacco.directors[0], make_teller(sacco, sacco.bank))
    reported = {
        one.officer: one.incompatible for one in sacco.ask("controls", "officers", None) if one.incompatible
    }
    assert reported == {sacco.bank.address: (("cashier", "custodian"),)}
    own = sacco.send(
        sacco.bank,
        c("assets.cash_in", sacco.bank, sacco.members[20], 1, 1, b"a"),
        c("assets.settle", sacco.bank, sacco.bank, 1, 1, b"b"),
    )
    assert own.code == ControlsError.SIGNATURES  # they still cannot confirm their own cash as banked


def test_the_incompatible_pairs():
    roles = ["registrar", "desk", "cashier", "board", "treasurer"]
    assert list_incompatible(roles, ControlsRules.at(1)) == []
    assert list_incompatible(roles, ControlsRules.at(2)) == [("desk", "registrar")]
    assert list_incompatible(["treasurer", "bookkeeper", "auditor"], ControlsRules.at(2)) == [
        ("auditor", "bookkeeper"),
        ("auditor", "treasurer"),
        ("bookkeeper", "treasurer"),
    ]


def test_a_bylaw_sets_limits_and_resets_them(sacco):
    def is_pending():
        return bool(
            sacco.do(sacco.till, c("assets.cash_in", sacco.till, sacco.members[20], 1, 2, sacco.ref()))
        )

    lower = c("controls.set_limits", DutyKind.CASH_IN, 1, 1, ANY, 0, 0, 0)
    assert sacco.request(sacco.directors[0], lower).code == Code.ROLE
    keep_gas_case(sacco, gov(controls.set_limits(DutyKind.CASH_IN, 1, 1, ANY, 0, 0, 0)))
    keep_gas_case(sacco, gov(controls.reset_limits(DutyKind.CASH_IN, 1)))
    sacco.pass_bylaw(lower)
    assert is_pending()
    sacco.pass_bylaw(c("controls.reset_limits", DutyKind.CASH_IN, 1))
    assert not is_pending()


@pytest.mark.parametrize(
    "call",
    [
        controls.set_limits(DutyKind.RESOLUTION, 0, ANY, 0, 0, 0, 0),
        controls.set_limits(200, 0, 1, 1, 1, 1, 0),
        controls.set_limits(DutyKind.PAYMENT, 0, 1, 1, 1, 1, 0),
        controls.set_limits(DutyKind.ADMISSION, 1, 1, 1, 1, 1, 0),
        controls.accept_pair("cashier", "desk", True),
        controls.set_sole(person("d0")),
    ],
)
def test_not_even_a_vote_sets_what_makes_no_sense(sacco, call):
    state, _, *rest = prepare(gov(call), sacco)
    assert run_case(state, sacco.running, *rest)[0].code == ControlsError.TERMS


def test_a_single_founder_can_be_named_before_the_hand_over():
    coop = Founded(members=5)
    keep_gas_case(coop, gov(controls.set_sole(person("d0"))))
    assert coop.ask("controls", "board").sole is None
