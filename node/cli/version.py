"""The option `--version` of both programs."""

import sys

from node.common.config import VERSION


def report_version() -> str:
    """Return the version, and print the commit on standard error, since scripts read standard output."""
    from node.common.commit import find_commit

    print("commit", find_commit() or "unknown", file=sys.stderr)
    return VERSION
