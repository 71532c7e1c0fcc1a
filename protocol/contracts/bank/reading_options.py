"""How the tables that an account's bank gives are read (version 2). The chain only keeps the options.

They decide what both officers see in their own downloads, so one officer cannot change them alone.
"""

from typing import Annotated, Final

from protocol.contracts.acts import Act, Control, DutyKind
from protocol.contracts.bank.accounts import PREPARERS, check_preparer
from protocol.contracts.bank.errors import BankError
from protocol.contracts.bank.events import AccountSet
from protocol.contracts.bank.records import ID, AccountId, get_linked
from protocol.contracts.bank.rules import get_rules
from protocol.contracts.treasury.records import TREASURER
from protocol.vm.context import Context, fail
from protocol.vm.declare import method
from protocol.vm.keys import uint_key
from protocol.vm.kinds import Text
from protocol.vm.records import Inline, Record
from protocol.vm.tables import Table
from protocol.vm.view import View


class ReadingOptions(Record):
    """What the tables of an account's statements do not say themselves."""

    dates: Annotated[str, Text("date order", 3), "dmy or mdy; empty: as each file shows"] = ""
    columns: Annotated[str, Text("columns", 256), "from the left, with commas; empty: by the headings"] = ""


READING_OPTIONS: Final = Table(ID, 80, "reading_options", (uint_key("account", 16),), ReadingOptions)


def get_reading_options(view: View, account: int) -> ReadingOptions:
    """Return the options of an account, which are empty unless some were stored."""
    return READING_OPTIONS.get(view, READING_OPTIONS.key(account)) or ReadingOptions()


@method(
    ID,
    120,
    *PREPARERS,
    gas=60,
    control=Control(DutyKind.REVIEW, lambda *_: Act(DutyKind.REVIEW, checkers=(TREASURER,))),
    zh="设定{account}号银行账户对账单的读取选项：日期顺序{dates}，各列{columns}",
)
def set_reading_options(ctx: Context, account: AccountId, options: Inline[ReadingOptions]) -> bool:
    """Store how the tables of an account's statements are read, with a second officer."""
    check_preparer(ctx)
    if not get_rules(ctx).reading_options:
        fail(BankError.OLD_RULES, "bank.versions")
    get_linked(ctx.view, account)
    if options.dates not in ("", "dmy", "mdy"):
        fail(BankError.TERMS, "bank.date_order", None, options.dates)
    READING_OPTIONS.put(ctx.view, READING_OPTIONS.key(account), options)
    ctx.emit(AccountSet(account))
    return True
