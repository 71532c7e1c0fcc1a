"""Check a member's part of the surplus on this machine.

The plan is proven from genesis, each row stands under the plan's root, and the rows are computed again from
the member's own proven statements. The points of all members together stay the word of most operators.
"""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from functools import cache, partial
from typing import Any

from node.backoffice.surplus import measures
from node.backoffice.surplus.balances import Year
from node.client.profile import Profile
from node.client.rows import decode_row
from node.client.rpc import RpcClient
from node.client.verify.epochs import parse_hex
from node.client.verify.statements import check_record_proof, fetch_statement
from node.common.failure import Failure
from node.common.i18n.message import _
from node.common.journal.postings import Posting, class_of, owner_of
from protocol.contracts.ledger.accounts import AccountName, account_key
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.members.records import HEIGHT_LAST, MEMBERS
from protocol.contracts.savings import records as savings
from protocol.contracts.shares import records as shares
from protocol.contracts.surplus.records import (
    DATED_PLANS,
    MEASURES,
    NOTES,
    PLANS,
    Measure,
    Plan,
    Row,
    Source,
    Summary,
)
from protocol.contracts.surplus.rows import compute_row, encode_row
from protocol.contracts.treasury.value_dates import DATED_ROWS
from protocol.errors import Code, Rejected
from protocol.merkle.proof import ListProof, verify_item
from protocol.types import Address
from protocol.vm.view import MemoryState


@dataclass(frozen=True, slots=True)
class Checked:
    """A proven plan with a member's rows.

    Args:
        unchecked: numbers of the lines whose points the member's statements cannot confirm.
    """

    plan: Plan
    summary: Summary
    rows: tuple[Row, ...]
    unchecked: tuple[int, ...]


class _OwnBooks:
    """A member's proven records and statements, fetched as they are needed; a `measures.Journal`."""

    def __init__(self, client: RpcClient, profile: Profile, address: Address, part: dict[str, Any]) -> None:
        self._client, self._address, self._part = client, address, part
        self._account, self._hrp, self._epochs = (
            profile.format_address(address),
            profile.chain().hrp,
            profile.epochs(),
        )
        self.state = MemoryState()
        self._since = 0
        self._asset, self._members = int(part["asset"]), [int(one) for one in part["members"]]
        self.prove, self._fetch = cache(self._prove), cache(self._fetch_postings)

    def _prove(self, key: bytes) -> bytes | None:
        proof = self._client.call("surplus_getRecord", address=self._account, key="0x" + key.hex())
        _, value, _ = check_record_proof(proof, key, self._epochs)
        self.state.apply({key: value} if value else {})
        return value

    def _fetch_postings(self, account: bytes) -> tuple[Posting, ...]:
        client, name = self._client, AccountName.from_key(account)
        place = {
            "address": self._account,
            "accountClass": name.class_,
            "asset": name.asset,
            "sub": name.sub,
        }
        pages = (
            None
            if name.class_ == Chart.FREE_BALANCE
            else partial(client.call, "surplus_getStatement", **place)
        )
        return fetch_statement(client, account, self._hrp, self._epochs, pages).postings

    def prove_dated(self) -> bool:
        """Return whether the plan goes by value dates; if so, prove the member's days of joining too."""
        if not self._part.get("isDated") or not self.prove(DATED_PLANS.key(int(self._part["plan"]))):
            return False
        for member in self._members:
            self.prove(MEMBERS.key(member))
        return True

    def list_own(self) -> tuple[Posting, ...]:
        """List the postings of the free balance."""
        return self._fetch(account_key(self._address, Chart.FREE_BALANCE, self._asset))

    def walk(self, prefix: bytes) -> Iterator[tuple[bytes, Iterable[measures.Row]]]:
        """Walk the member's accounts of shares or savings; the free balance names those that are closed."""
        if prefix.startswith(shares.ADDRESS_OF):
            numbers = set(self._members)
        else:
            paid_into = {
                AccountName.from_key(one.contra).sub
                for one in self.list_own()
                if one.contra.startswith(prefix)
            }
            numbers = paid_into | set(self._part["savings"])
            for number in numbers:
                _ = self.prove(savings.ACCOUNTS.key(number)) or self.prove(savings.CLOSED.key(number))
        for account in [prefix + number.to_bytes(4, "big") for number in sorted(numbers)]:
            for one in self._fetch(account) if self._part.get("isDated") else ():
                if one.time >= self._since:
                    self.prove(DATED_ROWS.key(account, one.sequence))
            yield account, [_make_row(one) for one in self._fetch(account)]

    walk_all = walk

    def count(self, measure: Measure, year: Year) -> measures.Points:
        """Count the member's points; those of loans are only what the own free balance paid directly."""
        if measure.source == Source.NOTED:
            return self.read_noted(measure.name, year)
        if measure.source == Source.SHARES:
            self.prove(shares.CLASSES.key(measure.number))
            for member in self._members:
                for one in self._fetch(shares.capital_key(member, self._asset)):
                    self.prove(shares.HELD_AT.key(member, measure.number, HEIGHT_LAST - one.height))
        if measure.source in (Source.SHARES, Source.SAVINGS):
            self._since = year.times.start
            return measures.Measures(self, self.state, year, self._asset).count([measure])[measure]
        paid = -sum(one.signed for one in self.list_own() if one.time in year.times and _is_of(measure, one))
        return dict.fromkeys(self._members, -paid if measure.source == Source.PAID_BY else paid)

    def read_noted(self, name: str, year: Year) -> measures.Points:
        """Return what is noted of the member."""
        measure = self.prove(MEASURES.key(name)) if name else None
        if measure is None:
            return {}
        number = decode_row(MEASURES, measure).number
        found = {member: self.prove(NOTES.key(year.name, number, member)) for member in self._members}
        return {member: decode_row(NOTES, raw).points for member, raw in found.items() if raw}


def _is_of(measure: Measure, posting: Posting) -> bool:
    if measure.source == Source.LOAN_INTEREST:
        return (
            posting.code == PostingCode.LOAN_MOVED and class_of(posting.contra) == Chart.INTEREST_RECEIVABLE
        )
    is_payment = class_of(posting.contra) in measures.PAYERS and not posting.is_list_total
    return is_payment and owner_of(posting.contra) == measure.account


def _make_row(one: Posting) -> measures.Row:
    return measures.Row(
        one.time,
        one.height,
        one.index,
        one.contra,
        one.is_credit,
        one.amount,
        one.code,
        one.ref,
        one.balance,
        one.sequence,
    )


def check_part(client: RpcClient, profile: Profile, address: Address, part: dict[str, Any]) -> Checked:
    """Check what `surplus_getPart` has answered.

    Raises:
        Rejected: a proof does not hold.
        Failure: the allocation does not give what the member's statements do.
    """
    books = _OwnBooks(client, profile, address, part)
    raw = books.prove(PLANS.key(int(part["plan"])))
    plan = None if raw is None else decode_row(PLANS, raw)
    if plan is None or plan.summary is None or plan.terms.asset != part["asset"]:
        raise _not_proven()
    rows = tuple(_check_row(row, plan.summary, part["members"]) for row in part["rows"])
    year = Year(plan.first_day, profile.chain().genesis.utc_offset_seconds, books.prove_dated())
    numbers = range(1, len(plan.terms.lines) + 1)
    unchecked = [n for n in numbers if not _check_line(books, plan, plan.summary, n, year, rows)]
    return Checked(plan, plan.summary, rows, tuple(unchecked))


def _check_row(given: dict[str, Any], summary: Summary, members: list[int]) -> Row:
    row = Row(*[int(given[name]) for name in ("member", "line", "points", "gross", "tax", "kept", "paid")])
    salt, leaf = (parse_hex(str(given[name]), 32) for name in ("salt", "leaf"))
    path, part_path = (
        ListProof(tuple(parse_hex(step, 32) for step in given[name])) for name in ("path", "partPath")
    )
    if not (
        row.member in members
        and verify_item(leaf, int(given["count"]), int(given["index"]), encode_row(row, salt), path)
        and verify_item(summary.root, summary.parts, int(given["part"]), leaf, part_path)
    ):
        raise _not_proven()
    return row


def _not_proven() -> Rejected:
    return Rejected(
        Code.BAD_PROOF,
        _("surplus: this is not the allocation that the operators confirmed"),
    )


def _check_line(
    books: _OwnBooks, plan: Plan, summary: Summary, number: int, year: Year, rows: Iterable[Row]
) -> bool:
    """Return whether the member's statements give the rows of a line; False when they cannot tell.

    Raises:
        Failure: they give other rows.
    """
    line, whole = plan.terms.lines[number - 1], summary.sums[number - 1].points
    try:
        points, taxes = books.count(line.points, year), books.read_noted(line.tax_by, year)
    except (Failure, Rejected):  # A node that began with a snapshot cannot prove an older account.
        return False
    own = [
        compute_row(m, number, line, year.days, p, whole or p, taxes.get(m))
        for m, p in sorted(points.items())
        if p > 0
    ]
    expected, listed = [row for row in own if row.gross], [row for row in rows if row.line == number]
    if expected == listed:
        return True
    # Interest may have come from an advance or a guarantor; who had left, or was no member yet, has no row.
    # The statement of a member who has paid a list does not say to whom.
    if (
        line.points.source == Source.LOAN_INTEREST
        or (
            line.points.account
            and any(one.is_list_total for one in books.list_own() if one.time in year.times)
        )
        or (line.stay and not listed)
        or (len(points) > 1 and listed)
    ):
        return False
    raise Failure(
        _("Your part of the surplus does not agree with your statements."),
        _(
            "in line {line} the allocation uses a patronage of {listed:,}, but your statements give {own:,}.",
            line=number,
            listed=sum(row.points for row in listed),
            own=sum(row.points for row in expected),
        ),
        _("ask another operator (--rpc); if the result is the same, tell the supervisors"),
        "year.differs",
    )
