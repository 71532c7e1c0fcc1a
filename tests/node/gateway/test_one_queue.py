"""Payments and journal entries in the queue of gateway and terminal: once each, with what they need today."""

import pytest

from tests.node.cli.member.founded_shell import StoredCoop, found, open_town
from tests.protocol.contracts.bank.banked import import_rows
from tests.protocol.contracts.controls.office import current_account, enter, found_sacco, read_shillings
from tests.protocol.founded import DAY, DOC, FORM, c
from tests.protocol.ledger_world import person

BOOKKEEPER, MANAGER, TREASURER, TREASURER2, SUPERVISOR, MEMBER = "m0", "m1", "m2", "m3", "m6", "m7"
DIRECTORS = [f"d{n}" for n in range(5)]


def store_sacco(path, form=FORM):
    def world(kind, members, board, offices, **said):
        return StoredCoop(path, kind=kind, members=members, board=board, offices=offices, **said)

    coop = found_sacco(13, form, world)
    coop.chain.store.close()
    return coop


@pytest.fixture(scope="module")
def sacco(tmp_path_factory):
    return store_sacco(tmp_path_factory.mktemp("sacco") / "store")


@pytest.fixture
def town(sacco, tmp_path, monkeypatch):
    yield from open_town(sacco, tmp_path, monkeypatch)


def ask(town, name, method, **params):
    return town.sign_in(name).call(method, officer=town.address(name), **params)


def show(town, name, item):
    return ask(town, name, "staff_getApproval", item=str(item))["found"]


def list_due(town, name):
    return [
        one["text"] for one in town.sign_in(name).call("member_getDue", address=town.address(name))["items"]
    ]


def pay_member(town, shillings, maker=TREASURER):
    return f"journal-{enter(town.coop, person(maker), current_account(person(MEMBER)), shillings)}"


def test_an_entry_is_listed_once_with_its_makers_signature_and_so_is_its_history(town):
    decided = ask(town, "d0", "staff_listApprovals", tab="history")["total"]
    assert "coop approvals approve journal-1" in town.ok(BOOKKEEPER, "--yes treasury journal 5020 2110 35000")
    (item,) = town.json(MANAGER, "approvals")
    assert (item["item"], item["missing"], item["approvals"]) == ("journal-1", 1, [])
    assert set(item["eligible"]) == set(map(town.address, (MANAGER, TREASURER, TREASURER2, *DIRECTORS)))
    awaiting = [text for text in list_due(town, MANAGER) if "awaiting" in text]
    assert awaiting == ["Journal entry 1 of 35,000.00 KES is awaiting your approval"]
    assert show(town, MANAGER, item["request"])["item"] == "journal-1"
    town.ok(MANAGER, f"--yes approvals approve {item['request']}")
    history = ask(town, "d0", "staff_listApprovals", tab="history")
    newest = history["items"][0]
    assert (history["total"], newest["item"], newest["decision"]["outcome"]) == (
        decided + 1,
        "journal-1",
        "done",
    )
    assert [one["address"] for one in newest["signed"]] == [town.address(BOOKKEEPER), town.address(MANAGER)]


def test_a_members_claim_outlives_a_wrapped_approval_that_expires(town):
    coop, member = town.coop, person(MEMBER)
    before, number = (
        read_shillings(coop, member),
        coop.do(member, c("treasury.request", 1, member, 3_000_00, DOC)),
    )
    assert [show(town, MANAGER, "payment-1")[key] for key in ("missing", "signed", "request")] == [2, [], 0]
    request, _ = coop.file(person(TREASURER), (), c("treasury.approve", number))
    for open_request in (request, 0):
        (item,) = town.json("d0", "approvals")
        assert (item["item"], item["missing"], item["request"]) == ("payment-1", 1, open_request)
        assert item["approvals"] == [town.address(TREASURER)]
        coop.wait(15 * DAY)
    town.ok(MANAGER, "--yes approvals approve payment-1")
    assert read_shillings(coop, member) == before + 3_000
    assert show(town, MANAGER, "payment-1")["maker"] == town.address(MEMBER)


def test_a_third_signer_must_be_elected_until_a_review_frees_the_sum(town):
    coop, before = town.coop, read_shillings(town.coop, person(MEMBER))
    first, second = pay_member(town, 40_000), pay_member(town, 20_000)
    town.ok(MANAGER, f"--yes approvals approve {first}")
    assert "must be a director or a supervisor" in town.ok(MANAGER, f"approvals show {second}")
    town.ok(TREASURER2, f"--yes approvals approve {second}")
    town.ok(TREASURER2, f"--yes approvals withdraw {second}")
    town.ok(MANAGER, f"--yes approvals approve {second}")
    assert set(show(town, MANAGER, second)["eligible"]) == set(map(town.address, (SUPERVISOR, *DIRECTORS)))
    coop.review()
    assert "retry" in show(town, MANAGER, second)["actions"]
    assert f"Request {second} needs no more signatures; try it again" in list_due(town, TREASURER)
    town.ok(TREASURER, f"--yes approvals retry {second}")
    assert read_shillings(coop, person(MEMBER)) == before + 60_000


def test_a_reason_reaches_the_maker_and_the_history_and_in_a_resolution_is_one_vote(town):
    item, before = pay_member(town, 4_000, BOOKKEEPER), read_shillings(town.coop, person(MEMBER))
    for reason in ("' '", "x" * 241):
        assert town.run(MANAGER, f"--yes approvals decline {item} {reason}")[0] != 0
    assert "stays on the ledger" in town.ok(MANAGER, f"--yes approvals decline {item} 'No receipt'")
    assert f"Your request {item} was declined: No receipt" in list_due(town, BOOKKEEPER)
    assert show(town, BOOKKEEPER, item)["against"] == [
        {"address": town.address(MANAGER), "reason": "No receipt"}
    ]
    assert show(town, "till", item)["against"] == [] and read_shillings(town.coop, person(MEMBER)) == before
    number, _ = town.coop.file(person("d0"), (), c("members.grant_role", person(MEMBER), "valuer", 0))
    town.ok("d1", f"--yes approvals decline {number} Unqualified")
    assert "Unqualified" in town.ok("d2", "approvals") and "Unqualified" not in town.ok(MEMBER, "approvals")
    assert [ask(town, name, "staff_countApprovals")["count"] for name in ("d1", "d2")] == [0, 1]
    town.ok("d1", f"--yes approvals approve {number}")
    assert show(town, "d2", number)["against"] == []


def test_the_maker_is_told_first_that_only_the_members_can_pass_an_entry(town):
    assert "Only a vote of the members" in town.ok(TREASURER, "treasury journal 3050 2110 900 --dry-run")
    assert town.json(TREASURER, "approvals") == []
    town.ok(TREASURER, "--yes treasury journal 3050 2110 900")
    item = show(town, MANAGER, "journal-1")
    assert (item["isForMembers"], item["actions"]) == (True, ["decline"])
    for program in ("0x", "0xff00"):
        assert ask(town, MANAGER, "staff_previewApproval", program=program) == {"needs": None}


def test_what_two_treasurers_could_not_pass_is_completed_after_the_adoption(tmp_path, monkeypatch):
    for town in open_town(store_sacco(tmp_path / "old", form=2), tmp_path, monkeypatch):
        coop, before = town.coop, read_shillings(town.coop, person(MEMBER))
        stuck, unsigned = pay_member(town, 35_000), pay_member(town, 3_400)
        town.ok(TREASURER2, f"--yes approvals approve {stuck}")
        assert [show(town, TREASURER, stuck)[key] for key in ("missing", "eligible")] == [2, []]
        applicant = coop.do(coop.registrar, c("members.apply", 1, person("new"), DOC, None))
        request, _ = coop.file(person("d0"), (), c("members.decline", applicant))
        assert "Review limit: 500,000.00" in town.ok(MEMBER, "controls limits")
        said = town.ok("d0", "--yes network upgrade controls --vote")
        assert "the manager can suspend staff" in said and "the payment limit 50,000.00" in said
        newest = max(one["proposal"] for one in town.sign_in(MEMBER).call("gov_list", state="open")["items"])
        assert "the payment limit 50,000.00" in town.ok(MEMBER, f"vote show {newest}")
        voter = town.sign_in(MEMBER)
        voter.call("controls_board")  # A client signs in only when a method asks for it.
        (changes,) = voter.call("gov_get", proposal=newest)["changes"]
        assert "the payment limit 50,000.00 KES" in changes[-1]["en"]
        coop.do(person("d0"), c("voting.withdraw", person("d0"), newest))
        coop.adopt_newest()
        assert [one["item"] for one in ask(town, MANAGER, "staff_listApprovals")["items"]] == [
            str(request),
            unsigned,
        ]
        town.ok(MANAGER, f"--yes approvals approve {request}")
        assert coop.ask("controls", "request", request) is None
        town.ok(TREASURER2, f"--yes approvals retry {stuck}")
        town.ok(MANAGER, f"--yes approvals approve {unsigned}")
        assert read_shillings(coop, person(MEMBER)) == before + 38_400


def test_the_board_lowers_a_limit_and_a_rise_goes_to_the_members(town):
    request = town.file("d0", "controls limits --payment 30,000")
    for name in ("d1", "d2"):
        town.ok(name, f"--yes approvals approve {request}")
    assert "it is put to a vote" in town.ok("d0", "--yes controls limits --payment 80,000")
    assert "may not exceed" in town.run("d0", "--yes controls limits --review 20,000")[1]
    assert "Payment limit: 30,000.00" in town.ok(MEMBER, "controls limits")


def test_staff_file_the_closing_of_a_year_and_only_the_board_passes_it(town):
    coop = town.coop
    coop.run(seconds=365 * DAY)
    coop.wait(DAY)
    import_rows(coop, [])
    request, _ = coop.file(person(BOOKKEEPER), (), c("treasury.close_year", 1, 2026))
    assert coop.approve(person(MANAGER), request).code != 0
    for name in DIRECTORS[:3]:
        assert coop.ask("treasury", "closed_year", 1, 2026) is None
        town.ok(name, f"--yes approvals approve {request}")
    assert coop.ask("treasury", "closed_year", 1, 2026) is not None


def test_a_founder_prepares_an_entry_that_another_founder_approves(tmp_path, monkeypatch):
    for town in open_town(found(tmp_path / "new", is_staffed=False), tmp_path, monkeypatch):
        town.ok("d0", "--yes treasury journal 5020 2110 35000")
        assert show(town, "d1", "journal-1")["actions"] == ["approve", "decline"]
        assert "state paid" in town.ok("d1", "--yes treasury journal approve 1")
