"""The rules in which the versions of `controls` differ.

They stand below all contracts, because any method may declare its own row of the control table. On a chain
without `controls`, all of them are false.
"""

from protocol.contracts.rule_sets import RuleSet, since


class ControlsRules(RuleSet, contract=52):
    """The rules of one version of `controls`. In the newest version, all are true."""

    # --- who signs what

    imprest_limits = since(
        2,
        "Each limit on officers is one sum for the whole co-op. It begins again only when three officers, "
        "one of them elected, have reviewed it.",
        "Five amounts set these limits. The board can lower them, and a budget vote can raise them.",
        "Two officers record what the bank has paid, whatever the amount. Only the board's decisions wait.",
        "The manager and the treasurers can be the second officer in any duty, and the manager can suspend "
        "staff. The manager has no vote on the board.",
        "A manager may not be a teller, custodian or bookkeeper, and a registrar may not serve at the "
        "counter.",
    )
    one_queue = since(
        2,
        "Payments and journal entries are approved like any other request. The officer who asks for one "
        "gives its first signature, and directors can sign too.",
    )
    declining = since(
        2, "An officer who could approve a request can decline it with a reason.", method="decline"
    )
    staff_memberships = since(
        2,
        "The staff account and the member's account of one employee count as one person.",
        method="link_membership",
    )

    # --- money at the bank

    bank_duties = since(
        2,
        "Two officers can credit money from the bank up to the review limit, and beyond it three must sign. "
        "Writing off a difference or an item in transit counts as a payment.",
        "The appointment of a connector, and a change of its limits, wait two days.",
    )
    signed_payers = since(
        2,
        "A transfer without a reference is matched by its payer only up to the counter limit, and only if "
        "two officers have signed the member's contact details under these rules.",
    )

    # --- members' records, deposits and freezes

    checked_records = since(
        2,
        "Any change of your record or contact details, and a repeated check of your identity, takes two "
        "officers.",
    )
    checked_deposits = since(
        2,
        "A cash deposit for somebody who is neither a member nor a verified applicant takes two officers.",
        "The manager, a treasurer or a director can give the second count of a deposit.",
        "They can also ask a teller to take over the cash of another till.",
    )
    reversal_holds = since(2, "While the reversal of a deposit waits for approval, its amount is held.")
    reported_shortages = since(
        2, "A shortage that a teller has reported stays on record until two officers have counted the till."
    )
    counted_excesses = since(
        2,
        "Without the board, a teller's shortage is cleared against suspense only up to the counted excesses.",
    )
    counted_freezes = since(
        2,
        "Freezing the accounts of more than a few members takes the board, which can also lift an officer's "
        "freeze.",
    )

    # --- counter transactions

    counter_transactions = since(
        2,
        "With an activation letter and one teller, a member moves money among their own accounts, applies "
        "for a loan, and withdraws or pays within the counter limit. Anything else needs a witness, and "
        "voting needs a scrutineer.",
        "An activation letter never signs for an officer's work, or for a member who is reported dead.",
        "One teller can stop a lost activation letter at once, and two officers can restore it.",
    )

    # --- officers' keys

    confirmed_keys = since(
        2,
        "An office belongs to confirmed keys. Officers keep their present keys, and two other officers "
        "approve any change. Whoever gets other keys in another way is suspended from duty until they go "
        "back, or until the board or the members confirm the new ones.",
        "A candidate needs a key of their own, and taking office ends the activation letter.",
        "A single founder can decide for the board with their own keys.",
    )

    # --- two operators

    two_operators = since(
        2,
        "The board can require that officers who sign together use the pages of two different operators. "
        "Only the members can end that rule, unless an operator is lost.",
    )
    recorded_domain = since(
        2,
        "The board records the co-op's domain and gateways, so that the web apps keep working when one "
        "gateway stops.",
        method="set_domain",
    )

    TRANSITIONS = (
        (2, "Pending requests keep their signatures. Tellers keep their limits, and all sums begin at zero."),
    )
