"""RPC methods for the frame of the back office: who is signed in, who people are, and lists as workbooks."""

import asyncio
import base64
from typing import Annotated, Any, Final

import msgspec

from node.backoffice.list_export import ColumnKind, list_members, read_list
from node.client.json_values import parse_network_address
from node.common.i18n.message import Translator, _
from node.common.journal.model import ExportContext
from node.gateway.directory_access import has_directory
from node.gateway.dispatch import Method
from node.gateway.method_access import ANY_OFFICE, Access, Log
from node.gateway.methods.param_types import AddressParam, Params
from node.gateway.permissions.common import OWN_ADDRESS
from node.gateway.permissions.office_reads import check_key, log_reading
from node.gateway.permissions.offices import list_offices
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.contracts.controls.key_queries import list_officer_keys
from protocol.contracts.controls.roles import ELECTED
from protocol.contracts.members.records import find_by_account
from protocol.contracts.restrictions import is_stopped

EXPORT_COLUMNS_MAX: Final = 40

_Label = Annotated[str, msgspec.Meta(max_length=200)]


class SessionParams(Params):
    """The account that has signed in."""

    address: AddressParam


class StaffSession(Form):
    """An account and its offices, with `board` for a founder and `engaged` for a running engagement.

    `hasSpare` is nil if its keys need no confirmation. `unconfirmed` lists the officers with unconfirmed
    keys: the account itself, or for a director or supervisor on duty all of them.
    """

    address: str
    member: int | None
    offices: list[str]
    has_directory: bool
    has_spare: bool | None
    unconfirmed: list[str]


class ExportColumn(Params):
    """A column of a list."""

    heading: _Label
    kind: ColumnKind = "text"


class ListExportParams(Params):
    """A list as a screen shows it."""

    title: _Label
    columns: Annotated[list[ExportColumn], msgspec.Meta(min_length=1, max_length=EXPORT_COLUMNS_MAX)]
    rows: str


class Workbook(Form):
    """An xlsx file in base64."""

    content: str


async def get_session(call: Call, params: SessionParams) -> StaffSession:
    """Say which offices an account holds now."""
    check_key(call)
    await call.service.directory.refresh()
    account = parse_network_address(params.address, call.facts.hrp)
    with call.view() as view:
        offices = list_offices(call, view, account)
        keys = list_officer_keys(view)
        oversees = not set(ELECTED).isdisjoint(offices) and not is_stopped(view, account)
        return StaffSession(
            call.name(account),
            find_by_account(view, account),
            offices,
            has_directory(call),
            next((one.has_spare for one in keys if one.officer == account), None),
            [
                call.name(one.officer)
                for one in keys
                if not one.is_confirmed and (oversees or one.officer == account)
            ],
        )


async def export_list(call: Call, params: ListExportParams) -> Workbook:
    """Make a workbook of a list, and log whose rows it has."""
    columns = [(column.heading, column.kind) for column in params.columns]
    table = await asyncio.to_thread(read_list, params.title, columns, params.rows)
    await log_reading(call, "staff_exportList", list_members(columns, table))
    genesis, tr = call.facts.genesis, Translator(call.language)
    place = ExportContext(
        genesis.name, call.facts.hrp, genesis.utc_offset_seconds, {}, call.height, call.now(), tr=tr
    )

    def write() -> str:
        from node.client.exports.xlsx import write_table  # openpyxl is slow to load

        return base64.b64encode(write_table(table, place, [(tr(_("Title")), params.title)])).decode()

    return Workbook(await asyncio.to_thread(write))


METHODS: tuple[Method[Any], ...] = (
    Method(
        "staff_getSession",
        SessionParams,
        StaffSession,
        "The offices of the account that has signed in to the back office.",
        get_session,
        ("staff.needs_passkey",),
        access=OWN_ADDRESS,
    ),
    Method(
        "staff_exportList",
        ListExportParams,
        Workbook,
        "A list of the back office as an xlsx workbook.",
        export_list,
        ("reader.no_log",),
        access=Access(offices=(ANY_OFFICE,), log=Log.NEVER),
        param_texts={
            "title": "title of the list",
            "columns": "heading and kind of each column: text, number, decimal, day or member",
            "rows": "a line for each row, with a tab between its cells; days are ISO dates",
        },
    ),
)
