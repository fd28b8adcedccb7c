# Alerts for Prometheus: add this file to 'rule_files'. docs/operations/monitoring.md explains each alert and its remedy.
groups:
  - name: consort
    rules:
      - alert: ConsortNodeNotInGroup
        expr: consort_group_primary == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.instance }} is not in group {{ $labels.group }}, or the group is blocked there"
      - alert: ConsortViewsDiffer
        expr: max by (group) (consort_group_view_number) != min by (group) (consort_group_view_number)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Nodes of group {{ $labels.group }} are in different views: the network is partitioned, or a node hangs"
      - alert: ConsortDeliveryStalled
        expr: consort_delivery_gap_seconds > 10
        labels: {severity: critical}
        annotations:
          summary: "A submission at {{ $labels.instance }} to group {{ $labels.group }} has waited for {{ $value }} s"
      - alert: ConsortDiskFailing
        expr: consort_storage_failing == 1
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} is failing; the node takes no part in decisions of group {{ $labels.group }}"
      - alert: ConsortStateRescued
        expr: consort_group_rescue_files > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has a rescue file with state that group {{ $labels.group }} may lack"
      - alert: ConsortForgedFrames
        expr: increase(consort_forged_frames_total[15m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "Forged or altered frames were received by {{ $labels.instance }}"
      - alert: ConsortCertificateUnusable
        expr: consort_node_problems{code="certificate_unusable"} > 0 or consort_transport_tls_expiry_timestamp_seconds < time()
        labels: {severity: critical}
        annotations:
          summary: "A certificate of {{ $labels.instance }} has expired or is not trusted, so new connections fail"
      - alert: ConsortCertificateNotRenewed
        expr: consort_node_problems{code=~"certificate_expiring|certificate_rejected"} > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} reports {{ $labels.code }}"
      - alert: ConsortServiceDown
        expr: max by (group, service) (consort_standby_active) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No candidate runs the standby service {{ $labels.service }}"
      - alert: ConsortServiceWithoutStandby
        expr: max by (group, service) (consort_standby_ready_candidates) == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "No candidate is ready to take over the standby service {{ $labels.service }}"
      - alert: ConsortCheckpointOld
        expr: consort_job_checkpoint_age_seconds > 6 * 3600
        labels: {severity: warning}
        annotations:
          summary: "Job {{ $labels.id }} has had no checkpoint for {{ $value | humanizeDuration }}"
      - alert: ConsortVoterMissing
        expr: consort_group_condition{condition="voter_missing"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} misses a voter of group {{ $labels.group }}"
      - alert: ConsortNoFailureTolerance
        # This alert does not fire for a group that could not tolerate a failure at any time in the last seven days.
        expr: consort_group_failure_tolerance == 0 and consort_group_primary == 1 and max_over_time(consort_group_failure_tolerance[7d]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "One more failure can block group {{ $labels.group }}"
      - alert: ConsortStoreNearlyFull
        expr: consort_group_condition{condition="store_nearly_full"} == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The state of group {{ $labels.group }} takes at least 90 % of its memory budget"
      - alert: ConsortNodeProblem
        # The conditions of groups have their own alerts.
        expr: consort_node_problems{code=~"starting|group_not_open|(extension|configuration|component|bundle|check)_.*", severity!="notice"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} reports the problem {{ $labels.code }}"
      - alert: ConsortGroupCondition
        # The excluded conditions have their own alerts.
        expr: consort_group_condition{condition!~"unavailable|disk_failing|not_voting|voter_missing|store_nearly_full|certificate_.*"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} reports {{ $labels.condition }} for group {{ $labels.group }}"
      - alert: ConsortGroupBlocked
        expr: increase(consort_group_blocked_seconds_total[15m]) > 30
        labels: {severity: warning}
        annotations:
          summary: "Group {{ $labels.group }} was blocked for {{ $value }} s of the last 15 min at {{ $labels.instance }}"
      - alert: ConsortNodeFlapping
        expr: increase(consort_group_rejoins_total[15m]) > 3
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} repeatedly loses its membership in group {{ $labels.group }}"
      - alert: ConsortLeaderChanges
        expr: increase(consort_group_leader_changes_total[15m]) > 3
        labels: {severity: warning}
        annotations:
          summary: "Group {{ $labels.group }} changes its leader repeatedly"
      - alert: ConsortProcessPauses
        expr: increase(consort_group_pauses_total[15m]) > 3
        labels: {severity: warning}
        annotations:
          summary: "The process at {{ $labels.instance }} pauses repeatedly"
      - alert: ConsortSlowDelivery
        expr: histogram_quantile(0.99, sum by (group, le) (rate(consort_delivery_latency_seconds_bucket[5m]))) > 0.25
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The p99 delivery latency of group {{ $labels.group }} is {{ $value }} s"
      - alert: ConsortSlowDisk
        expr: histogram_quantile(0.99, sum by (group, instance, le) (rate(consort_storage_fsync_seconds_bucket[5m]))) > 0.05
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The p99 fsync latency of {{ $labels.instance }} is {{ $value }} s"
      - alert: ConsortNodeOverloaded
        expr: rate(consort_inbox_refusals_total[5m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has no room for more submissions to group {{ $labels.group }}"
      - alert: ConsortSlowCallbacks
        expr: increase(consort_callbacks_lags_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Group {{ $labels.group }} is waiting for application callbacks at {{ $labels.instance }}"
      - alert: ConsortAuthenticationFailures
        expr: increase(consort_transport_denied_handshakes_total[15m]) > 10
        labels: {severity: warning}
        annotations:
          summary: "Connections to {{ $labels.instance }} are refused because they lack the right secret or certificate"
