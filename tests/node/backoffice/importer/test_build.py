"""From old books to an opening book: numbers, codes, register, and what making again may change."""

from dataclasses import replace
from datetime import date, timedelta

import pytest

from node.backoffice.importer.activation_codes import erase_codes, open_codes
from node.backoffice.importer.general_accounts import NAME_BYTES_MAX
from node.backoffice.importer.import_calls import MISFITS_SHOWN_MAX, refuse_books
from node.backoffice.importer.numbering import assign_numbers
from node.backoffice.importer.opening_balances import (
    BOOK_FILE,
    Note,
    OpeningBook,
    find_opening_folder,
    has_book,
    mark_printed,
    read_book,
    write_decision,
)
from node.backoffice.importer.opening_parts import PART_GAS_MAX, TakeOver, cut_parts
from node.backoffice.importer.opening_summary import SUBJECTS_SHOWN_MAX, describe_book, summarize
from node.backoffice.importer.source_data import (
    OldAccount,
    OldBudgetLine,
    OldCollateral,
    OldDeposit,
    OldGuarantee,
    OldStanding,
)
from node.backoffice.importer.submit import load_book
from node.client.json_values import from_hex, to_hex
from node.common.errors import OperationError
from node.common.i18n.message import verbatim
from node.wallet.activation import derive_letter_key
from node.wallet.member_register import Entry, read_entry
from protocol import codec
from protocol.addresses import HRP_MAIN, format_address, parse_address
from protocol.contracts import auth
from protocol.contracts.assets import take_over as assets
from protocol.contracts.members.records import MemberStatus
from protocol.contracts.members.roles import grant_role
from protocol.contracts.policies import address_of_key
from protocol.contracts.security.records import COLLATERAL_MAX, GUARANTEES_MAX
from protocol.finance.schedule import ROWS_MAX
from protocol.params import PROGRAM_STORED_BYTES_MAX
from tests.node.backoffice.importer.generated_records import (
    CUT_OVER,
    GIVEN,
    balance_books,
    invent_books,
    invent_loan,
    invent_member,
)
from tests.node.backoffice.importer.imported_coop import FOUNDER, local_chain

TERM = {"savings": [{"like": "book", "name": "Regular Savings"}, {"like": "term", "name": "Fixed"}]}


@pytest.fixture
def chain(tmp_path):
    with local_chain(tmp_path, GIVEN, **TERM) as founded:
        yield founded


@pytest.fixture
def folder(tmp_path):
    return tmp_path / "books"


def refusal(slug, action, *arguments, **options):
    with pytest.raises(OperationError) as raised:
        action(*arguments, **options)
    error = raised.value
    assert error.slug == slug, error
    assert error.why.render("zh") != error.why and error.do.render("zh") != error.do
    return error


@pytest.mark.parametrize(
    ("old", "above", "numbers"),
    [
        (["M-0014", "７", "3"], 0, [14, 7, 3]),
        (["A-1", "B-1", "A-2", "none", "0"], 0, [3, 4, 2, 5, 6]),
        (["1", "2", "5"], 2, [6, 7, 5]),
        (["98", "9" * 5_000], 0, [98, 99]),
        (["99", "7"], 0, [8, 7]),
    ],
)
def test_old_numbers_stay_where_they_can(old, above, numbers):
    assert assign_numbers(old, above, 100) == numbers


def test_a_part_ends_at_its_bytes_its_instructions_or_its_gas():
    def count(*calls):
        parts = cut_parts(
            TakeOver(assets.take_over_balance.instruction(bytes(size), 1), gas) for size, gas in calls
        )
        assert all(len(part) <= PROGRAM_STORED_BYTES_MAX for part in parts)
        return [len(codec.decode_own(part)[1]) for part in parts]

    assert count(*[(1, 1)] * 256) == [256] and count(*[(1, 1)] * 257) == [256, 1]
    assert count((1, 1), (1, PART_GAS_MAX - 1)) == [2] and count((1, 2), (1, PART_GAS_MAX - 1)) == [1, 1]
    small = [(1, 1)] * 20
    assert count(*small, (16_169, 1)) == [21] and count(*small, (16_170, 1)) == [20, 1]


def test_a_member_is_found_by_the_code_and_known_by_the_register(chain, folder):
    chain.move_in(folder, invent_books(3))
    vault, moved = chain.registrar.vault, chain.book.members[1]
    addressee = open_codes(folder, chain.genesis, vault)["M-0002"]
    key = derive_letter_key(chain.genesis.name, addressee.code).public_key
    prepared = chain.call("claim_prepare", key=to_hex(key))
    assert prepared["isOpen"] and parse_address(prepared["address"])[1] == moved.address
    member = chain.call("members_member", member=2)["value"]
    record = vault.open(from_hex(member["kycCommit"]))
    assert (record.member, read_entry(record.content)) == (2, Entry("Zawadi Kisheto2", "990000002"))
    assert from_hex(member["tag"]) == vault.compute_tag("99 000 0002")
    for file in folder.rglob("opening.*"):
        assert b"Kisheto" not in file.read_bytes() and addressee.code.encode() not in file.read_bytes()


def test_the_same_books_give_the_same_book_and_changed_ones_the_same_codes(chain, folder):
    books, vault = invent_books(3), chain.registrar.vault
    first, codes = chain.make(folder, books), open_codes(folder, chain.genesis, vault)
    mark_printed(folder, chain.genesis)
    assert chain.make(folder, books) == first == read_book(folder, chain.genesis)

    changed = balance_books([invent_member(1, shares=6), invent_member(2, name="Somebody Else")])
    assert "letters already printed" in refusal("books.in_use", chain.make, folder, changed).why
    assert read_book(folder, chain.genesis) == first
    second = chain.make(folder, changed, again=True)
    now = open_codes(folder, chain.genesis, vault)
    assert now["M-0001"] == codes["M-0001"] and now["M-0002"].code != codes["M-0002"].code
    assert set(vault.commitments()) == set(second.register), (
        "who is not a member any more is not in the register"
    )

    write_decision(folder, chain.genesis, "opening.begin")
    assert "asked to approve" in refusal("books.in_use", chain.make, folder, books).why
    chain.begin(second)
    refusal("books.begun", chain.make, folder, books, again=True)
    load_book(chain, second, chain.registrar)
    erase_codes(folder, chain.genesis)
    refusal("books.begun", chain.make, folder, books, again=True)


@pytest.mark.parametrize("more", [0, 1])
def test_long_lists_are_cut(more):
    why = refuse_books([verbatim("no")] * (MISFITS_SHOWN_MAX + more)).why
    assert why.splitlines() == ["no"] * MISFITS_SHOWN_MAX + ["and 1 more"] * more
    notes = {Note.DORMANT: ["M"] * (SUBJECTS_SHOWN_MAX + more)}
    line = describe_book(OpeningBook(CUT_OVER, 1, "KES", 2, 1, (), (), (), (), notes=notes))[-1]
    assert line.endswith(": " + ", ".join(["M"] * SUBJECTS_SHOWN_MAX + ["1 more (--json)"] * more))


def test_a_changed_or_missing_book_is_not_read(chain, folder):
    refusal("books.not_made", read_book, folder, chain.genesis)
    chain.make(folder, invent_books(2))
    path = find_opening_folder(folder, chain.genesis) / BOOK_FILE
    whole = path.read_bytes()
    for data in (b"", whole[:-1], whole[:-1] + bytes([whole[-1] ^ 1])):
        path.write_bytes(data)
        refusal("books.damaged", read_book, folder, chain.genesis)
    refusal("books.not_made", read_book, folder, replace(chain.genesis, name="other"))


def test_everything_that_books_can_hold_comes_in_and_departures_are_told(chain, folder):
    fixed = OldDeposit("Fixed", 700_000, 1_234, opened=date(2026, 3, 1), rate_ppm=90_000)
    members = [
        invent_member(1, card=FOUNDER, free_balance=5_000, share_instalment=100, deposits=(fixed,)),
        invent_member(2, standing=OldStanding.DORMANT, national_number="990000001"),
        invent_member(3, standing=OldStanding.CLOSED, shares=0, deposits=()),
        invent_member(4, standing=OldStanding.CLOSED, joined=date(1965, 1, 1), owed=7),
        replace(invent_member(5, deposits=(OldDeposit("Regular Savings", 900, rate_ppm=1),)), number="none"),
    ]
    guarantees = (OldGuarantee("none", 600), OldGuarantee("none", 400), OldGuarantee("M-0004", None))
    pledge = (OldCollateral("Plot of Zawadi", 5_000_000),)
    loans = [
        invent_loan(1, "M-0002", penalties=50, guarantees=guarantees, collateral=pledge),
        invent_loan(2, "M-0002", is_charged_off=True),
    ]
    accounts = [
        OldAccount("1500", "Desks", 1510, 900),
        OldAccount("1590", "Depreciation", 1510, -400),
        OldAccount("3300", "Education", 3030, -7_000, "Education"),
        OldAccount("5000", "Rent", 5020, 3_000),
    ]
    lines = (OldBudgetLine("Education", "x" * (NAME_BYTES_MAX + 1), 5_000, 2_000),)
    chain.move_in(folder, replace(balance_books(members, loans, accounts), budget_lines=lines))

    book = chain.book
    assert book.notes == {
        Note.STILL_DORMANT: ["M-0002"],
        Note.NUMBER_TWICE: ["M-0002"],
        Note.CLOSED_WITH_BALANCE: ["M-0004"],
        Note.EARLY: ["M-0004"],
        Note.OWED: ["M-0004"],
        Note.OWN_RATE: ["none"],
        Note.RENUMBERED: ["none"],
        Note.GUARANTEE_SHORT: ["LN/1 (none)"],
    }
    assert (
        all(line.render("zh") != line for line in describe_book(book)) and len(describe_book(book)) == 5 + 8
    )
    assert summarize(book)["accounts"][1] == {"code": "1590", "class": 1510, "sub": 1590, "balance": -400}
    rows = chain.call("members_members", after=0)["value"]
    active, exited, exiting = MemberStatus.ACTIVE, MemberStatus.EXITED, MemberStatus.EXITING
    assert [row["status"] for row in rows] == [active, active, exited, exiting, active]
    dormant = [chain.call("members_dormancy", account=row["account"])["value"]["isDormant"] for row in rows]
    assert dormant == [False, True, False, False, False]
    assert parse_address(rows[0]["account"])[1] == chain.registrar.address
    term = chain.call("savings_account", account=1)["value"]
    assert date(1970, 1, 1) + timedelta(term["matures"]) == date(2027, 3, 1)
    assert chain.call("savings_account", account=4)["value"]["locked"] == "900"
    (piece,) = chain.call("security_collateral", loan=1)["value"]
    assert chain.registrar.vault.open(from_hex(piece["document"])).content == b"Plot of Zawadi"
    assert chain.call("treasury_line", line=1)["value"]["name"] == "x" * NAME_BYTES_MAX
    assert chain.call("treasury_fund", fund=1)["value"]["balance"] == "7000"


def test_all_that_the_chain_cannot_take_is_named_at_once(chain, folder):
    members = [
        invent_member(1, deposits=(OldDeposit("Holiday", 5), OldDeposit("Fixed", 5))),
        invent_member(2, card="omari", deposits=(OldDeposit("Regular Savings", 5, matures=CUT_OVER),)),
    ]
    accounts = [
        OldAccount("1", "Till", 1020, -5),
        OldAccount("2", "Roof", 3030, -5),
        OldAccount("3", "", 1130, 1),
    ]
    books = balance_books(members, [invent_loan(1, "M-0001", product="Boda")], accounts)
    lines = refusal("books.misfit", chain.make, folder, books).why.splitlines()
    for line, words in zip(
        lines,
        ['product savings "Holiday"', "M-0001: Fixed", "omari", "M-0002", "Boda", "1020", "Roof", "1130"],
        strict=True,
    ):
        assert words in line
    assert not has_book(folder, chain.genesis) and not chain.registrar.vault.commitments()
    refusal("books.misfit", chain.make, folder, balance_books([]))
    other = balance_books([invent_member(1)], given=replace(GIVEN, share_par=100))
    assert "500.00" in refusal("books.misfit", chain.make, folder, other).why


@pytest.mark.parametrize(("back", "is_taken"), [(-1, False), (0, True), (31, True), (32, False)])
def test_the_cut_over_is_one_of_the_last_31_days(chain, folder, back, is_taken):
    given = replace(GIVEN, cut_over=date(2026, 12, 1) - timedelta(back))
    books = balance_books([invent_member(1)], given=given)
    if is_taken:
        chain.move_in(folder, books)
    else:
        refusal("books.day", chain.make, folder, books)


def test_who_holds_the_desk_draws_no_codes_once_another_does(chain, folder):
    other = bytes(range(20))
    assert chain.do(auth.open_.instruction(other)).is_ok
    assert chain.do(grant_role.instruction(other, "desk", 0), key=chain.sitting.board).is_ok
    refusal("desk.draws_code", chain.make, folder, invent_books(2))


def test_the_register_goes_to_a_registrar_alone(chain, folder):
    chain.registrar = replace(chain.registrar, address=address_of_key(chain.sitting.board.public_key))
    refusal("books.registrar", chain.make, folder, invent_books(2))


@pytest.mark.parametrize("more", [0, 1])
def test_a_loan_has_its_limits(chain, folder, more):
    members = [invent_member(number) for number in range(1, GUARANTEES_MAX + 3)]
    guarantees = tuple(OldGuarantee(one.number, 100) for one in members[1 : 1 + GUARANTEES_MAX + more])
    pledges = (OldCollateral("cow", 100),) * (COLLATERAL_MAX + more)
    loan = invent_loan(1, "M-0001", ROWS_MAX + more, guarantees=guarantees, collateral=pledges)
    books = balance_books(members, [loan])
    if more:
        assert refusal("books.misfit", chain.make, folder, books).why.count("the limit is") == 3
    else:
        chain.move_in(folder, books)


def test_offices_for_members_only_begin_when_their_holders_are_in(tmp_path, folder):
    with local_chain(tmp_path, GIVEN, officers="members") as chain:
        address = format_address(chain.registrar.address, HRP_MAIN)
        assert "treasurer" not in chain.call("auth_roles", address=address)["value"]
        book = chain.make(folder, balance_books([invent_member(1)]))
        assert book.notes == {Note.NO_OFFICE: ["wema (credit)", "wema (treasurer)"]}
        chain.move_in(folder, balance_books([invent_member(1, card=FOUNDER)]))
        assert {"treasurer", "credit"} <= set(chain.call("auth_roles", address=address)["value"])


def test_a_chain_of_development_takes_books_only_with_its_own_founding(tmp_path, folder):
    books = invent_books(2)
    with local_chain(tmp_path / "a", GIVEN, trial=True) as chain, local_chain(tmp_path / "b", GIVEN) as other:
        refusal("books.chain", chain.make, folder, books, founding=None)
        refusal("books.chain", chain.make, folder, books, founding=other.founding)
        chain.move_in(folder, books)
        other.make(folder, books, founding=None)
        assert read_book(folder, chain.genesis) == chain.book, "each chain has its own book"


def test_a_chain_that_knows_no_dormancy_takes_dormant_members_as_active(tmp_path, folder):
    with local_chain(tmp_path, GIVEN, form=1) as chain:
        chain.move_in(folder, balance_books([invent_member(1, standing=OldStanding.DORMANT)], [], []))
        assert chain.book.notes[Note.DORMANT] == ["M-0001"] and Note.STILL_DORMANT not in chain.book.notes
