"""The rules in which the versions of `opening` differ."""

from protocol.contracts.rule_sets import RuleSet, since


class OpeningRules(RuleSet, contract=49):
    """The rules of one version of `opening`. In the newest version, all are true."""

    enforces_limits = since(
        2,
        "An import can never bring in more than the totals that were approved, and credits only the members "
        "that it imports.",
        "An import gives only the offices that its decision names.",
    )
    expires_by_own_job = since(
        2,
        "Only an import's own job lets it expire. Any other job needs the authority to stop it.",
        for_members=False,
    )
