"""The refusals of internal control in sentences: what is missing, and who can supply it."""

from collections.abc import Callable
from typing import Final

from node.common.i18n.duties import DUTY_NAMES, say_duty
from node.common.i18n.message import Message, _
from protocol.errors import Reason
from protocol.money import SECONDS_PER_DAY

MONEY_DUTIES: Final = frozenset(
    {
        "cash_in",
        "payment",
        "journal_entry",
        "waiver",
        "pay_out",
        "record",
        "bank_credit",
        "cash_banked",
        "loan_override",
    }
)
_MONEY_RULES: Final = (
    "cash_held",
    "cash_daily",
    "counter_day",
    "counter_till",
    "amounts_order",
    "amount_ceiling",
    "amount_raised",
)

RULES: Final = {
    "too_few_officers": _(
        "too few officers are free of an interest in this. The members can decide it by a vote, or elect "
        "more "
        "directors."
    ),
    "elected": _("only the members elect or remove a director or a supervisor, by an election or a recall."),
    "handed_over": _(
        "the founders have handed over to the elected board, so only a vote of the members can decide this."
    ),
    "retirement": _("only a vote of the members can switch off internal control."),
    "voting": _("no officer may pause voting or elections."),
    "stopped": _(
        "{actual} is suspended from duty. A resolution of the board can lift the stop: coop officers lift"
    ),
    "unconfirmed_keys": _("the keys with which {actual} signs have not been confirmed for this office."),
    "only_keys": _("{actual} would depend on an activation letter, a role or another account to sign."),
    "shared_key": _("{actual} would share a key with {limit}, who is an officer too."),
    "keys_changed": _("{actual} no longer has the keys on which this request was based."),
    "own_keys": _("only the officer {limit} can request new keys for that account."),
    "site": _("the site of {actual} is {limit}, and this was signed elsewhere."),
    "second_operator": _("an officer who uses another operator must also approve it."),
    "no_second_operator": _(
        "the officers who could sign do not use two operators. The members can decide it, or the board can "
        "move the officers of a lost operator: coop controls sites move"
    ),
    "recovery_operator": _("{limit} began the recovery, so a director of another operator must confirm it."),
    "board_operators": _(
        "the rule needs elected directors at two operators, and only the members can end it."
    ),
    "site_form": _("{actual} needs an operator, and the form https://north.example in lower case."),
    "domain_form": _("{actual} is not a domain such as lakeside.example, in lower case."),
    "site_unknown": _("the board has not listed the site {actual}."),
    "site_in_use": _("{actual} still signs at {limit}, and needs another site first."),
    "sites": _("at most {limit} sites can be listed."),
    "lost_operator": _("{actual} must be a listed operator, and not the one who serves {limit}."),
    "founder": _(
        "{actual} does not sign for the founding board, or the founders have handed over to the directors."
    ),
    "officer": _("only an officer can file or approve a request, and {actual} holds no such role."),
    "open_requests": _(
        "an officer may have at most {limit} open requests. Their approvers can complete some, or you can "
        "reject them."
    ),
    "board_calls": _(
        "the founders can approve only calls that need the board, and only {actual} of these {limit} do."
    ),
    "request_gas": _(
        "these calls use {actual} gas, and a request may use {limit}. File them as several requests."
    ),
    "calls": _(
        "a request holds at most {limit} calls, and this one has {actual}. File them as several requests."
    ),
    "plain_calls": _("a request holds only plain calls, without conditions, parameters or grants."),
    "fixed_argument": _("approvers must see every value, and {actual} is left open."),
    "hash": _("the calls that you were shown differ from those that were filed."),
    "approved_already": _("{actual} has filed or approved this request already; it needs another officer."),
    "approver": _("{actual} has an interest in this request, or holds no role that may approve it."),
    "approvals": _("a request holds at most {limit} approvals."),
    "not_approved": _("{actual} has not approved this request. Its maker can reject it instead."),
    "veto": _(
        "only its maker, a supervisor who has no interest in it, or the member whom it reports dead can "
        "reject "
        "a request."
    ),
    "request": _("request {actual} is not in the queue."),
    "not_an_officer": _("{actual} holds no role, so there is nothing to stop."),
    "stop": _("no stop is in force for {actual}."),
    "voted_freeze": _("the members have frozen the account of {actual}, so only their vote can lift that."),
    "reversal_filed": _(
        "request {actual} already asks for this reversal. The manager, a treasurer or a director can approve "
        "or decline it."
    ),
    "first_key": _("the keys of {actual} have never been replaced."),
    "incompatible": _(
        "the roles {limit} and {actual} check each other. Only a vote of the members can accept the pair."
    ),
    "compatible": _("one person may hold the roles {limit} and {actual} without a bylaw."),
    "cash_held": _(
        "a till may hold at most {limit}, not {actual}. Only a vote of the members can raise that ceiling."
    ),
    "cash_daily": _(
        "a teller may take in at most {limit} a day, not {actual}. Only a vote of the members can raise that "
        "ceiling."
    ),
    "amounts_order": _(
        "the petty limit may not exceed the payment limit, nor that the review limit; {actual} is above "
        "{limit}."
    ),
    "no_till": _("a till limit of zero would dismiss every teller. End their appointments instead."),
    "amount_ceiling": _(
        "{actual} is above the cash ceiling of {limit}. Only a bylaw can raise that ceiling."
    ),
    "amount_raised": _(
        "this raises a limit from {limit} to {actual}. The board can only lower the limits, and a budget "
        "vote of the members can raise them."
    ),
    "reviewer": _("the bookkeeper, the manager, a treasurer, a director or a supervisor opens the review."),
    "review_period": _("the review ends with block {actual}, and the last one was signed in block {limit}."),
    "reason": _("the reason is empty."),
    "own_membership": _("{actual} is a member's own account, so it has no second membership."),
    "stop_of_overseer": _(
        "the manager suspends only staff. A director or a supervisor can suspend an elected officer or an "
        "auditor."
    ),
    "witness": _("one teller cannot do this alone, and an officer who gains by it is no witness."),
    "counter_party": _("the teller {actual} has an interest in this."),
    "counter_day": _("one teller may debit {limit} to a member in a day, and this would make {actual}."),
    "counter_till": _(
        "one teller may debit {limit} to members between two counts, and this would make {actual}."
    ),
    "scrutineer": _("the officers who have signed are too few, or the elected one is a candidate."),
    "letter_in_office": _("{actual} is an officer, whose activation letter serves only their own money."),
    "reported_dead": _("an activation letter signs nothing for {actual} while that report stands."),
    "refutation": _("only a key that {actual} had before the report can refute it."),
    "letter_stopped": _("a teller has stopped the activation letter of {actual}."),
    "letter_not_stopped": _("the activation letter of {actual} is not stopped."),
    "no_letter": _("{actual} signs only with keys."),
    "ballot_cast": _("proposal {actual} already has this member's ballot."),
    "duty": _("duty {actual} has no limits that a bylaw can set."),
    "duty_asset": _(
        "a duty that counts money needs an asset, and one that counts calls takes none; {limit} was given "
        "{actual}."
    ),
}
"""By the name of a rule, without `controls.`."""

_STEPS: Final = {
    "one": _("this {duty} must be made by an officer who has no interest in it."),
    "two": _("this {duty} needs two officers who have no interest in it; approvals missing: {missing}."),
    "three": _("this {duty} needs three officers who have no interest in it; approvals missing: {missing}."),
    "three_with_elected": _(
        "this {duty} needs three officers who have no interest in it, one of them a director or a "
        "supervisor; approvals missing: {missing}."
    ),
    "board": _(
        "this {duty} needs a resolution: a majority of the directors who have no interest in it; approvals "
        "missing: {missing}."
    ),
}
_WAIT: Final = _("this {duty} must wait in the queue, where a supervisor can reject it; days: {days}.")
_BEYOND: Final = _(
    "with this {duty} the sum of the period would be {actual}, and officers may pass {limit}. Only a vote of "
    "the members can pass more."
)


def explain_refusal(
    slug: str,
    reason: Reason,
    format_amount: Callable[[int], str],
    format_value: Callable[[int | str | bytes | None], str],
) -> Message | None:
    """Return why `controls` has refused a call; None if the rule is not one of its own.

    Args:
        format_value: writes an account, a role or a count.
    """
    contract, _dot, rule = reason.rule.partition(".")
    if contract != "controls":
        return None
    is_money = rule in MONEY_DUTIES or rule in _MONEY_RULES
    limit, actual = (
        format_amount(value) if is_money and isinstance(value, int) else format_value(value)
        for value in (reason.limit, reason.actual)
    )
    if rule not in DUTY_NAMES:
        return RULES[rule](limit=limit, actual=actual) if rule in RULES else None
    if slug == "controls.wait" and isinstance(reason.limit, int):
        return _WAIT(duty=say_duty(rule), days=reason.limit // SECONDS_PER_DAY)
    if slug == "controls.signatures" and reason.limit in _STEPS:
        return _STEPS[str(reason.limit)](duty=say_duty(rule), missing=reason.actual)
    return _BEYOND(duty=say_duty(rule), limit=limit, actual=actual)
