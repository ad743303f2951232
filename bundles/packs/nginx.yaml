# Metrics: nginx-prometheus-exporter, reading `stub_status`.
name: nginx
title: {en: NGINX, zh: NGINX}
monitor: {type: service, up: nginx_up, alert: NginxDown}
about:
  en: Whether the server is up, requests and connections.
  zh: 服务是否可用、请求数和连接数。

fields:
  - name: hosts
    type: hosts
    title: {en: Machines, zh: 主机}
    help: {en: "The exporter is installed there, beside the server.", zh: 采集器会安装在这些主机上，与 NGINX 同机运行。}
    or: central
  - {name: central, type: flag, title: {en: On the nodes, zh: 在节点上运行}, optional: true, advanced: true}
  - name: address
    title: {en: Status page, zh: 状态页地址}
    help:
      en: As seen from the exporter. NGINX must serve stub_status there, or it counts as down; see the manual.
      zh: 从采集器访问的地址。NGINX 必须在该地址提供 stub_status，否则会被视为宕机；配置方法见手册。
    default: http://127.0.0.1:8080/stub_status
  - name: project
    type: project
    title: {en: Project, zh: 项目}
    optional: true

account: |
  location = /stub_status {
    stub_status;
    allow ${node};
    deny all;
  }

finds:
  container: {images: [nginx, nginx-unprivileged, openresty], address: "http://${container}:8080/stub_status"}
  processes: [nginx]
  packages:
    NGINX: [nginx, nginx-core, nginx-light, nginx-full, nginx-extras]
    OpenResty: [openresty]

own:
  - kind: exporter
    name: "${name}"
    spec:
      program: nginx_exporter
      hosts: "${hosts}"
      central: "${central}"
      parameters: {nginx.scrape-uri: "${address}"}
      project: "${project}"

shared:
  - kind: rule-group
    name: nginx
    spec:
      title: {en: NGINX, zh: NGINX}
      rules:
        - alert: NginxDown
          expr: nginx_up == 0
          for: 2m
          labels: {severity: critical}
          annotations:
            summary:
              en: "NGINX on {{ $labels.instance }} is down"
              zh: "{{ $labels.instance }} 上的 NGINX 没有响应"
        - alert: NginxDropsConnections
          # Taken and given up at once: there are as many as `worker_connections` allows.
          expr: rate(nginx_connections_accepted[5m]) - rate(nginx_connections_handled[5m]) > 0.1
          for: 5m
          labels: {severity: critical}
          annotations:
            summary:
              en: 'NGINX on {{ $labels.instance }} drops {{ $value | printf "%.1f" }} connections per second'
              zh: '{{ $labels.instance }} 上的 NGINX 每秒丢弃 {{ $value | printf "%.1f" }} 个连接'
  - kind: dashboard
    name: nginx
    spec:
      title: {en: NGINX, zh: NGINX}
      description: {en: Requests and connections of all NGINX servers., zh: 所有 NGINX 的请求数和连接数。}
      tags: [nginx_exporter]
      schemaVersion: 39
      refresh: 1m
      time: {from: now-6h, to: now}
      templating:
        list:
          - {type: query, name: project, label: {en: Project, zh: 项目}, query: 'label_values(nginx_up, project)',
             refresh: 2, sort: 1, multi: true, includeAll: true, allValue: '.*', current: {text: {en: All, zh: 全部}, value: $__all}}
          - {type: query, name: instance, label: {en: Host, zh: 主机}, query: 'label_values(nginx_up{project=~"$project"}, instance)',
             refresh: 2, sort: 1, multi: true, includeAll: true, allValue: '.*', current: {text: {en: All, zh: 全部}, value: $__all}}
      panels:
        - id: 1
          type: stat
          title: {en: Servers, zh: 实例数}
          gridPos: {x: 0, "y": 0, w: 6, h: 4}
          fieldConfig: {defaults: {unit: none}, overrides: []}
          options: {reduceOptions: {calcs: [lastNotNull]}, graphMode: none}
          targets:
            - {refId: A, instant: true, expr: 'count(nginx_up{project=~"$project",instance=~"$instance"})'}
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
            - {refId: A, instant: true, expr: 'count(nginx_up{project=~"$project",instance=~"$instance"} == 0) or vector(0)'}
        - id: 3
          type: stat
          title: {en: Requests per second, zh: 每秒请求数}
          gridPos: {x: 12, "y": 0, w: 6, h: 4}
          fieldConfig: {defaults: {unit: short}, overrides: []}
          options: {reduceOptions: {calcs: [lastNotNull]}, graphMode: none}
          targets:
            - {refId: A, instant: true, expr: 'sum(rate(nginx_http_requests_total{project=~"$project",instance=~"$instance"}[$__rate_interval]))'}
        - id: 4
          type: stat
          title: {en: Connections, zh: 连接数}
          gridPos: {x: 18, "y": 0, w: 6, h: 4}
          fieldConfig: {defaults: {unit: short, decimals: 0}, overrides: []}
          options: {reduceOptions: {calcs: [lastNotNull]}, graphMode: none}
          targets:
            - {refId: A, instant: true, expr: 'sum(nginx_connections_active{project=~"$project",instance=~"$instance"})'}
        - id: 5
          type: timeseries
          title: {en: Requests per second, zh: 每秒请求数}
          gridPos: {x: 0, "y": 4, w: 12, h: 8}
          fieldConfig: {defaults: {unit: short, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}}', expr: 'sum by (instance) (rate(nginx_http_requests_total{project=~"$project",instance=~"$instance"}[$__rate_interval]))'}
        - id: 6
          type: timeseries
          title: {en: Connections, zh: 连接数}
          gridPos: {x: 12, "y": 4, w: 12, h: 8}
          fieldConfig: {defaults: {unit: none, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}}', expr: 'sum by (instance) (nginx_connections_active{project=~"$project",instance=~"$instance"})'}
        - id: 7
          type: timeseries
          title: {en: Connections by state, zh: 连接状态}
          gridPos: {x: 0, "y": 12, w: 12, h: 8}
          fieldConfig: {defaults: {unit: none, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: {en: reading, zh: 读取请求}, expr: 'sum(nginx_connections_reading{project=~"$project",instance=~"$instance"})'}
            - {refId: B, legendFormat: {en: writing, zh: 发送响应}, expr: 'sum(nginx_connections_writing{project=~"$project",instance=~"$instance"})'}
            - {refId: C, legendFormat: {en: idle, zh: 空闲}, expr: 'sum(nginx_connections_waiting{project=~"$project",instance=~"$instance"})'}
        - id: 8
          type: timeseries
          title: {en: Dropped connections per second, zh: 每秒丢弃的连接}
          gridPos: {x: 12, "y": 12, w: 12, h: 8}
          fieldConfig: {defaults: {unit: short, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}}', expr: 'sum by (instance) (rate(nginx_connections_accepted{project=~"$project",instance=~"$instance"}[$__rate_interval]) - rate(nginx_connections_handled{project=~"$project",instance=~"$instance"}[$__rate_interval]))'}

checks:
  NginxDown: {text: {en: Server is down, zh: 服务不可用}}
  NginxDropsConnections: {text: {en: "More than {} dropped connections per second", zh: "每秒丢弃的连接超过 {} 个"}}

first_steps:
  NginxDown:
    text:
      en: "Request its status page. If that is refused, read its error log: the configuration may be invalid."
      zh: "访问它的状态页。如果连接被拒绝，请查看错误日志：配置可能有误。"
    command: "curl -sS -m 10 ${address}"
  NginxDropsConnections:
    text:
      en: "Search its error log for worker_connections and “Too many open files”. A slow upstream uses up both."
      zh: "在错误日志中搜索 worker_connections 和“Too many open files”。上游变慢会耗尽这两项。"
    command: "curl -sS -m 10 ${address}"

tests:
  - name: nothing fires where all is well
    interval: 1m
    input_series:
      - {series: 'nginx_up{instance="web-1"}', values: "1x60"}
      - {series: 'nginx_connections_accepted{instance="web-1"}', values: "0+600x60"}
      - {series: 'nginx_connections_handled{instance="web-1"}', values: "0+600x60"}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 50m, exp_samples: []}
  - name: each rule fires
    interval: 1m
    input_series:
      - {series: 'nginx_up{instance="web-1"}', values: "0x60"}
      - {series: 'nginx_connections_accepted{instance="web-2"}', values: "0+600x60"}
      - {series: 'nginx_connections_handled{instance="web-2"}', values: "0+480x60"}
    alert_rule_test:
      - eval_time: 30m
        alertname: NginxDown
        exp_alerts:
          - exp_labels: {severity: critical, instance: web-1}
            exp_annotations: {summary: "NGINX on web-1 is down"}
      - eval_time: 30m
        alertname: NginxDropsConnections
        exp_alerts:
          - exp_labels: {severity: critical, instance: web-2}
            exp_annotations: {summary: NGINX on web-2 drops 2.0 connections per second}

manual:
  en: |
    # NGINX

    Let the server show its status to its own machine: put this into a file in `/etc/nginx/conf.d/` and run
    `nginx -s reload`:

    ```nginx
    server {
      listen 127.0.0.1:8080;
      location = /stub_status { stub_status; }
    }
    ```

    Then:

    ```
    watchkeep monitor nginx --host web-1,web-2
    ```

    If the page is at another address, say so:

    ```
    watchkeep monitor nginx --host web-1 --set address=http://127.0.0.1:81/status
    ```

    The status has numbers for the server as a whole. To check single sites, use the [http](http.md) pack.

    With `--central` instead of `--host`, the exporter runs [on the nodes](hosts.md), and nothing is installed.
  zh: |
    # NGINX

    先让 NGINX 向本机提供状态页：将以下内容写入 `/etc/nginx/conf.d/` 下的文件，然后运行 `nginx -s reload`：

    ```nginx
    server {
      listen 127.0.0.1:8080;
      location = /stub_status { stub_status; }
    }
    ```

    然后运行：

    ```
    watchkeep monitor nginx --host web-1,web-2
    ```

    状态页在其他地址时，请指定：

    ```
    watchkeep monitor nginx --host web-1 --set address=http://127.0.0.1:81/status
    ```

    状态页只提供整个服务的数据。单个网站的情况请使用 [http](http.md) 监控包。

    用 `--central` 代替 `--host`，采集器就[在节点上运行](hosts.md)，无需安装任何程序。
