# Metrics: snmp_exporter, with the modules of ../snmp-modules.yml.
name: snmp
title: {en: Network devices (SNMP), zh: 网络设备（SNMP）}
monitor: {type: device, alert: DeviceDown, scrape: {interval: 1m, timeout: 55s}}
about:
  en: >-
    Whether switches, routers and firewalls are up, and the traffic, errors and state of their ports. CPU, memory and
    temperature of Cisco, Huawei, H3C and Ruijie are untested on real devices.
  zh: 交换机、路由器和防火墙是否有响应，以及端口的流量、错误和状态。思科、华为、H3C 和锐捷的 CPU、内存和温度未在真实设备上测试。

fields:
  - name: devices
    type: list
    title: {en: Device addresses, zh: 设备地址}
    help: {en: "Such as 10.0.9.1", zh: "例如 10.0.9.1"}
  - name: hosts
    type: hosts
    title: {en: Host that polls them, zh: 执行采集的主机}
    help: {en: "One that reaches the devices. With several, each polls all devices.", zh: 能访问这些设备的一台主机；选择多台时，每台都会采集所有设备。}
    or: central
  - {name: central, type: flag, title: {en: On the nodes, zh: 在节点上运行}, optional: true, advanced: true}
  - name: community
    type: secret
    title: {en: Community, zh: 团体名（Community）}
    help: {en: "For SNMP version 2c. For version 3, leave it empty and open More options.", zh: 用于 SNMP v2c。使用 v3 时请留空，并展开“更多选项”。}
    or: user
  - name: project
    type: project
    title: {en: Project, zh: 项目}
    optional: true
  - {name: user, title: {en: User (SNMP version 3), zh: 用户名（SNMP v3）}, optional: true, advanced: true, needs: password}
  - {name: password, type: secret, title: {en: Authentication password, zh: 认证密码}, optional: true, advanced: true, needs: user}
  - name: auth_protocol
    title: {en: Authentication protocol, zh: 认证协议}
    choices: [SHA, SHA224, SHA256, SHA384, SHA512, MD5]
    default: SHA
    advanced: true
  - name: priv_password
    type: secret
    title: {en: Encryption password, zh: 加密密码}
    help: {en: "Without one, requests are not encrypted.", zh: 留空则不加密。}
    optional: true
    advanced: true
    needs: password
  - name: priv_protocol
    title: {en: Encryption protocol, zh: 加密协议}
    help: {en: "Those that end with C are Cisco's.", zh: 以 C 结尾的用于思科设备。}
    choices: [AES, AES192, AES256, AES192C, AES256C, DES]
    default: AES
    advanced: true

own:
  - kind: secret
    name: "${name}"
    spec:
      title: {en: "SNMP login for ${name}", zh: "${name} 的 SNMP 登录信息"}
      project: "${project}"
    value:
      auths:
        site:
          when: community
          version: 2
          community: "${community}"
          otherwise:
            when: priv_password
            version: 3
            security_level: authPriv
            username: "${user}"
            auth_protocol: "${auth_protocol}"
            password: "${password}"
            priv_protocol: "${priv_protocol}"
            priv_password: "${priv_password}"
            otherwise:
              {version: 3, security_level: authNoPriv, username: "${user}", auth_protocol: "${auth_protocol}", password: "${password}"}
  - kind: exporter
    name: "${name}"
    spec:
      program: snmp_exporter
      hosts: "${hosts}"
      central: "${central}"
      secrets: [{secret: "${name}", parameter: config.file}]
      asks: {path: /snmp, targets: "${devices}", params: {module: "watchkeep_ports,watchkeep_health", auth: site}}
      project: "${project}"

shared:
  - kind: rule-group
    name: snmp
    spec:
      title: {en: Network devices, zh: 网络设备}
      rules:
        - alert: DeviceDown
          # Nothing is known of a device while the exporter that polls it is down, which has an alert of its own.
          # On the nodes, the exporter's instance is its name, and its devices have no host.
          expr: >-
            up{job="snmp_exporter",via!=""} == 0 unless on (project, host, via)
            label_replace(label_replace(up{job="snmp_exporter",exporter!=""} == 0,
            "via", "$1", "exporter", "(.+)"), "host", "$1", "instance", "(.+)")
            unless on (project, host, via) (
            label_replace(up{job="snmp_exporter",exporter!="",via=""} == 0, "via", "$1", "exporter", "(.+)")
            and label_replace(up{job="snmp_exporter",exporter!="",via=""}, "via", "$1", "instance", "(.+)"))
          for: 5m
          labels: {severity: critical}
          annotations:
            summary: {en: "{{ $labels.instance }} does not respond to SNMP", zh: "{{ $labels.instance }} 的 SNMP 没有响应"}
        - alert: PortWentDown
          # It begins for a port that was up within the hour and is not dormant (5), and then holds itself until the port
          # is up or shut. The description is no label of it, since people edit that during an outage.
          expr: >-
            max without (ifAlias) (ifOperStatus) != 1
            unless ignoring (ifAlias) ifAdminStatus == 2
            unless ignoring (ifAlias) (
            (min without (ifAlias) (min_over_time(ifOperStatus[1h])) != 1 or ifOperStatus == 5)
            unless on (project, instance, ifIndex, ifName) last_over_time(ALERTS{alertname="PortWentDown"}[1d])
            )
          for: 2m
          labels: {severity: warning}
          annotations:
            summary:
              en: 'Port {{ $labels.ifName }} of {{ $labels.instance }} went down{{ with printf `ifOperStatus{project=%q,instance=%q,ifIndex=%q,ifName=%q,ifAlias!=""}` $labels.project $labels.instance $labels.ifIndex $labels.ifName | query }} ({{ . | first | label "ifAlias" }}){{ end }}'
              zh: '{{ $labels.instance }} 的端口 {{ $labels.ifName }}{{ with printf `ifOperStatus{project=%q,instance=%q,ifIndex=%q,ifName=%q,ifAlias!=""}` $labels.project $labels.instance $labels.ifIndex $labels.ifName | query }}（{{ . | first | label "ifAlias" }}）{{ end }}已断开'
        - alert: PortErrors
          expr: rate(ifInErrors[10m]) + rate(ifOutErrors[10m]) > 1
          for: 10m
          labels: {severity: warning}
          annotations:
            summary:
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
              en: "Port {{ $labels.ifName }} of {{ $labels.instance }} is at {{ $value | humanizePercentage }} of its bandwidth"
              zh: "{{ $labels.instance }} 的端口 {{ $labels.ifName }} 已使用 {{ $value | humanizePercentage }} 的带宽"
  # A group of its own, so that it also comes to clusters that have the one above already.
  - kind: rule-group
    name: snmp-health
    spec:
      title: {en: "Network devices: CPU, memory, temperature", zh: 网络设备：CPU、内存、温度}
      rules:
        - record: device_memory_percent
          # Some of Cisco's pools are always full. The name tells them apart, since newer firewalls give all one type.
          # The older MIB comes second, because its numbers are wrong above 4 GiB.
          expr: >-
            100 * device_pool_used_bytes{pool_name=~"(?i)processor|(DP )?system memory"}
            / (device_pool_used_bytes + device_pool_free_bytes > 0)
            or ignoring (entity, part, pool, pool_name)
            100 * device_memory_used_bytes / (device_memory_used_bytes + device_memory_free_bytes)
        - alert: DeviceCpuBusy
          expr: device_cpu_percent > 90
          for: 15m
          labels: {severity: warning}
          annotations:
            summary:
              en: '{{ $labels.instance }}{{ with $labels.part }} ({{ . }}){{ end }}: CPU at {{ $value | printf "%.0f" }}%'
              zh: '{{ $labels.instance }}{{ with $labels.part }}（{{ . }}）{{ end }} 的 CPU 使用率为 {{ $value | printf "%.0f" }}%'
        - alert: DeviceMemoryShort
          expr: device_memory_percent > 90
          for: 15m
          labels: {severity: warning}
          annotations:
            summary:
              en: '{{ $labels.instance }}{{ with $labels.part }} ({{ . }}){{ end }}: memory at {{ $value | printf "%.0f" }}%'
              zh: '{{ $labels.instance }}{{ with $labels.part }}（{{ . }}）{{ end }} 的内存使用率为 {{ $value | printf "%.0f" }}%'
        - alert: DeviceHot
          expr: device_temperature_celsius > 80
          for: 5m
          labels: {severity: warning}
          annotations:
            summary:
              en: '{{ $labels.instance }}{{ with $labels.part }} ({{ . }}){{ end }} is at {{ $value | printf "%.0f" }} °C'
              zh: '{{ $labels.instance }}{{ with $labels.part }}（{{ . }}）{{ end }} 的温度为 {{ $value | printf "%.0f" }} °C'
  # An update can add a group, but no rule to one.
  - kind: rule-group
    name: snmp-sensors
    spec:
      title: {en: "Network devices: Cisco's sensors", zh: 网络设备：思科传感器}
      rules:
        - record: device_temperature_celsius
          # A negative precision only tells the accuracy. A device that also has the older MIB (label `sensor`) keeps to
          # that, or one hot part would alert twice.
          expr: >-
            device_sensor_value / 10 ^ (3 * (9 - device_sensor_scale) + clamp_min(device_sensor_precision, 0))
            > -100 < 200 != 0
            and device_sensor_status == 1
            unless ignoring (entity, part, sensor) device_temperature_celsius{sensor!=""}
  - kind: dashboard
    name: snmp
    spec:
      title: {en: Network devices, zh: 网络设备}
      description: {en: "Ports, CPU, memory and temperature of all devices.", zh: 所有设备的端口、CPU、内存和温度。}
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
          title: {en: Down, zh: 没有响应}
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
        - id: 7
          type: timeseries
          title: {en: CPU, zh: CPU 使用率}
          gridPos: {x: 0, "y": 21, w: 8, h: 8}
          fieldConfig: {defaults: {unit: percent, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}}', expr: 'topk(10, max by (instance) (device_cpu_percent{project=~"$project",instance=~"$instance"}))'}
        - id: 8
          type: timeseries
          title: {en: Memory, zh: 内存使用率}
          gridPos: {x: 8, "y": 21, w: 8, h: 8}
          fieldConfig: {defaults: {unit: percent, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}}', expr: 'topk(10, max by (instance) (device_memory_percent{project=~"$project",instance=~"$instance"}))'}
        - id: 9
          type: timeseries
          title: {en: Temperature, zh: 温度}
          gridPos: {x: 16, "y": 21, w: 8, h: 8}
          fieldConfig: {defaults: {unit: celsius}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}}', expr: 'topk(10, max by (instance) (device_temperature_celsius{project=~"$project",instance=~"$instance"}))'}

checks:
  DeviceDown: {text: {en: No response to SNMP, zh: SNMP 没有响应}}
  PortWentDown: {text: {en: A port went down, zh: 有端口断开}, part: ifName}
  PortErrors: {text: {en: "More than {} errors per second on a port", zh: "端口每秒错误包超过 {} 个"}, part: ifName}
  PortFull: {text: {en: "Port utilisation above {}", zh: "端口带宽使用率超过 {}"}, unit: ratio, part: ifName}
  DeviceCpuBusy: {text: {en: "CPU above {}", zh: "CPU 使用率超过 {}"}, unit: percent, part: part}
  DeviceMemoryShort: {text: {en: "Memory more than {} used", zh: "内存使用率超过 {}"}, unit: percent, part: part}
  DeviceHot: {text: {en: "Temperature above {}", zh: "温度超过 {}"}, unit: celsius, part: part}

first_steps:
  DeviceDown:
    text:
      en: "Ping it. If it replies, check its SNMP login and its access list."
      zh: "先 ping 它。如果有回应，请检查 SNMP 凭据和访问控制列表。"
    command: "ping -c 5 ${host}"
  PortWentDown:
    text:
      en: "Check the cable, and the device at its other end."
      zh: "检查线缆和对端设备。"
  PortErrors:
    text:
      en: "Check the cable or transceiver, and that both ends agree on speed and duplex."
      zh: "检查线缆或光模块，并确认两端的速率和双工模式一致。"
  PortFull:
    text:
      en: "Compare with the other ports' graphs, to see where the traffic comes from."
      zh: "对比其他端口的曲线，找出流量来源。"
  DeviceCpuBusy:
    text:
      en: "Look at its process list, and for a loop or a broadcast storm."
      zh: "查看设备的进程列表，并排查环路或广播风暴。"
  DeviceMemoryShort:
    text:
      en: "Look at its graph. A steady rise since its start is usually a fault of the firmware."
      zh: "查看曲线。如果自启动以来持续上升，通常是固件缺陷。"
  DeviceHot:
    text:
      en: "Check its fans and vents, and the room's cooling."
      zh: "检查风扇、通风口和机房空调。"

tests:
  - name: nothing fires where all is well
    interval: 1m
    input_series:
      - {series: 'up{job="snmp_exporter",instance="10.0.9.1",via="snmp-ops-1"}', values: "1x120"}
      # The exporter itself has a rule that comes with the product, and says nothing of its devices.
      - {series: 'up{job="snmp_exporter",instance="ops-1",exporter="snmp-ops-1"}', values: "0x120"}
      - {series: 'up{job="snmp_exporter",instance="10.0.9.2",host="ops-1",via="snmp-ops-1"}', values: "0x120"}
      # Without a cable.
      - {series: 'ifOperStatus{instance="10.0.9.1",ifName="ge-0"}', values: "2x120"}
      - {series: 'ifAdminStatus{instance="10.0.9.1",ifName="ge-0"}', values: "1x120"}
      - {series: 'ifInErrors{instance="10.0.9.1",ifName="ge-1"}', values: "500x120"}
      - {series: 'ifOutErrors{instance="10.0.9.1",ifName="ge-1"}', values: "0x120"}
      - {series: 'ifHCInOctets{instance="10.0.9.1",ifName="ge-1"}', values: "0+3750000000x120"}
      - {series: 'ifHCOutOctets{instance="10.0.9.1",ifName="ge-1"}', values: "0+1000x120"}
      - {series: 'ifHighSpeed{instance="10.0.9.1",ifName="ge-1"}', values: "1000x120"}
      # A short peak, as when the configuration is saved.
      - {series: 'device_cpu_percent{instance="10.0.9.1"}', values: "20x104 99x5 20x10"}
      - {series: 'device_memory_used_bytes{instance="10.0.9.1"}', values: "600x120"}
      - {series: 'device_memory_free_bytes{instance="10.0.9.1"}', values: "400x120"}
      - {series: 'device_temperature_celsius{instance="10.0.9.1"}', values: "55x120"}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 110m, exp_samples: []}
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
      - {series: 'device_cpu_percent{instance="10.0.9.5",part="MPU Board 0"}', values: "97x120"}
      - {series: 'device_memory_used_bytes{instance="10.0.9.6"}', values: "950x120"}
      - {series: 'device_memory_free_bytes{instance="10.0.9.6"}', values: "50x120"}
      - {series: 'device_temperature_celsius{instance="10.0.9.7"}', values: "85x120"}
    alert_rule_test:
      - eval_time: 1h
        alertname: DeviceCpuBusy
        exp_alerts:
          - exp_labels: {severity: warning, instance: 10.0.9.5, part: MPU Board 0}
            exp_annotations: {summary: "10.0.9.5 (MPU Board 0): CPU at 97%"}
      - eval_time: 1h
        alertname: DeviceMemoryShort
        exp_alerts:
          - exp_labels: {severity: warning, instance: 10.0.9.6}
            exp_annotations: {summary: "10.0.9.6: memory at 95%"}
      - eval_time: 1h
        alertname: DeviceHot
        exp_alerts:
          - exp_labels: {severity: warning, instance: 10.0.9.7}
            exp_annotations: {summary: 10.0.9.7 is at 85 °C}
      - eval_time: 1h
        alertname: DeviceDown
        exp_alerts:
          - exp_labels: {severity: critical, job: snmp_exporter, instance: 10.0.9.1, via: snmp-ops-1}
            exp_annotations: {summary: "10.0.9.1 does not respond to SNMP"}
      - eval_time: 1h
        alertname: PortWentDown
        exp_alerts:
          - exp_labels: {severity: warning, instance: 10.0.9.2, ifName: ge-1}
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
            exp_annotations: {summary: "Port ge-1 of 10.0.9.4 is at 95% of its bandwidth"}
  - name: a port stays down until it is up or shut, whatever its description
    interval: 1m
    input_series:
      - {series: 'ifOperStatus{instance="sw",ifName="ge-1",ifAlias="uplink"}', values: "1x9 2x89 stale"}
      - {series: 'ifAdminStatus{instance="sw",ifName="ge-1",ifAlias="uplink"}', values: "1x99 stale"}
      - {series: 'ifOperStatus{instance="sw",ifName="ge-1",ifAlias="ticket 7"}', values: "_x100 2x80 1x20"}
      - {series: 'ifAdminStatus{instance="sw",ifName="ge-1",ifAlias="ticket 7"}', values: "_x100 1x100"}
      - {series: 'ifOperStatus{instance="sw",ifName="po-1"}', values: "1x9 7x190"}
      - {series: 'ifAdminStatus{instance="sw",ifName="po-1"}', values: "1x180 2x20"}
      - {series: 'ifOperStatus{instance="sw",ifName="dialer"}', values: "1x9 5x190"}
      - {series: 'ifAdminStatus{instance="sw",ifName="dialer"}', values: "1x200"}
    alert_rule_test:
      - eval_time: 101m
        alertname: PortWentDown
        exp_alerts:
          - exp_labels: {severity: warning, instance: sw, ifName: ge-1}
            exp_annotations: {summary: Port ge-1 of sw went down (ticket 7)}
          - exp_labels: {severity: warning, instance: sw, ifName: po-1}
            exp_annotations: {summary: Port po-1 of sw went down}
      - eval_time: 182m
        alertname: PortWentDown
        exp_alerts: []
  - name: Cisco's newer MIBs give percent and degrees
    interval: 1m
    input_series:
      # Both MIBs, and a pool that is always full.
      - {series: 'device_pool_used_bytes{instance="10.0.9.1",entity="1",pool="1",pool_name="processor"}', values: "6000000000x10"}
      - {series: 'device_pool_free_bytes{instance="10.0.9.1",entity="1",pool="1",pool_name="processor"}', values: "2000000000x10"}
      - {series: 'device_pool_used_bytes{instance="10.0.9.1",entity="1",pool="2",pool_name="reserved"}', values: "128x10"}
      - {series: 'device_pool_free_bytes{instance="10.0.9.1",entity="1",pool="2",pool_name="reserved"}', values: "0x10"}
      - {series: 'device_memory_used_bytes{instance="10.0.9.1"}', values: "990x10"}
      - {series: 'device_memory_free_bytes{instance="10.0.9.1"}', values: "10x10"}
      # A firewall, and a device with the older MIB alone.
      - {series: 'device_pool_used_bytes{instance="10.0.9.2",entity="1",pool="1",pool_name="DP System memory"}', values: "200x10"}
      - {series: 'device_pool_free_bytes{instance="10.0.9.2",entity="1",pool="1",pool_name="DP System memory"}', values: "800x10"}
      - {series: 'device_memory_used_bytes{instance="10.0.9.3"}', values: "600x10"}
      - {series: 'device_memory_free_bytes{instance="10.0.9.3"}', values: "400x10"}
      # Tenths, thousandths, and a negative precision.
      - {series: 'device_sensor_value{instance="10.0.9.1",entity="1"}', values: "455x10"}
      - {series: 'device_sensor_scale{instance="10.0.9.1",entity="1"}', values: "9x10"}
      - {series: 'device_sensor_precision{instance="10.0.9.1",entity="1"}', values: "1x10"}
      - {series: 'device_sensor_status{instance="10.0.9.1",entity="1"}', values: "1x10"}
      - {series: 'device_sensor_value{instance="10.0.9.1",entity="2"}', values: "38000x10"}
      - {series: 'device_sensor_scale{instance="10.0.9.1",entity="2"}', values: "8x10"}
      - {series: 'device_sensor_precision{instance="10.0.9.1",entity="2"}', values: "0x10"}
      - {series: 'device_sensor_status{instance="10.0.9.1",entity="2"}', values: "1x10"}
      - {series: 'device_sensor_value{instance="10.0.9.1",entity="3"}', values: "40x10"}
      - {series: 'device_sensor_scale{instance="10.0.9.1",entity="3"}', values: "9x10"}
      - {series: 'device_sensor_precision{instance="10.0.9.1",entity="3"}', values: "-1x10"}
      - {series: 'device_sensor_status{instance="10.0.9.1",entity="3"}', values: "1x10"}
      # A broken sensor, and one that overflows.
      - {series: 'device_sensor_value{instance="10.0.9.1",entity="4"}', values: "127x10"}
      - {series: 'device_sensor_scale{instance="10.0.9.1",entity="4"}', values: "9x10"}
      - {series: 'device_sensor_precision{instance="10.0.9.1",entity="4"}', values: "0x10"}
      - {series: 'device_sensor_status{instance="10.0.9.1",entity="4"}', values: "3x10"}
      - {series: 'device_sensor_value{instance="10.0.9.1",entity="5"}', values: "1000000000x10"}
      - {series: 'device_sensor_scale{instance="10.0.9.1",entity="5"}', values: "9x10"}
      - {series: 'device_sensor_precision{instance="10.0.9.1",entity="5"}', values: "0x10"}
      - {series: 'device_sensor_status{instance="10.0.9.1",entity="5"}', values: "1x10"}
      # One sensor in both MIBs.
      - {series: 'device_sensor_value{instance="10.0.9.3",entity="1"}', values: "50x10"}
      - {series: 'device_sensor_scale{instance="10.0.9.3",entity="1"}', values: "9x10"}
      - {series: 'device_sensor_precision{instance="10.0.9.3",entity="1"}', values: "0x10"}
      - {series: 'device_sensor_status{instance="10.0.9.3",entity="1"}', values: "1x10"}
      - {series: 'device_temperature_celsius{instance="10.0.9.3",sensor="1"}', values: "50x10"}
    promql_expr_test:
      - expr: device_memory_percent
        eval_time: 5m
        exp_samples:
          - {labels: 'device_memory_percent{instance="10.0.9.1",entity="1",pool="1",pool_name="processor"}', value: 75}
          - {labels: 'device_memory_percent{instance="10.0.9.2",entity="1",pool="1",pool_name="DP System memory"}', value: 20}
          - {labels: 'device_memory_percent{instance="10.0.9.3"}', value: 60}
      - expr: device_temperature_celsius
        eval_time: 5m
        exp_samples:
          - {labels: 'device_temperature_celsius{instance="10.0.9.1",entity="1"}', value: 45.5}
          - {labels: 'device_temperature_celsius{instance="10.0.9.1",entity="2"}', value: 38}
          - {labels: 'device_temperature_celsius{instance="10.0.9.1",entity="3"}', value: 40}
          - {labels: 'device_temperature_celsius{instance="10.0.9.3",sensor="1"}', value: 50}
  - name: a dead exporter takes down nothing that it polls, and hides nothing that another one polls
    interval: 1m
    input_series:
      # Dead on the nodes, and alive on a host.
      - {series: 'up{job="snmp_exporter",instance="core",exporter="core"}', values: "0x10"}
      - {series: 'up{job="snmp_exporter",instance="unknown-1",via="core"}', values: "0x10"}
      - {series: 'up{job="snmp_exporter",instance="ops-1",exporter="core"}', values: "1x10"}
      - {series: 'up{job="snmp_exporter",instance="down-1",via="core",host="ops-1"}', values: "0x10"}
      # The other way round.
      - {series: 'up{job="snmp_exporter",instance="edge",exporter="edge"}', values: "1x10"}
      - {series: 'up{job="snmp_exporter",instance="down-2",via="edge"}', values: "0x10"}
      - {series: 'up{job="snmp_exporter",instance="ops-1",exporter="edge"}', values: "0x10"}
      - {series: 'up{job="snmp_exporter",instance="unknown-2",via="edge",host="ops-1"}', values: "0x10"}
      # Another project.
      - {series: 'up{job="snmp_exporter",instance="edge",exporter="edge",project="bank"}', values: "0x10"}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="DeviceDown"})
        eval_time: 8m
        exp_samples: [{labels: '{instance="down-1"}', value: 1}, {labels: '{instance="down-2"}', value: 1}]

manual:
  en: |
    # Network devices (SNMP)

    One host polls the devices once a minute, so only that host has to reach them. Give it a community (version 2c) or a user
    (version 3) that may read, and then:

    ```
    watchkeep monitor snmp 10.0.9.1 10.0.9.2 --host ops-1
    watchkeep monitor snmp 10.0.9.3 --host ops-1 --name core --set user=monitor --set auth_protocol=SHA256
    ```

    The first line asks for the community, the second for the user's two passwords. To change a login, choose *Edit* on
    the monitor's page, and enter the whole login again.

    A port that goes down alerts until it is up or shut. For one that may be down, such as a desk's, switch the alert off
    with a [threshold](thresholds.md).

    The vendor need not be named. All have the same metrics, `device_cpu_percent`, `device_memory_percent` and
    `device_temperature_celsius`, with the board or sensor as `part`:

    | vendor | read from |
    | --- | --- |
    | Cisco IOS and IOS XE | CISCO-PROCESS-MIB, the processor pool of CISCO-MEMORY-POOL-MIB, CISCO-ENVMON-MIB |
    | Cisco NX-OS, IOS XR and newer ASA | CISCO-PROCESS-MIB, the processor or system pool of CISCO-ENHANCED-MEMPOOL-MIB, CISCO-ENTITY-SENSOR-MIB |
    | Huawei | HUAWEI-ENTITY-EXTENT-MIB |
    | H3C | HH3C-ENTITY-EXT-MIB, also under its older number |
    | Ruijie | RUIJIE-PROCESS-MIB, RUIJIE-MEMORY-MIB, RUIJIE-SYSTEM-MIB |

    **These values are untested on real devices**: compare them once with what the device shows. The pack was tested
    against Net-SNMP's `snmpd`, which was given the vendors' OIDs. The alerts begin at 90 % and 80 °C; a
    [threshold](thresholds.md) sets another number for one device.

    Devices that were added before version 0.3 go on with their ports alone. For the new values and panels, remove
    them, run `watchkeep delete dashboard snmp` if it is still there, and add them again.

    | if it does not work | what to do |
    | --- | --- |
    | a device refuses the login | the user, a password or a protocol differs from the device's |
    | a device does not respond | its access list must have the address of the host. A wrong community or encryption password gets no response either |
    | a device runs, but cannot be read | a poll takes more than 55 seconds. Give its `exporter` more time, up to 4m: `labels: {__scrape_interval__: 3m, __scrape_timeout__: 3m}` in its `spec` |
    | ports or values are missing | devices show only the view that the login may read. Huawei's and H3C's parts that report 0 are left out |

    With `--central` instead of `--host`, the exporter runs [on the nodes](hosts.md), and nothing is installed.
  zh: |
    # 网络设备（SNMP）

    由一台主机每分钟采集一次，因此只有这台主机需要能访问设备。先在设备上为它配置只读的团体名（v2c）或用户（v3），然后运行：

    ```
    watchkeep monitor snmp 10.0.9.1 10.0.9.2 --host ops-1
    watchkeep monitor snmp 10.0.9.3 --host ops-1 --name core --set user=monitor --set auth_protocol=SHA256
    ```

    第一行会提示输入团体名，第二行会提示输入该用户的两个密码。如需更改登录信息，请在监控项的页面上选择*编辑*，并重新输入完整的登录信息。

    端口断开后会持续告警，直到它恢复或被关闭（shutdown）。允许断开的端口（例如工位端口）请用[阈值](thresholds.md)关闭该告警。

    不需要指定厂商。所有厂商都使用相同的指标 `device_cpu_percent`、`device_memory_percent` 和 `device_temperature_celsius`，标签 `part` 是板卡或传感器：

    | 厂商 | 数据来源 |
    | --- | --- |
    | 思科 IOS 和 IOS XE | CISCO-PROCESS-MIB、CISCO-MEMORY-POOL-MIB 的处理器内存池、CISCO-ENVMON-MIB |
    | 思科 NX-OS、IOS XR 和较新的 ASA | CISCO-PROCESS-MIB、CISCO-ENHANCED-MEMPOOL-MIB 的处理器或系统内存池、CISCO-ENTITY-SENSOR-MIB |
    | 华为 | HUAWEI-ENTITY-EXTENT-MIB |
    | H3C | HH3C-ENTITY-EXT-MIB，包括旧的 OID |
    | 锐捷 | RUIJIE-PROCESS-MIB、RUIJIE-MEMORY-MIB、RUIJIE-SYSTEM-MIB |

    **这些数值未在真实设备上测试**，请与设备自己显示的数值核对一次。测试使用的是配置了各厂商 OID 的 Net-SNMP `snmpd`。超过 90% 或 80 °C 时告警；可以用[阈值](thresholds.md)为某台设备设置其他数值。

    在 0.3 版之前添加的设备会继续只采集端口。如需新的指标和面板，请移除这些设备，如果仪表盘还在，再运行 `watchkeep delete dashboard snmp`，然后重新添加。

    | 遇到的问题 | 处理方法 |
    | --- | --- |
    | 设备拒绝登录 | 用户名、密码或协议与设备上的不一致 |
    | 设备没有响应 | 设备的访问列表必须包含该主机的地址。团体名或加密密码错误时，设备同样不会响应 |
    | 设备正在运行，但无法读取 | 一次采集超过了 55 秒。请在它的 `exporter` 的 `spec` 中加上 `labels: {__scrape_interval__: 3m, __scrape_timeout__: 3m}`，最长 4m |
    | 缺少端口或数值 | 设备只提供该登录信息有权读取的视图。华为和 H3C 设备上读数为 0 的部件会被忽略 |

    用 `--central` 代替 `--host`，采集器就[在节点上运行](hosts.md)，无需安装任何程序。
