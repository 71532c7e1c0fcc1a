"""The rules in which the versions of `auth` differ."""

from protocol.contracts.rule_sets import RuleSet, since


class AuthRules(RuleSet, contract=2):
    """The rules of one version of `auth`. In the newest version, all are true."""

    browser_keys = since(2, "Members can sign on the members' page, using a phone or a browser.")
    advisers = since(2, "An account can declare that it acts only as an adviser.", method="become_adviser")

    signers_count_once = since(
        3, "Each signer counts once, even one whom a key policy names both personally and by role."
    )
    checks_passkey_context = since(
        3, "A passkey signature is refused if another website requested it from inside a frame."
    )
    office_gas = since(
        3, "Officers and tellers get 25 times the free gas of a member in addition, for their work."
    )
