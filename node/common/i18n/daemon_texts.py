"""Warnings and refusals that the daemon sends over IPC.

Only the English crosses the socket; `translation.py` recognises it by these same declarations.
"""

from typing import Final

from node.common.i18n.message import Template

ALREADY_RECEIVED: Final = Template("this transaction was already received", "已经收到过这笔业务")
BACKUP_OLD: Final = Template(
    "the last backup is {age:,} days old: coopd backup run FOLDER",
    "上次备份已是 {age:,} 天前：coopd backup run 目录",
)
BAD_SIGNATURE: Final = Template("a signature is invalid", "有一个签名无效")
BAD_SIGNATURE_IN_BLOCK: Final = Template(
    "block contains a transaction with an invalid signature", "区块中有一笔业务的签名无效"
)
BLOCKS_DAMAGED: Final = Template(
    "{damaged} stored blocks are damaged and are being fetched again: check the disk",
    "{damaged} 个已存区块损坏，正在重新获取：请检查磁盘",
)
CATCHING_UP: Final = Template("catching up: {height} of {target}", "正在追赶：{height} / {target}")
CLOCK_MOVED: Final = Template(
    "the clock has been moved forward by {offset_ms:,} s", "时钟被调快 {offset_ms:,} 秒"
)
DISK_FILLING: Final = Template(
    "{free:,} MiB of disk space are free: below {least} MiB this node stops writing and voting",
    "磁盘剩余 {free:,} MiB：低于 {least} MiB 时停止写入，也不投票",
)
DISK_FULL: Final = Template(
    "the disk is almost full: this node has stopped writing and voting",
    "磁盘将满：停止写入，本节点不投票",
)
FETCHING_SNAPSHOT: Final = Template(
    "fetching a snapshot: {done:,} of {total:,} chunks", "正在获取快照：{done:,} / {total:,} 块"
)
HEIGHT_UNKNOWN: Final = Template(
    "no peer has reported the height of the chain yet", "还没有节点告知账本的高度"
)
HISTORY_DAMAGED: Final = Template(
    "{faults} records of stored history are damaged: check the disk, then run `coopd rejoin`",
    "{faults} 行历史记录损坏：请检查磁盘，然后运行 `coopd rejoin`",
)
LIST_DIFFERS: Final = Template(
    "{name} has calculated a different allocation for distribution plan {plan}: its journal differs from "
    "that of the other nodes",
    "{name} 算出的 {plan} 号分配方案清单与其他节点不同：它的分录与其他节点不一致",
)
LIST_FAILED: Final = Template(
    "the allocation for distribution plan {plan} could not be calculated on this node: see `list.not_made` "
    "in the log",
    "本节点未能算出 {plan} 号分配方案的清单：见日志中的 `list.not_made`",
)
JOBS_LATE: Final = Template(
    "{shown} scheduled jobs are overdue, the oldest by {seconds:,} s: jobs_block_gas may be too small",
    "{shown} 个定时任务逾时，最久的已晚 {seconds:,} 秒：jobs_block_gas 可能过小",
)
KEYS_UNREADABLE: Final = Template(
    "the consensus keys of this node cannot be read: {why}", "无法读取本节点的共识密钥：{why}"
)
KEY_ABSENT: Final = Template("its consensus key is not on this machine", "它的共识密钥不在本机")
KEY_ELSEWHERE: Final = Template(
    "block {height:,} has a signature by this key that this node did not make: the key is in use elsewhere, "
    "or its signing state was rolled back",
    "区块 {height:,} 上有这把密钥的签名，但不是本节点所签：密钥正在别处使用，或签名记录被退回到旧状态",
)
LISTENING_FOR_KEY: Final = Template(
    "it is checking whether its key is in use elsewhere", "正在确认密钥没有在别处使用"
)
NEXT_KEY_ABSENT: Final = Template(
    "epoch {epoch} specifies consensus key {key} for this node, but that key is not on this machine: move it "
    "here, or run coopd validator rotate",
    "第 {epoch} 届登记的本节点共识密钥 {key} 不在本机：请把它放到本机，或运行 coopd validator rotate",
)
NOT_SIGNING: Final = Template("this validator is not signing: {why}", "本验证者不签名：{why}")
NO_BACKUP: Final = Template(
    "this node has never backed up the books: coopd backup run FOLDER",
    "本节点从未备份账簿：coopd backup run 目录",
)
NO_LEADER: Final = Template(
    "no leader is known: the chain cannot make progress", "没有领导者：无法产生新区块"
)
NO_LINK: Final = Template("no connection to {names}: {why}", "无法与 {names} 通信：{why}")
NO_PEER: Final = Template(
    "no peer is connected: the others need this node's key (coopd keys show) in their [[peers]]",
    "还没有连上其他节点：它们的 [[peers]] 中须有本节点的密钥（coopd keys show）",
)
NO_QUORUM: Final = Template(
    "{parts} of {count} validators are online, but {quorum} are needed: the chain cannot make progress",
    "{count} 个验证者中只有 {parts} 个在线，需要 {quorum} 个：无法产生新区块",
)
NO_SIGNING_RECORD: Final = Template(
    "this key has no signing state, so the node follows the chain without signing: give the validator a new "
    "key (coopd validator rotate); or, if no other copy of the key is in use anywhere, run: coopd keys adopt "
    "--after HEIGHT",
    "这把密钥没有签名记录，节点只跟随、不签名：请更换密钥（coopd validator rotate）；"
    "如确定没有别的机器在用这把密钥，可用 coopd keys adopt --after HEIGHT",
)
PEER_NEWER: Final = Template(
    "it runs {theirs} and this node runs {ours}: upgrade this node",
    "它运行 {theirs}，本节点运行 {ours}：请升级本节点",
)
PEER_OLDER: Final = Template(
    "it runs {theirs} and this node runs {ours}: upgrade that node",
    "它运行 {theirs}，本节点运行 {ours}：请升级对方节点",
)
RESTART_UNKNOWN: Final = Template(
    "peers report that the chain was restarted manually after block {height:,}; this node has not accepted "
    "the restart: 0x{found}",
    "其他节点称：账本已在区块 {height:,} 之上人工重启；本机尚未接受：0x{found}",
)
SEQUENCE_TAKEN: Final = Template(
    "sequence {sequence} of lane {lane} is already pending", "通道 {lane} 的序号 {sequence} 已在等待"
)
STRANDED: Final = Template(
    "no peer has block {height:,}, which this node needs next: run `coopd rejoin`",
    "没有节点持有下一个区块 {height:,}：请运行 coopd rejoin",
)
VALIDATOR_UNSEEN: Final = Template("waiting for {name} (not seen yet)", "等待 {name}（还没有出现）")
VERSION_ABSENT: Final = Template(
    "contract {contract} runs version {version} from block {first_height:,} onwards, and this node does not "
    "have that exact version: install it, or the node will stop at that block",
    "合约 {contract} 从区块 {first_height:,} 起使用版本 {version}，本节点没有这个版本：请安装，"
    "否则节点将在那里停止",
)
VOTE_RECORD_LOST: Final = Template(
    "it voted at height {sign_from:,} and lost the record of that vote, so it will only sign above that "
    "height",
    "它在高度 {sign_from:,} 投过票，但记录已丢失：只在更高处签名",
)
