"""Two rules of every list and total: members have other numbers each year, and few are not counted aloud.

*Source*: docs/concepts/privacy.md.
"""

import hmac
import secrets
from collections.abc import Iterable, Mapping
from contextlib import suppress
from pathlib import Path
from typing import Final, TypeVar

from node.common.errors import OperationError, disk_errors
from node.common.files import write_new
from node.common.i18n.message import _

K = TypeVar("K")

GROUP_MEMBERS_MIN: Final = 5
"""Of fewer members no total is told."""
FEWER: Final = _("fewer than 5")
"""What stands in the place of such a total."""

YEAR_NUMBERS: Final = 10**6
"""Six digits: as many as a chain can be founded for."""
YEAR_SECRET_BYTES: Final = 32
_SECRETS_FOLDER: Final = "year-secrets"


def is_few(members: int) -> bool:
    """Return whether a total of so many members must not be told; one of nobody tells nothing."""
    return 0 < members < GROUP_MEMBERS_MIN


def list_hidden(members: Mapping[K, int]) -> set[K]:
    """List the rows of a table that must not be told, when the sum of all rows is.

    These are the rows of few members. The sum less the rest would tell them, so the smallest other row is
    hidden with them.

    Args:
        members: how many are behind each row.
    """
    hidden = {row for row, count in members.items() if is_few(count)}
    others = [row for row, count in members.items() if count >= GROUP_MEMBERS_MIN]
    if hidden and others:
        hidden.add(min(others, key=members.__getitem__))
    return hidden


def compute_year_numbers(secret: bytes, members: Iterable[int]) -> dict[int, str]:
    """Compute the six digits by which each member is called in the lists of a year.

    Args:
        members: all that there are, not only those of a list: who came first keeps a number that two draw.
    """
    numbers: dict[int, str] = {}
    after: dict[int, int] = {}  # of a number that is taken: where to look next
    for member in sorted(set(members)):
        assert len(after) < YEAR_NUMBERS, "no chain has more members"
        digest = hmac.digest(secret, member.to_bytes(4, "big"), "sha256")
        number, passed = int.from_bytes(digest, "big") % YEAR_NUMBERS, []
        while number in after:
            passed.append(number)
            number = after[number]
        after.update(dict.fromkeys([*passed, number], (number + 1) % YEAR_NUMBERS))
        numbers[member] = f"{number:06}"
    return numbers


def find_year_secret(home: Path, year: int) -> Path:
    """Return the file in a node's folder that has the secret of a year."""
    return home / _SECRETS_FOLDER / f"{year}.secret"


def load_year_secret(home: Path, year: int) -> bytes:
    """Return the secret of a year from a node's folder; one is drawn when there is none.

    Raises:
        OperationError: privacy.disk, privacy.secret.
    """
    path = find_year_secret(home, year)
    with disk_errors("privacy.disk", _("read the secret for the annual pseudonyms")):
        if not path.exists():
            path.parent.mkdir(mode=0o700, exist_ok=True)
            with suppress(FileExistsError):
                write_new(path, secrets.token_bytes(YEAR_SECRET_BYTES))
        secret = path.read_bytes()
    if len(secret) != YEAR_SECRET_BYTES:
        raise OperationError(
            "privacy.secret",
            _("The annual pseudonyms for {year} are not available.", year=year),
            _("{path} was destroyed or damaged.", path=path),
            _("copy it from another node, or delete it, which gives all members new pseudonyms"),
        )
    return secret
