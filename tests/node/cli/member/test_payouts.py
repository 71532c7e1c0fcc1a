"""Pay-outs from the terminal, each person at their own home: from a destination to the bank's file."""

import json
from types import SimpleNamespace

import pytest

from node.backoffice.payouts.checking import _SHOWN_CHARS_MAX, FILE_BYTES_MAX
from node.backoffice.payouts.orders import TOWN_CHARS_MAX
from node.client import Client
from node.client.destinations import Destination, write_destinations
from node.client.directory_calls import read_calls
from node.common.failure import Failure, slug_of
from node.common.journal.postings import format_day
from protocol.contracts.bank import payout_batches
from protocol.contracts.bank.records import AccountKind
from protocol.contracts.bank.rules import BankRules
from protocol.contracts.charging.records import Occasion, Price
from protocol.contracts.ledger.chart import Chart
from tests.node.backoffice.payouts.test_payout_files import SWISS, TURKISH, find, load_schema
from tests.node.cli.member.founded_shell import key_of
from tests.node.cli.member.payout_town import IBAN, found_paying, open_paying
from tests.protocol.contracts.bank.banked import NUMBER, books, import_rows, link, open_items, row
from tests.protocol.contracts.bank.paying_out import money, states, to_batch
from tests.protocol.contracts.charges.charging import decide
from tests.protocol.contracts.controls.jobs import apply_for_loan, give_reason
from tests.protocol.founded import DAY, c
from tests.protocol.ledger_world import person

WRITE = f"--yes bank payout write RF06B0000001 --from {NUMBER} --out"


@pytest.fixture(scope="module")
def founded(tmp_path_factory):
    return found_paying(tmp_path_factory.mktemp("payouts"))


@pytest.fixture
def town(founded, tmp_path, monkeypatch):
    with open_paying(founded, tmp_path, monkeypatch) as opened:
        opened.ok("m4", f"--yes bank destination add {IBAN.lower()} --name 'Amina Otieno'")
        opened.ok("m5", "--yes bank destination add 0011-2233 --bank 68 --name =王小明")
        opened.coop.wait(2 * DAY)
        yield opened


def refused(town, name, line):
    code, text = town.run(name, line)
    assert code, text
    return text


def approve_two(town):
    town.ok("m4", "--yes withdraw 400 --to 1014")
    town.ok("m5", "--yes withdraw 300 --to bank")
    assert "coop bank payout approve RF06B0000001" in town.ok("m6", "--yes bank payout make main")
    town.ok("m1", "--yes bank payout approve RF06B0000001")


def test_from_the_request_to_the_statement(town, tmp_path):
    approve_two(town)
    assert "omit --bom" in refused(town, "m6", f"{WRITE} a.xml --bom")
    assert "own account number" in refused(town, "m6", "--yes bank payout write 1 --out a.xml")
    assert "not one that the board has linked" in refused(
        town, "m6", f"--yes bank payout write 1 --from {IBAN} --out a"
    )
    town.ok("m6", f"{WRITE} a.xml --dry-run")
    assert town.sign_in("m6").call("payout_writeFile", batch=1, format="csv")["content"] is None
    assert (states(town.coop, 1, 2), (tmp_path / "a.xml").exists()) == (["approved"] * 2, False)

    assert "sent before" not in town.ok("m6", f"{WRITE} a.xml")
    written = (tmp_path / "a.xml").read_bytes()
    load_schema("09").validate(written.decode())
    assert (find(written, "CdtrAcct/Id/IBAN"), find(written, "CdtrAcct/Id/Othr/Id")) == ([IBAN], ["00112233"])
    town.coop.wait(DAY)
    town.ok("m4", "--yes bank destination remove 1014")
    assert "sent before" in town.ok("m2", f"{WRITE} b.xml")
    assert (tmp_path / "b.xml").read_bytes() == written
    town.ok("m6", f"{WRITE} c.csv --format csv")
    assert "RF60P0000002,'=王小明,00112233,68,300.00" in (tmp_path / "c.csv").read_text(encoding="utf-8")
    town.ok("m6", f"{WRITE} marked.csv --format csv --bom")
    assert (tmp_path / "marked.csv").read_bytes() == b"\xef\xbb\xbf" + (tmp_path / "c.csv").read_bytes()

    import_rows(town.coop, [row(town.coop, -700_00, to_batch(1))])
    assert [one["state"] for one in town.json("m4", "withdraw")] == ["paid"]
    assert "could now pay twice" in refused(town, "m6", f"{WRITE} d.xml")
    assert "No pay-out is under way" in town.ok("m6", "bank payout")
    stored = b"".join(path.read_bytes() for path in town.chain.path.rglob("*") if path.is_file())
    assert not [secret for secret in (IBAN, "00112233", "Otieno") if secret.encode() in stored]


def test_a_payout_is_not_taken_for_the_payment_that_has_its_reference(town):
    payer, payee = Client.connect("http://localhost:1").account(key_of("m5")), person("m4").address
    first = payer.pay(payee, 2_500, reference="RF60P0000002")
    approve_two(town)
    town.ok("m6", f"{WRITE} a.xml")
    import_rows(town.coop, [row(town.coop, -700_00, to_batch(1))])
    assert [one.amount for one in payer.follow(wait=False) if one.reference == "RF60P0000002"] == [
        -2_500,
        -300_00,
    ]
    assert payer.pay(payee, 2_500, reference="RF60P0000002").tx_id == first.tx_id


def shrink_batches(monkeypatch):
    """Let two pay-outs need a bulk batch."""
    for module in ("protocol.contracts.bank.payout_batches", "node.gateway.methods.staff.payouts"):
        monkeypatch.setattr(f"{module}.BATCH_PAYOUTS_MAX", 1)


def test_a_bulk_batch_has_one_approval_and_one_file(town, tmp_path, monkeypatch):
    shrink_batches(monkeypatch)
    monkeypatch.setattr(
        "node.cli.member.payouts.time",
        SimpleNamespace(monotonic=lambda: 0, sleep=lambda _: town.coop.wait(1)),
    )
    approve_two(town)
    town.coop.wait(1)
    town.ok("m6", f"{WRITE} a.xml")
    written = (tmp_path / "a.xml").read_bytes()
    load_schema("09").validate(written.decode())
    assert (find(written, "MsgId"), find(written, "InstdAmt")) == (["RF06B0000001"], ["400.00", "300.00"])
    assert "pay-outs: 2, total: 700.00" in town.ok("m1", "bank payout check a.xml")
    town.ok("m6", f"{WRITE} a.csv --format csv")
    assert "RF06B0000001; pay-outs: 2" in town.ok("m1", "bank payout check a.csv")
    assert "no approved batch" in refused(town, "m6", "--yes bank payout write 2 --format csv --out part.csv")
    assert "Part RF76B0000002: 400.00" in town.ok("m6", "bank payout")

    day, balance = format_day(town.coop.today), books(town.coop) // 100 - 700
    statement = f"Date,Description,Amount,Balance\n{day},RF06B0000001,-700.00,{balance}.00"
    (tmp_path / "day.csv").write_text(statement, encoding="utf-8")
    town.run("m6", f"--yes bank import main day.csv --currency KES --until {day}")
    (filed,) = town.coop.ask("controls", "requests", None)
    town.ok("m1", f"--yes bank approve {filed.request} day.csv --currency KES")
    assert (states(town.coop, 1, 2), open_items(town.coop)) == (["paid", "paid"], {})


def test_details_that_the_member_has_not_signed_are_never_written(town, tmp_path):
    approve_two(town)
    other = write_destinations([Destination.make("bank", "NO9386011117947", "Amina Otieno")])
    upload = town.sign_in("m4").call("directory_putOwnEntry", kind="destinations", content=other)
    town.coop.do(person("m4"), *read_calls(upload["calls"], town.open_home("m4").chain().hrp))
    assert "lacks the details that the member signed for RF87P0000001" in refused(
        town, "m6", f"{WRITE} a.xml"
    )
    town.file("m6", "bank payout fail RF87P0000001")
    assert states(town.coop, 1) == ["approved"]
    town.ok("m1", "--yes bank payout fail 1")
    town.ok("m6", f"{WRITE} a.xml")
    assert find((tmp_path / "a.xml").read_bytes(), "EndToEndId") == ["RF60P0000002"]
    assert money(town.coop, person("m4"))[1] == 0


def test_an_open_debit_stops_a_failure_under_the_first_version_of_the_contract_too(town, monkeypatch):
    monkeypatch.setattr(payout_batches, "get_rules", lambda ctx: BankRules.at(1))
    approve_two(town)
    town.ok("m6", f"{WRITE} a.xml")
    town.coop.wait(DAY)
    import_rows(town.coop, [])
    town.file("m6", "bank payout fail 1")
    import_rows(town.coop, [row(town.coop, -700_00)])
    for officer, payout in (("m1", 1), ("m6", 2)):
        assert "bank.debit_open" in refused(town, officer, f"--yes bank payout fail {payout}")
    assert states(town.coop, 1, 2) == ["sent", "sent"]


def test_a_member_sees_the_charges_and_cancels(town):
    decide(town.coop, Occasion.PAY_OUT, Price(rate_ppm=10_000, minimum=30_00, tax_bp=1_500), name="Transfer")
    said = town.ok("m4", "--yes withdraw 100 --to 1014")
    assert f"bank {IBAN} (Amina Otieno)" in said and "debits 134.50" in said
    town.ok("m4", "--yes withdraw --cancel RF87P0000001")
    assert "已撤销" in town.ok("m4", "--lang zh withdraw")
    assert "no request can be paid" in refused(town, "m6", "--yes bank payout make main")


@pytest.mark.parametrize(
    ("line", "cause"),
    [
        ("withdraw 5", "needs both"),
        ("withdraw 5 --to 9999", "no destination fits"),
        ("withdraw --cancel RF06B0000001", "letter P"),
        ("bank destination add DE12000000000000001041 --name A", "check digits"),
        (f"bank destination add {IBAN} --name A", "already one of the destinations"),
    ],
)
def test_mistakes_are_named(town, line, cause):
    assert cause in refused(town, "m4", f"--yes {line}")


def test_mpesa_takes_only_the_numbers_and_amounts_that_it_can_pay(town):
    link(town.coop, name="paybill", kind=AccountKind.MPESA)
    add = "--yes bank destination add --kind mpesa --name Amina"
    assert "only to Kenyan numbers" in refused(town, "m4", f"{add} +4915123456789")
    town.ok("m4", f"{add} 0712345678")
    town.coop.wait(2 * DAY)
    for amount in (9, 250_001):
        assert "from 10 KES to 250,000 KES" in refused(town, "m4", f"--yes withdraw {amount} --to mpesa")
    town.ok("m4", "--yes withdraw 10 --to mpesa")
    member = town.sign_in("m4").call("payout_list", address=town.address("m4"))
    assert {"kind": "mpesa", "asset": 1, "minimum": "1000", "maximum": "25000000"} in member["channels"]

    wallet = bytes.fromhex(member["destinations"][-1]["digest"][2:])
    town.coop.do(person("m4"), c("bank.request_payout", person("m4"), 1, 5_00, wallet, 0))
    assert "left out: 1" in town.ok("m6", "--yes bank payout make paybill")


def test_sepa_transfers_get_a_batch_of_their_own(tmp_path, monkeypatch):
    founded = found_paying(tmp_path / "founded", currency={"symbol": "EUR", "decimals": 2})
    with open_paying(founded, tmp_path, monkeypatch) as town:
        add = "--yes bank destination add"
        assert "Latin letters" in refused(town, "m4", f"{add} {IBAN} --name 'Łukasz Müller & 王'")
        town.ok("m4", f"{add} {SWISS} --name 'Łukasz Müller'")
        town.ok("m5", f"{add} {TURKISH} --name 王小明")
        town.coop.wait(2 * DAY)
        for name, amount in (("m4", 40), ("m5", 30), ("m4", 20)):
            town.ok(name, f"--yes withdraw {amount} --to bank")
        for batch, total in ((1, "6000"), (2, "3000")):
            assert town.json("m6", "--yes bank payout make main")["total"] == total
            town.ok("m1", f"--yes bank payout approve {batch}")
        assert "needs the co-op's address" in refused(town, "m6", f"{WRITE} a.xml")
        assert "two letters" in refused(town, "m6", f"{WRITE} a.xml --town Köln --country Germany")
        longest = f"{WRITE} a.xml --country DE --dry-run --town {'K' * TOWN_CHARS_MAX}"
        town.ok("m6", longest)
        assert "a town of up to 35 characters" in refused(town, "m6", f"{longest}K")
        assert states(town.coop, 1, 3) == ["approved"] * 2
        town.ok("m6", f"{WRITE} a.xml --town Köln --country de")
        written = (tmp_path / "a.xml").read_bytes()
        assert (find(written, "Cdtr/Nm"), find(written, "TwnNm")) == (["Lukasz Muller"] * 2, ["Koln"])
        assert "pay-outs: 2, total: 60.00 EUR" in town.ok("m2", "bank payout check a.xml")


def test_nobody_else_reads_or_changes_a_members_destinations(town):
    address = town.address("m4")
    for name, method, params in (
        ("m5", "payout_list", {"address": address}),
        ("m5", "payout_getWork", {}),
        ("m5", "payout_writeFile", {"batch": 1}),
        ("m6", "payout_putDestination", {"address": address}),
    ):
        with pytest.raises(Failure) as refusal:
            town.sign_in(name).call(method, **params)
        assert slug_of(refusal.value) == "rpc.not_yours"
    assert IBAN in json.dumps(town.sign_in("m6").call("payout_list", address=address))


def test_a_loan_is_sent_on_less_the_charges(town):
    coop, committee = town.coop, [person("m5"), person("m6")]
    coop.checked(coop.directors[-1], *[c("members.grant_role", one, "credit", 0) for one in committee])
    loan = apply_for_loan(coop, person("m4"))
    give_reason(coop, committee[0], loan)
    for approver in committee:
        coop.do(approver, c("lending.approve", loan))
    decide(coop, Occasion.PAY_OUT, Price(rate_ppm=10_000))
    had, _ = money(coop, person("m4"))
    said = town.ok("m4", f"--yes loan accept {loan} --to 1014")
    assert "receive 2,475.00 KES" in said and "Send 2,450.50 KES" in said
    assert money(coop, person("m4")) == (had + 2_475_00, 2_475_00)


def test_a_statement_pays_the_batch_and_returns_a_payout_but_a_fee_does_neither(town, tmp_path):
    approve_two(town)
    town.ok("m6", f"{WRITE} a.xml")
    day, balance, lines = format_day(town.coop.today), books(town.coop), ["Date,Description,Amount,Balance"]
    for text, amount in (("FEE RF06B0000001", -5), ("RF06B0000001", -700), ("RETURN RF60P0000002", 300)):
        balance += amount * 100
        lines.append(f"{day},{text},{amount}.00,{balance // 100}.00")
    (tmp_path / "day.csv").write_text("\n".join(lines), encoding="utf-8")
    shown = town.run("m6", f"--yes bank import main day.csv --currency KES --until {day}")[1]
    assert shown.count("pay-out batch 1") == 1, shown
    (filed,) = town.coop.ask("controls", "requests", None)
    town.ok("m1", f"--yes bank approve {filed.request} day.csv --currency KES")
    assert states(town.coop, 1, 2) == ["paid", "returned"]
    assert (Chart.UNEXPLAINED_DEBITS, -5_00) in open_items(town.coop).values()


def test_at_the_counter_a_letter_asks_for_a_payout(town):
    letter = town.json("reg", "--yes teller enrol Nia letter.html")
    code, coop = letter["code"].encode(), town.coop
    coop.review()
    town.ok("reg", f"--yes call members attest_kyc {letter['member']} 1 30000 0x{'11' * 32} 0x{'33' * 32}")
    town.ok("till", f"--yes cash in {letter['address']} 3000 R-1")
    town.ok("till", "--yes teller call 'shares.buy 1 5'", code)
    town.run("till", f"--yes teller add-destination {IBAN} --name Nia --witness 1", code)
    (waiting,) = town.json("d0", "teller witness")
    town.ok("d0", f"--yes teller witness {waiting['code']}")
    assert "48 hours" in town.run("till", "--yes teller payout 100 --to 1014", code).text
    coop.wait(2 * DAY)
    assert f"bank {IBAN} (Nia)" in town.ok("till", "--yes teller payout 100 --to 1014", code)
    assert states(coop, 1) == ["requested"]


def test_a_second_officer_checks_the_file(town, tmp_path):
    def check(text, options=""):
        (tmp_path / "copy").write_bytes(text.encode())
        return town.run("m2", f"bank payout check copy {options}")

    approve_two(town)
    assert "not recorded this batch as sent" in check("RF06B0000001")[1]
    for name, options in (("a", ""), ("b", "--pain-version 03 --bank 68"), ("c", "--format csv --bom")):
        town.ok("m6", f"{WRITE} {name} {options}")
        assert "pay-outs: 2, total: 700.00 KES" in town.ok("m2", f"bank payout check {name}")
    xml, csv = [(tmp_path / name).read_text(encoding="utf-8-sig") for name in "ac"]
    heading, first, second = csv.splitlines()
    for harmless in (xml.replace("\n", "\r\n"), xml.replace("  ", ""), f"{heading}\n{second}\n\n{first}"):
        assert check(harmless)[0] == 0
    full = xml + " " * (FILE_BYTES_MAX - len(xml.encode()))
    assert (check(full)[0], check(full + " ")[0]) == (0, 2)
    for changed, cause in (
        (xml.replace(IBAN, "NO9386011117947"), 'RF87P0000001 IBAN, the file has "NO9386011117947"'),
        (xml.replace(">400.00<", ">400000.00<"), 'where the batch has "400.00"'),
        (xml.replace(">400.00<", ">4<!-- -->00.00<"), "has a comment"),
        (xml.replace('"KES"', '"USD"'), "Ccy=USD"),
        (xml.replace("</PmtInf>", "<CdtTrfTxInf/></PmtInf>"), "<CdtTrfTxInf>"),
        (xml.replace(NUMBER, IBAN), "not one that the board has linked"),
        (xml.replace("Amina ", "Amina\xa0"), r"Amina\xa0Otieno"),
        (xml.replace(IBAN, "9" * (_SHOWN_CHARS_MAX + 1)), f'"{"9" * _SHOWN_CHARS_MAX}"'),
        (xml[:-30], "damaged"),
        (csv.replace("00112233", "112233"), "at line 3"),
        (csv + first, "at line 4"),
        (f"{heading}\n{first}", "at its end"),
        (csv.replace(",", ";"), "at line 1"),
        ("", "--batch"),
    ):
        code, text = check(changed)
        assert code and cause in " ".join(text.split()), text
    import_rows(town.coop, [row(town.coop, -700_00, to_batch(1))])
    assert "could now pay twice" in check(xml, "--batch 1")[1]
