"""Founding folders for tests: a whole file of each kind, and the cards of everybody in it."""

from collections.abc import Iterable
from datetime import datetime
from pathlib import Path
from typing import Any

from node.backoffice.founding.cards import BOARD, OFFICER, OPERATOR, Card, format_card
from node.backoffice.founding.genesis import CARDS_FOLDER, FOUNDING_FILE
from node.backoffice.founding.plan_writer import format_founding
from protocol.crypto import SecretKey, sha256

BEGINS = datetime.fromisoformat("2026-12-01T06:00:00+03:00")
LATER_MS = int(BEGINS.timestamp() * 1_000) + 1
BOARD_MEMBERS = ("wema", "omari", "lulu")
OPERATORS = ("north", "market", "school")
OFFICES = {"cashier": ["till"], "custodian": ["omari"], "registrar": ["salma"], "credit": ["lulu"]}


def secret(what: str) -> SecretKey:
    """Return a key that is the same on every day and machine."""
    return SecretKey(sha256(what.encode()))


def said(kind: str, **more: Any) -> dict[str, Any]:
    """Return what a founder must say."""
    return {
        "kind": kind,
        "name": "Lakeside Harvest",
        "chain": "lakeside-1",
        "begins": BEGINS,
        "currency": {"symbol": "KES", "decimals": 2},
        "calendar": {"zone": "Africa/Nairobi"},
        "board": {"threshold": 2, "members": list(BOARD_MEMBERS)},
        "operators": {"validators": list(OPERATORS)},
        "offices": {name: list(people) for name, people in OFFICES.items()},
        **more,
    }


def operator_card(name: str, made: str = "2026-11-02") -> str:
    node, consensus = secret(f"node {name}"), secret(f"consensus {name}")
    place = (consensus.public_key, f"{name}.example", 9_400)
    return format_card(Card(name, OPERATOR, node.public_key, made, *place), (node, consensus))


def person_card(name: str, purpose: str, key: SecretKey | None = None) -> str:
    key = key or secret(name)
    return format_card(Card(name, purpose, key.public_key, "2026-11-02"), (key,))


def write_folder(folder: Path, text: str, operators: Iterable[str] = OPERATORS) -> Path:
    """Write a founding file with all cards."""
    cards = folder / CARDS_FOLDER
    cards.mkdir(parents=True)
    (folder / FOUNDING_FILE).write_text(text)
    for name in operators:
        (cards / f"{name}.{OPERATOR}.toml").write_text(operator_card(name))
    for name in BOARD_MEMBERS:
        (cards / f"{name}.{BOARD}.toml").write_text(person_card(name, BOARD))
    for name in ("till", "salma"):
        (cards / f"{name}.{OFFICER}.toml").write_text(person_card(name, OFFICER))
    return folder


def make_folder(folder: Path, kind: str = "sacco", **more: Any) -> Path:
    return write_folder(folder, format_founding(said(kind, **more)))
