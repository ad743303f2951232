//! 203x to 205x: a valid request that this node, the cluster or a program cannot fulfil.

use super::{Page, p};

pub(super) const PAGES: &[Page] = &[
    p(
        "WK-2030",
        "No quorum",
        "Fewer than half of the nodes can be reached, so nothing can be written. Reads still work and show how old the data is. A program can repeat a request with the same Idempotency-Key: it is carried out only once.",
        "Bring the other nodes back: `watchkeep status` shows which are missing. Then try again.",
    )
    .zh(
        "没有法定多数",
        "能连接的节点不足半数，因此无法写入。仍然可以读取，并会显示数据的时间。程序可以用相同的 Idempotency-Key 重复请求，它只会执行一次。",
        "恢复其他节点：`watchkeep status` 会显示缺少哪些。然后重试。",
    ),
    p(
        "WK-2031",
        "The cluster is not formed yet",
        "This node does not belong to a formed cluster yet; the message says what it waits for.",
        "Start the same command line on the other machines, and check that port 8421 is open between them.",
    )
    .zh(
        "集群尚未组建",
        "此节点还不属于已组建的集群，提示中写明了它在等待什么。",
        "在其他机器上运行同样的命令，并检查机器之间的 8421 端口是否开放。",
    ),
    p(
        "WK-2032",
        "This node is behind",
        "The node did not apply the requested index in time.",
        "Repeat the request, or ask another node.",
    )
    .zh(
        "此节点的数据落后",
        "节点没有及时应用到所请求的索引。",
        "重复请求，或者改用其他节点。",
    ),
    p(
        "WK-2033",
        "No healthy replica",
        "No node has a running, reachable instance of the component that could answer.",
        "`watchkeep status` shows the components with their errors.",
    )
    .zh(
        "没有可用的副本",
        "没有任何节点上有正在运行、可以连接并能作答的该组件。",
        "`watchkeep status` 会显示各组件及其错误。",
    ),
    p(
        "WK-2034",
        "Not available through this proxy",
        "The reverse proxy only passes queries, never administration or writes.",
        "Use the resources of /api/v1 instead.",
    )
    .zh(
        "不能通过此代理访问",
        "反向代理只转发查询，不转发管理操作和写入。",
        "请改用 /api/v1 下的资源。",
    ),
    p(
        "WK-2035",
        "No longer a member",
        "This node was removed from its cluster. Its data is out of date, and it runs no programs.",
        "Use another node. To use this machine again, move its data directory away and start it with a new node token: `watchkeep token new --role node` on a member.",
    )
    .zh(
        "已不是集群成员",
        "此节点已从集群中移除。它的数据已经过时，也不再运行任何程序。",
        "请使用其他节点。要重新使用这台机器，请移走它的数据目录，再用新的节点令牌启动：在成员节点上运行 `watchkeep token new --role node`。",
    ),
    p(
        "WK-2036",
        "Membership cannot be changed like this",
        "The change would leave the cluster without a quorum, or another change of the same node is under way.",
        "`watchkeep members` shows who is there. Bring missing nodes back first, or add a new one; then try again.",
    )
    .zh(
        "不能这样变更成员",
        "这项变更会使集群失去法定多数，或者同一节点的另一项变更正在进行。",
        "`watchkeep members` 会显示现有成员。先恢复缺少的节点或添加新节点，然后重试。",
    ),
    p(
        "WK-2037",
        "Not possible within a scope",
        "The account can only see some projects, and the query cannot be limited to them: it cannot be parsed, contains a part that would show more, or asks for data that belongs to no project.",
        "Correct the part of the query that the error names, or simplify it. For data that belongs to no project, ask a user who sees all projects.",
    )
    .zh(
        "权限范围内无法查询",
        "此账号只能看到部分项目，而这个查询无法限制在这些项目之内：它无法解析，或者有一部分会显示更多内容，或者要查询不属于任何项目的数据。",
        "改正提示中指出的位置，或者简化查询。不属于任何项目的数据，请让没有范围限制的人查询。",
    ),
    p(
        "WK-2040",
        "Notification not accepted",
        "The body is not an Alertmanager webhook of version 4.",
        "Send what Alertmanager sends to a `webhook_config`.",
    )
    .zh(
        "通知未被接受",
        "正文不是版本 4 的 Alertmanager webhook。",
        "请发送 Alertmanager 发给 `webhook_config` 的内容。",
    ),
    p(
        "WK-2041",
        "File not accepted for an upgrade",
        "The file is neither a Watchkeep binary that runs on this node nor a bundle signed by a trusted key, or there is no room for it. Nothing was changed.",
        "The message says what is wrong with it. If you know the key that signed a bundle, run `watchkeep bundle trust KEY`.",
    )
    .zh(
        "文件不能用于升级",
        "该文件既不是能在此节点上运行的 Watchkeep 程序，也不是由受信任的密钥签名的组件包，或者空间不足。没有任何改动。",
        "提示中写明了问题所在。如果你认识为组件包签名的密钥，请运行 `watchkeep bundle trust KEY`。",
    ),
    p(
        "WK-2042",
        "Upgrade not possible now",
        "Another upgrade is under way, there is nothing to go back to, or the cluster already uses what this binary, or this older version of a program, cannot read.",
        "`watchkeep upgrade` shows the upgrade that is under way; `watchkeep upgrade --stop` ends it.",
    )
    .zh(
        "现在不能升级",
        "另一次升级正在进行，或者没有可以退回的版本，或者集群已经使用了此程序或该组件旧版本无法读取的内容。",
        "`watchkeep upgrade` 会显示正在进行的升级，`watchkeep upgrade --stop` 会终止它。",
    ),
    p(
        "WK-2043",
        "The block is not imported",
        "A file of an old Prometheus' block could not be stored: a node or the object store does not respond, a disk is full, or a part of the block is missing. Blocks that were imported before are kept.",
        "Remove the cause that the message names, and run `watchkeep storage import` again: it continues where it stopped.",
    )
    .zh(
        "数据块未导入",
        "原 Prometheus 数据块中的文件无法保存：节点或对象存储没有响应、磁盘已满，或者数据块不完整。之前已导入的数据块不受影响。",
        "排除提示中的原因后，重新运行 `watchkeep storage import`，它会从中断处继续。",
    ),
    p(
        "WK-2050",
        "Internal error",
        "A bug in Watchkeep, or damaged data. The log of the node has the details under the request id.",
        "Report it with the request id and the log lines that carry it.",
    )
    .zh(
        "内部错误",
        "Watchkeep 有缺陷，或者数据已损坏。节点日志中有详情，可按请求 ID 查找。",
        "请报告此问题，并附上请求 ID 和带有该 ID 的日志。",
    ),
];
