"""`coopd indicators`: the prudential indicators, from the database of a stopped or running node."""

from contextlib import closing

from node.backoffice.risk.tables import tabulate_indicators
from node.cli.session import session
from node.common.config import load
from node.common.i18n.message import Translator
from node.common.i18n.vocabulary import choose_vocabulary
from node.store.store import Store


def watch(*, day: str = "", private: bool = False) -> None:
    """Show the prudential indicators and their limits, overdue loans, maturities and large borrowers.

    Args:
        day: Show the position at the end of a past day, such as 2026-07-31.
        private: For the board only: include figures that cover fewer than 5 members, and real member numbers.
    """
    config = load(session.home)
    choose_vocabulary(config.chinese_words)
    with closing(Store.open(config.store_path, readonly=True)) as store:
        tables = tabulate_indicators(
            store, config.home, day, Translator(session.terminal.language), is_private=private
        )
    session.terminal.show([one.value for one in tables], "\n\n".join(one.text for one in tables))
