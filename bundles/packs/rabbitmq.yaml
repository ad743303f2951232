# Metrics: the plugin `rabbitmq_prometheus` that comes with RabbitMQ 3.8 and later.
name: rabbitmq
title: {en: RabbitMQ, zh: RabbitMQ}
monitor: {type: service, alert: RabbitmqDown}
about:
  en: Whether nodes are up, queued and dropped messages, memory and disk.
  zh: 节点是否可用、积压的消息、丢失的消息、内存和磁盘。

fields:
  - name: targets
    type: list
    title: {en: Metrics addresses, zh: 指标地址}
    help: {en: "All nodes of the cluster, such as 10.0.1.5:15692", zh: "集群的所有节点，例如 10.0.1.5:15692"}
  - name: project
    type: project
    title: {en: Project, zh: 项目}

finds: {perhaps: [beam.smp], port: 5672, fills: {targets: "${host}:15692"}}

own:
  - kind: target
    name: "${name}"
    spec: {job: rabbitmq, project: "${project}", targets: "${targets}"}

shared:
  - kind: scrape-job
    name: rabbitmq
    spec: {}
  - kind: rule-group
    name: rabbitmq
    spec:
      title: {en: RabbitMQ, zh: RabbitMQ}
      rules:
        - alert: RabbitmqDown
          expr: up{job="rabbitmq"} == 0
          for: 2m
          labels: {severity: critical}
          annotations:
            summary: {en: "RabbitMQ at {{ $labels.instance }} is down", zh: "{{ $labels.instance }} 上的 RabbitMQ 没有响应"}
        - alert: RabbitmqMemoryHigh
          expr: rabbitmq_process_resident_memory_bytes / rabbitmq_resident_memory_limit_bytes > 0.9
          for: 5m
          labels: {severity: warning}
          annotations:
            summary:
              en: "RabbitMQ at {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its memory and will block publishers when it is full"
              zh: "{{ $labels.instance }} 上的 RabbitMQ 已使用 {{ $value | humanizePercentage }} 的内存，用尽后将阻塞发布者"
        - alert: RabbitmqDiskShort
          expr: rabbitmq_disk_space_available_bytes < 2 * rabbitmq_disk_space_available_limit_bytes
          for: 5m
          labels: {severity: critical}
          annotations:
            summary:
              en: "RabbitMQ at {{ $labels.instance }} has {{ $value | humanize1024 }}B of disk left and will soon block publishers"
              zh: "{{ $labels.instance }} 上的 RabbitMQ 磁盘仅剩 {{ $value | humanize1024 }}B，即将阻塞发布者"
        - alert: RabbitmqMessagesWait
          # Many that are being worked off are none.
          expr: rabbitmq_queue_messages_ready > 1000 and deriv(rabbitmq_queue_messages_ready[30m]) > 0
          for: 30m
          labels: {severity: warning}
          annotations:
            summary:
              en: '{{ $value | printf "%.0f" }} messages are queued at {{ $labels.instance }}, and the backlog is growing'
              zh: '{{ $labels.instance }} 上积压了 {{ $value | printf "%.0f" }} 条消息，并且还在增加'
        - alert: RabbitmqMessagesLost
          expr: sum without (protocol) (rate(rabbitmq_global_messages_unroutable_dropped_total[5m])) > 0
          for: 5m
          labels: {severity: warning}
          annotations:
            summary:
              en: "RabbitMQ at {{ $labels.instance }} drops unroutable messages"
              zh: "{{ $labels.instance }} 上的 RabbitMQ 正在丢弃无法路由到任何队列的消息"
        - alert: RabbitmqFilesHigh
          expr: rabbitmq_process_open_fds / rabbitmq_process_max_fds > 0.85
          for: 5m
          labels: {severity: warning}
          annotations:
            summary:
              en: "RabbitMQ at {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptors"
              zh: "{{ $labels.instance }} 上的 RabbitMQ 已使用 {{ $value | humanizePercentage }} 的文件描述符"
  - kind: dashboard
    name: rabbitmq
    spec:
      title: {en: RabbitMQ, zh: RabbitMQ}
      description: {en: "Messages, queues and connections of all RabbitMQ nodes.", zh: 所有 RabbitMQ 节点的消息、队列和连接。}
      tags: [rabbitmq]
      schemaVersion: 39
      refresh: 1m
      time: {from: now-6h, to: now}
      templating:
        list:
          - {type: query, name: project, label: {en: Project, zh: 项目}, query: 'label_values(rabbitmq_connections, project)',
             refresh: 2, sort: 1, multi: true, includeAll: true, allValue: '.*', current: {text: {en: All, zh: 全部}, value: $__all}}
          - {type: query, name: instance, label: {en: Node, zh: 节点}, query: 'label_values(rabbitmq_connections{project=~"$project"}, instance)',
             refresh: 2, sort: 1, multi: true, includeAll: true, allValue: '.*', current: {text: {en: All, zh: 全部}, value: $__all}}
      panels:
        - id: 1
          type: stat
          title: {en: Nodes, zh: 节点数}
          gridPos: {x: 0, "y": 0, w: 6, h: 4}
          fieldConfig: {defaults: {unit: none}, overrides: []}
          options: {reduceOptions: {calcs: [lastNotNull]}, graphMode: none}
          targets:
            - {refId: A, instant: true, expr: 'count(rabbitmq_connections{project=~"$project",instance=~"$instance"})'}
        - id: 2
          type: stat
          title: {en: Waiting messages, zh: 待处理的消息}
          gridPos: {x: 6, "y": 0, w: 6, h: 4}
          fieldConfig: {defaults: {unit: short, decimals: 0}, overrides: []}
          options: {reduceOptions: {calcs: [lastNotNull]}, graphMode: none}
          targets:
            - {refId: A, instant: true, expr: 'sum(rabbitmq_queue_messages_ready{project=~"$project",instance=~"$instance"})'}
        - id: 3
          type: stat
          title: {en: Connections, zh: 连接数}
          gridPos: {x: 12, "y": 0, w: 6, h: 4}
          fieldConfig: {defaults: {unit: short, decimals: 0}, overrides: []}
          options: {reduceOptions: {calcs: [lastNotNull]}, graphMode: none}
          targets:
            - {refId: A, instant: true, expr: 'sum(rabbitmq_connections{project=~"$project",instance=~"$instance"})'}
        - id: 4
          type: stat
          title: {en: Memory in use, zh: 最高内存使用率}
          description: {en: Of the node where it is highest., zh: 取使用率最高的节点。}
          gridPos: {x: 18, "y": 0, w: 6, h: 4}
          fieldConfig:
            defaults:
              unit: percentunit
              decimals: 0
              color: {mode: thresholds}
              thresholds:
                {mode: absolute, steps: [{color: green, value: null}, {color: orange, value: 0.75}, {color: red, value: 0.9}]}
            overrides: []
          options: {reduceOptions: {calcs: [lastNotNull]}, graphMode: none}
          targets:
            - {refId: A, instant: true, expr: 'max(rabbitmq_process_resident_memory_bytes{project=~"$project",instance=~"$instance"} / rabbitmq_resident_memory_limit_bytes)'}
        - id: 5
          type: timeseries
          title: {en: Messages per second, zh: 每秒消息数}
          gridPos: {x: 0, "y": 4, w: 12, h: 8}
          fieldConfig: {defaults: {unit: short, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: {en: published, zh: 发布}, expr: 'sum(rate(rabbitmq_global_messages_received_total{project=~"$project",instance=~"$instance"}[$__rate_interval]))'}
            - {refId: B, legendFormat: {en: delivered, zh: 投递}, expr: 'sum(rate(rabbitmq_global_messages_delivered_total{project=~"$project",instance=~"$instance"}[$__rate_interval]))'}
        - id: 6
          type: timeseries
          title: {en: Messages in queues, zh: 队列中的消息}
          gridPos: {x: 12, "y": 4, w: 12, h: 8}
          fieldConfig: {defaults: {unit: short, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: {en: waiting, zh: 等待投递}, expr: 'sum(rabbitmq_queue_messages_ready{project=~"$project",instance=~"$instance"})'}
            - {refId: B, legendFormat: {en: unacknowledged, zh: 已投递未确认}, expr: 'sum(rabbitmq_queue_messages_unacked{project=~"$project",instance=~"$instance"})'}
        - id: 7
          type: timeseries
          title: {en: Consumers, zh: 消费者}
          gridPos: {x: 0, "y": 12, w: 12, h: 8}
          fieldConfig: {defaults: {unit: none, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}}', expr: 'sum by (instance) (rabbitmq_consumers{project=~"$project",instance=~"$instance"})'}
        - id: 8
          type: timeseries
          title: {en: Memory, zh: 内存}
          gridPos: {x: 12, "y": 12, w: 12, h: 8}
          fieldConfig: {defaults: {unit: bytes, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}}', expr: 'sum by (instance) (rabbitmq_process_resident_memory_bytes{project=~"$project",instance=~"$instance"})'}

checks:
  RabbitmqDown: {text: {en: Node is down, zh: 节点不可用}}
  RabbitmqMemoryHigh: {text: {en: "More than {} of the memory limit used", zh: "内存使用超过上限的 {}"}, unit: ratio}
  RabbitmqDiskShort: {text: {en: Disk space close to the limit, zh: 磁盘空间接近下限}}
  RabbitmqMessagesWait: {text: {en: "More than {} messages queued, and growing", zh: "积压消息超过 {} 条且在增长"}}
  RabbitmqMessagesLost: {text: {en: Unroutable messages are dropped, zh: 无法路由的消息被丢弃}}
  RabbitmqFilesHigh: {text: {en: "More than {} of file descriptors used", zh: "文件描述符使用率超过 {}"}, unit: ratio}

first_steps:
  RabbitmqDown:
    text:
      en: "See whether the node runs. If it does, check the plugin rabbitmq_prometheus."
      zh: "确认节点是否在运行。如果在运行，请检查 rabbitmq_prometheus 插件。"
    command: "sudo rabbitmq-diagnostics status"
  RabbitmqMemoryHigh:
    text:
      en: "See what has the memory. It is usually long queues, or many connections."
      zh: "查看内存用在了哪里，通常是队列过长或连接过多。"
    command: "sudo rabbitmq-diagnostics memory_breakdown"
  RabbitmqDiskShort:
    text:
      en: "Find the queues that hold the most data, and check the size of its logs."
      zh: "找出数据最多的队列，并检查日志的大小。"
    command: "sudo rabbitmqctl list_queues name message_bytes"
  RabbitmqMessagesWait:
    text:
      en: "Find the queue, and see whether it has consumers."
      zh: "找出积压的队列，并查看它是否有消费者。"
    command: "sudo rabbitmqctl list_queues name messages_ready consumers"
  RabbitmqMessagesLost:
    text:
      en: "Compare the bindings with the routing keys that the publishers use."
      zh: "对比绑定关系与发布方使用的路由键。"
    command: "sudo rabbitmqctl list_bindings"
  RabbitmqFilesHigh:
    text:
      en: "See which client holds the most connections. It may not be closing them."
      zh: "查看哪个客户端占用的连接最多，它可能没有关闭连接。"
    command: "sudo rabbitmqctl list_connections peer_host user"

tests:
  - name: nothing fires where all is well
    interval: 1m
    input_series:
      - {series: 'up{job="rabbitmq",instance="mq-1:15692"}', values: "1x120"}
      - {series: 'rabbitmq_process_resident_memory_bytes{instance="mq-1:15692"}', values: "400x120"}
      - {series: 'rabbitmq_resident_memory_limit_bytes{instance="mq-1:15692"}', values: "1000x120"}
      - {series: 'rabbitmq_disk_space_available_bytes{instance="mq-1:15692"}', values: "9000x120"}
      - {series: 'rabbitmq_disk_space_available_limit_bytes{instance="mq-1:15692"}', values: "50x120"}
      # Many, and fewer every minute.
      - {series: 'rabbitmq_queue_messages_ready{instance="mq-1:15692"}', values: "90000-100x120"}
      - {series: 'rabbitmq_global_messages_unroutable_dropped_total{instance="mq-1:15692",protocol="amqp091"}', values: "7x120"}
      - {series: 'rabbitmq_process_open_fds{instance="mq-1:15692"}', values: "100x120"}
      - {series: 'rabbitmq_process_max_fds{instance="mq-1:15692"}', values: "1024x120"}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 110m, exp_samples: []}
  - name: each rule fires
    interval: 1m
    input_series:
      - {series: 'up{job="rabbitmq",instance="a:15692"}', values: "0x120"}
      - {series: 'rabbitmq_process_resident_memory_bytes{instance="b:15692"}', values: "950x120"}
      - {series: 'rabbitmq_resident_memory_limit_bytes{instance="b:15692"}', values: "1000x120"}
      - {series: 'rabbitmq_disk_space_available_bytes{instance="c:15692"}', values: "52428800x120"}
      - {series: 'rabbitmq_disk_space_available_limit_bytes{instance="c:15692"}', values: "50000000x120"}
      - {series: 'rabbitmq_queue_messages_ready{instance="d:15692"}', values: "2000+10x120"}
      - {series: 'rabbitmq_global_messages_unroutable_dropped_total{instance="e:15692",protocol="amqp091"}', values: "0+60x120"}
      - {series: 'rabbitmq_process_open_fds{instance="f:15692"}', values: "90x120"}
      - {series: 'rabbitmq_process_max_fds{instance="f:15692"}', values: "100x120"}
    alert_rule_test:
      - eval_time: 100m
        alertname: RabbitmqDown
        exp_alerts:
          - exp_labels: {severity: critical, job: rabbitmq, instance: "a:15692"}
            exp_annotations: {summary: "RabbitMQ at a:15692 is down"}
      - eval_time: 100m
        alertname: RabbitmqMemoryHigh
        exp_alerts:
          - exp_labels: {severity: warning, instance: "b:15692"}
            exp_annotations:
              summary: "RabbitMQ at b:15692 uses 95% of its memory and will block publishers when it is full"
      - eval_time: 100m
        alertname: RabbitmqDiskShort
        exp_alerts:
          - exp_labels: {severity: critical, instance: "c:15692"}
            exp_annotations:
              summary: "RabbitMQ at c:15692 has 50MiB of disk left and will soon block publishers"
      - eval_time: 100m
        alertname: RabbitmqMessagesWait
        exp_alerts:
          - exp_labels: {severity: warning, instance: "d:15692"}
            exp_annotations: {summary: "3000 messages are queued at d:15692, and the backlog is growing"}
      - eval_time: 100m
        alertname: RabbitmqMessagesLost
        exp_alerts:
          - exp_labels: {severity: warning, instance: "e:15692"}
            exp_annotations: {summary: "RabbitMQ at e:15692 drops unroutable messages"}
      - eval_time: 100m
        alertname: RabbitmqFilesHigh
        exp_alerts:
          - exp_labels: {severity: warning, instance: "f:15692"}
            exp_annotations:
              summary: "RabbitMQ at f:15692 uses 90% of its file descriptors"

manual:
  en: |
    # RabbitMQ

    RabbitMQ has metrics of its own; nothing has to be installed. On every node of the cluster:

    ```text
    rabbitmq-plugins enable rabbitmq_prometheus
    ```

    They are at port 15692, which only the monitoring may reach. Then:

    ```
    watchkeep monitor rabbitmq 10.0.1.5:15692 10.0.1.6:15692 --project shop
    ```

    The numbers are of each node, not of single queues.
  zh: |
    # RabbitMQ

    RabbitMQ 自带指标，不需要安装任何东西。在集群的每个节点上运行：

    ```text
    rabbitmq-plugins enable rabbitmq_prometheus
    ```

    指标位于 15692 端口（只允许监控系统访问）。然后运行：

    ```
    watchkeep monitor rabbitmq 10.0.1.5:15692 10.0.1.6:15692 --project shop
    ```

    这些数据按节点统计，不区分单个队列。
