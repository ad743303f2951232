# Metrics: blackbox_exporter, which every node runs.
name: tcp
title: {en: TCP ports, zh: 端口}
monitor: {type: port, up: probe_success, alert: PortClosed}
about: {en: Whether a TCP port accepts connections., zh: 端口是否接受连接。}

fields:
  - name: targets
    type: list
    title: {en: Addresses with ports, zh: 地址和端口}
    help: {en: "Such as mail.shop.example:25", zh: "例如 mail.shop.example:25"}
  - name: project
    type: project
    title: {en: Project, zh: 项目}
  - name: hosts
    type: hosts
    title: {en: Check from machines, zh: 从这些主机检查}
    help: {en: "For what the nodes cannot reach, as in an office. Default: the nodes.", zh: 用于节点无法访问的地址，例如办公室内部。默认由节点检查。}
    optional: true
    advanced: true

own:
  - kind: target
    name: "${name}"
    unless: hosts
    spec: {job: blackbox-tcp, project: "${project}", targets: "${targets}"}
  - kind: exporter
    name: "${name}"
    when: hosts
    spec:
      program: blackbox_exporter
      hosts: "${hosts}"
      project: "${project}"
      asks: {path: /probe, job: blackbox-tcp, targets: "${targets}"}

shared:
  - kind: scrape-job
    name: blackbox-tcp
    spec:
      metrics_path: /probe
      params: {module: [tcp_connect]}
      relabel_configs:
        - {source_labels: [__address__], target_label: __param_target}
        - {source_labels: [__param_target], target_label: instance}
        - {target_label: __address__, replacement: blackbox_exporter}
  - kind: rule-group
    name: blackbox-tcp
    spec:
      title: {en: TCP ports, zh: 端口}
      rules:
        - alert: PortClosed
          expr: probe_success{job="blackbox-tcp"} == 0
          for: 2m
          labels: {severity: critical}
          annotations:
            summary: {en: "{{ $labels.instance }} does not accept connections", zh: "{{ $labels.instance }} 无法建立连接"}

dashboard: probes

checks:
  PortClosed: {text: {en: Port is closed, zh: 端口无法连接}}

first_steps:
  PortClosed:
    text:
      en: "Try the port. A refusal means that nothing listens; a timeout points to the machine or a firewall."
      zh: "试连该端口。连接被拒绝说明没有程序在监听；超时则多半是主机或防火墙的问题。"
    command: "nc -vz -w 5 ${host} ${port}"

tests:
  - name: a port that is closed
    interval: 1m
    input_series:
      - {series: 'probe_success{job="blackbox-tcp",instance="a.example:25"}', values: "1x10 0x10"}
    alert_rule_test:
      - {eval_time: 10m, alertname: PortClosed, exp_alerts: []}
      - eval_time: 15m
        alertname: PortClosed
        exp_alerts:
          - exp_labels: {severity: critical, job: blackbox-tcp, instance: "a.example:25"}
            exp_annotations: {summary: "a.example:25 does not accept connections"}

manual:
  en: |
    # Ports

    The nodes connect to the port, so nothing is installed anywhere:

    ```
    watchkeep monitor tcp mail.shop.example:25 10.0.1.7:6379 --project shop
    ```

    This says that something listens, not that it works. For databases and web servers there are packs that
    know more. With `--host`, [a host checks it](hosts.md#machines-that-only-connect-outwards) instead of the nodes.
  zh: |
    # 端口

    运行 Prometheus 的节点会直接连接端口，不需要安装任何东西：

    ```
    watchkeep monitor tcp mail.shop.example:25 10.0.1.7:6379 --project shop
    ```

    这只能说明端口上有程序在监听，不代表服务工作正常。数据库和 Web 服务器有更详细的专用监控包。加上 `--host` 后，改由[主机检查](hosts.md#只能向外连接的机器)。
