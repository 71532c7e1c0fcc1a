"""Who signs a statement in the terminal, and how its lines find their targets."""

import pytest

from node.gateway.methods.staff import bank_statements
from protocol.contracts.bank.references import format_reference
from tests.node.cli.member.december import (  # noqa: F401
    BOOKKEEPER,
    MANAGER,
    PAYER_ACCOUNT,
    STATEMENT,
    TREASURER,
    check_posted,
    count_gain,
    december,
    december_coop,
    enter_members,
    found_december,
    write_credit,
)
from tests.node.cli.member.founded_shell import open_town
from tests.node.cli.member.test_bank import refusal
from tests.protocol.contracts.bank.banked import open_items
from tests.protocol.contracts.bank.paying_out import states
from tests.protocol.founded import DAY
from tests.protocol.ledger_world import person

# ruff: noqa: F811


def format_options(assignments):
    return " ".join(f"--assign {one}" for one in assignments.split())


@pytest.fixture
def earlier(tmp_path, monkeypatch):
    coop = found_december(tmp_path / "founded", form=2)
    coop.chain.store.close()
    yield from map(enter_members, open_town(coop, tmp_path, monkeypatch))


@pytest.mark.parametrize("approver_lacks", ["the list", "the attachments"])
def test_a_statement_takes_two_signatures_with_all_lines_assigned(december, monkeypatch, approver_lacks):
    shown = december.ok(MANAGER, f"bank import main {STATEMENT} --dry-run")
    suggested = f"4=transit:{max(open_items(december.coop))} 6={format_reference('M', 11)} 10=reverse-line:9"
    assert all(f"Suggested: --assign {one} " in shown for one in suggested.split())
    options = format_options(
        f"{suggested} 1=5020 2=5020 5=5020 7=M12 9=M13 11=5020 12=5020 13=1410 14=5020 15=4090"
    )
    if approver_lacks == "the attachments":
        monkeypatch.setattr(bank_statements, "has_directory", lambda call: False)
    batch = december.json(MANAGER, f"--yes bank import main {STATEMENT} {options}")["batch"]
    if approver_lacks == "the list":
        for path in list(december.folder.rglob("batch-*.list")):
            path.unlink()
    said = december.ok(TREASURER, f"--yes bank approve {batch} {STATEMENT}")
    assert "assigned: member 12" in said and "assigned: reversal of “CHEQUE DEPOSIT 00981" in said
    check_posted(december.coop, MANAGER, TREASURER)


def test_an_assignment_that_does_not_fit_is_refused_before_anything_is_signed(december):
    cash, height = sorted(open_items(december.coop))[-2], december.coop.height
    for assignments, cause in (
        ("16=5020", "does not name a line"),
        ("1=5020 1=1410", "twice"),
        ("1=M11", "does not fit"),
        (f"6=transit:{cash}", "does not fit"),
        ("6=M999", "does not exist"),
        ("8=M11", "no rule has matched"),
        ("9=reverse-line:10", "an earlier line"),
        ("10=reverse-line:9 11=reverse-line:9", "once"),
    ):
        assert cause in refusal(
            december, BOOKKEEPER, f"bank import main {STATEMENT} {format_options(assignments)}"
        )
    assert december.coop.height == height


def test_a_third_officer_approves_a_large_statement_and_a_signers_own_line_waits(december):
    own = format_reference("M", 6)
    path = write_credit(december.folder, 600_000, own)
    batch = december.json(BOOKKEEPER, f"--yes bank import main {path}")["batch"]
    said = december.ok(TREASURER, f"--yes bank approve {batch} {path}")
    assert "more than two officers" in said and "Member 6 signs this statement" in said
    assert december.json("d1", f"--yes bank approve {batch} {path}")["status"] == "posted"
    (item,) = [one for one in december.json(MANAGER, "bank open")["items"] if one["class"] == 2180]
    assert (item["suggestions"][0]["target"], count_gain(december.coop, person(TREASURER))) == (own, 0)


def preview_payer(town, shillings):
    path = write_credit(town.folder, shillings, "transfer", PAYER_ACCOUNT)
    (line,) = town.json(BOOKKEEPER, f"bank import main {path} --dry-run")["lines"]
    return line["target"]["member"], [one["member"] for one in line["suggestions"]]


def test_a_payer_is_matched_only_by_signed_details_and_up_to_the_counter_limit(earlier):
    assert preview_payer(earlier, 2_000_000) == (13, [])
    earlier.coop.adopt_newest()
    assert preview_payer(earlier, 100) == (None, [13])
    earlier.run("reg", "--yes directory edit 13 --confirm-contacts")
    assert PAYER_ACCOUNT in earlier.ok(MANAGER, "directory show 13").partition("would change")[2]
    assert preview_payer(earlier, 100) == (None, [13])
    earlier.ok(
        MANAGER, f"--yes approvals approve {earlier.coop.ask('controls', 'requests', None)[-1].request}"
    )
    assert [preview_payer(earlier, one) for one in (25_000, 25_001)] == [(13, []), (None, [13])]


def test_the_manager_approves_and_writes_a_pay_out_batch_from_before_the_adoption(earlier):
    earlier.ok("m7", "--yes bank destination add DE89370400440532013000 --name Pendo")
    earlier.coop.wait(2 * DAY + 60)
    earlier.ok("m7", "--yes withdraw 4000 --to 3000")
    earlier.ok(BOOKKEEPER, "--yes bank payout make main")
    earlier.coop.adopt_newest()
    earlier.ok(MANAGER, "--yes bank payout approve 1")
    earlier.ok(MANAGER, "--yes bank payout write 1 --format csv --out batch.csv")
    assert states(earlier.coop, 1) == ["sent"]
