"""Errors of savings, with their messages in English and Chinese."""

from protocol.vm.errors import ContractError, Retry


class SavingsError(ContractError):
    """Why a call of savings fails."""

    # fmt: off
    NO_PRODUCT = (3001, Retry.CHANGE,
        ("There is no such savings product.", "List the products and choose one of them."),
        ("没有这种存款产品。", "请列出产品后再指定。"))
    NO_ACCOUNT = (3002, Retry.CHANGE,
        ("The member has no such savings account.", "List the accounts and choose one of them."),
        ("这位社员没有这个存款账户。", "请列出账户后再指定。"))
    TERMS = (3003, Retry.CHANGE,
        ("The terms are inconsistent or exceed a limit.", "Correct the value shown in the rule."),
        ("填写的内容前后不符，或超出限额。", "请更正规则所指之处。"))
    STANDING = (3004, Retry.CHANGE,
        ("The member's status does not allow this.", "Check the member's status."),
        ("按这位社员目前的资格，不能办理。", "请查看社员资格。"))
    BELOW_MINIMUM = (3005, Retry.CHANGE,
        ("The account would fall below its minimum balance.",
         "Leave the minimum balance, or withdraw all of it."),
        ("账户余额将低于最低额。", "请保留最低额，或全部取出。"))
    NOT_FREE = (3006, Retry.CHANGE,
        ("The account's available balance is too low.",
         "Withdraw less: part of the balance is locked or in the withdrawal queue."),
        ("账户中没有这么多可用余额。", "请减少金额：部分已锁定或在排队。"))
    NO_NOTICE = (3007, Retry.LATER,
        ("Notice has not been given for this amount, or the notice period has not ended.",
         "Give notice, and wait until the notice period ends."),
        ("这笔钱要提前通知才能取：通知的金额不够，或日子还没到。", "请先通知，并等到那一天。"))
    LIQUIDITY = (3008, Retry.LATER,
        ("There is not enough liquidity today; the rest can wait in the withdrawal queue.",
         "Withdraw what is available today, and queue the rest."),
        ("今天可付的现款不够，其余可以排队。", "请先取今日额度，其余排队。"))
    KIND = (3009, Retry.CHANGE,
        ("The product does not support this.", "Check what kind of product it is."),
        ("这种产品不支持这样办理。", "请查看产品种类。"))
    QUEUED = (3010, Retry.NEVER,
        ("This account has no queued withdrawal.", "No action is needed: there is nothing to cancel."),
        ("这个账户没有排队的取款。", "无需操作：没有可撤回的。"))
    # fmt: on


class DepositsError(ContractError):
    """Why a call on member deposits fails (version 3)."""

    # fmt: off
    ONLY_ON_EXIT = (3020, Retry.NEVER,
        ("Member deposits are paid out only when you leave the co-op.",
         "You can borrow against them instead. To see what leaving would pay you, run: coop exit"),
        ("社员长期存款只在退社时退还。", "您可以凭这笔存款申请贷款。想知道退社能拿回多少，请运行：coop exit"))
    NO_SETTLEMENT = (3021, Retry.CHANGE,
        ("The rules that the co-op runs could never pay such deposits out.",
         "Adopt the newer rules first: coop upgrades"),
        ("按本社现行的规则，这种存款无法退还。", "请先采用更新的规则：coop upgrades"))
    # fmt: on
