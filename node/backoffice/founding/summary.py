"""The summary of a founding in words that a treasurer understands, before anything is made."""

from datetime import timedelta
from functools import partial
from typing import Any

from node.backoffice.controls import loss_texts, power_texts
from node.backoffice.controls.powers import read_powers
from node.backoffice.controls.staffing import list_unstaffed, say_unstaffed
from node.backoffice.founding import sections, texts
from node.backoffice.founding.cards import BOARD, OPERATOR
from node.backoffice.founding.genesis import Founding
from node.backoffice.founding.limits import derive_replaced, write_money
from node.backoffice.founding.locale_defaults import find_zone, list_offsets
from node.backoffice.founding.plan import Controls, Plan
from node.backoffice.founding.plan_writer import format_founding
from node.backoffice.founding.programs import list_offices
from node.backoffice.founding.sections import VERSIONS_BY_FORM
from node.backoffice.founding.separation import list_roles_by_person
from node.backoffice.terms.charges import CHARGE
from node.backoffice.terms.employers import EMPLOYER
from node.backoffice.terms.form import Terms, write_terms
from node.backoffice.terms.notation import Count, Money
from node.backoffice.terms.products import LOAN, SAVINGS
from node.client.describe.charges import say_charge
from node.client.describe.labels import say_role
from node.client.json_values import kind_json
from node.common.amounts import format_amount
from node.common.i18n.dates import say_long_date
from node.common.i18n.limits import say_amounts
from node.common.i18n.message import Message, _, join_messages
from node.common.i18n.shared_messages import TWO_SENTENCES
from node.common.toml_file import TomlFile
from protocol.chain.validators import EngineKind
from protocol.contracts.charging.records import Charge, Occasion
from protocol.contracts.lending.product_records import Product
from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.lending.terms import compute_fee, make_rows
from protocol.contracts.members.records import BOARD as DIRECTOR
from protocol.money import compute_day
from protocol.transition import apply_genesis
from protocol.types import Seconds
from protocol.vm.kinds import Fields
from protocol.vm.records import from_value
from protocol.vm.view import MemoryState, View

NEEDED_OFFICES = ("registrar", "cashier", "custodian")
"""Without them, nobody admits members, takes cash or banks it."""
FIRST_ASSET = 1
EXAMPLE_SHARES = 20
"""The example of a loan is so many shares, in so many instalments, as far as the product allows it."""
EXAMPLE_ROWS = 12


def describe_founding(founding: Founding, language: str) -> list[str]:
    """Say in words what will be founded, a line for each thing."""
    plan = founding.plan
    table = plan.file.table
    shares, cash = table["shares"], table["cashiers"]
    lines = _describe_beginning(plan)
    lines += [texts.TRIAL] if plan.trial else []
    lines += [_describe_operators(founding), _describe_board(plan)]
    least, most = (format(Count().read(shares[key], plan.coop)[0], ",") for key in ("least", "most"))
    lines.append(texts.SHARES(least=least, most=most, price=shares["price"]))
    entry_fee = table["admission"]["entry_fee"]
    if any(Money().read(entry_fee, plan.coop)):
        lines.append(texts.ENTRY_FEE(fee=entry_fee))
    for terms in founding.products:
        if terms.form is SAVINGS:
            written = write_terms(SAVINGS, terms.arguments, plan.coop)
            lines.append(texts.SAVINGS(product=written["name"], rate=_format_rate(written["rate"])))
        elif terms.form is LOAN:
            lines.append(_describe_loan(plan, terms, founding.products))
        elif terms.form is EMPLOYER:
            lines.append(texts.EMPLOYER(name=terms.title))
        elif terms.form is CHARGE:
            fields = kind_json(Fields(terms.method.arguments), terms.arguments, "")
            lines.append(say_charge(fields, partial(format_amount, decimals=plan.coop.currency.decimals)))
    if plan.limits:
        lines.append(
            say_amounts({name: write_money(minor, plan.coop) for name, minor in plan.limits.items()})
        )
        cash = cash | derive_replaced("cashiers", plan.limits, plan.coop)
    lines.append(texts.CASHIERS(**cash))
    if plan.controls is not None:
        lines += [
            *_describe_officers(plan),
            *_describe_controls(plan, plan.controls),
            _describe_directory(plan),
            *_describe_web(plan),
            *_describe_powers(founding),
            *_list_warnings(founding),
        ]
    for key, value, usual in list_unusual(plan):
        lines.append(texts.UNUSUAL(kind=texts.KINDS[plan.kind], key=key, value=value, usual=usual))
    return [line.render(language) for line in lines]


def list_unusual(plan: Plan) -> list[tuple[str, str, str]]:
    """List what differs from the usual values of this kind: key, what stands there, what is usual.

    Products are left out: they are described one by one.
    """
    found = []
    usual_file = TomlFile(
        "", format_founding({**_select_asked(plan), "shares": {"price": plan.file.table["shares"]["price"]}})
    )
    for section in (*[one.name for one in sections.list_own(plan.form)], *sections.list_tables(plan.form)):
        usual = usual_file.table[section]
        for key, value in plan.file.table[section].items():
            if key in usual and str(usual[key]) != str(value):
                found.append((f"{section}.{key}", str(value), str(usual[key])))
    return found


def _select_asked(plan: Plan) -> dict[str, Any]:
    """Return what has no usual value."""
    table = plan.file.table
    asked = {"form": plan.form, "kind": table["kind"], "currency": table["currency"], "board": table["board"]}
    asked["limits"] = table.get("limits", {})
    asked["web"] = table.get("web", {})
    asked["directory"] = {"nodes": list(plan.directory)}
    return {**asked, "operators": table["operators"], "calendar": table["calendar"]}


def _describe_beginning(plan: Plan) -> list[Message]:
    """Say when the chain begins, and warn if its days would not be those of the co-op's time zone.

    This is a warning and not a fault, because every founder's machine must accept the same file, whichever
    time zone database it has.
    """
    zone, offset = find_zone(plan.calendar.zone), timedelta(seconds=plan.utc_offset_seconds)
    utc = f"UTC{plan.begins:%z}"
    utc = f"{utc[:6]}:{utc[6:8]}"
    is_local = zone is not None and plan.begins.astimezone(zone).utcoffset() == offset
    lines = [
        texts.BEGINS(name=plan.name, time=_format_time(plan), place=_format_place(plan) if is_local else utc)
    ]
    if zone is not None and offset not in list_offsets(zone, plan.begins.year):
        midnight = plan.begins.replace(hour=0, minute=0).astimezone(zone)
        lines.append(texts.OTHER_OFFSET(offset=utc, place=_format_place(plan), time=f"{midnight:%H:%M}"))
    return lines


def _describe_operators(founding: Founding) -> Message:
    record = founding.genesis.epoch
    names, count = ", ".join(founding.plan.operators.validators), len(record.validators)
    if count == 1:
        return texts.ONE_OPERATOR(name=names)
    spare = count - record.quorum
    lying = (
        texts.TOLERATES_DISHONEST(count=(count - 1) // 3)
        if record.engine is EngineKind.BFT
        else texts.ALL_MUST_BE_HONEST
    )
    return TWO_SENTENCES(
        first=texts.OPERATORS(count=count, names=names, quorum=record.quorum, spare=spare), second=lying
    )


def _describe_directory(plan: Plan) -> Message:
    if not plan.directory:
        return _(
            "There is no member directory, so staff see member numbers instead of names. Name its nodes "
            "under [directory]; later it takes a members' vote."
        )
    return _(
        "The member directory is kept by {names}. Whoever administers such a node can read names beside "
        "balances.",
        names=", ".join(plan.directory),
    )


def _describe_web(plan: Plan) -> list[Message]:
    lines = []
    if plan.domain:
        text = _("Passkeys belong to the domain {domain}. The co-op must own it, and keep it for good.")
        lines.append(text(domain=plan.domain))
    if plan.gateways:
        origins = ", ".join([f"{origin} ({operator})" for operator, origin in plan.gateways])
        lines.append(_("The web apps move between these gateways: {origins}.", origins=origins))
    return lines


def _describe_board(plan: Plan) -> Message:
    names = plan.board.members
    if len(names) == 1:
        return texts.ONE_ON_BOARD(name=names[0])
    return texts.BOARD(count=len(names), threshold=plan.board.threshold, names=", ".join(names))


def _describe_officers(plan: Plan) -> list[Message]:
    """Name every officer. A role for members only is not given, because a founding has no members yet."""
    for_members = [name for name, table in list_offices(plan).items() if table["members_only"]]
    lines = []
    for name, roles in list_roles_by_person(plan).items():
        for text, is_later in ((texts.OFFICER, False), (texts.OFFICER_LATER, True)):
            if named := [say_role(role) for role in roles if (role in for_members) == is_later]:
                lines.append(text(name=name, roles=join_messages(named)))
    return lines or [texts.NO_OFFICERS]


def _list_warnings(founding: Founding) -> list[Message]:
    """Warn of likely mistakes: a minority that decides, empty offices, unused cards."""
    plan, lines = founding.plan, []
    threshold, count = plan.board.threshold, len(plan.board.members)
    if threshold <= count // 2:
        lines.append(texts.LOW_THRESHOLD(threshold=threshold, count=count, majority=count // 2 + 1))
    if empty := [say_role(role) for role in NEEDED_OFFICES if not plan.offices.get(role)]:
        lines.append(texts.EMPTY_OFFICES(roles=join_messages(empty)))
    named = {(BOARD, name) for name in plan.board.members}
    named |= {(OPERATOR, name) for name in plan.operators.validators}
    used = [founding.people.cards[one] for one in named]
    used += filter(
        None, [founding.people.find_officer(name) for names in plan.offices.values() for name in names]
    )
    if unused := sorted(card.file_name for card in founding.people.cards.values() if card not in used):
        lines.append(texts.UNUSED_CARDS(files=join_messages(unused)))
    return lines


def _describe_controls(plan: Plan, controls: Controls) -> list[Message]:
    decimals = plan.coop.currency.decimals
    held, daily = (
        format_amount(one, decimals) for one in (controls.cash_ceiling, controls.daily_cash_ceiling)
    )
    lines = [texts.CASH_CEILING(held=held, daily=daily)]
    for first, second in controls.accepted_pairs:
        lines.append(texts.ACCEPTED_PAIR(first=say_role(first), second=say_role(second)))
    if plan.single_founder is not None:
        lines.append(texts.SINGLE_FOUNDER(name=plan.single_founder))
    return lines


def _describe_powers(founding: Founding) -> list[Message]:
    """Say what each office can do alone in the first block, and which other controls are waived."""
    state, decimals = MemoryState(), founding.plan.coop.currency.decimals
    state.apply(apply_genesis(founding.genesis).writes)
    powers = read_powers(View(state), FIRST_ASSET)
    assert powers is not None, "a plan with controls pins that contract"
    lines = []
    for office in powers.offices:
        row = power_texts.describe_office(office, lambda minor: format_amount(minor, decimals))
        text = _("{office} can do alone: {alone}. Largest loss: {loss}.")
        lines += [text(**row._asdict())] if office.powers else []
    for waiver in powers.waivers:
        if waiver.kind not in ("sole", "pair"):  # `_describe_controls` names these with their people
            control, remedy = power_texts.describe_waiver(waiver)
            lines.append(TWO_SENTENCES(first=control, second=remedy))
    if powers.losses:
        rows = [
            loss_texts.describe_loss(one, partial(format_amount, decimals=decimals)) for one in powers.losses
        ]
        lines += [
            loss_texts.TITLE,
            *[_("  {who}: {loss}.", who=who, loss=loss) for who, loss in rows],
            loss_texts.NOTE,
        ]
    return [*lines, power_texts.UNSEEN, *_warn_of_unstaffed(founding.plan, View(state))]


def _warn_of_unstaffed(plan: Plan, view: View) -> list[Message]:
    """Check the duties against the named staff, those who take office once they are members included."""
    staff = list_roles_by_person(plan)
    for founder in plan.board.members:
        staff.setdefault(founder, []).append(DIRECTOR)
    duties = list_unstaffed(view, list(staff.values()), is_alone=plan.single_founder is not None)
    return [say_unstaffed(duties)] if duties else []


def _describe_loan(plan: Plan, terms: Terms, others: tuple[Terms, ...]) -> Message:
    """Say what a borrower pays, by the schedule that the contract itself will make."""
    # Without its due day, so that the example has whole periods on whatever day the co-op is founded.
    product = from_value(Product, terms.arguments[: len(LOAN.find_method(plan.coop)[1].arguments)])
    principal = min(max(EXAMPLE_SHARES * plan.coop.share_price, product.principal_min), product.principal_max)
    count = min(max(EXAMPLE_ROWS, product.rows_min), product.rows_max)
    day = compute_day(Seconds(int(plan.begins.timestamp())), plan.utc_offset_seconds)
    rows = make_rows(product, principal, count, day, LendingRules.among(VERSIONS_BY_FORM[plan.form]))
    charges = [from_value(Charge, other.arguments) for other in others if other.form is CHARGE]
    charged = [one for one in charges if one.on == Occasion.DISBURSEMENT and one.is_for(product.name)]
    amounts = {
        "principal": principal,
        "interest": sum(row.interest for row in rows),
        "fees": compute_fee(product, principal) + sum([sum(one.price.compute(principal)) for one in charged]),
        "first": rows[0].principal + rows[0].interest,
        "last": rows[-1].principal + rows[-1].interest,
    }
    shown = {name: format_amount(minor, plan.coop.currency.decimals) for name, minor in amounts.items()}
    return texts.LOAN(product=product.name, count=count, **shown)


def _format_rate(rate: Any) -> Message:
    """Write a rate, or the first and the last one of those that follow the balance."""
    ends = [rate] if isinstance(rate, str) else [*rate.values()][:: max(len(rate) - 1, 1)]
    rates = [_("{rate} %", rate=end.removesuffix(" %")) for end in ends]
    return join_messages(rates, _(" – ", "between the ends of a range"))


def _format_time(plan: Plan) -> Message:
    return _("{date}, {time}", date=say_long_date(plan.begins), time=f"{plan.begins:%H:%M}")


def _format_place(plan: Plan) -> str:
    return plan.calendar.zone.rpartition("/")[2].replace("_", " ")
