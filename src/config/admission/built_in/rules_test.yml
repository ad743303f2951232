# What the built-in rules must do, for `promtool test rules`.
rule_files: [rules.yml]
evaluation_interval: 30s

tests:
  - name: nothing fires where all is well
    interval: 30s
    input_series:
      - {series: 'up{job="watchkeep",component="watchkeep",node="a",instance="a"}', values: 1x60}
      - {series: 'up{job="watchkeep",component="prometheus",node="a",instance="a"}', values: 1x60}
      - {series: 'watchkeep_raft_has_quorum{job="watchkeep",node="a"}', values: 1x60}
      - {series: 'up{job="mysqld_exporter",exporter="mysql",instance="db-1"}', values: 1x60}
      - {series: 'up{job="watchkeep:region:eu",region="eu"}', values: 1x60}
      # Of something that no exporter object is about.
      - {series: 'up{job="node",instance="db-1"}', values: 0x60}
      # Prometheus fills the disk up to what it may have.
      - {series: 'watchkeep_data_disk_size_bytes{job="watchkeep",node="a"}', values: 1000x60}
      - {series: 'watchkeep_data_disk_available_bytes{job="watchkeep",node="a"}', values: 400-1x60}
      - {series: 'watchkeep_certificate_expiry_timestamp_seconds{job="watchkeep",certificate="node"}', values: 2592000x60}
      - {series: 'watchkeep_notify_unreported_total{job="watchkeep",node="a"}', values: 7x60}
      - {series: 'watchkeep_notify_oldest_pending_timestamp_seconds{job="watchkeep",node="a"}', values: 0x60}
      - {series: 'prometheus_remote_storage_queue_highest_sent_timestamp_seconds{job="watchkeep",node="a",remote_name="far"}', values: 0+30x60}
      - {series: 'prometheus_remote_storage_samples_pending{job="watchkeep",node="a",remote_name="far"}', values: 40x60}
      - {series: 'prometheus_remote_storage_samples_failed_total{job="watchkeep",node="a",remote_name="far"}', values: 7x60}
      - {series: 'prometheus_remote_storage_samples_dropped_total{job="watchkeep",node="a",remote_name="far",reason="dropped_series"}', values: 0+100x60}
      # Of which nothing was ever to be sent.
      - {series: 'prometheus_remote_storage_queue_highest_sent_timestamp_seconds{job="watchkeep",node="a",remote_name="none"}', values: 0x60}
      - {series: 'prometheus_remote_storage_samples_pending{job="watchkeep",node="a",remote_name="none"}', values: 0x60}
      - {series: 'watchkeep_config_last_apply_successful{job="watchkeep",exported_component="prometheus"}', values: 1x60}
      - {series: 'watchkeep_config_refusals_total{job="watchkeep",exported_component="prometheus"}', values: 3x60}
      - {series: 'thanos_shipper_dir_sync_failures_total{job="watchkeep",node="a"}', values: 7x60}
      - {series: 'thanos_compact_halted{job="watchkeep",node="a"}', values: 0x60}
    promql_expr_test:
      - {expr: 'ALERTS', eval_time: 25m, exp_samples: []}

  - name: a node that is down is one alert, not one a program
    interval: 30s
    input_series:
      - {series: 'up{job="watchkeep",component="watchkeep",node="a",instance="a"}', values: 1 0x40}
      - {series: 'up{job="watchkeep",component="prometheus",node="a",instance="a"}', values: 1 0x40}
      - {series: 'up{job="watchkeep",component="watchkeep",node="b",instance="b"}', values: 1x40}
    alert_rule_test:
      - {eval_time: 2m, alertname: WatchkeepNodeDown}
      - eval_time: 3m
        alertname: WatchkeepNodeDown
        exp_alerts:
          - exp_labels: {severity: critical, job: watchkeep, component: watchkeep, node: a, instance: a}
            exp_annotations:
              summary: Node a is down
              description: >-
                While a majority of the nodes runs, they take over. Without one, nothing can be changed. Remove a machine
                that will not return with `watchkeep members remove a`.
      - {eval_time: 20m, alertname: WatchkeepReplicaMissing}

  - name: a node behind a firewall is not down, until it stops
    interval: 30s
    input_series:
      - {series: 'up{job="watchkeep",component="watchkeep",node="a",instance="a"}', values: 0x20}
      - {series: 'watchkeep_member_blocked_port{job="watchkeep",node="b",member="a"}', values: 0 8422x9 0x9}
    alert_rule_test:
      - {eval_time: 4m, alertname: WatchkeepNodeDown}
      - eval_time: 4m
        alertname: WatchkeepPortBlocked
        exp_alerts:
          - exp_labels: {severity: critical, job: watchkeep, node: a}
            exp_annotations:
              summary: Port 8422 of node a is blocked
              description: The node runs, but others cannot connect to it. `watchkeep status` lists the ports to open.
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples: [{labels: '{alertname="WatchkeepNodeDown"}', value: 1}]

  - name: a node that has stopped for a full disk
    interval: 30s
    input_series:
      - {series: 'up{job="watchkeep",component="watchkeep",node="a",instance="a"}', values: 1 0x10}
      - {series: 'watchkeep_member_disk_full{job="watchkeep",node="b",member="a"}', values: _ 1x10}
    alert_rule_test:
      - eval_time: 3m
        alertname: WatchkeepNodeDown
        exp_alerts:
          - exp_labels: {severity: critical, job: watchkeep, component: watchkeep, node: a, instance: a}
            exp_annotations:
              summary: "Node a is down: its disk is full"
              description: >-
                While a majority of the nodes runs, they take over. Without one, nothing can be changed. Make room on its
                disk, and it starts again.

  - name: a missing replica on a node that is there
    interval: 30s
    input_series:
      - {series: 'up{job="watchkeep",component="watchkeep",node="a",instance="a"}', values: 1x40}
      - {series: 'up{job="watchkeep",component="alertmanager",node="a",instance="a"}', values: 0x40}
      - {series: 'up{job="watchkeep",component="node_exporter",node="a",instance="a"}', values: 0x40}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 4m, exp_samples: []}
      - expr: 'count by (alertname, component) (ALERTS{alertstate="firing"})'
        eval_time: 6m
        exp_samples: [{labels: '{alertname="WatchkeepReplicaMissing", component="alertmanager"}', value: 1}]

  - name: an exporter of a host that does not answer
    interval: 30s
    input_series:
      - {series: 'up{job="mysqld_exporter",exporter="mysql",instance="db-1"}', values: 1 0x20}
      - {series: 'up{job="mysqld_exporter",exporter="mysql",instance="db-2"}', values: 1x20}
    alert_rule_test:
      - {eval_time: 2m, alertname: WatchkeepExporterDown}
      - eval_time: 3m
        alertname: WatchkeepExporterDown
        exp_alerts:
          - exp_labels: {severity: warning, job: mysqld_exporter, exporter: mysql, instance: db-1}
            exp_annotations:
              summary: The exporter of mysql on db-1 is down
              description: >-
                There are no metrics from mysqld_exporter. The machine's page shows its last error and log lines.

  - name: a Prometheus that fills, and has just freed its ended series
    interval: 1m
    input_series:
      - {series: 'prometheus_tsdb_head_series{job="watchkeep",node="a"}', values: 90x10 50x10}
      - {series: 'watchkeep_max_series{job="watchkeep",node="b"}', values: 100x20}
    alert_rule_test:
      - eval_time: 18m
        alertname: WatchkeepSeriesNearLimit
        exp_alerts:
          - exp_labels: {severity: warning, job: watchkeep}
            exp_annotations:
              summary: Prometheus has reached 90% of its series limit
              description: >-
                The dashboard "Series and limits" shows who uses them. Drop metrics, add memory or shards, or raise
                `prometheus.max_series`.

  - name: a device that is too slow, and one that is slow now and then
    interval: 1m
    input_series:
      - {series: 'watchkeep_target_unreadable{job="snmp_exporter",instance="core"}', values: 504x10}
      - {series: 'watchkeep_target_unreadable{job="snmp_exporter",instance="edge"}', values: 504x3 stale 504x3}
    alert_rule_test:
      - eval_time: 7m
        alertname: WatchkeepTargetUnreadable
        exp_alerts:
          - exp_labels: {severity: warning, job: snmp_exporter, instance: core}
            exp_annotations:
              summary: core runs, but snmp_exporter cannot read it
              description: >-
                Its other alerts have no data. Reading it takes longer than the timeout; the page of its pack says how to
                raise that.

  - name: a list that leaves out too much, and one whose next answer was whole again
    interval: 30s
    input_series:
      - {series: 'watchkeep_list_held{job="watchkeep",node="a",list="source/cmdb"}', values: 1x20}
      - {series: 'watchkeep_list_held{job="watchkeep",node="b",list="source/cmdb"}', values: 1x20}
      - {series: 'watchkeep_list_held{job="watchkeep",node="a",list="source/dns"}', values: 1 1 stale}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 1m, exp_samples: []}
      - expr: 'count by (alertname, list) (ALERTS{alertstate="firing"})'
        eval_time: 4m
        exp_samples: [{labels: '{alertname="WatchkeepListHeld", list="source/cmdb"}', value: 1}]

  - name: a backup that keeps failing
    interval: 1m
    input_series:
      - {series: 'watchkeep_backup_overdue_seconds{job="watchkeep",node="a"}', values: 0x10 60+60x60}
      - {series: 'watchkeep_backup_overdue_seconds{job="watchkeep",node="cut-off"}', values: 600+60x71}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 35m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 45m
        exp_samples: [{labels: '{alertname="WatchkeepBackupOverdue"}', value: 1}]

  - name: a cut-off node
    interval: 30s
    input_series:
      - {series: 'watchkeep_raft_has_quorum{job="watchkeep",node="a"}', values: 1 0x20}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 2m
        exp_samples: [{labels: '{alertname="WatchkeepNoQuorum"}', value: 1}]

  - name: disks that are nearly full, or will be within hours
    interval: 1m
    input_series:
      - {series: 'watchkeep_data_disk_size_bytes{job="watchkeep",node="full"}', values: 1000x60}
      - {series: 'watchkeep_data_disk_available_bytes{job="watchkeep",node="full"}', values: 90x60}
      - {series: 'watchkeep_data_disk_size_bytes{job="watchkeep",node="soon"}', values: 1000x60}
      - {series: 'watchkeep_data_disk_available_bytes{job="watchkeep",node="soon"}', values: 240-1x60}
      - {series: 'watchkeep_data_disk_size_bytes{job="watchkeep",node="slow"}', values: 10000x60}
      - {series: 'watchkeep_data_disk_available_bytes{job="watchkeep",node="slow"}', values: 2400-1x60}
    promql_expr_test:
      - expr: 'count by (alertname, node) (ALERTS{alertstate="firing"})'
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="WatchkeepDiskFilling", node="full"}', value: 1}
          - {labels: '{alertname="WatchkeepDiskFilling", node="soon"}', value: 1}

  - name: a certificate of the site's own that nobody has replaced
    interval: 1m
    input_series:
      - {series: 'watchkeep_certificate_expiry_timestamp_seconds{job="watchkeep",node="a",certificate="public"}', values: 864600x20}
    promql_expr_test:
      - expr: 'count by (alertname, certificate) (ALERTS{alertstate="firing"})'
        eval_time: 11m
        exp_samples: [{labels: '{alertname="WatchkeepCertificateEnding", certificate="public"}', value: 1}]

  - name: notifications that were given up, on whatever node leads, are one alert
    interval: 30s
    input_series:
      - {series: 'watchkeep_notify_unreported_total{job="watchkeep",node="a"}', values: 0x4 1x60}
      - {series: 'watchkeep_notify_unreported_total{job="watchkeep",node="b"}', values: 0x5 2x60}
    promql_expr_test:
      - {expr: 'ALERTS', eval_time: 1m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 5m
        exp_samples: [{labels: '{alertname="WatchkeepNotificationsFailing"}', value: 1}]
      - {expr: 'ALERTS', eval_time: 25m, exp_samples: []}

  - name: a notification that waits
    interval: 30s
    input_series:
      - {series: 'watchkeep_notify_oldest_pending_timestamp_seconds{job="watchkeep",node="a"}', values: 60x40}
      - {series: 'watchkeep_notify_oldest_pending_timestamp_seconds{job="watchkeep",node="b"}', values: 0x40}
    promql_expr_test:
      - {expr: 'ALERTS', eval_time: 6m, exp_samples: []}
      - expr: 'count by (alertname, node) (ALERTS{alertstate="firing"})'
        eval_time: 8m
        exp_samples: [{labels: '{alertname="WatchkeepNotificationsLate", node="a"}', value: 1}]

  - name: a refusal is told although the change was undone at once, and while it lasts
    interval: 30s
    input_series:
      - {series: 'watchkeep_config_last_apply_successful{job="watchkeep",node="a",exported_component="prometheus"}', values: 1x60}
      - {series: 'watchkeep_config_refusals_total{job="watchkeep",node="a",exported_component="prometheus"}', values: 0x4 1x56}
      - {series: 'watchkeep_config_last_apply_successful{job="watchkeep",node="b",exported_component="prometheus"}', values: 1 0x60}
    promql_expr_test:
      - expr: 'count by (alertname, node) (ALERTS{alertstate="firing"})'
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="WatchkeepConfigurationRefused", node="a"}', value: 1}
          - {labels: '{alertname="WatchkeepConfigurationRefused", node="b"}', value: 1}
      - expr: 'count by (alertname, node) (ALERTS{alertstate="firing"})'
        eval_time: 20m
        exp_samples: [{labels: '{alertname="WatchkeepConfigurationRefused", node="b"}', value: 1}]

  - name: a configuration that is not live for a moment was not refused
    interval: 30s
    input_series:
      - {series: 'watchkeep_config_last_apply_successful{job="watchkeep",node="joins",exported_component="prometheus"}', values: _x4 0 0 1x20}
      - {series: 'watchkeep_config_last_apply_successful{job="watchkeep",node="waits",exported_component="prometheus"}', values: 1x6 0 1x20}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS[10m])', eval_time: 10m, exp_samples: []}

  - name: a remote storage that does not answer, first late and then with losses, and one that refuses
    interval: 1m
    input_series:
      - {series: 'prometheus_remote_storage_queue_highest_sent_timestamp_seconds{job="watchkeep",node="a",remote_name="far"}', values: 60x150}
      - {series: 'prometheus_remote_storage_samples_pending{job="watchkeep",node="a",remote_name="far"}', values: 2000x150}
      - {series: 'prometheus_remote_storage_samples_failed_total{job="watchkeep",node="a",remote_name="strict"}', values: 0x4 100+100x145}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 5m, exp_samples: []}
      - expr: 'count by (alertname, remote_name) (ALERTS{alertstate="firing"})'
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="WatchkeepRemoteStorageBehind", remote_name="far"}', value: 1}
          - {labels: '{alertname="WatchkeepRemoteStorageLosing", remote_name="strict"}', value: 1}
      - expr: 'count by (alertname, remote_name) (ALERTS{alertstate="firing"})'
        eval_time: 130m
        exp_samples:
          - {labels: '{alertname="WatchkeepRemoteStorageBehind", remote_name="far"}', value: 1}
          - {labels: '{alertname="WatchkeepRemoteStorageLosing", remote_name="far"}', value: 1}
          - {labels: '{alertname="WatchkeepRemoteStorageLosing", remote_name="strict"}', value: 1}
  - name: a region that is lost for longer than a restart takes
    interval: 30s
    input_series:
      - {series: 'up{job="watchkeep:region:eu",region="eu"}', values: 1 0x20}
      - {series: 'up{job="watchkeep:region:us",region="us"}', values: 1 0x2 1x20}
    promql_expr_test:
      - expr: 'count by (alertname, region) (ALERTS{alertstate="firing"})'
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="WatchkeepRegionLost", region="eu"}', value: 1}
  - name: long-term storage that gets nothing, or is not kept in order
    interval: 1m
    input_series:
      - {series: 'thanos_shipper_dir_sync_failures_total{job="watchkeep",node="a"}', values: 0+2x44}
      # One attempt that failed.
      - {series: 'thanos_shipper_dir_sync_failures_total{job="watchkeep",node="b"}', values: 0x4 1x40}
      - {series: 'thanos_compact_halted{job="watchkeep",node="a"}', values: 0x4 1x40}
    promql_expr_test:
      - expr: 'count by (alertname, node) (ALERTS{alertstate="firing"})'
        eval_time: 18m
        exp_samples:
          - {labels: '{alertname="WatchkeepCompactHalted", node="a"}', value: 1}
          - {labels: '{alertname="WatchkeepUploadsFailing", node="a"}', value: 1}

  - name: a Compact that has got no further for an hour, and one that did not once
    interval: 5m
    input_series:
      - {series: 'thanos_compact_retries_total{job="watchkeep",node="a"}', values: 0+1x24}
      - {series: 'thanos_compact_retries_total{job="watchkeep",node="b"}', values: 0x3 1x20}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 50m, exp_samples: []}
      - expr: 'count by (alertname, node) (ALERTS{alertstate="firing"})'
        eval_time: 90m
        exp_samples: [{labels: '{alertname="WatchkeepCompactFailing", node="a"}', value: 1}]

  - name: a password that is mistyped, and a program that goes on with a token that was revoked
    interval: 30s
    input_series:
      - {series: 'watchkeep_credentials_refused_total{job="watchkeep",node="a"}', values: 0x4 3x40}
      - {series: 'watchkeep_credentials_refused_total{job="watchkeep",node="b"}', values: 0x20 0+2x40}
    promql_expr_test:
      - {expr: 'ALERTS', eval_time: 10m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 20m
        exp_samples: [{labels: '{alertname="WatchkeepCredentialsRefused"}', value: 1}]

  - name: stuck tasks are one alert for a node, and a single crash is none
    interval: 30s
    input_series:
      - {series: 'watchkeep_task_stuck{job="watchkeep",node="a",task="reconciler"}', values: 1 1 0 1 1 0 1 1 0 1}
      - {series: 'watchkeep_task_stuck{job="watchkeep",node="a",task="silences"}', values: 0x7 1 1}
      - {series: 'watchkeep_task_stuck{job="watchkeep",node="b",task="reconciler"}', values: 0 1 0x7}
    promql_expr_test:
      - expr: count by (node) (count_over_time(ALERTS{alertname="WatchkeepTaskStuck",alertstate="firing"}[10m]))
        eval_time: 270s
        exp_samples: [{labels: '{node="a"}', value: 1}]

  - name: a failing group is one alert of its project, which outlasts a restart of all nodes
    interval: 30s
    input_series:
      - {series: 'up{job="watchkeep",component="watchkeep",node="a",instance="a"}', values: 1x5 0x1 1x5}
      - {series: 'watchkeep_rule_group_failing{job="watchkeep",node="a",rule_group="cart",group_project="shop",group_owner="ann"}', values: 1x5 stale _ 1x1 stale}
      - {series: 'watchkeep_rule_group_failing{job="watchkeep",node="b",rule_group="cart",group_project="shop",group_owner="ann"}', values: 1x5 stale}
      - {series: 'watchkeep_rule_group_failing{job="watchkeep",node="a",rule_group="node"}', values: 1x3 stale}
    promql_expr_test:
      - expr: count by (rule_group, project, owner) (ALERTS{alertname="WatchkeepRulesFailing",alertstate="firing"})
        eval_time: 90s
        exp_samples:
          - {labels: '{rule_group="cart",project="shop",owner="ann"}', value: 1}
          - {labels: '{rule_group="node"}', value: 1}
      - expr: count_over_time(ALERTS{alertname="WatchkeepRulesFailing",alertstate="firing",rule_group="cart"}[10m]) == bool 8
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="WatchkeepRulesFailing",alertstate="firing",job="watchkeep",severity="critical",rule_group="cart",project="shop",owner="ann"}', value: 1}

  - name: a node that needs its partner to read a server is a warning, unless that passes
    interval: 1m
    input_series:
      - {series: 'watchkeep_node_reads_target{instance="orders",project="shop",reader="b"}', values: 0x10}
      - {series: 'watchkeep_node_reads_target{instance="cache",project="shop",reader="b"}', values: 1x5 0x4}
    promql_expr_test:
      - expr: count without (alertstate) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="WatchkeepNodeCannotRead",severity="warning",instance="orders",project="shop",reader="b"}', value: 1}
