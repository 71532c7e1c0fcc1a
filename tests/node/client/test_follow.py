"""`Account.follow` yields each verified entry once, whatever its gateways do."""

import pytest

from node.client import Client, Failure
from protocol.vm.program import acted_by
from tests.node.cli.member.founded_shell import key_of
from tests.node.client.test_client import BO, CY, URL, balance
from tests.node.client.test_payments import connect, refusal_of
from tests.protocol.contracts.controls.letters import give_letter
from tests.protocol.founded import c
from tests.protocol.ledger_world import person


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


def test_a_payment_of_a_list_does_not_take_the_memo_of_an_equal_transfer(typed):
    ada, bo = connect(), connect("bo")
    last, rows = last_of(bo), [{"to": BO, "amount": 10}]
    listed = ada.build_call("assets.pay_list", asset=1, payments=rows, ref="INV-1", paid_before=0)
    ada.prepare(listed, transfer(ada, 10, "INV-2")).submit()
    seen = [(row.reference, row.memo) for row in bo.follow(last, wait=False)]
    assert seen == [("INV-1", ""), ("", "INV-2")]


def test_a_memo_is_left_out_if_its_receipt_shows_other_members(typed):
    ada, bo = connect(), connect("bo")
    last, other = last_of(bo), ada.build_call("assets.transfer", to=CY, asset=1, amount=5)
    ada.prepare(transfer(ada, 10, "INV-1"), other).submit()
    (row,) = bo.follow(last, wait=False)
    (told,) = bo.call("member_getStatement", address=BO, first=row.sequence)["rows"]
    assert (row.amount, row.memo, told["memo"]) == (10, "", "INV-1")


def test_the_reversal_of_a_transfer_at_the_counter_names_the_other_member(town):
    coop, payer, shop = town.coop, person("m4"), Client.connect(URL).account(key_of("m5"))
    last, before, letter = last_of(shop), balance(shop), give_letter(coop, payer)
    people = sorted((letter, coop.till), key=lambda one: one.address)
    own = people.index(letter)
    calls = (
        acted_by(own, c("assets.transfer", payer, shop.address, 1, 2_500, b"INV-1")),
        acted_by(1 - own, c("teller.issue_receipt", coop.till, payer, 1)),
    )
    receipt = coop.run(coop.tx(*calls, actors=people, payer=1 - own, gas=300_000)).receipts[0].results[-1]
    coop.checked(coop.till, c("teller.reverse", coop.till, 1, receipt, "The wrong shop"))
    seen = [(row.code, row.amount, row.counterparty) for row in shop.follow(last, wait=False)]
    assert seen == [(1606, 2_500, payer.address), (3422, -2_500, payer.address)] and balance(shop) == before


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
