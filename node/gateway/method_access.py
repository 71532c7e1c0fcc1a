"""The declaration of who may call an RPC method. The package `permissions` evaluates it.

*Source*: docs/concepts/privacy.md.
"""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from enum import Enum
from typing import Any, Final, NamedTuple

from node.gateway.redaction import Parties
from node.gateway.service import Call
from protocol.types import Address
from protocol.vm.view import View

ANY_OFFICE: Final = "*"
"""In a list of offices: whoever holds one, also one that the co-op has defined itself."""


class Log(Enum):
    """When an officer's call goes into the access log. The entry lists the members in its params."""

    NEVER = "never"
    """It shows no member's file, or calls `office_reads.log_reading` itself."""
    VIEW = "view"
    """Unless the officer has just made the same call: an open screen repeats its calls after each block."""
    ALWAYS = "always"
    """A search or an export."""
    NAMES = "names"
    """A look-up of names. Every screen makes these, so `office_reads.log_names` logs them in batches."""


class PublicCase(NamedTuple):
    """Params with which a method shows nothing private."""

    text: str
    matches: Callable[[Any], bool]


class Audience(NamedTuple):
    """A group of accounts, each of which may call a method with any params."""

    text: str
    includes: Callable[[View, Address], bool]


class Owner(NamedTuple):
    """The param that names a record, and the test of whether that record is an account's own."""

    text: str
    param: str
    owns: Callable[[Call, Address, Any], bool]


class Need(NamedTuple):
    """What a call asks of an engagement, and whose rows it gets.

    Args:
        days: first and last, as ISO dates; None for what is of no day.
    """

    scope: int
    days: tuple[str, str] | None
    whose: Iterable[Address] = ()


class AuditRule(NamedTuple):
    """How an auditor's engagement opens a method.

    Args:
        text: what the engagement must cover.
        is_repeated: an open screen repeats the call after each block, so it is logged only once in a while.
        is_statement: the answer is a page of a statement, which must tell nothing of later days.
        list_members: finds the members for the log in the answer, where the params do not name them.
    """

    text: str
    find_need: Callable[[Call, Parties, Any], Need]
    is_repeated: bool = False
    is_statement: bool = False
    list_members: Callable[[Any], Iterable[int]] | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class Access:
    """Who may call a method besides a program with the gateway token. Any one ground is enough.

    Args:
        by_topic: the param `topic` decides, as `callers.check_topic` says.
        names_officer: an office counts only if the param `officer` is the caller's account.
        shows_work: an owner who is an officer on duty calls by that office, and is also shown the records of
            other members that are their work. For any other owner, `callers.find_viewer` is not None.
        list_shown: finds the members for the log in an officer's answer, where the params do not name them.
        if_books_public: it shows nothing but the ledger, so anyone may call it if the books are public.
        small_groups: finds what to withhold from a public total, as `small_groups.py` says.
    """

    is_public: bool = False
    public_case: PublicCase | None = None
    by_topic: bool = False
    audience: Audience | None = None
    owner: Owner | None = None
    offices: tuple[str, ...] = ()
    names_officer: bool = False
    shows_work: bool = False
    log: Log = Log.VIEW
    list_shown: Callable[[Any], Iterable[int | None]] | None = None
    auditor: AuditRule | None = None
    if_books_public: bool = False
    small_groups: Callable[[View, Any, dict[str, Any]], dict[str, Any] | None] | None = None

    @property
    def is_sensitive(self) -> bool:
        """Return whether an officer is shown a member's file, or anything that is not in the ledger."""
        return self.log is not Log.NEVER or not self.if_books_public

    def describe(self) -> str:
        """Say who may call, for the reference."""
        if self.is_public:
            return "anyone; only officers and auditors see small groups" if self.small_groups else "anyone"
        return "; ".join(self._list_callers())

    def _list_callers(self) -> Iterator[str]:
        if self.by_topic:
            yield "anyone, for a public topic; an account, for its own topic"
        yield from (ground.text for ground in (self.public_case, self.audience, self.owner) if ground)
        if self.shows_work:
            yield "for other people's records, that account only as an officer on duty"
        if self.offices:
            listed = ", ".join(f"`{office}`" for office in self.offices)
            officer = "any officer" if ANY_OFFICE in self.offices else f"an officer ({listed})"
            yield officer + (" who is named as `officer`" if self.names_officer else "")
        if self.auditor:
            yield f"an auditor whose engagement covers {self.auditor.text}"
        yield "the token"
        if self.if_books_public:
            yield "anyone, if the books are public"
