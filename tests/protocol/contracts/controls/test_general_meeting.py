"""Members with letters vote at a ballot desk."""

import pytest

from protocol.contracts.controls.counter_records import CounterError
from protocol.contracts.surplus.records import Line, Measure, Sample, Source
from protocol.contracts.surplus.rows import compute_payout
from protocol.contracts.voting.records import ProposalState
from protocol.money import days_from_date
from protocol.vm.program import NO_ACTOR
from protocol.vm.records import to_value
from tests.protocol.contracts.bank.banked import import_rows
from tests.protocol.contracts.controls.letters import admit, give_letter, serve, sign_at_counter
from tests.protocol.contracts.controls.office import TILL2, enter, read_shillings, sign
from tests.protocol.founded import DAY, DOC, TERM, c
from tests.protocol.ledger_world import person

YES, NO = 1, 2
WEDNESDAY, FRIDAY, SATURDAY = 2, 4, 5


def find_evening(coop, weekday):
    """Return 20:00 on a day of the week that is over two weeks ahead."""
    day = next(day for day in range(coop.today + 15, coop.today + 22) if (day + 3) % 7 == weekday)
    return day * DAY + 20 * 3_600 - coop.genesis.utc_offset_seconds


def is_open_at(coop, proposal, time):
    coop.wait(time - coop.time)
    return coop.ask("voting", "proposal", proposal).state == ProposalState.OPEN


def call_election(coop, candidate):
    terms = (coop.types["election"], "A director", DOC, "board", 1, TERM, 1)
    election = coop.do(candidate, c("voting.call_election", candidate, *terms))
    coop.do(candidate, c("voting.stand", candidate, election))
    return election


def plan_dividend(coop, members):
    """Close a year with a surplus, and plan 100 for each of some members; returns the allocation."""
    assert sign(
        coop, enter(coop, coop.bookkeeper, (4020, 0, None), 40_000, debit=(1610, 0, None)), coop.manager
    ) == [True]
    coop.wait((days_from_date(2027, 1, 3) - coop.today) * DAY)
    import_rows(coop, [])
    coop.checked(coop.directors[0], c("treasury.close_year", 1, 2026))
    line = Line("dividend", Measure(Source.SHARES, 1, Sample.DAILY), 0, len(members) * 100_00)
    coop.checked(coop.directors[0], c("surplus.plan", 1, 2026, (to_value(line),), ()))
    payout, node = (
        compute_payout((line,), 365, [{coop.number[one]: 365 * 2_500_00 for one in members}], {}, ()),
        person("node"),
    )
    sums = tuple(map(to_value, payout.summary.sums))
    coop.do(node, c("surplus.confirm", node, node.key, 1, payout.summary.root, sums))
    return payout


def list_desks(coop, proposal):
    return {desk.teller: desk.ballots for desk in coop.ask("controls", "ballot_desks", proposal, None)}


def test_eighty_members_decide_a_dividend_and_an_election_with_160_officers_signatures(office):
    members, candidate = [], office.members[20]
    for number in range(80):
        members.append(admit(office, f"voter {number}", 0))
        office.wait(DAY // 8)
    payout, evening = plan_dividend(office, members), find_evening(office, WEDNESDAY)
    office.wait(evening - 14 * DAY - office.time)
    election = call_election(office, candidate)
    ends, rules = (
        office.ask("voting", "proposal", election).ends,
        office.ask("voting", "policy", office.types["surplus"]),
    )
    office.wait(ends - rules.discussion - rules.voting - office.time)
    contract, method, _, arguments = c("surplus.declare", 1, 1)
    program = office.stored((contract, method, NO_ACTOR, arguments))
    dividend = office.do(
        candidate, c("voting.propose", candidate, office.types["surplus"], "Dividend", DOC, program)
    )
    office.wait(ends - 3 * 3_600 - office.time)
    desks, signatures = [(office.till, office.supervisor)] * 50 + [(TILL2, office.directors[0])] * 30, 0
    for member, (teller, scrutineer) in zip(members, desks, strict=True):
        ballots = c("voting.vote", member, dividend, YES), c("voting.rank", member, election, (0,))
        for others in ([], [TILL2]):
            assert serve(office, member, *ballots, witnesses=others).code == CounterError.SCRUTINEER
        signed = sign_at_counter(office, member, *ballots, teller=teller, witnesses=[scrutineer])
        office.ok(signed)
        signatures += len(signed.signatures) - 1
    assert [is_open_at(office, election, evening + seconds) for seconds in (-60, 60)] == [True, False]
    # The meeting has brought the dividend to its quorum, which extends that vote by a day.
    assert [is_open_at(office, dividend, evening + DAY + seconds) for seconds in (-60, 60)] == [True, False]
    office.wait(10 * DAY)
    assert office.ask("voting", "proposal", dividend).code == 0
    for part in payout.parts:
        office.do(candidate, c("surplus.pay", 1, part.number, tuple(map(to_value, part.rows)), part.proof))
    assert signatures == 160 and "board" in office.offices(candidate)
    assert {read_shillings(office, member) for member in members} == {100}
    assert (
        list_desks(office, dividend)
        == list_desks(office, election)
        == {office.till.address: 50, TILL2.address: 30}
    )


@pytest.mark.parametrize(
    ("weekday", "earlier_votes", "days_late"),
    [(FRIDAY, 3, 0), (WEDNESDAY, 0, 1), (FRIDAY, 0, 3), (SATURDAY, 3, 2)],
)
def test_voting_ends_that_evening_unless_the_result_turns_or_it_is_a_day_of_rest(
    office, weekday, earlier_votes, days_late
):
    letters, proposer = [give_letter(office, one) for one in office.members[20:24]], office.members[19]
    evening = find_evening(office, weekday)
    office.wait(evening - 3 * DAY - office.time)
    motion = office.do(proposer, c("voting.propose", proposer, office.types["advisory"], "A roof", DOC, b""))
    office.wait(DAY)
    for one in office.members[:earlier_votes]:
        office.do(one, c("voting.vote", one, motion, YES))
    office.wait(evening - 3_600 - office.time)
    for one in letters:
        assert serve(office, one, c("voting.vote", one, motion, YES), witnesses=[office.supervisor]).code == 0
    end = evening + days_late * DAY
    assert [is_open_at(office, motion, end + seconds) for seconds in (-60, 60)] == [True, False]


def test_a_candidate_is_no_scrutineer_but_two_witnesses_are(office):
    member, candidate = give_letter(office, office.members[20]), office.directors[0]
    election = call_election(office, candidate)
    office.wait(8 * DAY)
    ballot = c("voting.rank", member, election, (0,))
    for witness in (candidate, office.manager):
        assert serve(office, member, ballot, witnesses=[witness]).code == CounterError.SCRUTINEER
    for teller, other in ((office.till, TILL2), (TILL2, office.till)):
        coop = office.fork()
        assert serve(coop, member, ballot, teller=teller, witnesses=[other, candidate]).code == 0
        assert list_desks(coop, election) == {teller.address: 1}


def test_a_desk_never_replaces_a_ballot_that_a_phone_could_replace(office):
    phone = office.members[20]
    letter = give_letter(office, phone)
    motion = office.do(phone, c("voting.propose", phone, office.types["advisory"], "A new roof", DOC, b""))
    office.wait(2 * DAY)
    office.do(phone, c("voting.vote", phone, motion, NO))
    other_vote = c("voting.vote", phone, motion, YES)
    assert serve(office, letter, other_vote, witnesses=[office.supervisor]).code == CounterError.BALLOT_CAST
    assert list_desks(office, motion) == {}
    office.do(phone, other_vote)


@pytest.mark.parametrize("is_expulsion", [False, True], ids=["recall", "expulsion"])
def test_a_director_is_no_scrutineer_of_the_vote_to_remove_them(office, is_expulsion):
    member, proposer, director = (
        give_letter(office, office.members[20]),
        office.members[21],
        office.directors[0],
    )
    contract, method, _, arguments = (
        c("members.announce_expulsion", office.number[director], DOC)
        if is_expulsion
        else c("members.revoke_role", director, "board")
    )
    terms = ("Removal", DOC, office.stored((contract, method, NO_ACTOR, arguments)), office.time + 60 * 3_600)
    recall = office.do(proposer, c("voting.call_hearing", proposer, office.types["recall"], *terms))
    office.wait(3 * DAY + 60)
    ballot = c("voting.commit", member, recall, DOC)
    assert serve(office, member, ballot, witnesses=[director]).code == CounterError.SCRUTINEER
    for witnesses in ([office.directors[1]], [director, TILL2]):
        assert serve(office.fork(), member, ballot, witnesses=witnesses).code == 0
