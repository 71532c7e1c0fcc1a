"""Old books come into real nodes by the commands: of one founder, and of several while things break."""

import json
import signal
import subprocess
import sys

import pytest

from node.backoffice.importer.activation_codes import open_codes
from node.backoffice.importer.submit import Stage, find_state
from tests.cluster.real_cluster import wait_until
from tests.cluster.several_founders import founded_by_several
from tests.node.backoffice.importer.generated_records import invent_books, write_files
from tests.node.backoffice.importer.imported_coop import FOUNDER, founded_node, write_answers

pytestmark = [pytest.mark.cluster, pytest.mark.slow]


def test_a_lone_founder_rehearses_and_brings_the_books(tmp_path):
    with founded_node(tmp_path) as node:
        folder = node.folder

        def books(*words, code=0):
            done = node.coopd("import", *words, check=False)
            assert done.returncode == code, done
            return done.stdout + done.stderr

        assert "coopd import product" in books("read", folder, code=6)
        assert "books.not_ready" in books("make", folder, code=1)
        assert "terms.refused" in books("product", "savings", "Regular Savings", "--rate", "much", code=2)
        for name in ("Regular Savings", "Holiday Savings"):
            books("product", "savings", name, "--rate", "4 %")
        assert "already has a product named regular savings" in books(
            "product", "savings", "regular savings", "--rate", "1 %", code=2
        )
        write_answers(folder, {f"member.card {FOUNDER}": "M-0014"})
        assert "books.not_made" in books("load", folder, code=1)
        assert "1,594,161.15 KES" in books("make", folder)
        assert "期初账已生成" in books("make", folder, "--lang", "zh")
        tried = json.loads(books("load", folder, "--dry-run", "--json"))
        assert find_state(node.chain, node.book).stage is Stage.NOT_BEGUN
        assert "The records have been imported" in books("load", folder)
        assert json.loads(books("load", folder, "--json"))["state"] == "finished"
        classes = node.chain.call("treasury_report", asset=1)["value"]["classes"]
        assert {str(row["class"]): int(row["balance"]) for row in classes} == tried["balances"]
        assert "books.begun" in books("make", folder, code=1)
        assert node.book.members[13].address == node.registrar.address

        addressees = open_codes(folder, node.place.genesis, node.registrar.vault)
        node.coopd("db", "check", "--books")
        node.stop()
        made = [path for path in (*node.home.rglob("*"), *folder.glob("opening-*/*")) if path.is_file()]
        names = {one.name.split()[-1].encode() for one in addressees.values()}
        for path in made:
            content = path.read_bytes()
            assert not [name for name in names if name in content], path

        real = node.book
        founded = json.loads(node.coopd("found", "--again", "--rehearsal", "--plain", "--json").stdout)
        assert founded["chain"] == "lakeside-1-rehearsal" and node.place.genesis.is_dev
        node.start()
        books("make", folder)
        books("load", folder)
        assert node.book.totals == real.totals and len(list(folder.glob("opening-*"))) == 2


def test_a_load_goes_on_though_it_and_its_node_are_killed(tmp_path):
    write_files(invent_books(1_000), tmp_path / "books")
    with founded_by_several(tmp_path, 3) as several:
        first, second, third = several.nodes
        several.answer_cards(omari="M-0007")
        first.coopd(*several.books("make"))
        foretold = json.loads(first.coopd(*several.books("load"), "--dry-run", "--json").stdout)
        several.begin_by_the_board()
        command = [
            sys.executable,
            "-m",
            "node",
            "--home",
            first.home,
            *several.books("load"),
            "--gateway",
            second.url,
        ]
        watched, book = third.chain, first.book

        def wait_for_more():
            done = find_state(watched, book).parts_done
            wait_until(lambda: find_state(watched, book).parts_done > done, "another part")

        with subprocess.Popen(command) as load:
            wait_for_more()
            load.kill()
        with subprocess.Popen(command) as load:
            first.stop(signal.SIGKILL)
            assert load.wait() == 0
        wait_until(lambda: find_state(watched, book).stage is Stage.FINISHED, "the finish at the third node")
        classes = watched.call("treasury_report", asset=1)["value"]["classes"]
        assert {str(row["class"]): int(row["balance"]) for row in classes} == foretold["balances"]
        third.coopd("db", "check", "--books")
