"""Who is a reader now: the question of the contract's methods and of every gateway."""

from protocol.contracts import auth
from protocol.contracts.audit.records import AUDITOR, BY_READER, ENGAGEMENTS, Terms
from protocol.contracts.members.records import BOARD
from protocol.contracts.multisig.signers import is_signer_of
from protocol.types import Address
from protocol.vm.contract import Registry
from protocol.vm.view import View


def is_on_board(registry: Registry, view: View, account: Address) -> bool:
    """Return whether an account holds the office of the board, or signs for one that does.

    *Cost*: a walk over all offices that are held.
    """
    held = [auth.ROLES.parts(key) for key, _ in auth.ROLES.scan(view)]
    boards = [Address(holder) for holder, role in held if role == BOARD]
    return any(board == account or is_signer_of(registry, view, board, account) for board in boards)


def find_other_office(registry: Registry, view: View, account: Address) -> str | None:
    """Return an office that keeps an account from being a reader."""
    others = [role for role in auth.list_roles(view, account) if role != AUDITOR]
    return others[0] if others else BOARD if is_on_board(registry, view, account) else None


def list_holding(registry: Registry, view: View, reader: Address, time: int) -> list[tuple[int, Terms]]:
    """List the engagements by which an account may read at a time, with their numbers."""
    numbers = [number for *_, number in ENGAGEMENTS.scan_index(view, BY_READER, reader, after=(time,))]
    if not numbers or find_other_office(registry, view, reader) is not None:
        return []
    rows = [(number, ENGAGEMENTS.get(view, ENGAGEMENTS.key(number))) for number in numbers]
    return [(number, row.terms) for number, row in rows if row is not None]
