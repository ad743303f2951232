# Metrics: elasticsearch_exporter 1.10. Its `elasticsearch_clusterinfo_up` is up to five minutes old.
name: elasticsearch
title: {en: Elasticsearch and OpenSearch, zh: Elasticsearch 和 OpenSearch}
monitor: {type: database, up: elasticsearch_scrape_success, alert: ElasticsearchDown}
about:
  en: Whether nodes respond, cluster health, disk, heap and rejected requests.
  zh: 节点是否可用、集群健康状态、磁盘、堆内存和被拒绝的请求。

fields:
  - name: hosts
    type: hosts
    title: {en: Machines, zh: 主机}
    help: {en: All nodes of the cluster. The exporter is installed there., zh: 集群的所有节点，采集器会安装在这些主机上。}
    or: central
  - {name: central, type: flag, title: {en: On the nodes, zh: 在节点上运行}, optional: true, advanced: true}
  - name: address
    title: {en: Server address, zh: 服务地址}
    help: {en: "As seen from the exporter; https:// for TLS.", zh: "从采集器访问的地址；使用 TLS 时以 https:// 开头。"}
    default: http://127.0.0.1:9200
  - name: user
    title: {en: User name, zh: 账号}
    optional: true
  - name: password
    type: secret
    title: {en: Password, zh: 密码}
    help: {en: Leave empty if the server needs none., zh: 服务没有设置密码时留空。}
    optional: true
    needs: user
  - name: project
    type: project
    title: {en: Project, zh: 项目}
    optional: true
  - name: ca
    type: lines
    title: {en: Private CA certificate, zh: 自有证书颁发机构}
    help: {en: "Its certificate, as PEM text.", zh: "该机构的证书，PEM 格式。"}
    optional: true
    advanced: true
  - name: insecure
    type: flag
    title: {en: Accept any certificate, zh: 接受任何证书}
    optional: true
    advanced: true

finds:
  container: {images: [elasticsearch, opensearch], address: "http://${container}:9200"}
  perhaps: [java]
  port: 9200
  fills: {address: "http://${address}"}
  packages: {Elasticsearch: [elasticsearch], OpenSearch: [opensearch]}

own:
  - kind: secret
    name: "${name}"
    when: password
    spec:
      title: {en: "Password for ${name}", zh: "${name} 的密码"}
      project: "${project}"
    value: "${password}"
  - kind: secret
    name: "${name}-ca"
    when: ca
    spec: {project: "${project}"}
    value: "${ca}"
  - kind: exporter
    name: "${name}"
    spec:
      program: elasticsearch_exporter
      hosts: "${hosts}"
      central: "${central}"
      parameters: {es.uri: "${address}", es.ssl-skip-verify: "${insecure}"}
      environment: {ES_USERNAME: "${user}"}
      secrets:
        - {when: password, secret: "${name}", variable: ES_PASSWORD}
        - {when: ca, secret: "${name}-ca", parameter: es.ca}
      project: "${project}"

shared:
  - kind: rule-group
    name: elasticsearch
    spec:
      title: {en: Elasticsearch and OpenSearch, zh: Elasticsearch 和 OpenSearch}
      rules:
        - alert: ElasticsearchDown
          # When a scrape times out, the series has no collector. It is still the same alert.
          # With the usual series as its default, its end is a recovery.
          expr: >-
            label_replace(elasticsearch_scrape_success{collector=""} or elasticsearch_scrape_success{collector="cluster-info"},
            "collector", "cluster-info", "", "") == 0
          for: 2m
          labels: {severity: critical}
          annotations:
            summary: {en: "The search node on {{ $labels.instance }} is down", zh: "{{ $labels.instance }} 上的搜索节点无法连接"}
        - alert: ElasticsearchNoCluster
          # Without an elected master, a node responds, but not with the cluster's health.
          # The quotient is NaN while the server is down, which is no recovery.
          expr: >-
            (elasticsearch_scrape_success{collector="cluster-info"} / elasticsearch_scrape_success{collector="cluster-info"}
            unless on (project, instance, exporter) elasticsearch_cluster_health_status) == 1
          for: 5m
          labels: {severity: critical}
          annotations:
            summary:
              en: "{{ $labels.instance }} reports no cluster health: it has no master, or the account may not read it"
              zh: "{{ $labels.instance }} 没有返回集群健康状态：没有主节点，或账号无权读取"
        - alert: ElasticsearchRed
          expr: elasticsearch_cluster_health_status{color="red"} == 1
          for: 2m
          labels: {severity: critical}
          annotations:
            summary:
              en: "The cluster of {{ $labels.instance }} is red: some data is unavailable"
              zh: "{{ $labels.instance }} 所在的集群为红色：部分数据不可用"
        - alert: ElasticsearchYellow
          expr: elasticsearch_cluster_health_status{color="yellow"} == 1
          for: 30m
          labels: {severity: warning}
          annotations:
            summary:
              en: "The cluster of {{ $labels.instance }} is yellow: replicas are missing"
              zh: "{{ $labels.instance }} 所在的集群为黄色：缺少副本"
        - alert: ElasticsearchDiskFull
          # The server's default low watermark.
          expr: 1 - elasticsearch_filesystem_data_available_bytes / elasticsearch_filesystem_data_size_bytes > 0.85
          for: 5m
          labels: {severity: warning}
          annotations:
            summary:
              en: "The data disk of {{ $labels.instance }} is {{ $value | humanizePercentage }} full; indices become read-only at 95%"
              zh: "{{ $labels.instance }} 的数据盘已使用 {{ $value | humanizePercentage }}，达到 95% 时索引将变为只读"
        - alert: ElasticsearchRejectsRequests
          expr: increase(elasticsearch_thread_pool_rejected_count{type=~"write|search|get"}[10m]) > 0
          labels: {severity: warning}
          annotations:
            summary:
              en: "{{ $labels.instance }} rejects requests: its {{ $labels.type }} queue is full"
              zh: "{{ $labels.instance }} 正在拒绝请求：{{ $labels.type }} 队列已满"
        - alert: ElasticsearchMemoryShort
          expr: increase(elasticsearch_breakers_tripped[10m]) > 0
          labels: {severity: warning}
          annotations:
            summary:
              en: "{{ $labels.instance }} rejects requests for lack of heap (circuit breaker {{ $labels.breaker }})"
              zh: "{{ $labels.instance }} 因堆内存不足而拒绝请求（熔断器 {{ $labels.breaker }}）"
  - kind: dashboard
    name: elasticsearch
    spec:
      title: {en: Elasticsearch and OpenSearch, zh: Elasticsearch 和 OpenSearch}
      description: {en: "Shards, searches, heap and disk of all nodes.", zh: 所有节点的分片、搜索、堆内存和磁盘。}
      tags: [elasticsearch_exporter]
      schemaVersion: 39
      refresh: 1m
      time: {from: now-6h, to: now}
      templating:
        list:
          - {type: query, name: project, label: {en: Project, zh: 项目}, query: 'label_values(elasticsearch_scrape_success, project)',
             refresh: 2, sort: 1, multi: true, includeAll: true, allValue: '.*', current: &all {text: {en: All, zh: 全部}, value: $__all}}
          - {type: query, name: instance, label: {en: Host, zh: 主机}, query: 'label_values(elasticsearch_scrape_success{project=~"$project"}, instance)',
             refresh: 2, sort: 1, multi: true, includeAll: true, allValue: '.*', current: *all}
      panels:
        - id: 1
          type: timeseries
          title: {en: Nodes, zh: 节点数}
          gridPos: {x: 0, "y": 0, w: 12, h: 8}
          fieldConfig: {defaults: {unit: none, min: 0}}
          targets:
            - {refId: A, legendFormat: '{{cluster}}', expr: 'max by (cluster) (elasticsearch_cluster_health_number_of_nodes{project=~"$project",instance=~"$instance"})'}
        - id: 2
          type: timeseries
          title: {en: Unassigned shards, zh: 未分配的分片}
          gridPos: {x: 12, "y": 0, w: 12, h: 8}
          fieldConfig: {defaults: {unit: none, min: 0}}
          targets:
            - {refId: A, legendFormat: '{{cluster}}', expr: 'max by (cluster) (elasticsearch_cluster_health_unassigned_shards{project=~"$project",instance=~"$instance"})'}
        - id: 3
          type: timeseries
          title: {en: Operations per second, zh: 每秒操作数}
          gridPos: {x: 0, "y": 8, w: 12, h: 8}
          fieldConfig: {defaults: {unit: ops, min: 0}}
          targets:
            - {refId: A, legendFormat: {en: searches, zh: 搜索}, expr: 'sum(rate(elasticsearch_indices_search_query_total{project=~"$project",instance=~"$instance"}[$__rate_interval]))'}
            - {refId: B, legendFormat: {en: indexed, zh: 写入}, expr: 'sum(rate(elasticsearch_indices_indexing_index_total{project=~"$project",instance=~"$instance"}[$__rate_interval]))'}
            - {refId: C, legendFormat: {en: rejected, zh: 被拒绝}, expr: 'sum(rate(elasticsearch_thread_pool_rejected_count{project=~"$project",instance=~"$instance"}[$__rate_interval]))'}
        - id: 4
          type: timeseries
          title: {en: Mean search time, zh: 平均搜索耗时}
          gridPos: {x: 12, "y": 8, w: 12, h: 8}
          fieldConfig: {defaults: {unit: s, min: 0}}
          targets:
            - {refId: A, legendFormat: '{{instance}}', expr: 'rate(elasticsearch_indices_search_query_time_seconds{project=~"$project",instance=~"$instance"}[$__rate_interval]) / rate(elasticsearch_indices_search_query_total[$__rate_interval])'}
        - id: 5
          type: timeseries
          title: {en: Heap in use, zh: 堆内存使用率}
          gridPos: {x: 0, "y": 16, w: 12, h: 8}
          fieldConfig: {defaults: {unit: percentunit, min: 0}}
          targets:
            - {refId: A, legendFormat: '{{instance}}', expr: 'elasticsearch_jvm_memory_used_bytes{area="heap",project=~"$project",instance=~"$instance"} / elasticsearch_jvm_memory_max_bytes'}
        - id: 6
          type: timeseries
          title: {en: Disk in use, zh: 磁盘使用率}
          gridPos: {x: 12, "y": 16, w: 12, h: 8}
          fieldConfig: {defaults: {unit: percentunit, min: 0}}
          targets:
            - {refId: A, legendFormat: '{{instance}} {{mount}}', expr: '1 - elasticsearch_filesystem_data_available_bytes{project=~"$project",instance=~"$instance"} / elasticsearch_filesystem_data_size_bytes'}

checks:
  ElasticsearchDown: {text: {en: Node is down, zh: 节点不可用}}
  ElasticsearchNoCluster: {text: {en: No cluster health is reported, zh: 没有集群健康状态}}
  ElasticsearchRed: {text: {en: Cluster status is red, zh: 集群状态为红色}}
  ElasticsearchYellow: {text: {en: Cluster status is yellow, zh: 集群状态为黄色}}
  ElasticsearchDiskFull: {text: {en: "Data disk more than {} full", zh: "数据磁盘使用率超过 {}"}, unit: ratio}
  ElasticsearchRejectsRequests: {text: {en: "More than {} rejected requests in 10 minutes", zh: "10 分钟内拒绝的请求超过 {} 个"}, part: type}
  ElasticsearchMemoryShort: {text: {en: "More than {} circuit breaker trips in 10 minutes", zh: "10 分钟内熔断超过 {} 次"}, part: breaker}

first_steps:
  ElasticsearchDown:
    text:
      en: "See whether it responds. If not, read its log, and check whether it was killed for lack of memory."
      zh: "确认它是否有响应。如果没有，请查看日志，并确认它是否因内存不足被终止。"
    command: "curl -sS -m 10 ${address}"
  ElasticsearchNoCluster:
    text:
      en: "Read the error: 401 or 403 is about the account, and 503 about the master nodes."
      zh: "查看返回的错误：401 或 403 是账号问题，503 是主节点问题。"
    command: "curl -sS -m 10 ${address}'/_cluster/health?pretty'"
  ElasticsearchRed:
    text:
      en: "Ask why a shard is not assigned. Bring a missing node back before you force anything."
      zh: "查看分片未分配的原因。先恢复缺失的节点，不要急于强制分配。"
    command: "curl -sS -m 10 ${address}'/_cluster/allocation/explain?pretty'"
  ElasticsearchYellow:
    text:
      en: "Ask why a replica is not assigned. The usual reasons are a missing node and a full disk."
      zh: "查看副本未分配的原因，常见的是节点缺失或磁盘已满。"
    command: "curl -sS -m 10 ${address}'/_cluster/allocation/explain?pretty'"
  ElasticsearchDiskFull:
    text:
      en: "Find the largest indices, and decide which old ones can go."
      zh: "找出最大的索引，确定哪些旧索引可以删除。"
    command: "curl -sS -m 10 ${address}'/_cat/indices?v&s=store.size'"
  ElasticsearchRejectsRequests:
    text:
      en: "See whether one node rejects or all of them. One alone points to a hot shard."
      zh: "查看是一个节点还是所有节点在拒绝请求。只有一个时，多半是热点分片。"
    command: "curl -sS -m 10 ${address}'/_cat/thread_pool/write,search?v'"
  ElasticsearchMemoryShort:
    text:
      en: "See which breaker trips. Look for large aggregations or bulk requests."
      zh: "查看触发的是哪个熔断器，并排查大型聚合或批量请求。"
    command: "curl -sS -m 10 ${address}'/_nodes/stats/breaker?pretty'"

tests:
  - name: a healthy node
    interval: 1m
    input_series:
      - {series: 'elasticsearch_scrape_success{instance="a",collector="cluster-info"}', values: "1x60"}
      - {series: 'elasticsearch_cluster_health_status{instance="a",color="red"}', values: "0x60"}
      # A node has restarted.
      - {series: 'elasticsearch_cluster_health_status{instance="a",color="yellow"}', values: "0x40 1x20"}
      - {series: 'elasticsearch_filesystem_data_available_bytes{instance="a"}', values: "20x60"}
      - {series: 'elasticsearch_filesystem_data_size_bytes{instance="a"}', values: "100x60"}
      - {series: 'elasticsearch_breakers_tripped{instance="a"}', values: "7x60"}
    promql_expr_test: [{expr: 'ALERTS{alertstate="firing"}', eval_time: 50m, exp_samples: []}]
  - name: each rule fires
    interval: 1m
    input_series:
      - {series: 'elasticsearch_scrape_success{instance="b",collector="cluster-info"}', values: "0x33 stale"}
      # Then its scrapes time out.
      - {series: 'elasticsearch_scrape_success{instance="b"}', values: "_x34 0x6"}
      - {series: 'elasticsearch_scrape_success{instance="c",collector="cluster-info"}', values: "1x40"}
      - {series: 'elasticsearch_cluster_health_status{instance="a",color="red"}', values: "1x40"}
      - {series: 'elasticsearch_cluster_health_status{instance="a",color="yellow"}', values: "1x40"}
      - {series: 'elasticsearch_filesystem_data_available_bytes{instance="a"}', values: "10x40"}
      - {series: 'elasticsearch_filesystem_data_size_bytes{instance="a"}', values: "100x40"}
      - {series: 'elasticsearch_thread_pool_rejected_count{instance="a",type="write"}', values: "0+1x40"}
      - {series: 'elasticsearch_breakers_tripped{instance="a",breaker="parent"}', values: "0+1x40"}
    alert_rule_test:
      - eval_time: 35m
        alertname: ElasticsearchDown
        exp_alerts: [{exp_labels: {severity: critical, instance: b, collector: cluster-info}, exp_annotations: {summary: "The search node on b is down"}}]
      - eval_time: 35m
        alertname: ElasticsearchNoCluster
        exp_alerts: [{exp_labels: {severity: critical, instance: c, collector: cluster-info}, exp_annotations: {summary: "c reports no cluster health: it has no master, or the account may not read it"}}]
      - eval_time: 35m
        alertname: ElasticsearchRed
        exp_alerts: [{exp_labels: {severity: critical, instance: a, color: red}, exp_annotations: {summary: "The cluster of a is red: some data is unavailable"}}]
      - eval_time: 35m
        alertname: ElasticsearchYellow
        exp_alerts: [{exp_labels: {severity: warning, instance: a, color: yellow}, exp_annotations: {summary: "The cluster of a is yellow: replicas are missing"}}]
      - eval_time: 35m
        alertname: ElasticsearchDiskFull
        exp_alerts: [{exp_labels: {severity: warning, instance: a}, exp_annotations: {summary: The data disk of a is 90% full; indices become read-only at 95%}}]
      - eval_time: 35m
        alertname: ElasticsearchRejectsRequests
        exp_alerts: [{exp_labels: {severity: warning, instance: a, type: write}, exp_annotations: {summary: "a rejects requests: its write queue is full"}}]
      - eval_time: 35m
        alertname: ElasticsearchMemoryShort
        exp_alerts: [{exp_labels: {severity: warning, instance: a, breaker: parent}, exp_annotations: {summary: a rejects requests for lack of heap (circuit breaker parent)}}]

manual:
  en: |
    # Elasticsearch and OpenSearch

    Name every node of the cluster: each exporter reads its own node. A node is up while it responds to `GET /`.

    ```
    watchkeep monitor elasticsearch --host es-1,es-2,es-3
    ```

    With security switched on, create an account that may only monitor the cluster: the cluster privilege `monitor` in
    Elasticsearch, `cluster_monitor` in OpenSearch. The command asks for its password.

    ```
    watchkeep monitor elasticsearch --host es-1 --set user=exporter --set address=https://localhost:9200 --set ca="$(cat ca.pem)"
    ```

    | if it does not work | what to do |
    | --- | --- |
    | down, though it runs | the address needs `https://`, or the password is wrong; the exporter's log is on the host's page |
    | `x509` in that log | set `ca`, and use a name that is in the certificate; or `--set insecure=true` |
    | a single node is always yellow | set `number_of_replicas` of its indices to 0 |

    Each monitored node raises the alerts about its cluster. Tested with elasticsearch_exporter 1.10 and a single node of
    OpenSearch 3.5. Elasticsearch itself and OpenSearch's security plugin are not part of that test.

    With `--central` instead of `--host`, the exporter runs [on the nodes](hosts.md), and nothing is installed.
  zh: |
    # Elasticsearch 和 OpenSearch

    请列出集群的所有节点：每个采集器只读取本机的节点。节点能响应 `GET /` 即为正常。

    ```
    watchkeep monitor elasticsearch --host es-1,es-2,es-3
    ```

    启用了安全功能时，请创建一个只能监控集群的账号：Elasticsearch 中授予集群权限 `monitor`，OpenSearch 中授予 `cluster_monitor`。命令会提示输入密码。

    ```
    watchkeep monitor elasticsearch --host es-1 --set user=exporter --set address=https://localhost:9200 --set ca="$(cat ca.pem)"
    ```

    | 遇到的问题 | 处理方法 |
    | --- | --- |
    | 服务在运行，却显示中断 | 地址需要以 `https://` 开头，或密码有误；采集器的日志见主机页面 |
    | 日志中出现 `x509` | 设置 `ca`，并使用证书中的名称；或使用 `--set insecure=true` |
    | 单节点集群始终为黄色 | 将索引的 `number_of_replicas` 设为 0 |

    有关集群的告警会由每个被监控的节点各自触发。已用 elasticsearch_exporter 1.10 和单节点的 OpenSearch 3.5 测试。该测试不包括 Elasticsearch 本身和 OpenSearch 的安全插件。

    用 `--central` 代替 `--host`，采集器就[在节点上运行](hosts.md)，无需安装任何程序。
