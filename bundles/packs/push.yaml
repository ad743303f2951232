# Metrics: the node's own, about what each sender pushes.
name: push
title: {en: Pushed metrics, zh: 推送的指标}
monitor: {type: application, up: watchkeep_sender_up, alert: SenderSilent}
about:
  en: Metrics that a script, another Prometheus or a Kubernetes cluster sends, and an alert when they stop.
  zh: 接收脚本、其他 Prometheus 或 Kubernetes 集群发送的指标，并在停止发送时告警。

fields:
  - name: project
    type: project
    title: {en: Project, zh: 项目}
  - name: schedule
    title: {en: Sends at least every, zh: 最长发送间隔}
    help: {en: "A period such as 1m, or a cron line in UTC such as 30 2 * * *", zh: "周期，例如 1m；或 UTC 时区的 cron 表达式，例如 30 2 * * *"}
    default: 1m
  - name: grace
    title: {en: Grace time, zh: 宽限时间}
    default: 4m
  - name: alert_targets
    type: flag
    title: {en: Alert when one of its targets is down, zh: 它的采集目标不可用时告警}
    help: {en: For a Prometheus or a Kubernetes cluster. The project's recipients are notified., zh: 适用于 Prometheus 或 Kubernetes 集群，通知该项目的接收人。}
    optional: true
  - name: expiry
    title: {en: Pushgateway groups expire after, zh: Pushgateway 分组的过期时间}
    default: 2d
    advanced: true

own:
  # One for each sender: a shared rule would have to join series of different targets, which shards cannot.
  - kind: rule-group
    name: "${name}-targets"
    when: alert_targets
    spec:
      project: "${project}"
      rules:
        - alert: SenderTargetDown
          expr: up{project="${project}",sender="${name}",job!="watchkeep:senders"} == 0
          for: 5m
          labels: {severity: critical}
          annotations:
            summary:
              en: "{{ $labels.sender }} cannot scrape {{ $labels.job }} on {{ $labels.instance }}"
              zh: "{{ $labels.sender }} 无法采集 {{ $labels.instance }} 上的 {{ $labels.job }}"
  - kind: job
    name: "${name}"
    spec: {project: "${project}", schedule: "${schedule}", grace: "${grace}", push: {expiry: "${expiry}"}}

shared:
  - kind: rule-group
    name: push
    spec:
      title: {en: Pushed metrics, zh: 推送的指标}
      # The last value holds while the node restarts; `up` ends with the sender.
      rules:
        - alert: SenderSilent
          expr: last_over_time(watchkeep_sender_up[1d]) == 0 and up{job="watchkeep:senders"}
          labels: {severity: critical}
          annotations:
            summary: {en: "{{ $labels.instance }} has not sent its metrics in time", zh: "{{ $labels.instance }} 没有按时发送指标"}
        - alert: SenderRefused
          expr: last_over_time(watchkeep_sender_refused[1d]) == 1 and up{job="watchkeep:senders"}
          labels: {severity: warning}
          annotations:
            summary:
              en: "Metrics from {{ $labels.instance }} were refused"
              zh: "{{ $labels.instance }} 发送的指标被拒绝"
        - alert: SenderNearLimit
          expr: 100 * watchkeep_sender_series / watchkeep_sender_max_series > 90
          for: 5m
          labels: {severity: warning}
          annotations:
            summary:
              en: '{{ $labels.instance }} uses {{ $value | printf "%.0f" }}% of its series limit'
              zh: '{{ $labels.instance }} 已使用序列数上限的 {{ $value | printf "%.0f" }}%'
  - kind: dashboard
    name: push
    spec:
      title: {en: Pushed metrics, zh: 推送的指标}
      description: {en: How much each sender pushes., zh: 每个发送方推送的数据量。}
      schemaVersion: 39
      refresh: 1m
      time: {from: now-24h, to: now}
      panels:
        - id: 1
          type: timeseries
          title: {en: Series, zh: 序列数}
          gridPos: {x: 0, "y": 0, w: 12, h: 8}
          fieldConfig: {defaults: {unit: short, min: 0}, overrides: []}
          targets: [{refId: A, legendFormat: '{{instance}}', expr: watchkeep_sender_series}]
        - id: 2
          type: timeseries
          title: {en: Time since the last push, zh: 距上次推送的时间}
          gridPos: {x: 12, "y": 0, w: 12, h: 8}
          fieldConfig: {defaults: {unit: s, min: 0}, overrides: []}
          targets: [{refId: A, legendFormat: '{{instance}}', expr: time() - watchkeep_sender_last_push_timestamp_seconds}]
        - id: 3
          type: timeseries
          title: {en: Share of the series limit, zh: 序列数上限的使用率}
          gridPos: {x: 0, "y": 8, w: 12, h: 8}
          fieldConfig: {defaults: {unit: percentunit, min: 0}, overrides: []}
          targets: [{refId: A, legendFormat: '{{instance}}', expr: watchkeep_sender_series / watchkeep_sender_max_series}]
        - id: 4
          type: timeseries
          title: {en: Refusals within five minutes, zh: 五分钟内是否有数据被拒绝}
          gridPos: {x: 12, "y": 8, w: 12, h: 8}
          fieldConfig: {defaults: {min: 0, max: 1, decimals: 0}, overrides: []}
          targets: [{refId: A, legendFormat: '{{instance}}', expr: watchkeep_sender_refused}]

checks:
  SenderSilent: {text: {en: Push is overdue, zh: 没有按时推送}}
  SenderTargetDown: {text: {en: One of its targets is down, zh: 它的某个采集目标不可用}}
  SenderRefused: {text: {en: A push was refused, zh: 有推送被拒绝}}
  SenderNearLimit: {text: {en: "More than {} of the series limit used", zh: "序列数超过上限的 {}"}, unit: percent}

first_steps:
  SenderTargetDown:
    text:
      en: "On the sender's machine, check that this target runs and can be reached."
      zh: "在发送方所在的机器上，确认该目标正在运行且可以访问。"
    command: "curl -sS -m 10 -o /dev/null -w '%{http_code} in %{time_total} s\\n' ${address}"
  SenderSilent:
    text:
      en: "Check that the sender runs, and read its log for errors of the connection or the token."
      zh: "确认发送方正在运行，并在其日志中查找连接或令牌错误。"
  SenderRefused:
    text:
      en: "Read the reason on the sender's page. It is usually a limit, or a wrong clock."
      zh: "在发送方页面查看原因，通常是超出限额或时钟不准。"
  SenderNearLimit:
    text:
      en: "Look for a label with ever new values, such as an id, before you raise the limit."
      zh: "提高限额之前，先检查是否有取值不断变化的标签，例如 ID。"

tests:
  - name: each fault alerts, and the first two outlast a restart of the node
    interval: 1m
    input_series:
      - {series: 'up{job="watchkeep:senders",instance="k8s"}', values: "1x9 0x20"}
      - {series: 'watchkeep_sender_up{job="watchkeep:senders",instance="k8s"}', values: "0x9 stale"}
      - {series: 'watchkeep_sender_refused{job="watchkeep:senders",instance="k8s"}', values: "1x9 stale"}
      - {series: 'up{job="watchkeep:senders",instance="full"}', values: "1x30"}
      - {series: 'watchkeep_sender_up{job="watchkeep:senders",instance="full"}', values: "0x5 1x25"}
      - {series: 'watchkeep_sender_series{job="watchkeep:senders",instance="full"}', values: "95x30"}
      - {series: 'watchkeep_sender_max_series{job="watchkeep:senders",instance="full"}', values: "100x30"}
    alert_rule_test:
      - eval_time: 25m
        alertname: SenderSilent
        exp_alerts:
          - exp_labels: {severity: critical, job: "watchkeep:senders", instance: k8s}
            exp_annotations: {summary: k8s has not sent its metrics in time}
      - eval_time: 25m
        alertname: SenderRefused
        exp_alerts:
          - exp_labels: {severity: warning, job: "watchkeep:senders", instance: k8s}
            exp_annotations: {summary: Metrics from k8s were refused}
      - eval_time: 25m
        alertname: SenderNearLimit
        exp_alerts:
          - exp_labels: {severity: warning, job: "watchkeep:senders", instance: full}
            exp_annotations: {summary: "full uses 95% of its series limit"}
  - name: a target alerts only behind the sender that has the rule
    interval: 1m
    input_series:
      - {series: 'up{project="example",sender="push",job="pods",instance="cart"}', values: "0x10"}
      - {series: 'up{project="example",sender="push",job="pods",instance="starting"}', values: "1x6 0x3"}
      - {series: 'up{project="example",sender="other",job="pods",instance="till"}', values: "0x10"}
    alert_rule_test:
      - eval_time: 10m
        alertname: SenderTargetDown
        exp_alerts:
          - exp_labels: {severity: critical, project: example, sender: push, job: pods, instance: cart}
            exp_annotations: {summary: push cannot scrape pods on cart}

manual:
  en: |
    # Pushed metrics

    For what cannot be scraped: a script that ends, or a Kubernetes cluster. Each *sender* has a token, which can only
    write to its project. You are notified if it stops sending, or if something is refused.

    ```
    watchkeep monitor push --name k8s --project shop
    watchkeep job k8s
    ```

    The second line shows the addresses and the token, as does the sender's page. Every node takes them. Send the token as
    a bearer token, or as the password of any user. Adding the first sender, or removing the last, restarts each Prometheus.

    Every series gets the label `sender` and the project's dimensions. Such a label with another value is renamed, as to
    `exported_project`. Names that begin with `ALERTS`, `watchkeep_` or `region:` and the job `watchkeep` are refused.

    ## From scripts

    Clients of Pushgateway take `https://NODE:8420/push` as their address. `PUT` replaces a group, `POST` its metrics of the
    same names, and `DELETE` removes it. Unlike there, a group ends two days after its last push (`push.expiry`).

    ```
    echo "backup_bytes 4.2e9" | curl -fsS --cacert ca.pem -H @token.header --data-binary @- https://mon1:8420/push/metrics/job/backup
    ```

    The file `token.header` holds the line `Authorization: Bearer TOKEN`, and `ca.pem` is `/var/lib/watchkeep/components/tls/ca.pem`
    of a node. A sender is expected every minute, and alerts four minutes later: add a daily script with `--set schedule=1d
    --set grace=1h`.

    ## From Prometheus and Kubernetes

    ```text
    remote_write:
      - url: https://mon1:8420/push/write
        authorization: {credentials_file: /etc/watchkeep/token}
        tls_config: {ca_file: /etc/watchkeep/ca.pem}
        write_relabel_configs: [{source_labels: [__name__], regex: "ALERTS.*", action: drop}]
    ```

    In Kubernetes, run a Prometheus in the cluster, best in agent mode, and let it send like this. With the Prometheus
    Operator, put the token and the authority into a secret `watchkeep`, and this into the `Prometheus` or `PrometheusAgent`:

    ```text
    remoteWrite:
      - url: https://mon1:8420/push/write
        authorization: {credentials: {name: watchkeep, key: token}}
        tlsConfig: {ca: {secret: {name: watchkeep, key: ca.pem}}}
        writeRelabelConfigs: [{sourceLabels: [__name__], regex: "ALERTS.*", action: drop}]
    ```

    A target that is down there alerts only if you choose *Alert when one of its targets is down* (`--set alert_targets=true`).
    `SenderTargetDown` then notifies the project's recipients after five minutes. The sender itself stays up.

    Samples go to both replicas of the first shard. A replica that is away gets up to 30 minutes or 64 MiB of them later,
    unless the node that took them restarts. Use the cluster's virtual address, if it has one.

    Give vmagent `-remoteWrite.queues=1`, or it sends a backlog out of order. Give Telegraf's `outputs.http`
    `non_retryable_statuscodes = [400, 413]`, or it repeats a refused request and sends nothing new. Both settings come
    from reading those programs' source code, and are untested.

    ## Limits

    | what | limit |
    | --- | --- |
    | series of a sender | 100,000 that were written through one node in 20 minutes; `push.max_series` allows a million. Above the limit, only new series are refused |
    | one remote write | version 1.0, 100,000 series, 16 MiB. Samples must be in order: one that is not costs its whole request. Those older than 55 minutes are refused alone. No native histograms; exemplars and metadata are dropped |
    | groups | 250 KiB each, 2 MiB together, 600 pushes a minute; no timestamps. They need a quorum |

    A sender's state, maintenance and pause cover the alerts about itself. For its targets and your own rules, silence
    `sender="NAME"`. Those alerts end five to ten minutes after a pause or removal stops their series, as `paused` or `gone`.
    A pause does not stop remote write.

    If the token has become known, raise `generation` in the job.

    Tested with Prometheus in agent mode and Python's `prometheus_client`. Tried once with a real Kubernetes API server,
    without kubelets; the Prometheus Operator is untested.
  zh: |
    # 推送的指标

    用于无法采集的对象：运行完就退出的脚本，或者 Kubernetes 集群。每个*发送方*有一个令牌，只能写入它所属的项目。它停止发送或有数据被拒绝时，你会收到通知。

    ```
    watchkeep monitor push --name k8s --project shop
    watchkeep job k8s
    ```

    第二行命令和发送方的页面都会显示地址和令牌，每个节点都可以接收。令牌可以作为 Bearer 令牌发送，也可以作为任意用户名的密码。添加第一个或移除最后一个发送方后，每个 Prometheus 会重启一次。

    每条序列都会加上 `sender` 标签和项目的维度。取值不同的同名标签会被改名，例如改为 `exported_project`。以 `ALERTS`、`watchkeep_` 或 `region:` 开头的指标，以及 `job` 为 `watchkeep` 的指标会被拒绝。

    ## 从脚本推送

    Pushgateway 的客户端使用地址 `https://NODE:8420/push`。`PUT` 替换整个分组，`POST` 替换其中的同名指标，`DELETE` 删除分组。与 Pushgateway 不同，分组在最后一次推送两天后过期（`push.expiry`）。

    ```
    echo "backup_bytes 4.2e9" | curl -fsS --cacert ca.pem -H @token.header --data-binary @- https://mon1:8420/push/metrics/job/backup
    ```

    文件 `token.header` 的内容是一行 `Authorization: Bearer TOKEN`，`ca.pem` 是任一节点上的 `/var/lib/watchkeep/components/tls/ca.pem`。发送方默认应每分钟发送一次，再过四分钟即告警：每天运行的脚本请用 `--set schedule=1d --set grace=1h` 添加。

    ## 从 Prometheus 和 Kubernetes 推送

    ```text
    remote_write:
      - url: https://mon1:8420/push/write
        authorization: {credentials_file: /etc/watchkeep/token}
        tls_config: {ca_file: /etc/watchkeep/ca.pem}
        write_relabel_configs: [{source_labels: [__name__], regex: "ALERTS.*", action: drop}]
    ```

    对于 Kubernetes，请在集群中运行一个 Prometheus（最好使用 agent 模式），并按上面的方式发送。使用 Prometheus Operator 时，把令牌和证书颁发机构放入名为 `watchkeep` 的 Secret，并在 `Prometheus` 或 `PrometheusAgent` 中加入：

    ```text
    remoteWrite:
      - url: https://mon1:8420/push/write
        authorization: {credentials: {name: watchkeep, key: token}}
        tlsConfig: {ca: {secret: {name: watchkeep, key: ca.pem}}}
        writeRelabelConfigs: [{sourceLabels: [__name__], regex: "ALERTS.*", action: drop}]
    ```

    只有选中*它的采集目标不可用时告警*（`--set alert_targets=true`），那里的目标不可用时才会告警：`SenderTargetDown` 在五分钟后通知项目的接收人，发送方本身仍显示为正常。

    样本会写入第一个分片的两个副本。暂时离线的副本之后会补上最多 30 分钟或 64 MiB 的数据，除非接收这些数据的节点重启。如果集群有虚拟地址，请使用它。

    vmagent 需要 `-remoteWrite.queues=1`，否则会乱序发送积压的数据。Telegraf 的 `outputs.http` 需要 `non_retryable_statuscodes = [400, 413]`，否则它会反复重发被拒绝的请求，不再发送新数据。这两点来自它们的源码，未经测试。

    ## 限制

    | 对象 | 限制 |
    | --- | --- |
    | 一个发送方的序列数 | 20 分钟内经同一节点写入 100,000 条；`push.max_series` 最多可设为一百万。已有的序列不受影响 |
    | 一次 remote write | 1.0 版，100,000 条序列，16 MiB。样本必须按时间顺序，否则整个请求都会丢失。早于 55 分钟的样本会被单独拒绝。不支持原生直方图；exemplar 和元数据会被丢弃 |
    | 分组 | 每个 250 KiB，合计 2 MiB，每分钟 600 次推送；不能带时间戳。需要法定人数 |

    发送方的状态、维护和暂停只涵盖它自身的告警。对于它的目标和你自己的规则产生的告警，请静默 `sender="NAME"`。序列因暂停或移除而停止五到十分钟后，这些告警以 `paused` 或 `gone` 结束。暂停不会停止 remote write。如果令牌已泄露，请增大任务的 `generation`。

    已用 agent 模式的 Prometheus 和 Python 的 `prometheus_client` 测试。用真实的 Kubernetes API 服务器（没有 kubelet）试过一次；Prometheus Operator 未经测试。
