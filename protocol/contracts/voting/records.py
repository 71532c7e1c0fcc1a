"""Records of voting: policies, proposals, tallies, ballots and delegations."""

from typing import Annotated, Final, TypeAlias

from protocol.contracts.members.records import MemberId, RoleName
from protocol.contracts.stored import program_table
from protocol.contracts.voting.errors import VotingError
from protocol.elections.decision import WHOLE_BP, Tally, Threshold
from protocol.types import Address, ContractId
from protocol.vm.context import fail
from protocol.vm.contract import compute_contract_address
from protocol.vm.keys import uint_key
from protocol.vm.kinds import Choice, Integer, Text
from protocol.vm.records import AtMost, Record, replace
from protocol.vm.tables import Index, Table
from protocol.vm.values import Amount, AssetId, BlockHeight, Hash, Time, Uint8, Uint16, Uint32, Uint63
from protocol.vm.view import View

ID: Final = ContractId(22)
ADDRESS_OF: Final[Address] = compute_contract_address("voting")


class ProposalState(Choice):
    """How far a proposal has come."""

    DRAFT: Final = 1
    """It waits for sponsors."""
    OPEN: Final = 2
    """In discussion until it starts, then put to the vote until it ends."""
    PASSED: Final = 3
    """It waits for its time lock, or to be run again."""
    REJECTED: Final = 4
    NO_QUORUM: Final = 5
    VETOED: Final = 6
    EXECUTED: Final = 7
    LAPSED: Final = 8
    WITHDRAWN: Final = 9
    COUNTING: Final = 10
    """Its time has come; the papers of an election are counted, over several runs."""


class ProposalKind(Choice):
    """What a proposal decides."""

    PROGRAM: Final = 1
    ELECTION: Final = 2
    PRIORITIES: Final = 3


class Vote(Choice):
    """What a ballot says."""

    YES: Final = 1
    NO: Final = 2
    ABSTAIN: Final = 3


class Weight(Choice):
    """What a vote weighs."""

    A_MEMBER_ONE_VOTE: Final = 1
    SHARES: Final = 2


TYPES_MAX: Final = 32
"""Types of proposals."""
POLICY_METHODS_MAX: Final = 64
"""Methods that a type may call."""
VOTING_SECONDS_MAX: Final = 90 * 86_400
DELAY_SECONDS_MAX: Final = 366 * 86_400
SPONSORS_MAX: Final = 1_000
DELEGATORS_MAX: Final = 10
"""Members who can delegate one topic to one member: so many votes he counts when he votes."""
OPEN_PER_MEMBER_MAX: Final = 3
"""Proposals that one member may have in draft, in discussion or put to the vote."""
TRIES_MAX: Final = 3
"""Runs by the chain itself; then anybody may run it until its window ends."""
SALT_BYTES_MIN: Final = 16
HEIGHT_LAST: Final = (1 << 40) - 1

ProposalType: TypeAlias = Annotated[int, Integer("proposal type", 1, TYPES_MAX)]
ProposalId: TypeAlias = Annotated[int, Integer("proposal", 1, (1 << 32) - 1)]
State: TypeAlias = Annotated[Uint8, ProposalState]
VoteChoice: TypeAlias = Annotated[int, Integer("choice", Vote.YES, Vote.ABSTAIN), Vote]
BasisPoints: TypeAlias = Annotated[int, Integer("basis points", 0, WHOLE_BP)]
ShortSpan: TypeAlias = Annotated[int, Integer("seconds", 0, VOTING_SECONDS_MAX)]
LongSpan: TypeAlias = Annotated[int, Integer("seconds", 0, DELAY_SECONDS_MAX)]
PolicyName: TypeAlias = Annotated[str, Text("name", 32)]
Title: TypeAlias = Annotated[str, Text("title", 128)]
TextHash: TypeAlias = Annotated[Hash, "of the text"]


class AllowedMethod(Record):
    """A method that a program may call."""

    contract: Uint16
    method: Uint16


class PolicyTerms(Record):
    """What `set_policy` sets: a policy without its version."""

    name: PolicyName
    weight: Annotated[int, Integer("weight", Weight.A_MEMBER_ONE_VOTE, Weight.SHARES), Weight]
    share_class: Annotated[Uint16, "of weight 2"]
    cap_bp: Annotated[BasisPoints, "most of all shares that one member votes with"]
    quorum_bp: Annotated[BasisPoints, "of the electorate, abstentions included"]
    approval_bp: Annotated[
        int, Integer("basis points", 0, WHOLE_BP - 1), "yes is more than this of yes and no"
    ]
    least_yes_bp: Annotated[BasisPoints, "of the electorate"]
    member_days: Annotated[int, Integer("days", 0, 3660), "for how long a voter is a member already"]
    sponsors: Annotated[int, Integer("members", 0, SPONSORS_MAX), "who must sign for it to be discussed"]
    discussion: ShortSpan
    voting: Annotated[int, Integer("seconds", 1, VOTING_SECONDS_MAX)]
    quiet: Annotated[
        ShortSpan, "added once when the leading side changes, or the quorum comes, so close to the end"
    ]
    timelock: Annotated[LongSpan, "between passing and running"]
    window: Annotated[int, Integer("seconds", 1, DELAY_SECONDS_MAX), "in which it can run"]
    cooldown: Annotated[LongSpan, "until the same may be proposed again after a refusal"]
    deposit_asset: AssetId
    deposit: Annotated[Amount, "given back when the quorum comes"]
    early: Annotated[bool, "ends when nothing can change the result any more"]
    replace: Annotated[bool, "a vote may be changed"]
    sealed: Annotated[bool, "ballots are opened after the vote"]
    two_readings: Annotated[bool, "it passes twice, a time lock apart"]
    veto_role: Annotated[RoleName, "who may stop it from running; empty: no office"]
    veto_bp: Annotated[BasisPoints, "of the members stop it from running; 0: they do not"]
    notice: Annotated[ShortSpan, "ahead of the hearing that each proposal names, in its discussion; 0: none"]
    methods: Annotated[
        tuple[AllowedMethod, ...], AtMost(POLICY_METHODS_MAX), "what its program may call; none: no program"
    ]


class Policy(PolicyTerms):
    """What it takes to decide each type of proposal."""

    version: Uint32


class Proposal(Record):
    """What was proposed and what became of it."""

    type: ProposalType
    title: Title
    document: TextHash
    program_hash: Annotated[Hash, "of the program; zeros: none"]
    calls: Annotated[Uint16, "that differ in what they call and upon what"]
    proposer: MemberId
    snapshot: Annotated[BlockHeight, "standing and weights are those after this block"]
    electorate: Annotated[Uint63, "sum of all weights"]
    created_day: Uint32
    state: State = ProposalState.DRAFT
    sponsors: Uint32 = 0
    starts: Annotated[Time, "of the vote"] = 0
    ends: Time = 0
    first_end: Annotated[Time, "without an extension"] = 0
    ready: Annotated[Time, "from when it may run"] = 0
    expires: Annotated[Time, "until when"] = 0
    tries: Annotated[Uint8, "runs that failed"] = 0
    code: Annotated[Uint32, "why the last run failed; 0: it did not"] = 0
    reading: Annotated[Uint8, "1 or 2"] = 1
    kind: Annotated[Uint8, ProposalKind] = ProposalKind.PROGRAM

    @property
    def is_undecided(self) -> bool:
        """Return whether it is a draft, in discussion or put to the vote."""
        return self.state in (ProposalState.DRAFT, ProposalState.OPEN)


class CastWeights(Record):
    """Weights that were cast, summed as they come."""

    yes: Uint63 = 0
    no: Uint63 = 0
    abstain: Uint63 = 0
    carried_yes: Annotated[Uint63, "by delegates, so it can be taken back"] = 0
    carried_no: Uint63 = 0
    carried_abstain: Uint63 = 0

    @property
    def total(self) -> Tally:
        """Return all that was cast."""
        return Tally(self.yes, self.no, self.abstain)

    @property
    def own(self) -> Tally:
        """Return what members cast for themselves, without what delegates carry."""
        return Tally(
            self.yes - self.carried_yes, self.no - self.carried_no, self.abstain - self.carried_abstain
        )

    def add(self, choice: int, own: int, carried: int) -> "CastWeights":
        """Return the sums with more weight for a choice; a negative weight is taken back."""
        weight = own + carried
        if choice == Vote.YES:
            return replace(self, yes=self.yes + weight, carried_yes=self.carried_yes + carried)
        if choice == Vote.NO:
            return replace(self, no=self.no + weight, carried_no=self.carried_no + carried)
        return replace(self, abstain=self.abstain + weight, carried_abstain=self.carried_abstain + carried)


class Ballot(Record):
    """Who voted how."""

    choice: VoteChoice
    own: Uint63
    carried: Annotated[Uint63, "of members who delegated"]


class SealedBallot(Record):
    """Ballots that are not opened yet."""

    commitment: Hash


class Sponsor(Record):
    """Who signed for a proposal."""


class Delegation(Record):
    """Whom a member lets vote on a type, after the block of each height at which that changed."""

    delegate: MemberId
    slot: Annotated[int, Integer("slot", 0, DELEGATORS_MAX), "0: nobody any more"]


class Slot(Record):
    """Who delegated to a member, slot by slot, after the block of each height at which that changed."""

    member: MemberId
    is_taken: bool


class Counter(Record):
    """Number of the newest proposal, and the one that runs."""

    proposals: Uint32 = 0
    running: Annotated[Uint32, "proposal whose program runs now; 0: none"] = 0


class Deposit(Record):
    """What was left as a deposit."""

    account: Address
    asset: AssetId
    amount: Amount


class Roll(Record):
    """Who can vote on the proposals of a type that were opened in a block."""

    left: Annotated[Uint32, "members up to this number are not counted yet"]
    voters: Annotated[Uint32, "active for long enough, whatever they hold"]
    weight: Annotated[Uint63, "that they can cast"]


POLICIES: Final = Table(ID, 1, "policy", (uint_key("type", 8),), Policy)
FROZEN: Final = Table(
    ID,
    2,
    "frozen_policy",
    (uint_key("proposal", 32),),
    Policy,
    doc="The policy of a proposal, as it was when it was made.",
)


BY_PROPOSER: Final = Index(
    5,
    "by_proposer",
    (uint_key("proposer", 32),),
    lambda _, row: (row.proposer,) if row.is_undecided else None,
)
BY_STATE: Final = Index(6, "by_state", (uint_key("state", 8),), lambda _, row: (row.state,))
PROPOSALS: Final = Table(ID, 3, "proposal", (uint_key("proposal", 32),), Proposal, (BY_PROPOSER, BY_STATE))
PROGRAMS: Final = program_table(ID, 7)

TALLIES: Final = Table(ID, 8, "tally", (uint_key("proposal", 32),), CastWeights)

BALLOTS: Final = Table(ID, 9, "ballot", (uint_key("proposal", 32), uint_key("member", 32)), Ballot)
SEALED_BALLOTS: Final = Table(
    ID, 10, "sealed_ballot", (uint_key("proposal", 32), uint_key("member", 32)), SealedBallot
)
SPONSORS: Final = Table(ID, 11, "sponsor", (uint_key("proposal", 32), uint_key("member", 32)), Sponsor)

DELEGATIONS: Final = Table(
    ID,
    12,
    "delegation",
    (uint_key("member", 32), uint_key("type", 8), uint_key("height_from_end", 40)),
    Delegation,
)
SLOTS: Final = Table(
    ID,
    13,
    "slot",
    (uint_key("delegate", 32), uint_key("type", 8), uint_key("slot", 8), uint_key("height_from_end", 40)),
    Slot,
)

COUNTER: Final = Table(ID, 14, "counter", (), Counter)
DEPOSITS: Final = Table(ID, 15, "deposit", (uint_key("proposal", 32),), Deposit)

ROLLS: Final = Table(
    ID, 34, "roll", (uint_key("height", 40), uint_key("type", 8), uint_key("policy_version", 32)), Roll
)


def roll_key(policy: Policy, proposal: Proposal) -> bytes:
    """Return the key of a proposal's roll."""
    return ROLLS.key(proposal.snapshot + 1, proposal.type, policy.version)


def find_roll(view: View, policy: Policy, proposal: Proposal) -> Roll | None:
    """Return the roll of a vote; None: version 1 opened it. Without gas, so that one costs what it did."""
    return ROLLS.peek(view, roll_key(policy, proposal))


class DormantList(Record):
    """Votes whose quorum leaves dormant members out."""

    opened_at: Annotated[Time, "who is dormant then is left out"]
    last_member: Annotated[MemberId, "at whom the list has looked"] = 0
    is_finished: bool = False
    weight: Annotated[Uint63, "of those who are left out and have not voted"] = 0


class DormantVoter(Record):
    """Dormant members whom the quorum of a vote leaves out."""

    weight: Annotated[Uint63, "0: the member has taken part"]


DORMANT_LISTS: Final = Table(ID, 43, "dormant_list", (uint_key("proposal", 32),), DormantList)
DORMANT_VOTERS: Final = Table(
    ID, 44, "dormant_voter", (uint_key("proposal", 32), uint_key("member", 32)), DormantVoter
)


def find_dormant_list(view: View, number: int) -> DormantList | None:
    """Return the list of a vote's dormant members, or None. Without gas, so that a vote costs what it did."""
    return DORMANT_LISTS.peek(view, DORMANT_LISTS.key(number))


def get_threshold(view: View, number: int, policy: Policy, proposal: Proposal) -> Threshold:
    """Return what passing takes, by the version and the bylaws under which the vote was opened."""
    is_exact, dormant = find_roll(view, policy, proposal) is not None, find_dormant_list(view, number)
    left_out = 0 if dormant is None else dormant.weight
    return Threshold(policy.quorum_bp, policy.approval_bp, policy.least_yes_bp, is_exact, left_out)


def get_policy(view: View, proposal_type: int) -> Policy:
    """Return the policy of a type.

    Raises:
        CallFailed: NO_POLICY.
    """
    policy = find_policy(view, proposal_type)
    if policy is None:
        fail(VotingError.NO_POLICY, "voting.type", None, proposal_type)
    return policy


def find_policy(view: View, proposal_type: int) -> Policy | None:
    """Return the policy of a type, or None."""
    return POLICIES.get(view, POLICIES.key(proposal_type))


def get_frozen(view: View, number: int) -> Policy:
    """Return the policy with which a proposal was made."""
    row = FROZEN.get(view, FROZEN.key(number))
    assert row is not None, "a proposal has its policy"
    return row


def get_proposal(view: View, number: int) -> Proposal:
    """Return a proposal.

    Raises:
        CallFailed: NO_PROPOSAL.
    """
    return PROPOSALS.need(view, PROPOSALS.key(number), VotingError.NO_PROPOSAL, "voting.proposal", number)


def put_proposal(view: View, number: int, proposal: Proposal) -> None:
    """Write a proposal."""
    PROPOSALS.put(view, PROPOSALS.key(number), proposal)


def get_counter(view: View) -> Counter:
    """Return the numbers of the newest proposal and of the one that runs."""
    return COUNTER.get(view, COUNTER.key()) or Counter()


def get_tally(view: View, number: int) -> CastWeights:
    """Return what was cast."""
    return TALLIES.get(view, TALLIES.key(number)) or CastWeights()
