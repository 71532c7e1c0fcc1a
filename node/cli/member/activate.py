"""`coop activate`: activate an account with a key on this machine, countersigned by a teller."""

import re
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from typing import Final, NamedTuple

from node.cli.member.kyc import read_secret
from node.cli.member.member_session import session
from node.client.json_values import to_hex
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
from protocol.chain.transaction import (
    SignedTransaction,
    Transaction,
    assemble,
    compute_tx_id,
    make_signature,
)
from protocol.codec import Value
from protocol.crypto import SecretKey
from protocol.params import EXPIRY_SECONDS_MAX
from protocol.types import Address, Hash32, Seconds

CLAIM_GAS: Final = 40_000
CLAIM_SECONDS: Final = EXPIRY_SECONDS_MAX - 3_600


class ActivationLetter(NamedTuple):
    """The key of an activation letter, with what `claim_prepare` returns for its account."""

    secret: SecretKey
    account: Address
    sequence: int
    reveals: bool
    officers: list[Address]
    member: int | None

    def sign(self, tx: Transaction) -> SignedTransaction:
        """Sign the half that is the member's."""
        genesis_hash, actor = session.home.chain().genesis.compute_hash(), tx.actors.index(self.account)
        key, digest = self.secret.public_key, Hash32(compute_tx_id(tx.encode(), genesis_hash))
        signature = make_signature(self.secret, digest, actor)
        return assemble(
            tx, genesis_hash, (signature,), ((actor, letter_policy(key)),) if self.reveals else ()
        )

    def build(
        self, officer: Address, make_calls: Callable[[int], tuple[Value, ...]], gas: int, now: int
    ) -> Transaction:
        """Build what the account does and pays for, with an officer beside it; the calls get its place."""
        actors = tuple(sorted((self.account, officer)))
        own = actors.index(self.account)
        tx = build_transaction(session.home.chain().genesis, self.account, make_calls(own), gas, now)
        return replace(tx, actors=actors, payer=own)


def open_letter(typed: str, member: int | None) -> ActivationLetter:
    """Read a code, or ask for it, and find its account.

    Raises:
        Failure: claim.code, claim.dead, claim.no_desk.
    """
    home = session.home
    chain = home.chain().genesis.name
    code = parse_code(chain, typed or read_secret(_("activation code")))
    if code is None:
        raise Failure(
            _("This activation code has a typing error."),
            _("its last four characters do not match the rest, or it belongs to another co-op."),
            _("compare it with the activation letter, character by character"),
            "claim.code",
            Exit.USAGE,
        )
    secret = derive_letter_key(chain, code)
    found = session.client().call("claim_prepare", key=to_hex(secret.public_key), member=member)
    officers = list(map(home.find_address, found["officers"]))
    account = home.find_address(found["address"])
    return ActivationLetter(
        secret, account, found["sequence"], found["reveals"], officers, found.get("member")
    )


def claim_account(
    code: str = "",
    /,
    *,
    name: str = "me",
    member: int | None = None,
    keep_letter: bool = True,
    plain: bool = False,
    out: Path | None = None,
) -> None:
    """Activate your account with the code in your activation letter; a teller confirms it within a day.

    Args:
        code: Activation code. If omitted, you are asked for it, which keeps it out of the shell history.
        name: Name for the key that is created on this machine.
        member: Your member number, if the activation letter replaces a lost one.
        keep_letter: Allow a teller, with your activation letter, to give you a new key if this one is lost.
        plain: Store the key unencrypted: anyone who can read the file can sign. For tests only.
        out: Also write the partly signed activation request to a file, for a teller who uses another gateway.
    """
    home, terminal, client = session.home, session.terminal, session.client()
    letter = open_letter(code, member)
    if name not in home.keyring.names() or home.account_of(name) != letter.account:
        home.keyring.create(name, None if plain else terminal.new_passphrase())
        home.save_account(name, letter.account)
    claim = Claim(letter.account, letter.secret.public_key, home.keyring.entry(name).public_key, keep_letter)
    now, txs = read_time(client, home.chain().genesis), []
    for officer in letter.officers:
        tx = letter.build(officer, lambda own: (claim.make_call(own),), CLAIM_GAS, now)
        tx = replace(tx, lane=CLAIM_LANE, sequence=letter.sequence, valid_until=Seconds(now + CLAIM_SECONDS))
        txs.append(to_hex(letter.sign(tx).raw))
    address, check = client.call("claim_offer", txs=txs)["address"], compute_check_number(claim.new_key)
    if out is not None:
        try:
            write_new(out, "".join([tx + "\n" for tx in txs]).encode())
        except OSError as error:
            raise Failure(
                _("The activation request is pending at this gateway, but its file was not written."),
                SENTENCE_ABOUT(subject=out, text=as_message(error.strerror)),
                NAME_A_NEW_FILE,
                "claim.file",
                Exit.USAGE,
            ) from None
    terminal.show(
        {"name": name, "address": address, "check": check},
        terminal.translate(
            _(
                "Give the teller the verification code {check}. Once the teller has confirmed it, run: coop "
                "--as {name} me",
                check=check,
                name=name,
            )
        ),
    )


def offer_file(file: Path) -> None:
    """Hand to the gateway what `coop activate --out` has written, however a mail has wrapped its lines."""
    try:
        txs = re.findall(r"0x(?:[0-9a-f]{2})+", "".join(read_text_file(file).split()))
        why = _("it contains no activation request")
    except BadInput as error:
        txs, why = [], as_message(error)
    if not txs:
        raise Failure(
            NOTHING_SIGNED,
            SENTENCE_ABOUT(subject=file, text=why),
            _("ask the member for the file written by: coop activate --out FILE"),
            "claim.file",
            Exit.USAGE,
        )
    session.client().call("claim_offer", txs=txs)
