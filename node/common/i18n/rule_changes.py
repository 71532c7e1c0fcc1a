"""What each later version of a builtin contract changes, in the words that members read before they vote."""

from collections.abc import Callable
from typing import Any, Final, NamedTuple

from node.common.i18n.vocabulary import reword
from protocol.builtins import BUILTINS, NEWEST, REGISTRY
from protocol.codec import Value
from protocol.contracts.registry import contract as registry
from protocol.vm.contract import Contract
from protocol.vm.program import NO_ACTOR

UPGRADE: Final = next((registry.CONTRACT.id, m.id) for m in registry.CONTRACT.methods if m.name == "upgrade")


class Saying(NamedTuple):
    """The same in English and Chinese."""

    en: str
    zh: str


SUBJECTS: Final = {
    "auth": Saying("Signing", "签名"),
    "registry": Saying("Modules", "模块"),
    "voting": Saying("Votes", "表决"),
    "shares": Saying("Shares", "股金"),
    "savings": Saying("Savings", "存款"),
    "lending": Saying("Loans", "贷款"),
    "security": Saying("Guarantees", "担保"),
    "assets": Saying("Cash", "现金"),
    "members": Saying("Members", "社员"),
    "treasury": Saying("Treasury", "财务"),
    "surplus": Saying("Surplus", "盈余分配"),
    "opening": Saying("Data migration", "旧账导入"),
    "audit": Saying("Audit", "审计"),
}
CHANGES: Final[dict[tuple[str, int], tuple[Saying, ...]]] = {
    ("auth", 2): (
        Saying(
            "Members can sign on the members' page, using a phone or a browser.",
            "社员可以在网页上用手机或浏览器签名。",
        ),
        Saying(
            "An account can declare that it acts only as an adviser.",
            "账户可以声明只做顾问，不代任何人办事。",
        ),
    ),
    ("registry", 2): (
        Saying(
            "A single vote turns a module, such as campaigns, on or off.",
            "一次表决即可启用或停用众筹等模块。",
        ),
        Saying(
            "The board cannot change or remove a module or plugin that the members approve from now on.",
            "今后由社员表决启用的模块和插件，理事会不能改版，也不能停用。",
        ),
    ),
    ("voting", 2): (
        Saying("A quorum counts only votes that can be cast.", "计算总票数时，只算能投出的票。"),
        Saying(
            "Abstentions cannot stand in for yes votes: with a quorum of 10, a simple majority needs at "
            "least 5 yes votes.",
            "弃权票不能顶替赞成票。例如满 10 票有效、过半通过的，至少要 5 票赞成。",
        ),
        Saying(
            "Fractions are exact: 66.66 % means at least two thirds, so a bylaw can require that majority.",
            "分数按准确值计算：66.66% 就是至少三分之二。修改章程也可以定为这个比例。",
        ),
        Saying(
            "Members can choose to hold elections and recalls by secret ballot.",
            "社员可以把选举和罢免定为无记名投票。",
        ),
        Saying(
            "Votes that are already open continue under their existing rules.", "已经开始的表决仍按原规则。"
        ),
    ),
    ("shares", 2): (
        Saying(
            "The annual cap always allows at least one share to be redeemed, unless it is 0 %.",
            "每年至少可以退 1 股，退股上限为 0% 的除外。",
        ),
        Saying(
            "After a loss, a redemption is rounded once on the total, not for each share.",
            "亏损后退股，只对总金额去一次零头，不再每股都去。",
        ),
        Saying("Both changes also apply to pending requests.", "正在排队的退股也按新规则。"),
    ),
    ("savings", 2): (
        Saying(
            "A term deposit keeps its rate until maturity, whether rates rise or fall.",
            "定期存款到期前利率不变，不随调整升降。",
        ),
        Saying(
            "After maturity, it earns the product's current rate each day.",
            "到期后按这个品种当天的利率计算。",
        ),
        Saying(
            "Existing deposits keep the rate that they have when this change takes effect.",
            "已有的定期存款，保持新规则生效当天的利率。",
        ),
    ),
    ("lending", 2): (
        Saying(
            "A loan product can require the borrower to have completed a course.",
            "贷款品种可以要求先学完一门课程。",
        ),
        Saying(
            "A payoff that arrives a few days late costs only the interest for those days.",
            "一次还清晚了几天，只需补这几天的利息。",
        ),
        Saying("Paying early never costs more interest.", "提前还款不会多付利息。"),
        Saying("Interest and penalties together stay within their cap.", "利息和罚息合计不超过上限。"),
        Saying(
            "No late fee is charged on an instalment that is paid in full and on time.",
            "按时足额还的一期，不收逾期费。",
        ),
        Saying(
            "Equal instalments are all the same amount, and are rounded as agreed.",
            "等额还款每期相同，并按约定取整。",
        ),
        Saying(
            "Rescheduling a loan does not start a new interest-free period.",
            "调整还款计划后，免息期不重新计算。",
        ),
        Saying(
            "A loan officer can backdate a payment to the day it was received.",
            "信贷员可以让还款从实际收款日起算。",
        ),
        Saying(
            "A loan officer cannot waive charges on, reverse payments on, or call in their own loan.",
            "信贷员不能对自己的贷款办理减免、撤销还款或提前收回。",
        ),
        Saying(
            "Savings are applied to an overdue loan even when they repay it in full.",
            "存款够还清逾期贷款的，也照常扣还。",
        ),
        Saying(
            "Money that the borrower has pledged is used before the guarantors' money.",
            "先用借款人作担保的钱还款，不够的才由担保人还。",
        ),
        Saying(
            "An auction of collateral ends once the arrears are paid or rescheduled.",
            "逾期款还清或调整还款计划后，担保物停止拍卖。",
        ),
        Saying(
            "Existing loans keep their schedules, and amounts already due remain due.",
            "未还清的贷款，还款计划不变，已到期的仍要归还。",
        ),
    ),
    ("security", 2): (
        Saying(
            "A guarantor who is replaced keeps the right to recover what they have paid.",
            "更换担保人后，原担保人代还的钱仍记在他名下。",
        ),
        Saying(
            "The value of collateral is rounded once, not at each change.",
            "担保物的价值只去一次零头，不再每次增减都去。",
        ),
    ),
    ("assets", 2): (
        Saying(
            "Cash and current account balances can be imported from existing records.",
            "可以导入旧账里的现金和可用余额。",
        ),
    ),
    ("members", 2): (
        Saying(
            "A registrar can certify that a member has completed a course.", "登记员可以登记社员学完的课程。"
        ),
        Saying(
            "Members can be imported from existing records, with their original joining dates.",
            "可以导入旧账里的社员，入社日期不变。",
        ),
    ),
    ("treasury", 2): (
        Saying(
            "Treasurers can post journal entries for equipment, debts and other income and expenses; these "
            "are approved in the same way as payments.",
            "固定资产、欠款和其他收支可以手工记账，审批办法与付款相同。",
        ),
        Saying(
            "Funds and general ledger accounts can be imported from existing records.",
            "可以导入旧账里的专项资金和各科目余额。",
        ),
        Saying(
            "A year is closed with the income and expenses of its own twelve months, whenever the closing "
            "takes place.",
            "无论何时结账，都只结算这个年度十二个月的收入和支出。",
        ),
        Saying(
            "The board can allocate to funds only from closed years; the indivisible reserve can only be "
            "used to cover a loss.",
            "理事会只能用已结账年度的盈余拨给专项资金；不可分配公积金只能用于弥补亏损。",
        ),
    ),
    ("surplus", 1): (
        Saying(
            "A year's surplus can be distributed to members in proportion to shares, savings or patronage. "
            "Each distribution plan needs a vote.",
            "年度盈余可以按股金、存款或交易量返还给社员。每个分配方案都须表决。",
        ),
    ),
    ("opening", 1): (
        Saying(
            "A branch's records, including shares, savings and loans, can be imported after a vote.",
            "可以导入分社的旧账，包括股金、存款和贷款。每次导入都须表决。",
        ),
    ),
    ("audit", 1): (
        Saying(
            "The supervisors, or a members' vote, can give an auditor access to the books for a limited "
            "time; you can see who has read your records.",
            "监事会或社员表决可以委托审计员在限期内查账。谁查过您的账，您都能看到。",
        ),
        Saying(
            "Findings by auditors and members remain on the ledger until they are answered and closed.",
            "审计员和社员发现的问题都有记录，须答复后才能了结。",
        ),
        Saying("Members set the limits at which the board is warned.", "社员可以设定向理事会预警的限度。"),
    ),
}


def explain_version(later: Contract) -> tuple[Saying, ...]:
    """Return a heading, then what a later version of a builtin changes."""
    en, zh = SUBJECTS[later.name]
    heading = Saying(f"{en}: version {later.version} of the rules", f"{zh}：第 {later.version} 版规则")
    return tuple(Saying(one.en, reword(one.zh)) for one in (heading, *CHANGES[later.name, later.version]))


def make_upgrade(later: Contract) -> Value:
    """Return the call by which members take a version as soon as it can run."""
    return (*UPGRADE, NO_ACTOR, (later.id, later.version, later.compute_fingerprint(), "", 0))


def explain_upgrade(call: Value) -> tuple[Saying, ...]:
    """Return what a call changes; nothing unless it decides the very version that this software has."""
    match call:
        case (contract, method, _, (int(number), int(version), fingerprint, "", 0)):
            later = REGISTRY.find(number, version) if (contract, method) == UPGRADE else None
            if later and (later.name, version) in CHANGES and fingerprint == later.compute_fingerprint():
                return explain_version(later)
    return ()


class Newer(NamedTuple):
    """A version that this software has and a chain does not run."""

    contract: Contract
    is_decided: bool


def list_newer(ask: Callable[[str], Any]) -> list[Newer]:
    """List the newest versions that a chain does not run yet.

    Args:
        ask: calls a method of its gateway.
    """
    # In this order, so that one which begins between the two answers is not taken for undecided.
    decided = {one["contract"] for one in ask("registry_upgrades")["value"]}
    running = {one["contract"]: one["version"] for one in ask("registry_versions")["value"]}
    running = {first.id: first.version for first in BUILTINS} | running
    found = [REGISTRY.find(number, version) for number, version in NEWEST if version > running.get(number, 0)]
    return [Newer(later, later.id in decided) for later in found if later]


def format_changes(sayings: tuple[Saying, ...], tr: Callable[[str, str], str]) -> list[str]:
    """Write a heading and its changes as lines of a terminal."""
    return [("  - " if at else "") + tr(*one) for at, one in enumerate(sayings)]


def report_newer(found: list[Newer], tr: Callable[[str, str], str]) -> tuple[list[dict[str, Any]], str]:
    """Return newer versions for programs, and for people with what to do next."""
    rows, lines = [], []
    for later, is_decided in found:
        sayings = explain_version(later)
        named = {"contract": later.id, "name": later.name, "version": later.version}
        rows.append({**named, "isDecided": is_decided, "changes": [tr(*one) for one in sayings[1:]]})
        lines += format_changes(sayings, tr)
        if is_decided:
            lines.append(
                tr(
                    "  Approved: it takes effect within a day once two thirds of the operators have "
                    "installed this software."
                )
            )
    if not found:
        lines.append(tr("The co-op is running the latest contract versions that this software provides."))
    elif not all(one.is_decided for one in found):
        lines.append(tr("Any member can put them to a vote: coop upgrades propose"))
    return rows, "\n".join(lines)
