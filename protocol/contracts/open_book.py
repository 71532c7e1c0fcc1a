"""The book that is being brought in, as every contract with a take-over method sees it.

The contract `opening` writes the record and runs the parts. While it is there, the members of the book do
nothing and nobody joins, so that a part runs as it did in a trial. Each amount stands against an account of
class 3990, one for each book and class: together they are the trial balance that has come in so far.

*Source*: docs/internals/ledger.md#opening-balances.
"""

from collections.abc import Callable
from typing import Annotated, Concatenate, Final, ParamSpec, TypeAlias, TypeVar

from protocol.contracts.ledger.accounts import account_key, open_account
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import post
from protocol.errors import Code
from protocol.types import Address, ContractId
from protocol.vm.context import Context, fail
from protocol.vm.contract import System, compute_contract_address
from protocol.vm.declare import DeclaredMethod, method
from protocol.vm.errors import ContractError, Retry
from protocol.vm.kinds import Integer
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.values import AssetId, Uint32
from protocol.vm.view import View

P = ParamSpec("P")
R = TypeVar("R")

ID: Final = ContractId(49)
ADDRESS_OF: Final[Address] = compute_contract_address("opening")
OPENING: Final = System("opening")
"""The authority of a part, which has no actor: it opens take-over methods and nothing else."""

BookId: TypeAlias = Annotated[int, Integer("book", 1, (1 << 16) - 1)]
Day: TypeAlias = Annotated[Uint32, "days since 1970-01-01"]


class OpeningError(ContractError):
    """Why a call of opening or of a take-over method fails."""

    # fmt: off
    NO_BOOK = (4901, Retry.CHANGE,
        ("There is no such set of opening balances.", "Check its number."),
        ("没有这套期初账。", "请检查编号。"))
    BOOK_OPEN = (4902, Retry.LATER,
        ("A data migration is in progress, and this must wait until it ends.",
         "Try again when the import has finished or been stopped."),
        ("正在导入旧账，这件事须等导入结束。", "请在导入完成或中止后重试。"))
    STATE = (4903, Retry.CHANGE,
        ("The status of the import does not allow this.",
         "Check its status: a stopped import can be resumed, or started again if no part has been imported."),
        ("期初账的状态不允许这样办理。", "请查看状态：已中止的可以继续；一部分也没导入的，请重新开始。"))
    NOT_NEXT = (4904, Retry.CHANGE,
        ("This is not the next part of the opening balances.",
         "Check the progress of the import, then send the next part."),
        ("这不是期初账的下一部分。", "请先查询进度，再发送下一部分。"))
    NOT_IN_BOOK = (4905, Retry.NEVER,
        ("This part does not belong to these opening balances.",
         "Import the same opening balances that the import was started with."),
        ("这一部分不属于这套期初账。", "请导入开始时登记的那一套。"))
    DAY = (4906, Retry.CHANGE,
        ("A date in the opening balances is too early or too late.",
         "Use a cut-over date in the last 31 days, and no entries dated after it."),
        ("期初账里的日期过早或过晚。", "切换日须在最近 31 天内，各项记录不得晚于切换日。"))
    NUMBER = (4907, Retry.CHANGE,
        ("This number is already in use, or was not reserved for the opening balances.",
         "Build the opening balances again."),
        ("这个编号已被使用，或不是为这套期初账预留的。", "请重新生成期初账。"))
    TOTALS = (4908, Retry.CHANGE,
        ("The opening balances do not agree with their trial balance.",
         "Correct the existing records, then build the opening balances again."),
        ("期初账与试算平衡表不符。", "请更正旧账后重新生成期初账。"))
    ROW = (4909, Retry.CHANGE,
        ("An entry in the existing records is inconsistent or exceeds a limit.",
         "Correct the value shown in the rule, then build the opening balances again."),
        ("旧账中有一行前后不符，或超出限值。", "请更正规则所指之处，再重新生成期初账。"))
    # fmt: on


class Span(Record):
    """The numbers from the first to the last; none when the last is 0."""

    first: Uint32 = 0
    last: Uint32 = 0

    def __contains__(self, number: int) -> bool:
        """Return whether a number is one of them."""
        return 0 < self.first <= number <= self.last


class Reserved(Record):
    """The numbers that a book may give."""

    members: Span
    accounts: Annotated[Span, "of savings"]
    loans: Span


class OpenBook(Record):
    """The book that is being brought in. No record: none is."""

    book: BookId
    asset: AssetId
    day: Annotated[Day, "of the cut-over"]
    reserved: Reserved


OPEN_BOOK: Final = Table(ID, 1, "open_book", (), OpenBook)


def take_over_method(
    contract: ContractId, number: int, *, gas: int, zh: str
) -> Callable[[Callable[Concatenate[Context, P], R]], DeclaredMethod[P, R]]:
    """Declare a method that only a part can call, and that no pause stops halfway through a book."""
    return method(contract, number, OPENING, gas=gas, pause_seconds_max=0, zh=zh)


def find_open_book(view: View) -> OpenBook | None:
    """Return the book that is being brought in. It costs no gas, so version 1 costs what it did."""
    return OPEN_BOOK.peek(view, OPEN_BOOK.prefix)


def get_open_book(view: View) -> OpenBook:
    """Return the book whose part runs."""
    book = find_open_book(view)
    assert book is not None, "only `opening.put` gives the authority of a part"
    return book


def check_no_open_book(view: View) -> None:
    """Check that no book is being brought in: BOOK_OPEN."""
    book = find_open_book(view)
    if book is not None:
        fail(OpeningError.BOOK_OPEN, "opening.open_book", None, book.book)


def check_arrived(view: View, member: int) -> None:
    """Check that a member is not of the book that is being brought in: BOOK_OPEN."""
    book = find_open_book(view)
    if book is not None and member in book.reserved.members:
        fail(OpeningError.BOOK_OPEN, "opening.open_book", None, book.book)


def check_reserved(span: Span, number: int, *, is_taken: bool = False) -> None:
    """Check that a number is of the book, and free if it is to be given: NUMBER."""
    if is_taken or number not in span:
        fail(OpeningError.NUMBER, "opening.number", None, number)


def check_asset(book: OpenBook, asset: int) -> None:
    """Check that a product, a class of shares or a fund is in the currency of the book: ASSET."""
    if asset != book.asset:
        fail(Code.ASSET, "opening.asset", book.asset, asset)


def check_past(book: OpenBook, day: int) -> None:
    """Check that something happened by the cut-over: DAY."""
    if day > book.day:
        fail(OpeningError.DAY, "opening.after_cut_over", book.day, day)


def opening_key(book: int, asset: int, account_class: int) -> bytes:
    """Return the account against which a book brings in a class."""
    return account_key(ADDRESS_OF, Chart.OPENING_BALANCE, asset, book << 16 | account_class)


def bring_in(ctx: Context, account: bytes, balance: int, *, of_class: int = 0) -> None:
    """Open an account and post its old balance, debits above 0.

    Args:
        of_class: where the old books had it, if not in the class of the account.
    """
    if not balance:
        return
    view = ctx.view
    book = get_open_book(view)
    contra = opening_key(book.book, book.asset, of_class or int.from_bytes(account[20:22], "big"))
    open_account(view, account)
    open_account(view, contra, flags=0)
    debit, credit = (account, contra) if balance > 0 else (contra, account)
    post(view, ctx.environment, debit, credit, abs(balance), PostingCode.BROUGHT_IN)
