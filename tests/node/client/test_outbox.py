"""No payment twice: what is signed is on disk first, is sent again as it is, and an equal one warns."""

from dataclasses import replace

import pytest

from node.client.outbox import Outbox
from node.client.transactions import EXPIRY_SECONDS
from node.common.ipc.messages import Verdict
from node.gateway import dispatch
from node.gateway.methods import tx
from protocol.errors import Code
from tests.node.cli.member.member_shell import Village

PAY = "--as ada -y pay cy 4"


@pytest.fixture(params=["this release", "an earlier release"])
def release(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> None:
    """Earlier gateways pass the daemon's refusal on as it is, with the outcome of its error."""

    def pass_on(call, raw, refusal, is_relayed):
        raise refusal

    if request.param == "an earlier release":
        monkeypatch.setattr(tx, "decide", pass_on)
        monkeypatch.setattr(dispatch, "SUBMISSIONS", ())


def time_out(typed: Village, line: str = PAY) -> str:
    typed.daemon.commits = False
    code, text = typed(line)
    typed.daemon.commits = True
    ref = typed.json("tx list")[0]["id"]
    assert code == 4 and f"coop tx resend {ref}" in text
    return str(ref)


def test_the_payment_without_an_answer_is_the_one_that_is_sent_again(typed: Village) -> None:
    before = typed.balance("cy")
    typed.ok("--as ada -y pay cy 3")
    ref = time_out(typed)
    typed.ok("--as bo -y pay ada 1")
    assert ref in typed.ok("--as ada me") and ref not in typed.ok("--as bo tx resend")
    text = typed.ok("tx resend")
    assert f"{ref} was processed once" in text and "4.00 CNY" in text and " cy" in text
    assert typed.daemon.submitted[-1] == typed.daemon.submitted[1] and typed.balance("cy") == before + 700
    assert "No transactions are awaiting a result" in typed.ok("--as ada tx resend")
    typed.advance(3_600)
    assert "was processed once" in typed.ok(f"--as ada tx resend {ref}")
    assert "Warning" not in typed.ok(PAY)


@pytest.mark.parametrize(
    ("first", "second"),
    [
        ("pay cy 4 --memo a", "pay CY 4.00"),
        ("shares buy 1", "call shares buy 1 1"),
        ("escrow open cy 5 --arbiter bo", "escrow open cy 5 --arbiter bo"),
        ("standing-order create cy 5 +3d", "standing-order create cy 5 +3d"),
    ],
)
def test_a_script_is_warned_of_an_equal_one(typed: Village, first: str, second: str) -> None:
    ref = time_out(typed, f"--as ada -y {first}")
    assert "is still pending" in typed(f"--as ada {second}").text
    typed.commit_what_waits()
    warning = f"was completed. This is a second one. For the first: coop tx resend {ref}"
    assert warning in typed.ok(f"--as ada -y --quiet {second}")


def test_a_person_is_warned_and_asked_and_other_payments_go_on(typed: Village) -> None:
    time_out(typed)
    code, text = typed("--as ada pay cy 4", b"\n", is_terminal=True)
    assert code == 1 and text.index("Warning") < text.index("Sign and send?")
    for other in ("--as ada -y pay cy 5", "--as ada -y pay bo 4", "--as bo -y pay cy 4"):
        assert "Warning" not in typed.ok(other)


@pytest.mark.parametrize("lost", ["tx_submitAndWait", "tx_getReceipt"])
def test_an_answer_that_a_proxy_lost_is_found_after_the_expiry(typed: Village, lost: str) -> None:
    typed.is_lost = lambda method: method == lost
    code, text = typed(PAY)
    assert code == 4 and "the outcome is unknown" in text
    typed.is_lost = lambda method: False
    typed.advance(3_600)
    assert "was processed once" in typed.ok("tx resend") and len(typed.daemon.submitted) == 1
    assert "valid" in typed.ok("verify receipt")


def test_only_a_later_block_shows_that_it_will_never_be_done(typed: Village) -> None:
    time_out(typed)
    typed.advance(EXPIRY_SECONDS)
    typed.daemon.verdict = Verdict(Code.EXPIRED)
    assert typed("tx resend").code == 4
    typed.advance(1)
    code, text = typed("tx resend")
    assert code == 1 and "never will be" in text and typed.json("tx list") == []


def test_what_was_refused_or_has_failed_waits_for_nothing(typed: Village) -> None:
    assert typed("--as ada -y pay cy 9999999").code == 1
    typed.daemon.verdict = Verdict(Code.EXPIRED)
    assert typed(PAY).code == 1 and typed.json("tx list") == []


def test_a_payment_that_faults_after_it_was_passed_on_is_kept(typed: Village, release: str) -> None:
    def fault(tx_id, raw):
        typed.gateway.service.on_faulted((tx_id,))

    before = typed.balance("cy")
    typed.gateway.service.remember, typed.daemon.commits = fault, False
    code, text = typed(PAY)
    assert code == 4 and "tx.fault" in text
    typed.commit_what_waits()
    assert "was processed once" in typed.ok("tx resend") and typed.balance("cy") == before + 400


@pytest.mark.parametrize("is_paid", [True, False])
def test_no_refusal_of_a_copy_ends_a_transaction_before_the_blocks_do(
    typed: Village, release: str, is_paid: bool
) -> None:
    time_out(typed)
    for code in (Code.EXPIRED, Code.FULL, Code.POLICY_UNMET):
        typed.daemon.verdict = Verdict(code)
        assert typed("tx resend").code == 4
    if is_paid:
        typed.commit_what_waits()
    typed.advance(3_600)
    typed.daemon.verdict = Verdict(Code.EXPIRED)
    assert ("was processed once" if is_paid else "never will be") in typed("tx resend").text
    assert typed.json("tx list") == []


def test_what_cannot_be_saved_is_not_sent_and_an_interrupt_loses_nothing(typed: Village) -> None:
    def interrupt(method: str) -> bool:
        if method == "tx_submitAndWait":
            raise KeyboardInterrupt
        return False

    (typed.home.path / "outbox").touch()
    assert "member.disk" in typed(PAY).text and not typed.daemon.submitted
    (typed.home.path / "outbox").unlink()
    typed.is_lost = interrupt
    assert typed(PAY).code == 130
    assert [one.signed.raw for one in Outbox(typed.home).load()] == typed.daemon.submitted


def test_a_trial_runs_when_the_newest_block_is_hours_old(typed: Village) -> None:
    typed.idle_seconds = 7_200
    assert "would succeed" in typed.ok("--as ada shares buy 1 --dry-run")


def test_after_a_stop_the_expiry_counts_from_the_clock_of_the_node(
    typed: Village, monkeypatch: pytest.MonkeyPatch
) -> None:
    ask, clock_ms = typed.daemon.query, typed.chain.executor.head.time_ms + 7_200_000

    async def ask_later(request):
        return replace(await ask(request), clock_ms=clock_ms)

    monkeypatch.setattr(typed.daemon, "query", ask_later)
    time_out(typed)
    assert Outbox(typed.home).load()[0].signed.tx.valid_until == clock_ms // 1_000 + EXPIRY_SECONDS
