"""Errors of directory, with their messages in English and Chinese."""

from protocol.vm.errors import ContractError, Retry


class DirectoryError(ContractError):
    """Why a call of directory fails."""

    # fmt: off
    STALE = (3601, Retry.CHANGE,
        ("Somebody else has changed this record in the meantime.",
         "Open the record again, look at their change, and repeat yours."),
        ("这份档案刚刚被别人修改过。", "请重新打开档案，查看对方的修改后再改。"))
    NO_FILE = (3602, Retry.CHANGE,
        ("The member directory has no record of this person.", "Ask a registrar to enter their details."),
        ("社员名录里没有这个人的档案。", "请登记员先录入其资料。"))
    NOT_PROPOSED = (3603, Retry.NEVER,
        ("These contact details are not the newest that a registrar has proposed.",
         "Reject this request, and use the newer one."),
        ("这不是登记员最后提出的联系方式。", "请否决这项申请，改用较新的一项。"))
    FULL = (3604, Retry.CHANGE,
        ("The member's file has no room for another note or attachment.",
         "Remove one that is no longer needed. That takes two officers."),
        ("这位社员的档案放不下更多备注或附件了。", "请删除不再需要的一项，须两位任职人员办理。"))
    ATTACHED = (3605, Retry.NEVER,
        ("This note or attachment is already on file.", "No action is needed."),
        ("这条备注或这份附件已经归档。", "无需操作。"))
    NO_DOCUMENT = (3606, Retry.CHANGE,
        ("The member directory has no such note or attachment.",
         "It may have been removed or erased. Open the member's file to see what it holds."),
        ("社员名录里没有这条备注或这份附件。", "可能已被删除或销毁。请打开社员档案查看。"))
    IN_USE = (3607, Retry.LATER,
        ("The file of a member or an officer cannot be erased.",
         "Erase it after the membership and all offices have ended, and the retention period is over."),
        ("不能销毁在册社员或任职人员的档案。", "请在社员资格和各项职务终止、保存期届满之后再销毁。"))
    RETAINED = (3608, Retry.LATER,
        ("The file's retention period has not ended.", "Wait for the date that the member's file shows."),
        ("这份档案的保存期还没有届满。", "请等到档案上显示的日期。"))
    PERMANENT = (3609, Retry.NEVER,
        ("A note in the co-op's own file, such as the text of an audit finding, cannot be removed.",
         "Add a note that corrects it, or answer the finding."),
        ("合作社自己档案里的备注（例如审计问题的原文）不能删除。",
         "请另写一条备注更正，或答复这项审计问题。"))
    # fmt: on
