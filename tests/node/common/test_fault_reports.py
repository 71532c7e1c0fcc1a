"""Reports of faults name the code and no data, and there are never too many."""

import os

from node.common.fault_reports import REPORTS_MAX, REPORTS_OF_A_BUG_MAX, FaultReports
from protocol.vm.faults import Fault
from tests.planted_faults import Planted, list_unplanted_reports

BALANCE = "1234567"


def make_fault(number, place="job 7", kind=Planted):
    try:
        raise kind(BALANCE)
    except Planted as error:
        error.add_note("assets.transfer")
        error.add_note("voting.execute")
        return Fault(error, number.to_bytes(32, "big"), place)


def test_a_report_names_the_job_and_its_methods_but_no_data(tmp_path):
    FaultReports(tmp_path).write(12, make_fault(1))
    (report,) = (tmp_path / "faults").iterdir()
    text = report.read_text()
    assert report.name == f"12-{1:064x}.txt" and report.stat().st_mode & 0o777 == 0o600
    assert "in: job 7\n" in text and "running: voting.execute\nrunning: assets.transfer\n" in text
    assert "exception: Planted\n" in text and "in make_fault" in text and BALANCE not in text


def test_two_bugs_in_the_steps_of_one_job_share_its_report(tmp_path):
    class PlantedToo(Planted):
        pass

    for kind in (Planted, PlantedToo, Planted):
        FaultReports(tmp_path).write(12, make_fault(1, kind=kind))
    (report,) = (tmp_path / "faults").iterdir()
    assert report.read_text().count("exception: ") == 2


def test_a_flood_of_one_bug_leaves_room_for_others(tmp_path):
    reports = FaultReports(tmp_path)
    for number in range(REPORTS_OF_A_BUG_MAX + 1):
        reports.write(1, make_fault(number, "transaction"))
    reports.write(2, make_fault(0))
    assert len(list((tmp_path / "faults").iterdir())) == REPORTS_OF_A_BUG_MAX + 1


def test_the_oldest_report_makes_room(tmp_path):
    (tmp_path / "faults").mkdir()
    old = [tmp_path / "faults" / f"{number}-old.txt" for number in range(REPORTS_MAX)]
    for number, path in enumerate(old):
        path.touch()
        os.utime(path, (number, number))
    FaultReports(tmp_path).write(1, make_fault(1))
    assert len(list((tmp_path / "faults").iterdir())) == REPORTS_MAX and not old[0].exists()


def test_a_disk_that_refuses_the_report_stops_nothing(tmp_path):
    (tmp_path / "faults").write_text("not a folder")
    FaultReports(tmp_path).write(1, make_fault(1))
    assert (tmp_path / "faults").read_text() == "not a folder"


def test_the_session_finds_a_report_that_no_test_planted(tmp_path):
    FaultReports(tmp_path).write(1, make_fault(1))
    (report,) = (tmp_path / "faults").iterdir()
    assert not list_unplanted_reports(tmp_path)
    report.write_text(report.read_text().replace("exception: Planted", "exception: KeyError"))
    assert list_unplanted_reports(tmp_path) == [report]
    report.unlink()
