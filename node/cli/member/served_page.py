"""`coop verify page`: whether gateways serve the very files of the members' page that this release has."""

from contextlib import closing

from node.cli.member.member_session import session
from node.client.profile import Connection
from node.client.rpc import RpcClient
from node.common.failure import Failure
from node.common.i18n.message import Bilingual, join_messages
from node.gateway.page_files import load_page


def verify_page(*urls: str) -> None:
    """Compare each file of the web page that gateways serve with the copy included in `coop`.

    Args:
        urls: Gateway URLs. Default: those set with coop connect.
    """
    if not urls:
        connection = Connection(session.rpc) if session.rpc else session.home.connection()
        urls = (connection.url, *connection.others)
    page, differences = load_page(), []
    for url in urls:
        with closing(RpcClient(url)) as client:
            other = next((path for path, content in page.files.items() if client.get(path) != content), None)
        if other is not None:
            differences.append(
                Bilingual(
                    "{url} serves a different {other}.", "{url} 提供的 {other} 不一样。", url=url, other=other
                )
            )
    if differences:
        raise Failure(
            Bilingual("This is not the page of this release.", "这不是本版本的页面。"),
            join_messages(differences, "\n", "\n"),
            Bilingual(
                "compare the versions with coop nodes; if they are the same, do not sign anything there, and "
                "tell the board",
                "请用 coop nodes 比较版本。如果版本相同，不要在那里签名，并告诉理事会",
            ),
            "page.differs",
        )
    lines = [
        session.terminal.translate(
            Bilingual(
                "{url} serves the page {digest} of this release.",
                "{url} 提供的是本版本的页面 {digest}。",
                url=url,
                digest=page.digest,
            )
        )
        for url in urls
    ]
    session.terminal.show({"page": page.digest, "gateways": urls}, "\n".join(lines))
