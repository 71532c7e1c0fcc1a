"""A teller's day with a correction and a count, journal entries against the bank, and transfers of shares."""

from node.client import Client
from node.common.failure import Exit
from tests.node.cli.member.founded_shell import Town, found, key_of, open_town
from tests.protocol.founded import DAY
from tests.protocol.ledger_world import person


def approve(town: Town, approver: str, number: int) -> None:
    assert f"Request {number} has run." in town.ok(approver, f"-y approvals approve {number}")


def test_the_worked_example_of_a_mistyped_deposit_and_a_short_till(town: Town) -> None:
    coop, till = town.coop, town.address("till")
    town.ok("m4", f"-y pay {town.address('m5')} {coop.free(coop.members[9]) * 500:.2f}")
    town.ok("till", f"-y cash draw {town.address('bank')} 10000 B-1")
    approve(town, "till2", town.file("till", "cash count 10000"))
    coop.wait(DAY)
    town.ok("till", "-y cash in 10 5000 R-9")
    town.ok("m4", f"-y pay {town.address('m5')} 700")
    approve(town, "m1", town.file("till", "cash reverse R-9 --reason 'typed 5,000 for 500'"))
    assert "You owe 700.00 KES" in town.ok("m4", "due") and coop.free(coop.members[9]) == 0
    town.ok("till", "-y cash in 10 500 R-10")
    assert "You owe 200.00 KES" in town.ok("m4", "due")
    code, text = town.run("till", "-y cash count 10480")
    assert code == Exit.MORE_SIGNATURES and "The books say 10,500.00 KES. The shortage of 20.00 KES" in text
    approve(town, "m1", town.json("m1", "approvals")[-1]["number"])
    day = town.json("till", "cash day")
    figures = [
        day[name] for name in ("opening", "receipts", "payments", "closing", "counted", "difference", "owed")
    ]
    assert figures == ["1000000", "550000", "500000", "1050000", "1048000", "-2000", "2000"]
    coop.wait(DAY)
    shown = town.ok("m1", f"cash day {day['day']} --teller {till}")
    assert "Difference -20.00" in " ".join(shown.split()) and "The teller owes 20.00 for shortages." in shown
    assert town.json("till", "cash day")["opening"] == "1048000"
    entry = town.json("m1", f"-y treasury journal 5020 1610:{till} 20")["results"][0]
    for director in ("d0", "d1", "d2"):
        town.ok(director, f"-y approvals approve journal-{entry}")
    assert town.json("till", "cash day")["owed"] == "0"


def test_a_till_is_listed_until_it_is_counted_and_only_officers_read_its_day(town: Town) -> None:
    till, till2 = town.address("till"), town.address("till2")
    approve(town, "m1", town.file("till", "cash count 0"))
    assert "counted" not in town.ok("m1", "due") + town.ok("till", "due") + town.ok("till2", "due")
    town.ok("till", f"-y cash draw {town.address('bank')} 900 B-1")
    approve(town, "till2", town.file("till", f"cash hand-over {till2} 500"))
    approve(town, "m1", town.file("till", f"cash take-over {till2} 100"))
    assert "Cash moved after the count." in town.ok("till", "cash day")
    assert "coop cash count AMOUNT" in town.ok("till2", "due") and "counted" not in town.ok("m1", "due")
    approve(town, "m1", town.file("till", "cash count 500"))
    town.coop.wait(DAY)
    due = town.ok("m1", "due")
    assert f"The till of {till2} has not been counted" in due and till not in due
    approve(town, "m2", town.file("m1", f"cash count 400 --teller {till2}"))
    assert "counted" not in town.ok("m1", "due")
    for reader, line in (
        ("m4", f"--teller {till}"),
        ("till2", f"--teller {till}"),
        ("m4", ""),
        ("till", "2099-01-01"),
    ):
        assert town.run(reader, f"cash day {line}").code != 0


def test_a_member_cancels_a_withdrawal(town: Town) -> None:
    town.ok("till", f"-y cash draw {town.address('bank')} 900 B-1")
    hold = town.json("m4", f"-y cash out {town.address('till')} 100 W-1")["results"][0]
    assert "withdrawal_cancelled" in town.ok("m4", f"-y cash cancel {hold}")
    code, text = town.run("till", f"-y cash cancel {hold}")
    assert code == Exit.REFUSED and "No withdrawal of yours is pending" in text


def test_a_bank_charge_and_bank_interest_are_journal_entries(town: Town) -> None:
    def read_books() -> int:
        return town.coop.ask("assets", "custodians", 1)[0].books

    before = read_books()
    for sides in ("5020 1010 12", f"1010:{town.address('bank')} 4090 30"):
        entry = town.json("m1", f"-y treasury journal {sides}")["results"][0]
        town.ok("m2", f"-y treasury journal approve {entry}")
    assert read_books() == before + 18_00
    code, text = town.run("m1", "-y treasury journal 5020 1020 12")
    assert code == Exit.USAGE and "1020:CONTACT" in text


def test_under_the_earlier_rules_an_entry_against_the_bank_stays_a_usage_error(tmp_path, monkeypatch) -> None:
    for town in open_town(found(tmp_path / "older", is_staffed=False, form=1), tmp_path, monkeypatch):
        code, text = town.run("m1", "-y treasury journal 5020 1010 12")
        assert code == Exit.USAGE and "1010 is not an account that accepts" in text and "cli.usage" in text


def test_shares_pass_to_another_member_when_two_directors_approve(town: Town) -> None:
    town.ok("m4", "-y shares buy 2")
    town.ok("m4", "-y shares transfer 11 2")
    assert "member 10 to member 11: 2 shares" in town.ok("m4", "shares list")
    assert "coop shares approve-transfer 10" in town.ok("d0", "due") and "transfer" not in town.ok(
        "m6", "due"
    )
    assert town.run("m6", "shares transfers").code != 0
    assert town.run("d0", "-y shares approve-transfer 11").code == Exit.REFUSED
    approve(town, "d1", town.file("d0", "shares approve-transfer 10"))
    assert town.json("m5", "shares list")["holdings"][0]["count"] == 7
    town.ok("m5", "-y shares transfer 10 1")
    town.ok("m5", "-y shares cancel-transfer")
    town.ok("m5", "-y shares transfer 10 1")
    town.ok("d0", "-y shares decline-transfer 11")
    assert "no transfers are pending" in town.ok("m0", "shares transfers")


def test_the_python_client_files_a_count_a_hand_over_and_a_transfer(town: Town) -> None:
    town.ok("till", f"-y cash draw {town.address('bank')} 900 B-1")
    teller, member = (
        Client.connect("http://localhost:1", genesis=town.coop.genesis).account(key_of(name))
        for name in ("till", "m4")
    )
    for prepare in (
        lambda: teller.prepare_hand_over(person("till2").address, 300_00),
        lambda: teller.prepare_count(590_00),
    ):
        approve(town, "till2", prepare().submit().results[0])
    assert town.json("till", "cash day")["difference"] == "-1000"
    town.ok("m4", "-y shares buy 1")
    member.prepare_share_transfer(11, 1).submit()
    assert town.json("d0", "shares transfers")[0]["receiver"] == 11
