# Metrics: the node's own, from the jobs' reports.
name: job
title: {en: Scheduled jobs, zh: 定时任务}
monitor: {type: job, up: watchkeep_job_up, alert: JobLate}
about:
  en: Whether a backup or another job has run on time, and whether it succeeded.
  zh: 备份等任务是否按时运行，以及是否成功。

fields:
  - name: schedule
    title: {en: Schedule, zh: 运行计划}
    help: {en: "A period such as 1d, or a cron line such as 30 2 * * *", zh: "周期，例如 1d；或 cron 表达式，例如 30 2 * * *"}
    default: 1d
  - name: zone
    title: {en: Time zone of the cron line, zh: cron 表达式的时区}
    help: {en: "Such as Europe/Berlin. Default: UTC.", zh: "例如 Asia/Shanghai。留空为 UTC。"}
    example: Europe/Berlin
    optional: true
  - name: grace
    title: {en: Grace time, zh: 宽限时间}
    help: {en: Longer than the job takes., zh: 应长于任务的运行时间。}
    default: 1h
  - name: project
    type: project
    title: {en: Project, zh: 项目}
  - name: host
    title: {en: Machine that runs it, zh: 运行它的主机}
    help: {en: "Its name, such as db-1. Its maintenance then covers the job.", zh: "主机名称，例如 db-1。该主机的维护也会覆盖此任务。"}
    example: db-1
    optional: true

own:
  - kind: job
    name: "${name}"
    spec: {project: "${project}", host: "${host}", schedule: "${schedule}", zone: "${zone}", grace: "${grace}"}

shared:
  - kind: rule-group
    name: job
    spec:
      title: {en: Scheduled jobs, zh: 定时任务}
      # The last value holds while the node restarts; `up` ends with the job.
      rules:
        - alert: JobLate
          expr: last_over_time(watchkeep_job_late[1d]) == 1 and up{job="watchkeep:jobs"}
          labels: {severity: critical}
          annotations:
            summary: {en: "Job {{ $labels.instance }} has not reported in time", zh: "任务 {{ $labels.instance }} 没有按时报告"}
        - alert: JobFailed
          expr: last_over_time(watchkeep_job_exit_code[1d]) > 0 and up{job="watchkeep:jobs"}
          labels: {severity: critical}
          annotations:
            summary:
              en: "Job {{ $labels.instance }} failed with exit code {{ $value }}"
              zh: "任务 {{ $labels.instance }} 运行失败，退出码为 {{ $value }}"
  - kind: dashboard
    name: job
    spec:
      title: {en: Scheduled jobs, zh: 定时任务}
      description: {en: State and duration of all jobs that report., zh: 所有上报任务的状态和耗时。}
      schemaVersion: 39
      refresh: 1m
      time: {from: now-7d, to: now}
      panels:
        - id: 1
          type: stat
          title: {en: Jobs, zh: 任务数}
          gridPos: {x: 0, "y": 0, w: 12, h: 4}
          options: {reduceOptions: {calcs: [lastNotNull]}, graphMode: none}
          targets: [{refId: A, instant: true, expr: count(watchkeep_job_late)}]
        - id: 2
          type: stat
          title: {en: Late or failed, zh: 超时或失败}
          gridPos: {x: 12, "y": 0, w: 12, h: 4}
          fieldConfig:
            defaults:
              color: {mode: thresholds}
              thresholds: {mode: absolute, steps: [{color: green, value: null}, {color: red, value: 1}]}
            overrides: []
          options: {reduceOptions: {calcs: [lastNotNull]}, graphMode: none}
          targets: [{refId: A, instant: true, expr: count(watchkeep_job_up == 0) or vector(0)}]
        - id: 3
          type: timeseries
          title: {en: Time since the last success, zh: 距上次成功的时间}
          gridPos: {x: 0, "y": 4, w: 12, h: 8}
          fieldConfig: {defaults: {unit: s, min: 0}, overrides: []}
          targets: [{refId: A, legendFormat: '{{instance}}', expr: time() - watchkeep_job_last_success_timestamp_seconds}]
        - id: 4
          type: timeseries
          title: {en: Duration, zh: 耗时}
          gridPos: {x: 12, "y": 4, w: 12, h: 8}
          fieldConfig: {defaults: {unit: s, min: 0}, overrides: []}
          targets: [{refId: A, legendFormat: '{{instance}}', expr: watchkeep_job_duration_seconds}]

checks:
  JobLate: {text: {en: Run is overdue, zh: 任务超时未报告}}
  JobFailed: {text: {en: Last run failed, zh: 上次运行失败}}

first_steps:
  JobLate:
    text:
      en: "See whether it is still running, or was never started: look at its scheduler and its machine."
      zh: "确认它是仍在运行还是根本没有启动：检查它的调度器和所在主机。"
  JobFailed:
    text:
      en: "Read the output of its last run on the job's page, and run it again once the cause is fixed."
      zh: "在任务页面查看最近一次运行的输出，排除原因后重新运行。"

tests:
  - name: alerts outlast a restart of the node, and end with their job
    interval: 1m
    input_series:
      - {series: 'up{job="watchkeep:jobs",instance="backup"}', values: "1x9 0x20 stale"}
      - {series: 'watchkeep_job_late{job="watchkeep:jobs",instance="backup"}', values: "1x9 stale"}
      - {series: 'watchkeep_job_exit_code{job="watchkeep:jobs",instance="backup"}', values: "3x9 stale"}
      - {series: 'up{job="watchkeep:jobs",instance="well"}', values: "1x40"}
      - {series: 'watchkeep_job_late{job="watchkeep:jobs",instance="well"}', values: "1x5 0x35"}
      - {series: 'watchkeep_job_exit_code{job="watchkeep:jobs",instance="well"}', values: "1x5 0x35"}
    alert_rule_test:
      - eval_time: 25m
        alertname: JobLate
        exp_alerts:
          - exp_labels: {severity: critical, job: "watchkeep:jobs", instance: backup}
            exp_annotations: {summary: Job backup has not reported in time}
      - eval_time: 25m
        alertname: JobFailed
        exp_alerts:
          - exp_labels: {severity: critical, job: "watchkeep:jobs", instance: backup}
            exp_annotations: {summary: Job backup failed with exit code 3}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 35m, exp_samples: []}

manual:
  en: |
    # Scheduled jobs

    A job calls its secret address when it has run. You are notified if it fails, or if no report comes in time, also if
    none ever came.

    ```
    watchkeep monitor job --name backup --project shop --set "schedule=30 2 * * *" --set zone=Europe/Berlin
    watchkeep job backup
    ```

    With `--host db1`, that host's maintenances cover the job, and retiring the host offers to remove it.

    The job's page has a `curl` command that includes the cluster's CA, so it outlasts renewals of certificates. Copy it
    again if you change to a certificate of your own. It calls one node, unless `public_url` is a virtual address or a proxy.

    `watchkeep job` shows the address, as does the job's page. Put it into a file that only the job can read, one line
    for each node that it may call. `watchkeep run` then reports the start, the exit code and the last 10,000 bytes of
    output, which everybody in the project can read. The command runs even if no node responds; its end is
    then retried for 40 seconds.

    ```
    watchkeep run --address-file /etc/backup.address --ca ca.pem -- /usr/local/bin/backup
    ```

    On a node, or with `--server` and a developer's token, the name is enough:

    ```
    watchkeep run --job backup -- /usr/local/bin/backup
    ```

    Scripts for Healthchecks only need the new address. They use `GET`, `HEAD` or `POST`:

    | path | reports |
    | --- | --- |
    | the address | success |
    | `/start` | a start; the end must follow within the grace time |
    | `/fail`, `/1` to `/255` | a failure |
    | `/log` | a note |

    Addresses by name (`/KEY/SLUG`) are not supported. A node takes 120 reports a minute from one job.

    Runs that may overlap need an id, the same in the start and the end: `?rid=UUID`, or up to 64 letters, digits and
    hyphens. `watchkeep run` sends one. A run that hangs then makes the job late, even if others succeed meanwhile. That
    lasts until it ends, another run ends after its deadline, or an end without an id is reported.

    A failure counts even if a success follows at once. The job stays down for two scrape intervals, one evaluation
    interval and the longer of the settings `group_wait` and `group_interval`: 105 seconds by default.

    If the cluster is down or has no quorum while a report is expected, the deadline is extended by that time. The job is
    *Unknown* until it reports, and late if it has not by then.

    | if it does not work | what to do |
    | --- | --- |
    | it is late although it ran | the grace time must be longer than the job takes, and the time zone that of its machine. With a cron line, a report may be at most 30 seconds early |
    | the certificate is not trusted | give it the [cluster's authority](cluster.md#certificates) |
    | 404 | a job gets a new address when it moves to another project |
    | the address has become known | raise `generation` in the job |
  zh: |
    # 定时任务

    任务运行后调用它的保密地址。如果任务失败，或者报告没有按时到达（包括从未报告过），你会收到通知。

    ```
    watchkeep monitor job --name backup --project shop --set "schedule=30 2 * * *" --set zone=Europe/Berlin
    watchkeep job backup
    ```

    加上 `--host db1` 后，该主机的维护会覆盖此任务，下线主机时也可以一并移除它。

    任务的页面提供一条包含集群 CA 的 `curl` 命令，证书续期后仍然有效。改用自己的证书后请重新复制。除非 `public_url` 是虚拟地址或代理，它只调用一个节点。

    `watchkeep job` 和任务的页面都会显示这个地址。请把它写入只有该任务能读取的文件，每个可调用的节点一行。之后 `watchkeep run` 会报告开始时间、退出码和最后 10,000 字节的输出，项目中的所有人都能看到这些输出。即使没有节点响应，命令也会照常运行；结束报告会重试 40 秒。

    ```
    watchkeep run --address-file /etc/backup.address --ca ca.pem -- /usr/local/bin/backup
    ```

    在节点上，或者使用 `--server` 和开发者令牌时，只需给出名称：

    ```
    watchkeep run --job backup -- /usr/local/bin/backup
    ```

    为 Healthchecks 编写的脚本只需换成新地址。可以使用 `GET`、`HEAD` 或 `POST`：

    | 路径 | 报告的内容 |
    | --- | --- |
    | 地址本身 | 成功 |
    | `/start` | 开始；必须在宽限时间内报告结束 |
    | `/fail`、`/1` 至 `/255` | 失败 |
    | `/log` | 一条备注 |

    不支持按名称的地址（`/KEY/SLUG`）。每个节点每分钟最多接受同一任务的 120 次报告。

    可能重叠的运行需要一个 ID，开始和结束时使用同一个：`?rid=UUID`，或最多 64 个字母、数字和连字符。`watchkeep run` 会自动发送。这样，即使其他运行成功，挂起的运行也会使任务超时，直到它结束、另一次运行在它的期限之后结束，或收到不带 ID 的结束报告。

    即使随后立即成功，每次失败也都会计入。任务会保持故障状态两个采集间隔、一个评估间隔再加上设置项 `group_wait` 与 `group_interval` 中较长的一个，默认共 105 秒。

    如果集群在等待报告期间停机或失去法定人数，期限会按这段时间顺延。任务在再次报告之前显示为*未知*，到期仍未报告则为超时。

    | 遇到的问题 | 处理方法 |
    | --- | --- |
    | 任务已运行却显示超时 | 宽限时间必须长于任务的运行时间，时区必须与运行任务的机器一致。使用 cron 表达式时，报告最多可提前 30 秒 |
    | 证书不受信任 | 为它提供[集群的证书颁发机构](cluster.md#证书) |
    | 返回 404 | 任务移到其他项目后会得到新地址 |
    | 地址已泄露 | 增大任务的 `generation` |
