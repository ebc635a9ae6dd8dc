# For promtool: each job is one story of a continuous backup. The series 0+60x… is always the current time.
rule_files: [../../../monitoring/rules.yaml]
tests:
  - interval: 1m
    input_series:
      - {series: 'up{job="jangada"}', values: 1x120}

      - {series: 'jangada_backup_max_lag_seconds{job="new-pod", instance="old"}', values: 10x20 stale}
      - {series: 'jangada_backup_restorable_timestamp_seconds{job="new-pod", instance="old"}', values: 0+60x20 stale}
      - {series: 'jangada_backup_restorable_chain{job="new-pod", instance="old"}', values: 1x20 stale}
      - {series: 'jangada_backup_max_lag_seconds{job="new-pod", instance="new"}', values: _x24 10x96}
      - {series: 'jangada_backup_restorable_timestamp_seconds{job="new-pod", instance="new"}', values: _x24 0 1500+60x95}
      - {series: 'jangada_backup_restorable_chain{job="new-pod", instance="new"}', values: _x24 0 1x95}

      - {series: 'jangada_backup_max_lag_seconds{job="long-first-snapshot"}', values: 10x120}
      - {series: 'jangada_backup_segment_timestamp_seconds{job="long-first-snapshot"}', values: 0+60x120}
      - {series: 'jangada_backup_restorable_timestamp_seconds{job="long-first-snapshot"}', values: 0x49 3000+60x70}
      - {series: 'jangada_backup_snapshot_timestamp_seconds{job="long-first-snapshot"}', values: 0x49 3000x70}
      - {series: 'jangada_backup_snapshot_interval_seconds{job="long-first-snapshot"}', values: 3600x120}
      - {series: 'jangada_backup_restorable_chain{job="long-first-snapshot"}', values: 0x49 1x70}
      - {series: 'jangada_backup_failures_total{job="long-first-snapshot"}', values: 0x10 3x109}

      - {series: 'jangada_backup_max_lag_seconds{job="long-max-lag"}', values: 7200x120}
      - {series: 'jangada_backup_restorable_timestamp_seconds{job="long-max-lag"}', values: 1x59 3600x60}

      - {series: 'jangada_backup_max_lag_seconds{job="hangs"}', values: 10x120}
      - {series: 'jangada_backup_restorable_timestamp_seconds{job="hangs"}', values: 0+60x20 1200x99}

      - {series: 'jangada_backup_max_lag_seconds{job="new-chain-without-snapshot"}', values: 10x120}
      - {series: 'jangada_backup_segment_timestamp_seconds{job="new-chain-without-snapshot"}', values: 0+60x120}
      - {series: 'jangada_backup_restorable_timestamp_seconds{job="new-chain-without-snapshot"}', values: 0+60x20 1200x99}

      - {series: 'jangada_backup_max_lag_seconds{job="never-stored"}', values: 10x120}
      - {series: 'jangada_backup_segment_timestamp_seconds{job="never-stored"}', values: 0x120}
      - {series: 'jangada_backup_restorable_timestamp_seconds{job="never-stored"}', values: 0x120}

      - {series: 'jangada_backup_max_lag_seconds{job="no-snapshot"}', values: 10x120}
      - {series: 'jangada_backup_segment_timestamp_seconds{job="no-snapshot"}', values: 0+60x120}
      - {series: 'jangada_backup_restorable_timestamp_seconds{job="no-snapshot"}', values: 0x120}

      - {series: 'jangada_backup_max_lag_seconds{job="vanished"}', values: 10x20 stale}
      - {series: 'jangada_backup_restorable_timestamp_seconds{job="vanished"}', values: 0+60x20 stale}

      - {series: 'up{job="jangada-continuous-backup-down"}', values: 0x120}

      - {series: 'up{job="jangada-continuous-backup-crashes"}', values: 0x24 1 0 0 1 0 1 stale}

      - {series: 'jangada_backup_max_lag_seconds{job="snapshots-fail"}', values: 10x120}
      - {series: 'jangada_backup_restorable_timestamp_seconds{job="snapshots-fail"}', values: 0+60x120}
      - {series: 'jangada_backup_snapshot_timestamp_seconds{job="snapshots-fail"}', values: 60x120}
      - {series: 'jangada_backup_snapshot_interval_seconds{job="snapshots-fail"}', values: 600x120}
      - {series: 'jangada_backup_failures_total{job="snapshots-fail"}', values: 0+1x120}

      - {series: 'jangada_backup_restorable_chain{job="gap", instance="old"}', values: 1x60 stale}
      - {series: 'jangada_backup_restorable_chain{job="gap", instance="new"}', values: _x110 0 2x9}

      - {series: 'jangada_backup_incomplete_chains{job="clean-up", instance="writer"}', values: 0x60 1x20 0x3 1x35}
      - {series: 'jangada_backup_incomplete_chains{job="clean-up", instance="standby"}', values: 0x120}

      - {series: 'jangada_backup_incomplete_chains{job="pruned"}', values: 0x120}
    promql_expr_test:
      # All alerts that have fired at any time.
      - expr: count by (job, alertname) (max_over_time(ALERTS{alertstate="firing"}[3h]))
        eval_time: 2h
        exp_samples:
          - {labels: '{job="hangs", alertname="JangadaBackupTooOld"}', value: 1}
          - {labels: '{job="new-chain-without-snapshot", alertname="JangadaBackupTooOld"}', value: 1}
          - {labels: '{job="never-stored", alertname="JangadaBackupTooOld"}', value: 1}
          - {labels: '{job="vanished", alertname="JangadaBackupTooOld"}', value: 1}
          - {labels: '{job="jangada-continuous-backup-down", alertname="JangadaBackupTooOld"}', value: 1}
          - {labels: '{job="jangada-continuous-backup-crashes", alertname="JangadaBackupTooOld"}', value: 1}
          - {labels: '{job="never-stored", alertname="JangadaBackupHasNoSnapshot"}', value: 1}
          - {labels: '{job="no-snapshot", alertname="JangadaBackupHasNoSnapshot"}', value: 1}
          - {labels: '{job="snapshots-fail", alertname="JangadaBackupSnapshotOverdue"}', value: 1}
          - {labels: '{job="snapshots-fail", alertname="JangadaBackupKeepsFailing"}', value: 1}
          - {labels: '{job="gap", alertname="JangadaBackupNewChain"}', value: 1}
          - {labels: '{job="clean-up", alertname="JangadaBackupLostHistory"}', value: 1}
      # The writer has just restarted.
      - expr: count(ALERTS{job="clean-up", alertstate="firing"})
        eval_time: 84m
        exp_samples:
          - {labels: '{}', value: 1}
      # Ten minutes after the last good round.
      - expr: count(ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{}', value: 6}
