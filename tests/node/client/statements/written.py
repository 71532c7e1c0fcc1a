"""Statement files of any length in every format, for tests, the fuzzer and the benchmark."""

import io
from datetime import date, timedelta
from decimal import Decimal

from node.client.statements.model import Options
from node.client.statements.reading import read_statements

REFERENCE = "RF72M0000014"
OPENING = Decimal("1000.00")


def read(content, **options):
    """Read a text or bytes; a table without a currency is in EUR."""
    data = content.encode() if isinstance(content, str) else content
    return read_statements(data, Options(**{"currency": "EUR", **options}))


def read_one(content, **options):
    """Return the only statement of a file that has no problems."""
    reading = read(content, **options)
    assert reading.problems == ()
    (statement,) = reading.statements
    return statement


def list_entries(content, **options):
    """Return the day and amount of each entry of a file that has no problems."""
    return [f"{entry.day} {entry.amount:.2f}" for entry in read_one(content, **options).entries]


def find_problem(content, **options):
    """Return the only problem of a file as one line."""
    (problem,) = read(content, **options).problems
    return f"{problem.code}: {problem.where}: {problem.text}"


def make_movements(count):
    """Yield the number, day, amount and balance of so many entries. Every third is a debit."""
    balance = OPENING
    for number in range(count):
        amount = Decimal(1001 + number % 5000).scaleb(-2) * (-1 if number % 3 == 2 else 1)
        balance += amount
        yield number, date(2027, 3, 13) + timedelta(number * 300 // max(count, 300)), amount, balance


def compute_closing(count):
    return OPENING + sum(amount for _, _, amount, _ in make_movements(count))


def camt_entry(amount, side="CRDT", inside="", status="<Sts>BOOK</Sts>", day="<Dt>2027-03-13</Dt>"):
    return (
        f'<Ntry><Amt Ccy="EUR">{amount}</Amt><CdtDbtInd>{side}</CdtDbtInd>{status}'
        f"<BookgDt>{day}</BookgDt>{inside}</Ntry>\n"
    )


def camt_balance(code, amount, side="CRDT"):
    return (
        f'<Bal><Tp><CdOrPrtry><Cd>{code}</Cd></CdOrPrtry></Tp><Amt Ccy="EUR">{amount}</Amt>'
        f"<CdtDbtInd>{side}</CdtDbtInd><Dt><Dt>2027-03-31</Dt></Dt></Bal>\n"
    )


def camt_document(body, message="BkToCstmrStmt", element="Stmt"):
    return (
        '<?xml version="1.0" encoding="UTF-8"?>\n'
        f'<Document xmlns="urn:iso:std:iso:20022:tech:xsd:camt.053.001.02"><{message}><{element}>\n'
        f"<Acct><Id><Othr><Id>1000</Id></Othr></Id></Acct>\n{body}</{element}></{message}></Document>\n"
    )


def write_camt(count):
    entries = (
        camt_entry(
            abs(amount),
            "CRDT" if amount > 0 else "DBIT",
            f"<AcctSvcrRef>{number:012}</AcctSvcrRef><NtryDtls><TxDtls><RltdPties><Dbtr><Nm>Member {number}"
            f"</Nm></Dbtr></RltdPties><RmtInf><Ustrd>For {REFERENCE}</Ustrd></RmtInf></TxDtls></NtryDtls>",
            day=f"<Dt>{day}</Dt>",
        )
        for number, day, amount, _ in make_movements(count)
    )
    balances = camt_balance("OPBD", OPENING) + camt_balance("CLBD", compute_closing(count))
    return camt_document(balances + "".join(entries)).encode()


def write_mt940(count):
    entries = "".join(
        f":61:{day:%y%m%d%m%d}{'C' if amount > 0 else 'D'}{abs(amount)}NTRFNONREF//{number}\n"
        f":86:166?00GUTSCHRIFT?20Savings {REFERENCE}?32MEMBER {number}\n"
        for number, day, amount, _ in make_movements(count)
    )
    text = f":20:1\n:25:1000\n:60F:C270312EUR{OPENING}\n{entries}:62F:C280131EUR{compute_closing(count)}\n-\n"
    return text.replace(".", ",").encode()


def ofx_document(body, closing="10.00"):
    return (
        "OFXHEADER:100\n\n<OFX><STMTRS><CURDEF>EUR<BANKACCTFROM><ACCTID>1000</BANKACCTFROM>\n"
        f"<BANKTRANLIST>\n{body}</BANKTRANLIST><LEDGERBAL><BALAMT>{closing}<DTASOF>20270331</LEDGERBAL>\n"
        "<AVAILBAL><BALAMT>1.00<DTASOF>20270401</AVAILBAL></STMTRS></OFX>\n"
    )


def write_ofx(count):
    entries = "".join(
        f"<STMTTRN><TRNTYPE>OTHER<DTPOSTED>{day:%Y%m%d}<TRNAMT>{amount}<FITID>{number}"
        f"<NAME>Member {number}<MEMO>Savings {REFERENCE}</STMTTRN>\n"
        for number, day, amount, _ in make_movements(count)
    )
    return ofx_document(entries, compute_closing(count)).encode()


def write_csv(count):
    rows = "".join(
        f'{day:%d/%m/%Y},Member {number} {REFERENCE},{amount},"{balance:,}"\n'
        for number, day, amount, balance in make_movements(count)
    )
    return f"Date,Description,Amount,Balance\n{rows}".encode()


def write_workbook(**sheets):
    """Return an xlsx file with the rows of each named sheet."""
    import openpyxl

    book, file = openpyxl.Workbook(write_only=True), io.BytesIO()
    for name, rows in sheets.items():
        sheet = book.create_sheet(name)
        for row in rows:
            sheet.append(row)
    book.save(file)
    return file.getvalue()


def write_xlsx(count):
    rows = [(day, f"Member {number} {REFERENCE}", *money) for number, day, *money in make_movements(count)]
    return write_workbook(Sheet=[("Date", "Description", "Amount", "Balance"), *rows])


def write_mpesa(count):
    rows = [
        f"X{number:09},{day:%d-%m-%Y} 10:00:00,Pay Bill from MEMBER {number},Completed,"
        f"{f'{amount},' if amount > 0 else f',{amount}'},{balance},Pay Bill Online,"
        f"2547*****032 - MEMBER {number},,{REFERENCE}\n"
        for number, day, amount, balance in make_movements(count)
    ]
    head = (
        "Receipt No.,Completion Time,Details,Transaction Status,Paid In,Withdrawn,Balance,Reason Type,"
        "Other Party Info,Linked Transaction ID,A/C No.\n"
    )
    return (head + "".join(reversed(rows))).encode()


WRITERS = {
    "camt.053": write_camt,
    "mt940": write_mt940,
    "ofx": write_ofx,
    "csv": write_csv,
    "xlsx": write_xlsx,
    "mpesa": write_mpesa,
}
