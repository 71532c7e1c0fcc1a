"""An auditor reads rows of his scope and days, and nothing else or later; members see it."""

import hashlib

from node.daemon.jobs.access_log import PAUSE_SECONDS, make_record
from node.devtools.localnet.demo_genesis import demo_address
from node.gateway.methods import readers
from node.gateway.methods.table import build_methods
from protocol.builtins import REGISTRY
from protocol.contracts.policies import address_of_key
from tests.protocol.calls import lending, savings

JANUARY = ("2040-01-01", "2040-01-31")
OUTSIDE, NOT_YOURS = "reader.outside", "rpc.not_yours"


def statement(village, who="audit", days=JANUARY, **more):
    dated = {"fromDay": days[0], "toDay": days[1]} if days else {}
    return village.ask(who, "member_getStatement", address=village.address("ada"), **dated, **more)


def test_every_method_of_a_scope_exists_and_tells_its_day():
    methods = {
        method.name: method.params.__struct_fields__
        for method in build_methods(REGISTRY)
        if method.access.auditor
    }
    undated = [name for name in methods if not {"at", "id", "day"} & set(methods[name])]
    # These show today, name a period, or show nothing.
    of_screens = ("staff_", "directory_", "member_getPeriod", "bank_compareStatement", "bank_putFile")
    assert [name for name in undated if not name.startswith(of_screens)] == []


def test_rows_of_his_days_and_of_no_other(village):
    in_january = village.json("--as ada -y pay bo 1")["id"]
    village.chain.go_to("2040-02-02", 40)
    in_february = village.json("--as ada -y pay bo 2")["id"]
    assert statement(village) == NOT_YOURS
    village.engage(days=JANUARY)
    read = statement(village)
    assert read["rows"][-1]["amount"] == "100" and read["rowsTotal"] == read["rows"][-1]["sequence"]
    assert statement(village, first=999)["closing"] == read["closing"], "nor the balance of today"
    for days in (("2040-01-01", "2040-02-01"), ("2039-12-31", "2040-01-31"), None):
        assert statement(village, days=days) == OUTSIDE
    assert statement(village, prove=True) == OUTSIDE
    assert village.ask("audit", "assets_balance", address=village.address("ada"), asset=1) == OUTSIDE
    assert village.ask("audit", "audit_explain", id=in_january)["legs"][0]["amount"] == "100"
    assert village.ask("audit", "audit_explain", id=in_february) == OUTSIDE
    assert village.ask("audit", "audit_listHoldings", of="balances", day="2040-02-01") == OUTSIDE
    assert village.ask("audit", "tx_list", address=village.address("ada")) == NOT_YOURS
    assert village.ask("audit", "chain_getBlock", block=2, full=True) == NOT_YOURS


def test_each_scope_opens_its_own_methods(village):
    village.chain.borrow("bo", 1_000, 3)
    asked = {
        "books": ("treasury_bookings", {}),
        "accounts": ("shares_holdings", {"member": 2}),
        "loans": ("loan_get", {"loan": 1}),
        "votes": ("members_offices", {"holder": village.address("eve")}),
        "names": ("members_member", {"member": 2}),
    }
    for scope in asked:
        number = village.engage(scope)
        answers = {name: village.ask("audit", method, **params) for name, (method, params) in asked.items()}
        assert isinstance(answers.pop(scope), dict) and set(answers.values()) == {OUTSIDE}, scope
        assert isinstance(statement(village), dict) == (scope == "accounts")
        village.ok(f"--as sol -y audit end {number}")
    assert village.ask("audit", "loan_list") == NOT_YOURS
    village.engage("loans")
    assert village.ask("audit", "loan_list") == OUTSIDE, "the log could not say whose"


def test_nothing_after_his_time_or_once_he_holds_an_office(village):
    village.engage(until="+2h")
    until = village.trusted("audit_engagement", engagement=1)["value"]["terms"]["until"]
    village.idle_seconds = until - village.chain.executor.head.time_ms // 1_000
    assert "rows" in statement(village)
    village.idle_seconds += 1
    assert statement(village) == NOT_YOURS
    village.idle_seconds = 0
    village.engage(who="lin")
    assert "items" in village.ask("lin", "audit_listHoldings", of="balances", day="2040-02-01")
    assert "rows" in statement(village, "lin")
    village.ok("--as dan -y call members grant_role lin registrar 0")
    # A registrar reads one member's statement by that office, but not the balances of all.
    assert village.ask("lin", "audit_listHoldings", of="balances", day="2040-02-01") == NOT_YOURS
    refused = village(
        "--as sol -y audit engage eve --scope books --from-day today --to-day today --until +1d"
    )
    assert "audit.holds_office" in refused.text


def test_a_member_sees_who_read_what_of_him(village, monkeypatch):
    village.engage()
    assert village.ok("--as ada audit access-log") == "No auditor or officer has accessed your records.\n"
    statement(village), statement(village), statement(village, days=None)
    village.chain.go_to("2040-01-02")
    village.ask("audit", "audit_listHoldings", of="shares", day="2040-01-01")
    monkeypatch.setattr(readers, "READINGS_PAGE_DAYS", 1)

    def seen(who):
        return [
            (row["day"], row["method"], row["calls"]) for row in village.json(f"--as {who} audit access-log")
        ]

    assert seen("ada") == [("2040-01-02", "audit_listHoldings", 1), ("2040-01-01", "member_getStatement", 2)]
    assert seen("bo") == seen("ada")[:1]
    assert "1 号审计委托" in village.ok("--lang zh --as ada audit access-log")
    assert "books, accounts, loans" in village.ok("--as ada audit engagements")
    assert village.ask("bo", "audit_listReadings", address=village.address("ada")) == NOT_YOURS


def test_what_cannot_be_logged_is_not_shown_and_a_cut_line_spoils_nothing(village, tmp_path):
    village.engage()
    (tmp_path / "readers").write_text("in the way")
    assert statement(village) == "reader.no_log"
    (tmp_path / "readers").unlink()
    statement(village)
    with (tmp_path / "readers/2040-01-01.log").open("ab") as file:
        file.write(b'\n{"time":1,"rea\xff')
    statement(village)
    assert village.json("--as ada audit access-log")[0]["calls"] == 2


def test_the_digest_of_a_day_goes_on_record_once(village, tmp_path):
    village.engage()
    statement(village)
    chain, log = village.chain, village.gateway.service.read_log
    key = chain.operators[0].node_key

    def record():
        return make_record(log, chain.executor, key, chain.executor.head.time_ms // 1_000)

    chain.commit_later(12 * 3_600 + PAUSE_SECONDS // 2)
    assert record() is None
    assert make_record(log, chain.executor, key, 2**32) is None, "a fast clock ends no day"
    chain.commit_later(PAUSE_SECONDS)
    chain.commit(record())
    assert record() is None
    digest = "0x" + hashlib.sha256((tmp_path / "readers/2040-01-01.log").read_bytes()).hexdigest()
    found = village.trusted("docs_find", commitment=digest)["value"]
    node = village.home.format_address(address_of_key(key.public_key))
    assert (found["kind"], found["owner"]) == ("readers 2040-01-01", node)


def test_holdings_of_a_past_day_are_what_stood_then(village, monkeypatch):
    chain = village.chain
    loans = [chain.borrow(who, yuan, 2) for who, yuan in (("ada", 1_000), ("bo", 2_000))]
    account = chain.do("cy", savings.open(demo_address("cy"), 1, 30_000))
    kinds = ("loans", "savings", "shares", "balances")

    def read(of, **params):
        rows, after = [], 0
        while after is not None:
            page = village.trusted("audit_listHoldings", of=of, day="2040-01-01", after=after, **params)
            rows, after = rows + [tuple(row.values()) for row in page["items"]], page["next"]
        return rows

    then = {of: read(of) for of in kinds}
    assert then["loans"] == [(1, 1, "100000"), (2, 2, "200000")] and then["savings"] == [
        (account, 3, "30000")
    ]
    assert len(then["shares"]) == 50 and then["balances"][0][2] == str(village.balance("ada"))
    assert read("savings", before=chain.executor.head.height) == []
    chain.go_to("2040-03-05", 31)
    chain.do("ada", lending.pay_due(demo_address("ada"), loans[0], 1 << 40))
    chain.borrow("cy", 3_000, 2)
    village.ok(f"--as cy -y savings close {account}")
    village.ok("--as bo -y shares buy 1")
    monkeypatch.setattr(readers, "HOLDINGS_PAGE_ROWS", 7)
    assert {of: read(of) for of in kinds} == then
    now = village.trusted("audit_listHoldings", of="loans", day="2040-03-05")["items"]
    assert [row["row"] for row in now] == [2, 3]
    assert village.ask("ada", "audit_listHoldings", of="loans", day="2040-03-05") == NOT_YOURS
