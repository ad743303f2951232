# Metrics: redis_exporter 1.50 and later.
name: redis
title: {en: Redis and Valkey, zh: Redis 和 Valkey}
monitor: {type: database, up: redis_up, alert: RedisDown}
about:
  en: Whether the server is up, memory, clients, hits, evicted keys and replication.
  zh: 服务是否可用、内存、客户端连接、命中率、被淘汰的键和复制状态。

fields:
  - name: hosts
    type: hosts
    title: {en: Machines, zh: 主机}
    help: {en: "The exporter is installed there, beside the server.", zh: 采集器会安装在这些主机上，与 Redis 同机运行。}
    or: central
  - {name: central, type: flag, title: {en: On the nodes, zh: 在节点上运行}, optional: true, advanced: true}
  - name: address
    title: {en: Server address, zh: Redis 地址}
    help: {en: "As seen from the exporter; rediss:// for TLS.", zh: "从采集器访问的地址；使用 TLS 时以 rediss:// 开头。"}
    default: redis://127.0.0.1:6379
  - name: user
    title: {en: User name, zh: 账号}
    help: {en: Only for servers with ACL users., zh: 仅用于配置了 ACL 账号的服务。}
    optional: true
  - name: password
    type: secret
    title: {en: Password, zh: 密码}
    help: {en: Leave empty if the server needs none., zh: 服务没有设置密码时留空。}
    optional: true
  - name: project
    type: project
    title: {en: Project, zh: 项目}
    optional: true

account: |
  ACL SETUSER ${user} on >PASSWORD +ping +info +latency +client|setname +cluster|info
  CONFIG REWRITE

finds:
  container: {images: [redis, redis-stack, redis-stack-server, valkey], address: "redis://${container}:6379"}
  processes: [redis-server, valkey-server]
  port: 6379
  fills: {address: "redis://${address}"}
  # Debian's servers are links to a program among the tools.
  packages:
    Redis: [redis, redis-server, redis-tools]
    Valkey: [valkey, valkey-server, valkey-tools]

own:
  - kind: secret
    name: "${name}"
    when: password
    spec:
      title: {en: "Password for ${name}", zh: "${name} 的密码"}
      project: "${project}"
    value: "${password}"
  - kind: exporter
    name: "${name}"
    spec:
      program: redis_exporter
      hosts: "${hosts}"
      central: "${central}"
      environment: {REDIS_ADDR: "${address}", REDIS_USER: "${user}"}
      secrets: [{when: password, secret: "${name}", variable: REDIS_PASSWORD}]
      project: "${project}"

shared:
  - kind: rule-group
    name: redis
    spec:
      title: {en: Redis and Valkey, zh: Redis 和 Valkey}
      rules:
        - alert: RedisDown
          expr: redis_up == 0
          for: 2m
          labels: {severity: critical}
          annotations:
            summary:
              en: "Redis on {{ $labels.instance }} is down or refuses the login"
              zh: "{{ $labels.instance }} 上的 Redis 无法连接"
        - alert: RedisMemoryFull
          # A cache that makes room by itself is full by design. The info series changes its labels with a restart, and
          # after `and`, the end of the alert would wait five minutes for the old one.
          expr: >-
            redis_memory_used_bytes / (redis_memory_max_bytes > 0) > 0.9
            unless on (project, instance, exporter) redis_instance_info{maxmemory_policy!="noeviction"}
          for: 5m
          labels: {severity: warning}
          annotations:
            summary:
              en: "Redis on {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its memory and will refuse writes when it is full"
              zh: "{{ $labels.instance }} 上的 Redis 已使用 {{ $value | humanizePercentage }} 的内存，用尽后将拒绝写入"
        - alert: RedisRejectsClients
          expr: increase(redis_rejected_connections_total[10m]) > 0
          labels: {severity: warning}
          annotations:
            summary:
              en: "Redis on {{ $labels.instance }} rejects clients: maxclients is reached"
              zh: "{{ $labels.instance }} 上的 Redis 连接数已达上限，正在拒绝新的客户端"
        - alert: RedisReplicationStopped
          expr: redis_master_link_up == 0
          for: 2m
          labels: {severity: critical}
          annotations:
            summary:
              en: "Replication from {{ $labels.master_host }} to {{ $labels.instance }} has stopped"
              zh: "从 {{ $labels.master_host }} 到 {{ $labels.instance }} 的复制已停止"
        - alert: RedisSaveFailed
          expr: redis_rdb_last_bgsave_status == 0
          for: 5m
          labels: {severity: warning}
          annotations:
            summary:
              en: "Redis on {{ $labels.instance }} could not save its data to disk"
              zh: "{{ $labels.instance }} 上的 Redis 未能将数据保存到磁盘"
  - kind: dashboard
    name: redis
    spec:
      title: {en: Redis, zh: Redis}
      description:
        en: Commands, memory, clients and hits of all Redis and Valkey servers.
        zh: 所有 Redis 和 Valkey 的命令数、内存、客户端连接和命中率。
      tags: [redis_exporter]
      schemaVersion: 39
      refresh: 1m
      time: {from: now-6h, to: now}
      templating:
        list:
          - {type: query, name: project, label: {en: Project, zh: 项目}, query: 'label_values(redis_up, project)',
             refresh: 2, sort: 1, multi: true, includeAll: true, allValue: '.*', current: {text: {en: All, zh: 全部}, value: $__all}}
          - {type: query, name: instance, label: {en: Host, zh: 主机}, query: 'label_values(redis_up{project=~"$project"}, instance)',
             refresh: 2, sort: 1, multi: true, includeAll: true, allValue: '.*', current: {text: {en: All, zh: 全部}, value: $__all}}
      panels:
        - id: 1
          type: stat
          title: {en: Servers, zh: 实例数}
          gridPos: {x: 0, "y": 0, w: 5, h: 4}
          fieldConfig: {defaults: {unit: none}, overrides: []}
          options: {reduceOptions: {calcs: [lastNotNull]}, graphMode: none}
          targets:
            - {refId: A, instant: true, expr: 'count(redis_up{project=~"$project",instance=~"$instance"})'}
        - id: 2
          type: stat
          title: {en: Down, zh: 故障}
          gridPos: {x: 5, "y": 0, w: 5, h: 4}
          fieldConfig:
            defaults:
              unit: none
              color: {mode: thresholds}
              thresholds: {mode: absolute, steps: [{color: green, value: null}, {color: red, value: 1}]}
            overrides: []
          options: {reduceOptions: {calcs: [lastNotNull]}, graphMode: none}
          targets:
            - {refId: A, instant: true, expr: 'count(redis_up{project=~"$project",instance=~"$instance"} == 0) or vector(0)'}
        - id: 3
          type: stat
          title: {en: Memory in use, zh: 最高内存使用率}
          description: {en: "Of the server where it is highest, among those with a limit.", zh: 取设有内存上限的实例中最高的一个。}
          gridPos: {x: 10, "y": 0, w: 7, h: 4}
          fieldConfig: {defaults: {unit: percentunit, decimals: 0, noValue: {en: no limit set, zh: 未设上限}}, overrides: []}
          options: {reduceOptions: {calcs: [lastNotNull]}, graphMode: none}
          targets:
            - {refId: A, instant: true, expr: 'max(redis_memory_used_bytes{project=~"$project",instance=~"$instance"} / (redis_memory_max_bytes > 0))'}
        - id: 4
          type: stat
          title: {en: Clients, zh: 客户端连接}
          gridPos: {x: 17, "y": 0, w: 7, h: 4}
          fieldConfig: {defaults: {unit: short, decimals: 0}, overrides: []}
          options: {reduceOptions: {calcs: [lastNotNull]}, graphMode: none}
          targets:
            - {refId: A, instant: true, expr: 'sum(redis_connected_clients{project=~"$project",instance=~"$instance"})'}
        - id: 5
          type: timeseries
          title: {en: Commands per second, zh: 每秒命令数}
          gridPos: {x: 0, "y": 4, w: 12, h: 8}
          fieldConfig: {defaults: {unit: short, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}}', expr: 'sum by (instance) (rate(redis_commands_processed_total{project=~"$project",instance=~"$instance"}[$__rate_interval]))'}
        - id: 6
          type: timeseries
          title: {en: Memory, zh: 内存}
          gridPos: {x: 12, "y": 4, w: 12, h: 8}
          fieldConfig: {defaults: {unit: bytes, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}}', expr: 'sum by (instance) (redis_memory_used_bytes{project=~"$project",instance=~"$instance"})'}
        - id: 7
          type: timeseries
          title: {en: Hits, zh: 命中率}
          description: {en: Share of the lookups that found a key., zh: 查询到键的比例。}
          gridPos: {x: 0, "y": 12, w: 12, h: 8}
          fieldConfig: {defaults: {unit: percentunit, min: 0, max: 1}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}}', expr: 'sum by (instance) (rate(redis_keyspace_hits_total{project=~"$project",instance=~"$instance"}[$__rate_interval])) / sum by (instance) (rate(redis_keyspace_hits_total{project=~"$project",instance=~"$instance"}[$__rate_interval]) + rate(redis_keyspace_misses_total{project=~"$project",instance=~"$instance"}[$__rate_interval]))'}
        - id: 8
          type: timeseries
          title: {en: Keys, zh: 键数量}
          gridPos: {x: 12, "y": 12, w: 12, h: 8}
          fieldConfig: {defaults: {unit: short, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}}', expr: 'sum by (instance) (redis_db_keys{project=~"$project",instance=~"$instance"})'}
        - id: 9
          type: timeseries
          title: {en: Evicted keys per second, zh: 每秒淘汰的键}
          description: {en: Removed to make room for others., zh: 因内存不足而被淘汰。}
          gridPos: {x: 0, "y": 20, w: 12, h: 8}
          fieldConfig: {defaults: {unit: short, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}}', expr: 'sum by (instance) (rate(redis_evicted_keys_total{project=~"$project",instance=~"$instance"}[$__rate_interval]))'}
        - id: 10
          type: timeseries
          title: {en: Clients, zh: 客户端连接}
          gridPos: {x: 12, "y": 20, w: 12, h: 8}
          fieldConfig: {defaults: {unit: none, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}}', expr: 'sum by (instance) (redis_connected_clients{project=~"$project",instance=~"$instance"})'}

checks:
  RedisDown: {text: {en: Server is down, zh: 服务不可用}}
  RedisMemoryFull: {text: {en: "More than {} of maxmemory used", zh: "内存使用超过 maxmemory 的 {}"}, unit: ratio}
  RedisRejectsClients: {text: {en: Clients are rejected, zh: 有客户端被拒绝}}
  RedisReplicationStopped: {text: {en: Replication has stopped, zh: 复制已停止}}
  RedisSaveFailed: {text: {en: Saving to disk fails, zh: 保存到磁盘失败}}

first_steps:
  RedisDown:
    text:
      en: "See whether it responds. NOAUTH means that it runs: then check the monitor's password."
      zh: "确认它是否有响应。返回 NOAUTH 说明它在运行，请检查监控项的密码。"
    command: "redis-cli -h ${host} -p ${port} PING"
  RedisMemoryFull:
    text:
      en: "Compare keys with expires: keys that never expire are the usual reason."
      zh: "对比 keys 和 expires 的数量：常见原因是键没有设置过期时间。"
    command: "redis-cli -h ${host} -p ${port} INFO keyspace"
  RedisRejectsClients:
    text:
      en: "See which address holds the most connections. A client may not be closing them."
      zh: "查看哪个地址占用的连接最多，可能有客户端没有关闭连接。"
    command: "redis-cli -h ${host} -p ${port} CLIENT LIST"
  RedisReplicationStopped:
    text:
      en: "Check that the primary runs, and accepts this replica's password."
      zh: "确认主节点正在运行，并且接受该副本的密码。"
    command: "redis-cli -h ${host} -p ${port} INFO replication"
  RedisSaveFailed:
    text:
      en: "Check the space and permissions of its folder, and the free memory. It may refuse writes meanwhile."
      zh: "检查数据目录的空间和权限，以及可用内存。在此期间它可能拒绝写入。"
    command: "redis-cli -h ${host} -p ${port} INFO persistence"

tests:
  - name: nothing fires where all is well
    interval: 1m
    input_series:
      - {series: 'redis_up{instance="db-1",exporter="redis-db-1"}', values: "1x60"}
      - {series: 'redis_memory_used_bytes{instance="db-1",exporter="redis-db-1"}', values: "99x60"}
      - {series: 'redis_memory_max_bytes{instance="db-1",exporter="redis-db-1"}', values: "100x60"}
      - {series: 'redis_instance_info{instance="db-1",exporter="redis-db-1",maxmemory_policy="allkeys-lru"}', values: "1x60"}
      # Without a limit.
      - {series: 'redis_memory_used_bytes{instance="db-2",exporter="redis-db-2"}', values: "99x60"}
      - {series: 'redis_memory_max_bytes{instance="db-2",exporter="redis-db-2"}', values: "0x60"}
      - {series: 'redis_instance_info{instance="db-2",exporter="redis-db-2",maxmemory_policy="noeviction"}', values: "1x60"}
      - {series: 'redis_rejected_connections_total{instance="db-1",exporter="redis-db-1"}', values: "5x60"}
      - {series: 'redis_rdb_last_bgsave_status{instance="db-1",exporter="redis-db-1"}', values: "1x60"}
      - {series: 'redis_master_link_up{instance="db-1",exporter="redis-db-1",master_host="db-0"}', values: "1x60"}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 50m, exp_samples: []}
  - name: each rule fires
    interval: 1m
    input_series:
      - {series: 'redis_up{instance="db-1"}', values: "0x60"}
      - {series: 'redis_memory_used_bytes{instance="db-2"}', values: "95x60"}
      - {series: 'redis_memory_max_bytes{instance="db-2"}', values: "100x60"}
      - {series: 'redis_instance_info{instance="db-2",maxmemory_policy="noeviction",role="master"}', values: "1x60"}
      - {series: 'redis_rejected_connections_total{instance="db-3"}', values: "0+1x60"}
      - {series: 'redis_master_link_up{instance="db-4",master_host="db-0"}', values: "0x60"}
      - {series: 'redis_rdb_last_bgsave_status{instance="db-5"}', values: "0x60"}
    alert_rule_test:
      - eval_time: 30m
        alertname: RedisDown
        exp_alerts:
          - exp_labels: {severity: critical, instance: db-1}
            exp_annotations: {summary: "Redis on db-1 is down or refuses the login"}
      - eval_time: 30m
        alertname: RedisMemoryFull
        exp_alerts:
          - exp_labels: {severity: warning, instance: db-2}
            exp_annotations:
              summary: Redis on db-2 uses 95% of its memory and will refuse writes when it is full
      - eval_time: 30m
        alertname: RedisRejectsClients
        exp_alerts:
          - exp_labels: {severity: warning, instance: db-3}
            exp_annotations: {summary: "Redis on db-3 rejects clients: maxclients is reached"}
      - eval_time: 30m
        alertname: RedisReplicationStopped
        exp_alerts:
          - exp_labels: {severity: critical, instance: db-4, master_host: db-0}
            exp_annotations: {summary: Replication from db-0 to db-4 has stopped}
      - eval_time: 30m
        alertname: RedisSaveFailed
        exp_alerts:
          - exp_labels: {severity: warning, instance: db-5}
            exp_annotations: {summary: Redis on db-5 could not save its data to disk}

manual:
  en: |
    # Redis and Valkey

    ```
    watchkeep monitor redis --host db-1
    ```

    It asks for the password; leave it empty if there is none. On a server with accounts of its own (ACL),
    give the exporter one that reads no data. The second line keeps it through a restart; with an `aclfile` it is `ACL SAVE`.

    ```text
    ACL SETUSER exporter on >PASSWORD +ping +info +latency +client|setname +cluster|info
    CONFIG REWRITE
    ```

    ```
    watchkeep monitor redis --host db-1 --set user=exporter
    ```

    For a second server on the same host, give it a name of its own and its address:

    ```
    watchkeep monitor redis --host db-1 --name sessions --set address=redis://127.0.0.1:6380
    ```

    | if it does not work | what to do |
    | --- | --- |
    | `NOAUTH` or `WRONGPASS` | the password or the account is missing or wrong: set the value of the secret again |
    | `running in protected mode` | without a password it accepts only its own machine: set one, or use `--host` |
    | memory has no limit on the dashboard | set `maxmemory` on the server |

    With `--central` instead of `--host`, the exporter runs [on the nodes](hosts.md), and nothing is installed.
  zh: |
    # Redis 和 Valkey

    ```
    watchkeep monitor redis --host db-1
    ```

    命令会提示输入密码，没有密码时直接回车。如果服务启用了 ACL 账号，请为采集器创建一个不能读取数据的账号。第二行使它在重启后仍然有效；使用 `aclfile` 时请改为 `ACL SAVE`。

    ```text
    ACL SETUSER exporter on >PASSWORD +ping +info +latency +client|setname +cluster|info
    CONFIG REWRITE
    ```

    ```
    watchkeep monitor redis --host db-1 --set user=exporter
    ```

    同一台主机上还有第二个 Redis 时，为它指定名称和地址：

    ```
    watchkeep monitor redis --host db-1 --name sessions --set address=redis://127.0.0.1:6380
    ```

    | 遇到的问题 | 处理方法 |
    | --- | --- |
    | 出现 `NOAUTH` 或 `WRONGPASS` | 密码或账号缺失或有误：请重新设置机密的值 |
    | 出现 `running in protected mode` | 未设置密码时 Redis 只接受本机连接：请设置密码，或改用 `--host` |
    | 仪表盘上没有内存上限 | 请在服务端设置 `maxmemory` |

    用 `--central` 代替 `--host`，采集器就[在节点上运行](hosts.md)，无需安装任何程序。
