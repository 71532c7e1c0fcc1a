"""Whom `coopd import ui` answers, and what it takes: the real command, by HTTP."""

import http.client
import json
import os
import socket
from contextlib import closing
from urllib.parse import urlencode, urlsplit

import pytest

from node.backoffice.importer.options import GivenOptions
from node.backoffice.importer.parsing.input_files import FILE_BYTES_MAX
from node.backoffice.importer.uploads import FILES_MAX, NAME_BYTES_MAX, save_upload
from node.backoffice.importer.workbench import Task, Workbench
from node.cli.operator.import_page.local_server import ORDER_BYTES_MAX
from node.common.errors import OperationError
from node.gateway.pages import POLICY
from tests.patience import PATIENCE_SECONDS
from tests.web.books_command import page_without_node

CALLS = ["GET state", "PUT file", "DELETE file", "POST read", "POST answer", "POST make", "POST load"]


class Page:
    def __init__(self, link, folder):
        self.link, self.folder = urlsplit(link), folder

    def request(self, method, path, body=None, **headers):
        headers = {"authorization": f"Bearer {self.link.fragment}"} | headers
        with closing(http.client.HTTPConnection(self.link.netloc, timeout=PATIENCE_SECONDS)) as line:
            line.request(method, path, body, headers)
            answer = line.getresponse()
            return answer, answer.read()

    def refusal(self, *request, **headers):
        """Return the code of the refusal, None if there is none."""
        answer, body = self.request(*request, **headers)
        return None if answer.status == 200 else json.loads(body)["refusal"]["lines"][-1].split()[-1]

    def put(self, name, content=b"x"):
        return self.refusal("PUT", f"/api/file?{urlencode({'name': name})}", content)

    def list_all(self):
        return sorted(str(path) for path in self.folder.parent.rglob("*"))


@pytest.fixture(scope="module")
def page(tmp_path_factory):
    folder = tmp_path_factory.mktemp("page")
    with page_without_node(folder, "06-dates-unclear") as link:
        yield Page(link, folder / "books")


def test_the_page_comes_under_the_policy_and_tells_nothing_without_the_secret(page):
    for path in ("/", "/main.js", "/style.css", "/icon.svg"):
        answer, body = page.request("GET", path, authorization="")
        assert (answer.status, answer.headers["content-security-policy"]) == (200, POLICY)
        assert answer.headers["cache-control"] == "no-store" and page.link.fragment.encode() not in body
    assert page.link.hostname == "127.0.0.1" and len(page.link.fragment) >= 43


@pytest.mark.parametrize("call", CALLS)
def test_every_call_needs_the_secret_and_our_own_host_and_origin(page, call):
    method, name = call.split()
    request, before = (method, f"/api/{name}?name=a.csv", b"{}"), page.list_all()
    for wrong in (
        {"authorization": ""},
        {"authorization": f"Bearer {page.link.fragment[:-1]}"},
        {"authorization": "Bearer é"},
        {"host": f"other.example:{page.link.port}"},
        {"origin": "http://other.example"},
        {"origin": "http://127.0.0.1"},
        {"origin": "null"},
    ):
        assert page.refusal(*request, **wrong) == "books.link", wrong
    assert page.list_all() == before


def test_files_of_the_folder_are_never_served(page):
    assert page.put("members.csv") is None
    for path in ("/members.csv", "/books/members.csv", "/api/file?name=members.csv"):
        assert page.request("GET", path)[0].status == 404
    assert (page.folder.stat().st_mode & 0o777, (page.folder / "members.csv").stat().st_mode & 0o777) == (
        0o700,
        0o600,
    )


def test_a_name_is_never_a_path(page):
    before, outside = page.list_all(), str(page.folder.parent / "given.json")
    for name in (
        "",
        ".",
        "..",
        "../given.json",
        "../a.csv",
        "a/b.csv",
        "a\\b.csv",
        outside,
        ".a.csv",
        "a\0.csv",
    ):
        assert page.put(name) == "books.file_name", name
        assert page.refusal("DELETE", f"/api/file?{urlencode({'name': name})}") == "books.file_name", name
    assert page.list_all() == before


def test_a_link_in_the_folder_is_replaced_and_not_followed(tmp_path):
    (folder := tmp_path / "books").mkdir()
    (tmp_path / "other").write_text("kept")
    (folder / "a.csv").symlink_to(tmp_path / "other")
    save_upload(folder, "a.csv", b"new")
    assert ((tmp_path / "other").read_text(), (folder / "a.csv").read_text()) == ("kept", "new")


def test_the_length_of_a_name(page):
    name = "账" * 10 + "a" * (NAME_BYTES_MAX - 34) + ".csv"
    assert [page.put(name), page.put(f"a{name}")] == [None, "books.file_name"]


def test_the_size_of_a_file(page):
    sizes = (FILE_BYTES_MAX, FILE_BYTES_MAX + 1)
    assert [page.put("large.csv", bytes(size)) for size in sizes] == [None, "books.too_large"]
    assert (page.folder / "large.csv").stat().st_size == FILE_BYTES_MAX
    assert page.refusal("DELETE", "/api/file?name=large.csv") is None


def test_the_size_of_an_order(page):
    bodies = [b'{"root": ""}'.ljust(size) for size in (ORDER_BYTES_MAX, ORDER_BYTES_MAX + 1)]
    assert [page.refusal("POST", "/api/load", body) for body in bodies] == [
        "books.not_now",
        "books.too_large",
    ]


def test_the_number_of_files(tmp_path):
    for number in range(FILES_MAX - 1):
        (tmp_path / f"{number}.csv").touch()
    for name in ("last.csv", "last.csv", "answers.toml"):
        save_upload(tmp_path, name, b"")
    with pytest.raises(OperationError) as refused:
        save_upload(tmp_path, "one more.csv", b"")
    assert refused.value.slug == "books.too_many"


def test_an_upload_that_breaks_off_leaves_the_file_as_it_was(page):
    assert page.put("half.csv", b"whole") is None
    head = f"PUT /api/file?name=half.csv HTTP/1.1\r\nHost: {page.link.netloc}\r\nContent-Length: 9\r\n"
    with socket.create_connection((page.link.hostname, page.link.port), PATIENCE_SECONDS) as line:
        line.sendall(f"{head}Authorization: Bearer {page.link.fragment}\r\n\r\nhalf".encode())
        line.shutdown(socket.SHUT_WR)
        assert line.recv(1) == b""
    assert page.refusal("GET", "/api/state") is None
    assert (page.folder / "half.csv").read_bytes() == b"whole"


@pytest.mark.parametrize(
    "body", [b"", b"[]", b'{"cutOver": 1}', b'{"cutOver": "\xff"}', b'{"a":' + b"[" * 9_999]
)
def test_a_malformed_order_is_named(page, body):
    assert page.refusal("POST", "/api/read", body) == "books.request"
    assert page.refusal("GET", "/api/state?problems=-1") == "books.request"


def test_damaged_answers_and_odd_names_are_shown_and_stop_nothing(page):
    odd = page.folder / os.fsdecode(b"caf\xe9.csv")
    assert page.put("answers.toml", b"cut_over = ") is None
    odd.touch()
    state = json.loads(page.request("GET", "/api/state", **{"accept-language": "zh"})[1])
    assert "answers.toml" in "".join(state["trouble"]["lines"]) and not state["trouble"]["lines"][0].isascii()
    assert {"name": "caf?.csv", "bytes": 0} in state["files"]
    (page.folder / "answers.toml").unlink()


def test_no_file_changes_under_a_task(tmp_path):
    bench = Workbench(tmp_path, GivenOptions(), None)
    bench.task = Task("read")
    with pytest.raises(OperationError) as refused:
        bench.put_file("a.csv", b"")
    assert (refused.value.slug, os.listdir(tmp_path)) == ("books.not_now", [])
