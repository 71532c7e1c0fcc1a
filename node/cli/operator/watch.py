"""`coopd watch`; its tables are made in `watch_tables.py`, which is loaded when it runs."""

from node.cli.session import session
from node.config import load
from node.messages.vocabulary import choose_vocabulary


def watch(*, day: str = "", private: bool = False) -> None:
    """Show how safe the co-op is: indicators and their limits, late loans, what falls due, large debtors.

    Args:
        day: At the end of a past day, such as 2026-07-31.
        private: For the board alone: also figures of fewer than 5 members, and members' own numbers.
    """
    from node.cli.operator.watch_tables import show_watch

    config = load(session.home)
    choose_vocabulary(config.chinese_words)
    show_watch(config, day, is_private=private)
