"""Let background tasks sleep until there may be work, such as after a block, in place of polling."""

import trio


class Wakeup:
    """Wakes all who wait. Take the event before looking for work, so that what comes meanwhile is not missed.

    while True:
        woken = wakeup.expect()
        await look()
        await woken.wait()
    """

    def __init__(self) -> None:
        self._next = trio.Event()

    def expect(self) -> trio.Event:
        """Return the event that the next `wake` sets."""
        return self._next

    def wake(self) -> None:
        """Wake them; from the thread of the event loop."""
        self._next.set()
        self._next = trio.Event()
