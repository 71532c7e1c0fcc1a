"""Parse typed arguments by their kinds: names, amounts, dates, files, programs.

It reads by the schema of the contracts alone, so an argument that is added to one can be typed at once. The
rules are those that `coop call --help` shows.
"""

import datetime
import re
import shlex
import unicodedata
from contextlib import suppress
from difflib import get_close_matches
from pathlib import Path
from typing import TYPE_CHECKING, Any, Final, NamedTuple

import msgspec

from node.client.describe.formatter import ValueFormatter
from node.client.instructions import name_call
from node.client.json_values import AMOUNT_NAMES, camel, from_hex, kind_value, read_plain
from node.client.known_contracts import INSTALLED, KnownContracts
from node.client.plugin_enums import words_of
from node.client.rpc import NOT_YOURS
from node.client.transactions import Asset
from node.common.failure import Exit, Failure, slug_of
from node.common.i18n.catalogue import ENGLISH
from node.common.i18n.message import Message, _, computed, join_messages, verbatim
from node.common.i18n.shared_messages import NOTHING_SIGNED, SENTENCE
from node.common.parsing import (
    BadInput,
    digest_file,
    find_name,
    fold_name,
    normalise,
    parse_amount,
    parse_date,
    parse_moment,
    read_number,
)
from protocol import codec
from protocol.codec import Value
from protocol.contracts.policies import single_key_policy
from protocol.errors import Rejected
from protocol.money import SECONDS_PER_DAY
from protocol.params import MEMO_BYTES_MAX
from protocol.types import Address
from protocol.vm.kinds import (
    Anything,
    Data,
    Field,
    Fields,
    Flag,
    Integer,
    Kind,
    Many,
    Maybe,
)

if TYPE_CHECKING:
    from protocol.vm.contract import Contract, Method

NOTHING: Final = "-"
UNIT_SECONDS: Final = {"s": 1, "m": 60, "h": 3_600, "d": 86_400, "w": 7 * 86_400}
_CHINESE_UNITS: Final = {"秒": "s", "分钟": "m", "小时": "h", "天": "d", "周": "w"}
_SPAN: Final = re.compile(rf"(\+?)([0-9]{{1,9}}) ?([smhdw]|{'|'.join(_CHINESE_UNITS)})")

_YES: Final = {"yes": True, "true": True, "no": False, "false": False, "是": True, "否": False}


class FoundMethod(NamedTuple):
    """A method with its contract."""

    contract: "Contract"
    method: "Method"


class NoMember(Failure, ValueError):
    """Somebody has not applied for membership."""


class CallParser(ValueFormatter):
    """Parse the arguments of calls as they are typed, by the currencies and names that format them."""

    # --- calls

    def parse_call(self, name: str, texts: list[str], owner: Address | None, actor: Value = 0) -> Value:
        """Read one call.

        Args:
            owner: fills the argument whose owner must act, unless all arguments are typed.
            actor: as a program says it; `NO_ACTOR` for what the co-op does itself.

        Raises:
            Failure: no such method, or arguments that do not fit it.
        """
        from protocol.vm.program import literal

        contract, method = find_method(name, self.contracts)
        fields, at = list(method.arguments), method.owner_at
        given: list[str | None] = list(texts)
        if owner is not None and at >= 0 and len(texts) < len(fields):
            given.insert(at, None)
        while len(given) < len(fields) and isinstance(fields[len(given)].kind, Maybe):
            given.append(NOTHING)
        if len(given) != len(fields):
            typed = [f for index, f in enumerate(fields) if owner is None or index != at]
            raise _refused(
                _(
                    "{name} takes {count} arguments, but {texts} were given",
                    name=name,
                    count=len(typed),
                    texts=len(texts),
                ),
                _(
                    "for example: coop call {name} {method} {names}",
                    name=contract.name,
                    method=method.name,
                    names=" ".join(f.name.upper() for f in typed),
                ),
            )
        values = self.read_arguments(contract, method, given, owner)
        return (contract.id, method.id, actor, tuple([literal(value) for value in values]))

    def read_arguments(
        self, contract: "Contract", method: "Method", given: list[str | None], owner: Address | None
    ) -> tuple[Value, ...]:
        """Read all arguments of a method; None stands for the owner."""
        fields, known = method.arguments, dict[str, Value]()
        for field, text in zip(fields, given, strict=True):
            asset = self.find_currency(fields, known) if field.kind.name in AMOUNT_NAMES else None
            known[field.name] = owner if text is None else self.read(field, text, {"asset": asset, **known})
        return tuple(known.values())

    def parse_program(self, text: str, owner: Address | None, actor: Value = 0) -> bytes:
        """Read calls, separated by `;`, as the bytes of a stored program that pins what it calls."""
        calls = []
        for part in text.split(";"):
            name, *texts = split_call(part)
            calls.append(self.parse_call(name, texts, owner, actor))
        return pin_program(tuple(calls), self.contracts)

    # --- values

    def read(self, field: Field, text: str, known: dict[str, Value]) -> Value:
        """Read the value of a field.

        Args:
            known: the arguments before it: an amount is one of the asset among them.

        Raises:
            Failure: the text is no such value.
        """
        kind = field.kind
        if isinstance(kind, Maybe):
            if text == NOTHING:
                return None
            kind = kind.kind
        try:
            value = self._read(Field(field.name, kind, field.doc), text, known)
        except (BadInput, NoMember) as bad:
            why = _("{name}: {why}", "an argument and its fault", name=field.name, why=bad.why)
            raise Failure(bad.what, why, bad.do, "cli.usage", Exit.USAGE) from None
        except (ValueError, OSError, Rejected, msgspec.MsgspecError) as bad:
            raise _misfit(field, kind, text, f" ({bad})") from None
        if not kind.holds(value):
            raise _misfit(field, kind, text)
        return value

    def _read(self, field: Field, text: str, known: dict[str, Value]) -> Value:
        match field.kind:
            case Integer() as kind:
                return self._integer(field, kind, text, known)
            case Flag():
                return _YES.get(fold_name(text))
            case Data(name="address"):
                return self.home.find_address(text)
            case Data(name=name) if name.startswith("program"):
                from protocol.vm.program import NO_ACTOR

                if text.startswith("0x"):
                    return from_hex(text)
                return b"" if text == NOTHING else self.parse_program(text, None, NO_ACTOR)
            case Data(name="hash"):
                return bytes(32) if text == NOTHING else parse_digest(text)
            case Data(name="public key"):
                return from_hex(text) if text.startswith("0x") else self.home.find_public_key(text)
            case Data(name="memo") if not text.startswith("0x"):
                return parse_memo(text)
            case Data():
                return from_hex(text) if text.startswith("0x") else text.encode()
            case Many() | Fields():
                return kind_value(field.kind, msgspec.json.decode(text), self.home.chain().hrp, field.name)
            case Anything(name="policy") if not text.lstrip().startswith(("[", "{")):
                return single_key_policy(self.home.find_public_key(text))
            case Anything():
                return read_plain(msgspec.json.decode(text))
            case _:
                return unicodedata.normalize("NFC", text)

    def _integer(self, field: Field, kind: Integer, text: str, known: dict[str, Value]) -> int:
        if kind.name in AMOUNT_NAMES:
            asset = self.asset(known.get("asset"))
            if field.name == "cap" and isinstance(decimals := known.get("decimals"), int):
                asset = Asset(0, str(known.get("symbol", "")), decimals)  # The call creates it.
            return parse_amount(text, asset.decimals, asset.symbol, may_be_zero=True)
        text = normalise(text)
        is_date = kind.name == "seconds" and re.fullmatch("20[2-9][0-9][01][0-9][0-3][0-9]", text)
        if re.fullmatch("[0-9][0-9,]*", text) and not (is_date and _is_day(text)):
            return read_number(text, name=field.name)
        if kind.name == "asset" and not text:
            return self.asset().number
        if kind.name == "asset":
            return {a.symbol: a.number for a in self.list_assets().values()}.get(text.upper(), -1)
        if kind.name == "member":
            return self.member(text)
        if kind.name == "seconds":
            return self.seconds(text)
        if field.name in ("contract", "method"):
            contract = known.get("contract")
            if not isinstance(contract, int):
                return find_contract(text, self.contracts).id
            if (found := self.contracts.get(contract)) is None:
                raise ValueError(
                    f"contract {contract} is not known here: give the number of its {field.name}"
                )
            return find_method(f"{found.name}.{text}", self.contracts).method.id
        words = {word: number for number, word in words_of(kind, field.doc, self.contracts).items()}
        if word := find_name(text, words) or find_name(f"{text}/{text}", words):  # ACT is short for ACT/ACT
            return words[word]
        raise ValueError("a whole number" if not words else f"one of {', '.join(words)}")

    def seconds(self, text: str) -> int:
        """Read a span such as 3d, a time from now on such as +3d, or a date of the co-op's calendar."""
        span = _SPAN.fullmatch(normalise(text).replace("D", "d").replace("H", "h").replace("W", "w"))
        if span:
            return int(span[2]) * UNIT_SECONDS[_CHINESE_UNITS.get(span[3], span[3])] + (
                self.now if span[1] else 0
            )
        return parse_moment(text, self.utc_offset_seconds, self.now)

    def last_second(self, text: str) -> int:
        """Read an end as `seconds` does; a day without a time belongs to it whole."""
        return self.seconds(text) + (SECONDS_PER_DAY - 1 if _is_day(text) else 0)

    def member(self, who: str) -> int:
        """Return the number of a member that is named by name, address or number.

        Raises:
            NoMember: whoever it is has not applied.
        """
        if re.fullmatch("[0-9]+", normalise(who)):
            return read_number(who)
        address = self.home.find_address(who)
        number = self._fetch_number(self.home.format_address(address))
        if number is None:
            name = self.home.name_of(address)
            why = _("{name} is not a member yet.", name=name)
            raise NoMember(
                _("There is no such member."),
                why,
                _("apply with: coop apply"),
                "cli.nothing",
            )
        return int(number)

    def _fetch_number(self, address: str) -> Any:
        """Return an account's member number or None, even if the caller may not read its membership."""
        try:
            found = self.client.call("members_byAccount", account=address)["value"]
        except Failure as failure:
            if slug_of(failure) != NOT_YOURS:
                raise
            found = self.client.call("member_getPayee", address=address)
        return None if found is None else found["member"]

    def find_asset(self, symbol: str) -> Asset:
        """Return the asset of a symbol, or the first one of the chain when none is named.

        Raises:
            Failure: there is no such asset.
        """
        for asset in self.list_assets().values():
            if normalise(symbol).upper() in ("", asset.symbol):
                return asset
        raise _refused(
            _("there is no currency {symbol}", symbol=symbol[:20]),
            _("see: coop query assets assets 0"),
        )


def _is_day(text: str) -> bool:
    """Return whether a text names a day, and no time of it."""
    try:
        parse_date(text, datetime.date.today())
    except BadInput:
        return False
    return True


def parse_memo(text: str) -> bytes:
    """Return the bytes of a memo.

    Raises:
        Failure: it is too long.
    """
    memo = text.encode()
    if len(memo) > MEMO_BYTES_MAX:
        why = _(
            "a memo can have at most {most} bytes; yours has {has:,}.", most=MEMO_BYTES_MAX, has=len(memo)
        )
        raise Failure(NOTHING_SIGNED, why, _("shorten it"), "cli.long_memo", Exit.USAGE)
    return memo


def pin_program(calls: tuple[Value, ...], contracts: KnownContracts) -> bytes:
    """Return the bytes of a stored program that runs with today's versions of its contracts, or fails."""
    from protocol.builtins import NEWEST

    used: list[int] = sorted({named.contract.id for call in calls if (named := name_call(call, contracts))})
    versions: dict[int, int] = {number: contracts.load_registry().by_id[number].version for number in used}
    if any(number in versions for number, _ in NEWEST):
        versions = dict.fromkeys(used, 1) | contracts.fetch_versions()
    return codec.encode((tuple([(number, versions[number]) for number in used]), calls))


def split_call(text: str) -> list[str]:
    """Split a call into its method and its arguments, as a shell does.

    Outside quotes, every kind of space separates, such as the no-break spaces of a text pasted from a mail.

    Raises:
        Failure: it is empty, or a quote is not closed.
    """
    lexer = shlex.shlex(text, posix=True)
    lexer.whitespace_split, lexer.commenters = True, ""
    lexer.whitespace += "".join(filter(str.isspace, set(text)))
    with suppress(ValueError):
        if words := list(lexer):
            return words
    raise _refused(
        _("a call is empty, or a quote in it is not closed"),
        _("for example: 'shares.buy 1 5'"),
    )


def parse_digest(text: str) -> bytes:
    """Return a digest that is typed as 0x-hex, or that of a file, named as @FILE."""
    return digest_file(Path(text[1:])) if text.startswith("@") else from_hex(text)


def find_contract(name: str, contracts: KnownContracts = INSTALLED) -> "Contract":
    """Return a contract by name.

    Raises:
        Failure: there is none.
    """
    found = contracts.get(name)
    if found is None:
        close = join_messages(get_close_matches(name, sorted(contracts.load_registry().by_name)))
        raise _refused(
            _("there is no contract {name}", name=name[:40]),
            _("closest matches: {close}", close=close) if close else _("see: coop call --help"),
        )
    return found


def find_method(name: str, contracts: KnownContracts = INSTALLED) -> FoundMethod:
    """Return `contract.method`, also as it is written in JSON.

    Raises:
        Failure: there is none.
    """
    contract = find_contract(name.partition(".")[0], contracts)
    wanted = name.partition(".")[2]
    for method in contract.methods:
        if wanted in (method.name, camel(method.name)):
            return FoundMethod(contract, method)
    names = ", ".join(method.name for method in contract.methods)
    raise _refused(
        _("{name} has no method {wanted}", name=contract.name, wanted=wanted[:40]),
        _("available: {names}", names=names),
    )


def explain_kind(kind: Kind) -> Message:
    """Say how a value of a kind is typed."""
    match kind:
        case Maybe(kind=inner):
            return _("{value}, or -", value=explain_kind(inner))
        case Data(name="address"):
            return _("a contact or an address")
        case Data(name="hash"):
            return _("0x-hex, or @FILE for the hash of a file")
        case Data(name=name) if name.startswith("program"):
            return _("calls such as {example}", example="'treasury.approve 3; assets.set_status CNY 1'")
        case Integer(name=name) if name in AMOUNT_NAMES:
            return _("an amount such as 25.50")
        case Integer(name="seconds"):
            return _("3d, +3d from now, or a date")
        case Integer(name="member"):
            return _("member: number or name")
        case Integer(name="asset"):
            return _("asset: number or name")
        case Many() | Fields() | Anything():
            return _("JSON of {kind}", kind=kind.name[:60])
        case Integer(low=low, high=high):
            return _("a whole number from {low:,} to {high:,}", low=low, high=high)
        case Flag():
            return _("yes or no", "kind of argument")
        case _:
            return verbatim(kind.name)


def _misfit(field: Field, kind: Kind, text: str, cause: str = "") -> Failure:
    """Refuse a text that is no value of its field; the causes and texts of the schemas are English."""
    why = _(
        "{name}: {text!r} is no {kind}{cause}", name=field.name, text=text[:60], kind=kind.name, cause=cause
    )
    how = _("enter {how}", how=explain_kind(kind))
    english = field.doc or "see: coop call --help"
    return _refused(why, computed(lambda language: english if language == ENGLISH else how.render(language)))


def _refused(why: Message, how: Message) -> Failure:
    return Failure(
        _("This cannot be sent."),
        SENTENCE(text=why),
        how,
        "cli.usage",
        Exit.USAGE,
    )
