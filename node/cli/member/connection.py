"""`coop connect` and `coop nodes`: which chain this program is pinned to, and which gateways it asks."""

from pathlib import Path
from typing import Any

from node.cli.member.member_session import session, tr
from node.client.failover import check_chain, fetch_genesis, look_at
from node.client.profile import Connection
from node.common.config import read_token
from node.common.errors import disk_errors
from node.common.failure import Exit, Failure
from node.common.i18n.message import _
from node.common.parsing import normalise


def connect(url: str, /, *others: str, replace: bool = False, token_file: Path | None = None) -> None:
    """Connect to a node and pin its chain, so that no node can later show you a different one.

    Args:
        url: URL of the node, such as http://127.0.0.1:9500
        others: Other gateways of the same co-operative, used when the first one fails.
        replace: Replace the previously pinned chain with this one.
        token_file: File with the first node's token, if that node is not on this machine.
    """
    url, others = normalise(url), tuple(map(normalise, others))
    token = None if token_file is None else _read_token_file(token_file)
    connection = Connection(url, token, tuple(dict.fromkeys(one for one in others if one != url)))
    genesis = fetch_genesis(session.open_client(connection, one) for one in (url, *connection.others))
    genesis_hash = "0x" + genesis.compute_hash().hex()
    states = [_describe(connection, one) for one in connection.others]
    for state in states:
        if "error" not in state:
            check_chain(str(state["url"]), str(state["genesisHash"]), genesis_hash)
    session.home.pin(connection, genesis, replace=replace)
    fingerprint = session.home.chain().fingerprint
    operators = ", ".join(validator.operator for validator in genesis.epoch.validators)
    session.terminal.show(
        {
            "chain": genesis.name,
            "genesisHash": genesis_hash[2:],
            "fingerprint": fingerprint,
            "url": url,
            "others": states,
        },
        tr(
            "Connected to {name} at {url}\n"
            "  fingerprint {fingerprint}   compare it with what the co-operative published\n"
            "  operators   {operators}\n",
            name=genesis.name,
            url=url,
            fingerprint=fingerprint,
            operators=operators,
        )
        + "".join(f"  {_write(state)}\n" for state in states),
    )


def show_nodes() -> None:
    """Show the known gateways, their status and which one is in use."""
    connection = session.home.connection()
    genesis_hash = "0x" + session.home.chain().genesis.compute_hash().hex()
    states = [_describe(connection, url) for url in (connection.url, *connection.others)]
    for state in states:
        state["sameChain"] = state.get("genesisHash") == genesis_hash
    usable = [state for state in states if state["sameChain"]]
    asked = next((state for state in usable if state["ready"]), usable[0] if usable else None)
    for state in states:
        state["asked"] = state is asked
    session.terminal.show(
        states, lambda: "\n".join(f"{'->' if state['asked'] else '  '} {_write(state)}" for state in states)
    )
    if asked is None:
        raise SystemExit(Exit.UNREACHABLE)


def _read_token_file(path: Path) -> str:
    """Return the token in a file.

    Raises:
        OperationError: member.token: it cannot be read.
        Failure: it holds none.
    """
    with disk_errors("member.token", _("read the token")):
        token = read_token(path)
    if token is None:
        raise Failure(
            _("Not connected: there is no token in that file."),
            _("{path} is empty.", path=path),
            _("specify gateway.token in the node's data directory, or a copy of it"),
            "member.token",
            Exit.USAGE,
        )
    return token


def _describe(connection: Connection, url: str) -> dict[str, Any]:
    """Say how a gateway is.

    Raises:
        Failure: `cli.bad_url`.
    """
    client = session.open_client(connection, url)
    try:
        look = look_at(client)
    except Failure as silence:
        return {"url": url, "error": silence.label}
    return {
        "url": url,
        "genesisHash": look.genesis_hash,
        "operator": look.operator,
        "version": look.version,
        "height": look.height,
        "ready": look.is_ready,
    }


def _write(state: dict[str, Any]) -> str:
    if "error" in state:
        return tr("{url}   does not answer", **state)
    if not state.get("sameChain", True):
        return tr("{url}   serves another chain", **state)
    condition = tr("ready") if state["ready"] else tr("not ready")
    return tr("{url}   {operator}   height {height:,}   ", **state) + condition
