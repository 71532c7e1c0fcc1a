"""Command lines of `coop` and `coopd` in this process, on the machine of a founder with old books."""

import io
import json
import shlex
from contextlib import redirect_stderr, redirect_stdout
from dataclasses import replace

import pytest

from node.cli.main import app
from node.cli.session import Session, session
from node.cli.terminal import QUIET, run_command
from node.common.config import CONFIG_FILE
from node.store.store import Store
from node.wallet.home import find_vault
from node.wallet.kyc_vault import Vault
from tests.node.backoffice.importer.imported_coop import FOUNDER
from tests.node.cli.member.member_shell import Ran, Village


class Office(Village):
    """`coop` and `coopd`, by the clock of the newest block. Make it before `move_in`."""

    def __init__(self, chain, folder, monkeypatch):
        chain.gateway.daemon.commits = True
        super().__init__(chain.gateway, folder / "coop", monkeypatch)
        self.node_home, own = folder, chain.sitting.own
        self.home.keyring.save(FOUNDER, own, None)
        self.home.keyring.save("board", chain.sitting.board, None)
        vault = Vault(find_vault(self.home.path, chain.registrar.address), own)
        chain.registrar = replace(chain.registrar, vault=vault)
        (folder / CONFIG_FILE).write_text('page_name = "Lakeside SACCO"\n')
        (folder / "genesis.bin").write_bytes(chain.genesis.encode())
        monkeypatch.chdir(folder)
        # One process opens a database only once.
        monkeypatch.setattr(Store, "open", lambda *_, **__: Borrowed(chain.store))

    def coopd(self, line, typed=""):
        words = ["--home", str(self.node_home), *shlex.split(line)]
        with (
            pytest.MonkeyPatch.context() as patch,
            redirect_stdout(io.StringIO()) as out,
            redirect_stderr(out),
        ):
            patch.setattr("sys.stdin", io.StringIO(typed))
            for name, value in vars(Session()).items():
                patch.setattr(session, name, value)
            with pytest.raises(SystemExit) as ended:
                run_command(lambda: session.terminal, lambda: app.meta(words, **QUIET))
        return Ran(int(ended.value.code or 0), out.getvalue())

    def books(self, line, typed=""):
        """Return what `coopd import` says as JSON; of a refusal, its name."""
        said = json.loads(self.coopd(f"--json --yes import {line}", typed).text)
        return said["error"]["label"].rpartition(" ")[2] if "error" in said else said


class Borrowed:
    """A store that stays open when a command closes it."""

    def __init__(self, store):
        self._store = store

    def __getattr__(self, name):
        return getattr(self._store, name)

    def close(self):
        pass
