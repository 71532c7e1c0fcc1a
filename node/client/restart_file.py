"""Read, describe and sign the file of a restart record. This needs neither a node nor a gateway.

The file names its signers by a policy that the proposing node took from the state of the restart's block.
"""

from collections.abc import Iterable
from dataclasses import replace
from pathlib import Path
from typing import Any

from node.common.errors import OperationError
from node.common.i18n.message import _
from node.common.i18n.shared_messages import SENTENCE
from node.common.i18n.translation import as_message
from node.wallet.keyring import Keyring
from protocol import crypto
from protocol.chain.restart import RESTART_BYTES_MAX, Restart, decode_restart, find_skip, is_restart
from protocol.contracts import policies
from protocol.contracts.policies import (
    AccountLeaf,
    KeyLeaf,
    Policy,
    address_of_key,
    compute_address,
    read_policy,
)
from protocol.errors import Code, Rejected
from protocol.types import Address, PublicKey, Signature


def read_restart(file: Path) -> Restart:
    """Read a restart record.

    Raises:
        OperationError: `restart.unreadable`.
    """
    try:
        with file.open("rb") as opened:
            restart = decode_restart(opened.read(RESTART_BYTES_MAX + 1))
        read_policy(restart.policy)
        if not is_restart(restart.header, restart.record):  # Signers would be shown another block.
            raise Rejected(Code.BAD_PROOF, "restart: the record names another block")
    except (OSError, Rejected) as failure:
        raise OperationError(
            "restart.unreadable",
            _("{file} is not a restart file.", file=file),
            SENTENCE(text=as_message(failure)),
            _("ask for the file again; its hash was published"),
        ) from failure
    return restart


def describe_restart(restart: Restart) -> dict[str, Any]:
    """Return what a restart says and who has signed it. It is ratified only if every signature is sound."""
    header, record, policy = restart.header, restart.record, read_policy(restart.policy)
    asked, sound = _list_asked(policy), [key for key, _ in _list_sound(restart)]
    accounts = {address_of_key(key) for key in sound}
    signed = {*sound, *accounts}
    met = [
        leaf
        for leaf in policy.leaves
        if policies.is_met(Policy(1, (leaf,)), signed, accounts, lambda role: False)
    ]
    approvals = sum([leaf.weight for leaf in met])
    return {
        "hash": "0x" + record.compute_hash().hex(),
        "height": header.height,
        "time": header.time_ms,
        "block": "0x" + header.compute_id().hex(),
        "stateRoot": "0x" + header.state_root.hex(),
        "epoch": record.number,
        "protocol": record.engine.name.lower(),
        "validators": [validator.operator for validator in record.validators],
        "skip": find_skip(header.genesis_hash, header.compute_id(), record) or 0,
        "threshold": policy.threshold,
        "approvals": approvals,
        "signed": [one.hex() for one in asked if one in signed],
        "missing": [one.hex() for one in asked if one not in signed],
        "unsound": [key.hex() for key, _ in restart.signatures if key not in sound],
        "ratified": approvals >= policy.threshold and len(sound) == len(restart.signatures),
    }


def list_signing_keys(restart: Restart, board: Path) -> list[str]:
    """List the names of the keys in the directory `board` that a restart asks to sign.

    Raises:
        OperationError: `restart.no_key`.
    """
    policy, ring = read_policy(restart.policy), Keyring(board / "keys")
    asked = _list_asked(policy) if compute_address(restart.policy) == restart.council else []
    keys = {name: ring.entry(name).public_key for name in ring.names()}
    names = [name for name, key in keys.items() if key in asked or address_of_key(key) in asked]
    if not names:
        raise OperationError(
            "restart.no_key",
            _("Nothing was signed: none of the keys here belongs to the board named in the restart."),
            _(
                "{count} of the {size} keys are in {path}.",
                count=0,
                size=len(policy.leaves),
                path=board / "keys",
            ),
            _("ask a director who is on duty to run: coop board sign-restart FILE"),
        )
    return names


def _list_asked(policy: Policy) -> list[bytes]:
    """List the keys and the accounts that the policy of a restart names."""
    asked: list[bytes] = []
    for leaf in policy.leaves:
        if isinstance(leaf, Policy):
            asked += _list_asked(leaf)
        elif isinstance(leaf, KeyLeaf | AccountLeaf):
            asked.append(leaf.key if isinstance(leaf, KeyLeaf) else leaf.address)
    return asked


def _list_sound(restart: Restart) -> list[tuple[PublicKey, Signature]]:
    """List the signatures that are valid and were asked for, one for each key."""
    digest, asked = restart.compute_digest(), _list_asked(read_policy(restart.policy))
    sound = {
        key: signature
        for key, signature in restart.signatures
        if (key in asked or address_of_key(key) in asked) and crypto.verify_request(key, digest, signature)
    }
    return list(sound.items()) if compute_address(restart.policy) == restart.council else []


def could_ratify(signers: Policy, wanted: Policy) -> bool:
    """Return whether all the keys that one restart would ask for would ratify another."""
    asked = _list_asked(signers)
    accounts = {Address(one) if len(one) == 20 else address_of_key(PublicKey(one)) for one in asked}
    keys = {one for one in _list_asked(wanted) if address_of_key(PublicKey(one)) in accounts}
    return policies.is_met(wanted, keys, accounts, lambda role: False)


def add_signature(restart: Restart, signature: bytes, key: bytes | None) -> Restart | None:
    """Return a restart with one more signature; None if no key that it asks for made it.

    Args:
        key: None to try each key that the restart names, since a passkey does not tell its own.
    """
    digest, asked = restart.compute_digest(), _list_asked(read_policy(restart.policy))
    for signer in map(PublicKey, asked if key is None else [key]):
        is_valid = crypto.verify_request(signer, digest, signature)
        if is_valid and (signer in asked or address_of_key(signer) in asked):
            signed = dict(_list_sound(restart)) | {signer: Signature(signature)}
            return replace(restart, signatures=tuple(sorted(signed.items())))
    return None


def sign_restart(restart: Restart, secrets: Iterable[crypto.SecretKey]) -> Restart:
    """Return a restart with the signatures of these keys added to its sound ones."""
    digest = restart.compute_digest()
    signed = dict(_list_sound(restart)) | {
        secret.public_key: crypto.sign(secret, digest) for secret in secrets
    }
    return replace(restart, signatures=tuple(sorted(signed.items())))
