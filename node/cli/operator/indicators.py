"""`coopd watch`; its tables are made in `indicator_tables.py`, which is loaded when it runs."""

from node.cli.session import session
from node.common.config import load
from node.common.i18n.vocabulary import choose_vocabulary


def watch(*, day: str = "", private: bool = False) -> None:
    """Show the prudential indicators and their limits, overdue loans, maturities and large borrowers.

    Args:
        day: Show the position at the end of a past day, such as 2026-07-31.
        private: For the board only: include figures that cover fewer than 5 members, and real member numbers.
    """
    from node.cli.operator.indicator_tables import show_watch

    config = load(session.home)
    choose_vocabulary(config.chinese_words)
    show_watch(config, day, is_private=private)
