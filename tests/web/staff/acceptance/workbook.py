"""The sample workbook of a SACCO, extended with phone numbers, ID numbers, the officers and more members."""

import itertools
from datetime import datetime
from pathlib import Path

from openpyxl import load_workbook

from tests.node.backoffice.importer.imported_coop import SACCO, SAMPLES

SAMPLE_MEMBERS = 36
SHARES, SHARE_PRICE = 5, 500
JOINED = datetime(2022, 3, 14)
LEAVER = "Dalila Wekundani"
"""She has resigned and has been paid out. Nobody else has her surname."""
GIVEN_NAMES = ("Asha", "Bora", "Daudi", "Elimu", "Hawa", "Imara", "Jua", "Kito", "Mosi", "Neo", "Oni", "Sefu")
BANK, DEPOSITS, CAPITAL, FEES = "1001", "2000", "3000", "4010"
FEES_PAID = 900_000
"""By the added members. Without them the year would end with a loss."""


def make_phone(number):
    """Return a member's phone number; that of member 6 is 0700 000010."""
    return f"0700 {number + 4:06}"


def write_workbook(folder: Path, members: int, officers: list[str]) -> list[str]:
    """Write the workbook, and return the members' names in the order of their numbers."""
    (sample,) = (SAMPLES / SACCO).iterdir()
    book = load_workbook(sample, data_only=True)
    register, deposits = book["Members"], book["Deposits"]
    names = [name.strip() for number, name, *_ in register.values if str(number).startswith("M-")]
    surnames = sorted({name.split()[1] for name in names})
    others = (" ".join(parts) for parts in itertools.product(GIVEN_NAMES, GIVEN_NAMES, surnames))
    names += [name for name in (*officers, LEAVER) if name not in names]
    names += itertools.islice(others, members - len(names))
    assert len(names) == members

    added = [(f"M-{number:04}", name) for number, name in enumerate(names, 1)][SAMPLE_MEMBERS:]
    shares = {number: 0 if name == LEAVER else SHARES for number, name in added}
    saved = {number: 1_000 + 50 * (at % 200) for at, (number, name) in enumerate(added) if name != LEAVER}
    rows = [
        (
            number,
            name,
            JOINED,
            shares[number],
            shares[number] * SHARE_PRICE,
            "Active" if shares[number] else "Exiting",
        )
        for number, name in added
    ]
    _add_rows(register, rows, summed=(3, 4))
    rows = [(number, name, saved[number], "-", saved[number]) for number, name in added if number in saved]
    _add_rows(deposits, rows, summed=(2,))
    _add_particulars(register)
    _post(
        book["TB"],
        {CAPITAL: sum(shares.values()) * SHARE_PRICE, DEPOSITS: sum(saved.values()), FEES: FEES_PAID},
    )
    folder.mkdir()
    book.save(folder / sample.name)
    return names


def _add_rows(sheet, rows, summed):
    """Add rows above the total, which is the last row, and add some of their columns to it."""
    total = [cell.value for cell in sheet[sheet.max_row]]
    sheet.delete_rows(sheet.max_row)
    for column in summed:
        total[column] += sum(row[column] for row in rows)
    for row in (*rows, total):
        sheet.append(row)


def _add_particulars(register):
    for row in register.iter_rows(min_row=4, max_col=9):
        first, phone, id_number = row[0].value or "", row[7], row[8]
        if first == "Member No.":
            phone.value, id_number.value = "Phone", "ID number"
        elif first.startswith("M-"):
            number = int(first[2:])
            phone.value, id_number.value = make_phone(number), str(20_000_004 + number)


def _post(trial_balance, credits):
    """Credit some accounts against the bank account."""
    rows = {row[0].value: row for row in trial_balance.iter_rows(min_row=5)}
    total = rows[None]
    for account, amount in credits.items():
        for cell in (rows[account][3], total[3], rows[BANK][2], total[2]):
            cell.value = round(cell.value + amount, 2)
