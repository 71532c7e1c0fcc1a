"""A recorder's table is read as it was saved, or refused with its row; then it is noted on the chain."""

from pathlib import Path

import openpyxl
import pytest

from node.backoffice.surplus.patronage_file import read_points
from node.client.lists.lines import say_other_name
from node.common.failure import Failure
from node.devtools.localnet.demo_genesis import demo_key
from protocol.contracts.surplus import notes
from tests.node.cli.member.member_shell import Village
from tests.node.common.saved_tables import save

POINTS = {1: 176_050, 14: 88_000}


def read(folder: Path, data: bytes, decimals: int = 2) -> dict[int, int]:
    (folder / "hours.csv").write_bytes(data)
    return read_points(folder / "hours.csv", "hours", decimals).points


@pytest.mark.parametrize(
    "data",
    [
        b"1,1760.5\n14.0,880",
        b'No.,Member No.,Name,Hours\r\n1,001,Ada,"1,760.50"\r\n\r\n2,014,Dan,880\r\n,,Total,"2,640.5"\r\n',
        "Hours of 2026\n\nmember;name;points\n1;Müller;1.760,5\n14;Dan;880\n".encode("cp1252"),
        "社员号,姓名,数量\n1,艾达,1760.5\n１４,阿丹,880\n合计,,2640.5\n".encode("gb18030"),
        "hours\tmember\n1760.5\t1\n880\t14\n".encode("utf-16"),
    ],
)
def test_tables_as_people_save_them(tmp_path: Path, data: bytes) -> None:
    assert read(tmp_path, data) == POINTS


def test_old_member_numbers_and_empty_cells_are_read_with_a_note(tmp_path: Path) -> None:
    (tmp_path / "hours.csv").write_text("member,hours\nM-0001,5\nM-0014,\nTotal,5\n")
    points, (empty, digits) = read_points(tmp_path / "hours.csv", "hours", 0)
    assert points == {1: 5, 14: 0} and "row 3" in empty and "M-0001 as 1" in digits


def test_a_workbook(tmp_path: Path) -> None:
    book = openpyxl.Workbook()
    for row in (("Member", "Hours"), (1, 1760.5), (14, 880)):
        book.active.append(row)
    book.save(tmp_path / "hours.xlsx")
    assert read_points(tmp_path / "hours.xlsx", "hours", 2) == (POINTS, [])


@pytest.mark.parametrize(
    ("data", "why"),
    [
        (b"member,hours\n1,5\n1,6", "row 3: member 1 also appears in an earlier row"),
        (b"member,hours\n1,5\nTotal,6", "row 3: the total is not the sum"),
        (b"member,hours\n1,1,760", "row 2: it has more cells"),
        (b"member,hours\n1,-5", "row 2"),
        (b"member,hours\nM-1,5\nX-01,6", "row 3: member 1 also appears in an earlier row"),
        (b"member,hours\n1.5,5", '"1.5" is not a member number'),
        (b"member,hours\n-1,5", '"-1" is not a member number'),
        (b"member,hours\n1,5\nTotal 2026,5", '"total 2026" is not a member number'),
        (b"member,hours\nAda,5", '"ada" is not a member number'),
        (b"member,hours\n1,12.5", "at most 0 decimals"),
        (b"member;hours\n1;1,760", "a mark for thousands or"),
        (b"member,hours\n1,1.760", "a mark for thousands or"),
        (b"member,kg,price\n1,2,3", "has no row with one heading"),
        (b"member,hours,points\n1,2,3", "has no row with one heading"),
        (b"", "has no rows"),
    ],
)
def test_what_is_unclear_is_refused(tmp_path: Path, data: bytes, why: str) -> None:
    with pytest.raises(Failure) as raised:
        read(tmp_path, data, decimals=0)
    assert why in raised.value.why and not raised.value.why.render("zh").isascii()


@pytest.mark.parametrize("kind", ["xlsx", "xls"])
def test_a_hidden_row_is_refused(tmp_path: Path, kind: str) -> None:
    with pytest.raises(Failure) as raised:
        read(tmp_path, save("member,hours\n1,5\n2,6\n", kind, hidden=(3,)))
    assert "row 3: it is hidden" in raised.value.why


def test_names_are_compared_with_the_directory(tmp_path: Path) -> None:
    def check(named):
        return [
            {"Ada": True, "Bo": None}.get(name, say_other_name(member, "Cy", name)) for member, name in named
        ]

    (path := tmp_path / "hours.csv").write_text("member,name,hours\n1,Ada,5\n2,Bo,6\n")
    assert "in row 3" in read_points(path, "hours", 0, check).notes[0]
    path.write_text("member,name,hours\n1,Ada,5\n3,Dan,6\n")
    with pytest.raises(Failure) as raised:
        read_points(path, "hours", 0, check)
    assert "row 3: member 3 is Cy" in raised.value.why


def test_a_recorder_notes_in_several_calls_and_again_changes_nothing(typed: Village, monkeypatch) -> None:
    monkeypatch.setattr(notes, "NOTES_MAX", 20)
    typed.home.keyring.save("ren", demo_key("ren"), None)
    Path("hours.csv").write_text("".join(f"{n},{10 * n}\n" for n in range(1, 51)))
    assert typed("-y --as ada surplus record-patronage Hours 2040 hours.csv").code
    answers = [
        typed.json("-y --quiet --as ren surplus record-patronage Hours 2040 hours.csv") for _ in range(2)
    ]
    assert answers == [{"members": 50, "points": 12_750, "changed": changed} for changed in (50, 0)]
    assert typed.gateway.post(
        {
            "jsonrpc": "2.0",
            "id": 1,
            "method": "surplus_points",
            "params": {"member": 50, "measure": "hours", "year": 2040},
        },
        headers={"authorization": "Bearer token"},
    )["result"]["value"] == {"member": 50, "points": 500}
