"""Who floods or lies is cut off, each for himself; who does neither is not."""

import pytest

from node.daemon.net.peer_scoring import (
    BAN_SECONDS,
    BAN_SECONDS_MAX,
    FORGIVEN_A_SECOND,
    OVER_RATE_POINTS,
    POINTS_MAX,
    SUSPECT_POINTS,
    WRONG_POINTS,
    PeerScores,
    Rate,
)
from node.daemon.net.transport import PeerId

LIAR, HONEST = PeerId(b"\2" * 33), PeerId(b"\3" * 33)
RATES = {1: Rate(10, 20), 2: Rate(100, 100)}


def test_a_burst_and_then_the_rate() -> None:
    offences = PeerScores(RATES)
    assert [offences.allows(LIAR, 1, 0.0) for _ in range(21)] == [True] * 20 + [False]
    assert all(offences.allows(HONEST, 1, 0.0) and offences.allows(LIAR, 2, 0.0) for _ in range(20))
    assert not offences.allows(LIAR, 1, 0.09)
    assert offences.allows(LIAR, 1, 0.11) and not offences.allows(LIAR, 1, 0.11)
    assert [offences.allows(LIAR, 1, 1_000.0) for _ in range(21)] == [True] * 20 + [False]
    assert all(offences.allows(LIAR, 3, 0.0) for _ in range(1_000))


@pytest.mark.parametrize(("short", "is_cut"), [(1, False), (0, True)])
def test_points_up_to_the_limit(short: int, is_cut: bool) -> None:
    offences = PeerScores(RATES)
    assert not offences.note(LIAR, POINTS_MAX - 1 - short, 0.0)
    assert offences.note(LIAR, 1, 0.0) is is_cut
    assert offences.is_banned(LIAR, 0.0) is is_cut and not offences.is_banned(HONEST, 0.0)


def test_points_are_forgiven_with_time() -> None:
    offences = PeerScores(RATES)
    for second in range(1_000):
        assert not offences.note(LIAR, FORGIVEN_A_SECOND, float(second))
    seconds = (POINTS_MAX // WRONG_POINTS) * WRONG_POINTS // FORGIVEN_A_SECOND
    assert not offences.note(LIAR, POINTS_MAX - 1, 1_000.0 + seconds)


def test_a_ban_ends_and_begins_anew() -> None:
    offences = PeerScores(RATES)
    assert offences.note(LIAR, POINTS_MAX, 0.0)
    assert not offences.note(LIAR, POINTS_MAX, 1.0), "it is cut off already"
    assert offences.is_banned(LIAR, BAN_SECONDS - 0.01) and not offences.is_banned(LIAR, BAN_SECONDS)


@pytest.mark.parametrize("kind", sorted(RATES))
def test_ten_times_the_rate_is_cut_off_and_the_rate_is_not(kind: int) -> None:
    offences = PeerScores(RATES)
    for peer, times in ((LIAR, 10), (HONEST, 1)):
        step = 1 / (RATES[kind].frames_a_second * times)
        read, cut_at = 0, None
        for number in range(100 * times * RATES[kind].frames_a_second):
            now = number * step
            if offences.is_banned(peer, now):
                continue
            if offences.allows(peer, kind, now):
                read += 1
            elif offences.note(peer, OVER_RATE_POINTS, now) and cut_at is None:
                cut_at = now
        assert (cut_at is not None) is (peer is LIAR), (peer, cut_at)
        assert read <= 100 * RATES[kind].frames_a_second + RATES[kind].burst_frames


def test_each_ban_is_twice_as_long_until_he_has_behaved() -> None:
    offences, bans = PeerScores(RATES), []
    for _ in range(7):
        assert offences.note(LIAR, POINTS_MAX, sum(bans))
        bans.append(offences.get_ban_seconds(LIAR))
    assert bans == [10, 20, 40, 80, 160, BAN_SECONDS_MAX, BAN_SECONDS_MAX]
    assert offences.note(LIAR, POINTS_MAX, sum(bans) + BAN_SECONDS_MAX)
    assert offences.get_ban_seconds(LIAR) == BAN_SECONDS


def test_a_liar_is_suspect_before_his_ban_and_after_it() -> None:
    offences = PeerScores(RATES)
    offences.note(HONEST, SUSPECT_POINTS - 1, 0.0)
    offences.note(LIAR, SUSPECT_POINTS, 0.0)
    assert offences.list_suspects(0.0) == {LIAR}
    offences.note(LIAR, POINTS_MAX, 0.0)
    assert offences.list_suspects(0.0) == offences.list_suspects(BAN_SECONDS + 30) == {LIAR}
    assert not offences.list_suspects(BAN_SECONDS + 31)
    assert offences.note(LIAR, 2 * WRONG_POINTS, BAN_SECONDS), "the next ban comes sooner"
