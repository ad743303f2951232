# Metrics: mysqld_exporter 0.19 and later.
name: mysqld
title: {en: MySQL and MariaDB, zh: MySQL 和 MariaDB}
monitor: {type: database, up: mysql_up, alert: MysqlDown}
about:
  en: Whether the server is up, connections, queries, replication and the buffer pool.
  zh: 服务是否可用、连接数、查询量、主从复制和缓冲池。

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
    default: 127.0.0.1:3306
  - name: user
    title: {en: User name, zh: 账号}
    default: exporter
  - name: password
    type: secret
    title: {en: Password, zh: 密码}
    # The exporter takes the first for the start of a connection's parameters, and the second for a variable.
    forbids: ["?", "%("]
  - name: project
    type: project
    title: {en: Project, zh: 项目}
    optional: true

account: |
  CREATE USER '${user}'@'${node}' IDENTIFIED BY 'PASSWORD' WITH MAX_USER_CONNECTIONS 3;
  GRANT PROCESS, REPLICATION CLIENT /*M!100509 , SLAVE MONITOR */ ON *.* TO '${user}'@'${node}';

finds:
  container: {images: [mysql, mysql-server, mariadb, percona, percona-server], address: "${container}:3306"}
  processes: [mysqld, mariadbd]
  port: 3306
  fills: {address: "${address}"}
  packages:
    MariaDB: [mariadb, mariadb-server, mariadb-server-core, MariaDB-server]
    MySQL: [mysql-server, mysql-server-core, mysql-community-server, mysql-community-server-core]
    Percona Server: [percona-server-server]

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
      program: mysqld_exporter
      hosts: "${hosts}"
      central: "${central}"
      parameters: {mysqld.address: "${address}", mysqld.username: "${user}"}
      secrets: [{secret: "${name}", variable: MYSQLD_EXPORTER_PASSWORD}]
      project: "${project}"

shared:
  - kind: rule-group
    name: mysqld
    spec:
      title: {en: MySQL and MariaDB, zh: MySQL 和 MariaDB}
      rules:
        - alert: MysqlDown
          expr: mysql_up == 0
          for: 2m
          labels: {severity: critical}
          annotations:
            summary:
              en: "MySQL on {{ $labels.instance }} is down or refuses the login"
              zh: "{{ $labels.instance }} 上的 MySQL 无法连接"
        - alert: MysqlConnectionsHigh
          expr: mysql_global_status_threads_connected / mysql_global_variables_max_connections > 0.85
          for: 5m
          labels: {severity: warning}
          annotations:
            summary:
              en: "MySQL on {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its connections"
              zh: "{{ $labels.instance }} 上的 MySQL 已使用 {{ $value | humanizePercentage }} 的连接数"
        - alert: MysqlReplicationStopped
          # Newer servers have other names for the same columns.
          expr: >-
            mysql_slave_status_slave_io_running == 0
            or mysql_slave_status_slave_sql_running == 0
            or mysql_slave_status_replica_io_running == 0
            or mysql_slave_status_replica_sql_running == 0
          for: 2m
          labels: {severity: critical}
          annotations:
            summary:
              en: "Replication from {{ $labels.master_host }} to {{ $labels.instance }} has stopped"
              zh: "从 {{ $labels.master_host }} 到 {{ $labels.instance }} 的复制已停止"
        - alert: MysqlReplicationLag
          expr: >-
            mysql_slave_status_seconds_behind_master > 300
            or mysql_slave_status_seconds_behind_source > 300
          for: 5m
          labels: {severity: warning}
          annotations:
            summary:
              en: "{{ $labels.instance }} is {{ $value | humanizeDuration }} behind {{ $labels.master_host }}"
              zh: "{{ $labels.instance }} 落后 {{ $labels.master_host }} {{ $value | humanizeDuration }}"
        - alert: MysqlSlowQueries
          expr: rate(mysql_global_status_slow_queries[10m]) > 1
          for: 10m
          labels: {severity: warning}
          annotations:
            summary:
              en: 'MySQL on {{ $labels.instance }} has {{ $value | printf "%.1f" }} slow queries per second'
              zh: '{{ $labels.instance }} 上的 MySQL 每秒有 {{ $value | printf "%.1f" }} 个慢查询'
  - kind: dashboard
    name: mysqld
    spec:
      title: {en: MySQL, zh: MySQL}
      description:
        en: Connections, queries, replication and the buffer pool of all MySQL and MariaDB servers.
        zh: 所有 MySQL 和 MariaDB 的连接数、查询量、主从复制和缓冲池。
      tags: [mysqld_exporter]
      schemaVersion: 39
      refresh: 1m
      time: {from: now-6h, to: now}
      templating:
        list:
          - {type: query, name: project, label: {en: Project, zh: 项目}, query: 'label_values(mysql_up, project)',
             refresh: 2, sort: 1, multi: true, includeAll: true, allValue: '.*', current: {text: {en: All, zh: 全部}, value: $__all}}
          - {type: query, name: instance, label: {en: Host, zh: 主机}, query: 'label_values(mysql_up{project=~"$project"}, instance)',
             refresh: 2, sort: 1, multi: true, includeAll: true, allValue: '.*', current: {text: {en: All, zh: 全部}, value: $__all}}
      panels:
        - id: 1
          type: stat
          title: {en: Servers, zh: 实例数}
          gridPos: {x: 0, "y": 0, w: 5, h: 4}
          fieldConfig: {defaults: {unit: none}, overrides: []}
          options: {reduceOptions: {calcs: [lastNotNull]}, graphMode: none}
          targets:
            - {refId: A, instant: true, expr: 'count(mysql_up{project=~"$project",instance=~"$instance"})'}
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
            - {refId: A, instant: true, expr: 'count(mysql_up{project=~"$project",instance=~"$instance"} == 0) or vector(0)'}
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
            - {refId: A, instant: true, expr: 'max(mysql_global_status_threads_connected{project=~"$project",instance=~"$instance"} / mysql_global_variables_max_connections{project=~"$project",instance=~"$instance"})'}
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
            - {refId: A, instant: true, expr: 'max(mysql_slave_status_seconds_behind_master{project=~"$project",instance=~"$instance"} or mysql_slave_status_seconds_behind_source{project=~"$project",instance=~"$instance"})'}
        - id: 5
          type: timeseries
          title: {en: Queries per second, zh: 每秒查询数}
          gridPos: {x: 0, "y": 4, w: 12, h: 8}
          fieldConfig: {defaults: {unit: short, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}}', expr: 'sum by (instance) (rate(mysql_global_status_questions{project=~"$project",instance=~"$instance"}[$__rate_interval]))'}
        - id: 6
          type: timeseries
          title: {en: Slow queries per second, zh: 每秒慢查询数}
          gridPos: {x: 12, "y": 4, w: 12, h: 8}
          fieldConfig: {defaults: {unit: short, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}}', expr: 'sum by (instance) (rate(mysql_global_status_slow_queries{project=~"$project",instance=~"$instance"}[$__rate_interval]))'}
        - id: 7
          type: timeseries
          title: {en: Connections, zh: 连接数}
          gridPos: {x: 0, "y": 12, w: 12, h: 8}
          fieldConfig: {defaults: {unit: none, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}}', expr: 'sum by (instance) (mysql_global_status_threads_connected{project=~"$project",instance=~"$instance"})'}
        - id: 8
          type: timeseries
          title: {en: Running threads, zh: 活跃线程数}
          gridPos: {x: 12, "y": 12, w: 12, h: 8}
          fieldConfig: {defaults: {unit: none, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}}', expr: 'sum by (instance) (mysql_global_status_threads_running{project=~"$project",instance=~"$instance"})'}
        - id: 9
          type: timeseries
          title: {en: Statements by kind, zh: 各类语句每秒执行数}
          gridPos: {x: 0, "y": 20, w: 12, h: 8}
          fieldConfig: {defaults: {unit: short, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{command}}', expr: 'sum by (command) (rate(mysql_global_status_commands_total{command=~"select|insert|update|delete|replace|commit|rollback",project=~"$project",instance=~"$instance"}[$__rate_interval]))'}
        - id: 10
          type: timeseries
          title: {en: Buffer pool misses, zh: 缓冲池未命中率}
          description: {en: "Share of all reads. A pool that is large enough has few.", zh: 占全部读取的比例；缓冲池足够大时接近零。}
          gridPos: {x: 12, "y": 20, w: 12, h: 8}
          fieldConfig: {defaults: {unit: percentunit, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}}', expr: 'sum by (instance) (rate(mysql_global_status_innodb_buffer_pool_reads{project=~"$project",instance=~"$instance"}[$__rate_interval])) / sum by (instance) (rate(mysql_global_status_innodb_buffer_pool_read_requests{project=~"$project",instance=~"$instance"}[$__rate_interval]))'}

checks:
  MysqlDown: {text: {en: Server is down, zh: 服务不可用}}
  MysqlConnectionsHigh: {text: {en: "More than {} of connections used", zh: "连接使用率超过 {}"}, unit: ratio}
  MysqlReplicationStopped: {text: {en: Replication has stopped, zh: 复制已停止}}
  MysqlReplicationLag: {text: {en: "Replication lag above {}", zh: "复制延迟超过 {}"}, unit: seconds}
  MysqlSlowQueries: {text: {en: "More than {} slow queries per second", zh: "每秒慢查询超过 {} 个"}}

first_steps:
  MysqlDown:
    text:
      en: "Sign in with the monitor's account. If the server does not respond, read its error log."
      zh: "用监控账号登录。如果服务器没有响应，请查看它的错误日志。"
    command: "mysql -h ${host} -P ${port} -u ${user} -p -e 'SELECT 1'"
  MysqlConnectionsHigh:
    text:
      en: "See who holds the connections. Many sleeping ones point to a pool, many busy ones to a lock."
      zh: "查看是谁占用了连接。大量空闲连接多半来自连接池，大量活动连接多半是锁等待。"
    command: "mysql -h ${host} -P ${port} -u ${user} -p -e 'SHOW PROCESSLIST'"
  MysqlReplicationStopped:
    text:
      en: "Read Last_IO_Error and Last_SQL_Error. Do not skip a statement before you know why it failed."
      zh: "查看 Last_IO_Error 和 Last_SQL_Error。弄清失败原因之前，不要跳过语句。"
    command: "mysql -h ${host} -P ${port} -u ${user} -p -e 'SHOW REPLICA STATUS\\G'"
  MysqlReplicationLag:
    text:
      en: "See whether the replica is slow to receive or to apply. One large transaction is the usual reason."
      zh: "确认从库是接收慢还是回放慢。常见原因是一个大事务。"
    command: "mysql -h ${host} -P ${port} -u ${user} -p -e 'SHOW REPLICA STATUS\\G'"
  MysqlSlowQueries:
    text:
      en: "See which queries run for long, and compare with the last deployment."
      zh: "查看哪些查询运行时间长，并对照最近一次发布。"
    command: "mysql -h ${host} -P ${port} -u ${user} -p -e 'SHOW PROCESSLIST'"

tests:
  - name: nothing fires where all is well
    interval: 1m
    input_series:
      - {series: 'mysql_up{instance="db-1"}', values: "1x60"}
      - {series: 'mysql_global_status_threads_connected{instance="db-1"}', values: "50x60"}
      - {series: 'mysql_global_variables_max_connections{instance="db-1"}', values: "151x60"}
      - {series: 'mysql_slave_status_slave_io_running{instance="db-1",master_host="db-0"}', values: "1x60"}
      - {series: 'mysql_slave_status_slave_sql_running{instance="db-1",master_host="db-0"}', values: "1x60"}
      - {series: 'mysql_slave_status_seconds_behind_master{instance="db-1",master_host="db-0"}', values: "2x60"}
      - {series: 'mysql_global_status_slow_queries{instance="db-1"}', values: "0+10x60"}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 50m, exp_samples: []}
  - name: each rule fires
    interval: 1m
    input_series:
      - {series: 'mysql_up{instance="db-1"}', values: "0x60"}
      - {series: 'mysql_global_status_threads_connected{instance="db-2"}', values: "90x60"}
      - {series: 'mysql_global_variables_max_connections{instance="db-2"}', values: "100x60"}
      - {series: 'mysql_slave_status_slave_io_running{instance="db-3",master_host="db-0"}', values: "1x60"}
      - {series: 'mysql_slave_status_slave_sql_running{instance="db-3",master_host="db-0"}', values: "0x60"}
      - {series: 'mysql_slave_status_replica_io_running{instance="db-4",master_host="db-0"}', values: "0x60"}
      - {series: 'mysql_slave_status_replica_sql_running{instance="db-4",master_host="db-0"}', values: "0x60"}
      - {series: 'mysql_slave_status_seconds_behind_source{instance="db-5",master_host="db-0"}', values: "400x60"}
      - {series: 'mysql_global_status_slow_queries{instance="db-6"}', values: "0+120x60"}
    alert_rule_test:
      - eval_time: 30m
        alertname: MysqlDown
        exp_alerts:
          - exp_labels: {severity: critical, instance: db-1}
            exp_annotations: {summary: "MySQL on db-1 is down or refuses the login"}
      - eval_time: 30m
        alertname: MysqlConnectionsHigh
        exp_alerts:
          - exp_labels: {severity: warning, instance: db-2}
            exp_annotations: {summary: "MySQL on db-2 uses 90% of its connections"}
      - eval_time: 30m
        alertname: MysqlReplicationStopped
        exp_alerts:
          - exp_labels: {severity: critical, instance: db-3, master_host: db-0}
            exp_annotations: {summary: Replication from db-0 to db-3 has stopped}
          - exp_labels: {severity: critical, instance: db-4, master_host: db-0}
            exp_annotations: {summary: Replication from db-0 to db-4 has stopped}
      - eval_time: 30m
        alertname: MysqlReplicationLag
        exp_alerts:
          - exp_labels: {severity: warning, instance: db-5, master_host: db-0}
            exp_annotations: {summary: db-5 is 6m 40s behind db-0}
      - eval_time: 30m
        alertname: MysqlSlowQueries
        exp_alerts:
          - exp_labels: {severity: warning, instance: db-6}
            exp_annotations: {summary: MySQL on db-6 has 2.0 slow queries per second}

manual:
  en: |
    # MySQL and MariaDB

    Give the exporter an account of its own on the server:

    ```sql
    CREATE USER 'exporter'@'localhost' IDENTIFIED BY 'PASSWORD' WITH MAX_USER_CONNECTIONS 3;
    GRANT PROCESS, REPLICATION CLIENT ON *.* TO 'exporter'@'localhost';
    ```

    On MariaDB 10.5 and later, add `SLAVE MONITOR`: without it nothing is known of replication. Then:

    ```
    watchkeep monitor mysqld --host db-1
    ```

    It asks for the password. For a second server on the same host, give it a name of its own and its
    address:

    ```
    watchkeep monitor mysqld --host db-1 --name orders --set address=127.0.0.1:3307
    ```

    | if it does not work | what to do |
    | --- | --- |
    | `Access denied for user 'exporter'@'127.0.0.1'` | the server does not look up names (`skip_name_resolve`): create the account for `127.0.0.1` |
    | `connection refused` | the server listens on another address: set `address` |

    With `--central` instead of `--host`, the exporter runs [on the nodes](hosts.md), and nothing is installed.
  zh: |
    # MySQL 和 MariaDB

    先在数据库中为采集器创建专用账号：

    ```sql
    CREATE USER 'exporter'@'localhost' IDENTIFIED BY 'PASSWORD' WITH MAX_USER_CONNECTIONS 3;
    GRANT PROCESS, REPLICATION CLIENT ON *.* TO 'exporter'@'localhost';
    ```

    MariaDB 10.5 及以上版本还需要 `SLAVE MONITOR` 权限，否则无法获取复制状态。然后运行：

    ```
    watchkeep monitor mysqld --host db-1
    ```

    命令会提示输入密码。同一台主机上还有第二个数据库时，为它指定名称和地址：

    ```
    watchkeep monitor mysqld --host db-1 --name orders --set address=127.0.0.1:3307
    ```

    | 遇到的问题 | 处理方法 |
    | --- | --- |
    | `Access denied for user 'exporter'@'127.0.0.1'` | 数据库关闭了域名解析（`skip_name_resolve`）：请为 `127.0.0.1` 创建账号 |
    | `connection refused` | 数据库监听的是其他地址：请设置 `address` |

    用 `--central` 代替 `--host`，采集器就[在节点上运行](hosts.md)，无需安装任何程序。
