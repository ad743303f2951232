# Metrics: Micrometer's, as Spring Boot's actuator serves them. Other jobs have some of these names, so rules name the job.
name: java
title: {en: Java and Spring Boot, zh: Java 和 Spring Boot}
monitor: {type: application, alert: JavaDown}
about:
  en: Whether the service responds, failed requests, heap, garbage collection and database connections.
  zh: 服务是否可用、失败的请求、堆内存、垃圾回收和数据库连接。

fields:
  - name: targets
    type: list
    title: {en: Metrics addresses, zh: 指标地址}
    help: {en: "All instances of the service, such as 10.0.1.5:8080", zh: "服务的所有实例，例如 10.0.1.5:8080"}
  - name: project
    type: project
    title: {en: Project, zh: 项目}
  - name: path
    title: {en: Path, zh: 路径}
    help: {en: "Default: /actuator/prometheus.", zh: 留空表示 /actuator/prometheus。}
    optional: true
    advanced: true
  - name: scheme
    title: {en: Protocol, zh: 协议}
    choices: [http, https]
    optional: true
    advanced: true

own:
  - kind: target
    name: "${name}"
    spec:
      job: java
      project: "${project}"
      targets: "${targets}"
      labels: {__metrics_path__: "${path}", __scheme__: "${scheme}"}

shared:
  - kind: scrape-job
    name: java
    spec: {metrics_path: /actuator/prometheus}
  - kind: rule-group
    name: java
    spec:
      title: {en: Java and Spring Boot, zh: Java 和 Spring Boot}
      rules:
        - alert: JavaDown
          expr: up{job="java"} == 0
          for: 2m
          labels: {severity: critical}
          annotations:
            summary: {en: "The Java service at {{ $labels.instance }} is down", zh: "{{ $labels.instance }} 上的 Java 服务没有响应"}
        - alert: JavaRequestsFail
          # Scrapes and health checks would dilute the share.
          expr: >-
            sum without (error, exception, method, outcome, status, uri) (rate(http_server_requests_seconds_count{job="java",uri!~"/actuator.*",status=~"5.."}[5m]))
            / sum without (error, exception, method, outcome, status, uri) (rate(http_server_requests_seconds_count{job="java",uri!~"/actuator.*"}[5m])) > 0.05
          for: 10m
          labels: {severity: critical}
          annotations:
            summary:
              en: "{{ $value | humanizePercentage }} of the requests to {{ $labels.instance }} fail"
              zh: "发往 {{ $labels.instance }} 的请求有 {{ $value | humanizePercentage }} 失败"
        - alert: JavaHeapFull
          # Before a collection, a healthy heap is full too.
          expr: jvm_gc_live_data_size_bytes{job="java"} / (jvm_gc_max_data_size_bytes > 0) > 0.9
          for: 10m
          labels: {severity: warning}
          annotations:
            summary:
              en: "The heap of {{ $labels.instance }} is {{ $value | humanizePercentage }} full after garbage collection"
              zh: "{{ $labels.instance }} 的堆内存在垃圾回收后仍占用 {{ $value | humanizePercentage }}"
        - alert: JavaPausesLong
          expr: sum without (action, cause, gc) (rate(jvm_gc_pause_seconds_sum{job="java"}[5m])) > 0.2
          for: 10m
          labels: {severity: warning}
          annotations:
            summary:
              en: "Garbage collection pauses {{ $labels.instance }} for {{ $value | humanizePercentage }} of the time"
              zh: "{{ $labels.instance }} 有 {{ $value | humanizePercentage }} 的时间因垃圾回收而暂停"
        - alert: JavaPoolExhausted
          expr: increase(hikaricp_connections_timeout_total{job="java"}[10m]) > 0
          labels: {severity: warning}
          annotations:
            summary:
              en: "{{ $labels.instance }}: connection pool {{ $labels.pool }} is exhausted"
              zh: "{{ $labels.instance }} 上的请求未能及时从 {{ $labels.pool }} 获得数据库连接"
        - alert: JavaFilesHigh
          expr: process_files_open_files{job="java"} / process_files_max_files > 0.85
          for: 5m
          labels: {severity: warning}
          annotations:
            summary:
              en: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptors"
              zh: "{{ $labels.instance }} 已使用 {{ $value | humanizePercentage }} 的文件描述符"
        - alert: JavaRestarts
          expr: changes(process_start_time_seconds{job="java"}[30m]) > 2
          labels: {severity: warning}
          annotations:
            summary:
              en: "{{ $labels.instance }} keeps restarting"
              zh: "{{ $labels.instance }} 正在反复重启"
  - kind: dashboard
    name: java
    spec:
      title: {en: Java, zh: Java}
      description: {en: "Requests, memory and connections of all Java services.", zh: 所有 Java 服务的请求、内存和连接。}
      tags: [java]
      schemaVersion: 39
      refresh: 1m
      time: {from: now-6h, to: now}
      templating:
        list:
          - {type: query, name: project, label: {en: Project, zh: 项目}, query: 'label_values(up{job="java"}, project)',
             refresh: 2, sort: 1, multi: true, includeAll: true, allValue: '.*', current: &all {text: {en: All, zh: 全部}, value: $__all}}
          - {type: query, name: instance, label: {en: Instance, zh: 实例}, query: 'label_values(up{job="java",project=~"$project"}, instance)',
             refresh: 2, sort: 1, multi: true, includeAll: true, allValue: '.*', current: *all}
      panels:
        - id: 1
          type: timeseries
          title: {en: Requests per second, zh: 每秒请求数}
          gridPos: {x: 0, "y": 0, w: 12, h: 8}
          fieldConfig: {defaults: {unit: reqps, min: 0}}
          targets:
            - {refId: A, legendFormat: '{{outcome}}', expr: 'sum by (outcome) (rate(http_server_requests_seconds_count{uri!~"/actuator.*",job="java",project=~"$project",instance=~"$instance"}[$__rate_interval]))'}
        - id: 2
          type: timeseries
          title: {en: Mean response time, zh: 平均响应时间}
          gridPos: {x: 12, "y": 0, w: 12, h: 8}
          fieldConfig: {defaults: {unit: s, min: 0}}
          targets:
            - {refId: A, legendFormat: '{{instance}}', expr: 'sum by (instance) (rate(http_server_requests_seconds_sum{uri!~"/actuator.*",job="java",project=~"$project",instance=~"$instance"}[$__rate_interval])) / sum by (instance) (rate(http_server_requests_seconds_count{uri!~"/actuator.*",job="java",project=~"$project",instance=~"$instance"}[$__rate_interval]))'}
        - id: 3
          type: timeseries
          title: {en: Heap, zh: 堆内存}
          gridPos: {x: 0, "y": 8, w: 12, h: 8}
          fieldConfig: {defaults: {unit: bytes, min: 0}}
          targets:
            - {refId: A, legendFormat: '{{instance}}', expr: 'sum by (instance) (jvm_memory_used_bytes{area="heap",job="java",project=~"$project",instance=~"$instance"})'}
        - id: 4
          type: timeseries
          title: {en: Paused for garbage collection, zh: 垃圾回收暂停时间占比}
          gridPos: {x: 12, "y": 8, w: 12, h: 8}
          fieldConfig: {defaults: {unit: percentunit, min: 0}}
          targets:
            - {refId: A, legendFormat: '{{instance}}', expr: 'sum by (instance) (rate(jvm_gc_pause_seconds_sum{job="java",project=~"$project",instance=~"$instance"}[$__rate_interval]))'}
        - id: 5
          type: timeseries
          title: {en: CPU, zh: CPU}
          gridPos: {x: 0, "y": 16, w: 12, h: 8}
          fieldConfig: {defaults: {unit: percentunit, min: 0}}
          targets:
            - {refId: A, legendFormat: '{{instance}}', expr: 'process_cpu_usage{job="java",project=~"$project",instance=~"$instance"}'}
        - id: 6
          type: timeseries
          title: {en: Threads, zh: 线程}
          gridPos: {x: 12, "y": 16, w: 12, h: 8}
          fieldConfig: {defaults: {unit: none, min: 0}}
          targets:
            - {refId: A, legendFormat: '{{state}}', expr: 'sum by (state) (jvm_threads_states_threads{job="java",project=~"$project",instance=~"$instance"})'}
        - id: 7
          type: timeseries
          title: {en: Database connections, zh: 数据库连接}
          gridPos: {x: 0, "y": 24, w: 12, h: 8}
          fieldConfig: {defaults: {unit: none, min: 0}}
          targets:
            - {refId: A, legendFormat: {en: in use, zh: 使用中}, expr: 'sum(hikaricp_connections_active{job="java",project=~"$project",instance=~"$instance"})'}
            - {refId: B, legendFormat: {en: waited for, zh: 等待中}, expr: 'sum(hikaricp_connections_pending{job="java",project=~"$project",instance=~"$instance"})'}
            - {refId: C, legendFormat: {en: limit, zh: 上限}, expr: 'sum(hikaricp_connections_max{job="java",project=~"$project",instance=~"$instance"})'}
        - id: 8
          type: timeseries
          title: {en: Log lines per second, zh: 每秒日志行数}
          gridPos: {x: 12, "y": 24, w: 12, h: 8}
          fieldConfig: {defaults: {unit: short, min: 0}}
          targets:
            - {refId: A, legendFormat: '{{level}}', expr: 'sum by (level) (rate(logback_events_total{level=~"warn|error",job="java",project=~"$project",instance=~"$instance"}[$__rate_interval]))'}

checks:
  JavaDown: {text: {en: Service is down, zh: 服务不可用}}
  JavaRequestsFail: {text: {en: "More than {} of requests fail", zh: "请求失败率超过 {}"}, unit: ratio}
  JavaHeapFull: {text: {en: "Heap more than {} full after garbage collection", zh: "垃圾回收后堆使用率超过 {}"}, unit: ratio}
  JavaPausesLong: {text: {en: "Garbage collection pauses more than {} of the time", zh: "垃圾回收暂停时间占比超过 {}"}, unit: ratio}
  JavaPoolExhausted: {text: {en: "More than {} connection pool timeouts in 10 minutes", zh: "10 分钟内连接池超时超过 {} 次"}, part: pool}
  JavaFilesHigh: {text: {en: "More than {} of file descriptors used", zh: "文件描述符使用率超过 {}"}, unit: ratio}
  JavaRestarts: {text: {en: "More than {} restarts in 30 minutes", zh: "30 分钟内重启超过 {} 次"}}

first_steps:
  JavaDown:
    text:
      en: "See whether it responds. If not, search its log for OutOfMemoryError or a failed start."
      zh: "确认它是否有响应。如果没有，请在日志中查找 OutOfMemoryError 或启动失败的记录。"
    command: "curl -sS -m 10 -o /dev/null -w '%{http_code} in %{time_total} s\\n' ${address}"
  JavaRequestsFail:
    text:
      en: "Read the exceptions in its log, and compare their start with the last deployment."
      zh: "查看日志中的异常，并将其开始时间与最近一次发布对照。"
  JavaHeapFull:
    text:
      en: "Look at the heap's graph. A floor that keeps rising is a leak: take a heap dump before a restart."
      zh: "查看堆内存曲线。低点持续抬高说明有泄漏：重启前请先导出堆转储。"
  JavaPausesLong:
    text:
      en: "Check whether the heap is nearly full, or the machine is short of CPU or swaps."
      zh: "检查堆是否接近用满，以及主机是否 CPU 不足或在使用交换分区。"
  JavaPoolExhausted:
    text:
      en: "Look for slow queries or locks in its database before you enlarge the pool."
      zh: "扩大连接池之前，先排查数据库中的慢查询或锁等待。"
  JavaFilesHigh:
    text:
      en: "See which connections are left open. Many in CLOSE-WAIT are a leak in a client library."
      zh: "查看哪些连接没有关闭。大量 CLOSE-WAIT 说明客户端库存在泄漏。"
    command: "sudo ss -tnp state close-wait"
  JavaRestarts:
    text:
      en: "Read the end of the log of its previous run, and check whether it was killed for lack of memory."
      zh: "查看上一次运行日志的末尾，并确认它是否因内存不足被终止。"
    command: "sudo dmesg -T | grep -i 'killed process'"

tests:
  - name: a healthy service, and another job
    interval: 1m
    input_series:
      - {series: 'up{job="java",instance="a"}', values: "1x40"}
      - {series: 'http_server_requests_seconds_count{job="java",instance="a",uri="/",status="404"}', values: "0+60x40"}
      - {series: 'http_server_requests_seconds_count{job="java",instance="a",uri="/actuator/health",status="503"}', values: "0+60x40"}
      - {series: 'jvm_gc_live_data_size_bytes{job="java",instance="a"}', values: "50x40"}
      - {series: 'jvm_gc_max_data_size_bytes{job="java",instance="a"}', values: "0x40"}
      - {series: 'process_start_time_seconds{job="java",instance="a"}', values: "1x20 2x20"}
      - {series: 'process_start_time_seconds{job="other",instance="b"}', values: "0+1x40"}
    promql_expr_test: [{expr: ALERTS, eval_time: 30m, exp_samples: []}]
  - name: each rule fires
    interval: 1m
    input_series:
      - {series: 'up{job="java",instance="a"}', values: "0x40"}
      - {series: 'http_server_requests_seconds_count{job="java",instance="a",uri="/",status="200"}', values: "0+90x40"}
      - {series: 'http_server_requests_seconds_count{job="java",instance="a",uri="/pay",status="500"}', values: "0+10x40"}
      - {series: 'jvm_gc_live_data_size_bytes{job="java",instance="a"}', values: "95x40"}
      - {series: 'jvm_gc_max_data_size_bytes{job="java",instance="a"}', values: "100x40"}
      - {series: 'jvm_gc_pause_seconds_sum{job="java",instance="a",gc="Copy"}', values: "0+30x40"}
      - {series: 'hikaricp_connections_timeout_total{job="java",instance="a",pool="p"}', values: "0+1x40"}
      - {series: 'process_files_open_files{job="java",instance="a"}', values: "90x40"}
      - {series: 'process_files_max_files{job="java",instance="a"}', values: "100x40"}
      - {series: 'process_start_time_seconds{job="java",instance="a"}', values: "0+1x40"}
    alert_rule_test:
      - eval_time: 30m
        alertname: JavaDown
        exp_alerts: [{exp_labels: &critical {severity: critical, job: java, instance: a}, exp_annotations: {summary: "The Java service at a is down"}}]
      - eval_time: 30m
        alertname: JavaRequestsFail
        exp_alerts: [{exp_labels: *critical, exp_annotations: {summary: 10% of the requests to a fail}}]
      - eval_time: 30m
        alertname: JavaHeapFull
        exp_alerts: [{exp_labels: &warning {severity: warning, job: java, instance: a}, exp_annotations: {summary: The heap of a is 95% full after garbage collection}}]
      - eval_time: 30m
        alertname: JavaPausesLong
        exp_alerts: [{exp_labels: *warning, exp_annotations: {summary: Garbage collection pauses a for 50% of the time}}]
      - eval_time: 30m
        alertname: JavaPoolExhausted
        exp_alerts: [{exp_labels: {severity: warning, job: java, instance: a, pool: p}, exp_annotations: {summary: "a: connection pool p is exhausted"}}]
      - eval_time: 30m
        alertname: JavaFilesHigh
        exp_alerts: [{exp_labels: *warning, exp_annotations: {summary: a uses 90% of its file descriptors}}]
      - eval_time: 30m
        alertname: JavaRestarts
        exp_alerts: [{exp_labels: *warning, exp_annotations: {summary: a keeps restarting}}]

manual:
  en: |
    # Java and Spring Boot

    The service serves its own metrics through Micrometer. Add the dependencies `spring-boot-starter-actuator` and
    `micrometer-registry-prometheus`, and this line to `application.properties`:

    ```text
    management.endpoints.web.exposure.include=health,prometheus
    ```

    The metrics need no password. If the service's port is public, give them their own with `management.server.port`.

    ```
    watchkeep monitor java 10.0.1.5:8080 10.0.1.6:8080 --project shop
    ```

    It is up while its metrics can be scraped. Hosts do not suggest it: a Java process does not show whether it has any.

    | if it does not work | what to do |
    | --- | --- |
    | 404 | a dependency or the line is missing, or the path is another: `--set path=/shop/actuator/prometheus` |
    | 401 or a sign-in page | permit `/actuator/prometheus` in Spring Security |
    | `path` or `scheme` is refused | setting them takes a role for all projects |
    | panels are empty | the JMX exporter has other names; connections are HikariCP's, and log lines Logback's |

    Tested with Spring Boot 3.5 (Micrometer 1.15) on Java 17.
  zh: |
    # Java 和 Spring Boot

    服务通过 Micrometer 自行提供指标。请添加依赖 `spring-boot-starter-actuator` 和 `micrometer-registry-prometheus`，并在 `application.properties` 中加入：

    ```text
    management.endpoints.web.exposure.include=health,prometheus
    ```

    读取指标不需要密码。如果服务端口对外开放，请用 `management.server.port` 为指标指定单独的端口。

    ```
    watchkeep monitor java 10.0.1.5:8080 10.0.1.6:8080 --project shop
    ```

    能采集到指标即为正常。主机不会自动推荐它：从 Java 进程看不出它是否提供指标。

    | 遇到的问题 | 处理方法 |
    | --- | --- |
    | 404 | 缺少依赖或上面的配置，或者路径不同：`--set path=/shop/actuator/prometheus` |
    | 401 或登录页面 | 在 Spring Security 中放行 `/actuator/prometheus` |
    | `path` 或 `scheme` 被拒绝 | 设置它们需要适用于所有项目的角色 |
    | 面板没有数据 | JMX exporter 的指标名称不同；连接数来自 HikariCP，日志行数来自 Logback |

    已在 Java 17 上用 Spring Boot 3.5（Micrometer 1.15）测试。
