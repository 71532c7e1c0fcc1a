"""The rules in which the versions of `shares` differ."""

from protocol.contracts.rule_sets import RuleSet, since


class SharesRules(RuleSet, contract=23):
    """The rules of one version of `shares`. In the newest version, all are true."""

    cap_allows_one_share = since(
        2, "The annual cap always allows at least one share to be redeemed, unless it is 0 %."
    )
    rounds_once = since(2, "After a loss, a redemption is rounded once on the total, not for each share.")
    imports = since(2, "Shares can be imported from existing records.", method="take_over", for_members=False)

    defers_failures = since(
        3, "A redemption that cannot be processed is reported and tried again; those behind it go on."
    )
    transfers = since(
        3,
        "A member who is not in arrears can transfer shares to another member, if two directors approve.",
        method="request_transfer",
    )

    value_dates = since(4, "Shares count from the value date of their payment, even if it is posted later.")
    reversals = since(4, "The reversal of a payment cancels the shares that it bought.")

    waits_for_loans = since(4, "The shares of a member who leaves are not redeemed while a loan is running.")
    continues_at_once = since(
        4,
        "Each day, redemptions are paid as far as the cap and solvency allow, however many wait.",
        method="redeem_rest",
    )

    TRANSITIONS = ((2, "Both changes also apply to pending requests."),)
