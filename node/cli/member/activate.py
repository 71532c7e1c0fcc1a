"""`coop activate`: activate an account with a key on this machine, countersigned by a teller."""

from pathlib import Path

from node.cli.member.member_session import session, tr
from node.client.activation import ensure_key, open_letter, request_activation, save_request
from node.common.i18n.message import _


def claim_account(
    code: str = "",
    /,
    *,
    name: str = "me",
    member: int | None = None,
    keep_letter: bool = True,
    plain: bool = False,
    out: Path | None = None,
) -> None:
    """Activate your account with the code in your activation letter; a teller confirms it within a day.

    Args:
        code: Activation code. If omitted, you are asked for it, which keeps it out of the shell history.
        name: Name for the key that is created on this machine.
        member: Your member number, if the activation letter replaces a lost one.
        keep_letter: Allow a teller, with your activation letter, to give you a new key if this one is lost.
        plain: Store the key unencrypted: anyone who can read the file can sign. For tests only.
        out: Also write the partly signed activation request to a file, for a teller who uses another gateway.
    """
    terminal, client = session.terminal, session.connect()
    letter = open_letter(client, code or prompt_code(), member)
    key = ensure_key(session.home, name, letter.account, lambda: None if plain else terminal.new_passphrase())
    request = request_activation(client, letter, key, keep_letter=keep_letter)
    if out is not None:
        save_request(request, out)
    terminal.show(
        {"name": name, "address": request.address, "check": request.verification_code},
        tr(
            "Give the teller the verification code {check}. Once the teller has confirmed it, run: coop "
            "--as {name} me",
            check=request.verification_code,
            name=name,
        ),
    )


def prompt_code() -> str:
    """Ask for an activation code without showing it."""
    return session.terminal.read_secret(_("activation code"))
