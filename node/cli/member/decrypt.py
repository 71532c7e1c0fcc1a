"""Open envelopes with the view keys of who acts."""

from itertools import chain
from pathlib import Path

from node.cli.member.member_session import session
from node.common.errors import disk_errors
from node.common.failure import Failure
from node.common.i18n.message import _
from node.wallet.envelopes import open_envelope
from node.wallet.memo import derive_view_key


def try_envelope(envelope: bytes) -> bytes | None:
    """Open an envelope with the key that acts, or with an earlier one of its account."""
    secrets = chain([session.load_key(session.me().name)], session.load_other_keys())
    opened = (open_envelope(envelope, derive_view_key(secret)) for secret in secrets)
    return next((content for content in opened if content is not None), None)


def open_own_envelope(file: Path) -> bytes:
    """Open a file that was sealed for who acts.

    Raises:
        Failure: envelope.not_for_you.
    """
    with disk_errors("export.disk", _("read the encrypted file")):
        content = try_envelope(file.read_bytes())
    if content is None:
        raise Failure(
            _("{file} cannot be decrypted.", file=file),
            _("it was modified, or is encrypted for another recipient."),
            _("specify the key with --as, or ask for the file again"),
            "envelope.not_for_you",
        )
    return content
