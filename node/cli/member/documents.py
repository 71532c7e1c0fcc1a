"""`coop docs`: put the digest of a document on record."""

import secrets
from pathlib import Path

from cyclopts import App

from node.cli.member.actions import act_and_show
from node.cli.member.member_session import session
from node.common.files import write_whole
from node.common.parsing import digest_file

docs_app = App(
    name="docs",
    help="Record documents on the ledger: their hashes go on the chain, and their content stays with you.",
)


@docs_app.command
def register(
    file: Path, kind: str, /, *, keep_until: str = "0", plain: bool = False, dry_run: bool = False
) -> None:
    """Record the salted hash of a document on the ledger. The salt is saved next to your keys.

    Args:
        file: Document to record.
        kind: Kind of document, such as bylaws, contract or statement.
        keep_until: Retention date, before which the document may not be erased.
        plain: Use no salt, so that anyone who has the file can find its record.
        dry_run: Show what would happen, without signing or sending anything.
    """
    salt = b"" if plain else secrets.token_bytes(32)
    commitment = digest_file(file, salt)
    saved = session.home.path / f"salt-{commitment.hex()[:16]}"
    keep = None if plain else (lambda: write_whole(saved, salt.hex().encode()))
    act_and_show([("docs.register", ["0x" + commitment.hex(), kind, keep_until])], keep=keep, dry_run=dry_run)
