# Metrics: Percona's mongodb_exporter 0.47, without its compatible mode.
name: mongodb
title: {en: MongoDB, zh: MongoDB}
monitor: {type: database, up: mongodb_up, alert: MongodbDown}
about:
  en: Whether the server responds, operations, connections, cache and replication.
  zh: 服务是否可用、操作数、连接、缓存和复制状态。

fields:
  - name: hosts
    type: hosts
    title: {en: Machines, zh: 主机}
    help: {en: All members that hold data. The exporter is installed there., zh: 所有保存数据的成员，采集器会安装在这些主机上。}
    or: central
  - {name: central, type: flag, title: {en: On the nodes, zh: 在节点上运行}, optional: true, advanced: true}
  - name: address
    title: {en: Server address, zh: MongoDB 地址}
    help: {en: "As seen from the exporter, without the password.", zh: 从采集器访问的地址，不要包含密码。}
    default: mongodb://127.0.0.1:27017
  - name: user
    title: {en: User name, zh: 账号}
    default: exporter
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
  db.getSiblingDB("admin").createUser({user: "${user}", pwd: passwordPrompt(), roles: ["clusterMonitor", {role: "read", db: "local"}]})

finds:
  container: {images: [mongo, mongodb, mongodb-community-server], address: "mongodb://${container}:27017"}
  processes: [mongod]
  port: 27017
  fills: {address: "mongodb://${address}"}
  packages: {MongoDB: [mongodb-org-server, mongodb-server]}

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
      program: mongodb_exporter
      hosts: "${hosts}"
      central: "${central}"
      # For a stopped server, a scrape takes as long as this timeout.
      parameters: {collector.diagnosticdata: "", mongodb.connect-timeout-ms: "1000"}
      environment: {MONGODB_URI: "${address}", MONGODB_USER: "${user}"}
      secrets: [{when: password, secret: "${name}", variable: MONGODB_PASSWORD}]
      project: "${project}"

shared:
  - kind: rule-group
    name: mongodb
    spec:
      title: {en: MongoDB, zh: MongoDB}
      rules:
        - alert: MongodbDown
          # The series has a role only while the exporter is connected. As a default, its return is a recovery.
          expr: >-
            max without (cluster_role) (mongodb_up{cluster_role=""} or mongodb_up{cluster_role!=""}) == 0
          for: 2m
          labels: {severity: critical}
          annotations:
            summary: {en: "MongoDB on {{ $labels.instance }} is down or refuses the login", zh: "{{ $labels.instance }} 上的 MongoDB 无法连接"}
        - alert: MongodbNotRead
          # Anybody may ping it.
          # The quotient is NaN while the server is down, which is no recovery.
          expr: >-
            (mongodb_up{job="mongodb_exporter"} / mongodb_up{job="mongodb_exporter"}
            unless on (project, instance, exporter) mongodb_ss_uptime) == 1
          for: 5m
          labels: {severity: warning}
          annotations:
            summary:
              en: "MongoDB on {{ $labels.instance }} gives no metrics: the exporter needs an account with the role clusterMonitor"
              zh: "{{ $labels.instance }} 上的 MongoDB 没有返回指标：采集器需要具有 clusterMonitor 角色的账号"
        - alert: MongodbNoPrimary
          # A member's state is a label, so an election ends its series. With a default, that is a recovery.
          expr: >-
            (count without (member_idx, member_state, rs_state) (mongodb_rs_members_health)
            unless on (project, instance, exporter) mongodb_rs_members_health{member_state="PRIMARY"} == 1
            or max by (project, job, instance, exporter) (mongodb_up{cluster_role=""} or mongodb_up{cluster_role!=""}) * 0) != 0
          for: 2m
          labels: {severity: critical}
          annotations:
            summary:
              en: "MongoDB on {{ $labels.instance }} sees no primary in {{ $labels.rs_nm }}: writes fail"
              zh: "{{ $labels.instance }} 上的 MongoDB 在 {{ $labels.rs_nm }} 中找不到主节点，写入将失败"
        - alert: MongodbMemberLost
          # The primary's view, so that it fires once.
          # It has a default for the same reason, while the server is the primary.
          expr: >-
            (mongodb_rs_members_health{rs_state="1"} or max by (project, job, instance, exporter) (mongodb_up) + 1
            unless on (project, instance, exporter) mongodb_rs_members_health{rs_state!="1"}) == 0
          for: 5m
          labels: {severity: warning}
          annotations:
            summary:
              en: "The primary on {{ $labels.instance }} cannot reach {{ $labels.member_idx }}"
              zh: "{{ $labels.instance }} 上的主节点无法连接 {{ $labels.member_idx }}"
        - alert: MongodbReplicationLag
          expr: >-
            (max without (member_idx, member_state) (mongodb_rs_members_optimeDate{member_state="PRIMARY",rs_state="1"})
            - ignoring (member_idx, member_state) group_right () mongodb_rs_members_optimeDate{member_state="SECONDARY"}) / 1000 > 60
          for: 5m
          labels: {severity: warning}
          annotations:
            summary:
              en: "{{ $labels.member_idx }} is {{ $value | humanizeDuration }} behind the primary on {{ $labels.instance }}"
              zh: "{{ $labels.member_idx }} 落后于 {{ $labels.instance }} 上的主节点 {{ $value | humanizeDuration }}"
        - alert: MongodbConnectionsHigh
          expr: >-
            sum without (conn_type) (mongodb_ss_connections{conn_type="current"})
            / sum without (conn_type) (mongodb_ss_connections{conn_type=~"current|available"}) > 0.8
          for: 5m
          labels: {severity: warning}
          annotations:
            summary:
              en: "MongoDB on {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its connections"
              zh: "{{ $labels.instance }} 上的 MongoDB 已使用 {{ $value | humanizePercentage }} 的连接数"
  - kind: dashboard
    name: mongodb
    spec:
      title: {en: MongoDB, zh: MongoDB}
      description: {en: "Operations, connections, cache and replication of all MongoDB servers.", zh: 所有 MongoDB 的操作数、连接、缓存和复制状态。}
      tags: [mongodb_exporter]
      schemaVersion: 39
      refresh: 1m
      time: {from: now-6h, to: now}
      templating:
        list:
          - {type: query, name: project, label: {en: Project, zh: 项目}, query: 'label_values(mongodb_up, project)',
             refresh: 2, sort: 1, multi: true, includeAll: true, allValue: '.*', current: &all {text: {en: All, zh: 全部}, value: $__all}}
          - {type: query, name: instance, label: {en: Host, zh: 主机}, query: 'label_values(mongodb_up{project=~"$project"}, instance)',
             refresh: 2, sort: 1, multi: true, includeAll: true, allValue: '.*', current: *all}
      panels:
        - id: 1
          type: timeseries
          title: {en: Operations per second, zh: 每秒操作数}
          gridPos: {x: 0, "y": 0, w: 12, h: 8}
          fieldConfig: {defaults: {unit: ops, min: 0}}
          targets:
            - {refId: A, legendFormat: '{{legacy_op_type}}', expr: 'sum by (legacy_op_type) (rate(mongodb_ss_opcounters{project=~"$project",instance=~"$instance"}[$__rate_interval]))'}
        - id: 2
          type: timeseries
          title: {en: Mean latency, zh: 平均延迟}
          gridPos: {x: 12, "y": 0, w: 12, h: 8}
          fieldConfig: {defaults: {unit: µs, min: 0}}
          targets:
            - {refId: A, legendFormat: '{{op_type}}', expr: 'sum by (op_type) (rate(mongodb_ss_opLatencies_latency{project=~"$project",instance=~"$instance"}[$__rate_interval])) / sum by (op_type) (rate(mongodb_ss_opLatencies_ops{project=~"$project",instance=~"$instance"}[$__rate_interval]))'}
        - id: 3
          type: timeseries
          title: {en: Connections, zh: 连接数}
          gridPos: {x: 0, "y": 8, w: 12, h: 8}
          fieldConfig: {defaults: {unit: none, min: 0}}
          targets:
            - {refId: A, legendFormat: '{{instance}}', expr: 'sum by (instance) (mongodb_ss_connections{conn_type="current",project=~"$project",instance=~"$instance"})'}
        - id: 4
          type: timeseries
          title: {en: Documents per second, zh: 每秒文档数}
          gridPos: {x: 12, "y": 8, w: 12, h: 8}
          fieldConfig: {defaults: {unit: short, min: 0}}
          targets:
            - {refId: A, legendFormat: {en: scanned, zh: 扫描}, expr: 'sum(rate(mongodb_ss_metrics_queryExecutor_scannedObjects{project=~"$project",instance=~"$instance"}[$__rate_interval]))'}
            - {refId: B, legendFormat: {en: returned, zh: 返回}, expr: 'sum(rate(mongodb_ss_metrics_document{doc_op_type="returned",project=~"$project",instance=~"$instance"}[$__rate_interval]))'}
        - id: 5
          type: timeseries
          title: {en: Cache in use, zh: 缓存使用率}
          gridPos: {x: 0, "y": 16, w: 12, h: 8}
          fieldConfig: {defaults: {unit: percentunit, min: 0}}
          targets:
            - {refId: A, legendFormat: '{{instance}}', expr: 'mongodb_ss_wt_cache_bytes_currently_in_the_cache{project=~"$project",instance=~"$instance"} / mongodb_ss_wt_cache_maximum_bytes_configured'}
        - id: 6
          type: timeseries
          title: {en: Replication lag, zh: 复制延迟}
          gridPos: {x: 12, "y": 16, w: 12, h: 8}
          fieldConfig: {defaults: {unit: ms, min: 0}}
          targets:
            - {refId: A, legendFormat: '{{member_idx}}', expr: 'mongodb_rs_members_optimeDate{rs_state="1",member_state="PRIMARY",project=~"$project",instance=~"$instance"} - ignoring (member_idx, member_state) group_right () mongodb_rs_members_optimeDate{member_state="SECONDARY"}'}

checks:
  MongodbDown: {text: {en: Server is down, zh: 服务不可用}}
  MongodbNotRead: {text: {en: Metrics cannot be read, zh: 无法读取指标}}
  MongodbNoPrimary: {text: {en: No primary, zh: 没有主节点}}
  MongodbMemberLost: {text: {en: A member is unreachable, zh: 有成员无法连接}, part: member_idx}
  MongodbReplicationLag: {text: {en: "Replication lag above {}", zh: "复制延迟超过 {}"}, unit: seconds, part: member_idx}
  MongodbConnectionsHigh: {text: {en: "More than {} of connections used", zh: "连接使用率超过 {}"}, unit: ratio}

first_steps:
  MongodbDown:
    text:
      en: "Sign in with the monitor's account. If the server does not respond, read its log."
      zh: "用监控账号登录。如果服务器没有响应，请查看它的日志。"
    command: "mongosh --host ${host} --port ${port} -u ${user} --authenticationDatabase admin --eval 'db.hello()'"
  MongodbNotRead:
    text:
      en: "See which roles the monitor's account has."
      zh: "查看监控账号拥有哪些角色。"
    command: "mongosh --host ${host} --port ${port} -u ${user} --authenticationDatabase admin --eval 'db.runCommand({connectionStatus: 1})'"
  MongodbNoPrimary:
    text:
      en: "See which members are missing. An election needs a majority of them."
      zh: "查看缺少哪些成员。选举需要多数成员在线。"
    command: "mongosh --host ${host} --port ${port} -u ${user} --authenticationDatabase admin --eval 'rs.status()'"
  MongodbMemberLost:
    text:
      en: "Read that member's lastHeartbeatMessage, then look at its machine."
      zh: "查看该成员的 lastHeartbeatMessage，然后检查它所在的主机。"
    command: "mongosh --host ${host} --port ${port} -u ${user} --authenticationDatabase admin --eval 'rs.status()'"
  MongodbReplicationLag:
    text:
      en: "See whether it is catching up. Check its disk, and look for a bulk write on the primary."
      zh: "确认它是否正在追赶。检查它的磁盘，以及主节点上是否有批量写入。"
    command: "mongosh --host ${host} --port ${port} -u ${user} --authenticationDatabase admin --eval 'rs.printSecondaryReplicationInfo()'"
  MongodbConnectionsHigh:
    text:
      en: "See how many are active. Many idle ones point to the pool sizes of its clients."
      zh: "查看有多少连接处于活动状态。大量空闲连接多半与客户端的连接池大小有关。"
    command: "mongosh --host ${host} --port ${port} -u ${user} --authenticationDatabase admin --eval 'db.serverStatus().connections'"

tests:
  - name: a healthy primary with an arbiter, and a server without replication
    interval: 1m
    input_series:
      - {series: 'mongodb_rs_members_health{instance="a",rs_state="1",member_idx="a:1",member_state="PRIMARY"}', values: "1x20"}
      - {series: 'mongodb_rs_members_optimeDate{instance="a",rs_state="1",member_idx="a:1",member_state="PRIMARY"}', values: "900000x20"}
      - {series: 'mongodb_rs_members_optimeDate{instance="a",rs_state="1",member_idx="b:1",member_state="SECONDARY"}', values: "890000x20"}
      - {series: 'mongodb_rs_members_optimeDate{instance="a",rs_state="1",member_idx="c:1",member_state="ARBITER"}', values: "0x20"}
      - {series: 'mongodb_up{job="mongodb_exporter",instance="d"}', values: "1x20"}
      - {series: 'mongodb_ss_uptime{instance="d"}', values: "1x20"}
    promql_expr_test: [{expr: ALERTS, eval_time: 15m, exp_samples: []}]
  - name: each rule fires
    interval: 1m
    input_series:
      - {series: 'mongodb_up{instance="a",cluster_role="mongod"}', values: "0x13 stale"}
      # Then it refuses connections.
      - {series: 'mongodb_up{instance="a"}', values: "_x14 0x6"}
      - {series: 'mongodb_up{job="mongodb_exporter",instance="b"}', values: "1x20"}
      - {series: 'mongodb_rs_members_health{instance="c",rs_nm="rs",rs_state="2",member_idx="a:1"}', values: "0x20"}
      - {series: 'mongodb_rs_members_health{instance="d",rs_state="1",member_idx="a:1"}', values: "0x20"}
      - {series: 'mongodb_rs_members_health{instance="d",rs_state="1",member_state="PRIMARY"}', values: "1x20"}
      - {series: 'mongodb_rs_members_optimeDate{instance="d",rs_state="1",member_idx="d:1",member_state="PRIMARY"}', values: "900000x20"}
      - {series: 'mongodb_rs_members_optimeDate{instance="d",rs_state="1",member_idx="e:1",member_state="SECONDARY"}', values: "780000x20"}
      - {series: 'mongodb_ss_connections{instance="d",conn_type="current"}', values: "90x20"}
      - {series: 'mongodb_ss_connections{instance="d",conn_type="available"}', values: "10x20"}
    alert_rule_test:
      - eval_time: 15m
        alertname: MongodbDown
        exp_alerts: [{exp_labels: {severity: critical, instance: a}, exp_annotations: {summary: "MongoDB on a is down or refuses the login"}}]
      - eval_time: 15m
        alertname: MongodbNotRead
        exp_alerts: [{exp_labels: {severity: warning, job: mongodb_exporter, instance: b}, exp_annotations: {summary: "MongoDB on b gives no metrics: the exporter needs an account with the role clusterMonitor"}}]
      - eval_time: 15m
        alertname: MongodbNoPrimary
        exp_alerts: [{exp_labels: {severity: critical, instance: c, rs_nm: rs}, exp_annotations: {summary: "MongoDB on c sees no primary in rs: writes fail"}}]
      - eval_time: 15m
        alertname: MongodbMemberLost
        exp_alerts: [{exp_labels: {severity: warning, instance: d, rs_state: "1", member_idx: "a:1"}, exp_annotations: {summary: "The primary on d cannot reach a:1"}}]
      - eval_time: 15m
        alertname: MongodbReplicationLag
        exp_alerts: [{exp_labels: {severity: warning, instance: d, rs_state: "1", member_idx: "e:1", member_state: SECONDARY}, exp_annotations: {summary: "e:1 is 2m 0s behind the primary on d"}}]
      - eval_time: 15m
        alertname: MongodbConnectionsHigh
        exp_alerts: [{exp_labels: {severity: warning, instance: d}, exp_annotations: {summary: MongoDB on d uses 90% of its connections}}]

manual:
  en: |
    # MongoDB

    If the server has accounts, create one for the exporter, in `mongosh` on the primary:

    ```text
    db.getSiblingDB("admin").createUser({user: "exporter", pwd: passwordPrompt(), roles: ["clusterMonitor", {role: "read", db: "local"}]})
    ```

    Name all members that hold data: lag and lost members are read from the one that is primary.

    ```
    watchkeep monitor mongodb --host db-1,db-2,db-3
    ```

    It asks for the password; leave it empty if there is none. A server is up while the exporter can sign in and ping it.
    Each has about 7,000 series.

    | if it does not work | what to do |
    | --- | --- |
    | the cluster has no `mongodb_exporter` | Debian's packages lack it: `watchkeep bundle build --from upstream --only mongodb_exporter` |
    | the server requires TLS | end the address with `/?tls=true&tlsCAFile=PATH`, a file that everybody on the host may read |
    | its log has `was collected before` | nothing: that is about histograms that the pack does not use |
    | a delayed member alerts | give `MongodbReplicationLag` a [threshold](thresholds.md) for its `member_idx` |

    Tested with a replica set of MongoDB 8.3 and mongodb_exporter 0.47. TLS and sharded clusters are untested.

    With `--central` instead of `--host`, the exporter runs [on the nodes](hosts.md), and nothing is installed.
  zh: |
    # MongoDB

    如果服务启用了账号，请在主节点的 `mongosh` 中为采集器创建一个：

    ```text
    db.getSiblingDB("admin").createUser({user: "exporter", pwd: passwordPrompt(), roles: ["clusterMonitor", {role: "read", db: "local"}]})
    ```

    请列出所有保存数据的成员：复制延迟和失联的成员都从当前的主节点读取。

    ```
    watchkeep monitor mongodb --host db-1,db-2,db-3
    ```

    命令会提示输入密码，没有密码时直接回车。采集器能登录并 ping 通即为正常。每个实例约有 7000 条时间序列。

    | 遇到的问题 | 处理方法 |
    | --- | --- |
    | 集群中没有 `mongodb_exporter` | Debian 的软件包不含它：`watchkeep bundle build --from upstream --only mongodb_exporter` |
    | 服务要求 TLS | 在地址末尾加上 `/?tls=true&tlsCAFile=PATH`，该文件必须对主机上的所有用户可读 |
    | 日志中出现 `was collected before` | 无需处理：涉及的是监控包不使用的直方图 |
    | 延迟成员触发告警 | 按它的 `member_idx` 为 `MongodbReplicationLag` 设置[阈值](thresholds.md) |

    已用 MongoDB 8.3 副本集和 mongodb_exporter 0.47 测试。TLS 和分片集群尚未测试。

    用 `--central` 代替 `--host`，采集器就[在节点上运行](hosts.md)，无需安装任何程序。
