"""Errors of payroll check-off, with their messages in English and Chinese."""

from protocol.vm.errors import ContractError, Retry


class PayrollError(ContractError):
    """Why a mandate, a deduction list or a schedule is refused."""

    # fmt: off
    NO_EMPLOYER = (3770, Retry.CHANGE,
        ("There is no such employer, or the board has ended its check-off.", "See: coop payroll"),
        ("没有这个单位，或者理事会已停止它的工资代扣。", "查看：coop payroll"))
    EMPLOYER_TERMS = (3771, Retry.CHANGE,
        ("The terms of the employer are not valid.",
         "Give it a name that no other employer has, and a pay day from 1 to 28 or the last of the month. A "
         "co-op has at most 200 employers."),
        ("单位的设置无效。", "请填写一个与其他单位不同的名称，发薪日为 1 至 28 日或月末。单位最多 200 个。"))
    MANDATE = (3772, Retry.CHANGE,
        ("The mandate deducts nothing, or names a savings account or shares that cannot take your money.",
         "Choose loans, shares, or savings accounts of your own that are not term deposits, each only once."),
        ("这份授权没有任何代扣项目，或者所填的存款账户或股金不能存入您的款项。",
         "请选择贷款、股金或您本人的非定期存款账户，每个账户只填一次。"))
    NO_MANDATE = (3773, Retry.NEVER,
        ("You have no payroll mandate.", "No action is needed."),
        ("您没有工资代扣授权。", "无需操作。"))
    MONTH = (3774, Retry.CHANGE,
        ("No deduction list can be made for this month.",
         "Choose the next month, this one, or one of the two before it."),
        ("不能生成这个月的代扣清单。", "请选择下个月、本月或之前两个月。"))
    LIST_MADE = (3775, Retry.LATER,
        ("The deduction list of this month cannot be made again now.",
         "A list is made at most once a day, and only until its schedule is approved. Use the one that is "
         "on record."),
        ("现在不能重新生成这个月的代扣清单。",
         "清单每天最多生成一次，代扣明细批准后不能再生成。请使用已有的清单。"))
    NO_LIST = (3776, Retry.CHANGE,
        ("This employer has no finished deduction list for this month.",
         "Check the month, or make its list first: coop payroll list"),
        ("这个单位这个月还没有生成完毕的代扣清单。", "请核对月份，或先生成清单：coop payroll list"))
    SCHEDULE_TAKEN = (3777, Retry.NEVER,
        ("This employer already has a schedule for this month.",
         "Check the month. A wrong schedule can be replaced once it is closed, if nothing was paid on it."),
        ("这个单位这个月已经有代扣明细。", "请核对月份。有误的明细如尚未付款，可先关闭再重新提交。"))
    NO_SCHEDULE = (3778, Retry.CHANGE,
        ("This employer has no open schedule for this month.", "See: coop payroll status"),
        ("这个单位这个月没有未关闭的代扣明细。", "查看：coop payroll status"))
    SCHEDULE_ROWS = (3779, Retry.CHANGE,
        ("The rows of the schedule do not add up to its total, or there are too many of them.",
         "Have the schedule closed if it was approved, and enter a correct file."),
        ("代扣明细各行之和与合计不符，或者行数过多。", "明细如已批准，请先关闭，再提交正确的文件。"))
    # fmt: on
