"""A TOML file is read as it was meant, however it was saved, and each key has its line."""

from pathlib import Path

import pytest

from node.common.errors import OperationError
from node.common.parsing import FILE_BYTES_MAX
from node.common.toml_file import TomlFile, read_toml_file

TEXT = """name = "学费贷款"
# a comment

[[loans]]
rate = 4.5
[[loans]]
terms = { most = "20,000.00" }
"Sunday School".fee = [
  1,
]
"""
READ = {
    "name": "学费贷款",
    "loans": [{"rate": "4.5"}, {"terms": {"most": "20,000.00"}, "Sunday School": {"fee": [1]}}],
}
SAVED = {
    "plain": TEXT.encode(),
    "byte-order mark": TEXT.encode("utf-8-sig"),
    "utf-16": TEXT.encode("utf-16"),
    "utf-16 without a mark": TEXT.encode("utf-16-le"),
    "utf-16, big end first, without a mark": TEXT.encode("utf-16-be"),
    "windows": TEXT.replace("\n", "\r\n").encode(),
    "old mac": TEXT.replace("\n", "\r").encode(),
    "curly marks": TEXT.replace('"学费贷款"', "“学费贷款”").encode(),
    "full width": TEXT.replace("= 4.5", "＝ ４．５").replace("  1,", "　１，").encode(),
}


@pytest.mark.parametrize("data", SAVED.values(), ids=SAVED)
def test_a_file_is_read_as_people_save_it(tmp_path: Path, data: bytes) -> None:
    file = tmp_path / "founding.toml"
    file.write_bytes(data)
    found = read_toml_file(file)
    assert found.table == READ
    lines = (("name",), ("loans", 0, "rate"), ("loans", 1, "terms", "most"), ("loans", 1, "Sunday School"))
    assert [found.find_line(*path) for path in lines] == [1, 5, 7, 6]
    assert found.find_line("loans", 1, "Sunday School", "fee") == 8
    assert found.locate("loans", 1, "rate") == "founding.toml, line 6"
    assert found.locate("kind") == "founding.toml"


def test_what_is_quoted_keeps_its_marks() -> None:
    assert TomlFile("a", 'name = "the “big” loan，１"\nrate ＝ 4').table == {
        "name": "the “big” loan，１",
        "rate": 4,
    }


def test_a_file_at_the_limit_is_read_and_one_above_is_not(tmp_path: Path) -> None:
    file = tmp_path / "founding.toml"
    file.write_bytes(b"#" * FILE_BYTES_MAX)
    assert read_toml_file(file).table == {}
    file.write_bytes(b"#" * (FILE_BYTES_MAX + 1))
    with pytest.raises(OperationError, match="more than 1,000,000 bytes"):
        read_toml_file(file)


@pytest.mark.parametrize(
    ("data", "slug", "why"),
    [
        (b"a = 1\nb = 2 3\n", "terms.toml", "line 2"),
        ("a = 1\nname = 'Z\xfcrich'\n".encode("latin-1"), "terms.file", "line 2"),
        pytest.param(b"a = " + b"9" * 5_000, "terms.toml", "digits", id="5,000 digits"),
        (b"a = 1\na = 2\n", "terms.toml", "line 2"),
    ],
)
def test_what_cannot_be_read_is_said_with_its_line(tmp_path: Path, data: bytes, slug: str, why: str) -> None:
    file = tmp_path / "founding.toml"
    file.write_bytes(data)
    with pytest.raises(OperationError) as refused:
        read_toml_file(file)
    assert refused.value.slug == slug
    assert why in refused.value.why


def test_a_missing_file_is_named(tmp_path: Path) -> None:
    with pytest.raises(OperationError, match="No such file"):
        read_toml_file(tmp_path / "none.toml")
