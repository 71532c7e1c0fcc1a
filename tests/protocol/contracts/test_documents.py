"""docs: commitments, retention, tombstones and view keys."""

import pytest

from protocol.codec import Value
from protocol.contracts.documents import Document, DocumentAnswer, DocumentsError, query_document
from protocol.params import QUERY_ITEMS_MAX
from tests.protocol.calls import docs
from tests.protocol.ledger_world import ALICE, BOB, Person, World

PAPER = bytes(range(32))


@pytest.fixture
def world() -> World:
    return World()


def register(who: Person = ALICE, commitment: bytes = PAPER, kind: str = "bylaws", keep: int = 0) -> Value:
    return docs.register(who, commitment, kind, keep)


def refused(world: World, call: Value, code: int, who: Person = ALICE) -> None:
    assert world.failed(world.tx(call, actors=(who,))).code == code


def test_a_document_is_on_record_with_its_time_and_can_be_found(world: World) -> None:
    at = world.time
    (receipt,) = world.ok(world.tx(register()))
    assert receipt.results == (1,)
    row = (1, ALICE.address, PAPER, "bylaws", at, 0, 0)
    assert world.ask("docs", "document", 1) == row
    assert world.ask("docs", "find", PAPER) == row
    assert world.ask("docs", "find", bytes(32)) is None
    assert world.ask("docs", "document", 2) is None


def test_one_commitment_is_registered_once_by_anybody(world: World) -> None:
    world.ok(world.tx(register()))
    refused(world, register(), DocumentsError.REGISTERED)
    refused(world, register(BOB), DocumentsError.REGISTERED, BOB)


def test_a_document_is_erased_after_its_time_and_not_a_second_before(world: World) -> None:
    keep = world.time + 2
    world.ok(world.tx(register(keep=keep)))
    erase = docs.erase(ALICE, document=1)
    assert world.time == keep - 1
    refused(world, erase, DocumentsError.RETAINED)
    assert world.time == keep
    refused(world, erase, DocumentsError.RETAINED)
    world.ok(world.tx(erase))
    assert world.read(query_document.question(1)) == DocumentAnswer(
        document=1,
        record=Document(
            ALICE.address,
            commitment=PAPER,
            kind="bylaws",
            registered=keep - 2,
            keep_until=keep,
            erased=keep + 1,
        ),
    )
    refused(world, erase, DocumentsError.ERASED)
    refused(world, docs.keep_longer(ALICE, document=1, keep_until=keep + 9), DocumentsError.ERASED)


def test_retention_only_grows(world: World) -> None:
    world.ok(world.tx(register(keep=100)))
    for keep in (99, 100):
        refused(world, docs.keep_longer(ALICE, document=1, keep_until=keep), DocumentsError.SHORTER)
    world.ok(world.tx(docs.keep_longer(ALICE, document=1, keep_until=101)))


def test_only_the_owner_touches_a_document(world: World) -> None:
    world.ok(world.tx(register()))
    refused(world, docs.erase(BOB, document=1), DocumentsError.NO_DOCUMENT, BOB)
    refused(world, docs.keep_longer(ALICE, document=2, keep_until=5), DocumentsError.NO_DOCUMENT)


def test_documents_of_an_account_come_in_pages(world: World) -> None:
    for n in range(QUERY_ITEMS_MAX + 1):
        world.ok(world.tx(register(commitment=n.to_bytes(32, "big"))))
    world.ok(world.tx(register(BOB, b"\xff" * 32), actors=(BOB,)))
    first = world.ask("docs", "by_owner", ALICE.address, 0)
    assert isinstance(first, tuple) and [row.document for row in first] == list(range(1, QUERY_ITEMS_MAX + 1))
    rest = world.ask("docs", "by_owner", ALICE.address, QUERY_ITEMS_MAX)
    assert isinstance(rest, tuple) and [row.document for row in rest] == [QUERY_ITEMS_MAX + 1]


def test_a_view_key_is_a_key_and_can_be_taken_back(world: World) -> None:
    refused(world, docs.set_view_key(ALICE, key=b"\x02" + b"\xff" * 32), DocumentsError.NOT_A_KEY)
    world.ok(world.tx(docs.set_view_key(ALICE, BOB.key)))
    assert world.ask("docs", "view_key", ALICE.address) == BOB.key
    world.ok(world.tx(docs.set_view_key(ALICE, key=None)))
    assert world.ask("docs", "view_key", ALICE.address) is None
