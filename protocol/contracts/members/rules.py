"""The rules in which the versions of `members` differ."""

from typing import Final

from protocol.contracts.rule_sets import RuleSet, since

DORMANT_OUT_OF_QUORUM: Final = since(
    3, "A bylaw can leave dormant members out of the quorum until they vote."
)
"""A rule of `voting`. It is declared here because `members`, which stands below it, checks it too."""


class MembersRules(RuleSet, contract=17):
    """The rules of one version of `members`. In the newest version, all are true."""

    certificates = since(2, "A registrar can certify that a member has completed a course.", method="certify")
    imports = since(
        2,
        "Members can be imported from existing records, with their original joining dates.",
        method="take_over",
    )
    headcounts = since(2, "The number of active members is recorded for each month.", for_members=False)

    records_departures = since(
        3, "The day of a resignation or expulsion is recorded, and notice periods count from it."
    )
    private_status = since(
        3,
        "A refused call no longer shows another member's status.",
        "Only the member, a registrar or a director can complete a member's exit.",
    )
    extends_terms = since(
        3, "A sitting director or supervisor can be elected again, which extends their term."
    )
    records_frozen_estates = since(
        3, "The days on which an estate is frozen are recorded, so that they cost no loan penalties."
    )
    dormancy = since(
        3,
        "A bylaw can make accounts dormant after months without activity, 30 days after a notice. The "
        "member's own device reactivates one at once; at the counter it takes two officers.",
        method="set_dormancy",
    )
    enforces_exit_charge = since(
        3,
        "While there is a charge on exits, members cannot end their own membership without a settlement.",
        for_members=False,
    )
