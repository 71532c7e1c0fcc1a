"""A walk over the registry, modules included: what one holder of each role achieves alone, with new keys.

A method that asks for a role fails these tests until it has a row or a default, and a method that one officer
can call alone fails them until `ALONE` lists it.
"""

from dataclasses import replace
from inspect import isfunction, ismodule, unwrap
from types import CodeType

import pytest

from protocol.builtins import NEWEST, REGISTRY
from protocol.contracts import auth
from protocol.contracts.acts import DutyKind
from protocol.contracts.assets.custody import _get_custodian
from protocol.contracts.assets.records import get_cashier
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.controls.guard import find_control
from protocol.contracts.controls.table import TABLE, UNGATED
from protocol.contracts.lending.privacy import is_outsider
from protocol.contracts.members.privacy import check_concerned
from protocol.contracts.voting.counting import make_successor
from protocol.errors import CallFailed
from protocol.modules import MODULES
from protocol.plugin import v2
from protocol.vm.context import Context, Environment
from protocol.vm.execute import run_stored
from protocol.vm.view import View
from tests.protocol.contracts.controls.examples import PUPPETS, prepare_examples
from tests.protocol.founded import DOC, HELD_BACK, c, staffed
from tests.protocol.sample_values import example

EVERYTHING = REGISTRY.at(tuple(sorted({**dict(NEWEST), **{one.id: one.version for one in MODULES}}.items())))
METHODS = {
    f"{one.name}.{method.name}": (one, method) for one in EVERYTHING.contracts for method in one.methods
}
BY_THE_BOARD = (DutyKind.RESOLUTION, DutyKind.STREAM)

ALONE = {
    "member": set(),
    "cashier": {
        "controls.stop_letter",
        "assets.cash_in",
        "assets.confirm_cash",
        "assets.draw",
        "teller.confirm",
        "teller.deposit",
    },
    "custodian": {"assets.attest", "assets.settle"},
    "registrar": {
        "auth.open",
        "directory.add_record",
        "directory.propose_contacts",
        "directory.set_pepper",
        "members.apply",
        "members.attest_kyc",
        "members.certify",
    },
    "treasurer": {
        "assets.confirm_cash",
        "teller.confirm",
        "treasury.approve",
        "treasury.approve_booking",
        "treasury.book",
        "treasury.book_dated",
        "treasury.reject",
        "treasury.reject_booking",
    },
    "board": {
        "assets.confirm_cash",
        "teller.confirm",
        "controls.stop",
        "recovery.attest",
        "recovery.confirm",
        "treasury.approve",
        "treasury.approve_booking",
        "treasury.book",
        "treasury.book_dated",
        "treasury.reject",
        "treasury.reject_booking",
        "shares.decline_transfer",
        "treasury.stop_stream",
    },
    "supervisors": {
        "audit.engage",
        "audit.end",
        "controls.reject",
        "controls.stop",
        "treasury.reject",
        "treasury.reject_booking",
    },
    "credit": {"lending.approve", "lending.give_reason", "lending.reject"},
    "loan_officer": {"charges.waive", "lending.waive"},
    "valuer": set(),
    "recorder": set(),
}
"""What each role adds to the powers of a member. The limits on these calls are tested beside this file."""

WITHOUT_EXAMPLE = {
    "assets.confirm_attestation": "the auditor only lets cash-in resume",
    "assets.freeze": "the compliance officer moves no money",
    "controls.change_keys": "it takes three officers, which test_confirmed_keys.py shows",
    "controls.restore_letter": "it needs a stopped letter; test_counter.py tries it with one teller",
    "credit.answer": "the assessor changes a score, within the product's limit of automatic loans",
    "credit.attest": "as credit.answer",
    "directory.attach": "any officer files a note, which the tests of the directory try for each",
    "directory.erase": "it needs a member who left years ago; the tests of the directory try it",
    "lending.cancel_disbursement": "it needs a new loan; test_loan_cancellation.py tries it with one officer",
    "lending.call_in": "the loan officer acts on a margin call that the contract has found",
    "members.admit": "a director confirms an applicant who meets the rules, which only producers ask for",
    "members.reactivate": "it needs a dormant account; test_dormancy.py tries it with one teller",
    "teller.issue_receipt": "it moves nothing, and only numbers what a member has signed for",
    "sched.retry": "the scheduler runs a job as its owner wrote it",
    "bank.assign": "it needs a linked account; the tests of bank try it with each officer alone",
    "bank.import_statement": "as bank.assign",
    "bank.withdraw_entry": "as bank.assign",
    "bank.move_entry": "as bank.assign",
    "bank.reopen": "as bank.assign",
    "bank.make_bulk_payout_batch": "as bank.assign",
    "bank.make_payout_batch": "as bank.assign",
    "bank.approve_payout_batch": "as bank.assign",
    "bank.send_payout_batch": "as bank.assign",
    "bank.approve_payee": "the tests of bank try it with one officer alone",
    "bank.set_reading_options": "as bank.approve_payee",
    "bank.reconcile_token_account": "as bank.assign",
    "bank.fail_payout": "as bank.assign",
    "bank.post_confirmed": "it is a connector's, whose powers the tests of bank try",
    "bank.report_payout": "as bank.post_confirmed",
    "bank.confirm_balance": "as bank.post_confirmed",
    "bank.release_entry": "as bank.assign",
    "bank.revoke_connector": "as bank.assign",
    "bank.accept_schedule": "it needs an employer; the tests of payroll try it with each officer alone",
    "bank.close_schedule": "as bank.accept_schedule",
    "bank.make_deduction_list": "as bank.accept_schedule",
    "bridge.settle": "the module asks for two treasurers",
    "settlement.settle_estate": "it takes two directors, which the tests of nominees show",
    "lending.accept": "it is the borrower's; the row only refuses",
    "lending.decide": "it is open to all; the row only refuses",
}
"""Gated methods that one holder may call alone, and that the walk does not try, with the reason."""

READ_ROLES_OF_OTHERS = {
    "assets.cash_out": "the member names a teller",
    "assets.cash_out_with_charges": "as assets.cash_out",
    "treasury.post_booking": "it looks up the limit of a till",
    "auth.become_adviser": "an adviser holds no role",
    "settlement.settle": "it repays the member's own loans, by methods that only guard their privacy",
    "lending.apply": "an insider's loan is not automatic",
    "lending.apply_for_top_up": "as lending.apply",
}
"""Methods that look at a role without giving its holder any power."""

NOT_AUTHORITY = {
    make_successor: "it asks whether a seat is vacant",
    is_outsider: "it decides who may see a loan's figures",
    check_concerned: "it decides who may learn a member's status",
    run_stored: "the calls of a stored program meet the gate themselves",
}
"""Functions that look at roles for another purpose, which the search does not enter."""


def reaches_a_role_check(method):
    """Return whether a method's function, or one that it calls by name, asks who holds a role."""
    checks = {auth.holds_role, auth.list_roles, get_cashier, _get_custodian}
    seen, waiting = set(NOT_AUTHORITY), [unwrap(method.signature.function)]
    while waiting:
        function = waiting.pop()
        if function in checks:
            return True
        if function in seen:
            continue
        seen.add(function)
        names = list_names(function.__code__)
        if "has_role" in names or "Officers" in names:
            return True
        found = [function.__globals__.get(name) for name in names]
        found += [getattr(module, name, None) for module in found if ismodule(module) for name in names]
        found = [getattr(getattr(one, "signature", None), "function", one) for one in found]
        waiting += [unwrap(one) for one in found if isfunction(one) and one.__module__.startswith("protocol")]
    return False


def list_names(code):
    return [
        *code.co_names,
        *[name for inner in code.co_consts if isinstance(inner, CodeType) for name in list_names(inner)],
    ]


def test_every_method_that_checks_a_role_has_a_row_or_a_default():
    unlisted = [
        name
        for name, (contract, method) in METHODS.items()
        if find_control(contract, method) is None
        and name not in (*UNGATED, *READ_ROLES_OF_OTHERS)
        and method.capabilities != (v2.VOTE,)
        and contract.name
        not in ("controls", "multisig")  # they collect signatures, and grant nothing themselves
        and any(isinstance(one, v2.Signed | v2.Owner) for one in method.capabilities)
        and reaches_a_role_check(method)
    ]
    assert unlisted == [], unlisted
    assert [name for name in (*TABLE, *UNGATED) if name not in METHODS] == []
    assert reaches_a_role_check(METHODS["treasury.approve"][1])
    assert not reaches_a_role_check(METHODS["assets.transfer"][1])


def run_without_its_body(coop, contract, method, maker, *beside):
    """Return the code of the gate for a call that the method itself would accept; 0: it passes."""
    guarded = EVERYTHING.by_name["controls"].guard(contract, replace(method, run=lambda *_: None))
    actors = tuple(one.address for one in (maker, *beside))
    environment = Environment(coop.time, coop.today, coop.height + 1, 0, DOC, actors)
    context = Context(View(coop.state), coop.running, environment, contract, maker.address)
    try:
        guarded.run(context, *[example(field.kind) for field in method.arguments])
    except CallFailed as failure:
        return failure.code
    return 0


@pytest.mark.parametrize(
    "name",
    [name for name, pair in METHODS.items() if (row := find_control(*pair)) and row.duty in BY_THE_BOARD],
)
def test_a_method_of_the_board_takes_a_majority_of_the_directors(name):
    coop, (contract, method) = staffed(), METHODS[name]
    first, *others = reversed(coop.directors)  # the examples name member 1, who is then a party
    staff = (coop.supervisor, coop.treasurers[0], others[0], *PUPPETS)
    if name.startswith("opening.begin"):
        assert run_without_its_body(coop, contract, method, first, *others) == ControlsError.FOR_MEMBERS
        return
    assert run_without_its_body(coop, contract, method, first, *staff) == ControlsError.SIGNATURES
    assert run_without_its_body(coop, contract, method, first, *others[:2]) in (0, ControlsError.WAIT)


def find_holder(coop, role):
    return {
        "member": coop.members[25],
        "cashier": coop.till,
        "custodian": coop.bank,
        "registrar": coop.registrar,
        "treasurer": coop.treasurers[0],
        "board": coop.directors[0],
        "supervisors": coop.supervisor,
        "credit": coop.committee[0],
        "loan_officer": coop.loan_officers[0],
        "valuer": coop.valuer,
        "recorder": coop.members[26],
    }[role]


@pytest.mark.parametrize("role", ALONE)
def test_one_holder_with_any_number_of_new_keys_achieves_only_what_is_listed(role):
    coop, list_calls = prepare_examples()
    who = find_holder(coop, role)
    codes = {
        name: coop.fork().send(who, c(name, *arguments), beside=PUPPETS).code
        for name, arguments in list_calls(who).items()
    }
    assert {name for name, code in codes.items() if code == 0} == ALONE[role]


def test_the_walk_tries_every_gated_method_with_a_call_that_could_succeed():
    coop, list_calls = prepare_examples()
    gated = {
        name
        for name, pair in METHODS.items()
        if (row := find_control(*pair)) and row.duty not in BY_THE_BOARD
    }
    reached = {
        name
        for who in [find_holder(coop, role) for role in ALONE]
        for name, arguments in list_calls(who).items()
        if coop.fork().send(who, c(name, *arguments)).code in (0, *HELD_BACK)
    }
    assert gated - reached == set(WITHOUT_EXAMPLE)


def test_a_plugin_declares_its_row_beside_its_authority():
    coop, (contract, _) = staffed(), METHODS["feeds.open"]
    first, second, _ = coop.treasurers

    def declare(control):
        @v2.method(contract.id, 1, v2.Role("treasurer"), gas=1, control=control)
        def pay(ctx: v2.Ctx, payee: v2.Address) -> bool:
            """Pay somebody."""

        return pay

    assert run_without_its_body(coop, contract, declare(None), first) == 0
    assert (
        run_without_its_body(coop, contract, declare(v2.TWO_OFFICERS), first, *PUPPETS)
        == ControlsError.SIGNATURES
    )
    assert run_without_its_body(coop, contract, declare(v2.TWO_OFFICERS), first, second) == 0
    assert (
        run_without_its_body(coop, contract, declare(v2.RESOLUTION), first, second)
        == ControlsError.SIGNATURES
    )
