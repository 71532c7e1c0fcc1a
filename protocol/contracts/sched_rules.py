"""The rules in which the versions of `sched` differ."""

from protocol.contracts.rule_sets import RuleSet, since


class SchedRules(RuleSet, contract=3):
    """The rules of one version of `sched`. In the newest version, all are true."""

    waits_for_pauses = since(
        2,
        "Standing orders and daily processing wait while a service is paused, and then resume automatically.",
    )
    board_retries = since(
        2,
        "The board or a vote can retry any job that has stopped after failing, including a standing order.",
        method="retry_any",
    )
    releases_jobs = since(
        2, "The co-op's own stopped jobs are retried whenever new rules take effect, beginning with these."
    )
