"""The table of what each office can do alone, in words.

Annual reports contain these texts and are verified by writing them again. So once a text is released, a
change to it needs a new format of the report.
"""

from collections.abc import Callable
from typing import Final, NamedTuple

from msgspec import UNSET

from node.backoffice.controls.loss_texts import describe_stakes
from node.backoffice.controls.powers import ADMIT_VERIFIED, Office, Power, Waiver
from node.backoffice.controls.risks import ACT_BY_LETTER
from node.client.describe.labels import say_role
from node.common.i18n.message import Message, _, join_messages
from protocol.contracts.acts import ANY

TITLE: Final = _("What can one officer do alone?")
HEADS: Final = (
    _("office", "table of powers"),
    _("can do alone"),
    _("largest loss before a second person signs"),
)
UNSEEN: Final = _(
    "The ledger cannot see relatives, collusion or shared keys: two signatures prove two keys, not two "
    "independent people."
)
NOT_RUNNING: Final = _(
    "This co-op has not adopted internal control, so nothing limits what one director can do alone."
)

_OPEN_ACCOUNTS: Final = _("open accounts and enter applications")
_CONFIRM_CASH: Final = _("confirm another person's cash")
_ADMIT: Final = _("admit {limit} members until somebody countersigns")
_ADMITTED: Final = _("the votes and automatic loans of those admitted")
_RECOVER: Final = _("give one of two signatures for a member's new key")
_ASK: Final = _("request or reject payments and journal entries")
_VETO: Final = _("veto requests, appointments and proposals")
_AUDIT: Final = _("raise and close audit findings")
_ENGAGE: Final = _("let an auditor read the books")
_PREPARE_PAYOUTS: Final = _("prepare batches of pay-outs and send approved ones")
_KEEP_DIRECTORY: Final = _("keep the member directory")
_SCORE: Final = _("attest facts for credit scores and answer disputes")


class Wording(NamedTuple):
    """What a method lets one officer do, and its loss in annual reports of the first format.

    Both may use `limit` and `days`. Today's losses are declared in `risks.py`.
    """

    deed: Message
    loss: Message | None = None
    is_money: bool = False


_TAKE_CASH: Final = Wording(_("take cash for others"), _("{limit}: the till limit"), is_money=True)

WORDINGS: Final = {
    ACT_BY_LETTER: Wording(
        _("act for a member whose activation code they have seen"),
        _("that member's balance"),
    ),
    ADMIT_VERIFIED: Wording(_("admit applicants whom a registrar has verified")),
    "assets.cash_in": _TAKE_CASH,
    "assets.confirm_cash": Wording(_CONFIRM_CASH),
    "assets.draw": Wording(_CONFIRM_CASH),
    "assets.settle": Wording(
        _("bank the tellers' cash"),
        _("the bank account, unless the bank requires two signatures"),
    ),
    "assets.attest": Wording(_("halt cash deposits by reporting a shortfall")),
    "assets.confirm_attestation": Wording(_("confirm the custodian's statement")),
    "assets.freeze": Wording(_("freeze a current account for a time")),
    "audit.answer": Wording(_("answer audit findings")),
    "audit.end": Wording(_ENGAGE),
    "audit.engage": Wording(_ENGAGE),
    "audit.raise": Wording(_AUDIT),
    "audit.settle": Wording(_AUDIT),
    "auth.open": Wording(_OPEN_ACCOUNTS),
    "bank.make_deduction_list": Wording(_("make payroll deduction lists")),
    "bank.make_bulk_payout_batch": Wording(_PREPARE_PAYOUTS),
    "bank.make_payout_batch": Wording(_PREPARE_PAYOUTS),
    "bank.revoke_connector": Wording(_("stop a connector")),
    "bank.send_payout_batch": Wording(_PREPARE_PAYOUTS),
    "bridge.settle": Wording(_("give one of two confirmations of a transfer to another co-op")),
    "charges.waive": Wording(_("waive small amounts")),
    "controls.reject": Wording(_VETO),
    "controls.stop": Wording(_("stop employees for 14 days, at most {limit} in {days} days")),
    "controls.stop_letter": Wording(_("stop a lost activation letter")),
    "credit.answer": Wording(_SCORE),
    "credit.attest": Wording(_SCORE, _("automatic loans that a higher score allows")),
    "directory.add_record": Wording(_KEEP_DIRECTORY),
    "directory.erase": Wording(_KEEP_DIRECTORY),
    "directory.propose_contacts": Wording(_KEEP_DIRECTORY),
    "directory.set_contacts": Wording(
        _("change a member's phone or email after a waiting period"),
    ),
    "directory.set_identity": Wording(_KEEP_DIRECTORY),
    "directory.set_pepper": Wording(_KEEP_DIRECTORY),
    "directory.set_record": Wording(_KEEP_DIRECTORY),
    "lending.approve": Wording(
        _("approve loans of products that need one approval"),
        _("{limit} for each loan, less its security"),
        is_money=True,
    ),
    "lending.call_in": Wording(_("call in a loan after an unmet margin call")),
    "lending.give_reason": Wording(_("record the reason for a loan decision")),
    "lending.reject": Wording(_("reject loan applications")),
    "lending.waive": Wording(
        _("waive small amounts"),
        _("{limit} of interest and penalties in {days} days"),
        is_money=True,
    ),
    "members.admit": Wording(_ADMIT, _ADMITTED),
    "members.apply": Wording(_OPEN_ACCOUNTS),
    "members.attest_kyc": Wording(_ADMIT, _ADMITTED),
    "members.cancel_role": Wording(_VETO),
    "members.certify": Wording(_("certify courses")),
    "multisig.cancel": Wording(_VETO),
    "recovery.attest": Wording(_RECOVER),
    "recovery.confirm": Wording(_RECOVER),
    "sched.retry": Wording(_("retry a failed job")),
    "shares.decline_transfer": Wording(_("decline transfers of shares")),
    "teller.confirm": Wording(_CONFIRM_CASH),
    "teller.deposit": _TAKE_CASH,
    "teller.issue_receipt": Wording(_CONFIRM_CASH),
    "treasury.approve": Wording(
        _("approve small payments"),
        _("{limit} of payments in {days} days"),
        is_money=True,
    ),
    "treasury.approve_booking": Wording(
        _("approve small journal entries"),
        _("{limit} of journal entries in {days} days"),
        is_money=True,
    ),
    "treasury.book": Wording(_ASK),
    "treasury.book_dated": Wording(_ASK),
    "treasury.reject": Wording(_ASK),
    "treasury.reject_booking": Wording(_ASK),
    "treasury.request": Wording(_ASK),
    "treasury.stop_stream": Wording(_("end a recurring payment")),
    "voting.be_clerk": Wording(_("serve as a clerk of secret ballots")),
    "voting.veto": Wording(_VETO),
}
"""By method. A test requires an entry for each method of the builtins and modules that one officer can call.
"""

_UNKNOWN: Final = Wording(_("call {method}"), _("whatever {method} allows"))
"""For a plugin's method, or one that a bylaw has opened to a single officer."""

_WAIVERS: Final = {
    "sole": (
        _(
            "A single founder acts alone in each duty that nobody else could check, and passes any "
            "resolution."
        ),
        _("Appoint staff, and elect a board and supervisors."),
    ),
    "founders": (
        _("The founding board has not handed over, and can decide in its own interest."),
        _("Elect a board."),
    ),
    "no_supervisors": (
        _("There are no supervisors, so nobody can veto a request."),
        _("Elect supervisors."),
    ),
    "pair": (
        _("One person may be both {first} and {second}."),
        _("Give the roles to two people, and end the exception by a bylaw."),
    ),
    "no_identity_check": (
        _("Nobody verifies the identity of applicants."),
        _("Set papers = 1 in the admission rules, by a bylaw."),
    ),
    "letters": (
        _(
            "Officers whose activation letter is still valid, so that a teller who has seen its code can "
            "sign "
            "as them: {count}."
        ),
        _("Let them replace their keys: coop key rotate"),
    ),
}


class PowerRow(NamedTuple):
    """A row of the table. `office` names the role with the number of its holders."""

    office: Message
    alone: Message
    loss: Message


class WaivedControl(NamedTuple):
    """A control that is not in force, and how to restore it."""

    control: Message
    remedy: Message


def describe_office(office: Office, format_amount: Callable[[int], str]) -> PowerRow:
    """Return the row of an office; what can cost money comes first."""
    worded = sorted(
        [_describe(power, format_amount) for power in office.powers], key=lambda one: not one.loss
    )
    deeds = dict.fromkeys([one.deed for one in worded])
    losses = dict.fromkeys([one.loss for one in worded if one.loss])
    separator = _("; ", "between the powers of an office")
    name = _("{role} ({n})", "role and holders", role=say_role(office.role), n=office.holders)
    loss = join_messages(losses, separator) if losses else _("none", "loss")
    return PowerRow(
        name,
        join_messages(deeds, separator) if deeds else _("nothing", "powers of an office"),
        loss if office.stakes is UNSET else describe_stakes(office.stakes, format_amount),
    )


def describe_waiver(waiver: Waiver) -> WaivedControl:
    """Return a waived control with its remedy."""
    (control, remedy), (first, second) = _WAIVERS[waiver.kind], map(say_role, waiver.roles)
    return WaivedControl(control(first=first, second=second, count=waiver.count), remedy)


def _describe(power: Power, format_amount: Callable[[int], str]) -> Wording:
    wording = WORDINGS.get(power.method, _UNKNOWN)
    if power.is_imprest and wording.deed == _ADMIT:
        wording = wording._replace(deed=_("admit {limit} members between two reviews"))
    limit = format_amount(power.limit) if wording.is_money else f"{power.limit:,}"
    if power.limit == ANY:
        limit = _("any amount") if wording.is_money else _("any number of")
    values = {"limit": limit, "days": power.period_days, "method": power.method}
    return Wording(wording.deed(**values), wording.loss and wording.loss(**values))
