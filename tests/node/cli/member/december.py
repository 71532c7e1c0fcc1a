"""A SACCO with the default limits on 21 December 2026, and its bank's statement of that month.

It has recorded the rent and banked 40,000 in cash. Members are numbered as in `bank_town.py`.
"""

from datetime import datetime
from pathlib import Path

import pytest

from node.backoffice.directory.details import Contacts, Details
from protocol.contracts.bank.keys import digest_number
from protocol.contracts.bank.records import BATCHES
from protocol.vm.view import View
from tests.node.cli.member.bank_town import bank_cash, go_to, member, total
from tests.node.cli.member.founded_shell import StoredCoop, open_town
from tests.node.gateway.filled_directory import fill_directory
from tests.protocol.contracts.bank.banked import books, link, open_items
from tests.protocol.contracts.bank.payroll_coop import current
from tests.protocol.contracts.controls.office import enter, sign
from tests.protocol.founded import DAY, FORM, TERM, c
from tests.protocol.ledger_world import person

STATEMENT = Path(__file__).with_suffix(".csv")
BOOKKEEPER, MANAGER, TREASURER = "m0", "m1", "m2"
PAYER_ACCOUNT = "0220099887700"
OPENING = 3_882_339_43


def found_december(path, form=FORM):
    begins = datetime.fromisoformat("2026-10-01T06:00:00+03:00")
    coop = StoredCoop(path, members=13, board=3, begins=begins, directory={"nodes": ["north"]}, form=form)
    coop.elect("board", coop.directors)
    roles = {BOOKKEEPER: "bookkeeper", MANAGER: "manager", TREASURER: "treasurer"}
    coop.checked(
        coop.directors[0], *[c("members.grant_role", person(one), role, TERM) for one, role in roles.items()]
    )
    go_to(coop, "2026-12-01")
    link(coop, numbers=(digest_number("0110012345600"),), opening=OPENING)
    coop.earlier_items = open_items(coop)
    coop.bring_cash(coop.till, member(10), 40_000_00)
    bank_cash(coop, 40_000_00)
    coop.wait(20 * DAY)
    return coop


def enter_members(town):
    people = {
        member(11): "Pendo Kisheto",
        member(12): "Rehema Talusi",
        member(13): (Details("Juma Wekesa"), Contacts(accounts=(PAYER_ACCOUNT,))),
    }
    fill_directory(town.gateway, town.coop, people)
    return town


@pytest.fixture(scope="session")
def december_coop(tmp_path_factory):
    coop = found_december(tmp_path_factory.mktemp("december") / "store")
    rent = enter(coop, person(BOOKKEEPER), (1010, 0, coop.bank.address), 35_000)
    assert sign(coop, rent, person(MANAGER)) == [True]
    coop.chain.store.close()
    return coop


@pytest.fixture
def december(december_coop, tmp_path, monkeypatch):
    yield from map(enter_members, open_town(december_coop, tmp_path, monkeypatch))


def count_gain(coop, one):
    """Return what a current account has received since its owner joined with 10,000."""
    return current(coop, one) - 10_000_00


def check_posted(coop, *signers):
    """Check that some signers alone have put every line of the statement in its place."""
    (batch,) = [row for _, row in BATCHES.scan(View(coop.state))]
    assert batch.signers == tuple(person(one).address for one in signers)
    assert (open_items(coop), books(coop)) == (coop.earlier_items, 2_725_739_43)
    people = (person("d0"), member(11), member(12), member(13))
    assert [count_gain(coop, one) for one in people] == [2_500_00, 12_000_00, 3_000_00, 0]
    assert [total(coop, one) for one in (1410, 4090, 5020)] == [1_000_000_00, 6_120_00, 220_220_00]


def write_credit(folder, shillings, text, payer=""):
    """Write a statement with one credit; returns its path."""
    path, closing = folder / "credit.csv", OPENING + 100 * shillings
    line = f"2026-12-15,{text},{payer},{shillings}.00,{closing // 100}.{closing % 100}"
    path.write_text(f"Date,Description,Counterparty account,Amount,Balance\n{line}\n")
    return path
