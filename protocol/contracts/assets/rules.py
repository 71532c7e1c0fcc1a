"""The rules in which the versions of `assets` differ."""

from protocol.contracts.rule_sets import RuleSet, since


class AssetsRules(RuleSet, contract=16):
    """The rules of one version of `assets`. In the newest version, all are true."""

    imports = since(
        2, "Cash and current account balances can be imported from existing records.", method="take_over_cash"
    )

    payment_lists = since(
        3,
        "One signature pays a list of up to 1,024 accounts.",
        "A list is paid only once under its reference.",
        method="pay_list",
    )
    receipts = since(
        3,
        "Each cash deposit gets the next receipt number of its till.",
        "Cash that waits for a second count stays in the books until it is confirmed or refunded.",
    )
    till_counts = since(
        3, "Tills are counted by two officers, and a teller owes what is missing.", method="count_cash"
    )
    cancellable_withdrawals = since(
        3, "You can cancel a request for cash until it is paid.", method="cancel_cash"
    )
    books_by_day = since(
        3, "A bank statement is compared with the books of its day, so a correct one never stops deposits."
    )
    hand_overs = since(3, "Tills can hand cash to each other.", method="hand_over", for_members=False)
    withdrawal_charges = since(
        3,
        "The co-op can decide a charge on cash withdrawals.",
        method="cash_out_with_charges",
        for_members=False,
    )
    deposits_repay_claims = since(
        3,
        "A deposit first repays what the member owes for a reversed one, and its slip number ignores case.",
        method="cash_in",
        for_members=False,
    )
