"""A sealed file opens only with its recovery key, and only if no byte has changed."""

from pathlib import Path

import pytest

from node.common.errors import OperationError
from node.wallet.kyc_vault import compute_commitment
from node.wallet.paper_key import generate_paper_key
from node.wallet.recovery_key import (
    compute_fingerprint,
    derive_recovery_key,
    format_public_half,
    has_fingerprint,
    read_public_half,
)
from node.wallet.sealed_file import (
    CHUNK_BYTES,
    Header,
    Pepper,
    PersonalRecord,
    PrivateFile,
    check_intact,
    read_header,
    read_sealed,
    write_sealed,
)
from protocol.crypto import SecretKey

PAPER = "E7BH-3TGD-LG7F-DC6K-SUSR-ZAQ6"
SECRET, SIGNER = derive_recovery_key(PAPER), SecretKey(b"s" * 32)
HEADER = Header(b"g" * 32, b"o" * 20, SECRET.public_key)
SALT, CONTENT = b"t" * 32, b"Nia Wanjiru\nID 77"
RECORD = PersonalRecord(
    b"a" * 20, 7, "record", "register-entry.txt", SALT, CONTENT, compute_commitment(SALT, CONTENT)
)
ENTRIES = [Pepper(b"p" * 32), RECORD, PrivateFile("findings/1/a", b"text")]
SAMPLE = Path(__file__).with_name("sample.sealed")
"""`ENTRIES` in the first version of the format, which every later release must read."""


def refusal(path: Path, genesis_hash: bytes = HEADER.genesis_hash, secret: SecretKey = SECRET) -> str:
    with pytest.raises(OperationError) as caught:
        list(read_sealed(path, genesis_hash, secret))
    return caught.value.slug


def test_the_first_version_of_the_format_opens_with_the_paper() -> None:
    assert list(read_sealed(SAMPLE, HEADER.genesis_hash, SECRET)) == ENTRIES
    assert (read_header(SAMPLE), check_intact(SAMPLE)) == (HEADER, SIGNER.public_key)
    assert b"Nia" not in SAMPLE.read_bytes()
    assert refusal(SAMPLE, secret=derive_recovery_key(generate_paper_key())) == "backup.wrong_key"
    assert refusal(SAMPLE, genesis_hash=bytes(32)) == "backup.other"


@pytest.mark.parametrize("size", [0, *range(CHUNK_BYTES - 36, CHUNK_BYTES - 28), 3 * CHUNK_BYTES])
def test_content_of_any_size_comes_back(tmp_path: Path, size: int) -> None:
    entries = [PrivateFile("a", b"x" * size)] if size else []
    write_sealed(tmp_path / "file", HEADER, entries)
    assert list(read_sealed(tmp_path / "file", HEADER.genesis_hash, SECRET)) == entries
    assert check_intact(tmp_path / "file") is None


def test_every_change_and_every_cut_is_noticed(tmp_path: Path) -> None:
    data, path = SAMPLE.read_bytes(), tmp_path / "file"
    digest_at = len(data) - 32 - 33 - 64
    for at in range(digest_at):
        for changed in (data[:at] + bytes([data[at] ^ 1]) + data[at + 1 :], data[:at]):
            path.write_bytes(changed)
            assert refusal(path) in ("backup.sealed", "backup.other", "backup.wrong_key")
            with pytest.raises(OperationError):
                check_intact(path)
    path.write_bytes(data[:-1] + bytes([data[-1] ^ 1]))
    assert check_intact(path) is None


def test_a_record_must_match_its_commitment(tmp_path: Path) -> None:
    forged = PersonalRecord(None, 7, "record", "", SALT, b"Somebody Else", RECORD.commitment)
    write_sealed(tmp_path / "file", HEADER, [forged])
    assert refusal(tmp_path / "file") == "backup.sealed"


def test_an_interrupted_write_leaves_the_earlier_file(tmp_path: Path) -> None:
    def fail():
        yield RECORD
        raise OSError(28, "No space left on device")

    write_sealed(tmp_path / "file", HEADER, ENTRIES)
    with pytest.raises(OperationError, match="No space"):
        write_sealed(tmp_path / "file", HEADER, fail())
    assert [path.name for path in tmp_path.iterdir()] == ["file"]
    assert list(read_sealed(tmp_path / "file", HEADER.genesis_hash, SECRET)) == ENTRIES


def test_keys_and_fingerprints_are_read_as_people_type_them(tmp_path: Path) -> None:
    key, file = SECRET.public_key, tmp_path / "key.pub"
    assert derive_recovery_key(PAPER.lower().replace("-", " ")).public_key == key
    fingerprint = compute_fingerprint(key)
    assert has_fingerprint(key, fingerprint.upper().replace("-", " "))
    assert not any(has_fingerprint(key, typed) for typed in ("", fingerprint[:-1], fingerprint + "0"))
    file.write_bytes(format_public_half(key).replace(b"\n", b"\r\n"))
    assert read_public_half(file) == key
    file.write_text(PAPER)
    for wrong in (lambda: read_public_half(file), lambda: derive_recovery_key(PAPER.replace("E7", "7E"))):
        with pytest.raises(OperationError) as caught:
            wrong()
        assert caught.value.slug == "backup.recovery_key" and PAPER not in str(caught.value)
