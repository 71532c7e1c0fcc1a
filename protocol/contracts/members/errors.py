"""Errors of members, with their messages in English and Chinese."""

from protocol.vm.errors import ContractError, Retry


class MembersError(ContractError):
    """Why a call of members fails."""

    # fmt: off
    UNKNOWN_MEMBER = (1701, Retry.CHANGE,
        ("There is no such membership.", "Check the number or the account."),
        ("没有找到这位社员。", "请检查社员号或账户。"))
    STANDING = (1702, Retry.CHANGE,
        ("The member's status does not allow this.",
         "Check the member's status, then choose an action that it allows."),
        ("按这位社员目前的资格，不能办理。", "请查看社员资格后选择合适的步骤。"))
    HAS_APPLIED = (1703, Retry.NEVER,
        ("The account already has a membership or a pending application.", "Continue with that membership."),
        ("这个账户已有社员资格或待批申请。", "请继续使用这个社员资格。"))
    DUPLICATE = (1704, Retry.NEVER,
        ("This person already has another membership.", "Ask the registrar which of the two is valid."),
        ("这个人已经登记过入社，不能重复登记。", "请向登记员询问以哪一个为准。"))
    RULE_NOT_MET = (1705, Retry.CHANGE,
        ("The requirements for admission are not met.",
         "Provide what is missing: identity verification, the entry fee or shares."),
        ("未满足入社条件。", "请补齐：身份核对、入社费或股金。"))
    FEE_PAID = (1706, Retry.NEVER,
        ("No entry fee is owed.", "No action is needed: it has been paid."),
        ("没有应缴的入社费。", "无需操作：已缴清。"))
    SECOND_PERSON = (1707, Retry.CHANGE,
        ("Another person must do this.",
         "Ask a second person to decide, who neither started it nor is affected by it."),
        ("须由另一人办理。", "请由非发起人且非当事人的第二人决定。"))
    OBLIGED = (1708, Retry.LATER,
        ("The member cannot leave while obligations are outstanding.",
         "Settle them first, in the order of the exit plan."),
        ("还有事项没有了结（如贷款、担保），暂时不能退社。", "请先按退社计划的顺序结清。"))
    TOO_EARLY = (1709, Retry.LATER,
        ("It is too early to do this.", "Wait until the time shown in the rule."),
        ("时间未到。", "请等到规则所定的时间。"))
    ROLE_UNKNOWN = (1710, Retry.CHANGE,
        ("There is no such role.", "Check the name, or create the role by a vote."),
        ("没有这个职务。", "请检查名称，或由表决设立。"))
    ROLE_TERM = (1711, Retry.CHANGE,
        ("The term is missing, or is longer than the role allows.",
         "Give a term no longer than the maximum for the role."),
        ("任期超出这个职务所允许，或未给出。", "请在最长任期之内设定。"))
    ROLE_HELD = (1712, Retry.NEVER,
        ("The role is already held, or the appointment has taken effect.",
         "Revoke it instead, if it has to end."),
        ("这个职务已被担任或已生效。", "如需终止，请改为撤职。"))
    ROLE_NOT_HELD = (1713, Retry.NEVER,
        ("The account does not hold this role.", "Check who holds it."),
        ("这个账户未担任这个职务。", "请查看由谁担任。"))
    ROLE_FULL = (1714, Retry.LATER,
        ("The role already has the maximum number of holders.",
         "Wait until a term ends, or revoke an appointment."),
        ("这个职务人数已满。", "请等任期结束，或撤去一人。"))
    NOT_ACTIVE = (1715, Retry.CHANGE,
        ("Only an active member may hold this role.", "Choose an active member."),
        ("只有正式社员可担任这个职务。", "请选择正式社员。"))
    # fmt: on
