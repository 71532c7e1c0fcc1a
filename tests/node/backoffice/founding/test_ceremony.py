"""Who takes part finds an exchanged card, a changed byte and a wrong number on an own machine."""

from pathlib import Path

import pytest

from node.backoffice.founding.cards import BOARD, OPERATOR, Card, format_card
from node.backoffice.founding.ceremony import accept_number, check_folder
from node.backoffice.founding.genesis import make_founding
from node.backoffice.founding.problems import FoundingRefused
from node.cli.operator.found_several import refuse_demo_keys
from node.common.toml_file import read_toml_file
from node.devtools.localnet.demo_genesis import demo_key
from protocol import codec, crypto
from protocol.crypto import Domain
from protocol.types import PublicKey
from tests.node.backoffice.founding.folders import LATER_MS, make_folder, person_card, secret

NORTH = {"north": secret("node north").public_key, "consensus": secret("consensus north").public_key}
LULU = {"lulu": secret("lulu").public_key}


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    folder = make_folder(tmp_path / "f")
    make(folder)
    return folder


def make(folder: Path) -> None:
    (folder / "genesis.bin").write_bytes(make_founding(folder, LATER_MS).genesis.encode())


def refuse(folder: Path, own_keys: dict[str, PublicKey]) -> tuple[str, str]:
    with pytest.raises(FoundingRefused) as refused:
        check_folder(folder, own_keys, LATER_MS)
    (fault,) = refused.value.faults
    return fault.slug, fault.why


def test_everybody_finds_the_own_keys(folder: Path) -> None:
    assert [card.file_name for card in check_folder(folder, NORTH, LATER_MS).own] == ["north.operator.toml"]
    assert [card.file_name for card in check_folder(folder, LULU, LATER_MS).own] == ["lulu.board.toml"]
    slug, why = refuse(folder, {"eve": secret("eve").public_key})
    assert slug == "found.not_yours" and "none of your keys" in why


def test_an_exchanged_card_is_seen_by_the_one_it_was_to_replace(folder: Path) -> None:
    thief = secret("thief")
    (folder / "cards" / "lulu.board.toml").write_text(person_card("lulu", BOARD, thief))
    node, consensus = secret("thief node"), secret("thief consensus")
    card = Card(
        "north", OPERATOR, node.public_key, "2026-11-02", consensus.public_key, "thief.example", 9_400
    )
    (folder / "cards" / "north.operator.toml").write_text(format_card(card, (node, consensus)))
    make(folder)
    for name, keys in (("lulu", LULU), ("north", NORTH)):
        slug, why = refuse(folder, keys)
        assert slug == "found.not_yours" and why.startswith(f"it lists {name} with a key that is not yours")


def test_a_changed_byte_is_seen_by_everybody(folder: Path) -> None:
    path = folder / "genesis.bin"
    data = bytearray(path.read_bytes())
    data[len(data) // 2] ^= 1
    path.write_bytes(data)
    assert refuse(folder, NORTH)[0] == refuse(folder, LULU)[0] == "found.other_bytes"
    path.unlink()
    assert refuse(folder, LULU)[0] == "found.other_bytes"


def test_only_the_number_of_this_folder_is_accepted_and_signed(folder: Path) -> None:
    checked = check_folder(folder, LULU, LATER_MS)
    number = checked.founding.number
    wrong = number[:-1] + str((int(number[-1]) + 1) % 10)
    with pytest.raises(FoundingRefused) as refused:
        accept_number(folder, checked, wrong, secret("lulu"), "2026-12-02")
    assert refused.value.faults[0].slug == "found.number" and not (folder / "lulu.accepted.toml").exists()
    slip = read_toml_file(accept_number(folder, checked, number, secret("lulu"), "2026-12-02")).table
    content = (1, "lulu", "board", bytes.fromhex(slip["genesis"]), "2026-12-02")
    digest = crypto.digest(Domain.FOUNDING_SLIP, codec.encode(content))
    assert crypto.verify(LULU["lulu"], digest, bytes.fromhex(slip["signature"])) and slip["number"] == number


def test_a_public_demo_key_founds_nothing_real(folder: Path) -> None:
    (folder / "cards" / "lulu.board.toml").write_text(person_card("lulu", BOARD, demo_key("ada")))
    with pytest.raises(FoundingRefused) as refused:
        refuse_demo_keys(make_founding(folder, LATER_MS))
    (fault,) = refused.value.faults
    assert (fault.slug, fault.place) == ("found.demo_key", "cards/lulu.board.toml")
