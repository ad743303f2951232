# Metrics: blackbox_exporter, which every node runs.
name: certificate
title: {en: Certificates, zh: 证书}
monitor: {type: port, up: probe_success, alert: CertificateUnknown}
about:
  en: When TLS certificates expire, including self-signed ones.
  zh: 服务器证书的到期时间，包括不受浏览器信任的证书。

fields:
  - name: targets
    type: list
    title: {en: Addresses with ports, zh: 地址和端口}
    help: {en: "Such as mail.shop.example:993", zh: "例如 mail.shop.example:993"}
  - name: project
    type: project
    title: {en: Project, zh: 项目}

own:
  - kind: target
    name: "${name}"
    spec: {job: blackbox-certificate, project: "${project}", targets: "${targets}"}

shared:
  - kind: scrape-job
    name: blackbox-certificate
    spec:
      metrics_path: /probe
      params: {module: [certificate]}
      relabel_configs:
        - {source_labels: [__address__], target_label: __param_target}
        - {source_labels: [__param_target], target_label: instance}
        - {target_label: __address__, replacement: blackbox_exporter}
  - kind: rule-group
    name: blackbox-certificate
    spec:
      title: {en: Certificates, zh: 证书}
      rules:
        - alert: CertificateEnds
          expr: probe_ssl_earliest_cert_expiry{job="blackbox-certificate"} < time() + 21 * 86400
          for: 10m
          labels: {severity: warning}
          annotations:
            summary:
              en: "The certificate of {{ $labels.instance }} expires on {{ $value | humanizeTimestamp }}"
              zh: "{{ $labels.instance }} 的证书有效期至 {{ $value | humanizeTimestamp }}"
        - alert: CertificateEndsNow
          expr: probe_ssl_earliest_cert_expiry{job="blackbox-certificate"} < time() + 3 * 86400
          for: 10m
          labels: {severity: critical}
          annotations:
            summary:
              en: "The certificate of {{ $labels.instance }} expires soon, on {{ $value | humanizeTimestamp }}"
              zh: "{{ $labels.instance }} 的证书即将失效，有效期仅至 {{ $value | humanizeTimestamp }}"
        - alert: CertificateUnknown
          expr: probe_success{job="blackbox-certificate"} == 0
          for: 10m
          labels: {severity: warning}
          annotations:
            summary:
              en: "The certificate of {{ $labels.instance }} cannot be read"
              zh: "无法获取 {{ $labels.instance }} 的证书"

dashboard: probes

checks:
  CertificateEnds: {text: {en: "Certificate expires within {}", zh: "证书将在 {}内到期"}, unit: days_left}
  CertificateEndsNow: {text: {en: "Certificate expires within {}", zh: "证书将在 {}内到期"}, unit: days_left}
  CertificateUnknown: {text: {en: No certificate can be read, zh: 无法读取证书}}

first_steps:
  CertificateEnds:
    text:
      en: "Renew the certificate. If that is done, the server still has the old one: reload it."
      zh: "请续期证书。如果已经续期，说明服务端仍在使用旧证书，请重新加载。"
    command: "openssl s_client -connect ${host}:${port} -servername ${host} </dev/null | openssl x509 -noout -subject -issuer -dates"
  CertificateEndsNow:
    text:
      en: "Renew it today, and find out why the usual renewal has not worked."
      zh: "请今天就续期，并查明常规续期为何没有生效。"
    command: "openssl s_client -connect ${host}:${port} -servername ${host} </dev/null | openssl x509 -noout -subject -issuer -dates"
  CertificateUnknown:
    text:
      en: "Check that the port is open and speaks TLS."
      zh: "确认端口已开放并且使用 TLS。"
    command: "openssl s_client -connect ${host}:${port} -servername ${host} </dev/null | openssl x509 -noout -subject -issuer -dates"

tests:
  - name: nothing fires where all is well
    interval: 1m
    input_series:
      - {series: 'probe_success{job="blackbox-certificate",instance="a.example:443"}', values: "1x60"}
      - {series: 'probe_ssl_earliest_cert_expiry{job="blackbox-certificate",instance="a.example:443"}', values: "5184000x60"}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 50m, exp_samples: []}
  - name: each rule fires
    interval: 1m
    input_series:
      - {series: 'probe_success{job="blackbox-certificate",instance="a.example:443"}', values: "0x60"}
      - {series: 'probe_ssl_earliest_cert_expiry{job="blackbox-certificate",instance="b.example:443"}', values: "864000x60"}
      - {series: 'probe_ssl_earliest_cert_expiry{job="blackbox-certificate",instance="c.example:443"}', values: "86400x60"}
    alert_rule_test:
      - eval_time: 30m
        alertname: CertificateUnknown
        exp_alerts:
          - exp_labels: {severity: warning, job: blackbox-certificate, instance: "a.example:443"}
            exp_annotations: {summary: "The certificate of a.example:443 cannot be read"}
      - eval_time: 30m
        alertname: CertificateEnds
        exp_alerts:
          - exp_labels: {severity: warning, job: blackbox-certificate, instance: "b.example:443"}
            exp_annotations:
              summary: "The certificate of b.example:443 expires on 1970-01-11 00:00:00 +0000 UTC"
          - exp_labels: {severity: warning, job: blackbox-certificate, instance: "c.example:443"}
            exp_annotations:
              summary: "The certificate of c.example:443 expires on 1970-01-02 00:00:00 +0000 UTC"
      - eval_time: 30m
        alertname: CertificateEndsNow
        exp_alerts:
          - exp_labels: {severity: critical, job: blackbox-certificate, instance: "c.example:443"}
            exp_annotations:
              summary: "The certificate of c.example:443 expires soon, on 1970-01-02 00:00:00 +0000 UTC"

manual:
  en: |
    # Certificates

    Every node that runs Prometheus connects to the port and reads the certificate; nothing is installed
    anywhere. The certificate may come from your own authority, or have expired:

    ```
    watchkeep monitor certificate mail.shop.example:993 10.0.1.9:8443 --project shop
    ```

    For websites, [http](http.md) watches the certificate as well. The port must speak TLS from the first
    byte: one that begins without it (`STARTTLS`) shows no certificate.
  zh: |
    # 证书

    运行 Prometheus 的节点会连接端口并读取证书，不需要安装任何东西。自建 CA 签发的证书和已过期的证书也可以监控：

    ```
    watchkeep monitor certificate mail.shop.example:993 10.0.1.9:8443 --project shop
    ```

    网站的证书已包含在 [http](http.md) 监控包中。端口必须从连接开始就使用 TLS：先明文再升级（`STARTTLS`）的端口无法读取证书。
