"""Errors of bank, with their messages in English and Chinese."""

from protocol.vm.errors import ContractError, Retry


class BankError(ContractError):
    """Why linking an account, posting a statement or assigning an item fails."""

    # fmt: off
    OLD_RULES = (3701, Retry.LATER,
        ("Bank statements need the contracts controls and teller, and version 3 of assets and lending.",
         "Ask the board to adopt them. See: coop upgrades"),
        ("银行对账单需要 controls 和 teller 合约，以及 assets 和 lending 合约的第 3 版。",
         "请理事会采用新版规则。查看：coop upgrades"))
    NO_ACCOUNT = (3702, Retry.CHANGE,
        ("No bank account is linked under this number.", "Check the name or number of the account."),
        ("这个编号下没有已关联的银行账户。", "请核对账户的名称或编号。"))
    TAKEN = (3703, Retry.CHANGE,
        ("Another linked account has the same name, account number or custodian.",
         "Change that account instead, or give this one a name and a number of its own."),
        ("另一个已关联的账户使用了相同的名称、账号或保管人。",
         "请改为修改那个账户，或为本账户另填名称和账号。"))
    TERMS = (3704, Retry.CHANGE,
        ("The terms of the bank account are not valid.",
         "Give it a name and a start day before today. Give each rule a text, and class 1030 or a general "
         "class other than reserves and surplus."),
        ("银行账户的条款无效。",
         "请填写名称和早于今天的起始日。每条规则须有文字，科目须为 1030 或公积金、盈余以外的总账科目。"))
    FIXED = (3705, Retry.CHANGE,
        ("The kind, currency, custodian and start day of a linked account cannot change.",
         "Keep them as they are, or link another account."),
        ("已关联账户的种类、币种、保管人和起始日不能更改。", "请保持不变，或另行关联一个账户。"))
    GAP = (3706, Retry.CHANGE,
        ("After this statement, the books would differ from the bank's closing balance.",
         "the books would have {limit}, and the bank has {actual}.",
         "Import the missing days first. If none is missing, both officers can accept the difference."),
        ("这份对账单入账后，账面余额与银行的期末余额不符。", "账面将为 {limit}，银行为 {actual}。",
         "请先导入缺少的日期。如果没有缺漏，可由两名任职人员共同确认差额。"))
    DAY = (3707, Retry.CHANGE,
        ("The booking day is in the future, or is not after the account's start day.",
         "Check that day and month were read in the right order, and that the account is the right one."),
        ("记账日在将来，或者不晚于账户的起始日。", "请检查日和月的顺序是否读对，以及账户是否选对。"))
    NO_BATCH = (3708, Retry.CHANGE,
        ("There is no approved batch of this kind under this number.", "Have the batch approved first."),
        ("这个编号下没有已批准的这类批次。", "请先让批次通过审批。"))
    POSTED = (3709, Retry.NEVER,
        ("This part of the batch has already been posted.", "No action is needed."),
        ("批次的这一部分已经入账。", "无需操作。"))
    REPLACED = (3710, Retry.NEVER,
        ("A later batch has replaced this one.",
         "Import the statement again. Entries that were already posted are skipped."),
        ("这个批次已被后来的批次取代。", "请重新导入对账单，已入账的流水会自动跳过。"))
    ORDER = (3711, Retry.LATER,
        ("The parts of a batch are posted in order.",
         "part {limit} is next, and this is part {actual}.",
         "Post the earlier parts first."),
        ("批次的各部分须按顺序入账。", "下一个是第 {limit} 部分，本次为第 {actual} 部分。",
         "请先入账前面的部分。"))
    ROOT = (3712, Retry.CHANGE,
        ("These rows are not those that were approved.",
         "Use the files of the batch. If they are lost, import the statement again."),
        ("这些行与获批的清单不符。", "请使用该批次的文件。如文件已丢失，请重新导入对账单。"))
    ROW = (3713, Retry.NEVER,
        ("A row has no amount, or does not fit the sums and the last day that were approved.",
         "Import the statement again. Entries that were already posted are skipped."),
        ("某一行没有金额，或与获批的合计、截止日不符。", "请重新导入对账单，已入账的流水会自动跳过。"))
    NO_ITEM = (3714, Retry.CHANGE,
        ("There is no item with this number.", "Check the number in the list of open items."),
        ("没有这个编号的款项。", "请在未达及待查款项清单中核对编号。"))
    NOT_OPEN = (3715, Retry.CHANGE,
        ("This item is not open any more.", "If it went to the wrong place, reopen it and assign it again."),
        ("这笔款项已经处理完毕。", "如果记错了去向，请先撤回，再重新指定。"))
    TOO_MUCH = (3716, Retry.CHANGE,
        ("The amount is more than is left of the item.",
         "{limit} is left, and this is {actual}.",
         "Use a smaller amount."),
        ("金额超过了这笔款项的剩余金额。", "剩余 {limit}，本次为 {actual}。", "请减少金额。"))
    TARGET = (3717, Retry.CHANGE,
        ("The target does not exist, or cannot take this money.",
         "Check the reference, class or budget line, and that the member has not left."),
        ("入账对象不存在，或不能接收这笔款项。", "请核对付款参考号、科目或预算项目，并确认社员尚未退社。"))
    SIDE = (3718, Retry.CHANGE,
        ("The money goes in the wrong direction for this target.",
         "Members take only money in, and budget lines only money out. An item in transit is cleared by an "
         "opposite amount."),
        ("款项的收付方向与入账对象不符。",
         "社员只能记收入，预算项目只能记支出。在途款项须用方向相反的金额核销。"))
    NO_ORIGINAL = (3719, Retry.CHANGE,
        ("No entry fits this reversal.",
         "Name the original. It is reversed once, up to its amount and within 180 days."),
        ("没有与这笔冲正相符的原流水。", "请指明原流水。原流水只能在 180 天内冲正一次，且不能超过其金额。"))
    FINAL = (3720, Retry.NEVER,
        ("This item cannot be taken back.",
         "It is still open, was reversed, is over 180 days old, or went to a target that is final. Correct "
         "it by a journal entry if necessary."),
        ("这笔款项不能撤回。",
         "它尚未处理、已被冲正、已超过 180 天，或其去向不可更改。必要时请另行记账更正。"))
    TOKEN = (3721, Retry.NEVER,
        ("The board cannot link a token address.", "Put token deposits to a vote of the members."),
        ("理事会不能关联代币地址。", "请把代币存入提交社员表决。"))
    # fmt: on


class BankControlError(ContractError):
    """Why clearing an item, reopening one or requesting a pay-out fails."""

    # fmt: off
    NO_STATEMENT_LINE = (3722, Retry.CHANGE,
        ("Only a line of a statement can clear an item in transit.",
         "Have two officers import the statement that shows it. If no statement ever will, write the item "
         "off by assigning it to a general ledger account."),
        ("在途款项只能用对账单上的流水核销。",
         "请由两名任职人员导入列有这笔款项的对账单。如果它不会出现在对账单上，请把它转入总账科目。"))
    STILL_POSTING = (3723, Retry.LATER,
        ("The statement of this item is still being posted.",
         "Wait until it is finished, or import the statement again."),
        ("这笔款项所在的对账单尚未入账完毕。", "请等待入账完成，或重新导入对账单。"))
    NOT_WITHDRAWABLE = (3724, Retry.CHANGE,
        ("This entry cannot be withdrawn or moved.",
         "It must be a bank's entry of the last 180 days. If it is a reversal, or has been reversed or "
         "cleared, reopen the item that did so first."),
        ("这笔流水不能撤销或改期。",
         "只能更正最近 180 天内的银行流水。如果它是冲正，或已被冲正、核销，请先撤回作冲正或核销的款项。"))
    UNKNOWN_PAYEE = (3752, Retry.LATER,
        ("The co-op has not identified the owner of this account, so it cannot pay money out for it.",
         "Take your ID to the co-op, where two officers can approve you as a payee."),
        ("本社尚未核实这个账户持有人的身份，不能为其对外付款。",
         "请带身份证件到本社，由两名任职人员核准您为收款人。"))
    DEBIT_OPEN = (3753, Retry.LATER,
        ("A debit with the amount of this pay-out or of its batch is still open, so it may have been paid.",
         "Ask the bank what the debit is, and assign it to the pay-out or to where it belongs. If it waits "
         "for a treasurer, release it first. See: coop bank open"),
        ("有一笔支出与这笔付款或其批次的金额相同，且尚未处理，所以款项可能已经付出。",
         "请向银行查明这笔支出，把它记入这笔付款或应记的科目。如果它在等待财务审批人处理，请先放行。"
         "查看：coop bank open"))
    # fmt: on
