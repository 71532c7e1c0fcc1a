"""`Account.pay` pays once under a reference, at gateways that show records only to their member."""

import pytest

from node.client import Client, Failure, OutcomeUnknown, Refused
from node.client.transactions import EXPIRY_SECONDS
from node.common.failure import failure_of_rpc
from node.devtools.localnet.demo_genesis import demo_address, demo_key
from protocol.addresses import format_address
from protocol.contracts.ledger.accounts import REF_BYTES_MAX
from tests.node.cli.member.founded_shell import key_of
from tests.node.client.test_client import BO, CY, URL, balance
from tests.protocol.founded import DAY


def connect(name="ada", urls=URL, **options):
    return Client.connect(urls, **options).account(demo_key(name))


def refusal_of(action):
    with pytest.raises(Failure) as refused:
        action()
    return refused.value


def lose_answers(village, ada):
    village.is_lost = lambda method: method == "tx_submitAndWait"
    assert isinstance(refusal_of(lambda: ada.pay(BO, 400, reference="INV-1")), OutcomeUnknown)
    village.is_lost = lambda method: False


def test_a_repeat_returns_the_first_receipt_months_later_on_a_founded_co_op(town, tmp_path):
    payer, shop = (Client.connect(URL, profile=tmp_path / n).account(key_of(n)) for n in ("m4", "m5"))
    before, shop_before, last = balance(payer), balance(shop), list(shop.follow(wait=False))[-1].sequence
    first = payer.pay(town.address("m5"), 2_500, reference="发票-17")
    payer.pay(shop.address, 2_500, reference="发票-18")
    assert (balance(payer), balance(shop)) == (before - 5_000, shop_before + 5_000)
    rows = [(row.counterparty, row.amount, row.reference) for row in shop.follow(last, wait=False)]
    assert rows == [(payer.address, 2_500, "发票-17"), (payer.address, 2_500, "发票-18")]
    town.coop.wait(70 * DAY)
    sent = len(town.daemon.submitted)
    for account in (payer, Client.connect(URL).account(key_of("m4"))):
        again = account.pay(shop.address, 2_500, reference="发票-17")
        assert (again.tx_id, again.signers) == (first.tx_id, first.signers)
    assert len(town.daemon.submitted) == sent


@pytest.mark.parametrize("options", [{}, {"verify": False}])
def test_the_same_reference_with_other_details_is_refused(typed, options):
    ada = connect(**options)
    before, first = balance(ada), ada.pay(BO, 400, reference="INV-1")
    for payee, amount in ((BO, 401), (CY, 400), (BO, before)):
        refusal = refusal_of(lambda: ada.pay(payee, amount, reference="INV-1"))  # noqa: B023
        assert isinstance(refusal, Refused) and refusal.slug == "payment.reference_used"
        assert first.ref in str(refusal.why)
    assert ada.pay(BO, 400, reference="INV-1").tx_id == first.tx_id and balance(ada) == before - 400
    assert connect("cy").pay(BO, 400, reference="INV-1").tx_id != first.tx_id


def test_the_reference_of_a_list_is_not_taken_for_a_payment(typed, tmp_path):
    ada = connect(profile=tmp_path / "own")
    ada.prepare_list([(BO, 400), (CY, 5)], reference="INV-1").pay()
    assert refusal_of(lambda: ada.pay(BO, 400, reference="INV-1")).slug == "payment.reference_used"


def test_a_failed_attempt_leaves_the_reference_free_and_a_repeat_needs_no_funds(typed):
    ada = connect()
    amount = balance(ada) + 100
    assert refusal_of(lambda: ada.pay(BO, amount, reference="INV-1")).slug == "ledger.funds"
    rows = [{"to": BO, "amount": amount}]
    call = ada.build_call("assets.pay_list", asset=1, payments=rows, ref="INV-1", paid_before=0)
    assert refusal_of(ada.prepare(call, gas_limit=20_000).submit).slug == "ledger.funds"  # It is in a block.
    connect("cy").pay(ada.address, 100, reference="loan")
    first = ada.pay(BO, amount, reference="INV-1")
    assert connect().pay(BO, amount, reference="INV-1").tx_id == first.tx_id and balance(ada) == 0


def test_a_repeat_succeeds_when_the_payer_can_send_nothing(typed, monkeypatch):
    ada = connect()
    first = ada.pay(BO, 400, reference="INV-1")
    monkeypatch.setattr("node.client.gas.GasTerms.trial_gas", 10)
    assert ada.pay(BO, 400, reference="INV-1").tx_id == first.tx_id
    refusal = refusal_of(lambda: ada.pay(BO, 400, reference="INV-2"))
    assert isinstance(refusal, Refused) and "gas" in refusal.slug


@pytest.mark.parametrize("obstacle", ["rate limit", "recent entries only", "no entries"])
def test_a_paid_invoice_is_not_refused_when_the_search_for_it_fails(typed, monkeypatch, obstacle):
    ada = connect()
    first, query = ada.pay(BO, 400, reference="INV-1"), ada.query
    second = ada.pay(BO, 400, reference="INV-2")

    def search(method, **params):
        if method != "assets_statement":
            return query(method, **params)
        if obstacle == "rate limit":
            raise failure_of_rpc({"data": {"slug": "rpc.rate"}}, "en")
        oldest = second.height + (obstacle == "no entries")  # The node began from a snapshot.
        return [row for row in query(method, **params) if row["height"] >= oldest]

    with monkeypatch.context() as patch:
        patch.setattr(ada, "query", search)
        unknown_payee = refusal_of(lambda: ada.pay(bytes(range(20)), 400, reference="INV-3"))
        assert isinstance(unknown_payee, Refused) and unknown_payee.rule == "assets.payee"
        patch.setattr("node.client.gas.GasTerms.trial_gas", 10)
        failure = refusal_of(lambda: ada.pay(BO, 400, reference="INV-1"))
    assert not isinstance(failure, Refused) and failure.is_applied_unknown
    assert ada.pay(BO, 400, reference="INV-1").tx_id == first.tx_id


def test_an_account_without_entries_gets_a_plain_refusal(typed):
    for payer, asset, slug in (
        (connect("a newcomer"), 1, "ledger.no_account"),
        (connect(), 9, "ledger.asset"),
    ):
        refusal = refusal_of(lambda: payer.pay(BO, 400, reference="INV-1", asset=asset))  # noqa: B023
        assert isinstance(refusal, Refused) and refusal.slug == slug


@pytest.mark.parametrize("keeps_outbox", [True, False])
def test_a_lost_answer_is_paid_once(typed, tmp_path, keeps_outbox):
    ada = connect(profile=tmp_path / "own")
    before = balance(ada)
    lose_answers(typed, ada)
    client = Client.connect(URL, profile=tmp_path / ("own" if keeps_outbox else "new"))
    client.account(demo_key("ada")).pay(BO, 400, reference="INV-1")
    assert balance(ada) == before - 400 and len(typed.daemon.submitted) == 1 and client.list_pending() == []


def test_an_attempt_in_flight_is_resent_and_an_overdue_one_is_replaced(typed):
    client = Client.connect(URL)
    ada, typed.daemon.commits = client.account(demo_key("ada")), False
    before = balance(ada)
    for _ in range(2):
        assert isinstance(refusal_of(lambda: ada.pay(BO, 400, reference="INV-1")), OutcomeUnknown)
    assert len(set(typed.daemon.submitted)) == 1
    # No block shows that it has expired, so it stays undecided. The new attempt does not wait for that.
    typed.idle_seconds = EXPIRY_SECONDS + 1
    refusal_of(lambda: ada.pay(BO, 400, reference="INV-1"))
    assert len(set(typed.daemon.submitted)) == len(client.list_pending()) == 2
    typed.commit_what_waits()
    ada.pay(BO, 400, reference="INV-1")
    assert balance(ada) == before - 400 and client.list_pending() == []


def test_of_two_programs_that_have_both_signed_one_pays(two):
    ada, other, receipts = connect(), connect(), []
    before = balance(ada)

    def overtake(url, method):
        if method == "tx_submitAndWait":
            two.before = lambda url, method: None
            receipts.append(other.pay(BO, 400, reference="INV-1"))

    two.before = overtake
    assert ada.pay(BO, 400, reference="INV-1").tx_id == receipts[0].tx_id and balance(ada) == before - 400
    statuses = [item["status"] for item in ada.call("tx_list", address=ada.address)["items"]]
    assert statuses[:2] == ["failed", "committed"]


def test_the_refusal_of_a_gateway_that_is_cut_off_decides_nothing(two):
    ada, repeater = connect(), connect(urls=[two.BEHIND, two.CURRENT])
    connect("cy").pay(ada.address, 100, reference="loan")
    amount = balance(ada)
    first, two.is_ready = ada.pay(BO, amount, reference="INV-1"), False
    doubt = refusal_of(lambda: repeater.pay(BO, amount, reference="INV-1"))
    assert (doubt.slug, doubt.is_applied_unknown, isinstance(doubt, Refused)) == ("member.stale", True, False)
    assert repeater.pay(BO, amount, reference="INV-1").tx_id == first.tx_id


@pytest.mark.parametrize("lie", ["no entries", "another transaction"])
def test_a_gateway_that_hides_the_first_payment_causes_no_refusal(typed, monkeypatch, lie):
    ada = connect()
    first, second = ada.pay(BO, 400, reference="INV-1"), ada.pay(BO, 400, reference="INV-2")
    query = ada.query

    def misreport(method, **params):
        rows = query(method, **params)
        return [] if lie == "no entries" else [row | {"height": second.height} for row in rows]

    with monkeypatch.context() as patch:
        patch.setattr(ada, "query", misreport)
        failure = refusal_of(lambda: ada.pay(BO, 400, reference="INV-1"))
    assert failure.slug == "payment.receipt_missing" and failure.is_applied_unknown
    assert not isinstance(failure, Refused) and ada.pay(BO, 400, reference="INV-1").tx_id == first.tx_id


def test_repeats_search_the_statement_page_by_page_and_only_once(two, monkeypatch):
    monkeypatch.setattr("node.client.payments.QUERY_ITEMS_MAX", 2)
    ada, asked = connect(), []
    paid = [ada.pay(BO, 1, reference=f"INV-{n}").tx_id for n in range(6)]
    two.before = lambda url, method: asked.append(method)
    order = (4, 0, 1, 2, 3, 5)
    assert [ada.pay(BO, 1, reference=f"INV-{n}").tx_id for n in order] == [paid[n] for n in order]
    assert asked.count("assets_statement") == 4


def test_bad_values_are_refused_before_anything_is_signed(typed):
    ada, good = connect(), {"payee": BO, "amount": 1, "reference": "x" * REF_BYTES_MAX}
    bad = {
        "reference": [
            "",
            " ",
            "x" * (REF_BYTES_MAX + 1),
            "发票发票发票",
            "a\0",
            "\ud800",
            b"a",
            None,
            "a ",
            " a",
        ],
        "amount": [0, -1, 25.0, "25", True, 1 << 70],
        "payee": ["bo", format_address(demo_address("bo")), BO[:19], None],
        "asset": ["CNY"],
    }
    for name, values in bad.items():
        for value in values:
            refusal = refusal_of(lambda: ada.pay(**good | {name: value}))  # noqa: B023
            assert refusal.slug == "call.bad_argument" and str(refusal.why).startswith(name)
    assert not typed.daemon.submitted and ada.pay(**good).is_ok
