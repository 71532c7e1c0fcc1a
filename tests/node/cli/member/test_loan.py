"""`coop loan` in the village: a quote, an application, what an officer does, and an approval that lapses."""

import re
import time
from collections.abc import Iterator
from pathlib import Path

import pytest

from node.cli.member import credit, loan
from node.cli.member.loan_output import STATUSES
from node.cli.member.member_session import session
from node.client.exports.schedule import format_date
from node.client.json_values import choice_json
from node.common.failure import Failure
from node.common.parsing import BadInput
from node.devtools.localnet.demo_genesis import demo_address, demo_phrase
from node.gateway.methods import loan as rpc
from protocol.contracts.lending.records import OFFER_DAYS, LoanStatus
from protocol.contracts.member_claims import count_collectable
from protocol.vm.view import View
from tests.node.cli.member.in_process import open_session
from tests.node.small_chain import SmallChain
from tests.protocol.calls import savings

DAY = 86_400
MONTHS = 200 * DAY
"""After which a member of the village can borrow."""


Output = pytest.CaptureFixture[str]


@pytest.fixture
def chain(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[SmallChain]:
    """A village in which ada has saved, and is approved for loan 1."""
    began = int(time.time()) // DAY * DAY - MONTHS - 60 * DAY
    chain = SmallChain(tmp_path / "store", began * 1_000, is_village=True)
    monkeypatch.setattr("time.time", lambda: float(chain.executor.head.time_ms // 1_000))
    chain.commit_later(MONTHS)
    chain.commit(chain.act("ada", savings.open(demo_address("ada"), product=1, amount=30_000)))
    for _ in open_session(chain, tmp_path / "home", monkeypatch):
        loan.apply_for(1, "600", 12, "480000", "a shed")
        yield chain


def test_a_member_sees_what_becomes_of_an_application(chain: SmallChain, capsys: Output) -> None:
    loan.quote(1, "６００元", 12)
    assert "small loan   600.00 CNY in 12 instalments at" in capsys.readouterr().out
    loan.show()
    assert "loan 1   600.00 CNY in 12 instalments   approved" in capsys.readouterr().out
    with pytest.raises(Failure) as refused:
        loan.waive(1, "1", interest=True)
    assert refused.value.label.endswith("auth.role"), refused.value
    for command in (loan.prepay, loan.order, lambda number: loan.schedule(number, form="ics")):
        with pytest.raises(Failure) as refused:
            command(1)
        assert refused.value.why == "loan 1 has not been disbursed."
        with pytest.raises(BadInput):
            command(-1)
    chain.commit_later((OFFER_DAYS + 2) * DAY)
    loan.show(loan=1)
    assert capsys.readouterr().out == "loan 1   600.00 CNY in 12 instalments   lapsed\n"
    loan.show()
    assert capsys.readouterr().out == "no loans\n"
    session.home.keyring.recover("stranger", demo_phrase("stranger"), None)
    session.acts_as = "stranger"
    loan.show()
    assert capsys.readouterr().out == "no loans yet: you are not a member yet\n"


def test_an_officer_gives_a_payment_its_value_date(chain: SmallChain, capsys: Output) -> None:
    loan.accept(1)
    assert "Borrow 600.00 CNY as loan 1, receive 594.00 CNY after the fee" in capsys.readouterr().err
    with chain.store.view() as state:
        balance = count_collectable(View(state), demo_address("ada"), 1)
    chain.commit(chain.pay("ada", "bo", balance))  # Otherwise set-off pays the instalment.
    chain.commit_later(40 * DAY)
    chain.commit(chain.pay("bo", "ada", balance))
    loan.repay(1, "53.31")
    loan.show()
    assert "days overdue: still rated sound, first reminder sent" in capsys.readouterr().out
    taken = format_date(session.client().call("loan_getSchedule", loan=1)["rows"][0]["dueDay"])
    session.home.keyring.recover("lou", demo_phrase("lou"), None)
    session.acts_as = "lou"
    loan.backdate(1, 1, taken)
    loan.show("ada")
    loan.payments(1)
    shown = capsys.readouterr().out
    assert "lending.backdated: loan 1" in shown and "due      0.00 CNY\n" in shown and f"1  {taken}" in shown


def test_all_is_said_in_chinese(chain: SmallChain, capsys: Output) -> None:
    session.terminal.language = "zh"
    capsys.readouterr()
    loan.products()
    loan.quote(1, "600", 12, income="480000")
    loan.accept(1)
    loan.order(1, most="100", dry_run=True)
    chain.commit_later(40 * DAY)
    loan.repay(1, "10")
    for command in (loan.show, loan.risk, credit.me, credit.explain):
        command()
    credit.dispute("按时还款", "0x" + "11" * 32, dry_run=True)
    loan.schedule(1)
    loan.payments(1)
    loan.prepay(1)
    loan.show(loan=1)
    shown = "".join(capsys.readouterr())
    names = r"small loan|loan with guarantors|ada|--autopay|tx1\w+|0x\w+|（[a-z_.]+）"
    assert re.findall(".*[A-Za-z].*", re.sub(names, "", shown)) == []
    assert "贷款年化利率" in shown and "1 号贷款   600.00 元，分 12 期   已还清" in shown


def test_every_status_has_its_words() -> None:
    assert set(STATUSES) == {*[choice_json(LoanStatus, n) for n in LoanStatus.words()], rpc.SECURED}


def test_a_calendar_names_its_chain_and_speaks_chinese(chain: SmallChain, capsys: Output) -> None:
    loan.accept(1)
    session.terminal.language = "zh"
    loan.schedule(1, form="ics")
    text = capsys.readouterr().out.replace("\r\n ", "")
    assert chain.genesis_hash.hex()[:16] in re.findall("UID:.*", text)[0]
    assert text.count("SUMMARY:1 号贷款") == text.count("BEGIN:VALARM") == 12
