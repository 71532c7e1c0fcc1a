"""What a receipt of a failure says to people."""

import pytest

from node.common.rpc_errors import failure_of_receipt
from protocol.builtins import REGISTRY
from protocol.chain.receipt import Receipt
from protocol.contracts.assets.errors import AssetsError
from protocol.errors import Code, Reason
from protocol.types import Gas, Height, TxId


@pytest.mark.parametrize(
    ("limit", "shown"), [(25, "25"), (0, "0"), (-2_596_146_700, "0"), (None, "-"), ("a", "a")]
)
def test_a_limit_that_was_passed_before_leaves_nothing_and_not_less(limit: int | None, shown: str) -> None:
    reason = Reason("assets.daily_limit", limit, 150_000)
    receipt = Receipt(TxId(bytes(32)), Height(1), 0, AssetsError.DAILY_LIMIT, Gas(9), (), (), 0, reason)
    assert failure_of_receipt(receipt, REGISTRY).params["limit"] == shown


def test_who_never_had_money_is_told_when_a_balance_exists() -> None:
    reason = Reason("ledger.account", None, bytes(30))
    receipt = Receipt(TxId(bytes(32)), Height(1), 0, Code.NO_ACCOUNT, Gas(9), (), (), 0, reason)
    assert (
        "A balance exists only after the first payment into it."
        in failure_of_receipt(receipt, REGISTRY).entry.fix
    )
