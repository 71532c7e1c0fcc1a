"""The rules in which the versions of `surplus` differ."""

from protocol.contracts.rule_sets import RuleSet, since


class SurplusRules(RuleSet, contract=24):
    """The rules of one version of `surplus`. In the newest version, all are true."""

    private_claims = since(
        2, "Only the member, a treasurer or a director can forfeit surplus that was not collected in time."
    )

    value_dates = since(
        3,
        "Dividends and refunds of interest go by value dates. Reversed payments, and interest that a "
        "guarantor has paid, do not count.",
        "An imported balance earns its dividend from the start of the year, or from the day of joining if "
        "that is later.",
    )

    TRANSITIONS = ((3, "A distribution plan that has already been submitted keeps its allocation."),)
