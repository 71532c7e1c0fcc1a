"""Errors of surplus, with their messages in English and Chinese."""

from protocol.vm.errors import ContractError, Retry


class SurplusError(ContractError):
    """Why a call of surplus fails."""

    # fmt: off
    CAP = (2401, Retry.CHANGE,
        ("The dividend would exceed the maximum that members have set for these shares.",
         "Lower the rate or the pool, or ask the members to vote on shares.set_terms first."),
        ("股金分红将超过成员为这类股份规定的上限。",
         "请降低分红率或分配总额，或先由成员表决 shares.set_terms。"))
    CASH = (2402, Retry.CHANGE,
        ("Too much would be retained as shares, and too little paid in cash.",
         "Retain a smaller proportion as shares."),
        ("转为股份的部分过多，以现金支付的部分不足。", "请降低转为股份的比例。"))
    BUSINESS = (2403, Retry.CHANGE,
        ("The patronage refund would exceed what was earned from business with members.", "Lower the pool."),
        ("返还额将超过与成员交易所得的盈余。", "请降低分配总额。"))
    REFUND = (2404, Retry.CHANGE,
        ("Members would receive less in proportion to their patronage than the co-op's rules require.",
         "Allocate more to the lines that are not based on shares."),
        ("按交易量返还给成员的金额低于规则的要求。", "请提高不按股份分配的项目。"))
    SURPLUS = (2405, Retry.CHANGE,
        ("The distribution plan allocates more than is left after the reserves.",
         "Draw up a distribution plan with lower rates, pools or funds."),
        ("方案分配的金额超过提取公积金后的可分配盈余。", "请降低比率、分配总额或专项资金后重新制定方案。"))
    RULES = (2406, Retry.CHANGE,
        ("These terms contradict each other.", "Compare them with the limit shown in the rule."),
        ("条款自相矛盾。", "请对照规则所定的限值。"))
    YEAR_OPEN = (2407, Retry.CHANGE,
        ("This is not the most recently closed year.",
         "Close the year first, or draw up the distribution plan for the most recently closed year."),
        ("这不是最近一个已结账的年度。", "请先结账，或为最近已结账的年度制定方案。"))
    NO_PLAN = (2408, Retry.CHANGE,
        ("There is no such distribution plan.", "List the distribution plans and choose one of them."),
        ("没有这个分配方案。", "请列出方案后再指定。"))
    NOT_READY = (2409, Retry.LATER,
        ("The distribution plan has not reached this stage: too few operators have confirmed its allocation, "
         "or no vote has declared it.",
         "Check the status of the distribution plan, and try again later."),
        ("方案尚未到这一步：确认分配清单的运营者不够，或尚未经表决通过。", "请查看方案状态，稍后再试。"))
    DECLARED = (2410, Retry.NEVER,
        ("The surplus for this year has already been declared.",
         "No action is needed: the members' decision is final."),
        ("这个年度的盈余分配已经表决通过。", "无需操作：成员的决定已生效。"))
    ROOT = (2411, Retry.NEVER,
        ("These entries are not part of the allocation that the operators confirmed.",
         "Compute the allocation again from the distribution plan and the journal."),
        ("这些记录不属于运营者确认的分配清单。", "请根据方案和日记账重新计算清单。"))
    PAID = (2412, Retry.NEVER,
        ("This part of the allocation has already been paid.",
         "No action is needed: continue with the next part."),
        ("清单的这一部分已经支付。", "无需操作：请继续下一部分。"))
    NOTHING = (2413, Retry.NEVER,
        ("This member has no unclaimed surplus.",
         "Check the current account: the money may already be there."),
        ("这位成员没有待领的盈余。", "请查看可用余额：款项可能已经到账。"))
    TOO_EARLY = (2414, Retry.LATER,
        ("The member may still claim this amount.", "Wait until the date shown in the rule."),
        ("成员仍可领取这笔款项。", "请等到规则所定的日期。"))
    OUTDATED = (2415, Retry.CHANGE,
        ("Patronage that this distribution plan uses was recorded again after the plan was drawn up.",
         "Draw up the distribution plan again."),
        ("方案制定后，它所依据的记录数量又有改动。", "请重新制定方案。"))
    # fmt: on
