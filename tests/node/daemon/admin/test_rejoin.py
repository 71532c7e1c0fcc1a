"""When a node may give up its database for what its peers have."""

import pytest

from node.common.failure import Failure
from node.daemon.admin.rejoin import Own, find_first_block
from node.daemon.sync.peer_heights import PeerAnswer
from protocol.types import Height

OWN = Own(Height(100), is_there=True, is_whole=True)
SILENT = PeerAnswer("n4")


def peer(height: int, lowest: int = 1) -> PeerAnswer:
    return PeerAnswer("n2", Height(height), Height(lowest))


@pytest.mark.parametrize("answers", [(), (SILENT,), (peer(99), SILENT)])
def test_a_node_that_is_ahead_keeps_its_database(answers: tuple[PeerAnswer, ...]) -> None:
    with pytest.raises(Failure) as caught:
        find_first_block(OWN, answers)
    assert caught.value.label == "rejoin.alone" and "height 100" in caught.value.why
    assert find_first_block(OWN, answers, accept_loss=True) == 1
    assert find_first_block(OWN._replace(is_there=False), answers) == 1


def test_one_peer_that_is_as_far_is_enough() -> None:
    assert find_first_block(OWN, (SILENT, peer(3), peer(100))) == 1


def test_a_whole_history_is_not_given_up_for_a_part() -> None:
    answers = (peer(100, 60), peer(20))
    with pytest.raises(Failure) as caught:
        find_first_block(OWN, answers)
    assert caught.value.label == "rejoin.shorter" and "below 60" in caught.value.why
    assert find_first_block(OWN, answers, from_snapshot=True) == 60
    assert find_first_block(OWN._replace(is_whole=False), answers) == 60
