"""A copy of the register opens for its reader alone, and an entry is found by what the chain has of it."""

from dataclasses import replace

import pytest

from node.common.errors import OperationError
from node.wallet.member_register import Entry, open_copy, seal_copy
from protocol.crypto import SecretKey

REGISTRAR, READER = bytes(range(20)), SecretKey(b"\1" * 32)


def test_an_entry_is_found_by_its_commitment_and_a_changed_one_is_not():
    right, other = Entry("王\n小明\x1b", "身份证 7").make_record(), Entry("Nia", "").make_record()
    copy = seal_copy(REGISTRAR, [right, replace(other, content=b"Mallory\n")], READER.public_key)
    registrar, entries = open_copy(copy, READER)
    assert (registrar, entries[right.compute_commitment()]) == (REGISTRAR, ("王 小明", "身份证 7"))
    assert other.compute_commitment() not in entries


def test_a_copy_that_is_cut_or_changed_anywhere_is_refused():
    copy = seal_copy(REGISTRAR, [Entry("Nia", "").make_record()], READER.public_key)
    for at in range(len(copy)):
        for damaged in (copy[:at], copy[:at] + bytes([copy[at] ^ 1]) + copy[at + 1 :]):
            with pytest.raises(OperationError) as refused:
                open_copy(damaged, READER)
            assert refused.value.slug == "papers.copy"
