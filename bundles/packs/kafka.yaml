# Metrics: kafka_exporter 1.9, which reads the whole cluster through one broker.
name: kafka
title: {en: Kafka, zh: Kafka}
monitor: {type: service, up: kafka_brokers, counts: true, alert: KafkaDown, scrape: {interval: 1m, timeout: 55s}}
about:
  en: Whether the cluster responds, partitions without a leader or replicas, and consumer lag. Not yet tested with the real exporter.
  zh: 集群是否可用、没有主副本或副本不足的分区，以及消费延迟。尚未用真实的采集器测试。

fields:
  - name: hosts
    type: hosts
    title: {en: Machines, zh: 主机}
    help: {en: One is enough for a cluster. The exporter is installed there., zh: 每个集群一台即可，采集器会安装在该主机上。}
    or: central
  - {name: central, type: flag, title: {en: On the nodes, zh: 在节点上运行}, optional: true, advanced: true}
  - name: address
    title: {en: Address of a broker, zh: Broker 地址}
    help: {en: As seen from the exporter., zh: 从采集器访问的地址。}
    default: 127.0.0.1:9092
  - name: user
    title: {en: User name, zh: 账号}
    optional: true
    needs: password
  - name: password
    type: secret
    title: {en: Password, zh: 密码}
    help: {en: Empty without SASL., zh: 未启用 SASL 时留空。}
    optional: true
    needs: user
  - name: project
    type: project
    title: {en: Project, zh: 项目}
    optional: true
  - name: mechanism
    title: {en: SASL mechanism, zh: SASL 机制}
    choices: [plain, scram-sha256, scram-sha512]
    default: plain
    advanced: true
  - name: tls
    type: flag
    title: {en: TLS, zh: TLS}
    optional: true
    advanced: true
  - name: ca
    type: lines
    title: {en: Private CA certificate, zh: 自有证书颁发机构}
    help: {en: "Its certificate, as PEM text.", zh: "该机构的证书，PEM 格式。"}
    optional: true
    advanced: true
    needs: tls

finds: {perhaps: [java], port: 9092, fills: {address: "${address}"}}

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
      program: kafka_exporter
      hosts: "${hosts}"
      central: "${central}"
      parameters:
        kafka.server: "${address}"
        sasl.enabled: {when: password}
        sasl.username: "${user}"
        sasl.mechanism: "${mechanism}"
        tls.enabled: "${tls}"
      secrets:
        - {when: password, secret: "${name}", variable: SASL_USER_PASSWORD}
        - {when: ca, secret: "${name}-ca", parameter: tls.ca-file}
      project: "${project}"

shared:
  - kind: rule-group
    name: kafka
    spec:
      title: {en: Kafka, zh: Kafka}
      rules:
        - alert: KafkaDown
          # The exporter does not start without a broker.
          expr: kafka_brokers == 0 or up{job="kafka_exporter"} == 0
          for: 2m
          labels: {severity: critical}
          annotations:
            summary: {en: "Kafka cannot be reached from {{ $labels.instance }}", zh: "无法从 {{ $labels.instance }} 连接 Kafka"}
        - alert: KafkaPartitionsOffline
          # A partition without a leader has no series for one.
          expr: >-
            (kafka_topic_partitions - count without (partition) (kafka_topic_partition_leader) or kafka_topic_partitions) > 0
            and ignoring (topic) kafka_brokers > 0
          for: 2m
          labels: {severity: critical}
          annotations:
            summary:
              en: "Partitions of {{ $labels.topic }} without a leader: {{ $value }} (Kafka at {{ $labels.instance }})"
              zh: "{{ $labels.topic }} 有 {{ $value }} 个分区没有主副本（{{ $labels.instance }} 的 Kafka）"
        - alert: KafkaUnderReplicated
          expr: sum without (topic, partition) (kafka_topic_partition_under_replicated_partition) > 0
          for: 10m
          labels: {severity: warning}
          annotations:
            summary:
              en: "Partitions with replicas out of sync: {{ $value }} (Kafka at {{ $labels.instance }})"
              zh: "有 {{ $value }} 个分区的副本不同步（{{ $labels.instance }} 的 Kafka）"
        - alert: KafkaConsumerLag
          # A group that is catching up is no fault.
          expr: kafka_consumergroup_lag_sum > 1000 and deriv(kafka_consumergroup_lag_sum[15m]) > 0
          for: 15m
          labels: {severity: warning}
          annotations:
            summary:
              en: '{{ $labels.consumergroup }} is {{ $value | printf "%.0f" }} messages behind in {{ $labels.topic }}, and the lag grows (Kafka at {{ $labels.instance }})'
              zh: '{{ $labels.consumergroup }} 在 {{ $labels.topic }} 上落后 {{ $value | printf "%.0f" }} 条消息，并且还在增加（{{ $labels.instance }} 的 Kafka）'
  - kind: dashboard
    name: kafka
    spec:
      title: {en: Kafka, zh: Kafka}
      description: {en: "Brokers, messages and consumers of all Kafka clusters.", zh: 所有 Kafka 集群的 Broker、消息和消费者。}
      tags: [kafka_exporter]
      schemaVersion: 39
      refresh: 1m
      time: {from: now-6h, to: now}
      templating:
        list:
          - {type: query, name: project, label: {en: Project, zh: 项目}, query: 'label_values(kafka_brokers, project)',
             refresh: 2, sort: 1, multi: true, includeAll: true, allValue: '.*', current: &all {text: {en: All, zh: 全部}, value: $__all}}
          - {type: query, name: instance, label: {en: Host, zh: 主机}, query: 'label_values(kafka_brokers{project=~"$project"}, instance)',
             refresh: 2, sort: 1, multi: true, includeAll: true, allValue: '.*', current: *all}
      panels:
        - id: 1
          type: timeseries
          title: {en: Brokers, zh: Broker 数}
          gridPos: {x: 0, "y": 0, w: 12, h: 8}
          fieldConfig: {defaults: {unit: none, min: 0}}
          targets:
            - {refId: A, legendFormat: '{{instance}}', expr: 'kafka_brokers{project=~"$project",instance=~"$instance"}'}
        - id: 2
          type: timeseries
          title: {en: Under-replicated partitions, zh: 副本不足的分区}
          gridPos: {x: 12, "y": 0, w: 12, h: 8}
          fieldConfig: {defaults: {unit: none, min: 0}}
          targets:
            - {refId: A, legendFormat: '{{instance}}', expr: 'sum by (instance) (kafka_topic_partition_under_replicated_partition{project=~"$project",instance=~"$instance"})'}
        - id: 3
          type: timeseries
          title: {en: Produced per second, zh: 每秒生产的消息}
          gridPos: {x: 0, "y": 8, w: 12, h: 8}
          fieldConfig: {defaults: {unit: short, min: 0}}
          targets:
            - {refId: A, legendFormat: '{{topic}}', expr: 'sum by (topic) (rate(kafka_topic_partition_current_offset{topic!~"__.*",project=~"$project",instance=~"$instance"}[$__rate_interval]))'}
        - id: 4
          type: timeseries
          title: {en: Consumed per second, zh: 每秒消费的消息}
          gridPos: {x: 12, "y": 8, w: 12, h: 8}
          fieldConfig: {defaults: {unit: short, min: 0}}
          targets:
            - {refId: A, legendFormat: '{{consumergroup}}', expr: 'sum by (consumergroup) (rate(kafka_consumergroup_current_offset{project=~"$project",instance=~"$instance"}[$__rate_interval]))'}
        - id: 5
          type: timeseries
          title: {en: Consumer lag, zh: 消费延迟}
          gridPos: {x: 0, "y": 16, w: 12, h: 8}
          fieldConfig: {defaults: {unit: short, min: 0}}
          targets:
            - {refId: A, legendFormat: '{{consumergroup}} {{topic}}', expr: 'kafka_consumergroup_lag_sum{project=~"$project",instance=~"$instance"}'}
        - id: 6
          type: timeseries
          title: {en: Consumers, zh: 消费者数}
          gridPos: {x: 12, "y": 16, w: 12, h: 8}
          fieldConfig: {defaults: {unit: none, min: 0}}
          targets:
            - {refId: A, legendFormat: '{{consumergroup}}', expr: 'kafka_consumergroup_members{project=~"$project",instance=~"$instance"}'}

checks:
  KafkaDown: {text: {en: Cluster is unreachable, zh: 集群无法连接}}
  KafkaPartitionsOffline: {text: {en: "More than {} partitions without a leader", zh: "没有 leader 的分区超过 {} 个"}, part: topic}
  KafkaUnderReplicated: {text: {en: "More than {} under-replicated partitions", zh: "副本不同步的分区超过 {} 个"}}
  KafkaConsumerLag: {text: {en: "Consumer lag above {} messages, and growing", zh: "消费积压超过 {} 条且在增长"}, part: consumergroup}

first_steps:
  KafkaDown:
    text:
      en: "Try the broker's port. If it is open, check the login and the addresses that the brokers advertise."
      zh: "试连 broker 的端口。如果端口开放，请检查账号以及 broker 对外通告的地址。"
    command: "nc -vz -w 5 ${host} ${port}"
  KafkaPartitionsOffline:
    text:
      en: "See which brokers hold these partitions, and bring them back."
      zh: "查看这些分区位于哪些 broker 上，并恢复这些 broker。"
    command: "kafka-topics.sh --bootstrap-server ${address} --describe --unavailable-partitions"
  KafkaUnderReplicated:
    text:
      en: "Find the broker that is missing from Isr, and look at its disk and network."
      zh: "找出不在 Isr 中的 broker，并检查它的磁盘和网络。"
    command: "kafka-topics.sh --bootstrap-server ${address} --describe --under-replicated-partitions"
  KafkaConsumerLag:
    text:
      en: "See whether the group has consumers, and whether one partition lags or all of them."
      zh: "查看该消费组是否有消费者，以及是一个分区还是所有分区在积压。"
    command: "kafka-consumer-groups.sh --bootstrap-server ${address} --describe --group ${consumergroup}"

tests:
  - name: a healthy cluster with a group that catches up
    interval: 1m
    input_series:
      - {series: 'kafka_brokers{instance="a"}', values: "3x40"}
      - {series: 'kafka_topic_partitions{instance="a",topic="t"}', values: "1x40"}
      - {series: 'kafka_topic_partition_leader{instance="a",topic="t",partition="0"}', values: "0x40"}
      - {series: 'kafka_consumergroup_lag_sum{instance="a"}', values: "9000-10x40"}
    promql_expr_test: [{expr: ALERTS, eval_time: 30m, exp_samples: []}]
  - name: each rule fires
    interval: 1m
    input_series:
      - {series: 'kafka_brokers{instance="a"}', values: "2x40"}
      - {series: 'kafka_topic_partitions{instance="a",topic="t"}', values: "3x40"}
      - {series: 'kafka_topic_partition_leader{instance="a",topic="t",partition="0"}', values: "1x40"}
      - {series: 'kafka_topic_partition_under_replicated_partition{instance="a",topic="t"}', values: "1x40"}
      - {series: 'kafka_consumergroup_lag_sum{instance="a",consumergroup="g",topic="t"}', values: "2000+10x40"}
      - {series: 'kafka_brokers{instance="b"}', values: "0x40"}
      - {series: 'kafka_topic_partitions{instance="b",topic="t"}', values: "3x40"}
      - {series: 'up{job="kafka_exporter",instance="c"}', values: "0x40"}
    alert_rule_test:
      - eval_time: 30m
        alertname: KafkaDown
        exp_alerts:
          - {exp_labels: {severity: critical, instance: b}, exp_annotations: {summary: Kafka cannot be reached from b}}
          - {exp_labels: {severity: critical, job: kafka_exporter, instance: c}, exp_annotations: {summary: Kafka cannot be reached from c}}
      - eval_time: 30m
        alertname: KafkaPartitionsOffline
        exp_alerts: [{exp_labels: {severity: critical, instance: a, topic: t}, exp_annotations: {summary: "Partitions of t without a leader: 2 (Kafka at a)"}}]
      - eval_time: 30m
        alertname: KafkaUnderReplicated
        exp_alerts: [{exp_labels: {severity: warning, instance: a}, exp_annotations: {summary: "Partitions with replicas out of sync: 1 (Kafka at a)"}}]
      - eval_time: 30m
        alertname: KafkaConsumerLag
        exp_alerts: [{exp_labels: {severity: warning, instance: a, consumergroup: g, topic: t}, exp_annotations: {summary: "g is 2300 messages behind in t, and the lag grows (Kafka at a)"}}]

manual:
  en: |
    # Kafka

    One exporter reads the whole cluster once a minute. Its host must reach every broker at the address that the broker
    advertises. The cluster is up while one broker responds.

    ```
    watchkeep monitor kafka --host mq-1
    ```

    With SASL, give it an account that may describe the cluster, all topics and all groups. The command asks for the password.

    ```
    watchkeep monitor kafka --host mq-1 --set user=exporter --set mechanism=scram-sha512 --set tls=true
    ```

    | if it does not work | what to do |
    | --- | --- |
    | the cluster has no `kafka_exporter` | Debian's packages lack it: `watchkeep bundle build --from upstream --only kafka_exporter` |
    | the exporter keeps ending | it starts only if it reaches the broker of the form; its log is on the host's page |
    | it runs, but cannot be read | a read takes more than 55 seconds: the cluster is large, or a broker hangs or drops packets; if that is the broker of the form, Kafka is down. For more time, up to 4m, add `labels: {__scrape_interval__: 3m, __scrape_timeout__: 3m}` to the `spec` of its `exporter` |
    | a group that nobody uses alerts | delete the group, or switch `KafkaConsumerLag` off for it with a [threshold](thresholds.md) |

    Untested with the real kafka_exporter, and so are SASL and TLS. Tested with two brokers of Kafka 4.1 and a stand-in
    with the metric names of kafka_exporter 1.9.

    With `--central` instead of `--host`, the exporter runs [on the nodes](hosts.md), and nothing is installed.
  zh: |
    # Kafka

    一个采集器即可读取整个集群，每分钟一次。它所在的主机必须能通过各 Broker 公布的地址访问所有 Broker。只要有一个 Broker 响应，集群即为正常。

    ```
    watchkeep monitor kafka --host mq-1
    ```

    启用了 SASL 时，请提供一个对集群、所有主题和所有消费组有 Describe 权限的账号。命令会提示输入密码。

    ```
    watchkeep monitor kafka --host mq-1 --set user=exporter --set mechanism=scram-sha512 --set tls=true
    ```

    | 遇到的问题 | 处理方法 |
    | --- | --- |
    | 集群中没有 `kafka_exporter` | Debian 的软件包不含它：`watchkeep bundle build --from upstream --only kafka_exporter` |
    | 采集器反复退出 | 只有连得上表单中的 Broker 时它才能启动；日志见主机页面 |
    | 正在运行，但无法读取 | 一次读取超过了 55 秒：集群很大，或有 Broker 卡住、丢弃数据包；如果是表单中的那个 Broker，则视为中断。如需更多时间（最长 4m），请在它的 `exporter` 的 `spec` 中加上 `labels: {__scrape_interval__: 3m, __scrape_timeout__: 3m}` |
    | 已无人使用的消费组触发告警 | 删除该消费组，或用[阈值](thresholds.md)为它关闭 `KafkaConsumerLag` |

    尚未用真实的 kafka_exporter 测试，SASL 和 TLS 也未测试。已用两个 Kafka 4.1 Broker 和一个替身程序测试，替身的指标名称与 kafka_exporter 1.9 相同。

    用 `--central` 代替 `--host`，采集器就[在节点上运行](hosts.md)，无需安装任何程序。
