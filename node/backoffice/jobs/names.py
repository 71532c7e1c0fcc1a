"""What people call the chain's own work, such as "daily run of Normal Loan".

A name contains no address and no amount, because the warnings of a node are public.
"""

from collections.abc import Callable
from typing import Final

from node.client.instructions import list_calls
from node.common.i18n.message import Message, _
from node.common.journal.memo_text import format_line
from protocol.contracts import deferrals, sched
from protocol.contracts.assets.records import get_asset
from protocol.contracts.lending import product_records as lending
from protocol.contracts.parked import Hook, Item
from protocol.contracts.savings import records as savings
from protocol.contracts.shares.records import get_class
from protocol.vm.contract import Registry
from protocol.vm.view import View

_DAILY_RUN: Final = _("daily run of {name}")

_BY_NAME: Final[dict[str, tuple[Message, Callable[[View, int], str]]]] = {
    "lending.run_day": (_DAILY_RUN, lambda view, number: lending.get_product(view, number).name),
    "savings.run_day": (_DAILY_RUN, lambda view, number: savings.get_product(view, number).name),
    "savings.credit_some": (
        _("interest posting of {name}"),
        lambda view, number: savings.get_product(view, number).name,
    ),
    "savings.credit_deferred": (
        _("deferred interest posting of {name}"),
        lambda view, number: savings.get_product(view, number).name,
    ),
    "shares.redeem_daily": (
        _("daily redemption of {name}"),
        lambda view, number: get_class(view, number).name,
    ),
    "shares.redeem_rest": (
        _("daily redemption of {name}"),
        lambda view, number: get_class(view, number).name,
    ),
    "savings.pay_queue": (
        _("payment of the withdrawal queue in {name}"),
        lambda view, number: get_asset(view, number).symbol,
    ),
}
"""Jobs whose first argument is the number of something that has a name."""
_BY_NUMBER: Final = {
    "bank.continue_bulk_payout_batch": _("parts of pay-out batch {n}"),
    "bank.continue_deduction_list": _("deduction list of employer {n}"),
    "bank.distribute_payroll": _("distribution of the payments of employer {n}"),
    "controls.execute": _("execution of request {n}"),
    "opening.stop": _("deadline of import {n}"),
    "surplus.end_free_gas": _("end of the payout of distribution plan {n}"),
    "treasury.pay_due": _("treasury payment {n}"),
    "treasury.post_booking": _("journal entry {n}"),
    "voting.close": _("count of proposal {n}"),
    "voting.countback": _("countback of election {n}"),
    "voting.execute": _("execution of proposal {n}"),
}
_UNNUMBERED: Final = {
    "charges.run_day": _("daily run of periodic charges"),
    "assets.lift_freeze": _("end of an account freeze"),
    "controls.lift": _("end of an officer's stop"),
    "lending.collect_debts": _("collection of debts"),
    "members.review_dormancy": _("review of inactive accounts"),
    "recovery.finish": _("completion of a key recovery"),
    "teller.collect_claim": _("collection of a claim for a reversed deposit"),
}
_HOOKS: Final = {
    Hook.HOLD_EXPIRY: _("The release of expired holds"),
    Hook.NONCE_EXPIRY: _("The removal of expired nonces"),
    Hook.MEMBER_TERM: _("A scheduled change of member status"),
    Hook.OFFICE_TERM: _("A scheduled start or end of a role"),
    Hook.BOARD_REVIEW: _("The review of the founding account"),
    Hook.MODULE_START: _("The start of a module"),
    Hook.HEADCOUNT: _("The count of active members"),
}
_DEFERRED: Final = {
    deferrals.LOAN.name: _("Loan {n}", "deferred"),
    deferrals.INTEREST.name: _("The interest of savings account {n}"),
    deferrals.WITHDRAWAL.name: _("The queued withdrawal from savings account {n}"),
    deferrals.DORMANCY.name: _("The dormancy review of a member"),
    deferrals.REDEMPTION.name: _("Share redemption request {n}"),
    deferrals.CHARGE.name: _("The collection of a member's charges"),
}


def name_job(view: View, registry: Registry, number: int) -> Message:
    """Name a contract's job after its call. That of a module or plugin is named by contract and method."""
    match list_calls(sched.get_program(view, number)):
        case ((int(contract_id), int(method_id), __, tuple(arguments)), *__rest):
            found = registry.methods.get((contract_id, method_id))
        case _:
            found = None
    if found is None:
        return _("call of a method that no longer exists")
    contract, method = found
    call = f"{contract.name}.{method.name}"
    first = arguments[0] if arguments and not contract.code_hash else None
    if call in _BY_NAME and isinstance(first, int):
        words, find_name = _BY_NAME[call]
        return words(name=format_line(find_name(view, first)))
    if call in _BY_NUMBER and isinstance(first, int):
        return _BY_NUMBER[call](n=first)
    return _UNNUMBERED.get(call) or _("call of {method}", method=call)


def name_parked(registry: Registry, item: Item) -> Message:
    """Name an item of a block hook, or the whole hook."""
    if item.role:
        return _("The start or end of a term as {role}", role=format_line(item.role))
    if item.number and item.hook == Hook.HOLD_EXPIRY:
        return _("The release of hold {n}", n=item.number)
    if item.number and item.hook == Hook.MEMBER_TERM:
        return _("The change of status of member {n}", n=item.number)
    if item.number and (module := registry.by_id.get(item.number)):
        return _("The start of the module {name}", name=module.name)
    return _HOOKS[item.hook]


def name_deferred(item: deferrals.DeferredItem) -> Message:
    """Name a loan, savings account or request that a daily run has deferred."""
    return _DEFERRED[item.kind.name](n=item.number)
