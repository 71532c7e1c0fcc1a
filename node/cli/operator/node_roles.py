"""The Chinese of what a node can be."""

from typing import Final

ROLES: Final = {
    "leader": "领导者",
    "follower": "跟随者",
    "candidate": "候选者",
    "proposer": "提议者",
    "validator": "验证者",
    "observer": "观察者",
}
