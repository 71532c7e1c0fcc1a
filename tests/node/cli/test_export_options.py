"""An export can hold names and balances, so only its owner can read it."""

import os
import stat

import pytest

from node.cli.export_options import choose_mark, save_export
from tests.node.backoffice.notifier.conftest import type_coopd
from tests.node.cli.operator.test_backup_directory import bare_town, directory_coop, town  # noqa: F401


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


@pytest.mark.parametrize("text", ["café,种子\r\n", "seeds,1\r\n"])
@pytest.mark.parametrize(("bom", "encoding"), [(False, "utf-8"), (True, "utf-8-sig")])
def test_the_byte_order_mark_depends_on_the_option_alone(tmp_path, text, bom, encoding):
    save_export(tmp_path / "a.csv", text, choose_mark("csv", bom=bom))
    assert (tmp_path / "a.csv").read_bytes() == text.encode(encoding)


def test_both_programs_export_a_memo_with_an_accent_without_the_mark(town):  # noqa: F811
    town.ok("m0", f"--yes pay {town.address('m1')} 25 --memo café")
    out = town.folder / "a.csv"
    for run in (lambda line: town.run("m0", line), lambda line: type_coopd(town.folder, *line.split())):
        assert not run(f"export csv --out {out}").code
        plain = out.read_bytes()
        assert plain.startswith((b"sequence,", b"date,")) and "café".encode() in plain
        assert not run(f"export csv --out {out} --bom").code
        assert "omit --bom" in run(f"export xlsx --out {out} --bom").text
        assert out.read_bytes() == b"\xef\xbb\xbf" + plain
    assert town.ok("m0", "export csv --bom").startswith("\ufeffsequence,")
