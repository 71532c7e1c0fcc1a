"""Business for the co-op of `staffed_office.py`, and the work of its node, for the tests about its books."""

from node.backoffice.surplus.allocation_file import ListFile
from node.backoffice.surplus.worker import make_list
from protocol.contracts.surplus import paying, plans
from protocol.contracts.surplus.records import get_plan
from protocol.contracts.treasury.bookings import Entry, Side, approve_booking, book
from protocol.money import compute_midnight, days_from_date
from protocol.vm.view import View
from tests.node.staffed_office import who
from tests.protocol.founded import DAY, DOC, c
from tests.protocol.ledger_world import person

AUDITOR = "rehema"
ALL_SCOPES = 31


def by_first_actor(call):
    contract, method, _, arguments = call
    return contract, method, 0, arguments


def post_entry(coop, debit, credit, amount, year=0):
    """Have a journal entry of up to ten shares requested and approved; each side is a class."""
    sides = [Side(one, 0, who("custodian").address if one == 1010 else None) for one in (debit, credit)]
    number = coop.do(who("treasurer"), by_first_actor(book.instruction(Entry(1, *sides, amount, DOC, year))))
    for approver in ("treasurer2", "treasurer3"):
        if coop.ask("treasury", "booking", number).state == 1:
            coop.checked(who(approver), by_first_actor(approve_booking.instruction(number)))
    return number


def save(coop, *handles):
    """Have members put so many shares into savings as their place among the handles, plus one."""
    for at, handle in enumerate(handles, 2):
        coop.do(who(handle), c("savings.open", who(handle), 1, at * coop.share))


def go_to(coop, year, month, day):
    """Let time pass until noon of a day."""
    noon = compute_midnight(days_from_date(year, month, day), coop.genesis.utc_offset_seconds) + DAY // 2
    coop.wait(noon - coop.time)


def engage(coop, scope=ALL_SCOPES, last_day=None):
    """Have the supervisor engage Rehema for the days from 1 January 2026 on."""
    days = (days_from_date(2026, 1, 1), last_day or coop.today + 60)
    return coop.do(who("supervisor"), c("audit.engage", who(AUDITOR), 1, scope, *days, coop.time + 60 * DAY))


def _load_list(coop, folder, number):
    store = coop.chain.store
    make_list(store, folder, number)
    with store.view() as state:
        file = ListFile(folder, number, get_plan(View(state), number))
    return file, file.load_summary()


def confirm_plan(coop, folder, number):
    """Calculate and confirm the allocation of a plan, as the co-op's only node does."""
    node, (_, summary) = person("node"), _load_list(coop, folder, number)
    coop.do(node, by_first_actor(plans.confirm.instruction(node.address, node.key, number, summary)))


def pay_plan(coop, folder, number):
    """Pay all parts of a declared plan, as that node does."""
    file, summary = _load_list(coop, folder, number)
    for part in range(summary.parts):
        coop.do(
            person("node"), by_first_actor(paying.pay.instruction(number, *file.load_part(summary, part)))
        )
