"""Errors of audit."""

from protocol.vm.errors import ContractError, Retry


class AuditError(ContractError):
    """Why a call of audit fails."""

    # fmt: off
    NO_ENGAGEMENT = (5001, Retry.CHANGE,
        ("There is no such engagement.", "Check its number: coop audit engagements."),
        ("没有这项审计委托。", "请核对编号：coop audit engagements"))
    HOLDS_OFFICE = (5002, Retry.CHANGE,
        ("A person who holds another role, or signs for the board, cannot be an auditor.",
         "Engage a different person, or end the other role first."),
        ("担任其他职务或替理事会签名的人，不能查账。", "请另请他人，或先卸任。"))
    BOARD = (5003, Retry.CHANGE,
        ("The board cannot appoint or dismiss its own auditors.",
         "Ask a supervisor who is not on the board to do it, or put it to a members' vote."),
        ("理事会不能自己聘请或解聘查账的人。", "请由不是理事的监事办理，或由社员表决。"))
    TERMS = (5004, Retry.CHANGE,
        ("The dates, the time limit or the role are not valid.", "Change the value shown in the rule."),
        ("填写的日期、期限或职务不符合规定。", "请按规则修改。"))
    ENDED = (5005, Retry.NEVER,
        ("The engagement is over.", "Ask the supervisors for a new one."),
        ("这项审计委托已经结束。", "请监事会重新委托。"))
    NOT_READER = (5006, Retry.CHANGE,
        ("Only an auditor with a current engagement can do this.",
         "Ask the auditor of this engagement, or of a later one, to do it."),
        ("这件事须由受托查账的人办理。", "请由本次或以后受托的审计员办理。"))
    NO_FINDING = (5007, Retry.CHANGE,
        ("There is no such finding.", "Check its number: coop audit findings."),
        ("没有这项审计问题。", "请核对编号：coop audit findings"))
    NOT_OWNER = (5008, Retry.CHANGE,
        ("Only a holder of the role responsible for a finding can answer it.",
         "Ask a holder of that role to answer it."),
        ("审计问题须由负责的职务答复。", "请由担任这个职务的人答复。"))
    STATE = (5009, Retry.CHANGE,
        ("A finding must be answered before it is closed or reopened; only a vote can accept it as it is.",
         "Check its status: coop audit findings."),
        ("审计问题须先答复，再了结或退回；只有社员表决才能决定不改。", "请查看它的状态：coop audit findings"))
    NOT_MEMBER = (5010, Retry.CHANGE,
        ("Only members can do this.", "Sign with a member's account."),
        ("这件事须由社员办理。", "请用社员的账户签名。"))
    REPLIED = (5011, Retry.NEVER,
        ("This balance confirmation request has already been answered.",
         "No action is needed. If you find an error later, run: coop audit raise."),
        ("这封对账函已经回复过。", "无需操作；以后发现有误：coop audit raise"))
    NO_INDICATOR = (5012, Retry.CHANGE,
        ("There is no indicator with this name.", "Use one of the names that coopd indicators shows."),
        ("没有这个指标。", "请使用 coopd indicators 列出的名称。"))
    # fmt: on
