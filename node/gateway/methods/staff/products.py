"""RPC methods for Products and staff: the forms of terms, and who holds which office and till."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Annotated, Any, Final

import msgspec

from node.backoffice.controls.dismissal import plan_dismissal
from node.backoffice.controls.staffing import say_unstaffed
from node.backoffice.counter.accounts import count_cash
from node.backoffice.terms.all_forms import FORMS
from node.backoffice.terms.context import Coop
from node.backoffice.terms.current_terms import Chain, read_coop
from node.backoffice.terms.form import BadTerms
from node.backoffice.terms.form import Form as TermsForm
from node.backoffice.terms.notation import Steps
from node.backoffice.terms.templates import list_templates
from node.backoffice.terms.typed import Entry, choose_template, decide_typed, list_entries
from node.client.json_values import camel, kind_json, kind_value, parse_network_address, plain_json, to_hex
from node.common.i18n.message import _
from node.common.i18n.translation import translate
from node.common.rpc_errors import RpcFailure
from node.gateway.calls_to_sign import CallToSign, write_call
from node.gateway.dispatch import Method, NoParams
from node.gateway.method_access import Access, Log
from node.gateway.methods.param_types import AddressParam, Params
from node.gateway.permissions.offices import READ_ALL
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol import codec
from protocol.contracts.assets.records import CUSTODIANS
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls.persons import find_person
from protocol.contracts.controls.roles import CASHIER, CUSTODIAN
from protocol.contracts.members.records import OFFICES, find_by_account
from protocol.contracts.registry.upgrades import get_versions
from protocol.contracts.restrictions import is_stopped
from protocol.contracts.tills import CASHIERS
from protocol.errors import Rejected
from protocol.params import QUERY_ITEMS_MAX
from protocol.transition import answer_query
from protocol.types import Address
from protocol.vm.view import View

TYPED_CHARACTERS_MAX: Final = 2_000
"""Of the value of one key."""

_Name = Annotated[str, msgspec.Meta(max_length=128)]
_Text = Annotated[str, msgspec.Meta(max_length=TYPED_CHARACTERS_MAX)]


class TermsParams(Params):
    """A form, and the item that is changed or the template of a new one."""

    form: _Name
    changes: _Name | None = None
    like: _Name = ""


class EditedParams(TermsParams, kw_only=True):
    """The same, with the values that were edited."""

    values: dict[str, _Text | list[_Name]]


class TermsEntry(Form):
    """A key of a form. `field` is its first argument, and `options` are words with their values."""

    key: str
    field: str
    help: str
    value: str | list[str]
    options: list[tuple[str, Any]] | None
    has_bands: bool


class TermsSheet(Form):
    """What can be set. `method` has all the fields, and `like` is the template of a new item."""

    method: str
    name: str
    like: str
    templates: list[str]
    entries: list[TermsEntry]


class PreparedTerms(Form):
    """The program that makes the terms, with the caller as its actor and no pins, or what is wrong by key.

    Both are empty if nothing differs from the present terms.
    """

    program: str | None
    problems: dict[str, str]


class HeldOffice(Form):
    """An office. `begins` is 0 once it is in effect, and `ends` is 0 without a term."""

    address: str
    role: str
    begins: int
    ends: int
    is_stopped: bool


class TillHolder(Form):
    """A teller or a custodian, in one currency."""

    address: str
    asset: int


class PersonWithOffices(Form):
    """A person with the offices of all their accounts, tills and custody included."""

    address: str
    member: int | None
    offices: list[HeldOffice]


class StaffList(Form):
    """Who holds or will hold an office, a till, or custody. `closedTills` still hold cash.

    `canLink` says whether the chain records the member number of a staff account.
    """

    offices: list[HeldOffice]
    tellers: list[TillHolder]
    custodians: list[TillHolder]
    people: list[PersonWithOffices]
    closed_tills: list[TillHolder]
    can_link: bool


class DismissalParams(Params):
    """Any account of a person, and one of their roles."""

    address: AddressParam
    role: _Name | None = None


class TillLeft(Form):
    """The cash of a till that closes, and the tellers who can be asked to take it over."""

    teller: str
    asset: int
    amount: str
    receivers: list[str]


class DismissalPlan(Form):
    """The calls of a dismissal, the roles that stay, and a warning of the duties that it leaves unstaffed."""

    calls: list[CallToSign]
    kept: list[str]
    cash: list[TillLeft]
    warning: str | None


@contextmanager
def _open_coop(call: Call) -> Iterator[Coop]:
    hrp, offset = call.facts.hrp, call.facts.genesis.utc_offset_seconds
    with call.state(call.height) as state:
        versions = get_versions(View(state))
        registry = call.facts.registry.at(versions) or call.facts.registry

        def ask(method: str, **params: Any) -> Any:
            contract, __, name = method.partition("_")
            query = next(one for one in registry.by_name[contract].queries if camel(one.name) == name)
            given = tuple([kind_value(one.kind, params[one.name], hrp, one.name) for one in query.arguments])
            value = answer_query(state, call.now(), contract, query.name, given, None, offset)
            return kind_json(query.result, value, hrp)

        def ask_all(method: str, key: str, first: Any) -> list[Any]:
            rows = page = list(ask(method, after=first))
            while len(page) == QUERY_ITEMS_MAX:
                page = ask(method, after=page[-1][key])
                rows = rows + page
            return rows

        def find_address(text: str) -> Address:
            try:
                return parse_network_address(text, hrp)
            except Rejected:
                raise ValueError(_("an address of this co-op")) from None

        yield read_coop(Chain(ask, ask_all, hrp, registry, dict(versions), find_address, call.name))


def _find_form(name: str) -> TermsForm:
    if name not in FORMS:
        raise RpcFailure("rpc.bad_params", detail=_("one of {names} - at `$.form`", names=", ".join(FORMS)))
    return FORMS[name]


def _write_entry(call: Call, entry: Entry) -> TermsEntry:
    key, value, options = entry
    pairs = None if options is None else [(word, plain_json(meant)) for word, meant in options.items()]
    help_ = translate(key.doc, call.language)
    return TermsEntry(key.name, camel(key.fields[0]), help_, value, pairs, isinstance(key.notation, Steps))


async def get_form(call: Call, params: TermsParams) -> TermsSheet | None:
    """Return the keys of a form with their present values; null if the item to change does not exist."""
    form = _find_form(params.form)
    with _open_coop(call) as coop:
        entries = list_entries(form, coop, params.changes, params.like) if coop.runs(form.method) else None
        if entries is None:
            return None
        existing = None if params.changes is None else coop.find_existing(form.name, params.changes)
        return TermsSheet(
            form.choose_method(form.list_keys(coop)),
            "" if existing is None else existing.name,
            "" if existing else choose_template(form, params.like, coop),
            [] if existing else list(list_templates(form.name)),
            [_write_entry(call, entry) for entry in entries],
        )


async def prepare(call: Call, params: EditedParams) -> PreparedTerms:
    """Turn the edited values of a form into calls, as `coop propose` does."""
    form = _find_form(params.form)
    with _open_coop(call) as coop:
        try:
            decision = decide_typed(form, coop, params.changes, params.like, params.values)
        except BadTerms as bad:
            return PreparedTerms(None, {one.key: translate(one.right, call.language) for one in bad.problems})
    if decision.changed is not None and not decision.differences:
        return PreparedTerms(None, {})
    return PreparedTerms(
        to_hex(codec.encode(((), tuple([step.make_call(0) for step in decision.steps])))), {}
    )


async def list_staff(call: Call, params: NoParams) -> StaffList:
    """List the offices, also those that have not begun, and the tellers and custodians."""
    with call.view() as view:
        terms = {OFFICES.parts(key): office for key, office in OFFICES.scan(view)}
        officers, people = Officers(view), dict[Address, list[HeldOffice]]()
        held = [(one, role) for one, roles in officers.roles.items() for role in roles]
        for holder, role in dict.fromkeys([*held, *terms]):
            term = terms.get((holder, role))
            begins = 0 if term is None or term.in_effect else term.effective_at
            ends = 0 if term is None else term.term_end
            office = HeldOffice(call.name(holder), role, begins, ends, is_stopped(view, holder))
            people.setdefault(find_person(view, holder), []).append(office)
        tellers, closed = [], []
        for key, row in CASHIERS.scan(view):
            teller, asset = CASHIERS.parts(key)
            if row.float_limit:
                tellers.append(TillHolder(call.name(teller), asset))
            elif count_cash(view, teller, asset):
                closed.append(TillHolder(call.name(teller), asset))
        banks = [CUSTODIANS.parts(key) for key, __ in CUSTODIANS.scan(view)]
        return StaffList(
            [one for own in people.values() for one in own if one.role not in (CASHIER, CUSTODIAN)],
            tellers,
            [TillHolder(call.name(bank), asset) for asset, bank in banks],
            [
                PersonWithOffices(call.name(one), find_by_account(view, one), own)
                for one, own in people.items()
            ],
            closed,
            officers.rules.staff_memberships,
        )


async def get_dismissal(call: Call, params: DismissalParams) -> DismissalPlan:
    """Plan the end of one role, or of all that the board can end."""
    with call.view() as view:
        plan = plan_dismissal(view, parse_network_address(params.address, call.facts.hrp), params.role)
    return DismissalPlan(
        [write_call(call, one) for one in plan.calls],
        plan.kept,
        [
            TillLeft(call.name(one.teller), one.asset, str(one.amount), list(map(call.name, one.receivers)))
            for one in plan.cash
        ],
        translate(say_unstaffed(plan.unstaffed), call.language) if plan.unstaffed else None,
    )


_TEXTS: Final = {
    "form": "name of a form, such as loan, savings, charge, office or vote",
    "changes": "name or number of the item that is changed; nil for a new one",
    "like": "template of a new item; the usual one when left out",
}

METHODS: tuple[Method[Any], ...] = (
    Method(
        "terms_getForm",
        TermsParams,
        TermsSheet | None,
        "The terms of a product, charge, role or rule, in the notation of founding.toml.",
        get_form,
        access=Access(offices=READ_ALL, log=Log.NEVER),
        param_texts=_TEXTS,
    ),
    Method(
        "terms_prepare",
        EditedParams,
        PreparedTerms,
        "The calls that make or change a product, charge, role or rule.",
        prepare,
        access=Access(offices=READ_ALL, log=Log.NEVER),
        param_texts={**_TEXTS, "values": "what was typed, by key; the other keys keep their values"},
    ),
    Method(
        "staff_listOffices",
        NoParams,
        StaffList,
        "The officers, tellers and custodians.",
        list_staff,
        access=Access(offices=READ_ALL, log=Log.NEVER),
    ),
    Method(
        "staff_planDismissal",
        DismissalParams,
        DismissalPlan,
        "The calls that end a person's roles, the cash in their till, and the duties left without staff.",
        get_dismissal,
        access=Access(offices=READ_ALL, log=Log.NEVER),
        param_texts={"role": "the only role to end; all that the board can end when left out"},
    ),
)
