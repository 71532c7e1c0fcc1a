"""The list of a monthly review, and the digest by which its three signers know that they read one list."""

import json
from collections.abc import Iterable
from typing import Any

from node.client.rpc import RpcClient
from protocol import crypto


def compute_digest(through: int, items: Iterable[dict[str, Any]]) -> bytes:
    """Compute the digest of the items of `controls_getReview`.

    It leaves out the postings on officers' accounts. They grow when somebody takes office while the review
    waits for its signatures, which must not void it.
    """
    listed = [
        [
            item["ref"],
            item["program"],
            item["signers"],
            item["approvers"],
            [
                [act[name] for name in ("duty", "asset", "amount", "maker", "subject")]
                for act in item["counted"]
            ],
        ]
        for item in items
        if item["heading"] != "own_accounts"
    ]
    return crypto.sha256(json.dumps(["coopd review", through, listed]).encode())


def fetch_review(client: RpcClient, through: int | None = None) -> dict[str, Any]:
    """Return the review up to a block with all its items; by default, up to the newest block."""
    review: dict[str, Any] = {"through": through, "next": 0}
    items: list[dict[str, Any]] = []
    while review["next"] is not None:
        review = client.call("controls_getReview", through=review["through"], skip=review["next"])
        items += review["items"]
    return review | {"items": items}
