"""`coop docs`: put the digest of a document on record."""

import secrets
from pathlib import Path

from cyclopts import App

from node.cli.member.actions import act_and_show
from node.cli.member.member_session import session
from node.common.files import write_whole
from node.common.parsing import digest_file

docs_app = App(
    name="docs", help="Documents on record: their digests stand on the chain, their content stays with you."
)


@docs_app.command
def register(
    file: Path, kind: str, /, *, keep_until: str = "0", plain: bool = False, dry_run: bool = False
) -> None:
    """Put a document on record: a digest of a salt and its content. The salt is saved beside your keys.

    Args:
        file: The document.
        kind: Such as bylaws, contract, statement.
        keep_until: Date until which it may not be erased.
        plain: Without salt, so that whoever has the file can find it.
        dry_run: Sign and send nothing; show what would happen.
    """
    salt = b"" if plain else secrets.token_bytes(32)
    commitment = digest_file(file, salt)
    saved = session.home.path / f"salt-{commitment.hex()[:16]}"
    keep = None if plain else (lambda: write_whole(saved, salt.hex().encode()))
    act_and_show([("docs.register", ["0x" + commitment.hex(), kind, keep_until])], keep=keep, dry_run=dry_run)
