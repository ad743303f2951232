# Metrics: blackbox_exporter, which every node runs.
name: http
title: {en: Websites, zh: 网站}
monitor: {type: website, up: probe_success, alert: WebsiteDown}
about:
  en: Whether pages answer, how fast they are, and when their certificates end.
  zh: 网页能否访问、响应速度以及证书何时到期。

fields:
  - name: targets
    type: list
    title: {en: Addresses, zh: 网址}
    help: {en: "Such as https://www.shop.example/", zh: "例如 https://www.shop.example/"}
  - name: project
    type: project
    title: {en: Project, zh: 项目}

own:
  - kind: target
    name: "${name}"
    spec: {job: blackbox-http, project: "${project}", targets: "${targets}"}

shared:
  - kind: scrape-job
    name: blackbox-http
    spec:
      metrics_path: /probe
      params: {module: [http_2xx]}
      relabel_configs:
        - {source_labels: [__address__], target_label: __param_target}
        - {source_labels: [__param_target], target_label: instance}
        - {target_label: __address__, replacement: blackbox_exporter}
  - kind: rule-group
    name: blackbox-http
    spec:
      title: {en: Websites, zh: 网站}
      rules:
        - alert: WebsiteDown
          expr: probe_success{job="blackbox-http"} == 0
          for: 2m
          labels: {severity: critical}
          annotations:
            summary: {en: "{{ $labels.instance }} cannot be reached", zh: "{{ $labels.instance }} 无法访问"}
        - alert: WebsiteSlow
          expr: avg_over_time(probe_duration_seconds{job="blackbox-http"}[10m]) > 3
          for: 5m
          labels: {severity: warning}
          annotations:
            summary:
              en: "{{ $labels.instance }} takes {{ $value | humanizeDuration }} to answer"
              zh: "{{ $labels.instance }} 的响应时间达到 {{ $value | humanizeDuration }}"
        - alert: WebsiteCertificateEnds
          expr: probe_ssl_earliest_cert_expiry{job="blackbox-http"} < time() + 14 * 86400
          for: 10m
          labels: {severity: warning}
          annotations:
            summary:
              en: "The certificate of {{ $labels.instance }} is valid until {{ $value | humanizeTimestamp }}"
              zh: "{{ $labels.instance }} 的证书有效期至 {{ $value | humanizeTimestamp }}"

dashboard: probes

tests:
  - name: nothing fires where all is well
    interval: 1m
    input_series:
      - {series: 'probe_success{job="blackbox-http",instance="https://a.example/"}', values: "1x60"}
      - {series: 'probe_duration_seconds{job="blackbox-http",instance="https://a.example/"}', values: "0.2x60"}
      - {series: 'probe_ssl_earliest_cert_expiry{job="blackbox-http",instance="https://a.example/"}', values: "5184000x60"}
      # Of another job.
      - {series: 'probe_success{job="ours",instance="https://b.example/"}', values: "0x60"}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 50m, exp_samples: []}
  - name: each rule fires
    interval: 1m
    input_series:
      - {series: 'probe_success{job="blackbox-http",instance="https://a.example/"}', values: "0x60"}
      - {series: 'probe_duration_seconds{job="blackbox-http",instance="https://b.example/"}', values: "4x60"}
      - {series: 'probe_ssl_earliest_cert_expiry{job="blackbox-http",instance="https://c.example/"}', values: "864000x60"}
    alert_rule_test:
      - eval_time: 30m
        alertname: WebsiteDown
        exp_alerts:
          - exp_labels: {severity: critical, job: blackbox-http, instance: "https://a.example/"}
            exp_annotations: {summary: "https://a.example/ cannot be reached"}
      - eval_time: 30m
        alertname: WebsiteSlow
        exp_alerts:
          - exp_labels: {severity: warning, job: blackbox-http, instance: "https://b.example/"}
            exp_annotations: {summary: "https://b.example/ takes 4s to answer"}
      - eval_time: 30m
        alertname: WebsiteCertificateEnds
        exp_alerts:
          - exp_labels: {severity: warning, job: blackbox-http, instance: "https://c.example/"}
            exp_annotations:
              summary: "The certificate of https://c.example/ is valid until 1970-01-11 00:00:00 +0000 UTC"

manual:
  en: |
    # Websites

    Every node that runs Prometheus asks for the page itself; nothing is installed anywhere:

    ```
    watchkeep monitor http https://www.shop.example/ https://api.shop.example/health --project shop
    ```

    A page is up if it answers with a status from 200 to 299 within five seconds, after redirects, and if
    its certificate is valid.

    | if it does not work | what to do |
    | --- | --- |
    | the page asks for a login | monitor a path that does not, such as `/health` |
    | only nodes cannot reach it | let the nodes out through the firewall: they ask, not your browser |
  zh: |
    # 网站

    运行 Prometheus 的节点会直接访问网页，不需要安装任何东西：

    ```
    watchkeep monitor http https://www.shop.example/ https://api.shop.example/health --project shop
    ```

    跟随重定向后，五秒内返回 200 到 299 的状态码且证书有效，即视为正常。

    | 遇到的问题 | 处理方法 |
    | --- | --- |
    | 网页需要登录 | 改为监控不需要登录的路径，例如 `/health` |
    | 只有节点访问不了 | 请在防火墙上放行节点的出站访问：发起访问的是节点，而不是你的浏览器 |
