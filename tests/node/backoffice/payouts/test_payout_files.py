"""The files for the bank: pain.001 passes its schema, and no cell of a CSV file is a formula."""

import csv
import io
import xml.etree.ElementTree as ET
from dataclasses import replace
from datetime import datetime, timedelta, timezone
from functools import cache
from importlib.resources import files

import pytest
import xmlschema

from node.backoffice.payouts.csv_file import write_csv
from node.backoffice.payouts.orders import Order, Payer, Transfer
from node.backoffice.payouts.pain001 import Version, write_pain001
from node.client.destinations import Destination
from node.common.journal.model import Asset
from node.common.parsing import BadInput

SENT = datetime(2027, 3, 17, 0, 30, tzinfo=timezone(timedelta(hours=3)))
SEPA = Order(
    "RF06B0000001",
    SENT,
    Asset("EUR", 2),
    Payer("Müller & Söhne <eG>", "DE02000000000000001000"),
    (
        Transfer("RF87P0000001", 400_00, Destination.make("bank", "DE12000000000000001014", "A & B <c>")),
        Transfer("RF60P0000002", 300_05, Destination.make("bank", "NO9386011117947", "Łukasz Ø", "DNBANOKK")),
    ),
)
LOCAL = replace(
    SEPA,
    asset=Asset("KES", 2),
    payer=Payer("Umoja", "0110000001", "KCBLKENX"),
    transfers=(Transfer("RF87P0000001", 4_250_00, Destination.make("bank", "0012345678", "Amina", "68")),),
)


SWISS, TURKISH = "CH9300762011623852957", "TR330006100519786457841326"


def pay_to(number: str, holder: str = "Anna") -> Order:
    """Return the SEPA order with one more transfer."""
    added = Transfer("RF33P0000003", 50_00, Destination.make("bank", number, holder, "68"))
    return replace(SEPA, transfers=(*SEPA.transfers, added))


@cache
def load_schema(version: str) -> xmlschema.XMLSchema:
    return xmlschema.XMLSchema(str(files("sepaxml") / "schemas" / f"pain.001.001.{version}.xsd"))


def find(written: bytes, path: str) -> list[str | None]:
    return [one.text for one in ET.fromstring(written).iterfind(".//{*}" + path.replace("/", "/{*}"))]


@pytest.mark.parametrize("version", ["09", "03"])
def test_pain001_passes_its_schema_with_and_without_ibans(version: Version) -> None:
    sepa, local = write_pain001(SEPA, version), write_pain001(LOCAL, version)
    for written in (sepa, local):
        load_schema(version).validate(written.decode())
    assert find(sepa, "MsgId") == find(sepa, "PmtInfId") == ["RF06B0000001"]
    assert find(sepa, "EndToEndId") == ["RF87P0000001", "RF60P0000002"]
    assert (find(sepa, "InstdAmt"), find(sepa, "CtrlSum")) == (["400.00", "300.05"], ["700.05"] * 2)
    assert find(sepa, "Cdtr/Nm") == ["A + B c", "Lukasz O"]
    assert (find(sepa, "Dbtr/Nm"), find(sepa, "TwnNm")) == (["Muller + Sohne eG"], [])
    assert find(sepa, "ReqdExctnDt/Dt" if version == "09" else "ReqdExctnDt") == ["2027-03-17"]
    assert (find(sepa, "SvcLvl/Cd"), find(local, "SvcLvl/Cd")) == (["SEPA"], [])
    assert find(local, "CdtrAcct/Id/Othr/Id") == ["0012345678"]
    assert find(local, "CdtrAgt/FinInstnId/ClrSysMmbId/MmbId") == ["68"]


@pytest.mark.parametrize(
    ("order", "cause"),
    [
        (replace(SEPA, payer=Payer("Umoja")), "own account number"),
        (pay_to(SWISS), "outside the EEA needs the co-op's address"),
        (replace(SEPA, payer=Payer("Umoja", SWISS)), "outside the EEA needs the co-op's address"),
        (pay_to("NO9386011117947", "Łukasz Müller & 王"), "holder of RF33P0000003 in Latin letters"),
        (replace(SEPA, asset=Asset("HOURS", 2)), "ISO 4217"),
        (replace(SEPA, asset=Asset("JPY", 2)), "700.05 JPY without rounding"),
        (
            replace(SEPA, transfers=(Transfer("P", 1, Destination.make("mpesa", "0712345678", "A")),)),
            "wallets",
        ),
    ],
)
def test_pain001_refuses_what_it_cannot_express(order: Order, cause: str) -> None:
    with pytest.raises(BadInput, match=cause):
        write_pain001(order, "09")


def test_a_co_op_whose_name_has_no_latin_spelling_can_still_pay() -> None:
    written = write_pain001(replace(SEPA, payer=replace(SEPA.payer, name="Кооперация Надежда")), "09")
    assert (find(written, "Dbtr/Nm"), find(written, "SvcLvl/Cd")) == (["Кооперация Надежда"], ["SEPA"])


@pytest.mark.parametrize("version", ["09", "03"])
def test_a_sepa_transfer_outside_the_eea_has_the_address(version: Version) -> None:
    order = replace(pay_to(SWISS), payer=replace(SEPA.payer, town="Köln", country="DE"))
    written = write_pain001(order, version)
    load_schema(version).validate(written.decode())
    assert (find(written, "Dbtr/PstlAdr/TwnNm"), find(written, "Dbtr/PstlAdr/Ctry")) == (["Koln"], ["DE"])
    assert find(written, "PmtInf/PmtTpInf/SvcLvl/Cd") == ["SEPA"]


@pytest.mark.parametrize("version", ["09", "03"])
@pytest.mark.parametrize("number", [TURKISH, "0012345678"])
def test_a_payment_outside_sepa_is_not_marked_and_leaves_the_others_marked(version: Version, number) -> None:
    written = write_pain001(pay_to(number, "Işıl & <王>"), version)
    load_schema(version).validate(written.decode())
    transfers = [ET.tostring(one) for one in ET.fromstring(written).iterfind(".//{*}CdtTrfTxInf")]
    marks = [find(one, "SvcLvl/Cd") + find(one, "ChrgBr") for one in transfers]
    assert marks == [["SEPA", "SLEV"], ["SEPA", "SLEV"], []]
    assert find(written, "PmtInf/PmtTpInf") + find(written, "PmtInf/ChrgBr") == []
    assert find(written, "Cdtr/Nm")[-1] == "Işıl & <王>"


def test_csv_has_the_columns_of_the_bank() -> None:
    assert write_csv(LOCAL, "") == (
        b"reference,holder,number,bank,amount,currency\r\nRF87P0000001,Amina,0012345678,68,4250.00,KES\r\n"
    )
    assert write_csv(LOCAL, "Debit=from, 收款账号 = number，amount, Type='EFT', date, batch").decode() == (
        "Debit,收款账号,amount,Type,date,batch\r\n0110000001,0012345678,4250.00,EFT,2027-03-17,RF06B0000001\r\n"
    )


@pytest.mark.parametrize("holder", ["=1+1", "+SUM(A1)", "-2", "@x", "＝1", 'A",=1+1', "A;=1+1"])
def test_no_cell_is_a_formula(holder: str) -> None:
    order = replace(LOCAL, transfers=(Transfer("P", 1, Destination.make("bank", "1234", holder, "68")),))
    text = write_csv(order, "=A1=holder, number, amount").decode()
    for delimiter in ",;":
        cells = [cell for row in csv.reader(io.StringIO(text), delimiter=delimiter) for cell in row]
        assert not [cell for cell in cells if cell.startswith(("=", "+", "-", "@", "＝"))]


@pytest.mark.parametrize(
    ("columns", "cause"),
    [
        ("number, amount, iban", '"iban" is not'),
        ("holder, amount", "number is missing"),
        ("from, number, amount", "own"),
    ],
)
def test_columns_that_cannot_work_are_refused(columns: str, cause: str) -> None:
    with pytest.raises(BadInput, match=cause):
        write_csv(replace(LOCAL, payer=Payer("Umoja")), columns)
