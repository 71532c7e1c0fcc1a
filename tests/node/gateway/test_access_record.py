"""Who passes the guard of each RPC method, and who is logged, against the record in `access_record.txt`.

After a deliberate change, run this file with WRITE_TRANSCRIPTS=1 and review the record's difference.
"""

import asyncio
import os
import textwrap
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace

import pytest

from node.client.json_values import to_hex
from node.common.journal.postings import format_day
from node.common.rpc_errors import RpcFailure
from node.gateway.access import Caller, Trust
from node.gateway.methods import table
from node.gateway.officer_views import OfficerViews
from node.gateway.permissions import callers, guard
from node.gateway.sign_in import Proof
from protocol import codec
from protocol.builtins import REGISTRY
from protocol.contracts.audit.records import Scope
from protocol.contracts.ledger.accounts import ACCOUNT
from protocol.contracts.ledger.chart import Chart
from protocol.modules import MODULES
from tests.node.cli.member.founded_shell import open_town
from tests.node.staffed_office import enter_people, found_office, who
from tests.protocol.calls import assets
from tests.protocol.founded import DAY, DOC, c
from tests.protocol.ledger_world import person

RECORD = Path(__file__).with_name("access_record.txt")
LEGEND = """\
# Who passes the guard of each method, with private and public books. A method may still refuse a caller,
# or log more, by what it finds. Each call asks for the records of `owner`, and names the caller as `officer`.
#
# stranger   has not signed in           key        has signed in, without an account
# account    is not a member             member     is another member than the owner
# stopped    a suspended director        dismissed  was on the loan committee
# impostor   a director who names the teller as `officer`
# audit:X    an auditor whose engagement has the scope X
#
# "logged" is once for two equal calls, and "logged twice" is each time. "partly" omits small groups, and
# "own part" omits the work of an office.
"""
OWNER = who("tumaini")
HOLDERS = "teller custodian registrar treasurer committee loan_officer manager director supervisor"
GRANTED = ("desk", "bookkeeper", "compliance", "auditor", "valuer")
MODULE_NAMES = {module.name for module in MODULES}
SCOPES = {name.lower(): bit for name, bit in vars(Scope).items() if name.isupper()} | {"all": 31}


@pytest.fixture
def town(tmp_path, monkeypatch):
    yield from open_town(found_office(tmp_path / "founded"), tmp_path, monkeypatch)


def appoint_callers(coop):
    """Return one person of each kind that signs in."""
    engaged = [f"audit:{scope}" for scope in SCOPES]
    for name in ("account", *engaged, *[f"the {role}" for role in GRANTED]):
        coop.do(coop.registrar, c("auth.open", person(name)))
    grants = [c("members.grant_role", person(f"the {role}"), role, 0) for role in GRANTED]
    coop.decide("election", *grants, discussion=7, days=7)
    coop.resolve(c("controls.stop", who("committee2"), True))
    coop.checked(who("supervisor"), c("controls.stop", who("director3"), False))
    for name, scope in zip(engaged, SCOPES.values(), strict=True):
        coop.do(
            who("supervisor"), c("audit.engage", person(name), 1, scope, 1, coop.today + 1, coop.time + DAY)
        )
    return {
        **{name: person(name) for name in ("key", "account")},
        "member": who("rehema"),
        "owner": OWNER,
        **{name: who(name) for name in HOLDERS.split()},
        **{role: person(f"the {role}") for role in GRANTED},
        "stopped": who("director3"),
        "dismissed": who("committee2"),
        "impostor": who("director2"),
        **{name: person(name) for name in engaged},
    }


def make_records(town):
    """Give the owner a record of each kind; returns the params that name them."""
    coop, address, today = town.coop, town.address("m2"), format_day(town.coop.today)
    pay = assets.transfer(OWNER, who("director"), 1, coop.share, None)
    opened = coop.send(OWNER, c("savings.open", OWNER, 1, 2 * coop.share))
    terms = ((pay[:2],), ((1, coop.share, coop.share),), (), None, 0, (1, 1, 0), 0)
    grant = coop.do(OWNER, c("grants.create", OWNER, OWNER, *terms))
    job = (
        coop.stored((*pay[:2], (0, grant), pay[3])),
        codec.encode(()),
        coop.time + DAY,
        0,
        1,
        0,
        True,
        20_000,
    )
    return {
        **dict.fromkeys(("address", "account", "owner", "holder", "payee"), address),
        **dict.fromkeys(("day", "from_day", "to_day"), today),
        **dict.fromkeys(("commitment", "secret"), to_hex(DOC)),
        **dict.fromkeys(("asset", "engagement", "request", "pending", "first"), 1),
        "member": 6,
        "members": [6],
        "accounts": [],
        "account_class": Chart.FREE_BALANCE,
        "sub": 0,
        "loan": coop.do(OWNER, c("lending.apply", OWNER, 1, coop.share, 3, 100 * coop.share, "seeds")),
        "payment": coop.do(who("treasurer"), c("treasury.request", 1, OWNER, coop.share, DOC)),
        "grant": grant,
        "job": coop.do(OWNER, c("sched.create", OWNER, *job)),
        "id": to_hex(opened.tx_id),
        "tx": to_hex(town.chain.store.transaction(opened.tx_id)[2]),
        "key": to_hex(ACCOUNT.prefix + OWNER.address),
        "topic": f"account:{address}",
        "report": "balance-sheet",
    }


class Answer(table.Form):
    """Whose own part a method would show, and what the guard reads of a statement or a list."""

    viewer: bytes | None
    rows: tuple = ()
    items: tuple = ()
    last_row: int = 0
    rows_total: int = 0


async def answer(call, params):
    return Answer(callers.find_viewer(call))


class Recorder:
    """Calls methods whose bodies do nothing, as each kind of caller."""

    def __init__(self, town, monkeypatch):
        enter_people(town)
        people, self.service, self.log = appoint_callers(town.coop), town.gateway.service, []
        self.values = make_records(town)
        self.named = {**people, "impostor": who("teller")}
        self.callers = {"stranger": Caller(Trust.ANONYMOUS), "token": Caller(Trust.TRUSTED)}
        for name, one in people.items():
            proof = Proof(town.chain.genesis_hash, "localhost", one.address, one.key, town.coop.time + 600)
            self.callers[name] = Caller(Trust.MEMBER, proof)
        self.service.read_log = SimpleNamespace(append=lambda day, reading: self.log.append(reading))
        monkeypatch.setattr(guard, "hide_small_groups", lambda *_: "partly")

    def fill(self, method):
        values = self.values | ({"account": 1} if method.name.startswith("savings_") else {})
        if method.name.rpartition("_")[0] in MODULE_NAMES:
            values["member"] = values["address"]
        return {name: values.get(name) for name in method.params.__struct_fields__}

    async def try_as(self, kind, method):
        call, params = self.service.open_call(self.callers[kind]), self.fill(method)
        if "officer" in params:
            params["officer"] = call.name(self.named.get(kind, who("teller")).address)
        self.service.officer_views = OfficerViews()
        self.log.clear()
        try:
            if (found := await method.run(call, method.params(**params))) == "partly":
                return "partly"
        except RpcFailure as failure:
            assert failure.entry.slug in ("rpc.not_yours", "reader.outside"), (method.name, kind)
            return "refused"
        if method.access.shows_work and found.viewer:
            return "own part"
        if self.log:
            await method.run(call, method.params(**params))
        return ("allowed", "logged", "logged twice")[len(self.log)]

    async def describe(self, method, books):
        access = replace(method.access, list_shown=method.access.list_shown and (lambda answer: [6]))
        guarded, outcomes = guard.guard(replace(method, run=answer, access=access)), {}
        for kind in self.callers:
            outcomes.setdefault(await self.try_as(kind, guarded), []).append(kind)
        return "".join(
            f"  {books}, {outcome}: {'everybody' if len(outcomes) == 1 else ' '.join(kinds)}\n"
            for outcome, kinds in sorted(outcomes.items())
            if outcome != "refused"
        )

    async def describe_all(self, methods, books):
        """Methods with the same declaration are tried once."""
        samples = {method.access: method for method in methods}
        outcomes = {access: await self.describe(method, books) for access, method in samples.items()}
        return [outcomes[method.access] for method in methods]


@pytest.mark.essential
def test_every_method_admits_and_logs_the_callers_of_the_record(town, monkeypatch):
    recorder, groups = Recorder(town, monkeypatch), {}
    methods = sorted(table.build_methods(REGISTRY), key=lambda method: method.name)
    private = asyncio.run(recorder.describe_all(methods, "private"))
    monkeypatch.setattr(callers, "_are_books_public", lambda call: True)
    public = asyncio.run(recorder.describe_all(methods, "public"))
    for method, first, second in zip(methods, private, public, strict=True):
        is_same = first.replace("private", "public") == second
        outcome = first.replace("private", "both") if is_same else first + second
        groups.setdefault(outcome, []).append(method.name)
    blocks = [f"{textwrap.fill(' '.join(names), 110)}\n{outcome}" for outcome, names in groups.items()]
    record = "\n".join([LEGEND, *blocks])
    if os.environ.get("WRITE_TRANSCRIPTS"):
        RECORD.write_text(record)
    assert record.splitlines() == RECORD.read_text().splitlines()
