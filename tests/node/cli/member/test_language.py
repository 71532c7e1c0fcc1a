"""With --lang zh a member reads no English but names and commands, and the words of the co-op."""

import re
import subprocess
import sys

import pytest

from node.common.i18n import vocabulary
from node.common.i18n.vocabulary import LICENSED, MUTUAL
from tests.node.cli.member.member_shell import Village

DAY_OF_A_MEMBER = """pay bo 5; pay nobody 5; pay bo 12,50; pay bo 0; me; member; statement; verify receipt
verify chain; savings products; savings open 1 5000; savings show; savings order 1 5 2041-2-1; order list
shares redeem 1; shares list; loan products; loan quote 1 1000 3; loan apply 1 1000 3 60000 种子
loan accept 1; loan show; loan schedule 1; loan repay 1 10; loan payments 1; credit me; credit explain
propose budget 办公费 'treasury.transfer 1 2 5'; vote list; vote show 1; vote 1 yes; treasury report
treasury request 1 bo 5; treasury show 1; cash out bo 5 7; recover show; device ls; key show
pay tcoop1qqqq 5; savings deposit 1 x; vote 1 吗"""
NAMES = (
    r"coopd? [ -~]*|“[^”]*”|[!-~]*[/\d_][!-~]*|\w+\.\w+|\b(ada|dan|eve|nobody|board)\b"
    "|savings book|thirty days|one year|every month|by the quarter|member share"
    "|--autopay|small loan|loan with guarantors"
)


def test_a_day_of_a_member_has_no_english(typed_at_node: Village) -> None:
    typed_at_node.advance(200 * 86_400)
    lines = []
    for command in re.split("[;\n]", DAY_OF_A_MEMBER):
        lines += typed_at_node(f"--lang zh --as ada -y {command}").text.splitlines()
    assert [line for line in lines if re.search("[a-z]{3}", re.sub(NAMES, "", line, flags=re.A))] == []


def test_the_words_of_a_mutual_fund_come_from_its_node_and_are_remembered(
    typed: Village, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(vocabulary, "_chosen", LICENSED)
    service = typed.gateway.service
    service.site = service.site._replace(chinese_words=MUTUAL)
    assert "已向 1 号互助金账户存入" in typed.ok("--lang zh --as ada -y savings open 1 100")
    assert "附言：贷款利息" in typed.ok("--lang zh --as ada -y pay bo 1 --memo 贷款利息")
    coop = [sys.executable, "-c", "from node.cli.coop import main; main()"]
    page = subprocess.check_output([*coop, "savings", "--help", "--lang=zh_CN"], text=True)
    assert page.startswith("用法：coop savings") and "互助金：存入、取出和占用费。" in page
    service.site = service.site._replace(chinese_words=LICENSED)
    assert "利息" in typed.ok("--lang zh --as ada savings show")
