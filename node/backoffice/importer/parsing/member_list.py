"""The members: who is in the register, who stands there twice, and whom a row of another table means."""

import re
import unicodedata
from collections import defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from datetime import date
from difflib import SequenceMatcher
from functools import cached_property
from typing import Final

from node.backoffice.importer.parsing.column_fields import OPEN, Column, Kind
from node.backoffice.importer.parsing.findings import Choice, Finding
from node.backoffice.importer.parsing.particulars import read_particulars
from node.backoffice.importer.parsing.questions import Findings
from node.backoffice.importer.parsing.statuses import read_flags
from node.backoffice.importer.parsing.typed_table import Table
from node.backoffice.importer.source_data import OldDeposit, OldMember, OldStanding, Particulars
from node.common.i18n.message import _
from node.common.spreadsheets.cell_refs import CellRef, printable
from node.common.spreadsheets.dates import read_day
from node.common.spreadsheets.numbers import is_damaged

NAME_FIELDS: Final = ("member.first", "member.middle", "member.name", "member.last")

_NONE: Final = "none"
_CANDIDATES: Final = 20
"""Members that a question offers."""
_BODY: Final = re.compile(r"(?i)\b(?:ltd|limited|inc|llc|co|jr|sr|ii|iii|gmbh|group|estate)\b\.?$")
_UMLAUTS: Final = str.maketrans({"ä": "ae", "ö": "oe", "ü": "ue"})


@dataclass(slots=True, eq=False)
class Person:
    """A member while the tables are read."""

    number: str
    name: str
    joined: date | None = None
    standing: OldStanding = OldStanding.ACTIVE
    national_number: str = ""
    village: str = ""
    card: str = ""
    shares: int = 0
    share_instalment: int = 0
    deposits: list[OldDeposit] = field(default_factory=list)
    free_balance: int = 0
    owed: int = 0
    particulars: Particulars = field(default_factory=Particulars)
    is_listed: bool = True
    """Whether a register has this person; the others are members only if they own or owe something."""

    @property
    def savings(self) -> int:
        """Return the balance of all deposits."""
        return sum(deposit.balance for deposit in self.deposits)

    @property
    def has_money(self) -> bool:
        """Return whether this person owns or owes anything but loans."""
        return any((self.shares, self.share_instalment, self.deposits, self.free_balance, self.owed))

    def freeze(self, cut_over: date) -> OldMember:
        """Return the member of the books."""
        return OldMember(
            self.number,
            self.name,
            self.joined or cut_over,
            self.standing,
            self.national_number,
            self.village,
            self.card,
            self.shares,
            self.share_instalment,
            tuple(sorted(self.deposits, key=lambda deposit: deposit.product)),
            self.free_balance,
            self.owed,
            self.particulars,
        )


class Register:
    """All members, by number and by name.

    Args:
        tables: all that name members; together they say how many digits a number has.

    Attributes:
        is_closed: there is a register, so that other tables add no members.
    """

    def __init__(self, inquiry: Findings, tables: Sequence[Table]) -> None:
        self.people: list[Person] = []
        self.strangers: list[Person] = []
        self.is_closed = False
        self._inquiry = inquiry
        self._by_number: dict[str, list[Person]] = defaultdict(list)
        self._by_name: dict[str, list[Person]] = defaultdict(list)
        self._matched: dict[tuple[str, str], Person | None] = {}
        widths = {
            len(text)
            for table in tables
            for text in table.texts(table.find("member.number"))
            if text.startswith("0") and text.isdigit()
        }
        self._width = widths.pop() if len(widths) == 1 else 0

    def enter(self, tables: Sequence[Table]) -> list[list[Person | None]]:
        """Read the register; return the member of each row of each of its tables."""
        rows = []
        for table in tables:
            people = [Person(*one) for one in zip(self._read_numbers(table), read_names(table), strict=True)]
            add_details(table, people)
            if nameless := [at for at, person in enumerate(people) if not person.name]:
                text = _("these members have no name")
                self._inquiry.note("member.no_name", table.place(None, *nameless), text)
            born = [self._parse_birthday(text) for text in table.texts(table.find("member.born"))]
            rows += [_Entry(table, at, *one) for at, one in enumerate(zip(people, born, strict=True))]
        unnumbered = self._settle_doubles(rows)
        self._give_numbers(rows, unnumbered)
        for person in dict.fromkeys(row.person for row in rows):
            self._add(person)
        return [[row.person for row in rows if row.table is table] for table in tables]

    def match(
        self, table: Table, *, may_add: bool = False, wanted: Sequence[bool] = ()
    ) -> list[Person | None]:
        """Return the member that each row of a table means.

        Args:
            may_add: a number or name that is not known is a new member.
            wanted: the rows to look at; all without it.
        """
        numbers, names = self._read_numbers(table), read_names(table)
        number_column, name_column = (
            table.find("member.number"),
            next(iter(table.list_columns(*NAME_FIELDS)), None),
        )
        if self._counts_rows(table, numbers) and not may_add:
            numbers = [""] * len(numbers)
        people: list[Person | None] = []
        by_name = []
        for at, (number, name) in enumerate(zip(numbers, names, strict=True)):
            person = None
            if not wanted or wanted[at]:
                if may_add and (number or name) and not self._look_up(number, name):
                    self._add(Person(number, name, is_listed=table.kind is Kind.MEMBERS))
                person = self.find(
                    number, name, table, number_column if number else name_column or number_column, at
                )
            if person and not number:
                by_name.append(at)
            people.append(person)
        if by_name:
            text = _("these rows were matched to members by name")
            self._inquiry.note("member.by_name", table.place(name_column, *by_name), text)
        return people

    def find(self, number: str, name: str, table: Table, column: Column | None, at: int) -> Person | None:
        """Return the member that a cell means; ask or refuse where that is not one."""
        found = self._look_up(number, name)
        if len(found) == 1 and (not number or not name or _may_be_same(name, found[0].name)):
            return found[0]
        if (number, name) not in self._matched:
            candidates = list(dict.fromkeys([*found, *self._list_similar(name or number)]))[:_CANDIDATES]
            if not (found or (candidates and not re.search(r"\d", number))):
                self._refuse_unknown(table, column, at, number or name)
                return None
            text = _("which member is meant?")
            finding = Finding("member.match", table.place(column, at), text, f"{number} {name}".strip())
            self._matched[number, name] = self._ask_member(finding, candidates, (number, name))
        return self._matched[number, name]

    def admit(self, text: str) -> None:
        """Make a member of a guarantor's number that is not known."""
        if re.search(r"\d", text) and not self._look_up(text, ""):
            self._add(Person(text, "", is_listed=False))

    def add_stranger(self) -> Person:
        """Return who stands in for a member that is not known, so that the row still counts in the totals."""
        self.strangers.append(Person(f"?{len(self.strangers) + 1}", ""))
        return self.strangers[-1]

    def number_new_members(self, table: Table, people: Sequence[Person | None]) -> None:
        """Give numbers to those whom a table named without one, where there is no register."""
        first = {
            person: at for at, person in reversed(list(enumerate(people))) if person and not person.number
        }
        rows = [_Entry(table, at, person, "") for person, at in reversed(first.items())]
        self._give_numbers(
            [*(_Entry(table, 0, one, "") for one in self.people), *rows], sorted(rows, key=lambda row: row.at)
        )
        for row in rows:
            self._by_number[row.person.number.casefold()].append(row.person)

    def ask_cards(self) -> None:
        """Ask which members the people of the founding cards are."""
        for card in self._inquiry.given.cards:
            words = set(_spell(card).split())
            candidates = [
                one for one in self.people if not one.card and words & set(_spell(one.name).split())
            ]
            text = _("which member does this founder's key card belong to?")
            nobody = Choice(_NONE, _("not a member"))
            finding = Finding("member.card", CellRef(), text, card, {"name": card})
            person = self._ask_member(finding, candidates[:_CANDIDATES], card, key=card, extra=[nobody])
            if person and person.card:
                text = _("two key cards were assigned to member {number}", number=person.number)
                self._inquiry.refuse("member.card", CellRef("answers.toml"), text)
            elif person:
                person.card = card

    # --- the register itself

    def _read_numbers(self, table: Table) -> list[str]:
        column = table.find("member.number")
        numbers, padded = table.keys(column), []
        for at, text in enumerate(numbers):
            if text.isdigit() and len(text) < self._width:
                numbers[at] = text.zfill(self._width)
                padded.append(at)
            elif not text.isascii() or not text.isprintable():
                numbers[at] = printable(unicodedata.normalize("NFKC", text))
        if column and padded:
            shown, meant = table.format_cell(column, padded[0]), numbers[padded[0]]
            text = _("leading zeros were restored: {meant}", meant=meant)
            self._inquiry.note(
                "number.zeros", table.place(column, *padded), text, shown, value=shown, read_as=meant
            )
        return numbers

    def _parse_birthday(self, text: str) -> str:
        days = read_day(text, self._inquiry.given.cut_over.year) if text else {}
        return str(min(days.values(), default=text))

    def _settle_doubles(self, rows: list["_Entry"]) -> list["_Entry"]:
        """Ask about rows that may be one person; return those that need a new number."""
        seen: dict[tuple[str, ...], _Entry] = {}
        unnumbered = []
        for row in rows:
            person = row.person
            keys: list[tuple[str, ...]] = [("number", person.number.casefold())] if person.number else []
            keys += [("national", person.national_number)] if len(person.national_number) > 4 else []
            keys += [
                ("born", name, row.born)
                for name in {_spell(person.name), _spell(person.name.casefold().translate(_UMLAUTS))}
                if row.born and name
            ]
            key = next((key for key in keys if key in seen), None)
            if key and self._ask_same(seen[key], row, key[0]):
                row.alias, row.person = person.number, seen[key].person
                row.person.joined = min(filter(None, (row.person.joined, person.joined)), default=None)
                row.person.particulars = row.person.particulars.complete(person.particulars)
                if row.alias and row.alias != row.person.number:
                    self._by_number[row.alias.casefold()].append(row.person)
            elif not person.number or (key and key[0] == "number"):
                row.alias = person.number
                unnumbered.append(row)
            for one in keys:
                seen.setdefault(one, row)
        return unnumbered

    def _ask_same(self, first: "_Entry", second: "_Entry", key: str) -> bool:
        table = second.table
        if key == "number" and table.kind is Kind.MEMBERS_AND_LOANS and second.is_further_loan(first):
            return True
        why, text = {
            "number": (
                "one number, two people",
                _("two rows have the same member number: one member or two?"),
            ),
            "national": (
                "one national number, two numbers",
                _("two rows have the same national ID number: one member or two?"),
            ),
            "born": (
                "one name and birthday, two numbers",
                _("two rows have the same name and date of birth: one member or two?"),
            ),
        }[key]
        both = [f"{one.person.number} {one.person.name}".strip() for one in (first, second)]
        place = (
            table.place(None, first.at, second.at) if first.table is table else table.place(None, second.at)
        )
        choices = [
            Choice(
                "one",
                _("the amounts are added together, and the first number is kept"),
            ),
            Choice(
                "two",
                _("if two share a number, the later one gets the next available number"),
            ),
        ]
        return (
            self._inquiry.ask(
                Finding("member.same", place, text, " | ".join(both), {"why": why}), choices, both
            )
            == "one"
        )

    def _give_numbers(self, rows: list["_Entry"], unnumbered: list["_Entry"]) -> None:
        if not unnumbered:
            return
        parts = [
            found.groups() for row in rows if (found := re.fullmatch(r"(.*?)(\d{1,18})", row.person.number))
        ]
        prefix, last = max(parts, key=lambda one: int(one[1]), default=("", "0"))
        for count, row in enumerate(unnumbered, int(last) + 1):
            if row.alias:
                self._by_number[row.alias.casefold()].append(row.person)
            row.person.number = prefix + str(count).zfill(len(last))
        for table in dict.fromkeys(row.table for row in unnumbered):
            without = [row for row in unnumbered if row.table is table and not row.alias]
            may_come = table.find(OPEN) and not table.find("member.number")  # Such a column may hold them.
            if without and not may_come:
                given = [row.person.number for row in without]
                text = _("these members have no number: which numbers should they get?")
                meant = _("the next available numbers, starting from {first}", first=given[0])
                finding = Finding("member.no_number", table.place(None, *(row.at for row in without)), text)
                self._inquiry.ask(
                    finding, [Choice("next", meant)], [[row.person.name for row in without], given]
                )

    def _add(self, person: Person) -> None:
        self.people.append(person)
        if person.number:
            self._by_number[person.number.casefold()].append(person)
        self._by_name[_spell(person.name)].append(person)

    # --- other tables

    def _counts_rows(self, table: Table, numbers: list[str]) -> bool:
        """Return whether a column "No" only counts the rows of a table that has names."""
        column = table.find("member.number")
        is_plain = column is not None and re.fullmatch(r"(?i)no\.?|number|编号", column.heading) is not None
        counts = all(text.lstrip("0") == str(at) for at, text in enumerate(numbers, 1))
        return is_plain and counts and bool(table.list_columns(*NAME_FIELDS))

    def _look_up(self, number: str, name: str) -> list[Person]:
        if not number:
            return self._by_name.get(_spell(name), []) if name else []
        found = self._by_number.get(
            (number.zfill(self._width) if number.isdigit() else number).casefold(), []
        )
        if len(found) > 1 and name:
            return [one for one in found if _spell(one.name) == _spell(name)] or found
        return found or (
            [] if re.search(r"\d", number) else self._by_name.get(_spell(_turn_name(number)), [])
        )

    @cached_property
    def _by_word(self) -> dict[str, list[Person]]:
        index = defaultdict(list)
        for person in self.people:
            for word in set(_spell(person.name).split()):
                index[word].append(person)
        return index

    def _list_similar(self, name: str) -> list[Person]:
        spelled = _spell(name)
        sharing = (one for word in spelled.split() for one in self._by_word.get(word, ())[:_CANDIDATES])
        return (
            [
                *self._by_name.get(spelled, ()),
                *(one for one in sharing if _is_close(spelled, _spell(one.name))),
            ]
            if spelled
            else []
        )

    def _ask_member(
        self,
        finding: Finding,
        candidates: Iterable[Person],
        about: object,
        key: str = "",
        extra: Sequence[Choice] = (),
    ) -> Person | None:
        choices = [*(Choice(one.number, shown=one.name) for one in candidates), *extra]
        answer = self._inquiry.ask(finding, choices, about, key=key, others=self._numbered)
        return self._numbered.get(str(answer)) if answer is not None else None

    @cached_property
    def _numbered(self) -> dict[str, Person]:
        return {person.number: person for person in self.people}

    def _refuse_unknown(self, table: Table, column: Column | None, at: int, shown: str) -> None:
        inquiry, text = self._inquiry, _("the register has no such member")
        if column and is_damaged(table.format_cell(column, at)):
            if column.field != "member.number":  # Those are refused when they are read.
                table.refuse_cell("cell.damaged", column, at, text)
        elif not inquiry.is_undecided and (self.is_closed or not inquiry.has_gaps):
            inquiry.refuse("member.unknown", table.place(column, at), text, shown, value=shown)


@dataclass(slots=True)
class _Entry:
    """A row of the register; `alias` is the number that it had, where its member has another."""

    table: Table
    at: int
    person: Person
    born: str
    alias: str = ""

    def is_further_loan(self, first: "_Entry") -> bool:
        """Return whether the row only adds a loan to the member of an earlier one."""
        owned = self.table.list_columns("shares.count", "shares.value", "savings.balance")
        is_same = _spell(self.person.name) in ("", _spell(first.person.name))
        return is_same and not any(self.table.format_cell(column, self.at) for column in owned)


def read_names(table: Table) -> list[str]:
    """Return the name in each row, first name first."""
    first, middle, whole, last = (table.texts(table.find(field)) for field in NAME_FIELDS)
    names = []
    for at, name in enumerate(whole):
        if name and bool(first[at]) == bool(last[at]):
            name = _turn_name(name)
        else:
            name = " ".join(filter(None, (first[at], middle[at], name, last[at])))
            if re.fullmatch(r"[\u3400-\u9fff ]+", name):
                name = last[at] + whole[at] + first[at]
        names.append("" if is_damaged(name) else printable(name))
    return names


def add_details(table: Table, people: Sequence[Person | None]) -> None:
    """Give the members of a table's rows what it says of them, unless that is known."""
    column, national_column = table.find("member.joined"), table.find("member.national")
    joined, standings = table.days(column), _read_standings(table)
    national, villages = table.texts(national_column), table.texts(table.find("member.village"))
    if damaged := [at for at, text in enumerate(national) if is_damaged(text)]:
        text = _("a spreadsheet has dropped digits from these numbers; they are omitted")
        table.inquiry.note("cell.damaged", table.place(national_column, *damaged), text)
    particulars = read_particulars(table)
    for at, person in enumerate(people):
        day = joined[at]
        if column and day and day > table.inquiry.given.cut_over and not table.is_provisional:
            table.refuse_cell(
                "cell.date",
                column,
                at,
                _("this date is after the cut-over day"),
            )
        if person:
            person.joined = person.joined or day
            person.standing = standings[at] or person.standing
            person.national_number = person.national_number or (
                "" if is_damaged(national[at]) else national[at]
            )
            person.village = person.village or villages[at]
            person.particulars = person.particulars.complete(particulars[at])


def _read_standings(table: Table) -> list[OldStanding | None]:
    column = table.find("member.standing") if table.kind is not Kind.SAVINGS else None
    texts, known = table.texts(column), dict[str, OldStanding | None]({"": None})
    for at, text in enumerate(texts):
        if text not in known:
            word: object = table.inquiry.vocabulary.find_word("standing", text)
            if not word:
                question = _("which membership status is this?")
                finding = Finding("member.standing", table.place(column, at), question, text, {"value": text})
                word = table.inquiry.ask(finding, [Choice(one.value) for one in OldStanding], text)
            known[text] = OldStanding(str(word)) if word else None
    standings = [known[text] for text in texts]
    for standing in (OldStanding.DORMANT, OldStanding.CLOSED, OldStanding.DECEASED):
        if table.kind is not Kind.SAVINGS or standing is not OldStanding.DORMANT:  # There it is the account.
            flags = read_flags(table, f"member.{standing.value}")
            standings = [standing if flag else one for flag, one in zip(flags, standings, strict=True)]
    return standings


def _turn_name(name: str) -> str:
    """Return "Surname, First" as "First Surname", and "Name(7)" of Fineract without its number."""
    name = re.sub(r" ?\(\d+\)$", "", name) if name.endswith(")") else name
    last, comma, first = name.partition(",")
    return (
        f"{first.strip()} {last.strip()}".strip()
        if comma and "," not in first and not _BODY.search(first)
        else name
    )


def _spell(name: str) -> str:
    """Return what the spellings of a name share, whatever their case, accents and order of words."""
    plain = name.casefold()
    if not plain.isascii():
        plain = re.sub(r"[\u0300-\u036f]|(?<=[\u3400-\u9fff]) ", "", unicodedata.normalize("NFKD", plain))
    return " ".join(sorted(re.findall(r"\w+", plain)))


def _is_close(one: str, other: str) -> bool:
    words, others = set(one.split()), set(other.split())
    return words <= others or others <= words or SequenceMatcher(None, one[:80], other[:80]).ratio() > 0.85


def _may_be_same(one: str, other: str) -> bool:
    """Return whether a name beside a member's number can be that member's."""
    if one == other or not other:
        return True
    one, other = _spell(one), _spell(other)
    return (
        not set(one.split()).isdisjoint(other.split())
        or SequenceMatcher(None, one[:80], other[:80]).ratio() > 0.6
    )
