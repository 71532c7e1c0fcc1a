"""The largest loss that officers can cause before an honest count or review. `loss_texts.py` has its words.

The figures follow from who may call each method, from the risk that `risks.py` declares for it, and from the
limits that the gate itself applies.
"""

from collections.abc import Collection, Iterable, Iterator
from typing import Annotated, Final

from msgspec import Meta, Struct
from msgspec.structs import replace

from node.backoffice.controls.officer_methods import find_sole_lenders, list_officers_methods
from node.backoffice.controls.risks import (
    ACT_BY_LETTER,
    CONNECTOR,
    GIVES_NOTHING,
    GROUPS,
    LEND_ALONE,
    RISKS,
    GroupKind,
    Person,
    Risk,
    RiskKind,
)
from node.wallet.activation import DESK
from protocol.builtins import LATEST
from protocol.contracts.acts import ANY, Step
from protocol.contracts.bank.connector_records import CONNECTORS
from protocol.contracts.bank.records import get_linked
from protocol.contracts.bank.rules import BankRules
from protocol.contracts.controls.amounts import get_amounts, list_tills, multiply
from protocol.contracts.controls.duties import MERGED, Duty, get_duties, get_duty, get_limits
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls.records import AMOUNTS, Amounts
from protocol.contracts.controls.roles import CUSTODIAN
from protocol.contracts.controls.sites import needs_two_operators
from protocol.contracts.controls.table import COMMITTEE
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.members.records import BOARD, RULES
from protocol.contracts.treasury.records import LINES
from protocol.vm.contract import Registry
from protocol.vm.view import MemoryState, View

DECLARED: Final = frozenset(
    [*" ".join(GIVES_NOTHING.values()).split(), *[name for risk in RISKS for name in risk.methods]]
)
"""The methods of which it is known what they can lose."""
_ONLY_WHERE_DEFINED: Final[dict[GroupKind, str]] = {"assessor": "assessor", "valuer_second": "valuer"}


class Stake(Struct, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """One part of a loss.

    Args:
        limit: an amount, or a number of admissions; `ANY` if there is no limit, and 0 if it has no figure.
        period_days: after which it can be taken again; 0: only after a count or a review.
        method: that has no declared risk, such as a plugin's.
    """

    kind: RiskKind
    limit: Annotated[int, Meta(ge=0, le=ANY)] = 0
    period_days: Annotated[int, Meta(ge=0, le=ANY)] = 0
    method: str = ""

    @property
    def amount(self) -> int:
        """Return its limit if that is money."""
        return 0 if self.kind == "admissions" else self.limit


class Loss(Struct, frozen=True, forbid_unknown_fields=True):
    """A row of the table."""

    group: GroupKind
    stakes: tuple[Stake, ...]


_EVERYTHING: Final = (Stake("everything", ANY),)


def add_up(stakes: Iterable[Stake]) -> int:
    """Return the sum of the parts that have an amount, which is `ANY` if one has no limit."""
    return min(sum(stake.amount for stake in stakes), ANY)


def compute_losses(amounts: Amounts) -> tuple[Loss, ...]:
    """Return the table of a new co-op with these five amounts, before its people and products are known."""
    view = View(MemoryState())
    AMOUNTS.put(view, AMOUNTS.key(1), amounts)
    return Exposure(view, LATEST, 1).list_losses(defined_roles=())


class Exposure:
    """What any team of officers can take in one state and one asset."""

    def __init__(self, view: View, registry: Registry, asset: int) -> None:
        self._view, self._asset, self._rules = view, asset, ControlsRules.of(registry)
        self._officers, self._bank_rules = Officers(view), BankRules.of(registry)
        methods = list(list_officers_methods(registry))
        self._unknown = {name: duty for name, duty, _ in methods if name not in DECLARED}
        self._callers = {name: set(roles) for name, _, roles in methods}
        self._callers[ACT_BY_LETTER] = {DESK}
        if lenders := find_sole_lenders(view, asset):
            self._callers[LEND_ALONE] = {COMMITTEE, *lenders}
        if "bank" in registry.by_name:
            self._callers["bank.post_confirmed"] = {CONNECTOR}
        self._callers["treasury.approve"].update(line.owner for _, line in LINES.scan(view))
        admission = RULES.get(view, RULES.key())
        if admission is None or admission.kyc_level:
            del self._callers["members.admit"]  # A director admits only those whom a registrar has verified.

    def list_losses(self, defined_roles: Collection[str]) -> tuple[Loss, ...]:
        """Return the table. One row stands for all single officers who can take nothing."""
        rows = []
        for group, teams in GROUPS.items():
            found = [self.list_stakes(*team) for team in teams]
            stakes = max(found, key=lambda stakes: (add_up(stakes), len(stakes)))
            without_figure = [stake for other in found for stake in other if not stake.limit]
            stakes = tuple(dict.fromkeys((*stakes, *without_figure)))
            if group == "other_pair":
                stakes = (*stakes, Stake("own_rows"))
            is_defined = group not in _ONLY_WHERE_DEFINED or _ONLY_WHERE_DEFINED[group] in defined_roles
            if is_defined and (stakes or group == "other"):
                rows.append(Loss(group, stakes))
        return (*rows, Loss("operator", self._list_operators_stakes()), Loss("board", _EVERYTHING))

    def list_stakes(self, *team: Person) -> tuple[Stake, ...]:
        """List what one officer or two can take. Risks that share a sum are counted once."""
        if self._is_the_board(team):
            return _EVERYTHING
        stakes: dict[object, Stake] = {}
        for risk in RISKS:
            for stake in self._measure(risk, team):
                duty = self._find_duty(risk)
                key = duty.number if duty else risk.kind
                if key not in stakes or stake.limit > stakes[key].limit:
                    stakes[key] = stake
        if "all_codes" in stakes:
            del stakes["codes"]
        merged: dict[RiskKind, Stake] = {}
        for stake in stakes.values():
            earlier = merged.get(stake.kind, Stake(stake.kind))
            merged[stake.kind] = Stake(stake.kind, min(earlier.limit + stake.limit, ANY), stake.period_days)
        return (*merged.values(), *self._list_unknown(team))

    def _list_operators_stakes(self) -> tuple[Stake, ...]:
        """Under the two-operator rule, it has what all officers can do alone or together at the counter."""
        view = self._view
        if not needs_two_operators(view):
            return _EVERYTHING
        connectors = [get_linked(view, CONNECTORS.parts(key)[0]) for key, _ in CONNECTORS.scan(view)]
        keys = sum(linked.terms.asset == self._asset for linked in connectors)
        counts = {
            "till": len(list_tills(view, self._asset)),
            "bank_credits": keys,
            "false_dates": keys,
            "codes": 0,
        }
        roles = {CONNECTOR, CUSTODIAN, *[role for held in self._officers.roles.values() for role in held]}
        alone = [
            replace(stake, limit=multiply(stake.limit, count))
            for stake in self.list_stakes(tuple(roles))
            if (count := counts.get(stake.kind, 1))
        ]
        return (*alone, Stake("undone_deposits"), Stake("page"))

    def _is_the_board(self, team: tuple[Person, ...]) -> bool:
        seats, officers = sum(BOARD in person for person in team), self._officers
        if seats and officers.state.sole and not officers.state.is_handed_over:
            return True
        bodies = (officers.directors, officers.founders)
        return any(not officers.count_missing_votes(body[:seats], ()) for body in bodies)

    def _find_duty(self, risk: Risk) -> Duty | None:
        """Return the duty that bounds a risk, if the running version has it."""
        if risk.duty is None or risk.duty not in (*get_duties(self._rules), *MERGED):
            return None
        if "bank.post_confirmed" in risk.methods and not self._bank_rules.officers_reconcile:
            return None
        return get_duty(self._rules, risk.duty)

    def _measure(self, risk: Risk, team: tuple[Person, ...]) -> Iterator[Stake]:
        """List what each member of a team can take by a risk, with the other as the second officer."""
        if risk.is_former and self._rules.imprest_limits:
            return
        duty = self._find_duty(risk)
        callers = {role for name in risk.methods for role in self._callers.get(name, ())}
        seconds = {BOARD, *risk.seconds, *(duty.checkers if duty else ())}
        if risk.takes_colleague:
            seconds = set(risk.seconds)
        makers = [place for place, person in enumerate(team) if callers.intersection(person)]
        for maker in makers:
            has_second = any(seconds.intersection(one) for place, one in enumerate(team) if place != maker)
            if risk.takes_two and not has_second:
                continue
            if risk.kind in ("till", "codes"):
                yield Stake(risk.kind, multiply(get_amounts(self._view, self._asset).till, len(makers)))
            elif duty is None:
                yield Stake(risk.kind, 0 if risk.duty is None else ANY)
            elif limit := self._get_limit(duty, has_second or callers == {CONNECTOR}):
                yield Stake(risk.kind, limit, duty.period_days)

    def _get_limit(self, duty: Duty, has_second: bool) -> int:
        limits = get_limits(self._view, duty, self._asset if duty.is_money else 0)
        steps = (Step.ONE, Step.TWO) if has_second else (Step.ONE,)
        return max(multiply(limits.at(step), duty.get_multiple(step) or 1) for step in steps)

    def _list_unknown(self, team: tuple[Person, ...]) -> Iterator[Stake]:
        """List the methods of plugins, and those that a bylaw has opened to one or two officers."""
        for name, duty in self._unknown.items():
            may_call = any(self._callers[name].intersection(person) for person in team)
            if may_call and self._get_limit(get_duty(self._rules, duty), len(team) > 1):
                yield Stake("unknown", method=name)
