"""`coopd service`: the systemd unit that runs this node on this machine, as it is installed here.

The sandbox leaves a node its data folder and the network. `ProcSubset=pid` is missing on purpose: it would
hide the boot id, by which a node sees that its signing record was copied elsewhere.
*Source*: systemd.service(5), systemd.exec(5).
"""

import getpass
import re
import shlex
import sys
from collections.abc import Sequence
from pathlib import Path
from typing import Final

from node.cli.session import session, tr
from node.common.config import Config, load

HOMES: Final = (Path("/home"), Path("/root"), Path("/run/user"))
"""What `ProtectHome=` hides."""

UNIT: Final = """\
# Made by `coopd service` for this installation; make it again when program or data folder have moved.
[Unit]
Description=coopd, node of {operator}
Wants=network-online.target
After=network-online.target time-sync.target
StartLimitIntervalSec=0

[Service]
Type=notify
User={user}
ExecStart=:{command} --home {home} run
ExecReload=/bin/kill -HUP $MAINPID
Restart=on-failure
RestartSec=10s
# A large database is read whole before the node says anything.
TimeoutStartSec=30min
TimeoutStopSec=1min
WatchdogSec=5min
KillMode=mixed
LimitNOFILE=65536
"""

HELPER_UNIT: Final = """\
# Made by `coopd {group} service`; make it again when program or data folder have moved.
[Unit]
Description=coopd {title}
Wants=network-online.target
After=network-online.target time-sync.target coopd.service
StartLimitIntervalSec=0

[Service]
User={user}
ExecStart=:{command} --home {home} {words}
Restart=on-failure
RestartSec=10s
"""

_SANDBOX: Final = """\
# No key may lie in a memory dump.
LimitCORE=0
UMask=0077

ProtectSystem=strict
ReadWritePaths={home}
ProtectHome={protect_home}
PrivateTmp=yes
PrivateDevices=yes
PrivateUsers=yes
PrivateIPC=yes
PrivateMounts=yes
ProtectControlGroups=yes
ProtectHostname=yes
ProtectKernelLogs=yes
ProtectKernelModules=yes
ProtectKernelTunables=yes
ProtectProc=invisible
NoNewPrivileges=yes
CapabilityBoundingSet=
LockPersonality=yes
MemoryDenyWriteExecute=yes
RemoveIPC=yes
RestrictAddressFamilies=AF_INET AF_INET6 AF_UNIX
RestrictNamespaces=yes
RestrictRealtime=yes
RestrictSUIDSGID=yes
SystemCallArchitectures=native
SystemCallFilter=@system-service
SystemCallFilter=~@privileged @resources
# The node asks whether the clock is synchronised. Without capabilities, it cannot set the clock.
SystemCallFilter=adjtimex clock_adjtime
SystemCallErrorNumber=EPERM

[Install]
WantedBy=multi-user.target
"""


def service(*, user: str = "") -> None:
    """Print the systemd unit that runs this node on this machine.

    Args:
        user: User that runs the service. Default: the owner of the data directory.
    """
    config = load(session.home)
    command = _find_command()
    text = make_unit(config, command, user or _owner_of(config.home))
    session.terminal.show({"unit": text}, text)
    shell_words = shlex.join([*command, "--home", str(config.home), "service"])
    session.terminal.note(
        tr(
            "Next, as root:\n"
            "  {command} > /etc/systemd/system/coopd.service\n"
            "  systemctl daemon-reload && systemctl enable --now coopd",
            command=shell_words,
        )
    )
    if "\nUser=root\n" in text:
        session.terminal.note(
            tr(
                "The node would run as root. It is safer to give its directory to a dedicated user first:\n  "
                "useradd --system --shell /usr/sbin/nologin coopd\n  chown -R coopd: {home}",
                home=shlex.quote(str(config.home)),
            )
        )


def make_unit(config: Config, command: Sequence[str], user: str) -> str:
    """Return the unit of a node.

    Args:
        command: what starts `coopd`.
    """
    operator = " ".join(config.operator.split()).replace("%", "%%") or "a co-operative"
    return _fill(
        UNIT, command, config.home, Path(config.passphrase_file or "/"), user=user, operator=operator
    )


def make_notifier_unit(home: Path, user: str) -> str:
    """Return the unit of the notifier whose settings lie in a folder; without a user, for its owner."""
    names = {"group": "notify", "title": "notifier", "words": "notify"}
    return _fill(HELPER_UNIT, _find_command(), home, user=user or _owner_of(home), **names)


def make_connector_unit(home: Path, user: str) -> str:
    """Return the unit of the connectors whose settings lie in a folder; without a user, for its owner."""
    names = {"group": "bank", "title": "connectors", "words": "bank run"}
    return _fill(HELPER_UNIT, _find_command(), home, user=user or _owner_of(home), **names)


def _fill(unit: str, command: Sequence[str], folder: Path, *read: Path, **values: str) -> str:
    """Return a unit in the sandbox, which writes to its folder alone and reads some files beside."""
    paths = (folder, Path(sys.prefix), Path(sys.base_prefix), *read)
    is_in_home = any(path.is_relative_to(home) for path in paths for home in HOMES)
    return (unit + _SANDBOX).format(
        command=" ".join(map(quote, command)),
        home=quote(str(folder)),
        protect_home="read-only" if is_in_home else "yes",
        **values,
    )


def quote(text: str) -> str:
    """Write a value as one word of a unit file."""
    return '"' + re.sub(r'(["\\])', r"\\\1", text).replace("%", "%%") + '"'


def _find_command() -> list[str]:
    """Return what started this program, with its whole path."""
    started = Path(sys.argv[0]).absolute()
    return [sys.executable, "-m", "node"] if started.name == "__main__.py" else [str(started)]


def _owner_of(home: Path) -> str:
    return home.owner() if home.exists() else getpass.getuser()
