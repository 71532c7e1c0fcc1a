"""Convert old books into take-over calls, the register, and the record of what each old number became."""

from collections import Counter, defaultdict
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from datetime import date, timedelta
from typing import Final, NamedTuple, TypeVar

from node.backoffice.importer.activation_codes import Addressee
from node.backoffice.importer.chain_facts import CoopFacts
from node.backoffice.importer.general_accounts import NAME_BYTES_MAX, place_accounts
from node.backoffice.importer.numbering import assign_numbers, is_kept
from node.backoffice.importer.opening_balances import (
    MovedAccount,
    MovedDeposit,
    MovedLoan,
    MovedMember,
    Note,
    OpeningBook,
    count_days,
)
from node.backoffice.importer.opening_parts import TakeOver, cut_parts
from node.backoffice.importer.source_data import (
    OldAccount,
    OldDeposit,
    OldLoan,
    OldMember,
    OldStanding,
    SourceData,
)
from node.common.amounts import format_amount
from node.common.errors import OperationError
from node.common.i18n.message import Message, _, join_messages
from node.wallet.activation import derive_letter_key, letter_policy
from node.wallet.kyc_vault import KycRecord, plain_number, shape_name
from node.wallet.member_register import Entry
from protocol import crypto
from protocol.contracts.assets import take_over as assets
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.lending import old_schedule
from protocol.contracts.lending import take_over as lending
from protocol.contracts.members import take_over as members
from protocol.contracts.members.records import MemberKind, MemberStatus
from protocol.contracts.opening import NUMBERS_AHEAD_MAX
from protocol.contracts.policies import compute_address
from protocol.contracts.savings import take_over as savings
from protocol.contracts.security.records import COLLATERAL_MAX, GUARANTEES_MAX
from protocol.contracts.security.take_over import OldCollateral, OldGuarantee
from protocol.contracts.shares import take_over as shares
from protocol.contracts.treasury import take_over as treasury
from protocol.contracts.treasury.account_names import take_over_name
from protocol.contracts.treasury.general import GENERAL_CLASSES
from protocol.finance.schedule import ROWS_MAX
from protocol.types import Address

T = TypeVar("T")

CALL_GAS: Final = 6_000
DEPOSIT_GAS: Final = 12_000
LOAN_GAS: Final = 30_000
ROW_GAS: Final = 1_000
SECURITY_GAS: Final = 6_000
"""Estimates, about twice of what is usual; a loan's for each row, and for each guarantee and pledge."""
FIRST_DAY: Final = date(1970, 1, 2)
"""The earliest day of joining that the chain knows."""
MISFITS_SHOWN_MAX: Final = 20
COLLATERAL_FILE: Final = "collateral.txt"
"""What the vault calls the description of a pledged thing."""

_SORTED_BY_ROWS: Final = ((Chart.SAVINGS, Chart.TERM_DEPOSITS), (Chart.SHARE_CAPITAL, Chart.ESCROW))
"""Classes of which only the sum must agree: the rows say what has a term, and what is no whole share."""
_STATUS: Final = {
    OldStanding.ACTIVE: MemberStatus.ACTIVE,
    OldStanding.DORMANT: MemberStatus.ACTIVE,
    OldStanding.SUSPENDED: MemberStatus.SUSPENDED,
    OldStanding.EXITING: MemberStatus.EXITING,
    OldStanding.DECEASED: MemberStatus.DECEASED,
    OldStanding.CLOSED: MemberStatus.EXITED,
}
_NO_CARD: Final = _(
    "there is no key card for {name} in the founding files: specify their folder with --founding"
)
_NO_SAVINGS: Final = _(
    'there is no savings product {name}: coopd import product savings "{name}" --rate RATE'
)
_NO_LOAN: Final = _('there is no loan product {name}: coopd import product loan "{name}" --rate RATE')
_NO_SET_OFF: Final = _(
    "set-off on imported loans needs the contract upgrades: adopt them, or answer loans.set_off with no"
)
_NO_FUND: Final = _("there is no fund {name}")
_NO_CUSTODIAN: Final = _("no custodian is responsible for the money at the bank")
_NO_CASHIER: Final = _("there is no cashier to hold the cash")
_NO_END: Final = _(
    "{member}: {product} is a fixed-term product, but the files give neither a start date nor a maturity "
    "date for this deposit"
)
_NO_TERM: Final = _("{member}: this deposit has a maturity date, but {product} is not a fixed-term product")
_MANY_ROWS: Final = _("{loan}: {count} unpaid instalments, the limit is {most}")
_MANY_GUARANTORS: Final = _("{loan}: {count} guarantors, the limit is {most}")
_MANY_PLEDGES: Final = _("{loan}: {count} items of collateral, the limit is {most}")
_OVERDRAWN: Final = _(
    "general ledger account {ledger_class} is negative; an overdraft belongs in 2120, a deficit in 3050"
)
_DIFFERS: Final = _(
    "general ledger account {ledger_class}: the detail records total {rows}, but the trial balance shows "
    "{books}"
)


def refuse_books(reasons: list[Message]) -> OperationError:
    """Return the error of books that the chain cannot take as they are."""
    more = len(reasons) - MISFITS_SHOWN_MAX
    rest = [_("and {more:,} more", more=more)] if more > 0 else []
    return OperationError(
        "books.misfit",
        _("The opening balances were not built: the chain cannot accept these records."),
        join_messages([*reasons[:MISFITS_SHOWN_MAX], *rest], "\n"),
        _("correct each problem, then build them again"),
    )


class Office(NamedTuple):
    """An office for members only, which founding.toml promised to the holder of a card."""

    card: str
    role: str
    term_seconds: int


@dataclass(frozen=True, slots=True)
class Founders:
    """Those who had keys before the books came: their accounts by the names on their cards."""

    accounts: Mapping[str, Address]
    offices: tuple[Office, ...] = ()


class Conversion:
    """One walk through old books.

    Args:
        chain: its name, to which claim codes are bound.
        addressees: by old number.

    Attributes:
        register: what belongs into the vault, once `make_book` has run.
    """

    def __init__(
        self,
        books: SourceData,
        chain: str,
        facts: CoopFacts,
        founders: Founders,
        addressees: Mapping[str, Addressee],
        compute_tag: Callable[[str], bytes],
    ) -> None:
        self.register: list[KycRecord] = []
        self._books, self._chain, self._facts = books, chain, facts
        self._founders, self._addressees = founders, addressees
        self._compute_tag = compute_tag
        self._day = books.given.cut_over
        self._members: dict[str, MovedMember] = {}
        self._loans: list[MovedLoan] = []
        self._accounts: list[MovedAccount] = []
        self._newest_deposit = facts.newest.account
        self._tags: set[bytes] = set()
        self._locked: Counter[int] = Counter()
        self._totals: Counter[int] = Counter()
        self._notes: defaultdict[Note, list[str]] = defaultdict(list)
        self._misfits: dict[Message, None] = {}

    def make_book(self, on_member: Callable[[int], None]) -> OpeningBook:
        """Return the book; `on_member` is told how many members are done.

        Raises:
            OperationError: books.misfit, with all that the chain cannot take.
        """
        parts = cut_parts(self._convert(on_member))
        self._compare_totals()
        if not parts:
            self._refuse(_("the existing records are empty"))
        if self._misfits:
            raise refuse_books(list(self._misfits))
        currency = self._facts.currency
        return OpeningBook(
            self._day,
            currency.number,
            currency.symbol,
            currency.decimals,
            self._facts.share_par,
            tuple(sorted([(ledger_class, total) for ledger_class, total in self._totals.items() if total])),
            tuple(self._members.values()),
            tuple(self._loans),
            parts,
            tuple(self._accounts),
            dict(self._notes),
            tuple([record.compute_commitment() for record in self.register]),
        )

    def _convert(self, on_member: Callable[[int], None]) -> Iterator[TakeOver]:
        books, newest = self._books, self._facts.newest
        old_numbers = [member.number for member in books.members]
        numbers = assign_numbers(old_numbers, newest.member, newest.member + NUMBERS_AHEAD_MAX)
        bound = {loan.member for loan in books.loans}
        bound |= {guarantee.guarantor for loan in books.loans for guarantee in loan.guarantees}
        for done, (member, number) in enumerate(zip(books.members, numbers, strict=True), 1):
            yield from self._convert_member(member, number, is_bound=member.number in bound)
            on_member(done)
        yield from self._convert_offices()
        accrues = {account.ledger_class for account in books.accounts if account.balance}
        for number, loan in enumerate(books.loans, newest.loan + 1):
            yield self._convert_loan(loan, number, accrues_interest=Chart.INTEREST_RECEIVABLE in accrues)
            if books.has_set_off:
                yield TakeOver(lending.take_over_lien.instruction(number), CALL_GAS)
        if books.has_set_off and not self._facts.make_coop().runs("lending.take_over_lien"):
            self._refuse(_NO_SET_OFF)
        yield from self._convert_cash()
        yield from self._convert_accounts()
        yield from self._convert_funds()

    # --- members

    def _convert_member(self, old: OldMember, number: int, *, is_bound: bool) -> Iterator[TakeOver]:
        if old.joined < FIRST_DAY:
            self._notes[Note.EARLY].append(old.number)
        addressee, facts = self._addressees[old.number], self._facts
        joined = count_days(max(old.joined, FIRST_DAY))
        if old.card:
            address = self._find(self._founders.accounts, old.card, _NO_CARD) or Address(bytes(20))
        else:
            address = compute_address(
                letter_policy(derive_letter_key(self._chain, addressee.code).public_key)
            )
        record = Entry(old.name, old.national_number).make_record(number, addressee.salt)
        self.register.append(record)
        status = self._choose_status(old, is_bound=is_bound)
        tag = None if status == MemberStatus.EXITED else self._make_tag(old)
        call = members.take_over.instruction(
            number, MemberKind.PERSON, address, joined, status, record.compute_commitment(), tag
        )
        yield TakeOver(call, CALL_GAS)
        if old.standing is OldStanding.DORMANT:
            yield from self._keep_dormant(old, number)
        if old.shares or old.share_instalment:
            call = shares.take_over.instruction(
                number, facts.share_class, old.shares, old.share_instalment, joined
            )
            yield TakeOver(call, CALL_GAS)
        if old.free_balance:
            yield TakeOver(assets.take_over_balance.instruction(address, old.free_balance), CALL_GAS)
        deposits = []
        for deposit in old.deposits:
            self._newest_deposit += 1
            deposits.append(MovedDeposit(self._newest_deposit, *deposit[:3]))
            yield self._convert_deposit(deposit, old, number)
        self._totals[Chart.SHARE_CAPITAL] -= old.shares * facts.share_par
        self._totals[Chart.ESCROW] -= old.share_instalment
        self._totals[Chart.FREE_BALANCE] -= old.free_balance
        if old.owed:
            self._notes[Note.OWED].append(old.number)
        if not is_kept(old.number, number):
            self._notes[Note.RENUMBERED].append(old.number)
        self._members[old.number] = MovedMember(
            old.number,
            number,
            address,
            OldStanding.EXITING if status == MemberStatus.EXITING else old.standing,
            old.card,
            old.shares,
            old.share_instalment,
            old.free_balance,
            old.owed,
            tuple(deposits),
        )

    def _keep_dormant(self, old: OldMember, number: int) -> Iterator[TakeOver]:
        """Keep a member dormant if the chain knows dormancy. The records do not say since when."""
        is_known = self._facts.make_coop().runs("members.take_over_dormant")
        self._notes[Note.STILL_DORMANT if is_known else Note.DORMANT].append(old.number)
        if is_known:
            yield TakeOver(members.take_over_dormant.instruction(number, count_days(self._day)), CALL_GAS)

    def _choose_status(self, old: OldMember, *, is_bound: bool) -> int:
        owns = old.shares or old.share_instalment or old.free_balance or old.deposits
        if old.standing is OldStanding.CLOSED and (owns or is_bound):
            self._notes[Note.CLOSED_WITH_BALANCE].append(old.number)
            return MemberStatus.EXITING
        return _STATUS[old.standing]

    def _make_tag(self, old: OldMember) -> bytes | None:
        if not plain_number(old.national_number):
            return None
        tag = self._compute_tag(old.national_number)
        if tag in self._tags:
            self._notes[Note.NUMBER_TWICE].append(old.number)
            return None
        self._tags.add(tag)
        return tag

    def _convert_deposit(self, old: OldDeposit, owner: OldMember, member: int) -> TakeOver:
        product, term_days = self._find(self._facts.savings, old.product, _NO_SAVINGS) or (0, 0)
        term, matures = timedelta(term_days), old.matures
        opened = old.opened or (min(matures - term, self._day) if matures else owner.joined)
        if term_days and old.opened:
            matures = matures or old.opened + term
        if product and bool(term_days) != (matures is not None):
            self._refuse((_NO_END if term_days else _NO_TERM)(member=owner.number, product=old.product))
        if old.rate_ppm is not None and not term_days:
            self._notes[Note.OWN_RATE].append(owner.number)
        self._totals[Chart.TERM_DEPOSITS if term_days else Chart.SAVINGS] -= old.balance
        self._totals[Chart.INTEREST_PAYABLE] -= old.interest
        call = savings.take_over.instruction(
            self._newest_deposit,
            member,
            product,
            old.balance,
            old.interest,
            count_days(max(opened, FIRST_DAY)),
            count_days(matures) if matures else 0,
            old.rate_ppm if term_days else None,
        )
        return TakeOver(call, DEPOSIT_GAS)

    def _convert_offices(self) -> Iterator[TakeOver]:
        active = {
            member.card: member.address
            for member in self._members.values()
            if member.card and _STATUS[member.standing] == MemberStatus.ACTIVE
        }
        for card, role, term_seconds in self._founders.offices:
            if card in active:
                yield TakeOver(members.take_office.instruction(active[card], role, term_seconds), CALL_GAS)
            else:
                self._notes[Note.NO_OFFICE].append(f"{card} ({role})")

    # --- loans

    def _convert_loan(self, old: OldLoan, number: int, *, accrues_interest: bool) -> TakeOver:
        member, day = self._members[old.member].number, count_days(self._day)
        rows = tuple(
            [
                old_schedule.OldRow(
                    count_days(row.due), row.principal - row.principal_paid, row.interest - row.interest_paid
                )
                for row in old.rows
            ]
        )
        principal = sum([row.principal for row in rows])
        interest = sum([row.interest for row in rows if row.due_day <= day])
        receivable = old.compute_receivable(self._day) if accrues_interest and not old.is_charged_off else 0
        if not old.is_charged_off:
            self._totals[Chart.LOANS] += principal
            self._totals[Chart.INTEREST_RECEIVABLE] += receivable
            self._totals[Chart.PENALTIES_RECEIVABLE] += old.penalties
            self._totals[Chart.ESCROW] -= old.advance
            if old.count_days_late(self._day) >= self._facts.collection_days.get(old.product, 0):
                self._notes[Note.COLLECTED].append(old.number)
        for count, most, too_many in (
            (len(rows), ROWS_MAX, _MANY_ROWS),
            (len({one.guarantor for one in old.guarantees}), GUARANTEES_MAX, _MANY_GUARANTORS),
            (len(old.collateral), COLLATERAL_MAX, _MANY_PLEDGES),
        ):
            if count > most:
                self._refuse(too_many(loan=old.number, count=count, most=most))
        self._loans.append(
            MovedLoan(
                old.number,
                number,
                member,
                old.product,
                principal,
                interest,
                old.penalties,
                old.is_charged_off,
            )
        )
        call = lending.take_over.instruction(
            number,
            member,
            self._find(self._facts.loans, old.product, _NO_LOAN) or 0,
            old.granted,
            count_days(old.start),
            old.rate_ppm,
            rows,
            receivable,
            old.penalties,
            old.advance,
            old.is_charged_off,
            tuple(self._convert_guarantees(old)),
            tuple(self._convert_collateral(old, member)),
        )
        securities = len(old.guarantees) + len(old.collateral)
        return TakeOver(call, LOAN_GAS + len(rows) * ROW_GAS + securities * SECURITY_GAS)

    def _convert_guarantees(self, loan: OldLoan) -> Iterator[OldGuarantee]:
        """Lock each guarantor's promise in the savings account that has most free."""
        promised: Counter[str] = Counter()
        for guarantee in loan.guarantees:
            promised[guarantee.guarantor] += guarantee.amount or 0
        for old_number, amount in promised.items():
            guarantor = self._members[old_number]
            choices = [(one.balance - self._locked[one.account], one.account) for one in guarantor.deposits]
            free, account = max(choices) if amount and choices else (0, None)
            if free < amount:
                self._notes[Note.GUARANTEE_SHORT].append(f"{loan.number} ({old_number})")
            if account is not None:
                self._locked[account] += min(free, amount)
            yield OldGuarantee(guarantor.number, account, amount)

    def _convert_collateral(self, loan: OldLoan, member: int) -> Iterator[OldCollateral]:
        """Keep the descriptions in the vault: they can name people and places."""
        for at, piece in enumerate(loan.collateral):
            salt = crypto.sha256(self._addressees[loan.member].salt + f"{loan.number} {at}".encode())
            self.register.append(KycRecord(member, COLLATERAL_FILE, salt, piece.description.encode()))
            yield OldCollateral(self.register[-1].compute_commitment(), piece.value)

    # --- the trial balance

    def _convert_cash(self) -> Iterator[TakeOver]:
        for ledger_class, holders, note, lacking in (
            (Chart.BANK, self._facts.custodians, Note.BANK_HOLDER, _NO_CUSTODIAN),
            (Chart.CASH, self._facts.cashiers, Note.CASH_HOLDER, _NO_CASHIER),
        ):
            amount = self._totals[ledger_class] = sum([one.balance for one in self._list(ledger_class)])
            if amount < 0:
                self._refuse(_OVERDRAWN(ledger_class=ledger_class))
            elif amount and not holders:
                self._refuse(lacking)
            elif amount:
                if len(holders) > 1:
                    cards = {address: card for card, address in self._founders.accounts.items()}
                    self._notes[note].append(cards.get(holders[0]) or f"0x{holders[0].hex()}")
                call = assets.take_over_cash.instruction(holders[0], ledger_class == Chart.BANK, amount)
                yield TakeOver(call, CALL_GAS)

    def _convert_accounts(self) -> Iterator[TakeOver]:
        """Bring each general account under its old code; the surplus where the treasury keeps it."""
        self._totals[Chart.LOSS_ALLOWANCE] = sum([one.balance for one in self._list(Chart.LOSS_ALLOWANCE)])
        for ledger_class in GENERAL_CLASSES:
            balances: Counter[int] = Counter()
            named = self._facts.account_names.get(ledger_class)
            for account, sub, name in place_accounts(self._books, ledger_class, named):
                if name:
                    yield TakeOver(take_over_name.instruction(ledger_class, sub, name), CALL_GAS)
                if account.balance:
                    balances[sub] += account.balance
                    self._accounts.append(MovedAccount(account.code, ledger_class, sub, account.balance))
            self._totals[ledger_class] = balances.total()
            for sub, balance in balances.items():
                yield TakeOver(treasury.take_over_account.instruction(ledger_class, sub, balance), CALL_GAS)

    def _convert_funds(self) -> Iterator[TakeOver]:
        balances: Counter[int] = Counter()
        for account in self._list(Chart.FUNDS):
            balances[self._find(self._facts.funds, account.fund or account.name, _NO_FUND) or 0] -= (
                account.balance
            )
        self._totals[Chart.FUNDS] = -balances.total()
        for fund, balance in balances.items():
            if balance < 0:
                self._refuse(_OVERDRAWN(ledger_class=Chart.FUNDS))
            elif balance:
                yield TakeOver(treasury.take_over_fund.instruction(fund, balance), CALL_GAS)
        for line in self._books.budget_lines:
            fund = self._find(self._facts.funds, line.fund, _NO_FUND) or 0
            call = treasury.take_over_line.instruction(
                fund,
                shape_name(line.name, NAME_BYTES_MAX),
                line.amount,
                line.spent,
                self._facts.calendar.compute_year(count_days(self._day)),
                False,
                "",
            )
            yield TakeOver(call, CALL_GAS)

    def _compare_totals(self) -> None:
        """Refuse unless every class comes in as the trial balance has it."""
        books: Counter[int] = Counter()
        for account in self._books.accounts:
            books[account.ledger_class] += account.balance
        for one, other in _SORTED_BY_ROWS:
            books[one] += books[other] - self._totals[other]
            books[other] = self._totals[other]
        decimals = self._facts.currency.decimals
        for ledger_class in sorted(books.keys() | self._totals.keys()):
            if books[ledger_class] != self._totals[ledger_class]:
                rows, stated = (format_amount(one[ledger_class], decimals) for one in (self._totals, books))
                self._refuse(_DIFFERS(ledger_class=ledger_class, rows=rows, books=stated))

    def _list(self, ledger_class: int) -> list[OldAccount]:
        return [one for one in self._books.accounts if one.ledger_class == ledger_class and one.balance]

    def _find(self, known: Mapping[str, T], name: str, lacking: Message) -> T | None:
        if name not in known:
            self._refuse(lacking(name=name))
        return known.get(name)

    def _refuse(self, why: Message) -> None:
        self._misfits[why] = None
