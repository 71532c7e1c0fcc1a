"""A month of payroll check-off on one node, while a member keeps paying.

./scripts/bench payroll [MEMBERS]

The goal: 10,000 rows are posted in under 60 seconds. A bookkeeper and a treasurer sign the schedule once
each, and the statement once each. Every member saves and buys shares, and every third one repays a loan.
"""

import sys
import tempfile
import time
from base64 import b64decode
from contextlib import suppress
from pathlib import Path
from statistics import median

from node.backoffice.directory.details import Contacts, Details
from node.backoffice.directory.drafts import draft_new_record, draft_own_entry
from node.backoffice.directory.vault import DirectoryVault, derive_vault_key
from node.backoffice.founding.programs import call
from node.backoffice.payroll.staff_numbers import write_entry
from node.client import Client, Failure, bank
from node.client.approvals import fetch_item, make_request_approval
from node.common.journal.model import format_amount
from node.devtools.localnet.processes import cpu_seconds
from protocol.contracts.assets.payments import transfer
from protocol.contracts.bank.payroll.deduction_lists import make_deduction_list
from protocol.contracts.bank.records import AccountKind, AccountTerms
from protocol.contracts.directory.records import DIRECTORY, EntryKind
from protocol.contracts.lending.queries import query_offer
from protocol.contracts.policies import address_of_key
from protocol.vm.records import to_value
from tests.bench.bench_statements import sign_twice
from tests.bench.large_coop import LargeCoop
from tests.cluster.real_cluster import wait_until
from tests.cluster.year_cluster import hand_over
from tests.node.backoffice.surplus.year_chain import ASSET, CLERK, LIMIT, TILL, address_of, day_of, key_of
from tests.protocol.calls import make_call

MONTH = {"employer": 1, "month": 204002}
LENT_ON, PAID_ON = "2040-01-28", "2040-02-28"
PAUSE_SECONDS = 0.5


class PayrollCoop(LargeCoop):
    nodes = 1

    def list_further_programs(self):
        node, self.items = address_of_key(self.operators[0].node_key.public_key), []
        roles = (
            call("auth.grant_role", node, DIRECTORY),
            call("auth.grant_role", address_of(CLERK), "registrar"),
        )
        employer = call("bank.add_employer", "Schools", ASSET, 28)
        account = AccountTerms("main", AccountKind.BANK, ASSET, None, (), day_of("2039-12-31"))
        limits = call("treasury.set_tiers", ASSET, 0, 10**8, 0)  # Two officers can then approve the month.
        programs = [((), (*roles, limits, employer, call("bank.link_account", *to_value(account))))]
        for number in self.members:
            one, staff = address_of(number), write_entry({1: f"T-{number}"}).encode()
            drafts = (
                draft_new_record(one, Details(f"Member {number}"), Contacts()),
                draft_own_entry(one, EntryKind.STAFF_NUMBERS, None, staff),
            )
            self.items += [item for draft in drafts for item in draft.items]
            mandate = call("bank.join_payroll", one, 1, True, ((number, 2_000),), 1, 500, 0, actor=0)
            record, entry = (draft.calls[0].to_instruction() for draft in drafts)
            programs += [((), (record,), (address_of(CLERK),)), ((), (entry, mandate), (one,))]
        return programs

    def lend(self):
        self.go_to(LENT_ON)
        borrowers = self.members[::3]
        asking = [make_call("lending.apply", address_of(one), 1, 120_000, 12, LIMIT, "") for one in borrowers]
        loans = list(zip(borrowers, self.run_all(list(map(self.sign, borrowers, asking))), strict=True))
        self.run_all([self.sign(one, make_call("lending.decide", loan)) for one, loan in loans])
        with self.executor.queries() as head:
            offers = [head.query(query_offer.question(loan, day_of(LENT_ON))) for _, loan in loans]
        accepting = [
            make_call("lending.accept", address_of(one), loan, offer.terms_hash, offer.annual_ppm)
            for (one, loan), offer in zip(loans, offers, strict=True)
        ]
        self.run_all(list(map(self.sign, borrowers, accepting)))

    def fill_vault(self, operators):
        key = derive_vault_key(self.operators[0].node_key)
        DirectoryVault(operators.home / "n1", key).add_uploads(self.items, self.now)


class Month:
    """The steps of the month, each with its time."""

    def __init__(self, client, node):
        self.clerk, self.treasurer, self.payer = (client.account(key_of(who)) for who in (CLERK, TILL, 2))
        self.processes, self.payments = (node.daemon, node.gateway), []

    def time(self, name, step):
        began, cpu = time.perf_counter(), list(map(cpu_seconds, self.processes))
        step()
        daemon, gateway = (cpu_seconds(one) - at for one, at in zip(self.processes, cpu, strict=True))
        print(
            f"{name}: {time.perf_counter() - began:.1f} s; CPU: node {daemon:.1f} s, gateway {gateway:.1f} s"
        )

    def pay_until(self, state):
        while self.clerk.call("payroll_getStatus")[0]["months"][0]["state"] != state:
            began = time.perf_counter()
            self.payer.prepare(transfer.instruction(address_of(2), address_of(3), ASSET, 1, b"")).submit()
            self.payments.append(time.perf_counter() - began)
            time.sleep(PAUSE_SECONDS)

    def make_list(self):
        self.clerk.prepare(make_deduction_list.instruction(*MONTH.values())).submit()
        self.pay_until("listed")
        self.file = b64decode(self.clerk.call("payroll_exportList", **MONTH, format="csv")["content"])

    def remit(self):
        """The employer deducts all that is asked, and sends the list back as its schedule."""
        filed, own = (self._preview(one) for one in (self.clerk, self.treasurer))
        assert (filed["root"], filed["findings"]) == (own["root"], [])
        receipt = self.clerk.prepare(*bank.read_prepared(self.clerk, (), filed["request"])).submit()
        item = fetch_item(self.treasurer, str(receipt.json["results"][-1]))
        self.treasurer.prepare(make_request_approval(item)).submit()
        self.total = format_amount(int(filed["total"]), 2)
        self.pay_until("owed")

    def _preview(self, officer):
        return officer.call("payroll_previewSchedule", **MONTH, file=bank.upload_file(officer, self.file))

    def post(self):
        statement = f"Date,Description,Amount,Balance\n{PAID_ON},RF58E0000001,{self.total},{self.total}"
        sign_twice(self.clerk, self.treasurer, statement.encode())
        self.pay_until("paid")
        assert self.clerk.call("bank_listOpenItems", asset=ASSET)["total"] == 0


def is_serving(client):
    with suppress(Failure):
        return client.account(key_of(CLERK)).call("directory_search", text="Member")["total"]
    return False


def main(members=10_000):
    with tempfile.TemporaryDirectory() as folder:
        coop = PayrollCoop(Path(folder, "store"), members)
        coop.lend()
        coop.go_to("2040-02-29")
        coop.finish_jobs()
        with hand_over(coop, (), "en", coop.fill_vault) as operators:
            net, node = operators.net, operators.net.state.nodes[0]
            with Client.connect(node.url, genesis=net.genesis) as client:
                wait_until(lambda: is_serving(client) == members, "the member directory")
                month = Month(client, node)
                month.time(f"list of {members:,} members", month.make_list)
                month.time("schedule", month.remit)
                month.time("statement and distribution", month.post)
    payments = month.payments or [0]
    print(f"{len(month.payments)} payments: median {median(payments):.2f} s, slowest {max(payments):.2f} s")


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))
