# The texts of rules.yml in Chinese. They are not stored: messages and pages are translated with them.
WatchkeepNodeDown:
  summary: "节点 {{ $labels.node }} 不可用{{ if printf `watchkeep_member_disk_full{member=%q}` $labels.node | query }}：磁盘已满{{ end }}"
  description: "只要多数节点仍在运行，它们就会接管它的工作；否则将无法进行任何变更。{{ if printf `watchkeep_member_disk_full{member=%q}` $labels.node | query }}请清理它的磁盘，它会自动重新启动。{{ else }}不再恢复的机器可用 `watchkeep members remove {{ $labels.node }}` 移除。{{ end }}"
WatchkeepNoQuorum:
  summary: "节点 {{ $labels.node }} 没有法定多数"
  description: "它无法连接多数节点，因此不能通过它进行变更。抓取和告警不受影响。请检查其他节点和网络。如果多数机器已永久丢失，可用 `watchkeep recover` 重建集群。"
WatchkeepPortBlocked:
  summary: "节点 {{ $labels.node }} 的 {{ $value }} 端口不通"
  description: "该节点正在运行，但其他节点无法连接它。`watchkeep status` 会列出需要开放的端口。"
WatchkeepReplicaMissing:
  summary: "节点 {{ $labels.node }} 上的 {{ $labels.component }} 不可用"
  description: "其他副本已接管，但冗余度降低。请查看 `watchkeep logs {{ $labels.component }} --node {{ $labels.node }}`。"
WatchkeepExporterDown:
  summary: "{{ $labels.instance }} 上 {{ $labels.exporter }} 的采集器不可用"
  description: "没有来自 {{ $labels.job }} 的指标。主机页面上有它最近的错误和日志。"
WatchkeepTargetUnreadable:
  summary: "{{ $labels.instance }} 正在运行，但 {{ $labels.job }} 无法读取它"
  description: "它的其他告警没有数据。{{ if eq $value 504.0 }}读取时间超过了超时限制；监控包的手册页说明了如何调高。{{ else }}采集器输出了重复的序列；详见 agent 的日志。{{ end }}"
WatchkeepTargetOverLimit:
  summary: "{{ $labels.instance }} 的指标已被丢弃：{{ $labels.usage }}"
  description: "中断仍会通知，但它的其他告警没有数据。序列减少或管理员调高上限后，它会自动恢复。"
WatchkeepTargetNearLimit:
  summary: "{{ $labels.instance }} 接近上限：{{ $labels.usage }}"
  description: "超过上限后，它的指标会被丢弃。请减少序列，或请管理员调高 `prometheus.max_target_series`。"
WatchkeepSeriesNearLimit:
  summary: "Prometheus 的序列数已达上限的 {{ $value | humanizePercentage }}"
  description: "“序列与上限”仪表盘显示了各项目的用量。请丢弃指标、增加内存或分片，或调高 `prometheus.max_series`。"
WatchkeepNodeCannotRead:
  summary: "节点 {{ $labels.reader }} 无法读取 {{ $labels.instance }}：请检查 {{ $labels.reader_address }} 的账号"
  description: "另一个节点可以读取它，因此监控仍在继续；但失去那个节点后，它会被视为中断。请在服务器的账号和防火墙中允许这个地址。如果已经允许，请查看本节点上采集器的日志。"
WatchkeepTaskStuck:
  summary: "节点 {{ $labels.node }} 的后台任务卡住了"
  description: "该任务反复崩溃、卡住或持续失败，节点的部分工作因此没有完成。`watchkeep status` 会显示是哪个任务及其错误。"
WatchkeepListHeld:
  summary: "{{ $labels.list }} 的新列表移除了过多目标"
  description: "这些目标仍在监控中。请检查列表的来源系统。如果列表无误，`watchkeep status` 会说明如何接受它。"
WatchkeepRulesFailing:
  summary: "规则组 {{ $labels.rule_group }} 中有规则求值失败"
  description: "该规则无法触发告警。`watchkeep status` 和“规则”页面会显示是哪条规则及其错误。"
WatchkeepBackupOverdue:
  summary: "定时备份已逾期 {{ $value | humanizeDuration }}"
  description: "如果集群丢失，上次备份之后的变更也会丢失。`watchkeep snapshot list` 会显示上次备份以及失败原因。"
WatchkeepDiskFilling:
  summary: "节点 {{ $labels.node }} 的磁盘仅剩 {{ $value | humanizePercentage }}"
  description: "这是数据目录所在的磁盘，写满后节点会停止。请释放空间，或缩短指标的保留时间（设置中的 `retention_time`）。"
WatchkeepCertificateEnding:
  summary: "节点 {{ $labels.node }} 的 {{ $labels.certificate }} 证书将在 {{ $value | humanizeDuration }} 后到期"
  description: "`public` 是门户的证书：如果是您自己的证书，请更换并重启节点。其他证书会自动续期；`watchkeep logs watchkeep` 会显示这次未续期的原因。"
WatchkeepNotificationsFailing:
  summary: "有通知未能送达"
  description: "最近 15 分钟内至少有一条通知最终失败，且该失败未能上报。`watchkeep receipts` 和“通知”页面会显示渠道和原因。"
WatchkeepNotificationsLate:
  summary: "有通知已等待 {{ $value | humanizeDuration }}"
  description: "它的渠道无法连接或被限流，正在重试。“通知”页面会显示是哪个渠道。"
WatchkeepRemoteStorageBehind:
  summary: "远程存储 {{ $labels.remote_name }} 落后于节点 {{ $labels.node }}"
  description: "样本已排队超过 5 分钟，约 2 小时后将会丢失。“远程存储”页面有最近的错误。"
WatchkeepRemoteStorageLosing:
  summary: "远程存储 {{ $labels.remote_name }} 正在丢失节点 {{ $labels.node }} 的样本"
  description: "它拒绝了这些样本，或已 2 小时没有响应。本地的 Prometheus 仍保有这些样本。“远程存储”页面有最近的错误，常见原因是密码或地址有误。"
WatchkeepRegionLost:
  summary: "区域 {{ $labels.region }} 无法连接"
  description: "它自己的监控和通知不依赖本集群。“区域”页面会显示错误以及它最后的状态。"
WatchkeepConfigurationRefused:
  summary: "节点 {{ $labels.node }} 上的 {{ $labels.exported_component }} 拒绝了新配置"
  description: "它继续使用之前的配置。`watchkeep status` 会显示错误，变更历史会显示是哪次变更以及是否已撤销。"
WatchkeepUploadsFailing:
  summary: "节点 {{ $labels.node }} 无法将指标上传到长期存储"
  description: "Prometheus 会在保留期内保存这些指标，恢复后自动上传。`watchkeep storage` 会显示错误，`watchkeep storage try` 可测试设置。"
WatchkeepCompactFailing:
  summary: "节点 {{ $labels.node }} 上的 Thanos Compact 持续失败"
  description: "数据没有丢失，但长期存储中的数据块不会被压缩或删除。`watchkeep storage` 会显示错误，`watchkeep storage try` 可测试设置。"
WatchkeepCompactHalted:
  summary: "节点 {{ $labels.node }} 上的 Thanos Compact 已停止工作"
  description: "数据没有丢失，但长期存储中的数据块不会被压缩或删除。`watchkeep storage` 会显示原因。结束它的进程后会重试；`watchkeep status --wide` 会显示进程号。"
WatchkeepCredentialsRefused:
  summary: '10 分钟内有 {{ $value | printf "%.0f" }} 个请求使用了错误的凭据'
  description: "可能有人在猜测密码，或有程序在使用已吊销的令牌；使用这种令牌的外部 Alertmanager 无法送达任何告警。审计日志中有名称和地址。"
