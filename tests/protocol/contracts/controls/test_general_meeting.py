"""Members with letters vote at a ballot desk."""

from protocol.contracts.controls.counter_records import CounterError
from protocol.contracts.surplus.records import Line, Measure, Sample, Source
from protocol.contracts.surplus.rows import compute_payout
from protocol.money import days_from_date
from protocol.vm.program import NO_ACTOR
from protocol.vm.records import to_value
from tests.protocol.contracts.controls.letters import admit, give_letter, serve, sign_at_counter
from tests.protocol.contracts.controls.office import TILL2, enter, read_shillings, sign
from tests.protocol.founded import DAY, DOC, TERM, c
from tests.protocol.ledger_world import person

YES, NO = 1, 2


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
    payout, election = plan_dividend(office, members), call_election(office, candidate)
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
