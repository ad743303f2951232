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
remote_write:
- name: mimir
  url: https://mimir.example/api/v1/push
  headers:
    X-Scope-OrgID: shop
  basic_auth:
    username: watchkeep
    password_file: /dev/shm/watchkeep-0/mimir
  tls_config:
    ca: "-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----\n"
    server_name: mimir.example
  protobuf_message: io.prometheus.write.v2.Request
  send_native_histograms: true
  write_relabel_configs:
  - source_labels:
    - __name__
    regex: job:.*
    action: keep
  - action: labeldrop
    regex: pod
  queue_config:
    max_shards: 20
    min_shards: 20
    retry_on_http_429: true
- name: partner
  url: https://prometheus.example/api/v1/write
  remote_timeout: 10s
  authorization:
    credentials_file: /dev/shm/watchkeep-0/partner
  send_native_histograms: true
  queue_config:
    capacity: 5000
    max_shards: 20
    min_shards: 20
    retry_on_http_429: true
remote_read:
- name: mimir
  url: https://mimir.example/prometheus/api/v1/read
  headers:
    X-Scope-OrgID: shop
  basic_auth:
    username: watchkeep
    password_file: /dev/shm/watchkeep-0/mimir
  tls_config:
    ca: "-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----\n"
    server_name: mimir.example
  filter_external_labels: false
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
