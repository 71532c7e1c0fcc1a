"""Stories of kitties: every method succeeds in one, and every error appears in one."""

from coop_kitty import first as kitty
from coop_kitty.words import Error
from node.plugins.kit import CNY, Coop, expect, story


@story
def wedding(coop: Coop) -> None:
    """Bo gives 20.00 for Ana's wedding, and Ana gets it."""
    ana, bo = coop.members("ana", "bo")
    with coop.refuses(Error.NO_KITTY):
        coop.call(bo, kitty.give, bo, 1, 2_000)
    number = coop.call(bo, kitty.start, "wedding", ana, CNY)
    coop.call(bo, kitty.give, bo, number, 2_000)
    coop.call(bo, kitty.hand_over, number)
    expect((coop.gained(ana), coop.gained(bo)), (2_000, -2_000))


STORIES = (wedding,)
