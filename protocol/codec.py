"""The canonical encoding: one byte string for each value, and the only decoder of outside data.

Canonical form: MessagePack restricted to integers in their shortest form, byte strings, UTF-8 text,
booleans, nil and arrays. No maps, no floats, no extension types. A decoded value re-encodes to exactly its
input, so two byte strings can never mean one thing.

`Reader` is how the record types of `chain/` and of the consensus messages take a value apart, field by field,
with bounds. It is the only file that imports msgpack.
"""

import unicodedata
from collections.abc import Callable, Mapping
from itertools import chain
from typing import Final, NoReturn, TypeAlias, TypeVar

import msgpack

from protocol.errors import MACHINE_ERRORS, Code, Detail, Rejected
from protocol.params import DECODE_DEPTH_MAX, DECODE_LIST_ITEMS_MAX

Value: TypeAlias = "int | bytes | str | bool | tuple[Value, ...] | None"
"""What the canonical form can say. Arrays are tuples."""

_T = TypeVar("_T")

INT_MIN: Final = -(1 << 63)
INT_MAX: Final = (1 << 64) - 1

SMALL_BYTES: Final = 512
"""msgpack reserves room for an array when it reads its length. Lengths that nothing follows cost little in so
few bytes; more are gone through first."""

_PASSED_ON: Final = (Rejected, *MACHINE_ERRORS)
_LONG_LIST_ITEMS: Final = 32
_UNPACKER_DEPTH: Final = 1_024
_ARRAY_HEADS: Final = frozenset((*range(0x90, 0xA0), 0xDC, 0xDD))
_MAP_HEADS: Final = frozenset((*range(0x80, 0x90), 0xDE, 0xDF))

# Unicode 3.2 data is frozen in every Python version, so normalisation by it is the same on all nodes.
_UNICODE: Final = unicodedata.ucd_3_2_0


def encode(value: Value) -> bytes:
    """Encode a value in canonical form.

    Floats and maps are kept out by the type of the argument alone; checking again here would cost as much as
    packing, and `decode` refuses them on every node.

    Raises:
        AssertionError: the value cannot be packed (our own bug).
    """
    try:
        packed: bytes = _pack(value)
    except (TypeError, ValueError, OverflowError) as failure:
        raise AssertionError(f"not a canonical value: {failure}") from failure
    return packed


def overflows(value: Value) -> bool:
    """Return whether a value holds an integer that 64 bits cannot say."""
    try:
        _pack(value)
    except OverflowError:
        return True
    return False


def decode(data: bytes, size_bytes_max: int, values_max: int = INT_MAX) -> Value:
    """Decode canonical bytes.

    Args:
        data: the whole record, nothing after it.
        size_bytes_max: limit that the caller's kind of record has.
        values_max: likewise, arrays counted too. Work goes by values, and one byte can be one.

    Raises:
        Rejected: `TOO_LARGE`, `MALFORMED` (not MessagePack, forbidden type, too deep, too wide) or
            `NOT_CANONICAL` (another spelling of the same value exists).

    Cost: about 2 us for a transaction of 240 bytes.
    """
    value = decode_unchecked(data, size_bytes_max, values_max)
    check_items((value,), 0)
    return value


def decode_unchecked(data: bytes, size_bytes_max: int, values_max: int = INT_MAX) -> Value:
    """Decode as `decode` does, without the walk that finds floats and too much depth.

    For a caller that checks the type of every field itself, and gives those of any type to `check_items`.
    """
    size = len(data)
    if size > size_bytes_max:
        raise Rejected(Code.TOO_LARGE, Detail("{size} bytes, limit {limit}", size=size, limit=size_bytes_max))
    if size > values_max:
        _walk(data, values_max)
    try:
        if SMALL_BYTES < size <= values_max:
            _make_unpacker(data).skip()
        value = msgpack.unpackb(
            data,
            use_list=False,
            object_pairs_hook=_refuse_map,
            ext_hook=_refuse_ext,
            max_array_len=size if size < DECODE_LIST_ITEMS_MAX else DECODE_LIST_ITEMS_MAX,
            max_map_len=0,
            max_ext_len=0,
        )
        # Comparing with the canonical spelling refuses long integers, long headers and trailing bytes.
        canonical = _pack(value)
    except _PASSED_ON:
        raise
    except Exception as failure:  # msgpack raises many kinds; none of them may leave this function
        _walk(data, values_max)
        raise _explain(type(failure)) from None
    if canonical != data:
        check_items((value,), 0)  # a short float is malformed, not misspelt
        raise Rejected(Code.NOT_CANONICAL, "bytes differ from the canonical spelling of their value")
    return value  # type: ignore[no-any-return]


def open_message(
    data: bytes, name: str, version: int, bounds: Mapping[int, tuple[int, int]]
) -> tuple[int, "Reader"]:
    """Decode the array `(version, kind, field, ...)`; return its kind, and a reader of its fields.

    Version and kind are read before all else: the array is short, and each of the three takes one byte.

    Args:
        bounds: most bytes and most values of each kind.

    Raises:
        Rejected: `TOO_LARGE`, `MALFORMED`, `NOT_CANONICAL`.
    """
    if len(data) < 3 or not 0x92 <= data[0] <= 0x9F or data[1] != version or data[2] not in bounds:
        code = Code.TOO_LARGE if len(data) > max([size for size, _ in bounds.values()]) else Code.MALFORMED
        raise Rejected(code, f"{name}: of no kind that version {version} has")
    fields = Reader(decode(data, *bounds[data[2]]), name)
    fields.any()
    return fields.uint(7), fields


def decode_own(data: bytes) -> Value:
    """Decode bytes that `encode` made in this very node, such as its state; a fifth of the cost of `decode`.

    Raises:
        AssertionError: they are not MessagePack: the state was changed behind our back.
    """
    try:
        value: Value = msgpack.unpackb(data, use_list=False)
    except MACHINE_ERRORS:
        raise
    except Exception as failure:
        raise AssertionError(f"not bytes of our own: {type(failure).__name__}") from failure
    return value


def decode_leniently(data: bytes) -> Value:
    """Decode any MessagePack, canonical or not. The caller checks the type and depth of what it uses.

    For stored programs: chains hold parts of opening books that were never checked for the canonical form.

    Raises:
        Rejected: `MALFORMED`.
    """
    try:
        return decode_own(data)
    except AssertionError:
        raise Rejected(Code.MALFORMED, "not MessagePack") from None


def is_text(text: str, size_bytes_max: int) -> bool:
    """Return whether text may enter a record: NFC, no control characters, at most so many UTF-8 bytes.

    Normalisation follows Unicode 3.2, the only table that all supported Python versions share; later
    characters pass unchanged.

    *Source*: docs/developers/transactions.md#limits.
    """
    if text.isascii():
        return len(text) <= size_bytes_max and text.isprintable()
    if len(text.encode("utf-8", "surrogatepass")) > size_bytes_max:
        return False
    if any(c < " " or "\x7f" <= c <= "\x9f" or "\ud800" <= c <= "\udfff" for c in text):
        return False
    return _UNICODE.normalize("NFC", text) == text


class Reader:
    """Take a decoded record apart, field by field; anything unexpected is `Rejected(MALFORMED)`.

    Args:
        value: a decoded value, which must be an array.
        name: of the record, for messages.
        fields: how many fields it must have.
    """

    __slots__ = ("_at", "_name", "_values")

    def __init__(self, value: Value, name: str, fields: int | None = None) -> None:
        if type(value) is not tuple or (fields is not None and len(value) != fields):
            raise Rejected(Code.MALFORMED, f"{name}: not an array of {fields} fields")
        self._values = value
        self._name = name
        self._at = 0

    def any(self) -> Value:
        """Take the next field as it is."""
        at = self._at
        if at >= len(self._values):
            self._refuse("missing")
        self._at = at + 1
        return self._values[at]

    def integer(self, low: int, high: int) -> int:
        """Take an integer of [low, high]."""
        value = self.any()
        if type(value) is not int or not low <= value <= high:
            self._refuse(f"not an integer of {low}..{high}")
        return value

    def uint(self, bits: int) -> int:
        """Take an unsigned integer of so many bits."""
        value = self.any()
        if type(value) is not int or value < 0 or value >> bits:
            self._refuse(f"not an unsigned integer of {bits} bits")
        return value

    def data(self, size: int) -> bytes:
        """Take exactly so many bytes."""
        value = self.any()
        if type(value) is not bytes or len(value) != size:
            self._refuse(f"not {size} bytes")
        return value

    def data_up_to(self, size_max: int) -> bytes:
        """Take at most so many bytes."""
        value = self.any()
        if type(value) is not bytes or len(value) > size_max:
            self._refuse(f"not at most {size_max} bytes")
        return value

    def optional_data(self, size: int) -> bytes | None:
        """Take nil or exactly so many bytes."""
        value = self.any()
        if value is None:
            return None
        if type(value) is not bytes or len(value) != size:
            self._refuse(f"neither nil nor {size} bytes")
        return value

    def text(self, size_max: int) -> str:
        """Take text of at most so many UTF-8 bytes, NFC and without control characters."""
        value = self.any()
        if type(value) is not str or not is_text(value, size_max):
            self._refuse(f"not text of at most {size_max} bytes")
        return value

    def flag(self) -> bool:
        """Take true or false."""
        value = self.any()
        if type(value) is not bool:
            self._refuse("not a boolean")
        return value

    def items(self, items_max: int) -> tuple[Value, ...]:
        """Take an array of at most so many values."""
        value = self.any()
        if type(value) is not tuple or len(value) > items_max:
            self._refuse(f"not an array of at most {items_max}")
        return value

    def records(self, items_max: int, read: Callable[[Value], _T]) -> tuple[_T, ...]:
        """Take an array of records of one kind."""
        return tuple([read(value) for value in self.items(items_max)])

    def end(self) -> None:
        """Check that no field is left."""
        if self._at != len(self._values):
            self._refuse("too many fields")

    def _refuse(self, why: str) -> NoReturn:
        raise Rejected(Code.MALFORMED, f"{self._name} field {self._at}: {why}")


def check_items(items: tuple[object, ...], depth: int) -> None:
    """Refuse floats and too much depth among values that lie inside so many arrays."""
    if len(items) >= _LONG_LIST_ITEMS and depth < DECODE_DEPTH_MAX and _are_flat(items):
        return
    for item in items:
        kind = type(item)
        if kind is tuple:
            if depth >= DECODE_DEPTH_MAX:
                raise Rejected(Code.MALFORMED, f"deeper than {DECODE_DEPTH_MAX}")
            check_items(item, depth + 1)  # type: ignore[arg-type]
        elif kind is float:
            raise Rejected(Code.MALFORMED, "floating point number")


def _are_flat(items: tuple[object, ...]) -> bool:
    """Return whether values hold no float and no array within an array, without a call for each record."""
    fields = chain.from_iterable([item for item in items if type(item) is tuple])
    return float not in map(type, items) and {float, tuple}.isdisjoint(map(type, fields))


def _walk(data: bytes, values_max: int) -> None:
    """Count the values without building an array; refuse too many, and the first that cannot be read.

    Receipts quote why a stored program is refused, so each fault has the name that `unpackb` gives it.
    """
    unpacker = _make_unpacker(data)
    values, left = 1, 1
    outer: list[int] = []
    try:
        while left:
            left -= 1
            head = data[unpacker.tell()]
            if head in _ARRAY_HEADS:
                outer.append(left)
                left = unpacker.read_array_header()
                values += left
                if len(outer) > _UNPACKER_DEPTH:
                    raise _explain(msgpack.StackError)
                if left > DECODE_LIST_ITEMS_MAX:
                    raise _explain(ValueError)
                if values > values_max:
                    raise Rejected(Code.MALFORMED, f"more than {values_max} values")
            elif head in _MAP_HEADS and len(outer) == _UNPACKER_DEPTH:
                unpacker.read_map_header()
                raise _explain(msgpack.StackError)
            else:
                unpacker.unpack()
            while outer and not left:
                left = outer.pop()
    except _PASSED_ON:
        raise
    except (IndexError, msgpack.OutOfData):
        raise _explain(ValueError) from None
    except Exception as failure:
        raise _explain(type(failure)) from None


def _make_unpacker(data: bytes) -> msgpack.Unpacker:
    unpacker = msgpack.Unpacker(
        max_buffer_size=len(data) + 1,
        object_pairs_hook=_refuse_map,
        ext_hook=_refuse_ext,
        max_map_len=0,
        max_ext_len=0,
    )
    unpacker.feed(data)
    return unpacker


def _explain(fault: type[Exception]) -> Rejected:
    return Rejected(Code.MALFORMED, f"not canonical MessagePack: {fault.__name__}")


def _refuse_map(pairs: object) -> NoReturn:
    raise Rejected(Code.MALFORMED, "map")


def _refuse_ext(code: int, data: bytes) -> NoReturn:
    raise Rejected(Code.MALFORMED, "extension type")


# One packer for the process: the core runs in one thread at a time and packing never yields.
_pack = msgpack.Packer(use_bin_type=True, autoreset=True).pack
