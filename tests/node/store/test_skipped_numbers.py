"""No number that left the ledger in lost blocks is handed out again after a restart."""

import pytest

from node.daemon.admin.restart import suggest_skip
from node.store.executor import Executor
from node.store.integrity import check_store
from protocol.builtins import LATEST
from protocol.chain.restart import make_record, make_restart
from protocol.chain.validators import EngineKind
from protocol.contracts.assets import receipts
from protocol.contracts.bank.payout_records import PAYOUT_COUNTER
from protocol.contracts.members.records import MEMBERS
from protocol.restart_block import COUNTERS
from protocol.vm.view import View
from tests.node.cli.member.founded_shell import StoredCoop
from tests.protocol.founded import DAY, c
from tests.protocol.ledger_world import person

NOT_SKIPPED = {
    "terms that the board decides again": (
        "assets.assets bank.accounts charges.charges lending.products savings.products shares.classes "
        "treasury.funds treasury.lines surplus.measures"
    ),
    "the annual report proves every number up to the newest": "voting.proposals audit.findings",
    "they stay on officers' screens": (
        "audit.engagements bank.batches bank.items opening.books surplus.plans controls.acts treasury.moved"
    ),
    "no numbers of records": "voting.running directory.revision",
    "each till has its own series, which `skip_numbers` advances": "assets.receipts",
}


def test_every_counter_is_skipped_or_has_a_reason():
    skipped, explained = {(table.prefix, field) for table, field in COUNTERS}, " ".join(NOT_SKIPPED.values())
    others = {
        f"{contract.name}.{field.name}"
        for contract in LATEST.contracts
        for table in contract.tables
        for field in table.fields
        if table.name.endswith("counter") and (table.prefix, field.name) not in skipped
    }
    assert others - {"treasury.payments"} == set(explained.split())  # That one counts paid charges.


def restart(coop, *, is_subset=False):
    """Restart the chain with the default skip for this moment, after which the store has no newer block."""
    store = coop.chain.store
    header, record = store.header(coop.height), coop.chain.executor.record
    skip = suggest_skip(header.time_ms, coop.time_ms)
    made = make_restart(header, EngineKind.RAFT, record.validators, skip)
    store.restart(make_record(header, record, EngineKind.RAFT, ("north",)) if is_subset else made)
    coop.chain.executor = Executor(store)


def hand_out(coop, name):
    """Admit a member, who opens a savings account with cash from the till that has no receipt yet."""
    one = person(name)
    coop.join(one)
    coop.bring_cash(person("till2"), one, 5_000_00)
    numbers = {"member": coop.number[one], "savings": coop.do(one, c("savings.open", one, 1, 2_000_00))}
    view = View(coop.state)
    for till in ("till", "till2"):
        issued = receipts.list_receipts(view, person(till).address, 1, coop.today)
        numbers |= {till: issued[-1]} if issued else {}
    return numbers


@pytest.mark.parametrize("form", [1, 2, 3])
def test_two_restarts_from_one_backup_repeat_no_number(tmp_path, form):
    backup = StoredCoop(tmp_path / "backup", members=5, form=form)
    backup.chain.store.close()
    lost = backup.copy_to(tmp_path / "lost")
    seen = [hand_out(lost, "ann")]
    for minutes in (35 * 24 * 60, 35 * 24 * 60 + 30):
        coop = backup.copy_to(tmp_path / f"after {minutes}")
        coop.time_ms += minutes * 60_000
        restart(coop)
        seen.append(hand_out(coop, f"newcomer {minutes}"))
        assert check_store(coop.chain.store).is_sound
    assert [numbers["member"] for numbers in seen] == [6, 6 + 1_000 + 50_400, 6 + 1_000 + 50_430]
    for kind in seen[0]:
        assert seen[0][kind] < seen[1][kind] < seen[2][kind], kind
    coop.wait(DAY)
    coop.elect("board", [*coop.directors[:2], person(f"newcomer {minutes}")])
    assert "board" in coop.offices(person(f"newcomer {minutes}")), "a vote's roll crosses the gap"


def test_a_contract_that_only_the_lost_blocks_adopted_skips_its_numbers_too(tmp_path):
    coop = StoredCoop(tmp_path / "store", members=5, form=1)
    restart(coop)
    coop.run()
    view = View(coop.state)
    assert PAYOUT_COUNTER.get_count(view, "payouts") == 1_000
    assert receipts.count_receipts(view, person("till").address, 1) == 1_000


def test_a_restart_of_an_earlier_release_changes_no_counter(tmp_path):
    coop = StoredCoop(tmp_path / "store", members=5)
    restart(coop, is_subset=True)
    assert hand_out(coop, "ann")["member"] == 6


def test_lists_of_the_newest_records_cross_the_gap(tmp_path):
    coop = StoredCoop(tmp_path / "store", members=5)
    first_day, teller = coop.today, coop.till.address
    before = receipts.list_receipts(View(coop.state), teller, 1, first_day)
    coop.time_ms += 35 * DAY * 1_000
    restart(coop)
    newest = hand_out(coop, "ann")
    view = View(coop.state)
    assert [number for number, _ in MEMBERS.scan_down(view, newest["member"])] == [51_406, 5, 4, 3, 2, 1]
    assert receipts.list_receipts(view, teller, 1, first_day) == before == list(range(1, len(before) + 1))
    assert before and receipts.list_receipts(view, teller, 1, coop.today) == [len(before) + 51_401]
    assert not receipts.has_receipt(view, receipts.ReceiptId(teller, 1, len(before) + 1))
