# Metrics: the application's own, and the agent's about each scrape.
name: application
title: {en: Application in a container, zh: 容器中的应用}
monitor: {type: application, up: watchkeep_check_up, alert: ApplicationDown}
about:
  en: Added automatically for a container with the label prometheus.io/scrape.
  zh: 带有 prometheus.io/scrape 标签的容器会自动添加。

fields:
  - {name: hosts, type: hosts, title: {en: Machines, zh: 主机}}
  - name: container
    title: {en: Container, zh: 容器}
    help: {en: "Its name, or PROJECT-SERVICE for Compose. It must have the labels.", zh: 容器名称；Compose 服务写作“项目-服务”。容器必须带有标签。}
  - {name: project, type: project, title: {en: Project, zh: 项目}, optional: true}

own:
  - kind: exporter
    name: "${name}"
    spec: {program: agent_application, hosts: "${hosts}", parameters: {container: "${container}"}, project: "${project}"}

shared:
  - kind: rule-group
    name: application
    spec:
      title: {en: Applications in containers, zh: 容器中的应用}
      rules:
        - alert: ApplicationDown
          expr: watchkeep_check_up{job="agent_application"} == 0
          for: 2m
          labels: {severity: critical}
          annotations:
            summary:
              en: "Application {{ $labels.container }} on {{ $labels.instance }} is down: {{ with printf `watchkeep_check_text{project=%q,instance=%q,exporter=%q}` $labels.project $labels.instance $labels.exporter | query }}{{ . | first | label `text` }}{{ end }}"
              zh: "{{ $labels.instance }} 上的应用 {{ $labels.container }} 不可用：{{ with printf `watchkeep_check_text{project=%q,instance=%q,exporter=%q}` $labels.project $labels.instance $labels.exporter | query }}{{ . | first | label `text` }}{{ end }}"
        - alert: ApplicationReplicaFails
          expr: watchkeep_check_state{job="agent_application"} == 1
          for: 5m
          labels: {severity: warning}
          annotations:
            summary:
              en: "Application {{ $labels.container }} on {{ $labels.instance }} is partly down: {{ with printf `watchkeep_check_text{project=%q,instance=%q,exporter=%q}` $labels.project $labels.instance $labels.exporter | query }}{{ . | first | label `text` }}{{ end }}"
              zh: "{{ $labels.instance }} 上的应用 {{ $labels.container }} 部分不可用：{{ with printf `watchkeep_check_text{project=%q,instance=%q,exporter=%q}` $labels.project $labels.instance $labels.exporter | query }}{{ . | first | label `text` }}{{ end }}"

dashboard: prometheus

checks:
  ApplicationDown: {text: {en: Cannot be scraped, zh: 无法采集}}
  ApplicationReplicaFails: {text: {en: A replica cannot be scraped, zh: 有副本无法采集}}

first_steps:
  ApplicationDown:
    text:
      en: "See whether its containers run, then read their logs."
      zh: "确认它的容器是否在运行，然后查看日志。"
    command: "docker ps -a"
  ApplicationReplicaFails:
    text:
      en: "Find the replica that differs from the others, and read its log."
      zh: "找出与其他副本状态不同的那个，并查看它的日志。"
    command: "docker ps -a"

tests:
  - name: a deployment is quiet, then one replica fails, then all
    interval: 1m
    input_series:
      - {series: 'watchkeep_check_up{job="agent_application",instance="app",exporter="web",container="web"}', values: "1 0 1x7 0x5"}
      - {series: 'watchkeep_check_state{job="agent_application",instance="app",exporter="web",container="web"}', values: "0 2 0 1x6 2x5"}
      - {series: 'watchkeep_check_text{job="agent_application",instance="app",exporter="web",text="HTTP 500"}', values: "1x15"}
    alert_rule_test:
      - {eval_time: 3m, alertname: ApplicationDown, exp_alerts: []}
      - eval_time: 9m
        alertname: ApplicationReplicaFails
        exp_alerts:
          - exp_labels: {severity: warning, job: agent_application, instance: app, exporter: web, container: web}
            exp_annotations: {summary: "Application web on app is partly down: HTTP 500"}
      - eval_time: 13m
        alertname: ApplicationDown
        exp_alerts:
          - exp_labels: {severity: critical, job: agent_application, instance: app, exporter: web, container: web}
            exp_annotations: {summary: "Application web on app is down: HTTP 500"}

manual:
  en: |
    # Services in containers

    Add the host with `--containers`, or run `watchkeep agent allow-containers` on it. No port has to be published, and each of a container's bridge networks is tried.

    An application needs labels, and then joins its host's project. `path` is optional, and so is `port` if the image
    exposes only one.

    ```text
    labels:
      prometheus.io/scrape: "true"
      prometheus.io/port: "8000"
      prometheus.io/path: /metrics
    ```

    Its replicas are one monitor; their series have `container` and `container_number`. Each may send 10,000 series in
    4 MiB within 5 s, over HTTP without redirects. A host has up to 100 applications. One that you removed returns with:

    ```
    watchkeep monitor application --host app-1 --set container=shop-web
    ```

    PostgreSQL, MySQL, Redis, MongoDB, Elasticsearch, NGINX and Apache are offered by their images. Create the account
    or status page as their pages say, but open to the container's network: `listen 8080` for NGINX. Then choose
    *Monitor all* on the host's page, or run the first line. The second is for any other image or port.

    ```
    watchkeep monitor found --host app-1
    watchkeep monitor redis --host app-1 --set address=redis://shop-cache.container:6379
    ```

    A service is named like its container, or `PROJECT-SERVICE` in Compose, and keeps its monitor through deployments
    and reboots. It alerts after two minutes without a running container. Ten minutes after the container is removed,
    its monitors become dormant, the checks of its log too, unless it is in `must_run`, its systemd unit has failed, or it
    vanished in a reboot. An application that ends with 0 by itself has completed: it does not alert, and becomes dormant
    likewise. If it must not end, list it in `must_run` or give it the restart policy `always`.

    | case | what to do |
    | --- | --- |
    | the host's network or another container's, as in a pod | add `shared_network = ["shop-web"]` to `/etc/watchkeep/checks/containers.toml` |
    | macvlan, overlay or rootless networks; Kafka, RabbitMQ, HAProxy; TLS that verifies the name | monitor a published port |
  zh: |
    # 容器中的服务

    添加主机时加上 `--containers`，或在主机上运行 `watchkeep agent allow-containers`。无需发布端口，容器的每个桥接网络都会尝试。

    应用只需带上标签，就会加入主机所属的项目。`path` 可以省略；镜像只暴露一个端口时，`port` 也可以省略。

    ```text
    labels:
      prometheus.io/scrape: "true"
      prometheus.io/port: "8000"
      prometheus.io/path: /metrics
    ```

    所有副本是一个监控项，其序列带有 `container` 和 `container_number`。每个副本须在 5 秒内通过 HTTP 响应，不能重定向，最多 10,000 条序列、4 MiB。每台主机最多 100 个应用。手动删除的应用可以这样重新添加：

    ```
    watchkeep monitor application --host app-1 --set container=shop-web
    ```

    PostgreSQL、MySQL、Redis、MongoDB、Elasticsearch、NGINX 和 Apache 按镜像识别。请按各自的页面创建账号或状态页，但要对容器网络开放：NGINX 使用 `listen 8080`。然后在主机页面选择“全部监控”，或运行第一行命令。第二行用于其他镜像或端口。

    ```
    watchkeep monitor found --host app-1
    watchkeep monitor redis --host app-1 --set address=redis://shop-cache.container:6379
    ```

    服务以容器命名，在 Compose 中为 `PROJECT-SERVICE`，部署和重启后监控项保持不变。连续两分钟没有运行中的容器时告警。容器删除十分钟后，其监控项和日志检查进入休眠，除非它列在 `must_run` 中、其 systemd 单元已失败，或它是在重启时消失的。自行以退出码 0 结束的应用视为已完成：不告警，同样进入休眠。不应结束的应用，请列入 `must_run` 或使用重启策略 `always`。

    | 情况 | 处理方法 |
    | --- | --- |
    | 使用主机或其他容器的网络，例如在 pod 中 | 在 `/etc/watchkeep/checks/containers.toml` 中添加 `shared_network = ["shop-web"]` |
    | macvlan、overlay 或 rootless 网络；Kafka、RabbitMQ、HAProxy；校验名称的 TLS | 监控已发布的端口 |
