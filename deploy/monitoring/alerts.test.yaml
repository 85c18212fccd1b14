# promtool test rules alerts.test.yaml: each alert is silent at first, and fires later.
rule_files: [alerts.yaml]
evaluation_interval: 1m
tests:
  # A rolling restart stops a node every three minutes. The last one does not come back.
  - interval: 1m
    input_series:
      - {series: 'quorate_members_down{job="quorate", instance="a"}', values: 0x20}
      - {series: 'quorate_members_local_unreachable{job="quorate", instance="a"}', values: 0x20}
      - {series: 'quorate_members_shutdown{job="quorate", instance="a"}', values: 1x20}
      - {series: 'process_uptime_seconds{job="quorate", instance="b"}', values: _x3 30+60x17}
      - {series: 'process_uptime_seconds{job="quorate", instance="c"}', values: _x6 30+60x14}
      - {series: 'process_uptime_seconds{job="quorate", instance="d"}', values: _x9 30+60x11}
    alert_rule_test:
      - {alertname: QuorateNodeUnreachable, eval_time: 8m}
      - {alertname: QuorateNodeUnreachable, eval_time: 12m}
      - alertname: QuorateNodeUnreachable
        eval_time: 17m
        exp_alerts:
          - exp_labels: {job: quorate, severity: critical}
            exp_annotations:
              summary: A node is down, or some nodes cannot reach it.
              next: kvctl cluster status
  # The disk of a is slow from the fifth minute to the tenth. The busy machine of b pauses once a minute, which is no alarm.
  - interval: 1m
    input_series:
      - {series: 'quorate_limping_seconds_total{job="quorate", instance="a", cause="disk"}', values: 0x5 60+60x4 300x5}
      - {series: 'quorate_limping_seconds_total{job="quorate", instance="a", cause="pauses"}', values: 0x15}
      - {series: 'quorate_limping_seconds_total{job="quorate", instance="b", cause="pauses"}', values: 0+4x15}
    alert_rule_test:
      - {alertname: QuorateNodeLimps, eval_time: 5m}
      - alertname: QuorateNodeLimps
        eval_time: 7m
        exp_alerts:
          - exp_labels: {job: quorate, instance: a, cause: disk, severity: warning}
            exp_annotations:
              summary: "a is much slower than its peers, and clients avoid it. The cause: disk."
              next: kvctl cluster status
      - {alertname: QuorateNodeLimps, eval_time: 13m}
  # A network fails on and off. Neither cause reaches a minute by itself.
  - interval: 1m
    input_series:
      - {series: 'quorate_limping_seconds_total{job="quorate", instance="a", cause="cut_off"}', values: 0x5 10+10x9}
      - {series: 'quorate_limping_seconds_total{job="quorate", instance="a", cause="network"}', values: 0x5 8+8x9}
    alert_rule_test:
      - {alertname: QuorateNodeLimps, eval_time: 7m}
      - alertname: QuorateNodeLimps
        eval_time: 10m
        exp_alerts:
          - exp_labels: {job: quorate, instance: a, cause: cut_off, severity: warning}
            exp_annotations:
              summary: "a is much slower than its peers, and clients avoid it. The cause: cut_off."
              next: kvctl cluster status
  - interval: 1m
    input_series:
      - {series: 'up{job="quorate", instance="a"}', values: 1x5 0x9}
    alert_rule_test:
      - {alertname: QuorateNodeNotScraped, eval_time: 7m}
      - alertname: QuorateNodeNotScraped
        eval_time: 9m
        exp_alerts:
          - exp_labels: {job: quorate, instance: a, severity: critical}
            exp_annotations:
              summary: a does not answer Prometheus.
              next: kvctl cluster status
  - interval: 1m
    input_series:
      - {series: 'quorate_members_down{job="quorate", instance="a"}', values: 0x5 1x9}
      - {series: 'quorate_members_local_unreachable{job="quorate", instance="a"}', values: 0x15}
      - {series: 'quorate_members_shutdown{job="quorate", instance="a"}', values: 0x15}
    alert_rule_test:
      - {alertname: QuorateNodeUnreachable, eval_time: 9m}
      - alertname: QuorateNodeUnreachable
        eval_time: 12m
        exp_alerts:
          - exp_labels: {job: quorate, severity: critical}
            exp_annotations:
              summary: A node is down, or some nodes cannot reach it.
              next: kvctl cluster status
  - interval: 30s
    input_series:
      - {series: 'quorate_client_unavailable_total{job="quorate", instance="a"}', values: 0+1x10 20+10x20}
      - {series: 'quorate_client_get_seconds_count{job="quorate", instance="a"}', values: 0+1000x31}
      - {series: 'quorate_client_write_seconds_count{job="quorate", instance="a"}', values: 0+1000x31}
    alert_rule_test:
      - {alertname: QuorateOperationsFail, eval_time: 9m}
      - alertname: QuorateOperationsFail
        eval_time: 13m
        exp_alerts:
          - exp_labels: {job: quorate, severity: critical}
            exp_annotations:
              summary: More than 0.1 % of the operations fail because too few replicas answer in time.
              next: kvctl top
  - interval: 30s
    input_series:
      - {series: 'quorate_client_overloaded_total{job="quorate", instance="a"}', values: 0 9x9 10+5x20}
    alert_rule_test:
      - {alertname: QuorateRequestsRefused, eval_time: 9m}
      - alertname: QuorateRequestsRefused
        eval_time: 13m
        exp_alerts:
          - exp_labels: {job: quorate, instance: a, severity: warning}
            exp_annotations:
              summary: a is overloaded and refuses requests.
              next: kvctl key hot
  - interval: 1m
    input_series:
      - {series: 'quorate_client_get_seconds_bucket{job="quorate", instance="a", le="0.1"}', values: 0+100x20 2100+90x30}
      - {series: 'quorate_client_get_seconds_bucket{job="quorate", instance="a", le="0.25"}', values: 0+100x51}
      - {series: 'quorate_client_get_seconds_bucket{job="quorate", instance="a", le="+Inf"}', values: 0+100x51}
      - {series: 'quorate_client_write_seconds_bucket{job="quorate", instance="a", le="0.1"}', values: 0x51}
      - {series: 'quorate_client_write_seconds_bucket{job="quorate", instance="a", le="0.25"}', values: 0x51}
      - {series: 'quorate_client_write_seconds_bucket{job="quorate", instance="a", le="+Inf"}', values: 0x51}
    alert_rule_test:
      - {alertname: QuorateSlow, eval_time: 20m}
      - alertname: QuorateSlow
        eval_time: 40m
        exp_alerts:
          - exp_labels: {job: quorate, instance: a, severity: warning}
            exp_annotations:
              summary: The p99 of a is above 100 ms.
              next: kvctl top --sort p99
  - interval: 1m
    input_series:
      - {series: 'quorate_storage_free_disk_bytes{job="quorate", instance="a"}', values: 16x9 14x9}
      - {series: 'quorate_storage_disk_bytes{job="quorate", instance="a"}', values: 100x19}
      - {series: 'quorate_storage_data_file_bytes{job="quorate", instance="a"}', values: 1x19}
      - {series: 'quorate_storage_limit_bytes{job="quorate", instance="a"}', values: 10x19}
    alert_rule_test:
      - {alertname: QuorateDiskLow, eval_time: 9m}
      - alertname: QuorateDiskLow
        eval_time: 16m
        exp_alerts:
          - exp_labels: {job: quorate, instance: a, severity: warning}
            exp_annotations:
              summary: a has less than 15 % of its disk or of storage.map left.
              next: kvctl top --sort disk
  - interval: 1m
    input_series:
      - {series: 'quorate_storage_refuses_puts{job="quorate", instance="a"}', values: 0 0 1}
    alert_rule_test:
      - {alertname: QuorateDiskFull, eval_time: 1m}
      - alertname: QuorateDiskFull
        eval_time: 2m
        exp_alerts:
          - exp_labels: {job: quorate, instance: a, severity: critical}
            exp_annotations:
              summary: a refuses puts because its disk is full.
              next: kvctl cluster status
  - interval: 1m
    input_series:
      - {series: 'quorate_storage_warnings{job="quorate", instance="a"}', values: 0x4 1x20}
    alert_rule_test:
      - {alertname: QuorateMachineTooSmall, eval_time: 19m}
      - alertname: QuorateMachineTooSmall
        eval_time: 21m
        exp_alerts:
          - exp_labels: {job: quorate, instance: a, severity: warning}
            exp_annotations:
              summary: a has too little memory, or too low a limit of open files or memory maps, for its data.
              next: kvctl node status
  - interval: 1m
    input_series:
      - {series: 'quorate_ring_refused{job="quorate", instance="a"}', values: 0x4 1x20}
      - {series: 'quorate_ring_abstaining{job="quorate", instance="a"}', values: 0x25}
      - {series: 'quorate_ring_refused{job="quorate", instance="b"}', values: 0x25}
      - {series: 'quorate_ring_abstaining{job="quorate", instance="b"}', values: 0x4 1x20}
    alert_rule_test:
      - {alertname: QuorateNodeCannotVote, eval_time: 19m}
      - alertname: QuorateNodeCannotVote
        eval_time: 21m
        exp_alerts:
          - exp_labels: {job: quorate, instance: a, severity: warning}
            exp_annotations:
              summary: a refuses the ring of the voters, or cannot recover its votes. Changes of the cluster may fail.
              next: kvctl cluster status
          - exp_labels: {job: quorate, instance: b, severity: warning}
            exp_annotations:
              summary: b refuses the ring of the voters, or cannot recover its votes. Changes of the cluster may fail.
              next: kvctl cluster status
  - interval: 1m
    input_series:
      - {series: 'quorate_hint_oldest_seconds{job="quorate", instance="a"}', values: 3500+60x5}
    alert_rule_test:
      - {alertname: QuorateHintsOld, eval_time: 1m}
      - alertname: QuorateHintsOld
        eval_time: 2m
        exp_alerts:
          - exp_labels: {job: quorate, instance: a, severity: warning}
            exp_annotations:
              summary: a has kept hints for more than an hour. Start or replace their owner.
              next: kvctl hints ls
  - interval: 1m
    input_series:
      - {series: 'quorate_recovering_slots{job="quorate", instance="a"}', values: 9x70}
    alert_rule_test:
      - {alertname: QuorateRecoveryLong, eval_time: 59m}
      - alertname: QuorateRecoveryLong
        eval_time: 61m
        exp_alerts:
          - exp_labels: {job: quorate, instance: a, severity: warning}
            exp_annotations:
              summary: a has hardly advanced in restoring its data for an hour. Stop no other node.
              next: kvctl repair status
  - interval: 1m
    input_series:
      - {series: 'quorate_records_damaged_total{job="quorate", instance="a"}', values: 0x9}
      - {series: 'quorate_scrub_records_damaged_total{job="quorate", instance="a"}', values: 0x4 1x4}
    alert_rule_test:
      - {alertname: QuorateDamagedRecords, eval_time: 4m}
      - alertname: QuorateDamagedRecords
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: quorate, instance: a, severity: warning}
            exp_annotations:
              summary: a has found damaged records. Other owners replace them; check its disk.
              next: kvctl repair status
  - interval: 1m
    input_series:
      - {series: 'quorate_storage_runs_damaged_total{job="quorate", instance="a"}', values: 0x4 1x4}
      - {series: 'quorate_spans_damaged{job="quorate", instance="a"}', values: 0x9}
      - {series: 'quorate_lost_slots{job="quorate", instance="a"}', values: 0x4 1x4}
      - {series: 'quorate_lost_records{job="quorate", instance="a"}', values: 0x9}
    alert_rule_test:
      - {alertname: QuorateDamagedFile, eval_time: 4m}
      - {alertname: QuorateKeysLost, eval_time: 4m}
      - alertname: QuorateDamagedFile
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: quorate, instance: a, severity: warning}
            exp_annotations:
              summary: a has found a damaged file. It repairs the file by itself; check its disk.
              next: kvctl repair status
      - alertname: QuorateKeysLost
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: quorate, instance: a, severity: critical}
            exp_annotations:
              summary: a may have lost keys without another replica. They fail until you accept the loss.
              next: kvctl repair status
  - interval: 1m
    input_series:
      - {series: 'quorate_order_leaves_unlisted{job="quorate", instance="a"}', values: 1x9 0x9 1x19}
    alert_rule_test:
      - {alertname: QuorateQueryIndexDamaged, eval_time: 9m}
      - alertname: QuorateQueryIndexDamaged
        eval_time: 36m
        exp_alerts:
          - exp_labels: {job: quorate, instance: a, severity: warning}
            exp_annotations:
              summary: a cannot repair its index of sort keys, and answers no queries of some partition keys.
              next: kvctl cluster status
  - interval: 1m
    input_series:
      - {series: 'quorate_defects_total{job="quorate", instance="a"}', values: 0 0 0}
      - {series: 'quorate_dot_conflict_total{job="quorate", instance="a"}', values: 0 0 1}
    alert_rule_test:
      - {alertname: QuorateDefect, eval_time: 1m}
      - alertname: QuorateDefect
        eval_time: 2m
        exp_alerts:
          - exp_labels: {job: quorate, instance: a, severity: warning}
            exp_annotations:
              summary: a has met a defect, or two values with one version. Report it with the node's log.
              next: kvctl top
  - interval: 1m
    input_series:
      - {series: 'quorate_tls_certificate_warnings{job="quorate", instance="a"}', values: 0 0 1x9}
    alert_rule_test:
      - {alertname: QuorateCertificateExpires, eval_time: 6m}
      - alertname: QuorateCertificateExpires
        eval_time: 8m
        exp_alerts:
          - exp_labels: {job: quorate, instance: a, severity: warning}
            exp_annotations:
              summary: A certificate of a expires soon, or its new files cannot be used.
              next: kvctl cluster status
  - interval: 1m
    input_series:
      - {series: 'quorate_tombstones_waiting_seconds{job="quorate", instance="a"}', values: 3500+60x5}
    alert_rule_test:
      - {alertname: QuorateTombstonesWait, eval_time: 1m}
      - alertname: QuorateTombstonesWait
        eval_time: 2m
        exp_alerts:
          - exp_labels: {job: quorate, severity: warning}
            exp_annotations:
              summary: Deleted keys have waited for a node or a link for more than an hour.
              next: kvctl cluster status
  - interval: 1m
    input_series:
      - {series: 'quorate_tombstones_behind{job="quorate", instance="a"}', values: 1x50}
      - {series: 'quorate_tombstones_behind{job="quorate", instance="b"}', values: 1x30 0x20}
    alert_rule_test:
      - {alertname: QuorateCollectionBehind, eval_time: 44m}
      - alertname: QuorateCollectionBehind
        eval_time: 46m
        exp_alerts:
          - exp_labels: {job: quorate, instance: a, severity: warning}
            exp_annotations:
              summary: Keys end faster than a collects them, so its disk may fill.
              next: kvctl cluster status
  - interval: 1m
    input_series:
      - {series: 'quorate_largest_leaf_records{job="quorate", instance="a"}', values: 999000+1000x20}
    alert_rule_test:
      - {alertname: QuorateGroupTooLarge, eval_time: 16m}
      - alertname: QuorateGroupTooLarge
        eval_time: 17m
        exp_alerts:
          - exp_labels: {job: quorate, severity: warning}
            exp_annotations:
              summary: A partition key has over a million keys, which slows their repair.
              next: kvctl key hot
  - interval: 1m
    input_series:
      - {series: 'quorate_index_builds_stalled{job="quorate", instance="a"}', values: 1x4 0 1x20}
      - {series: 'quorate_index_builds_stalled{job="quorate", instance="b"}', values: 0x26}
    alert_rule_test:
      - {alertname: QuorateIndexBuildStalled, eval_time: 20m}
      - alertname: QuorateIndexBuildStalled
        eval_time: 21m
        exp_alerts:
          - exp_labels: {job: quorate, severity: warning}
            exp_annotations:
              summary: The build of an index stands still, and the index answers no query until it is ready.
              next: kvctl index ls
  - interval: 1m
    input_series:
      - {series: 'quorate_link_buckets_not_carried{job="quorate", instance="a"}', values: 1x9 0x9 1x19}
      - {series: 'quorate_link_users_behind{job="quorate", instance="a"}', values: 0x39}
    alert_rule_test:
      - {alertname: QuorateLinkIncomplete, eval_time: 9m}
      - alertname: QuorateLinkIncomplete
        eval_time: 36m
        exp_alerts:
          - exp_labels: {job: quorate, severity: warning}
            exp_annotations:
              summary: A link does not carry a bucket that it should, or followed users differ.
              next: kvctl link status
  - interval: 1m
    input_series:
      - {series: 'quorate_link_lag_seconds{job="quorate", instance="a"}', values: 50x9 70x9}
      - {series: 'quorate_links_down{job="quorate", instance="a"}', values: 0x19}
      - {series: 'quorate_link_stuck_keys{job="quorate", instance="a"}', values: 0x19}
    alert_rule_test:
      - {alertname: QuorateLinkBehind, eval_time: 9m}
      - alertname: QuorateLinkBehind
        eval_time: 16m
        exp_alerts:
          - exp_labels: {job: quorate, severity: warning}
            exp_annotations:
              summary: A link to another cluster is down, more than a minute behind, or cannot send some keys.
              next: kvctl link status
  - interval: 1m
    input_series:
      - {series: 'quorate_scaling_needed_nodes{job="quorate", instance="a"}', values: 3x5 5x20}
      - {series: 'quorate_scaling_nodes{job="quorate", instance="a"}', values: 3x26}
    alert_rule_test:
      - {alertname: QuorateNodesNeeded, eval_time: 20m}
      - alertname: QuorateNodesNeeded
        eval_time: 22m
        exp_alerts:
          - exp_labels: {job: quorate, severity: warning}
            exp_annotations:
              summary: The cluster has had fewer nodes than it needs for 15 minutes.
              next: kvctl autoscale status
  # The clock of a falls an hour behind. That of b is off for one scrape, and that of c by half a second, which is no alarm.
  - interval: 1m
    input_series:
      - {series: 'quorate_clock_offset_seconds{job="quorate", instance="a"}', values: 0x4 -3600x9}
      - {series: 'quorate_clock_offset_seconds{job="quorate", instance="b"}', values: 0x7 5 0x5}
      - {series: 'quorate_clock_offset_seconds{job="quorate", instance="c"}', values: 0.5x14}
      - {series: 'quorate_clock_moves_total{job="quorate", instance="a"}', values: 0x9 1x4}
      - {series: 'quorate_link_clock_offset_seconds{job="quorate", instance="a"}', values: 1x4 60x9}
    alert_rule_test:
      - {alertname: QuorateClockWrong, eval_time: 4m}
      - {alertname: QuorateTimeJumped, eval_time: 9m}
      - {alertname: QuorateLinkClockWrong, eval_time: 4m}
      - alertname: QuorateClockWrong
        eval_time: 8m
        exp_alerts:
          - exp_labels: {job: quorate, instance: a, severity: warning}
            exp_annotations:
              summary: The clock of a differs from those of the other nodes by over a second, or none of them has confirmed it.
              next: kvctl cluster status
      - alertname: QuorateTimeJumped
        eval_time: 12m
        exp_alerts:
          - exp_labels: {job: quorate, severity: warning}
            exp_annotations:
              summary: The cluster's time has jumped, so values may have expired early or late.
              next: kvctl cluster status --wide
      - alertname: QuorateLinkClockWrong
        eval_time: 8m
        exp_alerts:
          - exp_labels: {job: quorate, severity: warning}
            exp_annotations:
              summary: The time of a linked cluster differs from this one's by over two seconds.
              next: kvctl link status
  # From the third minute on, rescued writes wait, machines are missing, and two more are down.
  - interval: 1m
    input_series:
      - {series: 'quorate_rescued_keys{job="quorate", instance="a"}', values: 0x2 2x20}
      - {series: 'quorate_members_lost{job="quorate", instance="a"}', values: 0x2 2x20}
      - {series: 'quorate_members_down_together{job="quorate", instance="a"}', values: 0x2 2x20}
    alert_rule_test:
      - {alertname: QuorateRescuedWrites, eval_time: 7m}
      - alertname: QuorateRescuedWrites
        eval_time: 9m
        exp_alerts:
          - exp_labels: {job: quorate, severity: critical}
            exp_annotations:
              summary: A node has acknowledged writes that only its former disk had. They wait until you apply or discard them.
              next: kvctl rescue ls
      - {alertname: QuorateClusterShrunk, eval_time: 7m}
      - alertname: QuorateClusterShrunk
        eval_time: 9m
        exp_alerts:
          - exp_labels: {job: quorate, severity: warning}
            exp_annotations:
              summary: The cluster has replaced a dead node, and no machine has joined in its place.
              next: kvctl cluster status
      - {alertname: QuorateReplacementBlocked, eval_time: 17m}
      - alertname: QuorateReplacementBlocked
        eval_time: 19m
        exp_alerts:
          - exp_labels: {job: quorate, severity: critical}
            exp_annotations:
              summary: Several nodes are down, so the cluster replaces none of them.
              next: kvctl cluster status
  # A node is overdue from the third minute on, and becomes vacant in the twentieth.
  - interval: 1m
    input_series:
      - {series: 'quorate_members_overdue{job="quorate", instance="a"}', values: 0x2 1x16 0x5}
      - {series: 'quorate_members_vacant{job="quorate", instance="a"}', values: 0x19 1x5}
    alert_rule_test:
      - {alertname: QuorateNodeNotReplaced, eval_time: 17m}
      - {alertname: QuorateNodeVacant, eval_time: 19m}
      - alertname: QuorateNodeNotReplaced
        eval_time: 19m
        exp_alerts:
          - exp_labels: {job: quorate, severity: critical}
            exp_annotations:
              summary: A node has been down for longer than replace-after, and the cluster cannot replace it. The status says why.
              next: kvctl cluster status
      - {alertname: QuorateNodeNotReplaced, eval_time: 21m}
      - alertname: QuorateNodeVacant
        eval_time: 21m
        exp_alerts:
          - exp_labels: {job: quorate, severity: critical}
            exp_annotations:
              summary: The cluster has given up the disk of a node. Its keys lack a replica until its machine, or a new one, starts.
              next: kvctl cluster status
  # Each wait lasts, while its controller runs for only three minutes of every nine.
  - interval: 1m
    input_series:
      - {series: 'quorate_controller_waits{job="quorate", reason="disk", subject="x"}', values: &restarts 1x2 stale _x5 1x2 stale _x5 1x2 stale _x5 1x2 stale _x5 1x2 stale _x5 1x2 stale _x5 1x2 stale _x5 1x2 stale _x5 1x2 stale _x5 1x2 stale _x5 1x2 stale _x5 1x2 stale _x5 1x2 stale _x5 1x2 stale _x5}
      - {series: 'quorate_controller_waits{job="quorate", reason="pod", subject="x"}', values: *restarts}
      - {series: 'quorate_controller_waits{job="quorate", reason="volume", subject="x"}', values: *restarts}
      - {series: 'quorate_controller_waits{job="quorate", reason="restart", subject="x"}', values: *restarts}
      - {series: 'quorate_controller_waits{job="quorate", reason="token", subject="x"}', values: *restarts}
      - {series: 'quorate_controller_waits{job="quorate", reason="installation", subject="x"}', values: *restarts}
      - {series: 'quorate_controller_waits{job="quorate", reason="scaling", subject="x"}', values: *restarts}
      - {series: 'quorate_controller_waits{job="quorate", reason="call", subject="x"}', values: *restarts}
      - {series: 'quorate_autoscale_last_look_seconds{job="quorate"}', values: 0+60x10 stale}
    alert_rule_test:
      - {alertname: QuorateDiskKept, eval_time: 29m}
      - alertname: QuorateDiskKept
        eval_time: 31m
        exp_alerts:
          - exp_labels: {job: quorate, severity: warning, subject: x}
            exp_annotations:
              summary: The controller keeps x, which may have the only copy of writes. Its log says why, and names the command that ends the wait.
              next: kvctl cluster status
      - {alertname: QuoratePodAway, eval_time: 29m}
      - alertname: QuoratePodAway
        eval_time: 31m
        exp_alerts:
          - exp_labels: {job: quorate, severity: critical, subject: x}
            exp_annotations:
              summary: The pod x is not ready, which blocks all drains and restarts.
              next: kubectl describe pod x
      - {alertname: QuorateVolumeNotGrown, eval_time: 29m}
      - alertname: QuorateVolumeNotGrown
        eval_time: 31m
        exp_alerts:
          - exp_labels: {job: quorate, severity: warning, subject: x}
            exp_annotations:
              summary: The volume of x is smaller than its claim asks.
              next: kubectl describe pvc x
      - {alertname: QuorateRestartWaits, eval_time: 59m}
      - alertname: QuorateRestartWaits
        eval_time: 61m
        exp_alerts:
          - exp_labels: {job: quorate, severity: warning, subject: x}
            exp_annotations:
              summary: The pod x is outdated and cannot restart.
              next: kvctl cluster status
      - {alertname: QuorateTokenRevoked, eval_time: 29m}
      - alertname: QuorateTokenRevoked
        eval_time: 31m
        exp_alerts:
          - exp_labels: {job: quorate, severity: warning, subject: x}
            exp_annotations:
              summary: The token in the Secret x is no longer valid. Remove it there to get a new one.
              next: kubectl edit secret x
      - {alertname: QuorateInstallationIncomplete, eval_time: 29m}
      - alertname: QuorateInstallationIncomplete
        eval_time: 31m
        exp_alerts:
          - exp_labels: {job: quorate, severity: warning}
            exp_annotations:
              summary: The installation is not as its values say.
              next: kubectl logs -l app.kubernetes.io/component=controller
      - {alertname: QuorateScalingWaits, eval_time: 119m}
      - alertname: QuorateScalingWaits
        eval_time: 121m
        exp_alerts:
          - exp_labels: {job: quorate, severity: warning}
            exp_annotations:
              summary: Nodes cannot join or leave, or a machine brings no node.
              next: kvctl autoscale status
      - {alertname: QuorateControllerFails, eval_time: 29m}
      - alertname: QuorateControllerFails
        eval_time: 31m
        exp_alerts:
          - exp_labels: {job: quorate, severity: warning}
            exp_annotations:
              summary: Calls of the controller keep failing or being refused. Its log names them.
              next: kvctl autoscale status
      - {alertname: QuorateControllerDown, eval_time: 39m}
      - alertname: QuorateControllerDown
        eval_time: 42m
        exp_alerts:
          - exp_labels: {job: quorate, severity: warning}
            exp_annotations:
              summary: The controller has not observed the cluster for half an hour, so nothing restarts, scales or replaces its machines.
              next: kvctl autoscale status
