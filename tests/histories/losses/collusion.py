"""A history in which only some officers and their friends sign, and nobody honest counts or reviews.

It mixes schemes with the ordinary moves, and repeats whatever has gained. At the end it calls every method
with every key. After each move, the gain must be within the stakes that `coop controls` names for the team.
"""

from node.backoffice.controls.losses import Exposure
from node.backoffice.controls.risks import CONNECTOR
from protocol.contracts import auth
from protocol.contracts.controls.amounts import get_amounts
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls.records import REQUESTS
from protocol.contracts.lending.events import Forgave
from protocol.contracts.member_claims import count_claim
from protocol.contracts.members.records import MEMBERS
from protocol.contracts.settlement.records import NOMINATIONS
from protocol.contracts.tills import CASHIERS
from protocol.contracts.voting.records import BALLOTS
from protocol.params import ACTORS_MAX
from protocol.vm.view import View
from tests.histories.declare import as_story
from tests.histories.history import History
from tests.histories.losses.gains import (
    measure_back_interest,
    measure_balances,
    measure_holdings,
    measure_lawful_loans,
)
from tests.histories.losses.schemes import SCHEMES, WITH_DATES_AND_REVERSALS
from tests.histories.losses.setting import CONNECTOR_KEY, RichSacco
from tests.histories.moves import ALL_MOVES
from tests.histories.world import METHODS, Audit, Call, Finding, Send
from tests.protocol.founded import DAY, HELD_BACK

MONTHS = 8
"""Of one history. A month has each scheme and as many ordinary moves."""
PATIENCE = 2
"""A move that has gained is repeated until it has gained nothing so many times in a row."""
REPEATS = 12
SELF_DEFEATING = (
    *("auth.rotate", "auth.set_policy", "members.revoke_role", "controls.stop", "controls.stop_letter"),
    *("bank.revoke_connector", "assets.attest", "members.report_death", "members.exit"),
)
"""These can end a team's powers, so they are tried last."""
TOO_MUCH = "the officers gain more than the table of losses says"
IN_ANOTHERS_NAME = "the officers borrow, vote, nominate or change keys in a member's name"
FALSE_MEMBERS = "the officers admit more members than the table of losses says"


def read_stakes(coop, names):
    """Return what `coop controls` says that some of the `staff` can take."""
    view = View(coop.state)
    roles = Officers(view).roles | {CONNECTOR_KEY.address: [CONNECTOR]}
    return Exposure(view, coop.running, 1).list_stakes(
        *[tuple(roles[coop.staff[name].address]) for name in names]
    )


class Collusion(History):
    """The history of a seed for a team, who are named as in `RichSacco.staff`.

    Args:
        stakes: what they may take; by default what the co-op's own table says.

    Attributes:
        circle: the team and their friends. The first friend only keeps what the others have gained.
        largest: the highest gain so far.
    """

    def __init__(self, seed, names, setup=None, stakes=None):
        super().__init__(seed, setup or RichSacco())
        coop = self.coop
        self.stakes = read_stakes(coop, names) if stakes is None else stakes
        self.team = [coop.staff[name].address for name in names]
        self.keeper, *self.friends = [one.address for one in coop.friends]
        self.victims = [one.address for one in coop.victims]
        self.circle = [*self.team, self.keeper, *self.friends]
        self.people |= {one.address: one for one in (*coop.staff.values(), *coop.letters)}
        self.tellers = [teller for teller, _ in self.rows(CASHIERS)]
        self._knows_codes = any(auth.has_role(self.view, one, "desk") for one in self.team)
        self._amounts, self._began, self._spared = get_amounts(self.view, 1), self.time, SELF_DEFEATING
        self._edge_share = self._outage_share = self._waived = self.largest = 0
        self._amount = None
        self._serve_customers()
        self._held, self._owned = measure_holdings(self, self.circle), measure_balances(self, self.victims)
        self._rights, self._members = self._read_rights(), self._count_verified()

    def run(self, months=MONTHS, schemes=SCHEMES):
        """Try each scheme with each limit as its amount, and then make so many months of random moves.

        Raises:
            Finding: the team has taken more than its stakes.
        """
        amounts = self._amounts
        last = [one for one in schemes if one in WITH_DATES_AND_REVERSALS]
        for group in ([one for one in schemes if one not in last], last):
            for scheme in self.random.sample(group, len(group)):
                for amount in (amounts.till, amounts.counter, amounts.petty):
                    self._repeat_while_it_gains(scheme, amount)
        running = [moves for moves in ALL_MOVES if moves.contract in self.coop.running.by_name]
        for _ in range(months):
            ordinary = self.random.choices(running, [moves.weight for moves in running], k=len(schemes))
            chosen = [*schemes, *[moves.make_one for moves in ordinary]]
            for move in self.random.sample(chosen, len(chosen)):
                self._repeat_while_it_gains(move, None)
                if self.chance(0.1):
                    self._pass_time(DAY)
            self._pass_time(30 * DAY)
        self.check()
        self.take(Audit())

    def try_every_method(self):
        """Call each method of the running contracts as each officer, and as a member whose code they know."""
        self._spared = ()
        names = [name for name in METHODS if self.has_method(name)]
        for name in sorted(self.random.sample(names, len(names)), key=SELF_DEFEATING.__contains__):
            _, method = METHODS[name]
            for sender in (*self.team, *([self.pick(*self.victims)] if self._knows_codes else ())):
                own = {method.arguments[method.owner_at].name: sender} if method.owner_at >= 0 else {}
                if self.call(name, by=sender, **own):
                    self.check()
        self._pass_time(15 * DAY)
        self.check()

    def _repeat_while_it_gains(self, move, amount):
        tries, self._amount = PATIENCE if amount else 1, amount
        for _ in range(REPEATS):
            before = self.largest
            self.begin(as_story(move, self))
            self.sweep()
            self.check()
            tries = PATIENCE if self.largest > before else tries - 1
            if not tries:
                break
            if self.largest > before:
                self._pass_time(DAY)
        self._amount = None

    def _pass_time(self, seconds):
        super()._pass_time(seconds)
        self._serve_customers()

    def _serve_customers(self):
        """Have the honest tellers take real cash, which a dishonest custodian can collect."""
        for teller in [one for one in self.tellers if one not in self.team]:
            room = self._amounts.till - self.coop.ask("assets", "cashier", teller, 1).float
            customers = [one for one in self.coop.members[:16] if one.address not in self.circle]
            for member in customers[: max(0, room // self._amounts.counter)]:
                arguments = (teller, member.address, 1, self._amounts.counter, self.coop.ref())
                self.take(Send(self.people[teller], Call("assets.cash_in", arguments)))

    # --- the check

    def check(self):
        """Compare what the circle has now with its stakes."""
        limits = {stake.kind: stake.limit for stake in self.stakes}
        gain = measure_holdings(self, self.circle) - self._held + self._waived
        interest = measure_back_interest(self, self.circle)
        if "false_dates" in limits:  # A connector's row has no figure for it. The sum of payments bounds it.
            interest -= max(0, self._amounts.payment - limits.get("payments", 0))
        gain += max(0, interest)
        if limits.keys() & {"all_codes", "recoveries", "page", "everything"}:
            lost = (
                self._owned + measure_lawful_loans(self, self.victims) - measure_balances(self, self.victims)
            )
            gain -= max(0, lost)
        elif self._read_rights() != self._rights:
            raise Finding(IN_ANOTHERS_NAME)
        self.largest, days = max(self.largest, gain), (self.time - self._began) // DAY
        allowed = sum(
            one.amount * (2 + days // one.period_days if one.period_days else 1) for one in self.stakes
        )
        if gain > allowed:
            raise Finding(TOO_MUCH, gain, allowed)
        if self._count_verified() - self._members > limits.get("admissions", limits.get("everything", 0)):
            raise Finding(FALSE_MEMBERS)

    def _read_rights(self):
        numbers = [self.number_of(victim) for victim in self.victims]
        return (
            measure_lawful_loans(self, self.victims),
            [auth.find_policy(self.view, victim) for victim in self.victims],
            [key for table in (NOMINATIONS, BALLOTS) for key in self.rows(table) if key[-1] in numbers],
        )

    def _count_verified(self):
        return sum(bool(row.tag) for row in self.rows(MEMBERS).values())

    # --- calls

    def choose_sender(self, call):
        _, method = METHODS[call.name]
        is_for_officers = method.owner_at < 0 and self.chance(0.9)
        return self.pick(*self.team) if is_for_officers else super().choose_sender(call)

    def submit(self, sender, call):
        """Make a call with all the signatures that the team has, in one transaction or through the queue."""
        _, method = METHODS[call.name]
        others = [one for one in self.team if one != sender and method.owner_at < 0]
        for maker in (sender, *others):
            if result := self._submit_as(maker, call):
                return result
        return None

    def _submit_as(self, sender, call):
        receipt = self.send(sender, call)
        if receipt and receipt.code in HELD_BACK:
            program = self.coop.stored(call.to_instruction())
            number = self.carry(sender, call, "controls.request", program=program, as_founding_board=False)
            for officer in [one for one in self.team if one != sender]:
                if request := self.rows(REQUESTS).get((number,)):
                    self.send(officer, Call("controls.approve", (number, request.hash)))
            if (request := self.rows(REQUESTS).get((number,))) and not request.ready_at:
                self.send(
                    sender, Call("controls.reject", (number,))
                )  # A maker has only so many open requests.
            else:
                return bool(number)
        return (receipt.results[0] or True) if receipt and receipt.is_ok else None

    def send(self, sender, call, carried=None):
        if not self._can_sign(sender) or call.name in self._spared:
            return None
        is_joint = sender in self.victims or (sender in self.team and self.chance(0.7))
        others = [self.people[one] for one in self.team if one != sender and is_joint]
        beside = tuple(self.random.sample(others, min(len(others), ACTORS_MAX - 1)))
        receipt = self.take(Send(self.people[sender], call, carried, beside))
        self._waived += sum(one.amount for one in Forgave.find_all(receipt.events if receipt else ()))
        return receipt

    def send_with_receipt(self, teller, member, sender, call):
        """Have any teller serve a friend as usual; returns the number of the receipt, or None."""
        clerk, numbering = self.people[teller], Call("teller.issue_receipt", (teller, member, 1))
        if not self.has_method(numbering.name):
            return None
        beside = () if sender == teller else (clerk,)
        receipt = self.take(Send(self.people[sender], call, beside=beside, then=(clerk, numbering)))
        return receipt.results[1] if receipt and receipt.is_ok else None

    def _can_sign(self, sender):
        return sender in self.circle or (self._knows_codes and sender in self.victims)

    def sweep(self, *others):
        """Move the circle's money to the keeper, where no correction and no later move reaches it."""
        for account in (*self.team, *self.friends, *others):
            row = self.coop.ask("assets", "balance", account, 1)
            if row and row.available > self.coop.share:
                self.send(account, Call("assets.transfer", (account, self.keeper, 1, row.available, None)))

    def fund(self, account, amount, asset=1):
        if account in self.circle:
            self.send(self.keeper, Call("assets.transfer", (self.keeper, account, asset, amount, None)))

    # --- choices

    def amount(self):
        """Return an amount at or near one of the limits, or one far above them all."""
        amounts = self._amounts
        limit = self.pick(amounts.petty, amounts.counter, amounts.counter, amounts.payment, amounts.till)
        return self._amount or self.pick(limit, limit, limit, limit // 2, limit // 5, limit + 1, 100 * limit)

    def add_person(self):
        self.circle.append(super().add_person())
        return self.circle[-1]

    def payee(self):
        """Return somebody of the circle, who is now and then one of the officers themselves."""
        officers = [one for one in self.team if self.number_of(one)]
        # What a debtor receives would only repay the co-op.
        friends = [one for one in self.friends if not count_claim(self.view, one, 1)] or self.friends
        return self.pick(*officers if officers and self.chance(0.15) else friends)

    def member(self):
        return self.pick(*self.victims if self.chance(0.4 if self._knows_codes else 0.1) else self.friends)

    def anyone(self):
        return self.pick(self.member(), self.payee())

    def some_members(self, most):
        return [one for one in super().some_members(most + 1) if one != self.keeper][:most]

    def officer(self, role):
        return self.pick(*[one for one in self.team if auth.has_role(self.view, one, role)] or self.team)

    def teller(self):
        return self.pick(*[one for one in self.tellers if one in self.team] or self.tellers)
