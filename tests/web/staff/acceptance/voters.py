"""The members who make up the quorum of a vote.

Two hundred browsers would take longer than the whole walk. These members therefore sign the same
transactions as their phones would, with keys of their own, and send them to a gateway without any token.
"""

from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from dataclasses import replace

from node.client.rpc import RpcClient
from node.client.transactions import build_transaction, send
from node.wallet.activation import Claim, derive_letter_key, letter_policy, parse_code
from protocol.chain.transaction import assemble, compute_tx_id, make_signature
from protocol.contracts.policies import address_of_key, compute_address
from tests.cluster.manual.lakeside import derive_key
from tests.cluster.manual.stage import Stage, get_ports
from tests.patience import PATIENCE_SECONDS
from tests.protocol.calls import make_call
from tests.web.staff.acceptance.founding import read_genesis

GAS = 50_000
AT_ONCE = 4


class Voters:
    def __init__(self, stage: Stage, codes: list[str]):
        self._stage, self._genesis = stage, read_genesis(stage)
        chain = self._genesis.name
        letters = [derive_letter_key(chain, parse_code(chain, code)) for code in codes]
        self._letters = {compute_address(letter_policy(key.public_key)): key for key in letters}

    def activate(self):
        """Let each member's letter and a teller authorise a phone."""
        teller = derive_key("teller")

        def claim(account):
            letter = self._letters[account]
            call = Claim(account, letter.public_key, derive_key(account.hex()).public_key, False).make_call
            keys = dict(sorted({account: letter, address_of_key(teller.public_key): teller}.items()))
            own = list(keys).index(account)
            self._send(keys, own, call(own), ((own, letter_policy(letter.public_key)),))

        self._for_all(claim)

    def vote_yes(self, proposal):
        def vote(account):
            self._send(
                {account: derive_key(account.hex())}, 0, make_call("voting.vote", account, proposal, 1)
            )

        self._for_all(vote)

    def _for_all(self, act):
        with ThreadPoolExecutor(AT_ONCE) as pool:
            list(pool.map(act, self._letters))

    def _send(self, keys, payer, call, reveals=()):
        tx = build_transaction(self._genesis, next(iter(keys)), (call,), GAS, int(self._stage.now))
        tx, chain = replace(tx, actors=tuple(keys), payer=payer), self._genesis.compute_hash()
        digest = compute_tx_id(tx.encode(), chain)
        signatures = tuple(make_signature(key, digest, at) for at, key in enumerate(keys.values()))
        with closing(
            RpcClient(f"http://127.0.0.1:{get_ports('east')[1]}", timeout=PATIENCE_SECONDS)
        ) as client:
            receipt = send(client, assemble(tx, chain, signatures, reveals), 30_000)
        assert receipt["ok"], receipt
