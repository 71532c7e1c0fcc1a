"""The founding programs of a plan: what exists on the chain before its first block.

No member and no balance is in them: every wallet downloads the founding document. Lists are taken in order of
name, so that neither the order in the file nor that of the cards counts.
"""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from functools import partial
from typing import Any, Final, NamedTuple

from node.backoffice.founding import sections
from node.backoffice.founding.cards import BOARD, OFFICER, OPERATOR, Card
from node.backoffice.founding.limits import derive_replaced
from node.backoffice.founding.plan import CURRENCY_NUMBER, Plan, find_table
from node.backoffice.founding.problems import Fault
from node.backoffice.terms.form import LIKE, BadTerms, Form, Terms, read_terms
from node.backoffice.terms.governance import CASHIER, LEAVING, OFFICE, VOTE
from node.backoffice.terms.templates import find_template, list_usual
from node.common.i18n.message import _
from protocol.builtins import LATEST
from protocol.codec import Value
from protocol.contracts.acts import ANY, DutyKind
from protocol.contracts.assets.records import AssetKind
from protocol.contracts.directory.records import DIRECTORY, RETENTION_DAYS
from protocol.contracts.members.records import BOARD as BOARD_OFFICE
from protocol.contracts.policies import LeafTag, address_of_key, compute_address
from protocol.contracts.registry.records import COUNCIL
from protocol.params import PROGRAM_STORED_INSTRUCTIONS_MAX
from protocol.types import Address, Hash32
from protocol.vm.program import NO_ACTOR, literal

AMOUNT_CAP: Final = 1 << 62
"""Minor units of the currency that can ever be issued."""
CASHIERS: Final = "cashier"
CUSTODIANS: Final = "custodian"


@dataclass(frozen=True, slots=True)
class People:
    """Whose keys the names of a plan stand for.

    Args:
        cards: by purpose and name.
    """

    cards: Mapping[tuple[str, str], Card]

    def find_officer(self, name: str) -> Card | None:
        """Return the card of an officer; a member of the board needs no second one."""
        return self.cards.get((OFFICER, name)) or self.cards.get((BOARD, name))

    def address_of(self, name: str) -> Address:
        """Return the account of an officer.

        Raises:
            ValueError: there is no card of that name.
        """
        card = self.find_officer(name)
        if card is None:
            raise ValueError(f"a name on a card: {name} is none")
        return address_of_key(card.key)

    def board_policy(self, plan: Plan) -> Value:
        """Return the key policy of the board's account."""
        keys = [self.cards[BOARD, name].key for name in plan.board.members]
        return (plan.board.threshold, tuple([(0, key, 1) for key in keys]))


class Program(NamedTuple):
    """A founding program.

    Args:
        name: what it founds, for messages.
        place: file and line from which it was made.
        terms: of a product or fund; the other programs can do without it.
    """

    name: str
    place: str
    value: Value
    terms: Terms | None = None


def make_programs(plan: Plan, people: People, bylaws: Hash32 | None, faults: list[Fault]) -> list[Program]:
    """Make the founding programs, in the order in which they need each other."""
    plan = replace(plan, coop=replace(plan.coop, find_address=people.address_of))
    reader = _Tables(plan, faults)
    currency = plan.coop.currency
    create = call(
        "assets.create", currency.symbol, currency.symbol, currency.decimals, AssetKind.FIAT_CLAIM, AMOUNT_CAP
    )
    programs = [
        *_split("accounts", plan.file.locate("board"), _open_accounts(plan, people)),
        Program("currency", plan.file.locate("currency"), _program(create)),
    ]
    for name in sections.list_tables(plan.form):
        calls = [terms.make_call() for terms in reader.read_table(name)]
        programs += _split(name, plan.file.locate(name), calls)
    return [
        *programs,
        *reader.read_lists(),
        *_split("offices", plan.file.locate(sections.OFFICES), _make_offices(plan, people)),
        _make_board(plan, people, bylaws),
        *_add_spare_keys(plan, people, faults),
        *_make_votes(plan),
        *_split("parameters", plan.file.locate("parameters"), _make_settings(plan)),
        *_split("controls", plan.file.locate(sections.CONTROLS.name), _make_controls(plan, people)),
        *_split("directory", plan.file.locate(sections.DIRECTORY.name), _make_directory(plan, people)),
        *_split("web", plan.file.locate(sections.WEB.name), _make_web(plan)),
    ]


class _Tables:
    """Read the tables of a founding file that are those of `node/backoffice/terms`."""

    def __init__(self, plan: Plan, faults: list[Fault]) -> None:
        self._plan = plan
        self._coop = plan.coop
        self._faults = faults

    def read_table(self, name: str) -> Iterator[Terms]:
        """Return the terms of a section; those of cashiers once for each."""
        form, table = sections.TABLES[name], find_table(self._plan.file, self._faults, name)
        if self._plan.limits:
            table = table | derive_replaced(name, self._plan.limits, self._coop)
        tables = [table]
        if form is CASHIER:
            tables = [{**table, "cashier": who} for who in self._plan.offices.get(CASHIERS, ())]
        for one in tables:
            terms = self._read(form, one, name)
            if terms is not None:
                yield terms

    def read_lists(self) -> Iterator[Program]:
        """Return a program for each fund and product, in order of name; loans can name the others."""
        for name, form in sections.list_lists(self._plan.form).items():
            found = []
            for at, table in enumerate(self._plan.file.table.get(name, [])):
                terms = self._read(form, table, name, at)
                if terms is not None:
                    place = self._plan.file.locate(name, at)
                    found.append(
                        Program(f"{form.name} {table['name']}", place, _program(terms.make_call()), terms)
                    )
            found.sort(key=lambda program: program.name)
            yield from found
            numbers = {p.terms.title: n for n, p in enumerate(found, 1) if p.terms is not None}
            if name == "funds":
                self._coop = replace(self._coop, funds=numbers)
            elif name == "savings":
                self._coop = replace(self._coop, savings=numbers)

    def _read(self, form: Form, table: Any, *path: str | int) -> Terms | None:
        locate = partial(self._plan.file.locate, *path)
        try:
            return read_terms(form, table, self._coop, locate, is_whole=True)
        except BadTerms as bad:
            self._faults += [
                Fault(one.slug, one.where, replace(one, where="").describe()) for one in bad.problems
            ]
            return None


def _open_accounts(plan: Plan, people: People) -> list[Value]:
    """Open an account for everybody with a card: it is needed to propose, approve or say `ready`."""
    keys = [people.cards[OPERATOR, name].key for name in plan.operators.validators]
    keys += [people.cards[BOARD, name].key for name in plan.board.members]
    officers = [people.find_officer(name) for names in plan.offices.values() for name in names]
    keys += [card.key for card in officers if card is not None]
    return [call("auth.open", address) for address in sorted(set(map(address_of_key, keys)))]


def list_offices(plan: Plan) -> dict[str, dict[str, Any]]:
    """Return the table of each office that a founding defines, by its name."""
    tables = {}
    for name in list_usual(OFFICE.name, plan.kind, plan.coop.has_controls):
        tables[name] = find_template(OFFICE.name, name, plan.coop.has_controls)
        if plan.officers == sections.ANYBODY and name != BOARD_OFFICE:
            tables[name]["members_only"] = False
    return tables


def _make_offices(plan: Plan, people: People) -> list[Value]:
    """Define the offices, give those that need no member, and say who keeps the bank account."""
    calls = []
    for name, table in list_offices(plan).items():
        terms = read_terms(OFFICE, table, plan.coop, is_whole=True)
        longest = terms.values["term_seconds_max"]
        calls.append(terms.make_call())
        for who in () if table["members_only"] else plan.offices.get(name, ()):
            calls.append(call("members.grant_role", people.address_of(who), name, longest))
    keepers = map(people.address_of, plan.offices.get(CUSTODIANS, ()))
    return [
        *calls,
        *[call("assets.set_custodian", address, CURRENCY_NUMBER, tolerance=0) for address in keepers],
    ]


def _make_board(plan: Plan, people: People, bylaws: Hash32 | None) -> Program:
    """Give the board's account its roles, and put the bylaws on record in its name."""
    policy = people.board_policy(plan)
    board = compute_address(policy)
    calls = [call("auth.open", board)]
    calls += [call("auth.grant_role", board, role) for role in (BOARD_OFFICE, COUNCIL)]
    if len(plan.board.members) > 1:
        calls.append(call("multisig.reveal", board, policy, actor=0))
    if bylaws is not None:
        calls.append(call("docs.register", board, bylaws, "bylaws", keep_until=0, actor=0))
    return Program("board", plan.file.locate("board"), ((), tuple(calls), (board,)))


def _add_spare_keys(plan: Plan, people: People, faults: list[Fault]) -> list[Program]:
    """Let each person's spare codes sign for their account. A single founder's own account has them all."""
    names = {*plan.board.members, *[name for held in plan.offices.values() for name in held]}
    board, programs = compute_address(people.board_policy(plan)), []
    for name in sorted(names):
        cards = [card for purpose in (OFFICER, BOARD) if (card := people.cards.get((purpose, name)))]
        spares = dict.fromkeys([card.spare for card in cards if card.spare])
        if not spares:
            continue
        if (account := people.address_of(name)) == board:
            why = _(
                "the spare code of {name} needs an account apart from the board's; create a second key, "
                "and add its card: coop --as KEY found card --for officer --name {name}",
                name=name,
            )
            faults.append(Fault("found.missing_card", plan.file.locate("board", "members"), why))
        else:
            policy = (1, tuple([(LeafTag.KEY, key, 1) for key in (cards[0].key, *spares)]))
            calls = (call("auth.open", account), call("auth.set_policy", account, policy, actor=0))
            programs.append(Program(f"spare key {name}", plan.file.locate("board"), ((), calls, (account,))))
    return programs


def _make_votes(plan: Plan) -> list[Program]:
    """Say what it takes to decide each type of votes, and over which of them members may leave."""
    place, programs = plan.file.locate("voting"), []
    for number, name in enumerate(list_usual(VOTE.name, plan.kind), 1):
        table = {**find_template(VOTE.name, name, plan.coop.has_controls), "number": number}
        terms = read_terms(VOTE, table, plan.coop, is_whole=True)
        programs.append(Program(f"vote {name}", place, _program(terms.make_call())))
    leaving = [{LIKE: name} for name in list_usual(LEAVING.name, plan.kind)]
    calls = [read_terms(LEAVING, table, plan.coop).make_call() for table in leaving]
    return [*programs, Program("leaving", place, _program(*calls))]


def _make_settings(plan: Plan) -> list[Value]:
    """Set the calendar of votes, the business year and the parameters of the chain."""
    resting = tuple(sorted(map(sections.WEEKDAYS.index, plan.calendar.no_vote_ends_on)))
    return [
        call("voting.set_calendar", resting, plan.calendar.holidays),
        call("treasury.set_year_month", plan.calendar.year_month),
        *[
            call("registry.set_parameter", name, value, from_height=0)
            for name, value in plan.parameters.items()
        ],
    ]


def _make_controls(plan: Plan, people: People) -> list[Value]:
    """Set the bylaws of internal control, and name a single founder."""
    controls = plan.controls
    if controls is None:
        return []
    ceiling = (controls.cash_ceiling, controls.daily_cash_ceiling)
    calls = [call("controls.set_cash_ceiling", CURRENCY_NUMBER, *ceiling)]
    calls += [call("controls.accept_pair", *pair, is_accepted=True) for pair in controls.accepted_pairs]
    if plan.limits:
        calls.append(call("controls.set_amounts", CURRENCY_NUMBER, **plan.limits))
    if controls.admits_alone:
        limits = {"one": controls.admits_alone, "two": ANY, "three": 0, "board": 0, "wait_days": 0}
        calls.append(call("controls.set_limits", DutyKind.ADMISSION, 0, **limits))
    if plan.single_founder is not None:
        calls.append(call("controls.set_sole", people.address_of(plan.single_founder)))
    return calls


def _make_directory(plan: Plan, people: People) -> list[Value]:
    """Name the directory nodes. Without any, the role stays undefined, and only the members can define it."""
    is_usual = plan.retention_days == RETENTION_DAYS
    calls = [] if is_usual else [call("directory.set_retention", plan.retention_days)]
    if not plan.directory:
        return calls
    nodes = [address_of_key(people.cards[OPERATOR, name].key) for name in plan.directory]
    office = read_terms(OFFICE, find_template(OFFICE.name, DIRECTORY, True), plan.coop, is_whole=True)
    return [*calls, office.make_call(), *[call("members.grant_role", node, DIRECTORY, 0) for node in nodes]]


def _make_web(plan: Plan) -> list[Value]:
    """Record the domain and the gateways."""
    calls = [call("controls.set_domain", plan.domain, ends_passkeys=0)] if plan.domain else []
    return [*calls, *[call("controls.set_site", origin, operator) for operator, origin in plan.gateways]]


def call(name: str, /, *arguments: Value, actor: int = NO_ACTOR, **named: Value) -> Value:
    """Return an instruction that calls `contract.method`; keywords are the names of its schema."""
    contract = LATEST.by_name[name.partition(".")[0]]
    method = next(method for method in contract.methods if method.name == name.partition(".")[2])
    arguments += tuple([named.pop(field.name) for field in method.arguments[len(arguments) :]])
    assert not named, f"{name} takes no {sorted(named)}"
    return (contract.id, method.id, actor, tuple([literal(argument) for argument in arguments]))


def _split(name: str, place: str, calls: list[Value]) -> list[Program]:
    """Return calls as programs, none longer than a chain takes."""
    step = PROGRAM_STORED_INSTRUCTIONS_MAX
    return [Program(name, place, _program(*calls[at : at + step])) for at in range(0, len(calls), step)]


def _program(*calls: Value) -> Value:
    return ((), calls, ())
