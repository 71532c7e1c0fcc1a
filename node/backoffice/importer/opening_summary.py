"""The opening balances as text and JSON: what they hold, and where they differ from the source data."""

from typing import Any, Final, NamedTuple

from node.backoffice.importer.opening_balances import Note, OpeningBook
from node.client.json_values import to_hex
from node.common.amounts import format_amount
from node.common.i18n.message import Bilingual, Template, join_messages
from node.common.journal.memo_text import format_line

SUBJECTS_SHOWN_MAX: Final = 8
_NOTES: Final = {
    Note.RENUMBERED: Template(
        "Members who get a new number because theirs is not available: {who}",
        "原编号不能沿用、改用新编号的社员：{who}",
    ),
    Note.EARLY: Template(
        "Members who joined before 1970 and are recorded as joining in that year: {who}",
        "1970 年以前入社，按 1970 年入社计：{who}",
    ),
    Note.DORMANT: Template(
        "Dormant members, who are imported as active: {who}", "休眠社员按正常社员导入：{who}"
    ),
    Note.CLOSED_WITH_BALANCE: Template(
        "Closed members who still have a balance or a debt, and are imported as leaving: {who}",
        "已退社但仍有余额或债务，按正在退社导入：{who}",
    ),
    Note.NUMBER_TWICE: Template(
        "Members who have the same national ID number as an earlier member, and get no ID hash: {who}",
        "身份证号与前面的社员相同，不生成查重码：{who}",
    ),
    Note.OWED: Template(
        "Overdrawn savings, which are recorded as one total in general ledger account 1610: {who}",
        "余额为负形成的欠款，账本上只记 1610 类的合计：{who}",
    ),
    Note.OWN_RATE: Template(
        "Savings that will earn their product's rate from now on instead of their individual rate: {who}",
        "今后按品种利率而非原利率计息：{who}",
    ),
    Note.GUARANTEE_SHORT: Template(
        "Guarantees that are only partly covered by the guarantor's largest savings account: {who}",
        "担保人余额最多的账户不足以冻结全部担保额：{who}",
    ),
    Note.COLLECTED: Template(
        "Loans so far overdue that, one day after the import, the chain will take the borrower's savings and "
        "the security, or charge the loans off, unless the product's enforced_after and written_off_after "
        "are raised first: {who}",
        "逾期过久的贷款，导入次日就会扣划借款人的存款和担保物，或被核销；如不希望这样，请先调高品种的 "
        "enforced_after 和 written_off_after：{who}",
    ),
    Note.NO_OFFICE: Template(
        "Roles that are not assigned because the holder of the key card is not an active member: {who}",
        "持卡人不是正常社员，未授予职务：{who}",
    ),
    Note.CASH_HOLDER: Template(
        "All cash in hand is assigned to one cashier: {who}", "库存现金全部记在一名出纳名下：{who}"
    ),
    Note.BANK_HOLDER: Template(
        "All money at the bank is assigned to one custodian: {who}", "银行里的钱全部记在一名保管人名下：{who}"
    ),
}
_HOLDINGS: Final = {
    "shares": Template("  shares   {count:>9,}  {sum:>24}", "  股金 {count:>9,} 股 {sum:>24}"),
    "savings": Template("  savings  {count:>9,}  {sum:>24}", "  存款 {count:>9,} 户 {sum:>24}"),
    "loans": Template("  loans    {count:>9,}  {sum:>24}", "  贷款 {count:>9,} 笔 {sum:>24}"),
}


class Holding(NamedTuple):
    """How many shares, accounts or loans there are, and their sum."""

    number: int
    amount: int


def summarize(book: OpeningBook) -> dict[str, Any]:
    """Return a book without its rows, for programs; debits are above zero."""
    return {
        "root": to_hex(book.compute_root()),
        "cutOver": book.cut_over.isoformat(),
        "currency": book.symbol,
        "members": len(book.members),
        "deposits": sum([len(member.deposits) for member in book.members]),
        "loans": len(book.loans),
        "parts": len(book.parts),
        "totals": {str(ledger_class): total for ledger_class, total in book.totals},
        "accounts": [
            {"code": one.code, "class": one.ledger_class, "sub": one.sub, "balance": one.balance}
            for one in book.accounts
        ],
        "notes": {note.value: who for note, who in book.notes.items()},
    }


def count_holdings(book: OpeningBook) -> dict[str, Holding]:
    """Return the shares, the savings and the running loans of a book."""
    deposits = [deposit.balance for member in book.members for deposit in member.deposits]
    loans = [loan.principal for loan in book.loans if not loan.is_charged_off]
    shares = sum([member.shares for member in book.members])
    return {
        "shares": Holding(shares, shares * book.share_par),
        "savings": Holding(len(deposits), sum(deposits)),
        "loans": Holding(len(loans), sum(loans)),
    }


def describe_book(book: OpeningBook) -> list[Bilingual]:
    """Return the lines that a treasurer and the board compare with the old books."""
    holdings = [
        _HOLDINGS[name](count=one.number, sum=format_amount(one.amount, book.decimals, book.symbol))
        for name, one in count_holdings(book).items()
    ]
    root = Bilingual("  root     {root}", "  校验码 {root}", root=to_hex(book.compute_root()))
    return [name_book(book), *holdings, root, *describe_notes(book)]


def name_book(book: OpeningBook) -> Bilingual:
    """Say of which day a book is, and of how many members."""
    return Bilingual(
        "Opening balances as of {day}, members: {count:,}",
        "截至 {day} 的账，社员 {count:,} 人",
        day=book.cut_over,
        count=len(book.members),
    )


def describe_notes(book: OpeningBook) -> list[Bilingual]:
    """Say where a book departs from the old books."""
    return [_NOTES[note](who=_list_some(who)) for note, who in book.notes.items()]


def _list_some(subjects: list[str]) -> Bilingual:
    more = len(subjects) - SUBJECTS_SHOWN_MAX
    rest = (
        [Bilingual("{more:,} more (--json)", "另有 {more:,} 项（见 --json）", more=more)] if more > 0 else []
    )
    return join_messages([*map(format_line, subjects[:SUBJECTS_SHOWN_MAX]), *rest])
