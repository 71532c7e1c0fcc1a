"""A wake-up reaches all who expected it, also those who were busy, and nobody who comes later."""

from node.daemon.wakeup import Wakeup


def test_it_reaches_those_who_expected_it() -> None:
    wakeup = Wakeup()
    first, second = wakeup.expect(), wakeup.expect()
    assert not first.is_set()
    wakeup.wake()
    assert [one.is_set() for one in (first, second, wakeup.expect())] == [True, True, False]
