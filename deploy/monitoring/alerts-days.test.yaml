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
