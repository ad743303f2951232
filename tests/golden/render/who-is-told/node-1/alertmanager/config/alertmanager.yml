# Made by Watchkeep from what is declared; changes here are overwritten.
route:
  receiver: everybody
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
  - receiver: everybody
    matchers:
    - __alertmanager__!="1"
    routes:
    - receiver: on-call
      matchers:
      - severity=~"critical|page"
      - environment!="test"
      continue: true
    - receiver: web-team
      matchers:
      - project="web"
      group_wait: 5s
    - receiver: on-call
      matchers:
      - department="retail"
      group_by:
      - instance
      routes:
      - receiver: on-call
        matchers:
        - severity="critical"
        continue: true
        mute_time_intervals:
        - office
      - receiver: web-team
        matchers:
        - severity=~"warning|info"
        repeat_interval: 40000ms
        active_time_intervals:
        - office
    - receiver: machines
      matchers:
      - project="infra"
inhibit_rules:
- source_matchers:
  - severity="critical"
  - alertname!="WatchkeepHeartbeat"
  target_matchers:
  - severity=~"warning|info"
  - alertname!="WatchkeepHeartbeat"
  equal:
  - instance
  - project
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
- name: everybody
  webhook_configs:
  - url: http://127.0.0.1:8423/notify/everybody
    send_resolved: true
    max_alerts: 0
    http_config:
      authorization:
        credentials_file: /var/lib/watchkeep/run/local-token
      follow_redirects: false
- name: machines
  webhook_configs:
  - url: http://127.0.0.1:8423/notify/machines
    send_resolved: true
    max_alerts: 0
    http_config:
      authorization:
        credentials_file: /var/lib/watchkeep/run/local-token
      follow_redirects: false
- name: on-call
  webhook_configs:
  - url: http://127.0.0.1:8423/notify/on-call
    send_resolved: true
    max_alerts: 0
    http_config:
      authorization:
        credentials_file: /var/lib/watchkeep/run/local-token
      follow_redirects: false
- name: web-team
  webhook_configs:
  - url: http://127.0.0.1:8423/notify/web-team
    send_resolved: true
    max_alerts: 0
    http_config:
      authorization:
        credentials_file: /var/lib/watchkeep/run/local-token
      follow_redirects: false
time_intervals:
- name: always
  time_intervals:
  - {}
- name: holidays
  time_intervals:
  - days_of_month:
    - "24:26"
    - "-1"
    months:
    - december
  - days_of_month:
    - 1
    months:
    - 1
    years:
    - 2026:2030
- name: office
  time_intervals:
  - location: Europe/Berlin
    times:
    - end_time: "17:00"
      start_time: 09:00
    weekdays:
    - monday:friday
