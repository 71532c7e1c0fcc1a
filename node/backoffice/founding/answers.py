"""Turn a founder's answers into the tables of founding.toml."""

import re
import unicodedata
from dataclasses import dataclass, field
from datetime import datetime, timedelta, timezone
from typing import Any, Final

from protocol.params import CHAIN_NAME_BYTES_MAX

_KIND_WORDS: Final = frozenset(
    ["sacco", "coop", "co", "op", "cooperative", "society", "ltd", "limited", "the", "of", "and"]
)


@dataclass(frozen=True, slots=True)
class Answers:
    """What is asked about every co-op.

    Args:
        price: of a share, as typed.
        ahead: of UTC, the co-op's calendar.
        chain: its short name.
        limits: on officers, by name; those left out are the usual ones.
        domain: of passkeys, or empty.
    """

    name: str
    kind: str
    symbol: str
    decimals: int
    zone: str
    ahead: timedelta
    price: str
    chain: str
    limits: dict[str, str] = field(default_factory=dict)
    domain: str = ""

    def to_table(self, now: datetime) -> dict[str, Any]:
        """Return them as `format_founding` takes them; the chain begins in this minute."""
        return {
            "kind": self.kind,
            "name": self.name,
            "chain": self.chain,
            "begins": now.astimezone(timezone(self.ahead)).replace(second=0, microsecond=0),
            "currency": {"symbol": self.symbol, "decimals": self.decimals},
            "shares": {"price": self.price},
            "limits": self.limits,
            "calendar": {"zone": self.zone},
            "web": {"domain": self.domain},
        }


def suggest_chain(name: str, kind: str) -> str:
    """Return a name for the chain, made of that of the co-op."""
    plain = unicodedata.normalize("NFKD", name).encode("ascii", "ignore").decode().lower()
    words = [word for word in re.findall("[a-z0-9]+", plain) if word not in _KIND_WORDS] or [kind]
    return "-".join(words)[: CHAIN_NAME_BYTES_MAX - 2].strip("-") + "-1"
