"""Errors of audit."""

from protocol.vm.errors import ContractError, Retry


class AuditError(ContractError):
    """Why a call of audit fails."""

    # fmt: off
    NO_ENGAGEMENT = (5001, Retry.CHANGE,
        ("There is no such engagement.", "Check its number: coop audit engagements."),
        ("没有这项审计委托。", "请核对编号：coop audit engagements"))
    HOLDS_OFFICE = (5002, Retry.CHANGE,
        ("Who holds another office, or signs for the board, is no reader.",
         "Engage somebody else, or let the office end first."),
        ("担任其他职务或替理事会签名的人，不能查账。", "请另请他人，或先卸任。"))
    BOARD = (5003, Retry.CHANGE,
        ("The board does not choose or dismiss those who check it.",
         "Let a supervisor who is not on the board do it, or the members by a vote."),
        ("理事会不能自己聘请或解聘查账的人。", "请由不是理事的监事办理，或由社员表决。"))
    TERMS = (5004, Retry.CHANGE,
        ("The days, the time or the office are not what they can be.", "Change what the rule names."),
        ("填写的日期、期限或职务不符合规定。", "请按规则修改。"))
    ENDED = (5005, Retry.NEVER,
        ("The engagement is over.", "Ask the supervisors for a new one."),
        ("这项审计委托已经结束。", "请监事会重新委托。"))
    NOT_READER = (5006, Retry.CHANGE,
        ("This is for a reader whose engagement holds.", "Let the reader do it, or a later one."),
        ("这件事须由受托查账的人办理。", "请由本次或以后受托的审计员办理。"))
    NO_FINDING = (5007, Retry.CHANGE,
        ("There is no such finding.", "Check its number: coop audit findings."),
        ("没有这项审计问题。", "请核对编号：coop audit findings"))
    NOT_OWNER = (5008, Retry.CHANGE,
        ("A finding is answered by who holds the office that owns it.",
         "Let a holder of that office answer."),
        ("审计问题须由负责的职务答复。", "请由担任这个职务的人答复。"))
    STATE = (5009, Retry.CHANGE,
        ("A finding is open, then answered, then closed or open again; only a vote accepts it as it is.",
         "Look at its state: coop audit findings."),
        ("审计问题须先答复，再了结或退回；只有社员表决才能决定不改。", "请查看它的状态：coop audit findings"))
    NOT_MEMBER = (5010, Retry.CHANGE,
        ("This is for members.", "Sign with the account of a membership."),
        ("这件事须由社员办理。", "请用社员的账户签名。"))
    REPLIED = (5011, Retry.NEVER,
        ("This letter has been answered.", "Nothing; if you find a fault later: coop audit raise."),
        ("这封对账函已经回复过。", "无需操作；以后发现有误：coop audit raise"))
    NO_INDICATOR = (5012, Retry.CHANGE,
        ("There is no indicator of this name.", "Take a name that coopd watch shows."),
        ("没有这个指标。", "请使用 coopd watch 列出的名称。"))
    # fmt: on
