"""On a chain of each kind, as its template founds it, members join, save, borrow and vote."""

from pathlib import Path
from typing import Any

import pytest

from node.backoffice.founding.cards import BOARD, OFFICER
from node.backoffice.founding.genesis import Founding, make_founding
from node.backoffice.founding.plan_writer import format_founding
from node.backoffice.founding.problems import FoundingRefused
from node.backoffice.founding.programs import call
from node.backoffice.terms.context import KINDS
from node.backoffice.terms.products import LOAN, SAVINGS
from protocol import codec, crypto
from protocol.builtins import REGISTRY
from protocol.codec import Value
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.lending.product_records import Product
from protocol.contracts.lending.records import LoanStatus
from protocol.contracts.members.records import MemberStatus
from protocol.contracts.multisig.methods import approve, propose
from protocol.contracts.multisig.records import PendingState
from protocol.contracts.policies import compute_address
from protocol.contracts.voting.records import ProposalState
from protocol.money import compute_day
from protocol.params import VALIDATORS_MAX
from protocol.transition import apply_genesis, rules_of
from protocol.vm.view import MemoryState
from tests.node.backoffice.founding.folders import LATER_MS, make_folder, said, write_folder
from tests.protocol.ledger_world import Person, World, person

HASH = bytes(range(32))
MEMBERS = tuple(person(name) for name in ("ada", "omari", "lulu", "jun", "kai"))
ADA, OMARI, *COMMITTEE = MEMBERS
DAY = 86_400


class Founded(World):
    """A chain in memory that begins with a founding document."""

    def __init__(self, founding: Founding) -> None:
        self.founding = founding
        self.genesis = founding.genesis
        self.rules = rules_of(self.genesis)
        self.state = MemoryState()
        self.state.apply(apply_genesis(self.genesis).writes)
        self.height, self.time_ms = 0, int(self.genesis.time_ms)
        self.journal = {}
        self._nonce = 0

    @property
    def day(self) -> int:
        return compute_day(self.time, self.genesis.utc_offset_seconds)

    def do(self, who: Person, name: str, *arguments: Value) -> Any:
        """Call a method as somebody; returns its result."""
        (receipt,) = self.ok(self.tx(call(name, *arguments, actor=0), actors=(who,), gas=400_000))
        return receipt.results[0]

    def decide(self, name: str, *arguments: Value) -> None:
        """Call a method as the board: two of three sign."""
        people = self.founding.people
        board = compute_address(people.board_policy(self.founding.plan))
        keys = [people.cards[BOARD, who].key for who in ("lulu", "omari")]
        body = self.tx(call(name, *arguments, actor=0), actors=(Person(keys[0], board),)).tx
        self.ok(self.sign(body, *[(0, key) for key in keys]))

    def appoint(self, *calls: Value) -> None:
        """Have two founders file and approve appointments, which take effect after two days."""
        members = self.running.by_name["members"]
        program = codec.encode((((members.id, members.version),), calls))
        number = self.do(person("wema"), "controls.request", program, True)
        assert (
            self.do(person("omari"), "controls.approve", number, crypto.sha256(program)) == ControlsError.WAIT
        )
        self.run(seconds=2 * DAY + 1)

    def join(self, who: Person) -> int:
        """Take somebody in, as the rules of this kind ask for."""
        price, table = self.founding.plan.coop.share_price, self.founding.plan.file.table
        number = self.do(person("salma"), "members.apply", 1, who.address, HASH, None)
        if table["admission"]["papers"]:
            terms = (1, self.day + 366, HASH, who.address.ljust(32, b"\0"))
            self.do(person("salma"), "members.attest_kyc", number, *terms)
        self.do(
            person("till"),
            "assets.cash_in",
            person("till").address,
            who.address,
            1,
            35 * price,
            who.address[:8],
        )
        self.do(who, "shares.buy", who.address, 1, table["shares"]["least"])
        if not table["admission"]["by_itself"]:
            self.decide("members.admit", number)
        assert self.ask("members", "member", number).status == MemberStatus.ACTIVE
        return int(number)

    def borrow(self, who: Person, number: int, guarantor: Person, savings: int) -> None:
        """Lend the price of a share by a product: guaranteed, decided by whom it names, accepted."""
        terms = [t for t in self.founding.products if t.form is LOAN][number - 1]
        product = Product(*terms.arguments[: len(Product.__struct_fields__)])
        price = self.founding.plan.coop.share_price
        asked = (who.address, number, price, product.rows_min, 1_000 * price, "Seeds")
        loan = self.do(who, "lending.apply", *asked)
        if product.coverage_bp:
            self.do(guarantor, "security.offer_guarantee", guarantor.address, loan, savings, price)
        if price > product.auto_max or product.score_min:
            for officer in COMMITTEE[: product.approvals]:
                self.do(officer, "lending.approve", loan)
        else:
            assert self.do(who, "lending.decide", loan) == LoanStatus.APPROVED
        offer: Any = self.ask("lending", "offer", loan, self.day)
        self.do(who, "lending.accept", who.address, loan, offer.terms_hash, offer.annual_ppm)


@pytest.mark.parametrize("kind", KINDS)
def test_members_join_save_borrow_and_vote(kind: str, tmp_path: Path) -> None:
    world = Founded(
        make_founding(
            make_folder(tmp_path / "f", kind, chain="test-1", controls={"admits_alone": 5}), LATER_MS
        )
    )
    assert world.founding.people.cards[OFFICER, "till"].key == person("till").key
    price = world.founding.plan.coop.share_price
    for who in MEMBERS:
        world.join(who)
    world.appoint(*[call("members.grant_role", one.address, "credit", 0, actor=0) for one in COMMITTEE])
    names = [terms.arguments for terms in world.founding.products if terms.form is SAVINGS]
    book = next(n for n, arguments in enumerate(names, 1) if "Savings Book" in arguments)
    saved = {who: world.do(who, "savings.open", who.address, book, 10 * price) for who in MEMBERS}
    for deposits in [n for n, arguments in enumerate(names, 1) if "Share Deposits" in arguments]:
        world.do(ADA, "savings.open", ADA.address, deposits, 2 * price)
    for number in range(1, 1 + len([t for t in world.founding.products if t.form is LOAN])):
        world.borrow(ADA, number, OMARI, saved[OMARI])
    proposal = world.do(ADA, "voting.propose", ADA.address, 1, "A well", HASH, b"")
    for who in MEMBERS:
        world.do(who, "voting.vote", who.address, proposal, 1)
    world.run(seconds=4 * DAY)
    world.run()
    executed: Any = world.ask("voting", "by_state", ProposalState.EXECUTED, 0)
    assert [one.proposal for one in executed] == [proposal]


def test_founders_whose_keys_are_apart_name_the_first_officers_in_the_queue(tmp_path: Path) -> None:
    world = Founded(
        make_founding(make_folder(tmp_path / "f", "mutual", chain="test-1", offices={}), LATER_MS)
    )
    world.appoint(call("members.grant_role", person("lulu").address, "registrar", 0, actor=0))
    assert world.do(person("lulu"), "auth.open", person("ada").address) is True


def test_a_board_of_form_1_whose_keys_are_apart_names_the_first_officers(tmp_path: Path) -> None:
    """No office is held at the beginning: each of the board has an account, and they decide from there."""
    world = Founded(
        make_founding(make_folder(tmp_path / "f", "mutual", chain="test-1", offices={}, form=1), LATER_MS)
    )
    board = compute_address(world.founding.people.board_policy(world.founding.plan))
    wema, omari = person("wema"), person("omari")
    grant = call("members.grant_role", wema.address, "registrar", 0, actor=0)
    members = REGISTRY.by_name["members"]
    program = codec.encode((((members.id, members.version),), (grant,)))
    proposed = world.do(wema, "multisig.propose", wema.address, board, program, int(world.time) + DAY)
    approved = world.do(
        omari, "multisig.approve", omari.address, propose.read(proposed).pending, crypto.sha256(program)
    )
    assert approve.read(approved).state == PendingState.EXECUTED
    assert world.do(wema, "auth.open", person("ada").address) is True


def test_a_chain_begins_with_the_most_operators(tmp_path: Path) -> None:
    names = tuple(f"o{number}" for number in range(VALIDATORS_MAX))
    text = format_founding(said("sacco", operators={"validators": list(names)}))
    founding = make_founding(write_folder(tmp_path / "f", text, names), LATER_MS)
    assert len(founding.genesis.epoch.validators) == VALIDATORS_MAX
    with pytest.raises(FoundingRefused):
        text = format_founding(said("sacco", operators={"validators": [*names, "more"]}))
        make_founding(write_folder(tmp_path / "g", text, (*names, "more")), LATER_MS)
