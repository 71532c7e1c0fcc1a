"""The part of the pytest plugin that keeps results, and leaves out the tests that have passed before."""

from collections.abc import Generator

import pytest

from tests.tiers.durations import get_file
from tests.tiers.results import Results
from tests.tiers.units import shares_fixture


class Keeper:
    """Each worker records its own tests. Those that share a fixture count only once their file has ended."""

    def __init__(self, results: Results) -> None:
        self.results = results
        self.of_file: dict[str, str] = {}
        self.is_teardown_failed = False

    def find_passed(self, items: list[pytest.Function]) -> set[str]:
        groups: dict[str, list[str]] = {}
        for item in items:
            group = get_file(item.nodeid) if shares_fixture(item) else item.nodeid
            groups.setdefault(group, []).append(item.nodeid)
        return self.results.keep_passed(list(groups.values()))

    @pytest.hookimpl(wrapper=True, tryfirst=True)
    def pytest_runtest_makereport(self) -> Generator[None, pytest.TestReport, pytest.TestReport]:
        report = yield
        self.is_teardown_failed = report.failed and report.when == "teardown"
        if report.when == "call" or not report.passed:
            is_expected = report.skipped and hasattr(report, "wasxfail")
            if self.of_file.get(report.nodeid) != "failed":
                self.of_file[report.nodeid] = "passed" if is_expected else report.outcome
        return report

    @pytest.hookimpl(wrapper=True)
    def pytest_runtest_protocol(
        self, item: pytest.Function, nextitem: pytest.Function | None
    ) -> Generator[None, object, object]:
        result = yield
        outcome = self.of_file.setdefault(item.nodeid, "skipped")  # as with --setup-only
        if nextitem is None or nextitem.path != item.path:
            # pytest blames the last test for a module's teardown, but any of the file may be the cause.
            failed = dict.fromkeys(self.of_file, "failed")
            self.results.record(failed if self.is_teardown_failed else self.of_file)
            self.of_file = {}
        elif outcome != "passed" or not shares_fixture(item):
            self.results.record({item.nodeid: outcome})
        return result

    def pytest_sessionfinish(self, session: pytest.Session) -> None:
        if session.exitstatus == pytest.ExitCode.NO_TESTS_COLLECTED and self.results.count_passed():
            session.exitstatus = pytest.ExitCode.OK

    def pytest_terminal_summary(
        self, terminalreporter: pytest.TerminalReporter, config: pytest.Config
    ) -> None:
        if not hasattr(config, "workerinput"):
            terminalreporter.section("kept results")
            terminalreporter.write_line(self.results.summarise())
