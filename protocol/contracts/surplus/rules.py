"""The rules in which the versions of `surplus` differ."""

from protocol.contracts.rule_sets import RuleSet, since


class SurplusRules(RuleSet, contract=24):
    """The rules of one version of `surplus`. In the newest version, all are true."""

    private_claims = since(
        2, "Only the member, a treasurer or a director can forfeit surplus that was not collected in time."
    )
