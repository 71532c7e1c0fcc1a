"""Twenty months of the village on three real nodes, overseen by the commands that people type.

Members and auditors come through a proxy: a chain of development would show its own machine everything.
"""

import csv
import json
import re
import shlex
import shutil
import subprocess
import sys
import threading
from contextlib import closing, contextmanager
from decimal import Decimal
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import httpx
import openpyxl
import pytest

from node.client.rpc import RpcClient
from node.common.failure import Failure
from node.devtools.localnet.demo_coop import CREDIT, NAMES
from tests.cluster.real_cluster import coop, coopd, run, wait_equal, wait_served, wait_until
from tests.node.backoffice.accounting.test_forms import validate
from tests.node.backoffice.risk.test_limits import by_hand
from tests.patience import PATIENCE_SECONDS
from tests.system_tools import find_tool
from tests.web.village import Village, at

pytestmark = [pytest.mark.cluster, pytest.mark.slow]
in_both_languages = pytest.mark.parametrize("language", ["en", "zh"])

TODAY, ELEVEN_MONTHS_AGO = "2061-08-20", "2060-09-20"
SAVED = "1234.57"
"""By each of four members."""


class Forwarder(BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        headers = {**self.headers, "X-Forwarded-For": "192.0.2.7"}
        url, options = self.server.gateway + self.path, {"timeout": PATIENCE_SECONDS, "trust_env": False}
        answer = httpx.request(self.command, url, content=body, headers=headers, verify=False, **options)
        self.send_response(answer.status_code)
        self.send_header("Content-Length", str(len(answer.content)))
        self.end_headers()
        self.wfile.write(answer.content)

    do_GET = do_POST

    def log_message(self, *_):
        pass


@contextmanager
def serve_proxy(gateway):
    with ThreadingHTTPServer(("127.0.0.1", 0), Forwarder) as server:
        server.gateway = gateway
        threading.Thread(target=server.serve_forever).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()


class Overseen(Village):
    """Members use the first node, and reports are made at the last."""

    def connect(self, proxy):
        self.folder, self.proxy, self.spent = self.home.parent, proxy, {}
        self.wallet = Path(shutil.copytree(self.net.member_home, self.folder / "wallet"))
        self.type(f"connect {proxy}")

    def type(self, line, check=True):
        """Type a line of `coop`; returns all that it shows."""
        done = run("node.cli.coop", "--home", str(self.wallet), "--yes", *shlex.split(line), check=check)
        return done.stdout if "--json" in line else done.stdout + done.stderr

    def read(self, line):
        return json.loads(self.type(f"--json {line}"))

    def operate(self, line, node="n3"):
        wait_equal(self.net)
        return coopd(*shlex.split(line), home=Path(self.net.node(node).home)).stdout

    def audit(self, line, who="audit"):
        return self.coopd("audit", *shlex.split(line), "--wallet", str(self.wallet), "--as", who).stdout

    def advance(self, span):
        super().advance(span)
        wait_served(self.net.node("n1"), wait_equal(self.net)[0].height)

    def borrow(self, who, yuan, *approvers):
        loan = self.do(who, "lending.apply", ..., 1, yuan * 100, 12, 48_000_000, "Seeds")
        for approver in approvers:
            self.do(approver, "lending.give_reason", loan, bytes(32))
            self.do(approver, "lending.approve", loan)
        if not approvers:
            self.do(who, "lending.decide", loan)
        self.type(f"--as {who} loan accept {loan}")
        self.spent[who] = self.balance(who)  # Set-off would otherwise pay the instalments.
        self.pay(who, "dan", self.spent[who])


def live(village):
    """Three borrow and never pay. An auditor finds two things in 2060, of which one is put right."""
    budget = village.folder / "budget.toml"
    budget.write_text('year = 2060\n[income]\n4010 = "150.00"\n4020 = "1,100.00"\n')
    village.type(f"--as eve call docs register eve @{budget} budget 0")
    for who in ("ada", "eve", "lin", "mei"):
        village.do(who, "savings.open", ..., 1, int(Decimal(SAVED) * 100))
    village.advance("2060-07-15T12:00")
    village.borrow("lin", 600), village.borrow("mei", 900)
    village.advance("2060-11-01T12:00")
    village.type(
        "--as sol audit engage audit --scope books --from-day 2060-01-01 --to-day today --until +30d"
    )
    for who in ("audit", "eve"):
        village.type(f"--as {who} memo publish")
    village.type("--as audit audit raise 'Slip 7 is missing' --due +14d")
    village.type("--as audit audit raise 没有盘点现金 --weight major --due +14d")
    village.type("--as eve audit answer 1 'It is found'")
    village.type("--as audit audit close 1")
    village.advance("2061-05-15T12:00")
    village.operate(f"--yes year close 2060 --as dan --wallet {village.wallet}")
    village.borrow("eve", 700, *CREDIT)
    village.advance(f"{TODAY}T06:00")


@pytest.fixture(scope="module")
def village(tmp_path_factory):
    running = Overseen(tmp_path_factory.mktemp("overseen") / "ln")
    try:
        with serve_proxy(running.net.node("n1").url.removesuffix("/rpc")) as proxy:
            running.connect(proxy)
            live(running)
            yield running
    finally:
        running.net.stop()


def export(village, line, name):
    village.operate(f"export {line} --out {village.folder / name}")
    return village.folder / name


def read_balances(village, day):
    """Return the trial balance of a day, each class on its own side."""
    with export(village, f"csv --report trial-balance --to-day {day}", "day.csv").open(
        encoding="utf-8-sig"
    ) as file:
        rows = [row for row in csv.DictReader(file) if row["class"]]
    return {
        int(row["class"]): int(Decimal(row["closing"]) * (100 if row["class"][0] in "15" else -100))
        for row in rows
    }


@pytest.mark.parametrize(
    ("day", "year_before", "late", "largest", "insiders"),
    [(TODAY, "2060-08-20", 70_000, 70_000, 70_000), (ELEVEN_MONTHS_AGO, None, 150_000, 90_000, 0)],
)
def test_ratios_are_those_of_a_calculation_by_hand(village, day, year_before, late, largest, insiders):
    before = read_balances(village, year_before) if year_before else {}
    expected = by_hand(read_balances(village, day), before, late, 0, largest, insiders)
    for node in ("n1", "n3"):
        (shown,) = json.loads(village.operate(f"--json watch --private --day {day}", node))
        assert {one["name"]: one["bp"] for one in shown["indicators"]} == expected


@in_both_languages
def test_the_day_on_which_a_limit_was_crossed_is_shown(village, language):
    since = {"en": "too high since 2060-09-15", "zh": "自 2060-09-15 起偏高"}[language]
    shown = village.operate(f"--lang {language} watch --day {ELEVEN_MONTHS_AGO}")
    assert re.search(f"A1 .*{since}", shown), shown


@in_both_languages
def test_the_report_tells_what_is_overdue_and_verifies_without_a_network(village, language, tmp_path):
    report, budget = tmp_path / "report.html", village.folder / "budget.toml"
    village.operate(f"--lang {language} year report 2060 --private --budget {budget} --out {report}")
    page = report.read_text()
    closed, overdue = {"en": ("closed", "overdue"), "zh": ("已了结", "过期未答复")}[language]
    assert f'"I1-0">{closed}<' in page and f'"I2-0">{overdue}<' in page and ">1,250.00<" in page
    offline = tmp_path / "offline"
    shutil.copytree(village.wallet, offline)
    (offline / "connection.json").unlink()
    verified = coop("--lang", language, "verify", "report", str(report), home=offline).stdout
    assert {"en": "agrees with the books", "zh": "与账本相符"}[language] in verified
    report.write_text(page.replace(">1,250.00<", ">1,350.00<"))
    mark = re.search(r'"(D\d+)-0">1,250.00<', page)[1]
    refused = coop("--lang", language, "verify", "report", str(report), home=offline, check=False)
    assert refused.returncode and mark in refused.stderr and "1,350.00" in refused.stderr


@in_both_languages
def test_a_reader_reads_his_scope_and_days_members_see_it_and_the_log_goes_on_record(village, language):
    who, said = {"en": "nils", "zh": "oya"}[language], f"--lang {language}"
    days = "--from-day 2060-07-01 --to-day 2060-07-31"
    village.type(f"--as sol audit engage {who} --scope accounts {days} --until +1h")
    reading = f"{said} --as {who} statement --of lin"
    assert "+600.00" in village.type(f"{reading} {days}")
    assert "1,24" in village.type(f"{said} --as {who} statement --savings 3 {days}"), "with its interest"
    refused = village.type(f"{reading} {days.replace('07-31', '08-01')}", check=False)
    assert "reader.outside" in refused and "accounts (2060-07-01 - 2060-08-01)" in refused
    assert "reader.outside" in village.type(f"{said} --as {who} loan show --loan 1", check=False)
    assert re.search(f"{who} .*member_getStatement", village.type(f"{said} --as lin audit access-log"))
    assert who not in village.type(f"{said} --as bo audit access-log")
    village.advance("1d")
    assert "rpc.not_yours" in village.type(f"{reading} {days}", check=False)

    def is_on_record():
        village.advance("11m")
        return json.loads(village.operate("--json audit log", "n1"))[-1]["isOnRecord"]

    wait_until(is_on_record, "the node records its log on the ledger")
    last = village.operate(f"{said} audit log", "n1").splitlines()[-1]
    assert last.endswith({"en": "  recorded on the ledger", "zh": "已登记"}[language])


@in_both_languages
def test_a_finding_is_read_by_its_owner(village, language):
    shown = village.type(f"--lang {language} --as eve audit show 2")
    assert "没有盘点现金" in shown and {"en": "OVERDUE", "zh": "已超期"}[language] in shown
    assert village.read("--as eve audit show 1")["words"] == {
        "text": "Slip 7 is missing",
        "answer": "It is found",
    }


@in_both_languages
def test_two_draw_one_sample_and_differs_is_a_finding_at_once(village, language, tmp_path):
    first, second = {"en": ("pia", "qiu"), "zh": ("rosa", "tao")}[language]
    for who in (first, second):
        days = "--from-day 2060-01-01 --to-day today"
        village.type(f"--as sol audit engage {who} --scope accounts,loans {days} --until +9d")
    village.audit("seed savings 3 --by amount", first)
    village.advance("1m")
    drawn = json.loads(village.audit(f"sample --json --out {tmp_path / 'a.json'}", first))
    again = json.loads(
        village.audit(f"sample --json --out {tmp_path / 'b.json'} --secret {drawn['secret']}", second)
    )
    assert again["rows"] == drawn["rows"] and sum(row["hits"] for row in drawn["rows"]) == 3
    written = json.loads(
        village.audit(f"letters {tmp_path / 'a.json'} --json --lang {language} --contact Box", first)
    )
    letter = written["letters"][0]
    assert f"coop audit dispute {letter['code']}" in Path(written["file"]).read_text()
    who = NAMES[letter["member"] - 1]
    receipt = village.read(f"--as {who} audit dispute {letter['code']}")
    assert [event["event"] for event in receipt["events"]].count("raised") == 1, "in the block of the answer"
    assert village.read("--as fay audit findings")[-1]["raisedBy"] == at(who)


@in_both_languages
def test_programs_of_others_read_the_exports(village, language):
    said = f"--lang {language} --from-day 2060-03-04 --to-day 2060-10-17"
    sheet = openpyxl.load_workbook(
        export(village, f"xlsx --report trial-balance {said}", "t.xlsx")
    ).worksheets[0]
    rows = [[Decimal(str(cell)) for cell in row[-4:]] for row in list(sheet.values)[1:] if row[0]]
    opening, debits, credits, closing_ = map(sum, zip(*rows, strict=True))
    assert opening == closing_ == 0 and debits == credits > 0
    assert validate(export(village, f"saf-t {said}", "t.xml").read_text()) == "- validates\n"
    ledger = export(village, f"beancount --report ledger {said}", "t.beancount")
    subprocess.run([Path(sys.executable).with_name("bean-check"), ledger], check=True)
    village.type(f"--as lin export ofx {said} --out {village.folder / language}.ofx")
    command = [find_tool("ofxdump", "ofx"), village.folder / f"{language}.ofx"]
    dump = subprocess.run(command, capture_output=True, check=True).stdout.decode()
    assert re.findall(r"Total money amount: (\S+)", dump) == [
        "600.00",
        "-6.00",
        f"-{village.spent['lin'] / 100:.2f}",
    ]
    assert {"en": "loan 1 paid out", "zh": "发放 1 号贷款"}[language] in dump


@in_both_languages
def test_nothing_is_told_of_four_savers(village, language):
    with closing(RpcClient(village.proxy)) as stranger:
        assert stranger.call("savings_total", product=1)["hidden"]
        with pytest.raises(Failure):
            stranger.call("savings_get", address=at("ada"))
    total, asked = (
        f"{read_balances(village, TODAY)[2020] / 100:,.2f}",
        f"--lang {language} query savings total 1",
    )
    assert total in village.type(f"--as eve {asked}"), "a treasurer"
    told = village.type(f"--as bo {asked}")
    assert total not in told and {"en": "fewer than 5", "zh": "不足 5"}[language] in told


def test_a_payment_to_fifty_shows_each_the_own_row(village):
    payees = [*NAMES[1:], "till"]
    wages = "; ".join(f"assets.transfer {who} 1 70.{number:02} -" for number, who in enumerate(payees, 1))
    paid = village.read(f"--as ada multisig propose ada '{wages}'")["id"]
    shutil.rmtree(village.wallet / "receipts")  # The payer's is on a machine of her own.
    for language, who, own in (("en", "bo", "70.01"), ("zh", "gus", "70.06")):
        shown = village.type(f"--lang {language} --as {who} explain {paid}")
        assert set(re.findall(r"\b70\.\d\d", shown)) == {own}, shown
        assert village.read(f"--as {who} verify receipt {paid}")["legs"][0]["amount"] == own.replace(".", "")
