"""What people type and save gives the one result that it can mean, or a refusal that names the cause."""

import datetime
import re
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st

from node.cli.operator import found_alone
from node.cli.operator.init import init
from node.cli.session import session
from node.cli.terminal import in_language
from node.common.failure import Exit, failure_of_error
from node.common.parsing import (
    FILE_BYTES_MAX,
    BadInput,
    decode_json,
    decode_text,
    find_name,
    parse_amount,
    parse_date,
    parse_moment,
    parse_name,
    read_json_file,
    read_number,
    read_text_file,
)
from node.daemon.consensus import consensus_keys
from node.store.backup import key_backup
from protocol.params import AMOUNT_MAX

APRIL_1 = 2_216_822_400
"""2040-04-01 00:00 at UTC+8."""
EAST = 8 * 3_600


def refusal(read: Callable[..., object], *arguments: object) -> str:
    """Return the cause of a refusal, which is one of usage and has its Chinese."""
    with pytest.raises(BadInput) as caught:
        read(*arguments)
    failure = failure_of_error(caught.value)
    assert failure.exit_code == Exit.USAGE
    for line in in_language(failure, "zh"):
        own_words = re.sub("'.*?'|（.*）", "", line)
        assert re.search("[\u4e00-\u9fff]", own_words) and not re.search("[a-z]+ [a-z]+", own_words), line
    return str(caught.value)


@pytest.mark.parametrize(
    "text",
    ["2040-04-01", "2040-4-1", "2040/04/01", "2040.4.1", "20400401", "1.4.2040", "01. 04. 2040",
     "2040年4月1日", "2040 年 4 月 1 号", "２０４０－０４－０１", "\ufeff 2040–04–01\n",
     "1 April 2040", "Apr 1st, 2040", "01-Apr-2040", "2040-W13-7", "Tomorrow", "明天"],
)  # fmt: skip
def test_one_day_in_many_forms(text: str) -> None:
    assert parse_date(text, datetime.date(2040, 3, 31)) == datetime.date(2040, 4, 1)
    assert parse_moment(text, EAST, APRIL_1 - 86_400) == APRIL_1


def test_strokes_are_read_where_one_order_is_possible() -> None:
    assert parse_date("13/04/2040") == parse_date("4/13/2040") == datetime.date(2040, 4, 13)
    assert parse_date("4/4/2040") == datetime.date(2040, 4, 4)


@pytest.mark.parametrize(
    "text",
    ["2040-04-01T09:00", "2040-04-01 09", "20400401T0900", "1.4.2040 9:00", "2040年4月1日9点",
     "2040-4-1 ９：００", "2040-04-01T01:00:00Z", "2040-04-01 03:00 +02:00"],
)  # fmt: skip
def test_a_time_is_the_co_ops_unless_it_names_a_zone(text: str) -> None:
    assert parse_moment(text, EAST) == APRIL_1 + 9 * 3_600


@pytest.mark.parametrize(
    ("text", "cause"),
    [
        ("01/04/2040", "can mean 2040-04-01 or 2040-01-04"),
        ("2041-02-29", "no day 29"),
        ("1.4.40", "four-digit year"),
        ("4月1日", "four-digit year"),
        ("4.13.2040", "no month 13"),
        ("1 Foo 2040", "no month foo"),
        ("", "not a date"),
        ("tomorrow", "not a date"),
        ("2040-04-01 25:00", "not a time"),
        ("2040040199", "not a date"),
    ],
)
def test_a_refused_date_names_its_cause(text: str, cause: str) -> None:
    assert cause in refusal(parse_moment, text, EAST)


@pytest.mark.parametrize(
    "text",
    ["1234.5", "01234.50", "1,234.50", "1 234.50", "1\u202f234.5", "1'234.50", "１，２３４．５", "1234。5",
     "¥1234.5", "￥1,234.50元", "1234.5 元", "1234.5CNY", " cny 1234.5 ", "RMB1234.5"],
)  # fmt: skip
def test_one_amount_in_many_forms(text: str) -> None:
    assert parse_amount(text, 2, "CNY") == 123_450


@pytest.mark.parametrize(
    ("cause", "texts"),
    [
        (
            "not an amount such",
            ["", "-5", "+5", "1e3", "1_000", "٥", "2²", "1,2345", "0,500", ".5", "5.", "1 2"],
        ),
        ("did you mean '1234.50'", ["1234,50", "1.234,50", "1 234,50 CNY"]),
        ("above zero", ["0", "0.00"]),
        ("3 decimals", ["1.005", "1.000"]),
        ("a currency other than", ["25EUR", "$25", "¥25EUR"]),
        ("more than the books", ["9" * 20, "9" * 5_000, "1" + ",000" * 1_500]),
    ],
)
def test_a_refused_amount_names_its_cause(cause: str, texts: list[str]) -> None:
    for text in texts:
        assert cause in refusal(parse_amount, text, 2, "CNY"), text


def test_amounts_and_numbers_at_their_bounds() -> None:
    assert parse_amount(f"{AMOUNT_MAX:,}", 0) == AMOUNT_MAX
    assert "more than" in refusal(parse_amount, str(AMOUNT_MAX + 1), 0)
    assert {parse_amount(text, 0, "CO2") for text in ("CO2 500", "500co2", "500 CO2")} == {500}
    assert parse_amount("0.00", 0, may_be_zero=True) == 0
    assert [read_number(text, 1, 1_200) for text in (1, "１，２００")] == [1, 1_200]
    for text in (-1, 0, 1_201, "1.5", "9" * 5_000):
        assert "from 1 to 1,200" in refusal(read_number, text, 1, 1_200, "--limit")


def test_names() -> None:
    assert [find_name(text, ["bo", "cy"]) for text in ("Bo", " bo", "ｂｏ", "b")] == ["bo", "bo", "bo", None]
    assert find_name("Bo", ["bo", "Bo"]) == "Bo"
    assert "can mean" in refusal(find_name, "BO", ["bo", "Bo"])
    assert parse_name(" Zoe\u0301\u3000Li ") == "Zoé Li"
    assert "empty" in refusal(parse_name, " \u200b")
    assert "cannot be displayed" in refusal(parse_name, "a\x1b")


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "utf-16-le", "utf-16-be", "utf-32"])
def test_files_in_any_form_of_unicode(encoding: str, tmp_path: Path) -> None:
    assert decode_text("一 的\r\n是\r".encode(encoding), "words") == "一 的\n是\n"
    (tmp_path / "a.json").write_bytes('{\r\n"阿波": "x"}'.encode(encoding))
    assert read_json_file(tmp_path / "a.json", dict[str, str]) == {"阿波": "x"}


@pytest.mark.parametrize(
    ("data", "cause"),
    [
        (b'{\n"a": "x",\n}', "line 2 has an extra comma"),
        (b'{\n// mine\n"a": "x"}', "line 2, column 1"),
        (b"", "line 1"),
        (b"```json\n{}\n```", "line 1"),
        (b'{"a": "x", "a": "y"}', "'a' appears in it twice"),
        (b"[]", "not what was expected"),
        ('{\n"阿波": "x"}'.encode("gbk"), "line 2 contains a character"),
    ],
)
def test_a_refused_file_names_its_cause(data: bytes, cause: str, tmp_path: Path) -> None:
    (tmp_path / "a.json").write_bytes(data)
    assert cause in refusal(read_json_file, tmp_path / "a.json", dict[str, str])


def test_files_that_are_missing_too_large_or_too_deep(tmp_path: Path) -> None:
    path = tmp_path / "a"
    assert "No such file" in refusal(read_text_file, path)
    assert "directory" in refusal(read_text_file, tmp_path)
    path.write_text("[" * FILE_BYTES_MAX)
    assert "not what was expected" in refusal(read_json_file, path, list)
    path.write_text("[" * (FILE_BYTES_MAX + 1))
    assert "more than 1,000,000 bytes" in refusal(read_text_file, path)


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_all_commands_read_the_same_passphrase_from_a_file(encoding: str, tmp_path: Path) -> None:
    (tmp_path / "word").write_bytes("密码 １ \r\n".encode(encoding))
    for read in (
        found_alone._read_passphrase,
        consensus_keys.read_passphrase_file,
        key_backup.read_passphrase_file,
    ):
        assert read(tmp_path / "word") == "密码 １ "


def test_a_mistyped_founding_document_leaves_no_half_made_node(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(session, "home", tmp_path / "node")
    assert "No such file" in refusal(lambda: init(genesis=tmp_path / "genesis.bim"))
    assert not (tmp_path / "node").exists()


@given(st.text('0129-/.,: TZ+年月日点元¥\udc80"[') | st.text(), st.binary())
def test_nothing_typed_is_a_fault_of_the_program(text: str, data: bytes) -> None:
    for read, *arguments in (
        (parse_moment, text, EAST), (parse_moment, "9999-12-31 " + text, -EAST), (parse_amount, text, 2),
        (read_number, text), (parse_name, text), (decode_json, text, object, "a"), (decode_text, data, "a"),
    ):  # fmt: skip
        with suppress(BadInput):
            read(*arguments)
