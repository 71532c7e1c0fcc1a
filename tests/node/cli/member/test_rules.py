"""`coop upgrades`: contract upgrades are shown and proposed, and validators declare that they have them."""

import time
from collections.abc import Iterator
from pathlib import Path

import pytest

from node.cli.member import rules, votes
from node.cli.member.member_session import session
from node.cli.terminal import Terminal
from node.common.failure import Failure
from node.common.i18n.rule_changes import explain_upgrade, explain_version, list_newer, make_upgrade
from node.daemon.monitoring.version_announcer import make_announcement
from node.devtools.localnet import demo_genesis
from protocol.builtins import LATER_VERSIONS
from protocol.contracts import privacy
from protocol.contracts.registry.upgrades import upgrade
from protocol.contracts.savings.contract import VERSION_4
from protocol.params import UPGRADE_RETRY_SECONDS
from tests.node.cli.member.in_process import open_session
from tests.node.small_chain import SmallChain


@pytest.fixture
def chain(
    request: pytest.FixtureRequest, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> Iterator[SmallChain]:
    """A chain that began with some versions: a village, or one with a plain board."""
    versions, is_village = request.param
    monkeypatch.setattr(demo_genesis, "NEWEST", versions)
    founded = SmallChain(
        tmp_path / "store", (int(time.time()) - 60) * 1_000, spare=1, is_village=is_village, has_controls=True
    )
    founded.commit_later(1)
    for _ in open_session(founded, tmp_path / "home", monkeypatch):
        yield founded


@pytest.mark.parametrize("language", ["en", "zh"])
@pytest.mark.parametrize("chain", [((), True)], indirect=True)
def test_members_read_what_changes(
    chain: SmallChain, language: str, capsys: pytest.CaptureFixture[str]
) -> None:
    session.terminal = Terminal(yes=True, language=language)
    newest = {later.id: later for later in LATER_VERSIONS}
    together = [later for later in newest.values() if later is not privacy.CONTRACT]
    wanted = [one.render(language) for later in together for one in explain_version(later)]
    for command in (rules.show, rules.propose, lambda: votes.show(1)):
        command()
        said = "".join(capsys.readouterr())
        assert [line for line in wanted if line not in said] == []
    changes = session.client().call("gov_get", proposal=1)["changes"]
    sentences = [one for call in changes for one in call]
    (limits,) = [one[language] for one in sentences if one["en"].startswith("These limits would follow")]
    assert sorted(one[language] for one in sentences) == sorted([*wanted, limits])
    with pytest.raises(Failure) as refused:
        rules.propose()
    assert refused.value.why == "proposal 1 already proposes the same."


@pytest.mark.parametrize("chain", [((), True)], indirect=True)
def test_private_proofs_take_a_vote_of_their_own(
    chain: SmallChain, capsys: pytest.CaptureFixture[str]
) -> None:
    rules.show()
    assert "This needs a vote of its own: coop upgrades propose --private-proofs" in capsys.readouterr().out
    rules.propose(private_proofs=True)
    (changes,) = session.client().call("gov_get", proposal=1)["changes"]
    assert [one["en"] for one in changes] == [one.render("en") for one in explain_version(privacy.CONTRACT)]


@pytest.mark.parametrize("chain", [(demo_genesis.NEWEST, True)], indirect=True)
def test_a_new_chain_has_nothing_to_decide(chain: SmallChain, capsys: pytest.CaptureFixture[str]) -> None:
    rules.show()
    assert "is running the latest contract versions" in capsys.readouterr().out
    with pytest.raises(Failure, match="Nothing was proposed"):
        rules.propose()


@pytest.mark.parametrize("chain", [((), False)], indirect=True)
def test_another_fingerprint_gets_neither_our_words_nor_our_signature(chain: SmallChain) -> None:
    strange = upgrade.instruction(VERSION_4.id, 4, bytes(32), "", 0)
    assert explain_upgrade(make_upgrade(VERSION_4)) and not explain_upgrade(strange)
    chain.commit(chain.sign_as_board(strange))
    assert session.client().call("registry_upgrades")["value"]
    assert make_announcement(chain.executor, chain.operators[0].node_key, int(time.time())) is None


@pytest.mark.parametrize("chain", [((), False)], indirect=True)
def test_each_validator_says_once_that_it_has_what_is_decided(chain: SmallChain) -> None:
    chain.commit(
        chain.sign_as_board(upgrade.instruction(VERSION_4.id, 4, VERSION_4.compute_fingerprint(), "", 0))
    )
    assert [one.contract for one in list_newer(session.client().call) if one.is_decided] == [VERSION_4]
    *validators, spare = [one.node_key for one in chain.operators]
    now = int(time.time())
    assert make_announcement(chain.executor, spare, now) is None
    for key in validators[:2]:
        signed = make_announcement(chain.executor, key, now)
        assert signed is not None
        chain.commit(signed)
        assert make_announcement(chain.executor, key, now) is None
    chain.commit_later(UPGRADE_RETRY_SECONDS)
    assert session.client().call("registry_versions")["value"] == [{"contract": VERSION_4.id, "version": 4}]
