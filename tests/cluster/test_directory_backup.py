"""The demo village on three real nodes: its directory is filled, and outlives the loss of both copies."""

import io
import json
import shutil
from pathlib import Path

import pytest

from node.wallet.paper_key import generate_paper_key
from node.wallet.recovery_key import derive_recovery_key, format_public_half
from tests.cluster.real_cluster import coopd, wait_served, wait_until
from tests.node.backoffice.notifier.conftest import type_coopd
from tests.node.cli.member.member_shell import type_command

pytestmark = [pytest.mark.cluster, pytest.mark.slow]


def find_names(net, node):
    words = ["--home", str(net.member_home), "--as", "till", "--rpc", node.url, "--json"]
    code, text = type_command([*words, "directory", "search", "ada"])
    return [one["name"] for one in json.loads(text)["items"]] if code == 0 else []


def test_both_directory_nodes_are_wiped_and_recover_from_the_backup(net, tmp_path, monkeypatch):
    first, second, third = net.state.nodes
    home, paper = Path(first.home), generate_paper_key()
    for node in (first, second):
        wait_until(lambda node=node: find_names(net, node) == ["Ada Okembe"], "the demo has names", 0.5)
    assert not Path(third.home, "directory").exists()
    (home / "recovery-key.pub").write_bytes(format_public_half(derive_recovery_key(paper).public_key))
    assert "member directory" not in coopd("backup", "run", str(tmp_path / "backup"), home=home).stderr

    net.stop()
    for node in (first, second):
        shutil.rmtree(Path(node.home, "directory"))
    coopd("localnet", "up", "--detach", home=net.home)
    wait_served(first, 1)
    assert find_names(net, first) == []
    monkeypatch.setattr("sys.stdin", io.StringIO(paper + "\n"))
    assert "directory restored: 114." in type_coopd(home, "backup", "unseal").text
    for node in (first, second):
        wait_until(lambda node=node: find_names(net, node) == ["Ada Okembe"], "the names are back", 0.5)
