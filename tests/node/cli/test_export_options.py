"""An export can hold names and balances, so only its owner can read it."""

import os
import stat

import pytest

from node.cli.export_options import save_export


@pytest.mark.parametrize("exists", [False, True])
def test_an_export_is_private_also_in_the_place_of_a_public_file(tmp_path, exists):
    path, before = tmp_path / "books.csv", os.umask(0o022)
    try:
        if exists:
            path.write_text("a longer export of last year")
        save_export(path, "a,b\r\n")
    finally:
        os.umask(before)
    assert (path.read_bytes(), stat.S_IMODE(path.stat().st_mode)) == (b"a,b\r\n", 0o600)


def test_an_export_can_be_written_into_a_pipe(tmp_path):
    os.mkfifo(tmp_path / "pipe")
    with open(os.open(tmp_path / "pipe", os.O_RDONLY | os.O_NONBLOCK), "rb") as pipe:
        save_export(tmp_path / "pipe", b"a,b")
        assert pipe.read() == b"a,b"


@pytest.mark.parametrize(
    ("name", "text", "encoding"),
    [
        ("a.csv", "种子,1\r\n", "utf-8-sig"),
        ("a.csv", "seeds,1\r\n", "ascii"),
        ("a.txt", "种子,1\r\n", "utf-8"),
    ],
)
def test_a_csv_file_that_excel_would_garble_has_a_byte_order_mark(tmp_path, name, text, encoding):
    save_export(tmp_path / name, text)
    assert (tmp_path / name).read_bytes() == text.encode(encoding)
