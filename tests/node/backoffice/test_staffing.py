"""The duties that some officers cannot perform."""

from node.backoffice.controls.staffing import list_unstaffed
from protocol.vm.view import View
from tests.node.backoffice.founding.folders import make_folder
from tests.node.backoffice.founding.test_separation import summarise
from tests.protocol.founded import staffed

WORK = ["cashier", "custodian", "registrar", "loan_officer", "compliance"]


def name_unstaffed(*staff, **options):
    return {duty.name for duty in list_unstaffed(View(staffed().state), staff, **options)}


def test_three_directors_who_share_all_roles_staff_every_duty():
    assert name_unstaffed(["board", "credit", *WORK], *[["board", "credit"]] * 2) == set()


def test_one_member_is_no_loan_committee():
    assert name_unstaffed(["board", "credit", *WORK], ["board"]) == {"loan_approval"}


def test_a_director_and_the_manager_keep_the_records_but_hold_no_review_and_appoint_nobody():
    unstaffed = name_unstaffed(["board", *WORK], ["manager"])
    assert {"monthly_review", "appointment"} <= unstaffed and not {"record", "cash_in"} & unstaffed


def test_a_single_founder_needs_no_second_officer():
    assert name_unstaffed(["board", *WORK], is_alone=True) == {"loan_approval"}


def test_a_founding_names_the_duties_for_which_it_has_nobody(tmp_path):
    (warning,) = [line for line in summarise(make_folder(tmp_path / "f")) if "cannot be staffed" in line]
    assert warning.endswith(": correction of a loan; loan approval; freeze of an account.")
