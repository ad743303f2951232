# Metrics: Prometheus' own `up`, and `probe_success` of any blackbox_exporter.
name: endpoint
title: {en: Endpoints and custom probes, zh: 指标端点和自定义探测}
monitor: {type: application, alert: EndpointDown}
about:
  en: Alerts for targets and probes that are down and belong to no other pack.
  zh: 不属于其他监控包的采集目标或探测不可用时告警。

own:
  - kind: rule-group
    name: "${name}"
    spec:
      title: {en: Endpoints and custom probes, zh: 指标端点和自定义探测}
      rules:
        - alert: EndpointDown
          # Jobs of the built-in packs, exporters and pushed series are left out by name. Other rules for the same outage
          # are known by their alerts, which are pending from the same scrape on. One that fires already goes on.
          # As in DeviceDown, nothing is known of a target while the exporter that polls it is down.
          expr: >-
            up{job!~"watchkeep(:.+)?|node|node_exporter|windows|java|haproxy|rabbitmq|snmp_exporter|blackbox_exporter|blackbox-(http|tcp|icmp|dns|certificate)",
            exporter="", sender=""} == 0
            unless on (project, job, instance) (
            ALERTS{alertname=~".+Down", alertname!~"EndpointDown|DependencyDown"}
            unless on (project, job, instance) ALERTS{alertname="EndpointDown", alertstate="firing"}
            )
            unless on (project, host, via) label_replace(label_replace(
            max by (project, instance, exporter) (up{exporter!=""}) == 0, "via", "$1", "exporter", "(.+)"), "host", "$1", "instance", "(.+)")
            unless on (project, host, via) (
            label_replace(up{exporter!="",via=""} == 0, "via", "$1", "exporter", "(.+)")
            and label_replace(up{exporter!="",via=""}, "via", "$1", "instance", "(.+)"))
          for: 2m
          labels: {severity: critical}
          annotations:
            summary:
              en: "{{ $labels.instance }} cannot be scraped"
              zh: "无法采集 {{ $labels.instance }}"
        - alert: ProbeFails
          expr: probe_success{job!~"blackbox-(http|tcp|icmp|dns|certificate)", sender=""} == 0
          for: 2m
          labels: {severity: critical}
          annotations:
            summary: {en: "The probe of {{ $labels.instance }} fails", zh: "对 {{ $labels.instance }} 的检查失败"}
        - alert: ScrapedServerDown
          # An exporter that is scraped as a plain target does not bring its pack. This yields as EndpointDown does.
          expr: >-
            (redis_up{exporter="", sender=""} == 0 or mysql_up{exporter="", sender=""} == 0
            or pg_up{exporter="", sender=""} == 0 or nginx_up{exporter="", sender=""} == 0
            or apache_up{exporter="", sender=""} == 0 or kafka_brokers{exporter="", sender=""} == 0
            or max without (cluster_role) (mongodb_up{exporter="", sender=""}) == 0
            or max without (collector) (elasticsearch_scrape_success{exporter="", sender=""}) == 0)
            unless on (project, job, instance) (
            ALERTS{alertname=~".+Down", alertname!~"ScrapedServerDown|DependencyDown"}
            unless on (project, job, instance) ALERTS{alertname="ScrapedServerDown", alertstate="firing"}
            )
          for: 2m
          labels: {severity: critical}
          annotations:
            summary:
              en: "{{ $labels.job }} on {{ $labels.instance }} cannot reach its server"
              zh: "{{ $labels.instance }} 上的 {{ $labels.job }} 无法访问其服务"

dashboard: prometheus

checks:
  EndpointDown: {text: {en: Cannot be scraped, zh: 无法抓取}}
  ProbeFails: {text: {en: Probe fails, zh: 探测失败}}
  ScrapedServerDown: {text: {en: Cannot reach its server, zh: 无法访问其服务}}

first_steps:
  EndpointDown:
    text:
      en: "See whether it responds. If it does, the monitor's page has the error of the scrape."
      zh: "确认它是否有响应。如果有，请在监控项页面查看采集错误。"
    command: "curl -sS -m 10 -o /dev/null -w '%{http_code} in %{time_total} s\\n' ${address}"
  ProbeFails:
    text:
      en: "Try it from another machine, to tell a fault of the service from one of the network."
      zh: "从另一台机器访问它，以区分是服务故障还是网络故障。"
  ScrapedServerDown:
    text:
      en: "Check that the server runs. If it does, the exporter's log says why it cannot sign in."
      zh: "确认服务器正在运行。如果在运行，exporter 的日志会说明无法登录的原因。"

tests:
  - name: an endpoint is reported once, by this rule or by a more specific one
    interval: 1m
    input_series:
      - {series: 'up{job="cart",instance="a:80",project="shop"}', values: "1x5 0x10"}
      - {series: 'up{job="own",instance="b:80",project="shop"}', values: "1x5 0x10"}
      - {series: 'ALERTS{alertname="OwnDown",alertstate="pending",job="own",instance="b:80",project="shop"}', values: "_x6 1x10"}
      # Another project's alert suppresses nothing, and neither does one that comes after this one has fired.
      - {series: 'ALERTS{alertname="OwnDown",alertstate="firing",job="cart",instance="a:80",project="bank"}', values: "1x16"}
      - {series: 'ALERTS{alertname="LateDown",alertstate="firing",job="cart",instance="a:80",project="shop"}', values: "_x10 1x6"}
      - {series: 'up{job="node",instance="c:9100"}', values: "0x16"}
      - {series: 'up{job="watchkeep:jobs",instance="backup"}', values: "0x16"}
      - {series: 'up{job="redis_exporter",instance="c",exporter="cache"}', values: "0x16"}
      - {series: 'up{job="pod",instance="d",sender="kubernetes"}', values: "0x16"}
    alert_rule_test:
      - {eval_time: 7m, alertname: EndpointDown, exp_alerts: []}
      - eval_time: 14m
        alertname: EndpointDown
        exp_alerts:
          - exp_labels: {severity: critical, job: cart, instance: "a:80", project: shop}
            exp_annotations: {summary: "a:80 cannot be scraped"}
  - name: a website that a host checks
    interval: 1m
    input_series:
      - {series: 'probe_success{job="blackbox_exporter",instance="http://intranet.example",via="office"}', values: "1x5 0x10"}
      - {series: 'probe_success{job="blackbox-http",instance="https://a.example/"}', values: "0x16"}
    alert_rule_test:
      - eval_time: 9m
        alertname: ProbeFails
        exp_alerts:
          - exp_labels: {severity: critical, job: blackbox_exporter, instance: "http://intranet.example", via: office}
            exp_annotations: {summary: "The probe of http://intranet.example fails"}
  - name: a server behind an imported exporter is reported once
    interval: 1m
    input_series:
      - {series: 'redis_up{job="cache",instance="a:9121",project="shop"}', values: "1x5 0x10"}
      - {series: 'pg_up{job="db",instance="b:9187",project="shop"}', values: "1x5 0x10"}
      - {series: 'ALERTS{alertname="PostgresDown",alertstate="pending",job="db",instance="b:9187",project="shop"}', values: "_x6 1x10"}
      - {series: 'redis_up{job="redis_exporter",instance="c",exporter="cache"}', values: "0x16"}
    alert_rule_test:
      - {eval_time: 7m, alertname: ScrapedServerDown, exp_alerts: []}
      - eval_time: 9m
        alertname: ScrapedServerDown
        exp_alerts:
          - exp_labels: {severity: critical, job: cache, instance: "a:9121", project: shop}
            exp_annotations: {summary: "cache on a:9121 cannot reach its server"}
  - name: a dead exporter takes down nothing that it polls, and hides nothing that another one polls
    interval: 1m
    input_series:
      # Dead on the nodes, and alive on a host.
      - {series: 'up{job="ipmi_exporter",instance="core",exporter="core"}', values: "0x10"}
      - {series: 'up{job="ipmi_exporter",instance="unknown-1",via="core"}', values: "0x10"}
      - {series: 'up{job="ipmi_exporter",instance="ops-1",exporter="core"}', values: "1x10"}
      - {series: 'up{job="ipmi_exporter",instance="down-1",via="core",host="ops-1"}', values: "0x10"}
      # The other way round.
      - {series: 'up{job="ipmi_exporter",instance="edge",exporter="edge"}', values: "1x10"}
      - {series: 'up{job="ipmi_exporter",instance="down-2",via="edge"}', values: "0x10"}
      - {series: 'up{job="ipmi_exporter",instance="ops-1",exporter="edge"}', values: "0x10"}
      - {series: 'up{job="ipmi_exporter",instance="unknown-2",via="edge",host="ops-1"}', values: "0x10"}
      # Another project.
      - {series: 'up{job="ipmi_exporter",instance="edge",exporter="edge",project="bank"}', values: "0x10"}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="EndpointDown"})
        eval_time: 8m
        exp_samples: [{labels: '{instance="down-1"}', value: 1}, {labels: '{instance="down-2"}', value: 1}]

manual:
  en: |
    # Endpoints and custom probes

    `watchkeep monitor endpoint app-1:8080` scrapes `/metrics` there. A URL may have HTTPS, another path and parameters.
    `--set user=NAME` asks for a password, `--set ca=PEM` gives your own authority, and `--set insecure=true` accepts any
    certificate. `--test`, like *Test* in the form, saves nothing: it counts the series, and names the counter of [requests](requests.md).

    In a file, a target with URLs has `scrape`, and a job with no settings but its interval and timeout. `scrape` may be `{}`, or have `basic_auth`,
    `authorization`, `ca` and `insecure_skip_verify`, as [a website's check](http.md) does. With a login, redirects are not followed.
    A developer cannot use a host and port that another project scrapes.

    ```text
    {job: app, project: shop, targets: ["https://gateway.lan/cart/metrics"], scrape: {}}
    ```

    These alerts [come with the first](monitor.md#alerts-come-with-the-monitors) target or probe that belongs to no
    other pack. If they are missing:

    ```
    watchkeep monitor endpoint --add-alerts
    ```

    | alert | fires after two minutes in which |
    | --- | --- |
    | `EndpointDown` | a target cannot be scraped |
    | `ProbeFails` | a probe fails, in a scrape job of your own or in an `exporter` with modules of your own |
    | `ScrapedServerDown` | a target is the exporter of a database, web server or Kafka that has a pack, and cannot reach it |

    `EndpointDown` and `ScrapedServerDown` leave a target to any other alert about it whose name ends in `Down`, such as `HostDown` or your own
    `InstanceDown`, so that an outage is notified once.
  zh: |
    # 指标端点和自定义探测

    `watchkeep monitor endpoint app-1:8080` 会采集该地址的 `/metrics`。也可以写成 URL，带 HTTPS、其他路径和参数。`--set user=NAME` 会提示输入密码，`--set ca=PEM` 指定自有 CA，`--set insecure=true` 接受任何证书。`--test` 与表单中的 *测试* 一样不保存任何内容，只统计序列数并给出[请求](requests.md)计数器的名称。

    写成文件时，使用 URL 的采集目标要带 `scrape`，其采集任务只能设置间隔和超时。`scrape` 可以是 `{}`，也可以像[网站检查](http.md)一样包含 `basic_auth`、`authorization`、`ca` 和 `insecure_skip_verify`。带登录信息时不跟随重定向。开发者不能使用其他项目正在采集的主机和端口。

    ```text
    {job: app, project: shop, targets: ["https://gateway.lan/cart/metrics"], scrape: {}}
    ```

    添加第一个不属于其他监控包的采集目标或探测时，这些告警会[随之添加](monitor.md#告警随监控项添加)。如果没有，请运行：

    ```
    watchkeep monitor endpoint --add-alerts
    ```

    | 告警 | 以下情况持续两分钟后触发 |
    | --- | --- |
    | `EndpointDown` | 无法采集某个目标 |
    | `ProbeFails` | 自定义采集任务中的探测，或使用自定义模块的 `exporter` 的探测失败 |
    | `ScrapedServerDown` | 目标是已有监控包的数据库、Web 服务器或 Kafka 的采集器，但无法访问该服务 |

    如果同一目标已有名称以 `Down` 结尾的其他告警（例如 `HostDown` 或你自己的 `InstanceDown`），`EndpointDown` 和 `ScrapedServerDown` 不会触发，因此一次故障只通知一次。
