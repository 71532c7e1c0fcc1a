"""A co-op with one of everything that an officer acts on, and a call of each gated method."""

from functools import cache, partial
from types import SimpleNamespace

from protocol.contracts.charging.records import Price
from protocol.contracts.directory.records import EntryKind
from protocol.contracts.lending.queries import query_product
from protocol.contracts.policies import single_key_policy
from protocol.contracts.security.records import PAPER
from protocol.vm.records import replace as replace_record
from protocol.vm.records import to_value
from tests.protocol.contracts.charges.charging import decide, set_balance
from tests.protocol.contracts.controls.jobs import (
    apply_for_loan,
    book,
    deposit,
    make_overdue,
    repay,
)
from tests.protocol.founded import DAY, DOC, c, staffed
from tests.protocol.ledger_world import person

PUPPETS = [person(f"puppet {n}") for n in range(3)]
"""Keys that anybody could make."""


def open_file(coop, member):
    coop.do(
        coop.registrar,
        c("directory.add_record", member, DOC, DOC),
        c("directory.propose_contacts", member, bytes(32)),
        c("directory.attach", member, EntryKind.NOTE, DOC),
    )


@cache
def prepare_examples():
    """Return a co-op with one of everything that an officer can act on, and for each method a call by
    anybody.
    """
    coop = staffed()
    member, borrower, applicant, lost, reader = (
        *coop.members[20:22],
        person("applicant"),
        *coop.members[22:24],
    )
    teller, share = person("till2"), coop.share
    set_balance(coop, reader, 0)
    charge = decide(coop, price=Price(amount=1))
    loan = make_overdue(coop, borrower)
    event = repay(coop, borrower, loan)
    coop.do(borrower, c("lending.ask_plan", borrower, loan, 1))
    set_balance(coop, borrower, 0)  # so that no set-off pays the penalties
    coop.wait(70 * DAY)  # the repayment has covered the next instalment too
    set_balance(coop, borrower, 1)
    recent = coop.do(borrower, c("lending.repay", borrower, loan, 1)) and event + 1
    application = apply_for_loan(coop, member)
    coop.do(coop.committee[0], c("lending.give_reason", application, DOC))
    product = coop.read(query_product.question(1)).terms
    secured = to_value(replace_record(product, name="Secured", collateral=(PAPER,)))
    coop.checked(
        coop.directors[-1], c("security.set_kind", PAPER, 0, 10_000), c("lending.create_product", *secured)
    )
    pledged = coop.do(member, c("lending.apply", member, 3, share, 1, 10_000 * share, ""))
    piece = coop.do(member, c("security.pledge_document", member, pledged, DOC))
    coop.checked(coop.directors[-1], c("members.grant_role", coop.members[26], "recorder", 0))
    start = coop.time + 9 * DAY
    coop.checked(coop.directors[-1], c("treasury.open_stream", 1, member, 1, 1, start, start + 1))
    payment = coop.do(member, c("treasury.request", 1, member, share, DOC))
    booking = book(coop, coop.directors[-1], member, 1)
    coop.bring_cash(coop.till, coop.members[24], share)
    hold = coop.do(teller, deposit(coop, member, 60, teller))
    coop.do(teller, deposit(coop, lost, 1, teller))
    coop.do(lost, c("shares.buy", lost, 1, 1), c("shares.request_transfer", lost, 1, 1, coop.number[member]))
    applied = coop.do(coop.registrar, c("members.apply", 1, applicant, DOC, None))
    coop.do(coop.directors[-1], c("recovery.attest", lost, single_key_policy(PUPPETS[0].key), DOC))
    engagement = coop.do(coop.supervisor, c("audit.engage", reader, 1, 1, 1, 2, coop.time + DAY))
    request, _ = coop.file(coop.directors[-1], [], c("treasury.create_fund", "roof", "a roof", 1, False))
    for puppet in PUPPETS:
        coop.do(coop.registrar, c("auth.open", puppet))
    open_file(coop, member)
    made = SimpleNamespace(
        loan=loan,
        recent=recent,
        application=application,
        pledged=pledged,
        piece=piece,
        payment=payment,
        booking=booking,
        hold=hold,
        applied=applied,
        engagement=engagement,
        request=request,
        lost=lost,
        owed=(reader, charge),
    )
    return coop, partial(list_examples, coop, made)


def list_loan_examples(coop, made):
    return {
        "lending.approve": (made.application,),
        "lending.backdate": (made.loan, made.recent, coop.today - 5),
        "lending.give_reason": (made.application, DOC),
        "lending.grant_plan": (made.loan, 1),
        "lending.reject": (made.application,),
        "lending.reschedule": (made.loan,),
        "lending.reverse": (made.loan, made.recent),
        "lending.waive": (made.loan, False, 1),
        "lending.write_off": (made.loan, DOC),
    }


def list_examples(coop, made, who):
    """Return the arguments with which somebody would call each method."""
    member, puppet, teller = coop.members[20], PUPPETS[0], person("till2")
    share, number, expense = coop.share, coop.number, (5020, 0, None)
    return {
        "assets.attest": (who, 1, 0, DOC, coop.time - 1),
        "assets.cash_in": (who, puppet, 1, share, b"in"),
        "assets.confirm_cash": (made.hold,),
        "assets.count_cash": (coop.till, 1, 0, coop.ask("assets", "cashier", coop.till.address, 1).float),
        "assets.hand_over": (teller, coop.till, 1, 1),
        "assets.draw": (who, coop.bank, 1, share, b"draw"),
        "assets.refund_cash": (made.hold,),
        "assets.set_cashier": (puppet, 1, share, share, share),
        "assets.settle": (who, teller, 1, share, b"settle"),
        "audit.end": (made.engagement,),
        "audit.engage": (puppet, 1, 1, 1, 2, coop.time + DAY),
        "auth.open": (person("new"),),
        "charges.waive": (*made.owed, 1),
        "controls.reject": (made.request,),
        "controls.review": (coop.height, DOC),
        "controls.stop_letter": (member,),
        "controls.stop": (teller, False),
        "directory.add_record": (puppet, DOC, DOC),
        "directory.detach": (DOC,),
        "directory.propose_contacts": (member, DOC),
        "directory.set_contacts": (member, DOC, bytes(32)),
        "directory.set_identity": (member, DOC, bytes(32)),
        "directory.set_pepper": (None, DOC),
        "directory.set_record": (member, DOC, bytes(32)),
        **list_loan_examples(coop, made),
        "members.apply": (1, puppet, DOC, None),
        "members.attest_kyc": (made.applied, 1, 1 << 30, DOC, DOC),
        "members.certify": (number[member], DOC, coop.time + DAY),
        "members.decline": (made.applied,),
        "members.grant_role": (puppet, "registrar", 0),
        "members.report_death": (number[member], DOC),
        "members.suspend": (number[member], DOC),
        "recovery.attest": (member, single_key_policy(puppet.key), DOC),
        "recovery.confirm": (made.lost,),
        "security.value": (made.pledged, made.piece, 1, DOC),
        "surplus.note": ("hours", 2026, ((number[member], 1),)),
        "teller.confirm": (made.hold,),
        "teller.deposit": (who, coop.members[24], 1, share, b"", ()),
        "teller.enter_paper_deposit": (who, coop.members[24], 1, share, b"P1", (), coop.today),
        "teller.enter_paper_withdrawal": (who, coop.members[24], 1, 1, b"P2", 0, coop.today),
        "teller.reverse": (teller, 1, 2, "the wrong member"),
        "shares.approve_transfer": (number[made.lost], 1, 1, number[coop.members[20]]),
        "shares.decline_transfer": (number[made.lost], 1),
        "treasury.approve": (made.payment,),
        "treasury.approve_booking": (made.booking,),
        "treasury.book_dated": (1, expense, (2010, 0, puppet.address), share, DOC, coop.today),
        "treasury.book": (1, expense, (2010, 0, puppet.address), share, DOC, 0),
        "treasury.reject": (made.payment,),
        "treasury.reject_booking": (made.booking,),
        "treasury.stop_stream": (1,),
    }
