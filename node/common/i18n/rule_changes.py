"""What each later version of a builtin contract changes, in the words that members read before they vote."""

from collections.abc import Callable
from typing import Any, Final, NamedTuple

from node.common.i18n.message import Message, _
from protocol.builtins import BUILTINS, NEWEST, REGISTRY
from protocol.codec import Value
from protocol.contracts import privacy
from protocol.contracts.registry import contract as registry
from protocol.vm.contract import Contract
from protocol.vm.program import NO_ACTOR

UPGRADE: Final = next((registry.CONTRACT.id, m.id) for m in registry.CONTRACT.methods if m.name == "upgrade")


SUBJECTS: Final = {
    "auth": _("Signing"),
    "registry": _("Modules"),
    "voting": _("Votes"),
    "shares": _("Shares"),
    "savings": _("Savings"),
    "lending": _("Loans"),
    "security": _("Guarantees"),
    "assets": _("Cash"),
    "members": _("Members", "rule changes"),
    "treasury": _("Treasury"),
    "surplus": _("Surplus"),
    "opening": _("Data migration"),
    "audit": _("Audit"),
    "controls": _("Internal control"),
    "privacy": _("Private proofs"),
    "charges": _("Charges"),
    "multisig": _("Joint signatures"),
    "sched": _("Scheduled jobs"),
    "settlement": _("Leaving and nominees"),
    "teller": _("Deposits at the counter"),
    "directory": _("Member directory"),
    "bank": _("Bank statements"),
}
CHANGES: Final[dict[tuple[str, int], tuple[Message, ...]]] = {
    ("controls", 1): (
        _("The board decides by a majority of its sitting directors. One director can no longer act for it."),
        _("Officers' limits apply to the sum over a period, and nobody approves what benefits them."),
        _("Appointments and large payments wait in an approvals queue, where a supervisor can veto them."),
        _("A report of a member's death has no effect until a second officer confirms it."),
        _(
            "Earlier appointments remain valid. Any operator can list those that one director made alone, "
            "and the accounts that were recovered: coopd contract upgrades"
        ),
    ),
    ("auth", 2): (
        _("Members can sign on the members' page, using a phone or a browser."),
        _("An account can declare that it acts only as an adviser."),
    ),
    ("registry", 2): (
        _("A single vote turns a module, such as campaigns, on or off."),
        _("The board cannot change or remove a module or plugin that the members approve from now on."),
    ),
    ("voting", 2): (
        _("A quorum counts only votes that can be cast."),
        _(
            "Abstentions cannot stand in for yes votes: with a quorum of 10, a simple majority needs at "
            "least 5 yes votes."
        ),
        _("Fractions are exact: 66.66 % means at least two thirds, so a bylaw can require that majority."),
        _("Members can choose to hold elections and recalls by secret ballot."),
        _("Votes that are already open continue under their existing rules."),
    ),
    ("shares", 2): (
        _("The annual cap always allows at least one share to be redeemed, unless it is 0 %."),
        _("After a loss, a redemption is rounded once on the total, not for each share."),
        _("Both changes also apply to pending requests."),
    ),
    ("savings", 2): (
        _("A term deposit keeps its rate until maturity, whether rates rise or fall."),
        _("After maturity, it earns the product's current rate each day."),
        _("Existing deposits keep the rate that they have when this change takes effect."),
    ),
    ("lending", 2): (
        _("A loan product can require the borrower to have completed a course."),
        _("A payoff that arrives a few days late costs only the interest for those days."),
        _("Paying early never costs more interest."),
        _("Interest and penalties together stay within their cap."),
        _("No late fee is charged on an instalment that is paid in full and on time."),
        _("Equal instalments are all the same amount, and are rounded as agreed."),
        _("Rescheduling a loan does not start a new interest-free period."),
        _("A loan officer can backdate a payment to the day it was received."),
        _("A loan officer cannot waive charges on, reverse payments on, or call in their own loan."),
        _("Savings are applied to an overdue loan even when they repay it in full."),
        _("Money that the borrower has pledged is used before the guarantors' money."),
        _("An auction of collateral ends once the arrears are paid or rescheduled."),
        _("Existing loans keep their schedules, and amounts already due remain due."),
    ),
    ("security", 2): (
        _("A guarantor who is replaced keeps the right to recover what they have paid."),
        _("The value of collateral is rounded once, not at each change."),
    ),
    ("assets", 2): (_("Cash and current account balances can be imported from existing records."),),
    ("members", 2): (
        _("A registrar can certify that a member has completed a course."),
        _("Members can be imported from existing records, with their original joining dates."),
    ),
    ("treasury", 2): (
        _(
            "Treasurers can post journal entries for equipment, debts and other income and expenses; these "
            "are approved in the same way as payments."
        ),
        _("Funds and general ledger accounts can be imported from existing records."),
        _(
            "A year is closed with the income and expenses of its own twelve months, whenever the closing "
            "takes place."
        ),
        _(
            "The board can allocate to funds only from closed years; the indivisible reserve can only be "
            "used to cover a loss."
        ),
    ),
    ("treasury", 3): (
        _(
            "An approved journal entry is rejected if it can no longer be posted when its waiting period "
            "ends."
        ),
        _(
            "Bank charges, bank interest and expenses paid from the bank or a till are posted by approved "
            "journal entries."
        ),
    ),
    ("sched", 2): (
        _(
            "Standing orders and daily processing wait while a service is paused, and then resume "
            "automatically."
        ),
        _(
            "The board or a vote can retry any job that has stopped after failing, including a standing "
            "order."
        ),
        _("The co-op's own stopped jobs are retried whenever new rules take effect, beginning with these."),
    ),
    ("surplus", 1): (
        _(
            "A year's surplus can be distributed to members in proportion to shares, savings or patronage. "
            "Each distribution plan needs a vote."
        ),
    ),
    ("opening", 1): (
        _("A branch's records, including shares, savings and loans, can be imported after a vote."),
    ),
    ("audit", 1): (
        _(
            "The supervisors, or a members' vote, can give an auditor access to the books for a limited "
            "time; you can see who has read your records."
        ),
        _("Findings by auditors and members remain on the ledger until they are answered and closed."),
        _("Members set the limits at which the board is warned."),
    ),
    ("charges", 1): (
        _("The co-op can decide charges as it decides products. This version itself introduces none."),
        _("You see a charge on a withdrawal, a loan or your exit before you sign."),
        _("A monthly or yearly charge begins 30 days after its decision and never overdraws your account."),
    ),
    ("privacy", 1): (
        _("The proof of one record no longer reveals other members' ballots, loans or balances."),
        _("Programs that check proofs themselves must be updated first. Saved proofs remain valid."),
        _("This change cannot be undone."),
    ),
    ("auth", 3): (
        _("Each signer counts once, even one whom a key policy names both personally and by role."),
        _("A passkey signature is refused if another website requested it from inside a frame."),
        _("Officers and tellers get 25 times the free gas of a member in addition, for their work."),
    ),
    ("multisig", 2): (
        _("Each approver counts once, even one whom a key policy names both personally and by role."),
        _("The amount of an approval rule limits the total of 30 days, not each payment."),
    ),
    ("opening", 2): (
        _(
            "An import can never bring in more than the totals that were approved, and credits only the "
            "members that it imports."
        ),
        _("An import gives only the offices that its decision names."),
    ),
    ("voting", 3): (
        _("A secret vote needs at least two clerks."),
        _("A bylaw can leave dormant members out of the quorum until they vote."),
        _("A secret vote fails unless the clerks have signed every requested token 6 hours before it ends."),
        _(
            "A deposit that a frozen account cannot receive waits to be claimed, and no longer blocks the "
            "vote."
        ),
        _("Large votes are counted faster, and a passed proposal waits for a paused service to resume."),
    ),
    ("lending", 3): (
        _("A new loan product can lock the savings that qualified a loan, and own savings count as cover."),
        _(
            "Somebody who pays on another member's loan no longer learns who the borrower is or how much is "
            "owed."
        ),
        _(
            "A standing order that pays what is due on another member's loan stops working; replace it with "
            "one for a fixed amount."
        ),
        _("A loan that the daily run cannot process is reported and tried again; the others go on."),
        _("After an outage of three days or more, penalties, notices and collection wait for a week."),
        _("In that week the board can waive all penalties of the outage by one resolution."),
        _("An instalment that is paid early waits for its due day; a prepayment has to be asked for."),
        _("A new loan product can set a due day, respect days of rest, and allow top-ups."),
        _("A member who is in arrears or owes a charged-off loan cannot take out money up to that amount."),
        _(
            "The borrower's own money is used before any guarantee. Earlier loans keep their terms for the "
            "current account."
        ),
        _("No penalties are charged while the account of a deceased borrower is frozen."),
        _("Arrears send a new application to the committee, which must give a reason to override a rule."),
        _("The committee, with the board, can write a loan off early."),
        _("The approval of a new schedule can name its number of instalments."),
    ),
    ("settlement", 1): (
        _("A member who leaves is settled in one step: savings repay the debts, and the rest is paid out."),
        _("A member can name up to 8 nominees. After a death, two directors pay the estate by that list."),
    ),
    ("savings", 3): (
        _("The co-op can offer member deposits, which are paid out only on leaving, after notice."),
        _("The executor of an estate, and an expelled member, can withdraw and close savings."),
        _("An account whose interest cannot be credited is reported and tried again; the others go on."),
    ),
    ("shares", 3): (
        _("A redemption that cannot be processed is reported and tried again; those behind it go on."),
        _("A member who is not in arrears can transfer shares to another member, if two directors approve."),
    ),
    ("assets", 3): (
        _("One signature pays a list of up to 1,024 accounts."),
        _("A list is paid only once under its reference."),
        _("Each cash deposit gets the next receipt number of its till."),
        _("Cash that waits for a second count stays in the books until it is confirmed or refunded."),
        _("Tills are counted by two officers, and a teller owes what is missing."),
        _("You can cancel a request for cash until it is paid."),
        _("A bank statement is compared with the books of its day, so a correct one never stops deposits."),
    ),
    ("bank", 1): (
        _(
            "Money that you pay into the co-op's bank account with your payment reference is credited once "
            "two officers have approved the statement. A loan payment counts from the bank's booking day."
        ),
        _(
            "For 180 days, a payment that the bank reverses or that was credited to you by mistake can be "
            "taken back without your signature. You owe what you had already spent of it."
        ),
        _("Every member can see whether the books agree with the bank's latest statement."),
        _("The board links the bank accounts, and can appoint bookkeepers to prepare their statements."),
    ),
    ("directory", 1): (
        _(
            "Names, phone numbers, ID documents and notes can be kept on the nodes that hold the office "
            "directory. Whoever administers such a node can read names beside balances."
        ),
        _("Staff can look you up by name, and you can see who has opened your file."),
        _(
            "A change of your phone number or email takes a second officer or two days, in which you can "
            "reject it."
        ),
        _("Your file can be erased five years after you leave, unless the members decide on another period."),
    ),
    ("teller", 1): (
        _(
            "A teller can credit your cash to your loans, savings and shares. The rest pays what is due on "
            "your loans, and then stays in your current account."
        ),
        _(
            "For 7 days, a treasurer can approve the reversal of a mistaken cash deposit without your "
            "signature. You get a notice, and you owe what you had already spent of it."
        ),
        _("What you owe for a reversal is held in your current account, and taken from it each night."),
    ),
    ("security", 3): (
        _("A refused call on another member's loan no longer shows who the borrower is."),
        _("A guarantor of a top-up can promise the savings that the replaced loan locks."),
        _(
            "An applicant can ask you for a guarantee. You see the loan's amount and term, and accept or "
            "decline."
        ),
        _("You can be asked at most three times for one loan."),
    ),
    ("members", 3): (
        _("The day of a resignation or expulsion is recorded, and notice periods count from it."),
        _("A refused call no longer shows another member's status."),
        _("Only the member, a registrar or a director can complete a member's exit."),
        _("A sitting director or supervisor can be elected again, which extends their term."),
        _("The days on which an estate is frozen are recorded, so that they cost no loan penalties."),
        _(
            "A bylaw can make accounts dormant after months without activity, 30 days after a notice. The "
            "member's own device reactivates one at once; at the counter it takes two officers."
        ),
    ),
    ("surplus", 2): (
        _("Only the member, a treasurer or a director can forfeit surplus that was not collected in time."),
    ),
}


def explain_version(later: Contract) -> tuple[Message, ...]:
    """Return a heading, then what a later version of a builtin changes.

    A chain may skip versions, so the changes of the earlier ones follow.
    """
    heading = _(
        "{subject}: version {version} of the rules", subject=SUBJECTS[later.name], version=later.version
    )
    lines = [heading, *CHANGES[later.name, later.version]]
    for version in range(later.version - 1, 0, -1):
        if earlier := CHANGES.get((later.name, version)):
            included = _("It includes version {version}, which the co-op may already run:", version=version)
            lines += [included, *earlier]
    return tuple(lines)


def make_upgrade(later: Contract) -> Value:
    """Return the call by which members take a version as soon as it can run."""
    return (*UPGRADE, NO_ACTOR, (later.id, later.version, later.compute_fingerprint(), "", 0))


def explain_upgrade(call: Value) -> tuple[Message, ...]:
    """Return what a call changes; nothing unless it decides the very version that this software has."""
    match call:
        case (contract, method, _, (int(number), int(version), fingerprint, "", 0)):
            later = REGISTRY.find(number, version) if (contract, method) == UPGRADE else None
            if later and (later.name, version) in CHANGES and fingerprint == later.compute_fingerprint():
                return explain_version(later)
    return ()


class Newer(NamedTuple):
    """A version that this software has and a chain does not run."""

    contract: Contract
    is_decided: bool

    @property
    def needs_own_vote(self) -> bool:
        """Return whether it is never proposed with the others, because outside programs must follow it."""
        return self.contract.id == privacy.ID


def list_newer(ask: Callable[[str], Any]) -> list[Newer]:
    """List the newest versions that a chain does not run yet.

    Args:
        ask: calls a method of its gateway.
    """
    # In this order, so that one which begins between the two answers is not taken for undecided.
    decided = {one["contract"] for one in ask("registry_upgrades")["value"]}
    running = {one["contract"]: one["version"] for one in ask("registry_versions")["value"]}
    running = {first.id: first.version for first in BUILTINS} | running
    found = [REGISTRY.find(number, version) for number, version in NEWEST if version > running.get(number, 0)]
    return [Newer(later, later.id in decided) for later in found if later]


def format_changes(changes: tuple[Message, ...], tr: Callable[[str], str]) -> list[str]:
    """Write a heading and its changes as lines of a terminal."""
    return [("  - " if at else "") + tr(one) for at, one in enumerate(changes)]


def report_newer(found: list[Newer], tr: Callable[[str], str]) -> tuple[list[dict[str, Any]], str]:
    """Return newer versions for programs, and for people with what to do next."""
    rows, lines = [], []
    for newer in found:
        later, is_decided = newer
        changes = explain_version(later)
        named = {"contract": later.id, "name": later.name, "version": later.version}
        rows.append(
            {
                **named,
                "isDecided": is_decided,
                "needsOwnVote": newer.needs_own_vote,
                "changes": [tr(one) for one in changes[1:]],
            }
        )
        lines += format_changes(changes, tr)
        if is_decided:
            lines.append(
                tr(
                    "  Approved: it takes effect within a day once two thirds of the operators have "
                    "installed this software."
                )
            )
        elif newer.needs_own_vote:
            lines.append(tr("  This needs a vote of its own: coop upgrades propose --private-proofs"))
    if not found:
        lines.append(tr("The co-op is running the latest contract versions that this software provides."))
    elif not all(one.is_decided or one.needs_own_vote for one in found):
        lines.append(tr("Any member can put them to a vote: coop upgrades propose"))
    return rows, "\n".join(lines)
