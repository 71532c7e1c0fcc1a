"""Every screen of the members' page in both languages, sizes and shades."""

import pytest

from node.devtools.localnet.demo_genesis import demo_address
from node.gateway.page_files import FOLDER
from tests.web.looking import look_at, need_axe, prefer
from tests.web.staff.counter_steps import enter_back_office
from tests.web.staff.inspection import inspect
from tests.web.village import at

pytestmark = pytest.mark.cluster

LINES_OF_ADDRESS = """(() => {
  const range = new Range();
  range.selectNodeContents(document.querySelector('.ref'));
  return [...range.getClientRects()].map((line) => line.width);
})()"""
OF_A_MEMBER = "home pay receive savings shares loan activity decide coop report explorer settings"


@pytest.fixture(scope="module")
def lively(village):
    """The village after some months in which people saved, borrowed, paid and voted."""
    need_axe()
    do, ada = village.do, demo_address("ada")
    account = do("ada", "savings.open", ..., 1, 900_000)
    for month in range(4):
        village.advance("50d")
        do("ada", "savings.deposit", ..., account, 120_000)
        do("till", "assets.cash_in", ..., ada, 1, 150_000 + 70_000 * month, b"R%d" % month)
    village.coop("ada", "loan", "apply", 1, 6000, 12, 48000, "a greenhouse")
    village.coop("ada", "loan", "accept", 1)
    village.advance("32d")
    do("ada", "lending.pay_due", ..., 1, 100_000)
    do(
        "till",
        "assets.confirm_cash",
        do("cy", "assets.cash_out", ..., demo_address("till"), 1, 210_000, b"C-1"),
    )
    village.propose("bo", "budget", "A cold store for the market", "treasury.transfer", 1, 2, 150_000)
    village.propose("cy", "products", "Thirty days earn 3.2 %", "savings.set_rates", 2, (32_000,))
    village.advance("25h")
    for who, choice in (("bo", 1), ("cy", 1), ("dan", 2), ("eve", 1), ("fay", 3), ("ada", 1)):
        do(who, "voting.vote", ..., 1, choice)
    for payment in (
        ("ada", "cy", 1_200, "apricots"),
        ("mei", "ada", 1_850, "鸡蛋"),
        ("ada", "bo", 24_000, "help with the harvest"),
        ("ada", "kai", 3_560, "lamp oil"),
    ):
        village.pay(*payment)
    do("bo", "lending.apply", ..., 1, 900_000, 18, 6_000_000, "a milk cooler")
    do("fay", "treasury.request", 1, ada, 17_500, bytes(32))
    do("mei", "assets.cash_out", ..., demo_address("till"), 1, 30_000, b"C-2")
    return village


def test_no_screen_is_left_out():
    assert {path.stem for path in (FOLDER / "screens").iterdir()} == {
        *OF_A_MEMBER.split(),
        "welcome",
        "claim",
        "link",
    }


def test_the_screens_of_a_member(lively, phone):
    ada = lively.let_in(phone(), "ada")
    for who in ("bo", "cy", "kai", "mei", "lin", "rosa"):
        ada.call("me", "({ name }, ...given) => name(...given)", at(who), who.title())
    for name in OF_A_MEMBER.split():
        ada.go(name)
        assert not ada.run("!!document.querySelector('.refusal')"), ada.text()
        look_at(ada, name)
    for language, choose, on, sign, close in (
        ("zh", "中文", "下一步", "确认付款", "好的"),
        ("en", "English", "Continue", "Confirm payment", "OK"),
    ):
        ada.go("settings")
        ada.click(choose)
        ada.go(f"pay/{at('kai')}/1200")
        ada.click(on)
        look_at(ada, "slip", [language])
        ada.click(sign)
        ada.see("人民币壹仟贰佰元整" if language == "zh" else "Done")
        look_at(ada, "receipt", [language])
        ada.click(close)


def test_a_long_address_breaks_into_even_lines(lively, phone):
    ada = lively.let_in(phone(), "ada")
    ada.go("receive")
    for width in range(320, 440, 8):
        ada.resize(width)
        lines = ada.run(LINES_OF_ADDRESS)
        assert min(lines) > max(lines) / 2, (width, lines)


def test_a_mutual_fund_reads_its_own_words(lively, phone):
    read = (
        "(m, chineseWords) => (m.keep({ coop: { ...m.me.coop, chineseWords } }), "
        "m.t('loanFor', { purpose: '利息' }))"
    )
    device = phone().open(lively.page)
    prefer(device, lang="zh")
    assert device.call("me", "({ me }) => me.coop.chineseWords") == "licensed"
    assert [device.call("me i18n", read, name) for name in ("licensed", "mutual")] == [
        "贷款：利息",
        "借款：利息",
    ]


def test_getting_in_and_the_link_to_the_back_office(lively, phone, laptop, tmp_path):
    new, other = phone().open(lively.page), phone().open(f"{lively.page}#link/{at('bo')}")
    look_at(new, "welcome")
    new.click("Apply for membership")
    look_at(new, "claim")
    new.open(lively.coop("ren", "teller", "enrol", "Nia", tmp_path / "letter.html")["link"])
    for name, device in (("claim-waits", new), ("link", other)):
        device.click("Use this device")
        device.see("Verification code")
        look_at(device, name)
    for who in ("till", "ivo", "eve"):
        officer = enter_back_office(lively.let_in(laptop(), who))
        assert "coopd import ui" not in officer.text()  # P20: the desk showed it for ever
        inspect(officer, f"first-screen-{who}")
