"""What members read of the linked accounts: the reconciliations, and their own payment references."""

from collections.abc import Iterator
from typing import Any

from node.backoffice.bank.status import AccountStatus, list_statuses
from node.client.json_values import choice_json, record_json
from node.gateway.dispatch import Method
from node.gateway.method_access import Access
from node.gateway.methods.books import RecordProof, prove_record
from node.gateway.methods.param_types import AddressParam, Params
from node.gateway.permissions import owners
from node.gateway.permissions.common import MEMBERS_AND_OFFICERS
from node.gateway.permissions.offices import BOOKKEEPER, STAFF
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.contracts.bank.records import ACCOUNTS, RECONCILIATIONS, AccountKind
from protocol.contracts.bank.references import NUMBER_MAX, format_reference
from protocol.contracts.lending import records as lending
from protocol.contracts.lending.product_records import get_product
from protocol.contracts.savings import records as savings
from protocol.money import compute_day
from protocol.vm.view import View


class BankStatusParams(Params):
    """Whether to prove the records."""

    prove: bool = False


class ReferencesParams(Params):
    """A member."""

    address: AddressParam


class LinkedAccountName(Form):
    """A linked account."""

    account: int
    name: str
    kind: str
    asset: int


class ReconciledAccount(LinkedAccountName):
    """An account with its newest reconciliation, which is written as by the query `bank_reconciliation`.

    `proof` is of that reconciliation, and `accountProof` of the account's record.
    """

    is_overdue: bool
    reconciliation: dict[str, Any] | None
    proof: RecordProof | None = None
    account_proof: RecordProof | None = None


class PaymentReference(Form):
    """The reference of a member, their shares, a loan or a savings account, with the name of its product."""

    reference: str
    kind: str
    number: int
    name: str


class PaymentReferences(Form):
    """The accounts that a member can pay into, and the references to quote."""

    accounts: list[LinkedAccountName]
    references: list[PaymentReference]


def _name_account(status: AccountStatus) -> LinkedAccountName:
    kind = choice_json(AccountKind, status.terms.kind)
    return LinkedAccountName.of(status.terms, account=status.account, kind=kind)


async def get_status(call: Call, params: BankStatusParams) -> list[ReconciledAccount]:
    """Return the newest reconciliation of each linked account."""
    today, found = compute_day(call.now(), call.facts.genesis.utc_offset_seconds), []
    with call.view() as view:
        statuses = list_statuses(view)
    for status in statuses:
        proofs: dict[str, RecordProof | None] = {"proof": None, "account_proof": None}
        if params.prove:
            proofs["account_proof"] = await prove_record(call, ACCOUNTS.key(status.account))
        if params.prove and status.reconciliation is not None:
            proofs["proof"] = await prove_record(call, RECONCILIATIONS.key(status.account))
        written = record_json(status.reconciliation, call.facts.hrp)
        is_overdue = status.is_overdue(today)
        found.append(
            ReconciledAccount.of(
                _name_account(status), is_overdue=is_overdue, reconciliation=written, **proofs
            )
        )
    return found


async def get_references(call: Call, params: ReferencesParams) -> PaymentReferences:
    """Return a member's references."""
    with call.view() as view:
        accounts, member = list_statuses(view), call.member_of(view, params.address)
        references = [
            PaymentReference(format_reference(letter, number), kind, number, name)
            for letter, kind, number, name in _walk_targets(view, member)
            if number <= NUMBER_MAX
        ]
    return PaymentReferences([_name_account(one) for one in accounts if not one.terms.is_closed], references)


def _walk_targets(view: View, member: int) -> Iterator[tuple[str, str, int, str]]:
    yield from [("M", "member", member, ""), ("C", "shares", member, "")]
    for *__, number in lending.LOANS.scan_index(view, lending.BY_MEMBER, member):
        loan = lending.LOANS.get(view, lending.LOANS.key(number))
        if loan is not None and loan.status in (lending.LoanStatus.ACTIVE, lending.LoanStatus.CHARGED_OFF):
            yield "L", "loan", number, get_product(view, loan.product).name
    for *__, number in savings.ACCOUNTS.scan_index(view, savings.BY_MEMBER, member):
        account = savings.ACCOUNTS.get(view, savings.ACCOUNTS.key(number))
        product = None if account is None else savings.get_product(view, account.product)
        if product is not None and product.kind != savings.ProductKind.FOR_A_TERM:
            yield "S", "savings", number, product.name


METHODS: tuple[Method[Any], ...] = (
    Method(
        "bank_getStatus",
        BankStatusParams,
        list[ReconciledAccount],
        "For a member: the newest reconciliation of each linked bank account.",
        get_status,
        access=MEMBERS_AND_OFFICERS,
        param_texts={"prove": "also prove each reconciliation and account"},
    ),
    Method(
        "bank_getReferences",
        ReferencesParams,
        PaymentReferences,
        "The payment references of a member, and the accounts that take payments.",
        get_references,
        ("members.unknown_member",),
        access=Access(owner=owners.ADDRESS, offices=(BOOKKEEPER, *STAFF), if_books_public=True),
    ),
)
