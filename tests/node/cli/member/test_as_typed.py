"""Names, amounts, words and the files of a member's folder, as people type and save them."""

from pathlib import Path

import pytest

from node.devtools.localnet.demo_genesis import demo_key, demo_phrase
from node.wallet.home import CONNECTION_FILE, DEFAULT_KEY_FILE
from protocol.params import MEMO_BYTES_MAX
from tests.node.cli.member.member_shell import Village


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_every_file_is_read_as_an_editor_saved_it(typed: Village, encoding: str) -> None:
    typed.ok(f"contacts add 阿波 {typed.address('bo')}")
    typed.ok("--as ada key use ada")
    (typed.home.path / DEFAULT_KEY_FILE).write_text("ada\n")
    receipt = typed.json("-y pay 阿波 1")["receipt"]
    for file in typed.home.path.rglob("*"):
        if file.is_file() and file.suffix != ".bin":
            file.write_text(file.read_text(encoding="utf-8"), encoding=encoding, newline="\r\n")
    typed.ok(f"verify receipt {receipt}")
    typed.ok("-y pay 阿波 1")
    Path("token").write_text("token\n", encoding=encoding)
    typed.ok("connect http://localhost:1 --token-file token")
    assert typed.home.connection().token == "token"
    phrase = "\r\n".join(demo_phrase("fay").reveal().split()).encode(encoding)
    assert typed.address("fay") in typed.ok("key recover fay --plain", phrase)


def test_what_was_not_read_is_not_written_over(typed: Village) -> None:
    broken = f'{{\n"bo": "{typed.address("bo")}",\n}}'
    for name, lines in (
        ("contacts.json", ("contacts ls", "contacts add fay cy", "contacts rm bo", "-y pay bo 1")),
        (CONNECTION_FILE, ("me", "nodes")),
    ):
        file = typed.home.path / name
        file.write_text(broken)
        for line in lines:
            code, text = typed(f"--as ada {line}")
            assert code == 2 and name in text and "line 2" in text and file.read_text() == broken
    assert "line 2" in typed(f"verify receipt {file}").text
    (typed.home.path / "evidence.json").write_text(broken)
    typed.home.save_evidence([typed.chain.double_vote(0)])
    assert [file.read_text() for file in typed.home.path.glob("evidence.unread-*")] == [broken]


def test_a_name_never_leads_to_somebody_else_unnoticed(typed: Village) -> None:
    bo, cy = typed.address("bo"), typed.address("cy")
    typed.ok("contacts add Miller bo")
    for name in ("miller", "bo", "''", bo, bo.upper()):
        assert typed(f"contacts add {name} {cy}").code == 2
        assert typed(f"multisig new {name} 2 ada cy").code == 2
    assert typed.json("contacts list") == {"Miller": bo}
    assert bo in typed.ok("contacts add miller cy --replace") and typed.json("contacts show") == {
        "Miller": cy
    }
    typed.home.save_contacts({bo: cy})
    for who, amount in ((bo, "¥25"), ("Bo", "25元"), ("' bo'", "２５"), ("ｂｏ", "25cny")):
        assert f"Pay 25.00 CNY to bo ({bo})" in typed.ok(f"--as Ada pay {who} {amount} --dry-run")


def test_a_long_memo_and_an_unreadable_amount_are_refused_before_signing(typed: Village) -> None:
    for line in ("pay bo 5", "standing-order create bo 5 +1d", "request 5"):
        code, text = typed(f"--as ada -y {line} --memo {'x' * (MEMO_BYTES_MAX + 1)}")
        assert code == 2 and "at most 256 bytes; yours has 257" in text
    assert typed("--as ada -y pay bo abc").code == 2 and not typed.daemon.submitted
    typed.ok(f"--as ada -y pay bo 5 --memo {'x' * MEMO_BYTES_MAX}")


def test_a_request_is_paid_and_shown_in_words(typed: Village) -> None:
    request = typed.ok("--as bo request 1,200.5 --memo '种子 & {x}' --until today").strip()
    said = typed.ok(f"--as ada --lang zh pay '{request}' --dry-run")
    assert "将付给 bo 1,200.50 元" in said and "附言：种子 & {x}。付款后可用余额 48,799.50 元。" in said
    paid = typed.json(f"--as ada -y pay '{request}'")
    shown = typed.ok(f"--as bo tx show {paid['id']}")
    assert "1,200.50 CNY" in shown and "种子 & {x}" in shown and "tcoop1" not in shown
    typed.advance(86_400)
    assert "has expired" in typed(f"--as ada -y pay '{request}'").text


def test_a_newcomer_is_told_the_next_step(typed: Village) -> None:
    address = typed.json("key new mia --plain")["address"]
    for line in ("apply", "pay bo 1", "device ls"):
        text = typed(f"--as mia -y {line}").text
        assert "has not opened your account" in text and address in text
    for line in ("savings show", "loan show", "shares list"):
        assert "not a member yet" in typed(f"--as mia {line}").text


def test_one_set_of_words(typed: Village) -> None:
    for one, other in (
        ("balance", "me"),
        ("key list", "key show"),
        ("shares show", "shares list"),
        ("credit show", "credit me"),
        ("savings ls", "savings show"),
        ("help pay", "pay --help"),
        ("key help", "key --help"),
    ):
        assert typed.ok(f"--as ada {one}") == typed.ok(f"--as ada {other}")


def test_a_key_is_shown_with_its_public_key(typed: Village) -> None:
    assert demo_key("ada").public_key.hex() in typed.ok("key show ada")


@pytest.mark.parametrize(
    ("line", "english", "chinese"),
    [
        ("loan repay 1 5", "the limit is active, here it is approved", "规定为 还款中，本次为 已批准"),
        ("vote 1 yes", "the limit is open, here it is draft", "本次为 征集联名中"),
        ("join", "here it is active", "本次为 正式"),
        ("savings withdraw 1 5", "the limit is 2041-07-19, here it is 2040-07-19", "规定为 2041-07-19"),
        ("savings notice 1 5", "the limit is with notice, here it is for a term", "本次为 定期"),
    ],
)
def test_a_refusal_has_words_and_days_for_numbers(
    typed_at_node: Village, line: str, english: str, chinese: str
) -> None:
    typed_at_node.advance(200 * 86_400)
    for before in ("savings open 3 1000", "loan apply 1 600 12 480000 shed", "petition start Roof"):
        typed_at_node.ok(f"--as ada -y {before}")
    assert english in typed_at_node(f"--as ada -y {line}").text
    assert chinese in typed_at_node(f"--as ada -y --lang zh {line}").text
