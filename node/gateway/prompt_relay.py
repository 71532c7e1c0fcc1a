"""Members' requests for a payment prompt, which wait in a gateway's memory for a connector."""

from dataclasses import dataclass, field
from typing import Final

from node.backoffice.connectors.work import PromptWork
from node.common.rpc_errors import RpcFailure

PROMPT_PAUSE_SECONDS: Final = 120
"""Between two prompts of one member."""
PRESENT_SECONDS: Final = 60
"""A connector that has not asked for prompts for so long counts as absent, and an older prompt is dropped."""


@dataclass(slots=True)
class PromptRelay:
    """When the connector of each linked account last asked, and each member's newest request."""

    seen_at: dict[int, int] = field(default_factory=dict)
    asked_at: dict[int, int] = field(default_factory=dict)
    waiting: dict[int, tuple[int, PromptWork]] = field(default_factory=dict)

    def find_account(self, now: int) -> int:
        """Return the first linked account whose connector sends prompts.

        Raises:
            RpcFailure: prompt.no_connector.
        """
        present = [account for account, seen in self.seen_at.items() if now - seen <= PRESENT_SECONDS]
        if not present:
            raise RpcFailure("prompt.no_connector")
        return min(present)

    def add(self, account: int, member: int, prompt: PromptWork, now: int) -> None:
        """Keep a member's request.

        Raises:
            RpcFailure: prompt.too_soon.
        """
        seconds = self.asked_at.get(member, 0) + PROMPT_PAUSE_SECONDS - now
        if seconds > 0:
            raise RpcFailure("prompt.too_soon", seconds=seconds)
        self.asked_at[member], self.waiting[member] = now, (account, prompt)

    def take(self, account: int, now: int) -> list[PromptWork]:
        """Hand out the requests for an account. Each is handed out once, so no phone is prompted twice."""
        self.seen_at[account] = now
        members = [member for member, (wanted, _) in self.waiting.items() if wanted == account]
        taken = [(self.asked_at[member], self.waiting.pop(member)[1]) for member in members]
        return [prompt for asked, prompt in taken if now - asked <= PRESENT_SECONDS]
