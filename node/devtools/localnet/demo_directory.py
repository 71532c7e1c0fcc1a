"""The member directory of the demo village. All people, numbers and addresses are invented."""

import hashlib
from collections.abc import Sequence
from dataclasses import replace
from functools import cache
from pathlib import Path
from typing import Final

from node.backoffice.directory.details import Contacts, Details
from node.backoffice.directory.items import Item, Version, make_item
from node.backoffice.directory.vault import DirectoryVault, derive_vault_key
from node.backoffice.founding.programs import call
from node.backoffice.terms.governance import OFFICE
from node.devtools.localnet.demo_coop import NAMES, STAFF, decide
from node.devtools.localnet.demo_genesis import Operator, demo_address
from node.wallet.kyc_vault import SALT_BYTES
from protocol.chain.genesis import Genesis
from protocol.codec import Value
from protocol.contracts.directory.records import DIRECTORY, EntryKind
from protocol.contracts.policies import address_of_key

NODES: Final = 2
"""The first operators hold the directory."""
REGISTRAR: Final = "ren"
_SURNAMES: Final = (
    "Lindaro",
    "Okembe",
    "Varesco",
    "Tolobe",
    "Marwick",
    "Cherupai",
    "Hesketa",
    "Quillon",
    "Zhaoren",
)
_STREETS: Final = ("Mill Lane", "Ferry Road", "Orchard Row", "Bridge Street")
_STAFF_NAMES: Final = {
    "till": "Tilda Novaro",
    "desk": "Desmond Akelo",
    "ren": "Ren Takashiro",
    "bank": "Bianca Odrell",
    "audit": "Audrey Pellam",
    "lex": "Lex Morandi",
    "lou": "Lou Sembrat",
}


def _describe(name: str, place: int) -> tuple[Details, Contacts]:
    """Return a person's record. Phone numbers lie in a range that North America reserves for fiction."""
    details = Details(
        _STAFF_NAMES.get(name) or f"{name.title()} {_SURNAMES[place % len(_SURNAMES)]}",
        "ID card",
        str(40_000_000 + 7_919 * place),
        f"{1955 + place * 7 % 48}-{1 + place % 12:02}-{1 + place * 5 % 28:02}",
        f"{place} {_STREETS[place % len(_STREETS)]}, Riverbend",
        branch="Riverbend",
    )
    return details, Contacts((f"+1 202 555 01{place:02}",), f"{name}@riverbend.example")


@cache
def _list_items() -> list[tuple[Item, Item]]:
    """List the record and the contact details of everybody, with public salts."""

    def make(name: str, kind: int, body: object) -> Item:
        salt = hashlib.sha256(f"public demo salt {kind} of {name}".encode()).digest()
        return Item(salt + make_item(demo_address(name), kind, body).raw[SALT_BYTES:])

    people = {name: _describe(name, place) for place, name in enumerate((*NAMES, *STAFF), 1)}
    return [
        (make(name, EntryKind.RECORD, Version(details)), make(name, EntryKind.CONTACTS, Version(contacts)))
        for name, (details, contacts) in people.items()
    ]


def _make_programs(operators: Sequence[Operator]) -> tuple[Value, ...]:
    """Return the founding programs that name the directory nodes and enter everybody."""
    nodes = [address_of_key(operator.node_key.public_key) for operator in operators[:NODES]]
    offices = [call("members.grant_role", node, DIRECTORY, term_seconds=0) for node in nodes]
    records = [
        call("directory.add_record", pair[0].account, *map(Item.compute_commitment, pair), actor=0)
        for pair in _list_items()
    ]
    return (
        ((), (decide(OFFICE, {"name": DIRECTORY}), *offices), ()),
        ((), tuple(records), (demo_address(REGISTRAR),)),
    )


def add_directory(home: Path, genesis: Genesis, operators: Sequence[Operator]) -> Genesis:
    """Put the records on the directory nodes of a cluster's folder, and return a genesis that names them."""
    for operator in operators[:NODES]:
        vault = DirectoryVault(home / operator.name, derive_vault_key(operator.node_key))
        vault.store([item for pair in _list_items() for item in pair])
    return replace(genesis, programs=(*genesis.programs, *_make_programs(operators)))
