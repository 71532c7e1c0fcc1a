"""A SACCO with paid staff and a savings group of three officers, both with the default limits."""

from functools import cache

from protocol.contracts.treasury.records import PaymentState
from tests.protocol.contracts.bank import banked
from tests.protocol.founded import DOC, FORM, TERM, Founded, c
from tests.protocol.ledger_world import person

EXPENSE = (5020, 0, None)
TILL2 = person("till2")


def found_sacco(size, form=FORM, world=Founded):
    """Found a SACCO with five directors, a supervisor, a bookkeeper, a manager and two treasurers.

    Its bank account is linked, and it has a budget line of 90,000. Members from the 13th on hold no role.
    """
    tellers = ["till", "till2"]
    offices = {"cashier": tellers, "desk": tellers, "custodian": ["bank"], "registrar": ["reg"]}
    coop = world("sacco", size, 5, offices, form=form)
    staff, coop.supervisor = coop.members[5:11], coop.members[11]
    coop.elect("board", coop.directors)
    coop.elect("supervisors", [coop.supervisor])
    coop.bookkeeper, coop.manager, coop.treasurers, coop.committee = *staff[:2], staff[2:4], staff[4:]
    roles = ("bookkeeper", "manager", "treasurer", "treasurer", "credit", "credit")
    for one in coop.members[:10]:
        coop.do(one, c("treasury.contribute", one, 1, 9_000_00))
    coop.checked(
        coop.directors[0],
        *[c("members.grant_role", one, role, TERM) for one, role in zip(staff, roles, strict=True)],
        c("treasury.allot", 1, "office", 90_000_00, 2026, True, "", False),
    )
    banked.link(coop)
    coop.officers = [*staff, coop.till, TILL2, coop.bank, coop.registrar, *coop.directors, coop.supervisor]
    coop.review()
    return coop


def found_group(world=Founded):
    """Found a savings group of 20, whose three directors do all the work."""
    offices = {"cashier": ["d0"], "desk": ["d0"], "custodian": ["d1"], "registrar": ["d2"]}
    coop = world("village", 20, 3, offices, shares={"price": "100"})
    coop.elect("board", coop.directors)
    for at, one in enumerate(coop.directors):
        coop.checked(coop.directors[at - 1], c("members.grant_role", one, "credit", TERM))
    coop.officers = coop.directors
    coop.review()
    return coop


_found_once = cache(found_sacco)


def open_office(form=FORM):
    return _found_once(26, form).fork()


def current_account(one):
    return (2010, 0, one.address)


def enter(coop, maker, credit, shillings, debit=EXPENSE):
    """Request a journal entry; returns its number."""
    return coop.do(maker, c("treasury.book", 1, debit, credit, shillings * 100, DOC, 0))


def sign(coop, number, *approvers):
    """Approve a journal entry one after another; returns after each whether it is posted."""
    return [coop.do(one, c("treasury.approve_booking", number)) == PaymentState.PAID for one in approvers]


def read_shillings(coop, one):
    row = coop.ask("assets", "balance", one.address, 1)
    return row.posted / 100 if row else 0


def list_requests(coop):
    return [one.request for one in coop.ask("controls", "requests", None)]
