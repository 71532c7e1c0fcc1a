"""Decode the stored bytes of a table's row, as a state proof or a database gives them."""

from protocol import codec
from protocol.errors import Code, Rejected
from protocol.params import STATE_VALUE_BYTES_MAX
from protocol.vm.tables import R, Table


def decode_row(table: Table[R], raw: bytes) -> R:
    """Return the record of a row that is known to be of the state."""
    row = codec.decode(raw, STATE_VALUE_BYTES_MAX)
    if not isinstance(row, tuple):
        raise Rejected(Code.MALFORMED, f"{table.name}: a row is an array")
    return table.read(row)
