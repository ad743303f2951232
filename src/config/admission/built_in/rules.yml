# The rules by which Watchkeep watches itself, as a Prometheus rule file. Every change of it goes
# with a new EDITION in mod.rs: clusters take over what an admin has not changed.
groups:
  - name: watchkeep
    rules:
      - alert: WatchkeepNodeDown
        expr: >-
          up{job="watchkeep", component="watchkeep"} == 0 unless on (node, project)
          label_replace(watchkeep_member_blocked_port{job="watchkeep"}, "node", "$1", "member", "(.+)") != 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.node }} is down{{ if printf `watchkeep_member_disk_full{member=%q}` $labels.node | query }}: its disk is full{{ end }}"
          description: >-
            While a majority of the nodes runs, they take over. Without one, nothing can be changed.
            {{ if printf `watchkeep_member_disk_full{member=%q}` $labels.node | query }}Make room on its disk, and it
            starts again.{{ else }}Remove a machine that will not return with `watchkeep members remove
            {{ $labels.node }}`.{{ end }}

      - alert: WatchkeepNoQuorum
        expr: watchkeep_raft_has_quorum{job="watchkeep"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.node }} has no quorum"
          description: >-
            It cannot reach a majority of the nodes, so nothing can be changed through it. Scraping and alerting
            continue. Check the other nodes and the network. If most machines are lost for good, `watchkeep recover`
            rebuilds the cluster.

      - alert: WatchkeepPortBlocked
        expr: >-
          max by (job, node, project) (
          label_replace(watchkeep_member_blocked_port{job="watchkeep"}, "node", "$1", "member", "(.+)")
          ) != 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Port {{ $value }} of node {{ $labels.node }} is blocked"
          description: The node runs, but others cannot connect to it. `watchkeep status` lists the ports to open.

      - alert: WatchkeepReplicaMissing
        # A node that is down has an alert of its own.
        expr: >-
          up{job="watchkeep", component=~"prometheus|alertmanager"} == 0
          unless on (instance, project) up{job="watchkeep", component="watchkeep"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.component }} on node {{ $labels.node }} is down"
          description: >-
            The other replicas have taken over, with less redundancy. See `watchkeep logs {{ $labels.component }}
            --node {{ $labels.node }}`.

      - alert: WatchkeepExporterDown
        # Declared exporters, unless HostDown is pending or firing for their host. An inhibition alone would let this
        # alert through before HostDown fires and after it ends. One that fires already goes on, since it is not resolved.
        expr: >-
          up{exporter!=""} == 0 unless (
          up{exporter!=""} and on (instance, project) ALERTS{alertname="HostDown"}
          unless on (instance, exporter, project) ALERTS{alertname="WatchkeepExporterDown", alertstate="firing"}
          )
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The exporter of {{ $labels.exporter }} on {{ $labels.instance }} is down"
          description: >-
            There are no metrics from {{ $labels.job }}. The machine's page shows its last error and log lines.

      - alert: WatchkeepTargetUnreadable
        # The scrape port gives this series instead of a failed scrape, for packs that set their own timeout.
        # With a default, its end is a recovery. A device has `via` instead of `exporter`.
        expr: (watchkeep_target_unreadable or up{exporter!=""} * 0 or up{via!=""} * 0) != 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} runs, but {{ $labels.job }} cannot read it"
          description: >-
            Its other alerts have no data. {{ if eq $value 504.0 }}Reading it takes longer than the timeout; the page of
            its pack says how to raise that.{{ else }}The exporter repeats a series; the agent's log names it.{{ end }}

      - alert: WatchkeepTargetOverLimit
        # The nodes render a recording rule for each such target. With a default, its end is a recovery.
        expr: (watchkeep_target_over_limit or scrape_samples_scraped * 0) > 0
        labels: {severity: warning}
        annotations:
          summary: "The metrics of {{ $labels.instance }} are dropped: {{ $labels.usage }}"
          description: >-
            An outage is still notified, but its other alerts have no data. It returns by itself once it has fewer
            series, or an admin has raised the limit.

      - alert: WatchkeepTargetNearLimit
        expr: (watchkeep_target_near_limit or scrape_samples_scraped * 0) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is near its limit: {{ $labels.usage }}"
          description: >-
            Above the limit its metrics are dropped. Export fewer series, or ask an admin to raise
            `prometheus.max_target_series`.

      - alert: WatchkeepSeriesNearLimit
        # Prometheus frees ended series every two hours, which must not end the alert each time.
        expr: >-
          max by (job) (max_over_time(prometheus_tsdb_head_series{job="watchkeep", project=""}[2h]))
          / max by (job) (watchkeep_max_series{job="watchkeep", project=""}) > 0.8
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Prometheus has reached {{ $value | humanizePercentage }} of its series limit"
          description: >-
            The dashboard "Series and limits" shows who uses them. Drop metrics, add memory or shards, or raise
            `prometheus.max_series`.

      - alert: WatchkeepNodeCannotRead
        # The scrape port adds this series for exporters on the nodes. It is 0 if the metrics are from the other node.
        expr: watchkeep_node_reads_target == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.reader }} cannot read {{ $labels.instance }}: check the account for {{ $labels.reader_address }}"
          description: >-
            Another node reads it, so it is still monitored, but would count as down without that node. Allow this
            address in the server's account and firewall. If they allow it, see the exporter's log on this node.

      - alert: WatchkeepTaskStuck
        # A task that crashes again and again looks well for a moment after each start.
        expr: max by (job, node, project) (max_over_time(watchkeep_task_stuck{job="watchkeep"}[1m])) == 1
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: "A background task of node {{ $labels.node }} is stuck"
          description: >-
            It crashes, hangs or keeps failing, so a part of the node's work is not done. `watchkeep status` names the
            task and the error.

      - alert: WatchkeepListHeld
        # All nodes know of it. With a default, the end of the series is a recovery.
        expr: max by (job, list) (watchkeep_list_held{job="watchkeep"} or up{job="watchkeep"} * 0) == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The new list of {{ $labels.list }} removes too many targets"
          description: >-
            They are still monitored. Check the system that the list comes from. If the list is right, `watchkeep status`
            says how to accept it.

      - alert: WatchkeepRulesFailing
        # All nodes know of it. The series name the group's project in labels of their own, since they would otherwise
        # show that project the nodes' addresses. The alert goes on while no node can be scraped.
        expr: >-
          max by (job, rule_group, project, department, owner, system, module, environment) (
          label_join(label_join(label_join(label_join(label_join(label_join(
          watchkeep_rule_group_failing{job="watchkeep", project=""},
          "project", "", "group_project"), "department", "", "group_department"), "owner", "", "group_owner"),
          "system", "", "group_system"), "module", "", "group_module"), "environment", "", "group_environment")
          or (
          ALERTS{job="watchkeep", alertname="WatchkeepRulesFailing", alertstate="firing"}
          unless on () up{job="watchkeep", component="watchkeep", project=""} == 1
          ) or up{job="watchkeep", component="watchkeep", project=""} * 0) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A rule of group {{ $labels.rule_group }} fails to evaluate"
          description: >-
            That rule cannot raise alerts. `watchkeep status` and the Rules page show the rule and the error.

      - alert: WatchkeepBackupOverdue
        # All nodes know of it; one that is cut off knows less.
        expr: min by (job, project) (watchkeep_backup_overdue_seconds{job="watchkeep"}) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "The scheduled backup is {{ $value | humanizeDuration }} overdue"
          description: >-
            Changes since the last backup would be lost with the cluster. `watchkeep snapshot list` shows the last
            backup and why the next one failed.

      - alert: WatchkeepDiskFilling
        # Less than a tenth is left, or less than a quarter that lasts no 4 hours at this rate.
        expr: >-
          watchkeep_data_disk_available_bytes{job="watchkeep"}
          / watchkeep_data_disk_size_bytes{job="watchkeep"} < 0.1
          or (
          watchkeep_data_disk_available_bytes{job="watchkeep"}
          / watchkeep_data_disk_size_bytes{job="watchkeep"} < 0.25
          and predict_linear(watchkeep_data_disk_available_bytes{job="watchkeep"}[1h], 4 * 3600) < 0
          )
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "The disk of node {{ $labels.node }} has {{ $value | humanizePercentage }} left"
          description: >-
            This is the disk of the data directory. A node stops when it is full. Free some space, or keep metrics
            for a shorter time (`retention_time` in the settings).

      - alert: WatchkeepCertificateEnding
        # Those that Watchkeep makes are renewed 30 days before their end.
        expr: >-
          watchkeep_certificate_expiry_timestamp_seconds{job="watchkeep"} - time() < 14 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The {{ $labels.certificate }} certificate of node {{ $labels.node }} expires in {{ $value | humanizeDuration }}"
          description: >-
            `public` is the portal's certificate: if it is your own, replace it and restart the node. All others are
            renewed automatically; `watchkeep logs watchkeep` shows why this one was not.

      - alert: WatchkeepNotificationsFailing
        # Other failures have had their own notice, and this alert would ring the failing channel again.
        expr: sum by (job) (increase(watchkeep_notify_unreported_total{job="watchkeep"}[15m])) > 0
        labels: {severity: critical}
        annotations:
          summary: "Notifications could not be delivered"
          description: >-
            At least one failed for good in the last 15 minutes, and the failure could not be reported. `watchkeep
            receipts` and the Notifications page show the channel and the reason.

      - alert: WatchkeepNotificationsLate
        expr: >-
          time() - (watchkeep_notify_oldest_pending_timestamp_seconds{job="watchkeep"} > 0) > 300
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A notification has been waiting for {{ $value | humanizeDuration }}"
          description: >-
            Its channel is unreachable or rate limited, and is being retried. The Notifications page shows the
            channel.

      - alert: WatchkeepRemoteStorageBehind
        # Where nothing waits, nothing is late.
        expr: >-
          time() - prometheus_remote_storage_queue_highest_sent_timestamp_seconds{job="watchkeep"} > 300
          and prometheus_remote_storage_samples_pending{job="watchkeep"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Remote storage {{ $labels.remote_name }} is falling behind node {{ $labels.node }}"
          description: >-
            Samples have been queued for more than 5 minutes. They are lost after about 2 hours. The Remote storage
            page shows the last error.

      - alert: WatchkeepRemoteStorageLosing
        # What matchers leave out is not lost. Prometheus keeps what waits for about 2 hours.
        expr: >-
          sum without (reason) (
          increase(prometheus_remote_storage_samples_failed_total{job="watchkeep"}[15m])
          or increase(prometheus_remote_storage_samples_dropped_total{job="watchkeep", reason!="dropped_series"}[15m])
          ) > 0
          or (
          time() - (prometheus_remote_storage_queue_highest_sent_timestamp_seconds{job="watchkeep"} > 0) > 7200
          and prometheus_remote_storage_samples_pending{job="watchkeep"} > 0
          )
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Remote storage {{ $labels.remote_name }} is losing samples of node {{ $labels.node }}"
          description: >-
            It rejects them, or has not responded for 2 hours. Prometheus here still has them. The Remote storage
            page shows the last error, often a wrong password or address.

      - alert: WatchkeepRegionLost
        # Its series are copied through this node, which cannot ask it.
        expr: up{job=~"watchkeep:region:.+"} == 0
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "Region {{ $labels.region }} is unreachable"
          description: >-
            Its own monitoring and notifications do not depend on this cluster. The Regions page shows the error and
            its last known state.

      - alert: WatchkeepConfigurationRefused
        # A refused change is undone within seconds: the counter remembers it. The gauge is also 0 for a moment while
        # a node waits to restart a program, so it counts after two minutes.
        expr: >-
          watchkeep_config_last_apply_successful{job="watchkeep"} offset 2m == 0
          and max_over_time(watchkeep_config_last_apply_successful{job="watchkeep"}[2m]) == 0
          or increase(watchkeep_config_refusals_total{job="watchkeep"}[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.exported_component }} on node {{ $labels.node }} rejected its configuration"
          description: >-
            It keeps running with the previous one. `watchkeep status` shows the error, and the history shows the
            change and whether it was undone.

      - alert: WatchkeepUploadsFailing
        # Its sidecar tries it twice a minute. One that fails in between is no news.
        expr: increase(thanos_shipper_dir_sync_failures_total{job="watchkeep"}[10m]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.node }} cannot upload metrics to long-term storage"
          description: >-
            Prometheus keeps them for its retention time, and uploads them once that works again. `watchkeep
            storage` shows the error, and `watchkeep storage try` tests the settings.

      - alert: WatchkeepCompactFailing
        # It tries every five minutes. One try that fails in between is no news.
        expr: increase(thanos_compact_retries_total{job="watchkeep"}[15m]) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "Thanos Compact on node {{ $labels.node }} keeps failing"
          description: >-
            No data is lost, but blocks in long-term storage are neither compacted nor deleted. `watchkeep storage`
            shows the error, and `watchkeep storage try` tests the settings.

      - alert: WatchkeepCompactHalted
        expr: thanos_compact_halted{job="watchkeep"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Thanos Compact on node {{ $labels.node }} has halted"
          description: >-
            No data is lost, but blocks in long-term storage are neither compacted nor deleted. `watchkeep storage`
            shows why. It tries again once its process is ended; `watchkeep status --wide` shows the process id.

      - alert: WatchkeepCredentialsRefused
        # Somebody mistypes a password a few times. A program with an old token tries for ever.
        expr: sum by (job) (increase(watchkeep_credentials_refused_total{job="watchkeep"}[10m])) > 20
        labels: {severity: warning}
        annotations:
          summary: '{{ $value | printf "%.0f" }} requests with wrong credentials within 10 minutes'
          description: >-
            Passwords are being guessed, or a program uses a revoked token; an outside Alertmanager with such a
            token delivers nothing. The audit log shows the names and addresses.
