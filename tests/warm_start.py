"""Start `coop` and `coopd` as forks of a process that has loaded the libraries and the core already.

Loading them is most of a short command, and the tests type a thousand. Each command is still a process of its
own, with the caller's streams, folder and environment, and loads `node` itself. A caller that has changed
PYTHONPATH gets a new interpreter, and so do the tests of the README and of installing.
"""

import json
import os
import socket
import sys
from functools import cache

LOADED = ("cyclopts", "msgspec.json", "protocol.transition", "rich.console", "structlog", "trio")
"""Nothing here reads the environment as it loads."""
MESSAGE_BYTES_MAX = 200_000


def get_command(module):
    """Return the words that run `main` of a module; its arguments follow them."""
    return [sys.executable, "-I", "-S", __file__, start_server()[0], module]


@cache
def start_server():
    """Return the server's socket and its process, which ends with this one."""
    import subprocess
    import tempfile

    path, root = f"{tempfile.mkdtemp()}/warm-start", os.path.dirname(os.path.dirname(__file__))
    with socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET) as door:
        door.bind(path)
        door.listen()
        command, environment = [sys.executable, "-P", __file__, str(door.fileno())], {"PYTHONPATH": root}
        return path, subprocess.Popen(
            command, stdin=subprocess.PIPE, pass_fds=[door.fileno()], env=os.environ | environment
        )


def ask(path, module, *arguments):
    """Let the server run a command in the place of this process; returns the exit code."""
    code = f"from {module} import main; main()"
    request = json.dumps([code, arguments, os.getcwd(), dict(os.environ)]).encode()
    if os.environ.get("PYTHONPATH") or len(request) > MESSAGE_BYTES_MAX:
        os.execv(sys.executable, [sys.executable, "-c", code, *arguments])
    with socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET) as server:
        server.connect(path)
        socket.send_fds(server, [request], [0, 1, 2])
        return int(server.recv(8))


def serve(door):
    """Fork for each caller until standard input ends; returns only in a process that is to run a command."""
    import gc
    import select
    import signal

    for module in LOADED:
        __import__(module)
    gc.freeze()
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)
    while door in select.select([door, sys.stdin], [], [])[0]:
        with door.accept()[0] as caller:
            if not os.fork():
                door.close()
                signal.signal(signal.SIGCHLD, signal.SIG_DFL)
                request, streams, _, _ = socket.recv_fds(caller, MESSAGE_BYTES_MAX, 3)
                if not (command := os.fork()):
                    return streams, *json.loads(request)
                caller.send(b"%d" % os.waitstatus_to_exitcode(os.waitpid(command, 0)[1]))
                os._exit(0)
    os.unlink(door.getsockname())
    os.rmdir(os.path.dirname(door.getsockname()))
    sys.exit()


def run_command(streams, code, arguments, folder, environment):
    for number, stream in enumerate(streams):
        os.dup2(stream, number)
        os.close(stream)
    sys.stdin, sys.stdout, sys.stderr = (
        open(number, mode, 1, "utf-8", errors, closefd=False)  # noqa: SIM115
        for number, mode, errors in (
            (0, "r", "surrogateescape"),
            (1, "w", None),
            (2, "w", "backslashreplace"),
        )
    )
    os.chdir(folder)
    os.environ.clear()
    os.environ.update(environment)
    sys.argv = ["-c", *arguments]
    exec(code, {})


if __name__ == "__main__":
    if len(sys.argv) > 2:
        sys.exit(ask(*sys.argv[1:]))
    run_command(*serve(socket.socket(fileno=int(sys.argv[1]))))
