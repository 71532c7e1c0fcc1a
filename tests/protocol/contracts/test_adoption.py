"""Modules are switched on, called, upgraded and taken out by real votes."""

from dataclasses import replace

import pytest

from node.backoffice.terms import context
from node.backoffice.terms.form import read_terms
from node.backoffice.terms.governance import VOTE
from node.devtools.testkit.kit import CNY, Coop, Refused
from node.devtools.testkit.scenarios.campaigns import WELL, make_terms, open_the_well, pledge
from protocol import codec
from protocol.builtins import REGISTRY
from protocol.contracts.registry import adoption, upgrades
from protocol.contracts.registry import contract as registry
from protocol.contracts.registry.errors import RegistryError
from protocol.contracts.registry.records import COUNCIL
from protocol.contracts.voting import ballots, proposals
from protocol.contracts.voting.errors import VotingError
from protocol.contracts.voting.records import Vote, get_proposal
from protocol.errors import Code
from protocol.modules.campaigns import first as campaigns
from protocol.modules.campaigns.first import MODULE
from protocol.params import MODULE_IDS, UPGRADE_RETRIES_MAX
from protocol.vm.program import NO_ACTOR, acted_by
from protocol.vm.view import View

ORDINARY, BUDGET, UPGRADE, ON_MODULES = TYPES = 1, 2, 3, 4
NOTHING = bytes(32)


class Village(Coop):
    def __init__(self):
        super().__init__()
        self.voters = self.members("ana", "bo", "cy")
        self.appoint(self.officer, COUNCIL)
        facts = context.Coop("village", (context.Currency(CNY, "CNY", 2),), 100_00)
        for number, like in zip(TYPES, ("ordinary", "budget", "upgrade", "module"), strict=True):
            self.decide(read_terms(VOTE, {"like": like, "number": number}, facts).make_call())
        self.block()

    def carry(self, kind, call):
        """Propose a call, vote for it and wait until it has run; returns the code with which it did."""
        pins = ((call[0], self.registry.by_id[call[0]].version),)
        ana, program = self.voters[0], codec.encode((pins, (acted_by(NO_ACTOR, call),)))
        number = self.call(ana, proposals.propose, ana, kind, "title", NOTHING, program)
        self.wait(until=get_proposal(View(self.state), number).starts)
        for who in self.voters:
            self.call(who, ballots.vote, who, number, Vote.YES)
        self.wait(until=get_proposal(View(self.state), number).ends)
        self.wait(until=get_proposal(View(self.state), number).ready)
        return get_proposal(View(self.state), number).code

    def adopt(self, module, calling_type=BUDGET, kind=ON_MODULES):
        fingerprint = module.compute_fingerprint()
        assert (
            self.carry(kind, adoption.adopt.instruction(module.id, module.version, fingerprint, calling_type))
            == 0
        )

    def announce(self, module):
        key, fingerprint = self.genesis.epoch.validators[0].node_key, module.compute_fingerprint()
        self.call(self.officer, upgrades.installed, self.officer, key, module.id, module.version, fingerprint)

    def runs(self, contract=MODULE):
        return dict(upgrades.get_versions(View(self.state))).get(contract.id)


@pytest.fixture
def village():
    made = Village()
    made.adopt(MODULE)
    made.announce(MODULE)
    return made


def switch_off():
    return adoption.adopt.instruction(MODULE.id, 0, NOTHING, 0)


def test_a_module_is_off_until_one_vote_and_the_validators_word():
    village = Village()
    with village.refuses(Code.UNKNOWN_METHOD):
        open_the_well(village)
    began = village.time
    village.adopt(MODULE)
    assert village.time - began == 8 * 86_400, "1 day to discuss, 5 to vote, 2 to wait"
    for _ in range(5):
        village.block()
    assert village.runs() is None
    village.announce(MODULE)
    open_the_well(village)
    (listed,) = village.ask(adoption.query_modules)
    assert (listed.version, listed.record.type, listed.record.since) == (1, BUDGET, village.time)


def test_a_word_that_comes_after_the_first_try_does_not_wait_for_the_next():
    village = Village()
    village.adopt(MODULE)
    village.block(), village.block()
    village.wait(days=1)
    village.block()
    assert [one.upgrade.tries for one in village.ask(upgrades.query_upgrades)] == [1]
    village.announce(MODULE)
    assert village.runs() == 1


def test_a_module_that_no_validator_has_lapses():
    village = Village()
    village.adopt(MODULE)
    village.block(), village.block()
    for _ in range(UPGRADE_RETRIES_MAX + 1):
        assert village.ask(upgrades.query_upgrades)
        village.wait(days=1)
        village.block()
    assert not village.ask(upgrades.query_upgrades) and village.runs() is None


def test_only_the_named_type_calls_it_and_only_what_is_for_votes(village):
    ana, fund = village.voters[0], village.fund()
    call = campaigns.open_for_coop.instruction(fund, replace_end(village))
    with village.refuses(VotingError.NOT_ALLOWED):
        village.carry(ORDINARY, call)
    with village.refuses(VotingError.NOT_ALLOWED):
        village.carry(BUDGET, campaigns.pledge.instruction(ana, WELL, 1))
    assert village.carry(BUDGET, call) == 0
    assert village.ask(campaigns.query_campaign, WELL).record.fund == fund


def replace_end(village):
    terms = make_terms(village)
    return campaigns.replace(terms, ends=village.in_days(300))


def test_a_type_that_may_not_spend_takes_nothing_from_a_fund(village):
    ana, fund = village.voters[0], village.fund(1_000)
    village.call(ana, campaigns.open_, ana, replace_end(village))
    village.adopt(MODULE, ORDINARY)
    assert village.carry(ORDINARY, campaigns.match.instruction(WELL, fund, 600, 10)) == Code.ROLE
    village.adopt(MODULE, BUDGET)
    assert village.carry(BUDGET, campaigns.match.instruction(WELL, fund, 700, 10)) == 0
    assert village.fund_balance(fund) == 300


def test_the_council_leaves_alone_what_members_have_decided(village):
    for version in (0, 2):
        with village.refuses(RegistryError.FOR_MEMBERS):
            village.call(village.officer, upgrades.upgrade, MODULE.id, version, NOTHING, "", 0)
    village.call(village.officer, upgrades.upgrade, 2_000, 1, NOTHING, "own 1.0", 0)
    assert village.carry(UPGRADE, upgrades.upgrade.instruction(2_001, 1, NOTHING, "ours 1.0", 0)) == 0
    with village.refuses(RegistryError.FOR_MEMBERS):
        village.call(village.officer, upgrades.upgrade, 2_001, 2, NOTHING, "ours 2.0", 0)
    with village.refuses(Code.ROLE):
        village.run(village.officer, switch_off())


@pytest.mark.parametrize("number", [registry.CONTRACT.id, MODULE_IDS[0] - 1, MODULE_IDS[-1] + 1, 1_048])
def test_the_easier_vote_decides_no_builtin_and_no_plugin(number):
    coop = Coop()
    view = View(coop.state)
    upgrades.put_in_force(view, 1_048, 1, NOTHING, "coop-rosca 1.0")
    upgrades.put_in_force(view, 1_048, 0, NOTHING)
    coop.state.apply(view.collect_writes())
    with coop.refuses(RegistryError.NOT_A_MODULE):
        coop.vote(adoption.adopt, number, 9, NOTHING, 0)


def test_it_is_taken_out_only_without_loss_and_comes_back_with_its_records(village):
    ana = village.voters[0]
    village.call(ana, campaigns.open_, ana, campaigns.replace(make_terms(village), ends=village.in_days(20)))
    pledge(village, "bo", 500)
    assert village.carry(ON_MODULES, switch_off()) == RegistryError.STILL_HOLDS
    village.wait(days=13)
    village.decide(switch_off())
    assert village.runs() == 0 and village.gained(village.voters[1]) == 0
    with village.refuses(Code.UNKNOWN_METHOD):
        open_the_well(village)
    village.adopt(MODULE)
    village.announce(MODULE)
    assert village.call(ana, campaigns.open_, ana, make_terms(village)) == WELL + 1


def test_nothing_gets_into_a_module_in_the_block_that_takes_it_out(village):
    with pytest.raises(Refused) as refused:
        village.decide(switch_off(), campaigns.open_for_coop.instruction(village.fund(), make_terms(village)))
    assert refused.value.reason.rule == "module.off"


def test_a_chain_without_the_type_decides_a_module_as_an_upgrade():
    village = Village()
    village.adopt(MODULE, kind=UPGRADE)
    village.announce(MODULE)
    assert village.runs() == 1
    with village.refuses(VotingError.NOT_ALLOWED):
        village.carry(BUDGET, switch_off())


def test_a_plugin_takes_the_place_of_a_module_with_its_number_or_name(monkeypatch):
    for name in ("newer", "_at", "_fingerprints"):
        monkeypatch.setattr(REGISTRY, name, getattr(REGISTRY, name))
    plugin = replace(MODULE, id=2_000, code_hash=b"source")
    REGISTRY.install((plugin,))
    assert REGISTRY.find(MODULE.id, 1) is None and REGISTRY.find(2_000, 1) is plugin
