"""Every stored co-op takes the newest versions by its usual decision, and its loans keep their schedules.

The chain goes on in memory, where nobody verifies signatures. `test_new_rules.py` does it with real nodes.
"""

from pathlib import Path

import pytest

from node.client.board import read_council
from node.common.i18n.rule_changes import Newer, make_upgrade
from node.devtools.localnet.demo_coop import NAMES
from node.devtools.localnet.demo_genesis import demo_address, demo_key
from node.store.executor import Executor
from node.store.store import Store
from protocol.builtins import NEWEST, REGISTRY
from protocol.contracts import auth
from protocol.contracts.controls.officers import Officers
from protocol.contracts.lending.queries import query_rows, query_state
from protocol.contracts.lending.records import EVENTS, LOANS, LoanStatus
from protocol.contracts.policies import address_of_key
from protocol.contracts.voting.records import Vote
from protocol.transition import rules_of
from protocol.vm.program import acted_by
from protocol.vm.view import View
from tests.cluster.real_cluster import own_port
from tests.protocol.founded import DAY, DOC, Founded, c
from tests.protocol.ledger_world import MemoryState, Person
from tests.released.stored_books import ARCHIVES, DAILY_WORK, MOVED_IN, UPGRADED, list_nodes, name_of, unpack

VOTERS = [Person(demo_key(name).public_key, demo_address(name)) for name in NAMES[:10]]


class Continued(Founded):
    """The last state of a stored co-op, which only transactions and time change."""

    def __init__(self, node: Path) -> None:
        store = Store.open(node / "store")
        executor = Executor(store)
        self.genesis, self.epoch = store.genesis(), executor.record
        with store.view() as state:
            self.state = MemoryState(state.items())
        self.rules, self.height, self.time_ms = (
            rules_of(self.genesis),
            executor.head.height,
            executor.head.time_ms,
        )
        self.journal, self._nonce, self.members, self.number = {}, 1 << 40, [], {}
        store.close()

    def next_context(self, seconds=1):
        first = super().next_context(seconds)
        return type(first)(
            first.height, first.time_ms, first.parent_id, self.epoch, self.epoch.validators[0].consensus_key
        )

    def tx(self, *calls, **options):
        return super().tx(*calls, **options, chain_name=self.genesis.name)

    def list_newer(self):
        """List the versions that `coop upgrades propose` would put to the vote."""
        running = {one.id: one.version for one in self.running.contracts}
        later = [
            REGISTRY.find(number, version) for number, version in NEWEST if version > running.get(number, 0)
        ]
        return [one for one in later if not Newer(one, False).needs_own_vote]

    def list_schedules(self, loans):
        return {loan: self.read(query_rows.question(loan)) for loan in loans}


def borrow(coop):
    """Let the first member whom the old rules approve at once take a loan."""
    for who in VOTERS:
        asked = coop.send(who, c("lending.apply", who, 1, 500_00, 12, 480_000_00, "a shed"))
        if asked.is_ok and coop.send(who, c("lending.decide", *asked.results)).is_ok:
            offer = coop.ask("lending", "offer", *asked.results, coop.today)
            coop.do(who, c("lending.accept", who, *asked.results, offer.terms_hash, offer.annual_ppm))
            return


def vote(coop, calls):
    kind = next(one.type for one in coop.ask("voting", "policies") if one.name == "upgrade")
    number = coop.do(VOTERS[0], c("voting.propose", VOTERS[0], kind, "Newer rules", DOC, coop.stored(*calls)))
    coop.wait(coop.ask("voting", "proposal", number).starts - coop.time + 5)
    for one in VOTERS:
        coop.do(one, c("voting.vote", one, number, Vote.YES))
    for _ in range(60):
        if coop.ask("registry", "upgrades"):
            return
        coop.wait(DAY)
    pytest.fail("the proposal has not run")


def resolve(coop, node, calls):
    """Most of its members have not activated their accounts, so the board decides, as after an import."""
    board = read_council(node / "coop")
    key = board.ring.entry(board.names[0]).public_key
    for call in calls:
        body = coop.tx(acted_by(0, call), actors=(Person(key, board.address),)).tx
        reveals = () if address_of_key(key) == board.address else ((0, board.policy),)
        coop.ok(coop.sign(body, (0, key), reveals=reveals))


def resolve_by_founders(coop, calls):
    (account,) = Officers(view := View(coop.state)).founding
    keys = [leaf.key for leaf in auth.find_policy(view, account.address).leaves]
    maker, *others = [Person(key, address_of_key(key)) for key in keys]
    assert coop.file(maker, others, *[acted_by(0, call) for call in calls], as_founding_board=True)[1] == 0


def install(coop, versions):
    for validator in coop.epoch.validators:
        node = Person(validator.node_key, address_of_key(validator.node_key))
        for one in versions:
            coop.do(
                node, c("registry.installed", node, node.key, one.id, one.version, one.compute_fingerprint())
            )


def list_agreed(schedules):
    return {
        n: [(row.due_day, row.base_principal, row.base_interest) for row in rows]
        for n, rows in schedules.items()
    }


def list_running(coop):
    rows = LOANS.scan(View(coop.state))
    return [LOANS.parts(key)[0] for key, loan in rows if loan.status == LoanStatus.ACTIVE]


def read_debt(coop, loan):
    """Return what is due and the payoff, both before payments and penalties; and the penalties."""
    state = coop.read(query_state.question(loan))
    paid = sum(one.amount for _, one in EVENTS.scan(View(coop.state), loan) if not one.is_reversed)
    penalties = state.record.penalty_charged
    return (state.due + paid - penalties, state.payoff + paid - penalties), penalties


@pytest.mark.parametrize("archive", ARCHIVES, ids=name_of)
def test_a_stored_co_op_takes_the_newest_versions_and_its_loans_keep_their_schedules(archive, tmp_path):
    unpack(archive, tmp_path / "stored", own_port())
    node = list_nodes(tmp_path / "stored")[0]
    coop = Continued(node)
    if not list_running(coop):
        borrow(coop)
    newer, stored = coop.list_newer(), coop.list_schedules(list_running(coop))
    calls = [make_upgrade(one) for one in newer]
    if archive == MOVED_IN:
        resolve(coop, node, calls)
    elif archive in (DAILY_WORK, UPGRADED):
        resolve_by_founders(coop, calls)
    else:
        vote(coop, calls)
    unchanged = coop.fork()  # its nodes never install the versions
    install(coop, newer)
    unchanged.wait(coop.time - unchanged.time)
    for one in (coop, unchanged):
        one.wait(35 * DAY)
    assert newer and coop.list_newer() == [] and unchanged.list_newer() == newer

    running = [loan for loan in list_running(coop) if loan in list_running(unchanged)]
    assert running
    assert list_agreed(coop.list_schedules(running)) == list_agreed({loan: stored[loan] for loan in running})
    for loan in running:
        # The new rules set off held money sooner, which changes only what is paid and the penalties.
        (now, penalties), (before, earlier_penalties) = (read_debt(one, loan) for one in (coop, unchanged))
        assert now == before and penalties <= earlier_penalties
