"""The option `--version` of both programs."""

import sys
from typing import Annotated, Any

from cyclopts import App, Parameter

from node.common.config import VERSION


class VersionedApp(App):
    """Prints the commit on standard error, because scripts take all of standard output as the number."""

    def version_print(self, console: Annotated[Any, Parameter(parse=False)] = None) -> None:
        """Print the version and the commit."""
        from node.common.commit import find_commit

        print(VERSION, flush=True)
        print("commit", find_commit() or "unknown", file=sys.stderr)
