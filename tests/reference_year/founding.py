"""The first day of a reference year: the founding, the import, the bank account and the mandates."""

import shutil
from contextlib import contextmanager
from datetime import datetime, time, timedelta
from zoneinfo import ZoneInfo

from node.backoffice.founding.cards import BOARD, OFFICER, OPERATOR, Card, format_card
from node.backoffice.founding.genesis import CARDS_FOLDER, FOUNDING_FILE, make_founding
from node.backoffice.founding.locale_defaults import usual_decimals
from node.backoffice.founding.plan_writer import format_founding
from node.backoffice.founding.problems import FoundingRefused
from node.backoffice.importer.activation_codes import open_codes
from node.backoffice.importer.build import make_book
from node.backoffice.importer.chain_facts import fetch_facts
from node.backoffice.importer.opening_balances import count_days
from node.backoffice.importer.parsing.reader import read_books
from node.backoffice.importer.ports import Registrar
from node.backoffice.importer.source_data import ImportOptions
from node.backoffice.importer.submit import list_steps, make_begin
from node.common.errors import OperationError
from node.wallet.activation import derive_letter_key
from node.wallet.kyc_vault import Vault
from protocol.contracts.bank.records import AccountKind, AccountTerms
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.treasury.account_names import list_names
from protocol.params import TX_GAS_MAX
from protocol.vm.records import to_value
from tests.node.cli.member.founded_shell import key_of
from tests.node.gateway.conftest import open_gateway
from tests.protocol.founded import c
from tests.protocol.ledger_world import Person, person
from tests.reference_year.counter import count_till
from tests.reference_year.folder import BadFolder
from tests.reference_year.office import ASSET, OPENING_HOUR, Office, Refused, check, name_card

_OWN_KEYS = ("zone", "cut_over", "without_phone", "staff", "dividend", "accounts")
"""The other keys of coop.toml are those of founding.toml."""


@contextmanager
def open_office(year, home):
    """Yield the co-op on the morning after the cut-over, ready for its first event."""
    terms = year.terms
    begins = datetime.combine(terms["cut_over"] + timedelta(1), time(OPENING_HOUR), ZoneInfo(terms["zone"]))
    office = Office(home / "store", _found(terms, home / "founding", begins), terms["staff"])
    with contextmanager(open_gateway)(office.chain) as gateway:
        try:
            _import_books(office, year, home, _ImportersChain(gateway))
            _prepare(office, year)
        except (OperationError, Refused) as error:
            raise BadFolder(f"The co-op cannot be set up. {error}") from error
        yield office


def _found(terms, folder, begins):
    offices = {role: list(map(name_card, held)) for role, held in terms["staff"].items()}
    board, made = offices.pop("board"), str(begins.date())
    said = {
        "kind": "sacco",
        "chain": "test-1",
        "begins": begins,
        "officers": "anybody",
        **{key: value for key, value in terms.items() if key not in _OWN_KEYS},
        "currency": {"symbol": terms["currency"], "decimals": usual_decimals(terms["currency"])},
        "calendar": {"zone": terms["zone"]},
        "board": {"threshold": len(board) // 2 + 1, "members": board},
        "operators": {"validators": ["north"]},
        "offices": offices,
    }
    node = Card("north", OPERATOR, person("node").key, made, person("validator").key, "localhost", 1)
    cards = {node: [key_of("node"), key_of("validator")]}
    for name in sum(offices.values(), board):
        cards[Card(name, BOARD if name in board else OFFICER, person(name).key, made)] = [key_of(name)]
    (folder / CARDS_FOLDER).mkdir(parents=True)
    (folder / FOUNDING_FILE).write_text(format_founding(said))
    for card, keys in cards.items():
        (folder / CARDS_FOLDER / card.file_name).write_text(format_card(card, keys))
    try:
        return make_founding(folder, int(begins.timestamp()) * 1_000)
    except FoundingRefused as refused:
        raise BadFolder("\n".join(f"coop.toml: {fault.why}" for fault in refused.faults)) from None


class _ImportersChain:
    """The co-op as the importer reads it."""

    def __init__(self, gateway):
        self.gateway, self.genesis, self.executor = gateway, gateway.chain.genesis, gateway.chain.executor

    def call(self, method, **params):
        return self.gateway.call(method, **params)

    def read_clock(self):
        return self.executor.head.time_ms // 1_000


def _read_old_books(year, folder, facts):
    """Read a copy of `opening/`, and tell the importer which members have key cards."""
    if not (year.path / "opening").is_dir():
        raise BadFolder("The folder opening is missing.")
    shutil.copytree(year.path / "opening", folder, copy_function=shutil.copyfile).chmod(0o700)
    cards = {name_card(one): one for held in year.terms["staff"].values() for one in held}
    with (folder / "answers.toml").open("a") as answers:
        for card, one in cards.items():
            answers.write(f'\n"member.card {card}" = "{"none" if card == one else one}"')
    money = (facts.currency.symbol, facts.currency.decimals, facts.share_par)
    names = map(tuple, (facts.savings, facts.loans, facts.funds, cards))
    result = read_books(folder, ImportOptions(year.terms["cut_over"], *money, *names))
    if findings := (*result.problems, *result.questions):
        raise BadFolder("\n".join(f"opening/{one.place}: {one.text}" for one in findings))
    return result.books


def _import_books(office, year, home, chain):
    folder, facts = home / "opening", fetch_facts(chain)
    books, key = _read_old_books(year, folder, facts), key_of(name_card(year.terms["staff"]["registrar"][0]))
    registrar = Registrar(office.registrar.address, key, Vault(home / "vault", key))
    book = make_book(folder, books, chain, registrar, founding=home / "founding")
    if code := office.by_founders(make_begin(chain, book)):
        raise Refused(f"The import was refused with code {code}.")
    for step in list_steps(book, 1):
        check(office.run(office.tx(step, actors=(office.registrar,), gas=TX_GAS_MAX)).receipts[0])
    office.facts = facts
    office.loan_products.update(facts.loans)
    office.savings_products.update({name: product.number for name, product in facts.savings.items()})
    office.loans.update({loan.old_number: loan.number for loan in book.loans})
    moved = {one.code: (one.ledger_class, one.sub) for one in book.accounts}
    office.accounts.update({one.name: moved.get(one.code, (one.ledger_class, 0)) for one in books.accounts})
    letters = open_codes(folder, office.genesis, registrar.vault)
    for member in book.members:
        name = member.old_number
        has_phone = name not in map(str, year.terms.get("without_phone", ()))
        office.people[name] = _give_key(office, member, letters[name].code, has_phone)
        office.number[name] = member.number
        office.savings |= {(name, one.product): one.account for one in member.deposits}


def _give_key(office, member, code, has_phone):
    """Return how a member signs: with a key card, a letter, or a phone that is activated now."""
    if member.card:
        return person(member.card)
    letter = Person(derive_letter_key(office.genesis.name, code).public_key, member.address)
    if not has_phone:
        office.without_phone.add(letter)
        return letter
    phone = person(f"phone {member.number}").key
    office.serve_at_counter(letter, [c("auth.rotate", letter, phone)])
    return Person(phone, member.address)


def _prepare(office, year):
    for teller in office.staff["cashier"][1:]:  # The importer chooses the till that gets the cash.
        if cash := count_till(office, teller):
            office.act(teller, c("assets.hand_over", teller, office.till, ASSET, cash))
    office.bank = next(one for one in office.staff["custodian"] if one.address == office.facts.custodians[0])
    start = count_days(year.terms["cut_over"])
    account = AccountTerms("bank", AccountKind.BANK, ASSET, office.bank.address, (), start)
    office.act_as_board(c("bank.link_account", *to_value(account)))
    for name, class_ in year.terms["accounts"].items():
        _open_account(office, name, class_)
    for mandate in year.mandates:
        member = office.people[mandate.member]
        savings = tuple((office.find_savings(mandate.member, one), n) for one, n in mandate.savings.items())
        terms = (1, True, savings, office.facts.share_class, mandate.shares, 0)
        office.serve(member, c("bank.join_payroll", member, *terms))


def _open_account(office, name, class_):
    """Have the board name an income or expense account that the import has not brought."""
    imported, _ = office.accounts.setdefault(name, (class_, 0))
    if imported != class_:
        raise Refused(f"The importer has put {name} under account {imported}, and not under {class_}.")
    if class_ >= Chart.INTEREST_INCOME and not office.accounts[name][1]:
        office.act_as_board(c("treasury.name_account", ASSET, class_, 0, name))
        office.accounts[name] = next(
            key for key, one in list_names(office.view, ASSET).items() if one == name
        )
