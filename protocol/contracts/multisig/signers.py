"""Signers of an account: which policy applies to a program, whom it names, and whether it is met."""

from protocol.contracts import auth, policies
from protocol.contracts.advisers import check_may_act
from protocol.contracts.multisig.errors import MultisigError
from protocol.contracts.multisig.records import RULES, UNDER_RULE, Rule, UnderRule
from protocol.contracts.multisig.rule_limits import compute_room, sum_amounts
from protocol.contracts.multisig.rules import MultisigRules
from protocol.contracts.policies import AccountLeaf, KeyLeaf, Policy, RoleLeaf
from protocol.contracts.restrictions import find_account_of_key
from protocol.contracts.separate_signers import SignerLeaf, is_met_separately
from protocol.errors import Code
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import Registry
from protocol.vm.program import Call, Template
from protocol.vm.view import View


def get_policy(view: View, account: Address) -> tuple[Policy, int]:
    """Return the revealed key policy of an account, and its version."""
    row = auth.ACCOUNT.get(view, auth.ACCOUNT.key(account))
    if row is None:
        fail(Code.NO_ACCOUNT, "multisig.account", None, account)
    kept = auth.POLICIES.get(view, auth.POLICIES.key(account))
    if kept is None:
        fail(MultisigError.POLICY_UNKNOWN, "multisig.policy", None, account)
    return policies.read_policy(kept.policy), row.policy_version


def find_rule(view: View, number: int, account: Address) -> Rule | None:
    """Return the rule by which a program is approved, if not by the account's own policy."""
    under = UNDER_RULE.get(view, UNDER_RULE.key(number))
    if under is None:
        return None
    return RULES.get(view, RULES.key(account, under.contract, under.method, under.tier))


def match_rule(ctx: Context, account: Address, template: Template) -> tuple[UnderRule, Rule] | None:
    """Find the rule for a program that calls one method only, and says every amount."""
    calls = [step for step in template.program if isinstance(step, Call)]
    methods = dict.fromkeys([(step.contract.id, step.method.id) for step in calls])
    if len(methods) != 1:
        return None
    amount = sum_amounts(template)
    if amount is None:
        return None
    ((contract, method),) = methods
    is_cumulative = MultisigRules.of(ctx).cumulative_limits
    for (*_, tier), rule in RULES.page_rows(ctx.view, account, contract, method):
        under = UnderRule(contract, method, tier)
        if amount <= (compute_room(ctx, account, under, rule.most) if is_cumulative else rule.most):
            return under, rule
    return None


def is_signer_of(
    registry: Registry, view: View, account: Address, address: Address, pending: int = 0
) -> bool:
    """Return whether an address is named by an account's policy, or by the rule of its pending program."""
    rule = find_rule(view, pending, account)
    trees = (auth.find_policy(view, account), None if rule is None else policies.read_policy(rule.policy))
    return any(tree is not None and _is_signer(registry, view, tree, address) for tree in trees)


def _is_signer(registry: Registry, view: View, policy: Policy, address: Address) -> bool:
    for leaf in policy.leaves:
        match leaf:
            case KeyLeaf():
                found = find_account_of_key(view, leaf.key) == address
            case AccountLeaf():
                found = leaf.address == address
            case RoleLeaf():
                found = registry.has_role(view, address, leaf.name, 0)
            case Policy():
                found = _is_signer(registry, view, leaf, address)
        if found:
            return True
    return False


def is_met(registry: Registry, view: View, policy: Policy, approvals: tuple[Address, ...]) -> bool:
    """Return whether the approvals meet a policy."""

    def list_signers(leaf: SignerLeaf) -> tuple[Address, ...]:
        return tuple([one for one in approvals if _is_signer(registry, view, Policy(1, (leaf,)), one)])

    if MultisigRules.of(registry).signers_count_once:
        return is_met_separately(policy, list_signers)
    approved = dict.fromkeys(approvals)
    keys = dict.fromkeys([k for k in policies.list_keys(policy) if find_account_of_key(view, k) in approved])

    def any_has_role(name: str) -> bool:
        return any(registry.has_role(view, address, name, 0) for address in approvals)

    return policies.is_met(policy, keys.keys(), approved.keys(), any_has_role)


def check_signer(ctx: Context, policy: Policy, signer: Address) -> None:
    """Check that the policy names the signer, who acts without a grant: NOT_SIGNER, ADVISER."""
    if ctx.grant:
        fail(MultisigError.NOT_SIGNER, "multisig.signs_itself", None, signer)
    check_may_act(ctx.view, signer, "multisig.signer")
    if not _is_signer(ctx.registry, ctx.view, policy, signer):
        fail(MultisigError.NOT_SIGNER, "multisig.signer", None, signer)
