"""Build the genesis document from founding.toml and `cards/`.

The bytes depend on these files alone: no clock, no chance, no path, no order of files, lines or comments. The
time of day only says whether the beginning lies ahead.
"""

import hashlib
import re
from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from pathlib import Path
from typing import Final

from node.backoffice.founding.cards import BOARD, OFFICER, OPERATOR, Card, read_card
from node.backoffice.founding.completion import complete_people
from node.backoffice.founding.plan import Plan, read_plan
from node.backoffice.founding.problems import Fault, FoundingRefused
from node.backoffice.founding.programs import People, Program, make_programs
from node.backoffice.founding.sections import ENGINES, OFFICES, VERSIONS_BY_FORM
from node.backoffice.founding.separation import list_control_faults
from node.backoffice.terms.form import Terms
from node.common.errors import OperationError, disk_errors
from node.common.fingerprint import compute_founding_number
from node.common.i18n.message import _
from node.common.i18n.translation import as_message
from node.common.parsing import read_text_file
from node.common.toml_file import TomlFile, read_toml_file
from protocol.chain.genesis import Genesis, list_pinned_versions, pin_versions
from protocol.chain.validators import EpochRecord, Validator, order_validators
from protocol.errors import Rejected
from protocol.transition import apply_genesis
from protocol.types import EpochNumber, Hash32, Height, PublicKey, TimeMs

FOUNDING_FOLDER: Final = "founding"
"""In the data directory of a node that took part in the founding."""
FOUNDING_FILE: Final = "founding.toml"
CARDS_FOLDER: Final = "cards"
GENESIS_FILE: Final = "genesis.bin"
MEMBERS_BY_BITS: Final = {1: ((8_000, 12), (130_000, 16)), 2: ((1_500, 12), (25_000, 16))}
"""By founding form, the most members for a state tree of 2^bits buckets.

Form 1 counts 32 records for a member. In fact a member has about 40 at first and adds 20 a year, so form 2
leaves room for thirty years before the average bucket splits. Later forms do the same.
"""
TREE_BITS_MOST: Final = 20
_PROGRAM: Final = re.compile(r"founding program (\d+)(?:, instruction \d+)?: (.*)", re.DOTALL)
_REASON: Final = re.compile(r"Reason\(rule='(.*?)', limit=(.*), actual=(.*)\)", re.DOTALL)


@dataclass(frozen=True, slots=True)
class Founding:
    """A founding document with all that it was made from."""

    plan: Plan
    people: People
    genesis: Genesis
    products: tuple[Terms, ...]

    @property
    def number(self) -> str:
        """Return the founding number, which people compare."""
        return compute_founding_number(self.genesis.compute_hash())


def complete_file(folder: Path) -> str:
    """Return the text of a folder's founding.toml, completed from its key cards.

    Raises:
        OperationError: it cannot be read.
    """
    path, cards = folder / FOUNDING_FILE, _collect_cards(_read_cards(folder, []), [])
    table = read_toml_file(path).table
    return complete_people(read_text_file(path), table, cards)


def make_founding(folder: Path, now_ms: int, text: str | None = None) -> Founding:
    """Make the founding document of a folder, and run it.

    Args:
        text: stands in for founding.toml.

    Raises:
        FoundingRefused: with all faults at once.
        OperationError: founding.toml or a card cannot be read at all.
    """
    faults: list[Fault] = []
    plan = read_plan(
        read_toml_file(folder / FOUNDING_FILE) if text is None else TomlFile(FOUNDING_FILE, text), faults
    )
    people = People(_collect_cards(_read_cards(folder, faults), faults))
    bylaws = _read_bylaws(folder, plan, faults)
    return make_document(plan, people, now_ms, faults, bylaws)


def make_document(
    plan: Plan, people: People, now_ms: int, faults: list[Fault], bylaws: Hash32 | None = None
) -> Founding:
    """Make the founding document of a plan, and run it.

    Args:
        faults: what was found before, while the plan was read.

    Raises:
        FoundingRefused: with all faults at once.
    """
    _find_missing(plan, people, faults)
    begins: datetime | None = plan.begins  # None where a fault was found.
    if begins is not None and begins.timestamp() * 1_000 > now_ms:
        why = _(
            "{isoformat} is in the future; the first block would carry that timestamp",
            isoformat=begins.isoformat(),
        )
        faults.append(Fault("found.begins", plan.file.locate("begins"), why))
    if faults:
        raise FoundingRefused(faults)
    faults += list_control_faults(plan, people)
    programs = make_programs(plan, people, bylaws, faults)
    genesis = _assemble(plan, people, programs)
    faults += _find_refused(genesis, programs)
    if faults:
        raise FoundingRefused(faults)
    return Founding(plan, people, genesis, tuple([one.terms for one in programs if one.terms is not None]))


def choose_tree_bits(members: int, form: int) -> int:
    """Choose the size of the state tree for so many members."""
    return next((bits for most, bits in MEMBERS_BY_BITS[min(form, 2)] if members <= most), TREE_BITS_MOST)


def _assemble(plan: Plan, people: People, programs: Sequence[Program]) -> Genesis:
    cards = [people.cards[OPERATOR, name] for name in plan.operators.validators]
    validators = [Validator(card.name, card.consensus_key or card.key, card.key) for card in cards]
    return Genesis(
        plan.chain,
        TimeMs(int(plan.begins.timestamp()) * 1_000),
        EpochRecord(
            EpochNumber(0), ENGINES[plan.operators.engine], Height(1), order_validators(tuple(validators))
        ),
        choose_tree_bits(plan.members, plan.form),
        plan.utc_offset_seconds,
        plan.trial,
        pin_versions(tuple([program.value for program in programs]), VERSIONS_BY_FORM[plan.form]),
    )


def _find_refused(genesis: Genesis, programs: Sequence[Program]) -> list[Fault]:
    """Run the founding programs, and say which of them the contracts refuse.

    What was refused is left out and the rest tried again, as long as nothing else builds on it.
    """
    faults: list[Fault] = []
    left = list(programs)
    while True:
        try:
            values = tuple([program.value for program in left])
            apply_genesis(replace(genesis, programs=pin_versions(values, list_pinned_versions(genesis))))
        except Rejected as rejected:
            found = _PROGRAM.fullmatch(rejected.detail)
            if found is None:
                faults.append(
                    Fault(
                        "found.program",
                        FOUNDING_FILE,
                        _("the chain rejects it: {detail}", detail=as_message(rejected.detail)),
                    )
                )
                return faults
            program = left.pop(int(found[1]))
            why = _(
                "{name}: the contract rejects it: {found}",
                name=program.name,
                found=_describe_reason(found[2]),
            )
            faults.append(Fault("found.program", program.place, why))
            if program.terms is None:
                return faults
        else:
            return faults


def _describe_reason(text: str) -> str:
    found = _REASON.fullmatch(text)
    return (
        text
        if found is None
        else _("{rule}, limit {limit}, actual {actual}", rule=found[1], limit=found[2], actual=found[3])
    )


def _read_cards(folder: Path, faults: list[Fault]) -> list[tuple[str, Card]]:
    """Read all cards, in order of their file names."""
    with disk_errors("found.disk", _("read the key cards")):
        paths = sorted((folder / CARDS_FOLDER).glob("*.toml"))
    cards = []
    for path in paths:
        try:
            cards.append((f"{CARDS_FOLDER}/{path.name}", read_card(read_toml_file(path))))
        except FoundingRefused as refused:
            faults += [replace(fault, place=f"{CARDS_FOLDER}/{fault.place}") for fault in refused.faults]
        except OperationError as unreadable:
            faults.append(Fault("found.card", f"{CARDS_FOLDER}/{path.name}", unreadable.why.without_stop()))
    return cards


def _collect_cards(cards: Sequence[tuple[str, Card]], faults: list[Fault]) -> dict[tuple[str, str], Card]:
    """Return the cards by purpose and name; no name occurs twice, and no two share a key."""
    found: dict[tuple[str, str], Card] = {}
    owners: dict[PublicKey, Card] = {}
    for place, card in cards:
        if (card.purpose, card.name) in found:
            faults.append(
                Fault(
                    "found.card_twice",
                    place,
                    _(
                        "there is already another {purpose} key card for {name}",
                        purpose=card.purpose,
                        name=card.name,
                    ),
                )
            )
        found.setdefault((card.purpose, card.name), card)
        for key in filter(None, (*card.keys, card.spare)):
            other = owners.setdefault(key, card)
            if other is not card and other.name != card.name:
                faults.append(
                    Fault(
                        "found.card_twice",
                        place,
                        _("{name} and {card} have the same key", name=other.name, card=card.name),
                    )
                )
    return found


def _find_missing(plan: Plan, people: People, faults: list[Fault]) -> None:
    """Find who is named in the plan and has brought no card."""
    for name in plan.operators.validators or ():
        if (OPERATOR, name) not in people.cards:
            why = _("operator {name}: cards/ has no {name}.{operator}.toml", name=name, operator=OPERATOR)
            faults.append(Fault("found.missing_card", plan.file.locate("operators", "validators"), why))
    for name in plan.board.members or ():
        if (BOARD, name) not in people.cards:
            why = _("board member {name}: cards/ has no {name}.{board}.toml", name=name, board=BOARD)
            faults.append(Fault("found.missing_card", plan.file.locate("board", "members"), why))
    for office, names in plan.offices.items():
        for name in names or ():
            if people.find_officer(name) is None:
                why = _(
                    "{office} {name}: cards/ has no {name}.{officer}.toml",
                    office=office,
                    name=name,
                    officer=OFFICER,
                )
                faults.append(Fault("found.missing_card", plan.file.locate(OFFICES, office), why))


def _read_bylaws(folder: Path, plan: Plan, faults: list[Fault]) -> Hash32 | None:
    if not plan.bylaws:
        return None
    path = folder / plan.bylaws
    if Path(plan.bylaws).name != plan.bylaws or not path.is_file():
        why = _("this folder has no file {bylaws}", bylaws=plan.bylaws)
        faults.append(Fault("found.bylaws", plan.file.locate("bylaws"), why))
        return None
    with (
        disk_errors("found.disk", _("read {bylaws}", bylaws=plan.bylaws)),
        path.open("rb") as file,
    ):
        return Hash32(hashlib.file_digest(file, "sha256").digest())
