"""The limit and the actual value in the error of a module, written as its message asks: `{limit:money}`."""

from string import Formatter

from node.client.describe.module_formatter import Books
from node.client.module_versions import list_versions
from node.common.i18n.dates import say_day
from node.common.i18n.translation import translate
from protocol.errors import Reason
from protocol.plugin.v2 import ContractError
from protocol.plugin.v2.failing import find_asset


def format_bounds(code: int, reason: Reason, books: Books, language: str) -> dict[str, str]:
    """Return what the message of a code shows as money, a time or a day; nothing for a code of the core."""
    errors = [one.code for module in list_versions() for one in module.errors if one.code == code]
    lines = errors[-1].en if errors and isinstance(errors[-1], ContractError) else ()
    forms = {gap: form for line in lines for _, gap, form, _ in Formatter().parse(line)}
    said = {}
    for name, value in (("limit", reason.limit), ("actual", reason.actual)):
        match forms.get(name), value:
            case "money", int():
                said[name] = books.format_money(value, find_asset(reason.rule))
            case "time", int():
                said[name] = books.format_time(value)
            case "day", int():
                said[name] = translate(say_day(value), language)
            case "", int():
                said[name] = f"{value:,}"
    return said
