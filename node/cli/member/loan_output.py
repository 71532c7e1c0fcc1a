"""Loans as members read them, in both languages: products, quotes, terms, standing, payments, risk.

Is given the answers of a node, and asks for nothing.
"""

from collections.abc import Callable
from typing import Any, Final, TypeAlias

from node.cli.member.formatting import format_percent, name_of
from node.cli.member.member_session import tr
from node.client.exports.schedule import ScheduleRow, format_date
from node.common.i18n.columns import pad
from node.common.i18n.message import _
from node.common.journal.memo_text import format_line
from protocol.addresses import parse_address
from protocol.contracts.lending.records import EntryKind

Money: TypeAlias = Callable[[int | str], str]
"""Writes minor units in the currency of a loan."""
PPM_PER_BP: Final = 100

STATUSES: Final = {
    "applied": _("applied", "state of a loan"),
    "secured": _("secured", "state of a loan"),
    "approved": _("approved", "state of a loan"),
    "active": _("active", "state of a loan"),
    "closed": _("closed", "state of a loan"),
    "charged_off": _("charged off", "state of a loan"),
    "rejected": _("rejected", "state of a loan"),
    "withdrawn": _("withdrawn", "state of a loan"),
    "recovered": _("recovered", "state of a loan"),
    "lapsed": _("lapsed", "state of a loan"),
}
_CLASSES: Final = (
    _("still rated sound"),
    _("rated special mention"),
    _("rated substandard"),
    _("rated doubtful"),
    _("rated a likely loss"),
)
"""The last one stands for all further classes of a product, too."""
_NOTICES: Final = (
    _("no reminder yet"),
    _("first reminder sent"),
    _("second reminder sent"),
    _("third reminder sent"),
    _("final reminder sent"),
)
_PAYMENTS: Final = {
    EntryKind.PAID: _("paid by {who}", "loan payment"),
    EntryKind.REFUNDED: _("refunded to {who}", "loan payment"),
    EntryKind.PENALTIES_WAIVED: _("penalties waived", "loan payment"),
    EntryKind.TAKEN_FROM_SECURITY: _("recovered from security", "loan payment"),
    EntryKind.INTEREST_FORGIVEN: _("interest waived", "loan payment"),
}
_EFFECTS: Final = {
    "refusal": _("REFUSED", "result of a rule"),
    "referral": _("referred", "result of a rule"),
    "exception": _("EXCEPTION", "result of a rule"),
}
_MET: Final = _("met", "result of a rule")
OUTCOMES: Final = {
    "approved": _("you would be approved at once"),
    "committee": _("the committee would decide"),
    "refused": _("it would be refused"),
}


def format_count(rows: int) -> str:
    """Write a number of instalments."""
    return tr("1 instalment") if rows == 1 else tr("{rows} instalments", rows=rows)


def format_product(one: dict[str, Any], money: Money) -> str:
    """Write what can be borrowed in one line."""
    terms = tr(
        "{low} to {high}, {least} to {most}, {rate}",
        low=money(one["principalMin"]),
        high=money(one["principalMax"]),
        least=one["rowsMin"],
        most=format_count(one["rowsMax"]),
        rate=format_percent(one["ratePpm"]),
    )
    terms += tr(", higher depending on credit score") if one["byScore"] else ""
    terms += "" if one["isOpen"] else tr("   closed")
    return f"{one['product']:>3}  {pad(format_line(one['name']), 20)} {terms}"


def format_quote(name: str, principal: int, found: dict[str, Any], money: Money) -> list[str]:
    """Write what a loan would cost, and its instalments."""
    head = tr(
        "{name}   {amount} in {count} at {rate}",
        name=format_line(name),
        amount=money(principal),
        count=format_count(len(found["rows"])),
        rate=format_percent(found["rateFromPpm"]),
    )
    lines = [head, *format_cost(found, found["ratePpm"], money)]
    if found["rateFromPpm"] != found["rateToPpm"]:
        lines.append(
            tr(
                "  this is the rate for the best credit score; others pay up to {rate}: add --income to see "
                "yours",
                rate=format_percent(found["rateToPpm"]),
            )
        )
    return lines + format_instalments(found["rows"], money)


def format_cost(terms: dict[str, Any], annual_ppm: int | None, money: Money) -> list[str]:
    """Write interest, fee and the yearly rate of a quote or an offer."""
    interest, fee = sum([int(row["interest"]) for row in terms["rows"]]), int(terms["fee"])
    cost = tr(
        "  interest {interest}, fee {fee}, total {cost}",
        interest=money(interest),
        fee=money(fee),
        cost=money(interest + fee),
    )
    if annual_ppm is None:
        return [cost]
    rate = format_percent((annual_ppm + PPM_PER_BP // 2) // PPM_PER_BP * PPM_PER_BP)
    return [
        cost,
        tr("  {rate} a year, including all costs", rate=rate),
    ]


def format_top_up(
    principal: int | str, payoff: int | str, fee: int | str, top_up_fee: int | str, money: Money
) -> list[str]:
    """Write what a top-up pays off, and what it leaves for the borrower. The fee includes the top-up fee."""
    return [
        tr(
            "  pays off the old loans with {payoff}; the fee includes {fee} for the top-up",
            payoff=money(payoff),
            fee=money(top_up_fee),
        ),
        tr("  you receive {cash}", cash=money(int(principal) - int(payoff) - int(fee))),
    ]


def format_instalments(rows: list[dict[str, Any]], money: Money) -> list[str]:
    """Write the instalments of a quote or an offer under their heading."""
    head = f"  {pad(tr('due on'), 10)}  {pad(tr('instalment'), 16, is_right=True)}"
    return [
        head,
        *[_format_dated(r["dueDay"], money(int(r["principal"]) + int(r["interest"]))) for r in rows],
    ]


def _format_dated(day: int, amount: str) -> str:
    return f"  {format_date(day)}  {pad(amount, 16, is_right=True)}"


def format_row(number: int, row: ScheduleRow, money: Money) -> str:
    """Write an instalment of a loan that was paid out."""
    whole = row.principal + row.interest
    line = f"{number:>3}{_format_dated(row.due_day, money(whole))}"
    if row.paid == whole:
        return line + tr("   paid")
    return line + (tr("   {left} left", left=money(whole - row.paid)) if row.paid else "")


def format_appraisal(found: dict[str, Any], money: Money) -> list[str]:
    """Write an application, the applicant's other loans, and every rule with its result."""
    application = found["application"]
    lines = format_loan(application, money, names_borrower=True)
    lines.append(
        tr(
            "  {product}; income {income}, savings {savings}, score {score}",
            product=format_line(application["productName"]),
            income=money(found["income"]),
            savings=money(found["savings"]),
            score=found["score"],
        )
    )
    for one in found["criteria"]:
        lines.append(
            f"  {pad(tr(_MET if one['isMet'] else _EFFECTS[one['effect']]), 11)}{format_line(one['text'])}"
        )
    for one in found["reasons"]:
        lines.append(
            tr(
                "  reason given by {who}: {hash}",
                who=name_of(parse_address(one["by"])[1]),
                hash=one["reason"],
            )
        )
    if found["needsReason"]:
        lines.append(
            tr(
                "  To approve it all the same: coop loan approve {loan} --reason TEXT",
                loan=application["loan"],
            )
        )
    for one in found["loans"]:
        if one["asset"] == application["asset"]:
            lines += format_loan(one, money, names_borrower=False)
    return lines


def format_loan(one: dict[str, Any], money: Money, *, names_borrower: bool) -> list[str]:
    """Write how a loan stands."""
    lines = [
        tr(
            "loan {loan}   {amount} in {count}   {status}",
            loan=one["loan"],
            amount=money(one["principal"]),
            count=format_count(one["rows"]),
            status=tr(STATUSES[one["status"]]),
        )
    ]
    if names_borrower:
        who = name_of(parse_address(one["address"])[1])
        lines.append(tr("  borrower member {n}, {who}", n=one["member"], who=who))
    if one["owed"] is not None:
        lines.append(tr("  owed     ") + money(one["owed"]))
    elif one["status"] == "active":
        lines.append(tr("  due      ") + money(one["due"]) + _format_late(one))
        lines.append(tr("  payoff   ") + money(one["payoff"]))
        if one.get("hasAutopay"):
            lines.append(tr("  automatic repayment is on"))
    if one.get("replaces"):
        lines.append(tr("  replaces loan {loans}", loans=", ".join(map(str, one["replaces"]))))
    if int(one["advance"]):
        lines.append(tr("  advance  ") + money(one["advance"]))
    if int(one["cover"]):
        lines.append(tr("  secured by ") + money(one["cover"]))
    return lines


def format_collection(one: dict[str, Any], *, has_autopay: bool) -> list[str]:
    """Write the terms of an offer about set-off and automatic repayment."""
    held = tr("  If you fall behind, the co-op can hold your balances and use them to pay what is overdue.")
    if one.get("hasAutopay") is None:
        return [held] if one.get("hasLien") else []
    free = tr("  If you fall behind, the co-op uses your balances only once it enforces the loan.")
    chosen = tr(
        "  Each instalment is taken from your current account on its due date, until you cancel this."
    )
    offered = tr("  For automatic repayment from your current account, add --autopay.")
    return [held if one["hasLien"] else free, chosen if has_autopay else offered]


def _format_late(one: dict[str, Any]) -> str:
    if not one["daysLate"]:
        return ""
    return tr(
        _(", 1 day overdue: {rated}, {told}")
        if one["daysLate"] == 1
        else _(", {days} days overdue: {rated}, {told}"),
        days=one["daysLate"],
        rated=tr(_CLASSES[min(one["loanClass"], len(_CLASSES) - 1)]),
        told=tr(_NOTICES[one["notices"]]),
    )


def format_payment(row: dict[str, Any], money: Money) -> str:
    """Write what was paid, forgiven, given back or taken."""
    what = tr(_PAYMENTS[row["kind"]], who=name_of(parse_address(row["payer"])[1]))
    what += tr("   reversed") if row["isReversed"] else ""
    return f"{row['event']:>3}{_format_dated(row['day'], money(row['amount']))}  {what}"


def format_risk(found: dict[str, Any], money: Money) -> list[str]:
    """Write the portfolio at risk."""
    lines = [
        tr(
            "{loans:,} loans   {out} outstanding   {aside} loss allowance   {day}",
            loans=found["loans"],
            out=money(found["principal"]),
            aside=money(found["allowance"]),
            day=format_date(found["asOf"]),
        )
    ]
    for line in found["atRisk"]:
        name = _("late ", "as wide as PAR30") if line["days"] == 1 else _("PAR{days}")
        count = tr("{loans:>6,} loans", loans=line["loans"])
        out, part = (
            pad(money(line["principal"]), 18, is_right=True),
            format_percent(line.get("atRiskBp", line["partBp"]) * PPM_PER_BP),
        )
        lines.append(f"  {tr(name, days=line['days'])}  {count}  {out}  {part:>8}")
    if "hidden" in found:
        lines.append(tr("  lines that cover fewer than 5 members are not shown"))
    if not found["isComplete"]:
        lines.append(tr("  there are too many loans for one response; only some are counted"))
    return lines
