"""The table of losses follows the co-op's amounts and rules, and has an entry for every method and role."""

from itertools import combinations_with_replacement
from typing import get_args

from node.backoffice.controls.key_waivers import list_key_waivers
from node.backoffice.controls.loss_texts import GROUP_NAMES, STAKE_TEXTS, describe_loss
from node.backoffice.controls.losses import DECLARED, Exposure, add_up, compute_losses
from node.backoffice.controls.officer_methods import list_officers_methods
from node.backoffice.controls.powers import read_powers
from node.backoffice.controls.risks import ACT_BY_LETTER, GROUPS, LEND_ALONE, GroupKind, RiskKind
from node.client.known_contracts import INSTALLED
from protocol.contracts.acts import ANY
from protocol.contracts.controls.duties import get_duty, get_limits
from protocol.contracts.controls.records import Amounts
from protocol.contracts.controls_rules import ControlsRules
from protocol.vm.view import View
from tests.histories.losses.setting import RichSacco
from tests.histories.world import METHODS
from tests.protocol.contracts.controls.office import found_group, open_office
from tests.protocol.contracts.controls.two_operators import begin_rule
from tests.protocol.founded import c

SACCO = {
    "approver": 1_000,
    "teller": 500_000,
    "custodian": 500_000,
    "connector": 500_000,
    "registrar": 0,
    "other": 0,
    "books": 550_000,
    "teller_custodian": 1_000_000,
    "committee": 500_000,
    "teller_witness": 1_000_000,
    "directors": 550_000,
    "operator": None,
    "board": None,
}


def in_shillings(losses):
    totals = {loss.group: add_up(loss.stakes) for loss in losses}
    return {group: None if totals[group] == ANY else totals[group] // 100 for group in SACCO}


def read_losses(coop):
    return read_powers(View(coop.state), 1).losses


def read_texts(coop):
    return {loss.group: describe_loss(loss, lambda n: f"{n // 100:,}").loss for loss in read_losses(coop)}


def test_the_founding_and_the_running_sacco_show_the_same_figures():
    planned = compute_losses(Amounts(1_000_00, 25_000_00, 50_000_00, 250_000_00, 500_000_00))
    assert in_shillings(planned) == in_shillings(read_losses(open_office())) == SACCO
    texts = read_texts(open_office())
    assert texts["other"] == "none" and "10 fictitious members" in texts["registrar"]
    assert "any number of fictitious members" in texts["registrar_second"]
    assert "estates and votes" in texts["teller_witness"] and "votes" not in texts["teller"]


def test_the_rows_name_what_no_sum_counts():
    texts = read_texts(open_office())
    dating = {"connector", "books", "teller_witness", "directors", "other_pair"}
    assert dating <= {group for group, text in texts.items() if "wrong value dates" in text}
    assert not any("wrong value dates" in texts[group] for group in ("approver", "teller", "custodian"))
    assert [group for group, text in texts.items() if "transfers at the counter" in text] == [
        "teller_witness"
    ]


def test_the_figures_follow_the_five_amounts():
    coop = open_office()
    assert (
        coop.resolve(c("controls.set_amounts", 1, 200_00, 5_000_00, 10_000_00, 50_000_00, 100_000_00))[1] == 0
    )
    assert in_shillings(read_losses(coop)) == {
        group: figure and figure // 5 for group, figure in SACCO.items()
    }


def test_the_two_operator_rule_bounds_an_operator_and_ends_its_waiver():
    coop = RichSacco().found()
    begin_rule(coop, coop.directors[3:])
    # Two tills, the sum of cash banked, one connector and the petty limit.
    assert in_shillings(read_losses(coop)) == SACCO | {"operator": 1_501_000}
    assert [one.kind for one in list_key_waivers(View(coop.state), allows_browser_keys=False)] == ["no_spare"]


def test_two_directors_of_three_have_no_limit():
    assert read_texts(found_group())["directors"] == "no limit"


def test_a_coop_with_the_former_rules_is_told_what_they_allow():
    coop = open_office(form=2)
    figures, texts = in_shillings(read_losses(coop)), read_texts(coop)
    assert [figures[group] for group in ("custodian", "connector", "books", "committee")] == [None] * 4
    assert texts["approver"].startswith("10,000 in payments, journal entries or waivers every 30 days;")
    assert "estates and votes" in texts["teller"] and "whose records they falsify" in texts["registrar"]
    assert "pay-outs in a file" in texts["other"]


def test_every_method_that_one_or_two_officers_can_pass_declares_its_risk():
    view, registry = View(open_office().state), INSTALLED.load_registry()
    duties = {
        name: get_duty(ControlsRules.of(registry), duty) for name, duty, _ in list_officers_methods(registry)
    }
    limits = {name: get_limits(view, duty, int(duty.is_money)) for name, duty in duties.items()}
    missing = {name for name, limit in limits.items() if limit.one or limit.two} - DECLARED
    assert not missing, "add them to RISKS or GIVES_NOTHING in node/backoffice/controls/risks.py"
    assert DECLARED - METHODS.keys() == {ACT_BY_LETTER, LEND_ALONE}


def test_a_method_without_an_entry_is_never_shown_as_harmless(monkeypatch):
    monkeypatch.setattr("node.backoffice.controls.losses.DECLARED", DECLARED - {"audit.raise"})
    assert read_texts(open_office())["other"] == "whatever audit.raise allows"


def test_every_role_has_a_row_and_every_entry_has_its_text():
    declared = {role for *_, roles in list_officers_methods(INSTALLED.load_registry()) for role in roles}
    defined = {office.role for office in read_powers(View(open_office().state), 1).offices}
    in_rows = {role for teams in GROUPS.values() for team in teams if len(team) == 1 for role in team[0]}
    assert (declared | defined) - in_rows == {"council"}, "add the role to GROUPS; the council is the board"
    assert (
        tuple(GROUP_NAMES.keys() ^ get_args(GroupKind)),
        tuple(STAKE_TEXTS.keys() ^ get_args(RiskKind)),
    ) == ((), ())


def test_no_pair_of_officers_can_take_more_than_its_row():
    coop = open_office()
    exposure, rows = (
        Exposure(View(coop.state), coop.running, 1),
        {one.group: one.stakes for one in read_losses(coop)},
    )
    persons = [team[0] for teams in GROUPS.values() for team in teams if len(team) == 1]
    for pair in combinations_with_replacement(persons, 2):
        named = [group for group, teams in GROUPS.items() if pair in teams or pair[::-1] in teams]
        own = [stake for person in pair for stake in exposure.list_stakes(person)]
        row = rows[named[0]] if named else (*rows["other_pair"], *own)
        assert add_up(exposure.list_stakes(*pair)) <= add_up(row), pair
