"""A proposal says what it would do and what became of it in words."""

from node.cli.member.vote_output import _describe_missing
from tests.node.cli.member.member_shell import Village

DAY = 86_400


def test_a_proposal_names_funds_and_per_cent_and_is_listed(typed: Village) -> None:
    assert typed.ok("vote list") == "there are no proposals to vote on\n"
    typed.ok("--as ada -y propose budget courses 'treasury.transfer 1 2 500'")
    typed.ok("--as ada -y propose products rates 'savings.set_rates 1 [20000,25125]'")
    shown = typed.ok("vote show 1")
    assert 'source 1 "running", target 2 "education", amount 500.00 CNY' in shown
    assert "从 1 号专项资金“running”转 500.00 元到" in typed.ok("--lang zh vote show 1")
    assert "2.5125 %" in typed.ok("vote show 2")
    typed.ok("--as ada -y call voting withdraw 1")
    assert [row["proposal"] for row in typed.json("vote list")] == [2]
    assert [row["state"] for row in typed.json("vote list --all")] == ["withdrawn", "open"]


def test_a_paper_of_an_election_is_no_yes(typed: Village) -> None:
    typed.ok("--as ada -y call-election seat board")
    typed.ok("--as bo -y vote stand 1")
    typed.advance(7 * DAY)
    said = (
        typed.ok("--as ada -y vote rank 1 bo")
        + typed.ok("vote show 1")
        + typed.ok("--as ada vote eligibility 1")
    )
    assert (
        "proposal 1: bo" in said and "ranked ballots 1 of 50" in said and "has cast a ranked ballot" in said
    )
    assert " yes" not in said


def test_a_file_that_is_not_there_is_named(typed: Village) -> None:
    for line in ("docs register gone bylaws", "propose budget x --text @gone", "apply --id-document gone"):
        code, text = typed(f"--as ada -y {line}")
        assert code == 2 and "gone cannot be read" in text


def test_one_missing_vote_is_singular() -> None:
    assert [_describe_missing(count) for count in (1, 2)] == [
        "1 more yes vote needed",
        "2 more yes votes needed",
    ]
