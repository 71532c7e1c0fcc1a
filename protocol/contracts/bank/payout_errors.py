"""Errors of pay-outs, with their messages in English and Chinese."""

from protocol.vm.errors import ContractError, Retry


class PayoutError(ContractError):
    """Why a call about a pay-out or its destination fails."""

    # fmt: off
    NO_PAYOUT = (3740, Retry.CHANGE,
        ("There is no such pay-out or batch of pay-outs.", "Check the number."),
        ("没有这笔对外付款或这个付款批次。", "请核对编号。"))
    NO_DESTINATION = (3741, Retry.CHANGE,
        ("You have no such destination for pay-outs.", "Choose another one, or add it first."),
        ("您没有这个收款账户。", "请另选一个，或先添加。"))
    DESTINATION_NEW = (3742, Retry.LATER,
        ("A new destination works only after 48 hours, which protects you if somebody else has added it.",
         "Wait until then, or withdraw cash at the counter."),
        ("新添加的收款账户满 48 小时才能使用，以防别人冒名添加。", "请到时再办，或到柜台取现金。"))
    DESTINATION_KNOWN = (3743, Retry.NEVER,
        ("This destination has already been added.", "No action is needed."),
        ("这个收款账户已经添加过了。", "无需操作。"))
    TOO_MANY_OPEN = (3744, Retry.CHANGE,
        ("You have as many destinations, or pay-outs under way, as one member can have.",
         "Remove a destination, or wait until a pay-out has been paid."),
        ("您的收款账户或在途付款已达上限。", "请删除一个收款账户，或等一笔付款办完。"))
    NO_CHANNEL = (3745, Retry.CHANGE,
        ("The co-op has no account that pays to this kind of destination in this currency.",
         "Choose another destination, or withdraw cash at the counter."),
        ("本社没有能用这个币种向这类收款账户付款的账户。", "请另选收款账户，或到柜台取现金。"))
    WHOLE_UNITS = (3746, Retry.CHANGE,
        ("M-Pesa pays only whole amounts.", "Leave out the cents."),
        ("M-Pesa 只能付整数金额。", "请去掉小数部分。"))
    PAYOUT_STATE = (3747, Retry.NEVER,
        ("This cannot be done with the pay-out or batch in its present state.",
         "Look at its state. A member can cancel a pay-out only until it is approved."),
        ("这笔付款或这个批次在目前的状态下不能这样办理。", "请查看它的状态。社员只能在批准之前撤销付款。"))
    NOT_PAYABLE = (3748, Retry.CHANGE,
        ("No pay-out here can be paid from this account now.",
         "List the requests again. They may have been cancelled, or the members' accounts frozen."),
        ("这里没有现在能从这个账户付出的款项。", "请重新查看申请。申请可能已撤销，或社员的账户已冻结。"))
    BATCH_DIFFERS = (3749, Retry.CHANGE,
        ("The batch has another total or currency than the one that is to be approved.",
         "Reject this request, and make the batch again."),
        ("这个批次的合计或币种与待批准的不一致。", "请否决这项申请，重新生成批次。"))
    NO_LATER_STATEMENT = (3750, Retry.LATER,
        ("A pay-out can be declared failed only when a statement of a later day lacks it.",
         "Import a statement that ends after the day on which the pay-out was sent."),
        ("只有发出之后的对账单上没有这笔付款，才能认定付款失败。", "请先导入截止日晚于发出日的对账单。"))
    ENTRY_DIFFERS = (3751, Retry.CHANGE,
        ("This entry does not fit the pay-out or batch.",
         "It must be of the same account and amount: a debit for what was sent, or a credit for what was "
         "paid."),
        ("这条明细与这笔付款或这个批次不符。",
         "账户和金额须一致：支出对应已发出的付款，收入对应已付的付款。"))
    # fmt: on
