"""The books of an old system, with members, savings and loans in arrears."""

from collections import Counter

from protocol import codec
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.lending import records as lending
from protocol.contracts.members import records as members
from protocol.contracts.members.records import MemberKind, MemberStatus
from protocol.contracts.opening import BOOKS, BookState
from protocol.contracts.savings import records as savings
from protocol.merkle.proof import list_root, prove_item
from protocol.money import add_months
from protocol.vm.program import NO_ACTOR
from tests.histories.authority import BY_VOTE
from tests.histories.declare import Moves
from tests.histories.moves.savings import find_savings_book
from tests.protocol.founded import DAY, DOC

moves = Moves("opening", weight=0.1)
OLD_MEMBERS = 4
ROOM = 100
"""Numbers left free for what is created while the members vote on the import."""
CALLS_IN_A_PART = 4
TAKE_OVERS = (
    "assets.take_over_cash",
    "assets.take_over_balance",
    "members.take_over",
    "members.take_office",
    "members.take_over_dormant",
    "shares.take_over",
    "savings.take_over",
    "lending.take_over",
    "lending.take_over_lien",
    "treasury.take_over_account",
    "treasury.take_over_fund",
    "treasury.take_over_line",
    "treasury.take_over_name",
)


class OldBooks:
    """The calls of an import, and the debits less credits that they bring into each class."""

    def __init__(self, history):
        self.history, self.day = history, history.today - history.pick(0, 1, 10)
        self.calls, self.totals = [], Counter()
        counters = ((members.COUNTER, "members"), (savings.COUNTER, "accounts"), (lending.COUNTER, "loans"))
        self.firsts = [getattr(history.rows(table).get(()), name, 0) + ROOM for table, name in counters]
        addresses = [history.add_person() for _ in range(OLD_MEMBERS)]
        self.offices = ((addresses[0], "recorder", 0),) if history.chance(0.5) else ()
        for place, address in enumerate(addresses):
            member, account, loan = (first + place for first in self.firsts)
            self._add_member(member, address)
            self._add_savings(member, account)
            self._add_loan(member, loan)
            if history.has_method("lending.take_over_lien") and history.chance(0.5):
                self._add("lending.take_over_lien", loan=loan)
        for holder, role, term in self.offices:
            self._add("members.take_office", holder=holder, role=role, term_seconds=term)
        self._add_general_ledger()

    def list_parts(self):
        groups = [self.calls[at : at + CALLS_IN_A_PART] for at in range(0, len(self.calls), CALLS_IN_A_PART)]
        return [
            codec.encode(((), tuple(call.to_instruction(NO_ACTOR) for call in group))) for group in groups
        ]

    def _add(self, name, /, **given):
        self.calls.append(self.history.draw_call(name, given))

    def _add_member(self, member, address):
        status = self.history.pick(*[MemberStatus.ACTIVE] * 6, MemberStatus.SUSPENDED, MemberStatus.DECEASED)
        joined, share = self.day - 900, self.history.coop.share
        terms = {"member": member, "account": address, "joined": joined, "since": joined}
        self._add("members.take_over", **terms, kind=MemberKind.PERSON, status=status, tag=None)
        if self.history.has_method("members.take_over_dormant") and self.history.chance(0.3):
            self._add("members.take_over_dormant", member=member, last_active=joined)
        self._add("shares.take_over", **terms, class_=1, shares=5, instalment=0)
        self._add("assets.take_over_balance", **terms, amount=share)
        self.totals.subtract({Chart.SHARE_CAPITAL: 5 * share, Chart.FREE_BALANCE: share})

    def _add_savings(self, member, account):
        balance, interest = self.history.pick(0, 9_000, 150_000), self.history.pick(0, 77)
        terms = {
            "account": account,
            "member": member,
            "product": find_savings_book(self.history),
            "opened": self.day - 400,
            "matures": 0,
        }
        self._add("savings.take_over", **terms, balance=balance, interest=interest, rate_ppm=None)
        self.totals.subtract({Chart.SAVINGS: balance, Chart.INTEREST_PAYABLE: interest})

    def _add_loan(self, member, loan):
        pick = self.history.pick
        start, count = self.day - pick(0, 10, 45, 200, 700), pick(1, 2, 6, 24)
        paid, days = self.history.random.randrange(count), [add_months(start, n + 1) for n in range(count)]
        rows = [(day, 0, 0) for day in days[:paid]] + [
            (day, 10_000, pick(0, 90, 1_200)) for day in days[paid:]
        ]
        principal, interest = 10_000 * (count - paid), sum(interest for _, _, interest in rows)
        is_charged_off, penalties = self.history.chance(0.1), pick(0, 0, 700)
        receivable, advance = (
            (0, 0) if is_charged_off else (pick(0, interest // 3), pick(0, 0, 500, principal))
        )
        self._add(
            "lending.take_over",
            loan=loan,
            member=member,
            product=1,
            granted=10_000 * count,
            start=start,
            rate_ppm=pick(None, 180_000),
            rows=tuple(rows),
            receivable=receivable,
            penalties=penalties,
            advance=advance,
            is_charged_off=is_charged_off,
            guarantees=(),
            collateral=pick((), ((DOC, 90_000),)),
        )
        if not is_charged_off:
            self.totals.update({Chart.LOANS: principal, Chart.INTEREST_RECEIVABLE: receivable})
            self.totals.update({Chart.PENALTIES_RECEIVABLE: penalties, Chart.ESCROW: -advance})

    def _add_general_ledger(self):
        cash, fund = 40 * self.history.coop.share, 5_000
        self._add(
            "assets.take_over_cash", holder=self.history.coop.bank.address, is_custodian=True, amount=cash
        )
        if self.history.has_method("treasury.take_over_name"):
            self._add("treasury.take_over_name", class_=Chart.EXPENSES, sub=118, name="Salaries")
        self._add("treasury.take_over_fund", fund=1, balance=fund)
        self._add("treasury.take_over_line", fund=1, amount=fund, spent=0, owner="")
        self.totals.update({Chart.BANK: cash, Chart.FUNDS: -fund})
        self.totals[Chart.SURPLUS] = rest = -self.totals.total()
        self._add("treasury.take_over_account", class_=Chart.SURPLUS, sub=0, balance=rest)


@moves.add(*TAKE_OVERS, "begin", "begin_with_offices", "put", "finish", "stop", "resume")
def import_books(history):
    books, before = OldBooks(history), history.rows(BOOKS)
    parts = books.list_parts()
    history.call(
        "opening.begin_with_offices" if books.offices else "opening.begin",
        by=BY_VOTE,
        root=list_root(parts),
        parts=len(parts),
        asset=1,
        day=books.day,
        until=history.time + 25 * DAY,
        offices=books.offices,
        totals=tuple(sorted((class_, total) for class_, total in books.totals.items() if total)),
        reserved=tuple((first, first + OLD_MEMBERS - 1) for first in books.firsts),
    )
    yield 15 * DAY + 3_600
    for (book,) in [key for key in history.rows(BOOKS) if key not in before]:
        yield from _load(history, book, books, parts[: history.pick(2, len(parts), len(parts))], parts)
        if history.rows(BOOKS)[book,].state == BookState.OPEN:
            history.call("opening.stop", by=BY_VOTE, book=book)
            yield 11 * DAY
            history.call("opening.resume", by=BY_VOTE, book=book, until=history.time + 20 * DAY)
            yield 15 * DAY + 3_600
            yield from _load(history, book, books, parts, parts)


def _load(history, book, books, sent, parts):
    for number in range(history.rows(BOOKS)[book,].done, len(sent)):
        proof = prove_item(parts, number).path
        if history.call("opening.put", book=book, part=number, program=parts[number], proof=proof):
            history.done.update(
                call.name for call in books.calls[number * CALLS_IN_A_PART :][:CALLS_IN_A_PART]
            )
        yield history.pick(0, 0, 0, 0, DAY)
    history.call("opening.finish", book=book)
