# Metrics: blackbox_exporter, which every node runs.
name: http
title: {en: Websites, zh: 网站}
monitor: {type: website, up: probe_success, alert: WebsiteDown}
about:
  en: Uptime, response time and certificate expiry.
  zh: 网页能否访问、响应速度以及证书何时到期。

fields:
  - name: targets
    type: list
    example: https://shop.example.org/health
    title: {en: Addresses, zh: 网址}
    help: {en: "Such as https://www.shop.example/", zh: "例如 https://www.shop.example/"}
  - name: project
    type: project
    title: {en: Project, zh: 项目}
  - name: hosts
    type: hosts
    title: {en: Check from machines, zh: 从这些主机检查}
    help: {en: "For what the nodes cannot reach, as in an office. Default: the nodes, which alone can test it before saving.", zh: 用于节点无法访问的地址，例如办公室内部。默认由节点检查；只有这时才能在保存前测试。}
    optional: true
    advanced: true
  - name: status
    type: list
    title: {en: Accepted status codes, zh: 接受的状态码}
    help: {en: "Such as 200-299, 401. Default: 200-299.", zh: "例如 200-299, 401。留空表示 200 到 299。"}
    optional: true
    advanced: true
  - name: contains
    title: {en: Text that must appear, zh: 必须包含的文本}
    optional: true
    advanced: true
  - name: excludes
    title: {en: Text that must not appear, zh: 不得包含的文本}
    optional: true
    advanced: true
  - name: json_path
    title: {en: Field in a JSON response, zh: JSON 响应中的字段}
    help: {en: "Such as components.db.status. Cannot be combined with the two texts.", zh: "例如 components.db.status。不能与上面两项文本同时使用。"}
    needs: json_value
    optional: true
    advanced: true
  - name: json_value
    title: {en: Value of that field, zh: 该字段应有的值}
    help: {en: "Such as UP, true or 3.", zh: "例如 UP、true 或 3。"}
    needs: json_path
    optional: true
    advanced: true
  - name: method
    title: {en: Method, zh: 请求方法}
    choices: [GET, HEAD, POST, PUT, PATCH, DELETE, OPTIONS]
    optional: true
    advanced: true
  - name: headers
    type: headers
    title: {en: Headers, zh: 请求头}
    help: {en: "One on each line, such as Accept: application/json. Everyone in the project can read them.", zh: "每行一个，例如 Accept: application/json。项目中的所有人都能看到。"}
    optional: true
    advanced: true
  - name: body
    type: lines
    title: {en: Request body, zh: 请求体}
    optional: true
    advanced: true
  - name: user
    title: {en: User name, zh: 用户名}
    help: {en: "With a login, headers, a body or a condition on the page, redirects are not followed.", zh: "设置了登录信息、请求头、请求体或页面内容条件时，不会跟随重定向。"}
    needs: password
    optional: true
    advanced: true
  - name: password
    type: secret
    title: {en: Password, zh: 密码}
    needs: user
    optional: true
    advanced: true
  - name: token
    type: secret
    title: {en: Bearer token, zh: Bearer 令牌}
    help: {en: "Instead of a user name and password.", zh: "用于代替用户名和密码。"}
    optional: true
    advanced: true
  - name: ca
    type: lines
    title: {en: Private CA certificate, zh: 自有证书颁发机构}
    help: {en: "Its certificate, as PEM text.", zh: "该机构的证书，PEM 格式。"}
    optional: true
    advanced: true
  - name: insecure
    type: flag
    title: {en: Accept any certificate, zh: 接受任何证书}
    optional: true
    advanced: true
  - name: interval
    title: {en: Check every, zh: 检查间隔}
    help: {en: "From 5s to 4m. Default: the scrape interval, usually 15s.", zh: "5s 到 4m。默认为抓取间隔，通常是 15s。"}
    optional: true
    advanced: true
  - name: alert_after
    title: {en: Alert after, zh: 告警等待时间}
    help: {en: "How long the site must be down, such as 5m. Default: 2 minutes.", zh: "网站持续不可用多久后告警，例如 5m。默认为 2 分钟。"}
    optional: true
    advanced: true

own:
  - kind: secret
    name: "${name}-password"
    when: password
    spec:
      title: {en: "Password for ${name}", zh: "${name} 的密码"}
      project: "${project}"
    value: "${password}"
  - kind: secret
    name: "${name}-token"
    when: token
    spec:
      title: {en: "Token for ${name}", zh: "${name} 的令牌"}
      project: "${project}"
    value: "${token}"
  - kind: target
    name: "${name}"
    unless: hosts
    spec:
      job: blackbox-http
      project: "${project}"
      targets: "${targets}"
      check: &check
        status: "${status}"
        contains: "${contains}"
        excludes: "${excludes}"
        json: {path: "${json_path}", equals: "${json_value}"}
        method: "${method}"
        headers: "${headers}"
        body: "${body}"
        basic_auth: {when: password, username: "${user}", password_secret: "${name}-password"}
        authorization: {when: token, credentials_secret: "${name}-token"}
        ca: "${ca}"
        insecure_skip_verify: "${insecure}"
        interval: "${interval}"
        alert_after: "${alert_after}"
  - kind: exporter
    name: "${name}"
    when: hosts
    spec:
      program: blackbox_exporter
      hosts: "${hosts}"
      project: "${project}"
      asks: {path: /probe, job: blackbox-http, targets: "${targets}", check: *check}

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
            summary: {en: "{{ $labels.instance }} is down", zh: "{{ $labels.instance }} 不可用"}
        - alert: WebsiteSlow
          expr: avg_over_time(probe_duration_seconds{job="blackbox-http"}[10m]) > 3
          for: 5m
          labels: {severity: warning}
          annotations:
            summary:
              en: "{{ $labels.instance }} takes {{ $value | humanizeDuration }} to respond"
              zh: "{{ $labels.instance }} 的响应时间达到 {{ $value | humanizeDuration }}"
        - alert: WebsiteCertificateEnds
          expr: probe_ssl_earliest_cert_expiry{job="blackbox-http"} < time() + 14 * 86400
          for: 10m
          labels: {severity: warning}
          annotations:
            summary:
              en: "The certificate of {{ $labels.instance }} expires on {{ $value | humanizeTimestamp }}"
              zh: "{{ $labels.instance }} 的证书有效期至 {{ $value | humanizeTimestamp }}"

dashboard: probes

checks:
  WebsiteDown: {text: {en: Website is down, zh: 网站不可用}}
  WebsiteSlow: {text: {en: "Response time above {}", zh: "响应时间超过 {}"}, unit: seconds}
  WebsiteCertificateEnds: {text: {en: "Certificate expires within {}", zh: "证书将在 {}内到期"}, unit: days_left}

first_steps:
  WebsiteDown:
    text:
      en: "Request it from another machine, to tell a fault of the site from one of the network."
      zh: "从另一台机器访问它，以区分是网站故障还是网络故障。"
    command: "curl -sS -m 10 -o /dev/null -w '%{http_code} in %{time_total} s\\n' ${address}"
  WebsiteSlow:
    text:
      en: "See which phase takes the time: the name lookup, the connection or the server's response."
      zh: "查看时间花在哪个阶段：域名解析、建立连接还是服务端响应。"
    command: "curl -sS -m 30 -o /dev/null -w 'name %{time_namelookup}, connect %{time_connect}, response %{time_starttransfer}\\n' ${address}"
  WebsiteCertificateEnds:
    text:
      en: "Renew the certificate. If that is done, the server still has the old one: reload it."
      zh: "请续期证书。如果已经续期，说明服务端仍在使用旧证书，请重新加载。"
    command: "openssl s_client -connect ${host}:${port} -servername ${host} </dev/null | openssl x509 -noout -subject -issuer -dates"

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
            exp_annotations: {summary: "https://a.example/ is down"}
      - eval_time: 30m
        alertname: WebsiteSlow
        exp_alerts:
          - exp_labels: {severity: warning, job: blackbox-http, instance: "https://b.example/"}
            exp_annotations: {summary: "https://b.example/ takes 4s to respond"}
      - eval_time: 30m
        alertname: WebsiteCertificateEnds
        exp_alerts:
          - exp_labels: {severity: warning, job: blackbox-http, instance: "https://c.example/"}
            exp_annotations:
              summary: "The certificate of https://c.example/ expires on 1970-01-11 00:00:00 +0000 UTC"

manual:
  en: |
    # Websites

    The nodes request the page, so nothing is installed anywhere:

    ```
    watchkeep monitor http https://www.shop.example/ https://api.shop.example/health --project shop
    ```

    A page is up if it responds with a status from 200 to 299 within five seconds, after redirects, and if
    its certificate is valid. *More options* in the form, or `--set`, change that:

    ```
    watchkeep monitor http https://shop.example/health --project shop --set contains=OK --set alert_after=5m
    watchkeep monitor http https://wiki.corp.example/ --project shop --set user=probe --set ca="$(cat ca.pem)"
    ```

    | field | meaning | in the target's `check` |
    | --- | --- | --- |
    | `hosts` | [hosts that check it](hosts.md#machines-that-only-connect-outwards) instead of the nodes; `--host` on the command line | it is then an `exporter`, with `asks.check` |
    | `status` | accepted codes, such as `200-299,401` | `status` |
    | `contains`, `excludes` | text that the body must, or must not, have; case matters | the same |
    | `json_path`, `json_value` | a value in a JSON body, such as `db.status` and `UP`; not together with a text | `json.path`, `json.equals` |
    | `method`, `headers`, `body` | the request; a header is `Name: value` | the same |
    | `user`, `password` | a login; the password is asked for, and kept as a secret of the project | `basic_auth` |
    | `token` | a bearer token, from `--secret-file token=FILE` | `authorization` |
    | `ca` | certificate of your own authority, as PEM text | `ca` |
    | `insecure` | `true` accepts any certificate | `insecure_skip_verify` |
    | `interval` | time between two checks, from `5s` to `4m` | `interval` |
    | `alert_after` | how long the site must be down before it alerts; the alert gets this as a label | `alert_after` |
    | not in the form | how long a response may take, up to the timeout of the scrape; `5s` unless set | `timeout` |

    A login, headers and a body go to the check's own addresses only. Such a check follows no redirect at all, and
    neither does one with another method than `GET` or `HEAD`, one that accepts a 3xx code, or one with a
    condition on the page, which may have up to 10 MB.
    A check uses the interval and `scrape_timeout` of its scrape job, but not its relabelling.

    | if it does not work | what to do |
    | --- | --- |
    | a check with a login or a condition on the page gets status 301 or 302 | enter the address that the redirect leads to |
    | only nodes cannot reach it | let the nodes out through the firewall, or check it from a host |
  zh: |
    # 网站

    运行 Prometheus 的节点会直接访问网页，不需要安装任何东西：

    ```
    watchkeep monitor http https://www.shop.example/ https://api.shop.example/health --project shop
    ```

    跟随重定向后，五秒内返回 200 到 299 的状态码且证书有效，即视为正常。可以通过表单中的*更多选项*或 `--set` 来调整：

    ```
    watchkeep monitor http https://shop.example/health --project shop --set contains=OK --set alert_after=5m
    watchkeep monitor http https://wiki.corp.example/ --project shop --set user=probe --set ca="$(cat ca.pem)"
    ```

    | 字段 | 含义 | 在目标的 `check` 中 |
    | --- | --- | --- |
    | `hosts` | 代替节点[执行检查的主机](hosts.md#只能向外连接的机器)；命令行中为 `--host` | 此时是带 `asks.check` 的 `exporter` |
    | `status` | 接受的状态码，例如 `200-299,401` | `status` |
    | `contains`, `excludes` | 响应体必须包含或不得包含的文本，区分大小写 | 同名 |
    | `json_path`, `json_value` | JSON 响应体中的值，例如 `db.status` 和 `UP`；不能与文本同时使用 | `json.path`, `json.equals` |
    | `method`, `headers`, `body` | 请求内容；请求头写作 `Name: value` | 同名 |
    | `user`, `password` | 登录信息；密码会提示输入，并保存为项目的密钥 | `basic_auth` |
    | `token` | Bearer 令牌，通过 `--secret-file token=FILE` 提供 | `authorization` |
    | `ca` | 自有证书颁发机构的证书，PEM 格式 | `ca` |
    | `insecure` | 设为 `true` 时接受任何证书 | `insecure_skip_verify` |
    | `interval` | 两次检查的间隔，`5s` 到 `4m` | `interval` |
    | `alert_after` | 网站持续不可用多久后告警；告警会带上这个标签 | `alert_after` |
    | 不在表单中 | 等待响应的时长，不超过采集的超时；默认 `5s` | `timeout` |

    登录信息、请求头和请求体只会发往该检查自己的地址，因此这类检查完全不跟随重定向。设置了页面内容条件、使用 `GET`、`HEAD` 以外的方法，
    或接受 3xx 状态码的检查同样不跟随。需要查找内容的响应体最大为 10 MB。检查沿用所属采集任务的间隔和 `scrape_timeout`，但不使用它的重新标记规则。

    | 遇到的问题 | 处理方法 |
    | --- | --- |
    | 带登录信息或页面内容条件的检查得到 301 或 302 | 改填重定向之后的地址 |
    | 只有节点访问不了 | 请在防火墙上放行节点的出站访问，或改为从主机检查 |
