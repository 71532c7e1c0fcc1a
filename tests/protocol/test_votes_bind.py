"""An import does no more than its vote showed, and clerks cannot decide a secret vote."""

from functools import cache

import pytest

from node.backoffice.terms.context import KINDS
from node.wallet.ballot_tokens import BlindedBallot
from protocol import codec
from protocol.contracts import opening
from protocol.contracts.assets.take_over import take_over_balance, take_over_cash
from protocol.contracts.members.take_over import take_office
from protocol.contracts.open_book import OpeningError, Reserved, Span
from protocol.contracts.opening_limits import ClassTotal, LimitError, NamedOffice
from protocol.contracts.treasury.take_over import take_over_account, take_over_line
from protocol.contracts.voting import secret_ballots
from protocol.contracts.voting.issued_tokens import CLERKS_MIN, SIGNING_END_SECONDS, IssueError
from protocol.contracts.voting.records import ProposalState, Vote
from protocol.contracts.voting.secret_records import BallotKind
from protocol.merkle.proof import list_root
from protocol.vm.program import NO_ACTOR, acted_by
from tests.protocol.contracts.opening_world import member
from tests.protocol.contracts.secret_world import be_clerk, cast, key_of
from tests.protocol.founded import DAY, DOC, c, staffed
from tests.protocol.ledger_world import person

EVERY_KIND = pytest.mark.parametrize("kind", KINDS)
NEWCOMER = person("newcomer")
ARRIVAL = member(101, NEWCOMER)
TERM = 300 * DAY


def import_part(coop, calls, totals=(), offices=()):
    """Have the members approve a book of one part, and send the part; returns the receipt."""
    part = codec.encode(((), tuple(acted_by(NO_ACTOR, call) for call in calls)))
    lines, reserved = tuple(ClassTotal(*line) for line in totals), Reserved(Span(101, 101), Span(), Span())
    terms = (list_root([part]), 1, 1, coop.today, lines, reserved, coop.time + 50 * DAY)
    begin = (
        opening.begin_with_offices.instruction(*terms, offices)
        if offices
        else opening.begin.instruction(*terms)
    )
    coop.decide("books", begin, discussion=7)
    return coop.send(coop.members[-1], opening.put.instruction(1, 0, part, ()))


@EVERY_KIND
@pytest.mark.parametrize("form", [1, 2])
def test_an_empty_trial_balance_creates_neither_money_nor_offices(kind, form):
    coop = staffed(kind, form)
    thief = coop.members[-1]
    before = coop.free(thief)
    money = take_over_balance.instruction(thief.address, 1_000_000 * coop.share)
    receipt = import_part(coop, [money, take_office.instruction(thief.address, "board", TERM)])
    found = (receipt.code, coop.free(thief) - before, coop.offices(thief))
    assert found == ((0, 1_000_000, ("board",)) if form == 1 else (LimitError.NOT_DECIDED, 0, ()))


@EVERY_KIND
def test_an_honest_book_is_imported_with_its_offices_and_both_sides_of_a_class(kind):
    coop = staffed(kind)
    calls = [
        ARRIVAL,
        take_over_balance.instruction(NEWCOMER.address, coop.share),
        take_over_cash.instruction(coop.bank.address, True, coop.share + 20),
        take_over_account.instruction(4090, 1, -50),
        take_over_account.instruction(4090, 2, 30),
        take_office.instruction(NEWCOMER.address, "board", TERM),
    ]
    totals = [(1010, coop.share + 20), (2010, -coop.share), (4090, -50), (4090, 30)]
    assert import_part(coop, calls, totals, (NamedOffice(NEWCOMER.address, "board", TERM),)).code == 0
    coop.do(coop.members[-1], opening.finish.instruction(1))
    assert (coop.free(NEWCOMER), coop.offices(NEWCOMER)) == (1, ("board",))
    keys = coop.ask("controls", "keys", NEWCOMER.address)
    assert keys.is_confirmed and keys.confirmed.since


@pytest.mark.parametrize(
    ("calls", "rule"),
    [
        ([take_over_balance.instruction(NEWCOMER.address, 101)], "credits_of_class"),
        ([take_over_balance.instruction(person("m0").address, 100)], "account_of_book"),
        ([take_over_account.instruction(1510, 0, 101)], "debits_of_class"),
        ([take_over_account.instruction(4090, n, 9 - 18 * n) for n in (0, 1)], "debits_of_class"),
        ([take_office.instruction(NEWCOMER.address, "supervisors", TERM)], "named_office"),
        ([take_office.instruction(NEWCOMER.address, "board", TERM + 1)], "named_office"),
        ([take_over_line.instruction(1, "Mine", 10**9, 0, 2026, True, "board")], "line_owner"),
    ],
)
def test_a_part_is_refused_for_anything_beyond_the_vote(calls, rule):
    offices = (NamedOffice(NEWCOMER.address, "board", TERM),)
    receipt = import_part(staffed(), [ARRIVAL, *calls], [(1510, 100), (2010, -100)], offices)
    assert (receipt.code, receipt.reason.rule) == (LimitError.NOT_DECIDED, f"opening.{rule}")


def test_a_class_has_at_most_one_line_for_each_side():
    coop = staffed()
    receipt = import_part(coop, [ARRIVAL], [(1510, 50), (1510, 50), (2010, -100)])
    assert receipt.code == OpeningError.NO_BOOK
    assert coop.ask("voting", "proposal", 3).code == OpeningError.TOTALS


@cache
def with_secret_ballots(kind, form):
    coop = staffed(kind, form)
    coop.pass_bylaw(c("voting.set_ballot", coop.types["ordinary"], BallotKind.SECRET, "board"))
    return coop


class SecretVote:
    """An ordinary vote whose clerks are the first directors."""

    def __init__(self, clerks, kind="sacco", form=2):
        self.coop = coop = with_secret_ballots(kind, form).fork()
        proposer = coop.members[-1]
        self.number = coop.do(proposer, c("voting.propose", proposer, coop.types["ordinary"], "A", DOC, b""))
        self.clerks, self.voters = coop.directors[:clerks], coop.members[10:22]
        self.moduli = [key_of(place).modulus for place in range(clerks)]
        for place, clerk in enumerate(self.clerks):
            coop.do(clerk, be_clerk(clerk, self.number, place))
        coop.wait(self.read().starts - coop.time + 1)

    def read(self):
        return self.coop.ask("voting", "proposal", self.number)

    def draw(self, mark):
        """Return a blinded ballot, the clerks' signatures, and the ballot that they make valid."""
        kept, chain = BlindedBallot.draw(self.number, 0, (mark,), self.moduli), self.coop.rules.genesis_hash
        blinded = kept.blind(chain, self.moduli)
        signed = [key_of(place).sign(one) for place, one in enumerate(blinded)]
        return blinded, signed, kept.unblind(chain, self.moduli, signed)

    def ask(self, voter, blinded):
        return self.coop.send(
            voter, secret_ballots.ask_token.instruction(voter.address, self.number, blinded)
        )

    def sign(self, voter, signed):
        """Have the first clerks publish their signatures; returns the codes."""
        codes = []
        for clerk, one in zip(self.clerks, signed, strict=False):
            told = (secret_ballots.TokenNumber(self.coop.number[voter], one),)
            call = secret_ballots.sign_tokens.instruction(clerk.address, self.number, told)
            codes.append(self.coop.send(clerk, call).code)
        return codes

    def has_passed(self, ballots):
        self.coop.do(self.clerks[0], cast(self.number, *ballots))
        self.coop.wait(self.read().ends - self.coop.time + 5)
        assert self.read().state in (ProposalState.PASSED, ProposalState.EXECUTED, ProposalState.REJECTED)
        return self.read().state != ProposalState.REJECTED


@EVERY_KIND
@pytest.mark.parametrize("form", [1, 2])
def test_clerks_who_sign_no_token_do_not_decide(kind, form):
    vote = SecretVote(2, kind, form)
    for voter in vote.voters:
        assert vote.ask(voter, vote.draw(Vote.NO)[0]).is_ok
    assert vote.has_passed([vote.draw(Vote.YES)[2] for _ in vote.voters]) == (form == 1)


@pytest.mark.parametrize(("form", "code"), [(1, 0), (2, IssueError.TOO_FEW_CLERKS)])
def test_one_clerk_is_not_enough(form, code):
    vote = SecretVote(CLERKS_MIN - 1, form=form)
    blinded, _, ballot = vote.draw(Vote.YES)
    assert vote.ask(vote.voters[0], blinded).code == code
    assert vote.coop.send(vote.clerks[0], cast(vote.number, ballot)).code == code


@pytest.mark.parametrize(("seconds_to_spare", "has_passed"), [(60, True), (-60, False)])
def test_a_vote_passes_only_if_every_token_is_signed_in_time(seconds_to_spare, has_passed):
    vote = SecretVote(2)
    drawn = {voter: vote.draw(Vote.YES) for voter in vote.voters}
    *others, last = vote.voters
    assert all(vote.ask(voter, drawn[voter][0]).is_ok for voter in vote.voters)
    assert all(vote.sign(voter, drawn[voter][1]) == [0, 0] for voter in others)
    vote.coop.wait(vote.read().ends - SIGNING_END_SECONDS - seconds_to_spare - vote.coop.time)
    assert vote.sign(last, drawn[last][1]) == [0 if has_passed else IssueError.SIGNING_ENDED] * 2
    assert vote.has_passed([drawn[voter][2] for voter in others]) == has_passed
