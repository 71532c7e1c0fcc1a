"""Readiness that is true: a validator that is ready signs, and whatever keeps it from that is seen."""

import shutil
from dataclasses import replace
from pathlib import Path

import pytest
import trio

from node.common.config import CONSENSUS_KEY
from node.common.i18n.translation import translate
from node.common.metrics import DAEMON_METRICS
from node.common.service_health import Failing, Health, save_health
from node.daemon.consensus.signer import Signer
from node.daemon.ipc import metric_samples
from node.daemon.monitoring import health
from node.daemon.monitoring.health import BACKUP_AGE_SECONDS_MAX, DISK_FREE_BYTES_WARNED, KINDS
from node.store.backup.last_backup import LastBackup, save_last_backup
from node.store.environment import DISK_FREE_BYTES_MIN, Environment
from node.wallet.keyring import Keyring
from protocol.chain.validators import EngineKind
from tests.chinese import COMMAND, ENGLISH
from tests.node.daemon.test_app import ADA, ASSET, CASHIER, Cluster, address_of, cluster
from tests.protocol.calls import assets


class Seen:
    """What a node says of itself. `kinds` leaves out that these chains have no internal control."""

    def __init__(self, net: Cluster, index: int) -> None:
        status = net.nodes[index].ipc._handlers.status()
        self.is_ready = status.ready
        self.text = "; ".join(status.warnings)
        for warning in status.warnings:
            assert not ENGLISH.search(COMMAND.sub("", translate(warning, "zh"))), f"no Chinese for: {warning}"
        self.samples = {(s.name, *[value for _, value in s.labels]): s.micro / 1e6 for s in status.samples}
        self.kinds = {kind for kind in KINDS if self.samples["warnings", kind]} - {"no_controls"}
        self.names = {(s.name, *[name for name, _ in s.labels]) for s in status.samples}


async def height_everywhere(net: Cluster, height: int) -> None:
    await net.until(lambda: all(node.executor.head.height >= height for node in net.nodes.values()))


async def make_blocks(net: Cluster, count: int) -> None:
    for number in range(count):
        program = assets.cash_in(address_of(CASHIER), address_of(ADA), ASSET, amount=10, ref=b"r%d" % number)
        cash = net.sign(CASHIER, program, sequence=number)
        await net.nodes[0].intake.submit([cash.raw])
        await net.committed(cash.id)


async def test_a_node_warns_of_a_chain_without_internal_control_and_is_ready(tmp_path: Path) -> None:
    async with cluster(tmp_path) as net:
        leader = await net.has_leader()
        await net.until(
            lambda: Seen(net, leader).is_ready and bool(Seen(net, leader).samples["warnings", "no_controls"])
        )
        assert "internal control is not running" in Seen(net, leader).text


async def test_a_validator_that_signs_is_ready_and_every_number_is_described(tmp_path: Path) -> None:
    async with cluster(tmp_path) as net:
        leader = await net.has_leader()
        await height_everywhere(net, 1)
        place = net.configs[leader].snapshots_path / "1"
        place.mkdir(parents=True)
        (place / "manifest").write_bytes(b"")
        save_last_backup(net.configs[leader], LastBackup(net.nodes[leader].clock.wall_ms(), 1, "/backup"))
        await net.until(lambda: Seen(net, leader).is_ready)
        seen = Seen(net, leader)
        assert not seen.kinds & {kind for kind, is_ready in KINDS.items() if not is_ready}
        assert (seen.samples["signing",], seen.samples["quorum",]) == (1, 1)
        assert 2 <= seen.samples["certificate_signers",] <= 3
        assert 0 <= seen.samples["snapshot_age_seconds",] < 600
        assert seen.names == {(metric.name, *metric.labels) for metric in DAEMON_METRICS}
        await make_blocks(net, 2)
        # A certificate may lack the third one; whoever led has heard it.
        await net.until(
            lambda: all(
                max(Seen(net, node).samples["last_signed_height", f"n{i}"] for node in range(3)) >= 2
                for i in range(3)
            )
        )


async def test_a_validator_without_signing_record_or_key_is_not_ready(tmp_path: Path) -> None:
    async with cluster(tmp_path) as net:
        await height_everywhere(net, 1)
        await net.kill(1)
        net.configs[1].guard_path.unlink()
        await net.start(1)
        await net.until(lambda: Seen(net, 1).kinds == {"not_signing"})
        seen = Seen(net, 1)
        assert not seen.is_ready and seen.samples["signing",] == 0 and seen.samples["quorum",] == 1
        assert "no signing state" in seen.text
        await net.kill(1)
        shutil.rmtree(net.configs[1].keys_path)
        Keyring(net.configs[1].keys_path).create(CONSENSUS_KEY, None)
        await net.start(1)
        await net.until(lambda: "not_signing" in Seen(net, 1).kinds)
        seen = Seen(net, 1)
        assert not seen.is_ready and seen.samples["signing",] == 0
        assert "its consensus key is not on this machine" in seen.text


async def test_the_only_validator_gives_its_signing_state_as_the_only_reason(tmp_path: Path) -> None:
    async with cluster(tmp_path, validators_count=1) as net:
        await height_everywhere(net, 1)
        await net.kill(0)
        for file in net.configs[0].home.glob("sign_state*"):  # A restore has neither the state nor its lease.
            file.unlink()
        await net.start(0)
        seen, height = Seen(net, 0), net.nodes[0].executor.head.height
        assert not seen.is_ready and seen.kinds == {"not_signing"}
        assert f"coopd keys adopt --after {height}" in seen.text and "rotate" not in seen.text
        await net.kill(0)
        key = Keyring(net.configs[0].keys_path).entry(CONSENSUS_KEY).public_key
        Signer.create(net.configs[0].guard_path, key, height)
        await net.start(0)
        seen = Seen(net, 0)
        assert seen.kinds == {"not_signing"} and "checking whether its key is in use" in seen.text


async def test_nodes_that_lost_their_books_are_not_ready(tmp_path: Path) -> None:
    """All three forget their databases in one evening: nobody may say that all is well at height 0."""
    async with cluster(tmp_path) as net:
        await make_blocks(net, 3)
        for index in range(3):
            await net.kill(index)
            shutil.rmtree(net.configs[index].store_path)
        for index in range(3):
            await net.start(index)
        with trio.move_on_after(2):
            await net.until(lambda: any(Seen(net, index).is_ready for index in range(3)))
            pytest.fail("a node without its books called itself ready")
        # Two votes make a block: on a busy machine the third node may never have cast one.
        voters = [seen for index in range(3) if "below_signing_record" in (seen := Seen(net, index)).kinds]
        assert len(voters) >= 2 and all("lost the record of that vote, so it" in seen.text for seen in voters)


@pytest.mark.parametrize("engine", list(EngineKind))
async def test_a_missing_quorum_is_seen(tmp_path: Path, engine: EngineKind) -> None:
    count = 3 if engine is EngineKind.RAFT else 4
    async with cluster(tmp_path, validators_count=count, engine=engine) as net:
        await height_everywhere(net, 1)
        await net.until(lambda: Seen(net, 0).is_ready)
        for index in range(1, 3):
            await net.kill(index)
        await net.until(lambda: "no_quorum" in Seen(net, 0).kinds)
        seen = Seen(net, 0)
        assert (
            not seen.is_ready
            and seen.samples["quorum",] == 0
            and "the chain cannot make progress" in seen.text
        )


async def test_an_observer_sees_the_quorum_go_and_come_back(tmp_path: Path) -> None:
    async with cluster(tmp_path, observers=1) as net:
        observer = net.nodes[3]
        await net.until(lambda: len(observer.network.peers()) == 3)
        await net.kill(0)
        await net.until(lambda: len(observer.network.peers()) == 2)
        assert Seen(net, 3).samples["quorum",] == 1
        await net.kill(1)
        await net.until(lambda: Seen(net, 3).samples["quorum",] == 0)
        await net.start(1)
        await net.until(lambda: Seen(net, 3).samples["quorum",] == 1)


async def test_a_node_whose_newest_block_is_old_is_not_ready(tmp_path: Path) -> None:
    async with cluster(tmp_path, validators_count=1, observers=1) as net:
        await height_everywhere(net, 1)
        await net.until(lambda: Seen(net, 1).is_ready)
        observer, made_ms = net.nodes[1], net.nodes[1].executor.head.time_ms
        for age_ms, kinds in ((0, set()), (1_000, {"behind"})):
            now_ms = made_ms + health.HEAD_AGE_SECONDS_MAX * 1_000 + age_ms
            observer.agreed_clock.wall_ms = lambda now_ms=now_ms: now_ms
            assert (Seen(net, 1).kinds, Seen(net, 1).is_ready) == (kinds, not kinds)
        assert "no block for 15 minutes" in Seen(net, 1).text


async def test_an_old_backup_is_seen_and_ends_nothing(tmp_path: Path) -> None:
    async with cluster(tmp_path, validators_count=1) as net:
        await height_everywhere(net, 1)
        assert Seen(net, 0).kinds == set(), "a chain of development needs none"
        for age, kinds in (
            (BACKUP_AGE_SECONDS_MAX - 60, set()),
            (BACKUP_AGE_SECONDS_MAX + 60, {"backup_old"}),
        ):
            made_ms = net.nodes[0].clock.wall_ms() - age * 1_000
            save_last_backup(net.configs[0], LastBackup(made_ms, 1, "/backup"))
            seen = Seen(net, 0)
            assert (seen.kinds, seen.is_ready) == (kinds, True)
            assert age <= seen.samples["backup_age_seconds",] < age + 60
        net.configs[0].last_backup_path.unlink()
        rules = replace(net.nodes[0].executor.rules, is_dev=False)
        net.nodes[0].executor.rules = rules
        assert Seen(net, 0).kinds == {"backup_old"}


async def test_a_failing_notifier_and_a_stopped_connector_are_seen_and_end_nothing(tmp_path: Path) -> None:
    async with cluster(tmp_path, validators_count=1) as net:
        await height_everywhere(net, 1)
        home, now = net.configs[0].home, net.nodes[0].clock.wall_ms() // 1_000
        (home / "notify").mkdir()
        save_health(home / "notify", Health(now, (Failing("mail", now - 7_200, "SMTP 535"),)))
        assert Seen(net, 0).kinds == set(), "the notifier's settings have been removed"
        (home / "notify.toml").touch()
        seen = Seen(net, 0)
        assert (seen.kinds, seen.is_ready) == ({"notifications_failing"}, True) and "SMTP 535" in seen.text
        (home / "connector-state").mkdir()
        (home / "bank.toml").touch()
        save_health(home / "connector-state", Health(now - 3_600))
        seen = Seen(net, 0)
        assert (seen.kinds, seen.is_ready) == ({"notifications_failing", "connector_failing"}, True)


async def test_growth_is_seen_long_before_the_limits(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    async with cluster(tmp_path, validators_count=1) as net:
        await height_everywhere(net, 1)
        samples, node = Seen(net, 0).samples, net.nodes[0]
        limit, capacity = samples["database_limit_bytes",], samples["state_tree_capacity_keys",]
        assert (limit, capacity) == (128 << 30, 256 << node.store.genesis().tree_bits)
        assert 0 < samples["database_bytes",] < 1 << 30
        with node.store.view() as state:
            assert samples["state_keys",] == len(list(state.scan(b"")))
        used, keys = (int(most) * health.FILLED_PCT_WARNED // 100 for most in (limit, capacity))
        for less, kinds in ((1, set()), (0, {"database_filling", "state_tree_filling"})):
            monkeypatch.setattr(Environment, "used_bytes", lambda _, less=less: used - less)
            monkeypatch.setattr(type(node.executor.tree), "size", keys - less)
            seen = Seen(net, 0)
            assert (seen.kinds, seen.is_ready) == (kinds, True)
        assert "75 % of its limit of 128 GiB" in seen.text and "raise database_limit_gib" in seen.text


async def test_a_full_disk_is_seen_before_the_next_block(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    async with cluster(tmp_path, validators_count=1) as net:
        await height_everywhere(net, 1)
        for free, kinds, is_ready in (
            (DISK_FREE_BYTES_WARNED, set(), True),
            (DISK_FREE_BYTES_WARNED - 1, {"disk_filling"}, True),
            (DISK_FREE_BYTES_MIN, {"disk_filling"}, True),
            (DISK_FREE_BYTES_MIN - 1, {"disk_full"}, False),
        ):
            for module in (health, metric_samples):
                monkeypatch.setattr(module, "free_disk_bytes", lambda path, free=free: free)
            seen = Seen(net, 0)
            assert (seen.kinds, seen.is_ready) == (kinds, is_ready)
            assert seen.samples["disk_free_bytes",] == free


async def test_a_validator_names_another_to_which_it_has_long_had_no_link(tmp_path: Path) -> None:
    async with cluster(tmp_path) as net:
        await net.until(lambda: len(net.nodes[0].links.peers()) == 2)
        links, lost = net.nodes[0].links, net.nodes[2].links.me
        await net.kill(2)
        await net.until(lambda: lost not in links.peers() and Seen(net, 0).is_ready)
        assert "validator_unreachable" not in Seen(net, 0).kinds
        links._unlinked_since[lost] -= 3_600
        await net.until(lambda: Seen(net, 0).is_ready)
        seen = Seen(net, 0)
        assert "validator_unreachable" in seen.kinds and seen.text.count("no connection to") == 1
        assert "no connection to the validator n2 for 6" in seen.text
        await net.start(2)
        await net.until(lambda: "validator_unreachable" not in Seen(net, 0).kinds)
