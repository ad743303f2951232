# Metrics: blackbox_exporter, which every node runs.
name: dns
title: {en: Name servers, zh: DNS 服务器}
monitor: {type: service, up: probe_success, alert: DnsFails}
about:
  en: Whether name servers resolve a record, and how fast.
  zh: DNS 服务器能否解析指定记录以及解析速度。

fields:
  - name: targets
    type: list
    title: {en: Name servers, zh: DNS 服务器}
    help: {en: "Such as 10.0.1.2 or 10.0.1.2:5353", zh: "例如 10.0.1.2 或 10.0.1.2:5353"}
  - name: query
    title: {en: Name to look up, zh: 要查询的域名}
    help: {en: "A name that must always resolve, such as www.shop.example", zh: "应始终存在的域名，例如 www.shop.example"}
  - name: type
    title: {en: Record, zh: 记录类型}
    default: A
    choices: [A, AAAA, CNAME, MX, NS, PTR, SOA, SRV, TXT, CAA]
  - name: project
    type: project
    title: {en: Project, zh: 项目}

own:
  - kind: target
    name: "${name}"
    spec:
      job: blackbox-dns
      project: "${project}"
      targets: "${targets}"
      labels: {__param_module: "dns:${type}:${query}", record: "${query}"}

shared:
  - kind: scrape-job
    name: blackbox-dns
    spec:
      metrics_path: /probe
      relabel_configs:
        - {source_labels: [__address__], target_label: __param_target}
        - {source_labels: [__param_target], target_label: instance}
        - {target_label: __address__, replacement: blackbox_exporter}
  - kind: rule-group
    name: blackbox-dns
    spec:
      title: {en: Name servers, zh: DNS 服务器}
      rules:
        - alert: DnsFails
          expr: probe_success{job="blackbox-dns"} == 0
          for: 2m
          labels: {severity: critical}
          annotations:
            summary:
              en: "{{ $labels.instance }} does not resolve {{ $labels.record }}"
              zh: "{{ $labels.instance }} 无法解析 {{ $labels.record }}"
        - alert: DnsSlow
          expr: avg_over_time(probe_duration_seconds{job="blackbox-dns"}[10m]) > 0.5
          for: 5m
          labels: {severity: warning}
          annotations:
            summary:
              en: "{{ $labels.instance }} takes {{ $value | humanizeDuration }} to resolve {{ $labels.record }}"
              zh: "{{ $labels.instance }} 解析 {{ $labels.record }} 耗时 {{ $value | humanizeDuration }}"

dashboard: probes

checks:
  DnsFails: {text: {en: Lookup fails, zh: 解析失败}}
  DnsSlow: {text: {en: "Lookup takes more than {}", zh: "解析耗时超过 {}"}, unit: seconds}

first_steps:
  DnsFails:
    text:
      en: "Query the server. NXDOMAIN means a missing record, SERVFAIL a fault of the zone or upstream."
      zh: "直接查询该服务器。NXDOMAIN 表示记录不存在，SERVFAIL 表示区域或上游有故障。"
    command: "dig @${host} ${record}"
  DnsSlow:
    text:
      en: "Query it twice. If only the first is slow, look at the servers that it forwards to."
      zh: "连续查询两次。如果只有第一次慢，请检查它的上游服务器。"
    command: "dig @${host} ${record}"

tests:
  - name: nothing fires where all is well
    interval: 1m
    input_series:
      - {series: 'probe_success{job="blackbox-dns",instance="10.0.1.2",record="a.example"}', values: "1x60"}
      - {series: 'probe_duration_seconds{job="blackbox-dns",instance="10.0.1.2",record="a.example"}', values: "0.01x60"}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 50m, exp_samples: []}
  - name: each rule fires
    interval: 1m
    input_series:
      - {series: 'probe_success{job="blackbox-dns",instance="10.0.1.2",record="a.example"}', values: "0x60"}
      - {series: 'probe_duration_seconds{job="blackbox-dns",instance="10.0.1.3",record="a.example"}', values: "2x60"}
    alert_rule_test:
      - eval_time: 30m
        alertname: DnsFails
        exp_alerts:
          - exp_labels: {severity: critical, job: blackbox-dns, instance: 10.0.1.2, record: a.example}
            exp_annotations: {summary: "10.0.1.2 does not resolve a.example"}
      - eval_time: 30m
        alertname: DnsSlow
        exp_alerts:
          - exp_labels: {severity: warning, job: blackbox-dns, instance: 10.0.1.3, record: a.example}
            exp_annotations: {summary: "10.0.1.3 takes 2s to resolve a.example"}

manual:
  en: |
    # Name servers

    Every node that runs Prometheus queries the name servers itself; nothing is installed anywhere:

    ```
    watchkeep monitor dns 10.0.1.2 10.0.1.3 --set query=www.shop.example --project shop
    ```

    A response without a record of that name counts as a failure. Query another kind of record with `type`:

    ```
    watchkeep monitor dns 10.0.1.2 --name mail --set query=shop.example --set type=MX --project shop
    ```
  zh: |
    # DNS 服务器

    运行 Prometheus 的节点会直接查询 DNS 服务器，不需要安装任何东西：

    ```
    watchkeep monitor dns 10.0.1.2 10.0.1.3 --set query=www.shop.example --project shop
    ```

    应答中没有该域名的记录时视为失败。用 `type` 查询其他类型的记录：

    ```
    watchkeep monitor dns 10.0.1.2 --name mail --set query=shop.example --set type=MX --project shop
    ```
