"""A village with an auditor, at a gateway that trusts nobody, in which tests type `coop` and `coopd`."""

import io
import json
import shlex
import time
from contextlib import redirect_stderr, redirect_stdout

import pytest

from node.cli import main
from node.cli.session import session
from node.cli.terminal import QUIET, run_command
from node.client.signers import sign_proof
from node.devtools.localnet.demo_genesis import demo_address, demo_key
from tests.node.backoffice.risk import village_years
from tests.node.cli.member.member_shell import Village
from tests.node.gateway.conftest import open_gateway


class Audited(Village):
    """Sol supervises, Eve is a treasurer, `audit` holds the office of the auditor."""

    def __init__(self, gateway, folder, monkeypatch):
        super().__init__(gateway, folder, monkeypatch)
        for name in ("sol", "audit", "ren", "lin", "nils"):
            self.home.keyring.save(name, demo_key(name), None)

    def engage(
        self, scope="books,accounts,loans", days=("2040-01-01", "2040-12-31"), until="+60d", who="audit"
    ):
        line = f"--scope {scope} --from-day {days[0]} --to-day {days[1]} --until {until}"
        return self.json(f"--as sol -y audit engage {who} {line}")["results"][0]

    def ask(self, who, method, **params):
        """Call as somebody, or as nobody; returns the result, or the slug of the refusal."""
        headers, expires = {}, int(time.time()) + 600
        if who:
            proof = sign_proof(
                demo_key(who), self.chain.genesis_hash, "localhost", demo_address(who), expires
            )
            headers["authorization"] = f"Member {proof}"
        answer = self.gateway.post(
            {"jsonrpc": "2.0", "method": method, "params": params, "id": 1}, headers=headers
        )
        return answer["result"] if "result" in answer else answer["error"]["data"]["slug"]

    def trusted(self, method, **params):
        body = {"jsonrpc": "2.0", "method": method, "params": params, "id": 1}
        return self.gateway.post(body, headers={"authorization": "Bearer token"})["result"]

    def coopd(self, line):
        with redirect_stdout(io.StringIO()) as out, redirect_stderr(out), pytest.raises(SystemExit) as ended:
            run_command(lambda: session.terminal, lambda: main.app.meta(shlex.split(line), **QUIET))
        return int(ended.value.code or 0), out.getvalue()

    def coopd_json(self, line):
        code, text = self.coopd(f"--json {line}")
        assert code == 0, text
        return json.loads(text)


@pytest.fixture
def village(tmp_path, monkeypatch):
    chain = village_years.Village(tmp_path / "store", "2040-01-01")
    chain.commit()
    monkeypatch.chdir(tmp_path)
    for name in ("terminal", "home"):
        monkeypatch.setattr(session, name, getattr(session, name))
    for gateway in open_gateway(chain, trusts_machine=False):
        yield Audited(gateway, tmp_path / "home", monkeypatch)
