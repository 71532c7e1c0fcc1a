"""Draws one history: years of moves by members and officers, with waits and outages between them.

A move looks at the state and picks a subject that exists, such as a running loan and what is due on it, so
that most calls succeed. Each history has its own pace and its own favourite contracts.
"""

import heapq
from itertools import count
from random import Random
from typing import Final

from protocol.contracts.members.records import MEMBERS, MemberStatus, find_by_account
from protocol.params import AMOUNT_MAX
from protocol.vm.kinds import Fields
from tests.histories import authority
from tests.histories.declare import as_story
from tests.histories.moves import ALL_MOVES, INVARIANTS
from tests.histories.values import draw_edge, draw_value
from tests.histories.world import METHODS, Ask, Audit, Call, Send, Setup, Wait, World
from tests.protocol.founded import DAY, FORM
from tests.protocol.ledger_world import person

KINDS: Final = ("sacco", "village", "credit-union", "mutual", "producers")
MOVES: Final = 800
"""Of one history."""
AUDIT_EVERY: Final = 100
WAIT_SHARE: Final = 0.2
PACES: Final = ((0, 1, 2, 5, 10), (0, 1, 3, 10, 20), (0, 1, 5, 20, 31), (1, 7, 30, 31, 62))
"""Days that a wait can last; a history keeps to one of these."""


def choose_setup(seed):
    """Return the co-op of a seed. Of six seeds in a row, five have the newest form, one of each kind.

    The sixth has each earlier form in turn.
    """
    turn, place = divmod(seed, len(KINDS) + 1)
    if place < len(KINDS):
        return Setup(KINDS[place], FORM)
    return Setup(KINDS[turn % len(KINDS)], 1 + turn % (FORM - 1))


class History(World):
    """The co-op of a seed, with what moves need to act in it.

    Attributes:
        people: everybody whose key is known, by address.
        adopting: the contracts whose new version is before the members or the validators.
    """

    def __init__(self, seed, setup=None):
        super().__init__(setup or choose_setup(seed), INVARIANTS)
        coop, self.random = self.coop, Random(seed)
        staff = [person(name) for name in ("till", "till2", "bank", "reg", "node")]
        self.people = {one.address: one for one in (*coop.members, *staff)}
        self.adopting = set()
        self._stories, self._order = [], count()
        self._edge_share, self._outage_share = self.pick(0, 0, 0.02, 0.08), self.pick(0, 0.05, 0.3)
        self._pace = self.pick(*PACES)
        self._weights = [moves.weight * self.pick(0.2, 1, 1, 1, 5) for moves in ALL_MOVES]

    def run(self, moves=MOVES):
        """Make so many moves.

        Raises:
            Exception: any exception is a finding.
        """
        for move in [move for declared in ALL_MOVES for move in declared.first_moves]:
            if self.chance(0.8):
                self.begin(as_story(move, self))
        for made in range(1, moves + 1):
            if self.chance(WAIT_SHARE):
                self._pass_time(self.pick(*self._pace) * DAY + self.random.randrange(DAY))
            (chosen,) = self.random.choices(ALL_MOVES, self._weights)
            self.begin(chosen.make_one(self))
            if self.chance(0.3):
                self._ask_anything()
            if made % AUDIT_EVERY == 0 or made == moves:
                self.take(Audit())

    # --- time

    @property
    def time(self):
        return self.coop.time

    @property
    def today(self):
        return self.coop.today

    def begin(self, story):
        """Run a story until it yields a number of seconds, after which it goes on."""
        for seconds in story:
            if seconds:
                heapq.heappush(self._stories, (self.time + seconds, next(self._order), story))
                return

    def _pass_time(self, seconds):
        end = self.time + seconds
        if self.chance(self._outage_share):
            self.take(Wait(seconds, is_down=True))
        while self._stories and self._stories[0][0] <= end:
            due, _, story = heapq.heappop(self._stories)
            self._wait_until(due)
            self.begin(story)
        self._wait_until(end)

    def _wait_until(self, time):
        if time > self.time:
            self.take(Wait(time - self.time))

    # --- calls

    def call(self, name, /, by=None, **given):
        """Call a method, and draw the arguments that are not given; returns its result if it succeeds at
        once.

        Args:
            by: an address or `BY_VOTE`; by default somebody whom the method allows.
            given: names that the method does not have are ignored. A trailing underscore is dropped.
        """
        if not self.has_method(name):
            return None
        call = self.draw_call(name, given)
        return self.submit(by or self.choose_sender(call), call)

    def choose_sender(self, call):
        return authority.choose_sender(self, call)

    def submit(self, sender, call):
        return authority.submit(self, sender, call)

    def draw_call(self, name, given):
        """Draw a call, which sometimes has one value at an edge."""
        contract, method = METHODS[name]
        given = {key.removesuffix("_"): value for key, value in given.items()}
        values = tuple(
            given[field.name] if field.name in given else draw_value(self, contract, field.name, field.kind)
            for field in method.arguments
        )
        schema = Fields(method.arguments)
        if self.chance(self._edge_share) and schema.holds(values):
            values = draw_edge(self.random, schema, values)
        return Call(name, values)

    def send(self, sender, call, carried=None):
        """Send a call as it is; returns its receipt, or None if it was not admitted."""
        return self.take(Send(self.people[sender], call, carried)) if sender in self.people else None

    def carry(self, sender, carried, name, /, **given):
        """Call a method that stores another call; returns its result if it succeeds."""
        receipt = self.send(sender, self.draw_call(name, given), carried)
        return receipt.results[0] if receipt and receipt.is_ok else None

    def follow_reading(self, proposal, call):
        """Count a call as done if the second reading of its proposal runs."""
        self._carried["voting.propose", proposal] = call.name

    def has_method(self, name):
        """Return whether the contract versions that are running have a method."""
        contract, method = METHODS[name]
        return (contract.id, method.id) in self.coop.running.methods

    def _ask_anything(self):
        contract = self.pick(*[one for one in self.coop.running.contracts if one.queries])
        query = self.pick(*contract.queries)
        arguments = tuple(draw_value(self, contract, field.name, field.kind) for field in query.arguments)
        if self.chance(0.2):
            arguments = draw_edge(self.random, Fields(query.arguments), arguments)
        self.take(Ask(contract.name, query.name, arguments))

    # --- choices

    def pick(self, *choices):
        return self.random.choice(choices)

    def chance(self, share):
        return self.random.random() < share

    def pick_row(self, table, *prefix, where=lambda row: True):
        """Return the parts of the key and then the record of a random row, or None if there is none."""
        rows = [(*key, row) for key, row in self.rows(table, *prefix).items() if where(row)]
        return self.pick(*rows) if rows else None

    def amount(self):
        """Return an everyday amount."""
        share = self.coop.share
        return self.pick(
            1, 7, share // 10, share, self.random.randint(1, share), self.random.randint(1, 8 * share)
        )

    # --- people

    def add_person(self):
        """Return the address of somebody new, who has no account yet."""
        new = person(f"newcomer {len(self.people)}")
        self.people[new.address] = new
        return new.address

    def anyone(self):
        """Return an address, which is most often a member's."""
        return self.member() if self.chance(0.7) else self.pick(*self.people)

    def list_members(self):
        """List the addresses of the active members."""
        return [row.account for _, row in MEMBERS.scan(self.view) if row.status == MemberStatus.ACTIVE]

    def some_members(self, most):
        members = self.list_members()
        return self.random.sample(members, min(most, len(members)))

    def member(self):
        """Return the address of an active member."""
        return self.pick(*self.list_members() or self.people)

    def account_of(self, member):
        return MEMBERS.get(self.view, MEMBERS.key(member)).account

    def number_of(self, account):
        return find_by_account(self.view, account) or 0

    def officer(self, role):
        """Return somebody who can act in a role, or anybody while it is vacant."""
        if role == authority.COUNCIL:
            return self.officer("board") if self.has_method("controls.request") else self.coop.board
        return self.pick(*authority.list_holders(self, role) or self.people)

    def fund(self, account, amount, asset=1):
        """Have somebody bring cash to the till, which banks it."""
        till = self.pick(self.coop.till.address, person("till2").address)
        terms = {"cashier": till, "asset": asset, "amount": min(amount, AMOUNT_MAX)}
        if hold := self.call("assets.cash_in", member=account, **terms):
            if hold is not True:
                self.call("assets.confirm_cash", by=till, hold=hold)
            self.call("assets.settle", custodian=self.coop.bank.address, **terms)
