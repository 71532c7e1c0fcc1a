"""The member's side of activation: open an activation letter, and ask a teller to approve a new key."""

import re
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from typing import Final, NamedTuple

from node.client.json_values import to_hex
from node.client.profile import Profile
from node.client.reader import Reader
from node.client.transactions import build_transaction, read_time
from node.common.failure import Exit, Failure
from node.common.files import write_new
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NAME_A_NEW_FILE, NOTHING_SIGNED, SENTENCE_ABOUT
from node.common.i18n.translation import as_message
from node.common.parsing import BadInput, read_text_file
from node.wallet.activation import (
    CLAIM_LANE,
    Claim,
    compute_check_number,
    derive_letter_key,
    letter_policy,
    parse_code,
)
from protocol.chain.genesis import Genesis
from protocol.chain.transaction import SignedTransaction, Transaction, assemble, compute_tx_id, make_signature
from protocol.codec import Value
from protocol.crypto import SecretKey
from protocol.params import EXPIRY_SECONDS_MAX
from protocol.types import Address, Hash32, PublicKey, Seconds

CLAIM_GAS: Final = 40_000
CLAIM_SECONDS: Final = EXPIRY_SECONDS_MAX - 3_600

MakeCalls = Callable[[int], tuple[Value, ...]]
"""Returns the calls of a transaction of member and teller, given the member's index among the two actors."""


class ActivationLetter(NamedTuple):
    """The key of an activation letter, with what `claim_prepare` returns for its account."""

    genesis: Genesis
    secret: SecretKey
    account: Address
    sequence: int
    reveals: bool
    tellers: list[Address]
    member: int | None

    def build(self, teller: Address, make_calls: MakeCalls, gas: int, now: int) -> Transaction:
        """Build a transaction that the member's account pays for, and that a teller must countersign."""
        actors = tuple(sorted((self.account, teller)))
        own = actors.index(self.account)
        tx = build_transaction(self.genesis, self.account, make_calls(own), gas, now)
        return replace(tx, actors=actors, payer=own)

    def sign(self, tx: Transaction) -> SignedTransaction:
        """Add the member's signature. The result has no effect until a teller countersigns it."""
        genesis_hash, actor = self.genesis.compute_hash(), tx.actors.index(self.account)
        signature = make_signature(self.secret, Hash32(compute_tx_id(tx.encode(), genesis_hash)), actor)
        reveals = ((actor, letter_policy(self.secret.public_key)),) if self.reveals else ()
        return assemble(tx, genesis_hash, (signature,), reveals)


class ActivationRequest(NamedTuple):
    """A request that is pending at a gateway.

    Args:
        verification_code: The digits that the member shows the teller.
        transactions: One partly signed transaction for each teller, as 0x-hex.
    """

    address: str
    verification_code: str
    transactions: list[str]


def open_letter(reader: Reader, code: str, member: int | None = None) -> ActivationLetter:
    """Check an activation code and find its account.

    Args:
        member: The member number, if the activation letter replaces a lost one.

    Raises:
        Failure: claim.code, claim.dead, claim.no_desk, claim.too_many_desks.
    """
    genesis, profile = reader.context.genesis, reader.context.profile
    parsed = parse_code(genesis.name, code)
    if parsed is None:
        raise Failure(
            _("This activation code has a typing error."),
            _("its last four characters do not match the rest, or it belongs to another co-op."),
            _("compare it with the activation letter, character by character"),
            "claim.code",
            Exit.USAGE,
        )
    secret = derive_letter_key(genesis.name, parsed)
    found = reader.call("claim_prepare", key=secret.public_key, member=member)
    account, tellers = profile.find_address(found["address"]), map(profile.find_address, found["officers"])
    return ActivationLetter(
        genesis, secret, account, found["sequence"], found["reveals"], list(tellers), found.get("member")
    )


def ensure_key(
    profile: Profile, name: str, account: Address, choose_passphrase: Callable[[], str | None]
) -> PublicKey:
    """Create a key for an account, unless an earlier request for that account has created it already."""
    if name not in profile.keyring.names() or profile.account_of(name) != account:
        profile.keyring.create(name, choose_passphrase())
        profile.save_account(name, account)
    return profile.keyring.entry(name).public_key


def request_activation(
    reader: Reader, letter: ActivationLetter, new_key: PublicKey, *, keep_letter: bool = True
) -> ActivationRequest:
    """Leave a request at the gateway to give the account a new key. Any one teller can approve it.

    Args:
        keep_letter: The activation letter stays valid, so that a teller can replace a lost key.
    """
    claim = Claim(letter.account, letter.secret.public_key, new_key, keep_letter)
    now, transactions = read_time(reader.context.rpc, letter.genesis), []
    for teller in letter.tellers:
        tx = letter.build(teller, lambda own: (claim.make_call(own),), CLAIM_GAS, now)
        tx = replace(tx, lane=CLAIM_LANE, sequence=letter.sequence, valid_until=Seconds(now + CLAIM_SECONDS))
        transactions.append(to_hex(letter.sign(tx).raw))
    address = reader.call("claim_offer", txs=transactions)["address"]
    return ActivationRequest(address, compute_check_number(new_key), transactions)


def save_request(request: ActivationRequest, file: Path) -> None:
    """Write a request to a new file, for a teller who uses another gateway."""
    try:
        write_new(file, "".join([tx + "\n" for tx in request.transactions]).encode())
    except OSError as error:
        raise Failure(
            _("The activation request is pending at this gateway, but its file was not written."),
            SENTENCE_ABOUT(subject=file, text=as_message(error.strerror)),
            NAME_A_NEW_FILE,
            "claim.file",
            Exit.USAGE,
        ) from None


def offer_saved_request(reader: Reader, file: Path) -> None:
    """Pass the file of `save_request` to the gateway, even if an e-mail has wrapped its lines."""
    try:
        transactions = re.findall(r"0x(?:[0-9a-f]{2})+", "".join(read_text_file(file).split()))
        why = _("it contains no activation request")
    except BadInput as error:
        transactions, why = [], as_message(error)
    if not transactions:
        raise Failure(
            NOTHING_SIGNED,
            SENTENCE_ABOUT(subject=file, text=why),
            _("ask the member for the file written by: coop activate --out FILE"),
            "claim.file",
            Exit.USAGE,
        )
    reader.call("claim_offer", txs=transactions)
