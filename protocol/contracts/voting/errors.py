"""Errors of voting, with their messages in English and Chinese."""

from protocol.vm.errors import ContractError, Retry


class VotingError(ContractError):
    """Why a call of voting fails."""

    # fmt: off
    NO_POLICY = (2201, Retry.CHANGE,
        ("There is no such type of proposals.", "List the types, then name one of them."),
        ("没有这类提案。", "请列出类型后再指定。"))
    POLICY = (2202, Retry.CHANGE,
        ("The policy contradicts itself, or names what no vote may call.", "Correct what the rule names."),
        ("表决规则自相矛盾，或包含表决不可调用的方法。", "请更正规则所指之处。"))
    WEAKENS_ITSELF = (2203, Retry.NEVER,
        ("A vote never loosens the rules that bind it.", "Decide it by a proposal of another type."),
        ("表决不能放宽约束自身的规则。", "请用另一类提案决定。"))
    NO_PROPOSAL = (2204, Retry.CHANGE,
        ("There is no such proposal.", "Check its number."),
        ("没有这项提案。", "请检查编号。"))
    STATE = (2205, Retry.CHANGE,
        ("The proposal is not in the state that this takes.",
         "Look at its state, then take a step that fits it."),
        ("提案的状态不允许这样办理。", "请查看状态后选择合适的步骤。"))
    NOT_ELIGIBLE = (2206, Retry.CHANGE,
        ("This member has no vote or part in it.",
         "Nothing: only who was active when it was made takes part."),
        ("这位社员不能参加这次表决。", "提案提出时已是正式社员的，才能参加这次表决。"))
    VOTED = (2207, Retry.NEVER,
        ("The member has voted, and a vote is not changed here.", "Nothing: the first vote counts."),
        ("这位社员已投票，这里不可更改。", "无需操作：以首次投票为准。"))
    NOT_ALLOWED = (2208, Retry.CHANGE,
        ("A proposal of this type may not do that.", "Choose a type that allows it."),
        ("这类提案不允许这个内容。", "请选择允许的类型。"))
    COOLDOWN = (2209, Retry.LATER,
        ("The same was refused too recently.", "Wait until the time that the rule names."),
        ("相同提案不久前被否决。", "请等到规则所定的时间。"))
    TOO_EARLY = (2210, Retry.LATER,
        ("Its time has not come.", "Wait until the time that the rule names."),
        ("时间未到。", "请等到规则所定的时间。"))
    SPONSORED = (2211, Retry.NEVER,
        ("The member has signed for it already.", "Nothing: wait for the others."),
        ("这位社员已联名。", "无需操作：等待其他人。"))
    DELEGATES_FULL = (2212, Retry.CHANGE,
        ("So many members have delegated to this one already.", "Choose another delegate."),
        ("委托这位社员代投的人数已满。", "请委托另一位社员代投。"))
    NOT_DELEGATED = (2213, Retry.NEVER,
        ("The member has not delegated this type.", "Nothing: the member votes himself."),
        ("这位社员未委托这类提案。", "无需操作：本人投票即可。"))
    SEALED = (2214, Retry.CHANGE,
        ("Ballots of this proposal are sealed.", "Leave a sealed ballot, and open it after the vote."),
        ("这项提案先密封、截止后公开，不是无记名投票。",
         "请先密封投票；截止后记得拆封，不拆封不计赞成或反对。"))
    NOT_SEALED = (2215, Retry.CHANGE,
        ("Ballots of this proposal are open.", "Vote openly."),
        ("这项提案为公开投票。", "请公开投票。"))
    OTHER_BALLOT = (2216, Retry.CHANGE,
        ("This is not the ballot that was sealed.",
         "Open it with the choice and the salt of the sealed ballot."),
        ("与密封的票不符。", "请在当时投票的那台设备上拆封。"))
    OPEN_PROPOSALS = (2217, Retry.LATER,
        ("The member has too many open proposals.", "Wait until one is decided, or withdraw one."),
        ("这位社员未决提案过多。", "请等待其中之一决定，或撤回一个。"))
    NO_ELECTION = (2218, Retry.CHANGE,
        ("This proposal is no election.", "Vote on it instead."),
        ("这项提案不是选举。", "请直接投票。"))
    CANDIDACY = (2219, Retry.CHANGE,
        ("This member cannot stand, or nobody is left to.", "Look at the list of candidates."),
        ("这位社员不能参选，或已无人可递补。", "请查看候选人名单。"))
    RANKING = (2220, Retry.CHANGE,
        ("A paper names candidates of this election, each once.", "Correct the paper."),
        ("选票须列出本次选举的候选人，每人一次。", "请更正选票。"))
    IN_OFFICE = (2221, Retry.NEVER,
        ("The seat is not vacant.", "Nothing: wait until it is."),
        ("这个席位没有空缺。", "无需操作：待空缺时再办。"))
    NO_PRIORITIES = (2222, Retry.CHANGE,
        ("This proposal ranks no options.", "Vote on it instead."),
        ("这项提案不是优先级排序。", "请直接投票。"))
    CREDITS = (2223, Retry.CHANGE,
        ("More credits than a member has, or not on these options.",
         "Spread fewer; n votes cost n times n credits."),
        ("超出社员的点数，或选项不符。", "请少投几票：投 2 票用 4 点，投 3 票用 9 点。"))
    NO_LEAVING = (2224, Retry.CHANGE,
        ("Nobody leaves over a proposal of this type.", "Leave in the usual way: members exit."),
        ("这类提案不允许因反对而退社。", "请按通常方式申请退社。"))
    HEARING_TERMS = (2225, Retry.CHANGE,
        ("A hearing is named where the type asks for it, with a document and in the discussion.",
         "Name both: coop propose TYPE TITLE PROGRAM --text @FILE --hearing +60h"),
        ("须安排申辩的提案，要附文件，并在讨论期内定好时间；其他提案不安排申辩。",
         "请同时指明：coop propose TYPE TITLE PROGRAM --text @FILE --hearing +60h"))
    # fmt: on
