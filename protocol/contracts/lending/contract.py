"""The contract lending: its tables, methods, queries, events and errors."""

import dataclasses
from typing import Final

from protocol.contracts import deferrals
from protocol.contracts.ledger.liens import CLAIM_ALLOWANCES, CREDITED, LIENS, LienError
from protocol.contracts.lending import (
    applications,
    autopay,
    cancellation,
    checkpoints,
    claim_release,
    clearing,
    collection,
    courses,
    cover,
    daily_job,
    debtors_job,
    debts,
    decisions,
    deductions,
    events,
    guarantee_calls,
    outage_waiver,
    outages,
    overrides,
    own_savings,
    payments,
    products,
    queries,
    recoveries,
    repayments,
    rescheduling,
    set_off,
    take_over,
    taken_holdings,
    write_off,
    year_end,
    year_positions,
)
from protocol.contracts.lending.early_payments import INTENTS
from protocol.contracts.lending.errors import (
    CancellationError,
    ClearingError,
    DecisionError,
    LendingError,
    OutageError,
    PrivacyError,
    RepaymentError,
    TopUpError,
)
from protocol.contracts.lending.overpayments import OVERPAYMENTS
from protocol.contracts.lending.pay_days import PAY_DAYS
from protocol.contracts.lending.product_options import OPTIONS, WITHOUT_SET_OFF
from protocol.contracts.lending.product_records import PRODUCTS
from protocol.contracts.lending.records import (
    APPROVALS,
    ARCHIVE,
    CLAIMS,
    COUNTER,
    DECISIONS,
    EVENTS,
    ID,
    INSTALMENTS,
    LENT,
    LOANS,
    ORIGINS,
    PLANS,
    SEQUELS,
    STATES,
    TOTALS,
    Instalment,
    Total,
)
from protocol.contracts.lending.rest_days import DEADLINES
from protocol.contracts.loan_debts import DEBTS, RECOURSE
from protocol.contracts.security.replaced_loans import TOP_UPS
from protocol.vm.contract import Change, Contract, Invariant
from protocol.vm.events import event_types


def _are_rows_within(changes: list[Change[Instalment]]) -> bool:
    rows = [row for _, _, row in changes if row is not None]
    return all(row.principal_owed >= 0 and row.interest_owed >= 0 for row in rows)


def _are_totals_sums(changes: list[Change[Total]]) -> bool:
    for _, _, total in changes:
        assert total is not None, "sums are never deleted"
        if sum(total.class_principal) != total.principal:
            return False
    return True


CONTRACT: Final = Contract(
    ID,
    "lending",
    layer=3,
    version=1,
    doc="Loans: products, decisions, schedules, repayments, what is late and what is set aside for it.",
    tables=(
        PRODUCTS,
        LOANS,
        STATES,
        INSTALMENTS,
        ORIGINS,
        ARCHIVE,
        EVENTS,
        TOTALS,
        COUNTER,
        DECISIONS,
        APPROVALS,
        CLAIMS,
        PLANS,
        LENT,
    ),
    methods=(
        products.create_product,
        products.close_product,
        applications.apply,
        decisions.decide,
        decisions.approve,
        decisions.reject,
        applications.withdraw,
        applications.accept,
        repayments.repay,
        repayments.pay_due,
        repayments.refund,
        repayments.waive,
        repayments.reverse,
        collection.recover,
        collection.collect,
        rescheduling.ask_plan,
        rescheduling.reschedule,
        collection.call_in,
        daily_job.run_day,
    ),
    queries=(
        queries.query_product,
        queries.query_products,
        queries.query_quote,
        queries.query_offer,
        queries.query_loan,
        queries.query_loans,
        queries.query_decision,
        queries.query_rows,
        queries.query_events,
        queries.query_state,
        queries.query_claim,
        queries.query_total,
    ),
    events=event_types(
        events.ProductMade,
        events.Asked,
        events.Decided,
        events.Disbursed,
        events.Repaid,
        events.GaveBack,
        events.Reversed,
        events.Forgave,
        events.FellDue,
        events.Noticed,
        events.Classed,
        events.Enforced,
        events.ChargedOff,
        events.CameBack,
        events.Rescheduled,
        events.PutOff,
        events.PaidBack,
        events.CalledIn,
    ),
    errors=LendingError.types(
        without=(
            LendingError.NO_CERTIFICATE,
            LendingError.VALUE_DAY,
        )
    ),
    invariants=(
        Invariant("lending.rows", INSTALMENTS, _are_rows_within, "No row is paid twice."),
        Invariant("lending.totals", TOTALS, _are_totals_sums, "Classes sum to the principal."),
    ),
)

VERSION_2: Final = dataclasses.replace(
    CONTRACT,
    version=2,
    oldest_pin=1,
    tables=(*CONTRACT.tables, courses.COURSES, SEQUELS),
    methods=(*CONTRACT.methods, repayments.backdate, take_over.take_over, courses.require_course),
    queries=(*CONTRACT.queries, courses.query_course),
    events=(*CONTRACT.events, events.Backdated.TYPE),
    errors=LendingError.types(),
)

VERSION_3: Final = dataclasses.replace(
    VERSION_2,
    version=3,
    tables=(
        *VERSION_2.tables,
        deferrals.LOAN.table,
        outages.LAST_RUNS,
        outages.OUTAGES,
        outages.HELD_PENALTIES,
        LIENS,
        own_savings.OWN_SAVINGS,
        CREDITED,
        debts.LIENS_GRANTED,
        DEBTS,
        debts.OLD_CLAIMS,
        overrides.REASONS,
        overrides.OVERRIDDEN,
        OPTIONS,
        INTENTS,
        DEADLINES,
        PAY_DAYS,
        TOP_UPS,
        OVERPAYMENTS,
    ),
    methods=(
        *VERSION_2.methods,
        outage_waiver.waive_outage,
        own_savings.pledge_savings,
        products.create_product_with_options,
        repayments.prepay,
        decisions.give_reason,
        write_off.write_off,
        rescheduling.grant_plan,
        applications.apply_for_top_up,
    ),
    queries=(
        *VERSION_2.queries,
        outage_waiver.query_outages,
        overrides.query_reasons,
        queries.query_options,
        queries.query_top_up,
        own_savings.query_own_savings,
    ),
    events=(
        *VERSION_2.events,
        own_savings.SavingsLocked.TYPE,
        *event_types(events.PaidByOutsider, events.OutageEnded, events.OutageWaived),
        *event_types(events.ReasonGiven, events.SetOff, events.ToppedUp),
    ),
    errors=(
        *VERSION_2.errors,
        *PrivacyError.types(),
        *OutageError.types(),
        *RepaymentError.types(),
        *TopUpError.types(),
        *LienError.types(),
        *DecisionError.types(),
    ),
)

VERSION_4: Final = dataclasses.replace(
    VERSION_3,
    version=4,
    methods=(
        *VERSION_3.methods,
        products.create_product_with_set_off,
        take_over.take_over_lien,
        autopay.start_autopay,
        autopay.cancel_autopay,
        debtors_job.collect_debts,
        cancellation.cancel_disbursement,
        claim_release.release_claim,
    ),
    queries=(
        *VERSION_3.queries,
        queries.query_set_off,
    ),
    events=(
        *VERSION_3.events,
        *event_types(autopay.AutopayStarted, autopay.AutopayCancelled),
        *event_types(cancellation.DisbursementCancelled, claim_release.ClaimReleased),
    ),
    errors=(
        *VERSION_3.errors,
        *CancellationError.types(),
        *ClearingError.types(),
    ),
    tables=(
        *VERSION_3.tables,
        RECOURSE,
        CLAIM_ALLOWANCES,
        WITHOUT_SET_OFF,
        autopay.AUTOPAY,
        debtors_job.DEBTORS_JOB,
        debts.KEPT_RECOURSE,
        set_off.LAST_SET_OFFS,
        debts.REVIEW,
        cancellation.CANCELLATIONS,
        claim_release.CLAIM_RELEASES,
        payments.PAYMENTS,
        clearing.UNCLEARED_PAYMENTS,
        clearing.UNCLEARED_DEPOSITS,
        checkpoints.CHECKPOINTS,
        checkpoints.CHECKPOINT_ROWS,
        year_end.YEAR_TOTALS,
        year_positions.YEAR_POSITIONS,
        year_end.RETURNED_INTEREST,
        year_end.LOADINGS,
        cover.ENDED_LOANS,
        cover.KEPT_GUARANTEES,
        cover.MISSING_COVER,
        recoveries.OWN_RECOVERIES,
        deductions.DEDUCTIONS,
        guarantee_calls.GUARANTEE_CALLS,
        taken_holdings.TAKEN_HOLDINGS,
    ),
)
