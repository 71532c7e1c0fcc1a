"""The rules in which the versions of `security` differ."""

from protocol.contracts.rule_sets import RuleSet, since


class SecurityRules(RuleSet, contract=33):
    """The rules of one version of `security`. In the newest version, all are true."""

    replaced_keep_claims = since(
        2, "A guarantor who is replaced keeps the right to recover what they have paid."
    )
    rounds_once = since(2, "The value of collateral is rounded once, not at each change.")
    skips_empty_locks = since(
        2,
        "A guarantee that holds nothing can end after its savings account has been closed.",
        for_members=False,
    )
    imports = since(2, "Guarantees and collateral can be imported with their loans.", for_members=False)

    private_borrowers = since(
        3, "A refused call on another member's loan no longer shows who the borrower is."
    )
    hides_payoffs = since(
        3, "A refusal does not show whether a payment has paid another member's loan off.", for_members=False
    )
    top_up_guarantees = since(
        3, "A guarantor of a top-up can promise the savings that the replaced loan locks."
    )
    guarantee_requests = since(
        3,
        "An applicant can ask you for a guarantee. You see the loan's amount and term, and accept or "
        "decline.",
        "You can be asked at most three times for one loan.",
        method="request_guarantee",
    )
