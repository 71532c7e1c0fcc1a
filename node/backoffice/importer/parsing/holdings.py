"""What members own: shares, savings and free balances."""

from collections import defaultdict
from collections.abc import Container, Sequence
from typing import Final

from node.backoffice.importer.parsing.column_fields import Column, Kind
from node.backoffice.importer.parsing.findings import Choice, Finding
from node.backoffice.importer.parsing.member_list import Person
from node.backoffice.importer.parsing.product_names import choose_product, name_in_title, read_products
from node.backoffice.importer.parsing.share_units import settle_share_unit
from node.backoffice.importer.parsing.statuses import WRONG
from node.backoffice.importer.parsing.typed_table import Table
from node.backoffice.importer.source_data import OldDeposit
from node.common.i18n.message import _

_SHARES: Final = "share capital"
_FREE: Final = "free balance"
_NO_PRODUCT: Final = (
    Choice(_SHARES, _("shares, not savings")),
    Choice(_FREE, _("a current account, not savings")),
)


def add_holdings(table: Table, people: Sequence[Person], skipped: Container[int]) -> None:
    """Give the members of a table's rows what it says that they own; `skipped` are closed accounts."""
    settle_share_unit(table)
    _add_shares(table, people)
    if table.kind is Kind.ENTRIES:
        _add_entries(table, people)
    elif table.kind is Kind.SAVINGS:
        _add_accounts(table, people, skipped)
    else:
        _add_products(table, people)
    for column in table.list_columns("member.balance"):
        for at, amount in enumerate(table.amounts(column)):
            _add_deposit(table, column, at, people[at], OldDeposit(_FREE, amount or 0))
    for column in table.list_columns("shares.count", "shares.value", "savings.balance"):
        if empty := [at for at in range(len(table.rows)) if not table.format_cell(column, at)]:
            text = _("empty, read as 0")
            table.inquiry.note("cell.empty", table.place(column, *empty), text, read_as=0)


def _add_shares(table: Table, people: Sequence[Person]) -> None:
    count_column, value_column = table.find("shares.count"), table.find("shares.value")
    if not count_column and not value_column:
        return
    inquiry, par = table.inquiry, table.inquiry.given.share_par
    for at, (count, value) in enumerate(
        zip(table.amounts(count_column), table.amounts(value_column), strict=True)
    ):
        if count_column and count is not None and (count < 0 or value is None):
            _add_capital(table, count_column, at, people[at], count * par)
        elif value_column and value is not None:
            if count is not None and value // par != count:
                text = _(
                    "{count:,} shares at {price} each come to {value}",
                    count=count, price=inquiry.money(par), value=inquiry.money(count * par))  # fmt: skip
                table.refuse_cell("shares.differ", value_column, at, text)
                people[at].share_instalment += value
            else:
                _add_capital(table, value_column, at, people[at], value)


def _add_capital(table: Table, column: Column, at: int, person: Person, value: int) -> None:
    inquiry, par = table.inquiry, table.inquiry.given.share_par
    if value < 0:
        table.refuse_cell("cell.number", column, at, _("shares cannot be negative"))
        table.doubt(column)
        return
    if rest := value % par:
        text = _(
            "not a whole number of shares at {price} each: what is the remaining {rest}?",
            price=inquiry.money(par),
            rest=inquiry.money(rest),
        )
        shown, place = table.format_cell(column, at), table.place(column, at)
        choices = [Choice("instalment", _("paid towards the next share")), WRONG]
        finding = Finding("shares.part", place, text, shown, {"value": shown, "rest": rest})
        if inquiry.ask(finding, choices, person.number, value=value) == WRONG.value:
            inquiry.refuse("shares.part", place, WRONG.text, shown)
    whole, person.share_instalment = divmod(person.share_instalment + value, par)
    person.shares += whole


def _add_products(table: Table, people: Sequence[Person]) -> None:
    """Read a table with a column for each product."""
    names = table.inquiry.given.savings_products
    columns, interest_column = table.list_columns("savings.balance"), table.find("savings.interest")
    interests = table.amounts(interest_column)
    for column in columns:
        amounts = table.amounts(column)
        text = column.name or (len(columns) == 1 and name_in_title(table, names)) or column.heading
        place = table.place_heading(column)
        product = choose_product(
            table.inquiry, place, text, names, is_alone=len(columns) == 1, extra=_NO_PRODUCT
        )
        if product is None:
            table.doubt()
        for at, amount in enumerate(amounts):
            interest = 0
            if interests[at] and (amount or column is columns[-1]):
                interest, interests[at] = interests[at] or 0, None
            _add_deposit(table, column, at, people[at], OldDeposit(product or text, amount or 0, interest))
    if interest_column and len(columns) > 1:
        text = _("this interest is assigned to each member's first product")
        table.inquiry.note("product.taken", table.place_heading(interest_column), text)


def _add_accounts(table: Table, people: Sequence[Person], skipped: Container[int]) -> None:
    """Read a table with a row for each savings account."""
    column, names = table.find("savings.balance"), table.inquiry.given.savings_products
    if column is None:
        return
    amounts, interests = table.amounts(column), table.amounts(table.find("savings.interest"))
    opened, matures = table.days(table.find("savings.opened")), table.days(table.find("savings.matures"))
    rates = table.rates(table.find("savings.rate"))
    wanted = [bool(one or other) for one, other in zip(amounts, interests, strict=True)]
    products = read_products(table, "savings.product", "savings.balance", names, wanted, _NO_PRODUCT)
    for at, person in enumerate(people):
        if wanted[at] and products[at] is None:
            table.doubt()
        if not person.is_listed and at not in skipped:
            person.joined = min(filter(None, (person.joined, opened[at])), default=None)
        deposit = OldDeposit(
            products[at] or "", amounts[at] or 0, interests[at] or 0, opened[at], matures[at], rates[at]
        )
        _add_deposit(table, column, at, person, deposit)


def _add_entries(table: Table, people: Sequence[Person]) -> None:
    """Read deposits and withdrawals, and add them up to the cut-over day."""
    column, kind_column, inquiry = table.find("entry.amount"), table.find("entry.kind"), table.inquiry
    assert column and kind_column, "they make the kind"
    kinds, amounts, days = (
        table.texts(kind_column),
        table.amounts(column),
        table.days(table.find("entry.day")),
    )
    wanted = [day is None or day <= inquiry.given.cut_over for day in days]
    firsts = {text: at for at, text in reversed(list(enumerate(kinds))) if wanted[at]}
    directions = {kinds[at]: _read_direction(table, kind_column, at) for at in sorted(firsts.values())}
    products = read_products(table, "savings.product", "entry.amount", inquiry.given.savings_products, wanted)
    balances: dict[tuple[Person, str], int] = defaultdict(int)
    last = {}
    for at in filter(wanted.__getitem__, range(len(people))):
        direction, amount, account = directions[kinds[at]], amounts[at] or 0, (people[at], products[at] or "")
        if direction in ("in", "out"):
            balances[account] += amount if direction == "in" else -abs(amount)
        last[account] = at
    if table.is_provisional or None in directions.values():
        table.doubt(column)
    for (person, product), balance in balances.items():
        if balance < 0 and not table.is_read(column):
            continue  # A deposit may be missing that has its own finding.
        _add_deposit(table, column, last[person, product], person, OldDeposit(product, balance))
    if later := [at for at in range(len(people)) if not wanted[at]]:
        inquiry.skip("after the cut-over", table.place(None, *later), _("after the cut-over day"))


def _read_direction(table: Table, column: Column, at: int) -> str | None:
    """Return whether a type of transaction adds to savings or takes from them; None while that is asked."""
    inquiry, text = table.inquiry, table.format_cell(column, at)
    if word := inquiry.vocabulary.find_word("entry", text):
        return word
    choices = [
        Choice("in", _("it adds to the member's savings")),
        Choice("out", _("it takes from the member's savings")),
        Choice("skip", _("it does not concern savings; leave these rows out")),
    ]
    question = _("what does this type of transaction do?")
    answer = inquiry.ask(Finding("entry.kind", table.place(column, at), question, text), choices, text)
    return None if answer is None else str(answer)


def _add_deposit(table: Table, column: Column, at: int, person: Person, deposit: OldDeposit) -> None:
    if deposit.interest < 0:
        text = _("interest cannot be negative")
        table.refuse_cell("cell.number", table.find("savings.interest") or column, at, text)
    if deposit.product == _SHARES:
        _add_capital(table, column, at, person, deposit.balance)
        return
    if deposit.balance < 0:
        _ask_sign(table, column, at, person, deposit)
        person.owed -= deposit.balance
        deposit = deposit._replace(balance=0)
    if deposit.product == _FREE:
        person.free_balance += deposit.balance
    elif deposit.balance or deposit.interest:
        for index, other in enumerate(person.deposits):
            if other.product == deposit.product and not (other.matures or deposit.matures):
                both = other._replace(
                    balance=other.balance + deposit.balance, interest=other.interest + deposit.interest
                )
                person.deposits[index] = both
                return
        person.deposits.append(deposit)


def _ask_sign(table: Table, column: Column, at: int, person: Person, deposit: OldDeposit) -> None:
    inquiry, place = table.inquiry, table.place(column, at)
    shown = inquiry.money(deposit.balance)
    text = _("the savings balance is negative: what does it represent?")
    choices = [Choice("owed", _("the member owes it to the co-op")), WRONG]
    finding = Finding("balance.sign", place, text, shown, {"value": shown})
    if inquiry.ask(finding, choices, (person.number, deposit.product), value=deposit.balance) == WRONG.value:
        inquiry.refuse("balance.sign", place, WRONG.text, shown)
