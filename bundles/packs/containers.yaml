# Metrics: the agent's own, from the API of Docker or Podman.
name: containers
title: {en: Containers, zh: 容器}
monitor: {type: service, up: watchkeep_check_up, alert: ContainerEngineDown}
about:
  en: Stopped, unhealthy and restarting containers of Docker or Podman, with CPU and memory.
  zh: Docker 或 Podman 中停止、不健康和反复重启的容器，以及 CPU 和内存。

fields:
  - name: hosts
    type: hosts
    title: {en: Machines, zh: 主机}
    help: {en: "Each must allow it with a file; see What to prepare.", zh: 每台主机都必须通过一个文件允许读取，见“需要准备什么”。}
  - name: project
    type: project
    title: {en: Project, zh: 项目}
    optional: true

finds: {processes: [dockerd, podman]}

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
          # It gives way to the alert of the container's service, which says the same, in the same project. One that fires
          # already goes on.
          expr: >-
            container_stopped{job="agent_containers"} == 1
            unless on (project, instance, name) (
            container_service_down{job="agent_containers"}
            and on (project, instance, read_by)
            label_replace(ALERTS{alertname=~".+Down", severity="critical"}, "read_by", "$1", "exporter", "(.+)")
            unless on (project, instance, name) ALERTS{alertname="ContainerStopped", alertstate="firing"}
            )
          for: 2m
          labels: {severity: critical}
          annotations:
            summary:
              en: "Container {{ $labels.name }} on {{ $labels.instance }} has stopped{{ if printf `container_paused{project=%q,instance=%q,exporter=%q,name=%q}` $labels.project $labels.instance $labels.exporter $labels.name | query }}: it is paused{{ end }}{{ with printf `container_exit_code{project=%q,instance=%q,exporter=%q,name=%q}` $labels.project $labels.instance $labels.exporter $labels.name | query }} (exit code {{ . | first | value }}){{ end }}{{ if printf `container_oom_killed{project=%q,instance=%q,exporter=%q,name=%q}` $labels.project $labels.instance $labels.exporter $labels.name | query }}: killed at its memory limit{{ end }}{{ if printf `container_interrupted{project=%q,instance=%q,exporter=%q,name=%q}` $labels.project $labels.instance $labels.exporter $labels.name | query }}: it did not come back after a restart of the host or engine{{ end }}"
              zh: "{{ $labels.instance }} 上的容器 {{ $labels.name }} 已停止{{ if printf `container_paused{project=%q,instance=%q,exporter=%q,name=%q}` $labels.project $labels.instance $labels.exporter $labels.name | query }}：处于暂停状态{{ end }}{{ with printf `container_exit_code{project=%q,instance=%q,exporter=%q,name=%q}` $labels.project $labels.instance $labels.exporter $labels.name | query }}（退出码 {{ . | first | value }}）{{ end }}{{ if printf `container_oom_killed{project=%q,instance=%q,exporter=%q,name=%q}` $labels.project $labels.instance $labels.exporter $labels.name | query }}：因达到内存上限而被终止{{ end }}{{ if printf `container_interrupted{project=%q,instance=%q,exporter=%q,name=%q}` $labels.project $labels.instance $labels.exporter $labels.name | query }}：主机或引擎重启后未再启动{{ end }}"
        - alert: ContainerUnhealthy
          expr: container_unhealthy{job="agent_containers"} == 1
          for: 2m
          labels: {severity: warning}
          annotations:
            summary:
              en: "Container {{ $labels.name }} on {{ $labels.instance }} is unhealthy"
              zh: "{{ $labels.instance }} 上的容器 {{ $labels.name }} 不健康"
        - alert: ContainerRestarting
          # It ends five minutes after the last crash.
          expr: increase(container_restarts_total{job="agent_containers"}[15m]) > 3 and increase(container_restarts_total{job="agent_containers"}[5m]) > 0
          for: 0s
          labels: {severity: warning}
          annotations:
            summary:
              en: "Container {{ $labels.name }} on {{ $labels.instance }} keeps restarting{{ with printf `container_exit_code{project=%q,instance=%q,exporter=%q,name=%q}` $labels.project $labels.instance $labels.exporter $labels.name | query }} (exit code {{ . | first | value }}){{ end }}{{ if printf `container_oom_killed{project=%q,instance=%q,exporter=%q,name=%q}` $labels.project $labels.instance $labels.exporter $labels.name | query }}: killed at its memory limit{{ end }}"
              zh: "{{ $labels.instance }} 上的容器 {{ $labels.name }} 反复重启{{ with printf `container_exit_code{project=%q,instance=%q,exporter=%q,name=%q}` $labels.project $labels.instance $labels.exporter $labels.name | query }}（退出码 {{ . | first | value }}）{{ end }}{{ if printf `container_oom_killed{project=%q,instance=%q,exporter=%q,name=%q}` $labels.project $labels.instance $labels.exporter $labels.name | query }}：因达到内存上限而被终止{{ end }}"
  # A group of its own, so that it also comes to clusters that have the one above already.
  - kind: rule-group
    name: containers-unreadable
    spec:
      title: {en: Containers that cannot be read, zh: 无法读取的容器}
      rules:
        - alert: ContainerUnreadable
          # The series ends when the container can be read. With a default, that is a recovery.
          expr: >-
            (container_unreadable{job="agent_containers"} or container_running{job="agent_containers"} * 0) == 1
          for: 3m
          labels: {severity: warning}
          annotations:
            summary:
              en: "The engine on {{ $labels.instance }} cannot report on container {{ $labels.name }}: it is stuck or damaged"
              zh: "{{ $labels.instance }} 上的引擎无法报告容器 {{ $labels.name }} 的状态：它已卡住或损坏"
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
  ContainerUnreadable: {text: {en: A container is stuck or damaged, zh: 有容器已卡住或损坏}, part: name}
  ContainerUnhealthy: {text: {en: A container is unhealthy, zh: 有容器不健康}, part: name}
  ContainerRestarting: {text: {en: "More than {} restarts in 15 minutes", zh: "15 分钟内重启超过 {} 次"}, part: name}

first_steps:
  ContainerEngineDown:
    text:
      en: "See whether the engine runs. Its containers may still be working, so check that before a restart."
      zh: "确认容器引擎是否在运行。容器可能仍在正常工作，重启引擎前请先确认。"
    command: "sudo journalctl -u docker -u podman -n 30 --no-pager"
  ContainersNotRead:
    text:
      en: "Correct the check's file, or its permissions. Until then no container alerts."
      zh: "请修正检查文件或其权限。在此之前，容器不会产生告警。"
    command: "sudo cat /etc/watchkeep/checks/containers.toml"
  ContainerStopped:
    text:
      en: "Read its last lines before you start or replace it."
      zh: "启动或替换它之前，先查看它最后的日志。"
    command: "docker logs --tail 50 ${name}"
  ContainerUnhealthy:
    text:
      en: "Read the output of its health check."
      zh: "查看它的健康检查输出。"
    command: "docker inspect -f '{{json .State.Health}}' ${name}"
  ContainerRestarting:
    text:
      en: "Read what it logs just before each end."
      zh: "查看它每次退出前的日志。"
    command: "docker logs --tail 50 ${name}"
  ContainerUnreadable:
    text:
      en: "Look for processes that wait for a disk or a network mount."
      zh: "查找正在等待磁盘或网络挂载的进程。"
    command: "ps -eo state,pid,wchan:20,comm | grep ^D"

tests:
  - name: each rule fires
    interval: 1m
    input_series:
      - {series: 'watchkeep_check_up{job="agent_containers",instance="app-1",exporter="c"}', values: "0x60"}
      - {series: 'watchkeep_check_state{job="agent_containers",instance="app-1",exporter="c"}', values: "3x60"}
      - {series: 'watchkeep_check_text{job="agent_containers",instance="app-1",exporter="c",text="why"}', values: "1x60"}
      - {series: 'container_stopped{job="agent_containers",instance="app-1",name="db"}', values: "1x60"}
      - {series: 'container_exit_code{job="agent_containers",instance="app-1",name="db"}', values: "137x60"}
      - {series: 'container_oom_killed{job="agent_containers",instance="app-1",name="db"}', values: "1x60"}
      - {series: 'container_stopped{job="agent_containers",instance="app-1",name="worker"}', values: "1x60"}
      - {series: 'container_interrupted{job="agent_containers",instance="app-1",name="worker"}', values: "1x60"}
      - {series: 'container_unreadable{job="agent_containers",instance="app-1",name="stuck"}', values: "1x60"}
      - {series: 'container_restarts_total{job="agent_containers",instance="app-1",name="mended"}', values: "0+1x22 22x38"}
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
            exp_annotations: {summary: "Container db on app-1 has stopped (exit code 137): killed at its memory limit"}
          - exp_labels: {severity: critical, job: agent_containers, instance: app-1, name: worker}
            exp_annotations: {summary: "Container worker on app-1 has stopped: it did not come back after a restart of the host or engine"}
      - eval_time: 30m
        alertname: ContainerUnreadable
        exp_alerts:
          - exp_labels: {severity: warning, job: agent_containers, instance: app-1, name: stuck}
            exp_annotations: {summary: "The engine on app-1 cannot report on container stuck: it is stuck or damaged"}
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
  - name: a stopped service is one alert
    interval: 1m
    input_series:
      - {series: 'container_stopped{job="agent_containers",instance="a",name="cache"}', values: "1x10"}
      - {series: 'container_service_down{job="agent_containers",instance="a",name="cache",read_by="cache"}', values: "1x10"}
      - {series: 'ALERTS{alertname="RedisDown",alertstate="pending",severity="critical",instance="a",exporter="cache"}', values: "_ 1x9"}
      # Its service belongs to another project.
      - {series: 'container_stopped{job="agent_containers",instance="a",name="db"}', values: "1x10"}
      - {series: 'container_paused{job="agent_containers",instance="a",name="db"}', values: "1x10"}
      - {series: 'container_service_down{job="agent_containers",instance="a",name="db",read_by="db"}', values: "1x10"}
      - {series: 'ALERTS{alertname="MysqlDown",alertstate="firing",severity="critical",instance="a",exporter="db",project="bank"}', values: "1x10"}
      # The other replica stops later.
      - {series: 'container_stopped{job="agent_containers",instance="a",name="web-1"}', values: "1x10"}
      - {series: 'container_service_down{job="agent_containers",instance="a",name="web-1",read_by="web"}', values: "_x5 1x5"}
      - {series: 'ALERTS{alertname="OwnDown",alertstate="pending",severity="critical",instance="a",exporter="web"}', values: "_x5 1x5"}
    alert_rule_test:
      - eval_time: 9m
        alertname: ContainerStopped
        exp_alerts:
          - exp_labels: {severity: critical, job: agent_containers, instance: a, name: db}
            exp_annotations: {summary: "Container db on a has stopped: it is paused"}
          - exp_labels: {severity: critical, job: agent_containers, instance: a, name: web-1}
            exp_annotations: {summary: "Container web-1 on a has stopped"}

manual:
  en: |
    # Containers

    The agent reads the engine's socket only where root has allowed it. On the host, then on a node:

    ```text
    watchkeep agent allow-containers
    ```

    ```
    watchkeep monitor containers --host app-1
    ```

    The first writes `/etc/watchkeep/checks/containers.toml`. Podman needs `systemctl enable --now podman.socket`. The
    agent only reads, and keeps nothing of a container's environment. See also [services in containers](application.md)
    and [their logs](check.md).

    The containers of a host are one monitor, with an alert for each container, which has its exit code and names a kill
    at the memory limit. A service that is down and has a monitor of its own in the same project alerts only there.

    | a container | alerts |
    | --- | --- |
    | with a restart policy | when it has stopped or cannot start; with `always` or `unless-stopped` also when it is paused |
    | without one, of Compose or seen running before | when it ends with an error, cannot start, or is not back after a restart of the host or engine; not after `stop` or `kill` |
    | of a systemd unit (Podman) | when it has crashed and the unit has failed |
    | in `must_run = ["db", "web"]` of that file | whenever it does not run, also if it is missing |
    | of any kind | when its name has crashed more than three times in 15 minutes, or the engine cannot report on it |

    Containers with `--rm` or `-i`, those of `compose run`, and those that had ended before the first read stay quiet.
    A restart alone ends no alert: the container must keep running, or pass its health check. Removing it ends the alert
    as `GONE`. While the check has no result, alerts stay open. CPU and memory are read for 500 containers.
    Tested with Debian's Docker, Compose 1 and Podman, also
    under systemd; not with rootless engines.

    | if it does not work | what to do |
    | --- | --- |
    | `the host has no /etc/watchkeep/checks/containers.toml` | create it as above; see [own checks](check.md) for its owner and mode |
    | a container that was stopped on purpose alerts | remove it, or give it the restart policy `no`. Podman 4.3 does not report a `stop`, so there one that ignores SIGTERM alerts |
  zh: |
    # 容器

    只有 root 允许后，代理才会读取容器引擎的套接字。先在主机上执行，再在节点上执行：

    ```text
    watchkeep agent allow-containers
    ```

    ```
    watchkeep monitor containers --host app-1
    ```

    第一条命令会写入 `/etc/watchkeep/checks/containers.toml`。Podman 需要先执行 `systemctl enable --now podman.socket`。代理只做读取，不会保留容器的环境变量。容器中的服务见 `watchkeep manual application`，容器日志见 `watchkeep manual check`。

    一台主机上的所有容器是一个监控项，每个容器有各自的告警，其中带有退出码，因内存上限被终止时也会注明。如果不可用的服务在同一项目中有自己的监控项，则只由该监控项告警。

    | 容器 | 何时告警 |
    | --- | --- |
    | 有重启策略 | 已停止或无法启动时；策略为 `always` 或 `unless-stopped` 时，暂停也会告警 |
    | 没有重启策略，但属于 Compose 或曾经运行过 | 因错误退出、无法启动，或主机或引擎重启后未再启动时；`stop` 或 `kill` 之后除外 |
    | 属于 systemd 单元（Podman） | 已崩溃且单元处于失败状态时 |
    | 列在该文件的 `must_run = ["db", "web"]` 中 | 只要没有运行就告警，不存在时也一样 |
    | 任何容器 | 同一名称在 15 分钟内崩溃超过三次，或引擎无法报告其状态时 |

    使用 `--rm` 或 `-i` 的容器、`compose run` 的容器，以及首次读取之前就已结束的容器不会告警。仅仅重启不会结束告警：容器必须持续运行或通过健康检查。删除容器后，告警以 `GONE` 结束。检查没有结果时，告警保持不变。最多读取 500 个容器的 CPU 和内存。已用 Debian 的 Docker、Compose 1 和 Podman（包括由 systemd 运行）测试；未测试 rootless 引擎。

    | 遇到的问题 | 处理方法 |
    | --- | --- |
    | 出现 `the host has no /etc/watchkeep/checks/containers.toml` | 按上文创建它；属主和权限的要求见 `watchkeep manual check` |
    | 有意停止的容器产生告警 | 删除该容器，或把它的重启策略设为 `no`。Podman 4.3 不报告 `stop`，因此忽略 SIGTERM 的容器在那里会告警 |
