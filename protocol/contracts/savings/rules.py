"""The rules in which the versions of `savings` differ."""

from protocol.contracts.rule_sets import RuleSet, since


class SavingsRules(RuleSet, contract=30):
    """The rules of one version of `savings`. In the newest version, all are true."""

    fixed_rates = since(
        2,
        "A term deposit keeps its rate until maturity, whether rates rise or fall.",
        "After maturity, it earns the product's current rate each day.",
    )
    year_end_accrual = since(
        2, "Interest up to a year's last midnight is an expense of that year.", for_members=False
    )
    keeps_closed_accounts = since(
        2, "The owner and the product of a closed account stay on record.", for_members=False
    )
    imports = since(
        2, "Savings can be imported from existing records.", method="take_over", for_members=False
    )

    member_deposits = since(
        3,
        "The co-op can offer member deposits, which are paid out only on leaving, after notice.",
        method="create_product",
    )
    estates_withdraw = since(
        3, "The executor of an estate, and an expelled member, can withdraw and close savings."
    )
    defers_interest = since(
        3, "An account whose interest cannot be credited is reported and tried again; the others go on."
    )
    defers_withdrawals = since(
        3, "A queued withdrawal that cannot be paid is reported and tried again.", for_members=False
    )
    continues_at_once = since(
        3, "Crediting interest continues in the next block, without waiting a second.", for_members=False
    )

    value_dates = since(
        4,
        "A deposit earns interest from its value date, even if it is posted later.",
        "A reversed deposit loses its interest, even if that has been credited.",
    )
    reserves_queue = since(
        4,
        "A withdrawal waits only if there is too little liquidity for it and for those who already wait.",
        "Each night, everybody in the withdrawal queue gets the same fraction, however many wait.",
        "A queued withdrawal must leave the minimum balance, or take everything.",
    )

    TRANSITIONS = ((2, "Existing deposits keep the rate that they have when this change takes effect."),)
