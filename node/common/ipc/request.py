"""One blocking request to the daemon, for the command line and tests."""

import socket
from pathlib import Path

from node.common.errors import OperationError
from node.common.i18n.message import _
from node.common.i18n.shared_messages import SENTENCE_ABOUT
from node.common.i18n.translation import as_message
from node.common.ipc.answers import AnswerReader
from node.common.ipc.messages import Answer, Notice, Refused, Request, encode_message
from protocol.errors import Rejected

_READ_BYTES = 64 * 1024


def send_request(path: Path, request: Request, timeout_seconds: float = 5) -> Answer:
    """Connect, ask, wait for the answer.

    Raises:
        OperationError: ipc.unreachable.
        Rejected: the daemon refused.
    """
    try:
        with socket.socket(socket.AF_UNIX, socket.SOCK_STREAM) as sock:
            sock.settimeout(timeout_seconds)
            sock.connect(str(path))
            sock.sendall(encode_message(1, request))
            answers = AnswerReader()
            while data := sock.recv(_READ_BYTES):
                for request_id, message in answers.feed(data):
                    if isinstance(message, Notice) or request_id != 1:
                        continue
                    if isinstance(message, Refused):
                        raise Rejected(message.code, message.detail)
                    return message
        raise ConnectionResetError("it closed the connection")
    except OSError as failure:
        raise OperationError(
            "ipc.unreachable",
            _("The node does not answer."),
            SENTENCE_ABOUT(subject=path, text=as_message(failure)),
            _("start it with: coopd run, or specify its data directory with --home"),
        ) from failure
