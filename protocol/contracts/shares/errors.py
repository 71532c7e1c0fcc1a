"""Errors of shares, with their messages in English and Chinese."""

from protocol.vm.errors import ContractError, Retry


class SharesError(ContractError):
    """Why a call of shares fails."""

    # fmt: off
    UNKNOWN_CLASS = (2301, Retry.CHANGE,
        ("There is no such share class.", "List the share classes and choose one of them."),
        ("没有这类股金。", "请列出类别后再指定。"))
    MAX_HOLDING = (2302, Retry.CHANGE,
        ("A member may not hold that many shares.", "Buy fewer shares."),
        ("社员不可持有这么多股金。", "请减少购买数量。"))
    STANDING = (2303, Retry.CHANGE,
        ("The member's status does not allow this.", "Check the member's status."),
        ("按这位社员目前的资格，不能办理。", "请查看社员资格。"))
    TOO_FEW = (2304, Retry.CHANGE,
        ("The member does not have that many shares available.",
         "Specify fewer shares, or release pledged shares first."),
        ("这位社员没有这么多可用股金。", "请减少数量，或先解除质押。"))
    BELOW_MINIMUM = (2305, Retry.CHANGE,
        ("A member must keep the minimum number of shares.",
         "Redeem fewer shares, or leave the co-operative first."),
        ("社员须留足最低股数。", "请减少退股数量，或先申请退社。"))
    TOO_SOON = (2306, Retry.LATER,
        ("The shares were bought too recently.", "Wait until the date shown in the rule."),
        ("股金购入时间过短。", "请等到规则所定的日期。"))
    NOTHING = (2307, Retry.NEVER,
        ("There is nothing to take back.", "Nothing."),
        ("没有可取回的金额。", "无需操作。"))
    YEARLY_CAP = (2308, Retry.LATER,
        ("This year's redemptions have reached their cap.", "Wait until next year; the queue is kept."),
        ("今年的退股已达上限。", "请等到明年；队列保留。"))
    SOLVENCY = (2309, Retry.LATER,
        ("This would leave the co-operative's solvency too low.",
         "Wait: queued requests are paid when there are enough funds."),
        ("现在退股会影响本社兑付，须等待。", "请等待；资金充足时按队列支付。"))
    NO_REQUEST = (2310, Retry.NEVER,
        ("No such request is pending.", "List the member's requests."),
        ("这项申请不在等待之列。", "请列出这位社员的申请。"))
    NO_PLEDGE = (2311, Retry.CHANGE,
        ("The pledgee holds no such pledge.", "Specify no more than is pledged to the pledgee."),
        ("质权人没有这笔质押。", "请不要超过已质押数量。"))
    TERMS = (2312, Retry.CHANGE,
        ("The minimum is above the maximum.", "Correct one of the two."),
        ("最低数量高于最高数量。", "请更正其一。"))
    # fmt: on


class TransferError(ContractError):
    """Why shares cannot be transferred (version 3)."""

    # fmt: off
    NO_TRANSFER = (2320, Retry.CHANGE,
        ("The member has not asked for this transfer of shares.",
         "It may have been changed, cancelled or decided. See: coop shares transfers"),
        ("这位社员没有申请这笔股金转让。", "申请可能已修改、撤回或办结。查看：coop shares transfers"))
    OWN_SHARES = (2321, Retry.CHANGE,
        ("Shares cannot be transferred to their own holder.", "Name another member as the receiver."),
        ("股金不能转让给自己。", "请指定另一位社员为受让人。"))
    IN_DEBT = (2322, Retry.LATER,
        ("The shares secure what their holder owes the co-op.",
         "Repay arrears and claims first. A member who leaves, or an estate, must repay all loans first."),
        ("股金是持有人欠本社款项的担保。", "请先还清逾期款和欠款；退社社员或遗产须先还清全部贷款。"))
    PARTY = (2323, Retry.CHANGE,
        ("A director cannot approve a transfer in which they give or receive shares.",
         "Ask another director."),
        ("理事不能批准自己转出或受让的股金。", "请由其他理事办理。"))
    # fmt: on
