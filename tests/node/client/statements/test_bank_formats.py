"""The peculiarities of camt, MT940 and OFX files."""

import re
from datetime import date

import pytest

from tests.node.client.statements.written import (
    REFERENCE,
    camt_balance,
    camt_document,
    camt_entry,
    find_problem,
    list_entries,
    ofx_document,
    read,
    read_one,
    write_camt,
)


def details(*insides):
    return "<NtryDtls>" + "".join(f"<TxDtls>{inside}</TxDtls>" for inside in insides) + "</NtryDtls>"


@pytest.mark.parametrize(
    ("message", "element", "name"),
    [("BkToCstmrAcctRpt", "Rpt", "camt.052"), ("BkToCstmrDbtCdtNtfctn", "Ntfctn", "camt.054")],
)
def test_camt_reports_and_notifications_need_no_balances(message, element, name):
    found = read(camt_document(camt_entry("5"), message, element))
    assert (found.format, found.problems, found.statements[0].balanced) == (name, (), None)


def test_camt_takes_any_namespace_prefix():
    text = write_camt(3).decode()
    prefixed = re.sub(r"<(/?)(?=[A-Z])", r"<\1ns2:", text).replace("xmlns=", "xmlns:ns2=")
    assert read_one(prefixed) == read_one(text)


def test_camt_counts_only_booked_entries_on_the_day_as_written():
    late = camt_entry("7", "DBIT", "<RvslInd>true</RvslInd>", day="<DtTm>2027-03-13T23:30:00-08:00</DtTm>")
    pending = camt_entry("9", status="<Sts><Cd>PDNG</Cd></Sts>")
    balances = camt_balance("PRCD", "2") + camt_balance("CLAV", "4") + camt_balance("CLBD", "5", "DBIT")
    statement = read_one(camt_document(balances + late + pending))
    assert [(one.day, one.amount, one.reversal) for one in statement.entries] == [
        (date(2027, 3, 13), -7, True)
    ]
    assert (statement.opening, statement.closing, statement.skipped, statement.balanced) == (2, -5, 1, True)
    assert (statement.account, statement.closing_day) == ("1000", date(2027, 3, 31))


def test_camt_details_are_parts_only_if_they_add_up():
    batch = details(
        '<Amt Ccy="EUR">3</Amt><Refs><EndToEndId>RF60P0000002</EndToEndId></Refs>',
        '<AmtDtls><TxAmt><Amt Ccy="EUR">4</Amt></TxAmt></AmtDtls>',
    )
    whole, other = read_one(
        camt_document(camt_entry("7", "DBIT", batch) + camt_entry("8", "DBIT", batch))
    ).entries
    assert [(part.amount, part.references) for part in whole.parts] == [(-3, ("RF60P0000002",)), (-4, ())]
    assert (other.parts, other.references) == ((), ())


def test_a_camt_entry_whose_details_do_not_add_up_has_only_their_common_references():
    def paid(amount, text):
        return f'<Amt Ccy="EUR">{amount}</Amt><RmtInf><Ustrd>{text}</Ustrd></RmtInf>'

    mixed = camt_entry(
        "2095", inside=details(paid("100.00", REFERENCE), paid("2000.00", "Savings of member 2"))
    )
    shared = camt_entry("195", inside=details(paid("100.00", REFERENCE), paid("100.00", REFERENCE)))
    first, second = read_one(camt_document(mixed + shared)).entries
    assert (first.references, first.parts, second.references) == ((), (), (REFERENCE,))
    assert first.text == f"100.00 {REFERENCE}; 2000.00 Savings of member 2"


def test_an_mt940_item_that_is_returned_unpaid_is_a_reversal():
    entries = ":61:2703130313D5,NRTINONREF\n:61:2703130313D4,NCHKNONREF\n"
    text = f":20:1\n:25:1\n:60F:C270312EUR9,\n{entries}:62F:C270313EUR0,\n"
    assert [one.reversal for one in read_one(text).entries] == [True, False]


def test_camt_gives_the_payer_and_the_text():
    payer = "<RltdPties><Dbtr><Nm>Ann</Nm></Dbtr><DbtrAcct><Id><IBAN>DE12</IBAN></Id></DbtrAcct></RltdPties>"
    inside = details(f"{payer}<RmtInf><Ustrd>March</Ustrd></RmtInf>") + "<AddtlNtryInf>SEPA</AddtlNtryInf>"
    (entry,) = read_one(
        camt_document(camt_entry("7", inside=f"<AcctSvcrRef>B7</AcctSvcrRef>{inside}"))
    ).entries
    assert (entry.party, entry.party_account, entry.text, entry.bank_ref) == (
        "Ann",
        "DE12",
        "March SEPA",
        "B7",
    )


def test_a_camt_return_is_a_reversal_whose_party_is_the_original_creditor():
    parties = "<RltdPties><Dbtr><Nm>Our co-op</Nm></Dbtr><Cdtr><Pty><Nm>Ann</Nm></Pty></Cdtr></RltdPties>"
    returned = camt_entry("7", inside=details(parties + "<RtrInf><Rsn><Cd>AC04</Cd></Rsn></RtrInf>"))
    (entry,) = read_one(camt_document(returned)).entries
    assert (entry.amount, entry.reversal, entry.party) == (7, True, "Ann")


@pytest.mark.parametrize(
    ("body", "problem"),
    [
        (camt_entry("1,50"), "damaged: line 4: Ntry/Amt cannot be read: '1,50'"),
        (camt_entry("-5"), "damaged: line 4: Ntry/Amt cannot be read"),
        (camt_entry("5", "CRED"), "damaged: line 4: Ntry/CdtDbtInd cannot be read"),
        (camt_entry("5", status=""), "damaged: line 4: Ntry/Sts is missing"),
        (camt_entry("5", day="<Dt>2027-02-30</Dt>"), "damaged: line 4: Ntry/BookgDt cannot be read"),
        (f"<Other>{camt_entry('5')}</Ntry>", "damaged: line 5: The XML is not well formed"),
        (camt_entry("5").replace("EUR", "USD"), "currency: statement 1: The statement is in USD, not in EUR"),
        (
            camt_entry("5") + camt_entry("5").replace("EUR", "USD"),
            "currency: statement 1: The statement mixes",
        ),
        (
            camt_balance("OPBD", "1") + camt_balance("CLBD", "2"),
            "unbalanced: statement 1: The balance is 2.00",
        ),
    ],
    ids=range(9),
)
def test_camt_problems(body, problem):
    assert find_problem(camt_document(body)).startswith(problem)


def test_a_doctype_is_refused():
    doctype = '<!DOCTYPE Document [<!ENTITY a "5">]>'
    assert "DOCTYPE" in find_problem(camt_document(camt_entry("&a;")).replace("\n", doctype, 1))
    assert "DOCTYPE" in find_problem(doctype + ofx_document(""))


def mt940(entries, closing):
    return f":20:1\n:25:1000\n:28C:1/1\n:60F:D261230EUR10,\n{entries}\n:62F:{closing}\n-\n"


def test_mt940_reversals_have_the_opposite_sign():
    statement = read_one(mt940(":61:270104RCR3,NTRFNONREF\n:61:270105RD20,5NTRFNONREF", "C270105EUR7,5"))
    assert [(float(entry.amount), entry.reversal) for entry in statement.entries] == [
        (-3, True),
        (20.5, True),
    ]


@pytest.mark.parametrize(
    ("dates", "day"),
    [
        ("2612310102", "2027-01-02"),
        ("2701021231", "2026-12-31"),
        ("2712310229", "2028-02-29"),
        ("270104", "2027-01-04"),
        ("270104    ", "2027-01-04"),
        ("2702300301", "2027-03-01"),
    ],
)
def test_the_mt940_day_is_the_entry_date_nearest_to_the_value_date(dates, day):
    assert list_entries(mt940(f":61:{dates}C10,NTRFNONREF", "C280301EUR0,")) == [f"{day} 10.00"]


@pytest.mark.parametrize(
    ("entry", "closing"),
    [
        ("C50,25 NTRFNONREF", "40,25"),
        ("C50.25NTRFNONREF", "40.25"),
        ("CR0000000000000050,25NTRF", "0000000000000040,25"),
    ],
)
def test_mt940_amounts_may_have_a_point_many_zeros_or_a_space_behind_them(entry, closing):
    assert list_entries(mt940(f":61:270104{entry}", f"C270104EUR{closing}")) == ["2027-01-04 50.25"]


def test_each_format_gives_the_period_and_the_number_that_it_states():
    one = read_one(mt940(":61:270104C10,NTRF", "C270104EUR0,").replace(":28C:1/1", ":28C:00016/002"))
    assert (one.number, one.page, one.opening_day) == (16, 2, date(2026, 12, 30))
    period = "<FrToDt><FrDtTm>2027-03-01T00:00:00</FrDtTm><ToDtTm>2027-03-31T23:59:59</ToDtTm></FrToDt>"
    text = camt_document(f"<ElctrncSeqNb>7</ElctrncSeqNb>{period}").replace(
        "<Stmt>", "<GrpHdr><MsgPgntn><PgNb>3</PgNb></MsgPgntn></GrpHdr><Stmt>"
    )
    one = read_one(text)
    assert (one.number, one.page, one.first_day, one.last_day) == (7, 3, date(2027, 3, 1), date(2027, 3, 31))
    assert read_one(text.replace("T00:00", "T18:00")).first_day is None
    one = read_one(ofx_document("<DTSTART>20270301<DTEND>20270330"))
    assert (one.first_day, one.last_day, one.closing) == (date(2027, 3, 1), date(2027, 3, 30), None)


def test_mt940_entries_without_a_transaction_type_stay_apart():
    assert len(list_entries(mt940(":61:270104C4,\n:61:270104C6,", "C270104EUR0,"))) == 2


def test_mt940_envelopes_and_control_characters_are_left_out():
    message = mt940(
        ":61:270104C10,NOVBNL00BANK0123456789\nAnn\n:86:/CNTP/NL00BANK01/BIC/Ann//", "C270104EUR0,"
    )
    found = read(f"\x01{{1:F01BANK}}{{2:O940BANK}}{{4:\n{message[:-1]}}}{{5:}}\x03\n" * 2)
    assert found.problems == ()
    parties = [(entry.party, entry.party_account) for one in found.statements for entry in one.entries]
    assert parties == [("Ann", "NL00BANK01")] * 2


def test_mt940_subfields_are_joined_across_lines():
    note = ":86:166?00CREDIT?20for rf72 m00?\n210 0014?31DE12?32MEMB\nER ONE\n:12:30 o'clock"
    (entry,) = read_one(mt940(f":61:270104C10,NTRFNONREF//B7\n{note}", "C270104EUR0,")).entries
    assert (entry.references, entry.bank_ref, entry.party_account) == (("RF72M0000014",), "B7", "DE12")
    assert entry.text == "CREDIT for rf72 m000 0014" and entry.party.startswith("MEMBER ONE")


@pytest.mark.parametrize(
    "entry",
    [":61:270104C1.200NTRF", ":61:270104C1,0,0NTRF", ":61:271304C10,NTRF", ":61:2701040230C10,NTRF", ":61:"],
)
def test_an_unreadable_mt940_entry_is_named_and_not_logged(entry, caplog):
    assert find_problem(mt940(entry, "C270104EUR0,")).startswith("damaged: line 5: :61: ")
    assert caplog.records == []


def test_mt940_needs_its_entries_between_two_balances():
    whole = mt940(":61:270104C10,NTRF", "C270104EUR0,")
    assert "cut off" in find_problem(whole + whole.partition(":62F:")[0])
    assert find_problem(whole + ":61:270105C1,NTRF\n").startswith("damaged: line 8")
    assert "MT942" in find_problem(":20:1\n:25:1000\n:28C:1\n:34F:EUR0,\n:61:270104C10,NTRF\n")


def test_ofx_as_xml_with_entities_and_pending_entries():
    body = (
        "<STMTTRN><DTPOSTED>20270313233000.000[-8:PST]</DTPOSTED><TRNAMT>-1,50</TRNAMT><FITID/>"
        "<NAME>A &amp; B</NAME><!-- <TRNAMT>9 --><MEMO><![CDATA[<b> &amp; RF72M0000014]]></MEMO>"
        "<ORIGCURRENCY><CURSYM>USD</CURSYM></ORIGCURRENCY></STMTTRN>"
        "<STMTTRNP><DTTRAN>20270314</DTTRAN><TRNAMT>3</TRNAMT></STMTTRNP>"
    )
    statement = read_one(ofx_document(body))
    (entry,) = statement.entries
    assert (entry.day, float(entry.amount), entry.bank_ref) == (date(2027, 3, 13), -1.5, None)
    assert (entry.party, entry.text) == ("A & B", "<b> &amp; RF72M0000014")
    assert (statement.opening, statement.closing, statement.balanced, statement.skipped) == (
        None,
        10,
        None,
        1,
    )


@pytest.mark.parametrize(
    ("body", "problem"),
    [
        ("<STMTTRN><DTPOSTED>20270313<TRNAMT>1,500</STMTTRN>", "damaged: line 5: <TRNAMT> cannot be read"),
        ("<STMTTRN><DTPOSTED>20270313</STMTTRN>", "damaged: line 5: <TRNAMT> is missing"),
        ("<STMTTRN><DTPOSTED>2027031<TRNAMT>1</STMTTRN>", "damaged: line 5: <DTPOSTED> cannot be read"),
        ("<STMTTRM><DTPOSTED>20270313<TRNAMT>1</STMTTRN>", "damaged: line 5: <STMTTRN> is missing"),
        ("<STMTTRN><TRNAMT>1<STMTTRN><DTPOSTED>20270313<TRNAMT>1</STMTTRN>", "damaged: line 5: </STMTTRN>"),
        (
            "<STMTTRN><DTPOSTED>20270313<TRNAMT>1<CORRECTFITID>4</STMTTRN>",
            "format: line 5: This entry corrects",
        ),
        ("<STMTTRN><DTPOSTED>20270313<TRNAMT>1<CURRENCY><CURSYM>USD</CURRENCY></STMTTRN>", "currency"),
    ],
    ids=range(7),
)
def test_ofx_problems(body, problem):
    assert find_problem(ofx_document(body)).startswith(problem)
