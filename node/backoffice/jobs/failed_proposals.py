"""Proposals that the members have passed, but whose programs have failed."""

from collections.abc import Iterator
from typing import NamedTuple

from node.backoffice.upgrade_conflicts import read_upgrades
from node.common.error_catalog import by_code
from node.common.i18n.message import Message, _
from protocol.contracts.registry.rules import RegistryRules
from protocol.contracts.stored import load_program
from protocol.contracts.voting.records import BY_STATE, PROGRAMS, PROPOSALS, ProposalState, get_proposal
from protocol.vm.contract import Registry
from protocol.vm.view import View


class FailedProposal(NamedTuple):
    """A proposal that has not taken effect. The text is public, so it leaves out the title."""

    number: int
    proposer: int
    text: Message
    command: str


def list_failed_proposals(view: View, registry: Registry, now: int) -> Iterator[FailedProposal]:
    """List each until it runs or expires, or until all its upgrades have been adopted in another way."""
    for __, number in PROPOSALS.scan_index(view, BY_STATE, ProposalState.PASSED):
        proposal = get_proposal(view, number)
        if not proposal.code or proposal.expires < now:
            continue
        upgrades = read_upgrades(registry, load_program(view, PROGRAMS, number))
        in_force = [one is not None and one.is_in_force(registry) for one in upgrades]
        if not any(in_force) or (RegistryRules.of(registry).least_versions and not all(in_force)):
            text = _(
                "Proposal {n} passed, but its program failed ({error}). Remove the cause and run it again",
                n=number,
                error=by_code(proposal.code).slug,
            )
            command = f"coop call voting execute {number}"
        elif not all(in_force):
            text = _(
                "Proposal {n} passed, but cannot take effect, because one of its upgrades was adopted "
                "separately. The board can adopt the others",
                n=number,
            )
            command = "coop network upgrade"
        else:
            continue
        yield FailedProposal(number, proposal.proposer, text, command)
