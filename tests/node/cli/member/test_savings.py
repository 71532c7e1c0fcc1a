"""`coop savings` for a newcomer, with dates as people type them, and in a second currency."""

import pytest

from node.backoffice.founding.programs import call
from node.devtools.localnet import demo_coop
from node.devtools.localnet.demo_genesis import demo_address
from protocol.contracts.assets.records import AssetKind
from tests.node.cli.member.member_shell import Village


def test_who_is_no_member_has_no_savings_yet(typed: Village) -> None:
    typed.ok("key new mia --plain")
    assert typed.ok("--as mia savings show") == "no savings yet: you are not a member yet\n"
    assert typed.json("--as mia savings show") == []
    assert "mia is not a member yet" in typed("--as mia shares list").text


def test_a_term_deposit_shows_its_own_rate(typed: Village) -> None:
    typed.ok("--as ada -y savings open 3 5000")
    assert "4.00 % a year, fixed until maturity" in typed.ok("--as ada savings show")


def test_an_order_reads_dates_as_typed_and_leaves_nothing_when_it_is_not_made(typed: Village) -> None:
    typed.ok("--as ada -y savings open 1 100")
    assert "+100.00  your account" in typed.ok("--as ada savings statement 1")
    sent = len(typed.daemon.submitted)
    for day in ("2041-1-31", "31.01.2041", "2041年1月31日"):
        said = typed.ok(f"--as ada savings autosave 1 ５元 {day} --dry-run")
        assert "Save 5.00 CNY in account 1 each month, first on 2041-01-31" in said
    for day in ("2041-02-30", "soon", "2039-01-01"):
        assert typed(f"--as ada -y savings autosave 1 5 {day}").code in (1, 2)
    assert len(typed.daemon.submitted) == sent


@pytest.fixture
def yen(monkeypatch: pytest.MonkeyPatch) -> None:
    """Found the village with a second currency, which has no decimals, and product 6 in it."""
    vault, usual = demo_address(demo_coop.VAULT), demo_coop._village_programs
    contract, method, actor, (rates, _, _, *terms) = demo_coop._savings()[1][0]
    calls = (
        call("assets.create", "JPY", "Yen", 0, AssetKind.FIAT_CLAIM, 10**9),
        call("assets.set_cashier", vault, 2, 10**9, 10**9, 10**9),
        call("assets.cash_in", vault, demo_address("ada"), 2, 10**7, b"yen"),
        (contract, method, actor, (rates, "yen book", 2, *terms)),
    )
    monkeypatch.setattr(demo_coop, "_village_programs", lambda *given: [*usual(*given), ((), calls, ())])


def test_amounts_are_read_and_shown_in_the_currency_of_the_account(yen: None, typed: Village) -> None:
    assert "paid in 20,000 JPY" in typed.ok("--as ada -y savings open 6 20000")
    assert "向 1 号存款账户存入 5 JPY。" in typed.ok("--lang zh --as ada -y call savings deposit 1 5")
    assert "20,005 JPY" in typed("--as ada -y savings withdraw 1 30000").text
    assert typed("--as ada -y savings deposit 1 5CNY").code == 2
