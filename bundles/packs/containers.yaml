# Metrics: the agent's own, from the API of Docker or Podman.
name: containers
title: {en: Containers, zh: 容器}
monitor: {type: service, up: watchkeep_check_up, alert: ContainerEngineDown}
about:
  en: Stopped, unhealthy and restarting containers of Docker or Podman, with CPU and memory. Not yet tested with a real engine.
  zh: Docker 或 Podman 中停止、不健康和反复重启的容器，以及 CPU 和内存。尚未在真实的容器引擎上测试。

fields:
  - name: hosts
    type: hosts
    title: {en: Hosts, zh: 主机}
    help: {en: "Each must allow it with a file; see What to prepare.", zh: 每台主机都必须通过一个文件允许读取，见“需要准备什么”。}
  - name: project
    type: project
    title: {en: Project, zh: 项目}
    optional: true

own:
  - kind: exporter
    name: "${name}"
    spec: {program: agent_containers, hosts: "${hosts}", parameters: {check: containers}, project: "${project}"}

shared:
  - kind: rule-group
    name: containers
    spec:
      title: {en: Containers, zh: 容器}
      rules:
        - alert: ContainerEngineDown
          expr: watchkeep_check_up{job="agent_containers"} == 0
          for: 2m
          labels: {severity: critical}
          annotations:
            summary:
              en: "The container engine on {{ $labels.instance }} does not respond: {{ with printf `watchkeep_check_text{project=%q,instance=%q,exporter=%q}` $labels.project $labels.instance $labels.exporter | query }}{{ . | first | label `text` }}{{ end }}"
              zh: "{{ $labels.instance }} 上的容器引擎没有响应：{{ with printf `watchkeep_check_text{project=%q,instance=%q,exporter=%q}` $labels.project $labels.instance $labels.exporter | query }}{{ . | first | label `text` }}{{ end }}"
        - alert: ContainersNotRead
          expr: watchkeep_check_state{job="agent_containers"} == 3
          for: 3m
          labels: {severity: warning}
          annotations:
            summary:
              en: "The containers on {{ $labels.instance }} are not read: {{ with printf `watchkeep_check_text{project=%q,instance=%q,exporter=%q}` $labels.project $labels.instance $labels.exporter | query }}{{ . | first | label `text` }}{{ end }}"
              zh: "无法读取 {{ $labels.instance }} 上的容器：{{ with printf `watchkeep_check_text{project=%q,instance=%q,exporter=%q}` $labels.project $labels.instance $labels.exporter | query }}{{ . | first | label `text` }}{{ end }}"
        - alert: ContainerStopped
          expr: container_stopped{job="agent_containers"} == 1
          for: 2m
          labels: {severity: critical}
          annotations:
            summary:
              en: "Container {{ $labels.name }} on {{ $labels.instance }} has stopped"
              zh: "{{ $labels.instance }} 上的容器 {{ $labels.name }} 已停止"
        - alert: ContainerUnhealthy
          expr: container_unhealthy{job="agent_containers"} == 1
          for: 2m
          labels: {severity: warning}
          annotations:
            summary:
              en: "Container {{ $labels.name }} on {{ $labels.instance }} is unhealthy"
              zh: "{{ $labels.instance }} 上的容器 {{ $labels.name }} 不健康"
        - alert: ContainerRestarting
          expr: increase(container_restarts_total{job="agent_containers"}[15m]) > 3
          for: 0s
          labels: {severity: warning}
          annotations:
            summary:
              en: "Container {{ $labels.name }} on {{ $labels.instance }} keeps restarting"
              zh: "{{ $labels.instance }} 上的容器 {{ $labels.name }} 反复重启"
  - kind: dashboard
    name: containers
    spec:
      title: {en: Containers, zh: 容器}
      schemaVersion: 39
      refresh: 1m
      time: {from: now-6h, to: now}
      templating:
        list:
          - {type: query, name: instance, label: {en: Instance, zh: 实例}, query: 'label_values(container_running, instance)',
             refresh: 2, sort: 1, multi: true, includeAll: true, allValue: '.*', current: {text: {en: All, zh: 全部}, value: $__all}}
      panels:
        - id: 1
          type: timeseries
          title: {en: CPU, zh: 使用的 CPU 核数}
          gridPos: {x: 0, "y": 0, w: 12, h: 8}
          fieldConfig: {defaults: {unit: short, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{name}} {{instance}}', expr: 'rate(container_cpu_usage_seconds_total{job="agent_containers",instance=~"$instance"}[$__rate_interval])'}
        - id: 2
          type: timeseries
          title: {en: Memory, zh: 内存}
          gridPos: {x: 12, "y": 0, w: 12, h: 8}
          fieldConfig: {defaults: {unit: bytes, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{name}} {{instance}}', expr: 'container_memory_working_set_bytes{job="agent_containers",instance=~"$instance"}'}
        - id: 3
          type: timeseries
          title: {en: Received, zh: 接收流量}
          gridPos: {x: 0, "y": 8, w: 12, h: 8}
          fieldConfig: {defaults: {unit: Bps, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{name}} {{instance}}', expr: 'rate(container_network_receive_bytes_total{job="agent_containers",instance=~"$instance"}[$__rate_interval])'}
        - id: 4
          type: timeseries
          title: {en: Sent, zh: 发送流量}
          gridPos: {x: 12, "y": 8, w: 12, h: 8}
          fieldConfig: {defaults: {unit: Bps, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{name}} {{instance}}', expr: 'rate(container_network_transmit_bytes_total{job="agent_containers",instance=~"$instance"}[$__rate_interval])'}
        - id: 5
          type: timeseries
          title: {en: Running containers, zh: 运行中的容器}
          gridPos: {x: 0, "y": 16, w: 12, h: 8}
          fieldConfig: {defaults: {unit: none, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}}', expr: 'sum by (instance) (container_running{job="agent_containers",instance=~"$instance"})'}
        - id: 6
          type: timeseries
          title: {en: Restarts, zh: 重启次数}
          gridPos: {x: 12, "y": 16, w: 12, h: 8}
          fieldConfig: {defaults: {unit: none, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{name}} {{instance}}', expr: 'container_restarts_total{job="agent_containers",instance=~"$instance"}'}

checks:
  ContainerEngineDown: {text: {en: Container engine is down, zh: 容器引擎不可用}}
  ContainersNotRead: {text: {en: Containers cannot be listed, zh: 无法读取容器列表}}
  ContainerStopped: {text: {en: A container has stopped, zh: 有容器已停止}, part: name}
  ContainerUnhealthy: {text: {en: A container is unhealthy, zh: 有容器不健康}, part: name}
  ContainerRestarting: {text: {en: "More than {} restarts in 15 minutes", zh: "15 分钟内重启超过 {} 次"}, part: name}

# For clusters that declared this pack with an earlier release.
updates:
  - edition: 11
    patches:
      - old: 'watchkeep_check_text{instance=%q,exporter=%q}` $labels.instance $labels.exporter |'
        new: 'watchkeep_check_text{project=%q,instance=%q,exporter=%q}` $labels.project $labels.instance $labels.exporter |'
  - edition: 12
    replaces:
      - old: "Container {{ $labels.name }} on {{ $labels.instance }} restarts again and again"
        new: "Container {{ $labels.name }} on {{ $labels.instance }} keeps restarting"

tests:
  - name: each rule fires
    interval: 1m
    input_series:
      - {series: 'watchkeep_check_up{job="agent_containers",instance="app-1",exporter="c"}', values: "0x60"}
      - {series: 'watchkeep_check_state{job="agent_containers",instance="app-1",exporter="c"}', values: "3x60"}
      - {series: 'watchkeep_check_text{job="agent_containers",instance="app-1",exporter="c",text="why"}', values: "1x60"}
      - {series: 'container_stopped{job="agent_containers",instance="app-1",name="db"}', values: "1x60"}
      - {series: 'container_unhealthy{job="agent_containers",instance="app-1",name="web"}', values: "1x60"}
      - {series: 'container_restarts_total{job="agent_containers",instance="app-1",name="web"}', values: "0+1x60"}
      - {series: 'container_restarts_total{job="agent_containers",instance="app-1",name="once"}', values: "0x25 1x35"}
    alert_rule_test:
      - eval_time: 30m
        alertname: ContainerEngineDown
        exp_alerts:
          - exp_labels: {severity: critical, job: agent_containers, instance: app-1, exporter: c}
            exp_annotations: {summary: "The container engine on app-1 does not respond: why"}
      - eval_time: 30m
        alertname: ContainersNotRead
        exp_alerts:
          - exp_labels: {severity: warning, job: agent_containers, instance: app-1, exporter: c}
            exp_annotations: {summary: "The containers on app-1 are not read: why"}
      - eval_time: 30m
        alertname: ContainerStopped
        exp_alerts:
          - exp_labels: {severity: critical, job: agent_containers, instance: app-1, name: db}
            exp_annotations: {summary: "Container db on app-1 has stopped"}
      - eval_time: 30m
        alertname: ContainerUnhealthy
        exp_alerts:
          - exp_labels: {severity: warning, job: agent_containers, instance: app-1, name: web}
            exp_annotations: {summary: "Container web on app-1 is unhealthy"}
      - eval_time: 30m
        alertname: ContainerRestarting
        exp_alerts:
          - exp_labels: {severity: warning, job: agent_containers, instance: app-1, name: web}
            exp_annotations: {summary: "Container web on app-1 keeps restarting"}

manual:
  en: |
    # Containers

    The agent reads the engine's socket only where root has allowed it. On the host, then on a node:

    ```text
    mkdir -p /etc/watchkeep/checks
    echo 'containers = "/run/docker.sock"' >/etc/watchkeep/checks/containers.toml
    ```

    ```
    watchkeep monitor containers --host app-1
    ```

    For Podman, the socket is `/run/podman/podman.sock`, after `systemctl enable --now podman.socket`. The agent only
    lists and inspects containers, and keeps nothing of their environment.

    The containers of a host are one monitor, with an alert for each container. A stopped one alerts if its restart policy
    says that it should run. At most 500 containers are read. Tested against a stand-in only, not with a real engine.

    | if it does not work | what to do |
    | --- | --- |
    | `the host has no /etc/watchkeep/checks/containers.toml` | create it as above; see [own checks](check.md) for its owner and mode |
    | a container that was stopped on purpose alerts | remove it, or give it the restart policy `no` |
  zh: |
    # 容器

    只有 root 允许后，代理才会读取容器引擎的套接字。先在主机上执行，再在节点上执行：

    ```text
    mkdir -p /etc/watchkeep/checks
    echo 'containers = "/run/docker.sock"' >/etc/watchkeep/checks/containers.toml
    ```

    ```
    watchkeep monitor containers --host app-1
    ```

    Podman 的套接字是 `/run/podman/podman.sock`，需要先执行 `systemctl enable --now podman.socket`。代理只会列出和查看容器，不会保留它们的环境变量。

    一台主机上的所有容器是一个监控项，每个容器有各自的告警。已停止的容器只有在重启策略要求它运行时才会告警。最多读取 500 个容器。仅用模拟程序测试过，尚未在真实的容器引擎上测试。

    | 遇到的问题 | 处理方法 |
    | --- | --- |
    | 出现 `the host has no /etc/watchkeep/checks/containers.toml` | 按上文创建它；属主和权限的要求见 `watchkeep manual check` |
    | 有意停止的容器产生告警 | 删除该容器，或把它的重启策略设为 `no` |
