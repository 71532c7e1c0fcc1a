"""Named accounts and vouchers, from the commands to the general ledger."""

from tests.node.busy_books import go_to
from tests.node.cli.member.december import BOOKKEEPER, MANAGER, STATEMENT, TREASURER, december, december_coop  # noqa: F401
from tests.protocol.contracts.bank.banked import open_items

# ruff: noqa: F811


def list_expenses(town):
    client = town.sign_in(TREASURER)
    asked = {"report": "entries", "accountClass": 5020, "fromDay": "2026-01-01", "toDay": "2026-12-31"}
    answer = client.call("staff_getReport", **asked)
    while answer["table"] is None:
        answer = client.call("staff_getReport", ticket=answer["ticket"], **asked)
    return [(row[1], row[2]["name"], row[4]) for row in answer["table"]["rows"][2:]]


def test_decembers_bills_reach_named_accounts_with_their_descriptions_in_january(december):
    town = december
    for name in ("Salaries", "Electricity"):
        request = town.file(BOOKKEEPER, f"treasury journal name-account 5020 {name}")
        for director in town.coop.directors[:2]:
            assert town.coop.approve(director, request).is_ok
    assert town.ok(BOOKKEEPER, "treasury journal accounts").split() == [
        "5020.1",
        "Salaries",
        "5020.2",
        "Electricity",
    ]
    go_to(town.coop, 2027, 1, 2)
    bill = "--yes treasury journal 5020.2 1010 3400 --date 2026-12-03"
    assert "does not go with --year" in town.run(BOOKKEEPER, f"{bill} --year 2026")[1]
    town.ok(BOOKKEEPER, f"{bill} --description November --payee Umeme")
    assert "2026-12-03" in town.ok(MANAGER, "treasury journal list")
    assert "2026-12-03" in town.ok(MANAGER, "--yes approvals approve journal-2")
    batch = town.json(BOOKKEEPER, f"--yes bank import main {STATEMENT} --assign 14=salaries")["batch"]
    said = town.ok(TREASURER, f"--yes bank approve {batch} {STATEMENT}")
    assert "5020.1 Salaries" in said
    assert -3_400_00 not in [amount for _, amount in open_items(town.coop).values()]
    assert list_expenses(town) == [
        ("year-end adjustment: SALARIES DEC · dated 2026-12-18", "Salaries", "18000000"),
        ("year-end adjustment: November · Umeme · dated 2026-12-03", "Electricity", "340000"),
    ]
