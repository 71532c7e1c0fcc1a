"""Seeded months of a paybill with a connector, at a mock of Daraja that knows who paid and was paid what.

Answers and callbacks are lost, late and repeated; Daraja throttles, runs out of money and changes the
password; the connector restarts and loses its records. The officers import the statements, and declare every
pay-out failed that the product lets them.
"""

import random
from collections import Counter
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import NamedTuple

import pytest

from protocol.contracts.bank.keys import key_by_receipt
from protocol.contracts.bank.references import format_reference, parse_reference
from protocol.vm.records import to_value
from tests.node.backoffice.bank.simulated.model import AMOUNTS
from tests.node.backoffice.connectors.daraja import B2C, PULL, SECRETS, STATUS, Plan
from tests.node.backoffice.connectors.mobile_money_day import (
    BOOKKEEPER,
    TREASURER,
    enter_members,
    found_mobile_money_day,
    free,
    member,
    open_paybill,
    phone_of,
    settle,
    state_of,
    total,
    withdraw,
)
from tests.node.backoffice.connectors.statements import OPENING, Line, import_statement
from tests.node.cli.member.founded_shell import open_town
from tests.protocol.founded import DAY, c
from tests.protocol.ledger_world import person

MEMBERS = (32, 33, 34, 35)
BUSY_DAYS, ROUNDS = 6, 4
"""Of each half of a month, and of each such day. Quiet days would cost time and show nothing."""
_PLANS = (
    *4 * [Plan()],
    Plan(callback=None),
    Plan(callback="timeout"),
    Plan(callback="timeout", answers_status=False),
    Plan(answer="breaks", callback=None),
    Plan(answer="breaks", callback=None, answers_status=False),
    Plan(answer=(500, "500.003.03")),
    Plan(None, answer="breaks", callback=None),
    Plan(None, answer=(400, "400.002.02"), callback=None),
    Plan(2040),
    Plan(1),
)


class Truth(NamedTuple):
    """A line of the statement, with the member whom it concerns and the reference that would settle it."""

    line: Line
    member: int
    reference: str


class MpesaMonth:
    def __init__(self, machine, seed):
        self.machine, self.daraja, self.town, self.coop = (
            machine,
            machine.daraja,
            machine.town,
            machine.town.coop,
        )
        self.draw, self.truths, self.owners, self.unlisted = random.Random(seed), [], {}, []
        self.opening = {number: free(self.coop, number) for number in MEMBERS}
        self.daraja.on_paid, self.counts, self.repaired_logins = self._note_payout, Counter(), 0

    def _note_payout(self, receipt, request):
        reference = request["Occassion"]
        owner = self.owners[parse_reference(reference).number]
        assert request["PartyB"] == phone_of(owner)
        assert reference not in [one.reference for one in self.truths], f"{reference} was paid twice"
        self.truths.append(Truth(Line(receipt, self.coop.time, -int(request["Amount"])), owner, reference))

    # --- what happens

    def _pay_in(self):
        draw, receipt = self.draw, f"XCC{len(self.truths):07}"
        payer, amount = draw.choice(MEMBERS), draw.choice(AMOUNTS) // 100
        reference = format_reference("M", payer)
        line = Line(receipt, self.coop.time, amount, reference if draw.random() < 0.8 else "savings")
        self.truths.append(Truth(line, payer, reference))
        self.daraja.pay_in(receipt, str(amount), line.typed, callbacks=draw.randrange(3), is_real=False)
        self.unlisted += [line] if draw.random() < 0.9 else []

    def _invent(self):
        self.daraja.pay_in(
            f"XCD{self.draw.randrange(10**7):07}", "500", format_reference("M", 34), is_real=False
        )

    def _withdraw(self):
        owner, amount = self.draw.choice(MEMBERS), self.draw.choice(AMOUNTS[:2])
        under_way = [n for n, one in self.owners.items() if one == owner and self._is_under_way(n)]
        if (
            self.coop.ask("assets", "balance", member(owner).address, 1).available >= amount
            and len(under_way) < 8
        ):
            self.owners[withdraw(self.coop, owner, str(amount // 100))] = owner
            self.daraja.plans.append(self.draw.choice(_PLANS))

    def _is_under_way(self, payout):
        return state_of(self.coop, payout) in ("requested", "sent", "unknown")

    def _throttle(self):
        path = self.draw.choice((B2C, B2C, PULL, STATUS))
        self.daraja.refuse = lambda asked, body: (
            asked == path and self.draw.random() < 0.7 and (500, "500.003.02")
        )

    def _change_password(self):
        self.daraja.credential = "another"

    def _repair(self, *, is_final=False):
        self.daraja.refuse = lambda path, body: None
        self.daraja.credential = SECRETS["security_credential"]
        if self.daraja.wrong_logins > self.repaired_logins or is_final:
            self.repaired_logins = self.daraja.wrong_logins
            assert self.machine.coopd("bank retry").code == 0

    def _play_round(self):
        draw, daraja, machine = self.draw, self.daraja, self.machine
        chances = {self._pay_in: 0.55, self._withdraw: 0.45, self._invent: 0.04, self._throttle: 0.08}
        chances |= {
            self._change_password: 0.03,
            self._repair: 0.2,
            machine.stop: 0.1,
            machine.lose_state: 0.05,
        }
        for event, chance in chances.items():
            if draw.random() < chance:
                self.counts[event.__name__.strip("_")] += 1
                event()
        for line in [one for one in self.unlisted if draw.random() < 0.7]:
            self.unlisted.remove(line)
            daraja.list_payment(line.receipt, str(line.amount), line.typed, self.coop.time - line.time)
        fates = [(callback, draw.choice((0, 1, 1, 1, 2)), draw.random() < 0.2) for callback in daraja.outbox]
        daraja.outbox = [callback for callback, times, __ in fates for _ in range(times)]
        daraja.deliver()
        daraja.outbox = [callback for callback, __, comes_late in fates if comes_late]
        machine.round(draw.choice((5, 70, 130, 3_700)))

    def _go_to_day(self, day):
        """Go to a morning or a late evening, so that some payments cross midnight."""
        begin = day * DAY - 3 * 3_600 + self.draw.choice((8 * 3_600, 8 * 3_600, DAY - 100))
        self.coop.wait(max(0, begin - self.coop.time))

    def play(self):
        first = self.coop.today + 1
        for half in (first, first + 15):
            for day in sorted(self.draw.sample(range(half, half + 14), BUSY_DAYS)):
                self._go_to_day(day)
                for _ in range(ROUNDS):
                    self._play_round()
            if half != first:
                self._finish_sending()
            self.coop.wait(DAY)
            self._pay_in()  # So that the statement ends after the last pay-out, whatever its heading says.
            self.coop.wait(DAY)
            self._import_and_fail()
        self._finish_sending()
        self._check()
        self._assign_open_items()
        self._import_and_fail(imports=False)
        assert self._check() == []
        assert {n: state_of(self.coop, n) for n in self.owners if self._is_under_way(n)} == {}
        assert [one["kind"] for one in self.machine.status()["differences"]] == []
        self.counts.update(state_of(self.coop, payout) for payout in self.owners)
        return self.counts

    def _finish_sending(self):
        self.daraja.deliver()
        self._repair(is_final=True)
        self.daraja.plans.clear()
        for seconds in (130, 3_700):
            self.coop.wait(seconds)
            settle(self.machine)

    # --- the officers

    def _sign(self, *calls):
        self.coop.file(person(BOOKKEEPER), [person(TREASURER)], *calls)

    def _import_and_fail(self, *, imports=True):
        if imports:
            import_statement(self.town, [one.line for one in self.truths])
        (work,) = self.town.sign_in(BOOKKEEPER).call("payout_getWork")["accounts"]
        for line in [one for one in work["singles"] if one["canFail"]]:
            self.counts["declared_failed"] += 1
            self._sign(c("bank.fail_payout", line["payout"]))

    def _list_open(self):
        """Return each open item with the truth about its entry."""
        by_key = {key_by_receipt(one.line.receipt, 100 * one.line.amount): one for one in self.truths}
        return [(item, by_key[item.key]) for item in self.coop.ask("bank", "open_items", 1, None)]

    def _assign_open_items(self):
        for item, truth in self._list_open():
            self.counts["open_credit" if item.amount > 0 else "open_debit"] += 1
            target = to_value(parse_reference(truth.reference).target)
            self._sign(c("bank.assign", item.item, target, abs(item.amount)))

    # --- the oracle

    def _check(self):
        """Check every member against Daraja's own figures; returns the open items that explain the rest."""
        coop, waiting = self.coop, self._list_open()
        expected = Counter(self.opening)
        for one in self.truths:
            expected[one.member] += 100 * one.line.amount
        for item, truth in waiting:
            assert item.amount == 100 * truth.line.amount
            assert truth.line.typed != truth.reference, f"{truth} has a plain reference"
            expected[truth.member] -= item.amount
        assert {number: free(coop, number) for number in MEMBERS} == {n: expected[n] for n in MEMBERS}
        assert total(coop, 1010) == 100 * (OPENING + sum(one.line.amount for one in self.truths))
        paid, unexplained = {one.reference for one in self.truths}, {one.reference for _, one in waiting}
        for payout in self.owners:
            reference, state = format_reference("P", payout), state_of(coop, payout)
            if reference in unexplained:
                assert state in ("sent", "unknown"), f"{reference} was paid, and its money was released"
            else:
                assert (state == "paid") == (reference in paid), f"{reference} is {state}"
        return waiting


def play_mpesa_month(paybill_coop, seed):
    """Play and check one month; returns how often each thing has happened."""
    with TemporaryDirectory() as folder, pytest.MonkeyPatch.context() as patch:
        for town in map(enter_members, open_town(paybill_coop, Path(folder), patch)):
            with open_paybill(town) as machine:
                counts = MpesaMonth(machine, seed).play()
    return counts


@contextmanager
def open_player():
    """Found the co-op once, and yield what plays a month of it by its seed."""
    with TemporaryDirectory() as folder:
        yield partial(play_mpesa_month, found_mobile_money_day(Path(folder) / "store"))
