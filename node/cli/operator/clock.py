"""`coopd clock`: the operator's word on this machine's clock."""

from cyclopts import App

from node.cli.operator.settings import find_node_home
from node.cli.operator.status import fetch_status
from node.cli.session import session, tr
from node.common.clock import CONFIRMATION_MS_MAX, format_moment
from node.common.config import load
from node.common.failure import Failure
from node.common.i18n.message import _
from node.common.i18n.translation import detail_of
from node.common.ipc.messages import Admin
from node.common.ipc.request import send_request
from node.common.parsing import parse_moment
from node.store.bootstrap import load_genesis
from protocol.errors import Rejected

clock_app = App(name="clock", help="Confirm this machine's clock when the node cannot verify it.")


@clock_app.command
def confirm(now: str, /) -> None:
    """Confirm the date and time, so that the node makes blocks with a clock that it cannot verify.

    Read the time from a watch or a phone, not from this machine: the date of a block can never be taken back.
    The confirmation lasts until the node stops or the clock is set.

    Args:
        now: The present date and time in the co-op's time zone, such as 2027-03-01T09:30.
    """
    config = load(find_node_home())
    utc_offset_seconds = load_genesis(config.genesis_path).utc_offset_seconds
    time_ms, clock_ms = parse_moment(now, utc_offset_seconds) * 1_000, fetch_status().clock_ms
    shown, refused = format_moment(clock_ms, utc_offset_seconds), _("The clock was not confirmed.")
    if abs(clock_ms - time_ms) > CONFIRMATION_MS_MAX:
        given = format_moment(time_ms, utc_offset_seconds)
        raise Failure(
            refused,
            _("you gave {given}, but the node's clock shows {own}.", given=given, own=shown),
            _("if your time is right, set the clock: timedatectl set-ntp true"),
            "clock.differs",
        )
    try:
        send_request(config.socket_path, Admin("confirm-clock", (str(time_ms),)))
    except Rejected as refusal:
        raise Failure(
            refused,
            _("it answered: {detail}", detail=detail_of(refusal)),
            _("restart the node so that it runs the installed version of coopd"),
            "cli.older_node",
        ) from None
    session.terminal.show({"clock_ms": clock_ms}, tr("The node now trusts its clock: {own}.", own=shown))
