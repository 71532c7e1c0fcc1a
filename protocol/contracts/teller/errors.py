"""Errors of teller, with their messages in English and Chinese."""

from protocol.vm.errors import ContractError, Retry


class TellerError(ContractError):
    """Why a call of teller fails."""

    # fmt: off
    OLD_RULES = (3401, Retry.LATER,
        ("Split deposits need version 3 of the contracts assets and lending.",
         "Ask the board to adopt them. See: coop upgrades"),
        ("分项存入需要 assets 和 lending 合约的第 3 版。", "请理事会采用新版规则。查看：coop upgrades"))
    PARTS = (3402, Retry.CHANGE,
        ("The parts come to more than the cash.",
         "the cash is {limit}, and the parts come to {actual}.",
         "Count the cash again, or make the parts smaller."),
        ("各项合计超过了现金总额。", "现金为 {limit}，各项合计 {actual}。", "请重新点数，或减少各项金额。"))
    TARGET = (3403, Retry.CHANGE,
        ("This member has no such loan or savings account that takes money, or there are no such shares.",
         "Check the member number and the number of the loan or account. See: coop cash accounts MEMBER"),
        ("这位社员没有可入账的这笔贷款或这个存款账户，或者没有这类股金。",
         "请核对社员号和贷款或账户的编号。查看：coop cash accounts 社员号"))
    NO_RECEIPT = (3404, Retry.CHANGE,
        ("This till has issued no such receipt.", "Check the teller and the number. See: coop cash receipts"),
        ("这个现金箱没有开过这张收据。", "请核对出纳和编号。查看：coop cash receipts"))
    UNDONE = (3405, Retry.NEVER,
        ("This receipt has already been reversed or refunded.",
         "No action is needed. If it was right after all, post it again."),
        ("这张收据已经冲正或退还。", "无需操作。如原收据无误，请重新入账。"))
    STILL_PENDING = (3406, Retry.CHANGE,
        ("This deposit is still pending, so there is nothing to reverse.",
         "Refund it instead: coop cash refund HOLD"),
        ("这笔存入还在等待复点，无从冲正。", "请改为退还：coop cash refund 编号"))
    TOO_OLD = (3407, Retry.NEVER,
        ("This receipt is too old to be reversed.",
         "a reversal is possible for {limit} days, and this receipt was posted {actual} days ago.",
         "Ask the member to pay the money back, or the treasurer for a journal entry."),
        ("这张收据已过冲正期限。", "入账后 {limit} 天内可以冲正，这笔已入账 {actual} 天。",
         "请社员退回款项，或请财务另行记账。"))
    NO_REASON = (3408, Retry.CHANGE,
        ("A reversal needs a reason.", "Say what was wrong, without any names."),
        ("冲正须写明原因。", "请写明错在哪里，不要写姓名。"))
    NOT_OWED = (3409, Retry.CHANGE,
        ("The member does not owe so much.",
         "the member owes {limit}, and this would write off {actual}.",
         "Write off no more than is owed. See: coop cash claims"),
        ("社员没有欠这么多。", "社员欠 {limit}，本次要核销 {actual}。",
         "核销金额不能超过欠款。查看：coop cash claims"))
    # fmt: on


class ReceiptError(ContractError):
    """Why a paper receipt cannot be entered, or a receipt cannot be issued (version 2)."""

    # fmt: off
    NOT_ONE_DEBIT = (3420, Retry.CHANGE,
        ("A receipt covers exactly one withdrawal from this till, or one transfer that the member signs.",
         "Send each withdrawal or transfer as a transaction of its own, with the receipt as its last call."),
        ("一张收据只对应本现金箱的一笔取款，或社员签名的一笔转账。",
         "请把每笔取款或转账单独作为一笔交易发送，并在最后开具收据。"))
    SLIP_DAY = (3421, Retry.CHANGE,
        ("The day of this paper receipt is in the future, or more than 31 days ago.",
         "Check the day on the slip. Enter an older receipt with the earliest day that is allowed."),
        ("这张手工收据的日期在今天之后，或已超过 31 天。",
         "请核对单据上的日期。更早的收据请按允许的最早日期补录。"))
    ABSENT_MEMBER = (3422, Retry.CHANGE,
        ("A paper withdrawal cannot be entered for a dormant account, or for a member who is reported dead.",
         "Have the account reactivated first, or ask the executor to sign the withdrawal."),
        ("休眠账户或已报告去世的社员不能补录手工取款。", "请先重新启用账户，或请遗产执行人签名取款。"))
    # fmt: on
