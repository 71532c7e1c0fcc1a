"""`coop cash`, `coop escrow` and `coop standing-order`: cash at the counter, escrow and standing orders."""

from typing import Annotated, Any, TypeAlias

from cyclopts import App, Parameter

from node.cli.member import deposits, tills
from node.cli.member.actions import act, act_and_show, describe_receipt, show_receipt
from node.cli.member.actor import Actor, open_actor
from node.cli.member.charges import read_withdrawal
from node.cli.member.formatting import name_of
from node.cli.member.member_session import session, tr
from node.client.arguments import NOTHING, CallParser, find_method, pin_program
from node.client.instructions import list_calls
from node.client.json_values import from_hex
from node.client.queries import query_all, run_query
from node.client.transactions import parse_typed_amount
from node.common.failure import Exit, Failure, slug_of
from node.common.i18n.message import Message, _
from node.common.parsing import fold_name
from protocol import codec
from protocol.codec import Value
from protocol.contracts import grants, sched
from protocol.contracts.periods import Period, Unit
from protocol.money import SECONDS_PER_DAY
from protocol.params import JOB_AHEAD_SECONDS_MAX
from protocol.types import Address
from protocol.vm.program import TAG_RESULT, Operator

cash_app = App(name="cash", help="Deposit and withdraw cash at the counter, as a teller or a member.")
escrow_app = App(name="escrow", help="Hold money in escrow until the agreed conditions are met.")
order_app = App(name="standing-order", help="Manage standing orders: payments that are made automatically.")

Repeated: TypeAlias = Annotated[tuple[str, ...], Parameter(negative=())]

JOB_GAS = 100_000
NO_PARAMETERS = codec.encode(())
UNITS = {"once": Unit.ONCE, "day": Unit.DAYS, "week": Unit.WEEKS, "month": Unit.MONTHS}
CHINESE_UNITS = ("一次", "每天", "每周", "每月")
"""Recognised in what is typed."""
INTERVALS: dict[int, Message] = {
    Unit.DAYS: _("each day"),
    Unit.WEEKS: _("each week"),
    Unit.MONTHS: _("each month"),
}
STATES = {
    sched.JobState.WAITING: _("waits", "state of an order"),
    sched.JobState.QUARANTINED: _("quarantined", "state of an order"),
}
GRANT_SPARE_SECONDS = 30 * SECONDS_PER_DAY
"""A grant outlives its order: the last payment runs after its time, and is tried again when it fails."""
ORDER_TRIES = 3
"""Somebody else can take the number of a grant between its trial and its block."""


@cash_app.command(name="in")
def cash_in(
    member: str,
    amount: str,
    ref: str = "",
    /,
    *,
    loan: Repeated = (),
    savings: Repeated = (),
    shares: Repeated = (),
    current: str = "",
    day: str = "",
    currency: str = "",
    dry_run: bool = False,
) -> None:
    """Take a cash deposit, as a teller. What no option names pays due loans, then the current account.

    Args:
        member: Contact, address or member number.
        amount: All the cash, as in 100 or 100.50.
        ref: Number of the paper slip, if there is one; you can use each number only once.
        loan: Part for a loan: LOAN=AMOUNT, or AMOUNT if the member has only one. Can be repeated.
        savings: Part for a savings account: ACCOUNT=AMOUNT, or AMOUNT if there is only one. Can be repeated.
        shares: Part for shares: CLASS=AMOUNT, or AMOUNT if there is only one class. Can be repeated.
        current: Part that stays in the current account even if a loan is due.
        day: Day on the slip of a paper receipt that you enter later; a second officer approves.
        currency: Currency symbol. Default: the co-op's currency.
        dry_run: Show what would happen, without signing or sending anything.
    """
    parts = deposits.TypedParts(loan, savings, shares, current)
    if customer := deposits.find_customer(open_actor(), member, currency):
        deposits.take_deposit(customer, amount, ref, parts, currency, day=day, dry_run=dry_run)
    elif any(parts) or day or not ref:
        raise deposits.refuse_split()
    else:
        texts = [deposits.resolve_number(member), currency, amount, ref]
        act_and_show([("assets.cash_in", texts)], dry_run=dry_run)


cash_app.command(deposits.show_accounts, name="accounts")
cash_app.command(deposits.list_receipts, name="receipts")
cash_app.command(deposits.list_pending, name="pending")
cash_app.command(deposits.enter_withdrawal)
cash_app.command(deposits.refund)
cash_app.command(deposits.reverse)
cash_app.command(deposits.list_claims, name="claims")
cash_app.command(deposits.write_off)
cash_app.command(tills.count)
cash_app.command(tills.show_day, name="day")
cash_app.command(tills.hand_over)
cash_app.command(tills.take_over)
cash_app.command(tills.cancel)


@cash_app.command(name="out")
def cash_out(cashier: str, amount: str, ref: str, /, *, currency: str = "", dry_run: bool = False) -> None:
    """Request a cash withdrawal; the amount is on hold until the teller has paid it.

    Args:
        cashier: Contact or address.
        amount: As in 100 or 100.50.
        ref: Your own reference number.
        currency: Currency symbol. Default: the co-op's currency.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    call = read_withdrawal(actor.words, actor.address, cashier, currency, amount, ref)
    show_receipt(act(actor, (call,), dry_run=dry_run), actor.words)


@cash_app.command
def confirm(hold: int, /, *, dry_run: bool = False) -> None:
    """Give the second count of a pending deposit, or confirm a withdrawal that you pay as a teller.

    Args:
        hold: Number of the hold.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show(deposits.list_confirming_calls(hold), dry_run=dry_run)


@cash_app.command(name="till")
def show_till(*, currency: str = "") -> None:
    """Show your till as a teller: its balance, and what is left of your limits and your free quota.

    Args:
        currency: Currency symbol. Default: the co-op's currency.
    """
    actor = open_actor()
    asset = actor.words.find_asset(currency)
    work = actor.client.call("desk_getWork", officer=actor.account, asset=asset.number)
    if work["till"] is None:
        raise Failure(
            _("You have no till."),
            _("you are not a teller for {symbol}.", symbol=asset.symbol),
            _("ask the board to appoint you: coop officers appoint-cashier"),
            "auth.role",
            Exit.REFUSED,
        )
    till, left = work["till"], work["headroom"]

    def money(amount: str) -> str:
        return actor.words.format_amount(int(amount), asset.number)

    lines = [
        tr(
            "Your till holds {held}, and has room for {room} more (limit {limit}).",
            held=money(till["float"]),
            room=money(left["inTill"]),
            limit=money(till["floatLimit"]),
        ),
        tr(
            "You can take {left} more today (limit {limit}).",
            left=money(left["today"]),
            limit=money(till["dailyLimit"]),
        ),
        tr(
            "Your free quota covers about {deposits:,} deposits, and refills continuously.",
            deposits=left["deposits"],
        ),
    ]
    session.terminal.show({**till, "headroom": left}, "\n".join(lines))


@cash_app.command
def bank(cashier: str, amount: str, ref: str, /, *, currency: str = "", dry_run: bool = False) -> None:
    """Confirm cash that a teller has brought to the bank, as the custodian.

    Args:
        cashier: Contact or address.
        amount: As in 100 or 100.50.
        ref: Number of the bank slip; each number can be used only once.
        currency: Currency symbol. Default: the co-op's currency.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("assets.settle", [cashier, currency, amount, ref])], dry_run=dry_run)


@cash_app.command
def draw(custodian: str, amount: str, ref: str, /, *, currency: str = "", dry_run: bool = False) -> None:
    """Confirm cash that you have drawn from the bank for your till, as a teller.

    Args:
        custodian: Contact or address.
        amount: As in 100 or 100.50.
        ref: Number of the bank slip; each number can be used only once.
        currency: Currency symbol. Default: the co-op's currency.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("assets.draw", [custodian, currency, amount, ref])], dry_run=dry_run)


@cash_app.command
def attest(amount: str, statement: str, as_of: str, /, *, currency: str = "", dry_run: bool = False) -> None:
    """Attest the balance of a bank statement, as the custodian.

    Args:
        amount: As in 100 or 100.50.
        statement: Hash of the bank statement: @FILE or 0x-hex.
        as_of: Time of the balance, such as 2030-01-31T23:59.
        currency: Currency symbol. Default: the co-op's currency.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("assets.attest", [currency, amount, statement, as_of])], dry_run=dry_run)


@cash_app.command(name="confirm-attestation")
def confirm_attestation(
    custodian: str, statement: str, /, *, currency: str = "", dry_run: bool = False
) -> None:
    """Confirm a custodian's latest attestation against the bank statement, as an auditor.

    Args:
        custodian: Contact or address.
        statement: Hash of the bank statement: @FILE or 0x-hex.
        currency: Currency symbol. Default: the co-op's currency.
        dry_run: Show what would happen, without signing or sending anything.
    """
    texts = [open_actor().account, custodian, currency, statement]
    act_and_show([("assets.confirm_attestation", texts)], dry_run=dry_run)


@escrow_app.command(name="open")
def open_escrow(
    payee: str,
    amount: str,
    /,
    *,
    arbiter: str,
    deadline: str = "+30d",
    terms: str = NOTHING,
    currency: str = "",
    dry_run: bool = False,
) -> None:
    """Place money in escrow for a payee.

    Args:
        payee: Contact or address.
        amount: As in 100 or 100.50.
        arbiter: Arbiter who decides in the event of a dispute.
        deadline: When the money is refunded automatically: +30d or a date.
        terms: Hash of the agreed terms: @FILE or 0x-hex.
        currency: Currency symbol. Default: the co-op's currency.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("assets.escrow", [payee, currency, amount, arbiter, deadline, terms])], dry_run=dry_run)


@escrow_app.command
def release(hold: int, /, *, dry_run: bool = False) -> None:
    """Release the money in escrow to the payee, as the payer or the arbiter.

    Args:
        hold: Number of the hold.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("assets.release_escrow", [str(hold)])], dry_run=dry_run)


@escrow_app.command
def refund(hold: int, /, *, dry_run: bool = False) -> None:
    """Refund the money in escrow to the payer, as the payee or the arbiter.

    Args:
        hold: Number of the hold.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("assets.refund_escrow", [str(hold)])], dry_run=dry_run)


@order_app.command(name="create")
def create_order(
    payee: str, amount: str, first: str, /, *, every: str = "month", until: str = "", memo: str = NOTHING,
    currency: str = "", dry_run: bool = False,
) -> None:  # fmt: skip
    """Set up a recurring payment of a fixed amount.

    Args:
        payee: Contact or address.
        amount: Amount of each payment.
        first: Date of the first payment, such as 2030-01-31T09:00; in shorter months, the 31st means the last
            day.
        every: once, day, week or month.
        until: Date of the last payment. Default: no end date.
        memo: Memo for the payee; anyone can read it.
        currency: Currency symbol. Default: the co-op's currency.
        dry_run: Show what would happen, without signing or sending anything.
    """
    words, unit = open_actor().words, parse_unit(every)
    minor, asset = parse_typed_amount(words.client, amount, currency)
    repeated = _("Pay {amount} to {name} {every}, first on {day}")
    once = _("Pay {amount} to {name} once, on {day}")
    said = tr(
        once if unit == Unit.ONCE else repeated,
        amount=words.format_amount(minor, asset.number),
        name=name_of(session.home.find_address(payee)),
        day=words.format_time(words.seconds(first)),
        every=INTERVALS.get(unit),
    )
    make_order(
        "assets.transfer", [payee, asset.symbol, amount, memo], said, first, every, until, dry_run=dry_run
    )


def make_order(
    name: str,
    texts: list[str],
    said: str,
    first: str,
    every: str,
    until: str,
    *,
    asset: int | None = None,
    to: Address | None = None,
    dry_run: bool = False,
) -> None:
    """Let the chain call a method that pays an amount, again and again.

    Args:
        texts: arguments of the method after the payer's, as they are typed.
        said: what it does, in words.
        asset: that is paid, when the method does not say it.
        to: who is paid, when the method does not say it.
    """
    actor = open_actor()
    words = actor.words
    unit = parse_unit(every)
    contract, method = find_method(name, words.contracts)
    known: dict[str, Any] = {} if asset is None else {"asset": asset}
    for field, text in zip(method.arguments[1:], texts, strict=True):
        known[field.name] = words.read(field, text, known)
    minor = known["amount"]
    payment = (contract.id, method.id, [known[field.name] for field in method.arguments[1:]])
    ends = words.last_second(until) if until else 0
    place_order(
        actor,
        payment,
        (grants.Cap(known["asset"], per_call=minor, per_period=minor),),
        (to or known["to"],),
        words.seconds(first),
        unit,
        ends,
        said=said,
        dry_run=dry_run,
    )


def place_order(
    actor: Actor,
    payment: tuple[int, int, list[Value]],
    caps: tuple[grants.Cap, ...],
    payees: tuple[Address, ...],
    first: int,
    unit: int,
    ends: int,
    *,
    per_period: bool = True,
    said: str = "",
    dry_run: bool = False,
) -> None:
    """Grant oneself a method within caps, and schedule a job that calls it by this grant: both, or neither.

    Args:
        payment: contract, method, and its arguments after the payer.
        first: time of the first run, Unix seconds.
        ends: time of the last one; 0: never.
        per_period: the caps hold anew for each of the job's periods, and a period that was missed is made up
            for; else one cap holds for all, and one run is enough for all that was missed.
    """
    me, (contract, method, values) = actor.address, payment
    _check_times(actor.words, first, ends)
    period = Period(Unit.DAYS if per_period else Unit.ONCE, every=1, anchor_day=0)
    uses, expires = 1 if unit == UNITS["once"] else None, ends and ends + GRANT_SPARE_SECONDS
    methods = (grants.GrantedMethod(contract, method),)
    granting = grants.create.instruction(
        grants.Terms(me, me, methods, caps, payees, uses, expires, period, gas=0)
    )
    for tries_left in reversed(range(ORDER_TRIES)):
        # The job names its grant by number, so the program asserts that it gets the number of the trial.
        grant = int(actor.simulate(granting)["results"][0])
        program = pin_program(((contract, method, (0, grant), (me, *values)),), actor.words.contracts)
        job = sched.create.instruction(me, program, NO_PARAMETERS, first, unit, 1, ends, per_period, JOB_GAS)
        is_that_grant = (0, 0, int(Operator.EQ), (TAG_RESULT, 0), grant, 0)
        try:
            made = act(actor, (granting, job, is_that_grant), said=said, dry_run=dry_run)
            break
        except Failure as failure:
            if slug_of(failure) != "program.assertion" or not tries_left:
                raise
    session.terminal.show(
        {"grant": grant, "job": made["results"][1]}, "\n".join(describe_receipt(made, actor.words))
    )


def _check_times(words: CallParser, first: int, ends: int) -> None:
    latest = words.now + JOB_AHEAD_SECONDS_MAX
    if first <= words.now:
        why = _("{first} is in the past: it is now {now}.")
    elif first > latest:
        why = _("{first} is too far ahead: the latest is {latest}.")
    elif ends and ends < first:
        why = _("it would end on {ends}, before it begins on {first}.")
    else:
        return
    times = {"first": first, "now": words.now, "latest": latest, "ends": ends}
    raise Failure(
        _("No standing order was created."),
        why(**{name: words.format_time(time) for name, time in times.items()}),
        _("enter another date"),
        "cli.bad_date",
        Exit.USAGE,
    )


def parse_unit(every: str) -> int:
    """Read how often an order runs."""
    every = fold_name(every)
    for unit, word in enumerate(CHINESE_UNITS):
        if every in (word, word.removeprefix("每")):
            return unit
    if every not in UNITS:
        raise Failure(
            _("No standing order was created."),
            _("{every!r} is not once, day, week or month.", every=every),
            _("choose one"),
            "cli.usage",
            Exit.USAGE,
        )
    return UNITS[every]


@order_app.command(name="list")
def list_orders() -> None:
    """List your standing orders."""
    actor = open_actor()
    account = actor.account
    rows = [
        run_query(actor.client, "sched_job", job=job)
        for job in query_all(actor.client, "sched_byOwner", owner=account)
    ]
    lines = [
        tr(
            "order {job}   next {time}   {word}   {runs} runs",
            time=actor.words.format_time(row["due"]),
            word=tr(STATES[row["state"]]) if row["state"] in STATES else "-",
            **row,
        )
        for row in rows
    ]
    session.terminal.show(rows, "\n".join(lines) or tr("no standing orders"))


@order_app.command(name="cancel")
def cancel_order(order: int, /, *, dry_run: bool = False) -> None:
    """Cancel a standing order.

    Args:
        order: Number of the standing order.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show(list_cancelling_calls(open_actor(), order), dry_run=dry_run)


def list_cancelling_calls(actor: Actor, order: int) -> list[tuple[str, list[str]]]:
    """List the calls that cancel a standing order and revoke the grants that only it uses."""
    revoking = [("grants.revoke", [str(grant)]) for grant in _list_own_grants(actor, order)]
    return [("sched.cancel", [str(order)]), *revoking]


def _list_own_grants(actor: Actor, order: int) -> list[int]:
    """List the grants to oneself that an order uses, and no other order."""
    client = actor.client
    used: dict[int, set[int]] = {
        job: set() for job in query_all(client, "sched_byOwner", owner=actor.account)
    }
    for job, numbers in used.items():
        for call in list_calls(from_hex(run_query(client, "sched_program", job=job))):
            match call:
                case (_, _, (_, int(grant)), _):
                    numbers.add(grant)
    alone = used.pop(order, set()).difference(*used.values())
    given, held = (
        query_all(client, f"grants_by{side}", address=actor.account) for side in ("Grantor", "Grantee")
    )
    return sorted(alone.intersection(given, held))


@order_app.command(name="retry")
def retry_order(order: int, /, *, dry_run: bool = False) -> None:
    """Resume a standing order that was quarantined after too many failures.

    Args:
        order: Number of the standing order.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("sched.retry", [str(order)])], dry_run=dry_run)
