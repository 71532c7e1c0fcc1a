"""Founding by one person: the answers become a founding folder and all keys.

The founder is operator, board, cashier and registrar at once, until there are others.
`cli/operator/found_alone.py` asks the questions.
"""

import time
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import UTC, datetime
from pathlib import Path
from typing import Any, Final

from node.backoffice.founding.answers import Answers
from node.backoffice.founding.cards import BOARD, OFFICER, OPERATOR, Card, format_card
from node.backoffice.founding.ceremony import SUMMARY_FILE
from node.backoffice.founding.genesis import (
    CARDS_FOLDER,
    FOUNDING_FILE,
    GENESIS_FILE,
    Founding,
    make_document,
)
from node.backoffice.founding.limits import SINGLE_FOUNDER_COUNTER_SHARES
from node.backoffice.founding.plan import read_plan
from node.backoffice.founding.plan_writer import format_founding
from node.backoffice.founding.programs import People
from node.backoffice.founding.sections import ANYBODY
from node.backoffice.terms.templates import list_usual
from node.common.config import CONSENSUS_KEY, NODE_KEY, Config
from node.common.files import write_whole
from node.common.toml_file import TomlFile
from node.wallet.derivation import BOARD_KEY_INDEX, compute_member_key
from node.wallet.phrase import Phrase
from protocol.crypto import SecretKey
from protocol.types import PublicKey

OFFICES: Final = ("cashier", "custodian", "registrar", "desk", "treasurer", "credit", "loan_officer")
"""What the founder does alone until others do it."""


@dataclass(frozen=True, slots=True)
class FoundingSetup:
    """A co-op that is ready to be written to disk.

    Args:
        text: founding.toml.
        cards: as files, by name.
        own: the founder's own key; `board`: that of the board.
    """

    founding: Founding
    text: str
    cards: Mapping[str, str]
    own: SecretKey
    board: SecretKey


def prepare(
    answers: Answers,
    who: str,
    config: Config,
    node_keys: Mapping[str, SecretKey],
    phrase: Phrase,
    *,
    trial: bool,
    terms: Mapping[str, Any] | None = None,
    spare: PublicKey | None = None,
) -> FoundingSetup:
    """Make the founding document; nothing is written.

    Args:
        who: the founder's name, as on a card.
        trial: a chain of development.
        terms: tables of founding.toml in the place of the usual ones.
        spare: the key of the founder's spare code.

    Raises:
        FoundingRefused: what was answered cannot be.
    """
    now = datetime.fromtimestamp(time.time(), UTC)
    seed, made = phrase.seed(), now.date().isoformat()
    own, board = compute_member_key(seed), compute_member_key(seed, BOARD_KEY_INDEX)
    node, consensus = node_keys[NODE_KEY], node_keys[CONSENSUS_KEY]
    place = (consensus.public_key, config.listen_host, config.listen_port)
    brought = (
        (Card(who, OPERATOR, node.public_key, made, *place), (node, consensus)),
        (Card(who, BOARD, board.public_key, made), (board,)),
        (Card(who, OFFICER, own.public_key, made, spare=spare), (own,)),
    )
    text = format_founding({**_say(answers, who, now, trial=trial), **(terms or {})})
    faults: list[Any] = []
    plan = read_plan(TomlFile(FOUNDING_FILE, text), faults)
    people = People({(card.purpose, card.name): card for card, _ in brought})
    founding = make_document(plan, people, int(now.timestamp() * 1_000), faults)
    return FoundingSetup(
        founding, text, {c.file_name: format_card(c, keys) for c, keys in brought}, own, board
    )


def write_folder(folder: Path, sitting: FoundingSetup, summary: str) -> None:
    """Write the founding folder, as a ceremony of several would leave it."""
    cards = folder / CARDS_FOLDER
    cards.mkdir(mode=0o700, parents=True, exist_ok=True)
    for name, text in sitting.cards.items():
        write_whole(cards / name, text.encode())
    write_whole(folder / FOUNDING_FILE, sitting.text.encode())
    write_whole(folder / SUMMARY_FILE, summary.encode())
    write_whole(folder / GENESIS_FILE, sitting.founding.genesis.encode())


def _say(answers: Answers, who: str, now: datetime, *, trial: bool) -> dict[str, Any]:
    """Return what the founding file says, with what one person needs to do all alone."""
    return {
        **answers.to_table(now),
        "trial": trial,
        "officers": ANYBODY,
        "admission": {"by_itself": True},
        "limits": {"counter": f"{SINGLE_FOUNDER_COUNTER_SHARES} shares", **answers.limits},
        "board": {"threshold": 1, "members": [who]},
        "operators": {"validators": [who]},
        "directory": {"nodes": [who]},
        "offices": {office: [who] for office in OFFICES},
        "loans": [{"like": template, "approvals": 1} for template in list_usual("loan", answers.kind)],
    }
