"""`coopd year preview` and `plan`: from plan.toml to a plan whose allocation the nodes have confirmed."""

import time
from pathlib import Path
from typing import Annotated, Final

from cyclopts import Parameter

from node.backoffice.surplus.preview import describe_trial, run_trial, trial_json
from node.cli.operator.board_access import send_as_board
from node.cli.operator.target_node import find_place
from node.cli.session import session, tr
from node.client.rpc import RpcClient
from node.common.i18n.message import Translator, _
from protocol.contracts.surplus import plans

CONFIRM_SECONDS: Final = 900
"""So long the command waits for the nodes; they go on without it."""


def try_plan(file: Path, /) -> None:
    """Preview a distribution plan and check it against the rules; nothing is sent to the chain.

    Args:
        file: File with the distribution plan, as described in docs/board/surplus.md.
    """
    trial = run_trial(find_place().configs[0], file, session.terminal.language)
    session.terminal.show(
        trial_json(trial), lambda: describe_trial(trial, Translator(session.terminal.language))
    )


def plan(
    file: Path, /, *, wallet: Path | None = None, key: Annotated[str | None, Parameter(name="--as")] = None
) -> None:
    """Check and submit a distribution plan, as a board member, and wait for the nodes to confirm its
    allocation.

    Args:
        file: File with the distribution plan, as described in docs/board/surplus.md.
        wallet: Directory of your keys, as used by `coop`. Default: the founder's, or else COOP_HOME.
        key: Name of your key, if you have several.
    """
    place = find_place()
    trial = run_trial(place.configs[0], file, session.terminal.language)
    session.terminal.note(describe_trial(trial, Translator(session.terminal.language)))
    session.terminal.confirm(_("Sign this distribution plan on behalf of the board?"))
    receipt = send_as_board(place, wallet, key, plans.plan.instruction(trial.terms))
    number = int(receipt["results"][0])
    session.terminal.note(
        tr("This is distribution plan {plan}; the nodes are calculating its allocation.", plan=number)
    )
    root = _await_root(place.client(), number)
    if root is None:
        said = tr(
            "Too few nodes have confirmed distribution plan {plan} so far: coop query surplus confirmations "
            "{plan}",
            plan=number,
        )
    elif root != "0x" + trial.payout.summary.root.hex():
        said = tr(
            "Distribution plan {plan} is confirmed, but its allocation differs from the one that this node "
            "showed: coopd status",
            plan=number,
        )
    else:
        said = tr(
            "Distribution plan {plan} is confirmed. Put it to a members' vote: coop surplus propose {plan}",
            plan=number,
        )
    session.terminal.show({"id": receipt["id"], "plan": number, "root": root}, said)


def _await_root(client: RpcClient, number: int) -> str | None:
    deadline = time.monotonic() + CONFIRM_SECONDS
    while time.monotonic() < deadline:
        found = client.call("surplus_plan", plan=number)["value"]
        if found is not None and found["summary"] is not None:
            return str(found["summary"]["root"])
        time.sleep(0.5)
    return None
