"""The error that ends a request of a person or program: what happened, why, what to do, and an exit code."""

from enum import IntEnum
from typing import TYPE_CHECKING, Any, Final

from node.common.errors import OperationError
from node.common.i18n.message import Message, _, verbatim
from node.common.i18n.shared_messages import SENTENCE_ABOUT
from node.common.i18n.translation import detail_of
from node.common.parsing import BadInput
from protocol.errors import Rejected

if TYPE_CHECKING:
    from node.common.error_catalog import Entry

UNREACHABLE_SLUGS: Final = frozenset({"rpc.unreachable", "ipc.unreachable", "node.not_ready"})
DEBUG: Final = "COOPD_DEBUG"
"""With this in the environment, a fault of the program shows its traceback."""


class Exit(IntEnum):
    """Exit codes of every command."""

    OK = 0
    REFUSED = 1
    USAGE = 2
    UNREACHABLE = 3
    UNKNOWN = 4
    MORE_SIGNATURES = 5
    QUESTIONS = 6


class Failure(Exception):
    """An error that a person can act on.

    Attributes:
        what: What happened.
        why: The cause, with its values.
        do: What to do about it.
        label: The number and the name of the error, as in `E1210 ledger.funds`.
        slug: The name of the error, such as `ledger.funds`, which never changes.
        exit_code: The exit code with which a command ends after it.
        is_applied_unknown: Whether a transaction may have taken effect all the same.
        is_final: The gateway has shown that the submitted transaction was never executed and never will be.
        if_first: The plain refusal that this is for a caller who has never sent the transaction before.
    """

    def __init__(
        self,
        what: Message,
        why: Message,
        do: Message,
        label: str,
        exit_code: Exit = Exit.REFUSED,
        *,
        is_applied_unknown: bool = False,
    ) -> None:
        super().__init__(what)
        self.what = what
        self.why = why
        self.do = do
        self.label = label
        self.slug = slug_of(self)
        self.exit_code = exit_code
        self.is_applied_unknown = is_applied_unknown
        self.is_final = False
        self.if_first: Failure | None = None


def mark_unknown(failure: Failure) -> None:
    """Record that a transaction may have taken effect, whatever a failure says."""
    failure.is_applied_unknown, failure.exit_code, failure.if_first = True, Exit.UNKNOWN, None


def slug_of(failure: Failure) -> str:
    """Return the name of a failure, without its number."""
    return failure.label.rpartition(" ")[2]


def failure_of_error(error: OperationError) -> Failure:
    """Return the failure for something that our machine could not do."""
    from node.common.error_catalog import label_of

    code = Exit.UNREACHABLE if error.slug in UNREACHABLE_SLUGS else Exit.REFUSED
    if isinstance(error, BadInput):
        code = Exit.USAGE
    return Failure(error.what, error.why, error.do, label_of(error.slug), code)


def failure_of_rejection(rejected: Rejected, language: str) -> Failure:
    """Return the failure for data that was refused on this side."""
    from node.common.error_catalog import by_code

    return failure_of_entry(by_code(rejected.code), language, {"detail": detail_of(rejected)})


def failure_of_entry(entry: "Entry", language: str, params: dict[str, object]) -> Failure:
    """Return the failure for an entry of the catalogue."""
    from node.common.error_catalog import fill

    text = fill(entry, language, params)
    return Failure(
        verbatim(text.what), verbatim(text.why), verbatim(text.fix), f"E{entry.number} {entry.slug}"
    )


def failure_of_rpc(error: dict[str, Any], language: str) -> Failure:
    """Return the failure for an error object of JSON-RPC."""
    from node.common.error_catalog import Outcome, by_slug, fill

    data = error.get("data") or {}
    slug = str(data.get("slug", "rpc.internal"))
    code = Exit.REFUSED
    if slug in UNREACHABLE_SLUGS:
        code = Exit.UNREACHABLE
    elif slug == "tx.needs_signatures":
        code = Exit.MORE_SIGNATURES
    entry = by_slug(slug)
    text = fill(entry, language, dict(data.get("params") or {}))
    what, why = verbatim(error.get("message") or text.what), verbatim(data.get("why") or text.why)
    label = f"E{error.get('code', entry.number)} {slug}"
    failure = Failure(what, why, verbatim(data.get("fix") or text.fix), label, code)
    if data.get("outcome") == Outcome.UNKNOWN.value:
        mark_unknown(failure)
        if data.get("relayed") is False:
            failure.if_first = Failure(what, why, verbatim(text.fix), label, code)
    else:
        failure.is_final = "relayed" in data  # Earlier releases say `not_applied` without knowing it.
    return failure


def failure_of_bug(bug: Exception) -> Failure:
    """Return the failure for an exception that nothing expects."""
    return Failure(
        _("An internal error occurred."),
        SENTENCE_ABOUT(subject=type(bug).__name__, text=str(bug)[:300]),
        _("run the command again with {debug}=1 in the environment and report what it prints", debug=DEBUG),
        "cli.bug",
        is_applied_unknown=True,
    )
