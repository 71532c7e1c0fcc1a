"""The sealed archive: what opens it, what does not, and what is erased."""

import hashlib
import io
import zipfile

import pytest
from Crypto.Cipher import AES

from node.backoffice.importer import archive
from node.common.errors import OperationError
from node.wallet.paper_key import generate_paper_key, parse_paper_key

FILES = {"files/社员.csv": b"1,Nia Otieno\n" * 9, "report.txt": b"ready"}
KEY = generate_paper_key()


def refusal(sealed, key=KEY):
    with pytest.raises(OperationError) as raised:
        archive.unpack(sealed, key)
    return raised.value.slug


def test_another_library_opens_it_as_its_head_says():
    sealed = archive.pack(FILES, KEY)
    assert b"Nia" not in sealed and archive.unpack(sealed, parse_paper_key(f" {KEY.lower()} ")) == FILES
    body = sealed.partition(b"\n\n")[2]
    cipher = AES.new(hashlib.sha256(KEY.replace("-", "").encode()).digest(), AES.MODE_GCM, nonce=body[:12])
    files = zipfile.ZipFile(io.BytesIO(cipher.decrypt_and_verify(body[12:-16], body[-16:])))
    assert {name: files.read(name) for name in files.namelist()} == FILES


def test_another_key_a_changed_byte_and_a_name_outside_are_refused():
    sealed = archive.pack(FILES, KEY)
    assert (
        refusal(sealed, generate_paper_key())
        == refusal(sealed[:-1])
        == refusal(archive.HEAD)
        == "archive.key"
    )
    assert refusal(sealed[1:]) == "archive.malformed"
    for name in ("../x", "/x", "a/../../x"):
        assert refusal(archive.pack({name: b""}, KEY)) == "archive.malformed"


def test_the_size_at_its_limit_and_above(monkeypatch):
    sealed, size = archive.pack(FILES, KEY), sum(map(len, FILES.values()))
    monkeypatch.setattr(archive, "ARCHIVE_BYTES_MAX", size)
    assert archive.unpack(sealed, KEY) == FILES
    monkeypatch.setattr(archive, "ARCHIVE_BYTES_MAX", size - 1)
    assert refusal(sealed) == "archive.size"


def test_only_what_the_archive_has_is_erased_and_nothing_behind_a_link(tmp_path):
    same, changed, link, elsewhere = (tmp_path / name for name in ("same", "changed", "link", "elsewhere"))
    for path, content in ((same, b"ready"), (changed, b"ready."), (elsewhere, b"ready")):
        path.write_bytes(content)
    same.chmod(0o400)
    link.symlink_to(elsewhere)
    assert list(archive.erase_archived([same, changed, link], FILES)) == [same, link]
    assert sorted(tmp_path.iterdir()) == [changed, elsewhere] and elsewhere.read_bytes() == b"ready"


def test_opening_replaces_no_file(tmp_path):
    (tmp_path / "report.txt").write_text("mine")
    with pytest.raises(OperationError, match=r"report\.txt"):
        archive.write_files(FILES, tmp_path)
    assert (tmp_path / "report.txt").read_text() == "mine"
