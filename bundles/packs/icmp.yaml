# Metrics: blackbox_exporter, which every node runs.
name: icmp
title: {en: Ping, zh: Ping}
monitor: {type: device, up: probe_success, alert: PingFails}
about:
  en: Reachability, packet loss and latency of machines, routers and links.
  zh: 主机、路由器和线路是否有响应，以及丢包情况。

fields:
  - name: targets
    type: list
    example: 10.0.1.1
    title: {en: Addresses, zh: 地址}
    help: {en: "Such as 10.0.1.1", zh: "例如 10.0.1.1"}
  - name: project
    type: project
    title: {en: Project, zh: 项目}

own:
  - kind: target
    name: "${name}"
    spec: {job: blackbox-icmp, project: "${project}", targets: "${targets}"}

shared:
  - kind: scrape-job
    name: blackbox-icmp
    spec:
      metrics_path: /probe
      params: {module: [icmp]}
      relabel_configs:
        - {source_labels: [__address__], target_label: __param_target}
        - {source_labels: [__param_target], target_label: instance}
        - {target_label: __address__, replacement: blackbox_exporter}
  - kind: rule-group
    name: blackbox-icmp
    spec:
      title: {en: Ping, zh: Ping}
      rules:
        - alert: PingFails
          expr: max_over_time(probe_success{job="blackbox-icmp"}[2m]) == 0
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: {en: "{{ $labels.instance }} does not reply to ping", zh: "{{ $labels.instance }} 没有响应"}
        - alert: PingLoss
          # An outage that had its own alert stays in the average for 15 minutes, and is no news.
          # That is a side condition: when the outage begins, the loss has not recovered.
          expr: >-
            avg_over_time(probe_success{job="blackbox-icmp"}[15m]) < 0.9 > 0 unless on (job, instance, project)
            last_over_time(ALERTS{alertname=~"PingFails|DependencyDown",alertstate="firing"}[15m])
          for: 5m
          labels: {severity: warning}
          annotations:
            summary:
              en: "{{ $labels.instance }} replies to only {{ $value | humanizePercentage }} of pings"
              zh: "{{ $labels.instance }} 仅响应了 {{ $value | humanizePercentage }} 的 ping"
        - alert: PingSlow
          expr: avg_over_time(probe_icmp_duration_seconds{job="blackbox-icmp",phase="rtt"}[10m]) > 0.3
          for: 10m
          labels: {severity: warning}
          annotations:
            summary:
              en: "{{ $labels.instance }}: ping round trip at {{ $value | humanizeDuration }}"
              zh: "{{ $labels.instance }} 的响应时间达到 {{ $value | humanizeDuration }}"

dashboard: probes

checks:
  PingFails: {text: {en: No reply to ping, zh: ping 没有响应}}
  PingLoss: {text: {en: "Packet loss above {}", zh: "丢包率超过 {}"}, unit: ratio, inverted: true}
  PingSlow: {text: {en: "Round trip above {}", zh: "往返时间超过 {}"}, unit: seconds}

first_steps:
  PingFails:
    text:
      en: "Ping it from another machine, then check its power and its cable or uplink."
      zh: "从另一台机器 ping 它，然后检查电源、网线或上联链路。"
    command: "ping -c 5 ${host}"
  PingLoss:
    text:
      en: "Find the hop at which packets begin to get lost."
      zh: "找出从哪一跳开始丢包。"
    command: "mtr -r -c 20 ${host}"
  PingSlow:
    text:
      en: "Find the hop at which the delay begins. Its link is often saturated."
      zh: "找出从哪一跳开始变慢，这通常是该链路已经跑满。"
    command: "mtr -r -c 20 ${host}"

tests:
  - name: no warning about lost pings follows an outage
    interval: 1m
    input_series:
      - {series: 'probe_success{job="blackbox-icmp",instance="10.0.1.1"}', values: "1x10 0x5 1x30"}
    alert_rule_test:
      - {eval_time: 22m, alertname: PingLoss, exp_alerts: []}
      - {eval_time: 28m, alertname: PingLoss, exp_alerts: []}
  - name: nothing fires where all is well
    interval: 1m
    input_series:
      - {series: 'probe_success{job="blackbox-icmp",instance="10.0.1.1"}', values: "1x25 0 1x35"}
      - {series: 'probe_icmp_duration_seconds{job="blackbox-icmp",instance="10.0.1.1",phase="rtt"}', values: "0.01x60"}
      # Looking up the name is not part of the way.
      - {series: 'probe_icmp_duration_seconds{job="blackbox-icmp",instance="10.0.1.1",phase="resolve"}', values: "2x60"}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 30m, exp_samples: []}
      - {expr: ALERTS, eval_time: 55m, exp_samples: []}
  - name: each rule fires
    interval: 1m
    input_series:
      - {series: 'probe_success{job="blackbox-icmp",instance="10.0.1.1"}', values: "0x60"}
      - {series: 'probe_success{job="blackbox-icmp",instance="10.0.1.2"}', values: "1 1 0 1 1 1 0 1 1 1 0 1 1 1 0 1 1 1 0 1 1 1 0 1 1 1 0 1 1 1 0 1 1 1 0 1 1 1 0 1"}
      - {series: 'probe_icmp_duration_seconds{job="blackbox-icmp",instance="10.0.1.3",phase="rtt"}', values: "0.5x60"}
    alert_rule_test:
      - eval_time: 30m
        alertname: PingFails
        exp_alerts:
          - exp_labels: {severity: critical, job: blackbox-icmp, instance: 10.0.1.1}
            exp_annotations: {summary: "10.0.1.1 does not reply to ping"}
      - eval_time: 30m
        alertname: PingLoss
        exp_alerts:
          - exp_labels: {severity: warning, job: blackbox-icmp, instance: 10.0.1.2}
            exp_annotations: {summary: "10.0.1.2 replies to only 73.33% of pings"}
      - eval_time: 30m
        alertname: PingSlow
        exp_alerts:
          - exp_labels: {severity: warning, job: blackbox-icmp, instance: 10.0.1.3, phase: rtt}
            exp_annotations: {summary: "10.0.1.3: ping round trip at 500ms"}

manual:
  en: |
    # Ping

    Every node that runs Prometheus pings the address itself; nothing is installed anywhere:

    ```
    watchkeep monitor icmp 10.0.1.1 gateway.shop.example --project shop
    ```

    | if it does not work | what to do |
    | --- | --- |
    | every ping fails, also to machines that run | a firewall drops ICMP, or the nodes run as a plain user that may not ping: see `sysctl net.ipv4.ping_group_range` |
  zh: |
    # Ping

    运行 Prometheus 的节点会直接 ping 该地址，不需要安装任何东西：

    ```
    watchkeep monitor icmp 10.0.1.1 gateway.shop.example --project shop
    ```

    | 遇到的问题 | 处理方法 |
    | --- | --- |
    | 全部失败，包括正常运行的主机 | 防火墙丢弃了 ICMP，或者节点以普通用户运行、没有 ping 的权限：请检查 `sysctl net.ipv4.ping_group_range` |
