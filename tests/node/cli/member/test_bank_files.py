"""Importing a month of daily files, and the reading options that are stored with an account."""

from hashlib import sha256
from pathlib import Path

import pytest

from node.backoffice.bank import payer_notes
from node.client import Failure
from protocol.contracts.bank.references import format_reference
from tests.node.cli.member.bank_town import (  # noqa: F401
    CLERK,
    TREASURER,
    bank_coop,
    go_to,
    member,
    total,
    town,
)
from tests.node.common.saved_tables import pack

# ruff: noqa: F811

M12 = format_reference("M", 12)
UNKNOWN = f"Tag,Text,Soll,Haben,Saldo\n03/03/2027,{M12},,30.00,20030.00\n04/03/2027,{M12},,5.00,20035.00\n"
STORE = "bank options main --dates dmy --columns day,text,debit,credit,balance"


def free(town):
    return town.coop.ask("assets", "balance", member(12).address, 1).posted


def write_days(count):
    """Return a file for each day from 1 March, on which member 12 pays 1.00."""
    row = "Date,Description,Amount,Balance\n2027-03-{:02},{},1.00,{}.00\n"
    return {f"{day:02}.csv": row.format(day, M12, 20_000 + day) for day in range(1, count + 1)}


def test_a_month_of_daily_files_is_one_import_and_is_approved_with_an_archive(town):
    go_to(town.coop, "2027-04-01")
    files, before = write_days(31), free(town)
    for name, text in files.items():
        Path(name).write_text(text)
    Path("march.zip").write_bytes(pack(files))
    filed = town.json(CLERK, f"--yes bank import main {' '.join(files)}")
    town.ok(TREASURER, f"--yes bank approve {filed['batch']} march.zip")
    assert (free(town) - before, total(town.coop, 1010)) == (31_00, 20_031_00)


def test_a_batch_names_few_files_one_by_one_and_many_together():
    digests = [bytes([number]) * 32 for number in range(payer_notes.STATEMENT_FILES_MAX + 1)]
    assert payer_notes.name_files(digests[1:]) == tuple(digests[1:])
    assert payer_notes.name_files(digests[::-1]) == (sha256(b"".join(digests)).digest(),)


def test_one_import_is_limited_by_its_bytes_and_takes_years_of_files(town, monkeypatch):
    from node.cli.member import bank
    from node.client.statements.reading import DOWNLOAD_FILES_MAX

    clerk, unknown = town.sign_in(CLERK), f"0x{bytes(32).hex()}"
    for count, why in ((DOWNLOAD_FILES_MAX, "no longer has"), (DOWNLOAD_FILES_MAX + 1, "length")):
        with pytest.raises(Failure) as refused:
            clerk.call("bank_previewStatement", account=1, files=[unknown] * count)
        assert why in f"{refused.value} {refused.value.why}"
    go_to(town.coop, "2027-03-05")
    Path("day.csv").write_text(write_days(1)["01.csv"])
    for spare, is_taken in ((0, True), (-1, False)):
        monkeypatch.setattr(bank, "DOWNLOAD_BYTES_MAX", Path("day.csv").stat().st_size + spare)
        assert (town.run(CLERK, "bank import main day.csv --dry-run").code == 0) == is_taken


def test_two_officers_store_the_options_with_which_both_then_read(town):
    go_to(town.coop, "2027-03-05")
    Path("export.csv").write_text(UNKNOWN)
    before, request = free(town), town.file(CLERK, STORE)
    assert town.run(CLERK, f"--yes approvals approve {request}").code
    assert "no reading options" in town.ok(CLERK, "bank options main")
    assert "--columns" in town.run(CLERK, "--yes bank import main export.csv").text
    town.ok(TREASURER, f"--yes approvals approve {request}")
    filed = town.json(CLERK, "--yes bank import main export.csv")
    said = town.ok(TREASURER, f"--yes bank approve {filed['batch']} export.csv")
    assert "the account's options: --dates dmy --columns day,text,debit,credit,balance" in said
    assert free(town) - before == 35_00

    Path("turned.csv").write_text("Date,Text,Credit,Debit,Balance\n04/03/2027,Fee,,5.00,1.00\n")
    said = town.run(CLERK, "bank import main turned.csv --dry-run").text
    assert "take the column 'Credit' for debit" in " ".join(said.split())
    assert "cannot have 'sum'" in town.run(CLERK, "--yes bank options main --columns day,sum").text
    town.ok(TREASURER, f"--yes approvals approve {town.file(CLERK, 'bank options main --clear --dates mdy')}")
    assert town.json(CLERK, "bank options main") == {"dates": "mdy", "columns": ""}
