"""A refusal says which approvals are missing and who can give them."""

from node.common.control_refusals import explain_refusal
from tests.protocol.contracts.bank.banked import import_call, make_statement, row
from tests.protocol.contracts.controls.office import open_office


def test_the_refusal_asks_for_an_elected_officer_only_until_one_has_signed():
    coop = open_office()
    call = import_call(make_statement(coop, [row(coop, 600_000_00)])[0])

    def explain(*others):
        refused = coop.send(coop.bookkeeper, call, beside=others)
        return str(explain_refusal("controls.signatures", refused.reason, str, str))

    assert explain(*coop.treasurers).endswith("one of them a director or a supervisor; approvals missing: 1.")
    assert explain(coop.directors[0]).endswith("who have no interest in it; approvals missing: 1.")
