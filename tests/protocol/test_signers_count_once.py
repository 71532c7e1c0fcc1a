"""Key policies count each signer once, rules limit sums, and passkeys sign only for their own page."""

import itertools
import random
from dataclasses import replace

import pytest

from node.backoffice.terms.context import KINDS
from protocol import crypto
from protocol.chain.transaction import TxSignature, assemble, compute_tx_id
from protocol.contracts import separate_signers
from protocol.contracts.multisig.errors import LimitError, MultisigError
from protocol.contracts.multisig.records import RULE_PERIOD_SECONDS, PendingState
from protocol.contracts.policies import Policy, RoleLeaf, is_met
from protocol.contracts.separate_signers import is_met_separately
from protocol.errors import Code, Rejected
from tests.protocol.browser_keys import PASSKEY
from tests.protocol.founded import DAY, c, staffed

EVERY_KIND = pytest.mark.parametrize("kind", KINDS)


def pay(coop, account, shares=1):
    return c("assets.transfer", account, coop.members[-1], 1, shares * coop.share, None)


def propose(coop, signer, account, shares=1):
    """Propose a payment; returns its number and state."""
    raw = coop.stored(pay(coop, account, shares))
    return coop.do(signer, c("multisig.propose", signer, account, raw, coop.time + 5 * DAY))[:2]


def approve(coop, signer, number):
    return coop.do(
        signer, c("multisig.approve", signer, number, coop.ask("multisig", "pending", number).hash)
    )


def share_with_treasurers(coop, first_leaf):
    account = coop.members[20]
    coop.do(account, c("auth.set_policy", account, (2, (first_leaf, (2, "treasurer", 1)))))
    return account


def sign(coop, account, signers):
    """Return a payment of an account, in a transaction that other accounts sign for themselves."""
    actors = sorted([account, *signers], key=lambda one: one.address)
    call = pay(coop, account)
    call = (*call[:2], actors.index(account), call[3])
    signed = coop.tx(call, actors=tuple(actors))
    own = tuple(one for one in signed.signatures if one.public_key != account.key)
    return assemble(signed.tx, coop.rules.genesis_hash, own)


@EVERY_KIND
@pytest.mark.parametrize("form", [1, 2])
def test_one_approver_does_not_meet_a_policy_of_two(kind, form):
    coop = staffed(kind, form)
    first, second, _ = coop.treasurers
    account = share_with_treasurers(coop, (1, first.address, 1))
    number, state = propose(coop, first, account)
    assert state == (PendingState.EXECUTED if form == 1 else PendingState.OPEN)
    if form == 2:
        assert approve(coop, second, number) == (PendingState.EXECUTED, 0)


@pytest.mark.parametrize("by_key", [False, True])
def test_one_signer_of_a_transaction_does_not_meet_a_policy_of_two(by_key):
    def send(form, count):
        coop = staffed(form=form)
        first = coop.treasurers[0]
        account = share_with_treasurers(coop, (0, first.key, 1) if by_key else (1, first.address, 1))
        signed = sign(coop, account, coop.treasurers[:count])
        if by_key:
            extra = replace(signed.signatures[0], actor=signed.tx.actors.index(account.address))
            every = [*signed.signatures, replace(extra, public_key=first.key)]
            signed = assemble(signed.tx, coop.rules.genesis_hash, tuple(sorted(every, key=lambda s: s.actor)))
        return coop.run(signed).receipts[0]

    assert send(form=1, count=1).is_ok
    with pytest.raises(Rejected) as refused:
        send(form=2, count=1)
    assert refused.value.code == Code.POLICY_UNMET
    assert send(form=2, count=2).is_ok


def test_the_search_agrees_with_trying_every_assignment():
    draw = random.Random(9)
    for _ in range(300):
        leaves = [RoleLeaf(name, draw.randint(1, 3)) for name in "abcde"]
        inner = Policy(draw.randint(1, 4), tuple(leaves[:3]), draw.randint(1, 4))
        policy = Policy(draw.randint(1, 6), (inner, *leaves[3:]))
        roles = {bytes([n]): draw.sample("abcde", draw.randint(1, 4)) for n in range(draw.randint(1, 4))}
        choices = itertools.product(*roles.values())
        expected = any(is_met(policy, set(), set(), chosen.__contains__) for chosen in choices)
        holders = {leaf: tuple(one for one in roles if leaf.name in roles[one]) for leaf in leaves}
        assert is_met_separately(policy, holders.__getitem__) == expected


def test_the_largest_flat_policy_is_decided_within_the_limit_of_the_search(monkeypatch):
    leaves = tuple(RoleLeaf(str(n), n + 1) for n in range(32))
    signers, best = tuple(bytes([n]) for n in range(16)), sum(range(17, 33))
    assert is_met_separately(Policy(best, leaves), lambda _: signers)
    assert not is_met_separately(Policy(best + 1, leaves), lambda _: signers)
    monkeypatch.setattr(separate_signers, "ASSIGNMENTS_TRIED_MAX", 32)
    assert not is_met_separately(Policy(best, leaves), lambda _: signers)


def make_rules(coop, delay=0):
    """Let one of three signers pay up to 1 share and two up to 3; returns the account and the signers."""
    account, signers = coop.members[20], coop.members[21:24]
    leaves = tuple((1, one.address, 1) for one in signers)
    method = pay(coop, account)[:2]
    coop.do(
        account,
        c("auth.set_policy", account, (3, leaves)),
        c("multisig.set_rule", account, *method, 1, coop.share, delay, (1, leaves)),
        c("multisig.set_rule", account, *method, 2, 3 * coop.share, 0, (2, leaves)),
    )
    return account, signers


@EVERY_KIND
@pytest.mark.parametrize(("form", "paid"), [(1, 5), (2, 1)])
def test_one_signer_cannot_repeat_the_limit_of_a_rule(kind, form, paid):
    coop = staffed(kind, form)
    account, (signer, *_) = make_rules(coop)
    before = coop.free(account)
    for _ in range(5):
        propose(coop, signer, account)
    assert before - coop.free(account) == paid


def test_later_payments_need_the_next_tier_until_the_period_ends():
    coop = staffed()
    account, signers = make_rules(coop)

    def count_signers():
        number, state = propose(coop, signers[0], account)
        count = 1
        while state == PendingState.OPEN:
            state, count = approve(coop, signers[count], number)[0], count + 1
        return count

    start = coop.time
    assert [count_signers() for _ in range(4)] == [1, 2, 2, 3]
    coop.wait(start + RULE_PERIOD_SECONDS - 10 - coop.time)
    assert count_signers() == 3
    coop.wait(10)
    assert count_signers() == 1


def test_programs_that_wait_together_share_the_limit():
    coop = staffed()
    account, (signer, *_) = make_rules(coop, delay=DAY)
    numbers = [propose(coop, signer, account)[0] for _ in range(2)]
    assert coop.send(signer, c("multisig.execute", signer, numbers[0])).code == MultisigError.NOT_READY
    coop.wait(DAY)
    outcomes = [coop.do(signer, c("multisig.execute", signer, number)) for number in numbers]
    assert outcomes == [(PendingState.EXECUTED, 0), (PendingState.OPEN, LimitError.RULE_LIMIT)]


@pytest.mark.parametrize(
    ("context", "is_sound"),
    [
        ({}, True),
        ({"flags": 0x1D, "rest": b'https://pay.example","crossOrigin":false}'}, True),
        ({"flags": 0x0D}, True),
        ({"flags": 0x15}, False),
        ({"rest": b'https://pay.example","crossOrigin":true}'}, False),
        ({"rest": b'https://pay.example","crossOrigin":false,"crossOrigin": true}'}, False),
        ({"rest": b'https://pay.example","crossOrigin":false,"topOrigin":"https://x.example"}'}, False),
    ],
)
@pytest.mark.parametrize("form", [1, 2])
def test_a_passkey_assertion_from_a_frame_or_with_impossible_flags_is_refused(form, context, is_sound):
    coop = staffed(form=form)
    account, genesis_hash = coop.members[20], coop.rules.genesis_hash
    coop.do(account, c("auth.rotate", account, PASSKEY.public_key))
    tx = coop.tx(pay(coop, account), actors=(account,)).tx
    digest = compute_tx_id(tx.encode(), genesis_hash)
    signature = PASSKEY.sign(digest, **context)
    assert crypto.verify_any(PASSKEY.public_key, digest, signature)
    assert crypto.verify_request(PASSKEY.public_key, digest, signature) == is_sound
    signed = assemble(tx, genesis_hash, (TxSignature(0, PASSKEY.public_key, PASSKEY.scheme, signature),))
    if is_sound or form == 1:
        assert coop.run(signed).receipts[0].is_ok
    else:
        with pytest.raises(Rejected, match="frame of another site"):
            coop.run(signed)
