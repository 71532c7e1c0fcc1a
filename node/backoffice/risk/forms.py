"""The indicators and the breached limits as programs read them, over RPC and from `--json`."""

from msgspec import Struct

from node.backoffice.risk.descriptions import MEANINGS, describe_alarm
from node.backoffice.risk.indicators import Limit
from node.backoffice.risk.limits import Watch
from node.common.i18n.translation import translate
from node.common.journal.postings import format_day


class IndicatorForm(Struct, rename="camel"):
    """An indicator in basis points; nil when there is nothing to divide by, or it `isOfFew` members."""

    asset: int
    currency: str
    name: str
    meaning: str
    bp: int | None
    is_of_few: bool
    low_bp: int | None
    high_bp: int | None


class AlarmForm(Struct, rename="camel"):
    """A limit that has been crossed at the end of each day from `since` on; `isOlder`: perhaps longer."""

    asset: int
    currency: str
    name: str
    side: str
    limit_bp: int
    since: str
    is_older: bool
    text: str


def list_indicators(
    asset: int, currency: str, watch: Watch, language: str, *, is_private: bool = False
) -> list[IndicatorForm]:
    """List the indicators of a currency; those of few members have their value only in private."""
    found = []
    for name, ratio in watch.reading.ratios.items():
        is_of_few, limit = name in watch.reading.of_few, watch.limits.get(name, Limit())
        bp = None if is_of_few and not is_private else ratio.bp
        found.append(
            IndicatorForm(asset, currency, name, translate(MEANINGS[name], language), bp, is_of_few, *limit)
        )
    return found


def list_alarms(asset: int, currency: str, watch: Watch, language: str) -> list[AlarmForm]:
    """List the limits of a currency that are crossed."""
    return [
        AlarmForm(
            asset,
            currency,
            name,
            alarm.side,
            alarm.limit_bp,
            format_day(alarm.since),
            alarm.is_older,
            translate(describe_alarm(watch, name), language),
        )
        for name, alarm in watch.alarms.items()
    ]
