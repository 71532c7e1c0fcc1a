"""RPC methods for generated forms and for Governance: the co-op's roles, and the test run of a proposal."""

from typing import Any

from node.backoffice.vote_rehearsal import list_types, rehearse_vote
from node.client.json_values import from_hex
from node.gateway.dispatch import Method, NoParams
from node.gateway.method_access import ANY_OFFICE, Access, Log
from node.gateway.methods.due import open_moment
from node.gateway.methods.param_types import Hex, Params
from node.gateway.next_block import make_block
from node.gateway.permissions.offices import READ_ALL, caller_holds
from node.gateway.schemas import Form, ReceiptForm, receipt_form
from node.gateway.service import Call
from protocol.chain.receipt import Receipt
from protocol.contracts.members.records import ROLES
from protocol.errors import CallFailed, Rejected
from protocol.types import Gas, TxId


class RehearsalParams(Params):
    """The program of a proposal."""

    program: Hex


class VoteType(Form):
    """A proposal type with the rules that a proposer needs to know; periods are in seconds."""

    type: int
    name: str
    sponsors: int
    discussion: int
    voting: int
    timelock: int
    notice: int
    quorum_bp: int
    two_readings: bool


class VoteRehearsal(Form):
    """The types that may decide a program, and its receipt if it passed now.

    A test run can show anybody's balance, so `receipt` is nil unless the caller reads all books.
    """

    types: list[VoteType]
    receipt: ReceiptForm | None


class RoleNames(Form):
    """Names of roles."""

    items: list[str]


async def rehearse(call: Call, params: RehearsalParams) -> VoteRehearsal:
    """Find the proposal types for a program, and run it with the authority of a members' vote."""
    program, may_try = from_hex(params.program, "program"), caller_holds(call, *READ_ALL)
    with open_moment(call) as at:
        try:
            found = list_types(at.view, at.registry, program)
        except CallFailed as failed:
            raise Rejected(failed.code, failed.reason.rule) from failed
        types = [VoteType.of(policy, type=number) for number, policy in found]
        if not (types and program and may_try):
            return VoteRehearsal(types, None)
        block = make_block(call, at)
        ran = rehearse_vote(at.view, at.registry, block, program)
    receipt = Receipt(
        TxId(block.program_id), block.height, 0, ran.code, Gas(0), (), (), ran.failed_instruction, ran.reason
    )
    return VoteRehearsal(types, receipt_form(receipt, call.facts))


async def list_roles(call: Call, params: NoParams) -> RoleNames:
    """List the roles that the co-op has defined."""
    with call.view() as view:
        return RoleNames([ROLES.parts(key)[0] for key, _ in ROLES.scan(view)])


METHODS: tuple[Method[Any], ...] = (
    Method(
        "gov_rehearse",
        RehearsalParams,
        VoteRehearsal,
        "The proposal types that may decide a program, and whether it would succeed if it passed now.",
        rehearse,
        access=Access(offices=(ANY_OFFICE,), log=Log.NEVER),
        param_texts={"program": "a stored program without actors; empty for an advisory vote"},
    ),
    Method(
        "staff_listRoles",
        NoParams,
        RoleNames,
        "The roles that the co-op has defined.",
        list_roles,
        access=Access(offices=(ANY_OFFICE,), log=Log.NEVER),
    ),
)
