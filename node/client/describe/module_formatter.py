"""Values, calls and events of a module in words: money in its currency, objects by title, people by name."""

import re
from collections.abc import Iterable
from dataclasses import dataclass
from string import Formatter
from typing import Final, Protocol

from node.client.describe.labels import FIELD_AND_VALUE, NAME_AND_TITLE, label_field, say_span
from node.client.describe.schema import ASSET, Given, Scope, find_object, list_answer_fields, name_values
from node.common.i18n.dates import say_day
from node.common.i18n.message import Translator, _, declared, join_messages
from node.common.i18n.percent import write_percent
from node.common.i18n.sentences import list_gaps
from node.common.i18n.shared_messages import ABOUT, SENTENCE, TWO_SENTENCES
from node.common.i18n.translation import translate
from node.common.journal.memo_text import format_line
from protocol.codec import Value
from protocol.plugin.v2 import Module, Money, Number
from protocol.types import Address
from protocol.vm.contract import EventType, Method, Query
from protocol.vm.kinds import AMOUNT, BALANCE, POSITIVE, Data, Fields, Integer, Kind, Many, Named, Text

AMOUNTS: Final = (AMOUNT.name, POSITIVE.name, BALANCE.name)
PERCENT_DIGITS: Final = {"basis points": 2, "ppm": 4}
"""Kinds that people read in per cent, with the digits after the point."""
_TIMES_FROM: Final = 10**9
"""Seconds above this are a time since 1970."""
_UNSPACED_SCRIPT: Final = r"[\u4e00-\u9fff]"


class Books(Protocol):
    """What a command or a gateway knows of the co-op."""

    def query(self, module: Module, query: Query, *arguments: Value) -> Value:
        """Answer a query; None when there is nothing, or when the reader may not see it."""

    def format_money(self, minor: int, asset: int | None) -> str:
        """Write an amount; its asset is None where that cannot be told."""

    def format_asset(self, asset: int) -> str:
        """Write the symbol of a currency."""

    def format_time(self, seconds: int) -> str:
        """Write a time by the co-op's calendar."""

    def name_person(self, address: Address) -> str:
        """Return what to call an account."""

    def name_fund(self, fund: int) -> str:
        """Return the name of a fund; empty when there is none."""


@dataclass(frozen=True, slots=True)
class ModuleTexts:
    """The texts of one module, in one language."""

    module: Module
    language: str

    def pick(self, sentence: tuple[str, str]) -> str:
        """Translate a pair that the module declares, its gaps still open."""
        return declared(*sentence).render(self.language)

    def name(self, field: str) -> str:
        """Return what a field, an argument or an object is called."""
        plain = label_field(field)
        return self.pick((plain, self.module.words.names.get(field, plain)))

    def state(self, word: str) -> str:
        """Return the word of a named number."""
        return self.pick((word, self.module.words.states.get(word, word)))

    def heading(self) -> str:
        """Return the title of the module and what it does."""
        words = self.module.words
        return ABOUT(subject=declared(*words.title), text=declared(*words.purpose)).render(self.language)

    def sentence(self, method: Method) -> str:
        """Return what a call does, its gaps still open."""
        return self.pick(self.module.words.calls.get(method.name, (method.doc, method.doc)))

    def purpose(self, method: Method) -> str:
        """Say what a method does, with the names of its arguments in the gaps."""
        sentence = self.sentence(method)
        return sentence.format_map({gap: gap.upper() for gap in list_gaps(sentence)})


@dataclass(frozen=True, slots=True)
class ModuleFormatter(ModuleTexts):
    """Format the values, calls and events of one module."""

    books: Books

    def call(self, method: Method, values: Iterable[Value], signer: Address | None = None) -> str:
        """Say a call with all its arguments; the account that acts is named when it is not the signer."""
        scope = name_values(method.arguments, values)
        sentence = self.sentence(method)
        told = set(list_gaps(sentence))
        if method.owner_at >= 0 and scope[owner := method.arguments[method.owner_at].name].value == signer:
            told.add(owner)
        if any(isinstance(kind, Money) and kind.of == ASSET for kind, _ in scope.values()):
            told.add(ASSET)
        rest = [name for name, (_, value) in scope.items() if name not in told and value not in (None, ())]
        said = self.fill(sentence, scope)
        if not rest:
            return said
        listed = self.list_values(scope, rest)
        more = SENTENCE(text=listed[:1].upper() + listed[1:])
        return TWO_SENTENCES(first=said, second=more).render(self.language)

    def event(self, event: EventType, values: Iterable[Value]) -> str:
        """Say what has happened."""
        scope = name_values(event.fields, values)
        if sentence := self.module.words.events.get(event.name):
            return self.fill(self.pick(sentence), scope)
        return f"{self.module.name}.{event.name}: {self.list_values(scope, scope)}"

    def fill(self, sentence: str, scope: Scope) -> str:
        """Put values into a sentence; no space stays between two Chinese signs."""
        said, is_unspaced = "", re.search(_UNSPACED_SCRIPT, sentence)
        for text, gap, __, __ in Formatter().parse(sentence):
            value = "" if gap is None else self.show(scope[gap], scope) if gap in scope else "?"
            if is_unspaced:
                text = text if said[-1:].isascii() else text.lstrip(" ")
                text = text if value[:1].isascii() else text.rstrip(" ")
            said += text + value
        return said

    def list_values(self, scope: Scope, names: Iterable[str]) -> str:
        """Write some fields, each after its name."""
        named = [FIELD_AND_VALUE(name=self.name(name), value=self.show(scope[name], scope)) for name in names]
        return join_messages(named, _(", ", "between clauses")).render(self.language)

    def show(self, given: Given, scope: Scope) -> str:
        """Write a value; the scope says of which currency an amount is."""
        tr, (kind, value) = Translator(self.language), given
        match kind, value:
            case _, None | ():
                return tr("none")
            case Many(kind=inner), tuple():
                return tr("; ").join(self.show(Given(inner, item), scope) for item in value)
            case Fields(fields=fields), tuple():
                inner_scope = name_values(fields, value)
                return tr("({all})", all=self.list_values(scope | inner_scope, inner_scope))
            case _, bool():
                return tr("yes") if value else tr("no")
            case Integer(), int():
                return self._format_number(kind, value, scope)
            case Data(name="address"), bytes():
                return self.books.name_person(Address(value))
            case Text(name="unit"), str():
                return format_line(value)
            case _, bytes():
                return "0x" + value.hex()
        return tr('"{text}"', text=format_line(str(value)))

    def find(self, name: str, number: int) -> Scope:
        """Return the fields of an object; none when the reader does not get it."""
        keeper, kind = find_object(self.module, name) or (self.module, None)
        answer = None if kind is None else self.books.query(keeper, kind.one, number)
        return {} if kind is None or answer is None else name_values(list_answer_fields(kind.one), answer)

    def find_asset(self, money: Kind, scope: Scope) -> int | None:
        """Return the asset of an amount: the one beside it, or that of the object that it names."""
        of, field = (money.of, money.asset) if isinstance(money, Money) else (ASSET, "")
        kind, value = scope.get(of, (None, None))
        if isinstance(kind, Number) and isinstance(value, int):
            found = find_object(self.module, kind.name)
            field = field or (found[1].asset if found else ASSET)
            _, value = self.find(kind.name, value).get(field, (None, None))
        elif kind is None or kind.name != ASSET:
            return None
        return value if isinstance(value, int) else None

    def _format_number(self, kind: Integer, number: int, scope: Scope) -> str:
        tr = Translator(self.language)
        if kind.name in AMOUNTS:
            return self.books.format_money(number, self.find_asset(kind, scope))
        if isinstance(kind, Number):
            return self._format_object(kind.name, number)
        if isinstance(kind, Named) and number in kind.words:
            return self.state(kind.words[number])
        if digits := PERCENT_DIGITS.get(kind.name):
            return translate(write_percent(number, 10**digits), self.language)
        match kind.name:
            case "asset":
                return self.books.format_asset(number)
            case "seconds" | "day" | "fund" if not number:
                return tr("none")
            case "seconds" if number > _TIMES_FROM:
                return self.books.format_time(number)
            case "seconds":
                return tr(say_span(number))
            case "day":
                return translate(say_day(number), self.language)
            case "fund" if title := format_line(self.books.name_fund(number)):
                return tr('{n} "{title}"', n=number, title=title)
        return f"{number:,}"

    def _format_object(self, name: str, number: int) -> str:
        found = find_object(self.module, name)
        called = ModuleTexts(found[0], self.language).name(name) if found else self.name(name)
        said = _("{called} {n}", called=called, n=number).render(self.language)
        title = self.find(name, number).get(found[1].title) if found else None
        if title is None or not isinstance(title.value, str):
            return said
        return NAME_AND_TITLE(name=said, title=self.show(title, {})).render(self.language)
