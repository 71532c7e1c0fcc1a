"""`coop pay --list` and `Account.prepare_list` pay every row once, whatever interrupts them."""

import json
from pathlib import Path

import pytest
from openpyxl import Workbook

from node.client import BadRows, Client, Failure
from node.client.lists import checks, prepared_list, sent_parts
from node.client.rpc import RpcClient
from node.common.failure import Exit
from protocol.chain.transaction import peek_id
from protocol.contracts.ledger.accounts import REF_BYTES_MAX
from protocol.params import ARGUMENT_LIST_ITEMS_MAX
from tests.node.cli.member.founded_shell import Town, key_of
from tests.protocol.ledger_world import person

PAYEES = ("m5", "m6", "d0", "d1", "m5")
AMOUNTS = (100, 250, 300, 475, 100)
PAY = "-y pay --list wages.csv"


class Killed(BaseException):
    """Ends a command as a power cut would, past all its handlers."""


@pytest.fixture
def payroll(town: Town, monkeypatch: pytest.MonkeyPatch):
    """A list of five payments by m4, two to a part; returns how often it has been paid."""
    monkeypatch.setattr(prepared_list, "ARGUMENT_LIST_ITEMS_MAX", 2)
    write(town, zip(PAYEES, AMOUNTS, strict=True))

    def read() -> dict[str, int]:
        return {name: town.coop.ask("assets", "balance", person(name).address, 1).posted for name in PAYEES}

    before = read()
    return lambda: {name: now - before[name] for name, now in read().items() if now != before[name]}


ONCE = {"m5": 200, "m6": 250, "d0": 300, "d1": 475}


def write(town: Town, rows) -> None:
    lines = [f"{town.address(name)},{amount / 100:.2f}" for name, amount in rows]
    Path("wages.csv").write_text("\n".join(["payee,amount", *lines]))


def label(town: Town, line: str, payer: str = "m4") -> str:
    code, text = town.run(payer, f"--json {line}")
    assert code, text
    return json.loads(text.splitlines()[-1])["error"]["label"]


def stop_after_first_part(town: Town) -> None:
    sent = len(town.daemon.submitted)
    town.is_lost = lambda method: method == "tx_submitAndWait" and len(town.daemon.submitted) > sent
    code, text = town.run("m4", PAY)
    assert code == Exit.UNKNOWN and "The same command pays the rest" in text
    town.is_lost = lambda method: False


def test_a_list_is_paid_once_and_again_only_under_another_memo(town: Town, payroll) -> None:
    assert "Nothing was signed" in town.ok("m4", f"{PAY} --dry-run") and not payroll()
    assert town.run("m4", "pay --list wages.csv", b"n\n", is_terminal=True).code and not payroll()
    text = town.ok("m4", PAY)
    assert "Pay 12.25 KES in all; payments: 5" in text and "more than one row: 1" in text
    assert "[############..................] 2 of 5 paid" in text and "5 of 5 paid" in text
    assert label(town, PAY) == "list.paid" and payroll() == ONCE
    assert len(town.json("m4", f"{PAY} --memo April")["transactions"]) == 3
    assert payroll() == {name: 2 * amount for name, amount in ONCE.items()}
    assert town.json("m6", "statement --limit 1")[0]["ref"] == "0x" + b"April".hex()


def test_a_kill_at_any_request_or_write_pays_nobody_twice(town: Town, payroll, monkeypatch) -> None:
    """Each run is killed one step later than the last, and what it leaves is finished by the same command."""
    write(town, [("m5", 100), ("m6", 250), ("m5", 100)])
    steps_left = -1

    def mortal(function):
        def run(*given, **named):
            nonlocal steps_left
            for is_before in (True, False):
                steps_left -= 1
                if steps_left == 0:
                    raise Killed
                if is_before:
                    result = function(*given, **named)
            return result

        return run

    def request(client, verb, path, body, **_):
        return (mortal(town._carry) if b"tx_submit" in (body or b"") else town._carry)(
            client, verb, path, body
        )

    monkeypatch.setattr(RpcClient, "_request", request)
    for name in ("save", "remove"):
        monkeypatch.setattr(sent_parts.Outbox, name, mortal(getattr(sent_parts.Outbox, name)))
    monkeypatch.setattr(sent_parts.SentParts, "begin", mortal(sent_parts.SentParts.begin))
    for step in range(1, 23):
        steps_left = step
        with pytest.raises(Killed):
            town.run("m4", f"{PAY} --memo {step}")
        town.ok("m4", f"{PAY} --memo {step}")
        assert payroll() == {"m5": 200 * step, "m6": 250 * step}, step
    steps_left = 23
    assert town.ok("m4", f"{PAY} --memo last") and steps_left == 1, "every step has been tried"


@pytest.mark.parametrize("has_expired", [False, True])
def test_a_part_that_no_block_took_is_resent_or_signed_anew(town: Town, payroll, has_expired) -> None:
    town.daemon.commits = False
    assert town.run("m4", PAY).code == Exit.UNKNOWN and not payroll()
    first, town.daemon.commits = town.daemon.submitted[-1], True
    town.coop.wait(300 if has_expired else 1)
    town.ok("m4", PAY)
    is_in_a_block = town.chain.store.place_of(peek_id(first, town.chain.genesis_hash)) is not None
    assert payroll() == ONCE and is_in_a_block != has_expired


def test_after_a_lost_answer_the_file_may_be_sorted_corrected_and_saved_as_a_workbook(
    town: Town, payroll
) -> None:
    stop_after_first_part(town)
    book = Workbook()
    for name, amount in [("Payee", "Amount"), ("d1", 4.8), ("m6", 2.5), ("m5", 1), ("m5", 1), ("d0", 3)]:
        book.active.append([name if name == "Payee" else town.address(name), amount])
    book.save("again.xlsx")
    assert "Sent before, and not paid again: 2" in town.ok("m4", "-y pay --list again.xlsx")
    assert payroll() == ONCE | {"d1": 480} and not town.json("m4", "tx list")


def test_a_list_that_contradicts_what_was_paid_is_refused(town: Town, payroll, monkeypatch) -> None:
    stop_after_first_part(town)
    assert label(town, f"{PAY} --memo typo") == "list.unfinished"
    write(town, [("m5", 101), ("m6", 250), ("d0", 300)])
    assert label(town, PAY) == "list.changed"
    (town.open_home("m4").path / sent_parts.FOLDER).rename("lost")
    assert label(town, PAY) == "list.paid_elsewhere"
    assert payroll() == {"m5": 100, "m6": 250}
    monkeypatch.setattr(checks, "QUERY_ITEMS_MAX", 1)
    town.ok("m4", f"-y pay {town.address('d1')} 1")
    monkeypatch.setattr(checks, "ENTRIES_SEARCHED_MAX", 2)
    assert label(town, PAY) == "list.paid_elsewhere"
    monkeypatch.setattr(checks, "ENTRIES_SEARCHED_MAX", 1)
    assert town.ok("m4", f"{PAY} --dry-run")


def test_every_bad_row_is_listed_before_anything_is_signed(town: Town, payroll) -> None:
    good, typo = town.address("m5"), town.address("m6")[:-1] + "!"
    rows = [f"{good},1", "nobody,1", f"{typo},1", f"{town.address('stranger')},1", f"{town.address('m4')},1"]
    rows += [f"{good},ten", f"{good},0", f"{good},1.005", f"{good},", ",3", f"{town.address('stranger')},2"]
    Path("wages.csv").write_text("\n".join(["payee,amount", *rows]))
    code, text = town.run("m4", PAY)
    assert code == Exit.USAGE and not town.daemon.submitted
    assert [row for row in range(1, 14) if f"row {row}:" in text] == list(range(3, 13))
    assert "row 5: nobody has an account" in text and "row 6: the payee is your own account" in text


def test_what_is_wrong_with_a_whole_list_is_said_before_anything_is_signed(town: Town, payroll) -> None:
    assert label(town, f"{PAY} --memo {'x' * (REF_BYTES_MAX + 1)}") == "list.reference"
    for line in ("pay", f"{PAY} --private", "pay m5 1 --list wages.csv"):
        assert label(town, line) == "cli.usage"
    assert label(town, PAY, "till").endswith("ledger.funds")
    write(town, [("m5", 1), ("m6", 1 << 40)])
    assert label(town, PAY).endswith("ledger.funds")
    write(town, [])
    assert label(town, PAY) == "list.empty" and not town.daemon.submitted


def test_a_program_pays_a_list_that_is_longer_than_one_transaction_holds(town: Town, tmp_path: Path) -> None:
    payments, seen = [(person("m5").address, 1)] * (2 * ARGUMENT_LIST_ITEMS_MAX + 1), []
    with Client.connect("http://localhost:1", genesis=town.chain.genesis) as client:
        with pytest.raises(Failure) as refused:
            client.account(key_of("m4")).prepare_list(payments)
        assert refused.value.label == "list.no_profile"
    with Client.connect("http://localhost:1", genesis=town.chain.genesis, profile=tmp_path / "own") as client:
        account = client.account(key_of("m4"))
        with pytest.raises(BadRows) as bad:
            account.prepare_list([payments[0], (b"short", 1), (payments[0][0], 1.5)])
        assert [row for row, _ in bad.value.rows] == [2, 3]
        prepared, twin = (account.prepare_list(payments, reference="x" * REF_BYTES_MAX) for _ in range(2))
        assert prepared.estimate_gas() == (0, 0)

        def note(paid: int, count: int) -> None:
            seen.append(paid)
            with pytest.raises(Failure) as busy:
                twin.pay()
            assert busy.value.label == "list.busy"

        assert prepared.pay(note) == twin.pay()
        assert seen == [0, 1_024, 2_048, 2_049] and len(town.daemon.submitted) == 3


def test_a_list_beyond_the_free_quota_says_so_and_is_finished_on_a_later_day(
    town: Town, payroll, monkeypatch
) -> None:
    monkeypatch.setattr(prepared_list, "ARGUMENT_LIST_ITEMS_MAX", ARGUMENT_LIST_ITEMS_MAX)
    write(town, [("m5", 1)] * 5_000)
    code, text = town.run("m4", PAY)
    assert code == Exit.REFUSED and "will stop part-way" in text and 4_000 < payroll()["m5"] < 5_000
    town.coop.wait(2 * 86_400)
    assert "part-way" not in town.ok("m4", PAY) and payroll() == {"m5": 5_000}


def test_p12_a_list_names_its_payees_by_member_number(town: Town, payroll, monkeypatch) -> None:
    monkeypatch.setattr(checks, "MEMBERS_ASKED_MAX", 3)
    rows = [
        f"{town.coop.number[person(name)]},{paid / 100:.2f}"
        for name, paid in zip(PAYEES, AMOUNTS, strict=True)
    ]
    Path("wages.csv").write_text("\n".join(["member number,amount", *rows, "13,1"]))
    assert "row 7: there is no member 13" in town.run("m4", PAY).text and payroll() == {}
    Path("wages.csv").write_text("\n".join(["member number,amount", *rows]))
    town.ok("m4", PAY)
    assert payroll() == ONCE
    with pytest.raises(Failure, match="may not see"):
        town.sign_in("stranger").call("member_getAccounts", members=[1])


def test_a_list_that_two_computers_have_checked_is_paid_once(town: Town, payroll, tmp_path: Path) -> None:
    def prepare(computer: str) -> prepared_list.PreparedList:
        client = Client.connect("http://localhost:1", genesis=town.chain.genesis, profile=tmp_path / computer)
        return client.account(key_of("m4")).prepare_list(Path("wages.csv"), reference="wages")

    first, second = prepare("first"), prepare("second")
    first.pay()
    with pytest.raises(Failure, match="reference") as refused:
        second.pay()
    assert refused.value.label.endswith("assets.list_paid") and payroll() == ONCE
