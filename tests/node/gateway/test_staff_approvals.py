"""The worklist of the screen Approvals: who is offered what, the test run, and who has decided."""

import pytest

from node.client.directory_calls import read_calls
from node.client.json_values import from_hex
from node.common.failure import Failure, slug_of
from node.gateway.methods.staff import approvals
from node.wallet.activation import letter_policy
from protocol import crypto
from tests.node.cli.member.founded_shell import found, open_town
from tests.node.loan_book import apply
from tests.node.staffed_office import PEOPLE, enter_people, found_office, who
from tests.planted_faults import planting
from tests.protocol.founded import DAY, DOC, Founded, c
from tests.protocol.ledger_world import person

OFFICERS = [handle for handle, one in PEOPLE.items() if one.granted or not one.key_name.startswith("m")]
OFFICERS.append("supervisor")
NEW_LETTER = letter_policy(person("new letter").key)


@pytest.fixture(scope="module")
def staffed(tmp_path_factory):
    return found_office(tmp_path_factory.mktemp("office") / "store")


@pytest.fixture
def town(staffed, tmp_path, monkeypatch):
    yield from open_town(staffed, tmp_path, monkeypatch)


def ask(town, handle, method, **params):
    name = PEOPLE[handle].key_name if handle in PEOPLE else handle
    return town.sign_in(name).call(method, officer=town.address(name), **params)


def show(town, handle, item):
    return ask(town, handle, "staff_getApproval", item=str(item))


def address(town, handle):
    return town.address(PEOPLE[handle].key_name)


def book(coop, amount, debit=5020, credit=2110):
    return coop.do(
        who("treasurer"), c("treasury.book", 1, (debit, 0, None), (credit, 0, None), amount, DOC, 0)
    )


def in_memory(coop):
    """Return a copy of a co-op whose blocks reach no store."""
    other = coop.fork()
    other.__class__ = Founded
    return other


def approve(coop, handle, item):
    one, number, digest = who(handle), item["number"], crypto.sha256(from_hex(item["program"]))
    calls = {
        "request": [c("controls.approve", number, digest)],
        "payment": [c("treasury.approve", number)],
        "journal": [c("treasury.approve_booking", number)],
        "loan": [c("lending.give_reason", number, DOC), c("lending.approve", number)],
        "count": [c("teller.confirm", number)],
        "recovery": [c("recovery.confirm", who("tumaini"))],
    }
    return coop.send(one, *calls[item["source"]]).code


def test_every_approval_that_is_offered_is_accepted_and_no_other(town):
    coop, teller = town.coop, who("teller")
    coop.do(teller, c("teller.deposit", teller, who("subira"), 1, 30_000_00, b"", ()))
    coop.do(teller, c("teller.deposit", teller, who("treasurer"), 1, 500_00, b"", ()))
    receipt = town.sign_in("till").call(
        "teller_listReceipts", officer=town.address("till"), teller=town.address("till")
    )
    coop.file(teller, (), c("teller.reverse", teller, 1, receipt["items"][-1]["receipt"], "wrong member"))
    coop.file(who("director"), (), c("members.grant_role", who("director2"), "valuer", 0))
    coop.do(who("treasurer"), c("treasury.request", 1, who("treasurer2"), 100_00, DOC))
    coop.do(who("director"), c("recovery.attest", who("tumaini"), NEW_LETTER, DOC))
    book(coop, 800_00), apply(coop, "committee", 1_000_00)
    items = ask(town, "supervisor", "staff_listApprovals", tab="others")["items"]
    assert sorted(one["source"] for one in items) == [
        "count",
        "journal",
        "loan",
        "payment",
        "recovery",
        *["request"] * 2,
    ]
    assert items[0]["source"] == "recovery"
    for handle in OFFICERS:
        mine = [one["item"] for one in ask(town, handle, "staff_listApprovals")["items"]]
        assert ask(town, handle, "staff_countApprovals")["count"] == len(mine)
        assert mine == [one["item"] for one in items if approve(in_memory(coop), handle, one) == 0], handle
    for name, officer in (("m2", "m2"), ("m13", "d0")):
        with pytest.raises(Failure) as refused:
            town.sign_in(name).call("staff_listApprovals", officer=town.address(officer))
        assert slug_of(refused.value) == "rpc.not_yours"


def test_an_item_that_would_fail_says_so_before_the_first_approval(town):
    coop, asking = town.coop, c("treasury.request", 1, who("faraji"), 4_000_00, DOC)
    payment, allotting = (
        f"payment-{coop.do(who('treasurer'), asking)}",
        c("treasury.allot", 1, "roof", 15_000_00, 2026, True, "", False),
    )
    request, _ = coop.file(who("director"), (), allotting)
    for handle, item in (("treasurer2", payment), ("director2", request)):
        assert [show(town, handle, item)[key] for key in ("isTested", "failure")] == [True, None]
    with planting(coop.running.methods[allotting[:2]][1]):
        assert show(town, "director2", request)["failure"]["data"]["slug"] == "tx.fault"
    assert coop.resolve(allotting)[1] == 0
    assert show(town, "director2", request)["failure"]["data"]["slug"].startswith("treasury.")
    assert coop.resolve(c("treasury.change_line", 1, 1_000_00, False))[1] == 0
    assert show(town, "treasurer2", payment)["failure"]["data"]["slug"] == "treasury.budget"


def test_an_approval_that_needs_the_board_waits_in_a_request_that_shows_what_it_carries(town):
    coop, loan = town.coop, apply(town.coop, "treasurer", 1_000_00)
    coop.do(who("committee"), c("lending.give_reason", loan, DOC), c("lending.approve", loan))
    request, _ = coop.file(who("committee2"), (), c("lending.approve", loan))
    waiting = show(town, "committee3", f"loan-{loan}")["found"]
    assert (waiting["carriedBy"], waiting["actions"]) == (request, ["reject"])
    detail = show(town, "director", request)
    assert [one["item"] for one in detail["carries"]] == [f"loan-{loan}"] and detail["failure"] is None
    coop.approve(who("director"), request), coop.approve(who("director2"), request)
    decided = show(town, "committee3", f"loan-{loan}")["found"]
    assert decided["decision"]["by"] == address(town, "director2") and len(decided["signed"]) == 4
    assert decided["stakes"] == [] != show(town, "committee", f"loan-{loan}")["found"]["stakes"]


def test_a_decided_item_says_who_decided_it_and_when(town, monkeypatch):
    coop = town.coop
    posted, declined = book(coop, 300_00), book(coop, 200_00)
    appointment, _ = coop.file(who("director"), (), c("members.grant_role", who("subira"), "valuer", 0))
    filed = show(town, "director2", appointment)["found"]
    assert filed["isResolution"] and filed["signed"] == [
        {"address": address(town, "director"), "time": filed["filed"]}
    ]
    coop.do(who("treasurer2"), c("treasury.approve_booking", posted))
    coop.do(who("director"), c("treasury.reject_booking", declined))
    coop.approve(who("director2"), appointment)
    coop.wait(2 * DAY + 5)
    history = ask(town, "supervisor", "staff_listApprovals", tab="history")["items"][:3]
    assert [(one["item"], one["decision"]["outcome"], one["decision"]["by"]) for one in history] == [
        (str(appointment), "done", None),
        (f"journal-{declined}", "rejected", address(town, "director")),
        (f"journal-{posted}", "done", address(town, "treasurer2")),
    ]
    assert [one["address"] for one in history[0]["signed"]] == [
        address(town, "director"),
        address(town, "director2"),
    ]
    told = show(town, "treasurer3", f"journal-{posted}")["found"]
    assert (told["decision"]["by"], told["program"]) == (address(town, "treasurer2"), "0x")
    assert show(town, "treasurer3", "journal-99")["found"] is None
    monkeypatch.setattr(approvals, "PAGE_ITEMS", 1)
    assert ask(town, "supervisor", "staff_listApprovals", tab="history", skip=1)["items"] == history[1:2]


def test_p14_a_journal_entry_is_due_for_the_other_treasurers(town):
    def list_due(handle):
        due = town.sign_in(PEOPLE[handle].key_name).call("member_getDue", address=address(town, handle))
        return [(one["text"], one["facts"]["item"]) for one in due["items"] if one["kind"] == "journal"]

    number = book(town.coop, 800_00)
    text = f"Journal entry {number} of 800.00 KES is awaiting your approval"
    assert (list_due("treasurer2"), list_due("treasurer")) == ([(text, f"journal-{number}")], [])


def test_p13_a_program_of_the_founding_board_is_a_resolution_and_a_groups_stays_private(
    tmp_path, monkeypatch
):
    for town in open_town(found(tmp_path / "founded", is_staffed=False), tmp_path, monkeypatch):
        coop, (first, second, third, *_) = town.coop, town.coop.directors
        raw = coop.stored(c("treasury.appropriate", 2, 50_000_000_00, False))
        number, *_ = coop.do(first, c("multisig.propose", first, coop.board, raw, coop.time + DAY))
        due = town.sign_in("d1").call("member_getDue", address=town.address("d1"))["items"]
        (told,) = [one for one in due if one["kind"] == "pending"]
        assert told["text"] == f"Board resolution {number} is awaiting your approval"
        detail = show(town, "d1", told["facts"]["item"])
        assert (detail["found"]["missing"], detail["found"]["actions"]) == (2, ["approve"])
        assert detail["found"]["isResolution"] and detail["failure"]["data"]["slug"].startswith("treasury.")
        for one in (second, third):
            coop.do(one, c("multisig.approve", one, number, crypto.sha256(raw)))
        assert show(town, "d1", f"program-{number}")["found"]["actions"] == ["withdraw", "retry"]
        member = person("m6")
        policy = (2, ((0, member.key, 1), (0, person("m5").key, 1)))
        coop.do(member, c("auth.set_policy", member, policy))
        own = coop.stored(c("assets.transfer", member, first, 1, 1_00, None))
        private, *_ = coop.do(person("m5"), c("multisig.propose", person("m5"), member, own, coop.time + DAY))
        assert show(town, "d1", f"program-{private}")["found"] is None


def test_a_change_of_contact_details_waits_for_a_second_officer(town):
    coop, registrar, member = town.coop, who("registrar"), who("tumaini")
    old, new = crypto.sha256(b"old"), crypto.sha256(b"new")
    coop.do(
        registrar, c("directory.add_record", member, DOC, old), c("directory.propose_contacts", member, new)
    )
    coop.file(registrar, (), c("directory.set_contacts", member, old, new))
    waiting = [handle for handle in OFFICERS if ask(town, handle, "staff_countApprovals")["count"]]
    assert waiting == [
        "director",
        "director2",
        "director3",
        "treasurer",
        "treasurer2",
        "treasurer3",
        "manager",
        "teller",
        "teller2",
        "supervisor",
    ]
    (item,) = ask(town, "supervisor", "staff_listApprovals")["items"]
    assert approve(coop, "supervisor", item) == 0
    assert show(town, "supervisor", item["item"])["found"]["decision"]["outcome"] == "done"


def test_the_bookkeeper_reads_a_voucher_but_no_note_about_a_member(town):
    enter_people(town)
    town.coop.checked(who("director"), c("members.grant_role", who("subira"), "bookkeeper", 0))

    def file_note(**about):
        note = town.sign_in("m7").call("directory_putNote", text="Rent", **about)
        town.coop.do(who("treasurer"), *read_calls(note["calls"], town.gateway.service.facts.hrp))
        return note["commitment"]

    voucher, private, bookkeeper = (
        file_note(),
        file_note(account=address(town, "tumaini")),
        town.sign_in("m1"),
    )
    assert bookkeeper.call("directory_getDocument", commitment=voucher)["text"] == "Rent"
    with pytest.raises(Failure) as refused:
        bookkeeper.call("directory_getDocument", commitment=private)
    assert slug_of(refused.value) == "rpc.not_yours"
