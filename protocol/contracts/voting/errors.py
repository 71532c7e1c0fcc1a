"""Errors of voting, with their messages in English and Chinese."""

from protocol.vm.errors import ContractError, Retry


class VotingError(ContractError):
    """Why a call of voting fails."""

    # fmt: off
    NO_POLICY = (2201, Retry.CHANGE,
        ("There is no such proposal type.", "List the proposal types and choose one of them."),
        ("没有这类提案。", "请列出类型后再指定。"))
    POLICY = (2202, Retry.CHANGE,
        ("The policy is inconsistent, or lists a method that no vote may call.",
         "Correct the value shown in the rule."),
        ("表决规则自相矛盾，或包含表决不可调用的方法。", "请更正规则所指之处。"))
    WEAKENS_ITSELF = (2203, Retry.NEVER,
        ("A vote cannot relax the rules that bind it.", "Decide it by a proposal of another type."),
        ("表决不能放宽约束自身的规则。", "请用另一类提案决定。"))
    NO_PROPOSAL = (2204, Retry.CHANGE,
        ("There is no such proposal.", "Check its number."),
        ("没有这项提案。", "请检查编号。"))
    STATE = (2205, Retry.CHANGE,
        ("The status of the proposal does not allow this.",
         "Check its status, then choose an action that it allows."),
        ("提案的状态不允许这样办理。", "请查看状态后选择合适的步骤。"))
    NOT_ELIGIBLE = (2206, Retry.CHANGE,
        ("This member is not eligible to take part in this proposal.",
         "Only members who were active when the proposal was made can take part."),
        ("这位社员不能参加这次表决。", "提案提出时已是正式社员的，才能参加这次表决。"))
    VOTED = (2207, Retry.NEVER,
        ("The member has already voted, and votes on this proposal cannot be changed.",
         "No action is needed: the first vote counts."),
        ("这位社员已投票，这里不可更改。", "无需操作：以首次投票为准。"))
    NOT_ALLOWED = (2208, Retry.CHANGE,
        ("A proposal of this type may not do that.", "Choose a proposal type that allows it."),
        ("这类提案不允许这个内容。", "请选择允许的类型。"))
    COOLDOWN = (2209, Retry.LATER,
        ("The same proposal was rejected too recently.", "Wait until the time shown in the rule."),
        ("相同提案不久前被否决。", "请等到规则所定的时间。"))
    TOO_EARLY = (2210, Retry.LATER,
        ("It is too early to do this.", "Wait until the time shown in the rule."),
        ("时间未到。", "请等到规则所定的时间。"))
    SPONSORED = (2211, Retry.NEVER,
        ("The member has already sponsored this proposal.",
         "No action is needed: wait for the other signers."),
        ("这位社员已联名。", "无需操作：等待其他人。"))
    DELEGATES_FULL = (2212, Retry.CHANGE,
        ("This delegate already represents the maximum number of members.", "Choose another delegate."),
        ("委托这位社员代投的人数已满。", "请委托另一位社员代投。"))
    NOT_DELEGATED = (2213, Retry.NEVER,
        ("The member has no delegate for this proposal type.",
         "No action is needed: the member votes directly."),
        ("这位社员未委托这类提案。", "无需操作：本人投票即可。"))
    SEALED = (2214, Retry.CHANGE,
        ("This proposal uses sealed ballots.", "Cast a sealed ballot, and reveal it after voting closes."),
        ("这项提案先密封、截止后公开，不是无记名投票。",
         "请先密封投票；截止后记得拆封，不拆封不计赞成或反对。"))
    NOT_SEALED = (2215, Retry.CHANGE,
        ("This proposal uses open ballots.", "Cast an open ballot."),
        ("这项提案为公开投票。", "请公开投票。"))
    OTHER_BALLOT = (2216, Retry.CHANGE,
        ("This is not the ballot that was sealed.",
         "Reveal it with the same choice and salt that it was sealed with."),
        ("与密封的票不符。", "请在当时投票的那台设备上拆封。"))
    OPEN_PROPOSALS = (2217, Retry.LATER,
        ("The member has too many open proposals.", "Wait until one is decided, or withdraw one."),
        ("这位社员未决提案过多。", "请等待其中之一决定，或撤回一个。"))
    NO_ELECTION = (2218, Retry.CHANGE,
        ("This proposal is not an election.", "Vote on it instead."),
        ("这项提案不是选举。", "请直接投票。"))
    CANDIDACY = (2219, Retry.CHANGE,
        ("This member cannot be a candidate, or there are no candidates left.",
         "Check the list of candidates."),
        ("这位社员不能参选，或已无人可递补。", "请查看候选人名单。"))
    RANKING = (2220, Retry.CHANGE,
        ("A ranked ballot may list only candidates in this election, each of them once.",
         "Correct the ranked ballot."),
        ("选票须列出本次选举的候选人，每人一次。", "请更正选票。"))
    IN_OFFICE = (2221, Retry.NEVER,
        ("The seat is not vacant.", "Wait until the seat becomes vacant."),
        ("这个席位没有空缺。", "无需操作：待空缺时再办。"))
    NO_PRIORITIES = (2222, Retry.CHANGE,
        ("This proposal has no options to rank.", "Vote on it instead."),
        ("这项提案不是优先级排序。", "请直接投票。"))
    CREDITS = (2223, Retry.CHANGE,
        ("The votes cost more credits than a member has, or do not match the options.",
         "Allocate fewer votes: n votes cost n times n credits."),
        ("超出社员的点数，或选项不符。", "请少投几票：投 2 票用 4 点，投 3 票用 9 点。"))
    NO_LEAVING = (2224, Retry.CHANGE,
        ("This proposal type gives dissenting members no right to leave.",
         "Leave in the usual way: members exit."),
        ("这类提案不允许因反对而退社。", "请按通常方式申请退社。"))
    HEARING_TERMS = (2225, Retry.CHANGE,
        ("A hearing is set only if the proposal type requires one; it needs a document and must fall within "
         "the discussion period.",
         "Specify both: coop propose TYPE TITLE PROGRAM --text @FILE --hearing +60h"),
        ("须安排申辩的提案，要附文件，并在讨论期内定好时间；其他提案不安排申辩。",
         "请同时指明：coop propose TYPE TITLE PROGRAM --text @FILE --hearing +60h"))
    # fmt: on
