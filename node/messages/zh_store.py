"""What is said of the database, its copies and backups, in Chinese: read by `zh_shell.py`. The English
stands where it is raised.
"""

from typing import Final

STORE_SENTENCES: Final = (
    # Rejoin
    ("Nothing was touched: no peer is as far as this node", "没有任何改动：没有其他节点达到本节点的高度"),
    ("this node has height {}; asked were: {}", "本节点高度为 {}；已询问：{}"),
    (
        "let the others start first, or take the books from a backup: {}",
        "请先让其他节点启动，或从备份恢复账目：{}",
    ),
    ("Nothing was touched: statements would become shorter", "没有任何改动：否则对账单会变短"),
    (
        "this node may have all blocks, its peers have none below {}",
        "本节点可能有全部区块，其他节点没有 {} 以下的区块",
    ),
    (
        "take the books from a backup: {}, or accept it: {}",
        "请从备份恢复账目：{}，或接受变短：{}",
    ),
    # Exports
    ("{} is no day", "{} 不是日期"),
    ("write it as in 2026-07-31", "请写成 2026-07-31 这样"),
    ("Nothing was exported: this node does not have the first days", "没有导出：本节点没有最初几天的账目"),
    (
        "it began with a snapshot, and its books are complete from {} on",
        "它从快照开始，账目自 {} 起完整",
    ),
    (
        "export it on a node that has all blocks, or begin there: --from-day {}",
        "请在有全部区块的节点上导出，或从该日开始：--from-day {}",
    ),
    # Backups
    ("The backup is not whole", "备份不完整"),
    (
        "remove that file and run: coopd backup run, which writes what is missing; or take another copy",
        "请删除该文件，再运行 coopd backup run 补写缺少的部分；或另取一份备份",
    ),
    ("it has blocks up to {}, then some are missing before {}", "有到 {} 为止的区块，之后到 {} 之前有缺少"),
    ("let a node add them: {}", "请让节点补上：{}"),
    ("There is no backup here", "这里没有备份"),
    ("{} has no blocks", "{} 中没有区块"),
    ("name the folder of a backup, or make one: {}", "请指定备份所在的文件夹，或新做一份：{}"),
    ("Block {} was not executed as the operators did", "区块 {} 的执行结果与各运营方签名的不同"),
    (
        "use the version of this program that the other operators run, with the same plugins",
        "请使用与其他运营方相同的程序版本和插件",
    ),
    (
        "Nothing was written: the folder has the backup of another chain",
        "没有写入：该文件夹中是另一本账的备份",
    ),
    ("its founding document is another one", "创立文件不同"),
    ("its block {} is another one", "区块 {} 不同"),
    ("name another folder", "请指定另一个文件夹"),
    (
        "Nothing was written: this node does not have the blocks that the backup lacks",
        "没有写入：备份缺少的区块，本节点也没有",
    ),
    (
        "the backup lacks block {}, and this node has those above {} only",
        "备份缺少区块 {}，本节点只有 {} 以上的区块",
    ),
    (
        "run it on a node that has them, or begin a backup in a new folder",
        "请在有这些区块的节点上运行，或在新文件夹中另做备份",
    ),
    (
        "The backup was not finished: a block is damaged on the disk of this node",
        "备份没有完成：本节点磁盘上有一个区块已损坏",
    ),
    ("block {} is not the one that was committed", "区块 {} 与已提交的不符"),
    (
        "let the node run: it fetches the block again from its peers; then run this again",
        "请让节点运行，它会从其他节点重新取得该区块；然后再运行一次",
    ),
    ("The passphrase for the keys in the backup cannot be read", "无法读取备份中密钥的口令"),
    ("{} is missing, empty or not UTF-8", "{} 不存在、为空或不是 UTF-8 编码"),
    ("write it into that file, in one line", "请把口令写入该文件，只写一行"),
    ("Nothing was restored: the backup has no keys that can be read", "没有恢复：备份中没有可读的密钥"),
    ("{} is missing or damaged", "{} 不存在或已损坏"),
    (
        "put the copies of the node's keys into its folder `keys`, and leave the option out",
        "请把节点密钥的副本放入其文件夹 `keys`，并去掉该选项",
    ),
    ("Nothing was restored: this node has no keys", "没有恢复：本节点没有密钥"),
    (
        "put their copies there, take those of the backup: --keys-passphrase, or make new ones: {}",
        "请把密钥副本放入该处，或用 --keys-passphrase 取备份中的密钥，或新建：{}",
    ),
    ("This is the backup of another co-op", "这是另一家合作社的备份"),
    ("{} is not {}", "{} 与 {} 不同"),
    (
        "name another backup, or the folder of another node: {}",
        "请指定另一份备份，或另一节点的文件夹：{}",
    ),
)
