"""The scenarios of a local cluster: `plain` for technical tests, `village` for the demo co-op."""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Final

from node.common.i18n.message import Message, _, join_messages
from node.devtools.localnet import demo_coop, demo_genesis
from protocol.chain.genesis import Genesis
from protocol.codec import Value
from protocol.contracts.policies import compute_address
from protocol.types import Address


@dataclass(frozen=True, slots=True)
class Scenario:
    """A demo co-operative, and which of its public keys lie in the folder of the cluster.

    Args:
        make_genesis: called as `founding.make_genesis` is, without a name.
        wallets: names whose keys and addresses are in the member folder.
        contacts: names of further addresses there.
        board: names of the keys that decide as the council, and how many of them it takes.
        people: says on the screen who is there.
    """

    make_genesis: Callable[..., Genesis]
    wallets: tuple[str, ...]
    contacts: tuple[str, ...]
    board: tuple[str, ...]
    board_policy: Callable[[], Value]
    board_threshold: int
    people: Message

    def addresses(self) -> dict[str, Address]:
        """Return the address of everybody who has a name."""
        found = {name: demo_genesis.demo_address(name) for name in (*self.wallets, *self.contacts)}
        return {**found, "board": compute_address(self.board_policy())}


SCENARIOS: Final = {
    "plain": Scenario(
        demo_genesis.make_genesis,
        (*demo_genesis.MEMBERS, demo_genesis.CASHIER),
        (),
        demo_genesis.BOARD,
        demo_genesis.board_policy,
        demo_genesis.BOARD_THRESHOLD,
        _("ada, bo, cy, and the teller till"),
    ),
    "village": Scenario(
        demo_coop.make_village,
        (*demo_coop.NAMES[: demo_coop.MEMBERS_ON_DISK], *demo_coop.STAFF, *demo_coop.NEWCOMERS),
        demo_coop.NAMES[demo_coop.MEMBERS_ON_DISK :],
        demo_coop.BOARD,
        demo_coop.board_policy,
        demo_coop.BOARD_THRESHOLD,
        _(
            "fifty, including ada, bo, cy; the board {board}; the tellers till and desk",
            board=join_messages(demo_coop.BOARD),
        ),
    ),
}
PLAIN: Final = "plain"
