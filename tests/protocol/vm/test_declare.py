"""One declaration gives the schema, and converts between names and the plain values of the chain."""

from typing import Annotated

import pytest

from protocol.chain.receipt import Event
from protocol.types import Address
from protocol.vm.context import Context, QueryContext
from protocol.vm.contract import Owner
from protocol.vm.declare import method, query
from protocol.vm.events import EventRecord, event
from protocol.vm.kinds import Choice, Integer
from protocol.vm.program import NO_ACTOR, acted_by, literal
from protocol.vm.records import AtMost, Inline, Record, from_value, shape_of, to_value
from protocol.vm.tables import SCHEMA, Table
from protocol.vm.values import Amount, Uint8, wide_integer
from protocol.vm.view import MemoryState, View

SHOP = 99
BUYER = Address(bytes(20))


class Size(Choice):
    SMALL = 1
    VERY_LARGE = 2


class Item(Record):
    size: Annotated[Uint8, Size, "of the bag"]
    price: Amount


class Order(Record):
    """What was
    ordered.

    Not for the reference.
    """

    from_: Address
    first: Inline[Item]
    others: Annotated[tuple[Item, ...], AtMost(2, low=1)]
    gift: Item | None
    weight: Annotated[int, wide_integer("weight", 9)]


ORDER = Order(BUYER, Item(1, 10), (Item(2, 20),), None, -1)
PLAIN = (BUYER, 1, 10, ((2, 20),), None, b"\xff" * 9)


@method(SHOP, 7, Owner("from"), gas=5)
def open_(ctx: Context, order: Inline[Order], place: Uint8) -> Item:
    """Open an order."""
    return order.others[place]


@query(SHOP)
def query_item(ctx: QueryContext, price: Amount) -> Item | None:
    return Item(Size.SMALL, price) if price else None


@event(SHOP, 3)
class ItemSold(EventRecord):
    item: Item


def test_annotations_are_the_schema() -> None:
    item = "[size u8, price amount]"
    expected = f"[from address, size u8, price amount, others [{item} x 1..2], gift {item}?, weight weight]"
    assert shape_of(Order).kind.name == expected


def test_a_record_becomes_plain_and_comes_back() -> None:
    assert to_value(ORDER) == PLAIN and shape_of(Order).kind.holds(to_value(ORDER))
    assert from_value(Order, PLAIN) == ORDER


def test_a_record_has_no_positions() -> None:
    with pytest.raises(TypeError):
        ORDER[1]
    with pytest.raises(TypeError):
        tuple(ORDER)


def test_named_numbers_are_listed_within_their_bounds() -> None:
    assert shape_of(Item).fields[0].doc == "1 small, 2 very large; of the bag"
    assert shape_of(Annotated[int, Integer("size", 0, 1), Size]).kind.words == {1: "small"}


@pytest.mark.parametrize(
    "annotation", [int, Annotated[int, "words alone"], tuple[Amount, ...], Amount | bool]
)
def test_an_annotation_without_a_kind_is_refused(annotation: object) -> None:
    with pytest.raises(TypeError, match="names no kind"):
        shape_of(annotation)


def test_a_table_stores_plain_rows() -> None:
    orders, view = Table(SHOP, 1, "order", (), Order), View(MemoryState())
    orders.put(view, orders.key(), ORDER)
    assert view.get(orders.key()) == (SCHEMA, *PLAIN) and orders.get(view, orders.key()) == ORDER
    assert orders.doc == "What was ordered."


def test_each_counter_counts_for_itself() -> None:
    counters, view = Table(SHOP, 2, "counter", (), Item), View(MemoryState())
    assert [counters.count_up(view, name) for name in ("price", "price", "size")] == [1, 2, 1]
    assert view.gas_used == 3 * (counters.read_gas + counters.write_gas)


def test_a_method_is_plain_for_the_vm_and_named_for_python() -> None:
    assert (open_.name, open_.doc, open_.owner_at) == ("open", "Open an order.", 0)
    assert open_.run(None, *PLAIN, 0) == (2, 20)
    assert open_(None, ORDER, place=0) == open_.read((2, 20)) == Item(2, 20)


def test_an_instruction_has_its_arguments_in_the_order_of_the_schema() -> None:
    instruction = acted_by(NO_ACTOR, open_.instruction(place=4, order=ORDER))
    assert list(instruction) == [SHOP, 7, NO_ACTOR, (*map(literal, PLAIN), 4)]


@pytest.mark.parametrize(
    ("given", "named"), [((), {}), ((1, 2), {}), ((1,), {"price": 1}), ((), {"cost": 1})]
)
def test_wrong_arguments_are_refused(given: tuple, named: dict) -> None:
    with pytest.raises(TypeError, match="query_item takes price"):
        query_item.question(*given, **named)


def test_a_question_names_its_answer() -> None:
    question = query_item.question(price=5)
    assert question.name == "item" and question.read(query_item.run(None, *question.arguments)) == Item(1, 5)
    assert question.read(query_item.run(None, 0)) is None


def test_events_are_found_by_contract_and_number() -> None:
    events = [Event(SHOP, 3, ((1, 10),)), Event(SHOP, 4, ()), Event(SHOP + 1, 3, ())]
    assert ItemSold.TYPE.name == "item_sold" and ItemSold.find_all(events) == [ItemSold(Item(1, 10))]
