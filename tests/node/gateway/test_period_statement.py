"""The printed statement: all of a member's accounts for any period, for that member alone."""

import pytest

from node.backoffice.counter.statements import STATEMENT_ROWS_MAX
from node.backoffice.founding.programs import call
from node.common.failure import Failure
from node.common.journal.postings import format_day
from node.gateway.methods import statements
from protocol import codec
from protocol.contracts.members.records import MemberStatus
from protocol.merkle.proof import list_root
from tests.node.cli.member.founded_shell import StoredCoop, open_town
from tests.protocol.founded import DAY, DOC, c
from tests.protocol.ledger_world import person

HOLDER, MEMBER = person("m4"), 10
SAVINGS_BOOK = 3


def ask(town, first, last, who="m4"):
    days = {"fromDay": format_day(first), "toDay": format_day(last)}
    return town.sign_in(who).call("member_getPeriod", member=MEMBER, **days)


def refusal(*question, **given):
    with pytest.raises(Failure) as refused:
        ask(*question, **given)
    return refused.value.label.split()[-1]


def test_p18_a_statement_has_every_account_of_its_period_also_one_that_was_closed_since(town):
    coop = town.coop
    account = coop.do(HOLDER, c("savings.open", HOLDER, SAVINGS_BOOK, 1_000_00))
    coop.wait(DAY)
    day = coop.today
    coop.do(coop.till, c("teller.deposit", coop.till, HOLDER, 1, 700_00, b"", ((2, account, 200_00),)))
    coop.do(HOLDER, c("assets.transfer", HOLDER, person("m5"), 1, 50_00, b"<b>seeds</b>"))
    coop.wait(DAY)
    coop.do(HOLDER, c("savings.close", HOLDER, account))

    statement = ask(town, day, day)
    current, savings, shares = statement["accounts"]
    assert [(row["amount"], row["memo"], row["member"]) for row in current["rows"]] == [
        ("70000", "", None),
        ("-20000", "", None),
        ("-5000", "<b>seeds</b>", 11),
    ]
    assert current["rows"][0]["receipt"] == {"teller": town.address("till"), "receipt": 13}
    assert int(current["closing"]) - int(current["opening"]) == 450_00
    assert (savings["name"], savings["opening"], savings["closing"]) == ("Savings Book", "100000", "120000")
    assert (shares["kind"], shares["rows"], shares["closing"]) == ("shares", [], "250000")
    assert ask(town, day, day + 400)["lastDay"] == coop.today


def test_a_statement_is_refused_to_others_and_for_a_wrong_or_too_long_period(town, monkeypatch):
    today = town.coop.today
    assert refusal(town, today, today, who="m5") == "rpc.not_yours"
    assert refusal(town, today, today - 1) == refusal(town, today + 1, today + 2) == "rpc.bad_params"
    rows = sum(len(one["rows"]) for one in ask(town, 0, today)["accounts"])
    assert 0 < rows < STATEMENT_ROWS_MAX
    monkeypatch.setattr(statements, "STATEMENT_ROWS_MAX", rows)
    assert ask(town, 0, today)["member"] == MEMBER
    monkeypatch.setattr(statements, "STATEMENT_ROWS_MAX", rows - 1)
    assert refusal(town, 0, today) == "rpc.too_large"


class Imported(StoredCoop):
    """Its only member had 4,000.00 in the old books, which ended two days before the founding."""

    def join(self, one):
        if one != self.directors[0]:
            return
        self.cut_over, totals = self.today - 2, ((1010, 4_000_00), (2010, -4_000_00))
        calls = (
            call("members.take_over", 1, 1, one.address, self.today - 900, MemberStatus.ACTIVE, DOC, None),
            call("assets.take_over_cash", self.bank.address, True, 4_000_00),
            call("assets.take_over_balance", one.address, 4_000_00),
        )
        part, reserved = codec.encode(((), calls)), ((1, 1), (0, 0), (0, 0))
        begin = c("opening.begin", list_root([part]), 1, 1, self.cut_over, totals, reserved, self.time + DAY)
        assert self.by_founders(begin) == 0
        self.do(self.till, c("opening.put", 1, 0, part, ()))
        self.bring_cash(self.till, one, 700_00)


def test_s13_the_statement_of_an_imported_member_opens_at_the_cut_over(tmp_path, monkeypatch):
    coop = Imported(tmp_path / "founded", members=5)
    coop.chain.store.close()
    for town in open_town(coop, tmp_path, monkeypatch):
        for last, amounts in ((coop.cut_over, []), (coop.today, ["70000"])):
            days = {"fromDay": "2025-11-01", "toDay": format_day(last)}
            statement = town.sign_in("d0").call("member_getPeriod", member=1, **days)
            (current,) = statement["accounts"]
            assert (statement["firstDay"], current["opening"]) == (coop.cut_over, "400000")
            assert [row["amount"] for row in current["rows"]] == amounts
