"""The forms of terms and the test run of a proposal, as the back office asks for them."""

# ruff: noqa: F811

import pytest

from node.backoffice.terms.all_forms import FORMS
from node.backoffice.terms.templates import list_templates
from node.gateway.methods.staff.products import TYPED_CHARACTERS_MAX
from protocol import codec
from protocol.vm.program import NO_ACTOR
from tests.node.gateway.test_office_permissions import NOT_YOURS, at, founded, list_readers, read, town  # noqa: F401
from tests.protocol.founded import c

READ_ALL = {"director", "supervisor", "manager"}


def prepare(town, form, values, **item):
    return read(town, "director", "terms_prepare", form=form, values=values, **item)


def rehearse(town, handle, call):
    pins, _ = codec.decode_leniently(town.coop.stored(call))
    program = codec.encode((pins, ((*call[:2], NO_ACTOR, call[3]),)))
    return read(town, handle, "gov_rehearse", program="0x" + program.hex())


def test_every_form_reads_back_what_it_shows(town):
    for form in FORMS:
        for like in list_templates(form):
            assert read(town, "director", "terms_getForm", form=form, like=like)["like"] == like
    items = {"loan": "1", "savings": "1", "shares": "1", "vote": "4", "office": "treasurer", "admission": ""}
    for form, changes in (items | {"payments": "", "security": "", "cashier": at(town, "teller")}).items():
        entries = read(town, "director", "terms_getForm", form=form, changes=changes)["entries"]
        values = {one["key"]: one["value"] for one in entries}
        assert prepare(town, form, values, changes=changes) == {"program": None, "problems": {}}, form
    assert prepare(town, "loan", {}, changes="99")["problems"].keys() == {"changes"}


def test_all_mistakes_are_named_by_key_and_bands_can_be_typed(town):
    problems = prepare(town, "loan", {"rate": "14", "most": "-3", "colour": "red"})["problems"]
    assert problems.keys() == {"name", "rate", "most", "colour"} and problems["rate"] == '"14 %"'
    made = prepare(town, "savings", {"name": "Tiered", "rate": "0: 2 %；10,000：3 %"}, like="book")["program"]
    [(_, _, _, arguments)] = codec.decode_leniently(bytes.fromhex(made[2:]))[1]
    assert arguments[0] == (0, 20_000, 30_000) and (0, 0, 1_000_000) in arguments
    assert prepare(town, "loan", {"name": "x" * (TYPED_CHARACTERS_MAX + 1)}) == "rpc.bad_params"
    assert prepare(town, "pension", {}) == "rpc.bad_params"


def test_a_proposal_is_tried_as_a_vote_and_only_for_those_who_read_all_books(town):
    too_much = c("treasury.allot", 1, "hall", 10**12, 2026, False, "", False)
    tried = rehearse(town, "director", too_much)
    assert [one["name"] for one in tried["types"]] == ["budget"] and not tried["receipt"]["ok"]
    assert rehearse(town, "director", c("treasury.set_tiers", 1, 100, 200, 0))["receipt"]["ok"]
    assert read(town, "director", "treasury_tiers", asset=1)["value"]["first"] != "100"
    assert rehearse(town, "teller", too_much) == {**tried, "receipt": None}
    assert rehearse(town, "tumaini", too_much) == NOT_YOURS
    assert "advisory" in [
        one["name"] for one in read(town, "director", "gov_rehearse", program="0x")["types"]
    ]
    assert isinstance(read(town, "director", "gov_rehearse", program="0x01"), str)


@pytest.mark.parametrize(
    ("method", "params"), [("staff_listOffices", {}), ("terms_getForm", {"form": "loan"})]
)
def test_only_those_who_read_all_books_list_the_staff_and_open_the_forms(town, method, params):
    assert list_readers(town, method, **params) == READ_ALL
