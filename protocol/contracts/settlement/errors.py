"""Errors of settlement, with their messages in English and Chinese."""

from protocol.vm.errors import ContractError, Retry


class SettlementError(ContractError):
    """Why a call of settlement fails."""

    # fmt: off
    STANDING = (3501, Retry.CHANGE,
        ("The member's status does not allow this.",
         "A settlement follows a resignation, an expulsion or a recorded death. Check the member's status."),
        ("按这位社员目前的资格，不能办理。", "申请退社、被除名或登记已故之后才能结算。请查看社员资格。"))
    NOTICE = (3502, Retry.LATER,
        ("The notice period of the savings has not ended.", "Wait for the day that coop exit shows."),
        ("存款的通知期还没有结束。", "请等到 coop exit 显示的日期。"))
    SHORTFALL = (3503, Retry.CHANGE,
        ("The savings and the current account do not cover the debts. Nothing was changed.",
         "the debts are {limit}, and only {actual} is available for them.",
         "Pay in the difference, or go on repaying, and settle then. An estate needs an executor."),
        ("存款和可用余额不够还清欠款，没有做任何变动。", "欠款共 {limit}，可用于还款的只有 {actual}。",
         "请补足差额，或继续还款之后再结算。遗产则须指定遗产管理人。"))
    NO_NOMINATION = (3504, Retry.CHANGE,
        ("The member has not signed a list of nominees.",
         "Without a list, the board appoints an executor for the estate."),
        ("这位社员没有签署受益人名单。", "没有名单时，由理事会指定遗产管理人。"))
    OTHER_LIST = (3505, Retry.CHANGE,
        ("This is not the newest list of nominees that the member signed.",
         "Use the member's own file, unchanged. If it is lost, the board appoints an executor."),
        ("这不是社员最后签署的受益人名单。", "请使用社员本人的原文件。文件丢失时，由理事会指定遗产管理人。"))
    BAD_LIST = (3506, Retry.NEVER,
        ("The shares of the nominees do not sum to 100 %, or the list names the member's own account.",
         "The board appoints an executor for the estate instead."),
        ("各受益人的份额合计不是 100 %，或者名单里有社员本人的账户。", "请改由理事会指定遗产管理人。"))
    NOT_HELD = (3507, Retry.CHANGE,
        ("Nothing is held for this nominee.", "Check the member and the nominee with: coop estate show"),
        ("没有为这位受益人代管的款项。", "请用 coop estate show 核对社员和受益人。"))
    # fmt: on
