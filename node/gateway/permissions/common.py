"""Declarations of access that methods in several files share."""

from typing import Final

from node.gateway.method_access import Access, Log
from node.gateway.permissions import audiences, engagements, owners
from node.gateway.permissions.offices import ACCOUNTING, AUDITOR, LENDING, READ_ALL, STAFF

PUBLIC: Final = Access(is_public=True)
"""Totals, products, rules, proposals and their proofs, and calls that change nothing without a signature."""
TOKEN_ONLY: Final = Access()
WHOLE_LEDGER: Final = Access(if_books_public=True)
"""Records of many members that no office needs, such as the body of a block."""
ACCOUNT_HOLDERS: Final = Access(audience=audiences.ACCOUNT_HOLDERS, if_books_public=True)
MEMBERS_AND_OFFICERS: Final = Access(audience=audiences.MEMBERS_AND_OFFICERS, if_books_public=True)
"""Who runs the co-op and within which limits, and where a member number is paid."""
BY_TOPIC: Final = Access(by_topic=True, if_books_public=True)
OWN_ADDRESS: Final = Access(owner=owners.ADDRESS, if_books_public=True)
ADDRESS_READERS: Final = Access(owner=owners.ADDRESS, offices=STAFF, if_books_public=True)
BALANCE_READERS: Final = Access(
    owner=owners.ADDRESS, offices=STAFF, auditor=engagements.ACCOUNTS_OF_ADDRESS, if_books_public=True
)
SURPLUS_READERS: Final = Access(owner=owners.ADDRESS, offices=ACCOUNTING, if_books_public=True)
LOAN_READERS: Final = Access(owner=owners.LOAN, offices=STAFF, auditor=engagements.LOAN, if_books_public=True)
APPLICATION_READERS: Final = Access(owner=owners.LOAN, offices=LENDING, if_books_public=True)
MANAGEMENT: Final = Access(offices=READ_ALL, log=Log.NEVER, if_books_public=True)
OVERSIGHT: Final = Access(offices=(AUDITOR, *READ_ALL), log=Log.NEVER, if_books_public=True)
DOCUMENT_READERS: Final = Access(offices=STAFF, auditor=engagements.DOCUMENT)
