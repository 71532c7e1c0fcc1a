"""Each kind of co-op is founded from templates alone, and its members join, save, borrow and vote."""

from functools import partial

import pytest

from node.backoffice.founding import programs
from node.backoffice.terms.all_forms import FORMS
from node.backoffice.terms.context import KINDS, Coop, Currency
from node.backoffice.terms.form import read_terms
from node.backoffice.terms.governance import APPROPRIATION, FUND
from node.backoffice.terms.templates import list_templates, list_usual
from protocol.builtins import REGISTRY
from protocol.codec import Value, encode
from protocol.contracts.lending.records import LoanStatus
from protocol.contracts.members.records import MemberStatus
from protocol.contracts.voting.records import ProposalState, Vote
from protocol.money import SECONDS_PER_DAY
from protocol.types import Address
from protocol.vm.program import NO_ACTOR
from tests.protocol.contracts.coop_world import HASH, check_books, tag_of
from tests.protocol.contracts.lending_world import Lender
from tests.protocol.ledger_world import COOP, TILL, Person, World, founding, person, program

PRICE = 100_00
PEOPLE = tuple(person(name) for name in ("wema", "omari", "lulu", "daudi", "neema"))


call = partial(programs.call, actor=0)


def found_programs(kind: str) -> list[Value]:
    """Return the founding programs of a kind of co-op that says nothing of itself."""
    coop = Coop(
        kind,
        (Currency(COOP, "COOP", 2),),
        PRICE,
        funds={"running": 1, "education": 2},
        find_address=lambda _: TILL.address,
    )
    programs = []
    for name, form in FORMS.items():
        for number, like in enumerate(list_usual(name, kind), 1):
            asked = {"vote": {"number": number}, "cashier": {"cashier": "till"}}.get(name, {})
            if form is not APPROPRIATION:  # There is no surplus before the first day.
                programs.append(program(read_terms(form, {"like": like, **asked}, coop).make_call()))
    return programs


class Founded(Lender):
    """A co-op of a kind, with cash at the till and five people who want to join."""

    def __init__(self, kind: str) -> None:
        World.__init__(self, (*founding(), *found_programs(kind)))

    def admit(self, who: Person) -> int:
        """Let a person join with the share capital that the co-op asks for."""
        rules, terms = self.ask("members", "rules"), self.ask("shares", "class", 1)
        assert isinstance(rules, tuple) and isinstance(terms, tuple)
        (number,) = self.gov(call("members.apply", 1, who.address, HASH, None, actor=NO_ACTOR))
        self.gov(call("members.attest_kyc", number, 1, 1 << 31, HASH, tag_of(who), actor=NO_ACTOR))
        self.ok(self.cash_in(who, 40 * PRICE))
        if rules.entry_fee:
            self.do(who, call("members.pay_fee", who.address))
        self.do(who, call("shares.buy", who.address, 1, terms.minimum))
        if not rules.by_itself:
            self.gov(call("members.admit", number, actor=NO_ACTOR))
        assert isinstance(number, int)
        return number


@pytest.mark.parametrize("kind", KINDS)
def test_members_of_each_kind_join_save_borrow_and_vote(kind: str) -> None:
    coop = Founded(kind)
    numbers = [coop.admit(who) for who in PEOPLE]
    assert [coop.member(number).status for number in numbers] == [MemberStatus.ACTIVE] * len(PEOPLE)

    wema, *others = PEOPLE
    (account,) = coop.do(wema, call("savings.open", wema.address, 1, 2 * PRICE))
    assert coop.do(wema, call("savings.deposit", wema.address, account, PRICE)) == (3 * PRICE,)

    for who in others:
        coop.gov(call("members.grant_role", who.address, "credit", 0, actor=NO_ACTOR))
    loan = coop.ask_for(wema, PRICE, 1)
    coop.do(others[0], call("lending.give_reason", loan, bytes(32)))
    while coop.loan(loan).status != LoanStatus.APPROVED:
        coop.do(others.pop(), call("lending.approve", loan))
    coop.accept(wema, loan)
    assert coop.loan(loan).status == LoanStatus.ACTIVE

    fund = Coop(kind, (Currency(COOP, "COOP", 2),), PRICE)
    stored = read_terms(FUND, {"like": "education", "name": "Roof"}, fund).make_call()
    raw = encode((((REGISTRY.by_name["treasury"].id, 1),), (stored,)))
    (proposal,) = coop.do(wema, call("voting.propose", wema.address, 3, "A fund for the roof", HASH, raw))
    coop.run(seconds=SECONDS_PER_DAY)
    for who in PEOPLE:
        coop.do(who, call("voting.vote", who.address, proposal, Vote.YES))
    coop.days(16)
    row = coop.ask("voting", "proposal", proposal)
    assert row.state == ProposalState.EXECUTED
    assert coop.ask("treasury", "fund", 3) is not None
    check_books(coop)


@pytest.mark.parametrize("kind", KINDS)
def test_every_template_of_a_product_is_accepted_in_every_kind(kind: str) -> None:
    coop = Founded(kind)
    home = Coop(kind, (Currency(COOP, "COOP", 2),), PRICE, find_address=lambda _: Address(bytes(20)))
    for form in ("shares", "savings", "loan", "admission", "office"):
        for like in list_templates(form):
            assert coop.gov(read_terms(FORMS[form], {"like": like}, home).make_call())
    for like in set(list_templates("charge")) - {FORMS["charge"].blank}:
        assert coop.gov(read_terms(FORMS["charge"], {"like": like, "name": like}, home).make_call())
