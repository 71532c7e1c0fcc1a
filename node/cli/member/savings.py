"""`coop savings`: what members put aside, with notice or for a term, and how they get it back.

Everything is a call of the contract `savings`; what it asks and says is in its schema. The product's own
daily job is no business of the member who woke it, so it is not shown.
"""

from typing import Any

from cyclopts import App

from node.cli.member.actions import act, describe_receipt
from node.cli.member.actor import Actor, open_actor, open_words
from node.cli.member.cash import INTERVALS, UNITS, make_order, parse_unit
from node.cli.member.formatting import format_day, format_percent
from node.cli.member.member_session import session, tr
from node.cli.member.statements import show_statement
from node.client.arguments import CallParser, find_method
from node.client.queries import run_query
from node.common.i18n.columns import pad
from node.common.i18n.message import _
from node.common.journal.memo_text import format_line
from node.common.parsing import parse_amount
from protocol.addresses import format_address
from protocol.contracts.savings.records import ADDRESS_OF, Basis, ProductKind

savings_app = App(name="savings", help="Manage your savings accounts and see the interest that they earn.")
KINDS = {
    ProductKind.ON_DEMAND: _("on demand", "savings product"),
    ProductKind.WITH_NOTICE: _("{noticeDays} days' notice", "savings product"),
    ProductKind.FOR_A_TERM: _("for {termDays} days", "savings product"),
    ProductKind.REGULAR: _(
        "for months in which {monthly} is deposited, from the day that amount is reached", "savings product"
    ),
    ProductKind.OF_A_GROUP: _("on demand, for groups", "savings product"),
    ProductKind.DEPOSITS: _(
        "{monthly} a month, paid out {noticeDays} days after you resign", "savings product"
    ),
}
LOWEST = _("on the lowest balance of the period")
MARKS = {
    "locked": _("locked", "part of a savings balance"),
    "waiting": _("waits", "part of a savings balance"),
    "notice": _("notice", "part of a savings balance"),
}


def _run(actor: Actor, name: str, texts: list[str], dry_run: bool) -> dict[str, Any]:
    """Call a method whose first text is an account or a product; a refusal is in the currency of that."""
    words, field = actor.words, find_method(name).method.arguments[1]
    words.usual_asset = words.asset(words.find_currency([field], {field.name: int(texts[0])}))
    return act(actor, (words.parse_call(name, texts, actor.address),), dry_run=dry_run)


def _act(name: str, texts: list[str], dry_run: bool) -> None:
    actor = open_actor()
    receipt = _run(actor, name, texts, dry_run)
    own = [event for event in receipt["events"] if event["contract"] != "sched"]
    session.terminal.show(
        receipt, lambda: "\n".join(describe_receipt({**receipt, "events": own}, actor.words))
    )


@savings_app.command
def products() -> None:
    """List the savings products and their annual interest rates."""
    client = session.client()
    words = open_words(client, session.home.chain().genesis)
    rows = client.call("savings_products")["value"]
    lines = []
    for row in rows:
        rates = client.call("savings_rates", product=row["product"])["value"][0]["rates"]
        row["rates"] = rates
        lines.append(
            f"{row['product']:>3}  {pad(format_line(row['name']), 20)} {_describe(row, rates, words)}"
        )
    session.terminal.show(rows, "\n".join(lines) or tr("there are no savings products yet"))


def _describe(row: dict[str, Any], rates: list[int], words: CallParser) -> str:
    parts = []
    for floor, rate in zip(row["floors"], rates, strict=True):
        above = tr(" above {sum}", sum=words.format_amount(int(floor), row["asset"]))
        parts.append(
            tr("{rate}", "annual interest rate", rate=format_percent(rate)) + (above if int(floor) else "")
        )
    monthly = words.format_amount(int(row["monthly"]), row["asset"])
    parts.append(tr(KINDS[row["kind"]], **{**row, "monthly": monthly}))
    if row["basis"] == Basis.MINIMUM:
        parts.append(tr(LOWEST))
    return tr(", ", "between clauses").join(parts)


@savings_app.command(name="open")
def open_account(product: int, amount: str, /, *, dry_run: bool = False) -> None:
    """Open a savings account or term deposit with an initial deposit.

    Args:
        product: Product number; see coop savings products.
        amount: As in 100 or 100.50.
        dry_run: Show what would happen, without signing or sending anything.
    """
    _act("savings.open", [str(product), amount], dry_run)


@savings_app.command
def deposit(account: int, amount: str, /, *, dry_run: bool = False) -> None:
    """Deposit money into a savings account.

    Args:
        account: Number of the savings account.
        amount: Amount, such as 25 or 25.50.
        dry_run: Show what would happen, without signing or sending anything.
    """
    _act("savings.deposit", [str(account), amount], dry_run)


@savings_app.command
def withdraw(account: int, amount: str, /, *, dry_run: bool = False) -> None:
    """Withdraw money from a savings account.

    Args:
        account: Number of the savings account.
        amount: Amount, such as 25 or 25.50.
        dry_run: Show what would happen, without signing or sending anything.
    """
    _act("savings.withdraw", [str(account), amount], dry_run)


@savings_app.command
def notice(account: int, amount: str, /, *, dry_run: bool = False) -> None:
    """Give notice of a withdrawal, if the product requires it; this replaces any earlier notice.

    Args:
        account: Number of the savings account.
        amount: Amount, such as 25 or 25.50.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    receipt = _run(actor, "savings.give_notice", [str(account), amount], dry_run)
    done = describe_receipt(receipt, actor.words)[-1]
    said = tr("Available from {day}.", day=format_day(receipt["results"][0]))
    session.terminal.show(receipt, f"{said}\n{done}")


@savings_app.command(name="queue-withdrawal")
def wait(account: int, amount: str, /, *, dry_run: bool = False) -> None:
    """Queue a withdrawal until there is enough liquidity; an amount of 0 cancels it.

    Args:
        account: Savings account number; see coop savings show.
        amount: Total amount to queue, replacing any amount queued before.
        dry_run: Show what would happen, without signing or sending anything.
    """
    _act("savings.queue_exit", [str(account), amount], dry_run)


@savings_app.command(name="break")
def break_term(account: int, /, *, dry_run: bool = False) -> None:
    """Withdraw a term deposit with its interest; part of the interest is forfeited before maturity.

    Args:
        account: Number of the savings account.
        dry_run: Show what would happen, without signing or sending anything.
    """
    _act("savings.end_term", [str(account)], dry_run)


@savings_app.command
def close(account: int, /, *, dry_run: bool = False) -> None:
    """Close a savings account, and receive its balance and all interest earned.

    Args:
        account: Number of the savings account.
        dry_run: Show what would happen, without signing or sending anything.
    """
    _act("savings.close", [str(account)], dry_run)


@savings_app.command(name="autosave")
def order(
    account: int, amount: str, first: str, /, *, every: str = "month", until: str = "", dry_run: bool = False
) -> None:
    """Set up a recurring deposit, which you can list and cancel with coop standing-order.

    Args:
        account: Savings account number; see coop savings show.
        amount: Amount of each deposit.
        first: Date of the first payment, such as 2030-01-31T09:00; in shorter months, the 31st means the last
            day.
        every: once, day, week or month.
        until: Date of the last payment. Default: no end date.
        dry_run: Show what would happen, without signing or sending anything.
    """
    words, unit = open_actor().words, parse_unit(every)
    kept = run_query(words.client, "savings_account", account=account)
    asset = words.asset(run_query(words.client, "savings_product", product=kept["product"])["asset"])
    repeated = _("Save {sum} in account {account} {every}, first on {day}")
    once = _("Save {sum} in account {account} once, on {day}")
    said = tr(
        once if unit == UNITS["once"] else repeated,
        sum=words.format_amount(parse_amount(amount, asset.decimals, asset.symbol), asset.number),
        account=account,
        day=words.format_time(words.seconds(first)),
        every=INTERVALS.get(unit),
    )
    given = [str(account), amount]
    make_order(
        "savings.deposit",
        given,
        said,
        first,
        every,
        until,
        asset=asset.number,
        to=ADDRESS_OF,
        dry_run=dry_run,
    )


@savings_app.command
def show(member: str = "", /) -> None:
    """Show your savings accounts, or those of another member.

    Args:
        member: Contact, address or member number. Default: your own account.
    """
    client, chain = session.client(), session.home.chain()
    words = open_words(client, chain.genesis)
    if member:
        number = words.member(member)
    elif own := client.call("members_byAccount", account=format_address(session.me().address, chain.hrp))[
        "value"
    ]:
        number = own["member"]
    else:
        session.terminal.show([], tr("no savings yet: you are not a member yet"))
        return
    rows = client.call("savings_accounts", member=number)["value"]
    lines = []
    for row in rows:
        product = run_query(client, "savings_product", product=row["product"])
        lines += _format_account(row, product, words)
        if row["matures"]:
            lines.append(_describe_rate(row["account"], number, words))
        elif product["kind"] == ProductKind.DEPOSITS:
            behind = int(_fetch_own(row["account"], number, words)["arrears"])
            money = words.format_amount(behind, product["asset"])
            lines += [tr("  behind   {sum} in monthly contributions", sum=money)] if behind else []
    session.terminal.show(rows, "\n".join(lines) or tr("no savings"))


def _fetch_own(account: int, member: int, words: CallParser) -> dict[str, Any]:
    """Return an account as `savings_get` shows it."""
    address = run_query(words.client, "members_member", member=member)["account"]
    accounts: list[dict[str, Any]] = words.client.call("savings_get", address=address)["accounts"]
    return next(one for one in accounts if one["account"] == account)


def _describe_rate(account: int, member: int, words: CallParser) -> str:
    """Say what a term deposit earns, which need not be what its product offers today."""
    own = _fetch_own(account, member, words)
    rates = tr(", ").join(map(format_percent, own["rates"]))
    if own["isRateFixed"]:
        return tr("  rate     {rates} a year, fixed until maturity", rates=rates)
    return tr("  rate     {rates} a year; the co-op can change it", rates=rates)


def _format_account(row: dict[str, Any], product: dict[str, Any], words: CallParser) -> list[str]:
    def money(minor: str) -> str:
        return words.format_amount(int(minor), product["asset"])

    lines = [
        tr("account {account}", **row) + f"   {format_line(product['name'])}   {money(row['balance'])}",
        tr("  earned   {sum}, not credited yet", sum=money(row["interest"])),
    ]
    if product["kind"] == ProductKind.REGULAR:
        sums = {"put": money(row["putIn"]), "due": money(product["monthly"])}
        lines.append(tr("  month    {put} of {due} deposited", **sums))
    if product["kind"] == ProductKind.DEPOSITS:
        lines.append(tr("  paid out only when you leave: coop exit"))
    if row["matures"]:
        lines.append(tr("  matures  ") + format_day(row["matures"]))
    for field, said in MARKS.items():
        if int(row[field]):
            since = tr(" from {day}", day=format_day(row["noticeDay"])) if field == "notice" else ""
            lines.append(f"  {pad(tr(said), 8)} {money(row[field])}{since}")
    return lines


@savings_app.command
def statement(account: int, /, *, limit: int = 20) -> None:
    """Show a savings account's entries, newest first, with a running balance.

    Args:
        account: Savings account number; see coop savings show.
        limit: Maximum number of entries.
    """
    show_statement(savings=account, limit=limit)


@savings_app.command
def arrears() -> None:
    """List who is behind with their monthly deposits, as a treasurer, loan officer or director."""
    client = session.client()
    words = open_words(client, session.home.chain().genesis)
    page = client.call("savings_listArrears")
    rows = page["items"]
    while page["next"] is not None:
        page = client.call("savings_listArrears", after=page["next"], at=page["height"])
        rows += page["items"]
    lines = [
        tr(
            "member {member}, account {account}: {sum} behind, at {monthly} a month",
            member=row["member"],
            account=row["account"],
            sum=words.format_amount(int(row["arrears"]), row["asset"]),
            monthly=words.format_amount(int(row["monthly"]), row["asset"]),
        )
        for row in rows
    ]
    session.terminal.show(rows, "\n".join(lines) or tr("Nobody is behind with their monthly deposits."))
