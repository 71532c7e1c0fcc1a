"""The limits of rules (version 2): a tier's amount is the most that it may approve in one period.

A program that has run is added to the sum of its tier and of all higher tiers. A period starts with its first
use, and a change of the rule does not end it.
"""

from protocol.contracts.multisig.errors import LimitError
from protocol.contracts.multisig.records import RULE_PERIOD_SECONDS, RULES, USED, UnderRule, Used
from protocol.params import AMOUNT_MAX
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.program import Call, Template


def sum_amounts(template: Template) -> int | None:
    """Return the sum of all amounts in a program; None if one of them is not known before it runs."""
    amounts = [
        value
        for step in template.program
        if isinstance(step, Call)
        for field, value in zip(step.method.arguments, step.arguments, strict=True)
        if "amount" in field.kind.name
    ]
    whole = [value for value in amounts if type(value) is int]
    return sum(whole) if len(whole) == len(amounts) else None


def compute_room(ctx: Context, account: Address, under: UnderRule, most: int) -> int:
    """Compute how much a tier with this limit may still approve in its current period."""
    return max(most - _get_used(ctx, account, under).amount, 0)


def check_room(ctx: Context, account: Address, under: UnderRule, amount: int) -> None:
    """Check that a tier may still approve an amount: RULE_LIMIT."""
    rule = RULES.get(ctx.view, RULES.key(account, under.contract, under.method, under.tier))
    room = 0 if rule is None else compute_room(ctx, account, under, rule.most)
    if amount > room:
        fail(LimitError.RULE_LIMIT, "multisig.rule_limit", room, amount)


def add_use(ctx: Context, account: Address, under: UnderRule, amount: int) -> None:
    """Add the amount of a program that has run to its tier and to the higher ones."""
    for (*_, tier), _rule in RULES.page_rows(ctx.view, account, under.contract, under.method):
        if amount and tier >= under.tier:
            used = _get_used(ctx, account, UnderRule(under.contract, under.method, tier))
            key = USED.key(account, under.contract, under.method, tier)
            USED.put(ctx.view, key, Used(used.since, min(used.amount + amount, AMOUNT_MAX)))


def _get_used(ctx: Context, account: Address, under: UnderRule) -> Used:
    now = ctx.environment.time
    used = USED.get(ctx.view, USED.key(account, under.contract, under.method, under.tier))
    return used if used is not None and now < used.since + RULE_PERIOD_SECONDS else Used(now, 0)
