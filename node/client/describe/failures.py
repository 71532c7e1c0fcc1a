"""The error message for a failed receipt: rule, limit and actual value as people read them."""

from functools import partial
from typing import Any, Final

from node.client.describe.error_values import format_bounds
from node.client.describe.formatter import ValueFormatter
from node.client.describe.labels import say_choice, say_role
from node.client.describe.module_context import NodeBooks
from node.client.describe.values import SPAN_SECONDS_MAX, say_bytes
from node.client.lookups import try_asking
from node.common.control_refusals import explain_refusal
from node.common.failure import Failure, failure_of_entry
from node.common.i18n.message import Message, _, verbatim
from node.common.rpc_errors import failure_of_receipt, format_bound, room_left
from protocol.chain.receipt import Receipt, decode_receipt
from protocol.contracts.audit.records import FindingState
from protocol.contracts.ledger.accounts import HoldState
from protocol.contracts.lending.records import LoanStatus
from protocol.contracts.members.records import MemberStatus
from protocol.contracts.members.status import STEPS
from protocol.contracts.multisig.records import PendingState
from protocol.contracts.opening import BookState
from protocol.contracts.savings.errors import SavingsError
from protocol.contracts.savings.records import ProductKind
from protocol.contracts.sched import JobState
from protocol.contracts.security.records import CollateralState, GuaranteeState
from protocol.contracts.surplus.records import PlanState
from protocol.contracts.treasury.records import PaymentState
from protocol.contracts.voting.records import ProposalState
from protocol.money import date_from_days
from protocol.types import Address
from protocol.vm.kinds import Choice

_RULES_OF_STATES: Final = {
    BookState: "opening.state",
    CollateralState: "security.for_sale security.pledged",
    FindingState: "audit.state",
    GuaranteeState: "security.offered security.substitute",
    HoldState: "ledger.hold_resolved",
    JobState: "sched.quarantined",
    LoanStatus: "lending.status",
    MemberStatus: "lending.standing members.attest_kyc members.estate_open members.open_estate "
    "members.pay_fee savings.deposit savings.open savings.owner security.guarantor shares.buy shares.refund "
    "settlement.estate settlement.leaving settlement.nominate "
    "shares.request voting.candidate voting.delegate voting.proposer voting.sponsor "
    + " ".join(f"members.{step}" for step in STEPS),
    PaymentState: "treasury.approve treasury.pay treasury.reject",
    PendingState: "multisig.open",
    PlanState: "surplus.state",
    ProposalState: "voting.candidacy voting.close voting.draft voting.leave voting.open voting.opening "
    "voting.veto voting.withdraw",
}
STATE_RULES: Final = {rule: states for states, rules in _RULES_OF_STATES.items() for rule in rules.split()}
"""Rules whose limit and actual value are named numbers."""
_LACKS_ROLE: Final = ("auth.role", "controls.stopped", "lending.committee")
"""The errors with which a contract refuses an officer who is stopped."""
_OF_PRODUCT: Final = ("savings.notice", "savings.term")
_KIND_NAMES: Final[dict[type[Choice], str]] = {
    FindingState: "finding state",
    LoanStatus: "loan status",
    MemberStatus: "status",
}


def failure_of(receipt: dict[str, Any], words: ValueFormatter, sender: Address | None = None) -> Failure:
    """Return the three lines for a receipt of a program that failed: rule, limit, actual value.

    Args:
        sender: who has just been refused. If a stop has taken their role, the failure says so.
    """
    decoded: Receipt = decode_receipt(bytes.fromhex(str(receipt["raw"])[2:]))
    failure = failure_of_receipt(decoded, words.contracts.load_registry())
    params, reason = dict(failure.params), decoded.reason
    if reason is not None:
        shown = {"limit": describe_bound(reason.rule, room_left(reason.limit), words)}
        shown["actual"] = shown["asked"] = describe_bound(reason.rule, reason.actual, words)
        if decoded.code == SavingsError.KIND and isinstance(reason.limit, int) and reason.rule in _OF_PRODUCT:
            limit, actual = (words.tr(_say_kind_or_day(value)) for value in (reason.limit, reason.actual))
            shown = {"limit": limit, "actual": actual}
        params.update(shown | format_bounds(decoded.code, reason, NodeBooks(words), words.language))
    said = failure_of_entry(failure.entry, words.language, params)
    if reason is not None:
        write = partial(_describe_control_value, reason.rule, words)
        said.why = explain_refusal(failure.entry.slug, reason, words.format_amount, write) or said.why
    if sender is not None and failure.entry.slug in _LACKS_ROLE:
        _explain_stop(said, sender, words)
    return said


def _describe_control_value(rule: str, words: ValueFormatter, value: int | str | bytes | None) -> str:
    return say_role(value) if isinstance(value, str) else describe_bound(rule, value, words)


def _explain_stop(failure: Failure, officer: Address, words: ValueFormatter) -> None:
    stop = try_asking(words.client, "controls_stop", officer=words.home.format_address(officer)).get("value")
    if stop is None:
        return
    if stop["until"]:
        why = _("you are suspended from duty until {time}.")
    else:
        why = _("you have been permanently suspended from duty since {time}.")
    failure.why = why(time=words.format_time(stop["until"] or stop["since"]))
    failure.do = _("ask another officer to do it, or ask the board to lift the stop: coop officers lift")


def _say_kind_or_day(value: Any) -> Message:
    """Write what does not fit a savings product: its kind, or a day before the end of its term."""
    word = ProductKind.words().get(value)
    return say_choice("", word) if word else verbatim("{:04d}-{:02d}-{:02d}".format(*date_from_days(value)))


def describe_bound(rule: str, value: int | str | bytes | None, words: ValueFormatter) -> str:
    """Write the limit of a rule, or what was found instead, as people read it."""
    if isinstance(value, bytes) and len(value) == len(Address(bytes(20))):
        return words.name_of(Address(value))
    if isinstance(value, bytes):
        return words.tr(say_bytes(value))
    if (states := STATE_RULES.get(rule)) and isinstance(value, int) and value in states.words():
        return words.tr(say_choice(_KIND_NAMES.get(states, ""), states.words()[value]))
    if said := format_bound(rule, value, words.format_amount):
        return said.replace(" %", words.tr(" %"))
    if isinstance(value, int) and value > SPAN_SECONDS_MAX:
        return words.format_time(value)
    return "-" if value is None else f"{value:,}" if isinstance(value, int) else str(value)
