//! 107x: limits of what projects share.

use super::{Page, p};

pub(super) const PAGES: &[Page] = &[p(
    "WK-1070",
    "A target has too many series",
    "Its metrics are dropped, so that Prometheus keeps working for all others. Its monitor is unknown, and `WatchkeepTargetOverLimit` notifies its project. An outage of it is still notified.",
    "Remove the label with the many values from the application, or drop the metric in the scrape job; the target then returns by itself. If the nodes have the memory, an admin can raise `prometheus.max_target_series` or `prometheus.max_series` with `watchkeep settings set`.",
)
.zh(
    "采集目标的序列过多",
    "它的指标会被丢弃，以保证 Prometheus 继续为其他目标工作。其监控项的状态为未知，`WatchkeepTargetOverLimit` 会通知所属项目。它的中断仍会通知。",
    "请从应用中去掉取值过多的标签，或在采集任务中丢弃该指标，之后目标会自动恢复。如果节点内存充足，管理员可以用 `watchkeep settings set` 调高 `prometheus.max_target_series` 或 `prometheus.max_series`。",
), p(
    "WK-1071",
    "Prometheus has more series than its limit",
    "Dropping targets cannot mend it: the series are pushed, recorded by rules, or have grown slowly. Prometheus may run out of memory.",
    "The dashboard *Series and limits* shows their sources. Reduce them, add memory or shards, or raise `prometheus.max_series`.",
)
.zh(
    "Prometheus 的序列数超过上限",
    "丢弃采集目标无法解决：这些序列来自推送或记录规则，或是缓慢增长的。Prometheus 可能会耗尽内存。",
    "*序列与上限* 仪表盘显示了它们的来源。请减少序列、增加内存或分片，或调高 `prometheus.max_series`。",
)];
