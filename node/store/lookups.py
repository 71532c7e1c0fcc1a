"""Lookups of loans and memberships for which the state has no index.

They follow from the state alone, so a node that began with a snapshot has them all. A row is a key without a
value: the lookup, what is searched, and the number that is found.
"""

from bisect import bisect_left
from collections.abc import Iterator, Sequence
from itertools import takewhile
from typing import Final

from node.store.environment import Txn
from node.store.state import StateView
from node.store.tables import LOOKUPS
from protocol.contracts.lending.records import LOANS, LoanStatus
from protocol.contracts.members.records import MEMBERS, MemberStatus
from protocol.vm.view import View

APPLICATIONS: Final = b"a"
"""The loans that are applied for."""
APPLICANTS: Final = b"b"
"""The memberships that are applied for."""
LOANS_OF: Final = b"l"
"""With a member's number u32: all their loans. The state's index has only the open ones."""
MEMBERSHIPS_OF: Final = b"m"
"""With an account: all its memberships. The state's index has only the open one."""

_NUMBER_BYTES: Final = 4
_FOLLOWED: Final = (LOANS.prefix, MEMBERS.prefix)


def save_lookups(txn: Txn, changed: Sequence[bytes]) -> None:
    """Follow some keys of the state that have just been written, given in ascending order."""
    for prefix in _FOLLOWED:
        at = bisect_left(changed, prefix)
        while at < len(changed) and changed[at].startswith(prefix):
            for row, is_present in _list_rows(StateView(txn), changed[at]):
                if not is_present:
                    txn.delete(LOOKUPS, row)
                elif txn.get(LOOKUPS, row) is None:
                    txn.put(LOOKUPS, row, b"")
            at += 1


def rebuild_lookups(txn: Txn) -> None:
    """Make all lookups anew from the state. Cost: about 15 us for each loan and member."""
    txn.clear(LOOKUPS)
    txn.put_many(LOOKUPS, [(row, b"") for row in compute_rows(txn)])


def compute_rows(txn: Txn) -> list[bytes]:
    """List the rows that the state asks for, ascending."""
    state = StateView(txn)
    keys = (key for prefix in _FOLLOWED for key, _ in state.scan(prefix))
    return sorted(row for key in keys for row, is_present in _list_rows(state, key) if is_present)


def _list_rows(state: StateView, key: bytes) -> Iterator[tuple[bytes, bool]]:
    """List the rows of a loan or a membership, and whether each must exist. Neither is ever deleted."""
    view, number = View(state), key[-_NUMBER_BYTES:]
    if key.startswith(LOANS.prefix):
        if loan := LOANS.peek(view, key):
            yield APPLICATIONS + number, loan.status == LoanStatus.APPLIED
            yield LOANS_OF + encode_number(loan.member) + number, True
    elif member := MEMBERS.peek(view, key):
        yield APPLICANTS + number, member.status == MemberStatus.APPLICANT
        yield MEMBERSHIPS_OF + member.account + number, True


def encode_number(number: int) -> bytes:
    """Write the number of a member as a lookup searches it."""
    return number.to_bytes(_NUMBER_BYTES, "big")


def find_numbers(txn: Txn, prefix: bytes) -> list[int]:
    """List the numbers under a lookup and what is searched in it, ascending."""
    rows = takewhile(lambda row: row[0].startswith(prefix), txn.ascend(LOOKUPS, prefix))
    return [int.from_bytes(key[-_NUMBER_BYTES:], "big") for key, _ in rows]
