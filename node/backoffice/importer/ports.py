"""What making and loading need from their caller: a chain to ask, a registrar, and where progress goes."""

from collections.abc import Callable
from dataclasses import dataclass
from enum import StrEnum
from typing import Any, Protocol, TypeAlias

from node.wallet.kyc_vault import Vault
from protocol.addresses import choose_hrp, format_address
from protocol.chain.genesis import Genesis
from protocol.crypto import SecretKey
from protocol.types import Address, Height
from protocol.vm.view import MemoryState


class Chain(Protocol):
    """A running chain, as its operator reads it."""

    @property
    def genesis(self) -> Genesis:
        """Return the founding document."""

    def call(self, method: str, **params: Any) -> Any:
        """Call an RPC method.

        Raises:
            OperationError: with the slug of the refusal, or `rpc.unreachable`.
        """

    def read_clock(self) -> int:
        """Return the time from which a transaction's life counts, Unix seconds."""

    def copy_state(self) -> tuple[Height, MemoryState]:
        """Return the newest height, and a copy of the state after it."""


def name_address(chain: Chain, address: Address) -> str:
    """Write an address as the methods of a chain take it."""
    return format_address(address, choose_hrp(chain.genesis.is_dev))


@dataclass(frozen=True, slots=True)
class Registrar:
    """Who brings the books: the vault gets the register, and the key signs the parts."""

    address: Address
    secret: SecretKey
    vault: Vault


class Step(StrEnum):
    """What is being counted."""

    MEMBERS = "members"
    REGISTER = "register"
    TRIAL = "trial"
    PARTS = "parts"
    DIRECTORY = "directory"


Progress: TypeAlias = Callable[[Step, int, int], None]
"""Is told the step, how much of it is done, and of how much."""


def ignore_progress(step: Step, done: int, total: int) -> None:
    """Show nothing."""
