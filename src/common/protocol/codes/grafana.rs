//! 323x: Grafana.

use super::{Page, p};

pub(super) const PAGES: &[Page] = &[
    p(
        "WK-3230",
        "Grafana runs, but fails its check",
        "Its node checks that Grafana has Watchkeep's data sources, runs a query, and lists all dashboards. That has failed three times in a row, so panels may be empty or dashboards missing. Grafana stays open. Alerts and the portal's dashboards are not affected.",
        "The message names the step that failed. Read `watchkeep logs grafana` on that node. Correct or delete a dashboard that Grafana refuses. Otherwise end Grafana's process, and the node starts it again. If the fault returns, install another version of Grafana.",
    )
    .zh(
        "Grafana 在运行，但未通过检查",
        "所在节点会检查 Grafana 是否有 Watchkeep 的数据源、能否执行查询、是否列出了所有仪表盘。检查已连续失败三次，面板可能没有数据，或者缺少仪表盘。Grafana 仍可访问，告警和门户中的仪表盘不受影响。",
        "提示中指出了失败的步骤。请在该节点上查看 `watchkeep logs grafana`。如果 Grafana 拒绝某个仪表盘，请修改或删除它；其他情况请结束 Grafana 的进程，节点会重新启动它。如果故障再次出现，请安装其他版本的 Grafana。",
    ),
];
