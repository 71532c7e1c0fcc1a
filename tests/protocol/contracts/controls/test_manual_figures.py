"""The tables of limits on the concept page are those of a new SACCO."""

from pathlib import Path

from protocol.contracts.acts import ANY, DutyKind

PAGE = Path(__file__).parents[4] / "docs/concepts/internal-control.md"
ROWS = (
    DutyKind.RECORD,
    DutyKind.PAYMENT,
    DutyKind.BANK_CREDIT,
    DutyKind.PAY_OUT,
    DutyKind.CASH_BANKED,
    DutyKind.LOAN_OVERRIDE,
    DutyKind.CASH_IN,
    DutyKind.REVIEW,
    DutyKind.LOAN_CORRECTION,
    DutyKind.CONTACT_CHANGE,
    DutyKind.ADMISSION,
    DutyKind.MEMBER_STATUS,
    DutyKind.FREEZE,
    DutyKind.STAFF_STOP,
    DutyKind.ELECTED_STOP,
    DutyKind.APPOINTMENT,
    DutyKind.STREAM,
    DutyKind.MONTHLY_REVIEW,
    DutyKind.KEY_CHANGE,
)


def read_table(heading):
    section = PAGE.read_text(encoding="utf-8").split(f"\n## {heading}\n")[1].split("\n## ")[0]
    _, _, *lines = [line for line in section.splitlines() if line.startswith("|")]
    return [[cell.strip() for cell in line.split("|")[1:-1]] for line in lines]


def test_the_page_shows_the_five_limits(sacco):
    amounts = sacco.ask("controls", "amounts", 1)
    assert [(name, amount) for name, _, amount in read_table("The five limits")] == [
        (name.title(), f"{getattr(amounts, name) // 100:,}")
        for name in ("petty", "counter", "payment", "till", "review")
    ]


def test_the_page_shows_the_limits_of_each_duty(sacco):
    duties = {duty.duty: duty for duty in sacco.ask("controls", "duties", 1)}

    def format_row(duty):
        unit = 100 if duty.asset else 1
        limits = (duty.one, duty.two, duty.three, duty.board)
        cells = ["any" if limit == ANY else f"{limit // unit:,}" if limit else "" for limit in limits]
        return [*cells, f"{duty.wait_days} days" if duty.wait_days else ""]

    assert [row[1:] for row in read_table("Who must sign")] == [format_row(duties[number]) for number in ROWS]
