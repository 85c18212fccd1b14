# Alerting rules for Prometheus. They expect the nodes in a job named quorate. The files *.test.yaml have a case for each.
groups:
  - name: quorate
    rules:
      - alert: QuorateNodeNotScraped
        expr: up{job="quorate"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not answer Prometheus."
          next: kvctl cluster status
      - alert: QuorateNodeUnreachable
        # In a rolling restart some node is always shut down, but each start of a node begins the wait again.
        expr: >-
          max by (job) (quorate_members_down + quorate_members_local_unreachable) > 0
          or (max by (job) (quorate_members_shutdown) > 0 unless min by (job) (process_uptime_seconds) < 120)
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: A node is down, or some nodes cannot reach it.
          next: kvctl cluster status
      - alert: QuorateNodeNotReplaced
        # The wait leaves an autoscaler the time to bring a machine.
        expr: max by (job) (quorate_members_overdue) > 0
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: A node has been down for longer than replace-after, and the cluster cannot replace it. The status says why.
          next: kvctl cluster status
      - alert: QuorateNodeVacant
        expr: max by (job) (quorate_members_vacant) > 0
        labels: {severity: critical}
        annotations:
          summary: The cluster has given up the disk of a node. Its keys lack a replica until its machine, or a new one, starts.
          next: kvctl cluster status
      - alert: QuorateRescuedWrites
        expr: max by (job) (quorate_rescued_keys) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: A node has acknowledged writes that only its former disk had. They wait until you apply or discard them.
          next: kvctl rescue ls
      - alert: QuorateClusterShrunk
        expr: max by (job) (quorate_members_lost) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The cluster has replaced a dead node, and no machine has joined in its place.
          next: kvctl cluster status
      - alert: QuorateReplacementBlocked
        expr: max by (job) (quorate_members_down_together) > 0
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: Several nodes are down, so the cluster replaces none of them.
          next: kvctl cluster status
      - alert: QuorateOperationsFail
        expr: >-
          sum by (job) (rate(quorate_client_unavailable_total[2m]))
          / sum by (job) (rate(quorate_client_get_seconds_count[2m]) + rate(quorate_client_write_seconds_count[2m])) > 0.001
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: More than 0.1 % of the operations fail because too few replicas answer in time.
          next: kvctl top
      - alert: QuorateRequestsRefused
        expr: rate(quorate_client_overloaded_total[2m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is overloaded and refuses requests."
          next: kvctl key hot
      - alert: QuorateSlow
        expr: >-
          histogram_quantile(0.99, sum by (job, instance, le)
          (rate(quorate_client_get_seconds_bucket[5m]) + rate(quorate_client_write_seconds_bucket[5m]))) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The p99 of {{ $labels.instance }} is above 100 ms."
          next: kvctl top --sort p99
      - alert: QuorateNodeLimps
        # The minute is a sum over five, so a node that limps on and off or changes its cause counts too. The label is the cause with the most time.
        expr: >-
          topk by (job, instance) (1, increase(quorate_limping_seconds_total[5m]))
          and on (job, instance) sum by (job, instance) (increase(quorate_limping_seconds_total[5m])) > 60
          and on (job, instance) increase(quorate_limping_seconds_total[2m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is much slower than its peers, and clients avoid it. The cause: {{ $labels.cause }}."
          next: kvctl cluster status
      - alert: QuorateDiskLow
        expr: >-
          quorate_storage_free_disk_bytes / quorate_storage_disk_bytes < 0.15
          or quorate_storage_data_file_bytes / quorate_storage_limit_bytes > 0.85
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has less than 15 % of its disk or of storage.map left."
          next: kvctl top --sort disk
      - alert: QuorateDiskFull
        expr: quorate_storage_refuses_puts == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} refuses puts because its disk is full."
          next: kvctl cluster status
      - alert: QuorateMachineTooSmall
        expr: quorate_storage_warnings > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has too little memory, or too low a limit of open files or memory maps, for its data."
          next: kvctl node status
      - alert: QuorateHintsOld
        expr: quorate_hint_oldest_seconds > 3600
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has kept hints for more than an hour. Start or replace their owner."
          next: kvctl hints ls
      - alert: QuorateRecoveryLong
        # Fetched keys are no progress if no slot was finished in 12 hours.
        expr: >-
          (quorate_recovering_slots > 0 unless rate(quorate_anti_entropy_keys_pulled_total[10m]) > 1)
          or (quorate_recovering_slots offset 12h > 0 and changes(quorate_recovering_slots[12h]) == 0)
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has hardly advanced in restoring its data for an hour. Stop no other node."
          next: kvctl repair status
      - alert: QuorateNodeCannotVote
        expr: quorate_ring_refused + quorate_ring_abstaining > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} refuses the ring of the voters, or cannot recover its votes. Changes of the cluster may fail."
          next: kvctl cluster status
      - alert: QuorateDamagedRecords
        expr: increase(quorate_records_damaged_total[1h]) + increase(quorate_scrub_records_damaged_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has found damaged records. Other owners replace them; check its disk."
          next: kvctl repair status
      - alert: QuorateDamagedFile
        expr: increase(quorate_storage_runs_damaged_total[1h]) > 0 or quorate_spans_damaged > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has found a damaged file. It repairs the file by itself; check its disk."
          next: kvctl repair status
      - alert: QuorateQueryIndexDamaged
        expr: quorate_order_leaves_unlisted > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot repair its index of sort keys, and answers no queries of some partition keys."
          next: kvctl cluster status
      - alert: QuorateKeysLost
        expr: quorate_lost_slots + quorate_lost_records > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} may have lost keys without another replica. They fail until you accept the loss."
          next: kvctl repair status
      - alert: QuorateDefect
        expr: quorate_defects_total + quorate_dot_conflict_total > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has met a defect, or two values with one version. Report it with the node's log."
          next: kvctl top
      - alert: QuorateCertificateExpires
        expr: quorate_tls_certificate_warnings > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A certificate of {{ $labels.instance }} expires soon, or its new files cannot be used."
          next: kvctl cluster status
      - alert: QuorateUpgradeUnfinished
        expr: min by (job) (quorate_ring_levels_behind) > 0
        for: 7d
        labels: {severity: warning}
        annotations:
          summary: All nodes have run a newer release for a week, and its features are still off.
          next: kvctl cluster upgrade
      - alert: QuorateTombstonesWait
        expr: max by (job) (quorate_tombstones_waiting_seconds) > 3600
        labels: {severity: warning}
        annotations:
          summary: Deleted keys have waited for a node or a link for more than an hour.
          next: kvctl cluster status
      - alert: QuorateCollectionBehind
        # One run that is behind follows any large delete, and takes less than this.
        expr: quorate_tombstones_behind > 0
        for: 45m
        labels: {severity: warning}
        annotations:
          summary: Keys end faster than {{ $labels.instance }} collects them, so its disk may fill.
          next: kvctl cluster status
      - alert: QuorateGroupTooLarge
        expr: max by (job) (quorate_largest_leaf_records) > 1000000
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A partition key has over a million keys, which slows their repair.
          next: kvctl key hot
      - alert: QuorateIndexBuildStalled
        expr: max by (job) (quorate_index_builds_stalled) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The build of an index stands still, and the index answers no query until it is ready.
          next: kvctl index ls
      - alert: QuorateLinkIncomplete
        expr: max by (job) (quorate_link_buckets_not_carried > 0 or quorate_link_users_behind > 0)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A link does not carry a bucket that it should, or followed users differ.
          next: kvctl link status
      - alert: QuorateLinkBehind
        expr: max by (job) (quorate_link_lag_seconds > 60 or quorate_links_down > 0 or quorate_link_stuck_keys > 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A link to another cluster is down, more than a minute behind, or cannot send some keys.
          next: kvctl link status
      - alert: QuorateClockWrong
        expr: abs(quorate_clock_offset_seconds) > 1 or quorate_clock_disagreement_seconds > 1 or quorate_clock_unconfirmed > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from those of the other nodes by over a second, or none of them has confirmed it."
          next: kvctl cluster status
      - alert: QuorateTimeJumped
        expr: max by (job) (increase(quorate_clock_moves_total[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: The cluster's time has jumped, so values may have expired early or late.
          next: kvctl cluster status --wide
      - alert: QuorateLinkClockWrong
        expr: max by (job) (quorate_link_clock_offset_seconds) > 2
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: The time of a linked cluster differs from this one's by over two seconds.
          next: kvctl link status
      - alert: QuorateSnapshotOld
        # For a nightly job. The age counts from the start of a snapshot, so this leaves six hours for the upload.
        expr: min by (job) (quorate_snapshot_stored_age_seconds >= 0) > 30 * 3600
        labels: {severity: warning}
        annotations:
          summary: The last good snapshot in the store is over 30 hours old.
          next: kvctl snapshot ls --stored
      - alert: QuorateSnapshotMissing
        expr: max by (job) (quorate_snapshot_stored_age_seconds and quorate_snapshot_store_configured == 1) < 0
        for: 30h
        labels: {severity: warning}
        annotations:
          summary: The nodes have a store, and for 30 hours have found no good snapshot of this cluster in it.
          next: kvctl snapshot ls --stored
      - alert: QuorateNodesNeeded
        expr: max by (job) (quorate_scaling_needed_nodes - quorate_scaling_nodes) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The cluster has had fewer nodes than it needs for 15 minutes.
          next: kvctl autoscale status
      # A controller forgets how long it has waited when it restarts. The ten minutes bridge that gap, and count towards each alert's time.
      - alert: QuorateDiskKept
        expr: max by (job, subject) (max_over_time(quorate_controller_waits{reason="disk"}[10m])) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: The controller keeps {{ $labels.subject }}, which may have the only copy of writes. Its log says why, and names the command that ends the wait.
          next: kvctl cluster status
      - alert: QuoratePodAway
        expr: max by (job, subject) (max_over_time(quorate_controller_waits{reason="pod"}[10m])) > 0
        for: 30m
        labels: {severity: critical}
        annotations:
          summary: The pod {{ $labels.subject }} is not ready, which blocks all drains and restarts.
          next: kubectl describe pod {{ $labels.subject }}
      - alert: QuorateVolumeNotGrown
        expr: max by (job, subject) (max_over_time(quorate_controller_waits{reason="volume"}[10m])) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: The volume of {{ $labels.subject }} is smaller than its claim asks.
          next: kubectl describe pvc {{ $labels.subject }}
      - alert: QuorateRestartWaits
        expr: max by (job, subject) (max_over_time(quorate_controller_waits{reason="restart"}[10m])) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: The pod {{ $labels.subject }} is outdated and cannot restart.
          next: kvctl cluster status
      - alert: QuorateTokenRevoked
        expr: max by (job, subject) (max_over_time(quorate_controller_waits{reason="token"}[10m])) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: The token in the Secret {{ $labels.subject }} is no longer valid. Remove it there to get a new one.
          next: kubectl edit secret {{ $labels.subject }}
      - alert: QuorateInstallationIncomplete
        expr: max by (job) (max_over_time(quorate_controller_waits{reason="installation"}[10m])) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: The installation is not as its values say.
          next: kubectl logs -l app.kubernetes.io/component=controller
      - alert: QuorateScalingWaits
        expr: max by (job) (max_over_time(quorate_controller_waits{reason="scaling"}[10m])) > 0
        for: 2h
        labels: {severity: warning}
        annotations:
          summary: Nodes cannot join or leave, or a machine brings no node.
          next: kvctl autoscale status
      - alert: QuorateControllerFails
        expr: max by (job) (max_over_time(quorate_controller_waits{reason="call"}[10m])) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: Calls of the controller keep failing or being refused. Its log names them.
          next: kvctl autoscale status
      - alert: QuorateControllerDown
        expr: time() - max by (job) (max_over_time(quorate_autoscale_last_look_seconds[12h])) > 600
        for: 20m
        labels: {severity: warning}
        annotations:
          summary: The controller has not observed the cluster for half an hour, so nothing restarts, scales or replaces its machines.
          next: kvctl autoscale status
