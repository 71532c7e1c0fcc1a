"""What is typed into the search box, and whom it finds."""

import pytest

from node.backoffice.directory.details import Contacts, Details
from node.backoffice.directory.search import QUERY_CHARS_MIN, RESULTS_MAX, SearchIndex, read_member_number
from tests.node.backoffice.directory.shelf import NOW, Shelf, account_of, name_items

PEOPLE = {
    1: (Details("Tumaini Wambiro", id_number="A-1234 567", old_number="M-0006"), Contacts(("0700 000010",))),
    2: (Details("Tumaini Wambiro"), Contacts(("+254 711 222333", "020 2223344"))),
    3: (Details("José Núñez-Løkke"), Contacts()),
    4: (Details("王小明"), Contacts(("138 0013 8000",))),
    5: (Details("Wanjiru Ng'ang'a"), Contacts()),
    6: (Details("<b>100% Traders</b> *"), Contacts()),
}


def load(shelf, index):
    while index.count_behind(shelf.view):
        index.follow(shelf.files)
    return index


@pytest.fixture(scope="module")
def index(tmp_path_factory):
    shelf = Shelf(tmp_path_factory.mktemp("search"))
    for number, entry in PEOPLE.items():
        shelf.add(number, *entry)
    return load(shelf, SearchIndex())


@pytest.mark.parametrize(
    ("text", "found"),
    [
        *[
            (text, {1, 2})
            for text in ("wambiro tum", "TUMAINI", "  Wambiro,  T. ", "ｔｕｍ", "tum"[:QUERY_CHARS_MIN])
        ],
        *[(text, {3}) for text in ("jose nunez", "NÚÑ", "lokke", "Jose\u0301")],
        *[(text, {4}) for text in ("王", "小明", "王 明", "+86 13800138000")],
        *[(text, {5}) for text in ("nganga", "Ng\u2019ang")],
        *[(text, {1}) for text in ("M-0006", "m0006", "+254 700 000010", "0700000010", "a1234567")],
        *[(text, {2}) for text in ("0711222333", "(020) 222-3344")],
        ("wa", {1, 2, 5}),
        ("<b>100%", {6}),
        *[
            (text, set())
            for text in (
                "",
                " ",
                "tum"[: QUERY_CHARS_MIN - 1],
                "%",
                "*",
                "%%",
                "t%",
                ".*",
                "--",
                "w*o",
                "<i>",
                "\t#",
            )
        ],
        *[(text, set()) for text in ("ambiro", "tum otieno", "0700", "a1234", "#700000010", "m-0006%")],
    ],
)
def test_what_is_typed_finds_these_people(index, text, found):
    accounts, total = index.search(text)
    assert (set(accounts), total) == (set(map(account_of, found)), len(found))


@pytest.mark.parametrize(
    ("text", "number"), [("6", 6), ("M-0006", 6), (" m 6", 6), ("６", 6), ("0700000010", None), ("6a", None)]
)
def test_a_member_number_is_read_as_people_write_it(text, number):
    assert read_member_number(text) == number


def test_exact_matches_come_first_and_then_twenty_names_in_order(tmp_path):
    shelf = Shelf(tmp_path)
    for number in reversed(range(RESULTS_MAX + 5)):
        shelf.add(number, Details(f"A1 {number:02}"))
    shelf.add(99, Details("Zawadi", old_number="A-1"))
    accounts, total = load(shelf, SearchIndex()).search("a1")
    assert (accounts, total) == (list(map(account_of, (99, *range(RESULTS_MAX - 1)))), RESULTS_MAX + 6)


def test_the_index_learns_of_a_late_record_and_forgets_an_erased_one(tmp_path):
    shelf, index = Shelf(tmp_path), SearchIndex()
    items = shelf.add(1, *PEOPLE[1], uploads=False)
    assert load(shelf, index).search("tum") == ([], 0)
    shelf.vault.store(items)
    index.retry_incomplete()
    assert load(shelf, index).search("tum") == ([account_of(1)], 1)
    name_items(shelf.view, account_of(1), (), erased=NOW)
    assert (load(shelf, index).search("tum"), index.names) == (([], 0), {})
