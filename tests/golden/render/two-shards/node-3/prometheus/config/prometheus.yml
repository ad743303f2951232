# Made by Watchkeep from what is declared; changes here are overwritten.
global:
  scrape_interval: 15s
  scrape_timeout: 10s
  evaluation_interval: 15s
  external_labels:
    watchkeep_replica: b
    watchkeep_shard: "0"
rule_files:
- rules/*.yml
alerting:
  alert_relabel_configs:
  - source_labels:
    - cluster
    regex: ^$
    target_label: cluster
    replacement: lab$$1
  - action: labeldrop
    regex: replica|watchkeep_replica|watchkeep_shard
  alertmanagers:
  - scheme: http
    api_version: v2
    timeout: 10s
    basic_auth:
      password_file: /var/lib/watchkeep/components/web.password
      username: watchkeep
    static_configs:
    - targets:
      - 127.0.0.1:9093
  - scheme: http
    api_version: v2
    timeout: 10s
    path_prefix: /alertmanager/1
    authorization:
      credentials_file: /var/lib/watchkeep/run/local-token
    static_configs:
    - targets:
      - 127.0.0.1:8423
  - scheme: http
    api_version: v2
    timeout: 10s
    path_prefix: /alertmanager/2
    authorization:
      credentials_file: /var/lib/watchkeep/run/local-token
    static_configs:
    - targets:
      - 127.0.0.1:8423
scrape_configs:
- job_name: watchkeep
  file_sd_configs:
  - files:
    - /var/lib/watchkeep/components/prometheus/targets/watchkeep.json
    refresh_interval: 30s
  scheme: https
  tls_config:
    ca_file: /var/lib/watchkeep/tls/ca.crt
    cert_file: /var/lib/watchkeep/tls/component.crt
    key_file: /var/lib/watchkeep/tls/component.key
- job_name: watchkeep:jobs
  file_sd_configs:
  - files:
    - /var/lib/watchkeep/components/prometheus/targets/watchkeep:jobs.json
    refresh_interval: 30s
  scheme: https
  tls_config:
    ca_file: /var/lib/watchkeep/tls/ca.crt
    cert_file: /var/lib/watchkeep/tls/component.crt
    key_file: /var/lib/watchkeep/tls/component.key
- job_name: node
  file_sd_configs:
  - files:
    - /var/lib/watchkeep/components/prometheus/targets/node.json
    refresh_interval: 30s
  fallback_scrape_protocol: PrometheusText0.0.4
  relabel_configs:
  - action: hashmod
    modulus: 2
    source_labels:
    - __address__
    target_label: __tmp_watchkeep_shard
  - action: keep
    regex: "0"
    source_labels:
    - __tmp_watchkeep_shard
- job_name: probe
  file_sd_configs:
  - files:
    - /var/lib/watchkeep/components/prometheus/targets/probe.json
    refresh_interval: 30s
  fallback_scrape_protocol: PrometheusText0.0.4
  metrics_path: /probe
  relabel_configs:
  - action: hashmod
    modulus: 2
    source_labels:
    - __address__
    target_label: __tmp_watchkeep_shard
  - action: keep
    regex: "0"
    source_labels:
    - __tmp_watchkeep_shard
  - source_labels:
    - __address__
    target_label: __param_target
  - replacement: 10.0.1.9:9115
    target_label: __address__
