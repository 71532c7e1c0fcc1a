"""The rules in which the versions of `voting` differ."""

from protocol.contracts.members.rules import DORMANT_OUT_OF_QUORUM
from protocol.contracts.rule_sets import RuleSet, since


class VotingRules(RuleSet, contract=22):
    """The rules of one version of `voting`. In the newest version, all are true."""

    exact_quorum = since(
        2,
        "A quorum counts only votes that can be cast.",
        "Abstentions cannot stand in for yes votes: with a quorum of 10, a simple majority needs at least 5 "
        "yes votes.",
        "Fractions are exact: 66.66 % means at least two thirds, so a bylaw can require that majority.",
    )
    two_thirds_bylaws = since(
        2, "A proposal type that needs 66.66 % is strict enough for a bylaw.", for_members=False
    )
    secret_ballots = since(
        2, "Members can choose to hold elections and recalls by secret ballot.", method="cast_secret"
    )

    counts_issued_tokens = since(
        3,
        "A secret vote needs at least two clerks.",
        "A secret vote fails unless the clerks have signed every requested token 6 hours before it ends.",
    )
    dormant_out_of_quorum = DORMANT_OUT_OF_QUORUM
    deposit_claims = since(
        3,
        "A deposit that a frozen account cannot receive waits to be claimed, and no longer blocks the vote.",
    )
    waits_for_pauses = since(3, "A passed proposal waits for a paused service to resume.")
    continues_at_once = since(
        3, "A long count continues in the next block, without waiting a second.", for_members=False
    )
    readable_calendar = since(3, "A query returns the days of rest.", method="calendar", for_members=False)
    private_status = since(
        3, "A refused delegation does not show the status of the other member.", for_members=False
    )

    TRANSITIONS = ((2, "Votes that are already open continue under their existing rules."),)
