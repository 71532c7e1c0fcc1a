"""The rules in which the versions of `bank` differ."""

from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.rule_sets import RuleSet, since
from protocol.vm.context import Context
from protocol.vm.view import View


class BankRules(RuleSet, contract=37):
    """The rules of one version of `bank`. In the newest version, all are true."""

    own_rows_wait = since(
        2,
        "If an officer's own rows in a statement, a payroll schedule or a batch of pay-outs exceed the "
        "counter limit, they wait for other officers, and the rest runs.",
    )
    pay_days = since(
        2,
        "A deduction list asks for the instalments that fall due before the next pay day, and leaves out "
        "what the employer has already deducted.",
        "A payroll deduction pays a loan as of the pay day, even if the employer is late.",
    )
    lines_clear_transit = since(2, "Only a line of a statement clears an item in transit.")
    finished_batches = since(
        2, "An item can be reopened only when its statement is no longer being posted.", for_members=False
    )
    entry_corrections = since(
        2, "Two officers can withdraw a posted entry, or move it to another day.", method="withdraw_entry"
    )
    complete_days = since(
        2, "A day counts as reconciled only if it had ended when its statement was filed.", for_members=False
    )
    identified_payroll = since(
        2,
        "A reconciliation does not count as unidentified what an employer has paid for an accepted schedule.",
        for_members=False,
    )
    officers_reconcile = since(
        2,
        "A connector can post up to the review limit until two officers reconcile its account. Two officers "
        "also confirm the balance of a token account.",
    )
    payout_debits = since(
        2,
        "A pay-out cannot be declared failed while an unexplained debit has its amount.",
        "A connector settles its own pay-out against the unexplained debit that has its receipt.",
    )
    identified_payees = since(
        2,
        "Pay-outs go only to present and former members, verified applicants, and payees whom two officers "
        "have approved.",
    )
    reading_options = since(
        2,
        "Two officers can store how the statements of an account are read.",
        method="set_reading_options",
        for_members=False,
    )
    large_schedules = since(2, "A payroll schedule can have up to 100,000 rows.", for_members=False)
    bulk_payouts = since(
        2,
        "Thousands of pay-outs can be approved together and sent in one file.",
        method="make_bulk_payout_batch",
        for_members=False,
    )

    TRANSITIONS = ((2, "These rules apply once version 2 of the contract controls is in force too."),)


def get_rules(ctx: Context) -> BankRules:
    """Return the rules of the running block. The newer ones depend on the limits of `controls`."""
    return BankRules.of(ctx) if ControlsRules.of(ctx).bank_duties else BankRules.at(1)


def counts_from_pay_day(ctx: Context) -> bool:
    """Return whether the rule `pay_days` applies. It needs loans that know of unpaid deductions."""
    return get_rules(ctx).pay_days and LendingRules.of(ctx).payroll_deductions


def get_rules_after(view: View) -> BankRules:
    """Return the rules of the block after a state."""
    return BankRules.after(view) if ControlsRules.after(view).bank_duties else BankRules.at(1)
