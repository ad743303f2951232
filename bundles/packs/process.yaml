# Metrics: process-exporter.
name: process
title: {en: Processes, zh: 进程}
monitor: {type: service, up: namedprocess_namegroup_num_procs, program_label: groupname, alert: ProcessGone}
about:
  en: Whether processes are running, with their CPU, memory, threads and open files.
  zh: 进程是否在运行，以及占用的 CPU、内存、线程和文件。

fields:
  - name: hosts
    type: hosts
    title: {en: Machines, zh: 主机}
  - name: names
    type: words
    title: {en: Process names, zh: 进程名}
    help: {en: "As `ps -e` shows them, such as nginx or java", zh: "以 `ps -e` 显示的为准，例如 nginx 或 java"}
  - name: project
    type: project
    title: {en: Project, zh: 项目}
    optional: true

own:
  - kind: exporter
    name: "${name}"
    spec:
      program: process_exporter
      hosts: "${hosts}"
      parameters: {procnames: "${names}", threads: "false"}
      project: "${project}"

shared:
  - kind: rule-group
    name: process
    spec:
      title: {en: Processes, zh: 进程}
      rules:
        - alert: ProcessGone
          # The exporter knows only what it has seen: nothing of what did not come back with the machine.
          # The machine may belong to another project than its programs.
          expr: >-
            namedprocess_namegroup_num_procs == 0
            or last_over_time(namedprocess_namegroup_num_procs[1d]) * 0
            unless namedprocess_namegroup_num_procs
            and on (project, instance, exporter) up{job="process_exporter"} == 1
            and on (instance) (time() - node_boot_time_seconds{project=~".*"} < 86400)
          for: 2m
          labels: {severity: critical}
          annotations:
            summary:
              en: "{{ $labels.groupname }} is not running on {{ $labels.instance }}"
              zh: "{{ $labels.instance }} 上的进程 {{ $labels.groupname }} 没有运行"
        - alert: ProcessFilesHigh
          expr: namedprocess_namegroup_worst_fd_ratio > 0.85
          for: 5m
          labels: {severity: warning}
          annotations:
            summary:
              en: "{{ $labels.groupname }} on {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptors"
              zh: "{{ $labels.instance }} 上的进程 {{ $labels.groupname }} 已使用 {{ $value | humanizePercentage }} 的文件描述符"
  - kind: dashboard
    name: process
    spec:
      title: {en: Processes, zh: 进程}
      description: {en: "CPU, memory, threads and open files of processes.", zh: 进程占用的 CPU、内存、线程和文件。}
      tags: [process_exporter]
      schemaVersion: 39
      refresh: 1m
      time: {from: now-6h, to: now}
      templating:
        list:
          - {type: query, name: project, label: {en: Project, zh: 项目}, query: 'label_values(namedprocess_namegroup_num_procs, project)',
             refresh: 2, sort: 1, multi: true, includeAll: true, allValue: '.*', current: {text: {en: All, zh: 全部}, value: $__all}}
          - {type: query, name: instance, label: {en: Host, zh: 主机}, query: 'label_values(namedprocess_namegroup_num_procs{project=~"$project"}, instance)',
             refresh: 2, sort: 1, multi: true, includeAll: true, allValue: '.*', current: {text: {en: All, zh: 全部}, value: $__all}}
      panels:
        - id: 1
          type: state-timeline
          title: {en: Status, zh: 状态}
          gridPos: {x: 0, "y": 0, w: 24, h: 8}
          fieldConfig:
            defaults:
              unit: none
              mappings:
                - type: value
                  options:
                    "0": {text: {en: gone, zh: 未运行}, color: red}
                    "1": {text: {en: runs, zh: 运行中}, color: green}
            overrides: []
          options: {showValue: never, mergeValues: true}
          targets:
            - {refId: A, legendFormat: '{{instance}} {{groupname}}', expr: 'min by (instance, groupname) (namedprocess_namegroup_num_procs{project=~"$project",instance=~"$instance"} > bool 0)'}
        - id: 2
          type: timeseries
          title: {en: CPU, zh: CPU}
          description: {en: "1 is one full core.", zh: 1 表示始终占满一个核。}
          gridPos: {x: 0, "y": 8, w: 12, h: 8}
          fieldConfig: {defaults: {unit: short, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}} {{groupname}}', expr: 'sum by (instance, groupname) (rate(namedprocess_namegroup_cpu_seconds_total{project=~"$project",instance=~"$instance"}[$__rate_interval]))'}
        - id: 3
          type: timeseries
          title: {en: Memory, zh: 内存}
          gridPos: {x: 12, "y": 8, w: 12, h: 8}
          fieldConfig: {defaults: {unit: bytes, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}} {{groupname}}', expr: 'sum by (instance, groupname) (namedprocess_namegroup_memory_bytes{memtype="resident",project=~"$project",instance=~"$instance"})'}
        - id: 4
          type: timeseries
          title: {en: Processes, zh: 进程数}
          gridPos: {x: 0, "y": 16, w: 12, h: 8}
          fieldConfig: {defaults: {unit: none, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}} {{groupname}}', expr: 'sum by (instance, groupname) (namedprocess_namegroup_num_procs{project=~"$project",instance=~"$instance"})'}
        - id: 5
          type: timeseries
          title: {en: Threads, zh: 线程数}
          gridPos: {x: 12, "y": 16, w: 12, h: 8}
          fieldConfig: {defaults: {unit: none, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}} {{groupname}}', expr: 'sum by (instance, groupname) (namedprocess_namegroup_num_threads{project=~"$project",instance=~"$instance"})'}
        - id: 6
          type: timeseries
          title: {en: Open files, zh: 打开的文件}
          gridPos: {x: 0, "y": 24, w: 12, h: 8}
          fieldConfig: {defaults: {unit: none, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}} {{groupname}}', expr: 'sum by (instance, groupname) (namedprocess_namegroup_open_filedesc{project=~"$project",instance=~"$instance"})'}

checks:
  ProcessGone: {text: {en: A process is not running, zh: 有进程没有在运行}, part: groupname}
  ProcessFilesHigh: {text: {en: "More than {} of file descriptors used", zh: "文件描述符使用率超过 {}"}, unit: ratio, part: groupname}

first_steps:
  ProcessGone:
    text:
      en: "Read its last lines in the journal before you start it again."
      zh: "重新启动前，先查看它在系统日志中的最后几行。"
    command: "sudo journalctl -n 30 --no-pager _COMM=${groupname}"
  ProcessFilesHigh:
    text:
      en: "See which kind of descriptor it keeps opening, before you raise its limit."
      zh: "提高上限之前，先查看它在不断打开哪类文件描述符。"
    command: "sudo lsof -nP -c ${groupname} | tail -n 30"

tests:
  - name: nothing fires where all is well
    interval: 1m
    input_series:
      - {series: 'namedprocess_namegroup_num_procs{instance="web-1",groupname="nginx"}', values: "4x60"}
      - {series: 'namedprocess_namegroup_worst_fd_ratio{instance="web-1",groupname="nginx"}', values: "0.1x60"}
      # Somebody took its name out of the form. The machine has run for longer than a day.
      - {series: 'namedprocess_namegroup_num_procs{instance="web-1",exporter="p",groupname="java"}', values: "1x20 _x40"}
      - {series: 'up{job="process_exporter",instance="web-1",exporter="p"}', values: "1x60"}
      - {series: 'node_boot_time_seconds{instance="web-1"}', values: "-90000x60"}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 50m, exp_samples: []}
  - name: each rule fires
    interval: 1m
    input_series:
      - {series: 'namedprocess_namegroup_num_procs{instance="web-1",groupname="nginx"}', values: "4x20 0x40"}
      - {series: 'namedprocess_namegroup_worst_fd_ratio{instance="web-2",groupname="nginx"}', values: "0.9x60"}
      - {series: 'namedprocess_namegroup_num_procs{instance="web-3",exporter="p",groupname="java"}', values: "1x10 _x50"}
      - {series: 'up{job="process_exporter",instance="web-3",exporter="p"}', values: "1x10 0x5 1x45"}
      - {series: 'node_boot_time_seconds{instance="web-3"}', values: "-90000x10 _x5 900x45"}
    alert_rule_test:
      - eval_time: 30m
        alertname: ProcessGone
        exp_alerts:
          - exp_labels: {severity: critical, instance: web-1, groupname: nginx}
            exp_annotations: {summary: "nginx is not running on web-1"}
          - exp_labels: {severity: critical, instance: web-3, exporter: p, groupname: java}
            exp_annotations: {summary: "java is not running on web-3"}
      - eval_time: 30m
        alertname: ProcessFilesHigh
        exp_alerts:
          - exp_labels: {severity: warning, instance: web-2, groupname: nginx}
            exp_annotations: {summary: "nginx on web-2 uses 90% of its file descriptors"}

manual:
  en: |
    # Programs

    ```
    watchkeep monitor process --host web-1,web-2 --set names=nginx,java
    ```

    The names are those that `ps -e` shows; they have at most 15 characters. `ProcessGone` fires for programs
    that have ended, and for those that did not come back when the machine was started again. One that has
    never run raises no alert. The monitor is down while one of the programs has no process.

    For services of systemd, [systemd](systemd.md) knows more: whether they failed, and how often they started
    again.

    How many files a program has open is known on hosts with Linux 6.2 or newer (`uname -r`). On older ones
    only root may see it, so `ProcessFilesHigh` never fires there.
  zh: |
    # 进程

    ```
    watchkeep monitor process --host web-1,web-2 --set names=nginx,java
    ```

    进程名以 `ps -e` 显示的为准，最多 15 个字符。进程退出，或主机重启后进程没有恢复运行时，`ProcessGone` 会告警。从未运行过的进程无法识别。只要有一个程序没有进程在运行，该监控对象的状态就是 `down`。

    由 systemd 管理的服务请使用 [systemd](systemd.md) 监控包，它还能反映服务是否失败以及重启次数。

    主机的内核为 Linux 6.2 或更高版本（`uname -r`）时才能采集打开的文件数：更早的内核只允许 root 查看，此时 `ProcessFilesHigh` 不会告警。
