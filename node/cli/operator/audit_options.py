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
        wallet: Folder of your keys and your node's address, as `coop` has it; COOP_HOME without it.
        key: Name of the key to act with.
    """

    wallet: Path | None = None
    key: Annotated[str | None, Parameter(name="--as")] = None
