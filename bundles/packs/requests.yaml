# Metrics: recorded from the applications' own, by rules that are generated from the table `requests`.
name: requests
title: {en: Requests of applications, zh: 应用的请求}
monitor: {type: application, alert: RequestsFail}
about:
  en: Alerts for failed and slow requests, whichever library counts them.
  zh: 请求失败或变慢时告警，无论指标来自哪个库。

# Libraries share names, so every label is looked for in every metric.
requests:
  # FastAPI instrumentator
  - {counter: http_requests_total, status: status, route: [handler], duration: http_request_duration_seconds}
  # promhttp
  - {counter: http_requests_total, status: code, route: [handler], duration: http_request_duration_seconds}
  # django-prometheus
  - {counter: django_http_responses_total_by_status_view_method_total, status: status, route: [view],
     duration: django_http_requests_latency_seconds_by_view_method}
  # OpenTelemetry, with its stable and its older names
  - {counter: http_server_request_duration_seconds_count, status: http_response_status_code, route: [http_route],
     duration: http_server_request_duration_seconds}
  - {counter: http_server_duration_milliseconds_count, status: http_status_code, route: [http_target],
     duration: http_server_duration_milliseconds}
  # express-prom-bundle, fastify-metrics
  - {counter: http_request_duration_seconds_count, status: status_code, route: [path, route], duration: http_request_duration_seconds}
  # Spring Boot
  - {counter: http_server_requests_seconds_count, status: status, route: [uri], duration: http_server_requests_seconds}
  - {counter: gin_requests_total, status: code, route: [url], duration: gin_request_duration_seconds}
  - {counter: echo_requests_total, status: code, route: [url], duration: echo_request_duration_seconds}
  # go-zero
  - {counter: http_server_requests_code_total, status: code, route: [path], duration: http_server_requests_duration_ms}
  # Kratos
  - {counter: server_requests_code_total, status: code, route: [operation], duration: server_requests_seconds}
  # prometheus-net
  - {counter: http_requests_received_total, status: code, route: [controller, action], duration: http_request_duration_seconds}
  - {counter: rails_requests_total, status: status, route: [controller, action], duration: rails_request_duration_seconds}
  - {counter: axum_http_requests_total, status: status, route: [endpoint], duration: axum_http_requests_duration_seconds}
  - {counter: caddy_http_request_duration_seconds_count, status: code, duration: caddy_http_request_duration_seconds}
  - {counter: traefik_service_requests_total, status: code, route: [service], duration: traefik_service_request_duration_seconds}
  # gRPC, with the interceptors for Go, with OpenTelemetry, and with Micrometer
  - {counter: grpc_server_handled_total, status: grpc_code, route: [grpc_service, grpc_method], duration: grpc_server_handling_seconds,
     failed: &grpc "(?i)unknown|internal|unavailable|unimplemented|data_?loss|deadline_?exceeded"}
  - {counter: grpc_server_call_duration_seconds_count, status: grpc_status, route: [grpc_method],
     duration: grpc_server_call_duration_seconds, failed: *grpc}
  - {counter: grpc_server_processing_duration_seconds_count, status: statusCode, route: [service], failed: *grpc}

own:
  - kind: rule-group
    name: "${name}"
    spec:
      title: {en: Requests of applications, zh: 应用的请求}
      rules:
        - alert: RequestsFail
          expr: watchkeep:sustained_errors:ratio > 0.05
          for: 2m
          keep_firing_for: 5m
          labels: {severity: critical}
          annotations:
            summary: {en: "Requests to {{ $labels.instance }} fail", zh: "发往 {{ $labels.instance }} 的请求失败"}
        - alert: RequestsSlow
          expr: watchkeep:slowdown:max > 3
          for: 10m
          keep_firing_for: 5m
          labels: {severity: warning}
          annotations:
            summary: {en: "A route of {{ $labels.instance }} is slower than usual", zh: "{{ $labels.instance }} 的某个路由比平时慢"}
            description:
              en: Usual is the median of the last day. So this alert also ends once the route has been slow for half of that time, or is hardly used.
              zh: “平时”指最近一天的中位数。因此，该路由有一半时间都很慢，或几乎没有请求时，此告警也会结束。
        - alert: RequestsStopped
          # This series exists only for the monitors that a threshold selects.
          expr: watchkeep:requests:missing > 20
          labels: {severity: critical}
          annotations:
            summary: {en: "{{ $labels.instance }} gets no requests", zh: "{{ $labels.instance }} 没有收到请求"}

dashboard: prometheus

checks:
  RequestsFail: {text: {en: "More than {} of requests fail", zh: "请求失败率超过 {}"}, unit: ratio}
  RequestsSlow: {text: {en: "A route takes more than {} times as long as usual", zh: "某个路由的耗时超过平时的 {} 倍"}}
  RequestsStopped: {text: {en: "No requests for ten minutes, where more than {} are usual", zh: "十分钟内没有请求，而平时超过 {} 个"}}

# The crate `render` tests them together with the recording rules.
first_steps:
  RequestsFail:
    text:
      en: "Compare the start with the last deployment. If only some routes fail, look at what they depend on."
      zh: "将开始时间与最近一次发布对照。如果只有部分路由失败，请检查它们依赖的服务。"
  RequestsSlow:
    text:
      en: "See on its page whether that route gets more requests. If not, look at what it waits for."
      zh: "在监控项页面查看该路由的请求量是否增加。如果没有，请排查它在等待什么。"
  RequestsStopped:
    text:
      en: "Look at what lies before it: the load balancer, its name in DNS, and its callers."
      zh: "检查它的上游：负载均衡、DNS 记录和调用方。"

tests:
  - name: each alert waits, and outlasts a short improvement
    interval: 1m
    input_series:
      - {series: 'watchkeep:sustained_errors:ratio{instance="a"}', values: "0.3x11 0x9"}
      - {series: 'watchkeep:slowdown:max{instance="a"}', values: "5x11 1x9"}
      - {series: 'watchkeep:requests:missing{instance="a"}', values: "0 600x2 0x16"}
    alert_rule_test:
      - eval_time: 2m
        alertname: RequestsStopped
        exp_alerts: [{exp_labels: {severity: critical, instance: a}, exp_annotations: {summary: a gets no requests}}]
      - {eval_time: 1m, alertname: RequestsFail, exp_alerts: []}
      - {eval_time: 9m, alertname: RequestsSlow, exp_alerts: []}
      - eval_time: 14m
        alertname: RequestsFail
        exp_alerts: [{exp_labels: {severity: critical, instance: a}, exp_annotations: {summary: Requests to a fail}}]
    promql_expr_test:
      - {expr: 'count(ALERTS{alertstate="firing"})', eval_time: 14m, exp_samples: [{labels: "{}", value: 2}]}
      - {expr: ALERTS, eval_time: 20m, exp_samples: []}

manual:
  en: |
    # Requests of applications

    Watchkeep finds the request counter among an application's metrics: of an endpoint, a Java service, an application in a
    container, or a sender. The monitor's page then shows requests, failures, response times and routes.

    | alert | fires if |
    | --- | --- |
    | `RequestsFail`, critical | for two minutes, over 5% of the requests fail, both of the latest and of those in ten minutes. Three failures are forgiven |
    | `RequestsSlow`, warning | for ten minutes, a route's mean time is over 0.3 s and three times its median of the last day. It covers the 30 busiest routes, from four requests a minute |
    | `RequestsStopped`, critical; off by default | there was no request for ten minutes, but over 20 in ten minutes of the hour before, and at this time last week |

    Failures are HTTP 5xx, and gRPC's Unknown, Internal, Unavailable, Unimplemented, DataLoss and DeadlineExceeded. Routes
    such as `/metrics`, `/health`, `/ready`, `/ping` and `/actuator` are left out. `RequestsFail` ends five minutes after requests succeed
    again, and not because they have stopped. If the counter disappears, as after a restart without any request, it ends as
    *gone*. Its text has the true share; its value and graph have the lower one that is compared. It misses a failing route with
    under 5% of the traffic. Change or switch off an alert on the monitor's page, which lists `RequestsSlow` after half an hour
    of requests. Percentiles are estimated from buckets, and are too high for responses that are faster than the first bucket.

    The page can count replicas together: the addresses of one target, or a project's targets in a job with a name of its own.
    It also switches `RequestsStopped` on, and chooses another counter or none. Both are [thresholds](thresholds.md):

    ```text
    {project: shop, monitors: [cart], alert: RequestsStopped, value: 20}
    {project: shop, monitors: [cart], alert: RequestsFail, matchers: ['source="pay_requests_total"'], never: true}
    ```

    Monitors from before 0.6.0, and those that were imported with rules, get the alerts with this line. Their pages show how
    often `RequestsFail` would have fired. It then replaces `JavaRequestsFail` and its thresholds.

    ```
    watchkeep monitor requests --add-alerts
    ```

    ## If nothing is recognised

    Many libraries have no series before the first request. If the application counts none, add one of these:

    | framework | library | code |
    | --- | --- | --- |
    | FastAPI | `prometheus-fastapi-instrumentator` | `Instrumentator().instrument(app).expose(app)` |
    | Flask | `prometheus-flask-exporter` | `PrometheusMetrics(app)` |
    | Django | `django-prometheus` | its two middlewares, and `include("django_prometheus.urls")` |
    | Express | `express-prom-bundle` | `app.use(promBundle({includePath: true}))` |
    | Fastify | `fastify-metrics` | `await app.register(metrics)` |
    | Go | `promhttp` | `InstrumentHandlerCounter`, with the labels `code` and `handler`. It counts no panics |
    | Spring Boot | Micrometer | see `watchkeep manual java` |

    These, OpenTelemetry for Python and gRPC for Go were tested. The names of gin, echo, go-zero, Kratos, prometheus-net, yabeda, axum,
    Caddy and Traefik are known, but untested. Without a known name, any counter of requests with an HTTP status is read, even
    one of outgoing calls. For anything else, add a row to `requests` in a [pack of your own](packs.md):

    ```text
    requests:
      - {counter: orders_handled_total, status: result, failed: "error|timeout", route: [step], duration: order_seconds}
    ```

    Without `failed`, the status is HTTP's. `duration` is a histogram or summary, in seconds unless its name has `_ms` or `_milliseconds`.
  zh: |
    # 应用的请求

    Watchkeep 会在应用的指标中找出请求计数器，适用于指标端点、Java 服务、容器中的应用和推送方。监控项页面随即显示请求量、失败率、响应时间和路由。

    | 告警 | 触发条件 |
    | --- | --- |
    | `RequestsFail`，严重 | 最新的请求和十分钟内的请求，失败率都超过 5%，并持续两分钟。其中三次失败不计 |
    | `RequestsSlow`，警告 | 某个路由的平均耗时超过 0.3 秒，且超过最近一天中位数的三倍，并持续十分钟。适用于请求最多的 30 个路由，每分钟至少四次请求 |
    | `RequestsStopped`，严重；默认关闭 | 十分钟内没有请求，而此前一小时和上周同一时间每十分钟都超过 20 个 |

    失败指 HTTP 5xx，以及 gRPC 的 Unknown、Internal、Unavailable、Unimplemented、DataLoss 和 DeadlineExceeded。`/metrics`、`/health`、`/ready`、`/ping`、`/actuator` 等路由不计入。请求恢复成功五分钟后 `RequestsFail` 才会结束，没有请求不算恢复。如果计数器消失（例如重启后没有任何请求），告警会因序列消失而结束。消息文字中是实际失败率，数值和图中是用于比较的较低值。流量占比不足 5% 的路由失败时不会告警。各条告警都可以在监控项页面上调整或关闭；有请求半小时后，页面才会列出 `RequestsSlow`。分位数由直方图的桶估算，响应快于第一个桶时会偏高。

    页面可以合并统计副本，即同一采集目标的各个地址，或同一项目中使用同一自定义采集任务的目标。页面上还可以开启 `RequestsStopped`、改用其他计数器或不使用计数器。这两项设置都是[阈值](thresholds.md)：

    ```text
    {project: shop, monitors: [cart], alert: RequestsStopped, value: 20}
    {project: shop, monitors: [cart], alert: RequestsFail, matchers: ['source="pay_requests_total"'], never: true}
    ```

    0.6.0 之前添加的监控项，以及连同规则一起导入的监控项，需用以下命令添加告警；它们的页面会显示 `RequestsFail` 过去会触发多少次。之后 `RequestsFail` 会取代 `JavaRequestsFail` 及其阈值。

    ```
    watchkeep monitor requests --add-alerts
    ```

    ## 未识别出请求指标

    许多库在收到第一个请求前没有任何序列。如果应用尚未统计请求，请添加以下之一：

    | 框架 | 库 | 代码 |
    | --- | --- | --- |
    | FastAPI | `prometheus-fastapi-instrumentator` | `Instrumentator().instrument(app).expose(app)` |
    | Flask | `prometheus-flask-exporter` | `PrometheusMetrics(app)` |
    | Django | `django-prometheus` | 它的两个中间件，以及 `include("django_prometheus.urls")` |
    | Express | `express-prom-bundle` | `app.use(promBundle({includePath: true}))` |
    | Fastify | `fastify-metrics` | `await app.register(metrics)` |
    | Go | `promhttp` | `InstrumentHandlerCounter`，带 `code` 和 `handler` 标签。它不统计 panic |
    | Spring Boot | Micrometer | 见 `watchkeep manual java` |

    以上各库、Python 的 OpenTelemetry 和 Go 的 gRPC 经过测试。gin、echo、go-zero、Kratos、prometheus-net、yabeda、axum、Caddy 和 Traefik 的指标名称已收录，但未经测试。没有已收录的名称时，会读取任何带 HTTP 状态码的请求计数器，即使它统计的是对外调用。其他情况请在[自己的监控包](packs.md)的 `requests` 中添加一行：

    ```text
    requests:
      - {counter: orders_handled_total, status: result, failed: "error|timeout", route: [step], duration: order_seconds}
    ```

    不写 `failed` 时，状态按 HTTP 状态码处理。`duration` 是直方图或摘要，单位为秒；名称含 `_ms` 或 `_milliseconds` 时为毫秒。
