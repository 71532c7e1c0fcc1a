"""What a node warns of, in Chinese: read by `zh_shell.py`. The English stands in `health.py`, and in
`signing_permission.py`, `chain_restart.py`, `watch/` and `net/hello.py`."""

from typing import Final

WARNING_SENTENCES: Final = (
    ("The node does not tell about the others", "本节点没有告知其他节点的情况"),
    ("it is of an older release than this command, or just ends", "它的版本比本命令旧，或正在停止"),
    (
        "start the node again, so that it runs the program that is installed",
        "请重启节点，使其运行已安装的程序",
    ),
    ("no leader is known: the chain cannot go on", "没有领导者：无法产生新区块"),
    ("waits for {} (not seen yet)", "等待 {}（还没有出现）"),
    (
        "{} of {} validators are there, {} are needed: the chain cannot go on",
        "{1} 个验证者中只有 {0} 个在线，需要 {2} 个：无法产生新区块",
    ),
    ("this validator does not sign: {}", "本验证者不签名：{}"),
    ("its consensus key is not on this machine", "它的共识密钥不在本机"),
    (
        "this key has no signing record, so the node follows and does not sign: give the validator a new key "
        "(coopd validator rotate); or, if no other copy of the key runs anywhere: "
        "coopd keys adopt --after HEIGHT",
        "这把密钥没有签名记录，节点只跟随、不签名：请更换密钥（coopd validator rotate）；"
        "如确定没有别的机器在用这把密钥，可用 coopd keys adopt --after HEIGHT",
    ),
    (
        "block {} has a signature of this key that this node did not make: the key is in use elsewhere, or "
        "its signing record was set back",
        "区块 {} 上有这把密钥的签名，但不是本节点所签：密钥正在别处使用，或签名记录被退回到旧状态",
    ),
    (
        "it voted at height {} and lost the record of it: it signs above that only",
        "它在高度 {} 投过票，但记录已丢失：只在更高处签名",
    ),
    ("it listens whether its key is in use elsewhere", "正在确认密钥没有在别处使用"),
    ("no peer has said yet how far the chain is", "还没有节点告知账本的高度"),
    ("fetching a snapshot: {} of {} chunks", "正在获取快照：{} / {} 块"),
    (
        "no peer has block {}, which is next here: run `coopd rejoin`",
        "没有节点持有下一个区块 {}：请运行 coopd rejoin",
    ),
    ("catching up: {} of {}", "正在追赶：{} / {}"),
    (
        "the disk is almost full: nothing is written, and this node does not vote",
        "磁盘将满：停止写入，本节点不投票",
    ),
    (
        "{} MiB of disk are free: below {} MiB this node writes nothing and does not vote",
        "磁盘剩余 {} MiB：低于 {} MiB 时停止写入，也不投票",
    ),
    ("no link to {}: {}", "无法与 {} 通信：{}"),
    ("it runs {}, this node {}: upgrade that node", "它运行 {}，本节点运行 {}：请升级对方节点"),
    ("it runs {}, this node {}: upgrade this node", "它运行 {}，本节点运行 {}：请升级本节点"),
    (
        "peers say that people restarted the chain above block {}; not accepted here: {}",
        "其他节点称：账本已在区块 {} 之上人工重启；本机尚未接受：{}",
    ),
    (
        "contract {} runs in version {} from block {} on, and this node does not have just that: install it, "
        "or the node stops there",
        "合约 {0} 从区块 {2} 起使用版本 {1}，本节点没有这个版本：请安装，否则节点将在那里停止",
    ),
    ("the consensus keys of this node cannot be read: {}", "无法读取本节点的共识密钥：{}"),
    (
        "epoch {} names consensus key {} for this node, not on this machine: bring it here, or "
        "coopd validator rotate",
        "第 {} 届登记的本节点共识密钥 {} 不在本机：请把它放到本机，或运行 coopd validator rotate",
    ),
    (
        "{} jobs of the chain are late, the oldest by {} s: jobs_block_gas may be too small",
        "{} 个定时任务逾时，最久的已晚 {} 秒：jobs_block_gas 可能过小",
    ),
    (
        "{} stored blocks are damaged and fetched again: check the disk",
        "{} 个已存区块损坏，正在重新获取：请检查磁盘",
    ),
    (
        "{} rows of stored history are damaged: check the disk, then run `coopd rejoin`",
        "{} 行历史记录损坏：请检查磁盘，然后运行 `coopd rejoin`",
    ),
    (
        "this node has made no backup of the books: coopd backup run FOLDER",
        "本节点从未备份账簿：coopd backup run 目录",
    ),
    (
        "the last backup is {} days old: coopd backup run FOLDER",
        "上次备份已是 {} 天前：coopd backup run 目录",
    ),
    ("the clock was moved: {} s ahead", "时钟被调快 {} 秒"),
)
