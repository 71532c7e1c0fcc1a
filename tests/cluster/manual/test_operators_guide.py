"""Live the operators' guide, from a founding with key cards to a restart after a lost quorum.

Everybody has a home directory of their own, and only a node's operator has its token. Every command is
checked against the manual before it is typed. Files pass between people only by `send`.
"""

import json
import re
import shutil
from collections.abc import Callable, Iterator
from typing import Any

import pytest

from node.common.failure import Exit
from tests.cluster.manual.documented import find_objection
from tests.cluster.manual.lakeside import FOUNDED, WALLET
from tests.cluster.manual.stage import DATA, DOMAIN, Stage, open_stage
from tests.cluster.real_cluster import wait_until

OPERATORS = ("north", "south", "east")
FOUNDERS = ("wema", "omari", "zawadi")
OFFICES = {"registrar": "salma", "cashier": "baraka", "desk": "baraka", "custodian": "juma"}
STAFF = tuple(dict.fromkeys(OFFICES.values()))
MEMBERS = {"ada": "Ada Wanjiru", "bo": "Bo Kimani", "cy": "Cy Odhiambo", "nia": "Nia Otieno"}
"""In the order of their member numbers. The first three become the directors, and Nia the supervisor."""
DIRECTORS = ("ada", "bo", "cy")
GATEWAYS = " ".join(f"https://{who}.{DOMAIN}" for who in (*OPERATORS, "west"))
FINDING = "The till was not counted on Friday."
DAY = 86_400


class People:
    """The people of the co-op, with what they have written on paper."""

    def __init__(self, stage: Stage) -> None:
        self.stage = stage
        self.paper: dict[str, str] = {}
        self.payments: list[str] = []
        """The memos of the payments from Ada to Bo that were acknowledged."""

    def try_to(self, who: str, line: str, typed: str = "") -> tuple[int, str]:
        assert (objection := find_objection(line)) is None, f"{who}$ {line}: {objection}"
        code, output = self.stage.type(who, line, typed and f"{typed}\n")
        print(f"{who}$ {line}\n{output}[exit {code}]")
        return code, output

    def type(self, who: str, line: str, typed: str = "", *, exits: int = Exit.OK) -> str:
        code, output = self.try_to(who, line, typed)
        assert code == exits, f"{who}$ {line}\n{output}"
        return output

    def ask(self, who: str, line: str, typed: str = "", *, exits: int = Exit.OK) -> Any:
        """Type a command with `--json`, and return its result."""
        return json.loads(self.type(who, f"{line} --json", typed, exits=exits).splitlines()[-1])

    def send(self, sender: str, name: str, *receivers: str) -> None:
        source = self.stage.get_home(sender) / name
        for who in receivers:
            (shutil.copytree if source.is_dir() else shutil.copy)(source, self.stage.get_home(who) / name)

    def has_caught_up(self, who: str) -> bool:
        """Return whether a node is ready, and its gateway serves the newest block that any node has."""
        heights = {one: self.watch(one).get("height", -1) for one in self.stage.nodes}
        return self.stage.is_ready(who) and heights[who] == max(heights.values())

    def watch(self, who: str) -> dict[str, Any]:
        """Return the status of a node, without the cost of a command; empty while its gateway is silent."""
        return self.stage.ask(who, "node_getStatus") or {}

    def let_days_pass(self, days: int) -> None:
        self.stage.go_to(self.stage.now + days * DAY + 3_600)

    def pay(self) -> None:
        """Have Ada pay Bo 10.00; her command verifies the receipt before it succeeds."""
        memo = f"payment-{len(self.payments) + 1}"
        self.type("ada", f"coop --yes pay bo 10 --memo {memo}")
        self.payments.append(memo)

    def pay_until(self, condition: Callable[[], bool], what: str) -> None:
        """Pay without a break until something has happened, and once more after it."""

        def pay_and_look() -> bool:
            self.pay()
            return condition()

        wait_until(pay_and_look, what, 0)
        self.pay()

    def pay_into_epoch(self, number: int) -> None:
        nodes = self.stage.nodes
        self.pay_until(
            lambda: all(self.watch(who).get("epoch") == number for who in nodes), f"epoch {number}"
        )

    def decide(self, filer: str, line: str, approver: str) -> None:
        """File a decision of the board, which a second director approves."""
        request = self.ask(filer, line, exits=Exit.MORE_SIGNATURES)["request"]
        assert f"Request {request} has run." in self.type(approver, f"coop --yes approvals approve {request}")

    def lose_disk(self, who: str) -> None:
        if node := self.stage.nodes.pop(who, None):
            node.kill()
            node.wait()
            wait_until(lambda: not self.stage.is_listening(who), f"the end of the gateway of {who}", 0.1)
        shutil.rmtree(self.stage.get_home(who) / ".local")


def find(pattern: str, text: str) -> str:
    found = re.search(pattern, text, re.MULTILINE)
    assert found, f"no {pattern!r} in:\n{text}"
    return found[1]


@pytest.fixture
def people() -> Iterator[People]:
    with open_stage() as stage:
        stage.set_clock(FOUNDED.timestamp())
        yield People(stage)


def make_key(people: People, who: str, purpose: str) -> None:
    people.paper[who] = people.ask(who, f"coop key new {who}")["phrase"]
    people.type(who, "coop found card" + (" --for officer" if purpose == "officer" else ""))


def found(people: People) -> None:
    terms = "--kind sacco --name Lakeside --currency KES --zone Africa/Nairobi"
    people.type("wema", f"coopd --yes found new founding {terms}")
    folder = people.stage.get_home("wema") / "founding"
    plan = re.sub(
        r"(?m)^begins = \S+", f"begins = {FOUNDED.isoformat()}", (folder / "founding.toml").read_text()
    )
    for role, who in OFFICES.items():
        plan = plan.replace(f"\n{role} = []", f'\n{role} = ["{who}"]')
    (folder / "founding.toml").write_text(plan)
    for who in OPERATORS:
        people.type(who, f"coopd init --name {who}")
        people.type(who, f"coopd found card --host {who}.{DOMAIN} --port 9400")
    for who in (*FOUNDERS, *STAFF):
        make_key(people, who, "board" if who in FOUNDERS else "officer")
    for card in people.stage.root.glob("*/*.*.toml"):
        shutil.copy(card, folder / "cards")
    number = people.paper["number"] = people.ask("wema", "coopd found make founding")["number"]
    people.send("wema", "founding", *OPERATORS, *FOUNDERS[1:], *STAFF)
    for who in (*OPERATORS, *FOUNDERS, *STAFF):
        people.type(
            who, f"{'coopd' if who in OPERATORS else 'coop'} found accept founding --number '{number}'"
        )
    for who in OPERATORS:
        people.type(who, f"coopd config set gateway_open=true gateway_names={who}.{DOMAIN}")
    people.stage.start_all(list(OPERATORS))
    for who in (*FOUNDERS, *STAFF, *MEMBERS):
        people.type(who, f"coop connect {GATEWAYS}")


def enrol_members(people: People) -> None:
    for number, (who, name) in enumerate(MEMBERS.items(), 1):
        page = f"--page https://north.{DOMAIN}"
        enrolled = people.type(
            "salma", f"coop --yes teller enrol '{name}' {who}.html --id-document ID-{number} {page}"
        )
        people.paper[f"address of {who}"] = find(r"^Member \d+, account (\w+)", enrolled)
        people.type("salma", f"coop --yes kyc verify {number}", f"1000{number}")
        code = find(r"figcaption>([^<]+)<", (people.stage.get_home("salma") / f"{who}.html").read_text())
        verification = find(
            r"verification code (\d+)", people.type(who, f"coop activate {code} --name {who}")
        )
        witness = find(r"(coop1\w{30,})", people.type("wema", "coop me"))
        waiting = people.type(
            "baraka",
            f"coop --yes teller activate {verification} --witness {witness}",
            code,
            exits=Exit.MORE_SIGNATURES,
        )
        people.type("wema", "coop --yes " + find(r"(teller witness \d+)", waiting))
        people.type("baraka", f"coop --yes cash in {number} 5000 R-{number}")
        people.type(who, "coop --yes join")
    people.type("ada", f"coop contacts add bo {people.paper['address of bo']}")
    people.pay()


def format_join(people: People, who: str, more: str = "") -> str:
    own = f"--name {who} --host {who}.{DOMAIN} --port 9400"
    return f"coopd join https://north.{DOMAIN} {own} --number '{people.paper['number']}' {more}"


def start_observer(people: People, newcomer: str) -> None:
    for who in people.stage.nodes:
        people.send(newcomer, f"{newcomer}.operator.toml", who)
        people.type(who, f"coopd --yes peers add {newcomer}.operator.toml")
    people.type(newcomer, "sudo systemctl start coopd")
    wait_until(lambda: people.has_caught_up(newcomer), f"{newcomer} catches up", 0.2)
    people.type(newcomer, "coopd health")


def declare_ready(people: People) -> None:
    for who in people.stage.nodes:
        people.type(who, "coopd validator ready")


def add_a_fourth_node(people: People) -> None:
    assert people.paper["number"] in people.type("south", "coopd peers")
    people.type("west", format_join(people, "west"))
    people.type("west", f"coopd config set gateway_open=true gateway_names=west.{DOMAIN}")
    start_observer(people, "west")
    people.send("west", "west.operator.toml", "salma", "wema")
    people.type("salma", "coop --yes open-account west.operator.toml")
    declare_ready(people)
    people.decide("wema", "coop --yes network change --add west.operator.toml", "omari")
    people.pay_into_epoch(1)
    assert "east north south west" in people.type("west", "coopd consensus status")


def vote_for_bft(people: People) -> None:
    proposal = people.ask("cy", "coop --yes network change --engine bft")["results"][0]
    people.let_days_pass(7)
    for who in MEMBERS:
        people.type(who, f"coop --yes vote {proposal} yes")
    people.let_days_pass(14)
    people.pay()
    people.let_days_pass(14)
    people.pay_into_epoch(2)
    assert "BFT since" in people.type("east", "coopd consensus status")


def elect_a_new_board(people: People) -> None:
    ballots = {}
    for role, candidates in (("board", DIRECTORS), ("supervisors", ("nia",))):
        called = people.type("ada", f"coop --yes call-election 'The {role}' {role} --seats {len(candidates)}")
        proposal = find(r"proposed: proposal (\d+)", called)
        for who in candidates:
            people.type(who, f"coop --yes vote stand {proposal}")
        ballots[proposal] = " ".join(str(list(MEMBERS).index(who) + 1) for who in candidates)
    people.let_days_pass(7)
    for proposal, ranking in ballots.items():
        for who in ("bo", "nia"):
            people.type(who, f"coop --yes vote rank {proposal} {ranking}")
    people.let_days_pass(7)
    people.pay()


def rotate_a_key(people: People) -> None:
    rotated = people.ask("south", "coopd validator rotate")["keys"][0]
    for who in ("north", "east", "west"):
        people.type(who, "coopd validator ready")
    line = "coop --yes network change --new-key south"
    assert "board.outsider" in people.type("wema", line, exits=Exit.REFUSED)
    people.decide("ada", line, "bo")
    people.pay_into_epoch(3)
    assert re.search(rf"{rotated['consensusKey'][2:]} +signs", people.type("south", "coopd validator ls"))


def raise_a_finding(people: People) -> None:
    make_key(people, "imani", "officer")
    people.type("imani", f"coop connect {GATEWAYS}")
    people.send("imani", "imani.officer.toml", "salma")
    people.type("salma", "coop --yes open-account imani.officer.toml")
    address = find(r"(coop1\w+)", people.type("imani", "coop me"))
    days = "--from-day 2026-12-01 --to-day 2026-12-31 --until +60d"
    people.type("nia", f"coop --yes audit engage {address} --scope books,accounts {days}")
    for who in ("imani", "nia"):
        people.type(who, "coop --yes memo publish")
    people.type("imani", f"coop --yes audit raise '{FINDING}' --owner board")


def make_a_backup(people: People) -> None:
    made = people.ask("cy", "coop recovery-key new recovery-key.pub")
    people.paper["recovery key"] = made["recoveryKey"]
    people.send("cy", "recovery-key.pub", "north")
    people.type("north", "coopd backup key recovery-key.pub")
    people.type("salma", f"coop kyc backup --fingerprint {made['fingerprint']}")
    (people.stage.get_home("north") / "backup-passphrase").write_text("the passphrase in north's safe\n")
    assert people.ask("north", "coopd backup run backup --keys-passphrase backup-passphrase")["missing"] == []
    people.type("north", "coopd backup verify --books backup")


def lose_and_restore_a_disk(people: People) -> None:
    """North's gateway alone had the text of the finding, and Salma's computer alone the members' names."""
    people.pay()
    people.lose_disk("north")
    people.lose_disk("salma")
    people.pay()
    people.type("north", "coopd backup restore backup --keys-passphrase backup-passphrase")
    people.type("north", "coopd backup unseal", people.paper["recovery key"])
    people.type("north", f"coopd --yes keys adopt --after {people.ask('south', 'coopd status')['height']}")
    people.type("north", "sudo systemctl start coopd")
    people.pay_until(lambda: people.has_caught_up("north"), "north catches up")
    people.type("salma", "coop key recover salma", people.paper["salma"])
    people.type("salma", f"coop connect {GATEWAYS}")
    people.type("salma", "coop kyc restore", people.paper["recovery key"])
    for number, name in enumerate(MEMBERS.values(), 1):
        people.type("salma", f"coop kyc show {number} record-{number}.txt")
        assert name in (people.stage.get_home("salma") / f"record-{number}.txt").read_text()
    assert FINDING in people.type("nia", "coop audit show 1")


def restart_after_a_lost_quorum(people: People) -> None:
    people.lose_disk("south")
    people.pay()  # North's restored key is needed for this quorum.
    people.lose_disk("east")
    wait_until(
        lambda: people.try_to("north", "coopd health")[0] == Exit.REFUSED, "the loss of the quorum", 0.5
    )
    wait_until(lambda: people.watch("north")["height"] == people.watch("west")["height"], "one height", 0.2)
    for who in ("north", "west"):
        people.type(who, "sudo systemctl stop coopd")
    proposing = "coopd consensus restart propose restart.bin --engine raft --keep north --keep west"
    restart = people.ask("north", proposing)["hash"]
    people.send("north", "restart.bin", "wema", "ada")
    signing = "coop --yes board sign-restart restart.bin"
    people.type("wema", signing, exits=Exit.REFUSED)
    assert not people.ask("ada", signing)["ratified"]
    people.send("ada", "restart.bin", "cy")
    assert people.ask("cy", signing)["ratified"]
    people.send("cy", "restart.bin", "north", "west")
    for who in ("north", "west"):
        people.type(who, f"coopd consensus restart apply restart.bin --accept {restart}")
    people.stage.start_all(["north", "west"])
    for who in ("ada", "bo"):
        people.type(who, f"coop verify chain --accept-restart {restart} --accept-raft")
    people.pay()
    for who in ("north", "west"):
        people.type(who, "coopd peers remove east")
    assert "join.restart" in people.type("east", format_join(people, "east"), exits=Exit.REFUSED)
    people.type("east", format_join(people, "east", f"--accept-restart {restart}"))
    start_observer(people, "east")


def check_that_no_payment_is_lost(people: People) -> None:
    for who in people.stage.nodes:
        people.type("bo", f"coop connect https://{who}.{DOMAIN}")
        statement = people.type("bo", f"coop statement --limit {len(people.payments) + 5}")
        assert re.findall(r"payment-\d+", statement) == people.payments[::-1]
        assert f"{2_500 + 10 * len(people.payments):,}.00 KES" in people.type("bo", "coop me")
    assert "The chain is verified from genesis" in people.type("bo", "coop verify chain")
    for home in people.stage.root.iterdir():
        assert not ((home / DATA).exists() and (home / WALLET).exists()), f"{home.name} has a node and a key"


@pytest.mark.cluster
@pytest.mark.nightly
def test_a_coop_survives_its_first_year_by_the_manual(people: People) -> None:
    found(people)
    enrol_members(people)
    add_a_fourth_node(people)
    vote_for_bft(people)
    elect_a_new_board(people)
    rotate_a_key(people)
    raise_a_finding(people)
    make_a_backup(people)
    lose_and_restore_a_disk(people)
    restart_after_a_lost_quorum(people)
    check_that_no_payment_is_lost(people)


@pytest.mark.parametrize(
    ("line", "objection"),
    [
        ("coop --yes call auth open ada", "raw contract call"),
        ("coop propose upgrade BFT 'registry.propose 2'", "raw contract call"),
        ("coop network change --add 03a34b99f22c790c", "hexadecimal"),
        ("coop connect https://a.example --token-file file", "token"),
        ("coopd bench", "no guide"),
        ("coopd peers add west.operator.toml --force", "no guide"),
        ("vi coopd.toml", "no guide"),
    ],
)
def test_a_command_that_the_manual_does_not_teach_is_noticed(line: str, objection: str) -> None:
    assert objection in find_objection(line)


def test_a_command_of_the_manual_may_have_other_arguments() -> None:
    assert find_objection("coopd --yes peers add harbour.operator.toml --json") is None
