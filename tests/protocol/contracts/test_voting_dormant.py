"""voting 3: a bylaw leaves dormant members out of the quorum, in which they count once they take part."""

import pytest

from protocol.contracts.voting import dormant_voters
from protocol.contracts.voting.dormant_voters import LOOK_GAS, RUN_MEMBERS_MAX
from protocol.contracts.voting.records import ProposalState, Vote, get_frozen, get_proposal, get_threshold
from protocol.contracts.voting.secret_records import KEY_BYTES, BallotKind
from protocol.elections.decision import Outcome, Tally, Threshold, count_missing_yes, foresee
from protocol.params import JOB_GAS_MAX
from protocol.vm.view import View
from tests.protocol.contracts.dormancy_world import deposit, imported
from tests.protocol.contracts.secret_world import be_clerk
from tests.protocol.founded import DAY, DOC, TERM, c


def propose(coop, type_="ordinary"):
    proposer = coop.active[0]
    return coop.do(proposer, c("voting.propose", proposer, coop.types[type_], "A title", DOC, b""))


def start(coop, number):
    coop.wait(coop.ask("voting", "proposal", number).starts + 5 - coop.time)
    return number


def vote(coop, number, voters):
    for one in voters:
        coop.do(one, c("voting.vote", one, number, Vote.YES))


def quorum(coop, number):
    view = View(coop.state)
    proposal = get_proposal(view, number)
    return get_threshold(view, number, get_frozen(view, number), proposal).count_quorum(proposal.electorate)


def left_out(coop, number):
    return coop.ask("voting", "left_out", number)


def outcome(coop, number):
    ended = coop.fork()
    ended.wait(30 * DAY)
    return ended.ask("voting", "proposal", number).state


def test_with_230_of_1000_dormant_the_quorum_is_77_and_78_when_ten_of_them_vote():
    coop = imported(1_000, 230)
    number = start(coop, propose(coop))
    assert (quorum(coop, number), coop.ask("voting", "tally", number).missing_yes) == (77, 77)
    vote(coop, number, coop.active[:67])
    only_active = coop.fork()
    vote(only_active, number, coop.active[67:77])
    assert outcome(only_active, number) == ProposalState.EXECUTED
    vote(coop, number, coop.dormant[:10])
    assert (quorum(coop, number), outcome(coop, number)) == (78, ProposalState.NO_QUORUM)
    vote(coop, number, coop.active[67:68])
    assert outcome(coop, number) == ProposalState.EXECUTED


def test_without_the_bylaw_dormant_members_count():
    coop = imported(30, 10, is_out_of_quorum=False)
    number = start(coop, propose(coop))
    assert (quorum(coop, number), left_out(coop, number)) == (3, 0)


def test_who_is_left_out_is_fixed_when_the_vote_opens_and_a_changed_vote_counts_once():
    coop = imported(30, 10)
    number, (woken, voter, *_) = start(coop, propose(coop)), coop.dormant
    deposit(coop, woken)
    coop.checked(coop.till, c("members.reactivate", woken))
    assert left_out(coop, number) == 10
    vote(coop, number, (voter, voter, coop.active[0]))
    assert left_out(coop, number) == 9
    assert left_out(coop, start(coop, propose(coop))) == 8


def test_a_dormant_member_whose_delegate_votes_counts_in_the_quorum():
    coop = imported(30, 0)
    absent, delegate = coop.members[29], coop.members[1]
    coop.do(absent, c("voting.delegate", absent, coop.types["ordinary"], delegate))
    coop.wait(370 * DAY)
    number = start(coop, propose(coop))
    assert left_out(coop, number) == 29
    vote(coop, number, (delegate,))
    assert left_out(coop, number) == 27
    vote(coop, number, (absent,))
    assert left_out(coop, number) == 27


def test_a_long_list_continues_in_the_next_blocks_and_keeps_those_who_voted_meanwhile(monkeypatch):
    assert RUN_MEMBERS_MAX * (LOOK_GAS + 1_000) < JOB_GAS_MAX
    monkeypatch.setattr(dormant_voters, "RUN_MEMBERS_MAX", 2)
    coop = imported(30, 0)
    coop.do(coop.members[29], c("voting.delegate", coop.members[29], coop.types["advisory"], coop.members[1]))
    coop.wait(370 * DAY)
    number = propose(coop, "advisory")
    vote(coop, number, coop.members[1:2])
    assert left_out(coop, number) < 5
    coop.wait(60)
    assert left_out(coop, number) == 27


def test_a_dormant_member_counts_in_an_election():
    coop = imported(30, 10)
    caller, voter = coop.active[0], coop.dormant[0]
    call = c("voting.call_election", caller, coop.types["election"], "Board", DOC, "board", 1, TERM, 1)
    number = coop.do(caller, call)
    coop.do(caller, c("voting.stand", caller, number))
    start(coop, number)
    assert quorum(coop, number) == 2
    coop.do(voter, c("voting.rank", voter, number, (0,)))
    coop.do(caller, c("voting.rank", caller, number, (0,)))
    assert (quorum(coop, number), outcome(coop, number)) == (3, ProposalState.NO_QUORUM)


def test_a_dormant_member_counts_in_a_secret_vote_by_asking_for_a_token():
    coop = imported(30, 10)
    coop.members, clerks, voter = coop.active, coop.active[:2], coop.dormant[0]
    coop.elect("supervisors", clerks)
    coop.pass_bylaw(c("voting.set_ballot", coop.types["ordinary"], BallotKind.SECRET, "supervisors"))
    number = propose(coop)
    for place, clerk in enumerate(clerks):
        coop.do(clerk, be_clerk(clerk, number, place))
    start(coop, number)
    assert left_out(coop, number) == 10
    coop.do(voter, c("voting.ask_token", voter, number, (bytes(KEY_BYTES),) * 2))
    assert (left_out(coop, number), quorum(coop, number)) == (9, 3)


@pytest.mark.parametrize(("yes", "foreseen"), [(39, None), (501, Outcome.PASSED)])
def test_no_vote_ends_early_that_dormant_members_could_still_turn(yes, foreseen):
    threshold = Threshold(1_000, 5_000, is_exact=True, left_out=230)
    assert foresee(Tally(yes), 1_000, threshold, undecided=1_000 - yes) == foreseen


def test_missing_yes_votes_of_dormant_members_raise_the_quorum():
    threshold = Threshold(10_000, 5_000, is_exact=True, left_out=6)
    assert count_missing_yes(Tally(no=4), 10, threshold) == 5
