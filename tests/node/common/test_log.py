"""Logs: one JSON object a line or text, filtered by level, bytes as hex, counted."""

import io
import json
import logging

import pytest

from node.common import log


def test_json_lines_carry_event_level_time_and_values() -> None:
    out = io.StringIO()
    log.set_up("info", "auto", out)
    before = log.messages["warning"]
    log.get_logger("store", node="n1").warning("disk_slow", took_ms=300, key=b"\x01\xff")
    log.get_logger("store").debug("not_shown")
    line = json.loads(out.getvalue())
    assert line["event"] == "disk_slow" and line["level"] == "warning" and line["area"] == "store"
    assert (line["node"], line["took_ms"], line["key"]) == ("n1", 300, "01ff") and "timestamp" in line
    assert log.messages["warning"] == before + 1


def test_a_peer_is_named_by_its_operator(monkeypatch: pytest.MonkeyPatch) -> None:
    key, stranger = "02" + "ab" * 32, "03" + "cd" * 32
    monkeypatch.setitem(log.operators, key, "salt")
    out = io.StringIO()
    log.set_up("info", "json", out)
    log.get_logger("daemon").info("peer.up", peer=key)
    logging.getLogger("coopd.net").warning("no link to peer %s", key)
    log.get_logger("daemon").info("peer.up", peer=stranger)
    assert [json.loads(line).get("peer_operator") for line in out.getvalue().splitlines()] == [
        "salt",
        "salt",
        None,
    ]


def test_text_is_for_people() -> None:
    out = io.StringIO()
    log.set_up("debug", "text", out)
    log.get_logger("net").debug("peer_connected", peer="n2")
    assert "peer_connected" in out.getvalue() and "{" not in out.getvalue()


def test_the_level_may_change_while_running() -> None:
    out = io.StringIO()
    log.set_up("error", "json", out)
    logger = log.get_logger("net")
    logger.info("hidden")
    log.set_up("info", "json", out)
    logger.info("shown")
    assert [json.loads(line)["event"] for line in out.getvalue().splitlines()] == ["shown"]


def test_libraries_log_into_the_same_stream() -> None:
    out = io.StringIO()
    log.set_up("info", "json", out)
    logging.getLogger("node.daemon.net").warning("peer %s is down", "n2")
    logging.getLogger("node.daemon.net").debug("hidden")
    (line,) = [json.loads(line) for line in out.getvalue().splitlines()]
    assert (line["event"], line["level"], line["area"]) == ("peer n2 is down", "warning", "node.daemon.net")


@pytest.mark.parametrize("form", ["json", "text"])
def test_what_a_library_logs_keeps_its_traceback(form: str) -> None:
    out = io.StringIO()
    log.set_up("info", form, out)
    try:
        raise ConnectionError("n2 went away")
    except ConnectionError:
        logging.getLogger("uvicorn.error").exception("it failed")
    logging.getLogger("uvicorn.error").exception("without any")
    first, _, second = out.getvalue().partition("without any")
    assert "it failed" in first and "Traceback" in first and "n2 went away" in first
    assert "NoneType" not in second
