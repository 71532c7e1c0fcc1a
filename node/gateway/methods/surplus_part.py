"""A member's part of the surplus, with what the wallet needs to check it, and no row of others."""

from typing import Annotated, Any, Final

import msgspec

from node.backoffice.surplus.allocation_file import ListFile, ListMissing
from node.backoffice.surplus.plan_states import find_refusal, find_said, find_votes, list_plans
from node.client.json_values import choice_json, from_hex, parse_network_address, record_json, to_hex
from node.common.i18n.message import _
from node.common.rpc_errors import RpcFailure
from node.gateway.dispatch import Method
from node.gateway.methods.books import (
    RecordProof,
    StatementForm,
    StatementParams,
    get_statement,
    prove_record,
)
from node.gateway.methods.param_types import AddressParam, Params
from node.gateway.permissions.common import SURPLUS_READERS
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.contracts.ledger.accounts import ACCOUNT_BYTES, AccountName
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.members.records import MEMBERS, find_by_account, find_member, get_member
from protocol.contracts.savings import records as savings
from protocol.contracts.shares import records as shares
from protocol.contracts.shares.methods import may_buy
from protocol.contracts.surplus import records as surplus
from protocol.contracts.surplus.allocation import compute_steps
from protocol.contracts.surplus.plans import read_books
from protocol.contracts.surplus.records import Plan, Summary
from protocol.contracts.surplus.rows import count_samples, derive_salt, encode_rows
from protocol.contracts.treasury.value_dates import DATED_ROWS
from protocol.merkle.proof import list_root, prove_item
from protocol.params import STATE_KEY_BYTES_MAX
from protocol.types import Address
from protocol.vm.view import View

_Number = Annotated[int, msgspec.Meta(ge=1, le=(1 << 32) - 1)]
_SHARED: Final = (
    surplus.PLANS.prefix,
    surplus.DATED_PLANS.prefix,
    surplus.MEASURES.prefix,
    shares.CLASSES.prefix,
)
"""Records that every member may have proven."""


class PartParams(Params):
    """An account, and a plan or a year; without them the plan that is voted on, else the newest."""

    address: AddressParam
    plan: _Number | None = None
    year: _Number | None = None


class RecordParams(Params):
    """An account, and the key of a record."""

    address: AddressParam
    key: str


class LineForm(Form):
    """A line of the plan. Points are the sum of `samples` balances; `allPoints` and `allGross` are of all."""

    name: str
    source: str
    sample: str
    samples: int
    rate_ppm: int
    pool: str
    all_points: str
    all_gross: str


class OwnRow(Form):
    """A row, hashed behind its `salt`.

    `path` leads from `index` of `count` rows to the leaf of `part`, `partPath` on to the root.
    """

    member: int
    line: int
    points: str
    gross: str
    tax: str
    kept: str
    paid: str
    paid_day: int | None
    part: int
    index: int
    count: int
    salt: str
    leaf: str
    path: list[str]
    part_path: list[str]


class PartForm(Form):
    """What a plan gives an account.

    `steps` is the way of the year's result. `alike` and `differing` name operators by the list that they
    computed. `proposal` is the vote that would declare it, `refusal` the code with which that would fail
    today, or 0. `waits` is there to be claimed. `members` are the account's numbers as a member, `savings`
    its open savings accounts. `keptAsMoney`: shares take nothing of who has left or died, so `kept` of the
    rows is paid with `paid`. `isDated`: points go by value dates.
    """

    height: int
    plan: int
    asset: int
    year: int
    state: str
    lines: list[LineForm]
    rows: list[OwnRow]
    steps: dict[str, Any]
    alike: list[str]
    differing: list[str]
    proposal: int | None
    refusal: int
    destination: dict[str, Any]
    waits: str
    members: list[int]
    savings: list[int]
    kept_as_money: bool
    is_dated: bool


async def get_part(call: Call, params: PartParams) -> PartForm | None:
    """Show the own part of a plan whose list operators have confirmed; null when there is none."""
    address, hrp = parse_network_address(params.address, call.facts.hrp), call.facts.hrp
    with call.view() as view:
        votes = find_votes(view)
        plans = [
            (number, plan, plan.summary)
            for number, plan in list_plans(view)
            if plan.summary is not None
            and params.plan in (None, number)
            and params.year in (None, plan.terms.year)
        ]
        if not plans:
            return None
        number, plan, summary = max(plans, key=lambda one: (one[1].terms.year, one[0] in votes, one[0]))
        terms, rows = plan.terms, _list_rows(call, view, number, plan, summary, address)
        declared = surplus.DECLARATIONS.get(view, surplus.DECLARATIONS.key(terms.year, terms.asset))
        steps = declared.steps if declared else compute_steps(terms, summary.sums, read_books(view, terms))
        members = sorted({row.member for row in rows} | {find_by_account(view, address) or 0} - {0})
        chosen = surplus.DESTINATIONS.get(view, surplus.DESTINATIONS.key(max(members, default=0)))
        claims = surplus.CLAIMS.scan(view, address, terms.asset)
        return PartForm(
            call.height,
            number,
            terms.asset,
            terms.year,
            choice_json(surplus.PlanState, plan.state),
            _list_lines(plan, summary),
            rows,
            record_json(steps, hrp),
            *find_said(view, number, plan, call.store.epoch_at(call.height + 1).validators),
            votes.get(number),
            find_refusal(view, plan),
            record_json(chosen or surplus.Destination(), hrp),
            str(sum(claim.amount for _, claim in claims)),
            members,
            [
                int(key[-1])
                for one in members
                for key in savings.ACCOUNTS.scan_index(view, savings.BY_MEMBER, one)
            ],
            any(_is_kept_as_money(view, plan, row) for row in rows),
            surplus.is_dated(view, number),
        )


def _is_kept_as_money(view: View, plan: Plan, row: OwnRow) -> bool:
    if not int(row.kept):
        return False
    if row.paid_day is None:
        return not may_buy(get_member(view, row.member), is_kept=True)
    has_held = any(True for _ in shares.HELD_AT.scan(view, row.member, plan.kept_class))
    return not has_held and not shares.get_holding(view, row.member, plan.kept_class).instalment


def _list_lines(plan: Plan, summary: Summary) -> list[LineForm]:
    return [
        LineForm.of(
            line,
            source=choice_json(surplus.Source, line.points.source),
            sample=choice_json(surplus.Sample, line.points.sample),
            samples=count_samples(line, plan.last_day - plan.first_day + 1),
            all_points=sums.points,
            all_gross=sums.gross,
        )
        for line, sums in zip(plan.terms.lines, summary.sums, strict=True)
    ]


def _list_rows(
    call: Call, view: View, number: int, plan: Plan, summary: Summary, address: Address
) -> list[OwnRow]:
    try:
        if (
            call.service.lists is None
            or (file := ListFile(call.service.lists, number, plan)).load_summary() != summary
        ):
            raise ListMissing
        parts = [(member, file.load_part(summary, part)) for member, part in file.find_places(address)]
    except ListMissing:
        detail = _("it is still computing the allocation for distribution plan {plan}", plan=number)
        raise RpcFailure("node.not_ready", detail=detail) from None
    found = []
    for member, part in parts:
        paid = surplus.PAID_PARTS.get(view, surplus.PAID_PARTS.key(number, part.number))
        salt, *part_path = part.proof
        leaves = encode_rows(part.rows, salt)
        found += [
            OwnRow.of(
                row,
                paid_day=None if paid is None else paid.day,
                part=part.number,
                index=index,
                count=len(leaves),
                salt=derive_salt(salt, index),
                leaf=list_root(leaves),
                path=[to_hex(step) for step in prove_item(leaves, index).path],
                part_path=[to_hex(step) for step in part_path],
            )
            for index, row in enumerate(part.rows)
            if row.member == member
        ]
    return found


async def get_own_statement(call: Call, params: StatementParams) -> StatementForm:
    """Return the postings of one's share capital or savings, also of a closed account and after leaving."""
    is_capital = params.account_class == Chart.SHARE_CAPITAL
    with call.view() as view:
        member = _find_owner(view, params.account_class, params.sub)
        _check_own(call, view, member, params.address, "surplus_getStatement")
    keeper = call.name(shares.ADDRESS_OF if is_capital else savings.ADDRESS_OF)
    return await get_statement(call, msgspec.structs.replace(params, address=keeper))


async def get_record(call: Call, params: RecordParams) -> RecordProof:
    """Prove a plan, or a record that one's own points follow from."""
    key = from_hex(params.key, "key")
    if len(key) > STATE_KEY_BYTES_MAX or not key.startswith(_SHARED):
        with call.view() as view:
            _check_own(call, view, _find_holder(view, key), params.address, "surplus_getRecord")
    return await prove_record(call, key)


def _find_holder(view: View, key: bytes) -> int:
    """Return the member whose points follow from a record; 0 for any other key."""
    if key.startswith(DATED_ROWS.prefix) and len(key) == len(DATED_ROWS.key(bytes(ACCOUNT_BYTES), 0)):
        name = AccountName.from_key(DATED_ROWS.parts(key)[0])
        return _find_owner(view, name.class_, name.sub)
    for table in (MEMBERS, shares.HELD_AT, surplus.NOTES, savings.ACCOUNTS, savings.CLOSED):
        if key.startswith(table.prefix) and len(key) == len(table.key(*[0] * len(table.key_fields))):
            parts = dict(zip([field.name for field in table.key_fields], table.parts(key), strict=True))
            return int(parts["member"]) if "member" in parts else _find_saver(view, int(parts["account"]))
    return 0


def _find_owner(view: View, account_class: int, sub: int) -> int:
    """Return the member of an account of share capital or savings; 0 for any other."""
    if account_class in (Chart.SAVINGS, Chart.TERM_DEPOSITS):
        return _find_saver(view, sub)
    return sub if account_class == Chart.SHARE_CAPITAL else 0


def _find_saver(view: View, account: int) -> int:
    found = savings.ACCOUNTS.get(view, savings.ACCOUNTS.key(account)) or savings.CLOSED.get(
        view, savings.CLOSED.key(account)
    )
    return 0 if found is None else found.member


def _check_own(call: Call, view: View, member: int, address: str, method: str) -> None:
    found = find_member(view, member)
    if found is None or found.account != parse_network_address(address, call.facts.hrp):
        raise RpcFailure("rpc.not_yours", method=method)


METHODS: tuple[Method[Any], ...] = (
    Method(
        "surplus_getPart",
        PartParams,
        PartForm | None,
        "What a plan of the surplus gives an account, each row with its path to the root.",
        get_part,
        ("node.not_ready",),
        access=SURPLUS_READERS,
    ),
    Method(
        "surplus_getStatement",
        StatementParams,
        StatementForm,
        "Postings of a member's share capital or savings, from which points are counted.",
        get_own_statement,
        ("chain.height_unavailable", "chain.pruned"),
        access=SURPLUS_READERS,
    ),
    Method(
        "surplus_getRecord",
        RecordParams,
        RecordProof,
        "A plan, or a record that a member's points follow from, with its proof.",
        get_record,
        ("chain.height_unavailable",),
        access=SURPLUS_READERS,
    ),
)
