# As alerts.test.yaml, for alerts that wait for days. promtool evaluates all rules at every step, so these steps are longer.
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
