"""The options that all commands of a reader share."""

from dataclasses import dataclass
from pathlib import Path
from typing import Annotated

from cyclopts import Parameter


@Parameter(name="*")
@dataclass(frozen=True)
class ReaderOptions:
    """Options of the commands that a reader types; they need no node on this machine.

    Args:
        wallet: Directory of your keys and node address, as used by `coop`. Default: COOP_HOME.
        key: Name of the key to sign with.
    """

    wallet: Path | None = None
    key: Annotated[str | None, Parameter(name="--as")] = None
