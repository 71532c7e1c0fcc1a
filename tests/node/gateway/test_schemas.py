"""Calls and events are shown by their names, whichever version of a contract brought them."""

from dataclasses import replace
from typing import Any

from node.gateway.schemas import event_form, program_form
from protocol.builtins import REGISTRY
from protocol.chain.receipt import Event
from protocol.vm.contract import Registry


def test_what_a_later_version_adds_has_its_name(gateway: Any) -> None:
    first = REGISTRY.by_name["grants"]
    method = replace(first.methods[1], id=99, name="added")
    event = replace(first.events[0], id=99, name="told", fields=())
    later = replace(first, version=2, methods=(method,), events=(event,))
    facts = replace(gateway.service.facts, registry=Registry((first,), REGISTRY.has_role, newer=(later,)))
    calls = tuple((first.id, number, 0, (bytes(20), 1)) for number in (2, 99, 98))
    assert [one.method for one in program_form(((), calls), [], facts)] == ["revoke", "added", "98"]
    assert event_form(Event(first.id, 99, ()), facts).event == "told"
