"""Errors of charges."""

from protocol.vm.errors import ContractError, Retry


class ChargesError(ContractError):
    """Why a call of charges fails, or an action that carries a charge."""

    # fmt: off
    NO_CHARGE = (2601, Retry.CHANGE,
        ("There is no such charge, or it has ended.", "List the charges in force with: coop charges"),
        ("没有这项收费，或者它已经停收。", "请用 coop charges 查看现行收费。"))
    TERMS = (2602, Retry.CHANGE,
        ("The terms of this charge do not fit together.",
         "Give one of an amount, a rate or ascending bands from 0, and name only products that fit."),
        ("这项收费的条款互相矛盾。", "请在固定金额、费率和从 0 起递增的分档中任选一种，并只列出适用的产品。"))
    TOO_MANY = (2603, Retry.CHANGE,
        ("The co-op already has as many charges as it can have.", "End a charge first."),
        ("本社的收费项目已达上限。", "请先停收一项。"))
    NO_SERVICE = (2604, Retry.CHANGE,
        ("The rules that the co-op runs cannot take a charge on this action.",
         "Adopt the contract upgrades first, if there are any: coop upgrades"),
        ("本社现行的规则不能对这项业务收费。", "如有更新的规则，请先采用：coop upgrades"))
    NOT_ACCEPTED = (2605, Retry.CHANGE,
        ("The charges on this action are not those that you signed for. Nothing was taken.",
         "Try again with an up-to-date program, which shows the charges before you sign."),
        ("这项业务的收费与您签名同意的不一致，没有扣款。", "请用最新的程序重试，签名前会显示收费。"))
    NOT_OWED = (2606, Retry.CHANGE,
        ("The member does not owe so much of this charge.", "Check what is owed, and waive at most that."),
        ("这位社员所欠的这项收费没有这么多。", "请先查看欠费，减免不得超过所欠金额。"))
    OWN_CHARGE = (2607, Retry.NEVER,
        ("Officers cannot waive their own charges.", "Ask another loan officer."),
        ("经办人不能减免自己的欠费。", "请另一位信贷员办理。"))
    NAME_TAKEN = (2608, Retry.CHANGE,
        ("A charge of this name is already in force.", "Change that charge, or choose another name."),
        ("已有同名的现行收费。", "请修改那项收费，或另取名称。"))
    # fmt: on
