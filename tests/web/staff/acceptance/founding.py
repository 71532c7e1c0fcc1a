"""The set-up of the walk, by the commands of the manual: the founding, the import, and the recovery key."""

import re
import shlex
from datetime import datetime

from node.backoffice.importer.activation_codes import open_codes
from node.wallet.activation import format_code
from node.wallet.home import find_vault
from node.wallet.kyc_vault import Vault
from protocol.chain.genesis import decode_genesis
from protocol.contracts.policies import address_of_key
from tests.cluster.manual.lakeside import FOUNDED, WALLET, derive_key, found, type_coop, type_coopd
from tests.cluster.manual.stage import DATA, DOMAIN, Stage, get_ports
from tests.node.backoffice.importer.imported_coop import SAVINGS_RATE, given_of, shifted_clock, write_answers
from tests.node.staffed_office import NAME, PEOPLE
from tests.web.staff.acceptance.workbook import write_workbook

NODES = ["north", "south", "east"]
DIRECTORY_NODES = NODES[:2]
DIRECTORS = ["director", "director2", "director3"]
OFFICES = {
    "registrar": ["registrar", "registrar2"],
    "cashier": ["teller", "teller2"],
    "desk": ["teller"],
    "custodian": ["custodian"],
    "treasurer": ["treasurer", "treasurer2"],
    "credit": ["committee", "committee2"],
    "loan_officer": ["loan_officer"],
    "supervisors": ["supervisor"],
    "manager": ["manager"],
}
_NAMES = {handle: one.name for handle, one in PEOPLE.items()} | {"registrar2": "Jabari Ndolewa"}
FOUNDERS = {handle: _NAMES[handle] for handle in dict.fromkeys(sum(OFFICES.values(), DIRECTORS))}
"""Those who have a key card. The ledger knows them by their handles, and the directory by their names."""
RETENTION_DAYS = 1
"""The usual five years would leave no loan running between steps 9 and 10."""


def found_coop(stage: Stage) -> None:
    """Found the co-op, start its nodes, and connect the founders to one."""
    stage.set_clock(FOUNDED.timestamp())
    savings = [{"like": "book", "name": name, "rate": SAVINGS_RATE} for name in given_of().savings_products]
    with shifted_clock(FOUNDED):
        found(
            stage,
            NODES,
            DIRECTORY_NODES,
            name=NAME,
            board={"threshold": 2, "members": DIRECTORS},
            directory={"nodes": DIRECTORY_NODES, "retention_days": RETENTION_DAYS},
            offices=OFFICES,
            savings=savings,
            loans=[{"name": name, "multiple_of": []} for name in given_of().loan_products],
        )
    for node in NODES:
        type_coopd(stage, node, "config set gateway_open=true")
    stage.start_all(NODES)
    for handle in FOUNDERS:
        type_as(stage, handle, f"connect https://north.{DOMAIN}")


def type_as(stage: Stage, handle: str, line: str) -> str:
    """Type a command of `coop` on a founder's own computer; returns its output."""
    with shifted_clock(datetime.fromtimestamp(stage.now)):
        return type_coop(stage, handle, line)


def load_books(stage: Stage, members: int) -> list[str]:
    """Import the workbook; returns the members' names in the order of their numbers."""
    records = stage.get_home("registrar") / "records"
    names = write_workbook(records, members, list(FOUNDERS.values()))
    cards = {f"member.card {handle}": f"M-{names.index(name) + 1:04}" for handle, name in FOUNDERS.items()}
    write_answers(records, cards)
    stage.exported["registrar"] = {
        "COOPD_HOME": str(stage.get_home("north") / DATA),
        "COOPD_GATEWAY_PORT": str(get_ports("north")[1]),
    }
    type_coopd(stage, "registrar", "import build records")
    _, said = stage.type("registrar", "coopd --yes import load records")
    assert "The board must start the import" in said, said
    (decision,) = records.glob("opening-*/opening.decision")
    type_as(stage, "director", f"multisig propose board {shlex.quote(decision.read_text().strip())}")
    type_as(stage, "director2", "multisig approve 1")
    assert "all totals agree" in type_coopd(stage, "registrar", "--yes import load records")
    return names


def read_genesis(stage: Stage):
    return decode_genesis((stage.get_home("north") / DATA / "genesis.bin").read_bytes())


def read_letters(stage: Stage) -> dict[int, str]:
    """Return the activation codes that the registrar would print, by member number."""
    home, key, genesis = stage.get_home("registrar"), derive_key("registrar"), read_genesis(stage)
    vault = Vault(find_vault(home / WALLET, address_of_key(key.public_key)), key)
    addressees = open_codes(home / "records", genesis, vault)
    return {int(old[2:]): format_code(genesis.name, one.code) for old, one in addressees.items() if one.code}


def create_recovery_key(stage: Stage) -> str:
    """Give the first node the public half of a new recovery key; returns what the board keeps on paper."""
    _, said = stage.type("director", "coop recovery-key new recovery-key.pub")
    type_coopd(stage, "north", "backup key ../director/recovery-key.pub")
    return re.search(r"Recovery key: (\S+)", said)[1]
