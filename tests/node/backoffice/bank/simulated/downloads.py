"""What the simulated bank gives to somebody who downloads some days, in each format."""

from datetime import date, timedelta
from decimal import Decimal
from typing import NamedTuple

from tests.node.backoffice.bank.simulated.model import Booking, name_of
from tests.node.client.statements.written import camt_entry, write_workbook
from tests.node.common.saved_tables import save

NUMBER = "0000001000"


class Cut(NamedTuple):
    """Some days of the account. `pending` are not booked, and `balance_now` is that of `today`."""

    first: int
    last: int
    opening: int
    bookings: list[Booking]
    pending: list[Booking]
    today: int
    balance_now: int

    @property
    def closing(self):
        return self.opening + sum(one.amount for one in self.bookings)

    def walk(self):
        """Yield each entry with the balance after it."""
        balance = self.opening
        for one in self.bookings:
            balance += one.amount
            yield one, balance

    def split_days(self):
        """Yield the cut of each day."""
        opening = self.opening
        for day in range(self.first, self.last + 1):
            bookings = [one for one in self.bookings if one.day == day]
            pending = self.pending if day == self.last else []
            yield (
                cut := self._replace(first=day, last=day, opening=opening, bookings=bookings, pending=pending)
            )
            opening = cut.closing


def cut_days(bank, first, last):
    """Return some days as the bank lists them now. Of today, it has booked only a part so far."""
    bookings, is_today = bank.list_bookings(first, last), last == bank.today
    late = bank.draw.randint(0, len(bank.list_bookings(bank.today, last))) if is_today else 0
    cut = Cut(
        first, last, bank.compute_balance(first - 1), bookings[: len(bookings) - late], [], bank.today, 0
    )
    if is_today:
        return cut._replace(pending=bank.pending, balance_now=cut.closing)
    return cut._replace(balance_now=bank.compute_balance(bank.today))


def _date(day):
    return date(1970, 1, 1) + timedelta(day)


def _money(amount):
    return Decimal(amount).scaleb(-2)


def _quote(one):
    """Return the bank's reference of an entry, which a return shares with its original."""
    return (one.original or one).receipt


def _list_rows(cut):
    rows = [(one, _money(balance)) for one, balance in cut.walk()]
    rows += [(one, None) for one in cut.pending if cut.bookings]
    head = ("Date", "Description", "Counterparty", "Reference", "Amount", "Balance")
    return [
        head,
        *[(_date(one.day), one.text, one.party, _quote(one), _money(one.amount), end) for one, end in rows],
    ]


def write_csv(cut):
    lines = [",".join("" if cell is None else str(cell) for cell in row) for row in _list_rows(cut)]
    return "\n".join([*lines, ""]).encode()


def write_xlsx(cut):
    return write_workbook(Sheet=_list_rows(cut))


def write_mt940(cut):
    """Write a numbered statement for each day, with two entries on a page."""

    def balance(tag, day, amount):
        return f":{tag}:{'D' if amount < 0 else 'C'}{_date(day):%y%m%d}KES{_money(abs(amount))}"

    lines = []
    for day in cut.split_days():
        opening, starts = day.opening, range(0, len(day.bookings) or 1, 2)
        for page, start in enumerate(starts, 1):
            lines += [":20:STATEMENT", f":25:{NUMBER}", f":28C:{day.first % 10_000}/{page}"]
            lines.append(
                balance("60M", day.first, opening) if start else balance("60F", day.first - 1, opening)
            )
            for one in day.bookings[start : start + 2]:
                side = ("RD", "RC")[one.amount < 0] if one.original else "CD"[one.amount < 0]
                lines.append(f":61:{_date(one.day):%y%m%d%m%d}{side}{_money(abs(one.amount))}NTRFNONREF")
                lines[-1] += f"//{_quote(one)}\n:86:166?20{one.text}?32{one.party}"
                opening += one.amount
            lines += [balance("62F" if page == len(starts) else "62M", day.last, opening), "-"]
    return "\n".join([*lines, ""]).replace(".", ",").encode()


def _write_camt_entry(one, status):
    def detail(amount, party, text):
        role = "Dbtr" if (one.original or one).amount > 0 else "Cdtr"
        parties = f"<RltdPties><{role}><Nm>{party}</Nm></{role}></RltdPties>" if party else ""
        return (
            f'<TxDtls><Amt Ccy="EUR">{_money(abs(amount))}</Amt>{parties}'
            f"<RmtInf><Ustrd>{text}</Ustrd></RmtInf></TxDtls>"
        )

    details = [detail(part.amount, name_of(part.member), part.text) for part in one.payments]
    inside = (
        f"<RvslInd>{'true' if one.original else 'false'}</RvslInd><AcctSvcrRef>{_quote(one)}</AcctSvcrRef>"
    )
    inside += (
        f"<NtryDtls>{''.join(details) if details[1:] else detail(one.amount, one.party, one.text)}</NtryDtls>"
    )
    side = "DBIT" if one.amount < 0 else "CRDT"
    return camt_entry(
        _money(abs(one.amount)), side, inside, f"<Sts>{status}</Sts>", f"<Dt>{_date(one.day)}</Dt>"
    )


def write_camt(cut):
    """Write one statement of the whole period."""

    def balance(code, day, amount):
        return (
            f'<Bal><Tp><CdOrPrtry><Cd>{code}</Cd></CdOrPrtry></Tp><Amt Ccy="EUR">{_money(abs(amount))}</Amt>'
            f"<CdtDbtInd>{'DBIT' if amount < 0 else 'CRDT'}</CdtDbtInd><Dt><Dt>{_date(day)}</Dt></Dt></Bal>"
        )

    period = f"<FrDtTm>{_date(cut.first)}T00:00:00</FrDtTm><ToDtTm>{_date(cut.last)}T23:59:59</ToDtTm>"
    body = [f"<FrToDt>{period}</FrToDt><Acct><Id><Othr><Id>{NUMBER}</Id></Othr></Id></Acct>"]
    body += [balance("OPBD", cut.first, cut.opening), balance("CLBD", cut.last, cut.closing)]
    body += [_write_camt_entry(one, "BOOK") for one in cut.bookings]
    body += [_write_camt_entry(one, "PDNG") for one in cut.pending]
    text = f"<Document><BkToCstmrStmt><Stmt>{''.join(body)}</Stmt></BkToCstmrStmt></Document>"
    return text.replace('"EUR"', '"KES"').encode()


def write_ofx(cut):
    """Write the period with the balance of the day of the download, as many banks do."""

    def entry(tag, one):
        return (
            f"<{tag}><TRNTYPE>OTHER<DTPOSTED>{_date(one.day):%Y%m%d}<TRNAMT>{_money(one.amount)}"
            f"<FITID>{one.receipt}<NAME>{one.party}<MEMO>{one.text}</{tag}>\n"
        )

    entries = [entry("STMTTRN", one) for one in cut.bookings] + [
        entry("STMTTRNP", one) for one in cut.pending
    ]
    return (
        f"OFXHEADER:100\n\n<OFX><STMTRS><CURDEF>KES<BANKACCTFROM><ACCTID>{NUMBER}</BANKACCTFROM>\n"
        f"<BANKTRANLIST><DTSTART>{_date(cut.first):%Y%m%d}<DTEND>{_date(cut.last):%Y%m%d}\n{''.join(entries)}"
        f"</BANKTRANLIST><LEDGERBAL><BALAMT>{_money(cut.balance_now)}<DTASOF>{_date(cut.today):%Y%m%d}"
        "</LEDGERBAL></STMTRS></OFX>\n"
    ).encode()


def write_mpesa(cut):
    def row(one, status, balance):
        reason = {"return": "Pay Bill Reversal", "fee": "Pay Bill Charge"}.get(one.kind, "Pay Bill Online")
        money = f"{_money(one.amount)}," if one.amount > 0 else f",{_money(one.amount)}"
        party, linked = (
            one.party and f"2547*****000 - {one.party}",
            one.original.receipt if one.original else "",
        )
        return (
            f"{one.receipt},{_date(one.day):%d-%m-%Y} 10:00:00,{one.text},{status},{money},{balance},"
            f"{reason},{party},{linked},\n"
        )

    rows = [row(one, "Completed", _money(balance)) for one, balance in cut.walk()]
    rows += [row(one, "Pending", "") for one in cut.pending]
    head = (
        f"Time Period:,{_date(cut.first):%d-%m-%Y} 00:00:00 - {_date(cut.last):%d-%m-%Y} 23:59:59\n"
        "Receipt No.,Completion Time,Details,Transaction Status,Paid In,Withdrawn,Balance,Reason Type,"
        "Other Party Info,Linked Transaction ID,A/C No.\n"
    )
    return (head + "".join(reversed(rows))).encode()


def _sum_sides(cut):
    """Return the sum of the credits and that of the debits, both above 0."""
    return (_money(sum(max(sign * one.amount, 0) for one in cut.bookings)) for sign in (1, -1))


def write_wechat(cut):
    """Write a fund bill. Its first row is there because the simulated co-op has no yuan."""
    rows = [
        f"`{_date(one.day)} 10:00:00,`{one.receipt},`{'收入' if one.amount > 0 else '支出'},"
        f"`{_money(abs(one.amount))},`{_money(balance)},`{one.party},`{one.text}"
        for one, balance in cut.walk()
    ]
    head = "币种,KES\n记账时间,资金流水单号,收支类型,收支金额,账户结余,交易对方,备注"
    totals = "资金流水总笔数,收入金额,支出金额\n`{},`{},`{}".format(len(rows), *_sum_sides(cut))
    return "\n".join([head, *rows, totals, ""]).encode()


def write_alipay(cut):
    """Write a fund bill, with the same first row."""
    rows = [
        f"{one.receipt},{_date(one.day)} 10:00:00,{_money(max(one.amount, 0))},{_money(min(one.amount, 0))},"
        f"{_money(balance)},{one.party},{one.text}"
        for one, balance in cut.walk()
    ]
    head = "币种,KES\n账务流水号,发生时间,收入金额,支出金额,账户余额,交易对方,备注"
    totals = "#收入合计：{}\n#支出合计：{}".format(*_sum_sides(cut))
    return "\n".join([head, *rows, totals, ""]).encode()


WRITERS = {
    "csv": write_csv,
    "xlsx": write_xlsx,
    "xls": lambda cut: save(write_csv(cut).decode(), "xls"),
    "mt940": write_mt940,
    "camt": write_camt,
    "ofx": write_ofx,
    "mpesa": write_mpesa,
    "wechat": write_wechat,
    "alipay": write_alipay,
}
