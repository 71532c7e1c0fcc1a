"""The calls with which a credit committee decides on a loan, and the hash of a reason."""

from node.common.failure import Exit, Failure
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NOTHING_SIGNED
from protocol import crypto
from protocol.codec import Value
from protocol.contracts.lending import decisions, write_off


def hash_reason(reason: str) -> bytes:
    """Return the SHA-256 of a reason's UTF-8 text, without the white space around it.

    Raises:
        Failure: loan.no_reason.
    """
    if not reason.strip():
        raise Failure(
            NOTHING_SIGNED,
            _("the reason is empty."),
            _("say in a sentence why you decide so"),
            "loan.no_reason",
            Exit.USAGE,
        )
    return crypto.sha256(reason.strip().encode())


def make_decision(loan: int, *, approve: bool, reason: str = "") -> tuple[Value, ...]:
    """Return the calls that approve or reject an application, after recording a reason if there is one."""
    decision = (decisions.approve if approve else decisions.reject).instruction(loan)
    return (decisions.give_reason.instruction(loan, hash_reason(reason)), decision) if reason else (decision,)


def make_write_off(loan: int, reason: str) -> Value:
    """Return the call that writes a loan off early."""
    return write_off.write_off.instruction(loan, hash_reason(reason))
