"""The image: every step of the Dockerfile carried out, and the node in it reached from another machine."""

import json
import shlex
import signal
import subprocess
import sys
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path

import pytest

from node.devtools.localnet.cluster import LocalNet, LocalNode
from tests.cluster.quick_start import read_blocks
from tests.cluster.real_cluster import wait_until
from tests.netns import namespaces
from tests.netns.namespaces import Namespaces
from tests.packaging.compose import Compose
from tests.packaging.conftest import ROOT
from tests.packaging.image import Builder, Stage, export_context, missing, private_mounts

CONTAINER, ELSEWHERE = 0, 1

pytestmark = [
    pytest.mark.cluster,
    pytest.mark.skipif((why := missing() or namespaces.missing()) is not None, reason=str(why)),
]

FOUND = (
    "found --name Lakeside --kind sacco --currency KES --zone Africa/Nairobi --share-price 500 --who wema "
    "--plain --yes"
)

ASK = """
import json, sys, urllib.request
url, token = sys.argv[1:]
body = json.dumps({"jsonrpc": "2.0", "id": 1, "method": "node_getStatus", "params": {}}).encode()
headers = {"Content-Type": "application/json", "Authorization": f"Bearer {token}"}
print(urllib.request.urlopen(urllib.request.Request(url, body, headers), timeout=5).read().decode())
"""


@pytest.fixture(scope="module")
def built(release: Path, tmp_path_factory: pytest.TempPathFactory) -> Iterator[tuple[Builder, Stage]]:
    assert release.exists(), "the build takes from its cache what making a release has fetched"
    context = export_context(ROOT, tmp_path_factory.mktemp("context"))
    caches = {"/src/dist/downloads": ROOT / "dist/downloads"}
    python = ".".join(map(str, sys.version_info[:2]))
    with private_mounts() as mounts:
        builder = Builder(mounts, context, caches, {"PYTHON": python, "SOURCE_COMMIT": "0123abcdef"})
        yield builder, builder.build((ROOT / "Dockerfile").read_text())


def test_the_steps_of_the_guide_found_back_up_and_restore(
    built: tuple[Builder, Stage], tmp_path: Path
) -> None:
    blocks = read_blocks("docs/operators/install.md")
    prepare, start, back_up, restore = [block for block in blocks if block.startswith("docker compose")]
    with Namespaces(1) as net, ExitStack() as stack:
        compose = Compose(*built, net, tmp_path)
        stack.callback(compose.stop)
        files, volume = compose.mounts["/files"], compose.mounts["/var/lib/coopd"]
        compose.type(prepare)
        assert len(list(files.glob("north*.toml"))) == 1, "the key card is where the host can take it"
        compose.type(f"docker compose run --rm coopd {FOUND}")
        assert "leader" in compose.type(start)
        assert "Backup verified" in compose.type(back_up)
        assert (files / "journal.csv").exists()
        compose.type("docker compose down")
        genesis = (volume / "genesis.bin").read_bytes()
        subprocess.run(["find", volume, "-mindepth", "1", "-delete"], check=True)
        assert "Restored up to block" in compose.type(restore)
        assert (volume / "genesis.bin").read_bytes() == genesis


def test_the_image_reports_the_commit_that_its_build_was_given(built: tuple[Builder, Stage]) -> None:
    builder, image = built
    done = subprocess.run(
        builder.inside(image, "coopd --version"), capture_output=True, text=True, check=True
    )
    assert done.stderr == "commit 0123abcd\n"


def test_the_image_runs_a_node_that_others_reach(built: tuple[Builder, Stage], tmp_path: Path) -> None:
    """Two validators, so no block without both: n1 in the image, which cannot reach n2, and n2 elsewhere."""
    builder, image = built
    inner, outer = LocalNet.create(tmp_path / "net", 2).state.nodes
    with Namespaces(2) as net, ExitStack() as stack:
        token = fill_volume(builder, image, inner)
        options = {"COOPD_GATEWAY_NAMES": net.host(CONTAINER), "COOPD_GATEWAY_WITH_NODE": "true"}
        command = builder.inside(image, f"exec {shlex.join(image.entry)}", **options)
        log = stack.enter_context((tmp_path / "container.log").open("wb"))
        container = stack.enter_context(
            subprocess.Popen(net.inside(CONTAINER, command), stdout=log, stderr=log)
        )
        stack.callback(container.kill)
        settings = Path(outer.home) / "coopd.toml"
        settings.write_text(
            settings.read_text().replace('host = "127.0.0.1"', f'host = "{net.host(CONTAINER)}"')
        )
        command = [sys.executable, "-m", "node", "run", "--no-gateway", "--home", outer.home]
        other = stack.enter_context(subprocess.Popen(net.inside(ELSEWHERE, command), stdout=log, stderr=log))
        stack.callback(other.kill)

        url = f"http://{net.host(CONTAINER)}:{inner.gateway_port}/rpc"
        ask = net.inside(ELSEWHERE, [sys.executable, "-c", ASK, url, token])

        def has_blocks() -> bool:
            assert container.poll() is None, (tmp_path / "container.log").read_text()
            answer = subprocess.run(ask, capture_output=True, text=True, check=False)
            status = json.loads(answer.stdout).get("result") if answer.returncode == 0 else None
            return status is not None and int(status["height"]) > 0  # without a result the node still starts

        wait_until(has_blocks, "a block that both have signed")
        check = subprocess.run(
            builder.inside(image, image.health), capture_output=True, text=True, check=False
        )
        assert check.returncode == 0, check.stdout + check.stderr
        container.send_signal(signal.SIGTERM)
        assert container.wait(60) == 0


def fill_volume(builder: Builder, image: Stage, node: LocalNode) -> str:
    """Give the data of a node to the container; return the token that it makes there."""
    volume = f"{image.root}{image.folder}"
    builder.run("cp", "-a", "-T", node.home, volume)
    builder.run("chown", "-R", image.user, volume)
    command = builder.inside(image, "coopd --quiet keys token && cat gateway.token")
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout.splitlines()[-1]
