"""Verify that a member number has the account which a gateway names.

The proof is that of a row of the index by account, which holds nothing else about the member.
"""

from typing import Any

from node.client.context import Context
from node.client.proven.records import ask_for_proofs, refuse_answer, verify_records
from node.common.i18n.message import _
from protocol.contracts.assets.records import ASSETS
from protocol.contracts.members.records import find_by_account
from protocol.merkle.salts import SALT_BYTES
from protocol.types import Address


def verify_payee(context: Context, member: int, account: Address, proofs: list[dict[str, Any]]) -> None:
    """Check the proof that an account is a member's.

    Raises:
        Failure: member.unverified.
    """
    if find_by_account(verify_records(context, proofs), account) != member:
        raise refuse_answer(_("it did not prove that this account belongs to member {n}.", n=member))


def has_private_proofs(context: Context) -> bool:
    """Return whether the co-op's proofs are salted. Otherwise, that of a payee would expose other members.

    The answer comes from the proof of the first currency, whose salt a gateway cannot leave out.
    """
    proofs = ask_for_proofs(context, "proof_getCurrencies")["proofs"][:1]
    ASSETS.get(verify_records(context, proofs), ASSETS.key(1))
    return any(not any(bytes.fromhex(last[2:])[:-SALT_BYTES]) for last in proofs[0]["siblings"][-1:])
