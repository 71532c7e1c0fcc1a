"""One browser and one village for a module; devices for a test, none of which may have logged an error."""

from contextlib import closing

import pytest

from tests.web.browser import Chromium, Device
from tests.web.village import Village


@pytest.fixture(scope="module")
def browser(tmp_path_factory):
    with closing(Chromium(tmp_path_factory.mktemp("chromium"))) as running:
        yield running


@pytest.fixture(scope="module")
def village(browser, tmp_path_factory):
    running = Village(tmp_path_factory.mktemp("web") / "ln")
    yield running
    running.net.stop()


@pytest.fixture
def phone(browser):
    devices = []

    def make(**options):
        devices.append(Device(browser, **options))
        return devices[-1]

    yield make
    complaints = [one for device in devices for one in device.complaints()]
    for device in devices:
        device.close()
    assert complaints == []


@pytest.fixture
def laptop(phone):
    return lambda: phone(is_phone=False)
