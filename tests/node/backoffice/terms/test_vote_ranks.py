"""No proposal type that is easier to pass than another reaches a method that can cause a larger loss."""

from enum import IntEnum
from fractions import Fraction
from itertools import permutations

import pytest

from node.backoffice.terms.templates import find_template, list_usual
from protocol.builtins import LATEST


class Loss(IntEnum):
    NO_MONEY = 0
    """It gives or ends a role or a membership, or sets a date."""
    WITHIN_THE_BYLAWS = 1
    """The bylaws bound it, as the cash ceiling bounds a teller, or the board may decide it too."""
    ANY_AMOUNT = 2
    """It can spend or create as much as it names."""
    THE_CODE = 3
    """It replaces the contracts or those who run them, if the operators take part."""
    THE_RULES = 4
    """It changes what bounds all of the above."""


RANKS = {
    Loss.NO_MONEY: """
        members.grant_role members.revoke_role members.announce_expulsion members.expel members.admit
        members.lift_suspension voting.set_calendar controls.stop controls.lift controls.mark
        controls.confirm_keys controls.restore_letter controls.cancel_death controls.link_membership""",
    Loss.WITHIN_THE_BYLAWS: """
        assets.create assets.set_status assets.set_cashier assets.set_custodian assets.lift_freeze
        lending.approve lending.reject lending.reschedule lending.create_product lending.close_product
        lending.waive_outage lending.create_product_with_options lending.write_off lending.grant_plan
        lending.create_product_with_set_off lending.cancel_disbursement lending.release_claim
        charges.create_charge charges.set_price charges.end_charge charges.waive
        bank.add_employer bank.change_employer bank.end_employer
        savings.create_product savings.set_rates credit.set_table security.set_limits security.set_kind
        audit.engage audit.end audit.settle audit.set_limit surplus.declare
        shares.create_class shares.set_terms treasury.name_account
        registry.resume registry.adopt registry.set_parameter treasury.create_fund treasury.transfer
        treasury.approve treasury.stop_stream treasury.close_year treasury.set_year_month opening.stop
        sched.retry_any teller.write_off bank.link_account bank.change_account
        bank.appoint_connector bank.revoke_connector bank.link_token_account
        controls.set_amounts controls.review""",
    Loss.ANY_AMOUNT: """
        treasury.appropriate treasury.allot treasury.change_line treasury.set_tiers treasury.open_stream
        treasury.approve_booking opening.begin opening.begin_with_offices opening.resume bank.assign""",
    Loss.THE_CODE: "registry.upgrade registry.cancel_upgrade registry.propose registry.cancel",
    Loss.THE_RULES: """
        voting.set_policy voting.set_retention voting.set_ballot members.set_rules members.define_role
        directory.set_retention
        members.set_dormancy
        members.delay_role surplus.set_rules auth.set_fee registry.return_to_raft registry.cancel_return
        registry.take_over controls.set_limits controls.reset_limits controls.set_cash_ceiling
        controls.accept_pair controls.set_sole controls.end_operator_rule controls.move_officers
        controls.set_domain controls.set_site controls.assign_site controls.begin_operator_rule""",
}
LOSSES = {name: loss for loss, names in RANKS.items() for name in names.split()}


def list_reached(table):
    """List the methods that a type names, and those that are voted like one of them."""
    names = {
        (one.id, method.id): f"{one.name}.{method.name}" for one in LATEST.contracts for method in one.methods
    }
    alike = [
        names[contract.id, method.id]
        for contract in LATEST.contracts
        for method in contract.methods
        if names.get(method.voted_like) in table["decides"]
    ]
    return [*table["decides"], *alike]


def find_loss(table):
    return max([LOSSES[name] for name in list_reached(table)], default=Loss.NO_MONEY)


def percent(table, key):
    return Fraction(table[key].removesuffix(" %"))


def list_types(has_controls):
    return {name: find_template("vote", name, has_controls) for name in list_usual("vote", "sacco")}


def list_inversions(types):
    """List the pairs of types that reach money in which the easier one can cause the larger loss."""
    by_members = {n: one for n, one in types.items() if find_loss(one) and one["counted_by"] == "members"}
    return [
        (name, other_name)
        for (name, one), (other_name, other) in permutations(by_members.items(), 2)
        if find_loss(one) > find_loss(other)
        and any(percent(one, key) < percent(other, key) for key in ("quorum", "approval", "least_yes"))
    ]


def list_unguarded(types):
    return [
        name
        for name, one in types.items()
        if find_loss(one)
        and (percent(one, "least_yes") < 10 or not (one["veto_by"] == "supervisors" or percent(one, "veto")))
    ]


def test_no_easier_type_reaches_a_more_dangerous_method():
    assert list_inversions(list_types(has_controls=True)) == []


@pytest.mark.parametrize("method", ["opening.begin", "registry.upgrade", "voting.set_policy"])
def test_an_ordinary_vote_that_reached_further_would_be_found(method):
    types = list_types(has_controls=True)
    types["products"] = {**types["products"], "decides": [method], "least_yes": "5 %"}
    assert ("products", "ordinary") in list_inversions(types)


def test_every_type_that_reaches_money_needs_a_tenth_of_the_members_and_can_be_vetoed():
    assert list_unguarded(list_types(has_controls=True)) == []
    assert "ordinary" in list_unguarded(list_types(has_controls=False)), "older chains keep their templates"


@pytest.mark.parametrize("name", ["election", "recall"])
def test_nobody_can_veto_an_election_or_a_recall(name):
    table = list_types(has_controls=True)[name]
    assert (find_loss(table), table["veto_by"], table["veto"]) == (Loss.NO_MONEY, "", "0 %")
