# Metrics: systemd_exporter 0.5 and later.
name: systemd
title: {en: systemd services, zh: systemd 服务}
monitor: {type: service, alert: UnitFailed}
about:
  en: Units that have failed or keep restarting.
  zh: 哪些服务运行失败，哪些服务反复重启。

fields:
  - name: hosts
    type: hosts
    title: {en: Machines, zh: 主机}
  - name: units
    title: {en: Units, zh: 单元}
    help: {en: "A regular expression for their whole names", zh: 匹配完整单元名的正则表达式}
    default: '.+\.service'
  - name: project
    type: project
    title: {en: Project, zh: 项目}
    optional: true

own:
  - kind: exporter
    name: "${name}"
    spec:
      program: systemd_exporter
      hosts: "${hosts}"
      parameters: {systemd.collector.unit-include: "${units}", systemd.collector.enable-restart-count: ""}
      project: "${project}"

shared:
  - kind: rule-group
    name: systemd
    spec:
      title: {en: systemd services, zh: systemd 服务}
      rules:
        - alert: UnitFailed
          expr: systemd_unit_state{state="failed"} == 1
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: {en: "{{ $labels.name }} has failed on {{ $labels.instance }}", zh: "{{ $labels.instance }} 上的 {{ $labels.name }} 运行失败"}
        - alert: UnitRestarts
          expr: increase(systemd_service_restart_total[30m]) > 3
          for: 5m
          labels: {severity: warning}
          annotations:
            summary:
              en: "{{ $labels.name }} on {{ $labels.instance }} keeps restarting"
              zh: "{{ $labels.instance }} 上的 {{ $labels.name }} 反复重启"
  - kind: dashboard
    name: systemd
    spec:
      title: {en: systemd services, zh: systemd 服务}
      description: {en: "Services that have failed, and restarts.", zh: 运行失败的服务和服务的重启次数。}
      tags: [systemd_exporter]
      schemaVersion: 39
      refresh: 1m
      time: {from: now-6h, to: now}
      templating:
        list:
          - {type: query, name: project, label: {en: Project, zh: 项目}, query: 'label_values(systemd_unit_state, project)',
             refresh: 2, sort: 1, multi: true, includeAll: true, allValue: '.*', current: {text: {en: All, zh: 全部}, value: $__all}}
          - {type: query, name: instance, label: {en: Host, zh: 主机}, query: 'label_values(systemd_unit_state{project=~"$project"}, instance)',
             refresh: 2, sort: 1, multi: true, includeAll: true, allValue: '.*', current: {text: {en: All, zh: 全部}, value: $__all}}
      panels:
        - id: 1
          type: stat
          title: {en: Active, zh: 运行中}
          gridPos: {x: 0, "y": 0, w: 8, h: 4}
          fieldConfig: {defaults: {unit: none}, overrides: []}
          options: {reduceOptions: {calcs: [lastNotNull]}, graphMode: none}
          targets:
            - {refId: A, instant: true, expr: 'sum(systemd_unit_state{state="active",project=~"$project",instance=~"$instance"})'}
        - id: 2
          type: stat
          title: {en: Failed, zh: 失败}
          gridPos: {x: 8, "y": 0, w: 8, h: 4}
          fieldConfig:
            defaults:
              unit: none
              color: {mode: thresholds}
              thresholds: {mode: absolute, steps: [{color: green, value: null}, {color: red, value: 1}]}
            overrides: []
          options: {reduceOptions: {calcs: [lastNotNull]}, graphMode: none}
          targets:
            - {refId: A, instant: true, expr: 'sum(systemd_unit_state{state="failed",project=~"$project",instance=~"$instance"})'}
        - id: 3
          type: stat
          title: {en: Restarts in the last hour, zh: 最近一小时重启次数}
          gridPos: {x: 16, "y": 0, w: 8, h: 4}
          fieldConfig: {defaults: {unit: none, decimals: 0}, overrides: []}
          options: {reduceOptions: {calcs: [lastNotNull]}, graphMode: none}
          targets:
            - {refId: A, instant: true, expr: 'sum(increase(systemd_service_restart_total{project=~"$project",instance=~"$instance"}[1h]))'}
        - id: 4
          type: state-timeline
          title: {en: Failed services, zh: 失败的服务}
          gridPos: {x: 0, "y": 4, w: 24, h: 9}
          fieldConfig:
            defaults:
              unit: none
              noValue: {en: none has failed, zh: 没有失败的服务}
              mappings:
                - type: value
                  options:
                    "1": {text: {en: failed, zh: 失败}, color: red}
            overrides: []
          options: {showValue: never, mergeValues: true}
          targets:
            - {refId: A, legendFormat: '{{instance}} {{name}}', expr: 'max by (instance, name) (systemd_unit_state{state="failed",project=~"$project",instance=~"$instance"}) == 1'}
        - id: 5
          type: timeseries
          title: {en: Restarts per hour, zh: 每小时重启次数}
          gridPos: {x: 0, "y": 13, w: 24, h: 8}
          fieldConfig: {defaults: {unit: none, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}} {{name}}', expr: 'topk(10, sum by (instance, name) (increase(systemd_service_restart_total{project=~"$project",instance=~"$instance"}[1h])))'}

checks:
  UnitFailed: {text: {en: A unit has failed, zh: 有服务运行失败}, part: name}
  UnitRestarts: {text: {en: "More than {} restarts in 30 minutes", zh: "30 分钟内重启超过 {} 次"}, part: name}

first_steps:
  UnitFailed:
    text:
      en: "Read why it has ended before you start it again."
      zh: "重新启动前，先查看它退出的原因。"
    command: "sudo journalctl -u ${name} -n 30 --no-pager"
  UnitRestarts:
    text:
      en: "Read what it logs just before each end."
      zh: "查看它每次退出前的日志。"
    command: "sudo journalctl -u ${name} -n 60 --no-pager"

tests:
  - name: nothing fires where all is well
    interval: 1m
    input_series:
      - {series: 'systemd_unit_state{instance="web-1",name="nginx.service",state="failed"}', values: "0x60"}
      - {series: 'systemd_unit_state{instance="web-1",name="nginx.service",state="active"}', values: "1x60"}
      - {series: 'systemd_service_restart_total{instance="web-1",name="nginx.service"}', values: "3x30 4x30"}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 50m, exp_samples: []}
  - name: each rule fires
    interval: 1m
    input_series:
      - {series: 'systemd_unit_state{instance="web-1",name="nginx.service",state="failed"}', values: "1x60"}
      - {series: 'systemd_service_restart_total{instance="web-2",name="shop.service"}', values: "0+1x60"}
    alert_rule_test:
      - eval_time: 50m
        alertname: UnitFailed
        exp_alerts:
          - exp_labels: {severity: warning, instance: web-1, name: nginx.service, state: failed}
            exp_annotations: {summary: nginx.service has failed on web-1}
      - eval_time: 50m
        alertname: UnitRestarts
        exp_alerts:
          - exp_labels: {severity: warning, instance: web-2, name: shop.service}
            exp_annotations: {summary: "shop.service on web-2 keeps restarting"}

manual:
  en: |
    # systemd services

    ```
    watchkeep monitor systemd --host web-1,web-2
    ```

    All services are watched. To watch some, give a regular expression for their names:

    ```
    watchkeep monitor systemd --host web-1 --set 'units=(nginx|shop-.+)\.service'
    ```

    A failed unit makes the monitor `degraded`; it is `down` only while the exporter or its host does not respond.
    `systemctl reset-failed NAME` says that a failure is dealt with.
  zh: |
    # systemd 服务

    ```
    watchkeep monitor systemd --host web-1,web-2
    ```

    默认监控所有服务。只监控其中一部分时，请用正则表达式匹配服务名：

    ```
    watchkeep monitor systemd --host web-1 --set 'units=(nginx|shop-.+)\.service'
    ```

    单元失败时，监控对象的状态是 `degraded`；只有采集器或其所在主机没有响应时才是 `down`。失败处理完后，运行 `systemctl reset-failed NAME` 清除失败状态。
