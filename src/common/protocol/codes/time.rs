//! 321x: time, and what grows with it.

use super::{Page, p};

pub(super) const PAGES: &[Page] = &[
    p(
        "WK-3210",
        "The cluster's clock has jumped",
        "The time is more than three days from the one that the cluster stored last: the clock is wrong, the cluster was off, or an old backup was restored. No record is deleted for its age until the new time has lasted three days. This does not cover the retention of Prometheus and Thanos.",
        "If the date is wrong, correct the clock at once. If it is right, wait, or run `watchkeep members confirm-clock` with today's date.",
    )
    .zh(
        "集群的时钟发生了跳变",
        "当前时间与集群上次保存的时间相差超过三天：可能是时钟不准、集群曾经关机，或者恢复了较早的备份。新的时间持续三天之前，不会删除任何到期的记录。Prometheus 和 Thanos 的保留期不受此保护。",
        "如果日期有误，请立即校正时钟。如果日期正确，可以等待，或者运行 `watchkeep members confirm-clock` 并给出今天的日期。",
    ),
    p(
        "WK-3211",
        "The cluster's CA is not valid",
        "By this node's clock the CA has expired, or is not valid yet. Prometheus then cannot scrape nodes and hosts, and they seem to be down.",
        "Check the clock. If it is right, make a new CA with `watchkeep keys replace`.",
    )
    .zh(
        "集群的 CA 不在有效期内",
        "按此节点的时钟，CA 已经过期或尚未生效。Prometheus 因此无法采集节点和主机，它们会显示为离线。",
        "请检查时钟。如果时钟正确，用 `watchkeep keys replace` 生成新的 CA。",
    ),
    p(
        "WK-3212",
        "Free space shortens the retention of metrics",
        "At its present rate, Prometheus needs more space for its retention than other files leave it. It will delete its oldest metrics early rather than fill the disk.",
        "Make room on that disk or enlarge it; the limit rises by itself. Or lower `retention_time` in the settings.",
    )
    .zh(
        "可用空间不足，指标的保留期将缩短",
        "按目前的增长速度，Prometheus 在保留期内需要的空间超过了其他文件留下的空间。它会提前删除最早的指标，以免占满磁盘。",
        "请清理或扩容该磁盘，上限会自动提高。也可以调低集群设置中的 `retention_time`。",
    ),
];
