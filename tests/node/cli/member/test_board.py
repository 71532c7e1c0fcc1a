"""What a board types and reads, in both languages."""

import re

from node.devtools.localnet.demo_coop import board_policy
from protocol.contracts.policies import compute_address
from tests.node.cli.member.member_shell import Village


def know_the_board(village: Village) -> None:
    village.ok(f"contacts add board {village.home.format_address(compute_address(board_policy()))}")


def test_the_board_reads_chinese(typed_at_node: Village) -> None:
    know_the_board(typed_at_node)
    typed_at_node.ok("--as eve -y treasury request 1 bo 5")
    for line in ("treasury report", "multisig list Board"):
        assert not re.search("[A-Za-z]", typed_at_node.ok(f"--lang zh {line}"))
    assert "预算项目" in typed_at_node.ok("--lang zh treasury budget")
    assert "付给 bo 5.00 元，待审批" in typed_at_node.ok("--lang zh treasury show 1")


def test_keys_that_could_never_sign_make_no_account(typed: Village) -> None:
    for keys in ("3 ada bo", "0 ada", "1", "2 ada ada", "1 nobody"):
        code, text = typed(f"multisig new club {keys}")
        assert code and "internal error" not in text and "club" not in typed.home.contacts()
    assert "2 of 2 keys" in typed.ok("multisig new club 2 ada bo")


def test_a_signer_proposes_where_rows_are_private(typed: Village) -> None:
    know_the_board(typed)
    typed.ok("--as dan -y multisig propose board 'registry.pause assets transfer 1d'")
