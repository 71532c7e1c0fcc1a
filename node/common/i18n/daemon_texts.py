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
BAD_SIGNATURE: Final = Template("a signature does not hold", "有一个签名无效")
BAD_SIGNATURE_IN_BLOCK: Final = Template(
    "block holds a transaction whose signature does not hold", "区块中有一笔业务的签名无效"
)
BLOCKS_DAMAGED: Final = Template(
    "{damaged} stored blocks are damaged and fetched again: check the disk",
    "{damaged} 个已存区块损坏，正在重新获取：请检查磁盘",
)
CATCHING_UP: Final = Template("catching up: {height} of {target}", "正在追赶：{height} / {target}")
CLOCK_MOVED: Final = Template("the clock was moved: {offset_ms:,} s ahead", "时钟被调快 {offset_ms:,} 秒")
DISK_FILLING: Final = Template(
    "{free:,} MiB of disk are free: below {least} MiB this node writes nothing and does not vote",
    "磁盘剩余 {free:,} MiB：低于 {least} MiB 时停止写入，也不投票",
)
DISK_FULL: Final = Template(
    "the disk is almost full: nothing is written, and this node does not vote",
    "磁盘将满：停止写入，本节点不投票",
)
FETCHING_SNAPSHOT: Final = Template(
    "fetching a snapshot: {done:,} of {total:,} chunks", "正在获取快照：{done:,} / {total:,} 块"
)
HEIGHT_UNKNOWN: Final = Template("no peer has said yet how far the chain is", "还没有节点告知账本的高度")
HISTORY_DAMAGED: Final = Template(
    "{faults} rows of stored history are damaged: check the disk, then run `coopd rejoin`",
    "{faults} 行历史记录损坏：请检查磁盘，然后运行 `coopd rejoin`",
)
LIST_DIFFERS: Final = Template(
    "{name} has computed another list for plan {plan} of the surplus: its journal is not that of the others",
    "{name} 算出的 {plan} 号分配方案清单与其他节点不同：它的分录与其他节点不一致",
)
LIST_FAILED: Final = Template(
    "the list of plan {plan} of the surplus could not be made here: see `list.not_made` in the log",
    "本节点未能算出 {plan} 号分配方案的清单：见日志中的 `list.not_made`",
)
JOBS_LATE: Final = Template(
    "{shown} jobs of the chain are late, the oldest by {seconds:,} s: jobs_block_gas may be too small",
    "{shown} 个定时任务逾时，最久的已晚 {seconds:,} 秒：jobs_block_gas 可能过小",
)
KEYS_UNREADABLE: Final = Template(
    "the consensus keys of this node cannot be read: {why}", "无法读取本节点的共识密钥：{why}"
)
KEY_ABSENT: Final = Template("its consensus key is not on this machine", "它的共识密钥不在本机")
KEY_ELSEWHERE: Final = Template(
    "block {height:,} has a signature of this key that this node did not make: the key is in use elsewhere, "
    "or its signing record was set back",
    "区块 {height:,} 上有这把密钥的签名，但不是本节点所签：密钥正在别处使用，或签名记录被退回到旧状态",
)
LISTENING_FOR_KEY: Final = Template(
    "it listens whether its key is in use elsewhere", "正在确认密钥没有在别处使用"
)
NEXT_KEY_ABSENT: Final = Template(
    "epoch {epoch} names consensus key {key} for this node, not on this machine: bring it here, or coopd "
    "validator rotate",
    "第 {epoch} 届登记的本节点共识密钥 {key} 不在本机：请把它放到本机，或运行 coopd validator rotate",
)
NOT_SIGNING: Final = Template("this validator does not sign: {why}", "本验证者不签名：{why}")
NO_BACKUP: Final = Template(
    "this node has made no backup of the books: coopd backup run FOLDER",
    "本节点从未备份账簿：coopd backup run 目录",
)
NO_LEADER: Final = Template("no leader is known: the chain cannot go on", "没有领导者：无法产生新区块")
NO_LINK: Final = Template("no link to {names}: {why}", "无法与 {names} 通信：{why}")
NO_PEER: Final = Template(
    "no peer is connected: the others need this node's key (coopd keys show) in their [[peers]]",
    "还没有连上其他节点：它们的 [[peers]] 中须有本节点的密钥（coopd keys show）",
)
NO_QUORUM: Final = Template(
    "{parts} of {count} validators are there, {quorum} are needed: the chain cannot go on",
    "{count} 个验证者中只有 {parts} 个在线，需要 {quorum} 个：无法产生新区块",
)
NO_SIGNING_RECORD: Final = Template(
    "this key has no signing record, so the node follows and does not sign: give the validator a new key "
    "(coopd validator rotate); or, if no other copy of the key runs anywhere: coopd keys adopt --after "
    "HEIGHT",
    "这把密钥没有签名记录，节点只跟随、不签名：请更换密钥（coopd validator rotate）；"
    "如确定没有别的机器在用这把密钥，可用 coopd keys adopt --after HEIGHT",
)
PEER_NEWER: Final = Template(
    "it runs {theirs}, this node {ours}: upgrade this node",
    "它运行 {theirs}，本节点运行 {ours}：请升级本节点",
)
PEER_OLDER: Final = Template(
    "it runs {theirs}, this node {ours}: upgrade that node",
    "它运行 {theirs}，本节点运行 {ours}：请升级对方节点",
)
RESTART_UNKNOWN: Final = Template(
    "peers say that people restarted the chain above block {height:,}; not accepted here: 0x{found}",
    "其他节点称：账本已在区块 {height:,} 之上人工重启；本机尚未接受：0x{found}",
)
SEQUENCE_TAKEN: Final = Template(
    "sequence {sequence} of lane {lane} waits already", "通道 {lane} 的序号 {sequence} 已在等待"
)
STRANDED: Final = Template(
    "no peer has block {height:,}, which is next here: run `coopd rejoin`",
    "没有节点持有下一个区块 {height:,}：请运行 coopd rejoin",
)
VALIDATOR_UNSEEN: Final = Template("waits for {name} (not seen yet)", "等待 {name}（还没有出现）")
VERSION_ABSENT: Final = Template(
    "contract {contract} runs in version {version} from block {first_height:,} on, and this node does not "
    "have just that: install it, or the node stops there",
    "合约 {contract} 从区块 {first_height:,} 起使用版本 {version}，本节点没有这个版本：请安装，"
    "否则节点将在那里停止",
)
VOTE_RECORD_LOST: Final = Template(
    "it voted at height {sign_from:,} and lost the record of it: it signs above that only",
    "它在高度 {sign_from:,} 投过票，但记录已丢失：只在更高处签名",
)
