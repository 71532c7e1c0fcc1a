"""Errors of the rules that protect outside money, with their messages in English and Chinese."""

from protocol.vm.errors import ContractError, Retry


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
    UNKNOWN_PAYEE = (3752, Retry.LATER,
        ("The co-op has not identified the owner of this account, so it cannot pay money out for it.",
         "Take your ID to the co-op, where two officers can approve you as a payee."),
        ("本社尚未核实这个账户持有人的身份，不能为其对外付款。",
         "请带身份证件到本社，由两名任职人员核准您为收款人。"))
    # fmt: on
