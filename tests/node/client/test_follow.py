"""`Account.follow` yields each verified entry once, whatever its gateways do."""

import pytest

from node.client import Failure
from tests.node.client.test_client import BO, CY, balance
from tests.node.client.test_payments import connect, refusal_of


def transfer(payer, amount, memo=None):
    return payer.build_call("assets.transfer", to=BO, asset=1, amount=amount, memo=memo)


def last_of(account):
    return account.verify_statement(account.address, 1).record.sequence


def test_every_method_gives_one_form_and_every_entry_is_a_place_to_resume(typed, monkeypatch):
    monkeypatch.setattr("node.client.verify.statements.PAGE_ROWS", 2)
    ada, bo = connect(), connect("bo")
    last, rows = last_of(bo), [{"to": BO, "amount": 30}, {"to": CY, "amount": 1}]
    ada.prepare(transfer(ada, 10, "七月"), transfer(ada, 10, "八月")).submit()
    ada.prepare(ada.build_call("assets.transfer_many", asset=1, payments=rows)).submit()
    ada.pay(BO, 40, reference="INV-1")
    bo.pay(CY, 5, reference="INV-2")
    seen = list(bo.follow(last, wait=False))
    assert [(row.amount, row.counterparty, row.reference, row.memo) for row in seen] == [
        (10, ada.address, "", "七月"),
        (10, ada.address, "", "八月"),
        (30, ada.address, "", ""),
        (40, ada.address, "INV-1", ""),
        (-5, None, "INV-2", ""),
    ]
    assert [row.sequence for row in seen] == list(range(last + 1, last + 6))
    assert seen[-1].balance == balance(bo) == sum(row.amount for row in bo.follow(wait=False))
    for at, row in enumerate(seen, 1):
        assert list(bo.follow(row.sequence, wait=False)) == seen[at:]


def test_it_waits_through_an_outage_and_a_gateway_that_is_behind(two, monkeypatch):
    ada, bo = connect(), connect("bo", [two.CURRENT, two.BEHIND])
    rows = bo.follow(last_of(bo))
    ada.pay(BO, 1, reference="INV-1")
    assert next(rows).reference == "INV-1"
    ada.pay(BO, 2, reference="INV-2")
    two.down = {two.CURRENT}
    pauses = [
        lambda: two.down.add(two.BEHIND),
        two.down.clear,
        lambda: None,
        lambda: ada.pay(BO, 3, reference="INV-3"),
    ]
    monkeypatch.setattr("time.sleep", lambda seconds: pauses.pop(0)())
    assert [next(rows).reference for _ in range(2)] == ["INV-2", "INV-3"] and not pauses


@pytest.mark.parametrize("request_number", [1, 3, 5, 7])
def test_a_failover_at_any_request_loses_and_repeats_nothing(two, monkeypatch, request_number):
    monkeypatch.setattr("node.client.verify.statements.PAGE_ROWS", 2)
    ada, bo, asked = connect(), connect("bo", [two.CURRENT, two.BEHIND]), []
    last = last_of(bo)
    for memo in "abcd":
        ada.prepare(transfer(ada, 1, memo)).submit()

    def fail_once(url, method):
        asked.append(method)
        two.down = {two.CURRENT} if len(asked) == request_number else set()
        assert len(asked) < 100, "it stays at the gateway that is behind, which says that it is ready"

    monkeypatch.setattr("node.client.follow.QUIET_POLLS", 2)
    two.before, rows = fail_once, bo.follow(last)
    monkeypatch.setattr("time.sleep", lambda seconds: None)
    assert [next(rows).memo for _ in range(4)] == list("abcd") and len(asked) > request_number


def test_it_leaves_a_gateway_that_is_cut_off_and_never_ends_early_at_one(two):
    ada, bo, alone = connect(), connect("bo", [two.BEHIND, two.CURRENT]), connect("bo", two.BEHIND)
    last = last_of(bo)
    ada.pay(BO, 1, reference="INV-1")
    assert refusal_of(lambda: list(alone.follow(last + 1, wait=False))).slug == "member.stale"
    two.is_ready = False
    assert refusal_of(lambda: list(alone.follow(last, wait=False))).slug == "member.stale"
    assert [row.reference for row in bo.follow(last, wait=False)] == ["INV-1"]


@pytest.mark.parametrize("lie", ["dropped", "repeated", "swapped"])
def test_nothing_of_a_falsified_stretch_is_yielded(typed, monkeypatch, lie):
    ada, bo = connect(), connect("bo")
    rows = bo.follow(last_of(bo))
    ada.pay(BO, 1, reference="INV-1")
    next(rows)
    for reference in ("INV-2", "INV-3"):
        ada.pay(BO, 1, reference=reference)
    honest = bo.context.rpc.call

    def falsify(method, **params):
        answer = honest(method, **params)
        if params.get("prove"):
            first, second = answer["rows"]
            answer["rows"] = {"dropped": [second], "repeated": [first, first], "swapped": [second, first]}[
                lie
            ]
        return answer

    monkeypatch.setattr(bo.context.rpc, "call", falsify)
    with pytest.raises(Failure) as refused:
        next(rows)
    assert refused.value.slug == "chain.bad_proof"


def test_a_bad_position_is_refused_at_once(typed):
    for after in (-1, "3", None):
        assert refusal_of(lambda: connect().follow(after)).slug == "call.bad_argument"  # noqa: B023
