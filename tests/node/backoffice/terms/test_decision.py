"""A decision says what is new or changes, in which values, and by which steps."""

import pytest

from node.backoffice.terms.context import Coop, Currency, Existing
from node.backoffice.terms.decision import Decision, decide, recognise
from node.backoffice.terms.form import BadTerms, Form, read_terms
from node.backoffice.terms.products import LOAN, SAVINGS, SHARES

KES, USD = Currency(1, "KES", 2), Currency(2, "USD", 2)
BARE = Coop("sacco", (KES, USD), 500_00)
MADE = {
    form.name: Existing(3, name, read_terms(form, {"name": name}, BARE).arguments)
    for form, name in ((LOAN, "Normal Loan"), (SAVINGS, "Regular Savings"), (SHARES, "Member Share"))
}


def find_made(form: str, name: str) -> Existing | None:
    known = MADE.get(form)
    return known if known is not None and name in (known.name, str(known.number)) else None


SACCO = Coop(
    "sacco",
    (KES, USD),
    500_00,
    find_existing=find_made,
    list_existing=lambda form: (MADE[form].name,) if form in MADE else (),
)


def values_of(decision: Decision) -> dict[str, tuple[object, object]]:
    return {found.key.name: (found.value, found.usual) for found in decision.differences}


def test_something_new_differs_from_its_template_and_in_its_currency() -> None:
    found = decide(LOAN, {"name": "Fees", "like": "flat", "rate": "24 %", "currency": "USD"}, SACCO)
    assert values_of(found) == {"currency": ("USD", "KES"), "rate": ("24 %", "60 %")}
    assert [step.name for step in found.steps] == ["lending.create_product"]


@pytest.mark.parametrize(
    ("form", "table", "steps", "last"),
    [
        (LOAN, {"rate": "11 %"}, ["lending.create_product", "lending.close_product"], (3,)),
        (SAVINGS, {"rate": "3 %"}, ["savings.set_rates"], (3, (30_000,))),
        (SHARES, {"most": 9}, ["shares.set_terms"], (3, 5, 9, 30, 1_000, 10_000, 50_000)),
    ],
)
def test_a_change_takes_the_steps_of_its_form(
    form: Form, table: dict[str, object], steps: list[str], last: tuple[object, ...]
) -> None:
    found = decide(form, {"changes": 3, **table}, SACCO)
    assert [step.name for step in found.steps] == steps
    assert found.steps[-1].arguments == last
    assert list(values_of(found)) == list(table)
    (again,) = [recognise(step, SACCO) for step in found.steps[:1]]
    assert again is not None and values_of(again) == values_of(found)


def test_what_never_changes_is_refused_by_its_key() -> None:
    with pytest.raises(BadTerms) as refused:
        decide(SHARES, {"changes": "Member Share", "price": "600", "name": "Share", "most": 9}, SACCO)
    assert [(one.slug, one.key) for one in refused.value.problems] == [
        ("terms.fixed", "name"),
        ("terms.fixed", "price"),
    ]


def test_what_is_not_there_cannot_change() -> None:
    with pytest.raises(BadTerms, match="the name of an existing loan product of this co-op"):
        decide(LOAN, {"changes": "Old Loan"}, SACCO)
