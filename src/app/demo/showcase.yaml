# What the demo declares beyond `sample.yaml`, unless it is minimal. An object that is in both is merged.
# The website and the alerts for machines come from their packs.
kind: settings
name: default
spec:
  alertmanager: {default_receiver: team-platform}
  public_status_pages: true
---
kind: status-page
name: shop
spec:
  title: Shop status
  groups:
    - name: Shop
      services:
        - {name: Website, monitor: "http://127.0.0.21:8080/shop"}
        - {name: Checkout, monitor: checkout}
    - name: Infrastructure
      services:
        - {name: Web servers, monitor: web-1}
        - {name: Payments, monitor: pay-1}
---
kind: target
name: sample-host-1
spec: {labels: {host: web-1, instance: web-1}}
---
kind: target
name: sample-host-2
spec: {labels: {host: pay-1, instance: pay-1}}
---
kind: target
name: sample-host-3
spec: {job: node, project: base, targets: ["127.0.0.13:9100"], labels: {host: backup-1, instance: backup-1}}
---
kind: scrape-job
name: checkout
spec: {}
---
kind: target
name: checkout
spec: {job: checkout, project: payments, targets: ["127.0.0.21:8080"], labels: {instance: checkout}}
---
# Without HostDown, which the pack has.
kind: rule-group
name: hosts
spec:
  rules:
    - record: instance:cpu_busy:ratio_rate1m
      expr: 1 - avg by (instance, job, project, department, owner) (rate(node_cpu_seconds_total{mode="idle"}[1m]))
