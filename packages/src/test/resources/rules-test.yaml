# For promtool: a sound member raises no alert, and a cluster in which everything goes wrong raises each one.
rule_files: [../../../monitoring/rules.yaml]
tests:
  - interval: 1m
    input_series:
      - {series: 'up{job="sound-jangada", instance="a"}', values: 1+0x30}
      - {series: 'jangada_server_health{job="sound-jangada", instance="a", check="disk"}', values: 0+0x30}
      - {series: 'jangada_server_health{job="sound-jangada", instance="a", check="pauses"}', values: 0+0x27 1 1 1}
      - {series: 'jangada_server_standby_lag_seconds{job="sound-jangada", instance="a"}', values: 6+0x30}
      - {series: 'etcd_server_has_leader{job="sound-jangada", instance="a"}', values: 1+0x30}
      - {series: 'etcd_server_leader_changes_seen_total{job="sound-jangada", instance="a"}', values: 1+0x30}
      - {series: 'etcd_server_proposals_committed_total{job="sound-jangada", instance="a"}', values: 100+1000x30}
      - {series: 'etcd_server_proposals_applied_total{job="sound-jangada", instance="a"}', values: 0+1000x30}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="sound-jangada", instance="a", le="0.1"}', values: 0+10x30}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="sound-jangada", instance="a", le="+Inf"}', values: 0+10x30}
      - {series: 'etcd_mvcc_db_total_size_in_bytes{job="sound-jangada", instance="a"}', values: 95+0x30}
      - {series: 'etcd_mvcc_db_total_size_in_use_in_bytes{job="sound-jangada", instance="a"}', values: 70+0x30}
      - {series: 'etcd_server_quota_backend_bytes{job="sound-jangada", instance="a"}', values: 100+0x30}
      - {series: 'jangada_mvcc_db_size_needed_in_bytes{job="sound-jangada", instance="by-size"}', values: 70+0x30}
      - {series: 'etcd_mvcc_db_total_size_in_use_in_bytes{job="sound-jangada", instance="by-size"}', values: 95+0x30}
      - {series: 'etcd_server_quota_backend_bytes{job="sound-jangada", instance="by-size"}', values: 100+0x30}
      - {series: 'grpc_server_handled_total{job="sound-jangada", instance="a", grpc_type="unary", grpc_code="OK"}', values: 0+100x30}
      - {series: 'grpc_server_handled_total{job="sound-jangada", instance="a", grpc_type="unary", grpc_code="Unavailable"}', values: 0+1x30}
      - {series: 'jangada_disk_available_bytes{job="sound-jangada", instance="a", directory="data"}', values: 20+0x30}
      - {series: 'jangada_disk_size_bytes{job="sound-jangada", instance="a", directory="data"}', values: 100+0x30}
      - {series: 'jangada_scheduler_longest_wait_seconds{job="sound-jangada", instance="a", lane="large_responses"}', values: 0.9+0x27 3 3 3}
      - {series: 'jangada_scheduler_refusals_total{job="sound-jangada", instance="a", lane="large_responses"}', values: 0+0x10 7+0x20}
      - {series: 'jangada_audit_lines_dropped_total{job="sound-jangada", instance="a"}', values: 0+0x10 7+0x20}
      - {series: 'process_open_fds{job="sound-jangada", instance="a"}', values: 70+0x30}
      - {series: 'process_max_fds{job="sound-jangada", instance="a"}', values: 100+0x30}
      - {series: 'etcd_network_active_peers{job="sound-jangada", instance="a", Remote="restarted"}', values: 1+0x27 0 0 0}
      - {series: 'etcd_network_active_peers{job="sound-jangada", instance="a", Remote="removed"}', values: 1+0x5 0 stale}
      - {series: 'up{job="sound-jangada", instance="removed"}', values: 1+0x5 0 stale}

      - {series: 'up{job="jangada-without-pods", instance="d"}', values: 1+0x5 stale}
      - {series: 'up{job="jangada-without-a-pod", instance="e"}', values: 1+0x5 stale}
      - {series: 'up{job="jangada-without-a-pod", instance="f"}', values: 1+0x30}
      - {series: 'etcd_network_active_peers{job="jangada-without-a-pod", instance="f", Remote="e"}', values: 1+0x5 0+0x25}

      - {series: 'up{job="jangada", instance="b"}', values: 1+0x30}
      - {series: 'up{job="jangada", instance="c"}', values: 0+0x30}
      - {series: 'jangada_server_health{job="jangada", instance="b", check="disk"}', values: 2+0x30}
      - {series: 'jangada_server_health{job="jangada", instance="b", check="certificates"}', values: 1+0x30}
      - {series: 'jangada_server_standby_lag_seconds{job="jangada", instance="b"}', values: 0+60x30}
      - {series: 'etcd_server_has_leader{job="jangada", instance="b"}', values: 0+0x30}
      - {series: 'etcd_server_leader_changes_seen_total{job="jangada", instance="b"}', values: 0+1x30}
      - {series: 'etcd_server_proposals_committed_total{job="jangada", instance="b"}', values: 0+1000x30}
      - {series: 'etcd_server_proposals_applied_total{job="jangada", instance="b"}', values: 0+100x30}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="jangada", instance="b", le="1"}', values: 0+0x30}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="jangada", instance="b", le="+Inf"}', values: 0+10x30}
      - {series: 'etcd_mvcc_db_total_size_in_use_in_bytes{job="jangada", instance="b"}', values: 90+0x30}
      - {series: 'etcd_server_quota_backend_bytes{job="jangada", instance="b"}', values: 100+0x30}
      - {series: 'grpc_server_handled_total{job="jangada", instance="b", grpc_type="unary", grpc_code="OK"}', values: 0+100x30}
      - {series: 'grpc_server_handled_total{job="jangada", instance="b", grpc_type="unary", grpc_code="Unavailable"}', values: 0+10x30}
      - {series: 'jangada_disk_available_bytes{job="jangada", instance="b", directory="data"}', values: 10+0x30}
      - {series: 'jangada_disk_size_bytes{job="jangada", instance="b", directory="data"}', values: 100+0x30}
      - {series: 'jangada_scheduler_longest_wait_seconds{job="jangada", instance="b", lane="large_responses"}', values: 2+0x30}
      - {series: 'jangada_scheduler_refusals_total{job="jangada", instance="b", lane="large_responses"}', values: 0+0x27 1 1 1}
      - {series: 'jangada_audit_lines_dropped_total{job="jangada", instance="b"}', values: 0+0x27 1 1 1}
      - {series: 'process_open_fds{job="jangada", instance="b"}', values: 90+0x30}
      - {series: 'process_max_fds{job="jangada", instance="b"}', values: 100+0x30}
    promql_expr_test:
      - expr: count by (job, alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{job="jangada", alertname="JangadaMemberDown"}', value: 1}
          - {labels: '{job="jangada", alertname="JangadaNoMajority"}', value: 1}
          - {labels: '{job="jangada", alertname="JangadaHealthProblem"}', value: 1}
          - {labels: '{job="jangada", alertname="JangadaHealthWarning"}', value: 1}
          - {labels: '{job="jangada", alertname="JangadaNoLeader"}', value: 1}
          - {labels: '{job="jangada", alertname="JangadaManyElections"}', value: 1}
          - {labels: '{job="jangada", alertname="JangadaMemberLags"}', value: 1}
          - {labels: '{job="jangada", alertname="JangadaStandbyLags"}', value: 1}
          - {labels: '{job="jangada", alertname="JangadaSlowDisk"}', value: 1}
          - {labels: '{job="jangada", alertname="JangadaQuotaNearlyUsed"}', value: 1}
          - {labels: '{job="jangada", alertname="JangadaDiskNearlyFull"}', value: 1}
          - {labels: '{job="jangada", alertname="JangadaCallsFail"}', value: 1}
          - {labels: '{job="jangada", alertname="JangadaClientsWait"}', value: 1}
          - {labels: '{job="jangada", alertname="JangadaClientsRefused"}', value: 1}
          - {labels: '{job="jangada", alertname="JangadaAuditLinesDropped"}', value: 1}
          - {labels: '{job="jangada", alertname="JangadaFewOpenFilesLeft"}', value: 1}
          - {labels: '{job="jangada-without-a-pod", alertname="JangadaMemberUnreachable"}', value: 1}
          - {labels: '{job="jangada-without-pods", alertname="JangadaNoTargets"}', value: 1}
  # Split brain. An election, a first start, an upgrade and an orderly forced start raise no alert at any time.
  - interval: 1m
    input_series:
      - {series: 'etcd_server_is_leader{job="jangada-split", instance="a"}', values: 1+0x10}
      - {series: 'etcd_server_is_leader{job="jangada-split", instance="b"}', values: 0 0 1+0x8}
      - {series: 'jangada_server_origin{job="jangada-split", instance="a", cluster_id="7", origin="not restored"}', values: 1+0x10}
      - {series: 'jangada_server_origin{job="jangada-split", instance="b", cluster_id="7", origin="begun by --force-new-cluster (5)"}', values: _ _ 1+0x8}
      - {series: 'etcd_server_is_leader{job="jangada-elects", instance="a"}', values: 1 1 1 1 0+0x6}
      - {series: 'etcd_server_is_leader{job="jangada-elects", instance="b"}', values: 0 0 1+0x8}
      - {series: 'jangada_server_origin{job="jangada-upgraded", instance="a", cluster_id="7", origin="not restored"}', values: 1+0x10}
      - {series: 'jangada_server_origin{job="jangada-upgraded", instance="b", cluster_id="7", origin="not restored", history="a1"}', values: _ _ _ 1+0x7}
      - {series: 'jangada_server_origin{job="jangada-starts", instance="a", cluster_id="7", origin="not restored"}', values: 1 1 stale}
      - {series: 'jangada_server_origin{job="jangada-starts", instance="a", cluster_id="7", origin="not restored", history="a1"}', values: _ _ 1+0x8}
      - {series: 'jangada_server_origin{job="jangada-starts", instance="b", cluster_id="7", origin="not restored"}', values: 1+0x6 stale}
      - {series: 'jangada_server_origin{job="jangada-starts", instance="b", cluster_id="7", origin="not restored", history="a1"}', values: _x7 1+0x3}
      - {series: 'jangada_server_origin{job="jangada-twice", instance="a", cluster_id="7", origin="not restored", history="a1"}', values: 1+0x10}
      - {series: 'jangada_server_origin{job="jangada-twice", instance="b", cluster_id="7", origin="not restored", history="b2"}', values: _ _ 1+0x8}
      - {series: 'jangada_server_origin{job="jangada-forced", instance="a", cluster_id="7", origin="not restored"}', values: 1 1 1 stale}
      - {series: 'jangada_server_origin{job="jangada-forced", instance="b", cluster_id="7", origin="begun by --force-new-cluster (5)"}', values: _ _ 1+0x8}
    promql_expr_test:
      - expr: count by (job, alertname) (max_over_time(ALERTS{alertstate="firing", job!=""}[10m]))
        eval_time: 10m
        exp_samples:
          - {labels: '{job="jangada-split", alertname="JangadaTwoLeaders"}', value: 1}
          - {labels: '{job="jangada-split", alertname="JangadaTwoOrigins"}', value: 1}
          - {labels: '{job="jangada-twice", alertname="JangadaTwoOrigins"}', value: 1}
  # Prometheus remembers no target at all.
  - interval: 1m
    alert_rule_test:
      - alertname: JangadaNoTargets
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {summary: "Prometheus finds no member of any cluster. Check the pods, and the job's targets."}
