"""The table from office to methods: what officers read beyond their own rows, and what of it is logged.

`office_reads.py` applies it. What an auditor reads by an engagement is in `engagements.py`.

*Source*: docs/concepts/privacy.md.
"""

from enum import Enum
from typing import Final, NamedTuple

from node.gateway.offices import (
    ANY_OFFICE,
    AUDITOR,
    BOARD,
    BOOKKEEPER,
    CASHIER,
    COMMITTEE,
    COMPLIANCE,
    CUSTODIAN,
    DESK,
    LOAN_OFFICER,
    MANAGER,
    REGISTRAR,
    SUPERVISORS,
    TREASURER,
)

READ_ALL: Final = (BOARD, MANAGER, SUPERVISORS)
COUNTER: Final = (CASHIER, DESK, REGISTRAR, *READ_ALL)
TILLS: Final = (CASHIER, CUSTODIAN, TREASURER, *READ_ALL)
LENDING: Final = (LOAN_OFFICER, COMMITTEE, *READ_ALL)
ACCOUNTING: Final = (TREASURER, *READ_ALL)
BANKING: Final = (BOOKKEEPER, *ACCOUNTING)
STAFF: Final = (CASHIER, DESK, REGISTRAR, LOAN_OFFICER, COMMITTEE, TREASURER, COMPLIANCE, *READ_ALL)
"""Who opens the file of one member at a time."""


class Log(Enum):
    """When a call goes into the access log. The entry names the members whom its params name."""

    NEVER = "never"
    """It shows no member's file, or calls `office_reads.log_reading` itself."""
    VIEW = "view"
    """Unless the officer has just made the same call: an open screen repeats its calls after each block."""
    ALWAYS = "always"
    """A search or an export."""


class Row(NamedTuple):
    """Offices and the methods that they may call.

    Args:
        methods: names, separated by white space.
        shows_books: they show nothing but the ledger, so everybody may call them where the books are public.
    """

    offices: tuple[str, ...]
    methods: str
    log: Log = Log.VIEW
    shows_books: bool = False

    @property
    def is_sensitive(self) -> bool:
        """Return whether the methods show a member's file, or anything that is not in the ledger."""
        return self.log is not Log.NEVER or not self.shows_books


TABLE: Final = (
    # The frame of the back office
    Row((ANY_OFFICE,), "staff_getPeople", Log.NEVER),
    Row((ANY_OFFICE,), "staff_exportList", Log.NEVER),  # it logs the members in the list itself
    # Members and Till
    Row(STAFF, "member_getPeriod staff_getMember"),
    Row((REGISTRAR,), "staff_exportMember", Log.ALWAYS),
    Row((TREASURER, *COUNTER), "staff_getDepositReceipt staff_getReceiptAt"),
    Row(COUNTER, "settlement_plan", shows_books=True),
    Row(TILLS, "staff_getCounter staff_listTillEntries", Log.NEVER),
    # Loans and Approvals
    Row(LENDING, "staff_getLoan staff_previewSchedule"),
    Row(LENDING, "staff_listApplications staff_listArrears"),
    Row((ANY_OFFICE,), "staff_countApprovals staff_getApproval staff_listApprovals", Log.NEVER),
    # Accounting, Dashboard, Reports, Audit and System
    Row(ACCOUNTING, "staff_getChecklists staff_getDashboard staff_getVouchers staff_listEntries", Log.NEVER),
    Row(ACCOUNTING, "staff_exportReport staff_getExposures staff_getReport staff_previewPlan"),
    Row((CUSTODIAN, *ACCOUNTING), "staff_listBankAccounts", Log.NEVER),
    Row((TREASURER,), "staff_checkBatch"),
    Row(ACCOUNTING, "bank_listConnectors", Log.NEVER, shows_books=True),
    Row((ANY_OFFICE,), "staff_listFindings", Log.NEVER),
    Row((SUPERVISORS,), "staff_drawSample staff_listAccess staff_listOverrides"),
    Row(READ_ALL, "staff_getSystem", Log.NEVER),
    # Bank
    Row(BANKING, "bank_getPart bank_listAccounts bank_listOpenItems bank_putFile", Log.NEVER),
    Row(BANKING, "bank_checkStatement bank_item bank_previewAssignment bank_previewStatement"),
    Row(BANKING, "bank_memberItems", shows_books=True),
    Row(BANKING, "bank_entries bank_entry bank_entryItems bank_openItems", shows_books=True),
    Row(BANKING, "bank_batch bank_books bank_days", Log.NEVER, shows_books=True),
    Row((BOOKKEEPER, *STAFF), "bank_getReferences", shows_books=True),
    # Pay-outs
    Row((DESK, *BANKING), "payout_list"),
    Row((DESK,), "payout_putDestination"),
    Row(BANKING, "payout_getWork"),
    Row((BOOKKEEPER, TREASURER), "payout_writeFile", Log.ALWAYS),
    Row(BANKING, "bank_destinations bank_payouts", shows_books=True),
    Row(BANKING, "bank_payout bank_payoutBatch", Log.NEVER, shows_books=True),
    # Payroll
    Row(BANKING, "payroll_getPart payroll_getStatus", Log.NEVER),
    Row(BANKING, "payroll_exportList payroll_previewSchedule", Log.NEVER),  # each logs the members it names
    Row(BANKING, "bank_deductionList bank_schedule", Log.NEVER, shows_books=True),
    Row((BOOKKEEPER, *STAFF), "bank_mandate", shows_books=True),
    # Governance, Products and staff, and All actions
    Row((ANY_OFFICE,), "gov_rehearse staff_listRoles", Log.NEVER),
    Row(READ_ALL, "staff_listOffices terms_getForm terms_prepare", Log.NEVER),
    # The member directory
    Row((BOOKKEEPER, *STAFF), "directory_search", Log.ALWAYS),
    Row(STAFF, "directory_getDocument directory_getRecord directory_listDocuments"),
    Row(STAFF, "directory_file", shows_books=True),
    Row((REGISTRAR, TREASURER, BOARD), "directory_getOwnEntry"),
    Row((REGISTRAR,), "directory_computeTags directory_putPepper directory_putRecord directory_putRecords"),
    Row((REGISTRAR,), "directory_listScans directory_putRegister"),
    Row(
        (ANY_OFFICE,),
        "directory_getNames directory_getStatus directory_putAttachment directory_putNote",
        Log.NEVER,
    ),
    # The ledger
    Row(
        STAFF,
        """assets_balance assets_balances assets_statement audit_export charges_owed lending_claim
        lending_loan lending_loans lending_rows lending_state loan_get loan_getSchedule loan_list
        loan_listClosed member_getActivity member_getStatement members_byAccount members_certificate
        members_dormancy members_member members_obligations members_offices members_standingAt
        savings_account savings_accounts savings_export savings_get savings_getStatement security_cover
        security_given security_guarantees shares_exitPlan shares_holdings shares_pledges shares_requests
        shares_transfers""",
        shows_books=True,
    ),
    Row(
        LENDING,
        """credit_dispute credit_explain credit_offer credit_score lending_decision lending_events
        lending_offer lending_ownSavings lending_reasons lending_topUp loan_getAppraisal loan_quote
        member_getCredit security_case security_collateral""",
        shows_books=True,
    ),
    Row(
        ACCOUNTING,
        """assets_escrow audit_explain ledger_account ledger_accounts ledger_hold ledger_statement
        surplus_claims surplus_destination surplus_getPart surplus_getRecord surplus_getStatement
        surplus_noted surplus_points treasury_streams""",
        shows_books=True,
    ),
    Row((LOAN_OFFICER, COMMITTEE, *ACCOUNTING), "savings_listArrears", shows_books=True),
    Row(
        READ_ALL,
        """assets_freeze audit_listHoldings auth_roles docs_byOwner docs_document members_hearing
        members_members recovery_guardian recovery_recovery sched_byOwner sched_history sched_job
        sched_program shares_position""",
        shows_books=True,
    ),
    Row((ANY_OFFICE,), "desk_findMember teller_getCustomer", shows_books=True),  # each decides who may ask
    Row(TILLS, "assets_cashier", Log.NEVER, shows_books=True),
    Row(ACCOUNTING, "treasury_booking treasury_payment treasury_stream", Log.NEVER, shows_books=True),
    Row(READ_ALL, "net_getPeers opening_newest sched_due watch_get", Log.NEVER, shows_books=True),
    Row((AUDITOR, *ACCOUNTING), "assets_custodians", Log.NEVER, shows_books=True),
    Row(
        (AUDITOR, *READ_ALL),
        """controls_mark controls_requests controls_requestsAbout controls_voucher sched_listStalled
        shares_pendingTransfers""",
        Log.NEVER,
        shows_books=True,
    ),
    # It shows the accounts of the officers whom they supervise.
    Row((SUPERVISORS,), "controls_listExceptions", Log.NEVER, shows_books=True),
    Row((ANY_OFFICE,), "docs_find", Log.NEVER, shows_books=True),
)

BY_METHOD: Final = {method: row for row in TABLE for method in row.methods.split()}
assert len(BY_METHOD) == sum(len(row.methods.split()) for row in TABLE), "a method is in two rows"
