"""`coopd check`: whether a node can start and run here, and what a stranger sees of its public address."""

from collections import Counter

from node.cli.operator.check_machine import check_machine
from node.cli.operator.check_public import check_public
from node.cli.operator.finding import Finding, Level
from node.cli.session import session, tr
from node.common.failure import Exit


def check(*, public: str = "") -> None:
    """Check that this node can start and run on this machine, changing nothing. Exits with 1 if it cannot.

    Args:
        public: Check this URL instead, as seen from outside, such as https://books.example.coop.
    """
    if public:
        findings = check_public(public, session.home)
    else:
        findings = check_machine(session.home)
    counts = Counter(finding.level for finding in findings)
    session.terminal.show(
        {"ok": not counts[Level.REFUSED], "findings": [finding.to_json() for finding in findings]},
        lambda: _format(findings, counts),
    )
    if counts[Level.REFUSED]:
        raise SystemExit(Exit.REFUSED)


def _format(findings: list[Finding], counts: Counter[Level]) -> str:
    summary = tr(
        "{refused} refused, {warnings} warnings, {fine} fine.",
        refused=counts[Level.REFUSED],
        warnings=counts[Level.WARNING],
        fine=counts[Level.FINE],
    )
    return "\n".join([*(finding.to_text(session.terminal.language) for finding in findings), summary])
