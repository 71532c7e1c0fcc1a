"""Found a rehearsal: a chain of development with the answers and products of an earlier founding."""

from pathlib import Path
from typing import Any, Final, NamedTuple

from node.backoffice.founding.answers import Answers
from node.backoffice.founding.genesis import FOUNDING_FILE
from node.backoffice.founding.plan import read_plan
from node.backoffice.founding.problems import Fault, FoundingRefused
from node.backoffice.founding.sections import LISTS
from node.common.errors import disk_errors
from node.common.files import write_whole
from node.common.i18n.message import _
from node.common.toml_file import read_toml_file
from protocol.params import CHAIN_NAME_BYTES_MAX

ADDED_FILE: Final = "added-products.toml"
"""Beside founding.toml: what `coopd import product` has made since."""
SUFFIX: Final = "-rehearsal"
_KEPT: Final = ("members", "currency", "calendar", "shares", "limits", "payments", "security")


class Earlier(NamedTuple):
    """What a rehearsal takes over; `terms` are tables of founding.toml."""

    answers: Answers
    who: str
    terms: dict[str, Any]


def name_rehearsal(chain: str) -> str:
    """Return the name of a chain's rehearsal, so that no wallet takes one for the other."""
    return chain.removesuffix(SUFFIX)[: CHAIN_NAME_BYTES_MAX - len(SUFFIX)] + SUFFIX


def read_earlier(folder: Path) -> Earlier | None:
    """Read the founding folder of an earlier chain, if there is one.

    Raises:
        FoundingRefused: its founding.toml was spoiled since.
    """
    if not (folder / FOUNDING_FILE).exists():
        return None
    file, faults = read_toml_file(folder / FOUNDING_FILE), list[Fault]()
    plan = read_plan(file, faults)
    if faults:
        raise FoundingRefused(faults)
    added = read_toml_file(folder / ADDED_FILE).table if (folder / ADDED_FILE).exists() else {}
    terms: dict[str, Any] = {name: file.table[name] for name in _KEPT if name in file.table}
    terms |= {name: file.table.get(name, []) + added.get(name, []) for name in LISTS}
    terms["loans"] = [{**loan, "approvals": 1} for loan in terms["loans"]]  # One person rehearses.
    money, ahead = plan.coop.currency, plan.begins.utcoffset()
    assert ahead is not None, "the notation asks for one"
    price = terms["shares"]["price"]
    answers = Answers(
        plan.name, plan.kind, money.symbol, money.decimals, plan.calendar.zone, ahead, price, plan.chain
    )
    return Earlier(answers, plan.board.members[0], terms)


def record_product(folder: Path, table: str) -> None:
    """Add the table of a new product to a founding folder, for the next rehearsal."""
    path = folder / ADDED_FILE
    with disk_errors("found.disk", _("save the file")):
        write_whole(path, (path.read_bytes() if path.exists() else b"") + table.encode() + b"\n")
