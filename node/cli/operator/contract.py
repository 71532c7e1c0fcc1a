"""`coopd contract`: versions of builtins and plugins: what is here, whether it conforms, and what is decided.

A plugin is loaded by naming it in the settings (`plugins`); a vote names its fingerprint, which `ls` shows.
"""

from contextlib import closing
from pathlib import Path
from typing import Annotated, Any

from cyclopts import App, Parameter

from node.backoffice.upgrade_conflicts import check_no_conflict
from node.cli.operator.adoption_review import describe_review
from node.cli.operator.board_signing import format_options, load_board_or_refer, send_as_council
from node.cli.operator.target_node import TargetNode, client_of, find_place, read_passphrase
from node.cli.session import session, tr
from node.client.board import send_call
from node.client.errors import label_of_refusal
from node.common.config import NODE_KEY
from node.common.failure import Exit, Failure
from node.common.i18n.message import _
from node.common.i18n.rule_changes import list_newer, report_newer
from node.common.plugins.loading import find_installed, load
from node.common.rpc_errors import RpcFailure
from node.store.store import Store
from node.wallet.keyring import Keyring
from protocol.builtins import LATER_VERSIONS
from protocol.codec import Value
from protocol.contracts.policies import address_of_key
from protocol.contracts.registry import upgrades
from protocol.contracts.restrictions import CONTROLS_ID
from protocol.modules import MODULES
from protocol.types import Hash32
from protocol.vm.contract import Contract
from protocol.vm.view import View

contract_app = App(name="contract", help="Manage contract upgrades and the contracts provided by plugins.")


@contract_app.command(name="check")
def contract_check(
    place: str, /, *, programs: int = 800, python: Annotated[tuple[str, ...], Parameter(negative=())] = ()
) -> None:
    """Check a plugin's source, and that it produces the same chain under every hash seed and interpreter.

    Args:
        place: The plugin's project directory, or NAME==VERSION of an installed plugin.
        programs: Number of random programs in each run.
        python: Additional interpreter to test with; may be repeated.
    """
    from node.devtools.testkit.conformance import check

    report = check(place, programs, python)
    lines = [*report.lines, *[f"FAIL  {problem}" for problem in report.problems]]
    count = len(report.problems)
    lines.append(tr("{count} problems", count=count) if count else tr("conforms"))
    shown = {"conforms": not report.problems, "lines": report.lines, "problems": report.problems}
    session.terminal.show(shown, "\n".join(lines))
    if report.problems:
        raise SystemExit(1)


@contract_app.command(name="ls")
def contract_ls(*, builtin: bool = False) -> None:
    """List the contracts of the plugins in this node's settings, with the fingerprints to vote for.

    Args:
        builtin: List the upgrades of built-in contracts in this release instead.
    """
    rows = [
        {
            "contract": int(contract.id),
            "name": contract.name,
            "version": contract.version,
            "package": package,
            "fingerprint": contract.compute_fingerprint().hex(),
        }
        for contract, package in _list_versions(() if builtin else find_place().configs[0].plugins)
        if builtin or package
    ]
    lines = [
        f"{r['contract']:>5} {r['name']:<16} version {r['version']:<4} {r['package']:<24} {r['fingerprint']}"
        for r in rows
    ]
    session.terminal.show(
        rows,
        "\n".join(lines) or tr("no plugins: list them in the settings, as plugins = [...]"),
    )


@contract_app.command(name="upgrades")
def contract_newer() -> None:
    """Show the contract upgrades included in this software, and what they change."""
    place, terminal = find_place(), session.terminal
    rows, text = report_newer(list_newer(place.client().call), terminal.translate)
    of_controls = [row for row in rows if row["contract"] == CONTROLS_ID]
    review, lines = describe_review(place, is_adopted=not of_controls)
    for row in of_controls:
        row["review"] = review
        if not row["isDecided"]:
            lines.append(
                tr(
                    "The board can adopt internal control today: coopd contract decide {number} {version}",
                    number=CONTROLS_ID,
                    version=row["version"],
                )
            )
    terminal.show(rows, "\n".join([*lines, "", text] if lines else [text]))


@contract_app.command(name="decide")
def contract_decide(number: int, version: int, /, *, from_height: int = 0, board: Path | None = None) -> None:
    """Schedule a contract version, using the board's keys; version 0 removes a plugin's contract.

    Args:
        number: Contract number.
        version: Version to run from then on; 0 for none.
        from_height: First block that runs the version. Default: the earliest possible.
        board: Directory of the board's keys.
    """
    place = find_place()
    fingerprint, package = bytes(32), ""
    if version:
        fingerprint, package = _find(place.configs[0].plugins, number, version)
    call = upgrades.upgrade.instruction(number, version, Hash32(fingerprint), package, from_height)
    if number == CONTROLS_ID and (review := describe_review(place, is_adopted=False)[1]):
        session.terminal.note("\n".join(review))
    plugin = format_options(package=package, fingerprint=fingerprint.hex()) if package else ""
    line = f"coop network upgrade {_name(number)} {version}{plugin}" + format_options(from_height=from_height)
    council = load_board_or_refer(place, board, line)
    _check_proposals(place, call)
    session.terminal.confirm(
        _(
            "Approve version {version} of contract {number}: sign on behalf of the board and send?",
            number=number,
            version=version,
        )
    )
    receipt = send_as_council(place.client(), place.genesis, council, call)
    first = int(receipt["results"][0])
    session.terminal.show(
        {"id": receipt["id"], "height": receipt["height"], "firstHeight": first},
        tr(
            "Decided in block {height:,}: contract {number} will run version {version} from block {first:,}, "
            "once enough validators have installed it.",
            height=receipt["height"],
            number=number,
            version=version,
            first=first,
        ),
    )


@contract_app.command(name="cancel")
def contract_cancel(number: int, /, *, board: Path | None = None) -> None:
    """Cancel a scheduled contract version before it takes effect, using the board's keys.

    Args:
        number: Contract number.
        board: Directory of the board's keys.
    """
    place = find_place()
    council = load_board_or_refer(place, board, f"coop network cancel-upgrade {_name(number)}")
    session.terminal.confirm(
        _(
            "Cancel the approved version of contract {number}: sign on behalf of the board and send?",
            number=number,
        )
    )
    call = upgrades.cancel_upgrade.instruction(number)
    client, genesis = place.client(), place.genesis
    receipt = send_as_council(client, genesis, council, call)
    session.terminal.show(
        {"id": receipt["id"], "height": receipt["height"], "cancelled": True},
        tr(
            "Cancelled in block {height:,}: contract {number} remains unchanged.",
            height=receipt["height"],
            number=number,
        ),
    )


@contract_app.command(name="installed")
def contract_installed(number: int, version: int, /) -> None:
    """Declare that a contract version is installed, signing with the key of each node on this machine.

    Args:
        number: Number of the contract.
        version: Version of the contract.
    """
    place, said = find_place(), list[dict[str, Any]]()
    genesis = place.genesis
    for config in place.configs:
        fingerprint, _ = _find(config.plugins, number, version)
        key = Keyring(config.keys_path).load(NODE_KEY, read_passphrase(config))
        address = address_of_key(key.public_key)
        try:
            receipt = send_call(
                client_of(config),
                genesis,
                address,
                upgrades.installed.instruction(address, key.public_key, number, version, Hash32(fingerprint)),
                key,
            )
        except Failure:
            # Nodes say it by themselves of a builtin, so it may run already.
            receipt = client_of(config).call("registry_versions")
            if {"contract": number, "version": version} not in receipt["value"]:
                raise
        said.append({"operator": config.operator, "height": receipt["height"]})
    session.terminal.show(
        said,
        "\n".join(tr("{operator} has installed it", operator=one["operator"]) for one in said),
    )


def _check_proposals(place: TargetNode, call: Value) -> None:
    """Refuse an upgrade that would void a proposal. An operator's calls are sent without a simulation."""
    try:
        with closing(Store.open(place.configs[0].store_path, readonly=True)) as store:
            now = store.head().time_ms // 1_000
            with store.view() as state:
                check_no_conflict(View(state), ((), (call,)), now)
    except RpcFailure as refusal:
        entry = refusal.entry
        what, why, fix = (text(**refusal.params) for text in (entry.what, entry.why, entry.fix))
        raise Failure(what, why, fix, label_of_refusal(entry.slug)) from None


def _name(number: int) -> str:
    """Return what `coop` calls a contract: its name, or its number if it is a plugin's."""
    return next((one.name for one in (*LATER_VERSIONS, *MODULES) if one.id == number), str(number))


def _list_versions(plugins: tuple[str, ...]) -> list[tuple[Contract, str]]:
    """List what a chain can decide to run, each with its package; empty: it comes with this program."""
    of_plugins = [(one, source.package) for source in map(find_installed, plugins) for one in load(source)]
    return [*of_plugins, *[(one, "") for one in (*LATER_VERSIONS, *MODULES)]]


def _find(plugins: tuple[str, ...], number: int, version: int) -> tuple[bytes, str]:
    """Return fingerprint and package of a version that the settings bring.

    Raises:
        Failure: they bring none.
    """
    for contract, package in _list_versions(plugins):
        if (contract.id, contract.version) == (number, version):
            return contract.compute_fingerprint(), package
    raise Failure(
        _("Version {version} of contract {number} is not installed here.", number=number, version=version),
        _("the plugins setting lists: {names}.", names=", ".join(plugins) or _("nothing", "contract")),
        _("install its package and add it to the settings; see: coopd contract ls"),
        "plugin.missing",
        Exit.USAGE,
    )
