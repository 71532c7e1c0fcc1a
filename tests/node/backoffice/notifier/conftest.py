"""A village with a notifier in this process, which sends to real servers."""

from collections import Counter
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, redirect_stderr, redirect_stdout
from functools import partial
from io import StringIO
from pathlib import Path
from typing import Any

import pytest

from node.backoffice.notifier.channels import deliver
from node.backoffice.notifier.database import open_notice_book
from node.backoffice.notifier.notifier import Notifier
from node.backoffice.notifier.settings import load_notify_settings
from node.cli import main
from node.cli.session import session
from node.cli.terminal import QUIET, run_command
from node.client.rpc import RpcClient
from node.common.files import write_whole
from node.devtools.localnet.demo_genesis import demo_key
from tests.node.backoffice.notifier.receivers import Hook, Mailbox, serve_hook, serve_mail
from tests.node.cli.member.member_shell import Ran, Village, open_village

DAY = 86_400
SECRET = "a secret of 16 b"


def type_coopd(home: Path, *words: str) -> Ran:
    with redirect_stdout(StringIO()) as out, redirect_stderr(out), pytest.MonkeyPatch.context() as patch:
        for name in ("home", "terminal"):
            patch.setattr(session, name, getattr(session, name))
        with pytest.raises(SystemExit) as ended:
            run_command(
                lambda: session.terminal, lambda: main.app.meta(["--home", str(home), *words], **QUIET)
            )
    return Ran(int(ended.value.code or 0), out.getvalue())


class Post:
    """The notifier of a village at 08:00; it works while a member waits for it, and when a test says so."""

    def __init__(self, village: Village, home: Path, box: Mailbox, hook: Hook) -> None:
        self.village, self.home, self.box, self.hook = village, home, box, hook
        self.calls: Counter[str] = Counter()
        self.stack = ExitStack()
        write_whole(home / "hook.secret", SECRET.encode())
        write_whole(home / "token", b"token\n")

    def start(self, more: str = "") -> None:
        """Start anew, with nothing but what is on disk."""
        self.stack.close()
        url = f"http://127.0.0.1:{self.hook.server_port}/"
        (self.home / "notify.toml").write_text(
            'gateway = "http://localhost:1"\ntoken_file = "token"\n'
            f'mail = {{ host = "127.0.0.1", port = {self.box.port}, from = "coop@mail.test" }}\n'
            f'webhook = {{ url = "{url}", secret_file = "hook.secret" }}\n'
            f"{more}"
        )
        settings = load_notify_settings(self.home / "notify.toml")
        self.book = self.stack.enter_context(open_notice_book(settings.folder))
        self.notifier = Notifier(settings, self.book, self, partial(deliver, settings))

    def call(self, method: str, **params: Any) -> Any:
        self.calls[method] += 1
        return RpcClient("http://localhost:1", "token").call(method, **params)

    def work(self, seconds: int = 0) -> list[tuple[str, str]]:
        """Let time pass, do all that waits, and return the mails."""
        if seconds:
            self.village.advance(seconds)
        while self.notifier.run_round():
            pass
        return self.box.take()

    def subscribe(self, *names: str, flags: str = "--detail") -> None:
        for name in names:
            self.give_key(name)
            self.village.ok(f"--as {name} notify on mail {name}@members.test {flags}")

    def give_key(self, name: str) -> None:
        if not (self.village.home.path / "keys" / f"{name}.json").exists():
            self.village.home.keyring.save(name, demo_key(name), None)

    def act(self, *lines: str) -> None:
        """Type commands, each behind the name of who does."""
        for line in lines:
            self.give_key(line.split()[0])
            self.village.ok(f"-y --as {line}")


@contextmanager
def open_post(village: Village, folder: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Post]:
    # The board of a young co-op would hear of many limits; a test that wants one sets it.
    monkeypatch.setattr("node.backoffice.risk.limits.load_limits", lambda view: {})
    with serve_mail() as box, serve_hook() as hook:
        made = Post(village, folder, box, hook)
        monkeypatch.setattr("node.cli.member.notices.sleep", lambda _: made.notifier.run_round())
        with made.stack:
            made.start()
            made.work()
            yield made


@pytest.fixture
def post(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Post]:
    for village in open_village(tmp_path, monkeypatch, is_private=True):
        village.advance(200 * DAY)
        with open_post(village, tmp_path, monkeypatch) as made:
            yield made
