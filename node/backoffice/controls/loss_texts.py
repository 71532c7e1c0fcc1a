"""The table of the largest losses, in words.

Annual reports contain these texts and are verified by writing them again. So once a text is released, a
change to it needs a new format of the report.
"""

from collections.abc import Callable, Sequence
from typing import Final, NamedTuple

from node.backoffice.controls.losses import Loss, Stake, add_up
from node.backoffice.controls.risks import GroupKind, RiskKind
from node.common.i18n.message import Message, _, join_messages
from protocol.contracts.acts import ANY

TITLE: Final = _("The largest loss before an honest count or review")
NOTE: Final = _(
    "An officer with several roles can take what each of them allows. The figures assume that the bank "
    "requires two people for every payment."
)

GROUP_NAMES: Final[dict[GroupKind, Message]] = {
    "approver": _("One manager, treasurer, director or loan officer"),
    "teller": _("One teller"),
    "custodian": _("One custodian"),
    "connector": _("One connector key"),
    "registrar": _("One registrar"),
    "lender": _("One member of the loan committee"),
    "assessor": _("One credit assessor"),
    "other": _("The bookkeeper, or any other officer alone"),
    "books": _("Two who keep the books"),
    "teller_custodian": _("A teller and the custodian"),
    "committee": _("Two members of the loan committee"),
    "teller_witness": _("A teller and a witness"),
    "registrar_second": _("A registrar and a second officer"),
    "valuer_second": _("A valuer and a second officer"),
    "directors": _("Two directors"),
    "other_pair": _("Any other two officers"),
    "operator": _("One operator who serves the officers' pages"),
    "board": _("Three officers of whom one is elected, a majority of the board, or the bank's signatories"),
}
STAKE_TEXTS: Final[dict[RiskKind, Message]] = {
    "payments": _("{limit} in payments, journal entries or waivers"),
    "till": _("{limit} of till cash"),
    "codes": _("{limit} from members whose activation codes the teller knows"),
    "all_codes": _("the balances, credit, estates and votes of all whose activation codes they know"),
    "banking": _("{limit} of cash on its way to the bank"),
    "shortages": _("{limit} recorded as cash shortages"),
    "bank_credits": _("{limit} in fictitious credits from the bank"),
    "overrides": _("{limit} in loans outside the products' rules"),
    "loans": _("the loans that the products' rules allow"),
    "admissions": _("the votes and automatic loans of {limit} fictitious members"),
    "recoveries": _("the accounts of members who miss the notice of a recovery"),
    "undone_deposits": _("the real deposits that they reverse or refund, until a member shows the receipt"),
    "undone_repayments": _("with a loan officer, the recent repayments that they reverse and so lend again"),
    "undone_transfers": _("the transfers at the counter that they reverse, until a payee objects"),
    "false_dates": _("the interest, penalties and dividends that are gained or saved by wrong value dates"),
    "scores": _("automatic loans that a higher score allows"),
    "valuations": _("the loans that overvalued collateral secures"),
    "identities": _("the transfers and accounts of those whose records they falsify"),
    "payout_files": _("the pay-outs in a file that nobody compares with its batch"),
    "own_rows": _("what each of them can take alone"),
    "page": _("the balances, credit and votes of members who use its page or its counter"),
    "unknown": _("whatever {method} allows"),
    "everything": _("no limit", "loss"),
}


class LossRow(NamedTuple):
    """Who can take what."""

    who: Message
    loss: Message


def describe_loss(loss: Loss, format_amount: Callable[[int], str]) -> LossRow:
    """Return a row of the table."""
    return LossRow(GROUP_NAMES[loss.group], describe_stakes(loss.stakes, format_amount))


def describe_stakes(stakes: Sequence[Stake], format_amount: Callable[[int], str]) -> Message:
    """Return the parts of a loss. Several amounts follow their sum, and what has no amount comes last."""
    separator, total = _("; ", "between the powers of an office"), add_up(stakes)
    parts = [_describe(stake, format_amount) for stake in stakes if stake.amount]
    if len(parts) > 1 and total < ANY and not any(stake.period_days for stake in stakes):
        parts = [
            _("{total} in all ({parts})", total=format_amount(total), parts=join_messages(parts, separator))
        ]
    for text in [_describe(stake, format_amount) for stake in stakes if not stake.amount]:
        parts.append(_("also {loss}", loss=text) if parts else text)
    return join_messages(parts, separator) if parts else _("none", "loss")


def _describe(stake: Stake, format_amount: Callable[[int], str]) -> Message:
    limit = format_amount(stake.limit) if stake.amount else f"{stake.limit:,}"
    if stake.limit == ANY:
        limit = _("any amount") if stake.amount else _("any number of")
    text = STAKE_TEXTS[stake.kind](limit=limit, method=stake.method)
    return _("{loss} every {days} days", loss=text, days=stake.period_days) if stake.period_days else text
