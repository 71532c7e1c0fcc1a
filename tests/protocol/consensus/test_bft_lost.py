"""BFT does not wait for a proposer that is lost, and does wait for one that is only slow."""

import pytest

from protocol.consensus.inputs import LinksLost, WorkWaiting
from protocol.consensus.timeouts import TimerKind
from tests.protocol.consensus.play import PRECOMMIT, PREVOTE, Play, said


def lose(play: Play, node: int, *lost: int) -> None:
    validators = play.plan.records[0].validators
    play.step(play.nodes[node], LinksLost(frozenset(validators[index].node_key for index in lost)))


def test_a_lost_proposer_costs_no_timer() -> None:
    play = Play()
    lost, *others = play.order
    play.crash(lost)
    for node in others:
        lose(play, node, lost)
        assert not said(play.nodes[node].trace, PREVOTE), "an idle chain stays idle"
        play.step(play.nodes[node], WorkWaiting())
    play.deliver_all()
    play.build(others[0])
    play.deliver_all()
    assert [play.heights[node] for node in others] == [1, 1, 1]


def test_its_round_is_not_left_while_it_may_decide() -> None:
    play = Play()
    lost, node, *others = play.order
    lose(play, node, lost)
    play.lock(node)
    play.say(node, others, PRECOMMIT, 0, None)
    assert play.nodes[node].term == 0


def test_it_is_waited_for_when_its_turn_comes_again() -> None:
    play = Play()
    lost, node, *_ = play.order
    lose(play, node, lost)
    play.go(node, len(play.order))
    assert not said(play.nodes[node].trace, PREVOTE)


def test_who_lost_more_than_f_links_passes_nobody_over() -> None:
    play = Play()
    node = play.order[3]
    lose(play, node, *play.order[:2])
    play.step(play.nodes[node], WorkWaiting())
    assert not said(play.nodes[node].trace, PREVOTE)


@pytest.mark.parametrize("waits", [1, 2])
def test_a_proposal_that_is_being_executed_gets_one_more_wait(waits: int) -> None:
    play = Play()
    node, block, play.hold_checks = play.order[1], play.make_block(), True
    play.propose(node, 0, block)
    for _ in range(waits):
        play.fire(node, TimerKind.PROPOSE)
    play.release_checks(node)
    assert [vote.block_id for vote in said(play.nodes[node].trace, PREVOTE)] == [
        block.id if waits == 1 else None
    ]
