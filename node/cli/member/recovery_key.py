"""`coop recovery-key`: the board creates and checks the key that opens the private parts of backups."""

from pathlib import Path

from cyclopts import App

from node.cli.member.member_session import session, tr
from node.common.errors import disk_errors
from node.common.files import write_new
from node.common.i18n.message import _
from node.wallet.paper_key import generate_paper_key
from node.wallet.recovery_key import compute_fingerprint, derive_recovery_key, format_public_half

recovery_key_app = App(
    name="recovery-key",
    help="Create or check the board's paper key, which opens the private parts of backups.",
)


@recovery_key_app.command
def new(file: Path, /) -> None:
    """Create a recovery key, show it once, and write its public half to a file for the operators.

    Args:
        file: File to write; it must not already exist.
    """
    paper = generate_paper_key()
    key = derive_recovery_key(paper).public_key
    with disk_errors("key.disk", _("save the file")):
        write_new(file, format_public_half(key))
    shown = {"recoveryKey": paper, "fingerprint": compute_fingerprint(key), "file": str(file)}
    session.terminal.show(
        shown,
        tr(
            "Recovery key: {recoveryKey}\nFingerprint:  {fingerprint}\nWrite both on paper now: the key is "
            "stored nowhere else.\nGive {file} to the operators, and tell the registrars the fingerprint "
            "yourself.",
            **shown,
        ),
    )


@recovery_key_app.command
def check() -> None:
    """Ask for the recovery key and show its fingerprint, to check that the paper is right."""
    secret = derive_recovery_key(session.terminal.read_secret(_("recovery key")))
    fingerprint = compute_fingerprint(secret.public_key)
    session.terminal.show(
        {"fingerprint": fingerprint},
        tr("Fingerprint:  {fingerprint}", fingerprint=fingerprint),
    )
