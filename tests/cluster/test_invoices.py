"""A program pays 200 invoices through kills, a lost outbox, a partition and a failover; a shop follows."""

import random
import shutil
import subprocess
import sys
import time

import pytest

from tests.cluster.real_cluster import wait_until

pytestmark = [pytest.mark.cluster, pytest.mark.slow]

INVOICES, OPENING = 200, 5_000_000
AMOUNTS = [1_000 + 7 * number for number in range(INVOICES)]

START = """
import sys, time
from pathlib import Path
from node.client import Client, Failure, Refused
from protocol.crypto import SecretKey

home, key, payee, *urls = sys.argv[1:]
home = Path(home)
account = Client.connect(urls, profile=home / "profile").account(SecretKey(bytes.fromhex(key)))

def append(name, *words):
    with (home / name).open("a") as file:
        file.write(" ".join(map(str, words)) + "\\n")

def load(name):
    return [line.split() for line in (home / name).read_text().splitlines()] if (home / name).exists() else []
"""
# The payer records only every fifth invoice as done, so a kill nearly always makes it repeat some.
PAYER = f"""{START}
first = max([int(line[0]) for line in load("done")], default=0)
for number, amount in list(enumerate({AMOUNTS}))[first:]:
    while True:
        try:
            receipt = account.pay(bytes.fromhex(payee), amount, reference=f"INV-{{number}}")
            break
        except Refused:
            raise
        except Failure:
            time.sleep(0.2)
    append("log", number, receipt.ref)
    if number % 5 == 4:
        append("done", number + 1)
"""
SHOP = f"""{START}
for row in account.follow(after=max([int(line[0]) for line in load("log")], default=0)):
    append("log", row.sequence, row.amount, row.reference or "-", (row.counterparty or b"-").hex())
"""


class Program:
    def __init__(self, source, home, key, payee, urls):
        home.mkdir()
        self.home, self.command = (
            home,
            [sys.executable, "-c", source, str(home), key.reveal().hex(), payee, *urls],
        )
        self.start()

    def start(self):
        self.process = subprocess.Popen(self.command)

    def kill(self):
        self.process.kill()
        self.process.wait()

    def read_log(self):
        assert not self.process.poll(), "the program has failed"
        log = self.home / "log"
        return [line.split() for line in log.read_text().split("\n")[:-1]] if log.exists() else []


def disturb(cluster, payer, shop, chance):
    """Kill the payer about every twelfth invoice, at any point of a payment."""

    def wait_for(number):
        wait_until(lambda: any(int(line[0]) >= number for line in payer.read_log()), f"invoice {number}")

    faults = {3: lambda: cluster.partition("n1"), 6: cluster.heal, 12: lambda: cluster.kill("n1")}
    for turn in range(16):
        number = 12 * turn + chance.randrange(6)
        wait_for(number)
        if turn in faults:
            faults[turn]()
            wait_for(number + 5)  # The running program has to get past it by itself.
        time.sleep(chance.uniform(0, 0.1))
        payer.kill()
        if turn == 8:
            shutil.rmtree(payer.home / "profile" / "outbox")
            (payer.home / "done").unlink()
            cluster.advance(days=5, steps=1)  # All that was signed so far has long expired.
        if turn % 5 == 0:
            shop.kill()
            shop.start()
        payer.start()


def test_each_invoice_is_paid_once_and_seen_once(start_cluster, tmp_path):
    print("seed", seed := random.randrange(1 << 32))
    cluster = start_cluster(nodes=3)
    ada, bo = cluster.account("ada", "n2"), cluster.account("bo", "n2")
    payer = Program(PAYER, tmp_path / "payer", cluster.key("ada"), bo.address.hex(), cluster.urls)
    shop = Program(SHOP, tmp_path / "shop", cluster.key("bo"), "", cluster.urls)
    try:
        disturb(cluster, payer, shop, random.Random(seed))
        wait_until(lambda: payer.process.poll() is not None, "the payer ends")
        receipts = payer.read_log()
        cluster.account("cy").pay(bo.address, 1, reference="END")
        wait_until(lambda: any("END" in line for line in shop.read_log()), "the shop sees the last payment")
        seen = shop.read_log()
    finally:
        payer.kill()
        shop.kill()

    invoices = [(int(amount), text, who) for _, amount, text, who in seen if text.startswith("INV-")]
    assert invoices == [(amount, f"INV-{n}", ada.address.hex()) for n, amount in enumerate(AMOUNTS)]
    assert [int(line[0]) for line in seen] == list(range(1, len(seen) + 1))
    assert len(receipts) > INVOICES + 96, "the invoices before the loss were repeated"
    assert len({tuple(line) for line in receipts}) == len({ref for _, ref in receipts}) == INVOICES
    for account, wanted in ((ada, OPENING - sum(AMOUNTS)), (bo, OPENING + sum(AMOUNTS) + 1)):
        assert account.verify_statement(account.address, 1).postings[-1].balance == wanted
