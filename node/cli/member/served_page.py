"""`coop verify page`: whether gateways serve the very files of the members' page that this release has."""

from contextlib import closing

from node.cli.member.member_session import session
from node.client.profile import Connection
from node.client.rpc import RpcClient
from node.common.failure import Failure
from node.common.i18n.message import _, join_messages


def verify_page(*urls: str) -> None:
    """Compare each file of the web page that gateways serve with the copy included in `coop`.

    Args:
        urls: Gateway URLs. Default: those set with coop connect.
    """
    from node.gateway.page_files import load_page, load_staff_page  # It loads all contracts.

    if not urls:
        connection = Connection(session.rpc) if session.rpc else session.home.connection()
        urls = (connection.url, *connection.others)
    page, differences = load_page(), []
    files = page.files | load_staff_page().files
    for url in urls:
        with closing(RpcClient(url)) as client:
            other = next((path for path, content in files.items() if client.get(path) != content), None)
        if other is not None:
            differences.append(_("{url} serves a different {other}.", url=url, other=other))
    if differences:
        raise Failure(
            _("This is not the page of this release."),
            join_messages(differences, "\n"),
            _(
                "compare the versions with coop nodes; if they are the same, do not sign anything there, and "
                "tell the board"
            ),
            "page.differs",
        )
    lines = [
        session.terminal.translate(
            _("{url} serves the page {digest} of this release.", url=url, digest=page.digest)
        )
        for url in urls
    ]
    session.terminal.show({"page": page.digest, "gateways": urls}, "\n".join(lines))
