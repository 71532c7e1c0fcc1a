"""Tables become the arguments of a contract's method and come back whole; what is wrong is named at once."""

from typing import Any

import pytest

from node.backoffice.terms.all_forms import FORMS, LOAN
from node.backoffice.terms.context import Coop, Currency
from node.backoffice.terms.form import BadTerms, Form, read_terms, write_terms
from node.backoffice.terms.toml_writer import format_table
from node.common.i18n.message import Message
from node.common.toml_file import TomlFile
from protocol.types import Address

FOUNDER = Address(bytes(20))
SACCO = Coop(
    "sacco",
    (Currency(1, "KES", 2), Currency(2, "USD", 2)),
    500_00,
    funds={"Education": 2},
    find_address=lambda _: FOUNDER,
    name_of=lambda _: "wema",
)
"""Its tables have every currency, fund and class that templates name."""
ASKED = {
    "vote": {"number": 1},
    "charge": {"like": "insurance"},
    "account": {"name": "main", "start_day": "2027-02-28", "opening": "-5", "numbers": ["12 34"]},
    "employer": {"name": "Schools Board"},
    "cashier": {"cashier": "wema"},
    "appropriation": {"fund": "Education", "amount": "300.00"},
}
"""What no template can know."""


@pytest.mark.parametrize("form", FORMS.values(), ids=FORMS)
def test_a_table_is_written_whole_and_read_back(form: Form) -> None:
    terms = read_terms(form, ASKED.get(form.name, {}), SACCO)
    text = format_table(form, write_terms(form, terms.arguments, SACCO))
    assert read_terms(form, TomlFile("terms.toml", text).table, SACCO, is_whole=True) == terms


@pytest.mark.parametrize("form", FORMS.values(), ids=FORMS)
def test_every_argument_of_the_method_has_one_key(form: Form) -> None:
    arguments = [field.name for field in form.find_widest(SACCO)[1].arguments]
    assert sorted(field for key in form.keys for field in key.fields) == sorted(arguments)


def test_what_a_table_names_counts_and_the_template_gives_the_rest() -> None:
    terms = read_terms(LOAN, {"name": "School Fees", "rate": "4 %", "most": "20,000.00"}, SACCO)
    given = dict(zip([f.name for f in terms.method.arguments], terms.arguments, strict=True))
    assert (given["name"], given["rate_ppm"], given["principal_max"]) == ("School Fees", 40_000, 2_000_000)
    assert (given["principal_min"], given["rows_max"]) == (500_00, 48)


def test_all_problems_are_named_at_once_with_their_lines() -> None:
    file = TomlFile(
        "fees.toml", 'name = "Fees"\nrat = "4 %"\nmost = "250.000,00"\n\nrate = 4\nloss_fund = "Edu"\n'
    )
    with pytest.raises(BadTerms) as refused:
        read_terms(LOAN, file.table, SACCO, file.locate)
    found = [(problem.where, problem.key, problem.right) for problem in refused.value.problems]
    assert found == [
        ("fees.toml, line 2", "rat", "no such key; did you mean rate?"),
        ("fees.toml, line 3", "most", '"250000.00": as written, the amount is ambiguous'),
        ("fees.toml, line 5", "rate", '"4 %"'),
        ("fees.toml, line 6", "loss_fund", "one of: Education"),
    ]


def test_every_title_and_comment_has_its_chinese() -> None:
    words = [text for form in FORMS.values() for text in (form.title, *[key.doc for key in form.keys])]
    assert [text for text in words if not isinstance(text, Message)] == []


def test_a_number_without_a_name_is_written_as_it_is_and_never_as_nothing() -> None:
    terms = read_terms(LOAN, {}, SACCO)
    at = [field.name for field in terms.method.arguments].index("fund")
    assert write_terms(LOAN, terms.arguments, SACCO)["loss_fund"] == ""
    changed = (*terms.arguments[:at], 7, *terms.arguments[at + 1 :])
    assert write_terms(LOAN, changed, SACCO)["loss_fund"] == "7"


@pytest.mark.parametrize(
    ("table", "right"),
    [
        ({"name": "x" * 65}, "text of at most 64 bytes"),
        ({"collateral": ["paper"] * 9}, "a list of 0 to 8"),
        ({"instalments": [1, 481]}, "1 to 480"),
        ({"rate": "1,001 %"}, "0 % to 1,000 %"),
        ({"approvals": 8}, "1 to 7"),
        ({"grace": "3,661 days"}, "0 days to 3,660 days"),
        ({"like": "nothing"}, "one of: equal principal"),
    ],
)
def test_a_value_beyond_its_bounds_is_refused_with_them(table: dict[str, Any], right: str) -> None:
    with pytest.raises(BadTerms) as refused:
        read_terms(LOAN, table, SACCO)
    (problem,) = refused.value.problems
    assert right in problem.right
