//! 320x: a node or a program that runs, but is damaged or blind.

use super::{Page, p};

pub(super) const PAGES: &[Page] = &[
    p(
        "WK-3200",
        "A node's store is damaged",
        "Its files fail their checksums, or a majority has stored something else. It neither leads nor serves. If the others are a quorum, it rejoins with a copy of their store, and keeps its metrics and backups.",
        "Nothing, if it is being repaired. Otherwise the message has the next step. Check the disk and the memory of that machine.",
    )
    .zh(
        "节点的存储已损坏",
        "它的文件未通过校验，或多数节点存储的内容与它不同。它不再担任领导者，也不提供服务。如果其余节点构成多数，它会用这些节点的副本重新加入，并保留指标和备份。",
        "正在修复时无需操作，否则请按消息中的步骤处理。请检查该机器的磁盘和内存。",
    ),
    p(
        "WK-3201",
        "The nodes have stored different data",
        "The daily comparison has found a difference, and no majority agrees. So nothing is repaired.",
        "Restart one node after the other, which verifies their files. If the fault returns the next day, compare `watchkeep export` of the nodes, and replace the one that is wrong.",
    )
    .zh(
        "各节点存储的数据不一致",
        "每日比对发现了差异，但没有形成多数，因此不会自动修复。",
        "逐个重启节点以校验文件。如果第二天仍出现，请比较各节点的 `watchkeep export`，并替换出错的节点。",
    ),
    p(
        "WK-3202",
        "A Prometheus stores no samples",
        "It runs, but its rules see no outage. Its clock was set back, or it cannot write. Its alerts do not count, and it is queried only if there is no other replica.",
        "The message has the cause and the next step. Samples from the future are moved aside once the clock can be trusted.",
    )
    .zh(
        "Prometheus 没有存储样本",
        "它在运行，但规则发现不了故障。原因是时钟被调回，或它无法写入。它的告警不被采纳，只有没有其他副本时才会查询它。",
        "消息中有原因和下一步操作。时钟可信之后，来自未来的样本会被移到一旁。",
    ),
    p(
        "WK-3203",
        "A node's disk is suspect",
        "Its store, or one of its programs, was repaired three times within a week. Further damage to them is not repaired.",
        "Replace the disk or the machine. If the cause was another one and is gone, delete the folder `repairs` in the node's data directory, and restart it.",
    )
    .zh(
        "节点的磁盘可疑",
        "它的存储或某个程序在一周内已修复三次，再次损坏时不再自动修复。",
        "请更换磁盘或机器。如果另有原因且已排除，请删除该节点数据目录中的 `repairs` 文件夹并重启节点。",
    ),
    p(
        "WK-3204",
        "Alerts do not reach anybody",
        "The heartbeat does not get through a stage: all Prometheus of a shard, all Alertmanagers, or the queue. `WatchkeepAlertingBroken` has the same cause.",
        "Look at the other faults and at that stage's log. It ends after three heartbeats in a row.",
    )
    .zh(
        "告警无法送达任何人",
        "心跳未能通过某个环节：一个分片的所有 Prometheus、所有 Alertmanager 或通知队列。`WatchkeepAlertingBroken` 的原因与此相同。",
        "请查看其他故障和该环节的日志。连续收到三次心跳后，该故障即结束。",
    ),
];
