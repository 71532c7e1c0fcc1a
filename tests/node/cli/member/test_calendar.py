"""`coop calendar`: members read the days of rest, and change them by a petition."""

import pytest

from node.common.journal.postings import format_day
from protocol.contracts.voting.deadlines import HOLIDAYS_MAX
from tests.node.cli.member.founded_shell import Town, found, open_town
from tests.protocol.founded import DAY, c


@pytest.fixture
def old_town(tmp_path, monkeypatch):
    yield from open_town(found(tmp_path / "founded", is_staffed=False, form=1), tmp_path, monkeypatch)


def change(town: Town, options: str) -> None:
    coop, (number,) = town.coop, town.json("m4", f"-y calendar propose {options}")["results"]
    for name in ("m1", "m2", "m3"):
        town.ok(name, f"-y petition sign {number}")
    coop.wait(7 * DAY + 5)
    for one in coop.members:
        coop.do(one, c("voting.vote", one, int(number), 1))
    coop.wait(14 * DAY)


def test_a_petition_changes_the_calendar_and_keeps_the_other_coming_holidays(town: Town) -> None:
    soon, kept, dropped, new = (format_day(town.coop.today + days) for days in (10, 100, 101, 102))
    assert town.json("m4", "calendar") == {"weekdays": ["saturday", "sunday"], "holidays": []}
    change(town, f"--add {dropped},{soon},{kept}")
    assert f"Saturday, Sunday\nHolidays: {soon}, {kept}, {dropped}" in town.ok("m5", "calendar")
    refused = town.run("m4", f"-y calendar propose --add {kept} --remove {kept}")
    assert "cannot be both added and removed" in refused.text
    change(town, f"--add {new} --remove {dropped} --weekdays Friday")
    assert town.json("m4", "calendar") == {"weekdays": ["friday"], "holidays": [kept, new]}
    assert "星期五" in town.ok("m5", "--lang zh calendar")


def test_a_change_that_cannot_be_is_refused_with_the_reason(town: Town) -> None:
    today = town.coop.today
    most = ",".join(format_day(today + 30 + n) for n in range(HOLIDAYS_MAX))
    town.ok("m4", f"calendar propose --dry-run --add {most} --weekdays none")
    for options, why in {
        "": "would stay as it is",
        "--weekdays sunday,saturday": "would stay as it is",
        "--weekdays sundy": "some of these: monday",
        "--weekdays monday,tuesday,wednesday,thursday,friday,saturday,sunday": "must stay a working day",
        f"--add {format_day(today - 1)}": "is in the past",
        "--add 2027-02-30": "2027-02-30",
        f"--remove {format_day(today + 5)}": "not one of the coming holidays",
        f"--add {most},{format_day(today)}": f"at most {HOLIDAYS_MAX} holidays",
    }.items():
        code, text = town.run("m4", f"-y calendar propose {options}")
        assert code == 2 and why in text, text


def test_a_co_op_of_older_rules_is_told_to_upgrade(old_town: Town) -> None:
    code, text = old_town.run("m4", "calendar")
    assert code and "coop upgrades" in text
