"""Records of settlement: who has been settled, nominations, and what is held for nominees."""

from typing import Annotated, Final, TypeAlias

from protocol import codec, crypto
from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.members.departures import SETTLEMENT_ID
from protocol.crypto import Domain
from protocol.elections.decision import WHOLE_BP
from protocol.types import Address, Hash32
from protocol.vm.contract import compute_contract_address
from protocol.vm.keys import data_key, uint_key
from protocol.vm.kinds import Integer
from protocol.vm.records import AtMost, Record, to_value
from protocol.vm.tables import Table
from protocol.vm.values import Amount, Hash, Time, Uint32

ID: Final = SETTLEMENT_ID
ADDRESS_OF: Final[Address] = compute_contract_address("settlement")

NOMINEES_MAX: Final = 8

Person: TypeAlias = Annotated[Hash, "salted digest of who the nominee is"]


class Nominee(Record):
    """One entry of a list of nominees, as the chain learns it when the estate is settled."""

    person: Person
    share_bp: Annotated[int, Integer("basis points", 1, WHOLE_BP)]
    account: Annotated[Address | None, "that is paid; nil: the share is held until the nominee has one"]


Nominees: TypeAlias = Annotated[tuple[Nominee, ...], AtMost(NOMINEES_MAX, low=1)]


def compute_list_digest(member: int, nominees: tuple[Nominee, ...]) -> Hash32:
    """Compute what a member signs. The salted digests of the persons keep it from being guessed."""
    return crypto.digest(Domain.NOMINEES, codec.encode((member, tuple(map(to_value, nominees)))))


class Settled(Record):
    """The currencies in which a member has been settled, and has thus paid the exit charge."""

    day: Annotated[Uint32, "of the first settlement"]


class Nomination(Record):
    """The newest list of nominees that each member has signed."""

    digest: Hash
    signed: Time
    is_final: Annotated[bool, "a settlement by this list has ended the membership"] = False


class Held(Record):
    """Shares of estates that wait for a nominee to have an account."""

    amount: Amount


_MEMBER: Final = uint_key("member", 32)
SETTLED: Final = Table(ID, 1, "settled", (_MEMBER, uint_key("asset", 32)), Settled)
NOMINATIONS: Final = Table(ID, 2, "nomination", (_MEMBER,), Nomination)
HELD: Final = Table(ID, 3, "held", (_MEMBER, data_key("person", 32), uint_key("asset", 32)), Held)


def held_key(member: int, asset: int) -> bytes:
    """Return the ledger account of all that is held for the nominees of a member."""
    return account_key(ADDRESS_OF, Chart.DUE_TO_MEMBERS, asset, member)
