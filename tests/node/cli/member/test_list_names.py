"""A list pays nobody whose name disagrees with their number, and nobody in a hidden row."""

import base64
from pathlib import Path

import pytest

from node.client import Failure
from node.gateway.directory_service import PAYEE_LOOKUPS_MAX
from node.gateway.methods import directory_members
from tests.node.cli.member.bank_town import RICH, TREASURER, bank_coop, member, town  # noqa: F401
from tests.node.common.saved_tables import KINDS, save

# ruff: noqa: F811

HEAD = "Member No,Name,Amount\n"


def pay(town, text, kind="csv", hidden=()):
    Path("list").write_bytes(save(text, kind, hidden))
    return town.run(RICH, "--yes pay --list list --memo wages")


def check(town, text, kind="csv", hidden=()):
    """Return what the treasurer's screen is told."""
    content, treasurer = base64.b64encode(save(text, kind, hidden)).decode(), town.sign_in(TREASURER)
    params = {"officer": town.address(TREASURER), "name": "list", "content": content, "reference": "wages"}
    while (answer := treasurer.call("staff_checkBatch", **params))["batch"] is None:
        params["ticket"] = answer["ticket"]
    return answer["batch"]


def free(town):
    return [town.coop.ask("assets", "balance", member(one).address, 1).posted for one in (11, 12, 13)]


@pytest.mark.parametrize("kind", KINDS)
def test_a_row_that_may_mean_somebody_else_stops_the_list(town, kind):
    cases = [
        (f"{HEAD}13,Member Thirteen,1.00\n11,Member Twelve,1.20\n", (), "member 11 is Member E"),
        (
            "Member No,Surname,First name,Amount\n13,Thirteen,Member,1\n11,Twelve,Member,2\n",
            (),
            "the row says",
        ),
        ("Employee,Full name,Net pay\n\n11,Member Twelve,1.20\n", (), "under the heading 'Employee'"),
    ]
    if kind != "csv":
        cases.append((f"{HEAD}13,Member Thirteen,1.00\n11,Member Eleven,1.20\n", (3,), "hidden"))
    before = free(town)
    for text, hidden, why in cases:
        code, said = pay(town, text, kind, hidden)
        assert code and "row 3: " in said and why in said and "row 2" not in said
        batch = check(town, text, kind, hidden)
        assert [(one["row"], why in one["why"]) for one in batch["problems"]] == [(3, True)] and not batch[
            "next"
        ]
    assert free(town) == before and not town.daemon.submitted


def test_names_are_compared_under_their_usual_headings(town):
    for heading in ("Account Name", "Beneficiary name", "Member's Name", "Name of member", "户名"):
        (problem,) = check(town, f"Member No,{heading},Amount\n11,Member Twelve,1.20\n")["problems"]
        assert "member 11 is" in problem["why"]


def test_a_named_row_without_a_number_is_not_the_total_of_one_equal_payment(town):
    (problem,) = check(town, f"{HEAD}11,Member Eleven,1.20\n,Member Twelve,1.20\n")["problems"]
    assert problem["row"] == 3 and not check(town, f"{HEAD}11,Member Eleven,1.20\n,Total,1.20\n")["problems"]


def test_the_confirmation_counts_the_rows_that_no_name_confirms(town):
    before, text = free(town), f'{HEAD}11,"ELEVEN, Member",1.00\n12,,2.00\n13,Thirteen,3.00\n'
    assert check(town, text)["unchecked"] == 2
    assert "by member number alone: 2" in pay(town, text).text
    assert [now - then for now, then in zip(free(town), before, strict=True)] == [100, 200, 300]


def test_nobody_searches_the_directory_by_guessing_names(town):
    def ask(*names, who=RICH):
        payees = [{"member": 11, "name": name} for name in names]
        return town.sign_in(who).call("directory_checkPayees", payees=payees)

    most, right = directory_members.WRONG_NAMES_MAX, "Member Eleven"
    assert ask(*[right] * 2 * PAYEE_LOOKUPS_MAX)[-1] == {"agrees": True, "name": None}
    wrong = [f"Guess {number}" for number in range(PAYEE_LOOKUPS_MAX)]
    said = pay(town, HEAD + "".join(f"11,{name},1.00\n" for name in wrong)).text
    assert said.count("member 11 is Member E.") == most and "Eleven" not in said and "not compared" in said
    for name in wrong:
        assert ask(name) == [{"agrees": False, "name": "Member E."}]
    assert "too many payees" in pay(town, f"{HEAD}11,{right},1.00\n").text
    with pytest.raises(Failure):
        ask(right, who="stranger")
