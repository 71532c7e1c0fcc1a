"""Kinds that tell the shell what a number means, and annotations for values that most modules have."""

from dataclasses import dataclass, field
from typing import Annotated, Final, TypeAlias

from protocol import codec, crypto
from protocol.errors import Code
from protocol.money import split_by_largest_remainder
from protocol.params import AMOUNT_MAX
from protocol.types import Address
from protocol.vm.context import fail
from protocol.vm.kinds import AMOUNT, POSITIVE, Data, Integer, Text

WHOLE_BP: Final = 10_000
PPM: Final = 1_000_000


@dataclass(frozen=True, slots=True)
class Money(Integer):
    """An amount in minor units that knows its currency: `Annotated[int, Money(of="campaign", low=1)]`.

    Args:
        of: the argument or field beside it that is an asset, or the `Number` of an object. In a result, or
            where no field has that name, the argument of the method or query.
        asset: the field of that object which is the asset; empty: the one that its `Object` names.
    """

    name: str = field(default="", init=False)
    low: int = field(default=0, kw_only=True)
    high: int = field(default=AMOUNT_MAX, kw_only=True)
    of: str = field(default="asset", kw_only=True)
    asset: str = field(default="", kw_only=True)

    def __post_init__(self) -> None:
        object.__setattr__(self, "name", POSITIVE.name if self.low else AMOUNT.name)


@dataclass(frozen=True, slots=True)
class Number(Integer):
    """The number of an object: `Number("campaign")`. People type and read the title of that `Object`."""

    low: int = 1
    high: int = (1 << 32) - 1


Title: TypeAlias = Annotated[str, Text("title", 80)]
Day: TypeAlias = Annotated[int, Integer("day", 0, (1 << 32) - 1), "of the co-op, since 1970-01-01"]
Days: TypeAlias = Annotated[int, Integer("days", 0, 3_660)]
BasisPoints: TypeAlias = Annotated[int, Integer("basis points", 0, WHOLE_BP)]
Rate: TypeAlias = Annotated[int, Integer("ppm", 0, PPM), "millionths a year"]
JobId: TypeAlias = Annotated[int, Integer("job", 0, (1 << 48) - 1), "0: none"]
Mandate: TypeAlias = Annotated[int, Integer("grant", 0, (1 << 48) - 1), "0: none"]
SECRET: Final = Text("secret", 64)
Secret: TypeAlias = Annotated[str, SECRET]
Seal: TypeAlias = Annotated[bytes, Data("seal", 32, 32)]
"""`ctx.digest(signer, secret)`. People type the `Secret`, and their own device makes the seal of it."""


def compute_seal(signer: Address, secret: str) -> bytes:
    """Compute the value of a `Seal`."""
    return crypto.sha256(codec.encode((signer, secret)))


def split(total: int, weights: tuple[int, ...]) -> tuple[int, ...]:
    """Split a total over weights by largest remainder, ties to the earlier one; the parts sum to it."""
    if total < 0 or any(weight < 0 for weight in weights):
        fail(Code.TYPE, "module.split")
    return split_by_largest_remainder(total, weights)
