"""Answer a call by the caller's office: check the office and the key, count member views, and log."""

from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import replace
from typing import Any, Final

from node.backoffice.audit.access_log import BY_OFFICE, TOKEN_HOLDER
from node.backoffice.directory.reading import find_member_number
from node.client.json_values import from_hex, parse_network_address
from node.common.rpc_errors import RpcFailure
from node.gateway.access import Trust
from node.gateway.dispatch import Method
from node.gateway.method_access import ANY_OFFICE, Access, Log
from node.gateway.permissions.engagements import append_reading
from node.gateway.permissions.offices import list_offices
from node.gateway.redaction import Parties
from node.gateway.service import Call
from protocol import p256
from protocol.contracts.ledger.accounts import ACCOUNT_BYTES
from protocol.contracts.lending.records import LOAN
from protocol.contracts.members.records import MEMBER
from protocol.contracts.restrictions import is_stopped
from protocol.contracts.savings.records import ACCOUNT
from protocol.errors import Rejected
from protocol.types import Address

ERRORS: Final = ("reader.no_log", "staff.needs_passkey", "staff.too_many_views")
_ADDRESS_PARAMS: Final = ("address", "account", "owner", "holder", "payee")
_NUMBER_PARAMS: Final = {"member": MEMBER, "loan": LOAN, "account": ACCOUNT}


def is_open_to(call: Call, account: Address, access: Access) -> bool:
    """Return whether an account's offices open a method. A stopped officer opens none."""
    if not access.offices:
        return False
    with call.view() as view:
        if is_stopped(view, account):
            return False
        return any(
            office in access.offices or ANY_OFFICE in access.offices
            for office in list_offices(call, view, account)
        )


def is_on_duty(call: Call, account: Address) -> bool:
    """Return whether the caller holds an office, is not stopped, and has signed in with a key fit for it."""
    return _is_key_allowed(call) and is_open_to(call, account, Access(offices=(ANY_OFFICE,)))


async def read_by_office(call: Call, officer: Address, method: Method[Call], params: Any) -> Any:
    """Answer a call that `is_open_to` allows, once it is in the log.

    Raises:
        RpcFailure: `ERRORS`, and those of the method.
    """
    access, call = method.access, replace(call, caller=replace(call.caller, is_by_office=True))
    if access.is_sensitive:
        check_key(call)
    if access.log in (Log.NEVER, Log.NAMES):
        return await method.run(call, params)
    if access.list_shown:
        result = await method.run(call, params)
        if shown := set(filter(None, access.list_shown(result))):
            await log_reading(call, method.name, shown, is_repeated=access.log is Log.VIEW)
        return result
    members = _list_members(call, params)
    call.service.officer_views.count(officer, members, call.now())
    await log_reading(call, method.name, members, is_repeated=access.log is Log.VIEW)
    return await method.run(call, params)


def check_key(call: Call) -> None:
    """Refuse an officer who has signed in with a browser key, unless the operator allows that.

    Raises:
        RpcFailure: staff.needs_passkey.
    """
    if not _is_key_allowed(call):
        raise RpcFailure("staff.needs_passkey")


def _is_key_allowed(call: Call) -> bool:
    proof = call.caller.proof
    is_browser_key = proof is not None and p256.SCHEMES.get(proof.public_key[0]) == p256.SCHEME_DEVICE
    return not is_browser_key or call.service.site.staff_browser_keys


async def log_reading(call: Call, method: str, members: Iterable[int], *, is_repeated: bool = False) -> None:
    """Log that an officer or the token gets rows of some members. A method calls it for those in its answer.

    Args:
        is_repeated: an open screen repeats the call, so it is logged only once in a while.

    Raises:
        RpcFailure: reader.no_log.
    """
    if call.caller.members_shown is not None:
        call.caller.members_shown.update(members)
    if call.caller.proof is None and not _is_token_logged(call):
        return
    officer = TOKEN_HOLDER if call.caller.proof is None else call.caller.proof.address
    views, now, numbers = call.service.officer_views, call.now(), tuple(sorted(set(members)))
    if not (is_repeated and views.is_repeat((officer, method, numbers), now)):
        await append_reading(call, officer, BY_OFFICE, method, numbers)
        views.note_logged((officer, method, numbers), now)


async def log_names(call: Call, officer: Address, method: str, members: Iterable[int]) -> None:
    """Log the names that an officer has been given, in one call or in many, once they exceed a screen.

    Raises:
        RpcFailure: reader.no_log.
    """
    views = call.service.officer_views
    if due := views.count_names(officer, members):
        await log_reading(call, method, due, is_repeated=True)
        views.note_names_logged(officer, due)


async def log_token_call(call: Call, method: Method[Call], params: Any) -> None:
    """Log a call with the token as that of an officer, unless it shows nothing but the ledger.

    Raises:
        RpcFailure: reader.no_log.
    """
    access = method.access
    if not access.offices or access.if_books_public or not _is_token_logged(call):
        return
    if access.log is Log.NAMES:
        accounts = [parse_network_address(one, call.facts.hrp) for one in params.accounts]
        with call.view() as view:
            members = [find_member_number(view, one) for one in accounts]
        await log_reading(call, method.name, filter(None, [*params.members, *members]), is_repeated=True)
    elif access.log is not Log.NEVER:
        await log_reading(call, method.name, _list_members(call, params), is_repeated=access.log is Log.VIEW)


def _is_token_logged(call: Call) -> bool:
    """The token is logged where it opens the directory. On a chain of development, no token is shown."""
    if call.caller.trust is not Trust.TRUSTED or call.facts.genesis.is_dev:
        return False
    with call.view() as view:
        return call.service.directory.find_vault(view) is not None


def _list_members(call: Call, params: Any) -> tuple[int, ...]:
    """List the members whom params name, by an address or by the number of a member, loan or account."""
    with call.view() as view:
        accounts = set(_walk_accounts(call, Parties(call, view), params))
        return tuple(sorted(filter(None, [find_member_number(view, one) for one in accounts])))


def _walk_accounts(call: Call, parties: Parties, params: Any) -> Iterator[Address]:
    for name, kind in _NUMBER_PARAMS.items():
        if type(value := getattr(params, name, None)) is int:
            yield from parties.of_value(kind, value)
    for name in _ADDRESS_PARAMS:
        if isinstance(value := getattr(params, name, None), str):
            with suppress(Rejected, RpcFailure):  # the method itself says what is wrong with it
                if not value.startswith("0x"):
                    yield parse_network_address(value, call.facts.hrp)
                elif len(key := from_hex(value, name)) == ACCOUNT_BYTES:
                    yield from parties.of_account(key)
