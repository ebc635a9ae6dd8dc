# Alerts for Prometheus. Give each cluster a job of its own, with "jangada" in its name.
# Give each "jangada backup run" destination a job of its own too, with "continuous-backup" in its name.
groups:
  - name: jangada
    rules:
      - alert: JangadaMemberDown
        expr: up{job=~".*jangada.*", job!~".*continuous-backup.*"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is not responding to Prometheus. Start the member, or check its log."
      - alert: JangadaNoMajority
        expr: >-
          sum by (job) (up{job=~".*jangada.*", job!~".*continuous-backup.*"}) * 2
          <= count by (job) (up{job=~".*jangada.*", job!~".*continuous-backup.*"})
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "At least half the members of {{ $labels.job }} are down. Start them."
      # A pod without an address is no target, so it has no "up" at all. The other members still miss it.
      - alert: JangadaMemberUnreachable
        expr: max by (job, Remote) (etcd_network_active_peers{job=~".*jangada.*"}) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "No member of {{ $labels.job }} can reach member {{ $labels.Remote }}. Check that the member is running and that its peer port is reachable."
      - alert: JangadaNoTargets
        expr: >-
          (max by (job) (max_over_time(up{job=~".*jangada.*", job!~".*continuous-backup.*"}[1d])) unless on (job) up)
          or on () absent(up{job=~".*jangada.*", job!~".*continuous-backup.*"})
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus finds no member of {{ or $labels.job \"any cluster\" }}. Check the pods, and the job's targets."
      # These two rules report what each member finds out about itself.
      - alert: JangadaHealthProblem
        expr: jangada_server_health{job=~".*jangada.*"} == 2
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} reports a problem in its {{ $labels.check }} health check. Run jangada doctor for details and advice."
      - alert: JangadaHealthWarning
        expr: jangada_server_health{job=~".*jangada.*"} == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} reports a warning in its {{ $labels.check }} health check. Run jangada doctor for details and advice."
      - alert: JangadaNoLeader
        expr: etcd_server_has_leader{job=~".*jangada.*"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has no leader. Run jangada doctor."
      # Split brain. Only Prometheus may reach both sides. After an election, two leaders can appear for one scrape interval.
      - alert: JangadaTwoLeaders
        expr: count by (job) (max by (job, instance) (etcd_server_is_leader{job=~".*jangada.*"}) == 1) > 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Split brain: {{ $labels.job }} has {{ $value }} leaders. Run jangada doctor with the endpoints of all members."
      - alert: JangadaTwoOrigins
        expr: count by (job, cluster_id) (count by (job, cluster_id, origin) (jangada_server_origin{job=~".*jangada.*"})) > 1 or count by (job, cluster_id) (count by (job, cluster_id, history) (jangada_server_origin{job=~".*jangada.*", history!=""})) > 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Split brain: the members of {{ $labels.job }} do not all come from the same bootstrap, restore, import or use of --force-new-cluster. Run jangada doctor with the endpoints of all members."
      - alert: JangadaManyElections
        expr: max by (job) (increase(etcd_server_leader_changes_seen_total{job=~".*jangada.*"}[15m])) > 4
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The leader of {{ $labels.job }} is changing frequently. Check the members' disks, CPU load and network."
      - alert: JangadaMemberLags
        expr: >-
          max by (job) (etcd_server_proposals_committed_total{job=~".*jangada.*"} offset 2m)
          > on (job) group_right etcd_server_proposals_applied_total{job=~".*jangada.*"}
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is over two minutes behind in applying committed entries. Check its disk and network."
      - alert: JangadaStandbyLags
        expr: min by (job) (jangada_server_standby_lag_seconds{job=~".*jangada.*"}) > 300
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The standby cluster {{ $labels.job }} is over five minutes behind its source cluster. Check that jangada migrate follow is running, and read its output."
      - alert: JangadaSlowDisk
        expr: histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket{job=~".*jangada.*"}[5m])) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The p99 WAL fsync latency of {{ $labels.instance }} is over 500 ms. Put the WAL on a faster disk."
      # With --auto-compaction-mode=size, the history may fill the quota. Release 0.7.0 has only the second metric.
      - alert: JangadaQuotaNearlyUsed
        expr: >-
          (jangada_mvcc_db_size_needed_in_bytes{job=~".*jangada.*"} or etcd_mvcc_db_total_size_in_use_in_bytes{job=~".*jangada.*"})
          / (etcd_server_quota_backend_bytes > 0) > 0.8
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is using over 80 % of its database quota. Delete keys, raise --quota-backend-bytes, or compact the history, as --auto-compaction-mode=size does."
      # The quota does not limit the files.
      - alert: JangadaDiskNearlyFull
        expr: min by (job, instance) (jangada_disk_available_bytes{job=~".*jangada.*"} / jangada_disk_size_bytes) < 0.15
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "A disk on {{ $labels.instance }} has less than 15 % free space. Enlarge the disk, or compact the history."
      - alert: JangadaCallsFail
        expr: >-
          sum by (job, instance) (rate(grpc_server_handled_total{job=~".*jangada.*", grpc_type="unary",
          grpc_code=~"Unknown|Internal|Unavailable|DataLoss|ResourceExhausted|DeadlineExceeded"}[5m]))
          / sum by (job, instance) (rate(grpc_server_handled_total{grpc_type="unary"}[5m])) > 0.05
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Over 5 % of calls to {{ $labels.instance }} are failing. Run jangada doctor."
      # Short waits are the normal way to take turns.
      - alert: JangadaClientsWait
        expr: jangada_scheduler_longest_wait_seconds{job=~".*jangada.*"} >= 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Requests to {{ $labels.instance }} are waiting a second or more in the {{ $labels.lane }} queue. Run jangada top to see the heaviest clients."
      # etcd's Go client does not retry these, so one refusal counts.
      - alert: JangadaClientsRefused
        expr: increase(jangada_scheduler_refusals_total{job=~".*jangada.*"}[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} refused requests because of overload ({{ $labels.lane }}). Check its log for the client with the most refusals."
      - alert: JangadaAuditLinesDropped
        expr: increase(jangada_audit_lines_dropped_total{job=~".*jangada.*"}[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} dropped lines of its audit log. Check the free space and the speed of the log's disk, or the program that reads the log."
      - alert: JangadaFewOpenFilesLeft
        expr: process_open_fds{job=~".*jangada.*"} / process_max_fds > 0.8
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is using over 80 % of its open file limit, and may soon refuse connections. Raise the limit."
  # These rules judge a job, not its instances: a new pod has a new address, and a second command may stand by.
  - name: jangada-backup
    rules:
      # Fires for each known backup that does not prove to be current: also if its process is gone, crashes, or has never stored a file.
      # During the first snapshot, current segments are enough. The 120 s allow for the scrape interval.
      - alert: JangadaBackupTooOld
        expr: >-
          max by (job) (max_over_time(up{job=~".*continuous-backup.*"}[1d]) or max_over_time(jangada_backup_max_lag_seconds[1d]))
          unless on (job)
          time() - (jangada_backup_restorable_timestamp_seconds > 0 or jangada_backup_segment_timestamp_seconds)
          < jangada_backup_max_lag_seconds + 120
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The backup {{ $labels.job }} is out of date, so recent writes may not be restorable. Check that jangada backup run is running, and read its log."
      - alert: JangadaBackupHasNoSnapshot
        expr: max by (job) (max_over_time(jangada_backup_restorable_timestamp_seconds[10m])) == 0
        for: 1h
        labels: {severity: critical}
        annotations:
          summary: "The backup {{ $labels.job }} still has no base snapshot after an hour, so its recorded changes cannot be restored yet. Read the backup's log."
      - alert: JangadaBackupSnapshotOverdue
        expr: >-
          time() - max by (job) (max_over_time(jangada_backup_snapshot_timestamp_seconds[10m]) > 0)
          > max by (job) (max_over_time(jangada_backup_snapshot_interval_seconds[10m])) + 3600
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The next snapshot of {{ $labels.job }} is over an hour late. Read the backup's log."
      - alert: JangadaBackupKeepsFailing
        expr: sum by (job) (increase(jangada_backup_failures_total[10m])) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "The backup {{ $labels.job }} has been failing repeatedly for 30 minutes. Read the backup's log."
      # The 10m cover a restart, after which the process reports 0 until it has listed the destination.
      - alert: JangadaBackupLostHistory
        expr: max by (job) (max_over_time(jangada_backup_incomplete_chains[10m])) > 0
        labels: {severity: critical}
        annotations:
          summary: "Files disappeared from the backup {{ $labels.job }} before their retention period ended. Run jangada backup verify, and look for a bucket lifecycle rule or a cleanup job that deletes them."
      # A process finds most gaps before its first scrape, so jangada_backup_gaps_total would show no increase.
      - alert: JangadaBackupNewChain
        expr: >-
          max by (job) (jangada_backup_restorable_chain)
          > max by (job) (max_over_time(jangada_backup_restorable_chain[1d] offset 30m) > 0)
        labels: {severity: warning}
        annotations:
          summary: "The backup {{ $labels.job }} started over from a new snapshot, so its history may have a gap. A restart of all members also does that. Run jangada backup list to see the cause."
