"""Token accounts: only members link one, and neither a sender's claim nor a connector can do harm alone."""

from dataclasses import replace
from functools import partial

import pytest

from protocol.contracts.bank.errors import BankError
from protocol.contracts.bank.records import AccountKind
from protocol.contracts.bank.tokens import SENDERS_MAX, TOKEN_DECIMALS_MAX, TokenError
from protocol.contracts.controls.errors import ControlsError
from protocol.vm.records import to_value
from tests.bench.gas_cases import by, by_both, gov, keep_gas_case, prepare, run_case
from tests.protocol.calls import bank
from tests.protocol.contracts.bank.banked import banked, by_two, make_statement, row, terms_of
from tests.protocol.contracts.controls.office import open_office
from tests.protocol.founded import DAY, c
from tests.protocol.ledger_world import person

KEY, DIGEST, PROOF, ACCOUNT = person("connector"), b"s" * 20, bytes(65), 2


def describe(name="usdc", decimals=TOKEN_DECIMALS_MAX, address="0x" + "a" * 40):
    return name, 1, 1, "0x" + "7" * 40, decimals, address, 100, 500_00, 5_000_00


def count_accounts(coop):
    return len(coop.ask("bank", "accounts"))


@pytest.fixture(scope="module")
def voted():
    coop = banked()
    coop.decide("ordinary", c("bank.link_token_account", *describe()))
    coop.checked(coop.directors[-1], c("bank.appoint_connector", ACCOUNT, KEY))
    return coop


@pytest.fixture
def coop(voted):
    return voted.fork()


def test_nothing_but_a_members_vote_turns_tokens_on():
    coop = banked()
    director, link = coop.directors[0], c("bank.link_token_account", *describe())
    assert coop.send(director, link).code and coop.request(director, link).code
    terms = terms_of(coop, name="usdc", kind=AccountKind.TOKEN, custodian=None, numbers=())
    assert coop.request(director, c("bank.link_account", *to_value(terms))).code == BankError.TOKEN
    assert coop.send(director, c("bank.add_sender", director, DIGEST, PROOF)).code == TokenError.NO_TOKEN
    keep_gas_case(coop, gov(bank.link_token_account(*describe())))
    coop.decide("ordinary", link)
    assert coop.ask("bank", "accounts")[-1].kind == AccountKind.TOKEN


@pytest.mark.parametrize(
    ("changes", "accounts"),
    [
        ({"address": "0x" + "A" * 40}, 2),
        ({"address": "0x" + "bg" * 19 + "bb"}, 2),
        ({"address": "0x" + "b" * 40, "decimals": 1}, 2),
        ({"address": "0x" + "b" * 40, "decimals": 2}, 3),
    ],
)
def test_an_address_is_linked_once_and_for_a_token_that_can_pay_every_amount(coop, changes, accounts):
    terms = describe("second", **changes)
    outcome, _ = run_case(
        *prepare(replace(gov(bank.link_token_account(*terms)), contracts=coop.running), coop)
    )
    assert outcome.code == (0 if accounts == 3 else TokenError.TOKEN_TERMS)
    coop.decide("ordinary", c("bank.link_token_account", *terms))
    assert count_accounts(coop) == accounts


def test_a_member_has_a_few_senders_and_cannot_touch_those_of_another(coop):
    one, other = coop.members[20:22]
    keep_gas_case(coop, by(one, bank.add_sender(one.address, DIGEST, PROOF)))
    digests = [bytes([n]) * 20 for n in range(SENDERS_MAX + 1)]
    codes = [coop.send(one, c("bank.add_sender", one, digest, PROOF)).code for digest in digests]
    assert codes == [0] * SENDERS_MAX + [TokenError.SENDER]
    assert coop.send(other, c("bank.remove_sender", one, digests[0])).code
    assert coop.send(other, c("bank.remove_sender", other, digests[0])).code == TokenError.SENDER
    assert coop.send(coop.registrar, c("bank.add_sender", other, DIGEST, PROOF)).code
    coop.do(other, c("bank.add_sender", other, digests[0], PROOF))
    keep_gas_case(coop, by(one, bank.remove_sender(one.address, digests[0])))
    coop.do(one, c("bank.remove_sender", one, digests[0]))
    coop.do(one, c("bank.add_sender", one, digests[-1], PROOF))


def test_a_connector_checks_the_balance_and_only_two_officers_reconcile_it(coop):
    def confirm(day, closing, who=KEY):
        return coop.send(who, c("bank.confirm_balance", ACCOUNT, day, closing)).code

    coop.do(KEY, c("bank.post_confirmed", ACCOUNT, to_value(row(coop, 70_00))))
    day = coop.today
    assert confirm(day, 70_00) == TokenError.RECONCILED
    coop.wait(2 * DAY)
    assert confirm(day, 0) == BankError.GAP and confirm(day, 70_00, coop.treasurers[0])
    keep_gas_case(coop, by(KEY, bank.confirm_balance(ACCOUNT, day, 70_00)))
    assert (confirm(day, 70_00), confirm(day, 70_00)) == (0, TokenError.RECONCILED)
    assert coop.ask("bank", "reconciliation", ACCOUNT) is None
    vouch = partial(c, "bank.reconcile_token_account", ACCOUNT, day, 1)
    assert by_two(coop, vouch(69_00)) == BankError.GAP
    assert coop.send(coop.treasurers[0], vouch(70_00), beside=[KEY]).code == ControlsError.SIGNATURES
    keep_gas_case(coop, by_both(*coop.treasurers[:2], bank.reconcile_token_account(ACCOUNT, day, 1, 70_00)))
    assert by_two(coop, vouch(70_00)) == 0
    found, signers = (
        coop.ask("bank", "reconciliation", ACCOUNT),
        (coop.bookkeeper.address, coop.treasurers[0].address),
    )
    assert (found.day, found.bank, found.difference, found.signers) == (day, 70_00, 0, signers)
    short, _ = make_statement(coop, [], ACCOUNT, last_day=day, closing=69_00, difference=-1_00)
    coop.checked(coop.treasurers[0], c("bank.import_statement", ACCOUNT, *to_value(short)))
    assert confirm(day + 1, 70_00) == TokenError.RECONCILED


def test_under_the_earlier_rules_a_connector_reconciles_alone():
    coop = open_office(form=2)
    coop.decide("ordinary", c("bank.link_token_account", *describe()))
    coop.checked(coop.directors[-1], c("bank.appoint_connector", ACCOUNT, KEY))
    coop.do(KEY, c("bank.confirm_balance", ACCOUNT, coop.today - 1, 0))
    assert coop.ask("bank", "reconciliation", ACCOUNT).signers == (KEY.address,)
