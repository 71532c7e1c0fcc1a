"""A gateway serves https by its settings, and takes a renewed certificate at a reload."""

import signal
import ssl

import httpx
import pytest

from node.devtools.localnet.cluster import find_ports
from node.gateway.page_files import load_page
from tests.cluster.proxied import NAME, make_certificate
from tests.cluster.real_cluster import coopd, own_port, wait_until
from tests.cluster.running_node import RunningNode


@pytest.mark.cluster
def test_https_with_a_certificate_that_is_renewed(tmp_path):
    certificate = make_certificate(tmp_path)
    files = {
        "gateway_tls_certificate": str(certificate),
        "gateway_tls_key": str(certificate.with_suffix(".key")),
    }
    node = RunningNode(
        tmp_path / "ln", own_port(), gateway_with_node=True, gateway_tls_host="127.0.0.1", **files
    )
    port = find_ports(node.node.listen_port + 99, 1) + 1

    def is_served(trust):
        try:
            with httpx.Client(verify=trust) as client:
                return (
                    client.get(f"https://127.0.0.1:{port}/", extensions={"sni_hostname": NAME}).content
                    == load_page().files["/"]
                )
        except httpx.TransportError:
            return False

    node.start(COOPD_GATEWAY_TLS_PORT=str(port))
    try:
        node.wait_ready()
        old = ssl.create_default_context(cafile=certificate)
        certificate.write_text("half written")
        assert (
            "The gateway's certificate cannot be used" in coopd("check", home=node.home, check=False).stdout
        )
        node.process.send_signal(signal.SIGHUP)
        node.wait_for("settings.refused")
        wait_until(lambda: is_served(old), "the old certificate is still served")
        new = ssl.create_default_context(cafile=make_certificate(tmp_path))
        node.process.send_signal(signal.SIGHUP)
        wait_until(lambda: is_served(new), "the new certificate is served")
    finally:
        node.end()
