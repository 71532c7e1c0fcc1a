"""A founded co-op with a member directory and a linked account, for tests of pay-outs by command and page."""

from contextlib import contextmanager

from protocol.contracts.bank.keys import digest_number
from tests.node.cli.member.founded_shell import found, open_town
from tests.node.gateway.filled_directory import adopt_directory, fill_directory
from tests.protocol.contracts.bank.banked import NUMBER, link
from tests.protocol.founded import DAY, c
from tests.protocol.ledger_world import person

IBAN = "DE12000000000000001014"


def found_paying(path, **founding):
    """m6 is the bookkeeper, m1 to m3 are treasurers, and account 1 is `main`."""
    coop = found(path / "staffed", is_staffed=True, **founding).copy_to(path / "paying")
    adopt_directory(coop)
    coop.bookkeeper, coop.treasurers = person("m6"), [person(f"m{n}") for n in (1, 2, 3)]
    coop.checked(coop.directors[-1], c("members.grant_role", coop.bookkeeper, "bookkeeper", 0))
    link(coop, numbers=(digest_number(NUMBER),))
    coop.wait(DAY)
    coop.chain.store.close()
    coop.path = path / "paying"
    return coop


@contextmanager
def open_paying(founded, folder, monkeypatch):
    """Open it with m4 and m5 in the directory."""
    for town in open_town(founded, folder, monkeypatch):
        fill_directory(town.gateway, town.coop, {person("m4"): "Amina Otieno", person("m5"): "王小明"})
        yield town
