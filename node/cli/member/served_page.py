"""`coop verify page`: whether gateways serve the very files of the members' page that this release has."""

from contextlib import closing

from node.cli.member.member_home import Connection
from node.cli.member.member_session import session
from node.cli.rpc_client import RpcClient
from node.cli.terminal import Failure
from node.rpc.page_files import load_page


def verify_page(*urls: str) -> None:
    """Compare each file of the page that gateways serve with that of this program.

    Args:
        urls: Gateways; those of coop connect without any.
    """
    if not urls:
        connection = Connection(session.rpc) if session.rpc else session.home.connection()
        urls = (connection.url, *connection.others)
    page, differences = load_page(), []
    for url in urls:
        with closing(RpcClient(url)) as client:
            other = next((path for path, content in page.files.items() if client.get(path) != content), None)
        if other is not None:
            differences.append(f"{url} serves another {other}.")
    if differences:
        raise Failure(
            "This is not the page of this release.",
            "\n".join(differences),
            "compare the versions with coop nodes; if they are equal, sign nothing there and tell the board",
            "page.differs",
        )
    lines = [
        session.terminal.translate(f"{url} serves the page {page.digest} of this release.") for url in urls
    ]
    session.terminal.show({"page": page.digest, "gateways": urls}, "\n".join(lines))
