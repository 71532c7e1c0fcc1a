"""`coop payroll`: a member's mandate. What officers do is in `payroll_office.py`."""

from functools import partial
from typing import Any

from cyclopts import App

from node.backoffice.directory.items import STAFF_NUMBER_CHARS_MAX
from node.backoffice.payroll.staff_numbers import (
    is_staff_number,
    read_entry,
    write_entry,
)
from node.cli.member import payroll_office
from node.cli.member.actions import act
from node.cli.member.actor import Actor, open_actor
from node.cli.member.member_session import session, tr
from node.cli.member.payroll_office import NO_EMPLOYERS, find_employer, say_pay_day
from node.client.directory import read_upload
from node.client.queries import query_all
from node.common.failure import Exit, Failure
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import NOTHING_SIGNED
from node.common.journal.memo_text import format_line
from node.common.parsing import normalise, parse_amount, read_number
from protocol.codec import Value
from protocol.contracts.bank.payroll.employers import join_payroll, leave_payroll
from protocol.contracts.mandates import MANDATE_SAVINGS_MAX, Mandate, SavingsDeduction
from protocol.params import UINT32_MAX

payroll_app = App(name="payroll", help="Pay through your employer; make deduction lists and enter schedules.")


@payroll_app.default
def show() -> None:
    """List the employers, and show your mandate."""
    actor = open_actor()
    employers = actor.client.call("bank_employers")["value"]
    member = actor.client.call("members_byAccount", account=actor.account)["value"]
    found = member and actor.client.call("bank_mandate", member=member["member"])["value"]
    lines = [
        f"{one['employer']:>3}  "
        + tr("{name}, pay day: {day}", name=format_line(one["name"]), day=say_pay_day(one["payDay"]))
        for one in employers
        if one["isOpen"]
    ] or [tr(NO_EMPLOYERS)]
    if found:
        savings = tuple([SavingsDeduction(one["account"], int(one["amount"])) for one in found["savings"]])
        sums = (int(found["shares"]), int(found["maximum"]))
        mandate = Mandate(found["employer"], found["loans"], savings, found["shareClass"], *sums)
        lines += ["", *_describe(actor, find_employer(employers, str(mandate.employer)), mandate)]
    session.terminal.show({"employers": employers, "mandate": found}, "\n".join(lines))


@payroll_app.command
def join(
    employer: str,
    /,
    *,
    staff_number: str = "",
    loans: bool = False,
    savings: list[str] | None = None,
    shares: str = "",
    maximum: str = "",
    dry_run: bool = False,
) -> None:
    """Authorise your employer to deduct from your pay every month. It replaces an earlier mandate.

    Args:
        employer: Its name or number; see coop payroll.
        staff_number: As on your payslip. It is kept in the member directory, and is needed only once.
        loans: Deduct the instalments and arrears of your loans.
        savings: A savings account and its monthly amount, as in 1=2000; repeat it for further accounts.
        shares: The monthly amount towards shares.
        maximum: The most that may be deducted in a month. Loans come first, then savings, then shares.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    found = find_employer(actor.client.call("bank_employers")["value"], employer)
    currency = actor.words.asset(found["asset"])
    money = partial(parse_amount, decimals=currency.decimals, currency=currency.symbol)
    pairs = [normalise(text).partition("=") for text in savings or ()]
    if len(pairs) > MANDATE_SAVINGS_MAX or not all(amount for __, __, amount in pairs):
        why = _("--savings takes an account and an amount, at most {n} times.", n=MANDATE_SAVINGS_MAX)
        raise _refuse(why, _("for example: ") + "--savings 1=2000")
    deposits = tuple(
        [SavingsDeduction(read_number(one, 1, UINT32_MAX), money(sum_)) for one, __, sum_ in pairs]
    )
    classes = query_all(actor.client, "shares_classes", "class", None)
    share_class = next(
        (one["class"] for one in classes if one["membership"] and one["asset"] == found["asset"]), 0
    )
    sums = [money(text) if text else 0 for text in (shares, maximum)]
    mandate = Mandate(found["employer"], loans, deposits, share_class, *sums)
    number, calls = _keep_staff_number(actor, found["employer"], " ".join(staff_number.split()))
    said = [*_describe(actor, found, mandate), tr("Your staff number is {number}.", number=number)]
    calls.append(join_payroll.instruction(actor.address, mandate))
    receipt = act(actor, tuple(calls), dry_run=dry_run, said="\n".join(said))
    done = tr("Your mandate counts from the next deduction list.")
    session.terminal.show(receipt, tr("Nothing was signed or sent.") if dry_run else done)


@payroll_app.command
def leave(*, dry_run: bool = False) -> None:
    """End your mandate. A deduction list that has been made already stays as it is.

    Args:
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor, said = open_actor(), tr("You end the deductions from your pay. Your loans remain due.")
    receipt = act(actor, (leave_payroll.instruction(actor.address),), dry_run=dry_run, said=said)
    session.terminal.show(
        receipt, tr("Nothing was signed or sent.") if dry_run else tr("Your mandate has ended.")
    )


def _keep_staff_number(actor: Actor, employer: int, typed: str) -> tuple[str, list[Value]]:
    """Return the staff number at an employer, and the calls that put a new one into the directory."""
    entry = actor.signer.call("directory_getOwnEntry", account=actor.address, kind="staff_numbers")
    numbers = read_entry((entry and entry["content"]) or "")
    number = typed or numbers.get(employer, "")
    if not is_staff_number(number):
        why = _(
            "your employer finds you by your staff number, which has at most {n} characters.",
            n=STAFF_NUMBER_CHARS_MAX,
        )
        raise _refuse(why, _("add it as it is on your payslip, for example: --staff-number T-0101"))
    if numbers.get(employer) == number:
        return number, []
    content = write_entry(numbers | {employer: number})
    upload = actor.signer.call("directory_putOwnEntry", kind="staff_numbers", content=content)
    return number, read_upload(actor.signer, upload)


def _describe(actor: Actor, employer: dict[str, Any], mandate: Mandate) -> list[str]:
    money = partial(actor.words.format_amount, asset_number=employer["asset"])
    lines = [tr("the instalments and arrears of your loans")] if mandate.loans else []
    lines += [
        tr("{sum} for savings account {n}", sum=money(one.amount), n=one.account) for one in mandate.savings
    ]
    lines += [tr("{sum} towards shares", sum=money(mandate.shares))] if mandate.shares else []
    lines += [tr("at most {sum} in all", sum=money(mandate.maximum))] if mandate.maximum else []
    head = tr("{name} deducts from your pay every month:", name=format_line(employer["name"]))
    return [head, *[f"  {line}" for line in lines]]


def _refuse(why: Message, do: Message) -> Failure:
    return Failure(NOTHING_SIGNED, why, do, "cli.usage", Exit.USAGE)


payroll_app.command(payroll_office.status)
payroll_app.command(payroll_office.write_list, name="list")
payroll_app.command(payroll_office.remit)
payroll_app.command(payroll_office.approve)
payroll_app.command(payroll_office.close)
