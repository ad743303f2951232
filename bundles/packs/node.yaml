# Metrics: node_exporter. A machine is any target that has its metrics, with or without an agent.
name: node
title: {en: Linux machines, zh: Linux 主机}
monitor: {type: machine, alert: HostDown}
about:
  en: Alerts for machines that are down, full disks, low memory and high CPU.
  zh: 主机失联、磁盘将满、内存不足和 CPU 繁忙时告警。

fields:
  - name: disk
    title: {en: "Disk: percent free below", zh: 磁盘剩余低于（%）}
    default: "10"
  - name: memory
    title: {en: "Memory: percent available below", zh: 可用内存低于（%）}
    default: "10"
  - name: cpu
    title: {en: "CPU: percent used above", zh: CPU 使用率高于（%）}
    default: "95"

own:
  - kind: rule-group
    name: "${name}"
    spec:
      title: {en: Linux machines, zh: Linux 主机}
      rules:
        - alert: HostDown
          # A machine that is down has no metrics to tell it by. So it is known by the jobs that hosts and pasted lists
          # get, by its metrics of the last day, and after that day by this alert. Nodes have WatchkeepNodeDown.
          expr: >-
            up{job!="watchkeep"} == 0 and on (project, job, instance) (
            up{job=~"node|node_exporter"}
            or last_over_time(node_uname_info{job!~"node|node_exporter"}[1d])
            or last_over_time(ALERTS{alertname="HostDown", job!~"node|node_exporter"}[1d])
            )
          for: 2m
          labels: {severity: critical}
          annotations:
            summary: {en: "Host {{ $labels.instance }} is down", zh: "主机 {{ $labels.instance }} 没有响应"}
        - alert: HostDiskAlmostFull
          # A bind mount of the root disk is the same disk.
          expr: >-
            node_filesystem_avail_bytes{fstype!~"tmpfs|ramfs|devtmpfs|squashfs|iso9660|nsfs|fuse.*"}
            / node_filesystem_size_bytes * 100 < ${disk}
            and node_filesystem_readonly == 0
            unless (node_filesystem_size_bytes{mountpoint!="/"} and on (project, job, instance, device) node_filesystem_size_bytes{mountpoint="/"})
          for: 10m
          labels: {severity: warning}
          annotations:
            summary:
              en: '{{ $labels.instance }}: {{ $value | printf "%.1f" }}% free on {{ $labels.mountpoint }}'
              zh: '{{ $labels.instance }} 的 {{ $labels.mountpoint }} 仅剩 {{ $value | printf "%.1f" }}%'
        - alert: HostDiskFullSoon
          # A disk that is used as a cache grows, too: only one that is more than half full counts.
          expr: >-
            predict_linear(node_filesystem_avail_bytes{fstype!~"tmpfs|ramfs|devtmpfs|squashfs|iso9660|nsfs|fuse.*"}[6h], 86400) < 0
            and node_filesystem_avail_bytes / node_filesystem_size_bytes < 0.5
            and node_filesystem_readonly == 0
            unless (node_filesystem_size_bytes{mountpoint!="/"} and on (project, job, instance, device) node_filesystem_size_bytes{mountpoint="/"})
          for: 1h
          labels: {severity: warning}
          annotations:
            summary:
              en: "{{ $labels.mountpoint }} on {{ $labels.instance }} will be full within a day"
              zh: "{{ $labels.instance }} 的 {{ $labels.mountpoint }} 将在一天内写满"
        - alert: HostMemoryShort
          expr: node_memory_MemAvailable_bytes / node_memory_MemTotal_bytes * 100 < ${memory}
          for: 10m
          labels: {severity: warning}
          annotations:
            summary:
              en: '{{ $labels.instance }}: {{ $value | printf "%.1f" }}% of memory available'
              zh: '{{ $labels.instance }} 的可用内存仅剩 {{ $value | printf "%.1f" }}%'
        - alert: HostCpuBusy
          expr: (1 - avg without (cpu, mode) (rate(node_cpu_seconds_total{mode="idle"}[5m]))) * 100 > ${cpu}
          for: 30m
          labels: {severity: warning}
          annotations:
            summary:
              en: '{{ $labels.instance }}: CPU at {{ $value | printf "%.0f" }}%'
              zh: '{{ $labels.instance }} 的 CPU 使用率为 {{ $value | printf "%.0f" }}%'
        - alert: HostOutOfMemory
          expr: increase(node_vmstat_oom_kill[10m]) > 0
          labels: {severity: warning}
          annotations:
            summary:
              en: "{{ $labels.instance }} ran out of memory and killed a process"
              zh: "{{ $labels.instance }} 内存耗尽，内核终止了程序"
        - alert: HostDiskFull
          # A read-only disk may be full, unless it had this alert before it became read-only.
          expr: >-
            node_filesystem_avail_bytes{fstype!~"tmpfs|ramfs|devtmpfs|squashfs|iso9660|nsfs|fuse.*"}
            / node_filesystem_size_bytes * 100 < 1
            unless (node_filesystem_readonly == 1
            unless on (project, job, instance, mountpoint) last_over_time(ALERTS{alertname="HostDiskFull"}[1d]))
            unless (node_filesystem_size_bytes{mountpoint!="/"} and on (project, job, instance, device) node_filesystem_size_bytes{mountpoint="/"})
          for: 2m
          labels: {severity: critical}
          annotations:
            summary:
              en: "{{ $labels.mountpoint }} on {{ $labels.instance }} is full"
              zh: "{{ $labels.instance }} 的 {{ $labels.mountpoint }} 已写满"
        - alert: HostDiskReadOnly
          # It was writable within the hour, or has this alert already. An agent also reports the kernel's own verdict.
          expr: >-
            node_filesystem_readonly{fstype!~"tmpfs|ramfs|devtmpfs|squashfs|iso9660|nsfs|fuse.*"} == 1
            unless (min_over_time(node_filesystem_readonly[1h]) == 1
            unless on (project, job, instance, mountpoint) last_over_time(ALERTS{alertname="HostDiskReadOnly"}[1d]))
            unless (node_filesystem_size_bytes{mountpoint!="/"} and on (project, job, instance, device) node_filesystem_size_bytes{mountpoint="/"})
            or watchkeep_filesystem_failed == 1
          for: 2m
          labels: {severity: critical}
          annotations:
            summary:
              en: "{{ $labels.mountpoint }} on {{ $labels.instance }} has become read-only"
              zh: "{{ $labels.instance }} 的 {{ $labels.mountpoint }} 已变为只读"

shared:
  - kind: inhibition
    name: node-host-down
    spec:
      title: {en: No warnings about a machine that is down, zh: 主机失联时不再通知它的警告}
      source_matchers: ['alertname="HostDown"']
      # A critical alert may have another receiver, and HostDown also fires if only node_exporter has stopped.
      target_matchers: ['severity=~"warning|info"']
      equal: [instance]
  - kind: inhibition
    name: node-disk-full
    spec:
      title: {en: No warnings about a disk that is full, zh: 磁盘写满时不再通知它的警告}
      source_matchers: ['alertname="HostDiskFull"']
      target_matchers: ['alertname=~"HostDiskAlmostFull|HostDiskFullSoon"']
      equal: [instance, mountpoint]

dashboard: machines

checks:
  HostDown: {text: {en: Machine is down, zh: 主机失联}}
  HostDiskAlmostFull: {text: {en: "Disk more than {} full", zh: "磁盘使用率超过 {}"}, unit: percent, inverted: true, part: mountpoint}
  HostDiskFullSoon: {text: {en: Disk will be full within a day, zh: 磁盘将在一天内写满}, part: mountpoint}
  HostDiskFull: {text: {en: "Disk is full (above {})", zh: "磁盘已写满（超过 {}）"}, unit: percent, inverted: true, part: mountpoint}
  HostDiskReadOnly: {text: {en: Disk has become read-only, zh: 磁盘变为只读}, part: mountpoint}
  HostMemoryShort: {text: {en: "Memory more than {} used", zh: "内存使用率超过 {}"}, unit: percent, inverted: true}
  HostCpuBusy: {text: {en: "CPU above {}", zh: "CPU 使用率超过 {}"}, unit: percent}
  HostOutOfMemory: {text: {en: Out-of-memory kill, zh: "内存耗尽，进程被终止"}}

tests:
  - name: nothing fires where all is well
    interval: 1m
    input_series:
      - {series: 'up{job="node_exporter",instance="db-1"}', values: "1x120"}
      - {series: 'node_filesystem_avail_bytes{instance="db-1",mountpoint="/",fstype="ext4"}', values: "800x120"}
      - {series: 'node_filesystem_size_bytes{instance="db-1",mountpoint="/",fstype="ext4"}', values: "1000x120"}
      - {series: 'node_filesystem_readonly{instance="db-1",mountpoint="/",fstype="ext4"}', values: "0x120"}
      # Full by nature.
      - {series: 'node_filesystem_avail_bytes{instance="db-1",mountpoint="/mnt",fstype="iso9660"}', values: "0x120"}
      - {series: 'node_filesystem_size_bytes{instance="db-1",mountpoint="/mnt",fstype="iso9660"}', values: "700x120"}
      - {series: 'node_filesystem_readonly{instance="db-1",mountpoint="/mnt",fstype="iso9660"}', values: "0x120"}
      - {series: 'node_memory_MemAvailable_bytes{instance="db-1"}', values: "500x120"}
      - {series: 'node_memory_MemTotal_bytes{instance="db-1"}', values: "1000x120"}
      - {series: 'node_cpu_seconds_total{instance="db-1",cpu="0",mode="idle"}', values: "0+30x120"}
      - {series: 'node_vmstat_oom_kill{instance="db-1"}', values: "3x120"}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 110m, exp_samples: []}
  - name: each rule fires
    interval: 1m
    input_series:
      - {series: 'up{job="node_exporter",instance="db-1"}', values: "0x200"}
      - {series: 'node_filesystem_avail_bytes{instance="db-2",mountpoint="/",fstype="ext4"}', values: "1.738x200"}
      - {series: 'node_filesystem_size_bytes{instance="db-2",mountpoint="/",fstype="ext4"}', values: "1000x200"}
      - {series: 'node_filesystem_readonly{instance="db-2",mountpoint="/",fstype="ext4"}', values: "0x200"}
      # The same disk once more, as in a container.
      - {series: 'node_filesystem_avail_bytes{instance="db-2",mountpoint="/etc/hosts",fstype="ext4"}', values: "1.738x200"}
      - {series: 'node_filesystem_size_bytes{instance="db-2",mountpoint="/etc/hosts",fstype="ext4"}', values: "1000x200"}
      - {series: 'node_filesystem_readonly{instance="db-2",mountpoint="/etc/hosts",fstype="ext4"}', values: "0x200"}
      - {series: 'node_filesystem_avail_bytes{instance="db-3",mountpoint="/srv",fstype="xfs"}', values: "400-1x200"}
      - {series: 'node_filesystem_size_bytes{instance="db-3",mountpoint="/srv",fstype="xfs"}', values: "1000x200"}
      - {series: 'node_filesystem_readonly{instance="db-3",mountpoint="/srv",fstype="xfs"}', values: "0x200"}
      - {series: 'node_memory_MemAvailable_bytes{instance="db-4"}', values: "50x200"}
      - {series: 'node_memory_MemTotal_bytes{instance="db-4"}', values: "1000x200"}
      - {series: 'node_cpu_seconds_total{instance="db-5",cpu="0",mode="idle"}', values: "7x200"}
      - {series: 'node_cpu_seconds_total{instance="db-5",cpu="1",mode="idle"}', values: "7x200"}
      - {series: 'node_vmstat_oom_kill{instance="db-6"}', values: "0x115 1x85"}
    alert_rule_test:
      - eval_time: 2h
        alertname: HostDown
        exp_alerts:
          - exp_labels: {severity: critical, job: node_exporter, instance: db-1}
            exp_annotations: {summary: "Host db-1 is down"}
      - eval_time: 2h
        alertname: HostDiskAlmostFull
        exp_alerts:
          - exp_labels: {severity: warning, instance: db-2, mountpoint: /, fstype: ext4}
            exp_annotations: {summary: "db-2: 0.2% free on /"}
      - eval_time: 2h
        alertname: HostDiskFullSoon
        exp_alerts:
          - exp_labels: {severity: warning, instance: db-3, mountpoint: /srv, fstype: xfs}
            exp_annotations: {summary: /srv on db-3 will be full within a day}
      - eval_time: 2h
        alertname: HostMemoryShort
        exp_alerts:
          - exp_labels: {severity: warning, instance: db-4}
            exp_annotations: {summary: "db-4: 5.0% of memory available"}
      - eval_time: 2h
        alertname: HostCpuBusy
        exp_alerts:
          - exp_labels: {severity: warning, instance: db-5}
            exp_annotations: {summary: "db-5: CPU at 100%"}
      - eval_time: 2h
        alertname: HostOutOfMemory
        exp_alerts:
          - exp_labels: {severity: warning, instance: db-6}
            exp_annotations: {summary: "db-6 ran out of memory and killed a process"}
  - name: a disk that is full or has become read-only alerts until it is repaired
    interval: 1m
    input_series:
      - {series: 'node_filesystem_avail_bytes{instance="db-1",mountpoint="/data"}', values: "0x180 500x20"}
      - {series: 'node_filesystem_size_bytes{instance="db-1",mountpoint="/data"}', values: "1000x200"}
      - {series: 'node_filesystem_readonly{instance="db-1",mountpoint="/data"}', values: "0x10 1x169 0x20"}
      - {series: 'node_filesystem_avail_bytes{instance="db-1",mountpoint="/archive"}', values: "0x200"}
      - {series: 'node_filesystem_size_bytes{instance="db-1",mountpoint="/archive"}', values: "1000x200"}
      - {series: 'node_filesystem_readonly{instance="db-1",mountpoint="/archive"}', values: "1x200"}
      - {series: 'watchkeep_filesystem_failed{instance="db-1",mountpoint="/wal"}', values: "1x180 0x20"}
    alert_rule_test:
      - eval_time: 3h
        alertname: HostDiskFull
        exp_alerts:
          - exp_labels: {severity: critical, instance: db-1, mountpoint: /data}
            exp_annotations: {summary: /data on db-1 is full}
      - eval_time: 3h
        alertname: HostDiskReadOnly
        exp_alerts:
          - exp_labels: {severity: critical, instance: db-1, mountpoint: /data}
            exp_annotations: {summary: /data on db-1 has become read-only}
          - exp_labels: {severity: critical, instance: db-1, mountpoint: /wal}
            exp_annotations: {summary: /wal on db-1 has become read-only}
      - eval_time: 182m
        alertname: HostDiskFull
        exp_alerts: []
      - eval_time: 182m
        alertname: HostDiskReadOnly
        exp_alerts: []
  - name: a machine is down whatever its job is called, for as long as it lasts
    interval: 5m
    input_series:
      # Pasted, and never reached.
      - {series: 'up{job="node",instance="10.0.0.5:9100"}', values: "0x320"}
      - {series: 'up{job="linux",instance="10.0.0.6:9100"}', values: "1 1 0x320"}
      - {series: 'node_uname_info{job="linux",instance="10.0.0.6:9100"}', values: "1 1 stale"}
      # An application, and a node of the cluster.
      - {series: 'up{job="shop",instance="10.0.0.6:8080"}', values: "1 1 0x320"}
      - {series: 'up{job="watchkeep",component="node_exporter",instance="10.0.0.1:8422"}', values: "1 1 0x320"}
      - {series: 'node_uname_info{job="watchkeep",component="node_exporter",instance="10.0.0.1:8422"}', values: "1 1 stale"}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="HostDown",alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{job="node"}', value: 1}, {labels: '{job="linux"}', value: 1}]
      - expr: count by (job) (ALERTS{alertname="HostDown",alertstate="firing"})
        eval_time: 26h
        exp_samples: [{labels: '{job="node"}', value: 1}, {labels: '{job="linux"}', value: 1}]

manual:
  en: |
    # Linux machines

    Every [host](hosts.md) is measured from the moment it enrols; its graphs are on its page, and all
    together on the dashboard *Machines*. These alerts [come with the first machine](monitor.md#alerts-come-with-the-monitors).
    The first command adds them where they are missing; the second sets other numbers, unless you have edited the rules:

    ```
    watchkeep monitor node --add-alerts
    watchkeep monitor node --set disk=5 --set memory=8
    ```

    The pack is added once, for all machines, as an ordinary rule group that you change under *Rules*. One machine or
    mount point gets another number with a [threshold](thresholds.md). The rules also cover machines without an agent
    that run node_exporter: add these as [targets](targets.md#add-targets). In a job that is not called `node` or
    `node_exporter`, `HostDown` knows a machine once it has been scraped.

    A disk that is full or has become read-only is critical; after an upgrade, the first command adds these two alerts.
    For a disk that you remount read-only on purpose, switch the alert off with a threshold. An agent also measures the
    disks that node_exporter cannot, such as those below `/var/lib/docker` or a private folder.

    A machine that is down is one alert. While `HostDown` is pending or firing, its exporters raise no
    `WatchkeepExporterDown`, and the inhibition `node-host-down` holds back its other warnings. Both apply within one
    project: an exporter that belongs to another project than its host still alerts that project.
  zh: |
    # Linux 主机

    每台[主机](hosts.md)接入后就会开始采集，图表在主机自己的页面和 *主机* 仪表盘上。这些告警会[随第一台主机添加](monitor.md#告警随监控项添加)。第一条命令在告警缺失时添加它们；如果规则未被修改过，第二条命令可以设置其他数值：

    ```
    watchkeep monitor node --add-alerts
    watchkeep monitor node --set disk=5 --set memory=8
    ```

    这个监控包只需添加一次，适用于所有主机；它是一个普通的规则组，可以在 *规则* 页面修改。如需为某台主机或某个挂载点使用其他数值，请设置[阈值](thresholds.md)。没有 agent 但运行着 node_exporter 的机器也适用：请把它们添加为[采集目标](targets.md#添加采集目标)。如果任务名不是 `node` 或 `node_exporter`，机器至少被成功采集一次后，`HostDown` 才会覆盖它。

    磁盘写满或变为只读属于严重告警；升级后可用第一条命令添加这两条告警。有意重新挂载为只读的磁盘，请用阈值关闭该告警。agent 还会采集 node_exporter 无法访问的磁盘，例如 `/var/lib/docker` 或私有目录下的磁盘。

    一台主机失联只产生一条告警。`HostDown` 处于等待或触发状态时，该主机上的 exporter 不会触发 `WatchkeepExporterDown`，抑制规则 `node-host-down` 也会拦下它的其他警告。两者都只在同一项目内生效：exporter 与主机属于不同项目时，仍会向它所属的项目告警。
