"""Before a chain adopts internal control, its operator sees what one director did, and what was recovered."""

import time

import pytest

from node.backoffice.controls.adoption import review_history
from node.devtools.localnet.demo_coop import COOP, DAY, NAMES, TERM
from node.devtools.localnet.demo_genesis import demo_address, demo_key
from protocol.chain.receipt import decode_receipt
from protocol.contracts.policies import single_key_policy
from tests.node.small_chain import SmallChain
from tests.protocol.calls import make_call

ADA, BO, CY, DAN = map(demo_address, ("ada", "bo", "cy", "dan"))


@pytest.fixture
def chain(tmp_path, monkeypatch):
    chain = SmallChain(tmp_path / "store", int(time.time()) * 1_000, is_village=True)
    monkeypatch.setattr("time.time", lambda: chain.executor.head.time_ms / 1_000)
    return chain


def do(chain, who, name, *arguments):
    block = chain.commit(chain.act(who, make_call(name, *arguments)))
    receipt = decode_receipt(chain.store.receipts(block.height)[0])
    assert receipt.is_ok, receipt.reason
    return receipt.results[0]


def test_only_roles_that_one_director_gave_and_that_are_still_held_are_listed(chain):
    do(chain, "dan", "members.grant_role", ADA, "treasurer", TERM)
    do(chain, "dan", "members.grant_role", BO, "registrar", 0)
    do(chain, "eve", "members.revoke_role", BO, "registrar")
    terms = (COOP.votes["election"], "Board", bytes(32), "board", 1, TERM, 1)
    election = do(chain, "cy", "voting.call_election", CY, *terms)
    do(chain, "cy", "voting.stand", CY, election)
    chain.commit_later(7 * DAY + 5)
    for name in NAMES[:6]:
        do(chain, name, "voting.rank", demo_address(name), election, (0,))
    for _ in range(4):
        chain.commit_later(3 * DAY)
    do(chain, "cy", "members.grant_role", BO, "desk", 0)  # which shows that the election has seated her
    last = chain.executor.head.height
    assert review_history(chain.store) == ([(ADA, "treasurer", DAN, 1), (BO, "desk", CY, last)], [], 1)


def test_a_recovered_account_is_listed_and_one_whose_owner_changed_the_key_is_not(chain):
    do(chain, "bo", "auth.rotate", BO, demo_key("phone").public_key)
    policy = single_key_policy(demo_key("heir").public_key)
    do(chain, "dan", "recovery.attest", ADA, policy, bytes(range(32)))
    do(chain, "eve", "recovery.confirm", ADA)
    assert review_history(chain.store).recovered == []
    finished = chain.commit_later(8 * DAY)
    assert review_history(chain.store).recovered == [(ADA, finished.height)]
