"""Activation letters, activations and tellers at a gateway: what it accepts, whom it tells, its limits."""

import time
from dataclasses import replace

import pytest

from node.client.json_values import to_hex
from node.common.rpc_errors import RpcFailure
from node.devtools.localnet.demo_genesis import demo_address, demo_key
from node.gateway.methods.claims import CLAIM_BYTES_MAX, OFFICERS_MAX
from node.gateway.methods.officers import AUDITED_TXS_MAX, TASKS_MAX
from node.gateway.pending_items import CLAIMS_MAX, NEWCOMERS_MAX, Offer, PendingItems
from node.wallet.activation import Claim, derive_letter_key, format_code, letter_policy, parse_code
from protocol import crypto
from protocol.addresses import format_address
from protocol.chain.transaction import Transaction, TxSignature, assemble, compute_tx_id
from protocol.contracts.policies import compute_address
from protocol.errors import Rejected
from protocol.params import EXPIRY_SECONDS_MAX
from protocol.transition import check_admission, rules_of
from tests.node.gateway.conftest import open_gateway
from tests.node.gateway.test_gov import at
from tests.node.gateway.test_read_permissions import ask, proof_of
from tests.node.small_chain import SmallChain
from tests.protocol.browser_keys import PASSKEY
from tests.protocol.calls import make_call

CODE = "K7QFW3MZ9TCX2HRN6VPE"
LETTER = derive_letter_key("lakeside-1", CODE)
ACCOUNT = compute_address(letter_policy(LETTER.public_key))
ADDRESS = format_address(ACCOUNT, "tcoop")
CLAIM = Claim(ACCOUNT, LETTER.public_key, PASSKEY.public_key, True)


@pytest.fixture
def hall(tmp_path):
    chain = SmallChain(tmp_path / "store", int(time.time() * 1_000) - 60_000, is_village=True)
    chain.commit(chain.act("ren", make_call("members.apply", 1, ACCOUNT, bytes(32), None)))
    yield from open_gateway(chain)


def half(hall, officer="till", claim=CLAIM, change=lambda tx: tx, secret=LETTER):
    actors = tuple(sorted((ACCOUNT, demo_address(officer))))
    own, until = actors.index(ACCOUNT), hall.chain.genesis.time_ms // 1_000 + 7_200
    tx = change(
        Transaction(
            hall.chain.genesis.name, actors, own, 0, 1, until, 40_000, 0, ((), (claim.make_call(own),))
        )
    )
    signature = TxSignature(
        own, claim.letter_key, 0, crypto.sign(secret, compute_tx_id(tx.encode(), hall.chain.genesis_hash))
    )
    return assemble(tx, hall.chain.genesis_hash, (signature,), ((own, letter_policy(LETTER.public_key)),))


def whole(hall, signed, officer="till"):
    key = demo_key(officer)
    more = TxSignature(1 - signed.tx.payer, key.public_key, 0, crypto.sign(key, signed.id))
    return assemble(signed.tx, hall.chain.genesis_hash, (*signed.signatures, more), signed.reveals)


def offer(hall, *signed):
    return ask(hall, "claim_offer", txs=[to_hex(one.raw) for one in signed])


def as_officer(hall, who, method, **params):
    return ask(hall, method, proof_of(hall, who), officer=at(who), **params)


def test_a_code_is_read_as_people_type_it():
    assert format_code("lakeside-1", CODE) == "K7QF-W3MZ-9TCX-2HRN-6VPE-3ZG7"
    assert format_address(ACCOUNT) == "coop18mzlgtz8dernsgaty9z4tmtu9xwg8ehana24k9"
    assert parse_code("lakeside-1", "\ufeffk７qf w3mz—9tcx\n2hrn6vpe 3zg7 ") == CODE
    for chain, typed in (
        ("other-1", CODE + "3ZG7"),
        ("lakeside-1", CODE + "3ZG8"),
        ("lakeside-1", CODE),
        ("lakeside-1", ""),
    ):
        assert parse_code(chain, typed) is None


def test_a_claim_is_shown_to_its_officers_until_it_has_run(hall):
    assert offer(hall, half(hall), half(hall, "ada"))["address"] == ADDRESS
    assert [len(as_officer(hall, who, "claim_list")["items"]) for who in ("till", "desk", "ada")] == [1, 0, 0]
    assert ask(hall, "claim_list", proof_of(hall), officer=at("till")) == "rpc.not_yours"
    hall.chain.commit(whole(hall, half(hall)))
    assert as_officer(hall, "till", "claim_list")["items"] == []
    assert offer(hall, half(hall)) == "claim.malformed"
    assert ask(hall, "claim_prepare", key=to_hex(LETTER.public_key))["sequence"] == 2


def test_a_stolen_letter_neither_signs_nor_reads(hall):
    for signed in (half(hall), whole(hall, half(hall, "ada"), "ada")):
        with hall.chain.store.view() as state, pytest.raises(Rejected):
            check_admission(state, rules_of(hall.chain.genesis), int(time.time()), signed)
    hall.chain.commit(whole(hall, half(hall)))
    proof = proof_of(hall, secret=LETTER, address=ACCOUNT)
    assert ask(hall, "auth_account", proof, address=ADDRESS) == "signin.wrong_key"


def test_a_letter_that_was_not_kept_is_dead(hall):
    hall.chain.commit(whole(hall, half(hall, claim=CLAIM._replace(keeps_letter=False))))
    for member in (None, 1, 51, 999):
        assert ask(hall, "claim_prepare", key=to_hex(LETTER.public_key), member=member) == "claim.dead"


def test_nothing_but_a_claim_reaches_an_officer(hall):
    theft = make_call("assets.cash_in", demo_address("till"), ACCOUNT, 1, 5, b"x")
    for change in (
        lambda tx: replace(tx, program=((), (*tx.program[1], theft))),
        lambda tx: replace(
            tx, program=((), (CLAIM._replace(account=demo_address("till")).make_call(1 - tx.payer),))
        ),
        lambda tx: replace(tx, payer=1 - tx.payer),
        lambda tx: replace(tx, lane=1),
        lambda tx: replace(tx, memo=b"hello"),
    ):
        assert offer(hall, half(hall, change=change)) == "claim.malformed"
    other = demo_key("ada")
    assert offer(hall, half(hall, secret=other)) == "claim.malformed"
    assert (
        offer(hall, half(hall), half(hall, "desk", CLAIM._replace(new_key=other.public_key)))
        == "claim.malformed"
    )
    assert (
        offer(hall, half(hall, claim=CLAIM._replace(letter_key=other.public_key), secret=other))
        == "claim.dead"
    )
    assert offer(hall, half(hall, "ada")) == "claim.no_desk"


def test_the_limits_of_an_offer(hall):
    assert "check" in offer(hall, *[half(hall)] * OFFICERS_MAX)
    assert offer(hall, *[half(hall)] * (OFFICERS_MAX + 1)) == "rpc.bad_params"
    for more in (0, 1):
        refusal = ask(hall, "claim_offer", txs=[to_hex(bytes(CLAIM_BYTES_MAX + more))])
        assert (refusal == "rpc.bad_params") == bool(more)
    late = half(hall, change=lambda tx: replace(tx, valid_until=tx.valid_until + EXPIRY_SECONDS_MAX))
    assert offer(hall, late) == "tx.expiry_too_far"
    hall.chain.commit_later(7_201)
    assert hall.call("claim_list", officer=at("till"))["items"] == []


def test_newcomers_push_out_newcomers_alone():
    room = PendingItems()

    def add(account, is_newcomer):
        room.add(Offer(CLAIM._replace(account=account), {}, 1, 1, is_newcomer))

    for account in (*range(CLAIMS_MAX), 0):
        add(account, False)
    with pytest.raises(RpcFailure, match=r"claim\.full"):
        add(CLAIMS_MAX, False)
    for account in range(1_000, 1_001 + NEWCOMERS_MAX):
        add(account, True)
    assert list(room.offers) == [*range(CLAIMS_MAX), *range(1_001, 1_001 + NEWCOMERS_MAX)]


def test_the_first_answer_has_the_applicant_of_the_first_state(hall):
    assert [one["member"] for one in as_officer(hall, "ren", "desk_getWork")["applicants"]] == [51]


def test_each_office_sees_what_waits_for_it_and_no_more(hall):
    cash = make_call("assets.cash_out", demo_address("ada"), demo_address("till"), 1, 5, b"x")
    for count, has_more in ((TASKS_MAX, False), (1, True)):
        hall.chain.commit(*[hall.chain.act("ada", cash) for _ in range(count)])
        page = ask(hall, "assets_waiting", proof_of(hall), address=at("ada"))
        assert (len(page["items"]), bool(page["next"])) == (TASKS_MAX, has_more)
    assert len(hall.call("assets_waiting", address=at("till"), after=page["next"])["items"]) == 1
    for who, wanted in (
        ("till", "roles till cash headroom canSplit"),
        ("desk", "roles till headroom canSplit"),
        ("ren", "roles applicants applicantCount"),
        ("ivo", "roles"),
        ("bo", ""),
    ):
        assert [
            name for name, value in as_officer(hall, who, "desk_getWork").items() if value
        ] == wanted.split()
    assert as_officer(hall, "till", "desk_findMember", member=1)["address"] == at("ada")
    assert as_officer(hall, "bo", "desk_findMember", member=1) == "rpc.not_yours"


def test_a_key_without_an_account_is_a_stranger(hall):
    for who, wanted in (("ada", [True, True]), ("till", [True, False]), ("nia", [False, False])):
        proof = proof_of(hall, who)
        answers = ask(hall, "assets_getCashiers", proof), ask(hall, "treasury_waiting", proof, state=1)
        assert [answer != "rpc.not_yours" for answer in answers] == wanted


def test_who_pays_reads_the_words_and_not_the_balance_of_the_other(hall):
    block = hall.chain.commit(hall.chain.pay("ada", "bo", 7, "种子"))
    (item,) = ask(hall, "member_getActivity", proof_of(hall), address=at("ada"), limit=1)["items"]
    assert (item["kind"], item["with"], item["amount"], item["words"]) == ("payment", at("bo"), "-7", "种子")
    (leg,) = ask(hall, "audit_explain", proof_of(hall), id=item["id"])["legs"]
    assert (leg["amount"], leg["creditBalance"]) == ("7", None)
    assert ask(hall, "audit_explain", proof_of(hall, "cy"), id=item["id"]) == "rpc.not_yours"
    assert hall.call("tx_list", address=at("ada"))["items"][0]["time"] == block.header.time_ms


def test_a_key_is_told_to_who_has_signed_with_it(hall):
    hall.chain.commit(whole(hall, half(hall)))
    asked = {"digest": to_hex(bytes(32)), "signature": to_hex(PASSKEY.sign(bytes(32)))}
    assert ask(hall, "member_findKey", address=ADDRESS, **asked) == {"key": to_hex(PASSKEY.public_key)}
    assert ask(hall, "member_findKey", address=at("ada"), **asked) == "signin.wrong_key"


def test_an_audit_looks_at_the_newest_transactions_of_each_member(hall):
    def find():
        first = as_officer(hall, "dan", "desk_listServed")
        assert first == {"items": [], "next": TASKS_MAX}
        last = as_officer(hall, "dan", "desk_listServed", after=first["next"])
        assert last["next"] is None
        return [(one["address"], one["officer"], one["times"]) for one in last["items"]]

    def pay(times):
        call = make_call("assets.transfer", demo_address("ada"), ACCOUNT, 1, 1, None)
        for _ in range(times):
            hall.chain.commit(hall.chain.act("ada", call))

    hall.chain.commit(whole(hall, half(hall)))
    pay(AUDITED_TXS_MAX - 1)
    assert find() == [(ADDRESS, at("till"), 1)]
    pay(1)
    assert find() == []
    assert as_officer(hall, "till", "desk_listServed") == "rpc.not_yours"
