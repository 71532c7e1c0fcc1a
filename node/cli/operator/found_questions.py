"""The questions of `coopd found` about the co-op: each has an option and a usual answer."""

import getpass
import re
import sys
import unicodedata
from collections.abc import Callable
from dataclasses import replace
from datetime import datetime, timedelta
from functools import partial
from typing import Final, NamedTuple, TypeVar
from zoneinfo import ZoneInfo

from node.backoffice.founding import texts
from node.backoffice.founding.answers import Answers, suggest_chain
from node.backoffice.founding.cards import is_name
from node.backoffice.founding.limits import find_least, read_money, say_least, suggest_limits, write_money
from node.backoffice.founding.locale_defaults import (
    find_zone,
    guess_currency,
    guess_zone,
    list_offsets,
    usual_decimals,
)
from node.backoffice.founding.plan import NO_COOP
from node.backoffice.founding.plan_writer import find_usual
from node.backoffice.founding.value_formats import DomainName
from node.backoffice.terms.context import KINDS, Coop, Currency
from node.backoffice.terms.notation import Money, Unreadable
from node.cli.prompts import Unclear, prompt_for
from node.cli.session import session, tr
from node.common.i18n.limits import LIMITS
from node.common.i18n.message import Message, _
from node.common.i18n.translation import as_message
from protocol.params import ASSET_DECIMALS_MAX

T = TypeVar("T")

KIND_USUAL: Final = 2
_OFFSET: Final = re.compile(r"([+-]?)([0-9]{1,2})(?::([0-5][0-9]))?", re.ASCII)


class Said(NamedTuple):
    """What the options of a command say; what is None is asked for."""

    name: str | None
    kind: str | None
    currency: str | None
    decimals: str | None
    zone: str | None
    offset: str | None
    share_price: str | None
    chain: str | None
    petty: str | None = None
    counter: str | None = None
    payment: str | None = None
    till: str | None = None
    review: str | None = None
    domain: str | None = None


def prompt_coop(said: Said, *, is_alone: bool = False) -> Answers:
    """Ask about the co-op what the options have not said."""
    terminal = session.terminal

    def put(
        option: str, question: Message, read: Callable[[str], T], given: str | None, usual: str = ""
    ) -> T:
        return prompt_for(terminal, f"--{option}", tr(question), read, given, usual)

    name = put("name", texts.ASK_NAME, _parse_name, said.name)
    kind = put("kind", texts.ASK_KIND, _parse_kind, said.kind, str(KIND_USUAL))
    symbol = put("currency", texts.ASK_CURRENCY, _parse_symbol, said.currency, guess_currency())
    decimals = put(
        "decimals", texts.ASK_DECIMALS, _parse_decimals, said.decimals, str(usual_decimals(symbol))
    )
    zone = put("zone", texts.ASK_ZONE, _parse_zone, said.zone, guess_zone())
    offsets = list_offsets(zone, datetime.now().year)
    ahead = offsets[0]
    if len(offsets) > 1 or said.offset is not None:
        ahead = put("offset", texts.ASK_OFFSET, _parse_offset, said.offset, _format_offset(offsets[0]))
    usual = str(find_usual(kind)["price"])
    price = put(
        "share-price",
        texts.ASK_PRICE(currency=symbol),
        _price_reader(symbol, decimals),
        said.share_price,
        usual,
    )
    chain = said.chain or suggest_chain(name, kind)
    coop = Coop(kind, (Currency(1, symbol, decimals),), 0)
    limits = _prompt_limits(said, replace(coop, share_price=read_money(price, coop)), is_alone)
    is_asked = sys.stdin.isatty() and not terminal.yes
    domain = put("domain", texts.ASK_DOMAIN, _parse_domain, said.domain if is_asked else said.domain or "")
    return Answers(name, kind, symbol, decimals, zone.key, ahead, price, chain, limits, domain)


def _prompt_limits(said: Said, coop: Coop, is_alone: bool) -> dict[str, str]:
    """Ask for the five limits. A script that names none of them gets the usual ones."""
    limits: dict[str, int] = {}
    for name, suggested in suggest_limits(coop, is_alone=is_alone).items():
        least, given, (title, question) = find_least(name, limits), getattr(said, name), LIMITS[name]
        usual = write_money(max(least, suggested), coop)
        asked = tr(
            "{question} {title}, {currency}", question=question, title=title, currency=coop.currency.symbol
        )
        if given is None and not sys.stdin.isatty():
            given = usual
        read = partial(_parse_limit, coop, least)
        limits[name] = prompt_for(session.terminal, f"--{name}-limit", asked, read, given, usual)
    return {name: write_money(minor, coop) for name, minor in limits.items()}


def _parse_limit(coop: Coop, least: int, text: str) -> int:
    try:
        minor = read_money(text, coop)
    except Unreadable as wanted:
        raise Unclear(as_message(wanted)) from None
    if minor < least:
        raise Unclear(say_least(least, coop))
    return minor


def prompt_founders(given: str | None) -> str:
    """Ask who founds, in one word."""
    terminal = session.terminal
    return prompt_for(terminal, "--who", tr(texts.ASK_WHO), _parse_who, given, _guess_who())


def _parse_name(text: str) -> str:
    if not text:
        raise Unclear(_("a name"))
    return text


def _parse_domain(text: str) -> str:
    try:
        return str(DomainName().read(text, NO_COOP)[0])
    except Unreadable as wanted:
        raise Unclear(as_message(wanted)) from None


def _parse_kind(text: str) -> str:
    plain = unicodedata.normalize("NFKC", text).lower()
    if plain in KINDS:
        return plain
    if plain not in [str(number) for number in range(1, len(KINDS) + 1)]:
        raise Unclear(_("1 to {count}, or {names}", count=len(KINDS), names=", ".join(KINDS)))
    return KINDS[int(plain) - 1]


def _parse_symbol(text: str) -> str:
    symbol = unicodedata.normalize("NFKC", text).upper()
    if not re.fullmatch("[A-Z]{3}", symbol):
        raise Unclear(_("three letters, such as KES"))
    return symbol


def _parse_decimals(text: str) -> int:
    plain = unicodedata.normalize("NFKC", text)
    if plain not in [str(number) for number in range(ASSET_DECIMALS_MAX + 1)]:
        raise Unclear(_("0 to {most}", most=ASSET_DECIMALS_MAX))
    return int(plain)


def _parse_zone(text: str) -> ZoneInfo:
    zone = find_zone(text.strip().replace(" ", "_"))
    if zone is None:
        raise Unclear(_("a time zone such as Africa/Nairobi"))
    return zone


def _parse_offset(text: str) -> timedelta:
    found = _OFFSET.fullmatch(unicodedata.normalize("NFKC", text))
    ahead = None if found is None else timedelta(hours=int(found[2]), minutes=int(found[3] or 0))
    if found is None or ahead is None or ahead > timedelta(hours=14):
        raise Unclear(_("hours, such as 1 or -3:30"))
    return -ahead if found[1] == "-" else ahead


def _format_offset(ahead: timedelta) -> str:
    minutes = int(ahead.total_seconds()) // 60
    return f"{'-' if minutes < 0 else ''}{abs(minutes) // 60}" + (
        f":{abs(minutes) % 60:02d}" if minutes % 60 else ""
    )


def _price_reader(symbol: str, decimals: int) -> Callable[[str], str]:
    coop = Coop(KINDS[0], (Currency(1, symbol, decimals),), 0)

    def read(text: str) -> str:
        try:
            (price,) = Money().read(text, coop)
        except Unreadable as wanted:
            raise Unclear(as_message(wanted)) from None
        if not price:
            raise Unclear(_("more than 0"))
        return str(Money().write((price,), coop))

    return read


def _parse_who(text: str) -> str:
    plain = unicodedata.normalize("NFKC", text).lower()
    if not is_name(plain):
        raise Unclear(_("a single word using only a-z, 0-9, - and _"))
    return plain


def _guess_who() -> str:
    try:
        name = getpass.getuser().lower()
    except (KeyError, OSError):
        return ""
    return name if is_name(name) and name != "root" else ""
