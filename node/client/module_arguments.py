"""Read the arguments of a module as people type them: objects by title, per cent, lists of names."""

import re
import unicodedata
from collections.abc import Mapping, Sequence
from typing import Final

from node.client.arguments import NOTHING, CallParser, explain_kind
from node.client.describe.module_context import list_objects, open_speaker
from node.client.describe.module_formatter import AMOUNTS, PERCENT_DIGITS, ModuleTexts
from node.client.describe.schema import Given, Scope, find_object, is_optional, leave_out, list_actions
from node.common.failure import Exit, Failure
from node.common.i18n.message import Message, Translator, _, verbatim
from node.common.i18n.shared_messages import SENTENCE
from node.common.journal.memo_text import format_line
from node.common.parsing import BadInput, fold_name, normalise, parse_amount
from protocol.codec import Value
from protocol.money import compute_day
from protocol.plugin.v2 import Module, Number
from protocol.plugin.v2.values import SECRET, compute_seal
from protocol.types import Address, Seconds
from protocol.vm.contract import Method
from protocol.vm.kinds import Data, Field, Fields, Flag, Integer, Kind, Many, Named, Text, bare

OFFERED_MAX: Final = 10
"""Objects that a refusal offers to choose from."""


class ArgumentReader:
    """Reads the arguments of one call or query.

    Args:
        method: that is called; of several objects with one title, the one that is open to it is meant.
    """

    def __init__(self, module: Module, words: CallParser, method: Method | None = None) -> None:
        self.module, self.words, self.method = module, words, method
        self.speaker = open_speaker(module, words)

    def read_all(
        self, fields: Sequence[Field], texts: Mapping[str, str], known: Scope | None = None
    ) -> tuple[Value, ...]:
        """Return the values of fields: those that are known, typed, or may be left out.

        Raises:
            Failure: a text is no such value.
        """
        scope = dict(known or {})
        # Amounts last: their currency may stand behind them.
        for field in sorted(fields, key=lambda one: _has_amounts(one.kind)):
            if field.name in texts or field.name not in scope:
                value = self.read(field, texts.get(field.name, NOTHING), scope)
                scope[field.name] = Given(bare(field.kind), value)
        return tuple([scope[field.name].value for field in fields])

    def read_in_order(
        self, fields: Sequence[Field], given: Sequence[str | None], owner: Address | None = None
    ) -> tuple[Value, ...]:
        """Return the values of fields that are all typed, in their order; None stands for the owner."""
        named = list(zip(fields, given, strict=True))
        known = {field.name: Given(field.kind, owner) for field, text in named if text is None}
        return self.read_all(fields, {field.name: text for field, text in named if text is not None}, known)

    def read(self, field: Field, text: str, scope: Scope) -> Value:
        """Read one value; the scope says of which currency an amount is."""
        if text == NOTHING and is_optional(field.kind):
            return leave_out(field.kind)
        kind = bare(field.kind)
        try:
            value = self._read(Field(field.name, kind, field.doc), text, scope)
        except BadInput as bad:
            why = verbatim(f"{self.speaker.name(field.name)}: ") + bad.why
            raise Failure(bad.what, why, bad.do, "cli.usage", Exit.USAGE) from None
        if not kind.holds(value):
            raise self._misfit(field, text)
        return value

    def _read(self, field: Field, text: str, scope: Scope) -> Value:
        match kind := field.kind:
            case Many() | Fields() if text.lstrip().startswith(("[", "{")):
                return self.words.read(field, text, {})
            case Many(kind=inner):
                items = re.split("[;；]" if re.search("[;；]", text) else "[,，、]", text)
                item = Field(field.name, inner)
                return tuple([self.read(item, one.strip(), scope) for one in items if one.strip()])
            case Fields(fields=fields):
                parts = [part.strip() for part in re.split("[:：]", text, maxsplit=len(fields) - 1)]
                if len(parts) < len(fields):
                    raise self._misfit(field, text)
                return self.read_all(
                    fields, {f.name: part for f, part in zip(fields, parts, strict=True)}, scope
                )
            case Text():
                return unicodedata.normalize("NFC", text)
            case Data(name="seal"):
                secret = self.read(Field(field.name, SECRET), text, scope)
                return compute_seal(self.words.find_account(), str(secret))
            case Number():
                return self._find_object(kind.name, text)
            case Named() if found := self._find_state(kind, text):
                return found[0]
            case Integer(name=name) if name in AMOUNTS:
                return self.words.read(field, text, {"asset": self._find_asset(field, scope)})
            case Integer(name=name) if name in PERCENT_DIGITS:
                number = normalise(text).removesuffix("%").strip()
                return parse_amount(number, PERCENT_DIGITS[name], may_be_zero=True)
            case Integer(name="day"):
                offset = self.words.utc_offset_seconds
                return compute_day(Seconds(self.words.seconds(text)), offset)
            case Integer(name="fund") if not normalise(text).isdecimal():
                funds = self.words.client.call("treasury_funds", after=0)["value"]
                return _choose(self.speaker.name("fund"), text, {one["fund"]: one["name"] for one in funds})
        return self.words.read(field, text, {})

    def _find_state(self, kind: Named, text: str) -> list[int]:
        said = self.module.words.states
        typed = fold_name(text).replace("_", " ")
        return [number for number, word in kind.words.items() if typed in (word, said.get(word))]

    def _find_asset(self, field: Field, scope: Scope) -> int | None:
        asset = self.speaker.find_asset(field.kind, scope)
        if asset is None and self.words.has_currencies():
            why = _(
                "the currency of {name} cannot be determined: you cannot see the record that it belongs to",
                name=self.speaker.name(field.name),
            )
            raise refuse(why, _("see: coop {name}", name=self.module.name))
        return asset

    def _find_object(self, name: str, text: str) -> int | None:
        """Return the object of a number; else the one with this title, which may be digits too."""
        digits, found = normalise(text), find_object(self.module, name)
        number = int(digits) if re.fullmatch("[0-9]{1,10}", digits) else None
        if found is None or (number and Number(name).holds(number) and self.speaker.find(name, number)):
            return number
        keeper, kind = found
        rows = [row for row in list_objects(self.words, keeper, kind.listed) if kind.title in row]
        same = [row for row in rows if fold_name(str(row[kind.title].value)) == fold_name(text)]
        if number is not None and not same:
            return number
        if len(same) > 1 and kind.state and keeper is self.module and self.method:
            same = [r for r in same if self.method in list_actions(keeper, kind, r[kind.state].value)] or same
        titles = {next(iter(row.values())).value: str(row[kind.title].value) for row in same or rows}
        return _choose(open_speaker(keeper, self.words).name(name), text, titles)  # type: ignore[arg-type]

    def _misfit(self, field: Field, text: str) -> Failure:
        name = self.speaker.name(field.name)
        why = _("{name} cannot be {text!r}", name=name, text=text[:60])
        how = explain_argument(self.speaker, field.kind)
        return refuse(why, _("enter {how}", how=how))


def _has_amounts(kind: Kind) -> bool:
    return bare(kind).name in AMOUNTS or isinstance(bare(kind), Many | Fields)


def _choose(called: str, text: str, titles: dict[int, str]) -> int:
    """Return the number of the one thing that has a title.

    Raises:
        Failure: none has it, or several do.
    """
    fitting = [number for number, title in titles.items() if fold_name(title) == fold_name(text)]
    if len(fitting) == 1:
        return fitting[0]
    why = (
        _("more than one {called} is called {text!r}", called=called, text=text[:80])
        if fitting
        else _("no {called} is called {text!r}", called=called, text=text[:80])
    )
    offered = ", ".join(f'{n} "{format_line(titles[n])}"' for n in [*(fitting or titles)][:OFFERED_MAX])
    how = _("enter the number of one of these: {offered}", offered=offered)
    raise refuse(why, how if offered else _("wait until there is one"))


def explain_argument(wording: ModuleTexts, kind: Kind) -> str:
    """Say how a value of a kind is typed."""
    tr = Translator(wording.language)
    match kind := bare(kind):
        case Many(kind=inner, high=high):
            each = explain_argument(wording, inner)
            return tr("up to {n}, separated by commas: {each}", n=high, each=each)
        case Fields(fields=fields):
            return ":".join(wording.name(field.name).upper() for field in fields)
        case Number() | Integer(name="fund"):
            return tr("its title or number")
        case Named():
            return tr(", ").join(map(wording.state, kind.words.values()))
        case Integer(name=name) if name in PERCENT_DIGITS:
            return tr("a percentage, such as 2.5%")
        case Integer(name="day"):
            return tr("a date, or +3d from now")
        case Integer(name="asset"):
            return tr("the symbol of a currency")
        case Integer(name=name, low=low, high=high) if name not in (*AMOUNTS, "seconds"):
            return tr("{low:,} to {high:,}", "module arguments", low=low, high=high)
        case Text(high=high):
            return tr("text of at most {n} bytes", n=high)
        case Data(name="seal"):
            return tr("a secret phrase, to be entered again later")
        case Flag():
            return tr("yes or no")
    return tr(explain_kind(kind))


def refuse(why: Message, how: Message) -> Failure:
    """Return the failure for a command of a module that cannot be read."""
    what = _("This cannot be sent.")
    return Failure(what, SENTENCE(text=why), how, "cli.usage", Exit.USAGE)
