"""What dishonest officers can take by each method, and the groups that the table of losses names.

A test requires every method that one or two officers can pass to be in `RISKS` or in `GIVES_NOTHING`, and
every role to be in `GROUPS`. Who may call a method, and up to which limit, is read from its declaration.
"""

from itertools import product
from typing import Final, Literal, NamedTuple, TypeAlias

from node.wallet.activation import DESK
from protocol.contracts.acts import DutyKind
from protocol.contracts.assets.records import AUDITOR
from protocol.contracts.auth import REGISTRAR
from protocol.contracts.controls.roles import (
    BOOKKEEPER,
    CASHIER,
    CUSTODIAN,
    LOAN_OFFICER,
    MANAGER,
    PREPARERS,
    SECOND_OFFICERS,
    SUPERVISORS,
)
from protocol.contracts.controls.table import COMMITTEE
from protocol.contracts.members.records import BOARD
from protocol.contracts.security.records import VALUER
from protocol.contracts.surplus.records import RECORDER
from protocol.contracts.treasury.records import TREASURER

ACT_BY_LETTER: Final = "activation letter"
"""The power of the role `desk`, which comes from members' key policies and not from a method."""
LEND_ALONE: Final = "loan with one approval"
"""The power of a committee whose product asks for a single approval."""
CONNECTOR: Final = "connector key"
"""It stands for a role here, although it is appointed for one linked account."""

RiskKind: TypeAlias = Literal[
    "payments",
    "till",
    "codes",
    "all_codes",
    "banking",
    "shortages",
    "bank_credits",
    "overrides",
    "loans",
    "admissions",
    "recoveries",
    "undone_deposits",
    "undone_repayments",
    "undone_transfers",
    "false_dates",
    "scores",
    "valuations",
    "identities",
    "payout_files",
    "own_rows",
    "page",
    "unknown",
    "everything",
]
GroupKind: TypeAlias = Literal[
    "approver",
    "other",
    "teller",
    "custodian",
    "connector",
    "registrar",
    "lender",
    "assessor",
    "books",
    "teller_custodian",
    "committee",
    "teller_witness",
    "registrar_second",
    "valuer_second",
    "directors",
    "other_pair",
    "operator",
    "board",
]
Person: TypeAlias = tuple[str, ...]
"""The roles of one officer."""


class Risk(NamedTuple):
    """A way to take value.

    Args:
        methods: whoever may call one of these can gain by it.
        duty: whose limits bound it, if any.
        seconds: who can be the second officer, besides directors and the checkers of the duty.
        is_former: it exists only without imprest limits.
        takes_colleague: only one of `seconds` can be the second officer, as in a committee.
    """

    kind: RiskKind
    methods: tuple[str, ...]
    duty: int | None = None
    takes_two: bool = False
    seconds: tuple[str, ...] = ()
    is_former: bool = False
    takes_colleague: bool = False


TELLER: Final[Person] = (CASHIER, DESK)
_WITNESSES: Final = (DESK, SUPERVISORS, *SECOND_OFFICERS)
_DEPOSITS: Final = ("assets.cash_in", "teller.deposit")
_BANK_CREDITS: Final = (
    "bank.import_statement",
    "bank.assign",
    "bank.reopen",
    "bank.withdraw_entry",
    "bank.move_entry",
    "bank.reconcile_token_account",
    "bank.accept_schedule",
    "bank.release_entry",
    "bank.fail_payout",
)
_DATED_CREDITS: Final = ("bank.import_statement", "bank.move_entry", "teller.enter_paper_deposit")

RISKS: Final = (
    Risk("till", _DEPOSITS),
    Risk("codes", (ACT_BY_LETTER,)),
    Risk("banking", ("assets.settle",), DutyKind.CASH_BANKED),
    Risk("shortages", _DEPOSITS, DutyKind.CASH_BANKED, takes_two=True, seconds=(CASHIER, TREASURER)),
    Risk("bank_credits", _BANK_CREDITS, DutyKind.BANK_CREDIT, takes_two=True, seconds=(TREASURER,)),
    Risk("bank_credits", ("bank.post_confirmed",), DutyKind.BANK_CREDIT),
    Risk("payments", ("treasury.approve",), DutyKind.PAYMENT, seconds=(BOOKKEEPER,)),
    Risk("payments", ("treasury.approve_booking",), DutyKind.JOURNAL_ENTRY, seconds=(BOOKKEEPER,)),
    Risk("payments", ("lending.waive", "charges.waive"), DutyKind.WAIVER, seconds=(LOAN_OFFICER,)),
    Risk("payments", ("teller.enter_paper_withdrawal", "teller.reverse"), DutyKind.PAYMENT, takes_two=True),
    Risk(
        "payments", ("lending.cancel_disbursement",), DutyKind.WAIVER, takes_two=True, seconds=(LOAN_OFFICER,)
    ),
    Risk("overrides", (LEND_ALONE,), DutyKind.LOAN_OVERRIDE),
    Risk(
        "overrides",
        ("lending.approve",),
        DutyKind.LOAN_OVERRIDE,
        takes_two=True,
        seconds=(COMMITTEE,),
        takes_colleague=True,
    ),
    Risk("loans", (LEND_ALONE,)),
    Risk("loans", ("lending.approve",), takes_two=True, seconds=(COMMITTEE,), takes_colleague=True),
    Risk("all_codes", (ACT_BY_LETTER,), takes_two=True, seconds=_WITNESSES),
    Risk("all_codes", (ACT_BY_LETTER,), is_former=True),
    Risk("admissions", ("members.attest_kyc", "members.admit"), DutyKind.ADMISSION),
    Risk("recoveries", ("recovery.attest", "recovery.confirm"), takes_two=True),
    Risk("undone_deposits", _DEPOSITS, takes_two=True, seconds=(CASHIER, *SECOND_OFFICERS)),
    Risk(
        "undone_repayments",
        ("lending.reverse",),
        takes_two=True,
        seconds=(LOAN_OFFICER, COMMITTEE, *SECOND_OFFICERS),
    ),
    Risk("undone_transfers", ("teller.issue_receipt",), takes_two=True, seconds=SECOND_OFFICERS),
    Risk("false_dates", _DATED_CREDITS, takes_two=True, seconds=SECOND_OFFICERS),
    Risk("false_dates", ("bank.post_confirmed",)),
    Risk(
        "false_dates",
        ("lending.backdate",),
        takes_two=True,
        seconds=(LOAN_OFFICER, COMMITTEE, *SECOND_OFFICERS),
    ),
    Risk("scores", ("credit.attest",)),
    Risk("valuations", ("security.value",), takes_two=True, seconds=(VALUER, *SECOND_OFFICERS)),
    Risk("identities", ("directory.set_record", "directory.set_contacts"), is_former=True),
    Risk("payout_files", ("bank.send_payout_batch",), is_former=True),
)

GIVES_NOTHING: Final = {
    "It only asks for, refuses or stops something.": (
        "assets.attest assets.freeze bank.revoke_connector controls.reject controls.stop lending.call_in "
        "lending.reject members.cancel_role members.decline members.report_death multisig.cancel "
        "shares.decline_transfer treasury.book treasury.reject treasury.reject_booking treasury.request "
        "treasury.book_dated treasury.stop_stream voting.veto members.suspend controls.stop_letter"
    ),
    "It keeps a record, and moves no money.": (
        "assets.confirm_attestation audit.answer audit.end audit.engage audit.raise audit.settle auth.open "
        "bank.approve_payee bank.set_reading_options controls.restore_letter "
        "bank.make_deduction_list credit.answer directory.add_record directory.detach directory.erase "
        "directory.propose_contacts directory.set_identity directory.set_pepper lending.give_reason "
        "members.apply members.certify members.reactivate sched.retry surplus.note voting.be_clerk"
    ),
    "It moves a till's cash, which the risks of taking deposits already count.": (
        "assets.confirm_cash assets.count_cash assets.draw assets.hand_over assets.refund_cash teller.confirm"
    ),
    "It pays what the owner of the money has asked for.": (
        "bank.approve_payout_batch bank.make_payout_batch bridge.settle settlement.settle_estate "
        "bank.make_bulk_payout_batch shares.approve_transfer"
    ),
    "It corrects an entry or a due date, and the money stays owed.": (
        "bank.close_schedule lending.grant_plan lending.reschedule"
    ),
}
"""The other methods that one or two officers can pass, by the reason why they add nothing to a loss."""


def _each(*roles: str) -> list[Person]:
    return [(role,) for role in roles]


def _teams(*places: list[Person]) -> list[tuple[Person, ...]]:
    return list(product(*places))


GROUPS: Final[dict[GroupKind, list[tuple[Person, ...]]]] = {
    "approver": _teams(_each(TREASURER, MANAGER, BOARD, LOAN_OFFICER)),
    "teller": _teams([TELLER]),
    "custodian": _teams(_each(CUSTODIAN)),
    "connector": _teams(_each(CONNECTOR)),
    "registrar": _teams(_each(REGISTRAR)),
    "lender": _teams(_each(COMMITTEE)),
    "assessor": _teams(_each("assessor")),
    "other": _teams(
        _each(BOOKKEEPER, SUPERVISORS, AUDITOR, VALUER, RECORDER, "compliance", "directory", "scheduler")
    ),
    "books": [*_teams(_each(*PREPARERS), _each(*SECOND_OFFICERS)), ((BOOKKEEPER,), (BOARD,))],
    "teller_custodian": _teams([TELLER], _each(CUSTODIAN)),
    "committee": _teams(_each(COMMITTEE), _each(COMMITTEE)),
    "teller_witness": _teams([TELLER], [TELLER, *_each(SUPERVISORS, *SECOND_OFFICERS, BOARD)]),
    "registrar_second": _teams(_each(REGISTRAR), _each(REGISTRAR, SUPERVISORS, *SECOND_OFFICERS, BOARD)),
    "valuer_second": _teams(_each(VALUER), _each(VALUER, *SECOND_OFFICERS, BOARD)),
    "directors": _teams(_each(BOARD), _each(BOARD)),
    "other_pair": _teams(_each(LOAN_OFFICER), _each(LOAN_OFFICER, *SECOND_OFFICERS, BOARD)),
}
"""The teams of one or two officers that each row stands for.

A row shows the amounts of the worst of them, and every loss without a figure that any of them can cause.
"""
