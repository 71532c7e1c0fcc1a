"""The fast path of a transfer: what `payments.transfer` and `legs.post` do in the usual case.

It does all of it, or changes nothing and leaves the call to the general way, which alone says why something
fails. tests/protocol/test_shortcuts.py and the drawn programs hold both ways to the same bytes.

For speed it takes raw rows apart: those of `Account`, `Total`, `OpenMonth` and `Asset`.
"""

from functools import lru_cache
from hashlib import sha256
from typing import Any, Final

from protocol.chain.receipt import Event
from protocol.codec import encode
from protocol.contracts.assets.payments import Transferred
from protocol.contracts.assets.records import ASSETS, ID, AssetStatus
from protocol.contracts.ledger.accounts import (
    ACCOUNT,
    NONNEG_CREDIT,
    TAILS_KEPT_MAX,
    TOTAL,
    Side,
    account_key,
)
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import LEG_GAS
from protocol.contracts.ledger.months import BOOK
from protocol.crypto import Domain
from protocol.params import AMOUNT_MAX
from protocol.vm.tables import SCHEMA
from protocol.vm.view import JournalRow, View

SHORTCUT_GAS: Final = ASSETS.read_gas + LEG_GAS + Transferred.TYPE.gas
"""What the general way counts for such a transfer, beside the price of the call."""

_JOURNAL: Final = Domain.JOURNAL.prefix
_ACCOUNT: Final = ACCOUNT.prefix


def transfer_plainly(
    view: View, time: int, day: int, height: int, index: int, arguments: tuple[Any, ...]
) -> Event | None:
    """Move money between the free balances of two members, and return the event; None: nothing has changed.

    Rules: 1. the asset moves, and its month is open. 2. both accounts exist, cannot owe and have no other
        flag. 3. no sum passes its bound. So the invariants of accounts hold, and are not checked again.
    """
    payer, payee, asset, amount, _ = arguments
    get: Any = view.get
    tail, asset_key, book_key, total_key = _list_keys(asset)
    debit, credit = payer + tail, payee + tail
    debit_key, credit_key = _ACCOUNT + debit, _ACCOUNT + credit
    currency, book, total = get(asset_key), get(book_key), get(total_key)
    dr, cr = get(debit_key), get(credit_key)
    if not (currency and book and total and dr and cr) or payer == payee:
        return None
    _, d_flags, d_dp, d_d, d_cp, d_c, d_seq, d_hash = dr
    _, c_flags, c_dp, c_d, c_cp, c_c, c_seq, c_hash = cr
    _, t_dp, t_d, t_cp, t_c = total
    _, _, last_day = book
    _, _, _, _, _, _, status, _ = currency
    d_d, c_c, t_d, t_c = d_d + amount, c_c + amount, t_d + amount, t_c + amount
    left, owned = d_c - d_d, c_c - c_d
    if (
        status == AssetStatus.PAUSED
        or day > last_day
        or not d_flags == c_flags == NONNEG_CREDIT
        or left < d_dp
        or owned < c_dp
        or d_cp + d_c > AMOUNT_MAX
        or c_cp + c_c > AMOUNT_MAX
        or t_d > AMOUNT_MAX
        or t_c > AMOUNT_MAX
    ):
        return None
    d_raw = encode((time, height, index, credit, Side.DEBIT, amount, PostingCode.PAYMENT, b"", left))
    c_raw = encode((time, height, index, debit, Side.CREDIT, amount, PostingCode.PAYMENT, b"", owned))
    d_seq, d_hash = d_seq + 1, sha256(_JOURNAL + d_hash + d_raw).digest()
    c_seq, c_hash = c_seq + 1, sha256(_JOURNAL + c_hash + c_raw).digest()
    view.journal += (JournalRow(debit, d_seq, d_raw), JournalRow(credit, c_seq, c_raw))
    view.put(debit_key, (SCHEMA, d_flags, d_dp, d_d, d_cp, d_c, d_seq, d_hash))
    view.put(credit_key, (SCHEMA, c_flags, c_dp, c_d, c_cp, c_c, c_seq, c_hash))
    view.put(total_key, (SCHEMA, t_dp, t_d, t_cp, t_c))
    return Event(ID, Transferred.TYPE.id, arguments)


@lru_cache(TAILS_KEPT_MAX)
def _list_keys(asset: int) -> tuple[bytes, bytes, bytes, bytes]:
    """List what the free balances of an asset share: the end of their names, asset, month and sum."""
    return (
        account_key(b"", Chart.FREE_BALANCE, asset),
        ASSETS.key(asset),
        BOOK.key(asset),
        TOTAL.key(asset, Chart.FREE_BALANCE),
    )
