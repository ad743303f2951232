# Metrics: apache_exporter, reading `server-status`.
name: apache
title: {en: Apache HTTP Server, zh: Apache HTTP Server}
monitor: {type: service, up: apache_up, alert: ApacheDown}
about:
  en: Whether the server is up, requests, traffic and workers.
  zh: 服务是否可用、请求数、流量和工作进程。

fields:
  - name: hosts
    type: hosts
    title: {en: Machines, zh: 主机}
    help: {en: "The exporter is installed there, beside the server.", zh: 采集器会安装在这些主机上，与 Apache 同机运行。}
    or: central
  - {name: central, type: flag, title: {en: On the nodes, zh: 在节点上运行}, optional: true, advanced: true}
  - name: address
    title: {en: Status page, zh: 状态页地址}
    help: {en: "As seen from the exporter; see the manual.", zh: 从采集器访问的地址，配置方法见手册。}
    default: http://127.0.0.1/server-status?auto
  - name: project
    type: project
    title: {en: Project, zh: 项目}
    optional: true

account: |
  <Location "/server-status">
    SetHandler server-status
    Require ip ${node}
  </Location>

finds:
  container: {images: [httpd, apache2], address: "http://${container}:80/server-status?auto"}
  processes: [apache2, httpd]
  packages: {Apache HTTP Server: [apache2, apache2-bin, httpd, httpd-core]}

own:
  - kind: exporter
    name: "${name}"
    spec:
      program: apache_exporter
      hosts: "${hosts}"
      central: "${central}"
      parameters: {scrape_uri: "${address}"}
      project: "${project}"

shared:
  - kind: rule-group
    name: apache
    spec:
      title: {en: Apache HTTP Server, zh: Apache HTTP Server}
      rules:
        - alert: ApacheDown
          expr: apache_up == 0
          for: 2m
          labels: {severity: critical}
          annotations:
            summary:
              en: "Apache on {{ $labels.instance }} is down"
              zh: "{{ $labels.instance }} 上的 Apache 没有响应"
        - alert: ApacheWorkersBusy
          # It keeps more than that idle for as long as it may start others. How many it may is nowhere said:
          # the scoreboard has room for more.
          expr: avg_over_time(apache_workers{state="idle"}[5m]) < 3
          for: 5m
          labels: {severity: warning}
          annotations:
            summary:
              en: "Apache on {{ $labels.instance }}: all workers are busy, requests are queuing"
              zh: "{{ $labels.instance }} 上的 Apache 工作进程数已达上限且全部繁忙，请求正在排队"
  - kind: dashboard
    name: apache
    spec:
      title: {en: Apache, zh: Apache}
      description: {en: "Requests, traffic and workers of all Apache servers.", zh: 所有 Apache 的请求数、流量和工作进程。}
      tags: [apache_exporter]
      schemaVersion: 39
      refresh: 1m
      time: {from: now-6h, to: now}
      templating:
        list:
          - {type: query, name: project, label: {en: Project, zh: 项目}, query: 'label_values(apache_up, project)',
             refresh: 2, sort: 1, multi: true, includeAll: true, allValue: '.*', current: {text: {en: All, zh: 全部}, value: $__all}}
          - {type: query, name: instance, label: {en: Host, zh: 主机}, query: 'label_values(apache_up{project=~"$project"}, instance)',
             refresh: 2, sort: 1, multi: true, includeAll: true, allValue: '.*', current: {text: {en: All, zh: 全部}, value: $__all}}
      panels:
        - id: 1
          type: stat
          title: {en: Servers, zh: 实例数}
          gridPos: {x: 0, "y": 0, w: 6, h: 4}
          fieldConfig: {defaults: {unit: none}, overrides: []}
          options: {reduceOptions: {calcs: [lastNotNull]}, graphMode: none}
          targets:
            - {refId: A, instant: true, expr: 'count(apache_up{project=~"$project",instance=~"$instance"})'}
        - id: 2
          type: stat
          title: {en: Down, zh: 故障}
          gridPos: {x: 6, "y": 0, w: 6, h: 4}
          fieldConfig:
            defaults:
              unit: none
              color: {mode: thresholds}
              thresholds: {mode: absolute, steps: [{color: green, value: null}, {color: red, value: 1}]}
            overrides: []
          options: {reduceOptions: {calcs: [lastNotNull]}, graphMode: none}
          targets:
            - {refId: A, instant: true, expr: 'count(apache_up{project=~"$project",instance=~"$instance"} == 0) or vector(0)'}
        - id: 3
          type: stat
          title: {en: Requests per second, zh: 每秒请求数}
          gridPos: {x: 12, "y": 0, w: 6, h: 4}
          fieldConfig: {defaults: {unit: short}, overrides: []}
          options: {reduceOptions: {calcs: [lastNotNull]}, graphMode: none}
          targets:
            - {refId: A, instant: true, expr: 'sum(rate(apache_accesses_total{project=~"$project",instance=~"$instance"}[$__rate_interval]))'}
        - id: 4
          type: stat
          title: {en: Idle workers, zh: 最少空闲工作进程}
          description: {en: "On the server with the fewest. With none, requests queue.", zh: 取空闲最少的实例；没有空闲时请求需要排队。}
          gridPos: {x: 18, "y": 0, w: 6, h: 4}
          fieldConfig:
            defaults:
              unit: none
              color: {mode: thresholds}
              thresholds: {mode: absolute, steps: [{color: red, value: null}, {color: green, value: 3}]}
            overrides: []
          options: {reduceOptions: {calcs: [lastNotNull]}, graphMode: none}
          targets:
            - {refId: A, instant: true, expr: 'min(apache_workers{state="idle",project=~"$project",instance=~"$instance"})'}
        - id: 5
          type: timeseries
          title: {en: Requests per second, zh: 每秒请求数}
          gridPos: {x: 0, "y": 4, w: 12, h: 8}
          fieldConfig: {defaults: {unit: short, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}}', expr: 'sum by (instance) (rate(apache_accesses_total{project=~"$project",instance=~"$instance"}[$__rate_interval]))'}
        - id: 6
          type: timeseries
          title: {en: Sent per second, zh: 每秒发送流量}
          gridPos: {x: 12, "y": 4, w: 12, h: 8}
          fieldConfig: {defaults: {unit: Bps, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}}', expr: 'sum by (instance) (rate(apache_sent_kilobytes_total{project=~"$project",instance=~"$instance"}[$__rate_interval])) * 1024'}
        - id: 7
          type: timeseries
          title: {en: Workers by state, zh: 工作进程状态}
          gridPos: {x: 0, "y": 12, w: 24, h: 8}
          fieldConfig: {defaults: {unit: none, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{state}}', expr: 'sum by (state) (apache_scoreboard{state!="open_slot",project=~"$project",instance=~"$instance"})'}

checks:
  ApacheDown: {text: {en: Server is down, zh: 服务不可用}}
  ApacheWorkersBusy: {text: {en: "Fewer than {} idle workers", zh: "空闲工作线程少于 {} 个"}}

first_steps:
  ApacheDown:
    text:
      en: "Request its status page. If that is refused, read its error log: the configuration may be invalid."
      zh: "访问它的状态页。如果连接被拒绝，请查看错误日志：配置可能有误。"
    command: "curl -sS -m 10 ${address}"
  ApacheWorkersBusy:
    text:
      en: "Read the scoreboard. Many W mean slow responses, many K idle connections, and many R slow clients."
      zh: "查看记分板：W 多说明响应慢，K 多说明空闲连接多，R 多说明客户端慢。"
    command: "curl -sS -m 10 ${address}"

tests:
  - name: nothing fires where all is well
    interval: 1m
    input_series:
      - {series: 'apache_up{instance="web-1"}', values: "1x60"}
      - {series: 'apache_workers{instance="web-1",state="busy"}', values: "100x60"}
      - {series: 'apache_workers{instance="web-1",state="idle"}', values: "5x20 0 5x40"}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 50m, exp_samples: []}
  - name: each rule fires
    interval: 1m
    input_series:
      - {series: 'apache_up{instance="web-1"}', values: "0x60"}
      - {series: 'apache_workers{instance="web-2",state="busy"}', values: "150x60"}
      - {series: 'apache_workers{instance="web-2",state="idle"}', values: "0x60"}
    alert_rule_test:
      - eval_time: 30m
        alertname: ApacheDown
        exp_alerts:
          - exp_labels: {severity: critical, instance: web-1}
            exp_annotations: {summary: "Apache on web-1 is down"}
      - eval_time: 30m
        alertname: ApacheWorkersBusy
        exp_alerts:
          - exp_labels: {severity: warning, instance: web-2, state: idle}
            exp_annotations:
              summary: "Apache on web-2: all workers are busy, requests are queuing"

manual:
  en: |
    # Apache HTTP Server

    The server shows its status once `mod_status` is there. On Debian and Ubuntu it is, for the machine
    itself; elsewhere add this to the configuration and reload the server:

    ```apache
    <Location "/server-status">
      SetHandler server-status
      Require local
    </Location>
    ```

    Then:

    ```
    watchkeep monitor apache --host web-1,web-2
    ```

    If the page is at another address, say so, with `?auto` at its end:

    ```
    watchkeep monitor apache --host web-1 --set address=http://127.0.0.1:81/server-status?auto
    ```

    With `--central` instead of `--host`, the exporter runs [on the nodes](hosts.md), and nothing is installed.
  zh: |
    # Apache HTTP Server

    状态页由 `mod_status` 提供。Debian 和 Ubuntu 默认已对本机启用；其他系统请将以下内容加入配置并重新加载：

    ```apache
    <Location "/server-status">
      SetHandler server-status
      Require local
    </Location>
    ```

    然后运行：

    ```
    watchkeep monitor apache --host web-1,web-2
    ```

    状态页在其他地址时，请指定，并以 `?auto` 结尾：

    ```
    watchkeep monitor apache --host web-1 --set address=http://127.0.0.1:81/server-status?auto
    ```

    用 `--central` 代替 `--host`，采集器就[在节点上运行](hosts.md)，无需安装任何程序。
