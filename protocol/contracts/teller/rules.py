"""The rules in which the versions of `teller` differ."""

from protocol.contracts.rule_sets import RuleSet, since


class TellerRules(RuleSet, contract=34):
    """The rules of one version of `teller`. In the newest version, all are true."""

    whole_reversals = since(2, "Every counter receipt can be reversed, with all that it paid for.")
