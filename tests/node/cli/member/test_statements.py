"""A statement in every form: memos, words, the days that were typed, and what a node cannot forge."""

import asyncio
import csv
import io
import json
import xml.etree.ElementTree as ET
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path
from typing import Any

import pytest
from beancount import loader

from node.cli.member import memos
from node.cli.member.member_session import Session, session
from node.cli.member.statements import export_statement, show_statement
from node.cli.terminal import Terminal
from node.client.transactions import build_transaction, sign_transaction
from node.common.errors import OperationError
from node.common.parsing import BadInput
from node.devtools.localnet.demo_genesis import demo_address, demo_key
from protocol import codec
from protocol.addresses import HRP_TEST, format_address
from protocol.codec import Value
from protocol.contracts.periods import Unit
from protocol.errors import Code, Rejected
from tests.node.cli.member.in_process import open_session
from tests.node.cli.member.test_sign_in import Proxied
from tests.node.gateway.conftest import Caller
from tests.node.gateway.test_live import live
from tests.node.job_chain import allow_self
from tests.node.small_chain import SmallChain
from tests.protocol.calls import assets, savings, sched

DAY = 86_400
APRIL_1 = 2_216_822_400
"""2040-04-01 00:00 in the village, and still March in Greenwich."""
ADA, BO = demo_address("ada"), demo_address("bo")
MEMOS = ["seeds", "肥料\u3000七月", '=1+1 <&> "x" \ufffd[2J', "(private memo)", "rent"]
Run = Callable[..., str]


def pay(memo: bytes, actor: Value = 0) -> Value:
    return assets.transfer(ADA, BO, asset=1, amount=2_500, memo=memo, actor=actor)


@pytest.fixture(scope="module")
def gateway(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Caller]:
    """Founded on 22 March. On 1 April ada pays bo 25.00 five times, last by a job; on the 11th she saves."""
    folder = tmp_path_factory.mktemp("statements")
    chain = SmallChain(folder / "store", (APRIL_1 - 10 * DAY) * 1_000, is_village=True)
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("time.time", lambda: float(chain.executor.head.time_ms // 1_000))
        chain.commit_later(10 * DAY)
        equal = (pay(b"seeds"), pay(MEMOS[1].encode()))
        tx = build_transaction(chain.genesis, ADA, equal, 200_000)
        chain.commit(sign_transaction(chain.genesis, tx, demo_key("ada")))
        chain.commit(chain.act("ada", pay(b'=1+1 <&> "x"\n\x1b[2J')))
        chain.commit(chain.act("ada", pay(b"\xff\x01sealed")), allow_self(chain, "ada"))
        program = codec.encode((((assets.id, 1),), (pay(b"rent", (0, 1)),)))
        order = (ADA, program, codec.encode(()), APRIL_1 + 60, Unit.ONCE, 1, 0, True, 50_000)
        chain.commit(chain.act("ada", sched.create(*order)))
        chain.commit_later(60)
        chain.commit_later(10 * DAY)
        chain.commit(chain.act("ada", savings.open(ADA, product=1, amount=30_000)))
        yield from open_session(chain, folder / "home", patch)


@pytest.fixture
def run(gateway: Caller, capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch) -> Run:
    def run(
        command: Any, *words: Any, who: str = "bo", lang: str = "en", as_json: bool = False, **options: Any
    ) -> str:
        monkeypatch.setattr(session, "acts_as", who)
        monkeypatch.setattr(session, "terminal", Terminal(json=as_json, language=lang))
        command(*words, **options)
        return capsys.readouterr().out

    return run


def read_csv(text: str) -> list[dict[str, str]]:
    return list(csv.DictReader(io.StringIO(text)))


def texts(document: str, path: str) -> list[str | None]:
    return [found.text for found in ET.fromstring(document).findall(".//{*}" + path.replace("/", "/{*}"))]


def test_the_payee_reads_each_memo_in_every_form(run: Run) -> None:
    day = {"from_day": "2040-04-01"}
    for shown in (run(show_statement), run(show_statement, verify=True)):
        assert all(memo in shown for memo in MEMOS) and "coop memo read tx1" in shown
    assert [row["memo"] for row in json.loads(run(show_statement, as_json=True, **day))] == MEMOS[::-1]
    rows = read_csv(run(export_statement, "CSV", **day))
    assert [row["memo"] for row in rows] == [memo.replace("=", "'=") for memo in MEMOS]
    assert texts(run(export_statement, "camt.053", **day), "Ustrd") == MEMOS
    assert texts(run(export_statement, "ofx", **day), "MEMO") == MEMOS
    entries, errors, _ = loader.load_string(run(export_statement, "beancount", **day))
    assert not errors and [one.narration for one in entries if getattr(one, "payee", "") == "ada"] == MEMOS


def test_a_page_that_begins_between_equal_payments_has_the_right_memo(run: Run) -> None:
    assert run(show_statement, limit=4).splitlines()[-1].endswith(MEMOS[1])


def test_the_page_gets_each_memo_of_equal_payments(gateway: Caller) -> None:
    items = gateway.call("member_getActivity", address=format_address(BO, HRP_TEST), limit=5)["items"]
    assert [item["words"] for item in items] == ["rent", None, None, MEMOS[1], "seeds"]


def test_a_public_memo_is_read_by_its_transaction(run: Run, gateway: Caller) -> None:
    assert run(memos.read, "0x" + gateway.chain.store.tx_ids(2)[0].hex()).splitlines() == MEMOS[:2]


def test_rows_for_programs_keep_their_fields_and_columns(run: Run, gateway: Caller) -> None:
    query = gateway.call("assets_statement", address=format_address(BO, HRP_TEST), asset=1, limit=20)["value"]
    for row, queried in zip(json.loads(run(show_statement, as_json=True)), query, strict=True):
        assert row.items() > queried.items()
    text = run(export_statement, "csv", who="ada", from_day="2040-04-01")
    assert text.startswith(
        "sequence,date,time,height,index,contra,side,amount,balance,currency,code,reference,"
    )
    assert read_csv(text)[0].items() > {
        "amount": "25.00", "signed_amount": "-25.00", "code": "1606", "description": "payment", "party": "bo",
        "timestamp": "2040-04-01T00:00:01+08:00",
    }.items()  # fmt: skip


def test_savings_in_words_of_both_languages(run: Run) -> None:
    assert run(show_statement, who="ada", limit=2).splitlines() == [
        "2040-04-11 00:01  -300.00  to savings account 1  49,575.00",
        "2040-04-01 00:01   -25.00  bo                    49,875.00  rent",
    ]
    assert run(show_statement, who="ada", limit=2, lang="zh").splitlines() == [
        "2040-04-11 00:01  -300.00  存入 1 号存款账户  49,575.00",
        "2040-04-01 00:01   -25.00  bo                 49,875.00  rent",
    ]
    assert run(show_statement, who="ada", savings=1) == "2040-04-11 00:01  +300.00  your account  300.00\n"
    saved = run(export_statement, "ofx", who="ada", savings=1)
    assert texts(saved, "ACCTTYPE") + texts(saved, "BALAMT") == ["SAVINGS", "300.00"]


@pytest.mark.parametrize("day", ["2040-4-1", "1.4.2040", "2040年4月1日"])
def test_days_as_people_type_them(run: Run, day: str) -> None:
    days = {"who": "ada", "from_day": day, "to_day": day}
    assert [row["date"] for row in read_csv(run(export_statement, "csv", **days))] == ["2040-04-01"] * 5
    assert [line[:10] for line in run(show_statement, **days).splitlines()] == ["2040-04-01"] * 5


def test_what_cannot_be_meant_is_refused(run: Run, tmp_path: Path) -> None:
    for options, cause in (
        ({"from_day": "01/04/2040"}, "can mean"),
        ({"from_day": "today", "to_day": "1.4.2040"}, "2040-04-11, after its end"),
        ({"limit": -1}, "1 to 200"),
    ):
        with pytest.raises(BadInput, match=cause):
            run(show_statement, **options)
    with pytest.raises(OperationError, match="No such file"):
        run(export_statement, "csv", out=tmp_path / "missing" / "a.csv")


def test_a_period_without_movements_has_its_own_dates(run: Run, gateway: Caller) -> None:
    days = {"who": "ada", "from_day": "2040-03-30", "to_day": "2040-03-31"}
    asked = {"address": format_address(ADA, HRP_TEST), "fromDay": "2040-03-30", "toDay": "2040-03-31"}
    camt = run(export_statement, "camt053", **days)
    assert camt == gateway.call("audit_export", format="camt053", **asked)["text"]
    assert texts(camt, "Dt/Dt") + texts(camt, "Amt") == ["2040-03-30", "2040-03-31", "50000.00", "50000.00"]
    assert texts(run(export_statement, "ofx", **days), "DTASOF") == ["20400331235959.000[+8:LOC]"]
    entries, errors, _ = loader.load_string(run(export_statement, "beancount", **days))
    assert not errors and (str(entries[0].date), str(entries[-1].date)) == ("2040-03-30", "2040-04-01")


def test_no_balance_is_stated_for_days_to_come(run: Run) -> None:
    for first in ("0001-01-01", "9999-12-31"):
        camt = run(export_statement, "camt053", from_day=first, to_day="9999-12-31")
        assert texts(camt, "Dt/Dt")[1] == "2040-04-11"
    assert run(show_statement, from_day="0001-01-01", to_day="9999-12-31") == run(show_statement)


@pytest.mark.parametrize("lie", ["decimals", "symbol", "no proof", "memo", "memo of a job", "other receipt"])
def test_a_node_cannot_change_what_is_called_proven(
    run: Run, gateway: Caller, monkeypatch: pytest.MonkeyPatch, lie: str
) -> None:
    honest, store = session.client().call, gateway.chain.store
    true, false = {
        "decimals": ('"decimals": 2', '"decimals": 0'),
        "symbol": ('"CNY"', '"USD"'),
        "no proof": ('"assetProof"', '"other"'),
        "memo": (b"seeds".hex(), b"weeds".hex()),
        "memo of a job": (b"rent".hex(), b"gift".hex()),
        "other receipt": (f'"0x{store.tx_ids(2)[0].hex()}"', f'"0x{store.tx_ids(3)[0].hex()}"'),
    }[lie]

    def lying(method: str, **params: Any) -> Any:
        return json.loads(json.dumps(honest(method, **params)).replace(true, false))

    monkeypatch.setattr(session.client(), "call", lying)
    for ask in (lambda: run(show_statement, verify=True), lambda: run(export_statement, "csv")):
        with pytest.raises(Rejected) as caught:
            ask()
        assert caught.value.code == Code.BAD_PROOF


def test_a_gateway_shows_all_of_it_to_who_signs_in(
    run: Run, gateway: Caller, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(gateway, "app", Proxied(gateway.app))
    monkeypatch.setattr(session, "client", partial(Session.client, session))

    async def use(host: str, port: int) -> None:
        monkeypatch.setattr(session, "rpc", f"http://{host}")
        for who, number, words in (("bo", None, "rent"), ("ada", 1, "your account")):
            monkeypatch.setattr(session, "_proofs", {})
            monkeypatch.setattr(session, "_gateways", {})
            assert words in await asyncio.to_thread(run, show_statement, who=who, savings=number, verify=True)

    live(gateway, use)
    assert any(gateway.app.signed_in)
