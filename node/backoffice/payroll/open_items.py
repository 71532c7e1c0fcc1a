"""What an employer's money that is still open is, since no line of a statement says so."""

from node.backoffice.payroll.months import format_month
from node.common.i18n.message import Message, _
from protocol.contracts.bank.payroll.distribution import list_waiting_signers
from protocol.contracts.bank.payroll_records import CREDITS, SCHEDULE_ROWS, get_employer, get_schedule
from protocol.contracts.bank.records import Item, TargetKind
from protocol.vm.view import View


def explain_open_item(view: View, number: int, item: Item) -> tuple[str, Message] | None:
    """Return the employer's name and an explanation, or None if the item is not an employer's money."""
    if (credit := CREDITS.get(view, CREDITS.key(number))) is not None:
        text = _(
            "A row of the payroll schedule for {month} that no member could receive. "
            "The employer's file says whose it is.",
            month=format_month(credit.month),
        )
        batch = get_schedule(view, credit.employer, credit.month).batch
        row = SCHEDULE_ROWS.get(view, SCHEDULE_ROWS.key(batch, credit.row))
        if row is not None and row.member in list_waiting_signers(view, credit.employer, batch):
            text = _(
                "The payroll row of member {member} for {month}. That member signed the schedule, so other "
                "officers assign it.",
                member=row.member,
                month=format_month(credit.month),
            )
        return get_employer(view, credit.employer).terms.name, text
    if item.target.kind == TargetKind.EMPLOYER and item.amount > 0:
        return get_employer(view, item.target.number).terms.name, _("It waits for a payroll schedule.")
    return None
