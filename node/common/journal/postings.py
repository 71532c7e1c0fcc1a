"""Journal rows as postings, and the check that they are the whole journal of an account.

An account's record carries a rolling hash over its rows and their number (D22). So one state proof of that
record authenticates a whole statement, whoever hands the rows over: `check_statement`.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from protocol import codec, crypto
from protocol.codec import Reader
from protocol.contracts.ledger.accounts import (
    ACCOUNT_BYTES,
    REF_BYTES_MAX,
    AccountName,
    Side,
    compute_balance,
)
from protocol.contracts.ledger.chart import Chart
from protocol.crypto import Domain
from protocol.errors import Code, Rejected
from protocol.money import date_from_days
from protocol.params import AMOUNT_MAX, INT64_MAX, JOURNAL_ROW_BYTES_MAX, STATE_VALUE_BYTES_MAX
from protocol.types import Address

NO_ROWS: Final = bytes(32)
"""The rolling hash of an account without rows."""


@dataclass(frozen=True, slots=True)
class Posting:
    """One posted movement of an account.

    Args:
        account: 30 bytes, owner | class | asset | sub; `contra` is the other account of the movement.
        time: block time in seconds.
        index: of the transaction in its block; from `JOB_INDEX_FIRST` on, of the run of a job.
        balance: of the account after it.
        receipt_id: of the receipt from which `memo` or `is_reversal` is known (`remarks.py`).
        value_day: from which it counts, if that is before the day of posting. The row itself does not say.
    """

    account: bytes
    sequence: int
    time: int
    height: int
    index: int
    contra: bytes
    is_credit: bool
    amount: int
    code: int
    ref: bytes
    balance: int
    memo: bytes = b""
    is_reversal: bool = False
    receipt_id: bytes = b""
    value_day: int | None = None

    @property
    def debit(self) -> bytes:
        """Return the account that was debited."""
        return self.contra if self.is_credit else self.account

    @property
    def credit(self) -> bytes:
        """Return the account that was credited."""
        return self.account if self.is_credit else self.contra

    @property
    def is_list_total(self) -> bool:
        """Return whether this is the payer's one debit for a list of payments."""
        return class_of(self.credit) == Chart.CLEARING

    @property
    def signed(self) -> int:
        """Return the amount as it changes the balance."""
        debit = 0 if self.is_credit else self.amount
        return compute_balance(self.account, debit, self.amount - debit)


@dataclass(frozen=True, slots=True)
class AccountRecord:
    """What the state says of an account, as far as its statement goes."""

    balance: int
    sequence: int
    rolled: bytes
    flags: int


NO_RECORD: Final = AccountRecord(0, 0, NO_ROWS, 0)
"""An account before its first row."""


def decode_posting(account: bytes, sequence: int, raw: bytes) -> Posting:
    """Decode a journal row.

    Raises:
        Rejected: TOO_LARGE, MALFORMED, NOT_CANONICAL.
    """
    fields = Reader(codec.decode(raw, JOURNAL_ROW_BYTES_MAX), "journal row", 9)
    return Posting(
        account,
        sequence,
        fields.integer(0, INT64_MAX),
        fields.integer(0, INT64_MAX),
        fields.uint(32),
        fields.data(ACCOUNT_BYTES),
        fields.integer(Side.DEBIT, Side.CREDIT) == Side.CREDIT,
        fields.integer(0, AMOUNT_MAX),
        fields.uint(16),
        fields.data_up_to(REF_BYTES_MAX),
        fields.integer(-AMOUNT_MAX, AMOUNT_MAX),
    )


def read_record(account: bytes, value: bytes | None) -> AccountRecord:
    """Read the value of an account's record; None is an account that does not exist.

    Raises:
        Rejected: MALFORMED, NOT_CANONICAL.
    """
    if value is None:
        return NO_RECORD
    fields = Reader(codec.decode(value, STATE_VALUE_BYTES_MAX), "account", 8)
    fields.uint(16)
    flags = fields.uint(8)
    _, debits, _, credits = [fields.integer(0, AMOUNT_MAX) for _ in range(4)]
    sequence = fields.uint(48)
    return AccountRecord(compute_balance(account, debits, credits), sequence, fields.data(32), flags)


def roll(rolled: bytes, raw: bytes) -> bytes:
    """Add a row to the rolling hash of an account."""
    return crypto.digest(Domain.JOURNAL, rolled, raw)


def check_statement(
    account: bytes, raws: Sequence[bytes], record: AccountRecord, known: AccountRecord = NO_RECORD
) -> tuple[Posting, ...]:
    """Check that rows are the whole journal of an account whose record is proven, and return them decoded.

    Rules: 1. they are as many as the record says, and their rolling hash is its. 2. each balance follows from
        the one before, and the last is the record's.

    Args:
        known: an earlier record that has been checked. The rows are then only those after it.

    Raises:
        Rejected: BAD_PROOF, or what decoding raises.
    """
    if (count := known.sequence + len(raws)) != record.sequence:
        raise Rejected(Code.BAD_PROOF, f"statement: {count} rows, the state proves {record.sequence}")
    rolled, balance = known.rolled, known.balance
    postings = []
    for sequence, raw in enumerate(raws, known.sequence + 1):
        rolled = roll(rolled, raw)
        posting = decode_posting(account, sequence, raw)
        balance += posting.signed
        if posting.balance != balance:
            raise Rejected(Code.BAD_PROOF, f"statement: balance of row {sequence} does not follow")
        postings.append(posting)
    if rolled != record.rolled:
        raise Rejected(Code.BAD_PROOF, "statement: rows are not those that the state proves")
    if balance != record.balance:
        raise Rejected(Code.BAD_PROOF, f"statement: ends with {balance}, the state says {record.balance}")
    return tuple(postings)


def owner_of(account: bytes) -> Address:
    """Return the owner of an account."""
    return AccountName.from_key(account).owner


def class_of(account: bytes) -> int:
    """Return the class of an account."""
    return AccountName.from_key(account).class_


def asset_of(account: bytes) -> int:
    """Return the asset of an account."""
    return AccountName.from_key(account).asset


def format_day(days: int) -> str:
    """Write a calendar day as 2026-07-31."""
    year, month, day = date_from_days(days)
    return f"{year:04d}-{month:02d}-{day:02d}"
