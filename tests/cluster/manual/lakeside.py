"""Lakeside, the co-op of the manual: founded with key cards, then changed only by its people's commands.

It is not a trial co-op, because the gateway of one trusts every local caller. Time passes on a shifted clock.
People's keys follow from their names, so their addresses are the same in every run.
"""

import json
import shlex
from collections.abc import Sequence
from datetime import datetime, timedelta
from itertools import chain

from node.backoffice.founding.plan_writer import format_founding
from node.client.profile import Profile
from node.common.failure import Exit
from protocol.addresses import HRP_MAIN, format_address
from protocol.contracts.policies import address_of_key
from protocol.crypto import SecretKey, sha256
from tests.cluster.manual.stage import DOMAIN, OPERATORS, Stage
from tests.node.backoffice.importer.imported_coop import MORNING_AFTER, shifted_clock
from tests.node.cli.member.member_shell import type_command

FOUNDED = MORNING_AFTER
PAGES_BEGIN = datetime.fromisoformat("2026-12-01T10:00+03:00")
ELECTED_PAGES_BEGIN = datetime.fromisoformat("2026-12-17T10:00+03:00")
WALLET = ".local/share/coop"

DIRECTORS = ("wema", "omari", "zawadi")
SUPERVISORS = ("ada", "bo")
OFFICES = {
    "registrar": ["salma"],
    "cashier": ["baraka", "neema"],
    "desk": ["baraka", "neema"],
    "custodian": ["juma"],
    "treasurer": ["kamau", "achieng"],
    "credit": ["halima", "otieno"],
    "loan_officer": ["halima", "otieno"],
    "auditor": ["imani"],
}
STAFF = tuple(dict.fromkeys(name for holders in OFFICES.values() for name in holders))
MEMBERS = ("ada", "bo", "cy", *DIRECTORS)
"""In the order of their member numbers."""
EVERYBODY = tuple(dict.fromkeys((*MEMBERS, *STAFF)))


def derive_key(who: str) -> SecretKey:
    return SecretKey(sha256(f"the manual's {who}".encode()))


def get_address(who: str) -> str:
    return format_address(address_of_key(derive_key(who).public_key), HRP_MAIN)


def set_up(stage: Stage, nodes: int, *, has_members: bool, directory_nodes: Sequence[str] = ()) -> None:
    """Found the co-op on a stage, and leave its nodes stopped."""
    operators = list(OPERATORS[:nodes])
    stage.set_clock(FOUNDED.timestamp())
    with shifted_clock(FOUNDED):
        found(stage, operators, list(directory_nodes))
        stage.start_all(operators)
        for who in EVERYBODY:
            type_coop(stage, who, f"connect https://north.{DOMAIN}")
        for number, who in enumerate(MEMBERS if has_members else (), 1):
            _admit(stage, who, number)
    stage.settle()
    stage.stop(*operators)


def hold_elections(stage: Stage, nodes: int) -> None:
    """Elect the directors and supervisors, and leave the nodes stopped.

    Meanwhile everybody saves the others as contacts, Salma becomes the patronage recorder, and Cy pays rent,
    so that the year has an income.
    """
    operators = list(OPERATORS[:nodes])
    elections = {1: ("board", DIRECTORS), 2: ("supervisors", SUPERVISORS)}
    stage.set_clock(PAGES_BEGIN.timestamp())
    stage.start_all(operators)
    for who in EVERYBODY:
        profile = Profile(stage.get_home(who) / WALLET)
        profile.save_contacts(profile.contacts() | {one: get_address(one) for one in EVERYBODY if one != who})
    with shifted_clock(datetime.fromtimestamp(stage.now)):
        for number, (role, candidates) in elections.items():
            type_coop(
                stage, "wema", f"call-election 'Election of the {role}' {role} --seats {len(candidates)}"
            )
            for who in candidates:
                type_coop(stage, who, f"vote stand {number}")
        type_coop(stage, "cy", "treasury journal cy 4090 5000")
        calls = "members.grant_role salma recorder 0; treasury.approve_booking 1"
        type_coop(stage, "wema", f"approvals request '{calls}'")  # The pages begin with request 2.
        type_coop(stage, "omari", "approvals approve 1")
    stage.go_to((PAGES_BEGIN + timedelta(days=8)).timestamp())
    with shifted_clock(datetime.fromtimestamp(stage.now)):
        for number, (_, candidates) in elections.items():
            ranking = " ".join(str(MEMBERS.index(who) + 1) for who in candidates)
            type_coop(stage, "cy", f"vote rank {number} {ranking}")
    stage.go_to((PAGES_BEGIN + timedelta(days=15)).timestamp())
    stage.stop(*operators)


def found(stage: Stage, operators: list[str], directory_nodes: list[str], **other: object) -> None:
    """Hold the founding ceremony; `other` replaces sections of the founding file."""
    said = {
        "kind": "sacco",
        "name": "Lakeside",
        "chain": "lakeside-1",
        "begins": FOUNDED,
        "officers": "anybody",
        "currency": {"symbol": "KES", "decimals": 2},
        "calendar": {"zone": "Africa/Nairobi"},
        "board": {"threshold": 2, "members": list(DIRECTORS)},
        "operators": {"validators": operators},
        "directory": {"nodes": directory_nodes},
        "offices": OFFICES,
    } | other
    directors = said["board"]["members"]
    founders = dict.fromkeys(chain(directors, *said["offices"].values()))
    folder = stage.get_home(directors[0]) / "founding"
    (folder / "cards").mkdir(parents=True)
    (folder / "founding.toml").write_text(format_founding(said))
    for who in operators:
        type_coopd(stage, who, f"init --name {who}")
        type_coopd(stage, who, f"found card --host {who}.{DOMAIN} --port 9400 --out {folder}/cards")
    for who in dict.fromkeys((*MEMBERS, *founders)):
        Profile(stage.get_home(who) / WALLET).keyring.save(who, derive_key(who), None)
    for who in founders:
        type_coop(
            stage, who, f"found card --for {'board' if who in directors else 'officer'} --out {folder}/cards"
        )
    number = json.loads(type_coopd(stage, directors[0], "found make founding --json"))["number"]
    for who in operators:
        type_coopd(stage, who, f"found accept {folder} --number '{number}'")
    for who in founders:
        type_coop(stage, who, f"found accept {folder} --number '{number}'")


def _admit(stage: Stage, who: str, number: int) -> None:
    teller = OFFICES["cashier"][number % 2]
    if who not in DIRECTORS:
        type_coop(stage, "salma", f"call auth open {get_address(who)}")
    type_coop(stage, who, "apply")
    type_coop(stage, "salma", f"attest {number}", f"ID {number}\n")
    type_coop(stage, teller, f"cash in {get_address(who)} 20000 opening-{number}")
    type_coop(stage, who, "join")


def type_coopd(stage: Stage, who: str, line: str) -> str:
    code, output = stage.type(who, f"coopd {line}")
    assert code == 0, f"{who}$ coopd {line}\n{output}"
    return output


def type_coop(stage: Stage, who: str, line: str, typed: str = "") -> str:
    """Type a command in this process, which saves a start of Python; returns its output."""
    words = ["--home", str(stage.get_home(who) / WALLET), "--yes", *shlex.split(stage.to_run(who, line))]
    code, output = type_command(words, typed.encode())
    assert code in (0, Exit.MORE_SIGNATURES), f"{who}$ coop {line}\n{output}"
    return output
