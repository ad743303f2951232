//! 3xxx: the cluster.

use super::{Page, p};

pub(super) const PAGES: &[Page] = &[
    p(
        "WK-3001",
        "Node is not responding",
        "Nothing has been heard from a member of the cluster for more than ten seconds.",
        "Check the machine, its Watchkeep process (`watchkeep status` on it) and that port 8421 is open between the nodes.",
    )
    .zh(
        "节点没有响应",
        "超过十秒没有收到集群中某个成员的消息。",
        "检查这台机器、上面的 Watchkeep 进程（在该机器上运行 `watchkeep status`），以及节点之间的 8421 端口是否开放。",
    ),
    p(
        "WK-3002",
        "Node cannot be reached by others",
        "The node is running and reaches the others, but they cannot connect to it at its address. It misses changes, alerts and elections.",
        "The message names the address and who tried. Open port 8421 on that machine, or start it with `watchkeep up --advertise ADDRESS`: the address is kept with the node.",
    )
    .zh(
        "其他节点连不上此节点",
        "此节点正在运行，也能连接其他节点，但其他节点无法通过它的地址连接它。它会错过修改、告警和选举。",
        "提示中写明了地址，以及哪些节点尝试过连接。在该机器上开放 8421 端口，或者用 `watchkeep up --advertise ADDRESS` 启动它：地址会保存在节点上。",
    ),
    p(
        "WK-3003",
        "No Prometheus is responding",
        "All nodes that run this Prometheus are silent. Unless they only cannot be reached from here, its targets are not scraped and its rules are not evaluated.",
        "With a quorum, another node starts one within a minute. Without one, bring a node back, or make a new cluster of what is left: `watchkeep recover`.",
    )
    .zh(
        "没有 Prometheus 响应",
        "运行这个 Prometheus 的节点全部没有响应。除非只是从本节点无法连接它们，否则它的目标不再被采集，规则也不再求值。",
        "有法定多数时，另一个节点会在一分钟内启动一个。没有法定多数时，请恢复一个节点，或者用剩余的数据建立新集群：`watchkeep recover`。",
    ),
    p(
        "WK-3004",
        "Node has stopped: its storage failed",
        "The node could not write to its data directory, usually because the disk is full, and has stopped. Nothing that it acknowledged is lost, and its programs keep running.",
        "Make room on that disk, or repair it. As a service the node then starts by itself and catches up.",
    )
    .zh(
        "节点因存储故障而停止",
        "节点无法写入数据目录，通常是因为磁盘已满，因此已经停止。已确认的写入不会丢失，它运行的程序继续运行。",
        "请清理或修复那块磁盘。作为服务运行的节点随后会自动启动并追上集群。",
    ),
    p(
        "WK-3005",
        "A copy of a node was refused",
        "Another machine has started from a copy of this node's disk, as in a restore test or after cloning a VM. It was refused, has stopped its programs, and stays out of the cluster. The fault is shown for an hour.",
        "Nothing has to be done in the cluster. The copy has its keys and data: wipe it when it is no longer needed.",
    )
    .zh(
        "节点的副本被拒绝",
        "另一台机器从此节点磁盘的副本启动了，例如在恢复演练或克隆虚拟机之后。它已被拒绝，已停止自己的程序，不会加入集群。此故障显示一小时。",
        "集群中无需任何操作。副本上有集群的密钥和数据，用完后请将其清除。",
    ),
    p(
        "WK-3006",
        "A node's clock is wrong",
        "Its clock differs from those of the other nodes by more than a minute. If they are a majority, it does not lead, and the alerts of its Prometheus do not count.",
        "Correct the clock, and keep it right with `timedatectl set-ntp true`. The node then takes part again by itself.",
    )
    .zh(
        "节点的时钟不准",
        "它的时钟与其他节点相差超过一分钟。如果其他节点构成多数，它不会担任领导者，其 Prometheus 的告警也不被采纳。",
        "请校正时钟，并用 `timedatectl set-ntp true` 保持同步。之后节点会自动恢复参与。",
    ),
    p(
        "WK-3011",
        "Configuration rejected by a node's checker",
        "The component's own checker (promtool, amtool) rejects the rendered files on this node. The last good configuration stays in use.",
        "The message contains the checker's words and, if known, the object that they are about. Correct or revert that object.",
    )
    .zh(
        "节点的检查程序拒绝配置",
        "组件自带的检查程序（promtool、amtool）在此节点上拒绝了生成的文件。仍在使用上一份正确的配置。",
        "提示中有检查程序的原话，并尽可能指出相关的对象。请改正该对象，或者撤销对它的修改。",
    ),
    p(
        "WK-3012",
        "Configuration rolled back",
        "The running program rejected the new configuration, or did not load it. The previous one was restored and is in use.",
        "The message contains the program's words. Correct or revert the change; it is also retried after five minutes.",
    )
    .zh(
        "配置已回滚",
        "正在运行的程序拒绝了新配置，或者没有加载它。已恢复并使用之前的配置。",
        "提示中有程序的原话。请改正或撤销这次修改；五分钟后也会自动重试。",
    ),
    p(
        "WK-3013",
        "Configuration could not be installed",
        "The files could not be written, or the checker could not be started on this node: for example because of a full disk or missing permissions. Or the program was too busy to confirm the reload.",
        "Free some space or correct the permissions; it is retried every fifteen seconds.",
    )
    .zh(
        "无法安装配置",
        "在此节点上无法写入文件，或者无法启动检查程序，例如磁盘已满或权限不足。也可能是程序太忙，未能确认重新加载。",
        "释放空间或改正权限，每十五秒会自动重试一次。",
    ),
    p(
        "WK-3014",
        "Component not installed",
        "The component should run on this node, but no bundle contains a build of it that can run there.",
        "Put the `.wkb` file into the node's data directory: it is found within half a minute. Or start the node with `--online` or `--bundle FILE`.",
    )
    .zh(
        "组件未安装",
        "此节点应当运行该组件，但没有组件包提供能在此运行的程序。",
        "把 `.wkb` 文件放进节点的数据目录，半分钟内就会被发现；或者用 `--online` 或 `--bundle FILE` 启动节点。",
    ),
    p(
        "WK-3015",
        "Stored state cannot be rendered",
        "This version cannot read an object in the store. All programs keep running as they are.",
        "If the object was written by a newer version, upgrade this node to that version.",
    )
    .zh(
        "无法用已保存的内容生成配置",
        "此版本无法读取存储中的某个对象。所有程序保持原样继续运行。",
        "如果该对象由更新的版本写入，请把此节点升级到那个版本。",
    ),
    p(
        "WK-3016",
        "Component down",
        "A supervised program has exited or is not responding. It is restarted, with increasing pauses. If it keeps ending, this is shown until it has run well for a minute.",
        "`watchkeep logs COMPONENT` shows its log.",
    )
    .zh(
        "组件离线",
        "由 Watchkeep 管理的某个程序已退出或没有响应。它会自动重启，间隔逐渐加长。如果反复退出，此提示会保留到它正常运行一分钟为止。",
        "`watchkeep logs COMPONENT` 会显示它的日志。",
    ),
    p(
        "WK-3017",
        "Left out because it is no longer valid",
        "An object that was valid when it was written is now rejected by this node's checker, for instance after an upgrade. It is left out here; everything else is in use.",
        "The message contains the checker's words. Correct or delete the object. It is used again as soon as the checker accepts it.",
    )
    .zh(
        "对象不再有效，已跳过",
        "某个对象写入时有效，现在却被此节点的检查程序拒绝，例如在升级之后。它在此节点上被跳过，其余内容照常使用。",
        "提示中有检查程序的原话。请改正或删除该对象。检查程序接受后，会立即重新使用它。",
    ),
    p(
        "WK-3018",
        "Change undone by Watchkeep",
        "A program rejected the change on one of the nodes, or healthy targets went down after it. It was undone on all nodes; the history shows this as a change by `watchkeep`.",
        "Correct the object and change it again, or dismiss the fault. If targets are meant to go, delete them by name, or turn off `settings.safety.undo` for the change.",
    )
    .zh(
        "修改已被 Watchkeep 撤销",
        "某个节点上的程序拒绝了这次修改，或者修改后有正常的目标离线。所有节点上都已撤销这次修改，历史中显示为 `watchkeep` 所做的修改。",
        "改正对象后重新提交，或者忽略此故障。如果本来就要去掉这些目标，请按名称删除，或者在修改期间关闭 `settings.safety.undo`。",
    ),
    p(
        "WK-3019",
        "Alerts lost: a webhook was too large",
        "A webhook body of more than 64 MiB (also after inflating) was refused with 413. Alertmanager does not send it again, so nobody was notified of the alerts in it. This is shown for an hour after the last one.",
        "Alertmanager sends one body for each group: give the route a finer `group_by`, or make the annotations of these alerts shorter.",
    )
    .zh(
        "告警丢失：webhook 过大",
        "超过 64 MiB（解压后同样计算）的 webhook 正文被拒绝，状态码为 413。Alertmanager 不会重新发送，因此其中的告警没有通知任何人。最后一次出现后，此提示会保留一小时。",
        "Alertmanager 每个分组发送一个正文：请为路由设置更细的 `group_by`，或者缩短这些告警的注解。",
    ),
    p(
        "WK-3020",
        "Bundle not used",
        "A bundle on this node was ignored because it is unsigned, damaged, or signed by an untrusted key. Components of other bundles keep running.",
        "If you know the key that signed it, run `watchkeep bundle trust KEY`: every node then uses it immediately. If it is damaged, get a new copy.",
    )
    .zh(
        "组件包未被采用",
        "此节点上的某个组件包没有签名、已损坏，或者签名的密钥不受信任，因此被忽略。其他组件包中的组件继续运行。",
        "如果你认识签名的密钥，请运行 `watchkeep bundle trust KEY`，所有节点会立即使用该组件包。如果文件已损坏，请重新获取。",
    ),
    p(
        "WK-3021",
        "A program cannot be downloaded",
        "The cluster needs a program that no node has, and its download failed. The message has the reason and the next attempt, which continues where this one ended. Other downloads go on.",
        "Repeat `watchkeep install` with `--mirror` or `--proxy`, or set them under `[bundle]` in the conf file. Without internet, write one file with `watchkeep bundle embed` on another machine, and repeat `watchkeep install` with that file.",
    )
    .zh(
        "程序无法下载",
        "集群需要的程序在所有节点上都没有，而且下载失败。提示中有失败原因和下次重试的时间，重试会从中断处继续。其他下载不受影响。",
        "请加上 `--mirror` 或 `--proxy` 重新运行 `watchkeep install`，或在配置文件的 `[bundle]` 中设置。完全无法联网时，请在其他机器上用 `watchkeep bundle embed` 生成一个文件，再用该文件重新运行 `watchkeep install`。",
    ),
    p(
        "WK-3022",
        "Secret for Prometheus without a value",
        "A scrape job or a remote storage uses a password or token, but the secret that it names has no value yet, belongs to a project, or cannot be written where Prometheus reads it.",
        "`watchkeep secret set NAME` sets the value; it takes effect with the next request.",
    )
    .zh(
        "Prometheus 所用的密钥没有值",
        "某个采集任务或远程存储需要密码或令牌，但它引用的密钥还没有值，或者属于某个项目，或者无法写入 Prometheus 读取的位置。",
        "用 `watchkeep secret set NAME` 设置值，下一次请求时生效。",
    ),
    p(
        "WK-3025",
        "Two nodes have different states",
        "Both nodes applied the same log, but with different results. One of them is damaged, or there is a bug. All nodes constantly compare hashes of their state.",
        "Compare with the third node: `watchkeep status` shows each node's index and hash. Stop the one that differs, move its data directory away and let it join again. Report it with the logs of all nodes.",
    )
    .zh(
        "两个节点的状态不同",
        "两个节点应用了同样的日志，结果却不同：其中一个已损坏，或者程序有缺陷。所有节点会持续比较状态的哈希。",
        "与第三个节点比较：`watchkeep status` 会显示每个节点的索引和哈希。停止不一致的节点，移走它的数据目录，再让它重新加入。请报告此问题，并附上所有节点的日志。",
    ),
    p(
        "WK-3030",
        "Machine not admitted",
        "A machine asked to join the cluster and was refused: its token is unknown, expired, used up or valid only for other addresses, its binary is too old, or it was removed from the cluster. The audit record has the reason.",
        "If it was your machine, create a new token with `watchkeep token new --role node`. If not, find out who uses that address, and close port 8421 to everybody but the nodes.",
    )
    .zh(
        "机器未获准加入",
        "有机器请求加入集群，但被拒绝：它的令牌未知、已过期、已用完或只对其他地址有效，或者它的程序版本过旧，或者它已从集群中移除。审计记录中有原因。",
        "如果是你的机器，请用 `watchkeep token new --role node` 创建新令牌。如果不是，请查明谁在使用这个地址，并且只对节点开放 8421 端口。",
    ),
    p(
        "WK-3031",
        "The same change is made over and over",
        "Somebody has done the same thing more than a hundred times within a minute: two programs that undo each other's work, or a script in a loop. Each time leaves a record, and the audit log keeps only a limited number.",
        "The message says who did what; `watchkeep audit` shows the records. Stop the script, or one of the two programs. If it is a node of the cluster, report it with its log.",
    )
    .zh(
        "同一修改反复出现",
        "有人在一分钟内把同一件事做了一百多次：可能是两个程序互相撤销对方的修改，也可能是脚本陷入了循环。每次都会留下记录，而审计日志保存的记录数有限。",
        "提示中写明了谁做了什么，记录见 `watchkeep audit`。请停止该脚本，或者停止其中一个程序。如果是集群的节点，请报告此问题，并附上它的日志。",
    ),
    p(
        "WK-3032",
        "Grafana's port is in use",
        "People reach Grafana on a port of its own, 8430 unless the conf file says another one. Another program holds that port on this node. Everything else works, and Grafana can be opened through the other nodes.",
        "Stop the program that the message names, or change the port with `[ports] grafana` in the conf file and restart this node.",
    )
    .zh(
        "Grafana 的端口被占用",
        "Grafana 使用单独的端口，默认为 8430，可以在配置文件中修改。此节点上有其他程序占用了该端口。其余功能正常，也可以通过其他节点打开 Grafana。",
        "停止提示中指出的程序，或者在配置文件中用 `[ports] grafana` 修改端口，然后重启此节点。",
    ),
    p(
        "WK-3033",
        "A list would take too much away",
        "Another system, such as a CMDB, sent a new list that leaves out much of what it listed before. Usually the problem is there: the list is empty, or only part of one. Nothing was removed.",
        "Check the list. If it is right, send it again with `max_removed=100`; for a declared source, confirm it under Sources in the portal, or with `watchkeep source pull NAME --let-pass`.",
    )
    .zh(
        "新清单会删除过多内容",
        "CMDB 等外部系统发来的新清单缺少了原有的大部分内容。问题通常出在对方：清单为空，或者不完整。没有删除任何内容。",
        "检查清单。如果没有错，请加上 `max_removed=100` 重新发送；对于已声明的数据来源，请在门户的“数据来源”页面确认，或者运行 `watchkeep source pull NAME --let-pass`。",
    ),
    p(
        "WK-3034",
        "Node did not take part in the upgrade",
        "The new binary cannot run on this node, or it crashed, hung or did not get healthy there. The node runs the previous one, and the upgrade was stopped.",
        "The message says why; `watchkeep logs watchkeep --node NODE` says more. Then try again with `watchkeep upgrade FILE`, or bring the other nodes back with `watchkeep upgrade --back`.",
    )
    .zh(
        "节点没有参加升级",
        "新程序无法在此节点上运行，或者在该节点上崩溃、卡住或未能恢复正常。节点正在运行之前的程序，升级已停止。",
        "提示中写明了原因，详情见 `watchkeep logs watchkeep --node NODE`。处理后用 `watchkeep upgrade FILE` 重试，或者用 `watchkeep upgrade --back` 让其他节点退回。",
    ),
    p(
        "WK-3035",
        "Virtual address is not in order",
        "The node that leads cannot take the address of settings.virtual_ip, cannot tell its neighbours that it has it, or finds its port taken there by another program. People and agents that use this address may not reach anybody; the nodes' own addresses work.",
        "The message says why. A service that does not run as root needs the capabilities CAP_NET_ADMIN and CAP_NET_RAW: `systemctl edit watchkeep`, then `[Service]` and `AmbientCapabilities=CAP_NET_ADMIN CAP_NET_RAW`.",
    )
    .zh(
        "虚拟地址异常",
        "主节点无法启用 settings.virtual_ip 中的地址，或者无法通知相邻设备，或者该地址上的端口被其他程序占用。通过这个地址访问的用户和 agent 可能连不上任何节点；各节点自己的地址仍可使用。",
        "提示中写明了原因。不以 root 身份运行的服务需要 CAP_NET_ADMIN 和 CAP_NET_RAW 权限：运行 `systemctl edit watchkeep`，填写 `[Service]` 和 `AmbientCapabilities=CAP_NET_ADMIN CAP_NET_RAW`。",
    ),
    p(
        "WK-3040",
        "The site's own S3 is not complete",
        "Garage keeps metrics for years on the nodes' own disks, and part of it is missing: too few nodes run it, they cannot reach each other, or a replaced one is still being filled. Prometheus keeps what is not uploaded yet.",
        "The message says what is missing. `watchkeep storage` shows the Garage of each node; port 3901 has to be open between the nodes.",
    )
    .zh(
        "内置的 S3 存储不完整",
        "Garage 在各节点自己的磁盘上长期保存指标，现在有一部分缺失：运行它的节点太少，或者节点之间无法连接，或者替换上来的节点还在同步数据。尚未上传的数据保留在 Prometheus 中。",
        "提示中写明了缺少什么。`watchkeep storage` 会显示每个节点上的 Garage；节点之间必须开放 3901 端口。",
    ),
    p(
        "WK-3041",
        "Grafana has a new database",
        "Grafana could not start with its database: it is damaged, or a newer version of Grafana has changed it. It was put aside, and Grafana started with an empty one. Dashboards are not affected, and people with an account keep their stars and preferences. Annotations, data sources and everything else that Grafana stores itself are lost. This is shown for a day.",
        "Nothing has to be done. If it happens again, look at the disk of that node.",
    )
    .zh(
        "Grafana 换用了新数据库",
        "Grafana 无法用原来的数据库启动：数据库已损坏，或者被更新版本的 Grafana 修改过。原数据库已移到一边，Grafana 使用空数据库启动。仪表盘不受影响，有账号的人的星标和偏好设置也会保留；注释、数据源等由 Grafana 自己保存的其他内容已丢失。此提示会保留一天。",
        "无需处理。如果再次出现，请检查该节点的磁盘。",
    ),
    p(
        "WK-3042",
        "A source gives no usable list",
        "A declared source (Consul, DNS, HTTP SD, or a list at an address) does not respond, responds with something that is not a list of targets, or has mistakes in it. Existing targets stay and are still scraped.",
        "The message names the source and says what is wrong. It is asked again within 15 seconds; `watchkeep source pull NAME` asks it now. Addresses on loopback and of the cluster itself need an entry in settings.outgoing.allow.",
    )
    .zh(
        "数据来源没有提供可用的清单",
        "某个已声明的数据来源（Consul、DNS、HTTP SD 或某个地址上的清单）没有响应，或者返回的不是目标清单，或者清单有错误。现有目标保持不变，并继续采集。",
        "提示中写明了是哪个数据来源，以及问题所在。15 秒内会再次查询，`watchkeep source pull NAME` 可以立即查询。回环地址和集群自身的地址必须列入 settings.outgoing.allow。",
    ),
    p(
        "WK-3043",
        "A service that was found is not monitored",
        "The settings name packs that monitor by themselves what hosts say runs there (`monitor`). For this service the objects were refused, so nothing monitors it.",
        "The message says why. It is tried again once the host, the settings or the objects that the message names have changed, otherwise within an hour. Until then, monitor it from the page of the host, or with `watchkeep monitor`.",
    )
    .zh(
        "发现的服务没有监控",
        "设置中指定了一些服务（`monitor`），在主机上发现后会自动开始监控。但为这个服务生成的对象被拒绝，因此它没有监控。",
        "提示中写明了原因。主机、设置或提示中的对象有变化时会重试，否则一小时内重试。在此之前，可以在主机的页面上或用 `watchkeep monitor` 手动监控。",
    ),
    p(
        "WK-3050",
        "A region is not responding",
        "A region, which is another cluster that is watched from here, does not respond to this node. Its last known state is shown, marked as old. Its own monitoring and notifications do not depend on this cluster.",
        "The message says why. If there is no connection, look at the network and at the region's own portal. If it refuses the token, make a new one there with `watchkeep token new --name centre --role viewer` and set it here with `watchkeep secret set`.",
    )
    .zh(
        "无法查询区域",
        "区域是在这里集中查看的另一个集群，它没有响应此节点。页面显示它最后一次的状态，并标明已过时。区域自身的监控和通知不依赖本集群。",
        "提示中写明了原因。如果连接不上，请检查网络和该区域自己的门户。如果令牌被拒绝，请在该区域用 `watchkeep token new --name centre --role viewer` 创建新令牌，再在这里用 `watchkeep secret set` 设置。",
    ),
    p(
        "WK-3051",
        "A region lacks rules or dashboards",
        "A region has not taken everything that has the label `regions`. If it refuses single objects, it gets the others, and keeps its earlier versions of those; nothing is removed there meanwhile.",
        "The message names the object and the region's reason. Correct the object, or take that region out of its label `regions`. The token of the region needs the role `operator`.",
    )
    .zh(
        "区域缺少规则或仪表盘",
        "某个区域没有接受所有带 `regions` 标签的对象。如果它只拒绝了个别对象，其余对象照常下发，被拒绝的对象保留旧版本；在此期间不会从该区域删除任何内容。",
        "提示中写明了对象和区域给出的原因。请修正该对象，或者把该区域从它的 `regions` 标签中去掉。区域的令牌需要 `operator` 角色。",
    ),
    p(
        "WK-3052",
        "Rules across targets are not evaluated",
        "Rules that look across targets need the series of all shards, and no replica of one shard is ready. Their alerts keep their state meanwhile: none fires and none is resolved. The other rules go on.",
        "The message names the program. Bring back one of its nodes, or see `watchkeep logs PROGRAM`.",
    )
    .zh(
        "跨目标的规则没有在评估",
        "跨目标的规则需要所有分片的序列，而某个分片没有就绪的副本。在此期间这些告警保持原状：既不触发，也不恢复。其他规则照常评估。",
        "提示中写明了是哪个程序。请恢复它所在的某个节点，或查看 `watchkeep logs PROGRAM`。",
    ),
    p(
        "WK-3060",
        "The first settings were refused",
        "The section `[first]` of the conf file says what a new cluster begins with. The cluster was formed, but its settings or resources were refused. Everything else works.",
        "The message says what is wrong. Correct the files and restart the node: it tries again. Or declare them with `watchkeep apply`, and remove `run/first.pending` from the data directory.",
    )
    .zh(
        "初始设置被拒绝",
        "配置文件中的 `[first]` 一节规定了新集群的初始内容。集群已经组建，但其中的设置或对象被拒绝。其余功能正常。",
        "提示中写明了问题所在。改正文件后重启节点，它会重试。也可以用 `watchkeep apply` 声明这些内容，再从数据目录中删除 `run/first.pending`。",
    ),
    p(
        "WK-3070",
        "Backup failed",
        "The last backup could not be made, did not reach every responding node, or older ones could not be removed. Earlier backups are untouched.",
        "Correct what the message names, then run `watchkeep snapshot now`. One that is due is retried every five minutes.",
    )
    .zh(
        "备份失败",
        "最近一次备份没有完成、没有保存到每个在线节点，或者较早的备份无法删除。之前的备份不受影响。",
        "请按提示改正，然后运行 `watchkeep snapshot now`。到期的备份每五分钟重试一次。",
    ),
    p(
        "WK-3080",
        "An outage was not notified",
        "These monitors have been down for longer than their alerts wait, or these alerts have been firing for longer than grouping takes. Nobody was notified, and no maintenance, silence, inhibition, dependency, threshold or route explains that. The admins get one message about all of them.",
        "Take care of the outages first. `watchkeep alert why instance=NAME`, or `alertname=NAME`, shows how far an alert has come. If it has not fired, check its rule under *Rules*. If *Alerts* shows it as inhibited, look for an alert that was posted from outside. Otherwise this is a fault of Watchkeep: keep the file of `watchkeep support` for the report.",
    )
    .zh(
        "有故障未被通知",
        "这些监控项的故障时间已超过其告警的等待时间，或这些告警的触发时间已超过分组所需的时间，但没有通知任何人，也没有维护、静默、抑制、依赖、阈值或路由可以解释。管理员会收到一条汇总消息。",
        "请先处理这些故障。`watchkeep alert why instance=NAME`（或 `alertname=NAME`）会显示告警走到了哪一步。如果告警没有触发，请在 *规则* 页面检查规则；如果 *告警* 页面显示它被抑制，请查找从外部提交的告警；否则这是 Watchkeep 的缺陷，请保留 `watchkeep support` 生成的文件以便报告。",
    ),
    p(
        "WK-3081",
        "A background task does not work",
        "A task of this node has crashed, hangs, or has been failing for five minutes. The node restarts a task that crashes, and goes on with all others; the fault stays for an hour. While a task that applies changes or sends notifications is down, `/-/ready` responds with 503.",
        "If the message names a cause, such as a full disk, remove it. Otherwise this is a fault of Watchkeep: keep the file of `watchkeep support` for the report, and restart the node. Its programs go on running.",
    )
    .zh(
        "后台任务无法工作",
        "本节点的某个任务崩溃、卡住，或已连续失败五分钟。节点会重启崩溃的任务，其他任务照常运行；该故障会保留一小时。当负责应用变更或发送通知的任务不可用时，`/-/ready` 返回 503。",
        "如果消息指出了原因（例如磁盘已满），请先排除。否则这是 Watchkeep 的缺陷：请保留 `watchkeep support` 生成的文件以便报告，然后重启该节点。它运行的程序不会中断。",
    ),
    p(
        "WK-3082",
        "The alerts of a Prometheus cannot be read",
        "This Prometheus is ready, but for 30 seconds the leader has failed to read its alerts, rules or targets. Its twin covers for it. Without a twin that can be read, no alert ends, and `WatchkeepTaskStuck` fires after some minutes.",
        "The message has the cause. After a timeout, check the load of that machine, and whether the leader reaches it at port 8421. A response that is too large comes from a rule with very many alerts. `watchkeep logs prometheus` shows the program's own errors.",
    )
    .zh(
        "无法读取某个 Prometheus 的告警",
        "这个 Prometheus 已就绪，但主节点连续 30 秒无法读取它的告警、规则或目标。另一个副本会代替它。如果没有可读取的副本，任何告警都不会结束，几分钟后会触发 `WatchkeepTaskStuck`。",
        "消息中写明了原因。如果是超时，请检查该机器的负载，以及主节点能否访问它的 8421 端口。响应过大说明某条规则产生了非常多的告警。`watchkeep logs prometheus` 会显示程序自身的错误。",
    ),
    p(
        "WK-3090",
        "A region is missing from a query",
        "The region is lost, too slow, sends too much, or refuses its token. A query over all regions also leaves it out if it lacks Thanos or runs a release before 0.5. Sums are then too low.",
        "`watchkeep region list` shows the region's state. If it is slow or sends too much, choose a shorter time or fewer series.",
    )
    .zh(
        "查询结果缺少某个区域",
        "该区域失联、响应太慢、数据过多，或拒绝了令牌。如果它没有 Thanos 或版本低于 0.5，查询全部区域时也不会包含它。此时求和结果会偏低。",
        "`watchkeep region list` 会显示区域的状态。如果区域响应慢或数据过多，请缩短时间范围或减少序列。",
    ),
    p(
        "WK-3091",
        "The regions cannot be queried together",
        "Thanos joins the series of all regions. It is not installed in this cluster, is not ready, or its result has more than 64 MiB.",
        "Query one region at a time, or add a bundle with Thanos. If it is installed, see `watchkeep logs thanos_regions`.",
    )
    .zh(
        "无法同时查询全部区域",
        "全部区域的序列由 Thanos 合并。本集群没有安装它、它尚未就绪，或结果超过了 64 MiB。",
        "请逐个查询区域，或添加包含 Thanos 的组件包。如果已经安装，请查看 `watchkeep logs thanos_regions`。",
    ),
    p(
        "WK-3110",
        "A secret that is in use has no value",
        "A channel, a source or another object needs this secret, and fails until it has a value. An export holds no values, so this is usual after applying one to a new cluster.",
        "Run `watchkeep secret set NAME`, or enter the password again in the form that uses it. `watchkeep get secrets` shows all that have no value.",
    )
    .zh(
        "正在使用的密钥没有值",
        "某个渠道、数据来源或其他对象需要这个密钥，在设置值之前无法工作。导出的配置不含密钥的值，因此把它应用到新集群后通常会出现这种情况。",
        "请运行 `watchkeep secret set NAME`，或在使用它的表单中重新输入密码。`watchkeep get secrets` 会标出所有没有值的密钥。",
    ),
    p(
        "WK-3120",
        "A port of a node is blocked",
        "The node runs and listens at this port, but another node cannot connect to it. Its metrics may be missing, silences may not reach it, or queries may be incomplete.",
        "Open the ports that the message names, in the node's firewall and in any between the nodes. The fault ends within seconds.",
    )
    .zh(
        "节点的端口不通",
        "该节点正在运行并监听此端口，但另一个节点无法连接。它的指标可能缺失，静默可能无法同步，查询结果也可能不完整。",
        "请在该节点以及节点之间的防火墙上开放提示中的端口。故障会在数秒内消失。",
    ),
    p(
        "WK-3130",
        "The port of the status pages cannot be opened",
        "Another program holds the port, or this machine does not have the address. The portal's port still serves the pages.",
        "Stop that program, or change `[public] status_listen` in the conf file and restart this node.",
    )
    .zh(
        "无法打开状态页的端口",
        "其他程序占用了该端口，或者此机器没有该地址。门户的端口仍然提供状态页。",
        "停止该程序，或者在配置文件中修改 `[public] status_listen`，然后重启此节点。",
    ),
    p(
        "WK-3131",
        "The status page is not ready",
        "The node is starting, or has not yet prepared the page after a change.",
        "Try again in a moment. If it lasts, `watchkeep status` shows the operator why.",
    )
    .zh(
        "状态页尚未就绪",
        "节点正在启动，或者在变更后尚未生成页面。",
        "请稍后重试。如果问题持续，运维人员可以用 `watchkeep status` 查看原因。",
    ),
];
