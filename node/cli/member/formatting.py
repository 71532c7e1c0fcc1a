"""Names, days and rates in the language of the terminal, and the contracts that this run knows."""

from node.cli.member.member_session import session, tr
from node.client.describe.formatter import name_account
from node.client.describe.labels import say_choice, say_role
from node.client.describe.values import say_title
from node.client.known_contracts import KnownContracts
from node.common.i18n.dates import say_day
from node.common.i18n.percent import PPM, write_percent
from protocol.types import Address


def open_contracts() -> KnownContracts:
    """Return the contracts of this run, for commands that may need no connection."""
    return KnownContracts(session.client, has_plugins=session.has_plugins)


def name_of(address: Address) -> str:
    """Return what to call an address: a contact, a contract, or the short form."""
    return tr(name_account(address, session.home, open_contracts()))


def quote(text: str) -> str:
    """Write a name or a title in quotation marks."""
    return tr(say_title(text))


def format_percent(ppm: int) -> str:
    """Write parts of a million in per cent, with two decimals and all that are needed beyond."""
    return tr(write_percent(ppm, PPM))


def format_day(day: int) -> str:
    """Write a day since 1970 as it stands in a sentence."""
    return tr(say_day(day))


def format_choice(name: str, word: str) -> str:
    """Write the word for a named number of a kind."""
    return tr(say_choice(name, word))


def format_role(role: str) -> str:
    """Write an office; one that the co-op has made up keeps its name."""
    return tr(say_role(role))
