"""What the commands of `coopd books` know ahead of the files: from options, a file, or the founded co-op."""

from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

from cyclopts import Parameter

if TYPE_CHECKING:
    from node.moving.old_books import Given

Names = Annotated[tuple[str, ...], Parameter(negative=())]


@Parameter(name="*")
@dataclass(frozen=True)
class GivenOptions:
    """Options of every command that reads a folder.

    Args:
        cut_over: Last day of the old books; without it, the one in answers.toml or in the files.
        currency: Such as KES; without it, that of the co-op. So for the options below.
        decimals: Digits of the currency after the point.
        share_price: As in 500.00.
        savings: Name of a savings product; repeat it for each.
        loans: Name of a loan product; repeat it for each.
        funds: Name of a fund; repeat it for each.
        given: JSON file that says all of this, to read without a node.
    """

    cut_over: str | None = None
    currency: str | None = None
    decimals: int | None = None
    share_price: str | None = None
    savings: Names = ()
    loans: Names = ()
    funds: Names = ()
    given: Path | None = None


def find_given(folder: Path, options: GivenOptions) -> "Given":
    """Return what is known ahead of the files of a folder.

    Raises:
        Failure: something is said nowhere.
    """
    raise NotImplementedError
