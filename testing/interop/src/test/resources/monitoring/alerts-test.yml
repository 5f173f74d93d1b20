# Each alert is silent for 20 minutes of healthy samples, and fires after the fault that follows.
rule_files: [../../../../../../dist/src/archive/monitoring/alerts.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - {series: 'up{job="pharos",instance="a"}', values: 1x20 0x20}
    alert_rule_test:
      - {alertname: PharosServerDown, eval_time: 20m}
      - alertname: PharosServerDown
        eval_time: 28m
        exp_alerts:
          - exp_labels: {severity: warning, job: pharos, instance: a}
            exp_annotations:
              summary: a does not respond to scrapes.
              runbook: docs/operations/monitoring.md#pharosserverdown
  - interval: 1m
    input_series:
      - {series: 'pharos_replica_master{job="pharos",instance="a"}', values: 1x20 0x20}
      - {series: 'pharos_replica_master{job="pharos",instance="b"}', values: 0x41}
      - {series: 'rocketmq_broker_permission{job="pharos",instance="a",cluster="c",node_id="broker-a"}', values: 6x41}
      - {series: 'rocketmq_broker_permission{job="pharos",instance="b",cluster="c",node_id="broker-a"}', values: 6x41}
    alert_rule_test:
      - {alertname: PharosNoMaster, eval_time: 20m}
      - alertname: PharosNoMaster
        eval_time: 28m
        exp_alerts:
          - exp_labels: {severity: critical, job: pharos, cluster: c, node_id: broker-a}
            exp_annotations:
              summary: broker-a has no master, so sends to it fail.
              runbook: docs/operations/monitoring.md#pharosnomaster
  - interval: 1m
    input_series:
      - {series: 'pharos_replica_healthy{job="pharos",instance="a"}', values: 1x41}
      - {series: 'pharos_replica_healthy{job="pharos",instance="b"}', values: 1x20 stale}
      - {series: 'rocketmq_broker_permission{job="pharos",instance="a",cluster="c",node_id="broker-a"}', values: 6x41}
      - {series: 'rocketmq_broker_permission{job="pharos",instance="b",cluster="c",node_id="broker-a"}', values: 6x20 stale}
    alert_rule_test:
      - {alertname: PharosReplicaMissing, eval_time: 20m}
      - alertname: PharosReplicaMissing
        eval_time: 28m
        exp_alerts:
          - exp_labels: {severity: warning, job: pharos, cluster: c, node_id: broker-a}
            exp_annotations:
              summary: broker-a has lost a replica.
              runbook: docs/operations/monitoring.md#pharosreplicamissing
  - interval: 1m
    input_series:
      - {series: 'pharos_replica_healthy{job="pharos",instance="a"}', values: 1x20 0x20}
    alert_rule_test:
      - {alertname: PharosReplicaUnhealthy, eval_time: 20m}
      - alertname: PharosReplicaUnhealthy
        eval_time: 28m
        exp_alerts:
          - exp_labels: {severity: warning, job: pharos, instance: a}
            exp_annotations:
              summary: a does not replicate.
              runbook: docs/operations/monitoring.md#pharosreplicaunhealthy
  - interval: 1m
    input_series:
      - {series: 'pharos_controller_leader{job="pharos",instance="a"}', values: 1x20 0x20}
      - {series: 'pharos_controller_leader{job="pharos",instance="b"}', values: 0x41}
    alert_rule_test:
      - {alertname: PharosNoControllerLeader, eval_time: 20m}
      - alertname: PharosNoControllerLeader
        eval_time: 28m
        exp_alerts:
          - exp_labels: {severity: critical, job: pharos}
            exp_annotations:
              summary: The controllers have no leader, so no failover can happen.
              runbook: docs/operations/monitoring.md#pharosnocontrollerleader
  - interval: 1m
    input_series:
      - {series: 'pharos_controller_healthy{job="pharos",instance="a"}', values: 1x20 0x20}
    alert_rule_test:
      - {alertname: PharosControllerUnhealthy, eval_time: 20m}
      - alertname: PharosControllerUnhealthy
        eval_time: 28m
        exp_alerts:
          - exp_labels: {severity: warning, job: pharos, instance: a}
            exp_annotations:
              summary: The controller on a is unhealthy.
              runbook: docs/operations/monitoring.md#pharoscontrollerunhealthy
  - interval: 1m
    input_series:
      - {series: 'pharos_controller_master_epoch{job="pharos",instance="a",broker_name="broker-a"}', values: 1x20 3+2x20}
    alert_rule_test:
      - {alertname: PharosFrequentElections, eval_time: 20m}
      - alertname: PharosFrequentElections
        eval_time: 28m
        exp_alerts:
          - exp_labels: {severity: warning, job: pharos, broker_name: broker-a}
            exp_annotations:
              summary: broker-a changes its master often.
              runbook: docs/operations/monitoring.md#pharosfrequentelections
  # A switch of the region is no series of elections.
  - interval: 1m
    input_series:
      - {series: 'pharos_controller_master_epoch{job="pharos",instance="a",broker_name="broker-a"}', values: 1x20 1000000x20}
    alert_rule_test:
      - {alertname: PharosFrequentElections, eval_time: 28m}
  # A standby region has no master of its own. It raises the alert once it has none to follow.
  - interval: 1m
    input_series:
      - {series: 'pharos_replica_master{job="pharos",instance="a"}', values: 0x41}
      - {series: 'pharos_mirror_standby{job="pharos",instance="a"}', values: 1x41}
      - {series: 'pharos_replica_healthy{job="pharos",instance="a"}', values: 1x20 0x20}
      - {series: 'rocketmq_broker_permission{job="pharos",instance="a",cluster="c",node_id="broker-a"}', values: 6x41}
    alert_rule_test:
      - {alertname: PharosNoMaster, eval_time: 20m}
      - alertname: PharosNoMaster
        eval_time: 28m
        exp_alerts:
          - exp_labels: {severity: critical, job: pharos, cluster: c, node_id: broker-a}
            exp_annotations:
              summary: broker-a has no master, so sends to it fail.
              runbook: docs/operations/monitoring.md#pharosnomaster
  - interval: 1m
    input_series:
      - {series: 'pharos_mirror_lag_seconds{job="pharos",instance="a",standby_region="west"}', values: 0x20 60+60x20}
    alert_rule_test:
      - {alertname: PharosMirrorLag, eval_time: 20m}
      - alertname: PharosMirrorLag
        eval_time: 28m
        exp_alerts:
          - exp_labels: {severity: warning, job: pharos, instance: a, standby_region: west}
            exp_annotations:
              summary: Region west lags behind a, so a disaster would lose messages.
              runbook: docs/operations/monitoring.md#pharosmirrorlag
  - interval: 1m
    input_series:
      - {series: 'pharos_name_servers{job="pharos",instance="a",registered="false"}', values: 0x20 1x20}
    alert_rule_test:
      - {alertname: PharosBrokerNotRegistered, eval_time: 20m}
      - alertname: PharosBrokerNotRegistered
        eval_time: 28m
        exp_alerts:
          - exp_labels: {severity: warning, job: pharos, instance: a, registered: "false"}
            exp_annotations:
              summary: a is missing from a name server.
              runbook: docs/operations/monitoring.md#pharosbrokernotregistered
  - interval: 1m
    input_series:
      - {series: 'pharos_store_refusing{job="pharos",instance="a"}', values: 0x20 1x20}
    alert_rule_test:
      - {alertname: PharosStoreRejectsSends, eval_time: 20m}
      - alertname: PharosStoreRejectsSends
        eval_time: 28m
        exp_alerts:
          - exp_labels: {severity: critical, job: pharos, instance: a}
            exp_annotations:
              summary: a rejects sends because its disk is full or failing.
              runbook: docs/operations/monitoring.md#pharosstorerejectssends
  - interval: 1m
    input_series:
      - {series: 'pharos_disk_used_percent{job="pharos",instance="a"}', values: 80x20 81x20}
    alert_rule_test:
      - {alertname: PharosDiskFilling, eval_time: 20m}
      - alertname: PharosDiskFilling
        eval_time: 28m
        exp_alerts:
          - exp_labels: {severity: warning, job: pharos, instance: a}
            exp_annotations:
              summary: The disk of a is over 80% full.
              runbook: docs/operations/monitoring.md#pharosdiskfilling
  - interval: 1m
    input_series:
      - {series: 'pharos_damaged_messages{job="pharos",instance="a"}', values: 0x20 1x20}
    alert_rule_test:
      - {alertname: PharosCorruptMessages, eval_time: 20m}
      - alertname: PharosCorruptMessages
        eval_time: 28m
        exp_alerts:
          - exp_labels: {severity: critical, job: pharos, instance: a}
            exp_annotations:
              summary: a has corrupt messages.
              runbook: docs/operations/monitoring.md#pharoscorruptmessages
  - interval: 1m
    input_series:
      - {series: 'pharos_memory_used_bytes{job="pharos",instance="a",table="topics"}', values: 40x41}
      - {series: 'pharos_memory_used_bytes{job="pharos",instance="a",table="groups"}', values: 35x20 36x20}
      - {series: 'pharos_memory_budget_bytes{job="pharos",instance="a"}', values: 100x41}
    alert_rule_test:
      - {alertname: PharosMemoryBudgetNearlyUsed, eval_time: 20m}
      - alertname: PharosMemoryBudgetNearlyUsed
        eval_time: 28m
        exp_alerts:
          - exp_labels: {severity: warning, job: pharos, instance: a}
            exp_annotations:
              summary: a uses over 75% of its memory budget.
              runbook: docs/operations/monitoring.md#pharosmemorybudgetnearlyused
  - interval: 1m
    input_series:
      - {series: 'rocketmq_consumer_lag_latency_milliseconds{job="pharos",instance="a",topic="orders",consumer_group="billing"}', values: 1000x20 700000x20}
      - {series: 'pharos_replica_master{job="pharos",instance="a"}', values: 1x41}
      - {series: 'rocketmq_consumer_lag_latency_milliseconds{job="pharos",instance="b",topic="orders",consumer_group="billing"}', values: 700000x41}
      - {series: 'pharos_replica_master{job="pharos",instance="b"}', values: 0x41}
    alert_rule_test:
      - {alertname: PharosConsumerLagging, eval_time: 20m}
      - alertname: PharosConsumerLagging
        eval_time: 28m
        exp_alerts:
          - exp_labels: {severity: warning, job: pharos, topic: orders, consumer_group: billing}
            exp_annotations:
              summary: billing is over 10 minutes behind in orders.
              runbook: docs/operations/monitoring.md#pharosconsumerlagging
  - interval: 1m
    input_series:
      - {series: 'rocketmq_consumer_lag_latency_milliseconds{job="pharos",instance="a",topic="orders",consumer_group="billing"}', values: 700000x30}
      - {series: 'pharos_replica_master{job="pharos",instance="a"}', values: 1x30}
      - {series: 'pharos_group_paused{job="pharos",instance="a",consumer_group="billing"}', values: 1x30}
    alert_rule_test:
      - {alertname: PharosConsumerLagging, eval_time: 20m}
      - {alertname: PharosGroupPaused, eval_time: 10m}
      - alertname: PharosGroupPaused
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: pharos, consumer_group: billing}
            exp_annotations:
              summary: billing is paused.
              runbook: docs/operations/monitoring.md#pharosgrouppaused
  - interval: 1m
    input_series:
      - {series: 'pharos_backlog_at_risk_messages{job="pharos",instance="a",topic="orders",consumer_group="billing",cause="disk"}', values: _x10 7x5 stale}
      - {series: 'pharos_backlog_at_risk_messages{job="pharos",instance="b",topic="orders",consumer_group="billing",cause="disk"}', values: _x17 7x5 stale}
    alert_rule_test:
      - {alertname: PharosUnreadMessagesAtRisk, eval_time: 5m}
      - alertname: PharosUnreadMessagesAtRisk
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: critical, job: pharos, topic: orders, consumer_group: billing, cause: disk}
            exp_annotations:
              summary: billing will soon lose unread messages of orders; the cause is the disk.
              runbook: docs/operations/monitoring.md#pharosunreadmessagesatrisk
      - {alertname: PharosUnreadMessagesAtRisk, eval_time: 30m}
  - interval: 1m
    input_series:
      - {series: 'pharos_hold_log_bytes{job="pharos",instance="a",topic="orders",consumer_group="billing"}', values: _x10 3221225472x5 stale}
    alert_rule_test:
      - {alertname: PharosGroupHoldsLog, eval_time: 5m}
      - alertname: PharosGroupHoldsLog
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: warning, job: pharos, topic: orders, consumer_group: billing}
            exp_annotations:
              summary: billing keeps orders beyond its retention, and with it 3GiB of the commit log.
              runbook: docs/operations/monitoring.md#pharosgroupholdslog
      - {alertname: PharosGroupHoldsLog, eval_time: 30m}
  - interval: 1m
    input_series:
      - {series: 'pharos_stuck_queues{job="pharos",instance="a"}', values: 0x20 1x20}
      - {series: 'pharos_stalled_queues{job="pharos",instance="b"}', values: 0x20 1x20}
    alert_rule_test:
      - {alertname: PharosStuckQueues, eval_time: 20m}
      - alertname: PharosStuckQueues
        eval_time: 28m
        exp_alerts:
          - exp_labels: {severity: warning, job: pharos, instance: a}
            exp_annotations:
              summary: a has queues in which consumers make no progress.
              runbook: docs/operations/monitoring.md#pharosstuckqueues
          - exp_labels: {severity: warning, job: pharos, instance: b}
            exp_annotations:
              summary: b has queues in which consumers make no progress.
              runbook: docs/operations/monitoring.md#pharosstuckqueues
  - interval: 1m
    input_series:
      - {series: 'rocketmq_send_to_dlq_messages_total{job="pharos",instance="a",topic="orders",consumer_group="billing"}', values: _x21 1x20}
    alert_rule_test:
      - {alertname: PharosDeadLetters, eval_time: 20m}
      - alertname: PharosDeadLetters
        eval_time: 28m
        exp_alerts:
          - exp_labels: {severity: warning, job: pharos, instance: a, topic: orders, consumer_group: billing}
            exp_annotations:
              summary: Messages of billing became dead letters.
              runbook: docs/operations/monitoring.md#pharosdeadletters
  - interval: 1m
    input_series:
      - {series: 'pharos_discarded_transactions_total{job="pharos",instance="a",topic="orders"}', values: 3x20 4x20}
    alert_rule_test:
      - {alertname: PharosTransactionsDiscarded, eval_time: 20m}
      - alertname: PharosTransactionsDiscarded
        eval_time: 28m
        exp_alerts:
          - exp_labels: {severity: warning, job: pharos, instance: a, topic: orders}
            exp_annotations:
              summary: Transactions of orders were discarded.
              runbook: docs/operations/monitoring.md#pharostransactionsdiscarded
  - interval: 1m
    input_series:
      - {series: 'rocketmq_timer_dequeue_latency_milliseconds{job="pharos",instance="a"}', values: 0x20 20000x20}
      - {series: 'pharos_replica_master{job="pharos",instance="a"}', values: 1x41}
    alert_rule_test:
      - {alertname: PharosTimersLate, eval_time: 20m}
      - alertname: PharosTimersLate
        eval_time: 28m
        exp_alerts:
          - exp_labels: {severity: warning, job: pharos, instance: a}
            exp_annotations:
              summary: a delivers timed messages late.
              runbook: docs/operations/monitoring.md#pharostimerslate
  - interval: 1m
    input_series:
      - {series: 'pharos_requests_not_allowed_total{job="pharos",instance="a"}', values: 0x20 1+1x20}
    alert_rule_test:
      - {alertname: PharosRequestsDenied, eval_time: 20m}
      - alertname: PharosRequestsDenied
        eval_time: 28m
        exp_alerts:
          - exp_labels: {severity: warning, job: pharos, instance: a}
            exp_annotations:
              summary: a keeps denying requests.
              runbook: docs/operations/monitoring.md#pharosrequestsdenied
  - interval: 1m
    input_series:
      - {series: 'pharos_access_denials_total{job="pharos",instance="a",cause="unauthenticated",served="false"}', values: 0x20 1+1x20}
      - {series: 'pharos_access_denials_total{job="pharos",instance="b",cause="unauthorized",served="true"}', values: 0+1x40}
    alert_rule_test:
      - {alertname: PharosRequestsDenied, eval_time: 20m}
      - alertname: PharosRequestsDenied
        eval_time: 28m
        exp_alerts:
          - exp_labels: {severity: warning, job: pharos, instance: a}
            exp_annotations:
              summary: a keeps denying requests.
              runbook: docs/operations/monitoring.md#pharosrequestsdenied
  - interval: 1m
    input_series:
      - {series: 'pharos_failing_jobs{job="pharos",instance="a"}', values: 0x20 1x20}
    alert_rule_test:
      - {alertname: PharosJobFailing, eval_time: 20m}
      - alertname: PharosJobFailing
        eval_time: 28m
        exp_alerts:
          - exp_labels: {severity: warning, job: pharos, instance: a}
            exp_annotations:
              summary: A background job of a keeps failing.
              runbook: docs/operations/monitoring.md#pharosjobfailing
  - interval: 1m
    input_series:
      - {series: 'pharos_catalog_behind{job="pharos",instance="a"}', values: 0x20 1x20}
    alert_rule_test:
      - {alertname: PharosGroupBehind, eval_time: 20m}
      - alertname: PharosGroupBehind
        eval_time: 28m
        exp_alerts:
          - exp_labels: {severity: warning, job: pharos, instance: a}
            exp_annotations:
              summary: a has not applied all cluster-wide changes.
              runbook: docs/operations/monitoring.md#pharosgroupbehind
  - interval: 1m
    input_series:
      - {series: 'pharos_catalog_conflicts{job="pharos",instance="a",change="the deletion of topic orders"}', values: _x20 1x20}
    alert_rule_test:
      - {alertname: PharosChangeNeedsDecision, eval_time: 19m}
      - alertname: PharosChangeNeedsDecision
        eval_time: 24m
        exp_alerts:
          - exp_labels: {severity: warning, job: pharos, instance: a, change: the deletion of topic orders}
            exp_annotations:
              summary: "On a, the deletion of topic orders waits for pharos broker resolve: --keep keeps the messages, and --apply gives them up."
              runbook: docs/operations/monitoring.md#pharoschangeneedsdecision
  - interval: 1m
    input_series:
      - {series: 'pharos_metrics_stale_seconds{job="pharos",instance="a"}', values: 20x20 300x20}
    alert_rule_test:
      - {alertname: PharosMetricsStale, eval_time: 20m}
      - alertname: PharosMetricsStale
        eval_time: 28m
        exp_alerts:
          - exp_labels: {severity: critical, job: pharos, instance: a}
            exp_annotations:
              summary: a serves old metrics, so its other alerts cannot fire.
              runbook: docs/operations/monitoring.md#pharosmetricsstale
  - interval: 1m
    input_series:
      - {series: 'pharos_limit_used_ratio{job="pharos",instance="a",limit="offsets"}', values: 0.8x20 0.9x20}
    alert_rule_test:
      - {alertname: PharosLimitNearlyReached, eval_time: 20m}
      - alertname: PharosLimitNearlyReached
        eval_time: 28m
        exp_alerts:
          - exp_labels: {severity: warning, job: pharos, instance: a, limit: offsets}
            exp_annotations:
              summary: a uses over 80% of its limit for offsets.
              runbook: docs/operations/monitoring.md#pharoslimitnearlyreached
  - interval: 1m
    input_series:
      - {series: 'pharos_tier_healthy{job="pharos",instance="a"}', values: 1x20 0x20}
    alert_rule_test:
      - {alertname: PharosTierFailing, eval_time: 20m}
      - alertname: PharosTierFailing
        eval_time: 28m
        exp_alerts:
          - exp_labels: {severity: critical, job: pharos, instance: a}
            exp_annotations:
              summary: a cannot use tiered storage.
              runbook: docs/operations/monitoring.md#pharostierfailing
  - interval: 1m
    input_series:
      - {series: 'pharos_tier_healthy{job="pharos",instance="a"}', values: 1x41}
      - {series: 'pharos_tier_read_failures_total{job="pharos",instance="a"}', values: 0x20 1+1x20}
    alert_rule_test:
      - {alertname: PharosTierFailing, eval_time: 20m}
      - alertname: PharosTierFailing
        eval_time: 28m
        exp_alerts:
          - exp_labels: {severity: critical, job: pharos, instance: a}
            exp_annotations:
              summary: a cannot use tiered storage.
              runbook: docs/operations/monitoring.md#pharostierfailing
  - interval: 1m
    input_series:
      - {series: 'pharos_tier_upload_lag_seconds{job="pharos",instance="a"}', values: 900x20 2000x20}
      - {series: 'pharos_tier_window_seconds{job="pharos",instance="a"}', values: 900x41}
      - {series: 'pharos_replica_master{job="pharos",instance="a"}', values: 1x41}
    alert_rule_test:
      - {alertname: PharosUploadLagging, eval_time: 20m}
      - alertname: PharosUploadLagging
        eval_time: 28m
        exp_alerts:
          - exp_labels: {severity: warning, job: pharos, instance: a}
            exp_annotations:
              summary: a uploads too slowly.
              runbook: docs/operations/monitoring.md#pharosuploadlagging
  # Static targets stay, and those of Kubernetes vanish.
  - interval: 1m
    input_series:
      - {series: 'up{job="pharos",namespace="static",instance="a"}', values: 1x20 0x20}
      - {series: 'up{job="pharos",namespace="pods",instance="a"}', values: 1x20 stale}
      - {series: 'up{job="pharos",namespace="alive",instance="a"}', values: 1x20 0x20}
      - {series: 'up{job="pharos",namespace="alive",instance="b"}', values: 1x41}
    alert_rule_test:
      - {alertname: PharosClusterDown, eval_time: 20m}
      - alertname: PharosClusterDown
        eval_time: 28m
        exp_alerts:
          - exp_labels: {severity: critical, job: pharos, namespace: static}
            exp_annotations:
              summary: No server of the cluster responds to scrapes.
              runbook: docs/operations/monitoring.md#pharosclusterdown
          - exp_labels: {severity: critical, job: pharos, namespace: pods}
            exp_annotations:
              summary: No server of the cluster responds to scrapes.
              runbook: docs/operations/monitoring.md#pharosclusterdown
  # broker-b was drained before it stopped, and broker-c runs.
  - interval: 1m
    input_series:
      - {series: 'rocketmq_broker_permission{job="pharos",instance="a",cluster="c",node_id="broker-a"}', values: 6x20 stale}
      - {series: 'rocketmq_broker_permission{job="pharos",instance="b",cluster="c",node_id="broker-b"}', values: 6x10 4x9 stale}
      - {series: 'rocketmq_broker_permission{job="pharos",instance="c",cluster="c",node_id="broker-c"}', values: 6x41}
    alert_rule_test:
      - {alertname: PharosGroupDown, eval_time: 20m}
      - alertname: PharosGroupDown
        eval_time: 28m
        exp_alerts:
          - exp_labels: {severity: critical, job: pharos, cluster: c, node_id: broker-a}
            exp_annotations:
              summary: No broker of broker-a responds, so its messages are unavailable.
              runbook: docs/operations/monitoring.md#pharosgroupdown
  - interval: 1m
    input_series:
      - {series: 'rocketmq_broker_permission{job="pharos",instance="a",cluster="c",node_id="broker-a"}', values: 6x41}
      - {series: 'pharos_replica_master{job="pharos",instance="a"}', values: 1x41}
      - {series: 'pharos_replica_healthy{job="pharos",instance="a"}', values: 1x20 0x20}
      - {series: 'rocketmq_broker_permission{job="pharos",instance="b",cluster="c",node_id="broker-a"}', values: 6x41}
      - {series: 'pharos_replica_master{job="pharos",instance="b"}', values: 0x41}
      - {series: 'pharos_replica_healthy{job="pharos",instance="b"}', values: 0x41}
    alert_rule_test:
      - {alertname: PharosTooFewReplicas, eval_time: 20m}
      - alertname: PharosTooFewReplicas
        eval_time: 28m
        exp_alerts:
          - exp_labels: {severity: critical, job: pharos, cluster: c, node_id: broker-a}
            exp_annotations:
              summary: The master of broker-a lacks the slaves that it needs, so sends to it fail.
              runbook: docs/operations/monitoring.md#pharostoofewreplicas
  - interval: 1m
    input_series:
      - {series: 'pharos_name_servers{job="pharos",instance="a",registered="true"}', values: 1x20 0x20}
      - {series: 'pharos_name_servers{job="pharos",instance="a",registered="false"}', values: 2x20 3x20}
    alert_rule_test:
      - {alertname: PharosNoNameServer, eval_time: 20m}
      - alertname: PharosNoNameServer
        eval_time: 28m
        exp_alerts:
          - exp_labels: {severity: critical, job: pharos, instance: a, registered: "true"}
            exp_annotations:
              summary: a is registered with no name server, so clients cannot find it.
              runbook: docs/operations/monitoring.md#pharosnonameserver
  # Releases share a name, or a namespace.
  - interval: 1m
    input_series:
      - {series: 'pharos_replica_master{job="pharos",namespace="one",release="pharos",instance="pharos-0"}', values: 1x20 0x20}
      - {series: 'rocketmq_broker_permission{job="pharos",namespace="one",release="pharos",instance="pharos-0",cluster="c",node_id="broker-a"}', values: 6x41}
      - {series: 'pharos_replica_master{job="pharos",namespace="two",release="pharos",instance="pharos-0"}', values: 1x41}
      - {series: 'rocketmq_broker_permission{job="pharos",namespace="two",release="pharos",instance="pharos-0",cluster="c",node_id="broker-a"}', values: 6x41}
      - {series: 'pharos_replica_master{job="pharos",namespace="one",release="other",instance="other-0"}', values: 1x41}
      - {series: 'rocketmq_broker_permission{job="pharos",namespace="one",release="other",instance="other-0",cluster="c",node_id="broker-a"}', values: 6x41}
    alert_rule_test:
      - {alertname: PharosNoMaster, eval_time: 20m}
      - alertname: PharosNoMaster
        eval_time: 28m
        exp_alerts:
          - exp_labels: {severity: critical, job: pharos, namespace: one, release: pharos, cluster: c, node_id: broker-a}
            exp_annotations:
              summary: broker-a has no master, so sends to it fail.
              runbook: docs/operations/monitoring.md#pharosnomaster
  - interval: 1m
    input_series:
      - {series: 'pharos_passed_over_messages{job="pharos",instance="a",consumer_group="g"}', values: _x21 5x30}
    alert_rule_test:
      - {alertname: PharosMessagesSkipped, eval_time: 20m}
      - alertname: PharosMessagesSkipped
        eval_time: 22m
        exp_alerts:
          - exp_labels: {severity: critical, job: pharos, instance: a, consumer_group: g}
            exp_annotations:
              summary: g skips messages, because its members subscribe differently.
              runbook: docs/operations/monitoring.md#pharosmessagesskipped
      - {alertname: PharosMessagesSkipped, eval_time: 40m}
  - interval: 1m
    input_series:
      - {series: 'pharos_fences{job="pharos",instance="a"}', values: 0x20 1x70}
      - {series: 'pharos_fences{job="pharos",instance="b"}', values: 0x20 1x70}
    alert_rule_test:
      - {alertname: PharosWritesFenced, eval_time: 70m}
      - alertname: PharosWritesFenced
        eval_time: 85m
        exp_alerts:
          - exp_labels: {severity: warning, job: pharos}
            exp_annotations:
              summary: A fence has stopped writes for an hour.
              runbook: docs/operations/monitoring.md#pharoswritesfenced
  - interval: 1m
    input_series:
      - {series: 'pharos_missing_broker_groups{job="pharos",instance="a",cluster="c",broker="b"}', values: _x20 1x20}
      - {series: 'pharos_replaced_broker_stores{job="pharos",instance="a",cluster="c",broker="e"}', values: _x20 1x20}
      - {series: 'pharos_duplicate_brokers{job="pharos",instance="a",broker="d",addresses="x:1 y:1"}', values: _x20 1x20}
    alert_rule_test:
      - {alertname: PharosGroupMissing, eval_time: 25m}
      - alertname: PharosGroupMissing
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: warning, job: pharos, cluster: c, broker: b}
            exp_annotations:
              summary: b is in the roster but not registered, so its messages are unavailable.
              runbook: docs/operations/monitoring.md#pharosgroupmissing
      - {alertname: PharosStoreReplaced, eval_time: 20m}
      - alertname: PharosStoreReplaced
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: critical, job: pharos, cluster: c, broker: e}
            exp_annotations:
              summary: The master of e has another store, so its earlier messages are unavailable.
              runbook: docs/operations/monitoring.md#pharosstorereplaced
      - {alertname: PharosDuplicateBroker, eval_time: 20m}
      - alertname: PharosDuplicateBroker
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: critical, job: pharos, broker: d, addresses: "x:1 y:1"}
            exp_annotations:
              summary: The brokers at x:1 y:1 are both d.
              runbook: docs/operations/monitoring.md#pharosduplicatebroker
  - interval: 1m
    input_series:
      - {series: 'pharos_tls_certificate_expiry_timestamp_seconds{job="pharos",instance="a"}', values: 1210800x40}
    alert_rule_test:
      - {alertname: PharosCertificateExpiring, eval_time: 25m}
      - alertname: PharosCertificateExpiring
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: warning, job: pharos, instance: a}
            exp_annotations:
              summary: The TLS certificate of a ends within 14 days.
              runbook: docs/operations/monitoring.md#pharoscertificateexpiring
