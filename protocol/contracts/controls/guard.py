"""The guard, which wraps every officer's method while controls runs. All other methods stay as they are."""

from collections.abc import Callable
from dataclasses import replace
from typing import Final

from protocol.codec import Value
from protocol.contracts.acts import Act, Control, DutyKind
from protocol.contracts.controls.cash_rows import COMPLETIONS
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.controls.gate import judge
from protocol.contracts.controls.key_watch import watch_keys
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls.roles import BOOKKEEPER, MANAGER, PREPARERS, SECOND_OFFICERS
from protocol.contracts.controls.safeguards import AFTER, BEFORE
from protocol.contracts.controls.second_operator import mark_act
from protocol.contracts.controls.stops import check_on_duty
from protocol.contracts.controls.table import TABLE
from protocol.contracts.controls.treasury_calls import REPLACED
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.members.records import BOARD, MEMBER, find_member
from protocol.contracts.registry.records import COUNCIL
from protocol.types import Address
from protocol.vm.context import Context, check_capability
from protocol.vm.contract import Contract, Method, Role, Signed
from protocol.vm.kinds import ADDRESS

_ALSO_FOR_PREPARERS: Final = (
    "treasury.request",
    "treasury.book",
    "treasury.book_dated",
    "bank.release_entry",
)
_PREPARED_FOR_THE_BOARD: Final = ("treasury.close_year", "treasury.name_account", "surplus.plan")
"""Staff may file these, and a resolution still decides them."""
_ALSO_FOR_THE_BOARD: Final = ("assets.set_cashier", "members.attest_kyc")
"""A resolution may appoint a teller within the cash ceiling, and verify a registrar, who cannot do so alone.
"""


def find_control(contract: Contract, method: Method) -> Control | None:
    """Return the row of a method, declared or by default, or None if it is no officer's method."""
    if isinstance(method.control, Control):
        return method.control
    row = TABLE.get(_name(contract, method))
    roles = list_roles(method)
    if row is not None or not roles:
        return row
    if BOARD in roles or COUNCIL in roles:
        return Control(DutyKind.RESOLUTION)

    def describe(ctx: Context, *arguments: Value) -> Act | None:
        is_own_business = method.owner_at >= 0 and arguments[method.owner_at] == ctx.actor
        return None if is_own_business else Act(DutyKind.ROUTINE)

    return Control(DutyKind.ROUTINE, describe)


def list_roles(method: Method) -> tuple[str, ...]:
    """List the roles among the capabilities of a method."""
    return tuple([capability.name for capability in method.capabilities if isinstance(capability, Role)])


def list_added_roles(contract: Contract, method: Method) -> tuple[str, ...]:
    """List the roles that may call a method under today's rules, whether or not it declares them."""
    name = _name(contract, method)
    if name in _ALSO_FOR_PREPARERS or (name and BOOKKEEPER in list_roles(method)):
        return PREPARERS
    if name in _PREPARED_FOR_THE_BOARD:
        return (BOOKKEEPER, *SECOND_OFFICERS)
    if name in REPLACED and contract.name == "treasury":
        return (*SECOND_OFFICERS, BOARD)
    if name == "assets.lift_freeze":
        return (BOARD,)
    return (MANAGER,) if name in ("controls.stop", "bank.revoke_connector") else ()


def guard(version: int, contract: Contract, method: Method) -> Method:
    """Return a method as it runs under a version of internal control."""
    rules, name = ControlsRules.at(version), _name(contract, method)
    if rules.one_queue and name in REPLACED:
        return replace(method, run=REPLACED[name])
    gated = _gate(contract, watch_keys(name, method) if rules.confirmed_keys else method)
    added = list_added_roles(contract, method) if rules.imprest_limits and name not in REPLACED else ()
    if not added:
        return gated
    roles = [Role(role) for role in added if role not in list_roles(gated)]
    gated = replace(gated, capabilities=(*gated.capabilities, *roles))
    return _admit_founders(gated) if added == PREPARERS else gated


def _admit_founders(method: Method) -> Method:
    """Let founders call a method as directors could, although they hold no role until they hand over."""

    def run(ctx: Context, *arguments: Value) -> Value:
        officers = Officers(ctx.view)
        if ctx.actor is None or ctx.actor not in (*officers.founders, officers.state.sole):
            check_capability(ctx, method)
        return method.run(ctx, *arguments)

    assert method.owner_at < 0, "the work of preparers has no owner"
    return replace(method, run=run, capabilities=(*method.capabilities, Signed()))


def _gate(contract: Contract, method: Method) -> Method:
    name, control = _name(contract, method), find_control(contract, method)
    run, before, after = method.run, BEFORE.get(name), AFTER.get(name)
    if control is None and before is None and after is None:
        return method
    describe = None if control is None else control.describe or _describe_by_arguments(method, control)

    def run_guarded(ctx: Context, *arguments: Value) -> Value:
        maker, refusal = ctx.actor, None
        if before is not None:
            before(ctx, *arguments)
        # Votes, opening balances and the chain's own jobs have a system authority, and pass the gate.
        if describe is not None and maker is not None and ctx.environment.system is None:
            act = describe(ctx, *arguments)
            if act is not None:
                check_on_duty(ctx.view, maker)
                if name in COMPLETIONS and ControlsRules.of(ctx).checked_deposits:
                    act = COMPLETIONS[name](ctx, act, *arguments)
                refusal = judge(ctx, maker, mark_act(ctx.view, name, act))
                if (
                    act.instead is not None
                    and refusal is not None
                    and refusal.code == ControlsError.SIGNATURES
                ):
                    return act.instead()
        result = run(ctx, *arguments)  # first, so that only a call that could succeed asks for approvals
        if refusal is not None:
            raise refusal
        if after is not None:
            after(ctx, result, *arguments)
        return result

    capabilities = method.capabilities
    if COUNCIL in list_roles(method) or name in _ALSO_FOR_THE_BOARD:
        capabilities = (*capabilities, Role(BOARD))  # the council is whoever sits on the board
    return replace(method, run=run_guarded, capabilities=capabilities)


def _name(contract: Contract, method: Method) -> str:
    """Return the name under which the tables know a method. A plugin is in none, whatever it is called."""
    return "" if contract.code_hash else f"{contract.name}.{method.name}"


def _describe_by_arguments(method: Method, control: Control) -> Callable[..., Act]:
    """Return a function that takes the accounts and members among a call's arguments for its parties.

    Those in lists are left out, or a director could name all colleagues and be the majority of the rest.
    """
    checkers = (*list_roles(method), *control.roles)

    def describe(ctx: Context, *arguments: Value) -> Act:
        parties: list[Address] = []
        for declared, value in zip(method.arguments, arguments, strict=True):
            if declared.kind.name == ADDRESS.name and type(value) is bytes:
                parties.append(Address(value))
            elif declared.kind.name == MEMBER.name and type(value) is int:
                parties += [member.account for member in (find_member(ctx.view, value),) if member]
        return Act(control.duty, tuple(dict.fromkeys(parties)), checkers=checkers)

    return describe
