"""The failure that every command may meet: proof that the chain has forked."""

from typing import TYPE_CHECKING

from node.common.failure import Failure
from node.common.i18n.message import Bilingual

if TYPE_CHECKING:
    from protocol.chain.evidence import Evidence


class Fork(Failure):
    """Two final headers contradict each other.

    Args:
        evidence: against everybody of whom the two certificates alone show that they signed both.
    """

    def __init__(self, why: Bilingual, evidence: "tuple[Evidence, ...]") -> None:
        super().__init__(
            Bilingual(
                "The chain has forked: do not trust this node, and keep both proofs.",
                "账本出现分叉：不要相信这个节点，请保留两份证明。",
            ),
            why,
            Bilingual(
                "show this to the other members and operators; make no payments until it is resolved",
                "请告知其他社员和运营方；查清之前不要付款",
            ),
            "member.fork",
        )
        self.evidence = evidence
