# Metrics: the exporter that is built into HAProxy 2.4 and later.
name: haproxy
title: {en: HAProxy, zh: HAProxy}
monitor: {type: service, alert: HaproxyDown}
about:
  en: Backend health, requests, errors, sessions and queues.
  zh: 后端是否还有可用的服务器、请求数、错误、会话数和排队请求。

fields:
  - name: targets
    type: list
    title: {en: Metrics addresses, zh: 指标地址}
    help: {en: "HAProxy serves metrics itself, such as 10.0.1.5:8405; see the manual.", zh: "由 HAProxy 自身提供，例如 10.0.1.5:8405，配置方法见手册。"}
  - name: project
    type: project
    title: {en: Project, zh: 项目}

finds:
  processes: [haproxy]
  fills: {targets: "${host}:8405"}
  packages: {HAProxy: [haproxy]}

own:
  - kind: target
    name: "${name}"
    spec: {job: haproxy, project: "${project}", targets: "${targets}"}

shared:
  - kind: scrape-job
    name: haproxy
    spec: {}
  - kind: rule-group
    name: haproxy
    spec:
      title: {en: HAProxy, zh: HAProxy}
      rules:
        - alert: HaproxyDown
          expr: up{job="haproxy"} == 0
          for: 2m
          labels: {severity: critical}
          annotations:
            summary: {en: "HAProxy at {{ $labels.instance }} is down", zh: "{{ $labels.instance }} 上的 HAProxy 没有响应"}
        - alert: HaproxyBackendDown
          expr: haproxy_backend_status{state="DOWN"} == 1
          for: 1m
          labels: {severity: critical}
          annotations:
            summary:
              en: "Backend {{ $labels.proxy }} on {{ $labels.instance }} has no servers left"
              zh: "{{ $labels.instance }} 上的后端 {{ $labels.proxy }} 已没有可用的服务器"
        - alert: HaproxyServerDown
          expr: haproxy_server_status{state="DOWN"} == 1
          for: 5m
          labels: {severity: warning}
          annotations:
            summary:
              en: "{{ $labels.server }} of {{ $labels.proxy }} is down on {{ $labels.instance }}"
              zh: "{{ $labels.instance }} 上后端 {{ $labels.proxy }} 的服务器 {{ $labels.server }} 不可用"
        - alert: HaproxyErrors
          expr: >-
            sum without (code) (rate(haproxy_backend_http_responses_total{code="5xx"}[5m]))
            / sum without (code) (rate(haproxy_backend_http_responses_total[5m])) > 0.05
          for: 5m
          labels: {severity: warning}
          annotations:
            summary:
              en: "{{ $value | humanizePercentage }} of the requests to {{ $labels.proxy }} fail on {{ $labels.instance }}"
              zh: "{{ $labels.instance }} 上 {{ $labels.proxy }} 的请求失败率为 {{ $value | humanizePercentage }}"
        - alert: HaproxySessionsHigh
          expr: haproxy_frontend_current_sessions / (haproxy_frontend_limit_sessions > 0) > 0.85
          for: 5m
          labels: {severity: warning}
          annotations:
            summary:
              en: "{{ $labels.proxy }} on {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its sessions"
              zh: "{{ $labels.instance }} 上的 {{ $labels.proxy }} 已使用 {{ $value | humanizePercentage }} 的会话数"
  - kind: dashboard
    name: haproxy
    spec:
      title: {en: HAProxy, zh: HAProxy}
      description: {en: "Requests, errors and sessions of all HAProxy servers.", zh: 所有 HAProxy 的请求数、错误和会话数。}
      tags: [haproxy]
      schemaVersion: 39
      refresh: 1m
      time: {from: now-6h, to: now}
      templating:
        list:
          - {type: query, name: project, label: {en: Project, zh: 项目}, query: 'label_values(haproxy_process_uptime_seconds, project)',
             refresh: 2, sort: 1, multi: true, includeAll: true, allValue: '.*', current: {text: {en: All, zh: 全部}, value: $__all}}
          - {type: query, name: instance, label: {en: Instance, zh: 实例}, query: 'label_values(haproxy_process_uptime_seconds{project=~"$project"}, instance)',
             refresh: 2, sort: 1, multi: true, includeAll: true, allValue: '.*', current: {text: {en: All, zh: 全部}, value: $__all}}
      panels:
        - id: 1
          type: stat
          title: {en: Instances, zh: 实例数}
          gridPos: {x: 0, "y": 0, w: 6, h: 4}
          fieldConfig: {defaults: {unit: none}, overrides: []}
          options: {reduceOptions: {calcs: [lastNotNull]}, graphMode: none}
          targets:
            - {refId: A, instant: true, expr: 'count(haproxy_process_uptime_seconds{project=~"$project",instance=~"$instance"})'}
        - id: 2
          type: stat
          title: {en: Servers down, zh: 不可用的服务器}
          gridPos: {x: 6, "y": 0, w: 6, h: 4}
          fieldConfig:
            defaults:
              unit: none
              color: {mode: thresholds}
              thresholds: {mode: absolute, steps: [{color: green, value: null}, {color: red, value: 1}]}
            overrides: []
          options: {reduceOptions: {calcs: [lastNotNull]}, graphMode: none}
          targets:
            - {refId: A, instant: true, expr: 'count(haproxy_server_status{state="DOWN",project=~"$project",instance=~"$instance"} == 1) or vector(0)'}
        - id: 3
          type: stat
          title: {en: Requests per second, zh: 每秒请求数}
          gridPos: {x: 12, "y": 0, w: 6, h: 4}
          fieldConfig: {defaults: {unit: short}, overrides: []}
          options: {reduceOptions: {calcs: [lastNotNull]}, graphMode: none}
          targets:
            - {refId: A, instant: true, expr: 'sum(rate(haproxy_frontend_http_requests_total{project=~"$project",instance=~"$instance"}[$__rate_interval]))'}
        - id: 4
          type: stat
          title: {en: Failed requests, zh: 请求失败率}
          gridPos: {x: 18, "y": 0, w: 6, h: 4}
          fieldConfig:
            defaults:
              unit: percentunit
              decimals: 1
              color: {mode: thresholds}
              thresholds:
                {mode: absolute, steps: [{color: green, value: null}, {color: orange, value: 0.01}, {color: red, value: 0.05}]}
            overrides: []
          options: {reduceOptions: {calcs: [lastNotNull]}, graphMode: none}
          targets:
            - {refId: A, instant: true, expr: 'sum(rate(haproxy_backend_http_responses_total{code="5xx",project=~"$project",instance=~"$instance"}[$__rate_interval])) / sum(rate(haproxy_backend_http_responses_total{project=~"$project",instance=~"$instance"}[$__rate_interval]))'}
        - id: 5
          type: timeseries
          title: {en: Requests per second, zh: 每秒请求数}
          gridPos: {x: 0, "y": 4, w: 12, h: 8}
          fieldConfig: {defaults: {unit: short, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{proxy}}', expr: 'sum by (proxy) (rate(haproxy_frontend_http_requests_total{project=~"$project",instance=~"$instance"}[$__rate_interval]))'}
        - id: 6
          type: timeseries
          title: {en: Responses by status, zh: 各状态码的响应数}
          gridPos: {x: 12, "y": 4, w: 12, h: 8}
          fieldConfig: {defaults: {unit: short, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{code}}', expr: 'sum by (code) (rate(haproxy_backend_http_responses_total{project=~"$project",instance=~"$instance"}[$__rate_interval]))'}
        - id: 7
          type: timeseries
          title: {en: Response time, zh: 响应时间}
          description: {en: Mean of the last 1024 requests of each backend., zh: 每个后端最近 1024 个请求的平均值。}
          gridPos: {x: 0, "y": 12, w: 12, h: 8}
          fieldConfig: {defaults: {unit: s, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{proxy}}', expr: 'max by (proxy) (haproxy_backend_response_time_average_seconds{project=~"$project",instance=~"$instance"})'}
        - id: 8
          type: timeseries
          title: {en: Waiting requests, zh: 排队请求}
          description: {en: All servers of the backend are busy., zh: 后端的所有服务器都在忙。}
          gridPos: {x: 12, "y": 12, w: 12, h: 8}
          fieldConfig: {defaults: {unit: none, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{proxy}}', expr: 'sum by (proxy) (haproxy_backend_current_queue{project=~"$project",instance=~"$instance"})'}
        - id: 9
          type: timeseries
          title: {en: Sessions, zh: 会话数}
          gridPos: {x: 0, "y": 20, w: 12, h: 8}
          fieldConfig: {defaults: {unit: none, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{proxy}}', expr: 'sum by (proxy) (haproxy_frontend_current_sessions{project=~"$project",instance=~"$instance"})'}
        - id: 10
          type: timeseries
          title: {en: Sent per second, zh: 每秒发送流量}
          gridPos: {x: 12, "y": 20, w: 12, h: 8}
          fieldConfig: {defaults: {unit: Bps, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{proxy}}', expr: 'sum by (proxy) (rate(haproxy_frontend_bytes_out_total{project=~"$project",instance=~"$instance"}[$__rate_interval]))'}

checks:
  HaproxyDown: {text: {en: HAProxy is down, zh: HAProxy 不可用}}
  HaproxyBackendDown: {text: {en: A backend has no servers left, zh: 有后端没有可用的服务器}, part: proxy}
  HaproxyServerDown: {text: {en: A server is down, zh: 有服务器不可用}, part: proxy}
  HaproxyErrors: {text: {en: "More than {} of requests fail", zh: "请求失败率超过 {}"}, unit: ratio, part: proxy}
  HaproxySessionsHigh: {text: {en: "More than {} of sessions used", zh: "会话使用率超过 {}"}, unit: ratio, part: proxy}

first_steps:
  HaproxyDown:
    text:
      en: "See whether it responds. If not, read its log: a reload may have failed."
      zh: "确认它是否有响应。如果没有，请查看日志：重新加载可能失败了。"
    command: "curl -sS -m 10 -o /dev/null -w '%{http_code} in %{time_total} s\\n' ${address}"
  HaproxyBackendDown:
    text:
      en: "Look at what its servers share: a deployment, a database, or the health check itself."
      zh: "排查这些服务器的共同点：发布、数据库或健康检查本身。"
    command: "curl -sS -m 10 ${address}/metrics | grep ^haproxy_server_check_status | grep -F ${proxy} | grep ' 1$'"
  HaproxyServerDown:
    text:
      en: "See why its health check fails. L4 is the connection, and L7 the response."
      zh: "查看健康检查失败的原因：L4 是连接问题，L7 是响应问题。"
    command: "curl -sS -m 10 ${address}/metrics | grep ^haproxy_server_check_status | grep -F ${proxy} | grep ' 1$'"
  HaproxyErrors:
    text:
      en: "See whether one server fails or all of them, then read their logs."
      zh: "查看是一台还是所有服务器在出错，然后查看它们的日志。"
    command: "curl -sS -m 10 ${address}/metrics | grep ^haproxy_server_http_responses_total | grep -F ${proxy} | grep 5xx"
  HaproxySessionsHigh:
    text:
      en: "See whether traffic has grown or the servers have become slow, before you raise maxconn."
      zh: "提高 maxconn 之前，先确认是流量增长还是后端变慢。"
    command: "curl -sS -m 10 ${address}/metrics | grep ^haproxy_backend_response_time_average"

tests:
  - name: nothing fires where all is well
    interval: 1m
    input_series:
      - {series: 'up{job="haproxy",instance="10.0.1.5:8405"}', values: "1x60"}
      - {series: 'haproxy_backend_status{instance="10.0.1.5:8405",proxy="web",state="DOWN"}', values: "0x60"}
      - {series: 'haproxy_backend_status{instance="10.0.1.5:8405",proxy="web",state="UP"}', values: "1x60"}
      - {series: 'haproxy_server_status{instance="10.0.1.5:8405",proxy="web",server="a",state="MAINT"}', values: "1x60"}
      - {series: 'haproxy_server_status{instance="10.0.1.5:8405",proxy="web",server="a",state="DOWN"}', values: "0x60"}
      - {series: 'haproxy_backend_http_responses_total{instance="10.0.1.5:8405",proxy="web",code="2xx"}', values: "0+990x60"}
      - {series: 'haproxy_backend_http_responses_total{instance="10.0.1.5:8405",proxy="web",code="5xx"}', values: "0+10x60"}
      - {series: 'haproxy_frontend_current_sessions{instance="10.0.1.5:8405",proxy="in"}', values: "50x60"}
      - {series: 'haproxy_frontend_limit_sessions{instance="10.0.1.5:8405",proxy="in"}', values: "100x60"}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 50m, exp_samples: []}
  - name: each rule fires
    interval: 1m
    input_series:
      - {series: 'up{job="haproxy",instance="a:8405"}', values: "0x60"}
      - {series: 'haproxy_backend_status{instance="b:8405",proxy="web",state="DOWN"}', values: "1x60"}
      - {series: 'haproxy_server_status{instance="b:8405",proxy="web",server="s1",state="DOWN"}', values: "1x60"}
      - {series: 'haproxy_backend_http_responses_total{instance="c:8405",proxy="web",code="2xx"}', values: "0+300x60"}
      - {series: 'haproxy_backend_http_responses_total{instance="c:8405",proxy="web",code="5xx"}', values: "0+300x60"}
      - {series: 'haproxy_frontend_current_sessions{instance="d:8405",proxy="in"}', values: "90x60"}
      - {series: 'haproxy_frontend_limit_sessions{instance="d:8405",proxy="in"}', values: "100x60"}
    alert_rule_test:
      - eval_time: 30m
        alertname: HaproxyDown
        exp_alerts:
          - exp_labels: {severity: critical, job: haproxy, instance: "a:8405"}
            exp_annotations: {summary: "HAProxy at a:8405 is down"}
      - eval_time: 30m
        alertname: HaproxyBackendDown
        exp_alerts:
          - exp_labels: {severity: critical, instance: "b:8405", proxy: web, state: DOWN}
            exp_annotations: {summary: "Backend web on b:8405 has no servers left"}
      - eval_time: 30m
        alertname: HaproxyServerDown
        exp_alerts:
          - exp_labels: {severity: warning, instance: "b:8405", proxy: web, server: s1, state: DOWN}
            exp_annotations: {summary: "s1 of web is down on b:8405"}
      - eval_time: 30m
        alertname: HaproxyErrors
        exp_alerts:
          - exp_labels: {severity: warning, instance: "c:8405", proxy: web}
            exp_annotations: {summary: "50% of the requests to web fail on c:8405"}
      - eval_time: 30m
        alertname: HaproxySessionsHigh
        exp_alerts:
          - exp_labels: {severity: warning, instance: "d:8405", proxy: in}
            exp_annotations: {summary: "in on d:8405 uses 90% of its sessions"}

manual:
  en: |
    # HAProxy

    HAProxy has metrics of its own; nothing has to be installed. Give them a port in
    `/etc/haproxy/haproxy.cfg`, which only the monitoring may reach, and reload the service:

    ```haproxy
    frontend metrics
      bind :8405
      mode http
      http-request use-service prometheus-exporter if { path /metrics }
    ```

    Then:

    ```
    watchkeep monitor haproxy 10.0.1.5:8405 10.0.1.6:8405 --project shop
    ```

    | if it does not work | what to do |
    | --- | --- |
    | `unknown service prometheus-exporter` | this HAProxy was built without it: use the package of your distribution or of haproxy.org |
  zh: |
    # HAProxy

    HAProxy 自带指标，不需要安装任何东西。在 `/etc/haproxy/haproxy.cfg` 中为指标配置一个端口（只允许监控系统访问），然后重新加载服务：

    ```haproxy
    frontend metrics
      bind :8405
      mode http
      http-request use-service prometheus-exporter if { path /metrics }
    ```

    然后运行：

    ```
    watchkeep monitor haproxy 10.0.1.5:8405 10.0.1.6:8405 --project shop
    ```

    | 遇到的问题 | 处理方法 |
    | --- | --- |
    | `unknown service prometheus-exporter` | 当前的 HAProxy 编译时未包含该功能：请使用发行版或 haproxy.org 提供的软件包 |
