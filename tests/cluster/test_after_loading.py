"""Letters, a compared day and the archive, typed at a running node that has loaded a SACCO's workbook."""

import json
import re
from pathlib import Path

import openpyxl
import pytest

from tests.cluster.typist import Typist
from tests.node.backoffice.importer.imported_coop import moved_node
from tests.node.backoffice.importer.test_activation_letters import open_file

pytestmark = [pytest.mark.cluster, pytest.mark.slow]


def export_a_day_later(workbook, export):
    book = openpyxl.load_workbook(workbook, data_only=True)
    for cell in (cell for sheet in book for row in sheet.iter_rows(max_row=5) for cell in row):
        if isinstance(cell.value, str):
            cell.value = re.sub(r"30(th)?[ /.-](Nov\w*|11)[ /.-]2026|2026-11-30", "2026-12-01", cell.value)
    export.mkdir()
    book.save(export / "tonight.xlsx")


def test_letters_compare_and_seal(tmp_path):
    with moved_node(tmp_path) as node:
        (workbook,) = node.folder.glob("*.xlsx")
        options = ("--out", tmp_path / "print", "--page", "pay.example", "--contact", "Salma", "--json")
        written = json.loads(node.coopd("import", "letters", node.folder, *options).stdout)
        code = re.search("<figcaption>(.*?)<", open_file(Path(written["files"][0]), written["key"]))[1]
        check = json.loads(node.coop("--json", "claim", "--plain", code).stdout)["check"]
        assert "name: " in node.coop("--as", "wema", "teller", "activate", check).stderr

        export_a_day_later(workbook, tmp_path / "export")
        compare = ("import", "reconcile", node.folder, "--export", tmp_path / "export")
        report = json.loads(node.coopd(*compare, "--json", check=False).stdout)
        assert report["day"] == "2026-12-01" and not report["faults"]
        # Nothing was entered, but late loans have run for a night. November's interest is not paid again.
        assert {one["item"] for one in report["differences"]} == {"penalties"}

        typist = Typist(
            "--home", str(node.home), "import", "archive", str(node.folder), "--as", "wema", environ={}
        )
        typist.answer("[y/N]", "y")
        key = re.search(r"Archive key: (\S+)", typist.read_until("Enter to keep them"))[1]
        typist.answer(": ", key)
        assert typist.wait() == 0 and not workbook.exists(), typist.seen
