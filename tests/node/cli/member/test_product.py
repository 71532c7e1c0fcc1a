"""Products, offices and types of votes are made and changed by name, by members and by the board."""

import time
from collections.abc import Callable, Iterator
from contextlib import redirect_stderr, redirect_stdout
from inspect import Parameter, signature
from io import StringIO
from pathlib import Path
from typing import Any

import pytest

from node.backoffice.terms.all_forms import FORMS
from node.cli.coop import app
from node.cli.member.board import propose as propose_together
from node.cli.member.member_session import session
from node.cli.member.product import new, show
from node.cli.member.proposals import propose
from node.cli.terminal import QUIET
from node.common.failure import Failure
from node.devtools.localnet.demo_coop import board_policy
from node.devtools.localnet.demo_genesis import demo_phrase
from protocol.addresses import format_address
from protocol.contracts.policies import compute_address
from tests.node.cli.member.in_process import open_session
from tests.node.small_chain import SmallChain

Coop = Callable[..., str]


@pytest.fixture(scope="module")
def coop(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Coop]:
    """Type a command in one village for all tests; returns what it prints, notes before signing included."""
    folder = tmp_path_factory.mktemp("village")
    chain = SmallChain(folder / "store", (int(time.time()) - 60) * 1_000, is_village=True)
    chain.commit()
    with pytest.MonkeyPatch.context() as patch:
        for _ in open_session(chain, folder / "home", patch):
            for name in ("dan", "eve", "fay", "gus"):
                session.home.keyring.recover(name, demo_phrase(name), None)
            board = format_address(compute_address(board_policy()), session.home.chain().hrp)
            session.home.save_contacts({"board": board})

            def run(*words: str, who: str = "ada") -> str:
                patch.setattr(session, "acts_as", who)
                with redirect_stdout(StringIO()) as out, redirect_stderr(out):
                    app(words, **QUIET)
                return out.getvalue()

            yield run


def find(name: str) -> dict[str, Any]:
    """Return the newest loan product of a name."""
    rows = session.client().call("lending_products")["value"]
    return [row for row in rows if row["name"] == name][-1]


def decide(coop: Coop, pending: int, *words: str) -> None:
    """Let the board propose and approve something."""
    coop("multisig", "propose", "board", *words, who="dan")
    for who in ("eve", "fay"):
        coop("multisig", "approve", str(pending), who=who)


def test_the_board_makes_a_product_from_a_file_and_changes_one_line_of_it(coop: Coop, tmp_path: Path) -> None:
    file = tmp_path / "fees.toml"
    file.write_text(coop("product", "new", "loan", "--name", "School Fees", "--rate", "4 %"))
    decide(coop, 1, "--file", str(file))
    made = find("School Fees")
    assert (made["ratePpm"], made["rowsMax"], made["principalMax"]) == (40_000, 48, "10000000")

    text = coop("product", "show", "School Fees", "--toml")
    assert 'rate = "4 %" ' in text
    file.write_text(text.replace('rate = "4 %"', 'rate = "3.5 %"'), encoding="utf-16")
    decide(coop, 2, "--file", str(file))
    changed = find("School Fees")
    assert changed == {**made, "product": made["product"] + 1, "ratePpm": 35_000}
    assert "School Fees, closed" in coop("product", "list", "loan")
    assert "rate               3.5 %" in coop("product", "show", "School Fees")


def test_members_see_by_name_what_a_proposal_changes(coop: Coop) -> None:
    coop("propose", "--change", "vote bylaw", "--quorum", "40 %")
    coop("propose", "--change", "thirty days", "--rate", "3.5 %")
    coop("propose", "--new", "loan", "--like", "small loan", "--name", "Roof", "--most", "2000")
    shown = [coop("vote", "show", str(number)) for number in (1, 2, 3)]
    assert "Proposal type: bylaw, changed\n    quorum             40 % instead of 30 %" in shown[0]
    assert "thirty days, changed\n    rate               3.5 % instead of 3 %" in shown[1]
    assert "Savings product: thirty days: rate 3.5 %" in shown[1]
    assert 'Roof, based on "small loan"\n    most               2,000.00 instead of 10,000.00' in shown[2]
    types = [session.client().call("gov_get", proposal=number)["type"] for number in (1, 2, 3)]
    assert types == ["bylaw", "products", "products"]


def test_an_account_of_one_key_acts_at_once(coop: Coop) -> None:
    assert "assets.transferred" in coop("multisig", "propose", "ada", "assets.transfer bo CNY 5 -")


def test_whoever_decides_reads_what_takes_the_place_of_what(coop: Coop) -> None:
    coop("multisig", "propose", "board", "--change", "loan small loan", "--most", "12,000", who="dan")
    shown = coop("multisig", "show", coop("multisig", "list", "board").split()[-1])
    assert shown.endswith(
        """  New loan product: small loan, based on "small loan"
    most               12,000.00 instead of 10,000.00: largest loan
  Loan product: small loan, closed
"""
    )


def test_a_setting_is_compared_with_what_is_set_now(coop: Coop) -> None:
    said = coop("propose", "--new", "payments", "--one-up-to", "300", "--dry-run", who="gus")
    assert said.startswith("Payment approvals, changed\n  one_up_to          300.00 instead of 200.00")


def test_what_is_decided_is_said_in_chinese(coop: Coop, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(session.terminal, "language", "zh")
    said = coop("propose", "--change", "thirty days", "--rate", "3.6 %", "--dry-run", who="gus")
    assert said.startswith("存款品种：thirty days（改动）\n  rate               3.6 %（原为 3 %）：年利率")
    assert "# 每笔最多" in coop("product", "new", "loan")


@pytest.mark.parametrize(
    ("words", "why"),
    [
        (("--change", "thirty days", "--notice", "20 days"), "notice: this value cannot be changed"),
        (("--change", "5", "--rate", "4 %"), "savings 5, vote 5"),
        (("--change", "thirty days"), "it does not differ"),
        (("--new", "lown"), "there is nothing called lown"),
        (("--rate", "4 %"), "you did not specify which item --rate applies to"),
        (("--new", "loan", "--change", "small loan"), "both a new item and a change"),
        (("a", "b", "treasury.approve 1", "--new", "loan"), "calls cannot be combined with items"),
        ((), "it has no type, or no title"),
    ],
)
def test_what_cannot_be_decided_is_said(coop: Coop, words: tuple[str, ...], why: str) -> None:
    with pytest.raises(Failure) as refused:
        coop("propose", *words)
    assert why in refused.value.why


def test_a_file_is_refused_with_all_its_problems_and_lines(coop: Coop, tmp_path: Path) -> None:
    file = tmp_path / "fees.toml"
    file.write_text('[[loans]]\nname = "Fees"\nrat = "4 %"\n\n[offfices]\nname = "x"\n[[loans]]\nrate = 4\n')
    with pytest.raises(Failure) as refused:
        coop("propose", "--file", str(file))
    assert [line.split(": ")[:3] for line in refused.value.why.split("\n")] == [
        ["fees.toml, line 3", "loan Fees", "rat"],
        ["fees.toml, line 8", "loan", "rate"],
        ["fees.toml, line 5", "offfices", "one of these sections"],
    ]


def test_a_board_is_told_what_members_alone_decide(coop: Coop) -> None:
    with pytest.raises(Failure, match="This account cannot decide it") as refused:
        coop("multisig", "propose", "board", "--change", "vote bylaw", "--quorum", "40 %", who="dan")
    assert refused.value.why == "voting.set_policy requires a vote of the members."
    with pytest.raises(Failure, match="Nothing was proposed"):
        coop("multisig", "propose", "board", who="dan")


def test_no_value_has_the_name_of_another_option(coop: Coop) -> None:
    """Else the other option would take what is typed for the value."""
    commands = (app.meta.default_command, propose, propose_together, new, show)
    taken = {
        name
        for command in commands
        for name, parameter in signature(command).parameters.items()
        if parameter.kind is Parameter.KEYWORD_ONLY and name != "values"
    }
    assert {"quiet", "hearing", "file"} <= taken
    assert not taken & {key.name for form in FORMS.values() for key in form.keys}
    assert 'kind = "group"' in coop("product", "new", "savings", "--kind", "group")
    assert "kind" in coop("propose", "--new", "savings", "--kind", "group", "--dry-run", who="gus")
