"""The rules in which the versions of `teller` differ."""

from protocol.contracts.rule_sets import RuleSet, since


class TellerRules(RuleSet, contract=34):
    """The rules of one version of `teller`. In the newest version, all are true."""

    whole_reversals = since(2, "Every counter receipt can be reversed, with all that it paid for.")
    numbered_debits = since(
        2,
        "Withdrawals and transfers at the counter get the next receipt number of the till.",
        method="issue_receipt",
    )
    paper_receipts = since(
        2,
        "Two officers can enter a paper receipt of the last 31 days, which then counts from the day of its "
        "slip. A withdrawal needs only your signature on that slip, and counts as a payment in their limits.",
        method="enter_paper_deposit",
    )
    claims_are_debts = since(
        2,
        "What a member owes for a reversed payment is taken from savings after 30 days, and gets a loss "
        "allowance. This also needs version 4 of lending.",
    )
