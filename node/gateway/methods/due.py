"""RPC methods for what is due: the list of one account, and those of many for a notifier."""

from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import replace
from functools import partial
from typing import Annotated, Any, Final

import msgspec

from node.backoffice.controls.worklist import Worklist
from node.backoffice.reminders.account import Owner, get_key_version, list_own, list_owners
from node.backoffice.reminders.estates import list_estates
from node.backoffice.reminders.officers import list_limits, list_shared, select_shared
from node.backoffice.reminders.reminder import ACCOUNTS_MAX, Reminder, SharedReminder, StateAtTime
from node.backoffice.risk.limits import Watch
from node.client.json_values import parse_network_address
from node.common.amounts import format_amount
from node.common.errors import OperationError
from node.common.i18n.message import _
from node.common.i18n.translation import translate
from node.common.ipc.messages import AskPeers, Peers
from node.common.rpc_errors import RpcFailure
from node.gateway.connector_reports import list_pauses
from node.gateway.debit_alerts import list_debits, list_moved
from node.gateway.dispatch import Method
from node.gateway.methods.param_types import AddressParam, HeightParam, Params
from node.gateway.methods.tills import list_uncounted
from node.gateway.next_block import make_block
from node.gateway.pending_items import Findings, list_applicants, list_applications
from node.gateway.permissions.common import OWN_ADDRESS, WHOLE_LEDGER
from node.gateway.schemas import Form
from node.gateway.seizure_notices import list_seizures
from node.gateway.service import Call
from node.gateway.trail_reading import list_declined
from node.wallet.subscription import DebitLimit, LanguageName
from protocol import crypto
from protocol.contracts.assets.records import get_asset
from protocol.contracts.auth import holds_role
from protocol.contracts.directory.records import COUNTER
from protocol.contracts.members.records import BOARD, find_by_account
from protocol.contracts.registry.upgrades import get_versions
from protocol.contracts.restrictions import has_unconfirmed_keys
from protocol.types import Address, Height
from protocol.vm.view import View

_SHARED_SECONDS: Final = 10
"""For so long the shared matters of one height are read once."""


class DueParams(Params):
    """An account, and the version of its keys that the caller knows: a later one is listed as a change."""

    address: AddressParam
    key_version: Annotated[int, msgspec.Meta(ge=0, lt=1 << 32)] | None = None


class Reader(DueParams):
    """An account, the language of its list, and above which amount and since when debits are listed."""

    language: LanguageName = "en"
    debits_above: DebitLimit | None = None
    debits_since: Annotated[int, msgspec.Meta(ge=0, lt=1 << 40)] = 0


class ReadersParams(Params):
    """Accounts."""

    readers: Annotated[list[Reader], msgspec.Meta(max_length=ACCOUNTS_MAX)]


class ChangesParams(Params):
    """The height of the answer before."""

    after: HeightParam = 0


class DueItem(Form):
    """Something that is due by `time`, in seconds; 0: now.

    `kind` and `subject` name it. A notifier tells each `stage` once; an empty one is too early to be told.
    """

    kind: str
    subject: str
    stage: str
    time: int
    is_urgent: bool
    text: str
    command: str
    facts: dict[str, int | str]


class DueList(Form):
    """What is due for an account, and the version of its keys."""

    key_version: int
    items: list[DueItem]


class DueChanges(Form):
    """Whose lists may have something new to tell, at the time `now`.

    `accounts` are of changes to own rows, null where these are kept no longer. `few` has a stamp for each
    account with shared matters; `many` is that of the day and of what concerns all members. Who kept another
    stamp asks for those lists again. `revision` is that of the member directory, or 0 if this node does not
    serve it. `moved` are the owners of the current accounts that have changed. `blockTime` is the time of
    the block at `height`, in seconds.
    """

    height: int
    now: int
    accounts: list[str] | None
    few: dict[str, str]
    many: str
    revision: int
    moved: list[str]
    block_time: int


async def get_due(call: Call, params: DueParams) -> DueList:
    """List what is due for an account."""
    with call.view() as view:
        is_on_board = holds_role(view, parse_network_address(params.address, call.facts.hrp), BOARD)
    watches = await _find_watches(call) if is_on_board else {}
    return _make_list(call, await _find_missing(call), watches, params, call.language)


async def list_due(call: Call, params: ReadersParams) -> list[Any]:
    """List what is due for each of some accounts."""
    missing, watches = await _find_missing(call), await _find_watches(call)
    return await call.work.collect(
        _make_list(call, missing, watches, one, one.language) for one in params.readers
    )


async def get_changes(call: Call, params: ChangesParams) -> DueChanges:
    """Say whose lists are worth asking for. Cost: the changes of the new blocks, and what is open."""
    (accounts, moved), missing = await _list_changed(call, params.after), await _find_missing(call)
    watches = await _find_watches(call)
    few: dict[Address, list[Reminder]] = {}
    with open_moment(call) as at:
        shared = [*_get_shared(call, at, missing), *list_limits(at, watches)]
    for one in shared:
        for account in one.accounts:
            few.setdefault(account, []).append(one.matter)
    stamps = {call.name(account): _stamp(matters) for account, matters in few.items()}
    many = f"{at.today} {_stamp([one.matter for one in shared if one.concerns])}"
    with call.view() as view:
        counter = COUNTER.get(view, COUNTER.key()) if call.service.directory.find_vault(view) else None
    revision, block_time = counter.revision if counter else 0, call.time_ms_of(call.height) // 1_000
    return DueChanges(call.height, at.now, accounts, stamps, many, revision, moved, block_time)


async def _list_changed(call: Call, after: int) -> tuple[list[str] | None, list[str]]:
    """Return `accounts` and `moved` of the answer."""
    if not call.store.oldest_state() <= after <= call.height:
        return None, []
    found, moved = set[Address](), set[Address]()
    for height in range(after + 1, call.height + 1):
        changed = call.store.undo(height)
        if changed is None:
            return None, []
        moved.update(list_moved(changed))
        with call.store.view() as state:
            found.update(list_owners(View(state), changed))
        await call.work.turn()
    return sorted(map(call.name, found)), sorted(map(call.name, moved))


def _stamp(matters: list[Reminder]) -> str:
    told = [(one.kind, one.subject, one.stage) for one in matters if one.stage]
    return crypto.sha256(msgspec.json.encode(told))[:8].hex()


async def _find_missing(call: Call) -> tuple[str, ...]:
    """Return the validators that the node does not reach; itself when it does not answer."""
    with suppress(RpcFailure):
        answer = await call.service.query(AskPeers())
        assert isinstance(answer, Peers)
        validators = {one.node_key for one in call.store.epoch_at(call.height + 1).validators}
        return tuple(one.operator for one in answer.peers if one.node_key in validators and not one.connected)
    return (call.service.site.operator or "-",)


async def _find_watches(call: Call) -> dict[int, Watch]:
    """Return the newest indicators that take no long wait, by asset; none on a node without the journal."""
    with suppress(OperationError):
        if look := await call.service.report_worker.latest():
            return {asset: watch for (asset, _), watch in look.watches.items()}
    return {}


@contextmanager
def open_moment(call: Call) -> Iterator[StateAtTime]:
    """Open the newest state, whatever the height of the body: the waiting room only goes forward."""
    with call.store.view() as state:
        at = make_moment(call, View(state))
        yield replace(at, standings=_share_findings(call, state.height, at.now).standings)


def _share_findings(call: Call, height: int, now: int) -> Findings:
    room, read_at = call.service.waiting, (height, now // _SHARED_SECONDS)
    if room.findings is None or room.findings.read_at != read_at:
        room.findings = Findings(read_at, Worklist(height))
    return room.findings


async def read_findings(call: Call) -> Findings:
    """Return the findings of the newest state with a complete worklist, which all who wait for it compute."""
    findings = _share_findings(call, call.store.head().height, call.now())
    worklist = findings.worklist
    while worklist.tasks is None:
        with open_findings(call, findings) as at:
            worklist.step(at, partial(list_applications, call.store))
        await call.work.turn()
    return findings


@contextmanager
def open_findings(call: Call, findings: Findings) -> Iterator[StateAtTime]:
    """Open the state to which some findings belong, although newer blocks may have come since.

    All callers share its view, so a test run must take its changes back.
    """
    with call.state(Height(findings.worklist.height)) as state:
        findings.state.reader = state
        try:
            if findings.moment is None:
                findings.moment = replace(
                    make_moment(call, View(findings.state)), standings=findings.standings
                )
            yield findings.moment
        finally:
            del findings.state.reader


def make_moment(call: Call, view: View) -> StateAtTime:
    """Return a state at the time of a call."""

    def format_money(minor: int, number: int) -> str:
        asset = get_asset(view, number)
        amount = format_amount(minor, asset.decimals)
        return _("{amount} CNY", amount=amount) if asset.symbol == "CNY" else f"{amount} {asset.symbol}"

    registry = call.facts.registry.at(get_versions(view)) or call.facts.registry
    return StateAtTime(
        view,
        registry,
        call.now(),
        call.facts.genesis.utc_offset_seconds,
        format_money,
        call.name,
        partial(make_block, call),
    )


def _get_shared(call: Call, at: StateAtTime, missing: tuple[str, ...]) -> list[SharedReminder]:
    room = call.service.waiting
    read_at = (call.store.head().height, at.now // _SHARED_SECONDS, missing)
    if room.shared_read_at != read_at:
        room.shared = list_shared(
            at, list_applications(call.store, at.view), missing, list_applicants(call.store, at.view)
        )
        room.shared += list_uncounted(call, at)
        room.shared += list_estates(at)
        room.shared += list_pauses(at, call.service.connector_reports)
        room.shared += list_declined(call, at)
        room.shared_read_at = read_at
    return room.shared


def _make_list(
    call: Call, missing: tuple[str, ...], watches: dict[int, Watch], params: DueParams, language: str
) -> DueList:
    account = parse_network_address(params.address, call.facts.hrp)
    with open_moment(call) as at:
        owner = Owner(account, find_by_account(at.view, account), params.key_version)
        matters = [*list_own(at, owner), *select_shared(at.view, _get_shared(call, at, missing), owner)]
        matters += list_seizures(call, at, owner)
        if isinstance(params, Reader) and params.debits_above is not None:
            matters += list_debits(call.store, at, account, params.debits_above, params.debits_since)
        if holds_role(at.view, account, BOARD) and not has_unconfirmed_keys(at.view, account):
            matters += [one.matter for one in list_limits(at, watches)]
        version = get_key_version(at.view, account)
    return DueList(
        version,
        [
            DueItem.of(one, text=translate(one.text, language), command=translate(one.command, language))
            for one in matters
        ],
    )


METHODS: tuple[Method[Any], ...] = (
    Method(
        "member_getDue",
        DueParams,
        DueList,
        "What is due for an account, in words.",
        get_due,
        access=OWN_ADDRESS,
        param_texts={"keyVersion": "as an earlier answer gave it; a later one is listed as a change of keys"},
    ),
    Method(
        "notify_listDue",
        ReadersParams,
        list[DueList],
        "What is due for each of some accounts.",
        list_due,
        access=WHOLE_LEDGER,
        param_texts={"readers": "accounts, each with the version of its keys and its language"},
    ),
    Method(
        "notify_getChanges",
        ChangesParams,
        DueChanges,
        "Whose lists of what is due may have something new.",
        get_changes,
        access=WHOLE_LEDGER,
        param_texts={"after": "height of the last answer"},
    ),
)
