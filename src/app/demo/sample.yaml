# What the demo declares, through the same API as everybody. INBOX is filled in at start.
kind: settings
name: default
spec:
  site: Demo
  prometheus: {scrape_interval: 5s, scrape_timeout: 4s, evaluation_interval: 5s}
  alertmanager:
    group_by: [alertname, project]
    group_wait: 5s
    group_interval: 15s
    repeat_interval: 4h
    # Otherwise the first team's receiver would get the alerts of all others.
    default_receiver: null
  outgoing: {allow: ["INBOX"]}
---
kind: department
name: retail
spec: {title: Retail}
---
kind: department
name: platform
spec: {title: Platform}
---
kind: contact
name: li-na
spec: {title: Li Na, mail: li.na@shop.example}
---
kind: contact
name: sam-ortiz
spec: {title: Sam Ortiz, mail: sam.ortiz@shop.example}
---
kind: project
name: web-shop
spec: {title: Web shop, department: retail, owner: li-na, system: shop, module: frontend, environment: production, team: retail}
---
kind: project
name: payments
spec: {title: Payments, department: retail, owner: sam-ortiz, system: shop, module: payments, environment: production, team: retail}
---
kind: project
name: base
spec: {title: Machines, department: platform, owner: sam-ortiz, system: base, module: hosts, environment: production, team: platform}
---
kind: scrape-job
name: node
spec: {}
---
kind: target
name: sample-host-1
spec: {job: node, project: web-shop, targets: ["127.0.0.11:9100"], labels: {host: sample-1}}
---
kind: target
name: sample-host-2
spec: {job: node, project: payments, targets: ["127.0.0.12:9100"], labels: {host: sample-2}}
---
kind: rule-group
name: hosts
spec:
  project: base
  read_all_projects: true
  rules:
    - record: instance:cpu_busy:ratio_rate1m
      expr: 1 - avg by (instance, job, project, department, owner) (rate(node_cpu_seconds_total{mode="idle"}[1m]))
    - alert: HostDown
      expr: up{job="node"} == 0
      for: 30s
      labels: {severity: critical}
      annotations: {summary: "{{ $labels.instance }} is down"}
---
kind: rule-group
name: web-shop-demo
spec:
  project: web-shop
  rules:
    # Fires for real as soon as the sample host is scraped, so that there is something to see.
    - alert: DemoHostIsUp
      expr: up{job="node", project="web-shop"} == 1
      labels: {severity: info}
      annotations:
        summary: "{{ $labels.instance }} of the web shop is up"
        description: This alert fires on purpose, so that the demo shows a delivered notification.
---
kind: rule-group
name: payments-disk
spec:
  project: payments
  rules:
    - alert: DiskAlmostFull
      expr: node_filesystem_avail_bytes{project="payments", fstype!~"tmpfs|overlay"} / node_filesystem_size_bytes < 0.05
      for: 10m
      labels: {severity: warning}
      annotations: {summary: "{{ $labels.mountpoint }} on {{ $labels.instance }} has less than 5 % left"}
---
kind: channel
name: demo-inbox-retail
spec: {type: webhook, title: Demo inbox, url: "http://INBOX/hook/retail"}
---
kind: channel
name: demo-inbox-platform
spec: {type: webhook, title: Demo inbox, url: "http://INBOX/hook/platform"}
---
kind: receiver
name: team-retail
spec: {title: Team Retail, channels: [demo-inbox-retail]}
---
kind: receiver
name: team-platform
spec: {title: Team Platform, channels: [demo-inbox-platform]}
---
kind: receiver
name: on-call
spec: {title: On call, channels: [demo-inbox-retail, demo-inbox-platform]}
---
# A project's alerts go to its team, unless a route or a policy takes them first.
kind: team
name: retail
spec: {title: Retail, members: [li-na, sam-ortiz], receiver: team-retail}
---
kind: team
name: platform
spec: {title: Platform, members: [sam-ortiz], receiver: team-platform}
---
kind: time-interval
name: office-hours
spec:
  title: Office hours
  time_intervals:
    - weekdays: ["monday:friday"]
      times: [{start_time: "09:00", end_time: "18:00"}]
      location: Asia/Shanghai
---
kind: policy
name: retail
spec:
  title: Retail
  departments: [retail]
  receiver: team-retail
  lines:
    - {title: Critical at any time, severities: [critical], receiver: on-call, repeat_interval: 1h}
    - {title: Warnings in office hours, severities: [warning], receiver: team-retail, active_time_intervals: [office-hours]}
---
kind: inhibition
name: host-down
spec:
  title: A host that is down says it once
  source_matchers: ['alertname="HostDown"']
  target_matchers: ['severity=~"warning|info"']
  equal: [instance]
