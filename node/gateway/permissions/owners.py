"""Whose records a call asks for. Owners read their own records, and that is not logged.

A transaction belongs to every account that it touched, and `redaction.py` says how much of it each one sees.
"""

from collections.abc import Callable
from dataclasses import replace
from typing import Any, Final, TypeAlias, TypeVar

from node.backoffice.controls.queue import may_read_item, read_request
from node.client.json_values import from_hex, parse_network_address
from node.gateway.method_access import Owner
from node.gateway.permissions.engagements import list_engagements
from node.gateway.service import Call
from protocol.addresses import parse_tx_id
from protocol.builtins import REGISTRY
from protocol.chain.transaction import decode_signed, decode_transaction
from protocol.contracts.auth import has_role
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls.records import REQUESTS
from protocol.contracts.controls.requests import could_count, list_needs
from protocol.contracts.grants import GRANTS
from protocol.contracts.ledger.accounts import ACCOUNT
from protocol.contracts.lending.records import LOANS, Loan
from protocol.contracts.members.records import BOARD, MemberStatus, find_by_account, find_member
from protocol.contracts.multisig.records import PENDING, PENDINGS
from protocol.contracts.multisig.signers import is_signer_of
from protocol.contracts.savings.records import ACCOUNTS, Account
from protocol.contracts.sched import JOBS
from protocol.contracts.treasury.records import PAYMENTS
from protocol.errors import Rejected
from protocol.types import Address
from protocol.vm.kinds import U32, U48
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.view import View

R = TypeVar("R", bound=Record)

_ESTATE_CLOSED: Final = (MemberStatus.EXITED, MemberStatus.DECEASED)
_Owns: TypeAlias = Callable[[Call, Address, Any], bool]


def _is_address(call: Call, own: Address, value: Any) -> bool:
    return isinstance(value, str) and parse_network_address(value, call.facts.hrp) == own


def _is_member(call: Call, own: Address, value: Any) -> bool:
    with call.state(call.height) as state:
        member = find_by_account(View(state), own)
    return member is not None and type(value) is int and value == member


def _is_row_of(table: Table[Loan] | Table[Account]) -> _Owns:
    """Return the test of rows that belong to a member."""

    def owns(call: Call, own: Address, value: Any) -> bool:
        if type(value) is not int or not 0 <= value < 1 << 32:
            return False
        with call.state(call.height) as state:
            view = View(state)
            row, member = table.get(view, table.key(value)), find_by_account(view, own)
        return row is not None and member is not None and row.member == member

    return owns


def _handles_exit(call: Call, own: Address, value: Any) -> bool:
    """Return whether an account is the member's own, or after their death a director's or the executor's."""
    with call.view() as view:
        row = find_member(view, value) if U32.holds(value) else None
        if row is None or row.account == own:
            return row is not None
        has_died = row.status == MemberStatus.DECEASED or (row.status, row.before) == _ESTATE_CLOSED
        is_executor = not row.until and is_signer_of(REGISTRY, view, row.account, own)
        return has_died and (is_executor or has_role(view, own, BOARD))


def _is_named_in(table: Table[R], list_parties: Callable[[R], tuple[Address, ...]]) -> _Owns:
    """Return the test of rows that name their parties."""

    def owns(call: Call, own: Address, value: Any) -> bool:
        if not U48.holds(value):
            return False
        with call.view() as view:
            row = table.get(view, table.key(value))
        return row is not None and own in list_parties(row)

    return owns


def _is_reader(call: Call, own: Address, value: Any) -> bool:
    with call.view() as view:
        return any(number == value for number, _ in list_engagements(call, view, own))


def _signs_for(call: Call, own: Address, value: Any) -> bool:
    if not isinstance(value, str):
        return False
    account = parse_network_address(value, call.facts.hrp)
    with call.view() as view:
        return account == own or is_signer_of(REGISTRY, view, account, own)


def _waits_for(call: Call, own: Address, value: Any) -> bool:
    with call.view() as view:
        row = PENDINGS.get(view, PENDINGS.key(value)) if PENDING.holds(value) else None
        if row is None:
            return False
        account = row.account
        return account == own or is_signer_of(REGISTRY, view, account, own, value)


def _handles_request(call: Call, own: Address, value: Any) -> bool:
    """Return whether an account may read a request in full. Its subject reads it by `approvals_list`."""
    with call.view() as view:
        row = REQUESTS.get(view, REQUESTS.key(value)) if U48.holds(value) else None
        if row is None:
            return Officers(view).is_officer(own)  # An officer may learn that it has left the queue.
        officers, item = Officers(view), read_request(view, value, row)
        # Its recorded approvers lack whoever was appointed since, or counts since the adoption.
        if officers.rules.imprest_limits and any(
            could_count(officers, one, own) for one in list_needs(view, value)
        ):
            item = replace(item, eligible=(own,))
        return may_read_item(view, officers, item, own)


def _is_transaction(call: Call, own: Address, value: str) -> bool:
    tx_id = parse_tx_id(value) if value.startswith("tx1") else from_hex(value, "id")
    found = call.store.receipt(tx_id)
    if found is None:
        raw = call.service.recall(tx_id)  # type: ignore[arg-type]
        return raw is not None and own in decode_signed(raw, call.facts.genesis_hash).tx.actors
    height, index, _ = found
    places = call.store.account_transactions(own, (height, index + 1), 1)
    return bool(places) and places[0].tx_id == tx_id


def _is_body(call: Call, own: Address, value: str) -> bool:
    """Return whether a transaction that is only tried would act for this account alone."""
    raw = from_hex(value, "tx")
    try:
        tx = decode_signed(raw, call.facts.genesis_hash).tx
    except Rejected:
        tx = decode_transaction(raw)
    return set(tx.actors) == {own}


def _is_key(call: Call, own: Address, value: str) -> bool:
    return from_hex(value, "key").startswith(ACCOUNT.prefix + own)


def account_in(param: str) -> Owner:
    """Return the owner of the account whose address a param is."""
    return Owner(f"the account in `{param}`", param, _is_address)


def signers_of(param: str) -> Owner:
    """Return the owner and the signers of the account whose address a param is."""
    return Owner(f"the account in `{param}` and its signers", param, _signs_for)


ADDRESS: Final = account_in("address")
OFFICER: Final = account_in("officer")
MEMBER: Final = Owner("the member", "member", _is_member)
ESTATE: Final = Owner("the member, or after their death the executor or a director", "member", _handles_exit)
LOAN: Final = Owner("the borrower", "loan", _is_row_of(LOANS))
SAVINGS: Final = Owner("the saver", "account", _is_row_of(ACCOUNTS))
JOB: Final = Owner("the job's owner", "job", _is_named_in(JOBS, lambda job: (job.owner,)))
GRANT: Final = Owner(
    "the grantor and the grantee",
    "grant",
    _is_named_in(GRANTS, lambda grant: (grant.terms.grantor, grant.terms.grantee)),
)
PAYMENT: Final = Owner(
    "the requester and the payee", "payment", _is_named_in(PAYMENTS, lambda row: (row.requester, row.payee))
)
PENDING_PROGRAM: Final = Owner("the program's account and its signers", "pending", _waits_for)
REQUEST: Final = Owner("the officers who make, approve or oversee the request", "request", _handles_request)
ENGAGEMENT: Final = Owner("the engaged auditor", "engagement", _is_reader)
TRANSACTION: Final = Owner("an account that the transaction touched", "id", _is_transaction)
SOLE_ACTOR: Final = Owner("the transaction's only actor", "tx", _is_body)
STATE_KEY: Final = Owner("the owner of the ledger account in `key`", "key", _is_key)
