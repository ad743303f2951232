# The rules by which Watchkeep watches itself, as a Prometheus rule file. Every change of it goes
# with a new EDITION in mod.rs: clusters take over what an admin has not changed.
groups:
  - name: watchkeep
    rules:
      - alert: WatchkeepNodeDown
        expr: up{job="watchkeep", component="watchkeep"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.node }} does not answer"
          description: >-
            The others do its work. Bring it back soon: when most nodes are gone, nothing can be
            changed any more. A machine that will not return is taken out with
            `watchkeep members remove {{ $labels.node }}`.

      - alert: WatchkeepNoQuorum
        expr: watchkeep_raft_has_quorum{job="watchkeep"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.node }} is without a quorum"
          description: >-
            It reaches fewer than half of the other nodes: nothing can be changed from here. Scraping
            and alerting go on. Look at the other nodes and at the network between them. If most
            machines are lost for good, `watchkeep recover` makes a new cluster of what is left.

      - alert: WatchkeepReplicaMissing
        # A node that is down has an alert of its own.
        expr: >-
          up{job="watchkeep", component=~"prometheus|alertmanager"} == 0
          unless on (instance, project) up{job="watchkeep", component="watchkeep"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.component }} on node {{ $labels.node }} does not answer"
          description: >-
            The other replicas do its work; there is no spare one until it is back.
            `watchkeep logs {{ $labels.component }} --node {{ $labels.node }}` says why.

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
          summary: "{{ $labels.exporter }} on host {{ $labels.instance }} does not answer"
          description: >-
            Nothing is known of what it watches ({{ $labels.job }}). The page of the host has its last
            error and the end of its log.

      - alert: WatchkeepListHeld
        # All nodes know of it.
        expr: max by (job, list) (watchkeep_list_held{job="watchkeep"}) == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "A new list leaves out too much: {{ $labels.list }}"
          description: >-
            Nothing was changed, and what is monitored stays so. Look at the system that the list comes
            from. If it is right, let it pass: `watchkeep status` says how.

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
          )) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A rule of group {{ $labels.rule_group }} fails to evaluate"
          description: >-
            That rule raises no alerts, whatever happens. `watchkeep status` and the page Rules show which
            rule it is, and the error.

      - alert: WatchkeepBackupOverdue
        # All nodes know of it; one that is cut off knows less.
        expr: min by (job, project) (watchkeep_backup_overdue_seconds{job="watchkeep"}) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "The scheduled backup is {{ $value | humanizeDuration }} overdue"
          description: >-
            What has changed since the last one would be lost with the cluster. `watchkeep snapshot list`
            shows the last backup and why the next one failed.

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
            It is the disk with the data directory. A node whose disk is full stops. Make room, or
            keep metrics for a shorter time (`retention_time` in the settings).

      - alert: WatchkeepCertificateEnding
        # Those that Watchkeep makes are renewed 30 days before their end.
        expr: >-
          watchkeep_certificate_expiry_timestamp_seconds{job="watchkeep"} - time() < 14 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            The {{ $labels.certificate }} certificate of node {{ $labels.node }} ends in
            {{ $value | humanizeDuration }}
          description: >-
            `public` is the certificate of the portal: one of your own must be replaced in time, and
            the node restarted. All others renew themselves: `watchkeep logs watchkeep` says why this
            one did not.

      - alert: WatchkeepNotificationsFailing
        # Other failures have had their own notice, and this alert would ring the failing channel again.
        expr: sum by (job) (increase(watchkeep_notify_unreported_total{job="watchkeep"}[15m])) > 0
        labels: {severity: critical}
        annotations:
          summary: "Notifications could not be delivered"
          description: >-
            Within the last 15 minutes at least one was given up, and no notice of that could be sent.
            `watchkeep receipts` and the page Notifications say which, over which channel and why.

      - alert: WatchkeepNotificationsLate
        expr: >-
          time() - (watchkeep_notify_oldest_pending_timestamp_seconds{job="watchkeep"} > 0) > 300
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A notification has been waiting for {{ $value | humanizeDuration }}"
          description: >-
            Its channel does not answer or takes no more for now; it is tried again. The page
            Notifications says which channel it is.

      - alert: WatchkeepRemoteStorageBehind
        # Where nothing waits, nothing is late.
        expr: >-
          time() - prometheus_remote_storage_queue_highest_sent_timestamp_seconds{job="watchkeep"} > 300
          and prometheus_remote_storage_samples_pending{job="watchkeep"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Remote storage {{ $labels.remote_name }} does not keep up with node {{ $labels.node }}"
          description: >-
            What is scraped has been waiting for more than 5 minutes to be sent there. Nothing is lost yet;
            after about 2 hours without an answer samples are. The page Remote storage has the last error.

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
          summary: "Remote storage {{ $labels.remote_name }} loses samples of node {{ $labels.node }}"
          description: >-
            It refuses them, or has not answered for 2 hours. Prometheus here still has them. The page
            Remote storage has the last error: usual are a wrong password and a wrong address.

      - alert: WatchkeepRegionLost
        # Its series are copied through this node, which cannot ask it.
        expr: up{job=~"watchkeep:region:.+"} == 0
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "Region {{ $labels.region }} cannot be asked"
          description: >-
            Its own monitoring and notifications go on without this cluster. The page Regions says why it
            cannot be asked, and what it said last.

      - alert: WatchkeepConfigurationRefused
        # A refused change is undone within seconds: the counter remembers it. The gauge is also 0 for a moment while
        # a node waits to restart a program, so it counts after two minutes.
        expr: >-
          watchkeep_config_last_apply_successful{job="watchkeep"} offset 2m == 0
          and max_over_time(watchkeep_config_last_apply_successful{job="watchkeep"}[2m]) == 0
          or increase(watchkeep_config_refusals_total{job="watchkeep"}[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.exported_component }} on node {{ $labels.node }} refused its configuration"
          description: >-
            It goes on with the one before. `watchkeep status` has its words, and the history says
            which change it was and whether it was undone.

      - alert: WatchkeepUploadsFailing
        # Its sidecar tries it twice a minute. One that fails in between is no news.
        expr: increase(thanos_shipper_dir_sync_failures_total{job="watchkeep"}[10m]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.node }} uploads no metrics to long-term storage"
          description: >-
            Prometheus keeps them for as long as the settings say, and they are uploaded as soon as that
            works again. `watchkeep storage` says what is wrong, `watchkeep storage try` what to change.

      - alert: WatchkeepCompactFailing
        # It tries every five minutes. One try that fails in between is no news.
        expr: increase(thanos_compact_retries_total{job="watchkeep"}[15m]) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "Compact on node {{ $labels.node }} gets no further"
          description: >-
            Nothing is lost, and graphs go on. But blocks in long-term storage are neither merged nor
            deleted meanwhile. `watchkeep storage` says what is wrong, `watchkeep storage try` what to change.

      - alert: WatchkeepCompactHalted
        expr: thanos_compact_halted{job="watchkeep"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Compact on node {{ $labels.node }} has halted"
          description: >-
            Nothing is lost, and graphs go on. But blocks in long-term storage are neither merged nor
            deleted before somebody has looked at it: `watchkeep storage` says why. It tries again when its
            process is ended; `watchkeep status` has the process id.

      - alert: WatchkeepCredentialsRefused
        # Somebody mistypes a password a few times. A program with an old token tries for ever.
        expr: sum by (job) (increase(watchkeep_credentials_refused_total{job="watchkeep"}[10m])) > 20
        labels: {severity: warning}
        annotations:
          summary: '{{ $value | printf "%.0f" }} requests with wrong credentials within 10 minutes'
          description: >-
            Somebody tries passwords, or a program has a token that was revoked: an Alertmanager
            elsewhere then delivers nothing. The audit says who it claims to be and from where.
