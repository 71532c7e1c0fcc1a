"""Reminders about requests for a guarantee: for the member who is asked, and for the applicant."""

from collections.abc import Iterator

from node.backoffice.reminders.reminder import Reminder, StateAtTime
from node.common.i18n.message import _
from protocol.contracts.security.records import get_case, list_cases, list_guarantees
from protocol.contracts.security.requests import REQUESTS, list_requests, list_unanswered
from protocol.vm.view import View


def list_guarantee_requests(at: StateAtTime, member: int | None) -> Iterator[Reminder]:
    """List the requests that wait for a member's answer, and those of theirs that were declined."""
    if member is None:
        return
    for loan, request in list_unanswered(at.view, member):
        case = get_case(at.view, loan)
        text = _(
            "Member {member} asks you to guarantee {sum} of loan {loan}",
            member=case.borrower,
            sum=at.format_amount(request.amount, case.asset),
            loan=loan,
        )
        subject, facts = f"{loan}.{request.day}", {"loan": loan}
        yield Reminder("guarantee request", subject, "asked", text, "coop loan guarantees", facts=facts)
    for loan, __ in list_cases(at.view, member):
        for guarantor, request in list_requests(at.view, loan):
            if request.is_declined and guarantor not in dict(list_guarantees(at.view, loan)):
                text = _(
                    "Member {member} has declined to guarantee your loan {loan}", member=guarantor, loan=loan
                )
                subject = f"{loan}.{guarantor}.{request.day}"
                yield Reminder("guarantee request", subject, "declined", text, facts={"loan": loan})


def find_member_to_tell(view: View, key: bytes) -> int | None:
    """Return who must hear of a request: its applicant once it is declined, or else who is asked."""
    request = REQUESTS.get(view, key)
    if request is None:
        return None
    loan, guarantor = REQUESTS.parts(key)
    return get_case(view, loan).borrower if request.is_declined else int(guarantor)
