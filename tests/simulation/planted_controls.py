"""Bugs to plant in internal control. Their form is in `planted.py`."""

from tests.simulation.planted import Mutant

GATE = "protocol/contracts/controls/gate.py"
OFFICERS = "protocol/contracts/controls/officers.py"
REQUESTS = "protocol/contracts/controls/requests.py"
SUMS = "protocol/contracts/controls/sums.py"

T_BOARD = "tests/protocol/contracts/controls/test_board.py::"
T_MONEY = "tests/protocol/contracts/controls/test_money.py::"
T_REQUESTS = "tests/protocol/contracts/controls/test_requests.py::"
T_STOPS = "tests/protocol/contracts/controls/test_stops.py::"

CONTROLS = (
    Mutant(
        "controls-party-countersigns",
        GATE,
        "if one not in act.parties and not is_stopped",
        "if not is_stopped",
        T_MONEY + "test_g14_a_teller_serves_others_alone_and_never_himself",
    ),
    Mutant(
        "controls-stopped-officer-countersigns",
        GATE,
        " and not is_stopped(ctx.view, one)",
        "",
        T_STOPS + "test_stopping_directors_takes_two_and_never_shrinks_the_majority",
    ),
    Mutant(
        "controls-limit-for-each-call",
        SUMS,
        "meter.used[step - 1] + self._act.amount <= limit * multiple",
        "self._act.amount <= limit * multiple",
        T_MONEY + "test_g13_pieces_need_what_their_sum_needs",
    ),
    Mutant(
        "controls-wait-outside-the-queue",
        GATE,
        "elif wait and attempt is None:",
        "elif False:",
        T_BOARD + "test_g2_the_board_appoints_after_two_days_unless_a_supervisor_objects",
    ),
    Mutant(
        "controls-half-is-a-majority",
        OFFICERS,
        "len(free) // 2 + 1 - ",
        "(len(free) + 1) // 2 - ",
        T_BOARD + "test_g1_a_stream_needs_a_resolution_without_its_payee",
    ),
    Mutant(
        "controls-last-director-rules",
        OFFICERS,
        "max(0, majority, second)",
        "max(0, majority)",
        T_BOARD + "test_the_last_director_cannot_rule_and_members_elect_others",
    ),
    Mutant(
        "controls-attempt-is-kept",
        REQUESTS,
        "        view.rewind(mark)\n",
        "",
        T_REQUESTS + "test_a_request_that_is_rejected_or_expires_leaves_no_change",
    ),
    Mutant(
        "controls-founder-borrows-the-account",
        REQUESTS,
        "if board_calls not in (None, len(attempt.needs)):",
        "if False:",
        T_BOARD + "test_one_founder_gets_none_of_the_founding_accounts_own_authority",
    ),
)
