"""What people read of kitties."""

from protocol.plugin.v2 import ContractError, Movement, Retry, Words


class Error(ContractError):
    NO_KITTY = (
        190_001,
        Retry.CHANGE,
        ("There is no such kitty.", "List them."),
        ("没有这份礼金。", "请看列表。"),
    )


class Why(Movement):
    GIFT = (1, "kitty {number}", "{number} 号礼金")


WORDS = Words(
    title=("Kitty", "凑份子"),
    purpose=("Members collect money for a present.", "社员一起凑礼金。"),
    calls={
        "start": ("Start the kitty {title} for {payee}.", "为 {payee} 发起礼金 {title}。"),
        "give": ("Put {amount} into {kitty}.", "向 {kitty} 交 {amount}。"),
        "hand_over": ("Hand {kitty} over.", "把 {kitty} 交给收礼人。"),
    },
    queries={"kitty": "查看一份礼金。", "kitties": "列出礼金。"},
    names={"kitty": "礼金", "payee": "收礼人"},
)
