"""`coop upgrades`: the newer rules that this software has, and one proposal that takes them all."""

from cyclopts import App

from node.backoffice.terms.describe import describe_program
from node.backoffice.terms.proposals import find_vote_for
from node.cli.member.actions import act, show_receipt
from node.cli.member.actor import open_actor
from node.cli.member.member_session import session, tr
from node.client.arguments import pin_program
from node.client.rpc import RpcClient
from node.common.failure import Failure
from node.common.i18n.message import _
from node.common.i18n.rule_changes import SUBJECTS, UPGRADE, list_newer, make_upgrade, report_newer
from node.common.i18n.shared_messages import NOTHING_PROPOSED
from protocol.contracts.voting import proposals as voting
from protocol.contracts.voting.hearings import NO_DOCUMENT

rules_app = App(
    name="upgrades", help="View the contract upgrades included in this software, and put them to a vote."
)
NAMED_IN_TITLE = 5
"""Subjects: a title has 128 bytes."""


@rules_app.default
def show() -> None:
    """Show the contract upgrades included in this software, and what they change."""
    session.terminal.show(*report_newer(list_newer(session.client().call), tr))


@rules_app.command
def propose(*, private_proofs: bool = False, dry_run: bool = False) -> None:
    """Put all available contract upgrades to a members' vote.

    Args:
        private_proofs: Propose only the switch to private proofs, which needs a vote of its own.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    undecided = [one for one in list_newer(actor.client.call) if not one.is_decided]
    wanted = [one.contract for one in undecided if one.needs_own_vote == private_proofs]
    if not wanted:
        raise Failure(
            NOTHING_PROPOSED,
            _("the remaining upgrades are not part of this vote.")
            if undecided
            else _("all contract upgrades in this software are already in effect or approved."),
            _("see: coop upgrades"),
            "cli.nothing",
        )
    program = pin_program(tuple(map(make_upgrade, wanted)), actor.words.contracts)
    _check_not_proposed(actor.client, program)
    kind = int(find_vote_for(actor.words, {UPGRADE: "registry.upgrade"}))
    subjects = tr(", ").join([tr(SUBJECTS[one.name]).lower() for one in wanted[:NAMED_IN_TITLE]])
    title = tr("New rules for {subjects}", subjects=subjects)
    title += tr(" and more") * (len(wanted) > NAMED_IN_TITLE)
    session.terminal.note("\n".join([title, *describe_program(program, actor.words)]))
    call = voting.propose.instruction(actor.address, kind, title, NO_DOCUMENT, program)
    show_receipt(act(actor, (call,), dry_run=dry_run), actor.words)


def _check_not_proposed(client: RpcClient, program: bytes) -> None:
    for state in ("draft", "open", "passed"):
        after = 0
        while after is not None:
            page = client.call("gov_list", state=state, after=after)
            for number in [row["proposal"] for row in page["items"]]:
                if client.call("voting_program", proposal=number)["value"] == "0x" + program.hex():
                    raise Failure(
                        NOTHING_PROPOSED,
                        _("proposal {number} already proposes the same.", number=number),
                        _("see: coop vote show {number}", number=number),
                        "cli.nothing",
                    )
            after = page["next"]
