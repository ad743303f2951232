# Made by Watchkeep from what is declared; changes here are overwritten.
global:
  scrape_interval: 15s
  scrape_timeout: 10s
  evaluation_interval: 15s
  external_labels:
    cluster: lab$$1
    replica: a
rule_files:
- rules/*.yml
alerting:
  alert_relabel_configs:
  - action: labeldrop
    regex: replica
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
