"""A founded SACCO in which every office is held, for the tests of the back office and of its methods.

`PEOPLE` gives each person a handle. Members are numbered in its order, so Tumaini Wambiro is member 6. Each
has bought five shares of 500.00 and has the rest of their cash in the current account. Tellers, custodian and
registrar are not members. There are no savings accounts and no loans, and the tills are empty. Its node
holds the member directory, which `enter_people` fills.
"""

from pathlib import Path
from typing import NamedTuple

from node.backoffice.directory.details import Contacts, Details
from tests.node.cli.member.founded_shell import StoredCoop
from tests.node.gateway.filled_directory import adopt_directory, fill_directory
from tests.protocol.founded import TERM, c
from tests.protocol.ledger_world import person

NAME = "Lakeside SACCO"


class Somebody(NamedTuple):
    key_name: str
    """As `Founded` and `Town` know them."""
    name: str
    granted: str = ""
    """The role that the board has given them."""


PEOPLE = {
    "director": Somebody("d0", "Amani Cherupai"),
    "director2": Somebody("d1", "Bakari Oduvari"),
    "director3": Somebody("d2", "Chiku Talusi"),
    "supervisor": Somebody("m0", "Baraka Vikomba"),
    "subira": Somebody("m1", "Subira Mutwendo"),
    "tumaini": Somebody("m2", "Tumaini Wambiro"),
    "rehema": Somebody("m3", "Rehema Cherupai"),
    "faraji": Somebody("m4", "Faraji Nakileba"),
    "faraji2": Somebody("m5", "Faraji Nakileba"),
    "xiuying": Somebody("m6", "王秀英"),
    "treasurer": Somebody("m7", "Wema Zubasha", "treasurer"),
    "treasurer2": Somebody("m8", "Kamaria Pashiru", "treasurer"),
    "treasurer3": Somebody("m9", "Jabari Ndolewa", "treasurer"),
    "committee": Somebody("m10", "Zuri Oduvari", "credit"),
    "committee2": Somebody("m11", "Makena Pashiru", "credit"),
    "committee3": Somebody("m12", "Lulu Ndolewa", "credit"),
    "loan_officer": Somebody("m13", "Yusra Talusi", "loan_officer"),
    "loan_officer2": Somebody("m14", "Hamisi Vikomba", "loan_officer"),
    "manager": Somebody("m15", "Neema Mutwendo", "manager"),
    "teller": Somebody("till", "Gatoni Tolobe"),
    "teller2": Somebody("till2", "Eshe Tolobe"),
    "custodian": Somebody("bank", "Juma Zubasha"),
    "registrar": Somebody("reg", "Salma Kiptavo"),
}
MEMBERS = 19
_STAFF = {
    "cashier": ["till", "till2"],
    "custodian": ["bank"],
    "registrar": ["reg"],
    "desk": ["till", "till2"],
}


def who(handle):
    """Return a person as `Founded` takes them."""
    return person(PEOPLE[handle].key_name)


def found_office(path: Path) -> StoredCoop:
    """Found it. The directors and the supervisor are elected, and the budget line `office` has 50 shares."""
    coop = StoredCoop(path, members=MEMBERS, board=3, offices=_STAFF)
    coop.elect("board", coop.directors)
    coop.elect("supervisors", [who("supervisor")])
    officers = {handle: one.granted for handle, one in PEOPLE.items() if one.granted}
    for handle in officers:
        coop.do(who(handle), c("treasury.contribute", who(handle), 1, 10 * coop.share))
    grants = [
        c("members.grant_role", who(handle), role, TERM if role == "treasurer" else 0)
        for handle, role in officers.items()
    ]
    line = c("treasury.allot", 1, "office", 50 * coop.share, 2026, True, "", False)
    coop.checked(coop.directors[-1], *grants, line)
    adopt_directory(coop)  # Months pass, so that no sum of the founding weeks still counts.
    coop.chain.store.close()
    return coop


def enter_people(town):
    """Give everybody a record. Member 6 has phone 0700 000010, ID 20000010 and old number M-0006."""
    records = {}
    for number, (handle, one) in enumerate(PEOPLE.items(), 1):
        old_number = f"M-{number:04}" if number <= MEMBERS else ""
        born = f"{1970 + number}-03-14"
        details = Details(one.name, "national", f"200000{number + 4:02}", born, old_number=old_number)
        records[who(handle)] = (details, Contacts((f"0700 0000{number + 4:02}",)))
    return fill_directory(town.gateway, town.coop, records)
