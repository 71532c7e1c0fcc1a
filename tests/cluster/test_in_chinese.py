"""Co-ops are founded and move in with Chinese files, and nobody has to read English on the way."""

import json
import re
from pathlib import Path

import pytest

from tests.chinese import is_chinese
from tests.cluster.real_cluster import coop, coopd
from tests.node.backoffice.importer.imported_coop import FOUNDER, founded_node
from tests.node.backoffice.importer.test_activation_letters import open_file

pytestmark = [pytest.mark.cluster, pytest.mark.slow]


@pytest.fixture(autouse=True)
def chinese(monkeypatch):
    monkeypatch.setenv("COOP_LANG", "zh")
    monkeypatch.delenv("COOPD_HOME", raising=False)


def say(done, code=0):
    shown = done.stdout + done.stderr
    assert done.returncode == code and is_chinese(shown), shown
    return shown


def export_a_day_later(folder, export):
    export.mkdir()
    for path in folder.glob("*.csv"):
        text = path.read_text("gb18030").replace("截至2026年11月30日", "截至2026年12月1日")
        (export / path.name).write_text(text.replace(",2026年11月,", ",2026年12月1日,"), "gb18030")


@pytest.mark.parametrize("kind", ["village", "sacco", "credit-union", "mutual", "producers"])
def test_the_ceremony_and_what_goes_wrong_in_it(tmp_path, kind):
    folder, north, wema = tmp_path / "secretary", tmp_path / "north", tmp_path / "wema"

    def found(words, home=north, code=0):
        return say(coopd("found", *words.split(), home=home, check=False), code)

    co_op = f"--kind {kind} --name 麦穗 --chain maisui-1 --currency CNY --zone Asia/Shanghai --yes"
    found(f"new {folder} {co_op} --operators north --board wema")
    for home, cards in ((north, folder / "cards"), (tmp_path / "other", tmp_path)):
        say(coopd("init", "--name", "north", home=home))
        found(f"card --host 127.0.0.1 --port 9400 --out {cards}", home)
    coop("key", "new", "wema", "--plain", home=wema)
    say(coop("found", "card", "--out", str(folder / "cards"), home=wema))
    found(f"make {folder}")
    number = json.loads(coopd("found", "make", str(folder), "--json", home=north).stdout)["number"]

    found(f"check {folder}", tmp_path / "other", code=1)  # Its card was exchanged.
    found(f"accept {folder} --number {number[::-1].replace(' ', '-')}", code=1)
    document = (folder / "genesis.bin").read_bytes()
    (folder / "genesis.bin").write_bytes(document[:-1] + bytes([document[-1] ^ 1]))
    found(f"check {folder}", code=1)
    (folder / "genesis.bin").write_bytes(document)
    say(coop("found", "check", str(folder), home=wema))
    found(f"accept {folder} --number {number.replace(' ', '-')}")


def test_from_founding_to_the_archive(tmp_path):
    options = ("--kind", "mutual", "--share-price", "1000")
    with founded_node(tmp_path, *options, sample="04-chinese-mutual") as node:
        folder = node.folder

        def books(*words, code=0):
            return say(node.coopd("import", *words, check=False), code)

        books("read", folder, code=6)
        books("product", "savings", "互助金", "--rate", "1.5 %")
        books("make", folder, code=1)
        books("answer", folder, "--set", f"member.card {FOUNDER}=none")
        books("read", folder)
        books("make", folder)
        books("load", folder, "--dry-run")
        books("load", folder)
        say(node.coopd("db", "check", "--books"))

        letters = (
            "letters",
            folder,
            "--out",
            tmp_path / "print",
            "--page",
            "pay.example",
            "--contact",
            "小田",
        )
        books(*letters)
        written = json.loads(node.coopd("import", *letters, "--json").stdout)
        letter = open_file(Path(written["files"][0]), written["key"])
        first, second = re.findall("<figcaption>(.*?)<", letter)[:2]
        assert "田禾生" in letter
        say(node.coop("activate", "--plain", second, "--name", "shui"))
        check = json.loads(node.coop("--json", "claim", "--plain", first).stdout)["check"]
        assert "田禾生" in say(node.coop("--as", FOUNDER, "teller", "activate", check))

        export_a_day_later(folder, tmp_path / "export")
        books("compare", folder, "--export", tmp_path / "export", code=1)
        books("seal", folder, "--as", FOUNDER)
