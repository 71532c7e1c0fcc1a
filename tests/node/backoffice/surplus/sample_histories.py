"""Let a co-op live what a worked example says: real deposits, shares, loans and payments on a moved clock."""

import json
from collections.abc import Iterator
from datetime import date, timedelta
from functools import partial
from pathlib import Path

from node.backoffice.founding.programs import call
from node.backoffice.terms.context import Coop, Currency
from node.backoffice.terms.surplus_files import read_plan
from node.common.toml_file import TomlFile
from protocol.addresses import HRP_TEST, format_address, parse_address
from protocol.contracts.surplus import plans
from protocol.contracts.surplus.records import Reserve, Rules, Terms
from protocol.vm.program import NO_ACTOR, acted_by
from tests.node.backoffice.surplus.year_chain import ASSET, CLERK, SHOP, TILL, YearChain, address_of

ROW_NAMES = ("member", "line", "points", "gross", "tax", "kept", "paid")
SAMPLED = {"day": "daily", "month end": "month end", "month low": "lowest of month"}
KEPT_CLASS = 3
FUNDS = {f"fund {n}": n for n in (1, 2, 3)}
COOP = Coop("sacco", (Currency(ASSET, "CNY", 2),), 1, FUNDS, find_address=lambda text: parse_address(text)[1])


def write_address(who: int | str) -> str:
    return format_address(address_of(who), HRP_TEST)


def write_money(minor: int) -> str:
    return f"{'-' * (minor < 0)}{abs(minor) // 100:,}.{abs(minor) % 100:02}"


def write_plan(given: dict) -> str:
    """Write the plan of an example as a board would."""
    text = f"year = {given['year']['name']}\n"
    for line in given["plan"]["lines"]:
        match line["points"]:
            case {"held": held, "sample": sample}:
                points = f"{held.replace(':', ' ')}, {SAMPLED[sample]}"
            case {"moved": moved}:
                points = "loan interest" if moved == "interest" else f"paid to {write_address(SHOP)}"
            case {"noted": name}:
                points = f"noted {name}"
        keys = {
            key: line[key] for key in ("name", "pool", "tax_by", "cost", "stay", "outside") if key in line
        }
        amounts = ("pool",) if "noted" in line["points"] else ("pool", "outside")
        keys |= {key: write_money(line[key]) for key in amounts if key in line}
        for key, unit in (("rate_ppm", 10_000), ("tax_bp", 100), ("kept_bp", 100)):
            keys |= {key.partition("_")[0]: f"{line[key] / unit:.4f} %"} if key in line else {}
        text += "[[line]]\n" + "".join(
            f"{k} = {json.dumps(v)}\n" for k, v in {**keys, "points": points}.items()
        )
    return (
        text
        + "[funds]\n"
        + "".join(
            f'{fund or "reserve"} = "{write_money(amount)}"\n'
            for fund, amount in given["plan"].get("funds", ())
        )
    )


def read_terms(plan: str) -> Terms:
    return read_plan(TomlFile("plan.toml", plan), COOP)


def found(path: Path, given: dict, first_day: str, members: int) -> YearChain:
    rules, reserves = given["rules"], given["rules"]["reserves"]
    made = tuple(Reserve(one["fund"], one["bp"], one.get("until_bp", 0)) for one in reserves)
    more = [
        acted_by(
            NO_ACTOR, plans.set_rules.instruction(ASSET, Rules(made, rules["by_use_bp"], rules["money_bp"]))
        )
    ]
    more.append(call("treasury.set_year_month", int(given["year"]["first"][5:7])))
    for balance in [one["balance"] for one in reserves if "balance" in one]:
        cash, reserve = ((address_of(TILL), one, ASSET, 0) for one in (1020, 3020))
        more += [
            call("ledger.open", reserve, flags=None),
            call("ledger.leg", cash, reserve, balance, 0, 1, b""),
        ]
    return YearChain(path, first_day, members, rules["dividend_cap_ppm"].get("1", 0), more)


class Life:
    """Does what an example says of its members."""

    def __init__(self, chain: YearChain) -> None:
        self.chain, self.saved, self.loans, self.payments = chain, {}, {}, {}

    def change_shares(self, member: int, change: int) -> None:
        self.chain.own(member, "shares.buy", 1, change) if change > 0 else self.chain.sell_shares(
            member, -change
        )

    def change_savings(self, member: int, change: int) -> None:
        if member not in self.saved:
            self.saved[member] = self.chain.own(member, "savings.open", 1, change)
        else:
            self.chain.own(
                member,
                "savings.deposit" if change > 0 else "savings.withdraw",
                self.saved[member],
                abs(change),
            )

    def change_shop(self, member: int, change: int) -> None:
        self.chain.transfer(*((member, SHOP) if change > 0 else (SHOP, member)), abs(change))

    def borrow(self, member: int) -> None:
        """Take a loan whose interest is due, and more than all that the example pays."""
        self.loans[member] = self.chain.borrow(member, 30_000_000)

    def change_interest(self, member: int, change: int) -> None:
        if change > 0:
            self.chain.own(member, "lending.repay", self.loans[member], change)
            self.payments[member] = self.payments.get(member, 0) + 1
        else:
            self.chain.do(CLERK, "lending.reverse", self.loans[member], self.payments[member])

    def leave(self, member: int) -> None:
        if member in self.saved:
            self.chain.own(member, "savings.close", self.saved[member])
        self.chain.leave(member)


def list_changes(given: dict) -> list[tuple[str, str, int, int]]:
    kinds = {**given.get("held", {}), **given.get("moved", {})}
    return [
        (day, kind.partition(":")[0], member, n) for kind, rows in kinds.items() for day, member, n in rows
    ]


def list_events(given: dict, life: Life, first_year: int) -> Iterator[tuple[str, object]]:
    year, chain = given["year"]["name"], life.chain
    for day, kind, member, change in list_changes(given):
        yield day, partial(getattr(life, f"change_{kind}"), member, change)
    for member in {member for _, member, _ in given.get("moved", {}).get("interest", ())}:
        yield find_day_after(given, year - 1, -46), partial(life.borrow, member)
    for member, day in given.get("left", {}).items():
        yield day, partial(life.leave, int(member))
    for name, points in given.get("noted", {}).items():
        noted = {int(member): n for member, n in points.items()}
        yield find_day_after(given, year, 5), partial(chain.note, name, year, noted)
    for closed in range(first_year, year):
        result = given["carried"] if closed == year - 1 else 0
        yield find_day_after(given, closed, 41), partial(chain.close_year, closed, result)
    yield find_day_after(given, year, 41), partial(chain.book_result, year, given["result"])


def find_day_after(given: dict, year: int, days: int) -> str:
    """Return a day after the end of a business year."""
    first = date.fromisoformat(given["year"]["first"])
    return str(first.replace(first.year + year + 1 - given["year"]["name"]) + timedelta(days - 1))


def live(path: Path, given: dict, members: int) -> YearChain:
    """Return the co-op in the second month after the year, which is ready to be closed."""
    first_year = given["year"]["name"] - 1
    while any(day < find_day_after(given, first_year - 1, 1) for day, *_ in list_changes(given)):
        first_year -= 1
    chain = found(path, given, find_day_after(given, first_year - 1, 1), members)
    for day, do in sorted(list_events(given, Life(chain), first_year), key=lambda event: event[0]):
        chain.go_to(day)
        do()
    return chain
