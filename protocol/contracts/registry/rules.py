"""The rules in which the versions of `registry` differ."""

from protocol.contracts.rule_sets import RuleSet, since


class RegistryRules(RuleSet, contract=4):
    """The rules of one version of `registry`. In the newest version, all are true."""

    modules = since(2, "A single vote turns a module, such as campaigns, on or off.", method="adopt")
    protects_adoptions = since(
        2, "The board cannot change or remove a module or plugin that the members approve from now on."
    )
    prompt_modules = since(
        2, "A module that had to wait begins as soon as enough validators have it.", for_members=False
    )

    least_versions = since(
        3,
        "An upgrade means at least that version, so a decision of the board cannot void the members' vote on "
        "the same upgrade.",
    )
