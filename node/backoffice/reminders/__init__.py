"""The one list of what is due for an account, read from the state: for `coop due`, the page and the notifier.

Read `reminder.py`, then `account.py` and `officers.py`. To add a row, write a function in one of the
two and name it in its `_SOURCES`.
"""
