"""How a gateway serves the members' page, and packs its answers."""

import json
import shutil
import struct

import pytest
from starlette.requests import Request

from node.common.web_addresses import WebAddresses
from node.gateway import server
from node.gateway.page_files import FOLDER, Site, load_page, load_staff_page
from node.gateway.page_script import join_modules, strip_layout
from node.gateway.pages import MANIFEST, POLICY, RELATED_ORIGINS, Pages

PAGE = load_page()


@pytest.mark.parametrize(("taken", "chosen"), [("gzip, br", "br"), ("gzip, br;q=0", "gzip")])
def test_a_closed_gateway_serves_every_file_under_the_policy(real_gateway, taken, chosen):
    for path, content in PAGE.files.items():
        answer = real_gateway.request("GET", path, client="192.0.2.7", headers={"accept-encoding": taken})
        assert (answer.content, answer.headers["content-encoding"]) == (content, chosen)
        assert answer.headers["content-security-policy"] == POLICY
        assert ("immutable" in answer.headers["cache-control"]) == (PAGE.digest in path)
    assert (
        real_gateway.request("GET", "/", headers={"if-none-match": answer.headers["etag"]}).status_code == 304
    )
    assert real_gateway.request("GET", "/version").json()["page"] == PAGE.digest
    for coding in ("identity", "gzip;q=0", "zstd, gzip; q=0.0"):
        assert (
            "content-encoding"
            not in real_gateway.request("GET", "/", headers={"accept-encoding": coding}).headers
        )


def test_nothing_else_is_served(gateway):
    for path in (f"/page/{PAGE.digest}/%2e%2e/config.py", "/page/0000000000000000/main.js", "/page/"):
        assert gateway.request("GET", path).status_code == 404
    assert gateway.request("GET", "/", headers={"host": "other.example"}).status_code == 403
    off, addresses = Pages(Site(is_served=False), "lakeside-1"), WebAddresses("", ("https://south.example",))
    assert off.answer(Request({"type": "http", "path": "/"}), addresses).status_code == 404
    assert (
        off.answer(Request({"type": "http", "path": RELATED_ORIGINS}), addresses).body
        == b'{"origins": ["https://south.example"]}'
    )


def test_the_digest_is_of_the_content_alone(tmp_path):
    same, other = (shutil.copytree(FOLDER, tmp_path / name) for name in "ab")
    (other / "screens" / "pay.js").write_text("")
    assert load_page(same).digest == PAGE.digest != load_page(other).digest


@pytest.mark.parametrize(("least", "most", "is_packed"), [(0, 0, True), (1, 9, False), (-9, -1, False)])
def test_answers_are_packed_between_two_sizes(gateway, monkeypatch, least, most, is_packed):
    body = {"jsonrpc": "2.0", "method": "chain_getGenesis", "id": 1}
    plain = gateway.request("POST", "/", json=body).content
    monkeypatch.setattr(server, "PACKED_BYTES_MIN", len(plain) + least)
    monkeypatch.setattr(server, "PACKED_BYTES_MAX", len(plain) + most)
    answer = gateway.request("POST", "/", json=body)
    assert (answer.content, "content-encoding" in answer.headers) == (plain, is_packed)


@pytest.mark.parametrize(
    "text",
    [
        "export let a;",
        "export default 1;",
        "import { a as b } from './c.js';",
        "f(`a\n  b`);",
        "import('./a.js');",
    ],
)
def test_what_would_mean_something_else_once_joined_is_refused(text):
    with pytest.raises(AssertionError, match=r"screens/one\.js"):
        join_modules({"screens/one.js": text + "\n"})


def test_only_layout_is_stripped():
    kept = "/* a */ f('  // b');\ng(); /* c */\n"
    assert strip_layout(f"// one\n  /**\n   * two\n   */\n\n  {kept}") == kept


@pytest.mark.parametrize(("set_name", "shown"), [("Lakeside SACCO", "Lakeside SACCO"), ("", "lakeside-1")])
def test_the_home_screen_icon_bears_the_name_of_the_co_op(set_name, shown):
    answer = Pages(Site(name=set_name), "lakeside-1").answer(
        Request({"type": "http", "path": MANIFEST}), WebAddresses()
    )
    assert json.loads(answer.body)["name"] == shown


def test_the_home_screen_icon_is_a_png_outside_the_first_download(gateway):
    assert f'href="{MANIFEST[1:]}"'.encode() in PAGE.files["/"]
    (icon,) = gateway.request("GET", MANIFEST).json()["icons"]
    answer = gateway.request("GET", icon["src"])
    assert (icon["src"], answer.headers["content-type"]) == ("/apple-touch-icon.png", "image/png")
    assert icon["sizes"] == "{}x{}".format(*struct.unpack(">II", answer.content[16:24]))
    assert not any(b"apple-touch-icon" in content for content in PAGE.files.values())


def test_the_back_office_is_served_under_the_same_policy_and_outside_the_members_cache(gateway):
    staff = load_staff_page()
    for path, content in staff.files.items():
        answer = gateway.request("GET", path, headers={"accept-encoding": "identity"})
        assert (answer.content, answer.headers["content-security-policy"]) == (content, POLICY)
        assert ("immutable" in answer.headers["cache-control"]) == (staff.digest in path)
        assert path.startswith("/staff") and path.encode() not in PAGE.files["/sw.js"]
    assert gateway.request("GET", "/staff/").headers["location"] == "/staff"
    assert gateway.request("GET", "/staff/0000000000000000/main.js").status_code == 404
    assert not any(b"'./staff/" in content for content in PAGE.files.values())


def test_a_screen_of_the_back_office_is_found_by_its_folder(tmp_path):
    copy = shutil.copytree(FOLDER, tmp_path / "web")
    (copy / "staff/vault/locales").mkdir(parents=True)
    for name in ("screen.js", "locales/en.js"):
        (copy / "staff/vault" / name).write_text("export const TEXTS = {};\n")
    (copy / "staff/vault/style.css").write_text(".vault {}\n")
    staff = load_staff_page(copy)
    script, style = (
        staff.files[f"/staff/{staff.digest}/{name}"].decode() for name in ("main.js", "style.css")
    )
    assert "\"vault\": use('./staff/vault/screen.js')" in script and '"vault/en": use(' in script
    assert ".vault {}" in style
    assert staff.digest != load_staff_page().digest and load_page(copy).digest == PAGE.digest
