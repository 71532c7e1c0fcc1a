"""How the gateway is opened: loopback without a token, elsewhere only with one that nobody else can read."""

from pathlib import Path

import pytest

from node.common.config import TOKEN_FILE_BYTES_MAX, Config
from node.common.errors import OperationError
from node.gateway.app import load_access_policy


def token(home: Path, mode: int = 0o600, text: str = "secret\n") -> None:
    (home / "gateway.token").write_text(text)
    (home / "gateway.token").chmod(mode)


def test_loopback_needs_no_token(tmp_path: Path) -> None:
    policy = load_access_policy(Config(tmp_path, gateway_names=("Coop.Example",)))
    assert policy.token is None and not policy.is_open and "coop.example" in policy.names


@pytest.mark.parametrize(
    ("typed", "origin", "name"),
    [
        ("https://coop.example", "https://coop.example", "coop.example"),
        ("https://Coop.Example/", "https://coop.example", "coop.example"),
        ("http://coop.example:8080/page", "http://coop.example:8080", "coop.example"),
        ("coop.example", "https://coop.example", "coop.example"),
        ("https://账本.example", "https://xn--8pv585f.example", "xn--8pv585f.example"),
    ],
)
def test_names_and_origins_are_taken_as_people_type_them(
    tmp_path: Path, typed: str, origin: str, name: str
) -> None:
    policy = load_access_policy(Config(tmp_path, gateway_names=(typed,), gateway_origins=(typed,)))
    assert policy.origins == {origin} and name in policy.names


@pytest.mark.parametrize("text", [None, "", "\n"])
def test_elsewhere_needs_one(tmp_path: Path, text: str | None) -> None:
    if text is not None:
        token(tmp_path, text=text)
    with pytest.raises(OperationError) as refused:
        load_access_policy(Config(tmp_path, gateway_host="0.0.0.0"))
    assert refused.value.slug == "gateway.no_token" and "coopd keys token" in refused.value.do
    token(tmp_path)
    assert load_access_policy(Config(tmp_path, gateway_host="0.0.0.0")).token == "secret"


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "utf-16-le", "utf-16-be"])
@pytest.mark.parametrize("form", ["{}", "{}\n", "{}\r\n", "\n  {}  \n\n"])
def test_a_token_counts_however_an_editor_saved_it(tmp_path: Path, encoding: str, form: str) -> None:
    token(tmp_path)
    (tmp_path / "gateway.token").write_bytes(form.format("s3-cr_et").encode(encoding))
    assert load_access_policy(Config(tmp_path)).token == "s3-cr_et"


def test_a_token_file_is_read_as_far_as_its_limit(tmp_path: Path) -> None:
    for spaces, found in ((TOKEN_FILE_BYTES_MAX - 1, "x"), (TOKEN_FILE_BYTES_MAX, None)):
        token(tmp_path, text=" " * spaces + "x")
        assert load_access_policy(Config(tmp_path)).token == found


@pytest.mark.parametrize("mode", [0o640, 0o604, 0o620])
def test_a_token_that_others_can_read_is_refused(tmp_path: Path, mode: int) -> None:
    token(tmp_path, mode)
    with pytest.raises(OperationError) as refused:
        load_access_policy(Config(tmp_path))
    assert refused.value.slug == "gateway.token_mode"
