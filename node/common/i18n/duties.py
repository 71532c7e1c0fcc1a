"""What the duties of internal control are called, by the names that refusals and the queue give them."""

from typing import Final

from node.common.i18n.message import Message, _, verbatim

DUTY_NAMES: Final = {
    "routine": _("routine work", "duty"),
    "review": _("correction or check", "duty"),
    "resolution": _("board business", "duty"),
    "cash_in": _("cash deposit", "duty"),
    "payment": _("payment", "duty"),
    "journal_entry": _("journal entry", "duty"),
    "stream": _("recurring payment", "duty"),
    "waiver": _("waiver of loan charges", "duty"),
    "loan_correction": _("correction of a loan", "duty"),
    "loan_approval": _("loan approval", "duty"),
    "admission": _("admission", "duty"),
    "member_status": _("report of death or suspension", "duty"),
    "appointment": _("appointment", "duty"),
    "staff_stop": _("stop of an employee", "duty"),
    "elected_stop": _("stop of an elected officer", "duty"),
    "contact_change": _("change of a member's record", "duty"),
    "pay_out": _("batch of pay-outs", "duty"),
    "record": _("bookkeeping record", "duty"),
    "bank_credit": _("credit from the bank", "duty"),
    "cash_banked": _("banking of cash or cash shortage", "duty"),
    "loan_override": _("loan outside its product's rules", "duty"),
    "freeze": _("freeze of an account", "duty"),
    "monthly_review": _("monthly review", "duty"),
    "key_change": _("change of an officer's keys", "duty"),
}


def say_duty(name: str) -> Message:
    """Return what a duty is called; its name may be written with spaces or with underscores."""
    return DUTY_NAMES.get(name.replace(" ", "_")) or verbatim(name)
