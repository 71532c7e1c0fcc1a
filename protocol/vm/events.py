"""Events of builtin contracts: a record with a number and a name."""

from collections.abc import Callable, Iterable
from dataclasses import dataclass
from typing import ClassVar, Self, TypeVar

from protocol.chain.receipt import Event
from protocol.types import ContractId
from protocol.vm.contract import EventType
from protocol.vm.records import Record, Shape, shape_of, summary_of


@dataclass(frozen=True)
class DeclaredEvent(EventType):
    """The schema of an event with its Chinese sentence, in which a gap is a field."""

    zh: str


class EventRecord(Record):
    """The fields of an event; `Context.emit` puts it into the receipt."""

    TYPE: ClassVar[EventType]
    SHAPE: ClassVar[Shape]

    @classmethod
    def find_all(cls, events: Iterable[Event]) -> list[Self]:
        """Return those of a receipt's events that are of this type."""
        wanted = cls.TYPE.contract, cls.TYPE.id
        return [cls.SHAPE.read(found.fields) for found in events if (found.contract, found.event) == wanted]


E = TypeVar("E", bound=EventRecord)


def event(contract: ContractId, number: int, *, zh: str = "") -> Callable[[type[E]], type[E]]:
    """Declare an event: `FundCreated` is `fund_created`, and so is `FundCreatedEvent`."""

    def declare(record: type[E]) -> type[E]:
        letters = record.__name__.removesuffix("Event")
        name = "".join([f"_{letter.lower()}" if letter.isupper() else letter for letter in letters])[1:]
        record.SHAPE = shape_of(record)
        record.TYPE = DeclaredEvent(contract, number, name, record.SHAPE.fields, summary_of(record), zh)
        return record

    return declare


def event_types(*records: type[EventRecord]) -> tuple[EventType, ...]:
    """Return the schemas of events, as `Contract` lists them."""
    return tuple([record.TYPE for record in records])
