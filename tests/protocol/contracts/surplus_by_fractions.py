"""Further examples of the form of `year_samples`, drawn by a seed, and their results by fractions.

The calculation follows the by-laws' formulas word by word, and shares no code with the product.
"""

import math
from datetime import date, timedelta
from fractions import Fraction
from random import Random

MEMBERS = range(1, 7)
SUMMED = ("gross", "tax", "kept", "paid")


def list_days(year):
    first, last = (date.fromisoformat(year[end]) for end in ("first", "last"))
    return [str(first + timedelta(n)) for n in range((last - first).days + 1)]


def count_points(given, measure, days):
    """Return the points by member, and of how many balances they are the sum."""
    if "noted" in measure:
        return {int(member): n for member, n in given["noted"][measure["noted"]].items()}, 1
    rows = given["moved"][measure["moved"]] if "moved" in measure else given["held"][measure["held"]]
    points, months = {}, sorted({day[:7] for day in days})
    for member in {row[1] for row in rows}:
        own = [(day, change) for day, who, change in rows if who == member]
        if "moved" in measure:
            points[member] = sum(change for day, change in own if days[0] <= day <= days[-1])
            continue
        by_month = [
            [sum(change for when, change in own if when <= day) for day in days if day.startswith(month)]
            for month in months
        ]
        pick = {"day": sum, "month end": lambda balances: balances[-1], "month low": min}[measure["sample"]]
        points[member] = sum(map(pick, by_month))
    return points, 1 if "moved" in measure else len(days) if measure["sample"] == "day" else 12


def compute_line(given, number, line):
    days = list_days(given["year"])
    points, samples = count_points(given, line["points"], days)
    gone = {int(member) for member, day in given.get("left", {}).items() if day <= days[-1]}
    points = {m: n for m, n in points.items() if n > 0 and not (line.get("stay") and m in gone)}
    own_bp, whole, rows = given.get("noted", {}).get(line.get("tax_by"), {}), sum(points.values()), []
    for member, n in points.items():
        if "pool" in line:
            gross = math.floor(Fraction(n * line["pool"], whole))
        else:
            gross = round(Fraction(n * line["rate_ppm"], samples * 10**6))
        tax = round(Fraction(gross * own_bp.get(str(member), line.get("tax_bp", 0)), 10**4))
        kept = math.floor(Fraction((gross - tax) * line.get("kept_bp", 0), 10**4))
        rows += [[member, number, n, gross, tax, kept, gross - tax - kept]] if gross else []
    sums = {name: sum(row[at] for row in rows) for at, name in enumerate(SUMMED, 3)}
    rest = line["pool"] - sums["gross"] if "pool" in line else 0
    return rows, {"name": line["name"], "points": whole, "samples": samples, "rest": rest, **sums}


def compute_steps(given, plan, sums):
    takes = [
        (line.get("cost"), one["gross"] + one["rest"]) for line, one in zip(plan["lines"], sums, strict=True)
    ]
    cost, members = (sum(n for is_cost, n in takes if bool(is_cost) == wanted) for wanted in (True, False))
    net, carried = given["result"] - cost, given["carried"]
    base, reserves = max(net - max(-carried, 0), 0), []
    for one in given["rules"]["reserves"]:
        amount = math.ceil(Fraction(base * one["bp"], 10**4))
        if one.get("until_bp"):
            lacks = math.floor(Fraction(given["capital"] * one["until_bp"], 10**4)) - one.get("balance", 0)
            amount = min(amount, max(lacks, 0))
        reserves.append([one["fund"], amount])
    free, funds = net + carried - sum(n for _, n in reserves), sum(n for _, n in plan.get("funds", ()))
    named = {"result": given["result"], "cost": cost, "net": net, "carried": carried, "base": base}
    return named | {
        "reserves": reserves,
        "free": free,
        "members": members,
        "funds": funds,
        "left": free - members - funds,
    }


def find_refusal(given, plan, sums, steps):
    """Return the first rule that a plan breaks, or None."""
    rules, by_use = given["rules"], 0
    for line, one in zip(plan["lines"], sums, strict=True):
        source, _, share_class = line["points"].get("held", "").partition(":")
        amount = one["gross"] + one["rest"]
        if source == "shares":
            cap = Fraction(rules["dividend_cap_ppm"][share_class], 10**6)
            if (
                line.get("rate_ppm", 0) > cap * 10**6
                or line.get("pool", 0) > cap * one["points"] / one["samples"]
            ):
                return "CAP"
        elif 10**4 - line.get("kept_bp", 0) < rules["money_bp"]:
            return "CASH"
        if "outside" in line and amount * (one["points"] + line["outside"]) > steps["base"] * one["points"]:
            return "BUSINESS"
        by_use += 0 if source == "shares" else amount
    reserves, given_away = (
        sum(n for _, n in steps["reserves"]),
        steps["cost"] + steps["members"] + steps["funds"],
    )
    if by_use * 10**4 < rules["by_use_bp"] * (steps["base"] - reserves):
        return "REFUND"
    return "SURPLUS" if given_away > max(given["result"] + given["carried"] - reserves, 0) else None


def compute_expected(given, plan):
    rows, sums = zip(*[compute_line(given, *one) for one in enumerate(plan["lines"], 1)], strict=True)
    steps = compute_steps(given, plan, sums)
    expected = {
        "rows": sorted(row for of_line in rows for row in of_line),
        "lines": list(sums),
        "steps": steps,
    }
    return expected, find_refusal(given, plan, sums, steps)


# --- drawing


def draw_given(seed):
    """Draw a year that begins in any month, often with a 29 February; member 6 leaves near its end."""
    draw = Random(seed)
    name, month = draw.choice((2047, 2048, 2049)), draw.choice((1, 2, 3, 7, 12))
    first = date(name - (month > 1), month, 1)
    last = first.replace(year=first.year + 1) - timedelta(1)
    year = {"name": name, "first": str(first), "last": str(last)}
    leaves = str(last + timedelta(draw.choice((-100, 0, 1))))
    days = [str(first - timedelta(1)), *list_days(year), str(last + timedelta(1))]
    edges = [day for day in days if day[8:] in ("01", "28", "29", "30", "31")]
    shares, savings, shop = (draw_changes(draw, draw.choice((days, edges)), leaves) for _ in range(3))
    shares.append([str(first - timedelta(400)), 1, 10**6])  # Else the yearly cap lets nobody sell.
    carried = draw.choice((0, 1, -1)) * draw.randint(1, 4 * 10**5)
    if carried < 0:  # Shares that are sold after a loss would bear a part of it.
        shares = [row for row in shares if row[1] != MEMBERS[-1] and row[2] > 0]
    reserves = [{"fund": 0, "bp": draw.randint(1, 2_500)}, {"fund": 2, "bp": draw.randint(1, 2_500)}]
    reserves[0] |= draw.choice(({}, {"until_bp": draw.randint(1, 10_000), "balance": draw.randint(1, 10**5)}))
    rules = {"by_use_bp": draw.choice((0, 0, 1_000)), "money_bp": draw.choice((0, 2_000))}
    return {
        "year": year,
        "result": draw.choice((-500, 10**5, 10**6, 10**6)) + draw.randint(0, 99),
        "carried": carried,
        "capital": sum(change for day, _, change in shares if day <= year["last"]),
        "rules": rules | {"reserves": reserves[: draw.randint(0, 2)], "dividend_cap_ppm": {"1": 150_000}},
        "left": {str(MEMBERS[-1]): leaves},
        "held": {"shares:1": shares, "savings": savings},
        "moved": {"shop": shop[:-1]},
        "noted": {
            "kg": {str(member): draw.choice((0, 1, 25, 777, 12_345)) for member in MEMBERS},
            "tax": {str(member): draw.choice((0, 1, 5_000, 10_000)) for member in draw.sample(MEMBERS, 2)},
        },
        "plan": {
            "lines": [draw_line(draw, number) for number in range(draw.randint(1, 4))],
            "funds": draw.choice(([], [[1, 999], [0, 1]])),
        },
    }


def draw_changes(draw, days, leaves):
    """No balance falls below 0, and that of who leaves ends."""
    rows = []
    for member in MEMBERS:
        held = 0
        for day in sorted(draw.choices([day for day in days if member != MEMBERS[-1] or day < leaves], k=4)):
            change = draw.choice((draw.randint(1, 10**5), 50, -(held // 2) or 1))
            rows.append([day, member, change])
            held += change
    return [*rows, [leaves, MEMBERS[-1], -held]]


def draw_line(draw, number):
    sample = draw.choice(("day", "month end", "month low"))
    held = [{"held": name, "sample": sample} for name in ("shares:1", "savings")]
    line = {"name": f"line {number}", "points": draw.choice((*held, {"moved": "shop"}, {"noted": "kg"}))}
    line |= draw.choice(
        ({"pool": draw.randint(1, 10**5)}, {"rate_ppm": draw.choice((1, 10_000, 20_000, 150_000, 150_001))})
    )
    more = {
        "tax_bp": draw.choice((500, 1_537, 5_000)),
        "tax_by": "tax",
        "kept_bp": draw.choice((3_333, 8_000, 8_001, 10_000)),
        "cost": True,
        "stay": True,
        "outside": draw.randint(1, 10**6),
    }
    return line | {key: value for key, value in more.items() if draw.random() < 0.3}
