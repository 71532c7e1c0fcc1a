"""RSA blind signatures against the vectors of RFC 9474, and against another implementation of RSASSA-PSS."""

import json
from pathlib import Path

import pytest
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import padding, rsa

from protocol.elections import blind_rsa

VECTORS = json.loads((Path(__file__).parents[2] / "vectors" / "rfc9474" / "vectors.json").read_text())


@pytest.mark.parametrize("variant", VECTORS)
def test_each_step_of_a_published_vector(variant: str) -> None:
    data = {name: bytes.fromhex(value) for name, value in VECTORS[variant].items()}
    p, q, n, inverse = (int.from_bytes(data[name]) for name in ("p", "q", "n", "inv"))
    message, salt, factor = data["prepared_msg"], data["salt"], pow(inverse, -1, n)
    assert blind_rsa.encode_message(n, message, salt) == int.from_bytes(data["encoded_msg"])
    assert blind_rsa.blind(n, message, salt, factor) == data["blinded_msg"]
    assert blind_rsa.sign_blinded(p, q, data["blinded_msg"]) == data["blind_sig"]
    assert blind_rsa.unblind(n, data["blind_sig"], factor) == data["sig"]
    assert blind_rsa.verify(n, message, data["sig"], len(salt))
    assert not blind_rsa.verify(n, message + b"!", data["sig"], len(salt))
    assert not blind_rsa.verify(n, message, data["sig"], 48 - len(salt))
    with pytest.raises(ValueError, match="invertible"):
        blind_rsa.blind(n, message, salt, p)


def test_a_signature_of_openssl_holds_in_one_form_only() -> None:
    key = rsa.generate_private_key(blind_rsa.EXPONENT, 2_048)
    n = key.public_key().public_numbers().n
    signature = key.sign(b"ballot", padding.PSS(padding.MGF1(hashes.SHA384()), 48), hashes.SHA384())
    assert blind_rsa.verify(n, b"ballot", signature)
    others = (
        b"\x00" + signature,
        signature[1:],
        (int.from_bytes(signature) + n).to_bytes(257),
        b"",
        bytes(256),
    )
    assert not any(blind_rsa.verify(n, b"ballot", one) for one in (*others, b"\xff" * 256))
