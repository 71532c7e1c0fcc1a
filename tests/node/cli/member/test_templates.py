"""What needs no module: each template does what its example shows, and a draft is only ever read."""

from pathlib import Path

import pytest

from node.cli.member.drafts import DRAFT_BYTES_MAX
from protocol.params import PROGRAM_INSTRUCTIONS_MAX
from tests.cluster.transcript import TRANSCRIPTS
from tests.node.cli.member.member_shell import Village
from tests.node.cli.member.typed_transcript import check_transcript


def test_the_examples_show_what_their_commands_show(typed: Village) -> None:
    check_transcript(typed, TRANSCRIPTS / "templates.txt")


def test_a_draft_is_said_whatever_the_flags_and_its_comments_never(typed: Village) -> None:
    Path("draft").write_text("# This pays nobody.\nassets.transfer bo CNY 25 -\n")
    before = typed.balance("ada")
    shown = typed.ok("--as ada draft show draft")
    assert typed.balance("ada") == before
    signed = typed.ok("--as ada -y --quiet draft sign draft")
    assert typed.balance("ada") == before - 2_500
    assert all("25.00 CNY" in text and "nobody" not in text for text in (shown, signed))


@pytest.mark.parametrize(
    ("text", "said"),
    [
        ("# nothing\n", "this one has 0"),
        ("shares.buy 1 1\n" * (PROGRAM_INSTRUCTIONS_MAX + 1), f"has {PROGRAM_INSTRUCTIONS_MAX + 1}"),
        ("\ndocs.register @draft advice 0", "line 2: a draft cannot refer to your files"),
        ("shares.buy 1 1\nshares.sell 1", "line 2: shares has no method"),
        ("shares.buy 1 1\n".ljust(DRAFT_BYTES_MAX + 1), "draft"),
        ("shares.buy 1 1\nassets.transfer bo cy CNY 25 -", "More signatures"),
    ],
    ids=["empty", "calls", "file", "method", "bytes", "another's money"],
)
def test_a_bad_draft_signs_nothing(typed: Village, text: str, said: str) -> None:
    Path("draft").write_text(text)
    code, shown = typed("--as ada -y draft sign draft")
    assert code and said in shown, shown
    assert not typed.daemon.submitted


def test_a_draft_at_its_limits_is_read(typed: Village) -> None:
    Path("draft").write_text(("shares.buy 1 1\n" * PROGRAM_INSTRUCTIONS_MAX).ljust(DRAFT_BYTES_MAX))
    assert f"{PROGRAM_INSTRUCTIONS_MAX}. shares.buy" in typed.ok("--as ada draft show draft")
