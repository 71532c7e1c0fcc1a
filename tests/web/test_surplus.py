"""A member's part of the surplus stands beside the vote on it, and is the slip once it is paid."""

import pytest

from tests.cluster.real_cluster import wait_until
from tests.web.looking import look_at, need_axe, prefer

pytestmark = [pytest.mark.cluster, pytest.mark.slow]

PLAN = 'year = 2060\n[[line]]\nname = "Dividend"\npoints = "shares 1, month end"\nrate = "1 %"\ntax = "5 %"\n'
REFUSED = """async ({ loadPart, ownPart }) => {
  const calls = [{ contract: 'surplus', method: 'declare', arguments: { plan: 1 } }];
  return ownPart({ ...(await loadPart({ calls })), refusal: 2405 }).textContent;
}"""

AS_MONEY = """async ({ loadPart, ownPart }) => {
  const part = await loadPart({ type: 'surplus', state: 'executed' });
  return ownPart({ ...part, rows: [{ ...part.rows[0], kept: '200' }], keptAsMoney: true }).textContent;
}"""


def test_the_own_part_beside_the_vote(village, phone, tmp_path):
    need_axe()
    (tmp_path / "plan.toml").write_text(PLAN)
    village.advance("370d")
    village.do("dan", "treasury.close_year", 1, 2060)
    signer = ("--wallet", str(village.net.member_home), "--as", "dan", "--yes")
    village.coopd("year", "plan", str(tmp_path / "plan.toml"), *signer)
    village.coop("bo", "surplus", "propose", 1)
    village.advance("25h")
    wait_until(lambda: len(village.ask("surplus_confirmations", plan=1)) == 3, "all lists")
    ada = village.let_in(phone(), "ada")
    ada.go("decide/1")
    ada.see(
        "Your share of the 2060 surplus",
        "If it passes, you will receive 9.50",
        "12,000.00 / 12",
        "less 0.50 withholding tax",
    )
    look_at(ada, "surplus")
    assert "cannot be paid" in ada.call("surplus", REFUSED)
    for who in ("ada", "bo", "cy", "dan", "eve"):
        village.do(who, "voting.vote", ..., 1, 1)
    for span in ("6d", "3d"):
        village.advance(span)
    wait_until(lambda: village.ask("surplus_paidParts", plan=1), "the payment")
    prefer(ada, lang="zh")
    ada.go("home")
    ada.go("decide/1")
    ada.see("您的 2060 年度盈余", "已发给您 9.50")
    slip = ada.call("surplus", AS_MONEY)
    assert "已发给您 11.50" in slip and "转为股金" not in slip
