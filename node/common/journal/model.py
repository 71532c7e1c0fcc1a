"""The data model of an export: accounts, assets, days, and postings.

An export names its accounts by address, class and sub, dates by the co-op's calendar, and amounts in whole
units of the asset with its decimals.
"""

import datetime
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from functools import lru_cache
from typing import Final

from node.common.i18n.message import Translator
from node.common.journal.postings import Posting, format_day
from protocol.addresses import format_address
from protocol.contracts.ledger.accounts import AccountName
from protocol.money import SECONDS_PER_DAY, compute_day
from protocol.types import Address

_format_address: Final = lru_cache(4_096)(format_address)
"""The checksum costs more than the rest of a row, and the same owners come again and again."""


IN_ENGLISH: Final = Translator("en")


@dataclass(frozen=True, slots=True)
class Days:
    """Days of the co-op's calendar, counted from 1970-01-01, both ends included; None leaves an end open."""

    first: int | None = None
    last: int | None = None

    @classmethod
    def between(cls, first: datetime.date | None, last: datetime.date | None) -> "Days":
        """Return the days between two dates; no books begin before 1970."""
        zero = datetime.date(1970, 1, 1)
        return cls(*[None if date is None else max(0, (date - zero).days) for date in (first, last)])


ALL_DAYS: Final = Days()


@dataclass(frozen=True, slots=True)
class Asset:
    """How amounts of an asset are written."""

    symbol: str
    decimals: int


@dataclass(frozen=True, slots=True)
class ExportContext:
    """Where an export comes from.

    Args:
        name: of the chain.
        hrp: human part of its addresses.
        height: of the state that the balances at the end are of.
        time: of that block, in seconds.
        name_of: what the reader calls an owner; nothing for one that goes by its address.
    """

    name: str
    hrp: str
    utc_offset_seconds: int
    assets: Mapping[int, Asset]
    height: int
    time: int
    genesis_hash: bytes = b""
    tr: Translator = IN_ENGLISH
    name_of: Callable[[Address], str | None] | None = None

    def asset(self, number: int) -> Asset:
        """Return how an asset is written; one that is not known by its number, in minor units."""
        return self.assets.get(number) or Asset(f"ASSET{number}", 0)

    def day(self, time: int) -> str:
        """Return the co-op's calendar day of a time."""
        return format_day(compute_day(time, self.utc_offset_seconds))

    def value_date(self, posting: Posting) -> str:
        """Write the day from which a posting counts."""
        return format_day(posting.value_day) if posting.value_day else self.day(posting.time)

    def clock(self, time: int) -> str:
        """Return the co-op's time of day."""
        seconds = (time + self.utc_offset_seconds) % SECONDS_PER_DAY
        return f"{seconds // 3600:02d}:{seconds // 60 % 60:02d}:{seconds % 60:02d}"

    def timestamp(self, time: int) -> str:
        """Write a time with the co-op's zone: 2026-07-31T09:00:00+08:00."""
        zone = datetime.timezone(datetime.timedelta(minutes=self.utc_offset_seconds // 60))
        return datetime.datetime.fromtimestamp(time, zone).isoformat()

    def begin_of(self, day: int) -> int:
        """Return the first second of a calendar day."""
        return day * SECONDS_PER_DAY - self.utc_offset_seconds

    def split(
        self, days: Days, postings: Iterable[Posting]
    ) -> tuple[list[Posting], list[Posting], list[Posting]]:
        """Return the postings before some days, in them, and after them."""
        before, inside, after = list[Posting](), list[Posting](), list[Posting]()
        for posting in postings:
            if days.first is not None and posting.time < self.begin_of(days.first):
                before.append(posting)
            elif days.last is not None and posting.time >= self.begin_of(days.last + 1):
                after.append(posting)
            else:
                inside.append(posting)
        return before, inside, after

    def find_period(self, days: Days, postings: Sequence[Posting]) -> tuple[int, int]:
        """Return the first and the last second of a statement; nothing is known beyond the block's time."""
        end = self.time if days.last is None else min(self.time, self.begin_of(days.last + 1) - 1)
        first = days.first
        if first is None:
            first = compute_day(postings[0].time if postings else end, self.utc_offset_seconds)
        return min(self.begin_of(first), end), end

    def owner(self, address: Address) -> str:
        """Write an owner by name, else by address."""
        name = None if self.name_of is None else self.name_of(address)
        return name or _format_address(address, self.hrp)

    def account(self, account: bytes) -> str:
        """Write an account: address/class/sub."""
        name = AccountName.from_key(account)
        return f"{_format_address(name.owner, self.hrp)}/{name.class_}/{name.sub}"


@dataclass(frozen=True, slots=True)
class AccountExport:
    """One account's postings of a stretch of days.

    Args:
        opening: balance before the first posting.
    """

    account: bytes
    opening: int
    postings: Sequence[Posting]
    days: Days = ALL_DAYS

    @property
    def closing(self) -> int:
        """Return the balance after the last posting."""
        return self.postings[-1].balance if self.postings else self.opening


def format_amount(minor: int, decimals: int, *, is_grouped: bool = False) -> str:
    """Write minor units as `-1234.50`, or grouped as `-1,234.50`."""
    whole, part = divmod(abs(minor), 10**decimals)
    text = f"{whole:,}" if is_grouped else str(whole)
    return ("-" if minor < 0 else "") + (f"{text}.{part:0{decimals}d}" if decimals else text)


def format_ref(ref: bytes) -> str:
    """Write a reference as text where it is printable ASCII, else as hex."""
    is_text = all(0x20 <= octet < 0x7F for octet in ref)
    return ref.decode("ascii") if is_text else "0x" + ref.hex()
