"""The members who make up the quorum of a vote and the staff of an employer.

Four hundred browsers would take longer than the whole walk. These members therefore sign the same
transactions as their phones would, with keys of their own, and send them to a gateway without any token.
"""

from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from dataclasses import replace
from functools import partial

from node.backoffice.payroll.staff_numbers import write_entry
from node.client.json_values import from_hex
from node.client.rpc import RpcClient
from node.client.signers import SIGNED_IN_SECONDS, sign_proof
from node.client.transactions import build_transaction, send
from node.wallet.activation import Claim, derive_letter_key, letter_policy, parse_code
from protocol.chain.transaction import assemble, compute_tx_id, make_signature
from protocol.contracts.bank.payroll.employers import join_payroll
from protocol.contracts.directory.methods import set_own_entry
from protocol.contracts.directory.records import EntryKind
from protocol.contracts.policies import address_of_key, compute_address
from tests.cluster.manual.lakeside import derive_key
from tests.cluster.manual.stage import Stage, get_ports
from tests.patience import PATIENCE_SECONDS
from tests.protocol.calls import make_call
from tests.web.staff.acceptance.founding import read_genesis

GAS = 50_000
AT_ONCE = 8


def make_staff_number(member):
    return f"T-{member:05}"


class Crowd:
    def __init__(self, stage: Stage, codes: dict[int, str]):
        """Take the activation codes by member number."""
        self._stage, self._genesis, self.members = stage, read_genesis(stage), list(codes)
        chain = self._genesis.name
        letters = [derive_letter_key(chain, parse_code(chain, code)) for code in codes.values()]
        self._letters = {compute_address(letter_policy(key.public_key)): key for key in letters}

    def activate(self):
        """Let each member's letter, a teller and a witness authorise a phone."""
        officers = {address_of_key(key.public_key): key for key in map(derive_key, ("teller", "manager"))}

        def claim(account):
            letter = self._letters[account]
            call = Claim(account, letter.public_key, derive_key(account.hex()).public_key, False).make_call
            keys = dict(sorted({account: letter, **officers}.items()))
            own = list(keys).index(account)
            self._send(keys, own, [call(own)], ((own, letter_policy(letter.public_key)),))

        self._for_all(claim)

    def vote_yes(self, proposal):
        self._for_all(
            lambda account: self._send_alone(account, make_call("voting.vote", account, proposal, 1))
        )

    def join_payroll(self, mandate):
        """Let each member put their staff number into the directory and sign a mandate."""
        members, chain = dict(zip(self._letters, self.members, strict=True)), self._genesis.compute_hash()

        def join(account):
            sign_in = partial(sign_proof, derive_key(account.hex()), chain, address=account, expires=expires)
            content = write_entry({mandate.employer: make_staff_number(members[account])})
            with self._connect(sign_in) as client:
                upload = client.call("directory_putOwnEntry", kind="staff_numbers", content=content)
            commitment = from_hex(upload["calls"][0]["arguments"]["commitment"])
            entry = set_own_entry.instruction(account, EntryKind.STAFF_NUMBERS, None, commitment)
            self._send_alone(account, entry, join_payroll.instruction(account, mandate))

        expires = int(self._stage.now) + SIGNED_IN_SECONDS
        self._for_all(join)

    def _for_all(self, act):
        with ThreadPoolExecutor(AT_ONCE) as pool:
            list(pool.map(act, self._letters))

    def _connect(self, sign_in=None):
        url = f"http://127.0.0.1:{get_ports('south')[1]}"
        return closing(RpcClient(url, timeout=PATIENCE_SECONDS, sign_in=sign_in))

    def _send_alone(self, account, *calls):
        self._send({account: derive_key(account.hex())}, 0, calls)

    def _send(self, keys, payer, calls, reveals=()):
        tx = build_transaction(self._genesis, next(iter(keys)), tuple(calls), GAS, int(self._stage.now))
        tx, chain = replace(tx, actors=tuple(keys), payer=payer), self._genesis.compute_hash()
        digest = compute_tx_id(tx.encode(), chain)
        signatures = tuple(make_signature(key, digest, at) for at, key in enumerate(keys.values()))
        with self._connect() as client:
            receipt = send(client, assemble(tx, chain, signatures, reveals), 30_000)
        assert receipt["ok"], receipt
