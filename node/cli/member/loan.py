"""`coop loan`: what a loan costs, asking for one, paying it back, and standing for somebody else's.

Everything is a call of the contracts `lending` and `security`; what they ask and say is in their schemas.
"""

import datetime
from collections.abc import Iterator
from pathlib import Path
from typing import Annotated, Any, Literal, TypeAlias

from cyclopts import App, Parameter

from node.cli.export_options import choose_mark, save_export
from node.cli.member import guarantees
from node.cli.member import loan_output as told
from node.cli.member.actions import act, act_and_show, show_receipt
from node.cli.member.actor import open_actor, open_words
from node.cli.member.cash import list_cancelling_calls, place_order
from node.cli.member.charges import list_loan_charges
from node.cli.member.formatting import format_day
from node.cli.member.member_session import session, tr
from node.cli.terminal import in_language
from node.client.arguments import CallParser, NoMember, find_method
from node.client.exports.schedule import Schedule, format_csv, format_icalendar, parse_rows
from node.client.instructions import list_calls, name_call
from node.client.json_values import from_hex, to_hex
from node.client.loan_decisions import hash_reason
from node.client.queries import call_unredacted, query_all, run_query
from node.client.rpc import RpcClient
from node.common.failure import Exit, Failure
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NOTHING_SIGNED
from node.common.parsing import parse_amount, parse_date, read_number
from protocol.codec import Value
from protocol.contracts.grants import Cap
from protocol.contracts.lending import repayments
from protocol.contracts.lending.records import LOAN, PRODUCT, LoanStatus
from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.periods import Unit
from protocol.contracts.security.replaced_loans import REPLACED_MAX
from protocol.money import compute_midnight
from protocol.params import AMOUNT_MAX
from protocol.vm.kinds import U32
from protocol.vm.program import TAG_RESULT

loan_app = App(name="loan", help="Get a quote for a loan, apply for one and repay it.")
_DAY_ZERO = datetime.date(1970, 1, 1).toordinal()
Replaces: TypeAlias = Annotated[tuple[int, ...], Parameter(consume_multiple=True, negative=())]
ORDER_SECOND = 600
"""Of the day, at which a standing order pays: after the chain has found out what is due."""
ORDER_DAYS_AFTER = 30
"""So long a standing order goes on after the last row, for what is paid late."""


@loan_app.command
def products() -> None:
    """List the loan products."""
    client, words = _open()
    rows = client.call("lending_products")["value"]
    lines = [told.format_product(row, _money(words, row["asset"])) for row in rows]
    session.terminal.show(rows, "\n".join(lines) or tr("there are no loan products yet"))


@loan_app.command
def quote(
    product: int,
    amount: str,
    rows: Annotated[int, Parameter(name="INSTALMENTS")],
    /,
    *,
    income: str = "",
    replaces: Replaces = (),
) -> None:
    """Show what a loan would cost if it were disbursed today; nothing is signed.

    Args:
        product: Product number; see coop loan products.
        amount: As in 1000 or 1000.50.
        rows: Number of instalments.
        income: Your annual income; if given, the decision that an application would receive is also shown.
        replaces: Numbers of your running loans that this one would pay off, as a top-up.
    """
    client, words = _open()
    kept = run_query(
        client, "lending_product", product=read_number(product, PRODUCT.low, PRODUCT.high, "PRODUCT")
    )
    asset = words.usual_asset = words.asset(kept["asset"])
    principal = parse_amount(amount, asset.decimals, asset.symbol)
    read_number(rows, kept["rowsMin"], kept["rowsMax"], "INSTALMENTS")
    asked: dict[str, Any] = {"product": product, "principal": str(principal), "rows": rows}
    if income or replaces:
        asked["address"] = session.home.format_address(session.me().address)
    if replaces:
        asked["replaces"] = _read_replaced(replaces)
    if income:
        asked["income"] = str(parse_amount(income, asset.decimals, asset.symbol, may_be_zero=True))
    found = client.call("loan_quote", **asked)
    lines = told.format_quote(kept["name"], principal, found, _money(words))
    if replaces:
        lines += told.format_top_up(
            principal, found["payoff"], found["fee"], found["topUpFee"], _money(words)
        )
    if income:
        lines += [f"  {line}" for line in _format_decision(found["decision"], words)]
    session.terminal.show(found, "\n".join(lines))


def _read_replaced(replaces: tuple[int, ...]) -> list[int]:
    """Return the loans that a top-up names, if the co-op's rules have top-ups."""
    if not LendingRules.among(session.fetch_versions()).product_options:
        raise Failure(
            _("This co-op has no top-ups."),
            _("that requires version 3 of lending, which it has not adopted."),
            _("apply for a separate loan"),
            "cli.usage",
            Exit.USAGE,
        )
    read_number(len(replaces), 1, REPLACED_MAX, tr("the number of replaced loans"))
    return [read_number(one, LOAN.low, LOAN.high, "--replaces") for one in replaces]


def _format_decision(found: dict[str, Any], words: CallParser) -> Iterator[str]:
    from node.client.describe.failures import describe_bound  # It loads all contracts.

    yield tr(told.OUTCOMES[found["outcome"]])
    if found["rule"] is not None:
        yield tr(
            "Rule {rule}: the limit is {limit}, here it is {actual}.",
            rule=found["rule"],
            **{name: describe_bound(found["rule"], found[name], words) for name in ("limit", "actual")},
        )
    yield tr(
        "your score of {score:,} and your savings qualify you for {amount}",
        score=found["score"],
        amount=_money(words)(found["carries"]),
    )


@loan_app.command(name="apply")
def apply_for(
    product: int,
    amount: str,
    rows: Annotated[int, Parameter(name="INSTALMENTS")],
    income: str,
    purpose: str,
    /,
    *,
    replaces: Replaces = (),
    dry_run: bool = False,
) -> None:
    """Apply for a loan; it is approved at once if the product's policy allows an automatic decision.

    Args:
        product: Product number; see coop loan products.
        amount: As in 1000 or 1000.50.
        rows: Number of instalments.
        income: Your annual income.
        purpose: What the money is for; anyone can read this.
        replaces: Numbers of your running loans that this one pays off, as a top-up. You receive the rest.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    name, texts = "lending.apply", [str(product), amount, str(rows), income, purpose]
    if replaces:
        name, texts = "lending.apply_for_top_up", [*texts, str(_read_replaced(replaces))]
    asked = actor.words.parse_call(name, texts, actor.address)
    contract, method = find_method("lending.decide")
    decided: Value = (contract.id, method.id, 0, ((TAG_RESULT, 0),))  # of the loan that `asked` returns
    try:
        receipt = act(actor, (asked, decided), dry_run=dry_run)
    except Failure as refused:
        if not refused.label.endswith("lending.committee"):
            raise
        _, why, _ = in_language(refused, session.terminal.language)
        session.terminal.note(tr("Not decided yet. {why}", why=why))
        receipt = act(actor, (asked,), dry_run=dry_run)
    show_receipt(receipt, actor.words)


@loan_app.command
def appraise(loan: int, /) -> None:
    """Show every rule of an application with its result, and the applicant's loans, savings and score.

    Args:
        loan: Number of the loan.
    """
    client, words = _open()
    found = client.call("loan_getAppraisal", loan=read_number(loan, LOAN.low, LOAN.high, "LOAN"))
    lines = told.format_appraisal(found, _money(words, found["application"]["asset"]))
    session.terminal.show(found, "\n".join(lines))


@loan_app.command
def approve(loan: int, /, *, reason: str = "", dry_run: bool = False) -> None:
    """Approve a loan application, as a committee member.

    Args:
        loan: Number of the loan.
        reason: Why you decide so; required to override a rule. The ledger keeps only its hash.
        dry_run: Show what would happen, without signing or sending anything.
    """
    _decide("lending.approve", loan, reason, dry_run)


@loan_app.command
def reject(loan: int, /, *, reason: str = "", dry_run: bool = False) -> None:
    """Reject a loan application, as a committee member.

    Args:
        loan: Number of the loan.
        reason: Why you decide so. The ledger keeps only its hash.
        dry_run: Show what would happen, without signing or sending anything.
    """
    _decide("lending.reject", loan, reason, dry_run)


def _decide(method: str, loan: int, reason: str, dry_run: bool) -> None:
    given = [("lending.give_reason", [str(loan), to_hex(hash_reason(reason))])] if reason else []
    act_and_show([*given, (method, [str(loan)])], dry_run=dry_run)


@loan_app.command
def cancel_disbursement(loan: int, /, *, reason: str, dry_run: bool = False) -> None:
    """Cancel a loan that was paid out by mistake, and refund its fee; a second officer approves.

    Args:
        loan: Number of the loan.
        reason: Why you decide so. The ledger keeps only its hash.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("lending.cancel_disbursement", [str(loan), to_hex(hash_reason(reason))])], dry_run=dry_run)


@loan_app.command
def release_claim(loan: int, amount: str, /, *, dry_run: bool = False) -> None:
    """Release a borrower from some or all of a written-off loan, by a resolution of the board.

    Args:
        loan: Number of the loan.
        amount: As in 100 or 100.50.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("lending.release_claim", [str(loan), amount])], dry_run=dry_run)


@loan_app.command
def write_off(loan: int, /, *, reason: str, dry_run: bool = False) -> None:
    """Write off an overdue loan early, as a committee member; it needs a resolution of the board.

    The borrower's own money and the loan's security are used first, and the rest stays owed.

    Args:
        loan: Number of the loan.
        reason: Why you decide so. The ledger keeps only its hash.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("lending.write_off", [str(loan), to_hex(hash_reason(reason))])], dry_run=dry_run)


@loan_app.command
def withdraw(loan: int, /, *, dry_run: bool = False) -> None:
    """Withdraw your loan application.

    Args:
        loan: Number of the loan.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("lending.withdraw", [str(loan)])], dry_run=dry_run)


@loan_app.command(name="reassess")
def decide(loan: int, /, *, dry_run: bool = False) -> None:
    """Reassess a loan application under the product's policy.

    Args:
        loan: Number of the loan.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("lending.decide", [str(loan)])], dry_run=dry_run)


@loan_app.command
def accept(loan: int, /, *, to: str = "", autopay: bool = False, dry_run: bool = False) -> None:
    """Accept today's exact terms, which are shown before you sign, and receive the loan.

    Args:
        loan: Number of the loan.
        to: Also have the money sent to this destination, less the charges; see coop bank destination.
        autopay: Also have each instalment taken from your current account on its due date.
        dry_run: Show what would happen, without signing or sending anything.
    """
    client, words = _open()
    kept, product = _fetch_loan(words, loan)
    offer, money = client.call("lending_offer", loan=loan, day=_today(words))["value"], _money(words)
    shown = client.call("loan_get", loan=loan)["loan"]
    top_up: dict[str, Any] = {"payoffs": [], "fee": 0}
    if shown.get("replaces"):
        top_up = run_query(client, "lending_topUp", loan=loan, day=_today(words))
    payoff = sum([int(one["amount"]) for one in top_up["payoffs"]])
    net = int(kept["principal"]) - int(offer["fee"]) - payoff
    head = tr(
        _(
            "Borrow {amount} as loan {loan}, receive {net} after the payoff and the fees, and repay in "
            "{count}:"
        )
        if payoff
        else _("Borrow {amount} as loan {loan}, receive {net} after the fee, and repay in {count}:"),
        loan=loan,
        amount=money(kept["principal"]),
        net=money(net),
        count=told.format_count(kept["rows"]),
    )
    lines = [
        head,
        *told.format_instalments(offer["rows"], money),
        *told.format_cost(offer, offer["annualPpm"], money),
        *list_loan_charges(words, product["name"], int(kept["principal"])),
    ]
    if payoff:
        lines += told.format_top_up(kept["principal"], payoff, offer["fee"], top_up["fee"], money)
    lines += told.format_collection(shown, has_autopay=autopay)
    terms = [str(loan), offer["termsHash"], str(offer["annualPpm"] or 0)]
    actor = open_actor()
    calls = [actor.words.parse_call("lending.accept", terms, actor.address)]
    if autopay:
        _check_autopay()
        calls.append(actor.words.parse_call("lending.start_autopay", [str(loan)], actor.address))
    if to:
        from node.cli.member.withdrawals import read_loan_payout

        call, said = read_loan_payout(actor, to, product["asset"], net)
        calls, lines = [*calls, call], [*lines, said]
    show_receipt(act(actor, tuple(calls), dry_run=dry_run, said="\n".join(lines)), actor.words)


@loan_app.command
def show(member: str = "", /, *, loan: int = 0) -> None:
    """Show your open loans and applications, or those of another member.

    Args:
        member: Contact, address or member number. Default: your own account.
        loan: Number of a single loan to show, whatever its status.
    """
    client, words = _open()
    numbers = [read_number(loan, 0, LOAN.high, "--loan")]
    if not loan:
        who = member or session.home.format_address(session.me().address)
        try:
            rows = client.call("lending_loans", member=words.member(who))["value"]
        except NoMember:
            if member:
                raise
            session.terminal.show([], tr("no loans yet: you are not a member yet"))
            return
        numbers = [row["loan"] for row in rows]
    found = [client.call("loan_get", loan=number)["loan"] for number in numbers]
    lines = []
    for one in found:
        is_own = bool(session.home.list_keys_of(session.home.find_address(one["address"])))
        lines += told.format_loan(one, _money(words, one["asset"]), names_borrower=not is_own)
    session.terminal.show(found, "\n".join(lines) or tr("no loans"))


@loan_app.command
def schedule(
    loan: int,
    /,
    *,
    form: Annotated[Literal["text", "csv", "ics"], Parameter(name="--format")] = "text",
    file: Path | None = None,
    bom: bool = False,
) -> None:
    """Show a loan's repayment schedule, or export it for a spreadsheet or calendar.

    Args:
        loan: Loan number; see coop loan show.
        form: text, csv or ics (an RFC 5545 calendar of the unpaid instalments).
        file: File for the csv or ics output. Default: standard output.
        bom: Begin the CSV with a byte order mark, which Excel needs to read it as UTF-8.
    """
    mark = choose_mark(form, bom=bom)
    client, words = _open()
    kept, product = _fetch_loan(words, loan)
    answer, asset = client.call("lending_rows", loan=loan), words.asset()
    rows = parse_rows(answer["value"])
    if form == "text":
        lines = [told.format_row(number, row, _money(words)) for number, row in enumerate(rows, 1)]
        session.terminal.show(answer["value"], "\n".join(lines) or tr("not disbursed yet"))
        return
    if form == "ics" and not rows:
        raise _not_running(loan, kept)
    chain, former = (
        session.home.chain().genesis.compute_hash().hex(),
        product["rowsMax"] if kept["reschedules"] else 0,
    )
    made = Schedule(chain, loan, asset.symbol, asset.decimals, rows, answer["height"], former)
    text = mark + format_csv(made) if form == "csv" else format_icalendar(made, words.now, words.tr)
    if file is None:
        session.terminal.show({"form": form, "text": text}, text)
        return
    save_export(file, text)
    saved = tr("{count} in {file}", count=told.format_count(len(rows)), file=file)
    session.terminal.show({"form": form, "file": str(file)}, saved)


@loan_app.command
def repay(loan: int, amount: str, /, *, prepay: bool = False, dry_run: bool = False) -> None:
    """Make a repayment of any amount on your own or another member's loan.

    Args:
        loan: Loan number; see coop loan show.
        amount: Amount, such as 100 or 100.50. What is not due yet waits for the next instalments.
        prepay: Repay principal of your own loan with what is not due. This shortens the loan or lowers its
            instalments, as the product says; the next instalment still falls due on its day.
        dry_run: Show what would happen, without signing or sending anything.
    """
    is_explicit = prepay and LendingRules.among(session.fetch_versions()).early_money_waits
    method = "lending.prepay" if is_explicit else "lending.repay"  # which is a prepayment in earlier versions
    act_and_show([(method, [str(loan), amount])], dry_run=dry_run)


@loan_app.command(name="autopay")
def order(
    loan: int,
    /,
    *,
    most: Annotated[str, Parameter(name="--max")] = "",
    until: str = "",
    start: bool = False,
    cancel: bool = False,
    dry_run: bool = False,
) -> None:
    """Set up automatic daily payment of the amount due on a loan, as far as your balance allows.

    Args:
        loan: Number of your own or another member's loan; see coop loan show.
        most: Maximum to pay on any one day, such as 600. Default: the amount due.
        until: End date. Default: 30 days after the last instalment. To cancel earlier: coop standing-order
        start: Switch on the automatic repayment of your own loan, as the app does, without a standing order.
        cancel: Switch it off, and cancel your standing orders for what is due on this loan.
        dry_run: Show what would happen, without signing or sending anything.
    """
    if start + cancel + bool(most or until) > 1:
        why = _("--start and --cancel cannot be combined with each other, --max or --until.")
        raise Failure(NOTHING_SIGNED, why, _("give only one of them"), "cli.usage", Exit.USAGE)
    if start:
        _check_autopay()
        act_and_show([("lending.start_autopay", [str(loan)])], dry_run=dry_run)
    elif cancel:
        _cancel_autopay(read_number(loan, LOAN.low, LOAN.high, "LOAN"), dry_run)
    else:
        _order_repayment(loan, most, until, dry_run)


def _check_autopay() -> None:
    if not LendingRules.among(session.fetch_versions()).autopay:
        raise Failure(
            NOTHING_SIGNED,
            _("this option requires version 4 of lending, which this co-op has not adopted."),
            _("set up a standing order instead: coop loan autopay LOAN"),
            "cli.usage",
            Exit.USAGE,
        )


def _cancel_autopay(loan: int, dry_run: bool) -> None:
    actor = open_actor()
    client = actor.client
    own = client.call("loan_list", address=actor.account)["items"]
    is_on = any(one["loan"] == loan and one.get("hasAutopay") for one in own)
    calls = [("lending.cancel_autopay", [str(loan)])] if is_on else []
    for job in query_all(client, "sched_byOwner", owner=actor.account):
        named = map(name_call, list_calls(from_hex(run_query(client, "sched_program", job=job))))
        if all(one and one.name == "lending.pay_due" and one.arguments["loan"] == loan for one in named):
            calls += list_cancelling_calls(actor, job)
    if not calls:
        why = _("you do not repay loan {loan} automatically.", loan=loan)
        raise Failure(NOTHING_SIGNED, why, _("nothing to do"), "cli.nothing", Exit.USAGE)
    act_and_show(calls, dry_run=dry_run)


def _order_repayment(loan: int, most: str, until: str, dry_run: bool) -> None:
    actor = open_actor()
    client, words = actor.client, actor.words
    kept, _ = _fetch_loan(words, loan)
    asset = words.asset()
    rows = parse_rows(client.call("lending_rows", loan=loan)["value"])
    waiting = [row.due_day for row in rows if row.paid < row.principal + row.interest]
    if not waiting or kept["status"] != LoanStatus.ACTIVE:
        raise _not_running(loan, kept)
    offset, first_day = actor.genesis.utc_offset_seconds, max(waiting[0], _today(words) + 1)
    at_most = parse_amount(most, asset.decimals, asset.symbol) if most else AMOUNT_MAX
    first = compute_midnight(first_day, offset) + ORDER_SECOND
    last = compute_midnight(max(waiting[-1], first_day) + ORDER_DAYS_AFTER, offset) + ORDER_SECOND
    ends = words.last_second(until) if until else last
    contract, method = find_method("lending.pay_due")
    said = tr(
        "Pay the amount due on loan {loan} automatically each day, starting on {day}",
        loan=loan,
        day=format_day(first_day),
    )
    if most:
        said += tr(", at most {amount} a day", amount=words.format_amount(at_most))
    payment: tuple[int, int, list[Value]] = (contract.id, method.id, [loan, at_most])
    caps = (Cap(asset.number, per_call=at_most, per_period=AMOUNT_MAX),)
    place_order(
        actor, payment, caps, (), first, Unit.DAYS, ends, per_period=False, said=said, dry_run=dry_run
    )


@loan_app.command(name="payoff")
def prepay(loan: int, /, *, dry_run: bool = False) -> None:
    """Pay off a loan in full today.

    Args:
        loan: Number of the loan.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    kept, _ = _fetch_loan(actor.words, loan)
    if kept["status"] != LoanStatus.ACTIVE:
        raise _not_running(loan, kept)
    payoff = int(run_query(actor.client, "lending_state", loan=loan)["payoff"])
    # Only a payment closes a loan that its money in advance has come to cover.
    call = repayments.repay.instruction(actor.address, loan, max(payoff, 1))
    receipt = act(actor, (call,), dry_run=dry_run)
    show_receipt(receipt, actor.words)
    if not dry_run and (left := int(run_query(actor.client, "lending_state", loan=loan)["payoff"])):
        session.terminal.note(
            tr(
                "A further {left} has accrued in the meantime. To pay that too: coop loan payoff {loan}",
                left=actor.words.format_amount(left),
                loan=loan,
            )
        )


@loan_app.command
def refund(loan: int, /, *, dry_run: bool = False) -> None:
    """Get a refund of money paid on a loan in advance or in excess.

    Args:
        loan: Number of the loan.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("lending.refund", [str(loan)])], dry_run=dry_run)


@loan_app.command
def waive(loan: int, amount: str, /, *, interest: bool = False, dry_run: bool = False) -> None:
    """Waive penalties due on a loan, as an officer.

    Args:
        loan: Its number.
        amount: Amount, such as 10 or 10.50; the product limits how much one decision may waive.
        interest: Waive interest instead of penalties.
        dry_run: Show what would happen, without signing or sending anything.
    """
    kind = "yes" if interest else "no"
    act_and_show([("lending.waive", [str(loan), kind, amount])], dry_run=dry_run)


@loan_app.command
def reverse(loan: int, payment: int, /, *, dry_run: bool = False) -> None:
    """Reverse a loan payment, as an officer; later events are recalculated as if it had never been made.

    Args:
        loan: Loan number; see coop loan show.
        payment: Payment number; see coop loan payments.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("lending.reverse", [str(loan), str(payment)])], dry_run=dry_run)


@loan_app.command
def backdate(loan: int, payment: int, date: str, /, *, dry_run: bool = False) -> None:
    """Backdate a loan payment to the day on which the money was received, as an officer.

    Args:
        loan: Loan number; see coop loan show.
        payment: Payment number; see coop loan payments.
        date: Value date, within the last 31 days.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    today = datetime.date.fromordinal(_today(actor.words) + _DAY_ZERO)
    day = max(parse_date(date, today).toordinal() - _DAY_ZERO, 0)
    if not LendingRules.among(session.fetch_versions()).backdating:
        raise Failure(
            NOTHING_SIGNED,
            _("value dates require version 2 of lending, which this co-op has not adopted."),
            _("waive the charges caused by the delay: coop loan waive"),
            "cli.usage",
            Exit.USAGE,
        )
    said = tr(
        "Set the value date of payment {payment} on loan {loan} to {day}, and recalculate interest and "
        "penalties",
        loan=loan,
        payment=payment,
        day=format_day(day),
    )
    numbers = read_number(loan, LOAN.low, LOAN.high, "LOAN"), read_number(payment, 1, U32.high, "PAYMENT")
    call = repayments.backdate.instruction(*numbers, day)
    show_receipt(act(actor, (call,), dry_run=dry_run, said=said), actor.words)


@loan_app.command(name="outage")
def show_outages() -> None:
    """Show whether penalties and collection are waiting after an outage, and until when."""
    rows = _fetch_outages(session.client())
    held = _(
        "Product {product}: penalties from {first} to {last} are held back, and are then charged unless the "
        "board waives them."
    )
    waived = _("Product {product}: penalties from {first} to {last} are waived.")
    lines = [
        tr(
            waived if row["isWaived"] else held,
            product=row["product"],
            first=format_day(row["firstDay"]),
            last=format_day(row["lastDay"]),
        )
        for row in rows
    ]
    session.terminal.show(
        rows, "\n".join(lines) or tr("No penalties or collection are waiting after an outage.")
    )


@loan_app.command(name="waive-outage")
def waive_outage(*, dry_run: bool = False) -> None:
    """Waive the penalties of all loans for an outage and its waiting days, by a resolution of the board.

    Args:
        dry_run: Show what would happen, without signing or sending anything.
    """
    rows = [row for row in _fetch_outages(session.client()) if not row["isWaived"]]
    if not rows:
        raise Failure(
            NOTHING_SIGNED,
            _("no penalties are held back. That begins when the daily run resumes, and ends a week later."),
            _("waive the charges caused by the delay: coop loan waive"),
            "cli.nothing",
            Exit.USAGE,
        )
    days = min([row["firstDay"] for row in rows]), max([row["lastDay"] for row in rows])
    act_and_show([("lending.waive_outage", [str(day) for day in days])], dry_run=dry_run)


def _fetch_outages(client: RpcClient) -> list[dict[str, Any]]:
    if not LendingRules.among(session.fetch_versions()).outages:
        raise Failure(
            _("This co-op keeps no record of outages."),
            _("that requires version 3 of lending, which it has not adopted."),
            _("waive the charges caused by the delay: coop loan waive"),
            "cli.usage",
            Exit.USAGE,
        )
    return list(client.call("lending_outages")["value"])


@loan_app.command(name="repay-charged-off")
def recover(loan: int, amount: str, /, *, dry_run: bool = False) -> None:
    """Make a repayment on a charged-off loan, which is still owed.

    Args:
        loan: Its number.
        amount: Amount, such as 100 or 100.50; no more than the amount owed is taken.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("lending.recover", [str(loan), amount])], dry_run=dry_run)


@loan_app.command
def payments(loan: int, /) -> None:
    """List a loan's repayments, waivers, refunds and recoveries from guarantees and collateral.

    Args:
        loan: Number of the loan.
    """
    client, words = _open()
    _fetch_loan(words, loan)
    rows = query_all(client, "lending_events", "event", 0, loan=loan)
    lines = [told.format_payment(row, _money(words)) for row in rows]
    session.terminal.show(rows, "\n".join(lines) or tr("no payments yet"))


@loan_app.command
def guarantee(
    loan: int, account: int, amount: str, /, *, withdraw: bool = False, dry_run: bool = False
) -> None:
    """Guarantee another member's loan with part of your savings, which is locked while the loan needs it.

    Args:
        loan: Its number.
        account: Number of your savings account; see coop savings show.
        amount: As in 100 or 100.50.
        withdraw: Withdraw the guarantee offer; possible until the loan is disbursed.
        dry_run: Show what would happen, without signing or sending anything.
    """
    if withdraw:
        act_and_show([("security.withdraw_guarantee", [str(loan)])], dry_run=dry_run)
        return
    guarantees.show_request(loan)
    session.terminal.note(
        tr(
            "If a repayment is reversed, your savings can be locked again, up to 180 days after the payoff. "
            "What the borrower has paid back to you with that money can be taken from your current account."
        )
    )
    act_and_show([("security.offer_guarantee", [str(loan), str(account), amount])], dry_run=dry_run)


loan_app.command(guarantees.ask_guarantor)
loan_app.command(guarantees.decline_request)
loan_app.command(guarantees.list_guarantees, name="guarantees")


@loan_app.command(name="pledge-savings")
def pledge_savings(loan: int, amount: str, /, *, dry_run: bool = False) -> None:
    """Offer your own savings as cover for your application; they are locked when the loan is paid out.

    Args:
        loan: Its number.
        amount: The total, including what the product locks anyway; 0 withdraws the offer.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("lending.pledge_savings", [str(loan), amount])], dry_run=dry_run)


@loan_app.command
def pledge(loan: int, what: str, amount: str = "", /, *, dry_run: bool = False) -> None:
    """Pledge collateral for your loan: an asset on the ledger, or property described in a document.

    Args:
        loan: Its number.
        what: Asset symbol; or a document, as @FILE (only its hash is sent) or as its hash in 0x-hex.
        amount: Amount of the asset to pledge.
        dry_run: Show what would happen, without signing or sending anything.
    """
    if what.startswith(("@", "0x")):
        act_and_show([("security.pledge_document", [str(loan), what])], dry_run=dry_run)
        return
    act_and_show([("security.pledge", [str(loan), what, amount])], dry_run=dry_run)


@loan_app.command
def risk(currency: str = "", /) -> None:
    """Show the portfolio at risk: the outstanding principal of overdue loans.

    Args:
        currency: Currency symbol, if there are several currencies.
    """
    client, words = _open()
    asset = words.find_asset(currency)
    found = call_unredacted(client, "loan_getRisk", asset=asset.number)
    session.terminal.show(found, "\n".join(told.format_risk(found, _money(words, asset.number))))


@loan_app.command(name="missing-security")
def missing_security(currency: str = "", /) -> None:
    """List the loans whose security could not be locked again after a payment was reversed.

    Args:
        currency: Currency symbol, if there are several currencies.
    """
    client, words = _open()
    asset = words.find_asset(currency).number
    rows, money = client.call("staff_listArrears", asset=asset, limit=1)["missingCover"], _money(words, asset)
    lines = [
        tr(
            "Loan {loan} of member {member} lacks {amount} of security.",
            loan=row["loan"],
            member=row["member"],
            amount=money(row["missing"]),
        )
        for row in rows
    ]
    session.terminal.show(rows, "\n".join(lines) or tr("No loan lacks security after a reversal."))


def _not_running(loan: int, kept: dict[str, Any]) -> Failure:
    what, why, do = (
        _("Nothing is owed."),
        _("loan {loan} has been repaid.", loan=loan),
        _("nothing to do"),
    )
    if not kept["start"]:
        why = _("loan {loan} has not been disbursed.", loan=loan)
    elif kept["status"] == LoanStatus.CHARGED_OFF:
        what, why, do = (
            NOTHING_SIGNED,
            _("loan {loan} was charged off.", loan=loan),
            _("make a repayment with: coop loan repay-charged-off"),
        )
    return Failure(what, why, do, "cli.nothing", Exit.USAGE)


def _open() -> tuple[RpcClient, CallParser]:
    client = session.client()
    return client, open_words(client, session.home.chain().genesis)


def _fetch_loan(words: CallParser, loan: int) -> tuple[dict[str, Any], dict[str, Any]]:
    """Return a loan and its product; its currency is the usual one from then on."""
    kept = run_query(words.client, "lending_loan", loan=read_number(loan, LOAN.low, LOAN.high, "LOAN"))
    product = run_query(words.client, "lending_product", product=kept["product"])
    words.usual_asset = words.asset(product["asset"])
    return kept, product


def _today(words: CallParser) -> int:
    return datetime.datetime.fromtimestamp(words.now, words.zone).toordinal() - _DAY_ZERO


def _money(words: CallParser, asset: int | None = None) -> told.Money:
    return lambda amount: words.format_amount(int(amount), asset)
