"""Errors of members, with their messages in English and Chinese."""

from protocol.vm.errors import ContractError, Retry


class MembersError(ContractError):
    """Why a call of members fails."""

    # fmt: off
    UNKNOWN_MEMBER = (1701, Retry.CHANGE,
        ("There is no such membership.", "Check the number or the account."),
        ("没有找到这位社员。", "请检查社员号或账户。"))
    STANDING = (1702, Retry.CHANGE,
        ("The member's standing does not allow this.",
         "Look at the standing of the member, then take a step that fits it."),
        ("按这位社员目前的资格，不能办理。", "请查看社员资格后选择合适的步骤。"))
    HAS_APPLIED = (1703, Retry.NEVER,
        ("The account has a membership or an open application already.", "Continue with that membership."),
        ("这个账户已有社员资格或待批申请。", "请继续使用这个社员资格。"))
    DUPLICATE = (1704, Retry.NEVER,
        ("Another membership is of the same person.", "Ask the registrar which of the two counts."),
        ("这个人已经登记过入社，不能重复登记。", "请向登记员询问以哪一个为准。"))
    RULE_NOT_MET = (1705, Retry.CHANGE,
        ("The rule of admission is not met.", "Bring what is missing: attestation, entry fee or shares."),
        ("未满足入社条件。", "请补齐：身份核对、入社费或股金。"))
    FEE_PAID = (1706, Retry.NEVER,
        ("No entry fee is owed.", "Nothing: it is paid."),
        ("没有应缴的入社费。", "无需操作：已缴清。"))
    SECOND_PERSON = (1707, Retry.CHANGE,
        ("Somebody else must do this.",
         "Let a second person decide, who did not begin it and whom it does not concern."),
        ("须由另一人办理。", "请由非发起人且非当事人的第二人决定。"))
    OBLIGED = (1708, Retry.LATER,
        ("Obligations keep the member from leaving.", "Settle them first, in the order of the exit plan."),
        ("还有事项没有了结（如贷款、担保），暂时不能退社。", "请先按退社计划的顺序结清。"))
    TOO_EARLY = (1709, Retry.LATER,
        ("The time for this has not come.", "Wait until the time that the rule names."),
        ("时间未到。", "请等到规则所定的时间。"))
    ROLE_UNKNOWN = (1710, Retry.CHANGE,
        ("There is no such office.", "Check the name, or let a vote define it."),
        ("没有这个职务。", "请检查名称，或由表决设立。"))
    ROLE_TERM = (1711, Retry.CHANGE,
        ("The term is longer than the office allows, or missing.",
         "Give a term within the office's longest one."),
        ("任期超出这个职务所允许，或未给出。", "请在最长任期之内设定。"))
    ROLE_HELD = (1712, Retry.NEVER,
        ("The office is held already, or has taken effect.", "Revoke it instead, if it has to end."),
        ("这个职务已被担任或已生效。", "如需终止，请改为撤职。"))
    ROLE_NOT_HELD = (1713, Retry.NEVER,
        ("The account does not hold the office.", "Check who holds it."),
        ("这个账户未担任这个职务。", "请查看由谁担任。"))
    ROLE_FULL = (1714, Retry.LATER,
        ("The office has as many holders as it may.", "Wait until a term ends, or revoke one."),
        ("这个职务人数已满。", "请等任期结束，或撤去一人。"))
    NOT_ACTIVE = (1715, Retry.CHANGE,
        ("Only an active member may hold the office.", "Choose an active member."),
        ("只有正式社员可担任这个职务。", "请选择正式社员。"))
    # fmt: on
