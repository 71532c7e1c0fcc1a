"""The five limits of a founding: one place for each in the file, and the same amounts on the chain."""

import tomllib

import pytest

from node.backoffice.founding.limits import USUAL_SHARES
from node.backoffice.founding.plan_writer import find_lost, format_founding
from tests.node.backoffice.founding.folders import make_folder
from tests.node.backoffice.founding.test_separation import refuse, summarise
from tests.protocol.founded import Founded

GROUP = [200, 5_000, 10_000, 50_000, 100_000]
LARGE = [3_000, 70_000, 400_000, 2_000_000, 9_000_000]


@pytest.mark.parametrize(
    ("kind", "said", "expected"),
    [
        ("sacco", {}, [1_000, 25_000, 50_000, 250_000, 500_000]),
        ("village", {}, GROUP),
        ("village", {"shares": {"price": "100"}}, GROUP),
        ("sacco", {"limits": dict(zip(USUAL_SHARES, map(str, LARGE), strict=True))}, LARGE),
    ],
)
def test_the_chain_and_its_tellers_begin_with_the_five_amounts(kind, said, expected):
    coop = Founded(kind, 3, 3, **said)
    amounts, till = coop.ask("controls", "amounts", 1), coop.ask("assets", "cashier", coop.till.address, 1)
    assert [getattr(amounts, name) / 100 for name in USUAL_SHARES] == expected
    assert (till.four_eyes_limit, till.float_limit) == (amounts.counter, amounts.till)
    assert coop.ask("controls", "cash_ceiling", 1).held > amounts.review


def test_the_village_loan_takes_two_approvals_from_form_3_on():
    loans = [Founded("village", 3, 3, form=form).ask("lending", "product", 1) for form in (2, 3)]
    assert [one.approvals for one in loans] == [3, 2]


def test_a_draft_with_the_keys_of_an_earlier_form_keeps_its_amounts():
    draft = {"kind": "sacco", "currency": {"symbol": "KES", "decimals": 2}}
    draft |= {"cashiers": {"most_cash": "90,000"}, "payments": {"two_up_to": "8,000"}}
    text = format_founding(draft)
    written = tomllib.loads(text)
    assert [*written["limits"].values()] == ["1,000.00", "25,000.00", "80,000.00", "90,000.00", "800,000.00"]
    assert find_lost(draft, written) == [] and "most_cash" not in text and format_founding(written) == text
    assert find_lost(draft | {"limits": {"till": "1"}}, written) == ["cashiers.most_cash"]


@pytest.mark.parametrize("limits", [{"payment": "999"}, {"review": "49,000"}, {"till": "0"}, {"petty": "x"}])
def test_a_wrong_limit_is_named_with_its_line(tmp_path, limits):
    ((slug, place, why),) = refuse(make_folder(tmp_path / "f", limits=limits))
    assert slug == "found.amount" and "line" in place and f"limits.{next(iter(limits))}" in why


def test_the_summary_names_the_limits_and_none_can_be_written_twice(tmp_path):
    folder = make_folder(tmp_path / "f", limits={"payment": "80,000"})
    summary = "\n".join(summarise(folder))
    assert "the payment limit 80,000.00" in summary and "keep the books: 580,000.00" in summary
    file = folder / "founding.toml"
    file.write_text(file.read_text().replace("[cashiers]", '[cashiers]\nmost_cash = "5"'))
    assert [why for *_, why in refuse(folder)] == [
        "cashiers.most_cash follows from [limits]; remove this line"
    ]
