"""The stored demos start with real nodes, keep their reports and go on."""

from collections.abc import Iterator

import pytest

from node.client.transactions import send
from node.common.failure import Failure
from node.devtools.localnet.cluster import LocalNet
from node.devtools.localnet.demo_genesis import demo_address
from tests.cluster.real_cluster import wait_equal, wait_until
from tests.node.transfers import build_transfer
from tests.protocol.browser_keys import PASSKEY
from tests.released.stored_books import CURRENCY, DEMOS, FIRST_RELEASE, name_of
from tests.released.stored_coop import (
    StoredCoop,
    adopt_controls,
    assert_pays,
    assert_reports_kept,
    assert_sound,
)

ADA = "--home coop --as ada"
RECORDED_COMMANDS = {"bft-votes": 0, "raft-books": 0, "year-modules": 14}

pytestmark = pytest.mark.cluster


@pytest.fixture(scope="module", params=DEMOS, ids=name_of)
def demo(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Iterator[StoredCoop]:
    """The nodes on BFT run the next version of the database, so they convert theirs first."""
    coopd = "tests.released.next_version" if name_of(request.param) == "bft-votes" else "node.__main__"
    with StoredCoop(request.param, tmp_path_factory.mktemp("stored") / "ln", coopd).running() as coop:
        yield coop


def test_the_recorded_reports_are_unchanged(demo: StoredCoop) -> None:
    assert_reports_kept(demo, RECORDED_COMMANDS[name_of(demo.archive)])


def test_the_chain_goes_on(demo: StoredCoop) -> None:
    assert_pays(demo, ADA, "bo")
    if demo.archive in FIRST_RELEASE:
        let_passkeys_sign(demo)
    assert pay_by_passkey(demo)
    wait_equal(LocalNet.open(demo.home))
    assert_sound(demo)


def test_the_chain_adopts_internal_control_and_goes_on(demo: StoredCoop) -> None:
    adopt_controls(demo, ".", lambda: demo.run("coopd --home . localnet advance 9h --steps 1"))
    assert_pays(demo, ADA, "bo")
    alone = demo.attempt("coop --home coop --as dan --yes --json call members grant_role ada registrar 0")
    assert alone.returncode, "one director no longer appoints anybody"
    wait_equal(LocalNet.open(demo.home))
    assert_sound(demo)


def pay_by_passkey(demo: StoredCoop) -> bool:
    genesis = LocalNet.open(demo.home).genesis
    now = int(demo.client.call("node_getStatus")["clock"]) // 1_000
    tx = build_transfer(genesis, demo_address("ada"), demo_address("bo"), CURRENCY, 1, now=now)
    return bool(send(demo.client, PASSKEY.sign_transaction(genesis, tx), 30_000)["ok"])


def let_passkeys_sign(demo: StoredCoop) -> None:
    """Register Ada's passkey, and upgrade to version 2 of auth with the operators' commands."""

    def is_in_force() -> bool:
        demo.run(f"coop {ADA} --yes pay bo 1")
        return bool(demo.client.call("page_getSetup")["browserKeys"])

    demo.run(f"coop {ADA} --yes device add 0x{PASSKEY.public_key.hex()}")
    with pytest.raises(Failure) as refused:
        pay_by_passkey(demo)
    assert refused.value.label == "E1115 tx.not_yet"
    assert "auth" in demo.run("coopd --home . contract ls --builtin")
    demo.run("coopd --home . --yes contract decide 2 2")
    wait_equal(LocalNet.open(demo.home))
    demo.run("coopd --home . contract installed 2 2")
    demo.run("coopd --home . localnet advance 25h")
    wait_until(is_in_force, "version 2 runs")
