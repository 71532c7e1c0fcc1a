"""Limited authority over another account."""

from protocol.contracts.grants import GRANTS
from protocol.contracts.periods import Unit
from tests.histories.declare import Moves
from tests.histories.world import METHODS

moves = Moves("grants", weight=0.2)


def allow_transfers(history, grantor, grantee):
    """Let one account pay from another; returns the grant."""
    contract, method = METHODS["assets.transfer"]
    most = history.pick(1, 10) * history.coop.share
    return history.call(
        "grants.create",
        grantor=grantor,
        grantee=grantee,
        methods=((contract.id, method.id),),
        caps=((1, most, 3 * most),),
        counterparties=(),
        uses=history.pick(None, None, 2),
        expires=0,
        period=(Unit.MONTHS, 1, history.today),
        gas=0,
    )


@moves.add("create")
def create(history):
    allow_transfers(history, history.member(), history.member())


@moves.add("revoke")
def revoke(history):
    if found := history.pick_row(GRANTS):
        number, grant = found
        history.call(
            "grants.revoke", account=history.pick(grant.terms.grantor, grant.terms.grantee), grant=number
        )
