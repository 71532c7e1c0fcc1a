"""Who counts as a person: the holders of roles, the sitting board, and the founders until they hand over.

The founding account is the one that holds the role of the council. It passes any resolution until it hands
over to the directors. Afterwards it counts only while it is the same body as the board: each of its keys
belongs to a sitting director, and it takes a majority of the board to sign for it. Otherwise it loses its
roles, permanently.
"""

from collections.abc import Sequence
from typing import Final

from protocol.contracts import auth
from protocol.contracts.assets.records import CASHIERS, CUSTODIANS
from protocol.contracts.bank_links import find_link
from protocol.contracts.controls.persons import find_person
from protocol.contracts.controls.records import BOARD_STATE, Board
from protocol.contracts.controls.roles import (
    CASHIER,
    CUSTODIAN,
    ELECTED,
    MANAGER,
    PREPARERS,
    SUPERVISORS,
    list_unsigning,
)
from protocol.contracts.controls.sites import needs_two_operators
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.members.records import BOARD, OFFICES
from protocol.contracts.multisig.records import RULES
from protocol.contracts.policies import (
    AccountLeaf,
    KeyLeaf,
    Policy,
    RoleLeaf,
    address_of_key,
    list_keys,
    read_policy,
)
from protocol.contracts.registry.records import COUNCIL
from protocol.contracts.restrictions import CONFIRMED_KEYS, STOPS, find_account_of_key, is_stopped
from protocol.contracts.stored_policies import peek_policy
from protocol.types import Address
from protocol.vm.records import replace
from protocol.vm.view import View

UNREACHABLE: Final = 255
"""As a count of missing approvals: no number of them would do."""


def count_least_directors(threshold: int) -> int:
    """Count the directors who must sit to take over from a founding account with this threshold."""
    return 3 if threshold > 2 else 2


class FoundingAccount:
    """An account with the role of the council, and the people who sign for it."""

    def __init__(self, view: View, address: Address) -> None:
        self._view, self.address = view, address
        policy = auth.find_policy(view, address)
        self.threshold = 1 if policy is None else policy.threshold
        self.weights: dict[Address, int] = {}
        self.is_plain = policy is not None
        """Every signer is one key of weight 1, whose own account is known."""
        for leaf in () if policy is None else policy.leaves:
            match leaf:
                case KeyLeaf() if account := find_account_of_key(view, leaf.key):
                    self.weights[account] = leaf.weight
                    self.is_plain &= leaf.weight == 1
                case KeyLeaf() | AccountLeaf() | RoleLeaf() | Policy():
                    self.is_plain = False

    def takes_two_people(self) -> bool:
        """Return whether it is certain that no single key can sign for the account."""
        has_rules = any(RULES.scan(self._view, self.address))  # a rule could let fewer keys sign
        return self.is_plain and self.threshold > 1 and not has_rules

    def has_only_first_key(self) -> bool:
        """Return whether it has no other signer than the single key from which it has its address."""
        is_revealed = peek_policy(self._view, self.address) is not None
        return not is_revealed or (self.is_plain and list(self.weights) == [self.address])

    def count_missing(self, signers: Sequence[Address]) -> int:
        """Count the weight that the approvals of single founders lack to speak for the account."""
        return max(0, self.threshold - sum([self.weights.get(signer, 0) for signer in signers]))


def _list_custodians(view: View) -> list[Address]:
    """List the custodians who are people. A linked account may have one for which nobody signs."""
    rows = [CUSTODIANS.parts(key) for key, _ in CUSTODIANS.scan(view)]
    return [one for asset, one in rows if (link := find_link(view, one, asset)) is None or link.has_keys]


class Officers:
    """The holders of all roles at one moment. An officer who is stopped permanently holds none.

    Cost: one walk over all roles, tellers and custodians.
    """

    def __init__(self, view: View) -> None:
        self._view, self.rules = view, ControlsRules.after(view)
        self.needs_two_operators = needs_two_operators(view)
        self.state = BOARD_STATE.get(view, BOARD_STATE.prefix) or Board()
        held: list[tuple[Address, str]] = [auth.ROLES.parts(key) for key, _ in auth.ROLES.scan(view)]
        self.founding = [FoundingAccount(view, account) for account, role in held if role == COUNCIL]
        held += [(CASHIERS.parts(key)[0], CASHIER) for key, row in CASHIERS.scan(view) if row.float_limit]
        held += [(custodian, CUSTODIAN) for custodian in _list_custodians(view)]
        dismissed = [STOPS.parts(key)[0] for key, stop in STOPS.scan(view) if not stop.until]
        self.roles: dict[Address, list[str]] = {}
        for account, role in held:
            if account not in dismissed and not self._is_founding_role(account, role):
                self.roles.setdefault(account, []).append(role)
        self.directors = self.list_holders(BOARD)
        self.founders = [
            founder
            for account in (() if self.state.is_handed_over or self.find_sole() else self.founding)
            for founder in account.weights
        ]

    def _is_founding_role(self, account: Address, role: str) -> bool:
        if role != BOARD or not self.is_founding(account):
            return role == COUNCIL
        return OFFICES.get(self._view, OFFICES.key(account, BOARD)) is None

    def is_founding(self, account: Address | None) -> bool:
        """Return whether an account is a founding account."""
        return any(founding.address == account for founding in self.founding)

    def list_holders(self, *roles: str) -> list[Address]:
        """List who holds at least one of some roles."""
        holders = [account for account, held in self.roles.items() for role in held if role in roles]
        return list(dict.fromkeys(holders))

    def list_persons(self, *, in_resolution: bool = False) -> list[Address]:
        """List everybody who can count as a second person. In a resolution, the manager cannot."""
        left_out = (*list_unsigning(self.rules), *((MANAGER,) if in_resolution else ()))
        holders = [account for account, held in self.roles.items() if any(r not in left_out for r in held)]
        return list(dict.fromkeys([*holders, *self.founders]))

    def list_checkers(self, roles: Sequence[str]) -> list[Address]:
        """List who may countersign for a duty: the holders of its roles, the directors and the founders."""
        holders = self.list_holders(
            BOARD, *[role for role in roles if role not in list_unsigning(self.rules)]
        )
        return list(dict.fromkeys([*holders, *self.founders]))

    def is_officer(self, account: Address) -> bool:
        """Return whether an account holds any role, or is a founder or a founding account."""
        return account in self.roles or account in self.founders or self.is_founding(account)

    def is_insider(self, account: Address) -> bool:
        """Return whether an account is an officer's, or the membership of one who works with another."""
        return self.is_officer(account) or any(find_person(self._view, one) == account for one in self.roles)

    def may_prepare(self, account: Address | None) -> bool:
        """Return whether an account has a role that prepares work in the accounts and at the bank."""
        is_sole = account is not None and account == self.state.sole
        return is_sole or account in self.list_checkers(PREPARERS) or self.is_founding(account)

    def is_elected(self, account: Address) -> bool:
        """Return whether an account is that of a director, a supervisor or a founder."""
        return account in self.founders or any(role in ELECTED for role in self.roles.get(account, ()))

    def find_sole(self) -> Address | None:
        """Return the single founder, as long as the founding account has only the key that she gave it.

        That key is then no second person, whether or not a transaction has revealed it.
        """
        if self.state.sole is None or len(self.founding) != 1 or not self.rules.confirmed_keys:
            return None
        return self.state.sole if self.founding[0].has_only_first_key() else None

    def list_founders(self) -> list[Address]:
        """List who can file a request as the founding board, which includes a single founder."""
        sole = self.find_sole()
        return self.founders if sole is None else [sole]

    def is_waived(self, maker: Address, checkers: Sequence[str]) -> bool:
        """Return whether the maker is the single founder, and nobody else could check the call."""
        sole = self.state.sole
        if sole is None or self.state.is_handed_over or (maker != sole and not self.is_founding(maker)):
            return False
        return all(account == sole for account in self.list_checkers((SUPERVISORS, *checkers)))

    # --- resolutions

    def count_missing_votes(self, signers: Sequence[Address], parties: Sequence[Address]) -> int:
        """Count the approvals that a resolution lacks, by whichever body is nearest to one.

        Args:
            signers: none of them is a party or is stopped.
        """
        return min(
            self.count_missing_directors(signers, parties), self._count_missing_founders(signers, parties)
        )

    def list_voters(self, parties: Sequence[Address]) -> list[Address]:
        """List whose approval can help to make a resolution."""
        free = [director for director in self.directors if director not in parties]
        # A board with one free director has its majority in that director, and needs any second officer.
        voters = self.list_persons(in_resolution=True) if len(free) == 1 else [*free, *self.founders]
        return [voter for voter in dict.fromkeys(voters) if voter not in parties]

    def count_missing_directors(self, signers: Sequence[Address], parties: Sequence[Address]) -> int:
        """Count the approvals that a resolution of the directors lacks."""
        free = [director for director in self.directors if director not in parties]
        if not free or not self._can_take_over():
            return UNREACHABLE
        majority = len(free) // 2 + 1 - len([director for director in free if director in signers])
        second = 2 - len([person for person in self.list_persons(in_resolution=True) if person in signers])
        return max(0, majority, second)

    def _count_missing_founders(self, signers: Sequence[Address], parties: Sequence[Address]) -> int:
        missing = UNREACHABLE
        for account in self.founding:
            if not self.state.is_handed_over:
                missing = min(missing, 0 if account.address in signers else account.count_missing(signers))
            elif account.address in signers and not any(party in self.directors for party in parties):
                # The chain cannot see which keys signed for it, so none may be that of a stopped director.
                has_stopped = any(is_stopped(self._view, director) for director in account.weights)
                missing = 0 if self._is_the_board(account) and not has_stopped else missing
        return missing

    # --- the hand-over

    def _can_take_over(self) -> bool:
        least = count_least_directors(max([account.threshold for account in self.founding], default=0))
        return self.state.is_handed_over or len(self.directors) >= least

    def note_resolution(self, signers: Sequence[Address], parties: Sequence[Address]) -> None:
        """Hand over if the directors have passed a resolution by their own signatures."""
        if not self.count_missing_directors(signers, parties):
            self.hand_over()

    def hand_over(self) -> None:
        """Let the directors take over from the founders, permanently, if enough of them sit.

        The founding account is reviewed in the next block, when an election has seated all its winners.
        """
        if not self.state.is_handed_over and self._can_take_over():
            founding = self.founding[0].address if self.founding else None
            self.state = Board(is_handed_over=True, founding=founding)
            BOARD_STATE.put(self._view, BOARD_STATE.prefix, self.state)

    def review_founding(self) -> None:
        """Take the roles from each founding account that is not the same body as the board."""
        kept = next((account.address for account in self.founding if self._is_the_board(account)), None)
        for account in [account.address for account in self.founding if account.address != kept]:
            for role in (COUNCIL,) if account in self.directors else (COUNCIL, BOARD):
                auth.ROLES.delete(self._view, auth.ROLES.key(account, role))
        if kept != self.state.founding:
            BOARD_STATE.put(self._view, BOARD_STATE.prefix, replace(self.state, founding=kept))

    def _is_the_board(self, account: FoundingAccount) -> bool:
        return (
            account.takes_two_people()
            and all(signer in self.directors for signer in account.weights)
            and account.threshold > len(self.directors) // 2
            and (not self.rules.confirmed_keys or all(map(self._keeps_first_key, account.weights)))
        )

    def _keeps_first_key(self, director: Address) -> bool:
        """Return whether the key that signs for the founding account is among a director's confirmed keys."""
        confirmed = CONFIRMED_KEYS.peek(self._view, CONFIRMED_KEYS.key(director))
        policy = peek_policy(self._view, director) if confirmed is None else confirmed.policy
        return policy is None or director in map(address_of_key, list_keys(read_policy(policy)))


def settle_board(view: View) -> None:
    """Review a founding account that has outlived the hand-over, as each block begins.

    Terms end and directors leave without a call that `controls` sees, so no call can do this.
    """
    state = BOARD_STATE.peek(view, BOARD_STATE.prefix)
    if state is not None and state.founding is not None:
        Officers(view).review_founding()
