"""The worked examples of `year_samples`, as the records of surplus; their points are summed plainly."""

import json
from collections import Counter
from datetime import date, timedelta
from pathlib import Path
from typing import Any

from protocol.contracts.surplus.allocation import Books
from protocol.contracts.surplus.records import (
    FundShare,
    Line,
    Measure,
    Reserve,
    Rules,
    Sample,
    Source,
    Terms,
)
from protocol.contracts.surplus.rows import Payout, compute_payout
from tests.protocol.ledger_world import COOP, TILL

FOLDER = Path(__file__).with_name("year_samples")
SAMPLES = {"day": Sample.DAILY, "month end": Sample.MONTH_END, "month low": Sample.LOWEST_OF_MONTH}


def load_cases(kind: str) -> list[dict[str, Any]]:
    cases = [json.loads(path.read_text()) for path in sorted(FOLDER.glob("*.json"))]
    return [case for case in cases if case["kind"] == kind]


class Example:
    """What a case gives, with one of its plans."""

    def __init__(self, given: dict[str, Any], plan: dict[str, Any] | None = None) -> None:
        self.plan = plan or given["plan"]
        self.given = given = given | self.plan.get("instead", {})
        first, last = (date.fromisoformat(given["year"][end]) for end in ("first", "last"))
        self.days = [(first + timedelta(n)).isoformat() for n in range((last - first).days + 1)]
        funds = tuple(FundShare(*share) for share in self.plan.get("funds", ()))
        self.terms = Terms(COOP, given["year"]["name"], tuple(map(_read_line, self.plan["lines"])), funds)
        rules = given["rules"]
        reserves = tuple(Reserve(one["fund"], one["bp"], one.get("until_bp", 0)) for one in rules["reserves"])
        self.rules = Rules(reserves, rules["by_use_bp"], rules["money_bp"])
        self.caps = {int(number): cap for number, cap in rules["dividend_cap_ppm"].items()}

    def get_books(self) -> Books:
        given, measures = self.given, [line.points for line in self.terms.lines]
        caps = tuple(self.caps[one.number] if one.source == Source.SHARES else 0 for one in measures)
        balances = tuple(one.get("balance", 0) for one in given["rules"]["reserves"])
        return Books(
            len(self.days), given["result"], given["carried"], given["capital"], self.rules, balances, caps
        )

    def get_noted(self) -> dict[str, dict[int, int]]:
        noted = self.given.get("noted", {})
        return {
            name: {int(member): points for member, points in rows.items()} for name, rows in noted.items()
        }

    def compute_payout(self) -> Payout:
        left = {int(member) for member, day in self.given.get("left", {}).items() if day <= self.days[-1]}
        points = [self._sum_points(line["points"]) for line in self.plan["lines"]]
        return compute_payout(self.terms.lines, len(self.days), points, self.get_noted(), left)

    def _sum_points(self, measure: dict[str, str]) -> dict[int, int]:
        if "noted" in measure:
            return self.get_noted()[measure["noted"]]
        found: Counter[int] = Counter()
        if "moved" in measure:
            for day, member, amount in self.given["moved"][measure["moved"]]:
                found[member] += amount * (day in self.days)
            return found
        rows = self.given["held"][measure["held"]]
        for member in {row[1] for row in rows}:
            own = [(when, change) for when, who, change in rows if who == member]
            months: dict[str, list[int]] = {}
            for day in self.days:
                months.setdefault(day[:7], []).append(sum(change for when, change in own if when <= day))
            pick = {"day": sum, "month end": lambda days: days[-1], "month low": min}[measure["sample"]]
            found[member] = sum(map(pick, months.values()))
        return found


def _read_line(line: dict[str, Any]) -> Line:
    points = line["points"]
    if "noted" in points:
        measure = Measure(Source.NOTED, name=points["noted"])
    elif "moved" in points:
        measure = Measure(Source.PAID_TO, account=TILL.address)
    else:
        source, _, number = points["held"].partition(":")
        measure = Measure(getattr(Source, source.upper()), int(number or 0), SAMPLES[points["sample"]])
    return Line(**line | {"points": measure})
