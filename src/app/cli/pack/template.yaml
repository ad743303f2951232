# `watchkeep manual packs` describes this file. Each text may be one for each language: {en: …, zh: …}.
name: @name
version: "1"
title: @Name
about: Whether @Name responds.
monitor: {type: service, up: @name_up, alert: @NameDown} #exporter
monitor: {type: service, alert: @NameDown} #direct

# The form.
fields:
  - {name: hosts, type: hosts, title: Hosts} #exporter
  - {name: address, title: Address of the server, default: "127.0.0.1:8080"} #exporter
  - {name: password, type: secret, title: Password, optional: true} #exporter
  - {name: project, type: project, title: Project, optional: true} #exporter
  - {name: targets, type: list, title: Addresses of the metrics, help: "Such as 10.0.1.5:8080"} #direct
  - {name: project, type: project, title: Project} #direct

# Declared for each service.
own:
  - kind: secret #exporter
    name: "${name}" #exporter
    when: password #exporter
    spec: {project: "${project}"} #exporter
    value: "${password}" #exporter
  - kind: exporter #exporter
    name: "${name}" #exporter
    spec: #exporter
      program: @name_exporter #exporter
      hosts: "${hosts}" #exporter
      environment: {SERVER_ADDRESS: "${address}"} #exporter
      secrets: [{when: password, secret: "${name}", variable: SERVER_PASSWORD}] #exporter
      project: "${project}" #exporter
  - kind: target #direct
    name: "${name}" #direct
    spec: {job: @name, project: "${project}", targets: "${targets}"} #direct

# Declared once, with the first service.
shared:
  - kind: scrape-job #direct
    name: @name #direct
    spec: {metrics_path: /metrics} #direct
  - kind: rule-group
    name: @name
    spec:
      title: @Name
      rules:
        - alert: @NameDown
          expr: @name_up == 0 #exporter
          expr: up{job="@name"} == 0 #direct
          for: 2m
          labels: {severity: critical}
          annotations: {summary: "@Name on {{ $labels.instance }} does not respond"}
  - kind: dashboard
    name: @name
    spec:
      title: @Name
      schemaVersion: 39
      panels:
        - id: 1
          type: timeseries
          title: Up
          gridPos: {x: 0, "y": 0, w: 24, h: 8}
          targets: [{refId: A, legendFormat: "{{instance}}", expr: @name_up}] #exporter
          targets: [{refId: A, legendFormat: "{{instance}}", expr: 'up{job="@name"}'}] #direct

# In promtool's format; `watchkeep pack check` runs them.
tests:
  - name: a server that is down alerts
    interval: 1m
    input_series:
      - {series: '@name_up{job="@name_exporter",instance="a"}', values: "0x10"} #exporter
      - {series: 'up{job="@name",instance="a"}', values: "0x10"} #direct
    alert_rule_test:
      - eval_time: 5m
        alertname: @NameDown
        exp_alerts:
          - exp_labels: {severity: critical, job: @name_exporter, instance: a} #exporter
          - exp_labels: {severity: critical, job: @name, instance: a} #direct
            exp_annotations: {summary: @Name on a does not respond}

manual: |
  # @Name

  What to prepare on the server, and what to do if it does not work.
