"""Every part of an opening book ends in a receipt, whatever its bytes are."""

import msgpack
import pytest
from hypothesis import given
from hypothesis import strategies as st

from protocol import codec
from protocol.builtins import LATEST
from protocol.contracts import opening
from protocol.errors import Code, Reason, Rejected
from protocol.merkle.proof import list_root
from protocol.params import ARGUMENT_DEPTH_MAX
from protocol.vm.kinds import Anything
from protocol.vm.program import NO_ACTOR, parse_template
from protocol.vm.view import MemoryState
from tests.protocol.contracts.opening_world import COUNCIL, RESERVED, SENDER, Newcomer, OldBook, member
from tests.protocol.ledger_world import ALICE, COOP
from tests.protocol.sample_values import example

COOP_WORLD = Newcomer()
FOUNDED = COOP_WORLD.state.items()
(HONEST,) = OldBook([member(1, ALICE)], totals={}).parts


def put(part):
    """Send the one part of a new book; returns the receipt."""
    coop = COOP_WORLD
    coop.state = MemoryState(FOUNDED)
    terms = (list_root([part]), 1, COOP, coop.day, (), RESERVED, coop.time + 86_400)
    coop.do(COUNCIL, opening.begin.instruction(*terms))
    (receipt,) = coop.run(coop.tx(opening.put.instruction(1, 0, part, ()), actors=(SENDER,))).receipts
    return receipt


def nested(depth):
    """Return a part with so many lists inside each other, in an argument that may be anything."""
    contract, method = next(
        pair
        for pair in LATEST.methods.values()
        if any(isinstance(f.kind, Anything) for f in pair[1].arguments)
    )
    arguments = tuple(b"here" if isinstance(f.kind, Anything) else example(f.kind) for f in method.arguments)
    part = codec.encode(((), ((contract.id, method.id, NO_ACTOR, arguments),)))
    return part.replace(codec.encode(b"here"), b"\x92\x00" * depth + b"\x00")


@pytest.mark.parametrize(
    "part",
    [b"\xc1", HONEST[:-1], HONEST + b"\x00", b"\xa1\xff", b"\x81\x01\x01", nested(1_000), nested(5_000)],
    ids=["unused byte", "cut", "trailing", "bad text", "map", "deep", "deeper"],
)
def test_a_malformed_part_fails(part):
    receipt = put(part)
    assert (receipt.code, receipt.reason) == (Code.MALFORMED, Reason("vm.stored_program"))


def test_a_part_that_is_not_canonical_runs_as_it_always_did():
    assert put(HONEST).is_ok and put(b"\xdc\x00\x02" + HONEST[1:]).is_ok


def test_the_depth_of_an_argument_is_bounded():
    parse_template(msgpack.unpackb(nested(ARGUMENT_DEPTH_MAX), use_list=False), LATEST, 0, must_pin=False)
    with pytest.raises(Rejected, match="deeper"):
        parse_template(
            msgpack.unpackb(nested(ARGUMENT_DEPTH_MAX + 1), use_list=False), LATEST, 0, must_pin=False
        )


@given(st.integers(0, len(HONEST)), st.integers(0, 3), st.binary(min_size=1, max_size=12))
def test_a_part_with_any_bytes_in_it_ends_in_a_receipt(at, replaced, noise):
    assert put(HONEST[:at] + noise + HONEST[at + replaced :]).code != Code.FAULT
