# Metrics: the agent's own.
name: check
title: {en: "Custom checks and logs", zh: 自定义检查和日志}
monitor: {type: service, up: watchkeep_check_up, alert: CheckCritical}
about:
  en: A Nagios plugin, a script or a folder with metrics, or a word in a log.
  zh: Nagios 插件、输出指标的脚本或目录，或日志中的关键字。

fields:
  - name: hosts
    type: hosts
    title: {en: Machines, zh: 主机}
  - name: check
    title: {en: Name of the check, zh: 检查名称}
    help:
      en: "The hosts must have the file /etc/watchkeep/checks/NAME.toml; see What to prepare."
      zh: 主机上必须有文件 /etc/watchkeep/checks/NAME.toml，见“需要准备什么”。
    names_service: true
  - name: project
    type: project
    title: {en: Project, zh: 项目}
    optional: true

own:
  - kind: exporter
    name: "${name}"
    spec: {program: agent_check, hosts: "${hosts}", parameters: {check: "${check}"}, project: "${project}"}

shared:
  - kind: rule-group
    name: check
    spec:
      title: {en: Own checks, zh: 自定义检查}
      rules:
        - alert: CheckCritical
          expr: watchkeep_check_up{job="agent_check"} == 0
          for: 1m
          labels: {severity: critical}
          annotations:
            summary:
              en: "{{ $labels.exporter }} on {{ $labels.instance }}: {{ with printf `watchkeep_check_text{project=%q,instance=%q,exporter=%q}` $labels.project $labels.instance $labels.exporter | query }}{{ . | first | label `text` }}{{ end }}"
              zh: "{{ $labels.instance }} 上的 {{ $labels.exporter }}：{{ with printf `watchkeep_check_text{project=%q,instance=%q,exporter=%q}` $labels.project $labels.instance $labels.exporter | query }}{{ . | first | label `text` }}{{ end }}"
        - alert: CheckWarning
          expr: watchkeep_check_state{job="agent_check"} == 1
          for: 3m
          labels: {severity: warning}
          annotations:
            summary:
              en: "{{ $labels.exporter }} on {{ $labels.instance }}: {{ with printf `watchkeep_check_text{project=%q,instance=%q,exporter=%q}` $labels.project $labels.instance $labels.exporter | query }}{{ . | first | label `text` }}{{ end }}"
              zh: "{{ $labels.instance }} 上的 {{ $labels.exporter }}：{{ with printf `watchkeep_check_text{project=%q,instance=%q,exporter=%q}` $labels.project $labels.instance $labels.exporter | query }}{{ . | first | label `text` }}{{ end }}"
        - alert: CheckUnknown
          expr: watchkeep_check_state{job="agent_check"} == 3
          for: 3m
          labels: {severity: warning}
          annotations:
            summary:
              en: "{{ $labels.exporter }} on {{ $labels.instance }} has no result: {{ with printf `watchkeep_check_text{project=%q,instance=%q,exporter=%q}` $labels.project $labels.instance $labels.exporter | query }}{{ . | first | label `text` }}{{ end }}"
              zh: "{{ $labels.instance }} 上的 {{ $labels.exporter }} 没有结果：{{ with printf `watchkeep_check_text{project=%q,instance=%q,exporter=%q}` $labels.project $labels.instance $labels.exporter | query }}{{ . | first | label `text` }}{{ end }}"
  - kind: dashboard
    name: check
    spec:
      title: {en: Own checks, zh: 自定义检查}
      schemaVersion: 39
      refresh: 1m
      time: {from: now-6h, to: now}
      templating:
        list:
          - {type: query, name: instance, label: {en: Instance, zh: 实例}, query: 'label_values(watchkeep_check_state, instance)',
             refresh: 2, sort: 1, multi: true, includeAll: true, allValue: '.*', current: {text: {en: All, zh: 全部}, value: $__all}}
      panels:
        - id: 1
          type: timeseries
          title: {en: "State: 0 is OK, 2 critical", zh: 状态（0 正常，2 严重）}
          gridPos: {x: 0, "y": 0, w: 12, h: 8}
          fieldConfig: {defaults: {unit: none, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{exporter}} {{instance}}', expr: 'watchkeep_check_state{instance=~"$instance"}'}
        - id: 2
          type: timeseries
          title: {en: Duration, zh: 耗时}
          gridPos: {x: 12, "y": 0, w: 12, h: 8}
          fieldConfig: {defaults: {unit: s, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{exporter}} {{instance}}', expr: 'watchkeep_check_duration_seconds{instance=~"$instance"}'}
        - id: 3
          type: timeseries
          title: {en: Performance data, zh: 插件的数值}
          gridPos: {x: 0, "y": 8, w: 12, h: 8}
          fieldConfig: {defaults: {unit: short, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{exporter}} {{label}}', expr: 'check_value{instance=~"$instance"}'}
        - id: 4
          type: timeseries
          title: {en: Matching log lines, zh: 日志中匹配的行数}
          gridPos: {x: 12, "y": 8, w: 12, h: 8}
          fieldConfig: {defaults: {unit: short, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{exporter}} {{instance}}', expr: 'increase(watchkeep_check_log_matches_total{instance=~"$instance"}[$__rate_interval])'}

checks:
  CheckCritical: {text: {en: Result is critical, zh: 检查结果为严重}}
  CheckWarning: {text: {en: Result is a warning, zh: 检查结果为警告}}
  CheckUnknown: {text: {en: No result, zh: 没有检查结果}}

first_steps:
  CheckCritical:
    text:
      en: "The summary has the check's output. Its file on the host says what it runs or reads."
      zh: "摘要中是该检查的输出。它在主机上的文件写明了运行或读取的内容。"
    command: "sudo cat /etc/watchkeep/checks/${check}.toml"
  CheckWarning:
    text:
      en: "See on the monitor's page whether its values are getting worse."
      zh: "在监控项页面查看它的数值是否在恶化。"
  CheckUnknown:
    text:
      en: "The check itself fails. Make sure that its file or program exists, and that its user may use it."
      zh: "是检查本身出了问题。请确认它的文件或程序存在，且运行用户有权访问。"
    command: "sudo journalctl -u watchkeep-agent -n 30 --no-pager"

tests:
  - name: each state has its alert, with the check's text
    interval: 1m
    input_series:
      - {series: 'watchkeep_check_up{job="agent_check",instance="db-1",exporter="raid"}', values: "0x60"}
      - {series: 'watchkeep_check_text{job="agent_check",instance="db-1",exporter="raid",text="2 disks failed"}', values: "1x60"}
      - {series: 'watchkeep_check_state{job="agent_check",instance="db-1",exporter="disk"}', values: "1x60"}
      - {series: 'watchkeep_check_text{job="agent_check",instance="db-1",exporter="disk",text="15% free"}', values: "1x60"}
      - {series: 'watchkeep_check_state{job="agent_check",instance="db-1",exporter="mail"}', values: "3x60"}
      - {series: 'watchkeep_check_text{job="agent_check",instance="db-1",exporter="mail",text="wrong flag"}', values: "1x60"}
    alert_rule_test:
      - eval_time: 30m
        alertname: CheckCritical
        exp_alerts:
          - exp_labels: {severity: critical, job: agent_check, instance: db-1, exporter: raid}
            exp_annotations: {summary: "raid on db-1: 2 disks failed"}
      - eval_time: 30m
        alertname: CheckWarning
        exp_alerts:
          - exp_labels: {severity: warning, job: agent_check, instance: db-1, exporter: disk}
            exp_annotations: {summary: "disk on db-1: 15% free"}
      - eval_time: 30m
        alertname: CheckUnknown
        exp_alerts:
          - exp_labels: {severity: warning, job: agent_check, instance: db-1, exporter: mail}
            exp_annotations: {summary: "mail on db-1 has no result: wrong flag"}

manual:
  en: |
    # Custom checks and logs

    A check is a file on the host, which root puts there. The cluster only names it, so no account of the portal can run
    anything on your machines. For `/etc/watchkeep/checks/disk.toml`:

    ```toml
    command = ["/usr/lib/nagios/plugins/check_disk", "-w", "20%", "-c", "10%", "-p", "/"]
    ```

    ```
    watchkeep monitor check --host db-1 --set check=disk
    ```

    The file is read again for every run. It, the program and all folders above them must belong to root, and be
    writable by nobody else. A script that is only an argument is not checked: make it the program.

    | the file has | what happens | further settings |
    | --- | --- | --- |
    | `command` | runs a Nagios plugin, without a shell. Its exit code is the state, its first line is in the alert, and its values become `check_value`, `check_value_seconds`, `_bytes`, `_percent` or `_total` | `user` (default: one without privileges), `timeout` (`30s`; then it is critical) |
    | `command`, `format = "prometheus"` | runs a script that prints metrics. An exit code other than 0 is critical | the same |
    | `folder` | reads its `*.prom` files; write each elsewhere and rename it | `max_age`: an older file is critical |
    | `log`, `pattern` | counts new lines that match the regular expression. A match is critical, and the last three are in the alert | `encoding` (`utf-8`, `gbk`, …), `hold` (`5m`: how long it stays critical; more than a minute), `olddir` (as in logrotate; default: `old` and `archive`) |
    | `container_log`, `pattern` | the same for the output of a [container](containers.md), by its name or Compose's `PROJECT-SERVICE`. Unread lines are lost when it is removed | `encoding`, `hold` |

    `interval` is `1m` for commands, and otherwise `15s`. A log's file name may be a pattern, such as `app-*.log`; links
    are not followed. Each line counts once through restarts of the agent and rotations, also with `copytruncate`,
    `dateext`, `extension`, gzip, xz or zstd; other compressors need `delaycompress`. A log that is deleted warns after
    three minutes, and one that has only rotated copies (`nocreate`) after 24 hours.
    Lines from before the check's first run do not count. At most 400 files are read.

    ```toml
    log = "/var/log/app/server.log"
    pattern = "OutOfMemoryError|FATAL"
    ```

    Everybody who sees the monitor sees the check's text. While the state stays the same, the text is updated every ten
    minutes, that of a log every minute. A check may have 5,000 series without timestamps, and print 256 KiB; a folder may
    have 100 files of 1 MiB. Values with units that are not Nagios' are left out. Tested with Debian's monitoring plugins
    and logrotate.

    | if it does not work | what to do |
    | --- | --- |
    | the monitor is *Unknown* | its reason names the file and the cause |
    | the plugin works for root only | set `user` to an account in `/etc/passwd`; it gets that account's primary group. Setuid and `sudo` give no privileges here: `check_icmp` and the like need `user = "root"` |
  zh: |
    # 自定义检查和日志

    一项检查就是主机上由 root 放置的一个文件。集群只引用它的名称，所以门户中的任何账号都无法在你的机器上运行命令。以 `/etc/watchkeep/checks/disk.toml` 为例：

    ```toml
    command = ["/usr/lib/nagios/plugins/check_disk", "-w", "20%", "-c", "10%", "-p", "/"]
    ```

    ```
    watchkeep monitor check --host db-1 --set check=disk
    ```

    每次运行都会重新读取该文件。该文件、要运行的程序以及它们的所有上级目录必须属于 root，且其他人不可写。仅作为参数传入的脚本不会被检查，请直接把它作为程序运行。

    | 文件内容 | 行为 | 其他设置 |
    | --- | --- | --- |
    | `command` | 运行 Nagios 插件，不经过 shell。退出码是状态，第一行输出会出现在告警中，数值成为 `check_value`、`check_value_seconds`、`_bytes`、`_percent` 或 `_total` | `user`（默认是无特权用户）、`timeout`（`30s`，超时为严重） |
    | `command`、`format = "prometheus"` | 运行输出指标的脚本。退出码非 0 为严重 | 同上 |
    | `folder` | 读取其中的 `*.prom` 文件；请先写到别处再重命名 | `max_age`：文件更旧时为严重 |
    | `log`、`pattern` | 统计与正则表达式匹配的新行。匹配即为严重，最近三行会出现在告警中 | `encoding`（`utf-8`、`gbk` 等）、`hold`（`5m`：保持严重状态的时长，须大于一分钟）、`olddir`（同 logrotate，默认为 `old` 和 `archive`） |
    | `container_log`、`pattern` | 同上，读取容器的输出；填写容器名或 Compose 的 `PROJECT-SERVICE`。删除容器时，尚未读取的行会丢失 | `encoding`、`hold` |

    `interval` 对命令默认为 `1m`，其他为 `15s`。日志的文件名可以是通配模式，例如 `app-*.log`；不会跟随链接。代理重启或日志轮转时，每行只计一次，包括 `copytruncate`、`dateext`、`extension`、gzip、xz 和 zstd；其他压缩程序需要 `delaycompress`。日志被删除三分钟后会发出警告；只剩轮转副本（`nocreate`）时，24 小时后警告。检查首次运行之前的行不计入。最多读取 400 个文件。

    ```toml
    log = "/var/log/app/server.log"
    pattern = "OutOfMemoryError|FATAL"
    ```

    能看到该监控项的人都能看到检查的文本。状态不变时，文本每十分钟更新一次，日志的文本每分钟更新一次。每项检查最多 5,000 条不带时间戳的序列，最多输出 256 KiB；一个目录最多 100 个文件，每个 1 MiB。单位不属于 Nagios 规范的数值会被忽略。已用 Debian 的 monitoring-plugins 和 logrotate 测试。

    | 遇到的问题 | 处理方法 |
    | --- | --- |
    | 监控项显示 *未知* | 原因中会给出文件和问题所在 |
    | 插件只有 root 能运行 | 把 `user` 设为 `/etc/passwd` 中的账号；它会使用该账号的主组。setuid 和 `sudo` 在这里不会带来权限：`check_icmp` 之类需要 `user = "root"` |
