"""Directors ratify a restart in their browsers while the node is stopped, and a member accepts it."""

import re
from textwrap import wrap

import pytest

from node.client.restart_file import describe_restart, read_restart
from node.store.executor import Executor
from node.wallet.officer_codes import derive_spare_key, generate_spare_code
from protocol import codec
from protocol.chain.restart import make_restart
from protocol.chain.validators import EngineKind
from tests.node.cli.member.test_directors import is_applied, propose_restart  # noqa: F401
from tests.protocol.officer_keys import any_of, set_keys
from tests.web.browser import Device
from tests.web.staff.inspection import inspect

pytestmark = pytest.mark.cluster

PASSPHRASE = "seven green lanterns"


def open_restart(device):
    device.go("restart")
    Device.reload(device)
    return device


def test_a_passkey_a_browser_key_and_a_spare_code_sign_a_restart(office_without_names, propose_restart):  # noqa: F811
    office, code = office_without_names, generate_spare_code()
    town, service = office.town, office.town.gateway.service
    service.site = service.site._replace(staff_browser_keys=True)
    with_passkey, with_browser_key = office.laptop("director"), office.make_laptop()
    with_browser_key.open(f"{office.page}staff#link/{office.address('director2')}")
    with_browser_key.choose_browser_key(PASSPHRASE)
    with_browser_key.click("Create the key")
    office.add_key("director2", with_browser_key)
    third = office.who("director3")
    set_keys(office.coop, third, any_of(third, derive_spare_key(code).public_key))

    town.daemon.is_up = False
    open_restart(with_passkey).see("No restart is waiting")
    service.restart_file = file = propose_restart(town)
    shown = describe_restart(read_restart(file))
    open_restart(with_passkey).see(" ".join(wrap(shown["hash"][2:], 4)), "north", "0 of 2")
    inspect(with_passkey, "restart")
    open_restart(with_browser_key).see("Sign as")
    with_browser_key.click(re.search(r"Sign as .*?\(key \d{6}\)", with_browser_key.text())[0])
    with_browser_key.fill("Passphrase", PASSPHRASE)
    with_browser_key.click("Unlock")
    with_browser_key.see("1 of 2")
    by_one = file.read_bytes()
    with_passkey.click("Sign with a passkey")
    with_passkey.see("The restart has enough signatures")
    assert is_applied(town, read_restart(file))

    file.write_bytes(by_one)
    open_restart(with_passkey).click("Use my spare code")
    with_passkey.fill("Spare code", code)
    with_passkey.click("Sign with the spare code")
    with_passkey.see("The restart has enough signatures")
    assert is_applied(town, read_restart(file))


def test_a_phone_that_knows_a_replaced_epoch_follows_only_with_the_boards_code(office_without_names):
    office = office_without_names
    chain, phone = office.town.chain, office.make_laptop()

    def restart(skip):
        record = make_restart(header, EngineKind.RAFT, chain.executor.record.validators, skip)
        chain.store.restart(record)
        chain.executor = Executor(chain.store)
        return record

    header = chain.store.header(office.coop.height)
    phone.open(f"{office.page}#explorer")
    lost, record = restart(1), restart(2)
    known = "0x" + codec.encode(lost.to_value()).hex()
    phone.call("me", "(m, known) => m.keep({ epochs: [...m.me.epochs, known] })", known)
    office.coop.wait(1)
    Device.reload(phone)
    phone.see("Get the restart code from the board")
    assert record.compute_hash().hex() not in phone.text()
    for typed, said in ((lost, "This is not the code"), (record, "north")):
        phone.fill("Restart code", typed.compute_hash().hex().upper())
        phone.click("Accept the restart")
        phone.see(said)
    assert "restart" not in phone.text().lower()
