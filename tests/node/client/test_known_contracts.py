"""A command loads the contracts that it names, and knows them as the registry does."""

import subprocess
import sys

from node.client.known_contracts import BUILTIN_NAMES, INSTALLED
from protocol.builtins import LATEST
from protocol.modules import MODULES
from protocol.types import Address


def test_every_builtin_and_module_is_found_by_number_name_and_address() -> None:
    assert {one.id: one.name for one in LATEST.contracts} == BUILTIN_NAMES
    for one in (*LATEST.contracts, *MODULES):
        assert INSTALLED.get(one.id) is one and INSTALLED.get(one.name) is one
        assert INSTALLED.find_name(one.address) == one.name
        assert INSTALLED.get_method(one.id, one.methods[0].id) == (one, one.methods[0])


def test_what_does_not_exist_is_not_found() -> None:
    assert INSTALLED.get(999) is INSTALLED.get("documents") is INSTALLED.find_name(Address(bytes(20))) is None
    assert INSTALLED.get_method(999, 1) is INSTALLED.get_method(LATEST.by_name["shares"].id, 999) is None


def test_builtins_are_loaded_without_the_registry_and_its_modules() -> None:
    code = (
        "import sys; from node.client.known_contracts import *\n"
        "print(INSTALLED.find_name(INSTALLED.get('shares').address), 'protocol.modules' in sys.modules)"
    )
    ran = subprocess.run([sys.executable, "-c", code], capture_output=True, text=True, check=True)
    assert ran.stdout.split() == ["shares", "False"]
