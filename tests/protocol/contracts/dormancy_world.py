"""Founded co-ops in which time passes, and a member who has only an activation letter."""

from functools import cache

from node.wallet.activation import letter_policy
from protocol import crypto
from protocol.contracts import opening
from protocol.contracts.members.take_over import take_over_dormant
from protocol.contracts.open_book import Reserved, Span
from protocol.contracts.policies import compute_address
from protocol.money import compute_day, compute_midnight, days_from_date
from tests.protocol.contracts.opening_world import IN_2012, OldBook, member
from tests.protocol.founded import DAY, DOC, Founded, c
from tests.protocol.ledger_world import Person, person

LETTER = person("letter")
NIA = Person(LETTER.key, compute_address(letter_policy(LETTER.key)))
"""Her account is that of the letter together with any teller."""
NOTICE_DAY, DORMANT_DAY = days_from_date(2027, 2, 8), days_from_date(2027, 3, 10)


def wait_until(coop, day, seconds=60):
    """Let time pass until shortly after a day has begun."""
    coop.wait(compute_midnight(day, coop.genesis.utc_offset_seconds) + seconds - coop.time_ms // 1_000)


def deposit(coop, who, shares=1):
    return coop.do(coop.till, c("assets.cash_in", coop.till, who, 1, shares * coop.share, coop.ref()))


def at_counter(coop, *calls, payer=NIA):
    """Return a transaction of Nia's calls, signed with her letter and by the teller."""
    actors = sorted([NIA.address, coop.till.address])
    own = actors.index(NIA.address)
    calls = [(*one[:2], own, one[3]) for one in calls]
    body = coop.tx(*calls, actors=(NIA, coop.till), payer=actors.index(payer.address)).tx
    keys = sorted([(own, LETTER.key), (1 - own, coop.till.key)])
    return coop.sign(body, *keys, reveals=((own, letter_policy(LETTER.key)),))


def dormancy(coop, who):
    """Return whether an account is dormant, and the day that its notice names."""
    is_dormant, time = coop.ask("members", "dormancy", who.address)
    return is_dormant, time and compute_day(time, coop.genesis.utc_offset_seconds)


@cache
def _found(form):
    coop = Founded(members=10, form=form)
    coop.number[NIA] = number = coop.do(coop.registrar, c("members.apply", 1, NIA, DOC, None))
    coop.checked(coop.registrar, c("members.attest_kyc", number, 1, 1 << 30, DOC, crypto.sha256(NIA.address)))
    deposit(coop, NIA, 20)
    coop.ok(at_counter(coop, c("shares.buy", NIA, 1, 5)))
    wait_until(coop, days_from_date(2026, 3, 10), seconds=DAY // 2)
    for one in (NIA, *coop.members):
        deposit(coop, one)
    return coop


def after_deposits(form=2):
    """Return a co-op on 2026-03-10, the day on which its ten members and Nia last paid in cash."""
    return _found(form).fork()


@cache
def _sleep():
    coop = after_deposits()
    wait_until(coop, DORMANT_DAY)
    return coop


def all_dormant():
    """Return that co-op a year later."""
    return _sleep().fork()


class Unpeopled(Founded):
    """A founded co-op whose founders have not joined, so that they can import its members."""

    def join(self, one, cash_shares=25):
        """Leave it to the import."""


@cache
def _import(size, dormant, is_out_of_quorum):
    coop = Unpeopled(members=size, dormancy={"out_of_quorum": is_out_of_quorum})
    calls = [member(number, one) for number, one in enumerate(coop.members, 1)]
    calls += [
        take_over_dormant.instruction(number, IN_2012) for number in range(size - dormant + 1, size + 1)
    ]
    parts = [calls[at : at + 100] for at in range(0, len(calls), 100)]
    book = OldBook(*parts, totals={}, reserved=Reserved(Span(1, size), Span(), Span()))
    assert coop.by_founders(book.begin(coop.today, coop.time + DAY)) == 0
    for part in range(len(parts)):
        coop.ok(coop.tx(book.put(part), actors=(coop.registrar,), gas=900_000))
    coop.do(coop.registrar, opening.finish.instruction(1))
    coop.active, coop.dormant = coop.members[: size - dormant], coop.members[size - dormant :]
    return coop


def imported(size, dormant, is_out_of_quorum=True):
    """Return a co-op that has imported its members as `active` and, the last ones, as `dormant`."""
    return _import(size, dormant, is_out_of_quorum).fork()
