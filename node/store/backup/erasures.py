"""The erasures of personal data that the ledger has recorded, which a restore applies first."""

from collections.abc import Callable

from node.wallet.kyc_vault import compute_tombstone
from protocol.contracts import auth
from protocol.contracts.documents import BY_COMMITMENT, DOCUMENTS
from protocol.types import Address
from protocol.vm.view import View


def is_erased(view: View, commitment: bytes, is_keeper: Callable[[Address], bool]) -> bool:
    """Return whether a record was erased by the registrar who kept it, or by one who holds the office now.

    Anybody can record and erase a commitment that is not on record yet, so other erasures do not count.
    """
    return any(
        row.erased and (is_keeper(row.owner) or auth.holds_role(view, row.owner, auth.REGISTRAR))
        for marked in (commitment, compute_tombstone(commitment))
        for _, row in DOCUMENTS.page(view, BY_COMMITMENT, marked)
    )
