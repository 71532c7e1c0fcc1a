"""Watch the co-op's own work that has stalled. It is read from the state, so a warning outlasts a restart."""

from node.backoffice.jobs.failed_proposals import FailedProposal, list_failed_proposals
from node.backoffice.jobs.stalled import NAMED_MAX, Stalled, list_stalled_items, list_stalled_jobs, say_rest
from node.common.i18n.daemon_texts import PROPOSAL_FAILED, WORK_STALLED
from node.store.store import Store
from protocol.builtins import REGISTRY
from protocol.contracts.registry.upgrades import get_versions
from protocol.contracts.sched import HISTORY
from protocol.vm.view import View


class StalledWork:
    """The stalled work of one node's chain, as of the last look."""

    def __init__(self, store: Store) -> None:
        self._store = store
        self._seen: object = None
        self._jobs: list[Stalled] = []
        self._items: list[Stalled] = []
        self._proposals: list[FailedProposal] = []

    def look(self) -> None:
        """Read the state. Contracts may have many jobs, so these are read only if they can have changed."""
        now = self._store.head().time_ms // 1_000
        with self._store.view() as state:
            view = View(state)
            versions = get_versions(view)
            registry, seen = REGISTRY.at(versions) or REGISTRY, (versions, HISTORY.peek(view, HISTORY.prefix))
            if self._jobs or seen != self._seen:
                self._jobs, self._seen = list_stalled_jobs(view, registry), seen
            self._items = [*self._jobs, *list_stalled_items(view, registry)]
            self._proposals = list(list_failed_proposals(view, registry, now))

    @property
    def warnings(self) -> list[str]:
        """Return the warnings for `coopd status`, which the gateway shows to everybody."""
        items = self._items
        texts = [*[one.public_text or one.text for one in items[:NAMED_MAX]], say_rest(items)]
        return [WORK_STALLED(what=text) for text in texts if text]

    @property
    def proposal_warnings(self) -> list[str]:
        """Return the warnings about the newest proposals that have passed and then failed."""
        return [PROPOSAL_FAILED(what=one.text, command=one.command) for one in self._proposals[-NAMED_MAX:]]

    def count(self, state: str) -> int:
        """Count the items in one state."""
        return sum(one.state == state for one in self._items)
