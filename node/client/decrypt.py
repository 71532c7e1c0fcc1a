"""Open envelopes with the view keys of who acts."""

from itertools import chain
from pathlib import Path

from node.cli.member.member_session import session
from node.common.errors import disk_errors
from node.common.failure import Failure
from node.common.i18n.message import Bilingual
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
    with disk_errors("export.disk", Bilingual("read the encrypted file", "读取加密文件")):
        content = try_envelope(file.read_bytes())
    if content is None:
        raise Failure(
            Bilingual("{file} cannot be decrypted.", "打不开 {file}。", file=file),
            Bilingual(
                "it was modified, or is encrypted for another recipient.", "它被改动过，或是给别人的。"
            ),
            Bilingual(
                "specify the key with --as, or ask for the file again", "请用 --as 指定密钥，或重新索取"
            ),
            "envelope.not_for_you",
        )
    return content
