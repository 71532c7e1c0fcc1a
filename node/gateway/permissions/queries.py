"""Who may ask each query of a contract: a row for each built-in one, while a module declares its readers."""

from typing import Final

from node.client.json_values import camel
from node.client.module_versions import list_newest
from node.gateway.method_access import ANY_OFFICE, Access, Log
from node.gateway.permissions import audiences, engagements, owners, small_groups
from node.gateway.permissions.common import (
    ACCOUNT_HOLDERS,
    ADDRESS_READERS,
    APPLICATION_READERS,
    BALANCE_READERS,
    LOAN_READERS,
    MANAGEMENT,
    MEMBERS_AND_OFFICERS,
    OVERSIGHT,
    OWN_ADDRESS,
    PUBLIC,
    SURPLUS_READERS,
    WHOLE_LEDGER,
)
from node.gateway.permissions.offices import (
    ACCOUNTING,
    AUDITOR,
    BANKING,
    BOOKKEEPER,
    COUNTER,
    LENDING,
    READ_ALL,
    STAFF,
    TILLS,
)
from protocol.builtins import FIRST_VERSIONS, LATER_VERSIONS
from protocol.plugin import v2
from protocol.plugin.v2.declare import ModuleQuery
from protocol.vm.contract import Contract, Query

_MEMBERSHIP: Final = Access(owner=owners.MEMBER, offices=STAFF, if_books_public=True)
_MEMBER_ACCOUNT: Final = Access(owner=owners.account_in("account"), offices=STAFF, if_books_public=True)
_HOLDINGS: Final = Access(
    owner=owners.MEMBER, offices=STAFF, auditor=engagements.ACCOUNTS_OF_MEMBER, if_books_public=True
)
_MEMBER_LOANS: Final = Access(
    owner=owners.MEMBER, offices=STAFF, auditor=engagements.LOANS_OF_MEMBER, if_books_public=True
)
_CREDIT: Final = Access(owner=owners.MEMBER, offices=LENDING, if_books_public=True)
_DECISION: Final = Access(owner=owners.LOAN, offices=LENDING, auditor=engagements.LOAN, if_books_public=True)
_BALLOT: Final = Access(owner=owners.MEMBER, auditor=engagements.VOTES_OF_MEMBER, if_books_public=True)
_SIGNERS: Final = Access(owner=owners.signers_of("account"), if_books_public=True)
_REQUEST: Final = Access(owner=owners.REQUEST, if_books_public=True)
_ANY_MEMBER_RECORD: Final = Access(offices=READ_ALL, if_books_public=True)
_JOURNAL: Final = Access(offices=ACCOUNTING, if_books_public=True)
_BANK_ENTRIES: Final = Access(offices=BANKING, if_books_public=True)
_BANK_BOOKS: Final = Access(offices=BANKING, log=Log.NEVER, if_books_public=True)
_TREASURY_LISTS: Final = Access(
    audience=audiences.ACTIVE_MEMBERS_AND_TREASURERS, auditor=engagements.BOOKS, if_books_public=True
)
_TREASURY_RECORD: Final = Access(
    offices=ACCOUNTING, log=Log.NEVER, auditor=engagements.BOOKS, if_books_public=True
)
_RESTRICTIONS: Final = Access(
    owner=owners.account_in("account"), offices=(AUDITOR, *READ_ALL), log=Log.NEVER, if_books_public=True
)
_RECOVERY: Final = Access(owner=owners.account_in("account"), offices=READ_ALL, if_books_public=True)

QUERIES: Final = {
    "assets_asset": PUBLIC,
    "assets_assets": PUBLIC,
    "assets_balance": BALANCE_READERS,
    "assets_balances": BALANCE_READERS,
    "assets_bySymbol": PUBLIC,
    "assets_cashier": Access(offices=TILLS, log=Log.NEVER, auditor=engagements.BOOKS, if_books_public=True),
    "assets_custodians": Access(
        offices=(AUDITOR, *ACCOUNTING), log=Log.NEVER, auditor=engagements.BOOKS, if_books_public=True
    ),
    "assets_escrow": _JOURNAL,
    "assets_freeze": _ANY_MEMBER_RECORD,
    "assets_statement": ADDRESS_READERS,
    "audit_engagement": ACCOUNT_HOLDERS,
    "audit_engagements": ACCOUNT_HOLDERS,
    "audit_finding": WHOLE_LEDGER,
    "audit_findings": WHOLE_LEDGER,
    "audit_limits": PUBLIC,
    "audit_replied": Access(owner=owners.ENGAGEMENT, if_books_public=True),
    "audit_unsettled": WHOLE_LEDGER,
    "auth_account": Access(owner=owners.signers_of("address"), if_books_public=True),
    "auth_adviser": PUBLIC,
    "auth_fee": PUBLIC,
    "auth_roles": Access(
        owner=owners.signers_of("address"),
        offices=READ_ALL,
        auditor=engagements.VOTES_OF_ADDRESS,
        if_books_public=True,
    ),
    "bank_accounts": PUBLIC,
    "bank_batch": _BANK_BOOKS,
    "bank_books": _BANK_BOOKS,
    "bank_days": _BANK_BOOKS,
    "bank_deductionList": _BANK_BOOKS,
    "bank_destinations": Access(owner=owners.account_in("owner"), offices=BANKING, if_books_public=True),
    "bank_employer": PUBLIC,
    "bank_employers": PUBLIC,
    "bank_entries": _BANK_ENTRIES,
    "bank_entry": _BANK_ENTRIES,
    "bank_entryItems": _BANK_ENTRIES,
    "bank_item": Access(offices=BANKING),
    "bank_mandate": Access(owner=owners.MEMBER, offices=(BOOKKEEPER, *STAFF), if_books_public=True),
    "bank_memberItems": _BANK_ENTRIES,
    "bank_openItems": _BANK_ENTRIES,
    "bank_payout": _BANK_BOOKS,
    "bank_payoutBatch": _BANK_BOOKS,
    "bank_payouts": Access(owner=owners.account_in("owner"), offices=BANKING, if_books_public=True),
    "bank_reconciliation": MEMBERS_AND_OFFICERS,
    "bank_reconciliations": MEMBERS_AND_OFFICERS,
    "bank_schedule": _BANK_BOOKS,
    "charges_charge": PUBLIC,
    "charges_inForce": PUBLIC,
    "charges_owed": ADDRESS_READERS,
    "charges_quote": PUBLIC,
    "controls_acceptedPairs": MEMBERS_AND_OFFICERS,
    "controls_allKeys": Access(offices=(ANY_OFFICE,), log=Log.NEVER, if_books_public=True),
    "controls_amounts": MEMBERS_AND_OFFICERS,
    "controls_ballotDesks": MEMBERS_AND_OFFICERS,
    "controls_board": MEMBERS_AND_OFFICERS,
    "controls_cashCeiling": MEMBERS_AND_OFFICERS,
    "controls_duties": MEMBERS_AND_OFFICERS,
    "controls_keys": Access(owner=owners.OFFICER, offices=(ANY_OFFICE,), log=Log.NEVER, if_books_public=True),
    "controls_lastReview": MEMBERS_AND_OFFICERS,
    "controls_mark": _RESTRICTIONS,
    "controls_membership": MEMBERS_AND_OFFICERS,
    "controls_needs": _REQUEST,
    "controls_officerSites": MEMBERS_AND_OFFICERS,
    "controls_operatorRule": MEMBERS_AND_OFFICERS,
    "controls_officers": MEMBERS_AND_OFFICERS,
    "controls_program": _REQUEST,
    "controls_request": _REQUEST,
    "controls_requests": OVERSIGHT,
    "controls_requestsAbout": _RESTRICTIONS,
    "controls_stop": Access(
        audience=audiences.MEMBERS_AND_OFFICERS, owner=owners.OFFICER, if_books_public=True
    ),
    "controls_stops": MEMBERS_AND_OFFICERS,
    "controls_sums": OVERSIGHT,
    "controls_votesAgainst": _REQUEST,
    "controls_voucher": OVERSIGHT,
    "credit_bands": PUBLIC,
    "credit_dispute": Access(offices=LENDING, if_books_public=True),
    "credit_explain": _CREDIT,
    "credit_offer": _CREDIT,
    "credit_score": _CREDIT,
    "directory_file": _MEMBER_ACCOUNT,
    "directory_retention": PUBLIC,
    "docs_byOwner": Access(owner=owners.account_in("owner"), offices=READ_ALL, if_books_public=True),
    "docs_document": _ANY_MEMBER_RECORD,
    "docs_find": Access(offices=(ANY_OFFICE,), log=Log.NEVER, if_books_public=True),
    "docs_viewKey": PUBLIC,
    "grants_byGrantee": OWN_ADDRESS,
    "grants_byGrantor": OWN_ADDRESS,
    "grants_grant": Access(owner=owners.GRANT, if_books_public=True),
    "ledger_account": _JOURNAL,
    "ledger_accounts": Access(owner=owners.account_in("owner"), offices=ACCOUNTING, if_books_public=True),
    "ledger_hold": _JOURNAL,
    "ledger_period": Access(is_public=True, small_groups=small_groups.hide_in_period),
    "ledger_statement": _JOURNAL,
    "ledger_totals": Access(is_public=True, small_groups=small_groups.hide_in_classes),
    "lending_claim": LOAN_READERS,
    "lending_course": PUBLIC,
    "lending_decision": _DECISION,
    "lending_events": APPLICATION_READERS,
    "lending_loan": LOAN_READERS,
    "lending_loans": _MEMBER_LOANS,
    "lending_offer": APPLICATION_READERS,
    "lending_options": PUBLIC,
    "lending_setOff": PUBLIC,
    "lending_outages": PUBLIC,
    "lending_ownSavings": APPLICATION_READERS,
    "lending_product": PUBLIC,
    "lending_products": PUBLIC,
    "lending_quote": PUBLIC,
    "lending_reasons": _DECISION,
    "lending_rows": LOAN_READERS,
    "lending_state": LOAN_READERS,
    "lending_topUp": APPLICATION_READERS,
    "lending_total": Access(is_public=True, small_groups=small_groups.hide_in_lending),
    "members_byAccount": _MEMBER_ACCOUNT,
    "members_certificate": _MEMBERSHIP,
    "members_dormancy": _MEMBER_ACCOUNT,
    "members_dormancyRule": PUBLIC,
    "members_eligibleAt": PUBLIC,
    "members_hearing": _ANY_MEMBER_RECORD,
    "members_member": Access(
        owner=owners.MEMBER, offices=STAFF, auditor=engagements.MEMBERSHIP, if_books_public=True
    ),
    "members_members": _ANY_MEMBER_RECORD,
    "members_obligations": _MEMBERSHIP,
    "members_offices": Access(
        owner=owners.account_in("holder"),
        offices=STAFF,
        auditor=engagements.VOTES_OF_HOLDER,
        if_books_public=True,
    ),
    "members_role": PUBLIC,
    "members_roleDelay": PUBLIC,
    "members_rules": PUBLIC,
    "members_standingAt": _MEMBERSHIP,
    "multisig_open": _SIGNERS,
    "multisig_pending": Access(owner=owners.PENDING_PROGRAM, if_books_public=True),
    "multisig_program": Access(owner=owners.PENDING_PROGRAM, if_books_public=True),
    "multisig_rules": _SIGNERS,
    "multisig_settings": _SIGNERS,
    "opening_newest": MANAGEMENT,
    "opening_state": PUBLIC,
    "privacy_status": PUBLIC,
    "recovery_guardian": _RECOVERY,
    "recovery_recovery": _RECOVERY,
    "registry_convictions": PUBLIC,
    "registry_modules": PUBLIC,
    "registry_parameters": PUBLIC,
    "registry_paused": PUBLIC,
    "registry_pending": PUBLIC,
    "registry_ready": PUBLIC,
    "registry_takenOver": PUBLIC,
    "registry_upgrades": PUBLIC,
    "registry_versions": PUBLIC,
    "savings_account": Access(
        owner=owners.SAVINGS, offices=STAFF, auditor=engagements.SAVINGS_ACCOUNT, if_books_public=True
    ),
    "savings_accounts": _HOLDINGS,
    "savings_liquidity": Access(is_public=True, small_groups=small_groups.hide_in_liquidity),
    "savings_product": PUBLIC,
    "savings_products": PUBLIC,
    "savings_rates": PUBLIC,
    "savings_total": Access(is_public=True, small_groups=small_groups.hide_in_savings),
    "sched_byOwner": Access(owner=owners.account_in("owner"), offices=READ_ALL, if_books_public=True),
    "sched_due": MANAGEMENT,
    "sched_history": _ANY_MEMBER_RECORD,
    "sched_job": Access(owner=owners.JOB, offices=READ_ALL, if_books_public=True),
    "sched_program": Access(owner=owners.JOB, offices=READ_ALL, if_books_public=True),
    "security_case": _DECISION,
    "security_collateral": _DECISION,
    "security_cover": LOAN_READERS,
    "security_given": _MEMBER_LOANS,
    "security_guarantees": LOAN_READERS,
    "security_limits": PUBLIC,
    "settlement_held": Access(owner=owners.ESTATE, if_books_public=True),
    "settlement_nomination": Access(owner=owners.ESTATE, if_books_public=True),
    "settlement_plan": Access(owner=owners.ESTATE, offices=COUNTER, if_books_public=True),
    "shares_class": PUBLIC,
    "shares_classes": PUBLIC,
    "shares_exitPlan": _MEMBERSHIP,
    "shares_holdings": _HOLDINGS,
    "shares_pendingTransfers": OVERSIGHT,
    "shares_pledges": _MEMBERSHIP,
    "shares_position": _ANY_MEMBER_RECORD,
    "shares_price": PUBLIC,
    "shares_requests": _HOLDINGS,
    "shares_transfers": _MEMBERSHIP,
    "shares_year": PUBLIC,
    "surplus_claims": SURPLUS_READERS,
    "surplus_confirmations": PUBLIC,
    "surplus_declaration": PUBLIC,
    "surplus_destination": Access(owner=owners.MEMBER, offices=ACCOUNTING, if_books_public=True),
    "surplus_measures": PUBLIC,
    "surplus_noted": _JOURNAL,
    "surplus_paidParts": PUBLIC,
    "surplus_plan": PUBLIC,
    "surplus_plans": PUBLIC,
    "surplus_points": Access(owner=owners.MEMBER, offices=ACCOUNTING, if_books_public=True),
    "surplus_rules": PUBLIC,
    "treasury_accountNames": PUBLIC,
    "treasury_actuals": PUBLIC,
    "treasury_booking": _TREASURY_RECORD,
    "treasury_bookings": _TREASURY_LISTS,
    "treasury_budget": PUBLIC,
    "treasury_cashFlow": PUBLIC,
    "treasury_closedYear": PUBLIC,
    "treasury_fund": PUBLIC,
    "treasury_funds": PUBLIC,
    "treasury_line": PUBLIC,
    "treasury_payment": Access(
        owner=owners.PAYMENT,
        offices=ACCOUNTING,
        log=Log.NEVER,
        auditor=engagements.BOOKS,
        if_books_public=True,
    ),
    "treasury_report": Access(is_public=True, small_groups=small_groups.hide_in_report),
    "treasury_stream": _TREASURY_RECORD,
    "treasury_streams": Access(owner=owners.account_in("payee"), offices=ACCOUNTING, if_books_public=True),
    "treasury_tiers": PUBLIC,
    "treasury_voucherDay": _TREASURY_LISTS,
    "treasury_waiting": _TREASURY_LISTS,
    "treasury_year": Access(is_public=True, small_groups=small_groups.hide_in_report),
    "treasury_years": PUBLIC,
    "voting_ballot": _BALLOT,
    "voting_byState": PUBLIC,
    "voting_calendar": PUBLIC,
    "voting_candidates": PUBLIC,
    "voting_count": PUBLIC,
    "voting_delegate": _BALLOT,
    "voting_delegators": Access(owner=owners.MEMBER, if_books_public=True),
    "voting_election": PUBLIC,
    "voting_hearing": PUBLIC,
    "voting_leaving": WHOLE_LEDGER,
    "voting_leftOut": PUBLIC,
    "voting_mayVote": _BALLOT,
    "voting_objections": WHOLE_LEDGER,
    "voting_policies": PUBLIC,
    "voting_policy": PUBLIC,
    "voting_poll": PUBLIC,
    "voting_program": PUBLIC,
    "voting_proposal": PUBLIC,
    "voting_ranking": PUBLIC,
    "voting_secrecy": PUBLIC,
    "voting_secretBallots": PUBLIC,
    "voting_tally": PUBLIC,
    "voting_token": PUBLIC,
    "voting_unsigned": PUBLIC,
}


def get_query_access(contract: Contract, query: Query) -> Access:
    """Return who may ask a query. The queries of a plugin that declares no readers need the token.

    Raises:
        KeyError: a query of a built-in contract has no row in `QUERIES`.
    """
    name = f"{contract.name}_{camel(query.name)}"
    if name in QUERIES or any(contract is one for one in (*FIRST_VERSIONS, *LATER_VERSIONS)):
        return QUERIES[name]
    module = list_newest().get(contract.name)  # A plugin may have taken the place of a shipped module.
    declared = [one for one in module.queries if one.name == query.name] if module else []
    return get_module_access(declared[0]) if declared else WHOLE_LEDGER


def get_module_access(query: Query) -> Access:
    """Return the access that follows from the readers that a module's query declares."""
    reads = query.reads if isinstance(query, ModuleQuery) else v2.TRUSTED
    if reads == v2.PUBLIC:
        return PUBLIC
    if reads == v2.MEMBERS:
        return Access(audience=audiences.MEMBERS, if_books_public=True)
    return (
        Access(owner=owners.account_in(reads.argument), if_books_public=True)
        if reads.argument
        else WHOLE_LEDGER
    )
