kind: rule-group
name: bad
spec:
  project: web
  interval: 0s
  query_offset: soon
  labels: {owner: me, alertname: x}
  rules:
  - alert: Both
    record: both:one
    expr: up
  - expr: up
  - alert: " "
    expr: up == 0
    for: 5 minutes
    labels: {project: other, severity: "{{ $labels.x", site: "{{ $externalLabels.replica }}"}
    annotations: {summary: "{{ if true }}x", a-b: x}
  - record: "bad{name}"
    expr: up
    for: 5m
    annotations: {summary: x}
---
kind: rule-group
name: commands
spec:
  rules:
    - {alert: Unquoted, expr: up == 0, annotations: {first_command: "ls {{ $labels.path }}"}}
    - {alert: InQuotes, expr: up == 0, annotations: {first_command: "ls '${path}'"}}
    - {alert: Quoted, expr: up == 0, annotations: {first_command: "ls ${path}"}}
