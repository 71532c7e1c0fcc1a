"""The rules in which the versions of `multisig` differ."""

from protocol.contracts.rule_sets import RuleSet, since


class MultisigRules(RuleSet, contract=21):
    """The rules of one version of `multisig`. In the newest version, all are true."""

    signers_count_once = since(
        2, "Each approver counts once, even one whom a key policy names both personally and by role."
    )
    cumulative_limits = since(
        2, "The amount of an approval rule limits the total of 30 days, not each payment."
    )
