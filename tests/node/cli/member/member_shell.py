"""Whole command lines of `coop` in this process, at the gateway of a village whose blocks set the clock."""

import io
import json
import shlex
from collections.abc import Callable, Iterator
from contextlib import redirect_stderr, redirect_stdout
from pathlib import Path
from typing import Any, NamedTuple

import pytest

from node.cli.coop import app
from node.cli.member.member_session import Session, session
from node.cli.terminal import QUIET, run_command
from node.client.profile import Connection, Profile
from node.client.rpc import RpcClient
from node.devtools.localnet.demo_genesis import demo_address, demo_key
from protocol.chain.transaction import decode_signed
from tests.node.gateway.conftest import Caller, open_gateway
from tests.node.small_chain import SmallChain

FOUNDED_MS = 2_208_988_800_000
"""2040-01-01 08:00 in the village."""


class Ran(NamedTuple):
    code: int
    text: str


def type_command(words: list[str], stdin: bytes = b"", *, is_terminal: bool = False) -> Ran:
    """Run `coop` with a fresh session."""
    typed = io.TextIOWrapper(io.BytesIO(stdin))
    typed.isatty = lambda: is_terminal  # type: ignore[method-assign]
    with (
        pytest.MonkeyPatch.context() as patch,
        redirect_stdout(io.StringIO()) as out,
        redirect_stderr(out),
    ):
        patch.setattr("sys.stdin", typed)
        for name, value in vars(Session()).items():
            patch.setattr(session, name, value)
        with pytest.raises(SystemExit) as ended:
            run_command(lambda: session.terminal, lambda: app.meta(words, **QUIET))
    return Ran(int(ended.value.code or 0), out.getvalue())


class Village:
    """Runs what a member types; `is_lost` says of which requests a proxy loses the answer."""

    def __init__(self, gateway: Caller, folder: Path, monkeypatch: pytest.MonkeyPatch) -> None:
        self.gateway, self.chain, self.daemon = gateway, gateway.chain, gateway.daemon
        self.home = Profile(folder)
        self.is_lost: Callable[[str], bool] = lambda method: False
        self.idle_seconds = 0
        self.home.pin(Connection("http://localhost:1"), self.chain.genesis)
        for name in ("ada", "bo", "cy", "dan", "eve"):
            self.home.keyring.save(name, demo_key(name), None)
        monkeypatch.setattr("time.time", lambda: self.chain.executor.head.time_ms / 1_000 + self.idle_seconds)
        monkeypatch.setattr(RpcClient, "_request", lambda *given, **_: self._carry(*given))
        monkeypatch.setenv("COOP_HOME", str(folder))
        monkeypatch.setenv("COOPD_HOME", str(folder / "no-node"))
        monkeypatch.setenv("COOP_LANG", "en")
        monkeypatch.setattr("getpass.getpass", input)

    def _carry(self, client: RpcClient, verb: str, path: str, body: bytes | None) -> tuple[int, bytes]:
        asked = json.loads(body or "{}")
        for wait in {"timeoutMs", "waitMs"} & set(asked.get("params", ())):
            asked["params"][wait] = 1  # Blocks are made at once here, or never.
        answer = self.gateway.request(verb, path, content=json.dumps(asked), headers=client._headers)
        return (502, b"<html>") if self.is_lost(asked.get("method")) else (answer.status_code, answer.content)

    def __call__(self, line: str | list[str], stdin: bytes = b"", *, is_terminal: bool = False) -> Ran:
        words = shlex.split(line) if isinstance(line, str) else line
        return type_command(words, stdin, is_terminal=is_terminal)

    def ok(self, line: str, stdin: bytes = b"") -> str:
        code, text = self(line, stdin)
        assert code == 0, text
        return text

    def json(self, line: str) -> Any:
        return json.loads(self.ok(f"--json {line}"))

    def address(self, name: str) -> str:
        return self.home.format_address(demo_address(name))

    def balance(self, name: str) -> int:
        return int(self.json(f"--as {name} me")["balances"][0]["posted"])

    def spend_all(self, name: str) -> None:
        """Empty a current account, so that set-off finds nothing and a loan falls into arrears."""
        self.ok(f"--as {name} -y pay dan {self.balance(name) / 100:.2f}")

    def advance(self, seconds: int) -> None:
        self.gateway.service.on_committed(self.chain.commit_later(seconds).height)

    def commit_what_waits(self) -> None:
        self.daemon.commits = True
        self.daemon.commit(decode_signed(self.daemon.submitted[-1], self.chain.genesis_hash))


def open_village(
    folder: Path, monkeypatch: pytest.MonkeyPatch, *, is_private: bool, has_controls: bool = False
) -> Iterator[Village]:
    chain = SmallChain(folder / "store", FOUNDED_MS, is_village=True, has_controls=has_controls)
    chain.commit()
    monkeypatch.chdir(folder)
    for gateway in open_gateway(chain, trusts_machine=not is_private):
        yield Village(gateway, folder / "home", monkeypatch)
