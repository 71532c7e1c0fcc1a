"""The demo co-operative: a genesis document, its operators' keys, and members whose phrases are public.

Everything of value here is worthless: the keys of the members and of the board are derived from their names,
so anybody can sign for them. Never found a real chain with this.
"""

import hashlib
from dataclasses import dataclass
from functools import cache
from typing import Final

from node.wallet.derivation import compute_member_key
from node.wallet.phrase import Phrase, phrase_of
from protocol.builtins import NEWEST, REGISTRY
from protocol.chain.genesis import Genesis, pin_versions
from protocol.chain.validators import EngineKind, EpochRecord, Validator, order_validators
from protocol.codec import Value
from protocol.contracts import auth
from protocol.contracts.assets import cash, issue
from protocol.contracts.assets.records import AssetKind
from protocol.contracts.parameters import RAFT_RETURN
from protocol.contracts.policies import address_of_key, compute_address
from protocol.contracts.registry import records as registry
from protocol.contracts.registry.values import set_parameter
from protocol.crypto import SecretKey, public_key_of
from protocol.params import PROGRAM_INSTRUCTIONS_MAX, STATE_TREE_BITS_DEFAULT
from protocol.types import Address, EpochNumber, Height, TimeMs
from protocol.vm.contract import Registry, Versions
from protocol.vm.program import NO_ACTOR, acted_by

MEMBERS: Final = ("ada", "bo", "cy")
CASHIER: Final = "till"
BOARD: Final = ("board1", "board2", "board3")
BOARD_THRESHOLD: Final = 2
"""So many keys of the founding board decide together, as the account that holds the role of the council."""
CURRENCY: Final = "CNY"
CURRENCY_DECIMALS: Final = 2
CURRENCY_NUMBER: Final = 1
CHAIN_NAME: Final = "riverbend-demo"
OPENING_MINOR: Final = 5_000_000
LOAD_OPENING_MINOR: Final = 1_000_000_000
LOAD_MEMBERS_MAX: Final = 20_000
CASH_LIMIT: Final = 1 << 60
UTC_OFFSET_SECONDS: Final = 8 * 3_600


@dataclass(frozen=True, slots=True)
class Operator:
    """One who runs a node of the demo: its name and its two secret keys."""

    name: str
    node_key: SecretKey
    consensus_key: SecretKey


def demo_phrase(name: str) -> Phrase:
    """Return the public recovery phrase of a demo member."""
    return phrase_of(hashlib.sha256(b"coopd public demo key " + name.encode()).digest()[:16])


@cache
def demo_key(name: str) -> SecretKey:
    """Return the secret key of a demo member, which anybody can compute."""
    return compute_member_key(demo_phrase(name).seed())


def demo_address(name: str) -> Address:
    """Return the address of a demo member."""
    return address_of_key(public_key_of(demo_key(name)))


def board_policy() -> Value:
    """Return the key policy of the founding board's account; its address is made from it."""
    return demo_policy(BOARD_THRESHOLD, BOARD)


def demo_policy(threshold: int, names: tuple[str, ...]) -> Value:
    """Return the key policy by which so many of these decide."""
    return (threshold, tuple((0, public_key_of(demo_key(name)), 1) for name in names))


def load_key(number: int) -> SecretKey:
    """Return the secret key of a member that exists for load tests, which anybody can compute."""
    return SecretKey(hashlib.sha256(b"coopd public load key %d" % number).digest())


def make_genesis(
    operators: tuple[Operator, ...],
    time_ms: int,
    load_members: int = 0,
    name: str = CHAIN_NAME,
    *,
    spare: tuple[Operator, ...] = (),
    engine: EngineKind = EngineKind.RAFT,
    versions: Versions | None = None,
) -> Genesis:
    """Found the demo co-operative: one currency, one cashier, a board, members with opening balances.

    Args:
        operators: whose nodes validate the first epoch.
        load_members: how many members more, for load tests.
        spare: whose nodes only follow at first. Every operator has an account, to say `ready` from.
        versions: of the contracts with which it begins. Default: the newest.
    """
    programs = (*_programs(load_members), *_board(), *operator_programs((*operators, *spare)))
    return assemble_genesis(operators, time_ms, name, engine, programs, versions)


def assemble_genesis(
    operators: tuple[Operator, ...],
    time_ms: int,
    name: str,
    engine: EngineKind,
    programs: tuple[Value, ...],
    versions: Versions | None = None,
) -> Genesis:
    """Put a founding document together; these operators validate the first epoch."""
    validators = tuple(
        Validator(o.name, public_key_of(o.consensus_key), public_key_of(o.node_key)) for o in operators
    )
    record = EpochRecord(EpochNumber(0), engine, Height(1), order_validators(validators))
    programs = pin_versions(programs, NEWEST if versions is None else versions)
    return Genesis(name, TimeMs(time_ms), record, STATE_TREE_BITS_DEFAULT, UTC_OFFSET_SECONDS, True, programs)


def find_contracts(versions: Versions | None = None) -> Registry:
    """Return the contracts with which a demo begins."""
    return REGISTRY.at(NEWEST if versions is None else versions) or REGISTRY


def operator_programs(operators: tuple[Operator, ...]) -> tuple[Value, ...]:
    """Return the programs that open the accounts of operators, to say `ready` from."""
    opened = [address_of_key(public_key_of(operator.node_key)) for operator in operators]
    calls = [auth.open_.instruction(address) for address in opened]
    # A demonstration shows the way back from BFT to Raft at once, not after the seven days of a real one.
    calls.append(set_parameter.instruction(RAFT_RETURN.name, value=0, from_height=0))
    return _parts(calls)


def load_openings(load_members: int) -> list[tuple[Address, int]]:
    """Return the accounts of so many members for load tests, with what they begin with, minor units."""
    assert 0 <= load_members <= LOAD_MEMBERS_MAX
    return [(address_of_key(public_key_of(load_key(n))), LOAD_OPENING_MINOR) for n in range(load_members)]


def _board() -> tuple[Value, ...]:
    """Return the program that opens the account of the board and makes it the council."""
    board = compute_address(board_policy())
    calls = [auth.open_.instruction(board)]
    calls.append(auth.grant_role.instruction(board, registry.COUNCIL))
    return _parts(calls)


def _programs(load_members: int) -> tuple[Value, ...]:
    till = demo_address(CASHIER)
    number = CURRENCY_NUMBER
    found = [
        issue.create.instruction(CURRENCY, "Yuan", CURRENCY_DECIMALS, AssetKind.FIAT_CLAIM, cap=1 << 62),
        issue.set_cashier.instruction(till, number, CASH_LIMIT, CASH_LIMIT, CASH_LIMIT),
        auth.open_.instruction(till),
    ]
    credits = [(demo_address(name), OPENING_MINOR) for name in MEMBERS] + load_openings(load_members)
    calls = [
        cash.cash_in.instruction(till, member, number, amount, b"open%d" % at)
        for at, (member, amount) in enumerate(credits)
    ]
    return *_parts(found), *_parts(calls)


def _parts(calls: list[tuple[Value, ...]]) -> tuple[Value, ...]:
    """Return calls as founding programs, which have no actor."""
    calls = [acted_by(NO_ACTOR, call) for call in calls]
    step = PROGRAM_INSTRUCTIONS_MAX
    return tuple(((), tuple(calls[at : at + step])) for at in range(0, len(calls), step))
