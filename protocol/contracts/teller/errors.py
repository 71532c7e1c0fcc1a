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
        ("This deposit has already been reversed or refunded.",
         "No action is needed. If the cash was received after all, post a new deposit."),
        ("这笔存入已经冲正或退还。", "无需操作。如确实收到了现金，请重新入账。"))
    STILL_PENDING = (3406, Retry.CHANGE,
        ("This deposit is still pending, so there is nothing to reverse.",
         "Refund it instead: coop cash refund HOLD"),
        ("这笔存入还在等待复点，无从冲正。", "请改为退还：coop cash refund 编号"))
    TOO_OLD = (3407, Retry.NEVER,
        ("This deposit is too old to be reversed.",
         "a reversal is possible for {limit} days, and this deposit was credited {actual} days ago.",
         "Ask the member to pay the money back, or the treasurer for a journal entry."),
        ("这笔存入已过冲正期限。", "入账后 {limit} 天内可以冲正，这笔已入账 {actual} 天。",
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
