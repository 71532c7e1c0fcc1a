"""What each later version of a builtin contract changes, in the words that members read before they vote."""

from collections.abc import Callable
from typing import Any, Final, NamedTuple

from node.common.i18n.message import Message, _
from protocol.builtins import BUILTINS, LATER_VERSIONS, NEWEST, REGISTRY, RULE_SETS
from protocol.codec import Value
from protocol.contracts import privacy
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.registry import contract as registry
from protocol.vm.contract import Contract
from protocol.vm.program import NO_ACTOR

UPGRADE: Final = next((registry.CONTRACT.id, m.id) for m in registry.CONTRACT.methods if m.name == "upgrade")


SUBJECTS: Final = {
    "auth": _("Signing"),
    "registry": _("Modules"),
    "recovery": _("Lost keys and letters"),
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
INTRODUCTIONS: Final[dict[str, tuple[Message, ...]]] = {
    "controls": (
        _("The board decides by a majority of its sitting directors. One director can no longer act for it."),
        _("Officers' limits apply to the sum over a period, and nobody approves what benefits them."),
        _("Appointments and large payments wait in an approvals queue, where a supervisor can veto them."),
        _("A report of a member's death has no effect until a second officer confirms it."),
        _(
            "Earlier appointments remain valid. Any operator can list those that one director made alone, "
            "and the accounts that were recovered: coopd contract upgrades"
        ),
    ),
    "surplus": (
        _(
            "A year's surplus can be distributed to members in proportion to shares, savings or patronage. "
            "Each distribution plan needs a vote."
        ),
    ),
    "opening": (_("A branch's records, including shares, savings and loans, can be imported after a vote."),),
    "audit": (
        _(
            "The supervisors, or a members' vote, can give an auditor access to the books for a limited "
            "time; you can see who has read your records."
        ),
        _("Findings by auditors and members remain on the ledger until they are answered and closed."),
        _("Members set the limits at which the board is warned."),
    ),
    "charges": (
        _("The co-op can decide charges as it decides products. This version itself introduces none."),
        _("You see a charge on a withdrawal, a loan or your exit before you sign."),
        _("A monthly or yearly charge begins 30 days after its decision and never overdraws your account."),
    ),
    "privacy": (
        _("The proof of one record no longer reveals other members' ballots, loans or balances."),
        _("Programs that check proofs themselves must be updated first. Saved proofs remain valid."),
        _("This change cannot be undone."),
    ),
    "settlement": (
        _("A member who leaves is settled in one step: savings repay the debts, and the rest is paid out."),
        _("A member can name up to 8 nominees. After a death, two directors pay the estate by that list."),
    ),
    "bank": (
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
    "directory": (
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
    "teller": (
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
}
"""What adopting a new contract means. The changes of a later version are in the contract's `rules.py`."""


def list_changes(contract: Contract, version: int) -> tuple[Message, ...]:
    """List what one version of a builtin changes for members."""
    if version == 1:
        return INTRODUCTIONS.get(contract.name, ())
    return tuple(map(Message, RULE_SETS[contract.id].describe(version, for_members=True)))


def explain_version(later: Contract) -> tuple[Message, ...]:
    """Return a heading, then what a later version of a builtin changes.

    A chain may skip versions, so the changes of the earlier ones follow.
    """
    heading = _(
        "{subject}: version {version} of the rules", subject=SUBJECTS[later.name], version=later.version
    )
    lines = [heading, *list_changes(later, later.version)]
    for version in range(later.version - 1, 0, -1):
        if earlier := list_changes(later, version):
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
            if later and later in LATER_VERSIONS and fingerprint == later.compute_fingerprint():
                return explain_version(later)
    return ()


def adopts_limits(call: Value) -> bool:
    """Return whether a call decides a version of `controls` that has the five limits on officers."""
    match call:
        case (contract, method, _, (ControlsRules.CONTRACT, int(version), *_)):
            return (contract, method) == UPGRADE and version >= ControlsRules.imprest_limits.version
    return False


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
        lines.append(tr("The board can adopt them: coop network upgrade"))
        lines.append(tr("Any member can put them to a vote: coop upgrades propose"))
    return rows, "\n".join(lines)
