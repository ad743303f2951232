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
          # The kernel's counter includes the kills at a limit, so it is only for machines without an agent.
          expr: (last_over_time(watchkeep_host_kills[10m]) or increase(node_vmstat_oom_kill[10m])) > 0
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
        - alert: MemoryLimitReached
          # What stays down after the kill has an alert of its own. One that fires already goes on.
          expr: >-
            watchkeep_limit_kills > 0
            unless on (project, instance, name) (
            (max_over_time(container_stopped[15m]) == 1 or last_over_time(ALERTS{alertname="UnitFailed"}[15m]))
            unless on (project, instance, name) ALERTS{alertname="MemoryLimitReached", alertstate="firing"}
            )
          for: 2m
          labels: {severity: warning}
          annotations:
            summary:
              en: "{{ $labels.name }} on {{ $labels.instance }} reached its own memory limit"
              zh: "{{ $labels.instance }} 上的 {{ $labels.name }} 达到了自身的内存上限"
        - alert: HostInodesShort
          # XFS and ZFS make inodes from free space, so a full disk has few of them.
          expr: >-
            node_filesystem_files_free{fstype!~"tmpfs|ramfs|devtmpfs|squashfs|iso9660|nsfs|fuse.*"}
            / node_filesystem_files * 100 < 5
            and node_filesystem_readonly == 0
            unless node_filesystem_avail_bytes{fstype=~"xfs|zfs"} / node_filesystem_size_bytes < 0.01
            unless (node_filesystem_size_bytes{mountpoint!="/"} and on (project, job, instance, device) node_filesystem_size_bytes{mountpoint="/"})
          for: 10m
          labels: {severity: critical}
          annotations:
            summary:
              en: '{{ $labels.instance }}: {{ $value | printf "%.1f" }}% of inodes free on {{ $labels.mountpoint }}'
              zh: '{{ $labels.instance }} 的 {{ $labels.mountpoint }} 仅剩 {{ $value | printf "%.1f" }}% 的 inode'
        - alert: HostRaidDegraded
          expr: node_md_disks_required - max without (state) (node_md_disks{state="active"}) > 0
          for: 5m
          labels: {severity: critical}
          annotations:
            summary:
              en: "RAID {{ $labels.device }} on {{ $labels.instance }} is degraded"
              zh: "{{ $labels.instance }} 的 RAID {{ $labels.device }} 已降级"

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
  MemoryLimitReached: {text: {en: Kill at a service's own memory limit, zh: 服务达到自身内存上限而被终止}, part: name}
  HostInodesShort: {text: {en: "More than {} of inodes used", zh: "inode 使用率超过 {}"}, unit: percent, inverted: true, part: mountpoint}
  HostRaidDegraded: {text: {en: Software RAID is degraded, zh: 软件 RAID 已降级}, part: device}

first_steps:
  HostDown:
    text:
      en: "See whether the machine runs and can be reached. If it does, look at its agent or node_exporter."
      zh: "先确认主机是否在运行、网络是否可达。如果可达，再检查主机上的 agent 或 node_exporter。"
    command: "ping -c 5 ${host}"
  HostDiskAlmostFull:
    text:
      en: "Find the largest files and folders, and remove or move what is no longer needed."
      zh: "找出最大的文件和目录，删除或转移不再需要的内容。"
    command: "sudo du -axh -d 4 ${mountpoint} | sort -h | tail"
  HostDiskFullSoon:
    text:
      en: "Find the large files that were written in the last day."
      zh: "找出最近一天写入的大文件。"
    command: "sudo find ${mountpoint} -xdev -type f -mtime -1 -size +100M -ls"
  HostMemoryShort:
    text:
      en: "See which processes have the most memory, and whether that is usual for them."
      zh: "查看哪些进程占用内存最多，以及这是否正常。"
    command: "ps -eo rss,pid,comm --sort=-rss | head"
  HostCpuBusy:
    text:
      en: "See which processes use the CPU. A high wa means a slow disk, and a high st a busy hypervisor."
      zh: "查看哪些进程在占用 CPU。wa 高说明磁盘慢，st 高说明宿主机繁忙。"
    command: "top -b -n 1 | head -n 15"
  HostOutOfMemory:
    text:
      en: "Check that the killed program runs again. It is often just the largest, and not the one that grew."
      zh: "确认被终止的程序已重新运行。它往往只是占用最多的那个，未必是增长的那个。"
    command: "sudo dmesg -T | grep -i 'killed process'"
  MemoryLimitReached:
    text:
      en: "Check that it works again. Raise its limit if the load has grown; otherwise look for a leak."
      zh: "确认它已恢复工作。如果是负载增长，请提高上限；否则请排查内存泄漏。"
    command: "sudo dmesg -T | grep -i 'killed process'"
  HostDiskFull:
    text:
      en: "Make room at once, since writes fail. A deleted file frees its space only when its writer closes it; lsof +L1 lists those."
      zh: "写入已经失败，请立即腾出空间。已删除的文件要等写入者关闭后才会释放空间，可用 lsof +L1 查看。"
    command: "sudo du -axh -d 4 ${mountpoint} | sort -h | tail"
  HostDiskReadOnly:
    text:
      en: "Read the kernel's errors before you mount it again: the disk may be failing."
      zh: "重新挂载前先查看内核报错：磁盘可能正在损坏。"
    command: "sudo dmesg -T -l err,crit | tail -n 30"
  HostInodesShort:
    text:
      en: "Find the folder with the most files. Without inodes no file can be created, however much space is free."
      zh: "找出文件最多的目录。inode 用尽后，即使还有空间也无法创建文件。"
    command: "sudo du --inodes -x -d 3 ${mountpoint} | sort -n | tail"
  HostRaidDegraded:
    text:
      en: "See which disk is missing, and whether a rebuild is running. Check the backup before you replace it."
      zh: "查看缺少哪块磁盘，以及是否正在重建。更换磁盘前请先确认备份可用。"
    command: "sudo mdadm --detail /dev/${device}"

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
  - name: a kill at a limit is no alert about the host, and no second one about a stopped container
    interval: 1m
    input_series:
      - {series: 'node_vmstat_oom_kill{instance="a"}', values: "0x4 2x5"}
      - {series: 'watchkeep_host_kills{instance="a"}', values: "0x10"}
      - {series: 'watchkeep_limit_kills{instance="a",name="queue.service"}', values: "_x5 1x5"}
      - {series: 'watchkeep_limit_kills{instance="a",name="report"}', values: "_x5 1x5"}
      - {series: 'container_stopped{instance="a",name="report"}', values: "0x5 1 0x4"}
      # Its kernel has no counter.
      - {series: 'watchkeep_host_kills{instance="b"}', values: "0x4 1x5"}
    alert_rule_test:
      - eval_time: 10m
        alertname: HostOutOfMemory
        exp_alerts:
          - exp_labels: {severity: warning, instance: b}
            exp_annotations: {summary: b ran out of memory and killed a process}
      - eval_time: 10m
        alertname: MemoryLimitReached
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, name: queue.service}
            exp_annotations: {summary: queue.service on a reached its own memory limit}
  - name: inodes run out, and a RAID loses a disk
    interval: 1m
    input_series:
      - {series: 'node_filesystem_files_free{instance="a",mountpoint="/data"}', values: "20x20"}
      - {series: 'node_filesystem_files{instance="a",mountpoint="/data"}', values: "1000x20"}
      - {series: 'node_filesystem_readonly{instance="a",mountpoint="/data"}', values: "0x20"}
      # It does not count its inodes.
      - {series: 'node_filesystem_files_free{instance="a",mountpoint="/boot/efi"}', values: "0x20"}
      - {series: 'node_filesystem_files{instance="a",mountpoint="/boot/efi"}', values: "0x20"}
      - {series: 'node_filesystem_readonly{instance="a",mountpoint="/boot/efi"}', values: "0x20"}
      - {series: 'node_md_disks_required{instance="a",device="md0"}', values: "2x20"}
      - {series: 'node_md_disks{instance="a",device="md0",state="active"}', values: "2x5 1x15"}
      - {series: 'node_md_disks_required{instance="a",device="md1"}', values: "2x20"}
      - {series: 'node_md_disks{instance="a",device="md1",state="active"}', values: "2x20"}
    alert_rule_test:
      - eval_time: 15m
        alertname: HostInodesShort
        exp_alerts:
          - exp_labels: {severity: critical, instance: a, mountpoint: /data}
            exp_annotations: {summary: "a: 2.0% of inodes free on /data"}
      - eval_time: 15m
        alertname: HostRaidDegraded
        exp_alerts:
          - exp_labels: {severity: critical, instance: a, device: md0}
            exp_annotations: {summary: RAID md0 on a is degraded}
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

    Critical are a disk that is full, read-only or short of inodes, and a degraded software RAID; after an upgrade, the
    first command adds those that are new.
    For a disk that you remount read-only on purpose, switch the alert off with a threshold. An agent also measures the
    disks that node_exporter cannot, such as those below `/var/lib/docker` or a private folder.

    A machine that is down is one alert. While `HostDown` is pending or firing, its exporters raise no
    `WatchkeepExporterDown`, and the inhibition `node-host-down` holds back its other warnings. Both apply within one
    project: an exporter that belongs to another project than its host still alerts that project.

    ## What grew

    On hosts and nodes, the first message names what accounts for the rise, if exactly one thing does:

    | alert | adds, for example |
    | --- | --- |
    | a disk | `/data/log/access.log.1 (deleted, but still open) grew by 16 GiB in 42 hours. Written by nginx.service.` |
    | inodes | `/data/sessions/ grew by 90,000 files in 2 hours.` |
    | memory | `Container shop grew by 4.1 GiB in 4 days, to 5.2 GiB.` |
    | CPU | `cron.service uses 1.5 cores more than 40 minutes ago.` |
    | `HostOutOfMemory` | `The kernel killed mysqld (db.service). Before that, shop.service grew by …` |
    | `MemoryLimitReached` | `The kernel killed celery at the limit of 512 MiB.` |
    | a unit or container that fails at its start | `Since its last good start: shop 4.1 → 4.2; /etc/shop/shop.conf was changed.` |
    | the end of `HostDown` | that it was shut down, restarted without shutting down, was only unreachable, had its agent stopped, or stalled without memory |

    This is a measurement, not a diagnosis. Nothing is said if several things grew alike, if the rise took over a week or
    came before the agent, if the one that grew is often this large, or if something as large has just gone. The page of a
    host shows the same, with up to five consumers of memory and CPU that have more than 0.5% of it.

    - Only names and sizes leave the machine: no arguments, environment or contents. A channel's
      [`findings`](channels.md) leaves out the paths, or all of it. An alert of another project than its host gets none.
      Text messages and calls from a vendor's template have only as much as its variable takes.
    - A disk with over 200,000 files is not searched for bytes: there only files that are open for writing are found.
      Its files are counted once half of its inodes are in use, up to five million. Network mounts are never touched.
    - A start is good once it has lasted five minutes. Packages are named where dpkg installed them, and otherwise the
      replaced program. Files count if a part of their path under `/etc` is the name of the unit or its program.
    - A kill at a service's or container's own limit is `MemoryLimitReached`, unless what stays down has its own alert.
      Telling it from the machine's lack of memory takes `/dev/kmsg`. Without that, or without an agent of 0.6.0, every
      kill is `HostOutOfMemory`.
  zh: |
    # Linux 主机

    每台[主机](hosts.md)接入后就会开始采集，图表在主机自己的页面和 *主机* 仪表盘上。这些告警会[随第一台主机添加](monitor.md#告警随监控项添加)。第一条命令在告警缺失时添加它们；如果规则未被修改过，第二条命令可以设置其他数值：

    ```
    watchkeep monitor node --add-alerts
    watchkeep monitor node --set disk=5 --set memory=8
    ```

    这个监控包只需添加一次，适用于所有主机；它是一个普通的规则组，可以在 *规则* 页面修改。如需为某台主机或某个挂载点使用其他数值，请设置[阈值](thresholds.md)。没有 agent 但运行着 node_exporter 的机器也适用：请把它们添加为[采集目标](targets.md#添加采集目标)。如果任务名不是 `node` 或 `node_exporter`，机器至少被成功采集一次后，`HostDown` 才会覆盖它。

    磁盘写满、变为只读、inode 不足以及软件 RAID 降级属于严重告警；升级后可用第一条命令添加其中新增的告警。有意重新挂载为只读的磁盘，请用阈值关闭该告警。agent 还会采集 node_exporter 无法访问的磁盘，例如 `/var/lib/docker` 或私有目录下的磁盘。

    一台主机失联只产生一条告警。`HostDown` 处于等待或触发状态时，该主机上的 exporter 不会触发 `WatchkeepExporterDown`，抑制规则 `node-host-down` 也会拦下它的其他警告。两者都只在同一项目内生效：exporter 与主机属于不同项目时，仍会向它所属的项目告警。

    ## 是什么在增长

    在主机和节点上，如果增长恰好可以归于一个对象，第一条消息就会指出它：

    | 告警 | 附加内容示例 |
    | --- | --- |
    | 磁盘 | `/data/log/access.log 在 42 小时内增长了 16 GiB。写入者是 nginx.service。` |
    | inode | `/data/sessions/ 在 2 小时内增加了 90,000 个文件。` |
    | 内存 | `容器 shop 在 4 天内增长了 4.1 GiB，达到 5.2 GiB。` |
    | CPU | `cron.service 比 40 分钟前多占用 1.5 个核心。` |
    | `HostOutOfMemory` | `内核终止了 mysqld（db.service）。在此之前，shop.service 在……` |
    | `MemoryLimitReached` | `达到 512 MiB 的上限后，内核终止了 celery。` |
    | 启动失败的单元或容器 | `上次正常启动以来的变更：软件包 shop 4.1 → 4.2；/etc/shop/shop.conf 有改动。` |
    | `HostDown` 结束时 | 主机是正常关机、未经关机就重启、只是无法连通、agent 被停止，还是因内存不足失去响应 |

    这是测量结果，不是诊断。如果多个对象增长相当、增长历时超过一周或发生在 agent 安装之前，增长的对象经常达到这个大小，或者刚有同样大小的对象消失，则不会附加任何内容。主机页面上也有同样的信息，以及占用内存和 CPU 最多的对象（超过 0.5%，最多五个）。

    - 离开主机的只有名称和大小，不含参数、环境变量或文件内容。渠道的 [`findings`](channels.md) 可以去掉路径，或全部不发送。告警与主机不属于同一项目时，不会附加这些内容。使用厂商模板的短信和电话只包含模板变量容纳得下的部分。
    - 文件超过 20 万个的磁盘不会按大小遍历，只能发现正以写方式打开的文件。inode 用到一半后会统计文件数，最多 500 万个。网络挂载永远不会被访问。
    - 持续运行五分钟才算正常启动。由 dpkg 安装的会给出软件包名，否则给出被替换的程序。`/etc` 下的文件，只有路径中某一段与单元名或程序名相同时才计入。
    - 服务或容器因自身内存上限被终止时，告警是 `MemoryLimitReached`；如果它因此停止并已有自己的告警，则不再重复。区分它与整机内存不足需要读取 `/dev/kmsg`。无法读取，或 agent 早于 0.6.0 时，所有终止都是 `HostOutOfMemory`。
