"""How a history comes to run a module, or the newest version of a built-in contract."""

from protocol.contracts.registry.records import UPGRADES
from protocol.params import PLUGIN_ID_MIN
from tests.histories.authority import choose_sender, decide, submit
from tests.histories.world import CONTRACTS
from tests.protocol.ledger_world import person


def adopt(history, name):
    """Have the members vote for the newest version of a contract, and the validator install it."""
    if name in history.adopting:
        return
    history.adopting.add(name)
    contract, node = CONTRACTS[name], person("node")
    version = {
        "contract": contract.id,
        "version": contract.version,
        "fingerprint": contract.compute_fingerprint(),
    }
    if contract.id >= PLUGIN_ID_MIN:
        call = history.draw_call("registry.adopt", version | {"type": history.coop.types["ordinary"]})
    else:
        call = history.draw_call("registry.upgrade", version | {"package": "", "first_height": 0})
    yield from decide(history, call)
    if (contract.id,) in history.rows(UPGRADES):
        call = history.draw_call("registry.installed", version | {"node": node.address, "node_key": node.key})
        declared = call.arguments[2:]
        # The vote and the declaration may draw the same edge value. A validator that confirmed a version
        # which it lacks would have to stop, so a false declaration is sent only where it must be refused.
        if declared == tuple(version.values()) or declared not in _list_scheduled(history):
            submit(history, choose_sender(history, call), call)
    history.adopting.remove(name)


def _list_scheduled(history):
    rows = history.rows(UPGRADES).items()
    return [(contract, row.upgrade.version, row.upgrade.fingerprint) for (contract,), row in rows]
