"""The rules in which the versions of `recovery` differ."""

from protocol.contracts.rule_sets import RuleSet, since


class RecoveryRules(RuleSet, contract=25):
    """The rules of one version of `recovery`. In the newest version, all are true."""

    outlasts_lost_letters = since(
        2,
        "The first use of an activation letter no longer cancels its replacement, and whoever finds a lost "
        "letter cannot cancel the replacement without a teller.",
    )
