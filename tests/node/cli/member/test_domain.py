"""The co-op's domain and gateways: who can change them, and how gateways and commands follow the ledger."""

import pytest

from node.backoffice.founding.problems import FoundingRefused
from node.cli.operator.check_machine import check_domain
from node.cli.operator.finding import Level
from node.cli.operator.found import found_alone
from node.cli.session import session
from node.cli.terminal import Terminal
from node.common.config import Config
from node.common.web_addresses import read_recorded
from node.gateway.page_files import Site
from node.gateway.pages import POLICY, RELATED_ORIGINS
from node.store.bootstrap import load_genesis
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.controls.sites import get_domain
from protocol.transition import apply_genesis
from protocol.vm.view import MemoryState, View
from tests.node.cli.member.founded_shell import StoredCoop, open_town
from tests.protocol.contracts.controls.two_operators import MEMBER, A, B, C, passkey_of, staff_board_of_three
from tests.protocol.founded import Founded, c
from tests.protocol.ledger_world import person
from tests.protocol.officer_keys import any_of, set_keys

DOMAIN, NORTH, SOUTH = "lakeside.example", "https://north.lakeside.example", "https://south.example"
WEB = {"domain": "Lakeside.example", "gateways": {"north": "north.lakeside.example"}}
NO_TELLER, NO_BOARD = "tellers_need_domain", "board_needs_domain"


def found(path, **founding):
    coop = staff_board_of_three(StoredCoop(path / "store", members=12, board=3, **founding))
    for one in (MEMBER, C):
        set_keys(coop, one, any_of(one, passkey_of(one)))
    coop.chain.store.close()
    return coop


@pytest.fixture(scope="module")
def founded(tmp_path_factory):
    return found(tmp_path_factory.mktemp("domain"), web=WEB)


@pytest.fixture
def town(founded, tmp_path, monkeypatch):
    yield from open_town(founded, tmp_path, monkeypatch)


@pytest.fixture
def town_without_domain(tmp_path_factory, tmp_path, monkeypatch):
    yield from open_town(found(tmp_path_factory.mktemp("none")), tmp_path, monkeypatch)


def served_domain(town):
    return town.gateway.call("page_getSetup")["domain"]


def resolve(town, line):
    town.ok("d1", f"--yes approvals approve {town.file('d0', f'controls sites {line}')}")


def refusal(town, who, line):
    code, said = town.run(who, f"--yes {line}")
    assert code == 1, said
    return " ".join(said.split())


def test_a_local_setting_cannot_change_the_domain(town):
    town.gateway.service.site = Site(domain="other.example", origins=("https://false.example",))
    assert served_domain(town) == DOMAIN
    assert town.gateway.request("GET", RELATED_ORIGINS, headers={"host": DOMAIN}).json() == {"origins": []}
    assert town.gateway.request("GET", RELATED_ORIGINS, headers={"host": "other.example"}).status_code == 403


@pytest.mark.parametrize(
    ("settings", "warning"),
    [
        ({"page_domain": "https://LAKESIDE.example", "gateway_names": ("north.lakeside.example",)}, None),
        ({"page_domain": "other.example"}, "is other.example, but the ledger records lakeside.example"),
        ({"page_origins": (SOUTH,)}, f"names {SOUTH}, which the ledger does not list"),
        ({"gateway_names": ("west.lakeside.example",)}, "does not list this gateway"),
    ],
)
def test_the_check_names_a_setting_that_contradicts_the_ledger(founded, settings, warning):
    findings = check_domain(Config(founded.path.parent, **settings))
    warnings = [one.to_text("en") for one in findings if one.level is not Level.FINE]
    assert [warning in " ".join(one.split()) for one in warnings] == ([True] if warning else [])


def test_a_change_must_say_how_many_passkeys_it_ends(town):
    change = "controls sites domain hillside.example"
    for line in (
        change,
        f"{change} --ends-passkeys 1",
        "approvals request 'controls.set_domain a.example 0'",
    ):
        assert "would stop working: 2." in refusal(town, "d0", line)
    number = town.file("d0", f"{change} --ends-passkeys 2")
    assert "hillside.example, ends passkeys 2" in town.ok("d1", f"approvals show {number}")
    assert served_domain(town) == DOMAIN
    town.ok("d1", f"--yes approvals approve {number}")
    assert "belong to the domain hillside.example" in town.ok("m6", "controls sites")
    assert served_domain(town) == "hillside.example"


def test_an_approver_is_refused_a_number_that_the_maker_understated(town):
    number, _ = town.coop.file(A, (), c("controls.set_domain", "hillside.example", 0))
    assert "would stop working: 2." in refusal(town, "d1", f"approvals approve {number}")
    assert served_domain(town) == DOMAIN


def test_a_coop_with_only_the_setting_keeps_it_and_records_it_without_loss(town_without_domain):
    town = town_without_domain
    assert "would stop working: 2." in refusal(town, "d0", f"controls sites domain {DOMAIN}")
    town.gateway.service.site = Site(domain=DOMAIN)
    assert served_domain(town) == DOMAIN
    assert "would stop working: 2." in refusal(town, "d0", "controls sites domain hillside.example")
    resolve(town, f"domain {DOMAIN}")
    town.gateway.service.site = Site()
    assert served_domain(town) == DOMAIN


def test_no_single_officer_changes_the_domain_or_the_gateways(town):
    coop = town.coop
    for change in (c("controls.set_domain", "a.example", 9), c("controls.set_site", SOUTH, "South")):
        assert coop.send(A, change).code == ControlsError.SIGNATURES
        assert all(coop.send(one, change).code for one in (coop.till, MEMBER, person("node")))
    for wrong in ("", "example", "A.example", "a..example", "-a.example", "192.0.2.7", "a.example:443"):
        assert coop.request(A, c("controls.set_domain", wrong, 9)).code == ControlsError.TERMS
    assert get_domain(View(coop.state)) == DOMAIN


def test_only_listed_gateways_may_call_and_be_called(town):
    def admits(origin):
        asking = {"origin": origin, "access-control-request-method": "POST"}
        allowed = town.gateway.request("OPTIONS", "/rpc", headers=asking).status_code == 200
        body = {"jsonrpc": "2.0", "method": "page_getSetup", "id": 1}
        answer = town.gateway.request("POST", "/rpc", json=body, headers={"origin": origin})
        assert answer.status_code == (200 if allowed else 403)
        assert answer.headers.get("access-control-allow-origin") == (origin if allowed else None)
        return allowed

    def fetch(path="/", **headers):
        return town.gateway.request("GET", path, headers={"accept-encoding": "identity", **headers})

    unlisted = (SOUTH, "http://north.lakeside.example", f"{NORTH}:8443", f"https://www.{DOMAIN}", "null")
    assert admits(NORTH) and not any(map(admits, unlisted))
    stored = {"if-none-match": fetch().headers["etag"]}
    assert fetch(**stored).status_code == 304

    resolve(town, "add south.example --operator South")
    assert admits(SOUTH) and fetch(**stored).status_code == 200
    sources = f"connect-src 'self' {NORTH} wss://north.lakeside.example {SOUTH} wss://south.example"
    for path in ("/", "/staff"):
        assert fetch(path).headers["content-security-policy"] == POLICY.replace("connect-src 'self'", sources)
    assert fetch(RELATED_ORIGINS, host=DOMAIN).json() == {"origins": [SOUTH]}
    assert fetch(host="south.example").status_code == 403  # South could otherwise use its sign-ins here.

    resolve(town, "remove south.example")
    assert not admits(SOUTH)


def test_the_letter_names_the_other_gateways(town):
    resolve(town, "add south.example --operator South")
    town.ok("reg", "--yes teller enrol Nia nia.html --id-document 1 --page north.lakeside.example")
    assert f"use another of the co-op&#x27;s: {SOUTH}." in (town.folder / "nia.html").read_text()


def test_controls_warns_when_too_few_keys_outlast_the_domain(town):
    def warnings():
        kinds = {one["kind"] for one in town.json("m6", "controls")["waived"]}
        return kinds & {NO_TELLER, NO_BOARD}

    def keep_only_a_passkey(officer):
        change = c("controls.change_keys", officer, any_of(passkey_of(officer)))
        town.coop.do(officer, change, beside=[A, person("m0")])

    assert warnings() == set()
    keep_only_a_passkey(town.coop.till)
    assert warnings() == {NO_TELLER}
    keep_only_a_passkey(C)
    assert warnings() == {NO_TELLER}
    keep_only_a_passkey(B)
    assert warnings() == {NO_TELLER, NO_BOARD}


@pytest.mark.parametrize(
    ("web", "said"),
    [
        ({"domain": "192.0.2.7"}, "a domain such as"),
        ({"gateways": ["north.example"]}, "a different address for each operator"),
        ({"gateways": {"north": "ftp://north.example"}}, "a different address for each operator"),
        ({"gateways": {"south": "south.example"}}, "south is not one of the operators"),
    ],
)
def test_a_founding_refuses_what_no_browser_could_use(web, said):
    with pytest.raises(FoundingRefused) as refused:
        Founded(members=5, web=web)
    assert [said in fault.why for fault in refused.value.faults] == [True]


def test_a_single_founder_records_both_by_options(tmp_path, monkeypatch):
    monkeypatch.setattr(session, "home", tmp_path / "node")
    monkeypatch.setattr(session, "terminal", Terminal(yes=True))
    monkeypatch.setenv("COOP_HOME", str(tmp_path / "wallet"))
    answers = {"name": "Lakeside", "currency": "KES", "zone": "Africa/Nairobi", "who": "wema"}
    found_alone(**answers, plain=True, domain=DOMAIN, gateway="north.lakeside.example")
    state = MemoryState()
    state.apply(apply_genesis(load_genesis(tmp_path / "node" / "genesis.bin")).writes)
    recorded = read_recorded(View(state))
    assert (recorded.domain, recorded.origins) == (DOMAIN, (NORTH,))
