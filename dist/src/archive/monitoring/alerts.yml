# Prometheus rules for Pharos. The job's name must contain "pharos". See docs/operations/monitoring.md.
groups:
  - name: pharos
    rules:
      # A replica's own metrics lack the group's name, so these rules take it from the label node_id of another metric.
      - record: pharos:masters:count
        expr: |
          sum by (job, namespace, release, cluster, node_id) (
            pharos_replica_master * on (job, namespace, instance) group_left (cluster, node_id) (rocketmq_broker_permission >= bool 0)
          )
      - record: pharos:healthy_replicas:count
        expr: |
          sum by (job, namespace, release, cluster, node_id) (
            pharos_replica_healthy * on (job, namespace, instance) group_left (cluster, node_id) (rocketmq_broker_permission >= bool 0)
          )
      - record: pharos:following_standbys:count
        expr: |
          sum by (job, namespace, release, cluster, node_id) (
            pharos_mirror_standby * on (job, namespace, instance) pharos_replica_healthy
              * on (job, namespace, instance) group_left (cluster, node_id) (rocketmq_broker_permission >= bool 0)
          )
      - record: pharos:permission:max
        expr: max by (job, namespace, release, cluster, node_id) (rocketmq_broker_permission)
      - record: pharos:servers_up:count
        expr: sum by (job, namespace, release) (up{job=~".*pharos.*"})

      # Dead servers export nothing, and Kubernetes also drops their targets. The next two rules look for what has vanished.
      - alert: PharosClusterDown
        expr: pharos:servers_up:count == 0 or (last_over_time(pharos:servers_up:count[1d]) unless pharos:servers_up:count)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "No server of the cluster responds to scrapes."
          runbook: docs/operations/monitoring.md#pharosclusterdown

      # A drained group has lost the write permission, whose bit is 2.
      - alert: PharosGroupDown
        expr: last_over_time(pharos:permission:max[1d]) % 4 >= 2 unless pharos:permission:max
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "No broker of {{ $labels.node_id }} responds, so its messages are unavailable."
          runbook: docs/operations/monitoring.md#pharosgroupdown

      - alert: PharosGroupMissing
        expr: min by (job, namespace, release, cluster, broker) (pharos_missing_broker_groups) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.broker }} is in the roster but not registered, so its messages are unavailable."
          runbook: docs/operations/monitoring.md#pharosgroupmissing

      - alert: PharosDuplicateBroker
        expr: max by (job, namespace, release, broker, addresses) (pharos_duplicate_brokers) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The brokers at {{ $labels.addresses }} are both {{ $labels.broker }}."
          runbook: docs/operations/monitoring.md#pharosduplicatebroker

      - alert: PharosStoreReplaced
        expr: max by (job, namespace, release, cluster, broker) (pharos_replaced_broker_stores) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The master of {{ $labels.broker }} has another store, so its earlier messages are unavailable."
          runbook: docs/operations/monitoring.md#pharosstorereplaced

      - alert: PharosTooFewReplicas
        expr: |
          count by (job, namespace, release, cluster, node_id) (
            rocketmq_broker_permission
            and on (job, namespace, instance) pharos_replica_master == 1
            and on (job, namespace, instance) pharos_replica_healthy == 0
          )
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The master of {{ $labels.node_id }} lacks the slaves that it needs, so sends to it fail."
          runbook: docs/operations/monitoring.md#pharostoofewreplicas

      - alert: PharosNoNameServer
        expr: pharos_name_servers{registered="true"} == 0 and ignoring (registered) pharos_name_servers{registered="false"} > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is registered with no name server, so clients cannot find it."
          runbook: docs/operations/monitoring.md#pharosnonameserver

      - alert: PharosServerDown
        expr: up{job=~".*pharos.*"} == 0
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not respond to scrapes."
          runbook: docs/operations/monitoring.md#pharosserverdown

      - alert: PharosNoMaster
        expr: pharos:masters:count == 0 unless pharos:following_standbys:count > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node_id }} has no master, so sends to it fail."
          runbook: docs/operations/monitoring.md#pharosnomaster

      - alert: PharosReplicaMissing
        expr: pharos:healthy_replicas:count < max_over_time(pharos:healthy_replicas:count[1d])
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node_id }} has lost a replica."
          runbook: docs/operations/monitoring.md#pharosreplicamissing

      - alert: PharosReplicaUnhealthy
        expr: pharos_replica_healthy == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not replicate."
          runbook: docs/operations/monitoring.md#pharosreplicaunhealthy

      - alert: PharosNoControllerLeader
        expr: max by (job, namespace, release) (pharos_controller_leader) == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The controllers have no leader, so no failover can happen."
          runbook: docs/operations/monitoring.md#pharosnocontrollerleader

      - alert: PharosControllerUnhealthy
        expr: pharos_controller_healthy == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The controller on {{ $labels.instance }} is unhealthy."
          runbook: docs/operations/monitoring.md#pharoscontrollerunhealthy

      # A change of region raises the epoch by about a million.
      - alert: PharosFrequentElections
        expr: max by (job, namespace, release, broker_name) (delta(pharos_controller_master_epoch[15m])) > 5 < 100000
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.broker_name }} changes its master often."
          runbook: docs/operations/monitoring.md#pharosfrequentelections

      - alert: PharosMirrorLag
        expr: pharos_mirror_lag_seconds > 60
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Region {{ $labels.standby_region }} lags behind {{ $labels.instance }}, so a disaster would lose messages."
          runbook: docs/operations/monitoring.md#pharosmirrorlag

      - alert: PharosBrokerNotRegistered
        expr: pharos_name_servers{registered="false"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is missing from a name server."
          runbook: docs/operations/monitoring.md#pharosbrokernotregistered

      - alert: PharosStoreRejectsSends
        expr: pharos_store_refusing == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} rejects sends because its disk is full or failing."
          runbook: docs/operations/monitoring.md#pharosstorerejectssends

      - alert: PharosDiskFilling
        expr: pharos_disk_used_percent > 80
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} is over 80% full."
          runbook: docs/operations/monitoring.md#pharosdiskfilling

      - alert: PharosCorruptMessages
        expr: pharos_damaged_messages > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has corrupt messages."
          runbook: docs/operations/monitoring.md#pharoscorruptmessages

      - alert: PharosMemoryBudgetNearlyUsed
        expr: sum without (table) (pharos_memory_used_bytes) / pharos_memory_budget_bytes > 0.75
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses over 75% of its memory budget."
          runbook: docs/operations/monitoring.md#pharosmemorybudgetnearlyused

      - alert: PharosLimitNearlyReached
        expr: pharos_limit_used_ratio > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses over 80% of its limit for {{ $labels.limit }}."
          runbook: docs/operations/monitoring.md#pharoslimitnearlyreached

      - alert: PharosMetricsStale
        expr: pharos_metrics_stale_seconds > 120
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} serves old metrics, so its other alerts cannot fire."
          runbook: docs/operations/monitoring.md#pharosmetricsstale

      - alert: PharosConsumerLagging
        expr: |
          max by (job, namespace, release, topic, consumer_group) (
            rocketmq_consumer_lag_latency_milliseconds and on (job, namespace, instance) pharos_replica_master == 1
          ) > 600000
          unless on (job, namespace, release, consumer_group) (pharos_group_paused and on (job, namespace, instance) pharos_replica_master == 1)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.consumer_group }} is over 10 minutes behind in {{ $labels.topic }}."
          runbook: docs/operations/monitoring.md#pharosconsumerlagging

      # The range bridges a change of master, and a download from tiered storage.
      - alert: PharosUnreadMessagesAtRisk
        expr: max by (job, namespace, release, topic, consumer_group, cause) (max_over_time(pharos_backlog_at_risk_messages[3m])) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.consumer_group }} will soon lose unread messages of {{ $labels.topic }}; the cause is the {{ $labels.cause }}."
          runbook: docs/operations/monitoring.md#pharosunreadmessagesatrisk

      - alert: PharosGroupHoldsLog
        expr: max by (job, namespace, release, topic, consumer_group) (max_over_time(pharos_hold_log_bytes[3m]))
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.consumer_group }} keeps {{ $labels.topic }} beyond its retention, and with it {{ $value | humanize1024 }}B of the commit log."
          runbook: docs/operations/monitoring.md#pharosgroupholdslog

      - alert: PharosGroupPaused
        expr: max by (job, namespace, release, consumer_group) (pharos_group_paused) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.consumer_group }} is paused."
          runbook: docs/operations/monitoring.md#pharosgrouppaused

      - alert: PharosStuckQueues
        expr: pharos_stuck_queues > 0 or pharos_stalled_queues > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has queues in which consumers make no progress."
          runbook: docs/operations/monitoring.md#pharosstuckqueues

      - alert: PharosMessagesSkipped
        expr: |
          increase(pharos_passed_over_messages[10m]) > 0
          or (pharos_passed_over_messages > 0 unless pharos_passed_over_messages offset 10m)
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.consumer_group }} skips messages, because its members subscribe differently."
          runbook: docs/operations/monitoring.md#pharosmessagesskipped

      - alert: PharosWritesFenced
        expr: max by (job, namespace, release) (pharos_fences) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "A fence has stopped writes for an hour."
          runbook: docs/operations/monitoring.md#pharoswritesfenced

      - alert: PharosDeadLetters
        expr: |
          increase(rocketmq_send_to_dlq_messages_total[10m]) > 0
          or (rocketmq_send_to_dlq_messages_total > 0 unless rocketmq_send_to_dlq_messages_total offset 10m)
        labels: {severity: warning}
        annotations:
          summary: "Messages of {{ $labels.consumer_group }} became dead letters."
          runbook: docs/operations/monitoring.md#pharosdeadletters

      - alert: PharosTransactionsDiscarded
        expr: |
          increase(pharos_discarded_transactions_total[10m]) > 0
          or (pharos_discarded_transactions_total > 0 unless pharos_discarded_transactions_total offset 10m)
        labels: {severity: warning}
        annotations:
          summary: "Transactions of {{ $labels.topic }} were discarded."
          runbook: docs/operations/monitoring.md#pharostransactionsdiscarded

      - alert: PharosTimersLate
        expr: rocketmq_timer_dequeue_latency_milliseconds > 10000 and on (job, namespace, instance) pharos_replica_master == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} delivers timed messages late."
          runbook: docs/operations/monitoring.md#pharostimerslate

      - alert: PharosRequestsDenied
        expr: |
          rate(pharos_requests_not_allowed_total[2m]) > 0
          or sum without (cause, served) (rate(pharos_access_denials_total{served="false"}[2m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps denying requests."
          runbook: docs/operations/monitoring.md#pharosrequestsdenied

      - alert: PharosJobFailing
        expr: pharos_failing_jobs > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A background job of {{ $labels.instance }} keeps failing."
          runbook: docs/operations/monitoring.md#pharosjobfailing

      - alert: PharosGroupBehind
        expr: pharos_catalog_behind > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has not applied all cluster-wide changes."
          runbook: docs/operations/monitoring.md#pharosgroupbehind

      - alert: PharosChangeNeedsDecision
        expr: pharos_catalog_conflicts > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "On {{ $labels.instance }}, {{ $labels.change }} waits for pharos broker resolve: --keep keeps the messages, and --apply gives them up."
          runbook: docs/operations/monitoring.md#pharoschangeneedsdecision

      - alert: PharosCertificateExpiring
        expr: pharos_tls_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The TLS certificate of {{ $labels.instance }} ends within 14 days."
          runbook: docs/operations/monitoring.md#pharoscertificateexpiring

      - alert: PharosTierFailing
        expr: pharos_tier_healthy == 0 or rate(pharos_tier_read_failures_total[2m]) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot use tiered storage."
          runbook: docs/operations/monitoring.md#pharostierfailing

      - alert: PharosUploadLagging
        expr: |
          pharos_tier_upload_lag_seconds > 2 * pharos_tier_window_seconds + 60
          and on (job, namespace, instance) pharos_replica_master == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uploads too slowly."
          runbook: docs/operations/monitoring.md#pharosuploadlagging
