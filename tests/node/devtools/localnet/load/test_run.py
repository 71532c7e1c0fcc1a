"""What a load test refuses before it sends anything, and how it says why nodes refused."""

import json
import math
from pathlib import Path

import pytest

from node.cli.operator.load import run
from node.common.errors import OperationError
from node.common.failure import Failure
from node.devtools.localnet.demo_genesis import make_genesis
from node.devtools.localnet.load.run import LoadReport
from node.devtools.localnet.load.transfers import Transfers
from protocol.chain.transaction import decode_signed
from tests.node.operators import make_operators


@pytest.mark.parametrize(
    ("seconds", "tps", "outstanding", "batch"),
    [
        (0.0, 1, 1, 1),
        (math.nan, 1, 1, 1),
        (math.inf, 1, 1, 1),
        (1.0, -1, 1, 1),
        (1.0, 1, 1, 0),
        (1.0, 1, 1, 2),
    ],
)
def test_terms_that_send_nothing_are_refused(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, seconds: float, tps: int, outstanding: int, batch: int
) -> None:
    monkeypatch.setenv("COOPD_LOCALNET", str(tmp_path))
    with pytest.raises(Failure) as refused:
        run(seconds=seconds, tps=tps, outstanding=outstanding, batch=batch)
    assert refused.value.what == "Nothing was sent."
    with pytest.raises(OperationError) as missing:
        run(seconds=0.1, tps=0, outstanding=1, batch=1)
    assert missing.value.slug == "localnet.missing", "the least that is accepted"


def test_a_refusal_is_said_with_its_reason() -> None:
    shown = LoadReport("raft", 9, 2, 7, 0, 1.0, 2.0, 1.0, 1.0, 1, 2.0, 1.0, [], {"tx.no_quota": 7}).to_text()
    assert "refused: tx.no_quota  7  Your free quota is used up" in shown
    assert "coopd params set quota_gas_per_day 20000000" in shown
    assert "未受理：tx.no_quota  7  " in shown.render("zh") and "quota is" not in shown.render("zh")


def test_no_load_member_pays_himself() -> None:
    for call in Transfers(make_genesis(make_operators(1), 0), 0, 3, 18, b"", lambda _: None).calls:
        signed = decode_signed(bytes.fromhex(json.loads(call)["params"][0][2:]), bytes(32))
        payer, payee, *_ = signed.tx.program[1][0][3]
        assert payer != payee
