"""Tutorials and how-to pages follow the notation of tests/cluster/manual/test_pages.py, which runs them."""

import pytest

from tests.cluster.manual.page import (
    BadPage,
    Command,
    Directive,
    copy_blocks,
    is_shown,
    list_blocks,
    list_pages,
    read_page,
    write_outputs,
)

SAMPLE = """<!-- stage: empty -->
1. Pay.

   <!-- fails -->
   ```console
   ada$ coop pay \\
       bo 25
   old
   bo$ coop me
   ```

<!-- not run: it needs root -->
```sh
reboot
```
"""


def test_every_page_with_commands_is_run() -> None:
    for page in list_pages():
        steps = read_page(page.read_text(encoding="utf-8"))
        assert not steps or getattr(steps[0], "name", "") == "stage", f"{page} names no stage"


def test_the_prompt_says_who_types() -> None:
    stage, pay, me = read_page(SAMPLE)
    assert stage == Directive(1, "stage", "empty")
    assert isinstance(pay, Command) and isinstance(me, Command)
    assert (pay.who, pay.text.split(), pay.shown) == ("ada", ["coop", "pay", "\\", "bo", "25"], "old\n")
    assert (me.who, me.line, me.must_fail, pay.must_fail) == ("bo", 9, True, False)


def test_outputs_are_written_in_place_and_copied() -> None:
    _, pay, me = read_page(SAMPLE)
    renewed = write_outputs(SAMPLE, {pay: "new\n\n  deeper\n", me: "Bo\n"})
    assert "bo 25\n   new\n\n     deeper\n   bo$ coop me\n   Bo\n   ```" in renewed
    assert copy_blocks(renewed, "甲\n   ```console\n   ```\n乙\n") == f"甲\n{list_blocks(renewed)[0]}\n乙\n"


@pytest.mark.parametrize(
    "text",
    [
        "```sh\nls\n```\n",
        "```console\n$ ls\n```\n",
        "<!-- not run: -->\n```console\nada$ ls\n```\n",
        "<!-- unsen: ada$ ls -->\n",
        "<!-- fails -->\n",
    ],
)
def test_nothing_is_skipped_quietly(text: str) -> None:
    with pytest.raises(BadPage):
        read_page(text)


def test_only_what_varies_may_differ() -> None:
    assert is_shown("Paid 25.00 in block 7\n...\nend\n", "Paid 25.00 in block 12\na\nb\nend\n", [])
    assert not is_shown("Paid 25.00 in block 7\n...\n", "Paid 26.00 in block 7\n", [])
    assert not is_shown("", "an error\n", [])
    assert is_shown("code 12\n", "code 34\n", [r"code \d+"])
