"""`coopd import ui` as a process of its own."""

import json
import signal
import subprocess
import sys
from contextlib import contextmanager

from tests.node.backoffice.importer.imported_coop import SAMPLES
from tests.patience import PATIENCE_SECONDS


@contextmanager
def books_page(home, folder, *options):
    """Yield the link that the command prints; end it by Ctrl-C, to which it must say nothing."""
    words = ["--home", home, "--json", "import", "ui", folder, *options]
    pipes = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
    with subprocess.Popen([sys.executable, "-m", "node", *map(str, words)], text=True, **pipes) as process:
        try:
            yield json.loads(process.stdout.readline() or process.stderr.read())["link"]
        finally:
            process.send_signal(signal.SIGINT)
            said = process.communicate(timeout=PATIENCE_SECONDS)
    assert (process.returncode, *said) == (0, "", "")


def page_without_node(folder, sample):
    """Serve an empty `folder / "books"`, told what the co-op of a sample was founded with."""
    given = json.loads((SAMPLES / f"{sample}.expected.json").read_text(encoding="utf-8"))["given"]
    kept = {name: value for name, value in given.items() if name not in ("cut_over", "only")}
    (folder / "given.json").write_text(json.dumps(kept))
    return books_page(folder / "no node", folder / "books", "--given", folder / "given.json")
