"""A founding folder gives one document everywhere, or all its faults at once, with file and line."""

import random
import re
import subprocess
import sys
from pathlib import Path

import pytest

from node.backoffice.founding.cards import BOARD, HOST_CHARS_MAX, NAME_CHARS_MAX, is_host, is_name
from node.backoffice.founding.genesis import choose_tree_bits, make_founding
from node.backoffice.founding.plan_writer import format_founding
from node.backoffice.founding.problems import FoundingRefused
from node.backoffice.founding.sections import MEMBERS_MAX
from node.backoffice.terms.context import KINDS
from node.common.i18n.translation import translate
from protocol.builtins import NEWEST
from protocol.chain.genesis import list_pinned_versions
from protocol.merkle.tree import StateTree
from tests.node.backoffice.founding.folders import (
    LATER_MS,
    make_folder,
    operator_card,
    person_card,
    said,
    secret,
    write_folder,
)


def refuse(folder: Path) -> list[tuple[str, str, str]]:
    """Return the faults of a folder; each one has its Chinese."""
    with pytest.raises(FoundingRefused) as refused:
        make_founding(folder, LATER_MS)
    for fault in refused.value.faults:
        if fault.slug.startswith("terms."):
            continue  # tests/node/backoffice/terms
        assert re.search(r"[\u4e00-\u9fff]", translate(fault.why, "zh")), fault.why
    return [(fault.slug, fault.place, fault.why) for fault in refused.value.faults]


def change(file: Path, old: str, new: str) -> None:
    text = file.read_text()
    assert text.count(old) >= 1, old
    file.write_text(text.replace(old, new, 1))


@pytest.mark.parametrize("kind", KINDS)
def test_each_kind_is_founded_without_a_change_of_its_template(kind: str, tmp_path: Path) -> None:
    founding = make_founding(make_folder(tmp_path / "f", kind), LATER_MS)
    assert not founding.genesis.is_dev and founding.genesis.utc_offset_seconds == 3 * 3_600
    assert [v.operator for v in founding.genesis.epoch.validators if v.operator == "north"] == ["north"]


def test_order_and_comments_do_not_count_and_every_value_does(tmp_path: Path) -> None:
    folder = make_folder(tmp_path / "a")
    number = make_founding(folder, LATER_MS).number
    text = (folder / "founding.toml").read_text()
    sections = re.split(r"\n(?=\[)", re.sub(r" +# .*", "", text))
    rest = sections[1:]
    random.Random(7).shuffle(rest)
    shuffled = "\n".join(["\n".join(reversed(sections[0].splitlines())), *rest])
    other = make_folder(tmp_path / "b")
    (other / "founding.toml").write_text("# read aloud on Sunday\r\n" + shuffled.replace("\n", "\r\n"))
    assert make_founding(other, 2 * LATER_MS).number == number
    change(other / "founding.toml", 'price = "500.00"', 'price = "500.01"')
    assert make_founding(other, LATER_MS).number != number


def test_another_process_on_another_day_in_another_zone_makes_the_same(tmp_path: Path) -> None:
    folder = make_folder(tmp_path / "f")
    code = (
        "import sys; from pathlib import Path; from node.backoffice.founding.genesis import make_founding;"
        f"print(make_founding(Path(sys.argv[1]), {LATER_MS} + 2 * 86_400_000).number)"
    )
    environ = {"TZ": "Pacific/Kiritimati", "LANG": "C", "PYTHONHASHSEED": "7"}
    done = subprocess.run(
        [sys.executable, "-c", code, str(folder)], env=environ, capture_output=True, text=True, check=True
    )
    assert done.stdout.strip() == make_founding(folder, LATER_MS).number


def test_all_faults_are_named_at_once_with_file_and_line(tmp_path: Path) -> None:
    folder = make_folder(tmp_path / "f")
    file, cards = folder / "founding.toml", folder / "cards"
    change(file, "threshold = 2", "threshold = 6")
    change(file, 'engine = "raft"', 'engine = "bft"')
    change(file, "decimals = 2", "decimal = 2")
    change(file, "begins = 2026", "begins = 2030")
    (cards / "lulu.board.toml").unlink()
    change(cards / "market.operator.toml", "market.example", "thief.example")
    (cards / "salma.officer.toml").write_text(person_card("salma", "officer", secret("till")))
    found = {(slug, place): why for slug, place, why in refuse(folder)}
    lines = file.read_text().splitlines()

    def line(text: str) -> str:
        return f"founding.toml, line {next(n for n, one in enumerate(lines, 1) if one.startswith(text))}"

    assert found["found.threshold", line("threshold")] == "a threshold of 6 out of 3 can never be reached"
    assert found["found.engine", line("engine")] == "bft needs at least 4 operators, but the file lists 3"
    assert found["found.key", line("decimal")] == "currency.decimal is not a known key here"
    assert found["found.begins", line("begins")].startswith("2030-12-01T06:00:00+03:00 is in the future")
    assert (
        found["found.missing_card", line("members = [")] == "board member lulu: cards/ has no lulu.board.toml"
    )
    assert found["found.card_signature", "cards/market.operator.toml"].startswith(
        "the key card was changed after it was signed"
    )
    assert found["found.card_twice", "cards/till.officer.toml"] == "salma and till have the same key"


def test_what_a_contract_refuses_is_named_by_its_product(tmp_path: Path) -> None:
    folder = make_folder(tmp_path / "f")
    change(folder / "founding.toml", "instalments = [1, 48]", "instalments = [60, 48]")
    ((slug, place, why),) = refuse(folder)
    assert slug == "found.program" and "line" in place and "loan Normal Loan: the contract rejects it" in why


def test_an_amount_that_reads_in_two_ways_is_refused(tmp_path: Path) -> None:
    folder = make_folder(tmp_path / "f")
    change(folder / "founding.toml", 'till = "250,000.00"', 'till = "250.000,00"')
    ((_, _, why),) = refuse(folder)
    assert "250000.00" in why


def test_a_card_of_another_with_the_same_name_gives_another_number(tmp_path: Path) -> None:
    folder = make_folder(tmp_path / "f")
    number = make_founding(folder, LATER_MS).number
    (folder / "cards" / "lulu.board.toml").write_text(person_card("lulu", BOARD, secret("somebody else")))
    assert make_founding(folder, LATER_MS).number != number
    (folder / "cards" / "lulu.board.toml").write_text(operator_card("lulu"))
    assert [slug for slug, _, _ in refuse(folder)] == ["found.missing_card", "found.missing_card"]


def test_names_and_hosts_have_a_length(tmp_path: Path) -> None:
    assert is_name("a" * NAME_CHARS_MAX) and not is_name("a" * (NAME_CHARS_MAX + 1)) and not is_name("Wema!")
    assert is_host("a" * HOST_CHARS_MAX) and not is_host("a" * (HOST_CHARS_MAX + 1))


@pytest.mark.parametrize("members", [1_500, 25_000])
def test_the_state_tree_has_room_for_thirty_years(members: int) -> None:
    assert StateTree(choose_tree_bits(members, 2)).capacity >= members * (40 + 30 * 20)


def test_the_state_tree_grows_with_the_members_that_are_expected(tmp_path: Path) -> None:
    assert [choose_tree_bits(count, 1) for count in (8_000, 8_001, 130_000, 130_001)] == [12, 16, 16, 20]
    assert [choose_tree_bits(count, 2) for count in (1_500, 1_501, 25_000, 25_001)] == [12, 16, 16, 20]
    for form, bits in ((1, 12), (2, 16)):
        folder = make_folder(tmp_path / f"form{form}", members=2_000, form=form)
        assert make_founding(folder, LATER_MS).genesis.tree_bits == bits
    folder = make_folder(tmp_path / "f", members=MEMBERS_MAX)
    assert make_founding(folder, LATER_MS).genesis.tree_bits == 20
    (folder / "founding.toml").write_text(format_founding(said("sacco", members=MEMBERS_MAX + 1)))
    assert "a whole number from 1 to 1,000,000" in refuse(folder)[0][2]


def test_a_file_of_this_form_gives_the_same_chain_for_ever(tmp_path: Path) -> None:
    """Whoever founded with it can check it years later: another number here asks for another form."""
    text = Path(__file__).with_name("lakeside.toml").read_text()
    number = make_founding(write_folder(tmp_path / "f", text), LATER_MS).number
    assert number == "29333 00752 24499 59599 72060 02785 74483 43464"


def test_a_chain_begins_with_the_newest_rules(tmp_path: Path) -> None:
    assert list_pinned_versions(make_founding(make_folder(tmp_path / "f"), LATER_MS).genesis) == NEWEST
