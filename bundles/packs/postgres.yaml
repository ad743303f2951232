# Metrics: postgres_exporter 0.17 and later.
name: postgres
title: {en: PostgreSQL, zh: PostgreSQL}
monitor: {type: database, up: pg_up, alert: PostgresDown}
about:
  en: Whether the server is up, connections, transactions, replication, deadlocks and the size of databases.
  zh: 服务是否可用、连接数、事务、复制、死锁和数据库大小。

fields:
  - name: hosts
    type: hosts
    title: {en: Machines, zh: 主机}
    help: {en: "The exporter is installed there, beside the server.", zh: 采集器会安装在这些主机上，与数据库同机运行。}
    or: central
  - {name: central, type: flag, title: {en: On the nodes, zh: 在节点上运行}, optional: true, advanced: true}
  - name: address
    title: {en: Server address, zh: 数据库地址}
    help: {en: As seen from the exporter., zh: 从采集器访问的地址。}
    default: 127.0.0.1:5432
  - name: database
    title: {en: Database to connect to, zh: 登录使用的数据库}
    help: {en: All databases of the server are measured., zh: 会采集该服务器上的所有数据库。}
    default: postgres
  - name: tls
    title: {en: TLS, zh: TLS}
    default: disable
    choices: [disable, require, verify-full]
  - name: user
    title: {en: User name, zh: 账号}
    default: exporter
  - name: password
    type: secret
    title: {en: Password, zh: 密码}
  - name: project
    type: project
    title: {en: Project, zh: 项目}
    optional: true

account: |
  CREATE USER "${user}" WITH PASSWORD 'PASSWORD' CONNECTION LIMIT 10;
  GRANT pg_monitor TO "${user}";
  -- pg_hba.conf:
  -- host all ${user} ${node}/${bits} scram-sha-256

finds:
  container: {images: [postgres, postgresql, postgis, pgvector, timescaledb, timescaledb-ha], address: "${container}:5432"}
  processes: [postgres]
  port: 5432
  fills: {address: "${address}"}
  packages: {PostgreSQL: [postgresql, postgresql-server]}

own:
  - kind: secret
    name: "${name}"
    spec:
      title: {en: "Password of ${user} for ${name}", zh: "${name} 的账号 ${user} 的密码"}
      project: "${project}"
    value: "${password}"
  - kind: exporter
    name: "${name}"
    spec:
      program: postgres_exporter
      hosts: "${hosts}"
      central: "${central}"
      environment: {DATA_SOURCE_URI: "${address}/${database}?sslmode=${tls}", DATA_SOURCE_USER: "${user}"}
      secrets: [{secret: "${name}", variable: DATA_SOURCE_PASS}]
      project: "${project}"

shared:
  - kind: rule-group
    name: postgres
    spec:
      title: {en: PostgreSQL, zh: PostgreSQL}
      rules:
        - alert: PostgresDown
          expr: pg_up == 0
          for: 2m
          labels: {severity: critical}
          annotations:
            summary:
              en: "PostgreSQL on {{ $labels.instance }} is down or refuses the login"
              zh: "{{ $labels.instance }} 上的 PostgreSQL 无法连接"
        - alert: PostgresConnectionsHigh
          # Some are kept for superusers: nobody else, the exporter included, gets one of them.
          expr: >-
            sum without (server, datid, datname) (pg_stat_database_numbackends)
            / max without (server) (pg_settings_max_connections - pg_settings_superuser_reserved_connections) > 0.85
          for: 5m
          labels: {severity: warning}
          annotations:
            summary:
              en: "PostgreSQL on {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its connections"
              zh: "{{ $labels.instance }} 上的 PostgreSQL 已使用 {{ $value | humanizePercentage }} 的连接数"
        - alert: PostgresReplicationLag
          expr: pg_replication_lag_seconds > 300 and pg_replication_is_replica == 1
          for: 5m
          labels: {severity: warning}
          annotations:
            summary:
              en: "The replica {{ $labels.instance }} is {{ $value | humanizeDuration }} behind"
              zh: "从库 {{ $labels.instance }} 的复制延迟达到 {{ $value | humanizeDuration }}"
        - alert: PostgresReplicaLost
          # A replica that gets nothing any more has no lag: only the server that it copied knows. Workers of
          # subscriptions come and go.
          # A replica returns under another pid, and `last_over_time` needs no new sample of the old one.
          # A base backup replays nothing, so its value is NaN.
          # From 0.20 on, the exporter writes an address with its mask. A replica is present in either spelling; changing
          # the label instead would make a new alert of each one that fires.
          expr: >-
            max without (server, slot_name, state, pid)
            (last_over_time(pg_stat_replication_pg_wal_lsn_diff{application_name!~"pg_.+_sync_.+"}[1h]) > -Inf)
            unless max without (server, slot_name, state, pid) (pg_stat_replication_pg_wal_lsn_diff
            or label_replace(pg_stat_replication_pg_wal_lsn_diff, "client_addr", "$1/32", "client_addr", "(.+)")
            or label_replace(pg_stat_replication_pg_wal_lsn_diff, "client_addr", "$1/128", "client_addr", "(.+)"))
            unless max without (server, slot_name, state, pid) (label_replace(
            pg_stat_replication_pg_wal_lsn_diff{client_addr=~"[^:]+/32|.*:.*/128"}, "client_addr", "$1", "client_addr", "(.+)/.+"))
            and on (project, instance, exporter) pg_up == 1
          for: 5m
          labels: {severity: critical}
          annotations:
            summary:
              en: "The replica {{ $labels.client_addr }} has disconnected from {{ $labels.instance }}"
              zh: "从库 {{ $labels.client_addr }} 已停止从 {{ $labels.instance }} 复制"
        - alert: PostgresDeadlocks
          expr: increase(pg_stat_database_deadlocks[10m]) > 0
          labels: {severity: warning}
          annotations:
            summary:
              en: "Deadlocks in {{ $labels.datname }} on {{ $labels.instance }}"
              zh: "{{ $labels.instance }} 上的数据库 {{ $labels.datname }} 发生死锁，有事务被终止"
        - alert: PostgresIdleInTransaction
          # What such a transaction has touched can be neither locked nor cleaned up by others.
          # Its series ends with it. With a default, that is a recovery.
          expr: >-
            (max without (server, usename, application_name, backend_type, wait_event_type, wait_event)
            (pg_stat_activity_max_tx_duration{state="idle in transaction"}) or pg_up * 0) > 600
          for: 5m
          labels: {severity: warning}
          annotations:
            summary:
              en: "A transaction in {{ $labels.datname }} on {{ $labels.instance }} has been left open for {{ $value | humanizeDuration }}"
              zh: "{{ $labels.instance }} 上的数据库 {{ $labels.datname }} 有事务空闲未提交，已持续 {{ $value | humanizeDuration }}"
        - alert: PostgresArchivingFails
          expr: increase(pg_stat_archiver_failed_count[15m]) > 0
          for: 15m
          labels: {severity: warning}
          annotations:
            summary:
              en: "PostgreSQL on {{ $labels.instance }} cannot archive its WAL"
              zh: "{{ $labels.instance }} 上的 PostgreSQL 无法归档 WAL 日志"
  - kind: dashboard
    name: postgres
    spec:
      title: {en: PostgreSQL, zh: PostgreSQL}
      description:
        en: Connections, transactions, replication and sizes of all PostgreSQL servers.
        zh: 所有 PostgreSQL 的连接数、事务、复制和数据库大小。
      tags: [postgres_exporter]
      schemaVersion: 39
      refresh: 1m
      time: {from: now-6h, to: now}
      templating:
        list:
          - {type: query, name: project, label: {en: Project, zh: 项目}, query: 'label_values(pg_up, project)',
             refresh: 2, sort: 1, multi: true, includeAll: true, allValue: '.*', current: {text: {en: All, zh: 全部}, value: $__all}}
          - {type: query, name: instance, label: {en: Host, zh: 主机}, query: 'label_values(pg_up{project=~"$project"}, instance)',
             refresh: 2, sort: 1, multi: true, includeAll: true, allValue: '.*', current: {text: {en: All, zh: 全部}, value: $__all}}
      panels:
        - id: 1
          type: stat
          title: {en: Servers, zh: 实例数}
          gridPos: {x: 0, "y": 0, w: 5, h: 4}
          fieldConfig: {defaults: {unit: none}, overrides: []}
          options: {reduceOptions: {calcs: [lastNotNull]}, graphMode: none}
          targets:
            - {refId: A, instant: true, expr: 'count(pg_up{project=~"$project",instance=~"$instance"})'}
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
            - {refId: A, instant: true, expr: 'count(pg_up{project=~"$project",instance=~"$instance"} == 0) or vector(0)'}
        - id: 3
          type: stat
          title: {en: Connections in use, zh: 最高连接使用率}
          description: {en: Of the server where it is highest., zh: 取使用率最高的实例。}
          gridPos: {x: 10, "y": 0, w: 7, h: 4}
          fieldConfig:
            defaults:
              unit: percentunit
              decimals: 0
              color: {mode: thresholds}
              thresholds:
                {mode: absolute, steps: [{color: green, value: null}, {color: orange, value: 0.7}, {color: red, value: 0.85}]}
            overrides: []
          options: {reduceOptions: {calcs: [lastNotNull]}, graphMode: none}
          targets:
            - {refId: A, instant: true, expr: 'max(sum by (instance) (pg_stat_database_numbackends{project=~"$project",instance=~"$instance"}) / max by (instance) (pg_settings_max_connections{project=~"$project",instance=~"$instance"} - pg_settings_superuser_reserved_connections))'}
        - id: 4
          type: stat
          title: {en: Highest replication lag, zh: 最大复制延迟}
          gridPos: {x: 17, "y": 0, w: 7, h: 4}
          fieldConfig:
            defaults:
              unit: s
              decimals: 0
              noValue: {en: no replicas, zh: 没有从库}
              color: {mode: thresholds}
              thresholds:
                {mode: absolute, steps: [{color: green, value: null}, {color: orange, value: 60}, {color: red, value: 300}]}
            overrides: []
          options: {reduceOptions: {calcs: [lastNotNull]}, graphMode: none}
          targets:
            - {refId: A, instant: true, expr: 'max(pg_replication_lag_seconds{project=~"$project",instance=~"$instance"} and pg_replication_is_replica == 1)'}
        - id: 5
          type: timeseries
          title: {en: Transactions per second, zh: 每秒事务数}
          gridPos: {x: 0, "y": 4, w: 12, h: 8}
          fieldConfig: {defaults: {unit: short, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}}', expr: 'sum by (instance) (rate(pg_stat_database_xact_commit{project=~"$project",instance=~"$instance"}[$__rate_interval]) + rate(pg_stat_database_xact_rollback{project=~"$project",instance=~"$instance"}[$__rate_interval]))'}
        - id: 6
          type: timeseries
          title: {en: Connections, zh: 连接数}
          gridPos: {x: 12, "y": 4, w: 12, h: 8}
          fieldConfig: {defaults: {unit: none, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}}', expr: 'sum by (instance) (pg_stat_database_numbackends{project=~"$project",instance=~"$instance"})'}
        - id: 7
          type: timeseries
          title: {en: Cache hit ratio, zh: 缓存命中率}
          description: {en: Share of the blocks that were not read from disk., zh: 无需从磁盘读取的数据块比例。}
          gridPos: {x: 0, "y": 12, w: 12, h: 8}
          fieldConfig: {defaults: {unit: percentunit, max: 1}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}}', expr: 'sum by (instance) (rate(pg_stat_database_blks_hit{project=~"$project",instance=~"$instance"}[$__rate_interval])) / sum by (instance) (rate(pg_stat_database_blks_hit{project=~"$project",instance=~"$instance"}[$__rate_interval]) + rate(pg_stat_database_blks_read{project=~"$project",instance=~"$instance"}[$__rate_interval]))'}
        - id: 8
          type: timeseries
          title: {en: Longest transaction, zh: 最长事务时间}
          gridPos: {x: 12, "y": 12, w: 12, h: 8}
          fieldConfig: {defaults: {unit: s, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}}', expr: 'max by (instance) (pg_stat_activity_max_tx_duration{project=~"$project",instance=~"$instance"})'}
        - id: 9
          type: timeseries
          title: {en: Size of databases, zh: 数据库大小}
          gridPos: {x: 0, "y": 20, w: 12, h: 8}
          fieldConfig: {defaults: {unit: bytes, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}} {{datname}}', expr: 'max by (instance, datname) (pg_database_size_bytes{project=~"$project",instance=~"$instance"})'}
        - id: 10
          type: timeseries
          title: {en: Replication lag, zh: 复制延迟}
          gridPos: {x: 12, "y": 20, w: 12, h: 8}
          fieldConfig: {defaults: {unit: s, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}}', expr: 'max by (instance) (pg_replication_lag_seconds{project=~"$project",instance=~"$instance"} and pg_replication_is_replica == 1)'}

checks:
  PostgresDown: {text: {en: Server is down, zh: 服务不可用}}
  PostgresConnectionsHigh: {text: {en: "More than {} of connections used", zh: "连接使用率超过 {}"}, unit: ratio}
  PostgresReplicationLag: {text: {en: "Replication lag above {}", zh: "复制延迟超过 {}"}, unit: seconds}
  PostgresReplicaLost: {text: {en: A replica has disconnected, zh: 有副本已断开}}
  PostgresDeadlocks: {text: {en: "More than {} deadlocks in 10 minutes", zh: "10 分钟内死锁超过 {} 次"}, part: datname}
  PostgresIdleInTransaction: {text: {en: "Idle in transaction for more than {}", zh: "事务空闲超过 {}"}, unit: seconds, part: datname}
  PostgresArchivingFails: {text: {en: WAL archiving fails, zh: WAL 归档失败}}

first_steps:
  PostgresDown:
    text:
      en: "Sign in with the monitor's account. If the server does not respond, read its log."
      zh: "用监控账号登录。如果服务器没有响应，请查看它的日志。"
    command: "psql -h ${host} -p ${port} -U ${user} -d ${database} -c 'SELECT 1'"
  PostgresConnectionsHigh:
    text:
      en: "See who holds the connections, and whether they are idle."
      zh: "查看是谁占用了连接，以及它们是否空闲。"
    command: "psql -h ${host} -p ${port} -U ${user} -d ${database} -c 'SELECT usename, client_addr, state, count(*) FROM pg_stat_activity GROUP BY 1, 2, 3 ORDER BY 4 DESC'"
  PostgresReplicationLag:
    text:
      en: "Compare what it has received with what it has replayed. A long query can hold up the replay."
      zh: "对比已接收和已回放的位置。长查询可能会阻塞回放。"
    command: "psql -h ${host} -p ${port} -U ${user} -d ${database} -c 'SELECT pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()'"
  PostgresReplicaLost:
    text:
      en: "Look at the replica. An inactive slot keeps WAL until this server's disk is full."
      zh: "检查该备库。不活跃的复制槽会一直保留 WAL，直到本机磁盘写满。"
    command: "psql -h ${host} -p ${port} -U ${user} -d ${database} -c 'SELECT slot_name, active, restart_lsn FROM pg_replication_slots'"
  PostgresDeadlocks:
    text:
      en: "Search the server's log for “deadlock detected”. It names both statements."
      zh: "在服务器日志中搜索“deadlock detected”，其中列出了冲突的两条语句。"
  PostgresIdleInTransaction:
    text:
      en: "Find the client that has left it open. It holds its locks, and keeps vacuum from cleaning up."
      zh: "找出未结束事务的客户端。它会一直持有锁，并妨碍 vacuum 清理。"
    command: "psql -h ${host} -p ${port} -U ${user} -d ${database} -c 'SELECT pid, usename, client_addr, state, xact_start FROM pg_stat_activity ORDER BY xact_start LIMIT 5'"
  PostgresArchivingFails:
    text:
      en: "Check the archive's space and access; the server's log has the error. WAL fills the disk meanwhile."
      zh: "检查归档位置的空间和权限，具体错误见服务器日志。在此期间 WAL 会不断占用磁盘。"
    command: "psql -h ${host} -p ${port} -U ${user} -d ${database} -c 'SELECT last_archived_time, last_failed_wal, last_failed_time FROM pg_stat_archiver'"

tests:
  - name: nothing fires where all is well
    interval: 1m
    input_series:
      - {series: 'pg_up{instance="db-1"}', values: "1x60"}
      - {series: 'pg_stat_database_numbackends{instance="db-1",datid="1",datname="postgres"}', values: "20x60"}
      - {series: 'pg_stat_database_numbackends{instance="db-1",datid="2",datname="shop"}', values: "30x60"}
      - {series: 'pg_settings_max_connections{instance="db-1"}', values: "100x60"}
      - {series: 'pg_settings_superuser_reserved_connections{instance="db-1"}', values: "3x60"}
      - {series: 'pg_stat_database_deadlocks{instance="db-1",datid="2",datname="shop"}', values: "7x60"}
      - {series: 'pg_stat_activity_max_tx_duration{instance="db-1",datname="shop",state="active"}', values: "9000x60"}
      - {series: 'pg_stat_archiver_failed_count{instance="db-1"}', values: "3x60"}
      # A server that copies nothing has no lag.
      - {series: 'pg_replication_lag_seconds{instance="db-1"}', values: "900x60"}
      - {series: 'pg_replication_is_replica{instance="db-1"}', values: "0x60"}
      - {series: 'pg_stat_replication_pg_wal_lsn_diff{instance="db-1",application_name="walreceiver",client_addr="10.0.1.9",slot_name="7",state="streaming"}', values: "0x20 _x40"}
      - {series: 'pg_stat_replication_pg_wal_lsn_diff{instance="db-1",application_name="walreceiver",client_addr="10.0.1.9",slot_name="9",state="catchup"}', values: "_x20 0x40"}
      # A subscription copied a table.
      - {series: 'pg_stat_replication_pg_wal_lsn_diff{instance="db-1",application_name="pg_16402_sync_16384_7",client_addr="10.0.1.9",state="streaming"}', values: "0x20 _x40"}
      # The server itself is gone, which is another alert.
      - {series: 'pg_stat_replication_pg_wal_lsn_diff{instance="db-9",application_name="walreceiver",client_addr="10.0.1.9",state="streaming"}', values: "0x20 _x40"}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 50m, exp_samples: []}
  - name: each rule fires
    interval: 1m
    input_series:
      - {series: 'pg_up{instance="db-1"}', values: "0x60"}
      - {series: 'pg_stat_database_numbackends{instance="db-2",datid="1",datname="postgres"}', values: "10x60"}
      - {series: 'pg_stat_database_numbackends{instance="db-2",datid="2",datname="shop"}', values: "8x60"}
      - {series: 'pg_settings_max_connections{instance="db-2",server="127.0.0.1:5432"}', values: "23x60"}
      - {series: 'pg_settings_superuser_reserved_connections{instance="db-2",server="127.0.0.1:5432"}', values: "3x60"}
      - {series: 'pg_replication_lag_seconds{instance="db-3"}', values: "400x60"}
      - {series: 'pg_replication_is_replica{instance="db-3"}', values: "1x60"}
      - {series: 'pg_stat_database_deadlocks{instance="db-4",datname="shop"}', values: "0x24 1x35"}
      - {series: 'pg_stat_activity_max_tx_duration{instance="db-5",datname="shop",state="idle in transaction",usename="a"}', values: "1200x60"}
      - {series: 'pg_stat_activity_max_tx_duration{instance="db-5",datname="shop",state="idle in transaction",usename="b"}', values: "60x60"}
      - {series: 'pg_stat_archiver_failed_count{instance="db-6"}', values: "0+1x60"}
      - {series: 'pg_up{instance="db-7"}', values: "1x60"}
      - {series: 'pg_stat_replication_pg_wal_lsn_diff{instance="db-7",application_name="walreceiver",client_addr="10.0.1.9",state="streaming"}', values: "0x10 _x50"}
    alert_rule_test:
      - eval_time: 30m
        alertname: PostgresDown
        exp_alerts:
          - exp_labels: {severity: critical, instance: db-1}
            exp_annotations: {summary: "PostgreSQL on db-1 is down or refuses the login"}
      - eval_time: 30m
        alertname: PostgresConnectionsHigh
        exp_alerts:
          - exp_labels: {severity: warning, instance: db-2}
            exp_annotations: {summary: "PostgreSQL on db-2 uses 90% of its connections"}
      - eval_time: 30m
        alertname: PostgresReplicationLag
        exp_alerts:
          - exp_labels: {severity: warning, instance: db-3}
            exp_annotations: {summary: The replica db-3 is 6m 40s behind}
      - eval_time: 30m
        alertname: PostgresReplicaLost
        exp_alerts:
          - exp_labels: {severity: critical, instance: db-7, application_name: walreceiver, client_addr: 10.0.1.9}
            exp_annotations: {summary: "The replica 10.0.1.9 has disconnected from db-7"}
      - eval_time: 30m
        alertname: PostgresDeadlocks
        exp_alerts:
          - exp_labels: {severity: warning, instance: db-4, datname: shop}
            exp_annotations: {summary: "Deadlocks in shop on db-4"}
      - eval_time: 30m
        alertname: PostgresIdleInTransaction
        exp_alerts:
          - exp_labels: {severity: warning, instance: db-5, datname: shop, state: idle in transaction}
            exp_annotations: {summary: A transaction in shop on db-5 has been left open for 20m 0s}
      - eval_time: 40m
        alertname: PostgresArchivingFails
        exp_alerts:
          - exp_labels: {severity: warning, instance: db-6}
            exp_annotations: {summary: "PostgreSQL on db-6 cannot archive its WAL"}
  - name: a base backup is no lost replica
    interval: 1m
    input_series:
      - {series: 'pg_up{instance="db-1"}', values: "1x30"}
      - {series: 'pg_stat_replication_pg_wal_lsn_diff{instance="db-1",application_name="pg_basebackup",client_addr="10.0.1.9",state="backup"}', values: "NaN NaN stale"}
      - {series: 'pg_stat_replication_pg_wal_lsn_diff{instance="db-1",application_name="pg_basebackup",client_addr="10.0.1.9",state="streaming"}', values: "NaN NaN stale"}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 20m, exp_samples: []}
  - name: another build of the exporter loses no replica, and a lost one keeps its labels
    interval: 1m
    input_series:
      - {series: 'pg_up{instance="db-1"}', values: "1x30"}
      - {series: 'pg_stat_replication_pg_wal_lsn_diff{instance="db-1",application_name="walreceiver",client_addr="10.0.1.1",state="streaming"}', values: "0x4 stale"}
      - {series: 'pg_stat_replication_pg_wal_lsn_diff{instance="db-1",application_name="walreceiver",client_addr="10.0.1.1/32",state="streaming"}', values: "_x5 0x25"}
      - {series: 'pg_stat_replication_pg_wal_lsn_diff{instance="db-1",application_name="walreceiver",client_addr="10.0.1.2/32",state="streaming"}', values: "0x4 stale"}
      - {series: 'pg_stat_replication_pg_wal_lsn_diff{instance="db-1",application_name="walreceiver",client_addr="10.0.1.2",state="streaming"}', values: "_x5 0x25"}
      - {series: 'pg_stat_replication_pg_wal_lsn_diff{instance="db-1",application_name="walreceiver",client_addr="fd00::1",state="streaming"}', values: "0x4 stale"}
      - {series: 'pg_stat_replication_pg_wal_lsn_diff{instance="db-1",application_name="walreceiver",client_addr="fd00::1/128",state="streaming"}', values: "_x5 0x25"}
      - {series: 'pg_stat_replication_pg_wal_lsn_diff{instance="db-1",application_name="walreceiver",client_addr="fd00::2/128",state="streaming"}', values: "0x4 stale"}
      - {series: 'pg_stat_replication_pg_wal_lsn_diff{instance="db-1",application_name="walreceiver",client_addr="fd00::2",state="streaming"}', values: "_x5 0x25"}
      - {series: 'pg_stat_replication_pg_wal_lsn_diff{instance="db-1",application_name="walreceiver",client_addr="10.0.1.3/32",state="streaming"}', values: "0x4 stale"}
    promql_expr_test:
      - expr: count by (client_addr) (ALERTS)
        eval_time: 20m
        exp_samples: [{labels: '{client_addr="10.0.1.3/32"}', value: 1}]

manual:
  en: |
    # PostgreSQL

    Give the exporter an account of its own on the server:

    ```sql
    CREATE USER exporter WITH PASSWORD 'PASSWORD' CONNECTION LIMIT 5;
    GRANT pg_monitor TO exporter;
    ```

    Then:

    ```
    watchkeep monitor postgres --host db-1
    ```

    It asks for the password. For a second server on the same host, give it a name of its own and its
    address:

    ```
    watchkeep monitor postgres --host db-1 --name orders --set address=127.0.0.1:5433
    ```

    | if it does not work | what to do |
    | --- | --- |
    | `no pg_hba.conf entry for host` | add a line such as `host all exporter 127.0.0.1/32 scram-sha-256` to `pg_hba.conf` and reload the server |
    | `SSL is not enabled on the server` | set `tls` to `disable`, which does no harm on the same machine |
    | scrapes fail with status 500 | exporter 0.20.1 cannot tell two replicas from one address apart. Give each its own `cluster_name`, or import 0.19.1 and run `watchkeep bundle back postgres_exporter` |

    With `--central` instead of `--host`, the exporter runs [on the nodes](hosts.md), and nothing is installed.
  zh: |
    # PostgreSQL

    先在数据库中为采集器创建专用账号：

    ```sql
    CREATE USER exporter WITH PASSWORD 'PASSWORD' CONNECTION LIMIT 5;
    GRANT pg_monitor TO exporter;
    ```

    然后运行：

    ```
    watchkeep monitor postgres --host db-1
    ```

    命令会提示输入密码。同一台主机上还有第二个数据库时，为它指定名称和地址：

    ```
    watchkeep monitor postgres --host db-1 --name orders --set address=127.0.0.1:5433
    ```

    | 遇到的问题 | 处理方法 |
    | --- | --- |
    | `no pg_hba.conf entry for host` | 在 `pg_hba.conf` 中加入一行，例如 `host all exporter 127.0.0.1/32 scram-sha-256`，然后让数据库重新加载配置 |
    | `SSL is not enabled on the server` | 将 `tls` 设为 `disable`；在同一台机器上这样做没有风险 |
    | 采集失败，状态码为 500 | 0.20.1 版采集器无法区分来自同一地址的两个从库。请为它们设置不同的 `cluster_name`，或导入 0.19.1 后运行 `watchkeep bundle back postgres_exporter` |

    用 `--central` 代替 `--host`，采集器就[在节点上运行](hosts.md)，无需安装任何程序。
