"""Importing a module loads only what it needs: import-linter's finding, seen in a running process."""

import subprocess
import sys

import pytest

HEAVY = {
    "node.cli.coop": {"libp2p", "lmdb", "trio", "starlette", "uvicorn", "prometheus_client"},
    "node.__main__": {"libp2p", "lmdb", "trio", "starlette", "uvicorn"},
    "node.cli.main": {"libp2p", "lmdb", "trio", "starlette", "uvicorn"},
    "node.cli.operator.run": {"libp2p", "lmdb", "trio", "starlette", "uvicorn"},
    "node.cli.operator.status": {"libp2p", "lmdb", "trio", "starlette", "uvicorn"},
    "node.wallet": {"libp2p", "lmdb"},
    "node.gateway.app": {"libp2p", "trio"},
}
"""The module that a command loads first, and what it must not have loaded by then."""


def list_loaded(module: str) -> set[str]:
    command = [sys.executable, "-c", f"import sys, {module}; print(*sys.modules)"]
    return set(subprocess.run(command, capture_output=True, text=True, check=True).stdout.split())


@pytest.mark.parametrize("module", HEAVY)
def test_an_entry_point_loads_nothing_heavy(module: str) -> None:
    assert not HEAVY[module] & list_loaded(module), "import it inside the function that needs it"


def test_everyday_commands_of_members_load_not_all_contracts() -> None:
    files = "loan cash membership keys overview pay savings statements transactions verify votes"
    modules = ", ".join(f"node.cli.member.{name}" for name in files.split())
    assert "protocol.builtins" not in list_loaded(modules)


def test_a_balance_is_shown_without_the_code_of_proofs_and_contracts() -> None:
    assert not {"protocol.light", "protocol.vm.contract"} & list_loaded(
        "node.cli.coop, node.cli.member.overview"
    )


def test_a_constant_of_the_ledger_loads_no_other_contract() -> None:
    loaded = list_loaded("protocol.contracts.ledger.accounts")
    assert {name.split(".")[2] for name in loaded if name.startswith("protocol.contracts.")} == {"ledger"}


def test_the_daemon_loads_no_library_of_what_it_leaves_out_of_libp2p() -> None:
    loaded = list_loaded("node.daemon.app")
    assert "libp2p.pubsub" in loaded
    assert not {"zeroconf", "cbor2", "httpx", "requests", "websockets", "dns"} & loaded
