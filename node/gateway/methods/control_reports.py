"""The RPC method for the powers of each office, the largest losses and the waived controls."""

from typing import Any

from node.backoffice.controls import loss_texts, power_texts
from node.backoffice.controls.key_waivers import list_key_waivers
from node.backoffice.controls.losses import add_up
from node.backoffice.controls.powers import read_powers
from node.common.amounts import format_amount
from node.common.i18n.message import Translator
from node.gateway.dispatch import Method
from node.gateway.methods.param_types import Number, Params
from node.gateway.permissions.common import MEMBERS_AND_OFFICERS
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.contracts.acts import ANY
from protocol.contracts.assets.records import ASSETS


class PowersParams(Params):
    """The currency of the amounts."""

    asset: Number = 1


class OfficePowers(Form):
    """A row of the table, in the caller's language; `methods` are those that one holder can call alone."""

    role: str
    holders: int
    office: str
    alone: str
    loss: str
    methods: list[str]


class WaivedForm(Form):
    """A control that is not in force, how to restore it, and the `officers` whom it concerns."""

    kind: str
    control: str
    remedy: str
    officers: list[str]


class LossForm(Form):
    """What a group can take. `amount` adds up the parts of `loss` that have a figure; null: no limit."""

    group: str
    who: str
    loss: str
    amount: str | None


class LossTable(Form):
    """The largest losses, in the caller's language."""

    title: str
    rows: list[LossForm]
    note: str


class PowersForm(Form):
    """What each office can do alone. `note` says what the chain cannot see, or that it lacks `controls`."""

    is_running: bool
    title: str
    heads: list[str]
    offices: list[OfficePowers]
    waived: list[WaivedForm]
    note: str
    losses: LossTable


async def get_powers(call: Call, params: PowersParams) -> PowersForm:
    """Return the table of what each office can do alone, the largest losses, and the waived controls."""
    tr = Translator(call.language)
    with call.view() as view:
        powers, asset = read_powers(view, params.asset), ASSETS.get(view, ASSETS.key(params.asset))
        allowed = call.service.site.staff_browser_keys
        of_keys = list(list_key_waivers(view, allows_browser_keys=allowed)) if powers else []
    decimals, symbol = (0, "") if asset is None else (asset.decimals, asset.symbol)
    note = power_texts.NOT_RUNNING if powers is None else power_texts.UNSEEN
    form = PowersForm(
        powers is not None,
        tr(power_texts.TITLE),
        [tr(head) for head in power_texts.HEADS],
        [],
        [],
        tr(note),
        LossTable(tr(loss_texts.TITLE), [], tr(loss_texts.NOTE)),
    )
    for office in powers.offices if powers else ():
        name, alone, loss = power_texts.describe_office(office, lambda n: format_amount(n, decimals, symbol))
        methods = [power.method for power in office.powers]
        form.offices.append(OfficePowers(office.role, office.holders, tr(name), tr(alone), tr(loss), methods))
    for row in (powers.losses or ()) if powers else ():
        who, loss = loss_texts.describe_loss(row, lambda n: format_amount(n, decimals, symbol))
        total = add_up(row.stakes)
        form.losses.rows.append(LossForm(row.group, tr(who), tr(loss), None if total == ANY else str(total)))
    for waiver in powers.waivers if powers else ():
        control, remedy = power_texts.describe_waiver(waiver)
        form.waived.append(WaivedForm(waiver.kind, tr(control), tr(remedy), []))
    for kind, control, remedy, officers in of_keys:
        form.waived.append(WaivedForm(kind, tr(control), tr(remedy), list(map(call.name, officers))))
    return form


METHODS: tuple[Method[Any], ...] = (
    Method(
        "controls_getPowers",
        PowersParams,
        PowersForm,
        "What each office can do alone, the largest losses, and the waived controls.",
        get_powers,
        access=MEMBERS_AND_OFFICERS,
    ),
)
