"""Names in other scripts reach the domain that a browser or a mail server would reach."""

import pytest

from node.cli.member.notices import _make_contact
from node.client.rpc import _parse_address
from node.common.failure import Failure
from node.common.host_names import parse_origin


@pytest.mark.parametrize(
    ("typed", "host"),
    [("Straße.example", "xn--strae-oqa.example"), ("node_1.example", "node_1.example"), ("[::1]", "[::1]")],
)
def test_gateway_and_client_spell_a_host_as_a_browser_does(typed: str, host: str) -> None:
    assert parse_origin(f"{typed}:8443/") == f"https://{host}:8443"
    assert _parse_address(f"https://{typed}:8443").host == host.strip("[]")


@pytest.mark.parametrize(
    ("typed", "address"), [("a@müller.example", "a@xn--mller-kva.example"), ("a@localhost", "a@localhost")]
)
def test_the_domain_of_a_mail_address_is_encoded(typed: str, address: str) -> None:
    assert _make_contact("mail", typed, "en").address == address


@pytest.mark.parametrize("typed", ["a@gmail", "a@mü ller.example", "ü@mail.example"])
def test_a_mail_address_that_cannot_be_meant_is_refused(typed: str) -> None:
    with pytest.raises(Failure) as refused:
        _make_contact("mail", typed, "en")
    assert "notify.bad_address" in refused.value.label
