"""A program that cannot verify a form of proof is told to update, and accuses nobody."""

# ruff: noqa: F811
from dataclasses import replace

import pytest

from node.client.json_values import to_hex
from node.client.verify.epochs import EpochChain
from node.client.verify.receipts import make_bundle, verify_bundle
from node.common.failure import Failure
from node.devtools.localnet.demo_genesis import demo_address
from node.gateway.methods import books
from protocol.contracts.ledger.accounts import ACCOUNT, account_key
from protocol.contracts.surplus.records import PLANS
from tests.node.cli.member.directory_town import bare_town, directory_coop  # noqa: F401
from tests.node.gateway.test_read_permissions import ELSEWHERE, proof_of
from tests.node.gateway.test_state_proofs import ADA, voted  # noqa: F401
from tests.node.salted_chain import switch_to_salts

UPDATE = "chain.proof_form"


def ask_form(gateway, named, method, part=None, **params):
    """Return the form of the proof that a member gets, or the slug of the refusal."""
    headers = {"authorization": "Bearer token" if part == "job" else f"Member {proof_of(gateway)}"}
    headers |= {} if named is None else {"coopd-proof-forms": named}
    body = {"jsonrpc": "2.0", "method": method, "params": params, "id": 1}
    answer = gateway.post(body, client=ELSEWHERE, headers=headers)
    if "error" in answer:
        return answer["error"]["data"]["slug"]
    return answer["result"].get(part, answer["result"])["form"]


def require_forms(gateway):
    gateway.web._policy = replace(gateway.web._policy, requires_proof_forms=True)


def run_job(gateway):
    header = gateway.chain.commit_later(60 * 86_400).header
    return gateway.call("chain_getBlock", block=header.height)["jobs"][0]


def test_a_salted_proof_goes_only_to_programs_that_may_know_it(voted):
    switch_to_salts(voted.chain)
    job = run_job(voted)

    def ask_all(named):
        return {
            ask_form(
                voted,
                named,
                "proof_get",
                key=to_hex(ACCOUNT.prefix + account_key(demo_address("ada"), 2010, 1)),
            ),
            ask_form(voted, named, "member_getStatement", "proof", address=ADA, prove=True),
            ask_form(voted, named, "gov_getTally", "proof", proposal=1, prove=True),
            ask_form(voted, named, "tx_getReceipt", "job", id=job, prove=True),
        }

    assert ask_all(None) == ask_all(" , ") == ask_all("Salted,later") == {"salted"}
    assert ask_all("plain") == {UPDATE}
    require_forms(voted)
    assert (ask_all(None), ask_all("plain, salted")) == ({UPDATE}, {"salted"})


def test_the_oldest_programs_keep_their_plain_proofs(gateway):
    absent = {"address": ADA, "key": to_hex(PLANS.key(7))}
    assert ask_form(gateway, None, "surplus_getRecord", **absent) == "withheld"
    require_forms(gateway)
    assert ask_form(gateway, None, "surplus_getRecord", **absent) == UPDATE
    assert ask_form(gateway, None, "member_getStatement", "proof", address=ADA, prove=True) == "plain"


def test_coop_names_its_forms_and_asks_for_an_update_on_meeting_another(bare_town, monkeypatch):
    require_forms(bare_town.gateway)
    assert "sequence,date" in bare_town.ok("m0", "export csv")
    monkeypatch.setattr(books, "check_form", lambda call, proof: "later")
    ran = bare_town.run("m0", "export csv")
    assert (
        ran.code and "Update your program" in ran.text and "'later'" in ran.text and "trust" not in ran.text
    )


def test_a_saved_receipt_of_a_later_form_asks_for_an_update(voted):
    answer = voted.call("tx_getReceipt", id=run_job(voted), prove=True)
    del answer["job"]["form"]
    assert verify_bundle(make_bundle(answer, ""), EpochChain(voted.chain.genesis)).receipt
    answer["job"] |= {"form": "later", "page": "0x"}
    with pytest.raises(Failure, match="Update your program"):
        verify_bundle(make_bundle(answer, ""), EpochChain(voted.chain.genesis))
