"""A member who was paid together with others finds the own row on the page, and no other."""

import pytest

from node.devtools.localnet.demo_genesis import demo_address
from tests.web.village import at

pytestmark = [pytest.mark.cluster, pytest.mark.slow]


def test_a_payment_to_many_shows_the_own_leg(village, phone):
    zara = village.let_in(phone(), "zara")
    wages = ((demo_address("zara"), 7_001), (demo_address("yusuf"), 8_002))
    village.do("ada", "assets.transfer_many", ..., 1, wages)
    paid = village.ask("tx_list", address=at("zara"), limit=1)["items"][0]
    zara.go(f"explorer/{paid['receipt']['ref']}")
    zara.see("70.01", "Your device verified this")
    assert "80.02" not in zara.text("main")
    wages = ((demo_address("zara"), 6_003), (demo_address("yusuf"), 9_004))
    village.do("ada", "assets.pay_list", ..., 1, wages, b"May wages", 0)
    zara.go("activity")
    zara.see("May wages", "60.03")
    paid = village.ask("tx_list", address=at("zara"), limit=1)["items"][0]
    zara.go(f"explorer/{paid['receipt']['ref']}")
    zara.see("60.03", "Payment list", "Your device verified this")
    assert "90.04" not in zara.text("main") and "150.07" not in zara.text("main")
