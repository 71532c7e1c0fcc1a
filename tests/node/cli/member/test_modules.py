"""Modules as members type and read them."""

from tests.cluster.transcript import TRANSCRIPTS
from tests.node.cli.member.typed_transcript import check_transcript
from tests.node.cli.member.typing_member import Village


def test_campaigns_are_switched_on_used_in_both_languages_and_taken_out(typed: Village) -> None:
    check_transcript(typed, TRANSCRIPTS / "campaigns.txt")
