"""The tab Pay-outs: a bookkeeper and a treasurer send a batch, and declare one of its pay-outs failed."""

import pytest

from tests.node.backoffice.payouts.test_payout_files import find, load_schema
from tests.node.cli.member.test_payouts import founded, shrink_batches, town  # noqa: F401
from tests.node.gateway.conftest import FakeDaemon
from tests.protocol.contracts.bank.banked import NUMBER, import_rows
from tests.protocol.contracts.bank.paying_out import states
from tests.protocol.founded import DAY
from tests.web.staff.inspection import inspect
from tests.web.staff.office import open_office

pytestmark = [pytest.mark.cluster, pytest.mark.slow]


@pytest.mark.parametrize("is_bulk", [False, True])
def test_a_batch_from_its_requests_to_the_file_and_a_failure(town, browser, tmp_path, monkeypatch, is_bulk):  # noqa: F811
    if is_bulk:
        shrink_batches(monkeypatch)
        commit = FakeDaemon.commit  # A second block follows each transaction, in which the job runs.
        monkeypatch.setattr(FakeDaemon, "commit", lambda self, *some: (commit(self, *some), commit(self)))
    town.ok("m4", "--yes withdraw 400 --to 1014")
    town.ok("m5", "--yes withdraw 300 --to 2233")
    with open_office(town, browser) as office:
        clerk, treasurer = office.laptop("m6", "bank/payouts"), office.laptop("m1", "bank/payouts")
        clerk.click("Make a batch")
        clerk.sign("a batch of 2 pay-outs of 700.00")
        clerk.see("It needs 1 more approval.")
        assert "Approve the batch" not in clerk.text()
        treasurer.see("Approve the batch", "Amina Otieno")
        inspect(treasurer, "payout-batch")
        treasurer.click("Approve the batch")
        treasurer.sign("You approve batch RF06B0000001")

        clerk.click("Download the file")
        clerk.fill("The co-op’s own account number", NUMBER)
        clerk.click("Continue")
        clerk.see("You record batch RF06B0000001")
        assert states(town.coop, 1, 2) == ["approved", "approved"]
        written = clerk.download("Confirm", "RF06B0000001.xml").read_bytes()
        load_schema("09").validate(written.decode())
        assert find(written, "Cdtr/Nm") == ["Amina Otieno", "=王小明"]
        clerk.see("Download again")
        assert "Declare failed" not in clerk.text()

        (changed := tmp_path / "changed.xml").write_bytes(written.replace(b"00112233", b"00112299"))
        (true := tmp_path / "true.xml").write_bytes(written)
        treasurer.click("Check a file")
        treasurer.choose("Choose a file", changed)
        treasurer.see("Do not release this file", 'the file has "00112299"')
        treasurer.click("Back", selector="dialog button")
        treasurer.choose("Choose a file", true)
        treasurer.see("true.xml agrees with batch RF06B0000001; pay-outs: 2, total: 700.00")
        treasurer.click("Back", selector="dialog button")

        town.coop.wait(DAY)
        import_rows(town.coop, [])
        for laptop, button in ((clerk, "Declare failed"), (treasurer, "Confirm the failure")):
            laptop.sign_in()  # the page has locked itself overnight
            laptop.go("bank/payouts")
            laptop.click(button)
            laptop.sign(
                "The bank has not paid RF87P0000001",
                button="File for approval" if laptop is clerk else "Confirm",
            )
        assert states(town.coop, 1, 2) == ["failed", "sent"]
