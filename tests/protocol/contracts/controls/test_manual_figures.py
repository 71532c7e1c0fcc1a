"""The table of limits on the concept page is that of a new co-op."""

from pathlib import Path

from protocol.contracts.acts import ANY, DutyKind

PAGE = Path(__file__).parents[4] / "docs/concepts/internal-control.md"
ROWS = (
    DutyKind.CASH_IN,
    DutyKind.REVIEW,
    DutyKind.PAYMENT,
    DutyKind.JOURNAL_ENTRY,
    DutyKind.REVIEW,
    DutyKind.STREAM,
    DutyKind.WAIVER,
    DutyKind.LOAN_CORRECTION,
    DutyKind.ADMISSION,
    DutyKind.REVIEW,
    DutyKind.MEMBER_STATUS,
    DutyKind.APPOINTMENT,
    DutyKind.STAFF_STOP,
    DutyKind.ELECTED_STOP,
    DutyKind.CONTACT_CHANGE,
    DutyKind.PAY_OUT,
)


def test_the_page_shows_the_default_limits(sacco):
    duties = {duty.duty: duty for duty in sacco.ask("controls", "duties", 1)}

    def format_row(duty):
        unit = sacco.share if duty.asset else 1
        limits = (duty.one, duty.two, duty.three, duty.board)
        cells = ["any" if limit == ANY else f"{limit // unit:,}" if limit else "" for limit in limits]
        return [*cells, f"{duty.wait_days} days" if duty.wait_days else ""]

    _, _, *lines = [line for line in PAGE.read_text(encoding="utf-8").splitlines() if line.startswith("|")]
    shown = [[cell.strip() for cell in line.split("|")[2:-1]] for line in lines]
    assert shown == [format_row(duties[number]) for number in ROWS]
