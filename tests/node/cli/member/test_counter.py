"""The counter, for members whose letter is their card: cash, slips, groups, and accounts of the dead."""

import json

import pytest

from node.devtools.localnet.demo_genesis import demo_address, demo_key
from protocol.contracts.ledger.accounts import account_key, get_account
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.members.records import find_by_account
from protocol.vm.view import View


@pytest.fixture
def letter(typed):
    for name in ("ren", "till"):
        typed.home.keyring.save(name, demo_key(name), None)
    made = typed.json("--as ren -y teller enrol Nia letter.html --id-document 'ID 77'")
    typed.ok(f"--as till -y cash in {made['address']} 100 R-1")
    return made | {"typed": made["code"].encode()}


def free_balance(typed, letter):
    with typed.chain.store.view() as state:
        row = get_account(
            View(state), account_key(typed.home.find_address(letter["address"]), Chart.FREE_BALANCE, 1)
        )
    return row.credit_balance, row.debits_pending


def find_number(typed, name):
    with typed.chain.store.view() as state:
        return find_by_account(View(state), demo_address(name))


def test_cash_is_paid_in_one_transaction_with_the_name_shown_and_a_slip(typed, letter):
    for line in (
        "--as till -y memo publish",
        "--as ren kyc share till copy",
        "--as till kyc import copy",
    ):
        typed.ok(line)
    assert "Nothing was signed" in typed.ok("--as till -y teller withdraw 30 R-2 --dry-run", letter["typed"])
    shown = typed.ok("--as till -y teller withdraw 30 R-2", letter["typed"])
    assert "The activation letter belongs to member 51.\n  name: Nia   ID documents: ID 77" in shown
    assert f"Member 51 ({letter['address']}), served by till" in shown and "30.00 CNY" in shown
    assert free_balance(typed, letter) == (7_000, 0)
    assert "柜台单据" in typed.ok("--as till -y --lang zh teller pay bo 5", letter["typed"])
    paid = json.loads(typed.ok("--as till -y --json teller withdraw 5 R-3", letter["typed"]))
    assert paid["ref"] in paid["slip"] and letter["code"] not in str(paid)
    assert "ledger.funds" in typed("--as till -y teller withdraw 60.01 R-4", letter["typed"]).text
    assert "desk.office" in typed("--as ada -y teller withdraw 1 R-4", letter["typed"]).text
    assert free_balance(typed, letter) == (6_000, 0)


def test_a_group_hands_its_letter_in_and_two_of_three_sign(typed, letter):
    ada, bo, cy = (find_number(typed, name) for name in ("ada", "bo", "cy"))
    assert "desk.holders" in typed(f"--as till -y teller activate-group {ada} {ada}", letter["typed"]).text
    typed.ok(f"--as till -y teller activate-group {ada} {bo} {cy}", letter["typed"])
    assert "claim.dead" in typed("--as till -y teller withdraw 1 R-2", letter["typed"]).text
    proposed = typed.json(f"--as ada -y multisig propose {letter['address']} 'assets.transfer dan CNY 7 -'")
    assert free_balance(typed, letter) == (10_000, 0)
    typed.ok(f"--as cy -y multisig approve {proposed['results'][0][0]}")
    assert free_balance(typed, letter) == (9_300, 0)


def test_the_letter_of_the_dead_opens_nothing_unless_the_report_is_refuted(typed, letter):
    typed.ok(f"--as till -y cash in {letter['address']} 900 R-2")
    typed.ok(f"--as ren -y call members attest_kyc 51 2 30000 0x{'11' * 32} 0x{'33' * 32}")
    typed.ok("--as till -y teller call members.pay_fee 'shares.buy 1 5'", letter["typed"])
    typed.ok(f"--as ren -y call members report_death 51 0x{'22' * 32}")
    assert "claim.estate" in typed(f"activate --plain {letter['code']}").text
    assert "ledger.frozen" in typed("--as till -y teller withdraw 1 R-3", letter["typed"]).text
    typed.ok("--as till -y teller call members.refute_death", letter["typed"])
    typed.ok(f"activate --plain {letter['code']}")
