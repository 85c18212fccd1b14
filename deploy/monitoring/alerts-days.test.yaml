# As alerts.test.yaml, for alerts that wait for many hours or days. promtool evaluates all rules at every step, so these steps are longer.
rule_files: [alerts.yaml]
evaluation_interval: 1h
tests:
  - interval: 4m
    input_series:
      - {series: 'quorate_ring_levels_behind{job="quorate", instance="a"}', values: 1x2600}
    alert_rule_test:
      - {alertname: QuorateUpgradeUnfinished, eval_time: 167h}
      - alertname: QuorateUpgradeUnfinished
        eval_time: 169h
        exp_alerts:
          - exp_labels: {job: quorate, severity: warning}
            exp_annotations:
              summary: All nodes have run a newer release for a week, and its features are still off.
              next: kvctl cluster upgrade
  # Node b cannot read the store, and the job "plain" has none.
  - interval: 4m
    input_series:
      - {series: 'quorate_snapshot_stored_age_seconds{job="quorate", instance="a"}', values: 0+240x480}
      - {series: 'quorate_snapshot_stored_age_seconds{job="quorate", instance="b"}', values: -1x480}
      - {series: 'quorate_snapshot_stored_age_seconds{job="new", instance="c"}', values: -1x480}
      - {series: 'quorate_snapshot_stored_age_seconds{job="plain", instance="d"}', values: -1x480}
      - {series: 'quorate_snapshot_store_configured{job="quorate", instance="a"}', values: 1x480}
      - {series: 'quorate_snapshot_store_configured{job="quorate", instance="b"}', values: 1x480}
      - {series: 'quorate_snapshot_store_configured{job="new", instance="c"}', values: 1x480}
      - {series: 'quorate_snapshot_store_configured{job="plain", instance="d"}', values: 0x480}
    alert_rule_test:
      - {alertname: QuorateSnapshotOld, eval_time: 29h}
      - {alertname: QuorateSnapshotMissing, eval_time: 29h}
      - alertname: QuorateSnapshotOld
        eval_time: 31h
        exp_alerts:
          - exp_labels: {job: quorate, severity: warning}
            exp_annotations:
              summary: The last good snapshot in the store is over 30 hours old.
              next: kvctl snapshot ls --stored
      - alertname: QuorateSnapshotMissing
        eval_time: 31h
        exp_alerts:
          - exp_labels: {job: new, severity: warning}
            exp_annotations:
              summary: The nodes have a store, and for 30 hours have found no good snapshot of this cluster in it.
              next: kvctl snapshot ls --stored
  # A large node takes hours to refill.
  - interval: 1m
    input_series:
      - {series: 'quorate_recovering_slots{job="quorate", instance="a"}', values: 9x800}
      - {series: 'quorate_anti_entropy_keys_pulled_total{job="quorate", instance="a"}', values: 0+60000x800}
    alert_rule_test:
      - {alertname: QuorateRecoveryLong, eval_time: 12h}
      - alertname: QuorateRecoveryLong
        eval_time: 13h
        exp_alerts:
          - exp_labels: {job: quorate, instance: a, severity: warning}
            exp_annotations:
              summary: a has hardly advanced in restoring its data for an hour. Stop no other node.
              next: kvctl repair status
