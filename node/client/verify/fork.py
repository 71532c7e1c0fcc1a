"""The failure that every command may meet: proof that the chain has forked."""

from typing import TYPE_CHECKING

from node.common.failure import Failure
from node.common.i18n.message import Message, _

if TYPE_CHECKING:
    from protocol.chain.evidence import Evidence


class Fork(Failure):
    """Two certified blocks contradict each other.

    Attributes:
        evidence: The proof against each validator whose signature is in both certificates.
    """

    def __init__(self, why: Message, evidence: "tuple[Evidence, ...]") -> None:
        super().__init__(
            _("The chain has forked: do not trust this node, and keep both proofs."),
            why,
            _("show this to the other members and operators; make no payments until it is resolved"),
            "member.fork",
        )
        self.evidence = evidence
