"""Show what the board should review when the co-op adopts internal control."""

from contextlib import closing
from typing import Any

from node.backoffice.controls.adoption import Review, review_history
from node.cli.operator.target_node import TargetNode
from node.cli.session import tr
from node.store.store import Store
from protocol.addresses import choose_hrp, format_address
from protocol.chain.genesis import list_pinned_versions
from protocol.contracts.restrictions import CONTROLS_ID


def describe_review(place: TargetNode, *, is_adopted: bool) -> tuple[dict[str, Any], list[str]]:
    """Return the review for programs and for people. After the adoption only unmarked accounts remain."""
    genesis = place.genesis
    if any(isinstance(pin, tuple) and pin[0] == CONTROLS_ID for pin in list_pinned_versions(genesis)):
        return {}, []
    with closing(Store.open(place.configs[0].store_path, readonly=True)) as store:
        review = review_history(store)
    shown = _to_json(review, choose_hrp(genesis.is_dev))
    if is_adopted:
        return shown, _describe_recovered(shown["recovered"]) if review.recovered else []
    lines = [*_describe_appointments(shown["appointments"]), *_describe_recovered(shown["recovered"])]
    if review.first_height > 1:
        lines.append(
            tr(
                "This node has no blocks below {height:,}. Run this on a node with the whole history too.",
                height=review.first_height,
            )
        )
    return shown, lines


def _to_json(review: Review, hrp: str) -> dict[str, Any]:
    return {
        "appointments": [
            {
                "holder": format_address(holder, hrp),
                "role": role,
                "by": None if by is None else format_address(by, hrp),
                "height": height,
            }
            for holder, role, by, height in review.appointments
        ],
        "recovered": [
            {"account": format_address(account, hrp), "height": height}
            for account, height in review.recovered
        ],
        "firstHeight": review.first_height,
    }


def _describe_appointments(rows: list[dict[str, Any]]) -> list[str]:
    if not rows:
        return [tr("No officer was appointed by one director alone.")]
    unknown = tr("a stored program")
    return [
        tr("These officers were appointed by one director alone, and will count as second persons:"),
        *[
            tr(
                "  {holder} as {role}, by {by} in block {height:,}",
                holder=row["holder"],
                role=row["role"],
                by=row["by"] or unknown,
                height=row["height"],
            )
            for row in rows
        ],
        tr(
            "Check that each is a real, separate person. To dismiss one: coop call members revoke_role "
            "ADDRESS ROLE"
        ),
    ]


def _describe_recovered(rows: list[dict[str, Any]]) -> list[str]:
    if not rows:
        return [tr("No account was recovered or given to an executor.")]
    return [
        tr("These accounts were recovered or given to an executor, and still speak for their first key:"),
        *[
            tr("  {account} in block {height:,}", account=row["account"], height=row["height"])
            for row in rows
        ],
        tr(
            "Once internal control runs, the board marks each by a resolution: coop call controls mark "
            "ADDRESS"
        ),
    ]
