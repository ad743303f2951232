# Made by Watchkeep from what is declared; changes here are overwritten.
route:
  receiver: _nobody
  group_by:
  - alertname
  - project
  group_wait: 10s
  group_interval: 1m
  repeat_interval: 40000ms
  routes:
  - receiver: _heartbeat_1
    matchers:
    - alertname="WatchkeepHeartbeat"
    group_by:
    - alertname
    group_wait: 0s
    group_interval: 10s
    repeat_interval: 6667ms
  - receiver: _nobody
    matchers:
    - __alertmanager__!="1"
receivers:
- name: _nobody
- name: _heartbeat_1
  webhook_configs:
  - url: http://127.0.0.1:8423/notify/_heartbeat
    send_resolved: true
    max_alerts: 0
    http_config:
      authorization:
        credentials_file: /var/lib/watchkeep/run/local-token
      follow_redirects: false
