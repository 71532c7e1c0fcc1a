"""Every stored demo takes the contract bank by one decision, links an account and posts a statement.

That the stored blocks replay to the same roots is in `test_stored_books.py`.
"""

import pytest

from node.common.i18n.rule_changes import make_upgrade
from protocol.contracts import auth
from protocol.contracts.bank.records import AccountKind, AccountTerms, Target, TargetKind
from protocol.contracts.controls.officers import Officers
from protocol.contracts.ledger.chart import Chart
from protocol.vm.records import to_value
from protocol.vm.view import View
from tests.cluster.real_cluster import own_port
from tests.protocol.contracts.bank.banked import import_rows, row, total
from tests.protocol.contracts.teller.counter import current
from tests.protocol.founded import DAY, c
from tests.released.stored_books import DEMOS, list_nodes, name_of, unpack
from tests.released.test_running_loans import VOTERS, Continued, install, vote


def appoint_by_vote(coop, call):
    """Where nobody holds the role of the board, the members make every appointment."""
    policies = {one.type: coop.ask("voting", "policy", one.type) for one in coop.ask("voting", "policies")}
    kind = next(number for number, one in policies.items() if call[:2] in map(tuple, one.methods))
    coop.members, coop.types = VOTERS, {"appointment": kind}
    coop.decide("appointment", call, discussion=policies[kind].discussion // DAY, days=40)


@pytest.mark.parametrize("archive", DEMOS, ids=name_of)
def test_a_stored_co_op_takes_bank_by_one_vote_and_posts_a_statement(archive, tmp_path):
    unpack(archive, tmp_path / "stored", own_port())
    coop = Continued(list_nodes(tmp_path / "stored")[0])
    newer = coop.list_newer()
    assert "bank" in [one.name for one in newer] and coop.ask("members", "role", "bookkeeper") is None
    vote(coop, [make_upgrade(one) for one in newer])
    install(coop, newer)
    coop.wait(35 * DAY)

    officers = Officers(View(coop.state))
    board = [one for one in VOTERS if one.address in (officers.directors or officers.founders)]
    coop.bookkeeper = next(one for one in VOTERS if not officers.is_officer(one.address))
    coop.treasurers = board  # who approve the statement
    terms = AccountTerms("main", AccountKind.BANK, 1, None, (), coop.today - 1)
    link, is_founding = c("bank.link_account", *to_value(terms)), not officers.directors
    assert coop.file(board[0], board[1:], link, as_founding_board=is_founding)[1] == 0
    appoint = c("members.grant_role", coop.bookkeeper, "bookkeeper", 0)
    if is_founding and not auth.holds_role(View(coop.state), officers.founding[0].address, "board"):
        appoint_by_vote(coop, appoint)
    else:
        coop.file(board[0], board[1:], appoint, as_founding_board=is_founding)
    coop.wait(5 * DAY)

    before, money = current(coop, coop.bookkeeper), total(coop, Chart.BANK)
    number = coop.ask("members", "by_account", coop.bookkeeper.address).member
    import_rows(coop, [row(coop, 75_00, Target(TargetKind.MEMBER, number))])
    assert (current(coop, coop.bookkeeper), total(coop, Chart.BANK)) == (before + 75_00, money + 75_00)
