# Metrics: snmp_exporter, module `if_mib`.
name: snmp
title: {en: Network devices (SNMP), zh: 网络设备（SNMP）}
monitor: {type: device, alert: DeviceDown}
about:
  en: Whether switches, routers and firewalls answer, and the traffic, errors and state of their ports.
  zh: 交换机、路由器和防火墙是否有响应，以及端口的流量、错误和状态。

fields:
  - name: devices
    type: list
    title: {en: Addresses of the devices, zh: 设备地址}
    help: {en: "Such as 10.0.9.1", zh: "例如 10.0.9.1"}
  - name: hosts
    type: hosts
    title: {en: Host that asks them, zh: 执行采集的主机}
    help: {en: "One that reaches the devices. Of several, each asks all devices.", zh: 能访问这些设备的一台主机；选择多台时，每台都会采集所有设备。}
  - name: community
    type: secret
    title: {en: Community, zh: 团体名（Community）}
    help: {en: "For SNMP version 2c; see the manual for version 3.", zh: 用于 SNMP v2c；v3 的配置方法见手册。}
  - name: project
    type: project
    title: {en: Project, zh: 项目}
    optional: true

own:
  - kind: secret
    name: "${name}"
    spec:
      title: {en: "SNMP login for ${name}", zh: "${name} 的 SNMP 登录信息"}
      project: "${project}"
    value: {auths: {site: {community: "${community}", version: 2}}}
  - kind: exporter
    name: "${name}"
    spec:
      program: snmp_exporter
      hosts: "${hosts}"
      # Its own file has the modules; the secret adds the login.
      parameters: {config.file: snmp.yml}
      secrets: [{secret: "${name}", parameter: config.file}]
      asks: {path: /snmp, targets: "${devices}", params: {module: if_mib, auth: site}}
      project: "${project}"

shared:
  - kind: rule-group
    name: snmp
    spec:
      title: {en: Network devices, zh: 网络设备}
      rules:
        - alert: DeviceDown
          expr: up{job="snmp_exporter",via!=""} == 0
          for: 5m
          labels: {severity: critical}
          annotations:
            summary: {en: "{{ $labels.instance }} does not answer to SNMP", zh: "{{ $labels.instance }} 的 SNMP 没有响应"}
        - alert: PortWentDown
          # Ports without a cable are down for good.
          expr: ifOperStatus == 2 and ifAdminStatus == 1 and min_over_time(ifOperStatus[1h]) == 1
          for: 2m
          labels: {severity: warning}
          annotations:
            summary:
              en: "Port {{ $labels.ifName }} of {{ $labels.instance }} went down{{ with $labels.ifAlias }} ({{ . }}){{ end }}"
              zh: "{{ $labels.instance }} 的端口 {{ $labels.ifName }}{{ with $labels.ifAlias }}（{{ . }}）{{ end }}已断开"
        - alert: PortErrors
          expr: rate(ifInErrors[10m]) + rate(ifOutErrors[10m]) > 1
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: &port_errors
              en: 'Port {{ $labels.ifName }} of {{ $labels.instance }} has {{ $value | printf "%.1f" }} errors per second'
              zh: '{{ $labels.instance }} 的端口 {{ $labels.ifName }} 每秒有 {{ $value | printf "%.1f" }} 个错误包'
        - alert: PortFull
          expr: >-
            (rate(ifHCInOctets[10m]) > rate(ifHCOutOctets[10m]) or rate(ifHCOutOctets[10m]))
            * 8 / 1000000 / (ifHighSpeed > 0) > 0.9
          for: 15m
          labels: {severity: warning}
          annotations:
            summary:
              en: "Port {{ $labels.ifName }} of {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its speed"
              zh: "{{ $labels.instance }} 的端口 {{ $labels.ifName }} 已使用 {{ $value | humanizePercentage }} 的带宽"
  - kind: dashboard
    name: snmp
    spec:
      title: {en: Network devices, zh: 网络设备}
      description: {en: "Traffic, errors and state of the ports of all devices.", zh: 所有设备端口的流量、错误和状态。}
      tags: [snmp_exporter]
      schemaVersion: 39
      refresh: 1m
      time: {from: now-6h, to: now}
      templating:
        list:
          - {type: query, name: project, label: {en: Project, zh: 项目}, query: 'label_values(ifOperStatus, project)',
             refresh: 2, sort: 1, multi: true, includeAll: true, allValue: '.*', current: {text: {en: All, zh: 全部}, value: $__all}}
          - {type: query, name: instance, label: {en: Device, zh: 设备}, query: 'label_values(ifOperStatus{project=~"$project"}, instance)',
             refresh: 2, sort: 1, multi: true, includeAll: true, allValue: '.*', current: {text: {en: All, zh: 全部}, value: $__all}}
      panels:
        - id: 1
          type: stat
          title: {en: Devices, zh: 设备数}
          gridPos: {x: 0, "y": 0, w: 8, h: 4}
          fieldConfig: {defaults: {unit: none}, overrides: []}
          options: {reduceOptions: {calcs: [lastNotNull]}, graphMode: none}
          targets:
            - {refId: A, instant: true, expr: 'count(up{job="snmp_exporter",via!="",project=~"$project",instance=~"$instance"})'}
        - id: 2
          type: stat
          title: {en: Do not answer, zh: 没有响应}
          gridPos: {x: 8, "y": 0, w: 8, h: 4}
          fieldConfig:
            defaults:
              unit: none
              color: {mode: thresholds}
              thresholds: {mode: absolute, steps: [{color: green, value: null}, {color: red, value: 1}]}
            overrides: []
          options: {reduceOptions: {calcs: [lastNotNull]}, graphMode: none}
          targets:
            - {refId: A, instant: true, expr: 'count(up{job="snmp_exporter",via!="",project=~"$project",instance=~"$instance"} == 0) or vector(0)'}
        - id: 3
          type: stat
          title: {en: Ports in use, zh: 使用中的端口}
          gridPos: {x: 16, "y": 0, w: 8, h: 4}
          fieldConfig: {defaults: {unit: none}, overrides: []}
          options: {reduceOptions: {calcs: [lastNotNull]}, graphMode: none}
          targets:
            - {refId: A, instant: true, expr: 'count(ifOperStatus{project=~"$project",instance=~"$instance"} == 1)'}
        - id: 4
          type: timeseries
          title: {en: Busiest ports (received), zh: 接收流量最高的端口}
          gridPos: {x: 0, "y": 4, w: 12, h: 9}
          fieldConfig: {defaults: {unit: bps, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}} {{ifName}}', expr: 'topk(10, max by (instance, ifName) (rate(ifHCInOctets{project=~"$project",instance=~"$instance"}[$__rate_interval])) * 8)'}
        - id: 5
          type: timeseries
          title: {en: Busiest ports (sent), zh: 发送流量最高的端口}
          gridPos: {x: 12, "y": 4, w: 12, h: 9}
          fieldConfig: {defaults: {unit: bps, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}} {{ifName}}', expr: 'topk(10, max by (instance, ifName) (rate(ifHCOutOctets{project=~"$project",instance=~"$instance"}[$__rate_interval])) * 8)'}
        - id: 6
          type: timeseries
          title: {en: Errors per second, zh: 每秒错误包}
          gridPos: {x: 0, "y": 13, w: 24, h: 8}
          fieldConfig: {defaults: {unit: short, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}} {{ifName}}', expr: 'topk(10, max by (instance, ifName) (rate(ifInErrors{project=~"$project",instance=~"$instance"}[$__rate_interval]) + rate(ifOutErrors{project=~"$project",instance=~"$instance"}[$__rate_interval])))'}

# For clusters that declared this pack with an earlier release.
updates:
  - edition: 8
    replaces:
      - old:
          en: "Port {{ $labels.ifName }} of {{ $labels.instance }} has {{ $value | humanize }} errors per second"
          zh: "{{ $labels.instance }} 的端口 {{ $labels.ifName }} 每秒有 {{ $value | humanize }} 个错误包"
        new: *port_errors

tests:
  - name: nothing fires where all is well
    interval: 1m
    input_series:
      - {series: 'up{job="snmp_exporter",instance="10.0.9.1",via="snmp-ops-1"}', values: "1x120"}
      # The exporter itself has a rule that comes with the product.
      - {series: 'up{job="snmp_exporter",instance="ops-1",exporter="snmp-ops-1"}', values: "0x120"}
      # Without a cable.
      - {series: 'ifOperStatus{instance="10.0.9.1",ifName="ge-0"}', values: "2x120"}
      - {series: 'ifAdminStatus{instance="10.0.9.1",ifName="ge-0"}', values: "1x120"}
      - {series: 'ifInErrors{instance="10.0.9.1",ifName="ge-1"}', values: "500x120"}
      - {series: 'ifOutErrors{instance="10.0.9.1",ifName="ge-1"}', values: "0x120"}
      - {series: 'ifHCInOctets{instance="10.0.9.1",ifName="ge-1"}', values: "0+3750000000x120"}
      - {series: 'ifHCOutOctets{instance="10.0.9.1",ifName="ge-1"}', values: "0+1000x120"}
      - {series: 'ifHighSpeed{instance="10.0.9.1",ifName="ge-1"}', values: "1000x120"}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 110m, exp_samples: []}
  - name: each rule fires
    interval: 1m
    input_series:
      - {series: 'up{job="snmp_exporter",instance="10.0.9.1",via="snmp-ops-1"}', values: "0x120"}
      - {series: 'ifOperStatus{instance="10.0.9.2",ifName="ge-1",ifAlias="to Berlin"}', values: "1x50 2x70"}
      - {series: 'ifAdminStatus{instance="10.0.9.2",ifName="ge-1",ifAlias="to Berlin"}', values: "1x120"}
      - {series: 'ifInErrors{instance="10.0.9.3",ifName="ge-1"}', values: "0+120x120"}
      - {series: 'ifOutErrors{instance="10.0.9.3",ifName="ge-1"}', values: "0+60x120"}
      - {series: 'ifHCInOctets{instance="10.0.9.4",ifName="ge-1"}', values: "0+1000x120"}
      - {series: 'ifHCOutOctets{instance="10.0.9.4",ifName="ge-1"}', values: "0+7125000000x120"}
      - {series: 'ifHighSpeed{instance="10.0.9.4",ifName="ge-1"}', values: "1000x120"}
    alert_rule_test:
      - eval_time: 1h
        alertname: DeviceDown
        exp_alerts:
          - exp_labels: {severity: critical, job: snmp_exporter, instance: 10.0.9.1, via: snmp-ops-1}
            exp_annotations: {summary: 10.0.9.1 does not answer to SNMP}
      - eval_time: 1h
        alertname: PortWentDown
        exp_alerts:
          - exp_labels: {severity: warning, instance: 10.0.9.2, ifName: ge-1, ifAlias: to Berlin}
            exp_annotations: {summary: Port ge-1 of 10.0.9.2 went down (to Berlin)}
      - eval_time: 1h
        alertname: PortErrors
        exp_alerts:
          - exp_labels: {severity: warning, instance: 10.0.9.3, ifName: ge-1}
            exp_annotations: {summary: Port ge-1 of 10.0.9.3 has 3.0 errors per second}
      - eval_time: 1h
        alertname: PortFull
        exp_alerts:
          - exp_labels: {severity: warning, instance: 10.0.9.4, ifName: ge-1}
            exp_annotations: {summary: "Port ge-1 of 10.0.9.4 uses 95% of its speed"}

manual:
  en: |
    # Network devices (SNMP)

    One host asks the devices, so only that host has to reach them. Let them answer it, with a community of
    their own that may read, and then:

    ```
    watchkeep monitor snmp 10.0.9.1 10.0.9.2 --host ops-1
    ```

    It asks for the community.

    For SNMP version 3, give the secret another value: what snmp_exporter takes as `auths`, under the name
    `site`:

    ```yaml
    auths:
      site:
        version: 3
        username: monitor
        security_level: authPriv
        auth_protocol: SHA
        password: PASSWORD
        priv_protocol: AES
        priv_password: PASSWORD
    ```

    ```
    watchkeep secret set snmp-ops-1 --file auths.yml
    ```

    | if it does not work | what to do |
    | --- | --- |
    | a device does not answer | its access list must have the address of the host, and the community must be right: a wrong one gets no answer either |
    | only some ports are there | devices show those of the view that the community may read |
  zh: |
    # 网络设备（SNMP）

    由一台主机负责采集，因此只有这台主机需要能访问设备。先在设备上配置只读的团体名并允许该主机访问，然后运行：

    ```
    watchkeep monitor snmp 10.0.9.1 10.0.9.2 --host ops-1
    ```

    命令会提示输入团体名。

    使用 SNMP v3 时，请为机密设置新的值，即 snmp_exporter 的 `auths` 配置，名称为 `site`：

    ```yaml
    auths:
      site:
        version: 3
        username: monitor
        security_level: authPriv
        auth_protocol: SHA
        password: PASSWORD
        priv_protocol: AES
        priv_password: PASSWORD
    ```

    ```
    watchkeep secret set snmp-ops-1 --file auths.yml
    ```

    | 遇到的问题 | 处理方法 |
    | --- | --- |
    | 设备没有响应 | 设备的访问列表必须包含该主机的地址，并且团体名必须正确：团体名错误时设备同样不会响应 |
    | 只有部分端口 | 设备只提供该团体名有权读取的视图 |
